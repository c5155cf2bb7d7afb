// Package progress watches the rollout of a Deployment or Argo Rollout, and returns how far it is as a model of plugin/view.
//
// It prints nothing and decides nothing. The state only depends on what is in the API server.
package progress

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/internal/shell"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/internal/informer"
	"github.com/pullpace/pace/plugin/view"
)

// World has the objects of one rollout.
type World struct {
	Deployment *appsv1.Deployment
	Argo       *cluster.Argo // set if it is an Argo Rollout; Deployment then describes the same
	Steps      *view.Steps   // the steps of the Argo Rollout
	Generation int64         // an older generation of the Deployment is from before the rollout
	Sets       []appsv1.ReplicaSet
	Pods       []corev1.Pod
	Accounts   []view.Account // empty if the user may not read PullBudgets
	// HoldOf returns the hold of a gated pod. nil: [cluster.HoldOf].
	HoldOf func(*corev1.Pod) cluster.Hold
	// HeldDeletion sums up the old pods that Pace keeps running; nil if there are none.
	HeldDeletion *view.HeldDeletion
	// Pause is set while Pace pauses the newest revision.
	Pause *view.Pause
}

// revisions returns the ReplicaSets of the newest template and of the one before. Either is nil if it does not exist.
func (w World) revisions() (current, previous *appsv1.ReplicaSet) {
	current, previous = cluster.Current(w.Deployment, w.Sets)
	if w.unobserved() {
		return nil, cmp.Or(current, previous)
	}
	return current, previous
}

// IsNew returns a function that reports whether a pod is of the newest revision.
func (w World) IsNew() func(*corev1.Pod) bool {
	current, _ := w.revisions()
	return func(pod *corev1.Pod) bool { return current != nil && metav1.IsControlledBy(pod, current) }
}

// NewPods returns the pods of the newest revision that are not being deleted.
func (w World) NewPods() (pods []*corev1.Pod) {
	isNew := w.IsNew()
	for i := range w.Pods {
		if pod := &w.Pods[i]; pod.DeletionTimestamp == nil && isNew(pod) {
			pods = append(pods, pod)
		}
	}
	return pods
}

// State returns how far the rollout is.
func (w World) State(now time.Time) view.Rollout {
	d := w.Deployment
	current, previous := w.revisions()
	r := view.Rollout{
		Namespace: d.Namespace, Workload: cluster.WorkloadOf(d).String(), At: now,
		Replicas: cluster.Replicas(d), Ready: d.Status.ReadyReplicas, Accounts: w.Accounts, Steps: w.Steps, HeldDeletion: w.HeldDeletion,
		Pause: w.Pause,
	}
	if _, unavailable := workload.Bounds(d); d.Spec.Strategy.Type != appsv1.RecreateDeploymentStrategyType {
		r.Least = r.Replicas - unavailable
	}
	if current != nil {
		r.To = strconv.FormatInt(cluster.Revision(current), 10)
	}
	if current != nil && previous != nil {
		r.From = strconv.FormatInt(cluster.Revision(previous), 10)
		for _, c := range d.Spec.Template.Spec.Containers {
			for _, old := range previous.Spec.Template.Spec.Containers {
				if old.Name == c.Name && old.Image != c.Image {
					r.Images = append(r.Images, view.ImageChange{Container: c.Name, From: old.Image, To: c.Image})
				}
			}
		}
	}
	w.countPods(&r, current)
	switch {
	case w.HeldDeletion != nil:
		r.Reason, r.Message = w.HeldDeletion.Reason, w.HeldDeletion.Message
	case w.Pause != nil && w.Pause.Reason == string(core.BreakerOpen):
		r.Reason, r.Message = w.Pause.Reason, w.Pause.Message
	case w.Pause != nil:
		r.Reason, r.Message = string(core.ImageFailing), w.Pause.Message
	case r.New.Held > 0:
	case w.Steps.Unanswered():
		r.Message = w.Steps.Gate.Unreachable()
	case w.Steps.Held():
		r.Reason, r.Message = w.Steps.Gate.Reason, w.Steps.Gate.Message
	case w.Steps.Frozen():
		r.Reason, r.Message = w.Steps.Health.Reason, w.Steps.Health.Message
	}
	switch {
	case w.unobserved():
		r.State, r.Message = view.Progressing, ""
	case w.Argo != nil:
		r.State, r.Message = w.argoVerdict(r)
	default:
		r.State, r.Message = w.verdict(r)
	}
	switch {
	case w.Steps.Held() && !w.Steps.Gate.Expected.IsZero():
		r.Next = w.Steps.Gate.Expected
	case r.Next.IsZero() && len(r.Accounts) > 0:
		r.Next = r.Accounts[0].More
	}
	return r
}

