package tracking

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// arrivalState stores the new nodes, and the nodes that are being provisioned.
type arrivalState struct {
	byNode     map[core.NodeID]*arrival        // the nodes that are new
	bundles    map[core.GroupID]*trackedBundle // new nodes, grouped by what they pull for themselves
	claims     map[core.NodeID]*trackedClaim   // Karpenter's launched NodeClaims that have no node yet, by claimNode
	unlaunched map[core.NodeID]bool            // the NodeClaims that have no machine yet, by claimNode
}

// maxPullTime is how long a released node may take to pull for itself. Later its pods tell of their pulls.
const maxPullTime = 15 * time.Minute

// arrival is a new node that may still pull images for itself. The engine sees it as a pod, whose
// group is all nodes that pull the same.
type arrival struct {
	node        *corev1.Node
	standIn     engine.Pod           // as last announced
	notHeldFor  core.Reason          // why nobody holds it although we could. It stays, since the pulls begin then
	hadTaint    bool                 // it had our taint
	releasing   bool                 // its release is under way, and not in the cache yet
	order       inspect.ReleaseOrder // a person's order to release it
	daemonsTake engine.Spare         // what its DaemonSet pods will request
}

// arrivalStage is how far a new node is.
type arrivalStage int

const (
	stageOver     arrivalStage = iota // it does not concern us any more, or never did
	stageHoldable                     // it is new and has no taint of ours, but may still get it
	stageHeld                         // it has our taint
	stageFreed                        // somebody else released it, and our marks must go
	stagePulling                      // it was released, or nobody holds it, and it may still pull for itself
)

// trackedBundle is a group of new or coming nodes that pull the same images for themselves.
type trackedBundle struct {
	announced engine.Group
	nodes     int
}

// trackedClaim is a NodeClaim whose node does not exist yet.
type trackedClaim struct {
	object        *unstructured.Unstructured
	template      inspect.NodeTemplate
	daemonsTake   engine.Spare // what its DaemonSet pods will request
	future        *corev1.Node // the node as it will be
	announcedNode engine.Node
	standIn       engine.Pod // stands for what the node will pull for itself
}

// claimNode returns the ID of the node that a NodeClaim will become. No real node has such a name.
func claimNode(claim string) core.NodeID { return core.NodeID("claim/" + claim) }

// isFor reports whether a node is the one that the claim asked for.
func (c *trackedClaim) isFor(n *corev1.Node) bool {
	return c.template.Name == n.Name || (c.template.Provider != "" && c.template.Provider == n.Spec.ProviderID)
}

// waitingNodes returns the selected nodes among those that are held or can still be held, oldest
// first. It leaves out those whose release is under way.
func (s *arrivalState) waitingNodes(selected func(*arrival) bool) (out []*corev1.Node) {
	for _, a := range s.byNode {
		if a.standIn.Phase == engine.PodGated && !a.releasing && selected(a) {
			out = append(out, a.node)
		}
	}
	slices.SortFunc(out, func(a, b *corev1.Node) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	return out
}
