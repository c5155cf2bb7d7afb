package webhook

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// judgeReplacement decides about a new pod that replaces one whose deletion or eviction was held, or is about to be. It returns
// false for all other pods.
func (w *Webhook) judgeReplacement(ctx context.Context, rules *ruleset.Rules, c ruleset.Case) (ruleset.Verdict, bool) {
	if w.Writer == nil {
		return ruleset.Verdict{}, false
	}
	owner := workload.OwnerOf(c.Pod)
	rollsOut := workload.Is[workload.Set](owner.Kind) && !workload.IsPerNode(owner) || c.Deployment != nil
	switch now := w.Clock.Now(); {
	case rollsOut && (w.marked.heldLately(now, owner) || w.willHoldPredecessor(ctx, rules, c)):
		return rules.JudgeReplacement(c)
	case w.drains.mayReplace(now, c.Pod):
		return rules.JudgeMoved(c)
	}
	return ruleset.Verdict{}, false
}

// willHoldPredecessor reports whether a pod of a rolling update that deletes first would start beside an old pod that is kept. Its
// Deployment asks for the deletion and for the new pod at the same time, so the old one may not be marked yet.
func (w *Webhook) willHoldPredecessor(ctx context.Context, rules *ruleset.Rules, c ruleset.Case) bool {
	d := c.Deployment
	if d == nil || !workload.OverlapsPods(d) || !workload.DeletesBeforeCreating(d) || !w.pullsFirst(ctx, d) {
		return false
	}
	var sets appsv1.ReplicaSetList
	if !tryList(ctx, w.Client, &sets, client.InNamespace(d.Namespace), client.UnsafeDisableDeepCopy) {
		return false
	}
	next, _ := rules.NextPod(d, c.Namespace, c.Pod)
	for i := range sets.Items {
		old := &sets.Items[i]
		if !metav1.IsControlledBy(old, d) || old.Status.ReadyReplicas == 0 || old.UID == ownerUID(c.Pod) || workload.SameTemplate(d, &old.Spec.Template) {
			continue
		}
		running := inspect.Pulls(&old.Spec.Template.Spec)
		lacking := slices.DeleteFunc(inspect.Pulls(next.Spec), func(p inspect.Pull) bool {
			return slices.ContainsFunc(running, func(other inspect.Pull) bool { return other.Image == p.Image })
		})
		return next.When == v1alpha1.PullFirstAlways || w.riskOf(ctx, rules, c.Namespace, c.Pod, next, lacking, pullfirst.Deletion{}) != ""
	}
	return false
}
