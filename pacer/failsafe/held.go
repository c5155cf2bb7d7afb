package failsafe

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
)

// held returns the objects that Pace holds and that do not rest.
func (f *Failsafe) held(ctx context.Context, now time.Time, options ...client.ListOption) ([]client.Object, error) {
	all, err := f.listHeld(ctx, options...)
	return f.withoutResting(now, all), err
}

func (f *Failsafe) withoutResting(now time.Time, objects []client.Object) []client.Object {
	if f.resting == nil {
		f.resting = map[types.UID]time.Time{}
	}
	maps.DeleteFunc(f.resting, func(_ types.UID, until time.Time) bool { return !now.Before(until) })
	return slices.DeleteFunc(slices.Clone(objects), func(o client.Object) bool {
		_, rests := f.resting[o.GetUID()]
		return rests
	})
}

// listHeld returns the objects that Pace holds, in the order in which they go: by rank, then by the end of their hold.
func (f *Failsafe) listHeld(ctx context.Context, options ...client.ListOption) ([]client.Object, error) {
	var all []client.Object
	lists := []client.ObjectList{&corev1.PodList{}}
	if !f.onlyPods {
		lists = append(lists, &corev1.NodeList{}, &appsv1.DeploymentList{})
	}
	for _, list := range lists {
		// Copying thousands of nodes would be a waste, as few are held. free copies what it changes.
		if err := f.client.List(ctx, list, append(options, client.UnsafeDisableDeepCopy)...); err != nil {
			return nil, fmt.Errorf("listing what is held: %w", err)
		}
		items, _ := meta.ExtractList(list) // fails only if list is no list
		for _, item := range items {
			o := item.(client.Object)
			if isHeld(o) && o.GetDeletionTimestamp() == nil {
				all = append(all, o)
			}
		}
	}
	slices.SortFunc(all, func(a, b client.Object) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), holdEnd(a).Compare(holdEnd(b)),
			a.GetCreationTimestamp().Compare(b.GetCreationTimestamp().Time), cmp.Compare(a.GetNamespace(), b.GetNamespace()), cmp.Compare(a.GetName(), b.GetName()))
	})
	return all, nil
}

// Nodes go first, as pods need them. Deployments go last: their changed fields keep old pods serving until new ones
// are ready.
const (
	rankNode = iota
	rankPod
	rankFields
)

func rank(o client.Object) int {
	switch o.(type) {
	case *corev1.Node:
		return rankNode
	case *appsv1.Deployment:
		return rankFields
	}
	return rankPod
}

// isHeld reports whether Pace holds an object. A node may register with our taint. It has no label until the
// controller has seen it.
func isHeld(o client.Object) bool {
	if _, labelled := o.GetLabels()[v1alpha1.LabelHeld]; labelled {
		return true
	}
	node, ok := o.(*corev1.Node)
	return ok && gate.NodeHeld(node)
}

// holdEnd returns when the hold of an object must end. Zero: the object does not say. A node that the controller has
// not seen gets the default time.
func holdEnd(o client.Object) time.Time {
	until := gate.HoldUntil(o)
	if _, isNode := o.(*corev1.Node); isNode && until.IsZero() {
		return o.GetCreationTimestamp().Add(v1alpha1.DefaultNodeHold)
	}
	return until
}

func isExpired(o client.Object, now time.Time) bool {
	if pod, isPod := o.(*corev1.Pod); isPod {
		if mark, _ := gate.DeletionOf(pod); !mark.Expires() || gate.KeptByPolicy(pod) {
			return false // it has no deadline, and goes only if the controller is gone
		}
	}
	until := holdEnd(o)
	return !until.IsZero() && !now.Before(until)
}

func isKeptByPolicy(o client.Object) bool {
	pod, isPod := o.(*corev1.Pod)
	return isPod && gate.KeptByPolicy(pod)
}

// nodeGrace is how much longer than its hold the controller may keep a node. Autoscalers give up on a node that has
// not started after 15 min, and a hold takes up to 10.
const nodeGrace = 3 * time.Minute

// isOverdue reports whether the controller should have freed a node long ago. It may have lost the right to, and soon
// an autoscaler would delete the node.
func isOverdue(o client.Object, now time.Time) bool {
	_, isNode := o.(*corev1.Node)
	return isNode && !now.Before(holdEnd(o).Add(nodeGrace))
}

// isRefused reports whether the API server refused to let the controller release a pod.
func isRefused(o client.Object) bool { return isHeldFor(o, reasonRefused) }

// isHeldFor reports whether an object is a pod that the controller holds for this Reason.
func isHeldFor(o client.Object, reason string) bool {
	pod, ok := o.(*corev1.Pod)
	return ok && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == v1alpha1.ConditionHeld && c.Status == corev1.ConditionTrue && c.Reason == reason
	})
}
