// Package prepull brings images to nodes before pods need them. For each PrePull it creates pods that run nothing,
// one on each node that lacks an image, and counts the nodes that have the images.
//
// What it does not do: it decides nothing about limits. Its pods wait at our gate, and the engine releases them when
// nobody else needs the units.
package prepull

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

const (
	// lookEvery is how often the Puller looks at PrePulls. It reads them from a cache.
	lookEvery = time.Second
	// keptEvery is how often it looks at a PrePull once all nodes have the images.
	keptEvery = 30 * time.Second
	// kindEvery is how often it looks whether the cluster knows PrePulls by now.
	kindEvery = 30 * time.Second
)

// Options are what a Puller needs from its replica.
type Options struct {
	// Client reads from caches, Live from the API server.
	Client client.Client
	Live   client.Reader
	Events recorder.EventRecorder
	Clock  clock.PassiveClock
	// Fleet knows all nodes and what is on them. Ready returns an error until it is complete.
	Fleet *estimate.Fleet
	Ready func() error
	// Price quotes what it takes to start so many pods of a template now.
	Price func(context.Context, ruleset.Template, int) (v1alpha1.PodQuote, error)
}

// Puller carries out PrePulls. It runs on the leader.
type Puller struct {
	Options
	priced map[types.UID]priced
	// lookedAt is when the Puller last looked at each PrePull that is for new nodes, or done.
	lookedAt map[types.UID]time.Time
	// ended has the deleted pods that still count, by their PrePull and their name.
	ended map[types.UID]map[string]endedPod
}

// New returns a Puller that has not looked at any PrePull.
func New(o Options) *Puller {
	return &Puller{Options: o, priced: map[types.UID]priced{}, lookedAt: map[types.UID]time.Time{}, ended: map[types.UID]map[string]endedPod{}}
}

// Start looks at PrePulls until ctx ends. It implements manager.Runnable.
func (p *Puller) Start(ctx context.Context) error {
	kind := v1alpha1.GroupVersion().WithKind(inspect.PrePullKind)
	kindKnown := func(context.Context) (bool, error) {
		_, err := p.Client.RESTMapper().RESTMapping(kind.GroupKind(), kind.Version)
		if err != nil && !meta.IsNoMatchError(err) {
			log.FromContext(ctx).Error(err, "API discovery failed", "kind", kind.Kind)
		}
		return err == nil, nil
	}
	if wait.PollUntilContextCancel(ctx, kindEvery, true, kindKnown) != nil {
		return nil // ctx ended first
	}
	return inspect.Repeat(ctx, lookEvery, "images not pre-pulled", p.look)
}

// look takes every PrePull one step further.
func (p *Puller) look(ctx context.Context) error {
	if p.Ready() != nil {
		return nil // it is not known yet which nodes have which images
	}
	var all v1alpha1.PrePullList
	if err := p.Client.List(ctx, &all); err != nil {
		return fmt.Errorf("listing PrePulls: %w", err)
	}
	var errs []error
	exists := map[types.UID]bool{}
	for i := range all.Items {
		prePull := &all.Items[i]
		exists[prePull.UID] = true
		if prePull.DeletionTimestamp != nil {
			continue
		}
		if err := p.carryOut(ctx, prePull); err != nil && !apierrors.IsConflict(err) {
			errs = append(errs, fmt.Errorf("PrePull %s/%s: %w", prePull.Namespace, prePull.Name, err))
		}
	}
	maps.DeleteFunc(p.priced, func(uid types.UID, _ priced) bool { return !exists[uid] })
	maps.DeleteFunc(p.lookedAt, func(uid types.UID, _ time.Time) bool { return !exists[uid] })
	maps.DeleteFunc(p.ended, func(uid types.UID, _ map[string]endedPod) bool { return !exists[uid] })
	return errors.Join(errs...)
}

// carryOut takes a PrePull one step further. It goes by what is in the cluster, so a new leader can go on.
func (p *Puller) carryOut(ctx context.Context, prePull *v1alpha1.PrePull) error {
	now := p.Clock.Now()
	if isSpareCopy(prePull) {
		return client.IgnoreNotFound(p.Client.Delete(ctx, prePull, client.Preconditions{UID: &prePull.UID}))
	}
	if prePull.Spec.NewNodes {
		return p.fillNewNodes(ctx, prePull, now)
	}
	if finishedAt := prePull.Status.FinishedAt; finishedAt != nil && prePull.Status.ObservedGeneration == prePull.Generation {
		if now.Sub(p.lookedAt[prePull.UID]) < keptEvery {
			return nil
		}
		p.lookedAt[prePull.UID] = now
		if !prePull.Spec.Keep {
			return p.expire(ctx, prePull, now)
		}
	}
	pods, err := p.sweep(ctx, prePull, now)
	if err != nil {
		return err
	}
	chosen := map[string]bool{}
	for _, pod := range pods {
		chosen[inspect.TargetOf(pod)] = true
	}
	plan, err := p.plan(ctx, prePull, chosen)
	if noPlan, ok := errors.AsType[*causeError](err); ok {
		return p.writeStatus(ctx, prePull, &outcome{reason: noPlan.reason, message: noPlan.Error()})
	}
	if err != nil {
		return err
	}
	p.estimate(ctx, prePull, plan, chosen, now)
	out := &outcome{PrePullStatus: v1alpha1.PrePullStatus{Nodes: int32(len(plan.nodes)), LeftOut: int32(plan.leftOut)}}
	p.bring(ctx, prePull, plan, pods, now, out)
	last := p.priced[prePull.UID].quote
	if last.Finish.To.After(now) && !out.finished() && out.Failing == 0 {
		out.Expected = &last.Finish
	}
	if len(last.Accounts) > 0 {
		out.registry = last.Accounts[0].Account
	}
	return p.writeStatus(ctx, prePull, out)
}

