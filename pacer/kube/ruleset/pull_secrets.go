package ruleset

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// AnonymousOnly restricts a budget to the pulls that Docker Hub counts as anonymous. A nil *AnonymousOnly restricts
// nothing.
type anonymousOnly struct {
	// secrets are the pull secrets, as "namespace/name", that are known to have no credentials for Docker Hub.
	secrets []string
}

func anonymousOnlyOf(b *v1alpha1.PullBudget) *anonymousOnly {
	if !b.AnonymousOnly() {
		return nil
	}
	only := &anonymousOnly{}
	for _, secret := range b.Status.AnonymousPullSecrets {
		only.secrets = append(only.secrets, secret.Secret)
	}
	slices.Sort(only.secrets)
	return only
}

// ExcludedBy returns the pull secrets that keep a pull from the host out of the budget, as "namespace/name".
//
// Pace cannot read a tenant's Secrets, so it assumes that each has credentials for Docker Hub until a 429 proves
// otherwise. A wrong guess then leaves a pod as it would be without Pace. The opposite guess would make a pod wait
// for a quota that it does not use.
func (o *anonymousOnly) ExcludedBy(host, namespace string, spec *corev1.PodSpec) []string {
	if o == nil || host != core.DockerHub { // a pull-through cache has its own credentials, whatever the pod has
		return nil
	}
	return slices.DeleteFunc(PullSecretsOf(namespace, spec), func(secret string) bool {
		return slices.Contains(o.secrets, secret)
	})
}

// PullSecretsOf returns the pull secrets of a pod as "namespace/name". Like the kubelet, it ignores entries without a
// name, which Helm charts often render.
func PullSecretsOf(namespace string, spec *corev1.PodSpec) []string {
	var secrets []string
	for _, ref := range spec.ImagePullSecrets {
		if ref.Name != "" {
			secrets = append(secrets, namespace+"/"+ref.Name)
		}
	}
	return secrets
}

// ExcludingSecrets returns the pull secrets, as "namespace/name", that keep a pod's pulls from the host out of a
// PullBudget. It returns none unless the PullBudget is [v1alpha1.PullBudget.AnonymousOnly].
func ExcludingSecrets(b *v1alpha1.PullBudget, host, namespace string, spec *corev1.PodSpec) []string {
	return anonymousOnlyOf(b).ExcludedBy(host, namespace, spec)
}

// CoversPod reports whether a PullBudget is for a registry that the pod pulls from, and the pod's pull secrets do not
// keep those pulls out of it.
func CoversPod(b *v1alpha1.PullBudget, namespace string, spec *corev1.PodSpec) bool {
	return slices.ContainsFunc(inspect.Pulls(spec), func(pull inspect.Pull) bool {
		return Covers(*b, pull.Host) && len(ExcludingSecrets(b, pull.Host, namespace, spec)) == 0
	})
}

// SelectsOtherPods reports whether an update of a PullBudget changed which pods with pull secrets it covers. That
// depends on a label and on the status, so the generation does not show it. It is false for other kinds.
func SelectsOtherPods(before, after client.Object) bool {
	old, oldOK := before.(*v1alpha1.PullBudget)
	next, nextOK := after.(*v1alpha1.PullBudget)
	if !oldOK || !nextOK {
		return false
	}
	a, b := anonymousOnlyOf(old), anonymousOnlyOf(next)
	if a == nil || b == nil {
		return a != b
	}
	return !slices.Equal(a.secrets, b.secrets)
}

// RefusedAsAnonymous reports whether a kubelet's message quotes Docker Hub's 429 for pulls without credentials.
func RefusedAsAnonymous(message string) bool {
	return strings.Contains(strings.ToLower(message), "unauthenticated pull rate limit")
}

// HowToPacePullSecrets says how to have Pace pace the pods that an anonymous-only PullBudget leaves out. The commands
// do not contain the name of a pull secret, because whoever creates a pod chooses that text.
func HowToPacePullSecrets(budget string) string {
	return fmt.Sprintf("If the secret is for Docker Hub, give Pace the same credentials under the same name: "+
		"`kubectl create secret docker-registry NAME -n %s "+hubCredentialFlags+"`. "+
		"If several namespaces use that name, also write a PullBudget that selects those with these credentials. "+
		"If it is for another registry, count all pods as anonymous: `kubectl label pullbudget %s %s-`",
		v1alpha1.Namespace, budget, v1alpha1.LabelManagedBy)
}

// ServiceAccountSecrets returns the pull secrets that pods of a template are expected to get from their ServiceAccount,
// judging by a pod of the same workload. The controller may not read ServiceAccounts, but admission has copied their
// pull secrets into that pod. It does so only for pods that name none themselves.
func ServiceAccountSecrets(template *corev1.PodSpec, sibling *corev1.Pod) []corev1.LocalObjectReference {
	if len(template.ImagePullSecrets) > 0 || ServiceAccountOf(template) != ServiceAccountOf(&sibling.Spec) {
		return nil
	}
	return sibling.Spec.ImagePullSecrets
}

// ServiceAccountOf returns the name of the ServiceAccount that pods with this spec run as.
func ServiceAccountOf(spec *corev1.PodSpec) string {
	if spec.ServiceAccountName == "" {
		return "default"
	}
	return spec.ServiceAccountName
}
