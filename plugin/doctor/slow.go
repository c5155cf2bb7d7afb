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

// checkSlowPulls says why successful pulls were slow. A long pull alone is no finding, because the image may be large
// or a cache cold: it takes a wait that the kubelet reports, or a faster pull of the same image.
func (e checks) checkSlowPulls() {
	pulls := e.timedPulls()
	groups := comparableDownloads(pulls)
	e.checkSlowSources(groups)
	e.checkSlowNodes(groups)
	e.checkQueues(pulls)
}

// contrast has the pulls of one image while many nodes pulled from its registry, and while few did.
type contrast struct{ busy, quiet []timedPull }

func overlapOf(p timedPull) int { return int(math.Round(p.overlap)) }

// contrastOf splits pulls by their overlap. With 12 nodes at the peak, busy is 7 nodes or more and quiet is 4 or fewer.
func contrastOf(pulls []timedPull) contrast {
	// The peak is what several pulls met: one pull during the larger rollout of another image must not set it.
	overlaps := slices.Sorted(slices.Values(view.Each(pulls, overlapOf)))
	peak := overlaps[max(len(overlaps)-manyNodes, 0)]
	return contrast{
		busy:  view.Where(pulls, func(p timedPull) bool { return overlapOf(p) >= max(peak/2+1, manyNodes) }),
		quiet: view.Where(pulls, func(p timedPull) bool { return overlapOf(p) <= peak/slowFactor }),
	}
}

// checkSlowSources reports the registries from which an image took much longer while many nodes pulled.
func (e checks) checkSlowSources(groups [][]timedPull) {
	var slow []timedPull
	worst := map[string]contrast{}
	for _, group := range groups {
		c := contrastOf(group)
		ours := pullsInScope(c.busy)
		if len(c.busy) < manyNodes || len(ours) == 0 {
			continue
		}
		took := median(c.busy, timedPull.took)
		switch host := group[0].host; {
		case min(took, median(ours, timedPull.took)) < slowFrom:
		case len(c.quiet) == 0:
			e.uncompared = cmp.Or(e.uncompared, fmt.Sprintf("%d concurrent pulls of one image took %s, but no node pulled that image at a quiet time, so there is nothing to compare with", len(c.busy), rounded(took)))
		case took >= slowFactor*median(c.quiet, timedPull.took):
			slow = append(slow, ours...)
			if known, ok := worst[host]; !ok || took > median(known.busy, timedPull.took) {
				worst[host] = c
			}
		}
	}
	for _, pulls := range groupPulls(slow, func(p timedPull) string { return p.host }) {
		e.addSlow(worst[pulls[0].host].finding(), pulls)
	}
	if len(slow) > 0 {
		e.uncompared = "" // the check has an answer
	}
}

func (c contrast) finding() view.Finding {
	figures := func(pulls []timedPull) string {
		return fmt.Sprintf("%s with %s pulling (median of %s)",
			rounded(median(pulls, timedPull.took)), view.Noun(median(pulls, overlapOf), "node"), view.Noun(len(pulls), "pull"))
	}
	first := c.busy[0]
	f := view.Finding{
		Check: CheckSlowSource, Registry: first.host,
		Text: "pulls from " + first.host + " slow down when many nodes pull at once",
		Facts: []view.Fact{
			pullFact("image", "%s", imageAndSize(first)),
			pullFact("under load", "%s", figures(c.busy)),
			pullFact("otherwise", "%s", figures(c.quiet)),
		},
		Fix: "add a cache near the nodes, or set waves.size in the PacePolicy so that fewer nodes pull at once",
	}
	cause := "the registry, its cache or the network link is saturated"
	if !c.quiet[0].began.Before(first.began) {
		cause = "a saturated registry or network link, or a cold cache, because the fast pulls came after the slow ones"
	}
	f.Facts = append(f.Facts, pullFact("likely cause", "%s", cause))
	return f
}