// isSpareCopy reports whether a stored PrePull is one that Pace made unasked. Nothing uses these, and they would spend quota.
func isSpareCopy(p *v1alpha1.PrePull) bool {
	return strings.HasPrefix(p.Name, "spare-") && p.Labels[v1alpha1.LabelManagedBy] == v1alpha1.ManagedByPace
}

// expire deletes the pods of a PrePull that is done, then the PrePull if it is to go.
func (p *Puller) expire(ctx context.Context, prePull *v1alpha1.PrePull, now time.Time) error {
	finishedFor := now.Sub(prePull.Status.FinishedAt.Time)
	if ttl := prePull.Spec.TTLSecondsAfterFinished; ttl != nil && finishedFor >= time.Duration(*ttl)*time.Second {
		return client.IgnoreNotFound(p.Client.Delete(ctx, prePull, client.Preconditions{UID: &prePull.UID}))
	}
	pods, err := p.sweep(ctx, prePull, now)
	for _, pod := range pods {
		if stageOf(pod) != arrived || noticed(pod, now) {
			err = errors.Join(err, p.remove(ctx, pod))
		}
	}
	return err
}

// podsOf returns the pods of a PrePull that are not being deleted.
func (p *Puller) podsOf(ctx context.Context, prePull *v1alpha1.PrePull) (out []*corev1.Pod, err error) {
	var pods corev1.PodList
	if err := p.Client.List(ctx, &pods, client.InNamespace(prePull.Namespace), client.MatchingLabels{v1alpha1.LabelPrePull: labelOf(prePull)}); err != nil {
		return nil, fmt.Errorf("listing its pods: %w", err)
	}
	for i := range pods.Items {
		pod := &pods.Items[i]
		if inspect.OnlyPulls(pod) && pod.OwnerReferences[0].UID == prePull.UID && pod.DeletionTimestamp == nil {
			out = append(out, pod)
		}
	}
	return out, nil
}

// bring creates pods for the next nodes that lack an image, and deletes pods that are not needed any more. pods are
// those that the PrePull has.
func (p *Puller) bring(ctx context.Context, prePull *v1alpha1.PrePull, plan *plan, pods []*corev1.Pod, now time.Time, out *outcome) {
	podOn := map[string]*corev1.Pod{}
	for _, pod := range pods {
		podOn[inspect.TargetOf(pod)] = pod
	}
	var lacking []estimate.Place
	for _, place := range plan.nodes {
		pod := podOn[place.Node]
		delete(podOn, place.Node)
		if pod != nil && plan.stale(prePull, pod, now) {
			out.noteRefusal(p.remove(ctx, pod))
			pod = nil
		}
		switch {
		case pod == nil && place.Has:
			out.Ready++
		case pod == nil:
			lacking = append(lacking, place)
		default:
			out.count(pod)
			// A pod that is done counts until its node lists the images: only the pod shows that they are there. On a new
			// node it must make way for the next workload's images, and no disk is full.
			if place.Has && stageOf(pod) == arrived && (prePull.Spec.NewNodes || noticed(pod, now)) {
				out.noteRefusal(p.remove(ctx, pod))
			}
		}
	}
	for _, pod := range podOn { // their nodes are not in the plan any more
		out.noteRefusal(p.remove(ctx, pod))
	}
	more := intake.MoreAhead(len(lacking), int(out.Waiting), int(out.Pulling+out.Failing))
	if more > 0 {
		if more = min(more, p.capacityIn(ctx, prePull.Namespace)); more == 0 && out.Waiting+out.Pulling == 0 {
			out.noteRefusal(errFull)
		}
	}
	for _, place := range lacking[:more] {
		if err := p.create(ctx, plan.pod(prePull, place.Node, now)); err != nil {
			log.FromContext(ctx).V(1).Info("pre-pull pod not created", "prePull", client.ObjectKeyFromObject(prePull), "node", place.Node, "cause", err.Error())
			out.noteRefusal(err)
			break // the API server would refuse the next one too
		}
	}
	out.Waiting += int32(len(lacking))
}

var errFull = errors.New("a ResourceQuota in the namespace allows no more pods")

// capacityIn returns how many more pods may bring images in a namespace. They get half of what its quotas leave, so a
// release still finds capacity while they wait.
func (p *Puller) capacityIn(ctx context.Context, namespace string) int {
	capacity := math.MaxInt
	var quotas corev1.ResourceQuotaList
	if err := p.Live.List(ctx, &quotas, client.InNamespace(namespace)); err != nil {
		log.FromContext(ctx).V(1).Info("ResourceQuotas not listed", "namespace", namespace, "cause", err.Error())
		return capacity // if a quota is full, the API server refuses the pods
	}
	for _, quota := range quotas.Items {
		for _, name := range []corev1.ResourceName{corev1.ResourcePods, "count/pods"} {
			if hard, counted := quota.Status.Hard[name]; counted {
				used := quota.Status.Used[name]
				capacity = min(capacity, int(hard.Value()-used.Value())/2)
			}
		}
	}
	return max(capacity, 0)
}

func (p *Puller) remove(ctx context.Context, pod *corev1.Pod) error {
	if p.forget(pod) {
		return nil
	}
	err := client.IgnoreNotFound(p.Client.Delete(ctx, pod, client.Preconditions{UID: &pod.UID}))
	if err != nil { // the status of the PrePull shows only the first error
		log.FromContext(ctx).V(1).Info("pre-pull pod not deleted", "pod", client.ObjectKeyFromObject(pod), "cause", err.Error())
	}
	return err
}
