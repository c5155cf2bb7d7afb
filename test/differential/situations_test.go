package differential

import (
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// situations returns what the worlds must contain between them. Two sides that never evict a pod would agree too.
func situations() []string {
	return []string{
		"hold", "release to a node", "restart", "announced pull", "reported pull",
		"terminating pod", "protected pod", "pod that has run and still pulls",
		"marked pod", "NodeClaim", "node in the status of cluster-autoscaler", "size of new nodes not known", "priority", "skew over zones",
		string(engine.EvictToCachedImage), string(engine.EvictToRetryPull),
		string(engine.LaneRepair), string(engine.LaneRollback),
		string(feedback.Throttled), string(feedback.Timeout), string(feedback.Reset),
	}
}

// noteSituations counts the situations in a call to the simulator's engine.
func noteSituations(met map[string]int, call engine.Record, d *engine.Decision) {
	note := func(situation string, occurs bool) {
		if occurs {
			met[situation]++
		}
	}
	note("restart", call.Restore != nil)
	note("hold", d != nil && len(d.Holds) > 0)
	note("marked pod", d != nil && len(d.NodeRequests()) > 0)
	switch e := call.Event; {
	case e == nil:
	case e.Released != nil:
		note("release to a node", e.Released.Node != "")
	case e.Pod != nil:
		note("terminating pod", e.Pod.Terminating)
		note("protected pod", e.Pod.Protected)
		note("pod that has run and still pulls", e.Pod.Ran && e.Pod.Phase == engine.PodBound)
	case e.Pull != nil:
		note("announced pull", !e.Pull.Ended)
		note("reported pull", e.Pull.Ended)
	case e.Evicting != nil:
		met[string(e.Evicting.Reason)]++
	case e.Group != nil:
		met[string(e.Group.Lane)]++
		note("size of new nodes not known", e.Group.Capacity != nil && e.Group.Capacity.PerNode == 0)
		note("priority", e.Group.Priority != 0)
		note("skew over zones", e.Group.Follow != nil && e.Group.Follow.EachZone)
	case e.Node != nil:
		note("NodeClaim", e.Node.Coming)
	case e.Pool != nil:
		note("node in the status of cluster-autoscaler", e.Pool.Growth != nil && e.Pool.Growth.Requested > 0)
	case e.Failed != nil:
		met[string(e.Failed.Class)]++
	}
}