// unobserved reports whether the Deployment controller has not seen the new template yet. Other changes make no new
// revision, as when a Deployment gets its own strategy back.
func (w World) unobserved() bool {
	d := w.Deployment
	if seen := d.Status.ObservedGeneration; seen < w.Generation || d.Generation < w.Generation {
		return true
	} else if seen >= d.Generation {
		return false
	}
	current, _ := cluster.Current(d, w.Sets)
	return current == nil || !workload.SameTemplate(d, &current.Spec.Template)
}

// countPods counts the pods by their state. Of the held ones it keeps the most frequent reason, the latest end and the
// newest forecast. Of the failing ones it keeps the first message.
func (w World) countPods(r *view.Rollout, current *appsv1.ReplicaSet) {
	reasons := map[string]int{}
	var saidAt time.Time
	holdOf := w.HoldOf
	if holdOf == nil {
		holdOf = cluster.HoldOf
	}
	for i := range w.Pods {
		pod := &w.Pods[i]
		ready := cluster.Ready(pod)
		switch {
		case pod.DeletionTimestamp != nil:
		case current == nil || !metav1.IsControlledBy(pod, current):
			if ready {
				r.OldReady++
			}
		case gate.Gated(pod):
			r.New.Held++
			hold := holdOf(pod)
			reasons[hold.Reason]++
			if n, best := reasons[hold.Reason], reasons[r.Reason]; n > best || n == best && hold.Reason <= r.Reason {
				r.Reason, r.Message = hold.Reason, hold.Message
			}
			r.Until = slices.MaxFunc([]time.Time{r.Until, hold.Until}, time.Time.Compare)
			if !hold.Said.Before(saidAt) {
				r.Next, saidAt = hold.Expected, hold.Said
			}
		case ready:
			r.New.Ready++
		default:
			r.New.Pulling++
			failing := inspect.Failing(pod)
			if len(failing) > 0 {
				r.Errors.Pull++
				r.Errors.Words = cmp.Or(r.Errors.Words, failing[0].Message)
			}
			if slices.ContainsFunc(failing, func(f inspect.PullFailure) bool { return f.Class == feedback.Throttled }) {
				r.Errors.Throttled++
			}
		}
	}
	r.New.ToCome = max(r.Replicas-r.New.Ready-r.New.Pulling-r.New.Held, 0)
}

// allWait reports whether every new pod that has not started is held.
func allWait(r view.Rollout) bool { return r.New.Held > 0 && r.New.Pulling == 0 }

// verdict returns the state of a Deployment, and why it is not done.
func (w World) verdict(r view.Rollout) (state, message string) {
	d := w.Deployment
	failed := slices.IndexFunc(d.Status.Conditions, func(c appsv1.DeploymentCondition) bool {
		return c.Type == appsv1.DeploymentProgressing && c.Status == corev1.ConditionFalse
	})
	s := d.Status
	switch {
	case s.UpdatedReplicas == r.Replicas && s.Replicas == r.Replicas && s.AvailableReplicas == r.Replicas:
		return view.Done, ""
	case cluster.PausedBy(d) != "":
		return view.PausedState, cluster.PausedBy(d)
	case d.Spec.Paused:
		return view.PausedState, "spec.paused is set"
	case w.HeldDeletion != nil && r.New.Pulling == 0: // the progress deadline may pass meanwhile, and the rollout still goes on
		return view.HeldState, r.Message
	case failed >= 0 && w.HeldDeletion == nil && (r.New.Held == 0 || r.Reason == string(core.ImageFailing)):
		return view.Failed, d.Status.Conditions[failed].Message
	case w.Pause != nil:
		return view.PausedState, r.Message
	case allWait(r):
		return view.HeldState, r.Message
	}
	return view.Progressing, r.Message
}

// argoVerdict is verdict for an Argo Rollout. Argo calls it progressing while a step waits for Pace. So ask the steps
// before Argo's phase.
func (w World) argoVerdict(r view.Rollout) (state, message string) {
	a := w.Argo
	switch {
	case a.Aborted && w.Steps.BadImage() != nil:
		return view.Failed, w.Steps.BadImage().Message
	case a.Aborted && a.Phase == "Degraded":
		return view.Failed, a.Message
	case a.Aborted:
		return view.Failed, "it was aborted" // until Argo has scaled down, its message is still that of the step
	case a.IsComplete():
		return view.Done, ""
	case cluster.PausedBy(a.Object) != "":
		return view.PausedState, cluster.PausedBy(a.Object)
	case w.Pause != nil && a.Phase != "Degraded" && !w.Steps.Frozen():
		return view.PausedState, r.Message
	case w.Steps.Held(), w.Steps.Frozen(), w.Steps.Unanswered(), allWait(r):
		return view.HeldState, r.Message
	case a.Phase == "Degraded":
		return view.Failed, a.Message
	case len(a.Paused) > 0 && w.Steps.ForPerson():
		return view.PausedState, "it is waiting for manual promotion at step " + strconv.Itoa(w.Steps.Number) + ": " + shell.Command("kubectl argo rollouts promote %s -n %s", a.Name, a.Object.GetNamespace())
	}
	return view.Progressing, cmp.Or(r.Message, a.Message)
}

