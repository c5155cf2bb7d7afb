package doctor

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/doctor/mirror"
	"github.com/pullpace/pace/plugin/lists"
)

// affectedPod is a pod that a finding is about.
type affectedPod struct {
	namespace, pod, node string
	owner                workload.Owner
}

// kubeletMessage is what a kubelet said about a pod, and where it can be read.
type kubeletMessage struct {
	message string
	source  Part
}

// failure is a pull that fails now or failed recently.
type failure struct {
	feedback.Failure
	affectedPod
	kubeletMessage
	named     *corev1.Pod // the pod that has that name now; nil if there is none
	image     core.Image  // the full name; empty if the name is not valid
	host      string      // the registry of the image
	from, to  time.Time   // when the failure was first and last seen; zero if no event tells
	reason    string      // of the waiting container, or of the Event
	ongoing   bool        // a container still waits for this pull
	healed    bool        // the pod has got the image since
	unsettled bool        // the pod is gone, and no pull shows that the registry has stopped throttling
	tries     int         // how many attempts failed, as far as Events tell
}

// secrets returns the pull secrets that the pod names, or none if it is gone.
func (f failure) secrets() []Secret {
	if f.named == nil {
		return nil
	}
	return namedBy(f.namespace, f.named.Spec.ImagePullSecrets)
}

// lostItsLogin reports whether a registry refuses a pull as anonymous although the pod names a pull secret.
func (e *exam) lostItsLogin(f failure) bool {
	throttled := f.ongoing && f.Class == feedback.Throttled && !f.ofSandbox() && !e.isRelayed(f)
	return throttled && len(f.secrets()) > 0 && ruleset.RefusedAsAnonymous(f.message)
}

func (e *exam) affected(p *corev1.Pod) affectedPod {
	return affectedPod{p.Namespace, p.Name, p.Spec.NodeName, e.workloadOf(p)}
}

// pullKey tells the pulls of a pod apart. Pods of the same name have different UIDs.
type pullKey struct {
	pod   types.UID
	image core.Image
}

// findFailures collects the pulls that fail now and those that failed. Statuses of containers tell what fails now.
// Events tell what failed, and also the cause if a status only says that the kubelet backs off.
func (e *exam) findFailures() {
	fromEvents := e.failuresFromEvents()
	for i := range e.Pods {
		if p := &e.Pods[i]; !finished(p) {
			e.addFailuresOf(p, fromEvents)
		}
	}
	e.allFailures = slices.AppendSeq(e.allFailures, maps.Values(fromEvents))
	e.allFailures = slices.DeleteFunc(e.allFailures, func(f failure) bool { // the commands that create these pods report their results
		return strings.HasPrefix(f.pod, mirror.PodPrefix) || strings.HasPrefix(f.pod, inspect.CheckPodPrefix)
	})
	e.correctShortNames()
	e.markSuspects()
	e.markUnsettled()
	slices.SortFunc(e.allFailures, func(a, b failure) int {
		return cmp.Or(cmp.Compare(a.namespace, b.namespace), cmp.Compare(a.pod, b.pod), cmp.Compare(a.image, b.image), a.to.Compare(b.to), cmp.Compare(a.message, b.message))
	})
	e.failures = lists.Filter(e.allFailures, e.failureInScope)
}

// addFailuresOf adds the pulls of a pod that fail now, and takes them out of fromEvents.
func (e *exam) addFailuresOf(p *corev1.Pod, fromEvents map[pullKey]failure) {
	for _, w := range inspect.Failing(p) {
		f := failure{
			Failure: w.Failure, affectedPod: e.affected(p), kubeletMessage: kubeletMessage{w.Message, Pods},
			named: p, image: w.Image, host: w.Host, reason: w.Reason, ongoing: true,
		}
		key := pullKey{p.UID, f.image}
		if event, ok := fromEvents[key]; ok {
			if f.Class == feedback.Unknown && event.Class != feedback.Unknown || f.lacksError() {
				f.Failure, f.kubeletMessage = event.Failure, event.kubeletMessage
			}
			f.from, f.to = event.from, event.to
			delete(fromEvents, key)
		}
		e.allFailures = append(e.allFailures, f)
	}
}

