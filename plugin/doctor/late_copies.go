package doctor

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// startsFromCopy reports whether a node has got an image since its pull failed, for example by an import. The kubelet then needs
// no pull. It covers only the errors that are typical of an image that was never pushed.
func (e *exam) startsFromCopy(f failure) bool {
	unpublished := f.denied() || slices.Contains([]feedback.Class{feedback.ShortName, feedback.NotFound, feedback.Localhost, feedback.DNS}, f.Class)
	if !unpublished || !f.neverRan() || f.LockedOut || e.failingContainer(f).ImagePullPolicy != corev1.PullIfNotPresent {
		return false
	}
	if !slices.ContainsFunc(e.listings()[f.image], func(l listing) bool { return l.node == f.node }) {
		return false
	}
	// A copy that the node had before the last attempt has not helped, and will not. Since 1.35, kubelets also keep pods from
	// a copy that was pulled with another pull secret.
	return !slices.ContainsFunc(e.runningPods[f.image], func(p *corev1.Pod) bool {
		otherLogin := f.denied() && !slices.Equal(p.Spec.ImagePullSecrets, f.named.Spec.ImagePullSecrets)
		return otherLogin || p.Spec.NodeName == f.node && !startedAfter(p, f.to)
	})
}

// startedAfter reports whether a pod is known to have started its first container after some time.
func startedAfter(p *corev1.Pod, t time.Time) bool {
	return !t.IsZero() && !slices.ContainsFunc(slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses), func(s corev1.ContainerStatus) bool {
		return s.ImageID != "" && (s.RestartCount > 0 || s.State.Running == nil || !s.State.Running.StartedAt.After(t))
	})
}

// adviseOnLateCopies puts waiting first if every failing pod will start without a pull. The registry's answer still matters for
// other nodes.
func (e *exam) adviseOnLateCopies(f *view.Finding, failures []failure) {
	ongoing := lists.Filter(failures, func(x failure) bool { return x.ongoing })
	if len(ongoing) == 0 || slices.ContainsFunc(ongoing, func(x failure) bool { return !e.startsFromCopy(x) || e.isSuperseded(x) }) {
		return
	}
	if !e.mayBeLocalImage(ongoing[0]) { // that cause says it already
		f.Text += ". The node has the image by now, so the next try should start the pod"
	}
	wait := "wait up to 5 minutes for the kubelet's next try, which finds the image on the node"
	if ongoing[0].denied() {
		wait += " and uses it, unless it was pulled with another pull secret"
	}
	f.Fix = wait + ". For nodes without a copy: " + f.Fix
}
