// Package progress watches the rollout of a Deployment or Argo Rollout, and returns how far it is as a model of plugin/view.
//
// It prints nothing and decides nothing. The state only depends on what is in the API server.
package progress

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// World has the objects of one rollout.
type World struct {
	Workload   *cluster.Workload // a Deployment or an Argo Rollout
	Steps      *view.Steps       // the steps of the Argo Rollout
	Generation int64             // an older generation of the workload is from before the rollout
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
	current, previous = cluster.Current(w.Workload, w.Sets)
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
	current, previous := w.revisions()
	_, ready := w.status()
	r := view.Rollout{
		Namespace: w.Workload.Namespace, Workload: w.Workload.Target().String(), At: now,
		Replicas: w.Workload.Replicas, Least: w.leastReady(), Ready: ready, Accounts: w.Accounts, Steps: w.Steps, HeldDeletion: w.HeldDeletion,
		Pause: w.Pause,
	}
	if current != nil {
		r.To = strconv.FormatInt(cluster.Revision(current), 10)
	}
	if current != nil && previous != nil {
		r.From = strconv.FormatInt(cluster.Revision(previous), 10)
		for _, c := range w.Workload.Template.Spec.Containers {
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
	case w.Workload.Argo != nil:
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

// status returns the generation that the workload's controller has seen, and how many pods it counts as ready.
func (w World) status() (observed int64, ready int32) {
	if a := w.Workload.Argo; a != nil {
		return a.ObservedGeneration(), a.Typed.Status.ReadyReplicas
	}
	status := w.Workload.Deployment().Status
	return status.ObservedGeneration, status.ReadyReplicas
}

// leastReady returns how many pods stay ready during the rollout.
func (w World) leastReady() int32 {
	switch d := w.Workload.Deployment(); {
	case d == nil:
		return w.Workload.Replicas
	case workload.Recreates(d):
		return 0
	default:
		_, unavailable := workload.Bounds(d)
		return w.Workload.Replicas - unavailable
	}
}

// unobserved reports whether the workload's controller has not seen the new template yet. Other changes make no new
// revision, as when a Deployment gets its own strategy back.
func (w World) unobserved() bool {
	if seen, _ := w.status(); min(seen, w.Workload.Generation) < w.Generation {
		return true
	} else if seen >= w.Workload.Generation {
		return false
	}
	current, _ := cluster.Current(w.Workload, w.Sets)
	return current == nil || !cluster.HasTemplate(w.Workload, current)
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
	d := w.Workload.Deployment()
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
	a := w.Workload.Argo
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
