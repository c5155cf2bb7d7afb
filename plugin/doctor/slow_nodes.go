package doctor

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// lag is a pull that took much longer than its peers, the pulls of the same image on other nodes.
type lag struct {
	timedPull
	peers   int
	usual   time.Duration
	witness *timedPull // a fast pull from the same registry at the same time; nil if there was none
}

// lagOf compares a pull with its peers.
func lagOf(p timedPull, peers []timedPull) (l lag, slow bool) {
	if len(peers) == 0 {
		return lag{}, false
	}
	l = lag{timedPull: p, peers: len(peers), usual: median(peers, timedPull.took)}
	return l, p.took() >= max(slowFrom, slowFactor*l.usual)
}

func parallelOf(p timedPull) int { return int(math.Round(p.parallel)) }

// crowded reports whether the other pulls on its node explain a lag. Example: an image takes 25 s elsewhere, and 90 s
// on a node that pulls three at once, which is 30 s for each.
func (l lag) crowded() bool {
	return parallelOf(l.timedPull) > 1 && l.tookAlone() < slowFactor*l.usual
}

// peersOf returns the pulls that had no advantage over group[i]: they began no later, so no cache was warmer for them,
// and the registry was about as busy.
func peersOf(group []timedPull, i int) []timedPull {
	p := group[i]
	end, _ := slices.BinarySearchFunc(group, p.began.Add(sameStart), func(q timedPull, t time.Time) int { return q.began.Compare(t) })
	return lists.Filter(group[max(end-maxPeers, 0):end], func(q timedPull) bool {
		return q.node != p.node && 2*overlapOf(q) >= overlapOf(p)
	})
}

// lagsOfSlowNodes returns the lags of the nodes on which most pulls took much longer than on other nodes.
func lagsOfSlowNodes(groups [][]timedPull) []lag {
	lags := map[string][]lag{}
	compared := map[string]int{}
	for _, group := range groups {
		for i, p := range group {
			peers := peersOf(group, i)
			if len(peers) < 2 { // of two nodes that differ, either may be the odd one
				continue
			}
			compared[p.node]++
			if l, slow := lagOf(p, peers); slow {
				lags[p.node] = append(lags[p.node], l)
			}
		}
	}
	var convincing []lag
	for _, node := range sets.List(sets.KeySet(lags)) {
		found := lags[node]
		// For a single image, the node may just have lacked layers that the others had.
		notLayers := len(found) > 1 || found[0].bytes > 0 && found[0].rate() < poorRate
		if notLayers && 2*len(found) > compared[node] {
			convincing = append(convincing, found...)
		}
	}
	return convincing
}

// lagsOfCrowdedNodes returns the pulls that were slow because they shared their node with others.
func lagsOfCrowdedNodes(groups [][]timedPull) []lag {
	var lags []lag
	for _, group := range groups {
		alone := lists.Filter(group, func(p timedPull) bool { return parallelOf(p) <= 1 })
		alone = alone[:min(len(alone), maxPeers)]
		for _, p := range group {
			if l, slow := lagOf(p, alone); slow && l.crowded() {
				lags = append(lags, l)
			}
		}
	}
	return lags
}

const (
	// sameCondition is how long before and after a pull its node's disk and link are taken to be as fast as during it. A kubelet that
	// pulls one image at a time cannot show that any closer.
	sameCondition = 10 * time.Minute
	// tellingSize is in bytes. A smaller image says little about a disk or a link.
	tellingSize = 50e6
)

// indexQuickDownloads returns, by node, the downloads that its disk and link did not hold up.
func (e *exam) indexQuickDownloads() map[string][]timedPull {
	byNode := map[string][]timedPull{}
	for _, p := range slices.Concat(e.downloads()...) {
		if p.bytes >= tellingSize && p.rate() >= slowFactor*poorRate {
			byNode[p.node] = append(byNode[p.node], p)
		}
	}
	return byNode
}

// quickBeside returns a download from another registry that clears the node of a slow pull, or nil. Example: a node takes 10 minutes
// for 600 MB from one registry, and meanwhile 8 s for 500 MB from another.
func (e *exam) quickBeside(slow timedPull) *timedPull {
	for _, p := range e.quickDownloads()[slow.node] {
		near := p.ended.After(slow.began.Add(-sameCondition)) && p.began.Before(slow.ended.Add(sameCondition))
		if near && p.host != slow.host && p.rate() >= slowFactor*slow.rate() {
			return &p
		}
	}
	return nil
}

// checkSlowNodes reports the nodes that are slow by themselves.
func (e checks) checkSlowNodes() {
	groups := e.downloads()
	var crowded, others []lag
	seen := sets.New[imageOnNode]()
	for _, l := range slices.Concat(e.outrun, lagsOfSlowNodes(groups), lagsOfCrowdedNodes(groups)) {
		switch {
		case !l.inScope || seen.Has(l.imageOnNode()):
		case l.crowded():
			crowded = append(crowded, l)
		case e.quickBeside(l.timedPull) != nil:
			e.slowPaths.Insert(l.imageOnNode())
		default:
			others = append(others, l)
		}
		seen.Insert(l.imageOnNode())
	}
	if len(others) > 0 {
		f, pulls := slowNodeFinding(others, groups)
		f.Fix = "cordon the slow " + prose.ByCount(len(nodesOfPulls(pulls)), "node, then check its", "nodes, then check their") + " disk, CPU and network"
		e.addSlow(f, pulls)
	}
	if len(crowded) > 0 {
		f, pulls := slowNodeFinding(crowded, groups)
		e.tooManyPulls = median(pulls, parallelOf)
		f.Text += fmt.Sprintf(", because %d pulls at once share a node's disk and link", e.tooManyPulls)
		f.Fix = e.kubeletAdvice(nodesOfPulls(pulls), "lower the kubelet's maxParallelImagePulls so that the first pods start sooner, or use faster disks",
			"start fewer pods on one node at once, or use faster disks")
		e.addSlow(f, pulls)
	}
}

func slowNodeFinding(lags []lag, groups [][]timedPull) (view.Finding, []timedPull) {
	pulls := lists.Map(lags, func(l lag) timedPull { return l.timedPull })
	worst := slices.MaxFunc(lags, func(a, b lag) int { return cmp.Compare(a.took(), b.took()) })
	nodes := nodesOfPulls(pulls)
	f := view.Finding{
		Text: fmt.Sprintf("pulls take much longer on %s than on the others", prose.Plural(len(nodes), "node")),
		Facts: []view.Fact{
			pullFact("where", "on %s", firstThree(nodes)),
			pullFact("image", "%s", imageAndSize(worst.timedPull)),
			pullFact("slowest pull", "%s on %s", rounded(worst.took()), worst.node),
			pullFact("elsewhere", "%s (median of %s)", rounded(worst.usual), prose.Plural(worst.peers, "node")),
		},
	}
	if w := worst.witness; w != nil {
		f.Facts = append(f.Facts, pullFact("meanwhile", "%s served %s in %s, so it kept up, and a cache would not help", w.host, w.node, rounded(w.took())))
	}
	slow := sets.New(nodes...)
	f.Facts = append(f.Facts, largestImages(groups, func(p timedPull) bool { return slow.Has(p.node) })...)
	return f, pulls
}
