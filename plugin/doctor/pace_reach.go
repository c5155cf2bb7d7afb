package doctor

import (
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// treatment is the most that Pace would do for a pod.
type treatment int

const (
	leftAlone treatment = iota
	placedOnly
	heldAndPlaced
)

// enforcingRules returns the rules of a default installation in Enforce mode that paces a registry.
func enforcingRules(host string) *ruleset.Rules {
	budget := v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "default"}, Spec: v1alpha1.PullBudgetSpec{Registry: host}}
	policy := v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: "default"}, Spec: v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce}}
	rules, _ := ruleset.NewRules([]v1alpha1.PullBudget{budget}, []v1alpha1.PacePolicy{policy}) // an invalid host is not paced
	return rules
}

// treatmentOf asks the admission webhook's own rules about a pod as it was created, so that doctor promises nothing else.
func (e *exam) treatmentOf(p *corev1.Pod, rules *ruleset.Rules) treatment {
	owner := workload.OwnerOf(p)
	created := &corev1.Pod{ObjectMeta: p.ObjectMeta, Spec: p.Spec}
	if w, read := e.workloads[owner]; read {
		created.Spec.NodeName = w.Pods.NodeName
	} else if !strings.Contains(p.Annotations[corev1.LastAppliedConfigAnnotation], `"nodeName":`) {
		created.Spec.NodeName = ""
	}
	optedIn := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: p.Namespace, Labels: map[string]string{v1alpha1.LabelPace: v1alpha1.LabelPaceEnabled}}}
	c := ruleset.Case{Pod: created, Namespace: optedIn, Deployment: e.deployments()[owner]}
	if owner.Kind == "Job" {
		c.Job = workload.JobWithin(e.workloads[owner].Deadline)
	}
	switch verdict := rules.Judge(c); {
	case verdict.Hold:
		return heldAndPlaced
	case verdict.Lead:
		return placedOnly
	}
	return leftAlone
}

func (e *exam) indexDeployments() map[workload.Owner]*appsv1.Deployment {
	index := map[workload.Owner]*appsv1.Deployment{}
	for i := range e.Deployments {
		d := &e.Deployments[i]
		index[workload.Owner{Kind: "Deployment", Namespace: d.Namespace, Name: d.Name}] = d
	}
	return index
}

// helpedByPace returns the throttled pulls of a registry that Pace could have prevented.
func (e *exam) helpedByPace(host string) []failure {
	rules := enforcingRules(host)
	return lists.Filter(e.failures, func(f failure) bool {
		switch {
		case f.host != host || f.Class != feedback.Throttled || f.ofSandbox():
			return false
		case f.named == nil: // a pod without an owner is not held, and nothing else is known of one that is gone
			return mayBeHeld(f.owner) && f.owner.Kind != workload.PodKind
		}
		t := e.treatmentOf(f.named, rules)
		return t == heldAndPlaced || t == placedOnly && len(e.holders(f.image)) > 0 && !e.holders(f.image).Has(f.node)
	})
}

// mayBeHeld judges by the workload alone, for pods that may be gone.
func mayBeHeld(owner workload.Owner) bool {
	return owner.Namespace != metav1.NamespaceSystem && (owner.Kind == "CronJob" || workload.KindOf(owner.Kind).Hold == workload.HeldSingly)
}

// paceHelps reports whether Pace could have prevented a throttled pull. For a single pod, it can only choose a node that has the image.
func (e *exam) paceHelps(host string) bool {
	helped := e.helped(host)
	if !e.throttledAlone(host) {
		return len(helped) > 0
	}
	return slices.ContainsFunc(helped, func(f failure) bool {
		return len(e.holders(f.image)) > 0 && f.named != nil && !e.alwaysAsks(f.named)
	})
}

// isOnlyPullThrottled reports whether one pod is all that this cluster has recently asked of a rate limit. Only complete Events show that.
func (e *exam) isOnlyPullThrottled(host string) bool {
	throttled := e.throttledBy(host)
	incomplete := func(p Part) bool { return !e.wasRead(p) || e.Cut[p] != "" }
	if len(throttled) == 0 || throttled[0].from.IsZero() || e.Only != "" || slices.ContainsFunc([]Part{Pods, Events, Pulled}, incomplete) {
		return false
	}
	sharesQuota := remembering(func(other string) bool { return registries.QuotaHost(other) == registries.QuotaHost(host) })
	askers := sets.New[podKey]()
	for _, f := range e.allFailures {
		if sharesQuota(f.host) {
			askers.Insert(podKey{f.namespace, f.pod})
		}
	}
	for _, p := range e.waveOf(host, throttled).pods {
		askers.Insert(podKey{p.Namespace, p.Name})
	}
	for i := range e.Pods {
		p := &e.Pods[i]
		if !inspect.Started(p) && !finished(p) && slices.ContainsFunc(e.pullsOf(p), func(pull inspect.Pull) bool { return sharesQuota(pull.Host) }) {
			askers.Insert(podKey{p.Namespace, p.Name})
		}
	}
	succeeded := throttled[0].healed || e.countPulled(sharesQuota) > 0
	return len(askers) == 1 && !succeeded
}

// paceTitle names the fix, and says if it leaves some throttled pods as they are.
func (e *exam) paceTitle(host string) string {
	var all, helped view.Finding
	setReach(&all, lists.Filter(e.failures, func(f failure) bool { return f.host == host && f.Class == feedback.Throttled }))
	setReach(&helped, e.helped(host))
	if helped.Pods < all.Pods {
		return fmt.Sprintf("let Pace hold or place pods that pull from %s, which helps only %d of the %d throttled pods", host, helped.Pods, all.Pods)
	}
	return "let Pace keep pulls from " + host + " within the rate limit, and change nothing else"
}
