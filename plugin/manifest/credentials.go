package manifest

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/kube/inspect"
)

// PullSecret is a Secret whose registries the files tell. It has no credentials.
type PullSecret struct {
	Namespace, Name string
	Hosts           []string
}

// addSecret keeps the registries of a pull secret, unless it is encrypted or a placeholder.
func (s *Surroundings) addSecret(u *unstructured.Unstructured) {
	if secret, known := pullSecretOf(u); known {
		s.PullSecrets = append(s.PullSecrets, secret)
	}
}

func pullSecretOf(u *unstructured.Unstructured) (secret PullSecret, known bool) {
	valueOf := func(key string) []byte {
		decoded, _ := base64.StdEncoding.DecodeString(textAt(u, "data", key)) // then it is no JSON either
		return []byte(cmp.Or(textAt(u, "stringData", key), string(decoded)))
	}
	var config struct {
		Auths map[string]struct{} `json:"auths"`
	}
	if json.Unmarshal(valueOf(corev1.DockerConfigJsonKey), &config) != nil && json.Unmarshal(valueOf(corev1.DockerConfigKey), &config.Auths) != nil {
		return PullSecret{}, false
	}
	secret = PullSecret{Namespace: u.GetNamespace(), Name: u.GetName()}
	for address := range config.Auths {
		name, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(address, "https://"), "http://"), "/")
		if _, host, ok := inspect.NormalImage(name + "/any/image"); ok && strings.ContainsAny(name, ".:") {
			secret.Hosts = append(secret.Hosts, host)
		}
	}
	return secret, true
}

// MayLogIn reports whether some pods have a pull secret, of their own or of their ServiceAccount, that may be for a host.
func (s Surroundings) MayLogIn(namespace string, spec *corev1.PodSpec, host string) bool {
	secrets := spec.ImagePullSecrets
	for _, a := range s.ServiceAccounts {
		if len(secrets) == 0 && a.Namespace == namespace && a.Name == cmp.Or(spec.ServiceAccountName, "default") {
			secrets = a.ImagePullSecrets
		}
	}
	return slices.ContainsFunc(secrets, func(ref corev1.LocalObjectReference) bool {
		i := slices.IndexFunc(s.PullSecrets, func(p PullSecret) bool { return p.Namespace == namespace && p.Name == ref.Name })
		return i < 0 || slices.Contains(s.PullSecrets[i].Hosts, host)
	})
}
