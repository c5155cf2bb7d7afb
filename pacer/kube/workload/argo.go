package workload

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pullpace/pace/pacer/kube/internal/rollouts"
)

// A Rollout waits at its analysis steps, and its pods never do.
func rolloutAdapter() adapter {
	return adapter{kind: Kind{
		Name: rollouts.Kind, Short: "rollout", Group: "argoproj.io", Object: rollouts.New(rollouts.Kind),
		HashLabel: rollouts.PodHashLabel, Hold: PlacedOnly, Eventful: true, Serves: true,
	}}
}

// These are an Argo Rollout, a step of it, the AnalysisRun of a step, a way around our gate, and what notices that.
type (
	Rollout  = rollouts.Rollout
	Step     = rollouts.Step
	Run      = rollouts.Run
	Bypass   = rollouts.Bypass
	Bypasses = rollouts.Bypasses
)

// These are Argo's names, the steps without a number, the path and the answers of our gate, and the ways around it.
const (
	RolloutKind, RolloutHash                   = rollouts.Kind, rollouts.PodHashLabel
	StepHealth, StepPrePromotion               = rollouts.StepHealth, rollouts.StepPrePromotion
	GatePath, Allow, Wait, Abort               = rollouts.GatePath, rollouts.Allow, rollouts.Wait, rollouts.Abort
	BypassPromote, BypassFull, BypassTerminate = rollouts.BypassPromote, rollouts.BypassFull, rollouts.BypassTerminate
	BypassRollback, BypassRestart, BypassScale = rollouts.BypassRollback, rollouts.BypassRestart, rollouts.BypassScale
)

// ReadRollout reads a Rollout. It returns an error if the object does not have the form of one.
func ReadRollout(u *unstructured.Unstructured) (*Rollout, error) { return rollouts.ReadRollout(u) }

// ReadRun reads an AnalysisRun. It is false if the run does not belong to a step of a Rollout.
func ReadRun(u *unstructured.Unstructured) (Run, bool) { return rollouts.ReadRun(u) }

// RunsOf returns a selector for the AnalysisRuns that may belong to a step.
func RunsOf(s Step) (labels.Selector, error) { return rollouts.RunsOf(s) }

// ArgoGroupVersion returns the API version of Rollouts and AnalysisRuns.
func ArgoGroupVersion() schema.GroupVersion {
	return schema.GroupVersion{Group: rollouts.ArgoGroup, Version: rollouts.ArgoVersion}
}

// NewRollout returns an empty Rollout to read one into.
func NewRollout() *unstructured.Unstructured { return rollouts.New(RolloutKind) }

// NewRollouts returns an empty list of Rollouts.
func NewRollouts() *unstructured.UnstructuredList {
	return &unstructured.UnstructuredList{Object: rollouts.New(RolloutKind + "List").Object}
}

// NewRun returns an empty AnalysisRun to read one into.
func NewRun() *unstructured.Unstructured { return rollouts.New(rollouts.RunKind) }

// NewRuns returns an empty list of AnalysisRuns.
func NewRuns() *unstructured.UnstructuredList {
	return &unstructured.UnstructuredList{Object: rollouts.New(rollouts.RunKind + "List").Object}
}

// BypassKinds returns every way around our gate.
func BypassKinds() []Bypass {
	return []Bypass{BypassPromote, BypassFull, BypassTerminate, BypassRollback, BypassRestart, BypassScale}
}

// NewBypasses returns one that has seen nothing. allowed reports whether we released a step.
func NewBypasses(allowed func(Step) bool) *Bypasses { return rollouts.NewBypasses(allowed) }
