package doctor

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/plugin/view"
)

// The checks of slow pulls blame the registry or a node only if a faster pull of the same image shows that. Other pulls need to be
// much longer for a finding.
const (
	// slowFrom is the shortest pull or wait that is worth a finding.
	slowFrom = 30 * time.Second
	// slowFactor is how many times longer than comparable pulls a slow pull takes.
	slowFactor = 3
	// slowIsOverAfter is how long after the last slow pull a finding counts as over.
	slowIsOverAfter = 10 * time.Minute
	// manyNodes is the smallest number of nodes whose simultaneous pulls can be called congestion.
	manyNodes = 3
	// maxPeers bounds the pulls that one pull is compared with, because thousands of nodes may pull one image.
	maxPeers = 50
	// sameStart is how much later than another a pull may begin and still find a cache equally cold.
	sameStart = 5 * time.Second
	// poorRate is in bytes per second. Missing layers do not explain a pull that is slower, even for the whole image.
	poorRate = 3e6
)

// checkQueues reports pulls that spent most of their time waiting for other images on their node.
func (e checks) checkQueues() {
	pulls := e.timedPulls()
	sameImage := loadsBy(pulls, timedPull.imageOnNode, nodeOfPull)
	stuck := view.Where(pullsInScope(pulls), func(p timedPull) bool {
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
		Text: fmt.Sprintf("%s waited in the kubelet's queue behind other images", view.Noun(len(stuck), "pull")),
		Facts: []view.Fact{
			pullFact("where", "on %s", firstThree(nodesOfPulls(stuck))),
			pullFact("median", "%s in the queue, for a pull that then took %s", rounded(typical), rounded(median(stuck, timedPull.took))),
			pullFact("longest wait", "%s on %s", rounded(worst.queued), worst.node),
		},
		Fix: "let kubelets pull in parallel by setting serializeImagePulls to false and raising maxParallelImagePulls",
	}
	ahead := view.Where(pulls, func(p timedPull) bool {
		return p.node == worst.node && p.image != worst.image && p.began.Before(worst.began) && p.ended.After(worst.began.Add(-worst.queued))
	})
	if len(ahead) > 0 {
		longest := slices.MaxFunc(ahead, func(a, b timedPull) int { return cmp.Compare(a.took(), b.took()) })
		f.Facts = append(f.Facts, pullFact("behind", "%s, which took %s", imageAndSize(longest), rounded(longest.took())))
	}
	if k := e.Kubelets[worst.node]; !ptr.Deref(k.SerializeImagePulls, true) && k.MaxParallelImagePulls != nil {
		f.Fix = fmt.Sprintf("raise the kubelet's maxParallelImagePulls, which is %d on that node", *k.MaxParallelImagePulls)
		e.parallelPulls = int(*k.MaxParallelImagePulls)
	}
	e.addSlow(f, stuck)
}

// parallelPullSettings returns the kubelet configuration that shortens queues.
func (e remedies) parallelPullSettings() []string {
	return []string{
		"# Parallel pulls put more load on the registry and on the node's disk.",
		"serializeImagePulls: false",
		fmt.Sprint("maxParallelImagePulls: ", max(5, 2*e.parallelPulls)),
	}
}

// addSlow adds a warning about some slow pulls.
func (e checks) addSlow(f view.Finding, pulls []timedPull) {
	countReach(&f, view.Each(pulls, func(p timedPull) affectedPod { return p.affectedPod }))
	for _, p := range pulls {
		f.From = quota.Earlier(f.From, p.began.Add(-p.queued))
		f.To = quota.Later(f.To, p.ended)
		e.explained.Insert(p.imageOnNode())
	}
	f.Severity = warn
	f.Now = e.Now.Sub(f.To) < slowIsOverAfter
	e.addFinding(f)
}

func pullsInScope(pulls []timedPull) []timedPull {
	return view.Where(pulls, func(p timedPull) bool { return p.inScope })
}

func nodesOfPulls(pulls []timedPull) []string {
	return sets.List(sets.New(view.Each(pulls, nodeOfPull)...))
}

func pullFact(name, format string, args ...any) view.Fact {
	return view.Fact{Name: name, Text: fmt.Sprintf(format, args...), Source: string(Events)}
}

// largestImages names the largest images among the downloads that shared a link.
func largestImages(groups [][]timedPull, onLink func(timedPull) bool) []view.Fact {
	sized := view.Where(slices.Concat(groups...), func(p timedPull) bool { return p.bytes > 0 && onLink(p) })
	images := groupPulls(sized, imageOfPull)
	slices.SortStableFunc(images, func(a, b []timedPull) int { return cmp.Compare(b[0].bytes, a[0].bytes) })
	names := view.Each(images, func(pulls []timedPull) string { return imageAndSize(pulls[0]) + " on " + view.Noun(len(pulls), "node") })
	return optionalFact("largest images", firstThree(names), Events)
}

func imageAndSize(p timedPull) string {
	if p.bytes == 0 {
		return string(p.image)
	}
	return fmt.Sprintf("%s (%.0f MB)", p.image, math.Ceil(float64(p.bytes)/1e6))
}

// rounded keeps tenths of a second only where they matter.
func rounded(d time.Duration) time.Duration {
	if d < 10*time.Second {
		return d.Round(100 * time.Millisecond)
	}
	return d.Round(time.Second)
}
