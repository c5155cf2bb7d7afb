package capture

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// NamedPool is the node pool that a question is about.
type NamedPool struct {
	Name       string
	Autoscaler scenario.AutoscalerType
	// Boots has how long its nodes have taken from their request until they accepted pods. It has at least one entry.
	Boots []time.Duration
}

// Within narrows a cluster to the nodes of a pool, and to the pods that run there or may come to.
func Within(c Cluster, pool cluster.Pool, boots []time.Duration) Cluster {
	c.Pool = &NamedPool{Name: pool.Name, Autoscaler: scenario.ClusterAutoscaler, Boots: boots}
	if pool.By == view.Karpenter {
		c.Pool.Autoscaler = scenario.Karpenter
	}
	c.Nodes = lists.Filter(c.Nodes, func(n corev1.Node) bool { return pool.Has(&n) })
	nodes := sets.New(lists.Map(c.Nodes, func(n corev1.Node) string { return n.Name })...)
	next := inspect.ReadyNode(pool.Next)
	c.Pods = lists.Filter(c.Pods, func(p corev1.Pod) bool {
		return nodes.Has(p.Spec.NodeName) || p.Spec.NodeName == "" && inspect.FitsNode(&p.Spec, next)
	})
	c.CronJobs = lists.Filter(c.CronJobs, func(j batchv1.CronJob) bool { return inspect.FitsNode(&j.Spec.JobTemplate.Spec.Template.Spec, next) })
	return c
}

// fewestBoots is how many boot times show their range.
const fewestBoots = 3

// growNamedPool scales workloads until they fill that many nodes, and leaves it to an autoscaler to add those. Only then can Pace
// withhold nodes, as it would in the cluster.
//
// Example: 12 pods run on 3 nodes, so a node takes 4. For 20 nodes, the workloads grow by 68 pods, each in proportion to its size.
func (s *capture) growNamedPool(from, to int) {
	var growing []*workload
	var limited []string
	pods, growingPods := 0, 0
	for _, w := range s.sortedWorkloads() {
		if w.owner.Kind == daemonSetKind || w.owner.Kind == cronJobKind {
			continue
		}
		pods += w.replicas
		if most, why := s.mostReplicas(w); w.growsWithNodes() && most > w.replicas {
			growing = append(growing, w)
			growingPods += w.replicas
		} else if w.growsWithNodes() {
			limited = append(limited, w.name+": "+why)
		}
	}
	perNode := max(divideUp(pods, from), 1)
	room, seen := perNode*to-pods, 0
	for _, w := range growing {
		share := (seen+w.replicas)*room/growingPods - seen*room/growingPods // rounding the running total makes the shares add up
		seen += w.replicas
		if most, why := s.mostReplicas(w); w.replicas+share > most {
			share = most - w.replicas
			limited = append(limited, w.name+": "+why)
		}
		if share > 0 {
			s.timeline = append(s.timeline, draft.Event{Scale: &draft.Scale{Workload: w.name, Replicas: w.replicas + share}})
			pods += share
		}
	}
	boot := draft.Uniform{Min: slices.Min(s.Pool.Boots), Max: slices.Max(s.Pool.Boots)}
	if len(s.Pool.Boots) < fewestBoots { // nodes that all open at once would each get pods of every workload, and pull far more than real ones
		boot.Max = max(boot.Max, 2*boot.Min)
	}
	for _, p := range s.pools {
		p.tightRoom = perNode
		p.autoscaler = &draft.Autoscaler{Type: s.Pool.Autoscaler, Max: min(2*(p.size+p.added), MaxNodes), Boot: draft.Boot{Uniform: boot}}
	}
	if empty := to - max(divideUp(pods, perNode), from); empty > 0 { // they still run their DaemonSets
		s.timeline = append(s.timeline, draft.Event{At: boot.Max, AddNodes: &draft.AddNodes{Pool: s.pools[0].name, Count: empty}})
	}
	took := report.Lasting(boot.Max.Seconds())
	if boot.Min < boot.Max {
		took = report.Lasting(boot.Min.Seconds()) + " to " + took
	}
	s.assume(scenario.Assumption{
		Code: "Growth", Weight: scenario.Assumed, Action: "Edit the scenario's `timeline`, and `podsPerNode` and `autoscaler` in its `nodePools`.",
		Message: fmt.Sprintf("The pool's Deployments and Rollouts grow in proportion, until %d nodes run %s each. A node boots in %s, and has no images.",
			to, prose.Plural(perNode, "pod"), took),
	})
	s.assumeLimitedGrowth(limited)
}

// withSpentQuota returns a probed limiter with the quota that remains now. That matters for a pool that is about to grow, and not
// for an event of another day.
func (s *capture) withSpentQuota(host string, limiter draft.Limiter) draft.Limiter {
	accounts := s.budgetsOf(host)[0].Status.Accounts
	a := accounts[slices.IndexFunc(accounts, hasProbedLimit)]
	// Only pulls since the last change of the count could be younger, and those would have changed it.
	since := cmp.Or(a.RemainingSince, a.SentAt, &metav1.MicroTime{Time: s.Now})
	limiter.Spent = min(a.Limit-a.Remaining+a.Reserved+a.UngatedDemand, a.Limit)
	if limiter.Spent > 0 {
		left := since.Add(a.Window.Duration).Sub(s.Now).Round(time.Second)
		if left <= 0 { // as many pulls come as return
			left = a.Window.Duration
		}
		limiter.SpentFor = min(left, a.Window.Duration)
	}
	return limiter
}

// withCountedQuota is withSpentQuota for a declared limit, whose pulls Pace counts itself.
func (s *capture) withCountedQuota(host string, limiter draft.Limiter) draft.Limiter {
	for _, a := range s.budgetsOf(host)[0].Status.Accounts {
		var spent int64
		var left time.Duration
		for _, b := range a.Spent {
			if returnsIn := b.End.Add(limiter.Window).Sub(s.Now); returnsIn > 0 {
				spent += b.Units
				left = max(left, min(returnsIn.Round(time.Second), limiter.Window))
			}
		}
		if limiter.Limit != nil && spent > limiter.Spent { // of several egress IPs, the one with least left
			limiter.Spent, limiter.SpentFor = min(spent, *limiter.Limit), left
		}
	}
	return limiter
}
