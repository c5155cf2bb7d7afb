package doctor

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/pulled"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/lists"
)

// manifestWithin is how long after its start a pull has been authorized, and has read its manifest.
const manifestWithin = 30 * time.Second

// nodeAtRegistry is the key of what one node asks of one registry.
type nodeAtRegistry struct{ node, host string }

// findPulls collects what failed and what succeeded meanwhile, so that each failure can be judged by what happens beside it.
func (e *exam) findPulls() {
	failures := lists.Filter(e.allFailures, func(f failure) bool { return !f.neverPulls() })
	failedUntil := map[string]time.Time{} // by registry. A later success shows that it has recovered, and nothing about nodes
	for _, f := range failures {
		failedUntil[f.host] = quota.Later(failedUntil[f.host], e.lastSeen(f))
	}
	// Successes come first, because each would otherwise be compared with every failing image.
	e.addStartedPods(failedUntil)
	e.addOverlappingPulls(failedUntil)
	for _, f := range failures {
		if !f.healed {
			e.beside.Failed(e.failingSince(f), f.attempt())
		}
	}
}

// addStartedPods notes which pods got each image. It counts their pulls by when the pods were created.
func (e *exam) addStartedPods(failedUntil map[string]time.Time) {
	firstSeen := map[core.Image]time.Time{}
	for i := range e.Pods {
		for _, image := range e.imagesServed(&e.Pods[i]) {
			firstSeen[image] = quota.Earlier(firstSeen[image], e.Pods[i].CreationTimestamp.Time)
			e.runningPods[image] = append(e.runningPods[image], &e.Pods[i])
		}
	}
	if len(failedUntil) == 0 {
		return
	}
	cached := e.podsWithoutPull()
	for i := range e.Pods {
		p, began := &e.Pods[i], e.Pods[i].CreationTimestamp.Time
		if cached.Has(podKey{p.Namespace, p.Name}) || e.Now.Sub(began) >= time.Hour { // events of older pods are gone
			continue
		}
		for _, image := range e.imagesServed(p) {
			if !began.After(failedUntil[image.Host()]) {
				e.beside.Succeeded(began, e.affected(p).attempt(image, inspect.LoginOf(p)), !firstSeen[image].Before(began))
			}
		}
	}
}

// addOverlappingPulls counts the pulls that Events report by when they ended. Example: eight nodes begin at 10:00:00, three are
// denied at 10:00:02, and five have the image at 10:00:15. The five began before the first failure, and still clear the image.
func (e *exam) addOverlappingPulls(failedUntil map[string]time.Time) {
	if len(failedUntil) == 0 {
		return
	}
	failingNodes := sets.New[nodeAtRegistry]()
	failedPods := sets.New[podKey]()
	revocable := sets.New[core.Image]()
	logins := map[workload.Owner]string{}
	for _, f := range e.allFailures {
		failedPods.Insert(podKey{f.namespace, f.pod})
		if f.ongoing {
			failingNodes.Insert(nodeAtRegistry{node: f.node, host: f.host})
		}
		if f.named != nil {
			logins[f.owner] = inspect.LoginOf(f.named)
		}
		if f.Class == feedback.NotFound || f.denied() && len(f.secrets()) > 0 {
			revocable.Insert(f.image)
		}
	}
	for _, p := range e.timedPulls() {
		login, known := logins[p.owner] // for a pod that is gone
		if p.named != nil {
			login, known = inspect.LoginOf(p.named), true
		}
		failsToo := failedPods.Has(podKey{p.namespace, p.pod}) || failingNodes.Has(nodeAtRegistry{node: p.node, host: p.host})
		if !known || failsToo || p.began.After(failedUntil[p.host]) {
			continue
		}
		served := p.ended
		if revocable.Has(p.image) { // a long download goes on after its tag is deleted, or its pull secret revoked
			served = quota.Earlier(served, p.began.Add(manifestWithin))
		}
		e.beside.Succeeded(served, p.attempt(p.image, login), false)
	}
}

func (p affectedPod) attempt(image core.Image, login string) feedback.Attempt {
	return feedback.Attempt{Pod: core.PodID(p.namespace + "/" + p.pod), Image: image, Workload: p.owner.String(), Node: core.NodeID(p.node), Login: login}
}

// countPulled returns how many successful pulls the Events report from the hosts that match.
func (e *exam) countPulled(matches func(host string) bool) int64 {
	var count int64
	for i := range e.Events {
		ev := &e.Events[i]
		if report, ok := pulled.Read(ev); ok && matches(e.imageOf(report.Image).Host) {
			count += int64(max(ev.Count, 1))
		}
	}
	return count
}

// lastSuccesses returns when the latest pull that succeeded began, by the host whose quota it has used.
func (e *exam) lastSuccesses() map[string]time.Time {
	last := map[string]time.Time{}
	note := func(host string, began time.Time) {
		host = registries.QuotaHost(host)
		last[host] = quota.Later(last[host], began)
	}
	for i := range e.Events {
		if report, ok := pulled.Read(&e.Events[i]); ok {
			_, ended := inspect.EventTimes(&e.Events[i])
			note(e.imageOf(report.Image).Host, ended.Add(-report.Took))
		}
	}
	for _, f := range e.allFailures {
		if f.healed { // by a retry after its last failure
			note(f.host, f.to.Add(time.Second))
		}
	}
	return last
}

// findPodsWithoutPull returns the pods whose nodes had an image already.
func (e *exam) findPodsWithoutPull() sets.Set[podKey] {
	pods := sets.New[podKey]()
	for i := range e.Events {
		if ev := &e.Events[i]; ev.Reason == "Pulled" && strings.Contains(ev.Message, "already present on machine") {
			pods.Insert(podKey{ev.InvolvedObject.Namespace, ev.InvolvedObject.Name})
		}
	}
	return pods
}

// imagesServed returns the images that containers of the pod got, and that a node may pull.
func (e *exam) imagesServed(p *corev1.Pod) (images []core.Image) {
	add := func(containers []corev1.Container, statuses []corev1.ContainerStatus) {
		for i := range containers {
			c := &containers[i]
			served := slices.ContainsFunc(statuses, func(s corev1.ContainerStatus) bool { return s.Name == c.Name && s.ImageID != "" })
			if image := e.imageOf(c.Image).Image; served && image != "" && c.ImagePullPolicy != corev1.PullNever {
				images = lists.AppendNew(images, image)
			}
		}
	}
	add(p.Spec.InitContainers, p.Status.InitContainerStatuses)
	add(p.Spec.Containers, p.Status.ContainerStatuses)
	return images
}
