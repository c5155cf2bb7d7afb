package drain

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/plugin/view"
)

// The controller prepares the pods of a node as it does for held evictions, and sends each replacement to the node that pulled. It
// does so only in opted-in namespaces and in Enforce mode, so PrePulls bring the images of all other pods afterwards.

const imagesFirst = "its images are being pre-pulled onto a new node"

// markedWithin is how long the controller gets to mark the pods that it prepares. If it is later, their images may be pulled twice.
const markedWithin = 10 * time.Second

// requestAgainAfter is when a request is renewed. If it ended while a pull still fails, the controller would remove the pod's mark, and
// the pod would look like one that it does not prepare.
const requestAgainAfter = pullfirst.RequestLasts / 2

// drainMark returns what the controller says about the move of a pod, or false if it says nothing.
func drainMark(pod *corev1.Pod) (v1alpha1.DeletionMark, bool) {
	mark, marked := gate.DeletionOf(pod)
	return mark, marked && mark.Drains()
}

// isPrepared reports whether the controller has a node with the images of a pod, or a person wants it evicted without.
func isPrepared(pod *corev1.Pod) bool {
	mark, marked := drainMark(pod)
	reason := core.Reason(mark.Reason)
	return marked && mark.State == v1alpha1.DeletionReleased && (reason == core.Warm || reason == core.Override)
}

// awaitsController reports whether the controller still prepares pods of a node, and says so in the step. It also renews an old request.
func (r *round) awaitsController(step *Step) bool {
	requestedAt := gate.PreparationRequestedAt(step.Node)
	step.Request = r.AskController && !requestedAt.IsZero() && r.Now.Sub(requestedAt) >= requestAgainAfter
	mayMarkMore := step.Request || r.Now.Sub(requestedAt) < markedWithin
	var failures []v1alpha1.FailedPull
	waits := false
	for _, pod := range r.moving[step.Name] {
		mark, marked := drainMark(pod)
		waits = waits || marked && gate.Kept(pod) || !marked && mayMarkMore
		if marked && mark.State == v1alpha1.DeletionFailing {
			failures = append(failures, mark.Failure)
		}
	}
	if waits {
		r.awaitImages(step, failures)
	}
	return waits
}

// awaitsPrePulls reports whether PrePulls must still bring images for pods of a node, and adds those that are missing to the step.
func (r *round) awaitsPrePulls(step *Step, prePulls []*v1alpha1.PrePull, missing []lack) bool {
	if r.PrePullsUnserved {
		return false
	}
	missing = slices.DeleteFunc(missing, func(l lack) bool { return isPrepared(l.pod) || bringAll(prePulls, l.pod) })
	step.Bring = prePullsOf(step.Node, missing)
	waits := len(step.Bring) > 0
	var failures []v1alpha1.FailedPull
	for _, prePull := range prePulls {
		waits = waits || prePull.Status.FinishedAt == nil
		for _, f := range prePull.Status.Failures {
			failure := v1alpha1.FailedPull{Image: f.Image, Class: f.Class}
			failures = append(failures, failure)
			waits = waits || failsEverywhere(failure)
		}
	}
	if waits {
		r.awaitImages(step, failures)
	}
	return waits
}

// bringAll reports whether PrePulls have all images of a pod.
func bringAll(prePulls []*v1alpha1.PrePull, pod *corev1.Pod) bool {
	for _, pull := range inspect.Pulls(&pod.Spec) {
		brings := func(p *v1alpha1.PrePull) bool {
			return p.Namespace == pod.Namespace &&
				slices.ContainsFunc(p.Spec.Images, func(i v1alpha1.PrePullImage) bool { return i.Image == string(pull.Image) })
		}
		if !slices.ContainsFunc(prePulls, brings) {
			return false
		}
	}
	return true
}

// awaitImages lets a node wait for its images. If one of them is gone from its registry, the other nodes go on. After any other
// failure they wait too, because the next new node would probably fail as well.
func (r *round) awaitImages(step *Step, failures []v1alpha1.FailedPull) {
	if i := slices.IndexFunc(failures, failsEverywhere); i >= 0 {
		step.State = view.NodeWaiting
		step.Why = fmt.Sprintf("its pods would not start elsewhere: %s cannot be pulled (%s). Push the image, or stop the workload that uses it", failures[i].Image, failures[i].Class)
		return
	}
	r.bringing = true
	step.State = view.NodeBringing
	step.Why = imagesFirst
	if len(failures) > 0 {
		step.Why = fmt.Sprintf("a new node fails to pull %s (%s), and keeps trying", failures[0].Image, failures[0].Class)
	}
}

func failsEverywhere(f v1alpha1.FailedPull) bool {
	return feedback.Failure{Class: feedback.Class(f.Class)}.OfWorkload()
}
