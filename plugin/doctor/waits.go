package doctor

import (
	"regexp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// obstacle is what keeps a scheduled pod from starting, if that is not a pull. The values are API.
type obstacle string

const (
	onNode    obstacle = "Node"
	onDisk    obstacle = "Disk"
	onConfig  obstacle = "Config"
	onVolume  obstacle = "Volume"
	onDevice  obstacle = "Device"
	onAddress obstacle = "Address"
	onSandbox obstacle = "Sandbox"
	onSetup   obstacle = "Setup" // a volume or the sandbox, and no Event tells which
	onInit    obstacle = "InitContainer"
	onRuntime obstacle = "Runtime"
	onUnknown obstacle = "Unknown"
)

// ordinaryStart is how long a pod may take for its volumes, sandbox and init containers without being worth a finding.
const ordinaryStart = 30 * time.Second

// wait is a scheduled pod that waits for something other than a pull.
type wait struct {
	pod       *corev1.Pod
	obstacle  obstacle
	container string // the container that holds up the pod; empty if the whole pod waits
	kubeletMessage
}

// podEvents is what the Events of one pod tell about its start.
type podEvents struct {
	pulling, pulled map[string]time.Time // the last of each, by the path of the container
	lastPull        time.Time            // the last of both
	warning         *corev1.Event        // the last about a volume, a device or the sandbox
	warned          time.Time
}

// pullIsOpen reports whether a pull began and has not succeeded.
func (p podEvents) pullIsOpen() bool {
	for container, began := range p.pulling {
		if began.After(p.pulled[container]) {
			return true
		}
	}
	return false
}

// setupReasons are the warnings about the steps before a pod's first pull. Source: kubelet 1.37,
// pkg/kubelet/events/event.go.
var setupReasons = map[string]obstacle{
	"FailedMount": onVolume, "FailedAttachVolume": onVolume, "FailedMapVolume": onVolume,
	"FailedPrepareDynamicResources": onDevice,
	"FailedCreatePodSandBox":        onSandbox, "FailedCreatePodContainer": onSandbox, "NetworkNotReady": onSandbox,
}

// eventsByPod indexes Events by the UID of their pod, because the pods of a StatefulSet reuse names.
func (e *exam) eventsByPod() map[types.UID]podEvents {
	byPod := map[types.UID]podEvents{}
	for i := range e.Events {
		ev := &e.Events[i]
		about := ev.InvolvedObject
		_, last := inspect.EventTimes(ev)
		known := byPod[about.UID]
		switch {
		case about.Kind != "Pod":
			continue
		case ev.Reason == "Pulling":
			known.pulling = withLatest(known.pulling, about.FieldPath, last)
			known.lastPull = quota.Later(known.lastPull, last)
		case ev.Reason == "Pulled":
			known.pulled = withLatest(known.pulled, about.FieldPath, last)
			known.lastPull = quota.Later(known.lastPull, last)
		case setupReasons[ev.Reason] != "" && !last.Before(known.warned):
			known.warning = ev
			known.warned = last
		}
		byPod[about.UID] = known
	}
	return byPod
}

func withLatest(times map[string]time.Time, key string, t time.Time) map[string]time.Time {
	if times == nil {
		times = map[string]time.Time{}
	}
	times[key] = quota.Later(times[key], t)
	return times
}

// findWaits divides the scheduled pods that have not started into those that pull and those that wait for something else.
func (e *exam) findWaits() {
	failing := sets.New[*corev1.Pod]()
	unpulled := sets.New[*corev1.Pod]() // they have their own finding
	for _, f := range e.failures {
		if f.neverPulls() {
			unpulled.Insert(f.named)
		}
		if f.ongoing && (f.source == Pods || f.ofSandbox()) {
			failing.Insert(f.named)
		}
	}
	events := e.eventsByPod()
	for _, p := range e.activePods {
		if p.Spec.NodeName == "" || unpulled.Has(p) {
			continue
		}
		if w := e.waitOf(p, events[p.UID]); w.obstacle != "" && !failing.Has(p) && !inspect.PullFails(p) {
			w.pod = p
			e.waits = append(e.waits, w)
		} else if !inspect.Started(p) {
			e.pullingPods = append(e.pullingPods, p)
		}
	}
}

// waitOf returns what a pod waits for. The obstacle is empty if the pod pulls, is about to, or has started. No field of a
// pod shows a pull, so statuses can only rule one out.
func (e *exam) waitOf(p *corev1.Pod, events podEvents) wait {
	if w := uncreatedContainer(p); w.obstacle != "" {
		return w
	}
	if w := unfinishedInitContainer(p); w.obstacle != "" || inspect.Started(p) {
		return w
	}
	node := e.nodes[p.Spec.NodeName]
	sandbox, _ := conditionOf(p, corev1.PodReadyToStartContainers)
	isSetUp := sandbox == corev1.ConditionTrue || len(e.imagesServed(p)) > 0
	switch {
	case isNotReady(node):
		return wait{obstacle: onNode}
	case events.warning != nil && !isSetUp && events.warned.After(events.lastPull):
		message := events.warning.Message
		return wait{obstacle: refine(setupReasons[events.warning.Reason], message), kubeletMessage: kubeletMessage{message, Events}}
	case events.pullIsOpen():
		return wait{}
	case sandbox == corev1.ConditionFalse && reportsSandboxFirst(node):
		return wait{obstacle: onSetup}
	case e.Now.Sub(quota.Later(scheduledAt(p), events.lastPull)) < ordinaryStart:
		return wait{}
	case isSetUp && len(events.pulled) < len(p.Spec.InitContainers)+len(p.Spec.Containers):
		return wait{} // only a pull is left to wait for, and its Event may have been lost
	case len(events.pulled) > 0:
		return wait{obstacle: onRuntime}
	}
	return wait{obstacle: onUnknown}
}

// uncreatedContainer returns the first container that has its image, but that the kubelet cannot create.
func uncreatedContainer(p *corev1.Pod) wait {
	for _, s := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
		if !neverStarted(s) {
			continue
		}
		w := wait{obstacle: onRuntime, container: s.Name, kubeletMessage: kubeletMessage{s.State.Waiting.Message, Pods}}
		if s.State.Waiting.Reason == "CreateContainerConfigError" {
			w.obstacle = onConfig
		}
		w.obstacle = refine(w.obstacle, w.message)
		return w
	}
	return wait{}
}

