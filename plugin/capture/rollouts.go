package capture

import (
	"time"

	rollouts "github.com/argoproj/argo-rollouts/pkg/apis/rollouts/v1alpha1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/simulate/scenario"
)

// asRollout sets the fields that only a Rollout has, and names the steps that it left out.
func asRollout(d *draft.Workload, r *rollouts.Rollout) (leftOut []string) {
	d.Kind = scenario.Rollout
	if r == nil {
		return []string{"its steps, which were not readable"}
	}
	c := r.Spec.Strategy.Canary
	switch {
	case r.Spec.Strategy.BlueGreen != nil:
		d.Strategy = draft.Strategy{MaxSurge: new(intstr.FromString("100%")), MaxUnavailable: new(intstr.FromInt32(0))}
		return []string{"its blue-green strategy; the scenario replaces all pods at once"}
	case c == nil:
		return nil
	}
	whole := int32(100)
	if c.TrafficRouting != nil {
		d.TrafficRouting = &draft.Empty{}
		if highest := c.TrafficRouting.MaxTrafficWeight; highest != nil && *highest > 0 {
			whole = *highest
		}
	}
	d.Steps = []draft.Step{}
	for _, step := range c.Steps {
		if drafted, unsupported := draftStep(step, c.TrafficRouting != nil, whole); unsupported == "" {
			d.Steps = append(d.Steps, drafted)
		} else {
			leftOut = append(leftOut, unsupported)
		}
	}
	d.Strategy = draft.Strategy{MaxSurge: c.MaxSurge, MaxUnavailable: c.MaxUnavailable}
	return leftOut
}

// draftStep returns a step as a scenario has it. If a scenario has no such step, it describes the step instead.
func draftStep(s rollouts.CanaryStep, routed bool, whole int32) (step draft.Step, unsupported string) {
	scale, pause := s.SetCanaryScale, s.Pause
	switch {
	case s.SetWeight != nil:
		step.SetWeight = new(*s.SetWeight * 100 / whole)
	case scale != nil && !routed:
		unsupported = "a setCanaryScale step that needs traffic routing"
	case scale != nil && scale.MatchTrafficWeight:
		step.SetCanaryScale = &draft.CanaryScale{MatchTrafficWeight: true}
	case scale != nil && scale.Replicas != nil:
		step.SetCanaryScale = &draft.CanaryScale{Replicas: scale.Replicas}
	case scale != nil && scale.Weight != nil:
		step.SetCanaryScale = &draft.CanaryScale{Weight: scale.Weight}
	case scale != nil:
		unsupported = "an empty setCanaryScale step"
	case pause != nil && pause.Duration == nil:
		unsupported = "a pause without a duration"
	case pause != nil && pause.DurationSeconds() < 0:
		unsupported = "a pause that was not understood"
	case pause != nil:
		step.Pause = &draft.Pause{Duration: time.Duration(pause.DurationSeconds()) * time.Second}
	case cluster.AsksGate(s.Analysis):
		step.Gate = &draft.Empty{}
	case s.Analysis != nil && len(s.Analysis.Templates) > 0:
		unsupported = "an analysis"
	default:
		unsupported = "a step of another kind"
	}
	return step, unsupported
}
