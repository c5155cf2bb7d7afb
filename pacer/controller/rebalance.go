package controller

import (
	"context"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube"
)

// rebalancer brings images to more nodes, and moves pods of crowded workloads there. Only the turn uses it.
type rebalancer struct {
	client   client.Client
	evictor  *evictor
	engines  *engines
	rights   *rights
	nextLook time.Time
	crowded  []engine.Crowded // as of the last look
}

// look does what the engine says.
func (r *rebalancer) look(ctx context.Context, now time.Time) {
	if now.Before(r.nextLook) {
		return
	}
	var copies []engine.Copies
	copies, r.crowded = r.engines.acting.Rebalance(now)
	for _, c := range copies {
		r.bring(ctx, c)
	}
	r.nextLook = now.Add(engine.CopiesEvery)
	for i := range r.crowded {
		c := &r.crowded[i]
		if c.Stays = c.Stays || !r.rights.evictPods; c.Stays || !c.RestsUntil.IsZero() {
			continue
		}
		r.nextLook = now.Add(engine.MovesEvery)
		r.move(ctx, now, r.engines.tracker.RunningPod(c.Move))
	}
}

// bring creates the PrePull for some copies. It has the same name each time, so that it is made once.
func (r *rebalancer) bring(ctx context.Context, copies engine.Copies) {
	owner, _ := kube.ParseOwner(copies.Workload)
	name := kube.Digest([]string{copies.Workload, copies.Revision, strconv.Itoa(copies.Nodes)})
	err := r.client.Create(ctx, &v1alpha1.PrePull{
		ObjectMeta: metav1.ObjectMeta{Namespace: owner.Namespace, Name: "spare-" + name},
		Spec: v1alpha1.PrePullSpec{
			Workload: &v1alpha1.PrePullWorkload{Kind: owner.Kind, Name: owner.Name}, Nodes: new(intstr.FromInt(copies.Nodes)),
			TTLSecondsAfterFinished: new(int32(engine.CopiesLast / time.Second)),
		},
	}, client.FieldOwner(v1alpha1.FieldManager))
	switch {
	case err == nil, apierrors.IsAlreadyExists(err):
	case apierrors.IsForbidden(err), meta.IsNoMatchError(err), apierrors.IsNotFound(err): // PrePulls are not installed, or not allowed
		log.FromContext(ctx).V(1).Info("PrePull for spare copies not created", "workload", copies.Workload, "cause", err.Error())
	default:
		log.FromContext(ctx).Error(err, "no spare nodes for images", "workload", copies.Workload)
	}
}

// move evicts a pod while all others of its ReplicaSet are ready. The mark tells admission to send the next one to its
// image.
func (r *rebalancer) move(ctx context.Context, now time.Time, pod *corev1.Pod) {
	if pod == nil {
		return
	}
	owner := metav1.GetControllerOf(pod)
	if owner == nil {
		return
	}
	var set appsv1.ReplicaSet
	if err := r.client.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: owner.Name}, &set); err != nil {
		log.FromContext(ctx).V(1).Info("pod not moved: its ReplicaSet was not read", "pod", client.ObjectKeyFromObject(pod), "cause", err.Error())
		return
	}
	if wanted := ptr.Deref(set.Spec.Replicas, 1); wanted < 2 || set.Status.ReadyReplicas < wanted {
		return
	}
	r.evictor.start(ctx, eviction{
		pod:         pod,
		reason:      v1alpha1.EvictedToRebalance,
		note:        "Pace restarts this pod to rebalance its workload, which was concentrated on few nodes to save pulls. A new pod starts on another node that has the image. To turn this off, set placement.rebalance: false in the PacePolicy.",
		movingSince: now,
	})
}
