package manifest

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/kube"
)

var (
	// userInfo matches the user and the password of a URL, also after a tool has cleaned it like a path. A password may have a slash.
	userInfo    = regexp.MustCompile(`(:/+)(?:[^\s/]*|[^\s/:]+:\d*[^\s\d/][^\s@]*)@`)
	secretQuery = regexp.MustCompile(`(?i)([?&][\w-]*(?:token|key|sig|pass|secret|credential|auth)[\w-]*=)[^\s&'"]+`)
)

// WithoutCredentials removes the credentials from the URLs in a text.
func WithoutCredentials(text string) string {
	return secretQuery.ReplaceAllString(userInfo.ReplaceAllString(text, "$1"), "${1}REDACTED")
}

// PullSecret is a Secret whose registries the files tell. It has no credentials.
type PullSecret struct {
	Namespace, Name string
	Hosts           []string
}

// addSecret keeps the registries of a pull secret, unless it is encrypted or a placeholder.
func (s *Surroundings) addSecret(u *unstructured.Unstructured) {
	valueOf := func(key string) []byte {
		decoded, _ := base64.StdEncoding.DecodeString(textAt(u, "data", key)) // then it is no JSON either
		return []byte(cmp.Or(textAt(u, "stringData", key), string(decoded)))
	}
	var config struct {
		Auths map[string]struct{} `json:"auths"`
	}
	if json.Unmarshal(valueOf(corev1.DockerConfigJsonKey), &config) != nil && json.Unmarshal(valueOf(corev1.DockerConfigKey), &config.Auths) != nil {
		return
	}
	secret := PullSecret{Namespace: u.GetNamespace(), Name: u.GetName()}
	for address := range config.Auths {
		name, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(address, "https://"), "http://"), "/")
		if _, host, ok := kube.NormalImage(name + "/any/image"); ok && strings.ContainsAny(name, ".:") {
			secret.Hosts = append(secret.Hosts, host)
		}
	}
	s.PullSecrets = append(s.PullSecrets, secret)
}