// unfinishedInitContainer returns the init container that runs or crashes, or the sidecar that has not passed its
// startup probe. Until it has, the kubelet pulls no image of a later container.
func unfinishedInitContainer(p *corev1.Pod) wait {
	if slices.ContainsFunc(p.Status.ContainerStatuses, hasRun) {
		return wait{} // a sidecar that restarts later holds up nothing
	}
	for _, c := range p.Spec.InitContainers {
		i := slices.IndexFunc(p.Status.InitContainerStatuses, func(s corev1.ContainerStatus) bool { return s.Name == c.Name })
		if i < 0 || !hasRun(p.Status.InitContainerStatuses[i]) {
			break
		}
		s := p.Status.InitContainerStatuses[i]
		done := s.State.Terminated != nil && s.State.Terminated.ExitCode == 0
		if ptr.Deref(c.RestartPolicy, "") == corev1.ContainerRestartPolicyAlways {
			done = ptr.Deref(s.Started, s.State.Running != nil)
		}
		if !done {
			message := ptr.Deref(s.State.Waiting, corev1.ContainerStateWaiting{}).Message
			return wait{obstacle: onInit, container: c.Name, kubeletMessage: kubeletMessage{message, Pods}}
		}
	}
	return wait{}
}

func hasRun(s corev1.ContainerStatus) bool {
	return s.State.Running != nil || s.State.Terminated != nil || s.LastTerminationState.Terminated != nil
}

var (
	diskWords   = regexp.MustCompile(`(?i)no space left on device|disk quota exceeded|read-only file system`)
	configWords = regexp.MustCompile(`(?i)(?:configmap|secret)s? "[^"]*" not (?:found|registered)|non-existent (?:config|secret) key|(?:configmap|secret) cache`)
	// addressWords are those of the AWS, Azure, host-local, Calico, Cilium and Whereabouts plugins.
	addressWords = regexp.MustCompile(`(?i)(?:assign|allocate)[^:]* (?:ips?|address(?:es)?)\b|no (?:more |available |free )*(?:ips?|addresses)\b|not enough ips|range is full|of \d+ requested ipv[46]`)
)

// refine narrows an obstacle down by the kubelet's message.
func refine(o obstacle, message string) obstacle {
	switch {
	case o == onVolume && configWords.MatchString(message):
		return onConfig
	case o == onSandbox && addressWords.MatchString(message):
		return onAddress
	case o != onVolume && diskWords.MatchString(message): // a volume has a disk of its own
		return onDisk
	}
	return o
}

func conditionOf(p *corev1.Pod, kind corev1.PodConditionType) (status corev1.ConditionStatus, since time.Time) {
	for _, c := range p.Status.Conditions {
		if c.Type == kind {
			return c.Status, c.LastTransitionTime.Time
		}
	}
	return corev1.ConditionUnknown, time.Time{}
}

func scheduledAt(p *corev1.Pod) time.Time {
	_, since := conditionOf(p, corev1.PodScheduled)
	return quota.Later(since, p.CreationTimestamp.Time)
}

func isNotReady(n *corev1.Node) bool {
	return n != nil && slices.ContainsFunc(n.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status != corev1.ConditionTrue
	})
}

// reportsSandboxFirst reports whether a kubelet sets PodReadyToStartContainers before the first pull. Up to 1.35 the
// condition stays False during the pulls.
func reportsSandboxFirst(n *corev1.Node) bool {
	if n == nil {
		return false
	}
	v, err := version.ParseGeneric(n.Status.NodeInfo.KubeletVersion)
	return err == nil && v.AtLeast(version.MajorMinor(1, 36))
}
