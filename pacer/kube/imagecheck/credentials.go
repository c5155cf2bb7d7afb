package imagecheck

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// Credentials identifies what a kubelet may authenticate a pod's pulls with, besides the node's own credentials: the pod's pull
// secrets, and the token of its ServiceAccount. It is a digest, because a status lists many and tenants choose the names.
type Credentials string

// ofNodes are the credentials of pods that have none of their own, in whichever namespace.
const ofNodes Credentials = "nodes"

const defaultServiceAccount = "default"

// CredentialsOf returns the credentials of a pod.
func CredentialsOf(pod *corev1.Pod) Credentials {
	if len(pod.Spec.ImagePullSecrets) == 0 && cmp.Or(pod.Spec.ServiceAccountName, defaultServiceAccount) == defaultServiceAccount {
		return ofNodes
	}
	return templateCredentials(pod.Namespace, &pod.Spec)
}

// templateCredentials never returns [ofNodes], because admission gives a new pod the pull secrets of its ServiceAccount.
func templateCredentials(namespace string, spec *corev1.PodSpec) Credentials {
	var secrets []string
	for _, secret := range spec.ImagePullSecrets {
		secrets = append(secrets, secret.Name)
	}
	slices.Sort(secrets)
	return Credentials(inspect.Digest(append([]string{namespace, cmp.Or(spec.ServiceAccountName, defaultServiceAccount)}, secrets...)))
}

// Affects reports whether a recorded loss applies to pods with some credentials.
func Affects(lost v1alpha1.LostImage, credentials Credentials) bool {
	return lost.Credentials == "" || slices.Contains(strings.Split(lost.Credentials, ","), string(credentials))
}

// maxRecorded is how many sets of credentials a record of one image names.
const maxRecorded = 64

// Record returns the value of [v1alpha1.LostImage.Credentials] for a loss that applies to these credentials. If they are too many
// to list, the loss counts for all pods.
func Record(affected sets.Set[Credentials]) string {
	if len(affected) > maxRecorded {
		return ""
	}
	var all []string
	for _, credentials := range sets.List(affected) {
		all = append(all, string(credentials))
	}
	return strings.Join(all, ",")
}
