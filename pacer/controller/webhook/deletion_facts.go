package webhook

import (
	"cmp"
	"context"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst/admit"
)

// workloadWithin is how long the API server gets to return a workload. A cache that lacks the new template lets the deletion pass.
const workloadWithin = 3 * time.Second

// fillRolloutFacts does one of the actions that fill in [admit.Rollout].
func (w *Webhook) fillRolloutFacts(ctx context.Context, r *review, action admit.Action) {
	f := &r.facts.Rollout
	switch action {
	case admit.ReadPod:
		w.readDeletedPod(ctx, r)
	case admit.ReadWorkload:
		r.deletion = w.deletionOf(ctx, r.rules, r.request.UserInfo.Username, r.deletion.Pod)
		f.RollsBack = r.rules.RollsBack(r.deletion)
		r.next, f.Workload = ruleset.DescribeDeletion(r.rules, r.deletion)
	case admit.ConfirmPod:
		r.deletion.Pod = w.currentPod(ctx, r.deletion.Pod)
		f.Pod = w.describePod(r.deletion.Pod)
		if r.deletion.Pod != nil {
			r.deletion.Node = w.fleet.NodeNamed(r.deletion.Pod.Spec.NodeName)
			r.next, f.Workload = ruleset.DescribeDeletion(r.rules, r.deletion)
		}
	case admit.CheckOrder:
		f.Premature = w.isPremature(ctx, r.deletion)
	case admit.AssessRisk:
		f.Risk = w.assessDeletion(ctx, r.rules, r.deletion, r.next)
	case admit.Mark:
		w.markDeletedPod(ctx, r)
	case admit.AwaitRelease:
		ctx, cancel := context.WithDeadline(ctx, r.readAt.Add(chosenWithin))
		defer cancel()
		f.Released = w.awaitRelease(ctx, r.deletion.Pod)
	}
}

// readDeletedPod makes a request only for an eviction, which does not carry its pod.
func (w *Webhook) readDeletedPod(ctx context.Context, r *review) {
	if r.facts.Evicts {
		r.deletion.Pod, _ = w.readPod(ctx, client.ObjectKey{Namespace: r.request.Namespace, Name: r.request.Name})
	}
	r.readAt = time.Now()
	pod := r.deletion.Pod
	if pod == nil {
		return
	}
	f := &r.facts.Rollout
	f.Pod = w.describePod(pod)
	f.WasReleased = f.Pod.Mark.State == v1alpha1.DeletionReleased
	f.Supported = workload.Is[workload.Rolling](workload.OwnerOf(pod).Kind)
	if r.facts.Caller == admit.Operator {
		f.Supported = workload.Is[workload.Ordered](workload.OwnerOf(pod).Kind)
		f.ByItself = ruleset.ByItself(r.request.UserInfo, pod)
	}
}

func (w *Webhook) describePod(pod *corev1.Pod) admit.Pod {
	if pod == nil {
		return admit.Pod{}
	}
	facts := admit.Pod{Serves: inspect.Serves(pod), UnreadySince: inspect.UnreadySince(pod), Kept: gate.Kept(pod), Until: gate.HoldUntil(pod)}
	facts.ReleasedUnwritten = facts.Kept && w.suspensions.releases(pod)
	if mark, marked := gate.DeletionOf(pod); marked {
		facts.Mark = mark
	}
	return facts
}

// currentPod returns a pod as the API server has it, or nil.
func (w *Webhook) currentPod(ctx context.Context, named *corev1.Pod) *corev1.Pod {
	pod, isCached := w.readPod(ctx, client.ObjectKeyFromObject(named))
	if pod == nil || pod.UID != named.UID {
		return nil
	}
	if isCached { // the cache does not keep whether a pod is Ready
		pod.Status.Conditions = named.Status.Conditions
	}
	return pod
}

// readPod returns a pod, or nil. If the API server cannot be asked, the cache must do, or a flood of requests would let deletions pass.
func (w *Webhook) readPod(ctx context.Context, key client.ObjectKey) (pod *corev1.Pod, isCached bool) {
	live, cancel := context.WithTimeout(ctx, neededWithin)
	defer cancel()
	pod = &corev1.Pod{}
	err := cmp.Or(w.Live, w.Client).Get(live, key, pod)
	switch {
	case err == nil:
		return pod, false
	case apierrors.IsNotFound(err):
		return nil, false
	}
	log.FromContext(ctx).Error(err, "pod not read, admission continues with the cache", "pod", key.String())
	if !tryGet(ctx, w.Client, key, pod) {
		return nil, false
	}
	return pod, true
}

