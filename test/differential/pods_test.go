package differential

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/simulate/model"
)

// pod follows a simulated pod, and changes its object as Pace, the scheduler and the kubelet would.
type pod struct {
	id     model.PodID
	object *corev1.Pod
	images []model.ImageID // by container, init containers first

	containers    []containerState
	reached       int // the last container for which the kubelet has begun a pull
	unschedulable bool
	release       *gate.ReleaseOptions // booked, and not written yet
	changed       bool                 // since the watch last showed it

	pullEnded map[string]bool // by image: the kubelet's last Event is Pulled
}

// containerState is what the status of a pod shows of a container.
type containerState struct {
	started   bool
	failure   string        // the runtime's message, if the last pull failed
	backOffAt time.Duration // when the status goes from ErrImagePull to ImagePullBackOff
	inBackOff bool
}

func newPod(w *model.World, id model.PodID) *pod {
	images := w.Images(w.Pod(id).Workload, w.Pod(id).Revision)
	return &pod{
		id:         id,
		object:     podObject(w, id),
		images:     images,
		containers: make([]containerState, len(images)),
		changed:    true,
		pullEnded:  map[string]bool{},
	}
}

// book remembers a release. Its write may have to wait for others.
func (p *pod) book(now time.Time, r engine.Release) {
	p.release = &gate.ReleaseOptions{Mark: v1alpha1.ReleaseMark{Time: now, Reason: string(r.Reason), Unpacked: r.Unpacked}, First: r.Node != "", Node: string(r.Node), Nominate: r.Nominate}
	if r.Node != "" {
		p.release.Hostnames = []string{string(r.Node)}
	}
	for _, node := range r.Nodes {
		p.release.Hostnames = append(p.release.Hostnames, string(node))
	}
}

// reach notes that the kubelet pulls an image, so the init containers before it have exited.
func (p *pod) reach(image model.ImageID) {
	if i := slices.Index(p.images, image); i > p.reached {
		p.reached = i
		p.changed = true
	}
}

// fail shows a failed pull in the status.
func (p *pod) fail(image string, e model.Event) {
	container := &p.containers[slices.Index(p.images, e.Image)]
	*container = containerState{failure: pullError(image, e), backOffAt: e.BackOffAt}
	p.changed = true
}

// follow takes over what has happened to the simulated pod.
func (p *pod) follow(w *model.World) {
	simulated := w.Pod(p.id)
	if p.release != nil && simulated.Phase != model.PodGated {
		gate.Release(p.object, *p.release)
		p.release = nil
		p.changed = true
	}
	if simulated.Node != model.None && p.object.Spec.NodeName == "" {
		p.object.Spec.NodeName = nodeName(simulated.Node)
		p.unschedulable = false
		p.changed = true
	}
	if simulated.Terminating && p.object.DeletionTimestamp == nil {
		p.object.DeletionTimestamp = new(timestamp(w.Now()))
		p.changed = true
	}
	for i, before := range p.containers {
		next := before
		next.inBackOff = before.failure != "" && w.Now() >= before.backOffAt
		if _, started := w.Started(p.id, p.images[i]); started {
			next = containerState{started: true}
		}
		p.containers[i] = next
		p.changed = p.changed || next != before
	}
}

// snapshot returns the pod with its status, as a watch shows it.
func (p *pod) snapshot() *corev1.Pod {
	out := p.object.DeepCopy()
	out.Status.Phase = corev1.PodPending
	if p.unschedulable {
		out.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable}}
	}
	if out.Spec.NodeName == "" {
		return out
	}
	for i, c := range slices.Concat(out.Spec.InitContainers, out.Spec.Containers) {
		status := p.containers[i].status(c)
		if i >= len(out.Spec.InitContainers) {
			out.Status.ContainerStatuses = append(out.Status.ContainerStatuses, status)
			continue
		}
		if isSidecar := c.RestartPolicy != nil; !isSidecar && p.containers[i].started && i < p.reached {
			status.State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "Completed"}}
		}
		out.Status.InitContainerStatuses = append(out.Status.InitContainerStatuses, status)
	}
	if !slices.ContainsFunc(p.containers, func(c containerState) bool { return !c.started }) {
		out.Status.Phase = corev1.PodRunning
	}
	return out
}

// hasRun reports whether the status shows that a container has started.
func (p *pod) hasRun() bool {
	return slices.ContainsFunc(p.containers, func(c containerState) bool { return c.started })
}

// works reports whether the status shows that a container after the init containers has started, or that an init container
// runs which is no sidecar.
func (p *pod) works() bool {
	inits := p.object.Spec.InitContainers
	for i, c := range inits {
		if c.RestartPolicy == nil && p.containers[i].started && i >= p.reached {
			return true
		}
	}
	return slices.ContainsFunc(p.containers[len(inits):], func(c containerState) bool { return c.started })
}

func (s containerState) status(c corev1.Container) corev1.ContainerStatus {
	out := corev1.ContainerStatus{Name: c.Name, Image: c.Image}
	switch {
	case s.started:
		out.ImageID = c.Image
		out.State.Running = &corev1.ContainerStateRunning{}
	case s.inBackOff:
		message := fmt.Sprintf("Back-off pulling image %q: ErrImagePull: %s", c.Image, s.failure)
		out.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff", Message: message}
	case s.failure != "":
		out.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: s.failure}
	default:
		out.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}
	}
	return out
}

// pullError returns the message of containerd 2 for a failed pull.
func pullError(image string, e model.Event) string {
	failed := fmt.Sprintf("failed to pull and unpack image %q: ", image)
	url := "https://reg.test/v2/app/manifests/1"
	if e.Fetched {
		failed += "failed to copy: "
		url = "https://reg.test/v2/app/blobs/sha256:11"
	}
	switch e.Cause {
	case model.Throttled:
		return failed + "unexpected status from GET request to " + url + ": 429 Too Many Requests\ntoomanyrequests: You have reached your pull rate limit"
	case model.Unavailable:
		return failed + "unexpected status from GET request to " + url + ": 503 Service Unavailable"
	case model.NotFound:
		return failed + "failed to resolve image: " + image + ": not found"
	case model.Denied:
		return failed + "unexpected status from HEAD request to " + url + ": 403 Forbidden"
	case model.TimedOut:
		return failed + fmt.Sprintf("failed to do request: Get %q: dial tcp 192.0.2.1:443: i/o timeout", url)
	case model.WasReset:
		return failed + fmt.Sprintf("failed to do request: Get %q: read tcp 192.0.2.2:40000->192.0.2.1:443: read: connection reset by peer", url)
	}
	return "pull QPS exceeded"
}
