package wording

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/text/prose"
)

// ScaleUp says what happens in a pool that grows, why, until when, and what to do. clock writes a time for the reader.
func ScaleUp(s engine.ScaleUp, clock func(time.Time) string) string {
	registry := Registry(string(s.Account))
	deadline := clock(s.Deadline)
	waiting := prose.Plural(s.Waiting, "pod") + prose.ByCount(s.Waiting, " waits", " wait")
	switch s.State {
	case engine.ScaleUpWaitingForQuota:
		return fmt.Sprintf("%s for new nodes. Pace requests the nodes once %s has quota for their pulls. The first hold expires by %s. "+
			"To start sooner, use credentials with a higher rate limit, or a mirror.", waiting, registry, deadline)
	case engine.ScaleUpNodesRequested:
		return fmt.Sprintf("%s for new nodes, and Pace has asked the autoscaler for %s. If no node is on its way by %s, Pace releases the pods.",
			waiting, requestedNodes(s), deadline)
	case engine.ScaleUpNodesComing:
		return fmt.Sprintf("%s for nodes that are starting. Pace groups the pods on these nodes to save pulls from %s, "+
			"or releases them at %s if no further node arrives.", waiting, registry, deadline)
	case engine.ScaleUpUnanswered:
		return fmt.Sprintf("No node came for the gated pods, so Pace released them, and %s may throttle their pulls. "+
			"If no node comes by %s either, check the autoscaler's log and the pool's limits.", registry, deadline)
	case engine.ScaleUpMarksIgnored:
		return fmt.Sprintf("The autoscaler seems to ignore gated pods, because it added nodes only after Pace had released them%s. "+
			"Until %s, Pace releases pods that need a new node at once, and %s may throttle their pulls. "+
			"If this keeps happening, use a mirror and set placement.newNodes: Never.", timesInARow(s.TimesIgnored), deadline, registry)
	case engine.ScaleUpUnguarded:
		return fmt.Sprintf("Pace guards none of the pods that wait for new nodes. Each new node may pull many images, "+
			"and %s may throttle the pulls until its quota returns.", registry)
	case engine.ScaleUpFinished:
		return fmt.Sprintf("No pod has waited for a new node since %s.", clock(s.Since))
	}
	return "" // from a newer controller
}

func requestedNodes(s engine.ScaleUp) string {
	if s.Marked >= s.Waiting {
		return "the nodes"
	}
	return fmt.Sprintf("nodes for %d of them, as many as the quota of %s covers", s.Marked, Registry(string(s.Account)))
}

func timesInARow(times int) string {
	if times < 2 {
		return ""
	}
	return fmt.Sprintf(" (%d times in a row)", times)
}

// UnguardedText explains why pods pass a scale-up unguarded, before or after it happens.
type UnguardedText struct {
	// Cause is a clause that can follow "because".
	Cause string
	// Advice says in whole sentences what to change.
	Advice string
	// ByDesign says that Pace lets such pods pass on purpose, so the reader has nothing to correct.
	ByDesign bool
}

