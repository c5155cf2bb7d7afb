package status

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
)

const (
	// pauseWritesPerCycle bounds how long the conditions of many failing rollouts delay a cycle.
	pauseWritesPerCycle = 5
	// pauseRetryAfter is how long a pod is left alone after its condition could not be written.
	pauseRetryAfter = 30 * time.Second
)

// Pauses shows that a rollout is paused, in a condition on one of its failing pods. A paused rollout often has no held pod, and
// Pace may not write the status of a Deployment. Whoever may see the pods can watch the condition, and it goes when they do.
//
// Only the controller's cycles use it.
type Pauses struct {
	client client.Client
	// carriers are the pods that have the condition. It is nil until a new leader has looked for them.
	carriers map[core.PodID]*carrier
}

// carrier is a pod with the condition.
type carrier struct {
	pod      *corev1.Pod
	revision culprit
	shown    pauseEssence // zero: not written yet, or written by the last leader
	failedAt time.Time    // when a write last failed
}

// pauseEssence has the parts of a pause whose change is worth a write.
type pauseEssence struct {
	reason string
	class  feedback.Class
}

// NewPauses returns one that has written nothing.
func NewPauses(c client.Client) *Pauses { return &Pauses{client: c} }

// Show writes the conditions of the rollouts that a decision pauses, and removes the others.
func (p *Pauses) Show(ctx context.Context, t *tracking.Tracker, d engine.Decision) {
	if p.carriers == nil {
		p.carriers = map[core.PodID]*carrier{}
		for _, pod := range t.PodsWithCondition(v1alpha1.ConditionRolloutPaused) {
			p.carriers[inspect.PodID(pod)] = &carrier{pod: pod, revision: culprit{workload.OwnerOf(pod), workload.RevisionOf(pod)}}
		}
	}
	maps.DeleteFunc(p.carriers, func(id core.PodID, _ *carrier) bool { return !t.Known(id) })
	paused := p.assign(t, d)
	writes := 0
	for _, id := range slices.Sorted(maps.Keys(p.carriers)) {
		c := p.carriers[id]
		rollout, isPaused := paused[id]
		if isPaused && c.shown == essenceOfPause(rollout) || d.At.Sub(c.failedAt) < pauseRetryAfter {
			continue
		}
		if writes++; writes > pauseWritesPerCycle {
			return
		}
		condition := conditionPatch{Type: v1alpha1.ConditionRolloutPaused, Directive: "delete"}
		if isPaused {
			condition = conditionPatch{Type: v1alpha1.ConditionRolloutPaused, Status: corev1.ConditionTrue, Reason: essenceOfPause(rollout).reason,
				Message: prose.Cut(FailingRollout(t, rollout), maxMessage), LastTransitionTime: metav1.NewTime(d.At)}
		}
		switch err := p.write(ctx, c.pod, condition); {
		case err != nil:
			log.FromContext(ctx).V(1).Info("pause of a rollout not shown", "pod", id, "cause", err.Error())
			c.failedAt = d.At
		case isPaused:
			c.shown = essenceOfPause(rollout)
		default:
			delete(p.carriers, id)
		}
	}
}

// assign finds a carrier for each paused rollout. A pod stays the carrier for as long as it fails.
func (p *Pauses) assign(t *tracking.Tracker, d engine.Decision) map[core.PodID]engine.FailingRollout {
	current := map[culprit]core.PodID{}
	for id, c := range p.carriers {
		if t.PullFails(id) {
			current[c.revision] = max(current[c.revision], id)
		}
	}
	paused := map[core.PodID]engine.FailingRollout{}
	for _, rollout := range d.Rollouts {
		owner, ok := workload.ParseOwner(rollout.Workload)
		if !ok || !rollout.Paused || !t.Enforced(owner) {
			continue
		}
		revision := culprit{owner, rollout.Revision}
		if id, has := current[revision]; has {
			paused[id] = rollout
			continue
		}
		pulls := t.FailuresOf(owner, rollout.Revision)
		if i := slices.IndexFunc(pulls, func(f tracking.FailingPull) bool { return f.Pod.DeletionTimestamp == nil }); i >= 0 {
			id := inspect.PodID(pulls[i].Pod)
			if p.carriers[id] == nil {
				p.carriers[id] = &carrier{pod: pulls[i].Pod}
			}
			p.carriers[id].revision = revision
			paused[id] = rollout
		}
	}
	return paused
}

func essenceOfPause(r engine.FailingRollout) pauseEssence {
	essence := pauseEssence{reason: v1alpha1.ReasonPullsFailing, class: r.Cause.Class}
	switch {
	case r.Proven:
		essence.reason = v1alpha1.ReasonBadImage
	case r.Account != "":
		essence.reason = string(core.BreakerOpen)
	}
	return essence
}

// conditionPatch is a condition in a strategic merge patch.
type conditionPatch struct {
	Type               string                 `json:"type"`
	Directive          string                 `json:"$patch,omitempty"`
	Status             corev1.ConditionStatus `json:"status,omitempty"`
	Reason             string                 `json:"reason,omitempty"`
	Message            string                 `json:"message,omitempty"`
	LastTransitionTime metav1.Time            `json:"lastTransitionTime,omitzero"`
}

func (p *Pauses) write(ctx context.Context, pod *corev1.Pod, condition conditionPatch) error {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	// The UID keeps the patch off a later pod of the same name.
	patch := fmt.Sprintf(`{"metadata":{"uid":%q},"status":{"conditions":[%s]}}`, pod.UID, v1alpha1.Mark(condition))
	target := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name}}
	return p.client.Status().Patch(ctx, target, client.RawPatch(types.StrategicMergePatchType, []byte(patch)), client.FieldOwner(v1alpha1.FieldManager))
}

// FailingRollout says which image of a rollout fails, why, and who can act.
func FailingRollout(t *tracking.Tracker, r engine.FailingRollout) string {
	owner, _ := workload.ParseOwner(r.Workload)
	return FailingImage(t, owner, r.Revision, feedback.View{Cause: r.Cause})
}
