package doctor

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// checkQueues reports pulls that wait, or waited, for other images on their node.
func (e checks) checkQueues() {
	e.checkBlockedQueues()
	e.checkPastQueues()
}

// markQueued notes what running pulls wait for. A kubelet reports Pulling before it queues a pull, so no Event tells a pull that waits
// from one that hangs. But it works in order, and by default on one image at a time: if no later pull has ended, the oldest blocks it.
func (e *exam) markQueued(running []timedPull) []timedPull {
	lastEnded := map[string]time.Time{} // by node, when the newest pull that has ended was asked for
	for _, p := range e.timedPulls() {
		lastEnded[p.node] = quota.Later(lastEnded[p.node], p.began.Add(-p.queued))
	}
	for _, f := range e.allFailures {
		if !f.neverPulls() && !f.ofSandbox() && f.reason != "InvalidImageName" { // those are not queued
			lastEnded[f.node] = quota.Later(lastEnded[f.node], f.to)
		}
	}
	var marked []timedPull
	for _, onNode := range groupPulls(running, nodeOfPull) {
		oldest := onNode[0]
		atOnce := e.pullsAtOnce(oldest.node)
		blocks := !lastEnded[oldest.node].After(oldest.began.Add(sameStart))
		active := sets.New[core.Image]() // other pods of these images would start no sooner without a queue
		for _, p := range onNode {
			if active.Len() < atOnce {
				active.Insert(p.image)
			}
			if blocks && !active.Has(p.image) {
				p.behind = &oldest
			}
			marked = append(marked, p)
		}
	}
	return marked
}

// pullsAtOnce returns how many images a kubelet pulls at a time. One that was not asked is taken to be like the others of its pool.
func (e *exam) pullsAtOnce(node string) int {
	k, asked := e.Kubelets[node]
	for _, sample := range slices.Sorted(maps.Keys(e.Kubelets)) {
		if a, b := e.nodes[node], e.nodes[sample]; !asked && a != nil && b != nil && cluster.PoolOfNode(a) == cluster.PoolOfNode(b) {
			k, asked = e.Kubelets[sample], true
		}
	}
	if ptr.Deref(k.SerializeImagePulls, true) {
		return 1
	}
	return int(ptr.Deref(k.MaxParallelImagePulls, math.MaxInt32))
}

// checkBlockedQueues reports the pulls that wait behind a long one now.
func (e checks) checkBlockedQueues() {
	waiting := lists.Filter(pullsInScope(e.runningPulls()), func(p timedPull) bool { return p.behind != nil && p.behind.isLong() && p.took() >= slowFrom })
	if len(waiting) == 0 {
		return
	}
	worst := longestOf(waiting)
	oldest := *worst.behind
	images := lists.Map(groupPulls(waiting, imageOfPull), func(pulls []timedPull) string { return string(pulls[0].image) })
	f := view.Finding{
		Text: fmt.Sprintf("%s %s probably waiting in the kubelet's queue behind another image", prose.Plural(len(waiting), "pull"), prose.ByCount(len(waiting), "is", "are")),
		Facts: []view.Fact{
			pullFact("where", "on %s", firstThree(nodesOfPulls(waiting))),
			pullFact("behind", "%s, which has not finished after %s. No later pull on %s has ended since it began", imageAndSize(oldest), rounded(oldest.took()), oldest.node),
			pullFact("waiting", "%s", firstThree(images)),
			pullFact("longest wait", "%s on %s", rounded(worst.took()), worst.node),
		},
		Fix: "if the oldest pull hangs, restart the container runtime on " + oldest.node + " to end it. So that one pull cannot block the others, " + e.shortenQueue(worst.node),
	}
	if worst.began.Equal(oldest.began) {
		f.Facts = append(f.Facts, pullFact("order", "several pulls began in the same second, so another of them may be the first"))
	}
	e.addSlow(f, waiting)
}

// checkPastQueues reports pulls that spent most of their time waiting.
func (e checks) checkPastQueues() {
	pulls := e.timedPulls()
	sameImage := loadsBy(pulls, timedPull.imageOnNode, nodeOfPull)
	stuck := lists.Filter(pullsInScope(pulls), func(p timedPull) bool {
		// Pods that wait for the pull of their own image would start no sooner with parallel pulls.
		own := sameImage[p.imageOnNode()].between(p.began.Add(-p.queued), p.began)
		return p.queued.Seconds()-own >= max(slowFrom, p.took()).Seconds()
	})
	if len(stuck) == 0 {
		return
	}
	worst := slices.MaxFunc(stuck, func(a, b timedPull) int { return cmp.Compare(a.queued, b.queued) })
	typical := median(stuck, func(p timedPull) time.Duration { return p.queued })
	f := view.Finding{
		Text: fmt.Sprintf("%s waited in the kubelet's queue behind other images", prose.Plural(len(stuck), "pull")),
		Facts: []view.Fact{
			pullFact("where", "on %s", firstThree(nodesOfPulls(stuck))),
			pullFact("median", "%s in the queue, for a pull that then took %s", rounded(typical), rounded(median(stuck, timedPull.took))),
			pullFact("longest wait", "%s on %s", rounded(worst.queued), worst.node),
		},
		Fix: e.shortenQueue(worst.node),
	}
	ahead := lists.Filter(pulls, func(p timedPull) bool {
		return p.node == worst.node && p.image != worst.image && p.began.Before(worst.began) && p.ended.After(worst.began.Add(-worst.queued))
	})
	if len(ahead) > 0 {
		longest := slices.MaxFunc(ahead, func(a, b timedPull) int { return cmp.Compare(a.took(), b.took()) })
		f.Facts = append(f.Facts, pullFact("behind", "%s, which took %s", imageAndSize(longest), rounded(longest.took())))
	}
	e.addSlow(f, stuck)
}

// shortenQueue returns the fix for the queue of a node, and notes the setting that the fix must exceed.
func (e checks) shortenQueue(node string) string {
	advice := "let kubelets pull in parallel by setting serializeImagePulls to false and raising maxParallelImagePulls"
	if atOnce := e.pullsAtOnce(node); atOnce > 1 && atOnce < math.MaxInt32 {
		e.parallelPulls = max(e.parallelPulls, atOnce)
		advice = fmt.Sprintf("raise the kubelet's maxParallelImagePulls, which is %d on that node", atOnce)
	}
	return e.kubeletAdvice([]string{node}, advice, "pre-pull or shrink the largest images, or ask the provider whether the node pool can pull more images in parallel")
}

// parallelPullSettings returns the kubelet configuration that shortens queues.
func (e remedies) parallelPullSettings() []string {
	return []string{
		"# Parallel pulls put more load on the registry and on the node's disk.",
		"serializeImagePulls: false",
		fmt.Sprint("maxParallelImagePulls: ", max(5, 2*e.parallelPulls)),
	}
}