// stillTries reports whether the kubelet of a pod will try a pull again that only events know.
func (e *exam) stillTries(p *corev1.Pod, failed time.Time) bool {
	// A kubelet tries again within 5 minutes. Source: kubelet 1.37, MaxImageBackOff.
	recent := e.Now.Sub(failed) <= 6*time.Minute
	return recent && !inspect.Started(p) && !finished(p)
}

// markSuspects marks refusals and missing images of registries that throttled shortly before. Some registries hide a
// throttle behind such answers.
func (e *exam) markSuspects() {
	slices.SortFunc(e.allFailures, func(a, b failure) int {
		return cmp.Or(e.lastSeen(a).Compare(e.lastSeen(b)), oneIf(b.Class == feedback.Throttled)-oneIf(a.Class == feedback.Throttled))
	})
	var recent feedback.Recent
	for i, f := range e.allFailures {
		e.allFailures[i].Failure = recent.See(e.lastSeen(f), f.host, f.Failure)
	}
}

// markUnsettled marks the throttled pulls of pods that gave up, unless a later pull from their registry has succeeded. A CI runner
// deletes a pod after its first failure, and the next one fails again.
func (e *exam) markUnsettled() {
	var lastSuccess map[string]time.Time
	for i, f := range e.allFailures {
		if f.Class != feedback.Throttled || f.ongoing || f.healed {
			continue
		}
		if lastSuccess == nil {
			lastSuccess = e.lastSuccesses()
		}
		e.allFailures[i].unsettled = !lastSuccess[registries.QuotaHost(f.host)].After(f.to)
	}
}

func (e *exam) lastSeen(f failure) time.Time {
	if f.ongoing {
		return e.Now
	}
	return f.to
}

func (e *exam) failureInScope(f failure) bool {
	if e.scope.wholeCluster() || e.scope.Node != "" && f.node == e.scope.Node {
		return true
	}
	return f.named != nil && e.podInScope(f.named)
}

// failuresFromEvents returns the newest failure of each pull that events know. The pull may have succeeded since.
func (e *exam) failuresFromEvents() map[pullKey]failure {
	type answer struct{ message, host string }
	classify := remembering(func(a answer) feedback.Failure { return feedback.Classify("", a.message, a.host) })
	latest := map[pullKey]failure{}
	for i := range e.Events {
		ev := &e.Events[i]
		image, failed := failedImage(ev)
		if !failed || ev.InvolvedObject.Kind != "Pod" {
			continue
		}
		name, pod := e.imageOf(image), ev.InvolvedObject
		f := failure{
			Failure:        classify(answer{message: ev.Message, host: name.Host}),
			affectedPod:    affectedPod{namespace: pod.Namespace, pod: pod.Name, node: ev.Source.Host},
			kubeletMessage: kubeletMessage{ev.Message, Events}, named: e.podsByName()[podKey{pod.Namespace, pod.Name}], image: name.Image, host: name.Host,
			reason: ev.Reason, tries: timesSeen(ev),
		}
		f.from, f.to = inspect.EventTimes(ev)
		if p := f.named; p != nil && p.UID == pod.UID {
			f.owner, f.node = e.workloadOf(p), cmp.Or(p.Spec.NodeName, f.node)
			f.ongoing = e.stillTries(p, f.to)
			f.healed = !f.ongoing && slices.Contains(e.imagesServed(p), f.image)
		} else { // the pod is gone, or another has its name
			f.owner = e.owners().of(pod.Namespace, pod.Name)
		}
		key := pullKey{pod.UID, name.Image}
		if earlier, ok := latest[key]; ok {
			from, tries := quota.Earlier(earlier.from, f.from), earlier.tries+f.tries
			if f.to.Before(earlier.to) || f.to.Equal(earlier.to) && earlier.Class != feedback.Unknown {
				f = earlier
			}
			f.from, f.tries = from, tries
		}
		latest[key] = f
	}
	return latest
}

