package webhook

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/dryrun"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/packed"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/pacer/wording"
)

// reasonWouldHold is the reason of the Event about a deletion that Enforce mode would have held.
const reasonWouldHold = "WouldHoldDeletion"

// admittedSpec is what a dry run shows of a replacement.
type admittedSpec struct {
	// spec is as admission leaves it. It is nil if the dry run fails, as it does without the permission to pre-pull.
	spec *corev1.PodSpec
	// rejected says that admission rejects what the release has changed.
	rejected bool
}

// admitted creates the replacement of a pod as a dry run. The pod must not come from a cache.
func (w *Webhook) admitted(ctx context.Context, object client.Object, pod *corev1.Pod) admittedSpec {
	template, _ := workload.TemplateOf(object)
	key := rollout{owner: workload.OwnerOf(pod), revision: inspect.Digest(template)}
	return w.admittedSpecs.get(w.Clock.Now(), key, func() (result admittedSpec) {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		written := ruleset.DryRunPod(object, pod)
		admission, err := dryrun.Admit(ctx, w.Writer, written)
		if err == nil {
			result.rejected, err = admission.IsCausedByRelease(ctx, w.Writer, written, func() (*corev1.Pod, error) { return pod, nil })
		}
		if err != nil {
			log.FromContext(ctx).V(1).Info("dry run of a replacement failed", "workload", key.owner.String(), "cause", err.Error())
		} else if admission.Pod != nil {
			result.spec = &admission.Pod.Spec
		}
		return result
	})
}

// assessDeletion returns why a deletion that is not held yet must be, or nothing. In Shadow mode, it reports that.
func (w *Webhook) assessDeletion(ctx context.Context, rules *ruleset.Rules, d ruleset.Deletion, next ruleset.Replacement) pullfirst.Risk {
	// Shadow mode reports the releases that are at risk, and not the seconds that every sound one would wait.
	observes := next.Mode != v1alpha1.Enforce
	if observes {
		next.When = v1alpha1.PullFirstWhenAtRisk
	}
	risk := w.riskOfDeletion(ctx, rules, d, next)
	if observes && risk != "" && risk != pullfirst.OtherNodesLack {
		w.DeletionJudged(next.Mode, string(risk))
		w.Events.Eventf(d.Workload, nil, corev1.EventTypeWarning, reasonWouldHold, "Delete", "%s", wording.WouldHoldDeletion(string(risk)))
	}
	return risk
}

// riskOfDeletion returns why a deletion is held, or nothing.
func (w *Webhook) riskOfDeletion(ctx context.Context, rules *ruleset.Rules, d ruleset.Deletion, next ruleset.Replacement) pullfirst.Risk {
	always := next.When == v1alpha1.PullFirstAlways
	if mark, _ := gate.DeletionOf(d.Pod); mark.State == v1alpha1.DeletionPulled && mark.Revision == next.Revision && mark.Pulls != "" && next.FitsNode {
		// Admission may have changed since the node pulled. Its kubelet has seen the pull secrets, and does not ask for their sake.
		if admitted := w.admitted(ctx, d.Workload, d.Pod); admitted.spec != nil && inspect.Digest(ruleset.PullIdentity(admitted.spec)) == mark.Pulls {
			next.Spec = admitted.spec
			return w.riskOf(ctx, rules, d.Namespace, d.Pod, next, nil, pullfirst.Deletion{PulledAhead: true, Rejected: admitted.rejected})
		}
	}
	lacking := w.lacking(ctx, d, next)
	if always && len(lacking) > 0 { // it is held anyway, and the controller has more time for the dry run
		return w.riskOf(ctx, rules, d.Namespace, d.Pod, next, lacking, pullfirst.Deletion{})
	}
	admitted := w.admitted(ctx, d.Workload, d.Pod)
	next.Spec = cmp.Or(admitted.spec, next.Spec)
	return w.riskOf(ctx, rules, d.Namespace, d.Pod, next, w.lacking(ctx, d, next), pullfirst.Deletion{
		Asks:        always && admitted.spec == nil || ruleset.AsksRegistry(next.Spec, d.Pod, d.Node),
		Rejected:    admitted.rejected,
		NeverPulled: w.fleet.LacksPreloaded(d.Pod, next.Spec),
	})
}