// Watch keeps a current copy of the objects of one rollout.
type Watch struct {
	Changed <-chan struct{} // receives after a change; several changes may come as one

	key        string
	generation int64          // as World.Generation: the first list may be older than the change that began the rollout
	argo       *cluster.Argo  // the Argo Rollout as it was at the start; nil for a Deployment
	stores     [4]cache.Store // workloads, ReplicaSets, pods, AnalysisRuns
}

// Start watches a Deployment, its ReplicaSets and its pods until ctx ends. It returns when all of them are known.
func Start(ctx context.Context, c client.WithWatch, d *appsv1.Deployment) (*Watch, error) {
	return (&Watch{}).start(ctx, c, d, &appsv1.DeploymentList{})
}

// StartArgo is Start for an Argo Rollout. It also watches AnalysisRuns.
func StartArgo(ctx context.Context, c client.WithWatch, a *cluster.Argo) (*Watch, error) {
	return (&Watch{argo: a}).start(ctx, c, a.AsDeployment(), workload.NewRollouts(), workload.NewRuns())
}

// start watches objects of the kind workload, ReplicaSets, pods and the kinds in more.
func (w *Watch) start(ctx context.Context, c client.WithWatch, d *appsv1.Deployment, workload client.ObjectList, more ...client.ObjectList) (*Watch, error) {
	selector, err := metav1.LabelSelectorAsSelector(d.Spec.Selector)
	if err != nil {
		return nil, fmt.Errorf("reading the selector of %s: %w", cluster.WorkloadOf(d), err)
	}
	changed := make(chan struct{}, 1)
	notify := func() {
		select {
		case changed <- struct{}{}:
		default: // a notification waits already
		}
	}
	w.Changed, w.key, w.generation = changed, d.Namespace+"/"+d.Name, d.Generation
	labelled := client.MatchingLabelsSelector{Selector: selector}
	var synced []cache.InformerSynced
	watch := func(kind client.ObjectList, opts ...client.ListOption) {
		store, hasSynced := informer.Start(ctx, c, kind, notify, append(opts, client.InNamespace(d.Namespace))...)
		w.stores[len(synced)] = store
		synced = append(synced, hasSynced)
	}
	watch(workload, client.MatchingFields{"metadata.name": d.Name})
	watch(&appsv1.ReplicaSetList{}, labelled)
	watch(&corev1.PodList{}, labelled)
	for _, kind := range more {
		watch(kind)
	}
	if !cache.WaitForCacheSync(ctx.Done(), synced...) {
		return nil, fmt.Errorf("watching %s: %w", cluster.WorkloadOf(d), context.Cause(ctx))
	}
	return w, nil
}

// World returns the current objects. It returns false if the workload is deleted.
func (w *Watch) World() (World, bool) {
	world := World{Generation: w.generation}
	obj, _, _ := w.stores[0].GetByKey(w.key) // nil if it is deleted
	switch o := obj.(type) {
	case *appsv1.Deployment:
		world.Deployment = o
	case *unstructured.Unstructured:
		a, err := w.argo.Later(o)
		if err != nil {
			return World{}, false
		}
		world.Deployment, world.Argo = a.AsDeployment(), a
		world.Steps = a.At(itemsOf[unstructured.Unstructured](w.stores[3]))
	default:
		return World{}, false
	}
	world.Sets = slices.DeleteFunc(itemsOf[appsv1.ReplicaSet](w.stores[1]), func(rs appsv1.ReplicaSet) bool { return !metav1.IsControlledBy(&rs, world.Deployment) })
	world.Pods = itemsOf[corev1.Pod](w.stores[2])
	slices.SortFunc(world.Pods, func(a, b corev1.Pod) int { return cmp.Compare(a.Name, b.Name) })
	return world, true
}

func itemsOf[T any](store cache.Store) []T {
	return view.Each(informer.Items[T](store), func(item *T) T { return *item })
}
