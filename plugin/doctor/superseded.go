package doctor

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/shell"
)

// isSuperseded reports whether a failure is that of a pod whose workload has a newer template, and does not replace the pod.
func (e *exam) isSuperseded(f failure) bool {
	return e.setHasLeft(f) || e.daemonSetHasLeft(f) || e.changeSinceJob(f) != ""
}

func (f failure) neverRan() bool {
	return f.ongoing && f.named != nil && !f.ofSandbox() && f.named.Status.Phase != corev1.PodRunning
}

// setHasLeft reports whether a failure is that of a pod which never ran, and whose revision its StatefulSet has left.
func (e *exam) setHasLeft(f failure) bool {
	if !f.neverRan() || !workload.Is[workload.Ordered](f.owner.Kind) {
		return false
	}
	for i := range e.StatefulSets {
		if s := &e.StatefulSets[i]; s.Namespace == f.namespace && s.Name == f.owner.Name {
			set, _ := workload.As[workload.Ordered](s)
			return set.HasLeftRevision(f.named)
		}
	}
	return false
}

// daemonSetHasLeft reports whether a DaemonSet has another tag than its failing pod, as it may with the strategy OnDelete. Other
// differences prove nothing, because webhooks rewrite the registries of pods and pin their digests.
func (e *exam) daemonSetHasLeft(f failure) bool {
	set, read := e.workloads[f.owner]
	if !read || f.owner.Kind != "DaemonSet" || !f.neverRan() || recreateCommand(f.named) == "" {
		return false
	}
	before := e.failingContainer(f)
	after, declared := containerNamed(set.Pods, before.Name)
	onlyTagDiffers := inspect.RepositoryOf(e.imageOf(after.Image).Image) == inspect.RepositoryOf(f.image) && !strings.Contains(before.Image+after.Image, "@")
	return declared && onlyTagDiffers && e.mayEndFailure(f, before.Image, after.Image)
}

// mayEndFailure reports whether a change of the image addresses a failure. A new tag ends neither an outage nor a denial.
func (e *exam) mayEndFailure(f failure, before, after string) bool {
	from := e.imageOf(before)
	to := e.imageOf(after)
	switch {
	case from.Image == to.Image:
		return false
	case from.Host != to.Host:
		return true
	case f.denied() || f.Class == feedback.ShortName || f.Class == feedback.Rejected:
		return inspect.RepositoryOf(from.Image) != inspect.RepositoryOf(to.Image)
	}
	return f.OfWorkload() || f.neverPulls() || f.lacksError() || f.Class == feedback.Incomplete
}

func containersOf(spec *corev1.PodSpec) []corev1.Container {
	return slices.Concat(spec.InitContainers, spec.Containers)
}

func containerNamed(spec *corev1.PodSpec, name string) (c corev1.Container, found bool) {
	for _, c := range containersOf(spec) {
		if c.Name == name {
			return c, true
		}
	}
	return corev1.Container{}, false
}

// failingContainer returns the first container with the image of a failure, or the zero value. The pod must exist.
func (e *exam) failingContainer(f failure) corev1.Container {
	for _, c := range containersOf(&f.named.Spec) {
		if e.imageOf(c.Image).Image == f.image {
			return c
		}
	}
	return corev1.Container{}
}

// judgeSuperseded replaces the advice about the image, because the template may be corrected already.
func (e *exam) judgeSuperseded(f failure, fault feedback.Fault) feedback.Fault {
	if f.owner.Kind == workload.CronJobKind {
		return e.judgeOutdatedJob(f, fault)
	}
	fault.Part = feedback.AtImage
	fault.Cause = "pod " + f.pod + " has a revision that StatefulSet " + f.namespace + "/" + f.owner.Name + " has left, and a StatefulSet does not replace a pod that is not Ready"
	fault.Remedy = "delete the pod, so that it is created from the current template: `" + shell.Command("kubectl delete pod %s -n %s", f.pod, f.namespace) + "`"
	if f.owner.Kind == "DaemonSet" {
		fault.Cause = "DaemonSet " + f.namespace + "/" + f.owner.Name + " has been changed to another tag, but has not replaced its failing pods"
		fault.Remedy = "delete the pods, so that they are created from the current template: `" + recreateCommand(f.named) + "`"
	}
	return fault
}
