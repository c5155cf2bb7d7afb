package doctor

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/pulled"
)

// findRunningPulls returns the pulls that began and have neither ended nor failed, the oldest first. It includes those of other pods
// on the nodes in scope, because a pull may wait behind them.
func (e *exam) findRunningPulls() []timedPull {
	if !e.wasRead(Pulled) || e.Cut[Pulled] != "" || len(e.pullingPods) == 0 { // the end of a pull may be among the Events that were not read
		return nil
	}
	pods := map[types.UID]*corev1.Pod{}
	for _, p := range e.pullingPods {
		pods[p.UID] = p
	}
	for i := range e.Pods {
		if p := &e.Pods[i]; e.nodeInScope(p.Spec.NodeName) && !e.podInScope(p) && !finished(p) && !inspect.Started(p) {
			pods[p.UID] = p
		}
	}
	// A pull that failed has its own finding, and its time is mostly back-off.
	over := sets.New[pullKey]()
	for _, f := range e.allFailures {
		if f.named != nil {
			over.Insert(pullKey{f.named.UID, f.image})
		}
	}
	sizes := e.listedSizes()
	arrived := sets.New[imageOnNode]()
	for _, p := range e.timedPulls() {
		sizes[p.image] = cmp.Or(p.bytes, sizes[p.image])
		arrived.Insert(p.imageOnNode())
	}
	var running []timedPull
	for i := range e.Events {
		ev := &e.Events[i]
		pod := pods[ev.InvolvedObject.UID]
		ref, announced := pulled.Started(ev)
		if pod == nil || !announced {
			continue
		}
		name := e.imageOf(ref)
		p := timedPull{affectedPod: e.affected(pod), named: pod, image: name.Image, host: name.Host, bytes: sizes[name.Image], ended: e.Now, inScope: e.podInScope(pod), running: true}
		p.began, _ = inspect.EventTimes(ev)
		p.onNewNode = e.wasNew(p.node, p.began)
		needed := slices.ContainsFunc(e.pullsOf(pod), func(pull inspect.Pull) bool { return pull.Image == p.image })
		onNode := arrived.Has(p.imageOnNode()) || e.holders(p.image).Has(p.node)
		if needed && !onNode && !over.Has(pullKey{pod.UID, p.image}) && !p.began.Before(pod.CreationTimestamp.Add(-maxClockSkew)) {
			running = append(running, p)
		}
	}
	slices.SortFunc(running, compareStarts)
	return running
}

// whyNoRunningPulls says why the pulls in progress cannot be timed, or returns "" if they can.
func (e *exam) whyNoRunningPulls() string {
	if cut := cmp.Or(e.Cut[Pulled], e.Cut[Pulling]); cut != "" && len(e.pullingPods) > 0 {
		return "cannot time the pulls in progress, because doctor read " + cut + " Events of pulls"
	}
	return ""
}

// listedSizes returns the sizes of the images that nodes list, in bytes.
func (e *exam) listedSizes() map[core.Image]int64 {
	sizes := map[core.Image]int64{}
	for image, listings := range e.listings() {
		sizes[image] = listings[0].bytes
	}
	return sizes
}
