package controller

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/packed"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// feed collects what changes in the cluster between two cycles. If an object changes more than once, the cycle
// sees its last state only. It is safe for concurrent use.
type feed struct {
	place map[string]int // of each kind in changeOrder

	mu      sync.Mutex
	changes map[changeKey]change
	// ordered has every state of an object that carries a person's order, also those that changed since.
	ordered []client.Object
	pulls   []engine.PullSeen // the oldest first
	// signal has one element while there are changes to take.
	signal chan struct{}
}

// changeKey names an object. Pods have their UID in it: a pod and its successor may have the same name.
type changeKey struct {
	kind, namespace, name, uid string
}

type change struct {
	changeKey
	object client.Object // a pod may be packed
	gone   bool
	gated  bool // it is a held pod
	// mostServed is the state of a ReplicaSet in which most of its pods were ready, among those since the last cycle. Without
	// it, a drain right after a rollout would hide that all pods had served, and their successors would wait as new pods do.
	mostServed *appsv1.ReplicaSet
}

func newFeed() *feed {
	place := map[string]int{}
	for i, kind := range changeOrder() {
		place[workload.KindName(kind)] = i
	}
	return &feed{place: place, changes: map[changeKey]change{}, signal: make(chan struct{}, 1)}
}

// wake makes the next cycle begin soon.
func (f *feed) wake() {
	select {
	case f.signal <- struct{}{}:
	default:
	}
}

// see notes that an object came (before is nil), changed, or went (after is nil). It wakes the cycle if that is news.
func (f *feed) see(before, after client.Object) {
	f.put(cmp.Or(after, before), after == nil)
	if isNews(before, after) {
		f.wake()
	}
}

func (f *feed) put(object client.Object, gone bool) {
	key := changeKey{kind: workload.KindName(object), namespace: object.GetNamespace(), name: object.GetName()}
	next := change{changeKey: key, object: object, gone: gone}
	if pod, isPod := packed.RefOf(object); isPod {
		next.uid = string(object.GetUID())
		next.gated = gate.Gated(pod.Unpack())
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if !gone && status.Ordered(object) {
		f.ordered = append(f.ordered, packed.Unpacked(object))
	}
	if set, isSet := object.(*appsv1.ReplicaSet); isSet && !gone {
		next.mostServed = mostServed(f.changes[key].mostServed, set)
	}
	f.changes[next.changeKey] = next
}

// maxPullsInFeed bounds what a flood of Events can make the controller keep between two cycles.
const maxPullsInFeed = 1 << 15

// seePull notes what a kubelet's Event says of a pull.
func (f *feed) seePull(seen engine.PullSeen) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.pulls) < maxPullsInFeed {
		f.pulls = append(f.pulls, seen)
	}
	f.wake()
}

// takePulls returns the Events about pulls since the last call.
func (f *feed) takePulls() []engine.PullSeen {
	f.mu.Lock()
	defer f.mu.Unlock()
	pulls := f.pulls
	f.pulls = nil
	return pulls
}

// takeOrders returns the objects that people gave orders on since the last call, oldest first. An order is told
// even if it is over by now.
func (f *feed) takeOrders() []client.Object {
	f.mu.Lock()
	defer f.mu.Unlock()
	ordered := f.ordered
	f.ordered = nil
	return ordered
}

// take returns what changed since the last call, in the order in which the cycle needs it.
func (f *feed) take() []change {
	f.mu.Lock()
	changes := f.changes
	f.changes = map[changeKey]change{}
	f.mu.Unlock()
	sorted := slices.SortedFunc(maps.Values(changes), func(a, b change) int {
		return cmp.Or(cmp.Compare(f.place[a.kind], f.place[b.kind]), comparePods(a, b),
			cmp.Compare(a.namespace, b.namespace), cmp.Compare(a.name, b.name), cmp.Compare(a.uid, b.uid))
	})
	return withLastStates(sorted)
}

// withLastStates puts the last state of a pre-pull pod before its deletion. Such a pod is deleted as soon as it has its images,
// and a cycle that saw only the deletion would take the pull for abandoned.
func withLastStates(changes []change) []change {
	out := make([]change, 0, len(changes))
	for _, c := range changes {
		if pod, isPod := packed.RefOf(c.object); isPod && c.gone && inspect.OnlyPulls(pod.Unpack()) && inspect.Started(pod.Unpack()) {
			out = append(out, change{changeKey: c.changeKey, object: c.object})
		}
		out = append(out, c)
	}
	return out
}

// comparePods puts deleted pods first, then those that run or start, then held ones, each by age: whether a held
// pod may start depends on the others.
func comparePods(a, b change) int {
	podA, isPodA := packed.RefOf(a.object)
	podB, isPodB := packed.RefOf(b.object)
	if !isPodA || !isPodB {
		return 0
	}
	rank := func(c change) int {
		switch {
		case c.gone:
			return 0
		case c.gated:
			return 2
		}
		return 1
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), podA.GetCreationTimestamp().Compare(podB.GetCreationTimestamp().Time))
}

// isNews reports whether a cycle may decide otherwise after a change. It ignores heartbeats of nodes, as a large cluster
// has many a second, and what Pace itself writes about nodes, PullBudgets and PacePolicies.
func isNews(before, after client.Object) bool {
	if before == nil || after == nil || before.GetUID() != after.GetUID() {
		return true
	}
	switch o := after.(type) {
	case *corev1.Node:
		return !equality.Semantic.DeepEqual(withoutReports(before.(*corev1.Node)), withoutReports(o))
	case *v1alpha1.PullBudget, *v1alpha1.PacePolicy:
		return mayRuleAnew(before, after)
	}
	return true
}

// withoutReports returns a node without the times at which its kubelet wrote, and without our condition.
func withoutReports(node *corev1.Node) *corev1.Node {
	out := *node
	out.ResourceVersion, out.ManagedFields = "", nil
	gate.ForgetNode(&out)
	for i := range out.Status.Conditions {
		out.Status.Conditions[i].LastHeartbeatTime = metav1.Time{}
	}
	return &out
}