// lag is a pull that took much longer than its peers, the pulls of the same image on other nodes.
type lag struct {
	timedPull
	peers int
	usual time.Duration
}

// peersOf returns the pulls that had no advantage over group[i]: they began no later, so no cache was warmer for them,
// and the registry was about as busy.
func peersOf(group []timedPull, i int) []timedPull {
	p := group[i]
	end, _ := slices.BinarySearchFunc(group, p.began.Add(sameStart), func(q timedPull, t time.Time) int { return q.began.Compare(t) })
	return view.Where(group[max(end-maxPeers, 0):end], func(q timedPull) bool {
		return q.node != p.node && 2*overlapOf(q) >= overlapOf(p)
	})
}

// checkSlowNodes reports the nodes on which most pulls took much longer than on other nodes.
func (e checks) checkSlowNodes(groups [][]timedPull) {
	lags := map[string][]lag{}
	compared := map[string]int{}
	for _, group := range groups {
		for i, p := range group {
			peers := peersOf(group, i)
			if len(peers) < 2 { // of two nodes that differ, either may be the odd one
				continue
			}
			compared[p.node]++
			if usual := median(peers, timedPull.took); p.took() >= max(slowFrom, slowFactor*usual) {
				lags[p.node] = append(lags[p.node], lag{p, len(peers), usual})
			}
		}
	}
	var ours []lag
	for _, node := range sets.List(sets.KeySet(lags)) {
		found := lags[node]
		// For a single image, the node may just have lacked layers that the others had.
		convincing := len(found) > 1 || found[0].bytes > 0 && found[0].rate() < poorRate
		if convincing && 2*len(found) > compared[node] {
			ours = append(ours, view.Where(found, func(l lag) bool { return l.inScope })...)
		}
	}
	if len(ours) == 0 {
		return
	}
	pulls := view.Each(ours, func(l lag) timedPull { return l.timedPull })
	worst := slices.MaxFunc(ours, func(a, b lag) int { return cmp.Compare(a.took(), b.took()) })
	nodes := nodesOfPulls(pulls)
	f := view.Finding{
		Check: CheckSlowNode,
		Text:  fmt.Sprintf("pulls take much longer on %s than on the others", view.Noun(len(nodes), "node")),
		Facts: []view.Fact{
			pullFact("where", "on %s", firstThree(nodes)),
			pullFact("image", "%s", imageAndSize(worst.timedPull)),
			pullFact("slowest pull", "%s on %s", rounded(worst.took()), worst.node),
			pullFact("elsewhere", "%s (median of %s)", rounded(worst.usual), view.Noun(worst.peers, "node")),
		},
		Fix: "cordon the slow " + view.ByCount(len(nodes), "node, then check its", "nodes, then check their") + " disk, CPU and network",
	}
	e.addSlow(f, pulls)
}

// checkQueues reports pulls that spent most of their time waiting for other images on their node.
func (e checks) checkQueues(pulls []timedPull) {
	sameImage := loadsBy(pulls, timedPull.imageOnNode)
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
		Check: CheckSlowQueue,
		Text:  fmt.Sprintf("%s waited in the kubelet's queue behind other images", view.Noun(len(stuck), "pull")),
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
		"# Set these fields in the KubeletConfiguration of the affected nodes, then restart their kubelets.",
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
	}
	f.Severity = warn
	f.Now = e.Now.Sub(f.To) < slowIsOverAfter
	e.addFinding(f)
}

func pullsInScope(pulls []timedPull) []timedPull {
	return view.Where(pulls, func(p timedPull) bool { return p.inScope })
}

func nodesOfPulls(pulls []timedPull) []string {
	return sets.List(sets.New(view.Each(pulls, func(p timedPull) string { return p.node })...))
}

func pullFact(name, format string, args ...any) view.Fact {
	return view.Fact{Name: name, Text: fmt.Sprintf(format, args...), Source: string(Events)}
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