// isPremature returns [admit.Rollout.Premature].
func (w *Webhook) isPremature(ctx context.Context, d ruleset.Deletion) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	return d.IsPremature(func(name string) (*corev1.Pod, error) {
		var sibling corev1.Pod
		return &sibling, cmp.Or(w.Live, w.Client).Get(ctx, client.ObjectKey{Namespace: d.Pod.Namespace, Name: name}, &sibling)
	})
}

// deletionOf returns what is known around the deletion of a pod of a [workload.Rolling].
func (w *Webhook) deletionOf(ctx context.Context, rules *ruleset.Rules, user string, pod *corev1.Pod) ruleset.Deletion {
	d := ruleset.Deletion{User: user, Pod: pod, Namespace: w.namespace(ctx, pod.Namespace), Node: w.fleet.NodeNamed(pod.Spec.NodeName)}
	owner := workload.OwnerOf(pod)
	d.OthersMarked = w.marked.marksOthers(owner, pod.UID)
	live, cancel := context.WithTimeout(ctx, workloadWithin)
	defer cancel()
	key := client.ObjectKey{Namespace: owner.Namespace, Name: owner.Name}
	empty := func() client.Object { return workload.KindOf(owner.Kind).Object.DeepCopyObject().(client.Object) }
	cached := empty()
	// Most deletions are those of rolling updates and scale-downs, and cost no request.
	wasHeld := gate.Kept(pod) || w.marked.heldLately(w.Clock.Now(), owner)
	isCached := tryGet(ctx, w.Client, key, cached, client.UnsafeDisableDeepCopy)
	// If Pace has changed the strategy, the deletion may follow from its restoring that, which the cache does not show yet.
	if replicated, is := workload.As[workload.Replicated](cached); isCached && is && !wasHeld && !replicated.IsAltered() {
		if _, mode := rules.PullFirst(cached, d.Namespace); mode == "" {
			d.Workload = cached
			return d
		}
	}
	// A DaemonSet asks again and again for its kept pods. If the cache is behind, the controller soon removes the mark and so wakes it.
	if workload.WakingOf(owner.Kind) == workload.ByRepeatedMarks && gate.Kept(pod) {
		template, _ := workload.TemplateOf(cached)
		if mark, _ := gate.DeletionOf(pod); mark.Revision == inspect.Digest(template) {
			d.Workload = cached
			return d
		}
	}
	// The controller may have read the new template a moment ago, before our cache has it. If the API server is slow, the cache
	// must do: it knows every rollout that is already held.
	reader := cmp.Or(w.Live, w.Client)
	current := empty()
	if !tryGet(live, reader, key, current) {
		current = cmp.Or(tryListOne(live, reader, owner), cached)
	}
	d.Workload = current
	if replicated, is := workload.As[workload.Replicated](current); is && replicated.Selector() != nil {
		var sets appsv1.ReplicaSetList
		if when, _ := rules.PullFirst(current, d.Namespace); when != v1alpha1.PullFirstNever || wasHeld {
			if !tryList(live, reader, &sets, client.InNamespace(owner.Namespace), client.MatchingLabels(replicated.Selector().MatchLabels)) {
				tryList(ctx, w.Client, &sets, client.InNamespace(owner.Namespace))
			}
		}
		d.Sets = sets.Items
		d.Workload = replicated.AsRolledOut(workload.RevisionsOf(current, d.Sets))
	}
	return d
}

// pullsFirst reports whether the deletions of a workload are held if that is needed.
func (w *Webhook) pullsFirst(ctx context.Context, workload client.Object) bool {
	rules := w.rules.Load()
	if rules == nil || w.Writer == nil {
		return false
	}
	when, mode := rules.PullFirst(workload, w.namespace(ctx, workload.GetNamespace()))
	return when != v1alpha1.PullFirstNever && mode == v1alpha1.Enforce
}

// tryListOne reads a workload with a list, because an installation without pre-pulls may watch StatefulSets but not get them. It
// returns nil if that fails, and for the kinds that Pace may get.
func tryListOne(ctx context.Context, reader client.Reader, owner workload.Owner) client.Object {
	list := workload.ListFor(owner.Kind)
	if list == nil || !tryList(ctx, reader, list, client.InNamespace(owner.Namespace), client.MatchingFields{"metadata.name": owner.Name}) {
		return nil
	}
	if items, _ := meta.ExtractList(list); len(items) == 1 {
		return items[0].(client.Object)
	}
	return nil
}
