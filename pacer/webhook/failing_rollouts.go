package webhook

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/pacer/wording"
)

// noteDrainWithin leaves enough time to answer after a write that the answer does not depend on.
const noteDrainWithin = 3 * time.Second

// failingRollouts knows the pods that are kept because their rollout fails. It is safe for concurrent use.
type failingRollouts struct {
	mu   sync.RWMutex
	pods inspect.Index[string, types.UID, failingPod] // by namespace
}

type failingPod struct {
	owner workload.Owner
	name  string
	drain v1alpha1.WaitingDrain
}

func failsInRollout(pod *corev1.Pod) (v1alpha1.DeletionMark, bool) {
	mark, _ := gate.DeletionOf(pod)
	return mark, gate.Kept(pod) && mark.State == v1alpha1.DeletionFailing && !mark.Drains()
}

// seePod takes in a pod.
func (f *failingRollouts) seePod(pod *corev1.Pod, gone bool) {
	var next failingPod
	mark, fails := failsInRollout(pod)
	if fails {
		next = failingPod{owner: workload.OwnerOf(pod), name: pod.Name, drain: mark.Drain}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.pods.Note(pod.Namespace, pod.UID, next, fails && !gone)
}

func (f *failingRollouts) isIn(namespace string) bool {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return len(f.pods[namespace]) > 0
}

// of returns such pods of a workload, by name.
func (f *failingRollouts) of(owner workload.Owner) (pods []failingPod) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	for _, p := range f.pods[owner.Namespace] {
		if p.owner == owner {
			pods = append(pods, p)
		}
	}
	slices.SortFunc(pods, func(a, b failingPod) int { return cmp.Compare(a.name, b.name) })
	return pods
}

// evictionInFailingRollout denies the eviction of a pod that would return with a template that is known to fail. It returns false for all
// other evictions. It needs no running controller, because the failsafe removes the marks that it goes by.
func (w *Webhook) evictionInFailingRollout(ctx context.Context, rules *ruleset.Rules, e evicted) (admission.Response, bool) {
	owner := workload.OwnerOf(e.pod)
	failing := w.failing.of(owner)
	maxHold, holds := rules.FailingTermsOf(e.pod, e.namespace, e.workload.GetAnnotations())
	if len(failing) == 0 || !holds || !w.wouldNotReturn(ctx, e) {
		return admission.Response{}, false
	}
	node := w.nodeThatMayWait(ctx, e.pod)
	if node == nil || inspect.Drains(node, e.pod) && !workload.Moves(e.pod) { // the pod of a DaemonSet goes with its node
		return admission.Response{}, false
	}
	var until time.Time
	if inspect.Drains(node, e.pod) {
		clock := w.joinDrain(ctx, node, e.pod)
		now := clock.now
		drain := v1alpha1.WaitingDrain{Node: node.Name, Since: clock.since()}
		// A mark has its drain for as long as the node stays closed, even if the drainer gave up long ago.
		noted := slices.IndexFunc(failing, func(p failingPod) bool {
			return p.drain.Node == node.Name && now.Sub(p.drain.Until) < drainGivenUpAfter
		})
		if noted >= 0 {
			drain.Since = quota.Earlier(drain.Since, failing[noted].drain.Since)
		}
		until = drain.Since.Add(maxHold)
		if !now.Before(until) {
			return admission.Allowed(""), true
		}
		w.noteDenial(ctx, clock, e.pod)
		free := slices.IndexFunc(failing, func(p failingPod) bool { return !now.Before(p.drain.Until) })
		if drain.Until = until; noted < 0 && free >= 0 {
			w.noteDrain(ctx, client.ObjectKey{Namespace: owner.Namespace, Name: failing[free].name}, drain)
		}
	}
	w.DeletionJudged(v1alpha1.Enforce, string(pullfirst.OthersHeld))
	return denied(wording.DeniedFailingEviction(workload.KindOf(owner.Kind).Short+"/"+owner.Name, owner.Namespace, node.Name, until)), true
}

// wouldNotReturn reports whether the replacement of a pod would have the template of its workload's failing rollout.
func (w *Webhook) wouldNotReturn(ctx context.Context, e evicted) bool {
	if mark, marked := gate.DeletionOf(e.pod); marked && !mark.Drains() {
		return gate.Kept(e.pod) // otherwise its own node has pulled, or a person has released it
	}
	var set *appsv1.ReplicaSet
	if owner := metav1.GetControllerOf(e.pod); owner != nil && owner.Kind == "ReplicaSet" {
		set = find[appsv1.ReplicaSet](ctx, w, client.ObjectKey{Namespace: e.pod.Namespace, Name: owner.Name}, owner.UID)
	}
	return workload.ReturnsFromNewestTemplate(e.workload, set, e.pod)
}

// noteDrain writes a drain into the mark of a failing pod. So the controller can warn of it.
func (w *Webhook) noteDrain(ctx context.Context, key client.ObjectKey, drain v1alpha1.WaitingDrain) {
	ctx, cancel := context.WithTimeout(ctx, noteDrainWithin)
	defer cancel()
	var pod corev1.Pod
	if !tryGet(ctx, cmp.Or(w.Live, w.Client), key, &pod) {
		return
	}
	mark, fails := failsInRollout(&pod)
	if !fails {
		return
	}
	mark.Drain = drain
	next := pod.DeepCopy()
	next.Annotations[v1alpha1.AnnotationDeletion] = mark.String()
	if err := w.marks().Write(ctx, &pod, next, client.MergeFromWithOptimisticLock{}); err != nil { // the next eviction tries again
		log.FromContext(ctx).Error(err, "drain not noted", "pod", key.String())
	}
}
