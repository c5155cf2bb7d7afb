package policy

import (
	"fmt"
	"math"
	"slices"

	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// New returns the pacer for one of a scenario's policies, or nil if that paces nothing. It serves one run.
func New(spec *scenario.Spec, p scenario.Policy) (model.Pacer, error) {
	if p.Unpaced != nil {
		return nil, nil
	}
	if len(spec.Clusters) <= 1 {
		return newMember(spec, p, 0)
	}
	c := &clusters{spec: spec}
	for i := range spec.Clusters {
		member, err := newMember(spec, p, i)
		if err != nil {
			return nil, err
		}
		c.members = append(c.members, member)
	}
	return c, nil
}

// newMember returns the pacer of one cluster, by its index.
func newMember(spec *scenario.Spec, p scenario.Policy, cluster int) (model.Pacer, error) {
	switch {
	case p.FixedParallelism != nil:
		return newParallel(cluster, p.FixedParallelism.Nodes), nil
	case p.StaticRate != nil:
		return newRated(cluster, p.StaticRate)
	case p.Pace != nil:
		return newController(spec, p.Pace, cluster)
	}
	return nil, nil
}

// maxClusters is how many clusters a scenario can have. The number of a timer, modulo this, is its cluster.
const maxClusters = 16

// clusters paces several clusters. Each has its own pacer, which sees nothing of the others.
type clusters struct {
	spec    *scenario.Spec
	members []model.Pacer
	world   *model.World
}

func (c *clusters) named(name string) model.Pacer {
	return c.members[slices.Index(c.spec.Clusters, name)]
}

func (c *clusters) ofPool(id model.PoolID) model.Pacer { return c.named(c.spec.NodePools[id].Cluster) }

func (c *clusters) ofWorkload(id model.WorkloadID) model.Pacer {
	return c.named(c.spec.Workloads[id].Cluster)
}

func (c *clusters) ofPod(id model.PodID) model.Pacer {
	return c.ofWorkload(c.world.Pod(id).Workload)
}

// Begin starts a run in all clusters.
func (c *clusters) Begin(w *model.World) {
	c.world = w
	for _, m := range c.members {
		m.Begin(w)
	}
}

// Gate asks the pacer of the pod's cluster.
func (c *clusters) Gate(pod model.PodID) bool { return c.ofPod(pod).Gate(pod) }

// Keep asks the pacer of the pods' cluster, if that one holds deletions at all.
func (c *clusters) Keep(pods []model.PodID) bool {
	g, ok := c.ofPod(pods[0]).(model.DeletionGate)
	return ok && g.Keep(pods)
}

// KeepEvicted asks the pacer of the pod's cluster, if that one holds evictions at all.
func (c *clusters) KeepEvicted(pod model.PodID) bool {
	g, ok := c.ofPod(pod).(model.EvictionGate)
	return ok && g.KeepEvicted(pod)
}

// GateNode asks the pacer of the node's cluster, if that one holds nodes at all.
func (c *clusters) GateNode(node model.NodeID) bool {
	g, ok := c.ofPool(c.world.Node(node).Pool).(model.NodeGate)
	return ok && g.GateNode(node)
}

// MayReplace asks the pacer of the pool's cluster, if that one slows replacements down at all.
func (c *clusters) MayReplace(pool model.PoolID) int {
	if r, ok := c.ofPool(pool).(model.NodeReplacer); ok {
		return r.MayReplace(pool)
	}
	return math.MaxInt
}

// AskStep asks the pacer of the Rollout's cluster. If that one has no gates, the step goes on.
func (c *clusters) AskStep(s model.Step) {
	if g, ok := c.ofWorkload(s.Workload).(model.StepGate); ok {
		g.AskStep(s)
		return
	}
	c.world.AnswerStep(s, model.Answer{Allow: true}, 0)
}

// Observe passes an event to the pacer of the cluster in which it happened.
func (c *clusters) Observe(e model.Event) {
	switch e.Kind {
	case model.TimerFired:
		c.members[e.Timer%maxClusters].Observe(e)
	case model.ControllerLost, model.ControllerBack:
		for _, m := range c.members {
			m.Observe(e)
		}
	case model.WorkloadChanged, model.StepTaken:
		c.ofWorkload(e.Workload).Observe(e)
	case model.NodeComing:
		c.ofPool(e.Pool).Observe(e)
	case model.PodUnschedulable, model.PodGone:
		c.ofPod(e.Pod).Observe(e)
	default: // on a node
		c.ofPool(c.world.Node(e.Node).Pool).Observe(e)
	}
}

// Answer passes a probe result to the pacer that asked for it.
func (c *clusters) Answer(r model.Reading) { c.members[r.Cluster].Answer(r) }

// Wants reports whether a cluster has anything left to do when all pods are Ready.
func (c *clusters) Wants() bool {
	return slices.ContainsFunc(c.members, func(m model.Pacer) bool {
		w, ok := m.(model.Wanter)
		return ok && w.Wants()
	})
}

// Notes returns those of all clusters, each with the name of its cluster.
func (c *clusters) Notes() (notes []string) {
	for i, m := range c.members {
		if pace, ok := m.(*controller); ok {
			for _, note := range pace.Notes() {
				notes = append(notes, fmt.Sprintf("cluster %s: %s", c.spec.Clusters[i], note))
			}
		}
	}
	return notes
}

// Idle says why nothing was paced in the first cluster. It is empty if another one paced.
func (c *clusters) Idle() string {
	for _, m := range c.members {
		if pace, ok := m.(*controller); !ok || pace.Idle() == "" {
			return ""
		}
	}
	return c.members[0].(*controller).Idle()
}

// Capped is that of the first cluster in which more pods had to wait than may.
func (c *clusters) Capped() string {
	for i, m := range c.members {
		if pace, ok := m.(*controller); ok && pace.Capped() != "" {
			return pace.Capped() + " in cluster " + c.spec.Clusters[i]
		}
	}
	return ""
}
