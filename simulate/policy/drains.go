package policy

import (
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/simulate/model"
)

// drains is the webhook for evictions. From the denial on, deletions follows the hold.
//
// A simulated drain asks for all pods of its node at once, so none has to be marked in advance.
type drains struct {
	*feed
	workloads *workloads
	deletions *deletions
	admission *deletionAdmission

	since map[model.NodeID]time.Time // when an eviction from the node was first denied
}

// keeps reports whether the eviction of a Ready pod is denied.
func (d *drains) keeps(id model.PodID) bool {
	pod := d.world.Pod(id)
	w := d.workloads.all[pod.Workload]
	when, maxHold := d.policy.DrainsFor(map[string]string{v1alpha1.AnnotationPullFirst: string(w.spec.PullFirst)})
	fails := d.deletions.wouldNotReturn(w, id)
	if when == v1alpha1.PullFirstNever && !fails || !d.enforce || ownerOf(w.spec).System || w.spec.IsBatch() {
		return false
	}
	since, began := d.since[pod.Node]
	if !began {
		since = d.now()
	}
	terms := pullfirst.Terms{Since: since, Until: since.Add(maxHold), Drain: true}
	if !d.now().Before(terms.Until) {
		return false
	}
	if fails {
		d.since[pod.Node] = since
		return true
	}
	if h := d.deletions.byPod[id]; h != nil && !h.dropped {
		if h.hold.Terms.Drain && d.hasLostNode(h) && !d.hold(w, id, terms, h.hold.Terms.Risk) {
			return false
		}
	} else if risk := d.judge(w, id, when); risk == "" || !d.hold(w, id, terms, risk) {
		return false
	}
	d.since[pod.Node] = since
	_, released := d.world.Kept(id)
	return !released
}

func (d *drains) hasLostNode(h *heldDeletion) bool {
	node := d.world.Node(h.node)
	return node.Capacity == 0 && h.hold.Reason() != core.HoldExpired // a node that is drained or gone has none either
}

// judge returns why the replacement of a pod needs a node that has its images, or nothing.
func (d *drains) judge(w *workload, id model.PodID, when v1alpha1.PullFirstWhen) pullfirst.Risk {
	targets, _ := d.world.Targets(id)
	var nodes []model.NodeID
	for _, t := range targets {
		nodes = append(nodes, t.Node)
	}
	next := replicaSet{w.id, d.world.Pod(id).Revision}
	lacking, asked := d.admission.probes.imagesFor(next, nodes)
	return pullfirst.Eviction{
		Targets: len(targets),
		Lacks:   len(lacking) > 0,
		Asks:    len(asked) > len(lacking),
		Always:  when == v1alpha1.PullFirstAlways,
		Probe:   func() pullfirst.Risk { return d.admission.probes.probe(asked, lacking) },
		Covered: func() bool {
			return d.admission.quota.Covers(d.now(), next, 1, d.admission.registries.needsOf(lacking))
		},
	}.Judge()
}

// hold chooses the node for the replacement of a pod, and begins the hold or begins it anew. It returns false if no node has capacity.
func (d *drains) hold(w *workload, id model.PodID, terms pullfirst.Terms, risk pullfirst.Risk) bool {
	terms.Risk = risk
	d.deletions.forgetEviction(id)
	r := d.deletions.drainOf(w, d.world.Pod(id).Revision)
	node := d.deletions.choose(r, id, risk)
	if node == model.None {
		d.world.AllowDeletion(id)
		return false
	}
	d.world.KeepEvicted(id)
	d.deletions.add(&heldDeletion{hold: pullfirst.Begin(terms), rollout: r, pod: id, node: node})
	d.signal()
	return true
}
