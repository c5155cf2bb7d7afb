package tracking

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
)

// NodeRequest is a held pod that is to be marked as unschedulable, or to lose that mark.
type NodeRequest struct {
	Pod   *corev1.Pod
	Group core.GroupID
	Mark  bool
}

// NodeRequests returns the writes after which exactly those pods ask for nodes that a decision names: the oldest of each group.
func (t *Tracker) NodeRequests(d engine.Decision) (writes []NodeRequest) {
	for _, h := range d.Holds {
		g := t.groups.byID[h.Group]
		if g == nil || len(g.marked) == h.NodesFor {
			continue
		}
		pods := slices.DeleteFunc(t.HeldPods(h.Group), gate.ForeignGate)
		// A cycle may write only some of its releases. Those pods keep their mark until the next one.
		unmarked := max(0, h.Count-h.NodesFor)
		for i, p := range pods {
			switch marked := gate.RequestsNode(p); {
			case !marked && i < h.NodesFor:
				writes = append(writes, NodeRequest{Pod: p, Group: h.Group, Mark: true})
			case marked && i >= max(h.NodesFor, len(pods)-unmarked):
				writes = append(writes, NodeRequest{Pod: p, Group: h.Group})
			}
		}
	}
	return writes
}

// PodsAskForNodes reports whether any pod is unschedulable, or marked as such.
func (t *Tracker) PodsAskForNodes() bool { return len(t.pods.askForNodes) > 0 }

// NodeRequestRefused takes in that the API server rejects the mark. The pods of the group are then released if they find no capacity.
func (t *Tracker) NodeRequestRefused(id core.GroupID) []engine.Event {
	if g := t.groups.byID[id]; g != nil && g.announced.Follow != nil && g.announced.Follow.NewNodes {
		g.announced.Follow = new(*g.announced.Follow)
		g.announced.Follow.NewNodes = false
		t.events.emit(engine.Event{Group: new(g.announced)})
	}
	return t.events.take()
}
