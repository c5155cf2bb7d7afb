package prepull

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/packed"
	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
)

const (
	// newNodesEvery is how often Pace looks which images new nodes lack. A node gets the images of one workload
	// after the other.
	newNodesEvery = 10 * time.Second
	// newFor is how long a node is new. Later its pods have pulled themselves what they need.
	newFor = time.Hour
	// maxWorkloads bounds the workloads whose images come to new nodes.
	maxWorkloads = 50
)

// newNode is a node that joined a moment ago.
type newNode struct {
	pool string
	// podsStart says that pods pull on the node. Our pulls must not delay them: a kubelet may pull one image at a time.
	podsStart bool
	wanted    bool // workloads of its pool could run on it
	lacks     bool // it lacks images of one of them
	served    bool // images are on their way, or chosen to come next
}

// usage is a workload whose pods run in a pool of nodes.
type usage struct {
	workload kubeworkload.Owner
	pool     string
}

// fillNewNodes brings new nodes the images that run in their pool, the most used first.
func (p *Puller) fillNewNodes(ctx context.Context, prePull *v1alpha1.PrePull, now time.Time) error {
	if now.Sub(p.lookedAt[prePull.UID]) < newNodesEvery {
		return nil
	}
	p.lookedAt[prePull.UID] = now
	pods, err := p.sweep(ctx, prePull, now)
	if err != nil {
		return err
	}
	nodes, usages, err := p.findNewNodes(ctx, prePull.Namespace, now)
	if err != nil {
		return err
	}
	out := &outcome{}
	for _, used := range usages {
		plan, err := p.plan(ctx, forWorkload(prePull, used.workload), nil)
		if _, ok := errors.AsType[*causeError](err); ok {
			log.FromContext(ctx).V(1).Info("workload not pre-pulled", "prePull", client.ObjectKeyFromObject(prePull), "cause", err.Error())
			continue // the images of this workload cannot come now
		}
		if err != nil {
			return err
		}
		var own []*corev1.Pod
		var missing []estimate.Place
		own, pods, missing = assign(prePull, plan, nodes, used.pool, pods)
		if len(missing) > 0 {
			p.leaveHalf(ctx, prePull, plan, missing, out)
		}
		p.bring(ctx, prePull, plan, own, now, out)
	}
	for _, pod := range pods { // their images run nowhere in the pool any more
		out.noteRefusal(p.remove(ctx, pod))
	}
	out.Ready = 0
	for _, node := range nodes {
		if node.wanted {
			out.Nodes++
		}
		if node.wanted && !node.lacks {
			out.Ready++
		}
	}
	out.Waiting = max(0, out.Nodes-out.Ready-out.Pulling-out.Failing)
	if out.Nodes == 0 {
		out.reason, out.message = reasonDone, "There are no new nodes. The next node that joins will pre-pull the images that run in its pool."
	}
	return p.writeStatus(ctx, prePull, out)
}

// assign keeps in a plan only the new nodes of a pool that get its images now: each node gets one workload at a time.
// Of pods, which bring images to new nodes already, own are those of this plan and others the rest. missing are the
// nodes of the plan that have no pod yet.
func assign(prePull *v1alpha1.PrePull, plan *plan, nodes map[string]*newNode, pool string, pods []*corev1.Pod) (own, others []*corev1.Pod, missing []estimate.Place) {
	var chosen []estimate.Place
	for _, place := range plan.nodes {
		node := nodes[place.Node]
		if node == nil || node.pool != pool {
			continue
		}
		node.wanted, node.lacks = true, node.lacks || !place.Has
		i := slices.IndexFunc(pods, func(pod *corev1.Pod) bool { return inspect.TargetOf(pod) == place.Node })
		busy := i >= 0 || node.served || node.podsStart
		switch {
		case i >= 0 && pods[i].Name == plan.podName(prePull, place.Node):
			own, pods = append(own, pods[i]), slices.Delete(pods, i, i+1)
		case busy || place.Has:
			continue
		default:
			missing = append(missing, place)
		}
		node.served = true
		chosen = append(chosen, place)
	}
	plan.nodes = chosen
	return own, pods, missing
}

