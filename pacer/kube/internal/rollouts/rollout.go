// Package rollouts reads the objects of Argo Rollouts: how far a Rollout is, what its AnalysisRuns
// were told, and whether somebody bypassed our gate. It knows nothing else of a cluster, and changes nothing.
package rollouts

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	argo "github.com/argoproj/argo-rollouts/pkg/apis/rollouts/v1alpha1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/core/plan"
)

// Names that Argo Rollouts uses.
const (
	ArgoGroup, ArgoVersion = "argoproj.io", "v1alpha1"
	Kind, RunKind          = "Rollout", "AnalysisRun"
	PodHashLabel           = argo.DefaultRolloutUniqueLabelKey
)

// These steps of a Rollout have no number.
const (
	// StepHealth asks during the whole rollout whether the pulls of the revision succeed.
	StepHealth = "health"
	// StepPrePromotion is the rest of a blue-green rollout after its preview.
	StepPrePromotion = "prePromotion"
)

// New returns an empty object of one of Argo's kinds, to read one into.
func New(kind string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{"apiVersion": ArgoGroup + "/" + ArgoVersion, "kind": kind}}
}

// Step is a step of a Rollout's revision, where a caller of our gate waits.
type Step struct {
	Namespace, Rollout string
	UID                types.UID
	Hash               string
	// Index is the number of the step, StepHealth or StepPrePromotion.
	Index string
}

// String returns the step for people and logs.
func (s Step) String() string {
	return s.Namespace + "/" + s.Rollout + "@" + s.Hash + " step " + s.Index
}

// Rollout is an Argo Rollout: its steps, and how far it is.
type Rollout struct {
	Namespace, Name string
	UID             types.UID
	// Replicas is how many pods it wants. Template is what they run, as far as the Rollout says.
	Replicas int
	Template corev1.PodTemplateSpec
	// Hash is its newest revision, and Stable the one that serves.
	Hash, Stable string
	// Index is the number of its current step, -1 before the first.
	Index int
	// Aborted says that it goes back. Full says that it skips its remaining steps.
	Aborted, Full bool
	RestartAt     time.Time
	// Inconclusive says that it is paused only because an analysis had no clear result.
	Inconclusive bool
	// Typed is the whole object.
	Typed *argo.Rollout

	canary    plan.Canary // how many pods its steps make
	blueGreen bool
}

// ReadRollout reads a Rollout. It returns an error if the object does not have the form of one.
func ReadRollout(u *unstructured.Unstructured) (*Rollout, error) {
	var o argo.Rollout
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &o); err != nil {
		return nil, fmt.Errorf("reading rollout %s/%s: %w", u.GetNamespace(), u.GetName(), err)
	}
	otherPause := func(c argo.PauseCondition) bool { return c.Reason != argo.PauseReasonInconclusiveAnalysis }
	r := &Rollout{
		Namespace: u.GetNamespace(), Name: u.GetName(), UID: u.GetUID(), Replicas: int(ptr.Deref(o.Spec.Replicas, 1)), Template: o.Spec.Template,
		Hash: o.Status.CurrentPodHash, Stable: o.Status.StableRS, Index: int(ptr.Deref(o.Status.CurrentStepIndex, -1)), Aborted: o.Status.Abort, Full: o.Status.PromoteFull,
		RestartAt: ptr.Deref(o.Spec.RestartAt, metav1.Time{}).Time, Typed: &o,
		blueGreen:    o.Spec.Strategy.BlueGreen != nil,
		Inconclusive: o.Status.ControllerPause && len(o.Status.PauseConditions) > 0 && !slices.ContainsFunc(o.Status.PauseConditions, otherPause),
	}
	if c := o.Spec.Strategy.Canary; c != nil {
		for _, s := range c.Steps {
			r.canary.Steps = append(r.canary.Steps, canaryStep(s))
		}
		if r.canary.Routed = c.TrafficRouting != nil; r.canary.Routed {
			r.canary.MaxWeight = max(0, int(ptr.Deref(c.TrafficRouting.MaxTrafficWeight, 0)))
			r.canary.MinPods = int(ptr.Deref(c.MinPodsPerReplicaSet, 0))
		}
	}
	r.canary.Replicas = r.Replicas
	return r, nil
}

func canaryStep(s argo.CanaryStep) plan.CanaryStep {
	step := plan.CanaryStep{SetWeight: s.SetWeight}
	if scale := s.SetCanaryScale; scale != nil {
		step.SetCanaryScale = &plan.CanaryScale{Replicas: scale.Replicas, Weight: scale.Weight, MatchTrafficWeight: scale.MatchTrafficWeight}
	}
	return step
}

// Settled reports whether its newest revision serves.
func (r *Rollout) Settled() bool { return r.Hash == "" || r.Hash == r.Stable }

// Observed reports whether Argo's controller has seen the last change.
func (r *Rollout) Observed() bool {
	return r.Typed.Status.ObservedGeneration == strconv.FormatInt(r.Typed.Generation, 10)
}

// CurrentStep returns the step of its newest revision at which an analysis would make it wait.
func (r *Rollout) CurrentStep() Step {
	step := Step{Namespace: r.Namespace, Rollout: r.Name, UID: r.UID, Hash: r.Hash, Index: strconv.Itoa(r.Index)}
	if r.blueGreen {
		step.Index = StepPrePromotion
	}
	return step
}

// HasRevisionOf reports whether the newest revision is still that of the step.
func (r *Rollout) HasRevisionOf(s Step) bool { return r.UID == s.UID && r.Hash == s.Hash }

// RollsOut reports whether the revision of the step is being rolled out.
func (r *Rollout) RollsOut(s Step) bool {
	return r.HasRevisionOf(s) && !r.Aborted && !r.Settled()
}

// IsAt reports whether the Rollout is at that step now.
func (r *Rollout) IsAt(s Step) bool {
	if !r.RollsOut(s) || r.Full {
		return false
	}
	return s.Index == StepPrePromotion && r.blueGreen || strconv.Itoa(r.Index) == s.Index
}

// Opens returns how many pods of the new revision may exist once a step is passed, and the number
// of the step that makes them (see plan.Canary). It is false if the Rollout has no such step.
func (r *Rollout) Opens(step string) (pods, makingStep int, ok bool) {
	if step == StepPrePromotion {
		return r.Replicas, len(r.canary.Steps), r.blueGreen
	}
	index, err := strconv.Atoi(step)
	if err != nil {
		return 0, 0, false
	}
	return r.canary.Opens(index)
}
