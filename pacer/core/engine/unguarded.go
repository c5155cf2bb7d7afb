package engine

import "github.com/pullpace/pace/pacer/core/engine/internal/scaleup"

type (
	// ScaleUp is the state of a pool that grows while pulls are short.
	ScaleUp = scaleup.Record
	// ScaleUpState is what the pods of such a pool wait for.
	ScaleUpState = scaleup.State
	// UnguardedPods counts the pods that asked for nodes without their gate, so that Pace did not choose their node.
	UnguardedPods = scaleup.UnguardedPods
	// UnguardedReason is why they did.
	UnguardedReason = scaleup.Reason
)

// The states of a scale-up. Package scaleup describes them.
const (
	ScaleUpWaitingForQuota = scaleup.WaitingForQuota
	ScaleUpNodesRequested  = scaleup.NodesRequested
	ScaleUpNodesComing     = scaleup.NodesComing
	ScaleUpUnanswered      = scaleup.Unanswered
	ScaleUpMarksIgnored    = scaleup.MarksIgnored
	ScaleUpUnguarded       = scaleup.Unguarded
	ScaleUpFinished        = scaleup.Finished
)

// The reasons for which pods are not guarded. Package scaleup describes them.
const (
	UnguardedNotOptedIn        = scaleup.NotOptedIn
	UnguardedShadowMode        = scaleup.ShadowMode
	UnguardedNeverHeld         = scaleup.NeverHeld
	UnguardedNotPlaced         = scaleup.NotPlaced
	UnguardedOnePodPerNode     = scaleup.OnePodPerNode
	UnguardedUnpredictable     = scaleup.Unpredictable
	UnguardedTurnedOff         = scaleup.TurnedOff
	UnguardedAutoscalerUnknown = scaleup.AutoscalerUnknown
	UnguardedNoNodeCame        = scaleup.NoNodeCame
	UnguardedAmongReplacements = scaleup.AmongReplacements
	UnguardedReleasedEarlier   = scaleup.ReleasedEarlier
)

// WhyUnguarded returns why the pods of a group cannot wait for new nodes behind their gate, or nothing if they can. growth is that
// of their pool.
func WhyUnguarded(g *Group, growth *Growth) UnguardedReason {
	switch {
	case g.Mode == "" && g.Follow == nil:
		return scaleup.NotOptedIn
	case g.Mode == Shadow:
		return scaleup.ShadowMode
	case g.Lane != LaneNormal, g.Whole, g.Owner.System, g.Mode == Enforce && !g.Owner.Gated:
		return scaleup.NeverHeld
	case g.Follow == nil, !g.Follow.Nominate:
		return scaleup.NotPlaced
	case g.Follow.Unsure:
		return scaleup.Unpredictable
	case g.Follow.PerNode == 1, g.Stateful, g.Owner.NeverPack:
		return scaleup.OnePodPerNode
	case !g.Follow.NewNodes:
		return scaleup.TurnedOff
	case growth == nil:
		return scaleup.AutoscalerUnknown
	}
	return ""
}
