package v1alpha1

import (
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// GroupKind says what the members of an engine group are, which decides the settings of a policy that apply to them.
// +kubebuilder:object:generate=false
type GroupKind int

const (
	// PlaceablePods are pods for which image-aware placement may choose nodes.
	PlaceablePods GroupKind = iota
	// UnplaceablePods are pods for which Pace never chooses nodes, such as the pods of DaemonSets and PrePulls.
	UnplaceablePods
	// NewNodes are nodes that wait to pull the images of their DaemonSets.
	NewNodes
)

// ApplyTo sets every field of an engine group that a policy decides. It reads g.Namespace, so set that first.
//
// The controller, the simulator and quotes all configure their groups here, so a new setting of the engine only needs
// to be added to this method. The class is the exception, because it depends on the pod: see [PacePolicySpec.ClassOf].
// g.Follow is a new value that the caller may restrict to what the pods allow.
func (s *PacePolicySpec) ApplyTo(g *engine.Group, kind GroupKind) {
	spec := s.InEffect()
	g.PauseOn = spec.pauseThreshold()
	g.Follow = nil
	if kind == NewNodes {
		g.Waves = spec.nodeWaves()
		g.Weight = 0 // nodes belong to no namespace
		return
	}
	g.Mode = spec.engineMode()
	g.Unpaced = spec.OnlyPullsFirst()
	g.Waves = spec.podWaves()
	g.Weight = spec.WeightOf(g.Namespace)
	if kind == PlaceablePods {
		g.Follow = spec.follow()
	}
}

// The following methods require a spec that has its defaults.

func (s *PacePolicySpec) engineMode() engine.Mode {
	switch s.Mode {
	case Enforce:
		return engine.Enforce
	case Shadow:
		return engine.Shadow
	}
	return ""
}

func (s *PacePolicySpec) pauseThreshold() feedback.Threshold {
	failure, _ := percent(s.PauseOn.FailureRate)
	return feedback.Threshold{
		FailurePercent: max(failure, 1),
		MinPods:        int(*s.PauseOn.MinPods),
		Window:         s.PauseOn.Window.Duration,
	}
}

func (s *PacePolicySpec) follow() *engine.Follow {
	if s.Placement.Follow == FollowNever {
		return nil
	}
	return &engine.Follow{MinNodes: int(*s.Placement.MinNodes), Nominate: true, NewNodes: s.Placement.NewNodes != FollowNever}
}

func (s *PacePolicySpec) podWaves() engine.Waves {
	return engine.Waves{By: string(s.Waves.By), Size: int(s.Waves.Size), Canary: int(s.Waves.Canary)}
}

func (s *PacePolicySpec) nodeWaves() engine.Waves {
	return engine.Waves{By: "Node", Size: int(s.Nodes.Size), Canary: int(s.Waves.Canary)}
}
