package doctor

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
)

// takesPullSecrets reports whether a pull secret could reach a pull. Static pods cannot refer to Secrets.
func (f failure) takesPullSecrets() bool {
	return !f.ofSandbox() && (f.named == nil || !isStatic(f.named))
}

func isStatic(p *corev1.Pod) bool {
	_, static := p.Annotations[corev1.MirrorPodAnnotationKey]
	return static
}

// failsAsAnonymous reports whether credentials would help a pod that has none.
func (e *exam) failsAsAnonymous(f failure) bool {
	switch {
	case len(f.secrets()) > 0 || f.Mirrored || !registries.Of(f.host).TakesPullSecrets() || meteredAs.MatchString(f.message) || e.leftToProvider(f) != "":
		return false
	case f.Class != feedback.Throttled:
		return f.ongoing && f.denied() && !isOfficial(f.image) && slices.Contains([]feedback.Part{feedback.AtLogin, feedback.Unclear}, e.faultOf(f).Part)
	case e.isRelayed(f) || e.inOwnCloud(f.host):
		return false
	case ruleset.RefusedAsAnonymous(f.message):
		return registries.QuotaHost(f.host) == dockerHub // else a cache relays the answer that it got
	}
	// Most limits on requests are the same for everybody, as is Docker Hub's limit against abuse.
	perAccount := slices.Contains([]feedback.Kind{feedback.KindPull, feedback.KindBytes, feedback.KindUnsaid}, f.Kind) || registries.Of(f.host).MoreWithLogin() && registries.QuotaHost(f.host) != dockerHub
	return f.named != nil && perAccount
}

// heldAsAnonymous returns the pulls that do not fail only because Pace holds their pods for an anonymous quota.
func (e *exam) heldAsAnonymous() []failure {
	short := sets.New[string]()
	for _, b := range e.Budgets {
		holds := slices.ContainsFunc(b.Status.Accounts, func(a v1alpha1.AccountStatus) bool { return a.Held > 0 && a.Limit > 0 })
		if holds && cmp.Or(b.Spec.Identity, v1alpha1.Anonymous) == v1alpha1.Anonymous && registries.Of(b.Spec.Registry).TakesPullSecrets() {
			short.Insert(inspect.Host(b.Spec.Registry))
		}
	}
	var pulls []failure
	for _, p := range e.activePods {
		if !gate.Gated(p) || len(p.Spec.ImagePullSecrets) > 0 || cluster.HoldOf(p).Reason != string(core.WaitingForBudget) {
			continue
		}
		for _, pull := range e.pullsOf(p) {
			if short.Has(pull.Host) {
				pulls = append(pulls, failure{affectedPod: e.affected(p), named: p, host: pull.Host, ongoing: true})
			}
		}
	}
	return pulls
}

// needCredentials returns the pulls for which a new pull secret is a fix.
func (e *exam) needCredentials() []failure {
	unused, _ := e.unusedSecrets()
	spare := sets.New(lists.Map(unused, func(s Secret) string { return s.Namespace })...)
	failing := lists.Filter(e.failures, func(f failure) bool {
		rejected := f.denied() && f.ongoing && len(f.secrets()) > 0 && e.faultOf(f).Part == feedback.AtLogin
		// A new Secret does not end a lockout, because the wrong password would still be sent.
		if f.LockedOut || e.canUseSecretNextDoor(f) {
			return false
		}
		return f.takesPullSecrets() && (rejected || e.lostItsLogin(f) || e.failsAsAnonymous(f))
	})
	// Trying the unused Secret is cheaper. If it is for another registry, the next diagnosis offers a new one.
	return slices.DeleteFunc(append(failing, e.heldAsAnonymous()...), func(f failure) bool { return len(f.secrets()) == 0 && spare.Has(f.namespace) })
}