// Unguarded explains a reason.
func Unguarded(reason engine.UnguardedReason) UnguardedText {
	switch reason {
	case engine.UnguardedNotOptedIn:
		return UnguardedText{
			Cause:  "the namespace has not opted in, or no PacePolicy selects the pods",
			Advice: "Label the namespace with pullpace.dev/pace=enabled, and check the PacePolicy's selectors.",
		}
	case engine.UnguardedShadowMode:
		return UnguardedText{
			Cause:  "the PacePolicy is in Shadow mode",
			Advice: "Set mode: Enforce with `kubectl pace mode enforce`.",
		}
	case engine.UnguardedNeverHeld:
		return UnguardedText{
			Cause:    "Pace never holds StatefulSets, Argo Rollouts, CI pods, Recreate or maxSurge: 0 Deployments, rollbacks, or replacements of lost pods",
			Advice:   "To save their pulls, use a mirror.",
			ByDesign: true,
		}
	case engine.UnguardedNotPlaced:
		return UnguardedText{
			Cause:  "Pace cannot choose the pods' nodes, usually due to another scheduler, preemptionPolicy: Never or placement.follow: Never",
			Advice: "Remove that setting from the pods or the PacePolicy, or use a mirror.",
		}
	case engine.UnguardedOnePodPerNode:
		return UnguardedText{
			Cause:  "anti-affinity, a host port, a spread constraint over nodes or pullpace.dev/pack=never keeps the pods apart",
			Advice: "If the pods may share a node, make the rule a preference or remove it. Otherwise, use a mirror.",
		}
	case engine.UnguardedUnpredictable:
		return UnguardedText{
			Cause:  "Pace cannot tell where pods with a device, a volume or a rule about other pods fit",
			Advice: "Remove pod affinity rules that the pods do not need, or use a mirror.",
		}
	case engine.UnguardedTurnedOff:
		return UnguardedText{
			Cause:  "the PacePolicy has placement.newNodes: Never, or the API server rejects Pace's requests for nodes",
			Advice: "Set placement.newNodes: Auto. If it is set, look for a PlacementRefused Event on the pods.",
		}
	case engine.UnguardedAutoscalerUnknown:
		return UnguardedText{
			Cause:  "Pace sees no Karpenter NodePool and no node group of cluster-autoscaler that can grow for the pods",
			Advice: "Check that a NodePool matches the pods, or that cluster-autoscaler writes the ConfigMap cluster-autoscaler-status, in kube-system or in the namespace of its pod. Otherwise, use a mirror.",
		}
	case engine.UnguardedNoNodeCame:
		return UnguardedText{
			Cause:  "the autoscaler added no node while the pods were gated",
			Advice: "Check the autoscaler's log and the pool's limits.",
		}
	case engine.UnguardedAmongReplacements:
		return UnguardedText{
			Cause:    "many replacements of lost pods were waiting for the same nodes, and would have used the quota of gated pods",
			Advice:   "To save their pulls, use a mirror.",
			ByDesign: true,
		}
	case engine.UnguardedReleasedEarlier:
		return UnguardedText{
			Cause:    "Pace had released the pods before pulls or capacity ran short",
			Advice:   "No action is needed.",
			ByDesign: true,
		}
	}
	return UnguardedText{Cause: "of " + string(reason)} // from a newer controller
}

// ScaleUpProblem returns the reason that people should act on first in a scale-up. It is empty if there is nothing to change.
func ScaleUpProblem(s engine.ScaleUp) engine.UnguardedReason {
	if s.State == engine.ScaleUpUnanswered || s.State == engine.ScaleUpMarksIgnored {
		return engine.UnguardedNoNodeCame
	}
	if len(s.Unguarded) == 0 {
		return ""
	}
	first := slices.MinFunc(s.Unguarded, compareUnguarded)
	if Unguarded(first.Reason).ByDesign {
		return ""
	}
	return first.Reason
}

// SortedScaleUps returns scale-ups, and the unguarded pods of each, in the order in which people should read them: trouble that
// needs action comes first.
func SortedScaleUps(scaleUps []engine.ScaleUp) []engine.ScaleUp {
	sorted := slices.Clone(scaleUps)
	for i := range sorted {
		sorted[i].Unguarded = slices.SortedStableFunc(slices.Values(sorted[i].Unguarded), compareUnguarded)
	}
	slices.SortStableFunc(sorted, func(a, b engine.ScaleUp) int { return cmp.Compare(readingRank(a), readingRank(b)) })
	return sorted
}

func readingRank(s engine.ScaleUp) int {
	hasProblem := ScaleUpProblem(s) != ""
	isOver := s.State == engine.ScaleUpFinished
	switch {
	case s.State == engine.ScaleUpUnanswered, s.State == engine.ScaleUpMarksIgnored:
		return 0
	case hasProblem && !isOver:
		return 1
	case hasProblem:
		return 2
	case !isOver:
		return 3
	}
	return 4
}

// compareUnguarded puts the reasons that people can change first, and among them those with the most pods.
func compareUnguarded(a, b engine.UnguardedPods) int {
	switch aByDesign, bByDesign := Unguarded(a.Reason).ByDesign, Unguarded(b.Reason).ByDesign; {
	case aByDesign == bByDesign:
		return cmp.Compare(b.Pods, a.Pods)
	case aByDesign:
		return 1
	}
	return -1
}