// forWorkload returns a PrePull that brings the images of a workload to all nodes that it may use.
func forWorkload(prePull *v1alpha1.PrePull, workload kubeworkload.Owner) *v1alpha1.PrePull {
	one := prePull.DeepCopy()
	one.Spec.NewNodes, one.Spec.Nodes = false, new(intstr.FromString(v1alpha1.AllNodes))
	one.Spec.Workload = &v1alpha1.PrePullWorkload{Kind: workload.Kind, Name: workload.Name}
	return one
}

// findNewNodes returns the new nodes by name, and which workloads of a namespace run in which pool, the most used
// first.
func (p *Puller) findNewNodes(ctx context.Context, namespace string, now time.Time) (map[string]*newNode, []usage, error) {
	var allNodes corev1.NodeList
	if err := p.Client.List(ctx, &allNodes, client.UnsafeDisableDeepCopy); err != nil {
		return nil, nil, fmt.Errorf("listing nodes: %w", err)
	}
	poolOf, nodes := map[string]string{}, map[string]*newNode{}
	for i := range allNodes.Items {
		node := &allNodes.Items[i]
		poolOf[node.Name] = inspect.PoolName(node.Labels)
		if now.Sub(node.CreationTimestamp.Time) < newFor {
			nodes[node.Name] = &newNode{pool: poolOf[node.Name]}
		}
	}
	if len(nodes) == 0 {
		return nodes, nil, nil
	}
	counts := map[usage]int{}
	err := packed.Each(ctx, p.Client, func(pod *corev1.Pod) {
		if pod.Spec.NodeName == "" || inspect.OnlyPulls(pod) || inspect.Finished(pod) {
			return
		}
		if node := nodes[pod.Spec.NodeName]; node != nil && !inspect.Started(pod) && len(inspect.Failing(pod)) == 0 {
			node.podsStart = true
		}
		owner := kubeworkload.OwnerOf(pod)
		if kind := kubeworkload.KindOf(owner.Kind); pod.Namespace == namespace && kind.Serves && kind.Object != nil {
			counts[usage{workload: owner, pool: poolOf[pod.Spec.NodeName]}]++
		}
	})
	if err != nil {
		return nil, nil, fmt.Errorf("listing pods: %w", err)
	}
	usages := slices.SortedFunc(maps.Keys(counts), func(a, b usage) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), strings.Compare(a.workload.Name, b.workload.Name), strings.Compare(a.pool, b.pool))
	})
	return nodes, usages[:min(len(usages), maxWorkloads)], nil
}

// leaveHalf takes missing nodes out of a plan until half of each limit stays free: nobody asked for these images, and
// others may need the pulls. Limit 10, 6 left: one node gets its pull now.
func (p *Puller) leaveHalf(ctx context.Context, prePull *v1alpha1.PrePull, plan *plan, missing []estimate.Place, out *outcome) {
	affordable := len(missing)
	quote, err := p.price(ctx, prePull, plan, missing)
	if err != nil {
		log.FromContext(ctx).V(1).Info("not priced", "prePull", client.ObjectKeyFromObject(prePull), "cause", err.Error())
		affordable = 0 // too much else is being priced; the next look may succeed
	}
	for _, account := range quote.Accounts {
		if account.Unlimited || account.Needs.Max == 0 {
			continue
		}
		free := int64(0) // while what is free is not known
		if account.Free != nil {
			free = *account.Free - account.Waiting - account.Limit/2
		}
		affordable = min(affordable, int(max(free, 0)*int64(len(missing))/account.Needs.Max))
	}
	later := missing[affordable:]
	out.held = out.held || len(later) > 0
	plan.nodes = slices.DeleteFunc(plan.nodes, func(place estimate.Place) bool { return slices.Contains(later, place) })
}