// timesSeen returns how many occurrences an Event stands for.
func timesSeen(ev *corev1.Event) int {
	if ev.Series != nil {
		return int(max(ev.Series.Count, 1))
	}
	return int(max(ev.Count, 1))
}

// OwnLimits returns up to two nodes whose kubelets refuse pulls because of their own limit. Their configuration says
// which limit that is.
func OwnLimits(s *Snapshot) []string {
	if !s.mentions("QPS") { // an exam of 30,000 pods is not worth it
		return nil
	}
	var nodes []string
	for _, f := range newExam(s, Scope{}).failures {
		if f.Class == feedback.KubeletQPS && f.node != "" {
			nodes = lists.AppendNew(nodes, f.node)
		}
	}
	return nodes[:min(len(nodes), 2)]
}

// mentions reports whether an Event or a waiting container has a word in its message.
func (s *Snapshot) mentions(word string) bool {
	says := func(c corev1.ContainerStatus) bool {
		return c.State.Waiting != nil && strings.Contains(c.State.Waiting.Message, word)
	}
	for i := range s.Pods {
		if status := &s.Pods[i].Status; slices.ContainsFunc(status.InitContainerStatuses, says) || slices.ContainsFunc(status.ContainerStatuses, says) {
			return true
		}
	}
	return slices.ContainsFunc(s.Events, func(ev corev1.Event) bool { return strings.Contains(ev.Message, word) })
}

// Verdict is who is at fault for an image that pods of a namespace cannot pull.
type Verdict struct {
	Namespace, Image string
	feedback.Evidence
	feedback.Fault
	// Pod is set if the verdict is true of that pod alone.
	Pod string
}

// Verdicts judges the pulls that fail now. It needs the pods and events of a snapshot. Verdicts on single pods come last.
func Verdicts(s *Snapshot) []Verdict {
	var out []Verdict
	partial := *s
	partial.Unread = map[Part]string{Secrets: "not needed"} // otherwise every pull secret would count as missing
	maps.Copy(partial.Unread, s.Unread)
	e := newExam(&partial, Scope{})
	for _, f := range e.failures {
		if f.ongoing {
			v := Verdict{Namespace: f.namespace, Image: string(f.image), Evidence: e.evidenceOf(f), Fault: e.faultOf(f)}
			if e.isSuperseded(f) || f.lacksError() || len(e.secretsNextDoor(f).secrets) > 0 {
				v.Pod = f.pod
			}
			out = append(out, v)
		}
	}
	slices.SortStableFunc(out, func(a, b Verdict) int { return cmp.Compare(a.Pod, b.Pod) })
	return out
}

// failingSince returns when a pull first failed, as far as known.
func (e *exam) failingSince(f failure) time.Time {
	if f.from.IsZero() && f.named != nil {
		return f.named.CreationTimestamp.Time
	}
	return cmp.Or(f.from, e.Now)
}

func (f failure) attempt() feedback.Attempt {
	login := ""
	if f.named != nil {
		login = inspect.LoginOf(f.named)
	}
	attempt := f.affectedPod.attempt(f.image, login)
	attempt.Failure = f.Failure
	return attempt
}

// evidenceOf returns all that is known of a failure.
func (e *exam) evidenceOf(f failure) feedback.Evidence {
	pull := f.attempt()
	evidence := feedback.Evidence{Failure: f.Failure, Beside: e.beside.Beside(e.Now, pull), Image: pull.Image, Host: f.host, Node: pull.Node, Login: pull.Login}
	if slices.ContainsFunc(e.runningPods[f.image], func(p *corev1.Pod) bool { return p.Spec.NodeName != f.node }) {
		evidence.Facts |= feedback.Runs
	}
	if e.badImages.Has(f.owner) {
		evidence.Facts |= feedback.Shown
	}
	return evidence
}