// lacking returns the images that must be downloaded for a replacement. For pods that are deleted together, it is those that any of
// their nodes lacks.
func (w *Webhook) lacking(ctx context.Context, d ruleset.Deletion, next ruleset.Replacement) []inspect.Pull {
	if !next.FitsNode {
		return inspect.Pulls(next.Spec)
	}
	nodes := []string{d.Node.Name}
	if workload.DeletesAllFirst(d.Workload) {
		err := packed.Each(ctx, w.Client, func(sibling *corev1.Pod) {
			if ownerUID(sibling) == ownerUID(d.Pod) && sibling.Spec.NodeName != "" && !inspect.Finished(sibling) {
				nodes = append(nodes, sibling.Spec.NodeName)
			}
		}, client.InNamespace(d.Pod.Namespace))
		if err != nil {
			log.FromContext(ctx).Error(err, "pods not listed, so only the node of this one is looked at")
		}
	}
	return w.fleet.Lacking(nodes, next.Spec)
}

// riskOf returns why the deletion for a replacement is held, or nothing. sibling is a pod of the workload, and known has the facts
// that only the old pod and a dry run can tell.
func (w *Webhook) riskOf(ctx context.Context, rules *ruleset.Rules, ns *corev1.Namespace, sibling *corev1.Pod, next ruleset.Replacement, lacking []inspect.Pull, known pullfirst.Deletion) pullfirst.Risk {
	invalid := ruleset.InvalidImage(next.Spec) != ""
	facts := pullfirst.Deletion{
		Lacks:       invalid || len(lacking) > 0,
		OthersLack:  len(lacking) == 0 && !workload.IsPerNode(next.Owner) && w.fleet.SomeNodeLacks(next.Spec),
		PulledAhead: known.PulledAhead,
		Rejected:    known.Rejected,
		NeverPulled: known.NeverPulled,
		Asks:        known.Asks || slices.ContainsFunc(inspect.Pulls(next.Spec), func(p inspect.Pull) bool { return p.Always }),
		Always:      next.When == v1alpha1.PullFirstAlways,
		Paused:      next.Paused,
		Waves:       next.Waves,
		OthersHeld:  w.marked.holds(next) || len(lacking) > 0 && w.passes.siblingFails(sibling),
		Probe: func() pullfirst.Risk {
			if invalid {
				return pullfirst.ImageMissing
			}
			return w.probe(ctx, rules.Auditable(next.Spec, ns.Labels), inspect.Pulls(next.Spec), lacking)
		},
		Covered: func() bool { return w.covers(next, rules.NeedsOf(lacking, next.Spec, ns.Labels)) },
	}
	if workload.Is[workload.Replicated](next.Owner.Kind) && facts.Lacks && !facts.OthersHeld {
		// The pull secrets may be those of a new pod, which anybody can make up. Its answer must not become that of the real pods.
		key := rolloutOf(next)
		key.revision += inspect.Digest(next.Spec.ImagePullSecrets)
		return w.risks.get(w.Clock.Now(), key, facts.Judge)
	}
	return facts.Judge()
}

// covers reports whether the quota covers a replacement, and counts it if so.
func (w *Webhook) covers(next ruleset.Replacement, needs []intake.Need[string]) bool {
	var beat time.Time
	if w.LastCycle != nil {
		beat = w.LastCycle()
	}
	return w.marked.covers(w.Clock.Now(), beat, next, needs)
}

// probe asks the registries for all images that the replacement would request, at the same time.
func (w *Webhook) probe(ctx context.Context, images []ruleset.Budgeted, pulls, lacking []inspect.Pull) pullfirst.Risk {
	risks := make([]pullfirst.Risk, min(len(images), maxImages))
	var asking sync.WaitGroup
	for i, image := range images[:len(risks)] {
		download := slices.ContainsFunc(lacking, func(p inspect.Pull) bool { return p.Image == image.Image })
		if download || slices.ContainsFunc(pulls, func(p inspect.Pull) bool { return p.Image == image.Image && p.Always }) {
			asking.Go(func() { risks[i] = w.Probe(ctx, image, download) })
		}
	}
	asking.Wait()
	return cmp.Or(risks...)
}
