package ruleset

import (
	"slices"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// podUIDKey is where the API server names the pod to which the caller's token is bound.
const podUIDKey = "authentication.kubernetes.io/pod-uid"

// NamesOperator reports whether any policy has a user among its operators.
func (r *Rules) NamesOperator(user string) bool {
	return slices.ContainsFunc(r.policies, func(p *Policy) bool { return p.namesOperator(user) })
}

func (p *Policy) namesOperator(user string) bool {
	return slices.ContainsFunc(p.Spec.OperatorAccounts(), func(a v1alpha1.ServiceAccountReference) bool { return user == userOf(a.Namespace, a.Name) })
}

func userOf(namespace, serviceAccount string) string {
	return "system:serviceaccount:" + namespace + ":" + serviceAccount
}

// ByItself reports whether a request may come from the pod that it is about. Such a pod may have stopped its server already, and may
// not ask again.
func ByItself(user authenticationv1.UserInfo, pod *corev1.Pod) bool {
	if bound := user.Extra[podUIDKey]; len(bound) > 0 {
		return slices.Contains(bound, string(pod.UID))
	}
	return user.Username == userOf(pod.Namespace, ServiceAccountOf(&pod.Spec))
}
