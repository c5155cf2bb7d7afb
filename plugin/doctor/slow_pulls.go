package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

const (
	// longFrom is the shortest pull that is worth a finding without a faster one to compare with.
	longFrom = 2 * time.Minute
	// tooLongFrom is the time from which a pull is worth a finding however large its image is.
	tooLongFrom = 5 * time.Minute
	// fairRate is in bytes per second. The image's size alone explains the time of a pull that is at least as fast.
	fairRate = 20e6
	// prePullPrefix begins the names of the pods of a PrePull, which is the remedy for a long pull. Those pods are soon
	// deleted, and their Events name no owner.
	prePullPrefix = "pre-pull-"
)

// isLong judges a pull by itself. Example: 3 minutes are long for 500 MB (3 MB/s), but not for 9 GB (50 MB/s).
func (p timedPull) isLong() bool {
	if p.running && p.bytes == 0 { // the image may be of any size
		return p.took() >= tooLongFrom
	}
	return p.took() >= tooLongFrom || p.took() >= longFrom && p.rate() < fairRate
}

// filledCache reports whether a pull only paid once for a cache, from which several other nodes then pulled quickly.
func filledCache(p timedPull, sameImage []timedPull) bool {
	if p.running || p.onNewNode || p.took() >= tooLongFrom || len(sameImage) <= manyNodes || sameImage[0].node != p.node {
		return false
	}
	return !slices.ContainsFunc(sameImage[1:], func(q timedPull) bool { return q.began.Before(p.ended) || q.took() >= slowFrom })
}

// checkLongPulls reports, for each registry, the long pulls whose cause no comparison has found.
func (e checks) checkLongPulls() {
	downloads := groupsByImage(e.downloads())
	long := lists.Filter(pullsInScope(slices.Concat(e.timedPulls(), e.runningPulls())), func(p timedPull) bool {
		awaited := !strings.HasPrefix(p.pod, prePullPrefix)
		slow := p.isLong() || e.slowPaths.Has(p.imageOnNode()) && p.took() >= slowFrom
		return slow && p.behind == nil && awaited && !e.explained.Has(p.imageOnNode()) && !filledCache(p, downloads[p.image])
	})
	for _, ofRegistry := range groupPulls(long, func(p timedPull) string { return p.host }) {
		worst := longestOf(ofRegistry)
		ofImage := lists.Filter(ofRegistry, func(p timedPull) bool { return p.image == worst.image })
		faster := lists.Filter(downloads[worst.image], func(p timedPull) bool { return slowFactor*p.took() <= worst.took() })
		cause := e.causeOfLongPulls(ofImage, faster)
		f := view.Finding{Registry: worst.host, Text: describeLongPulls(ofImage), Fix: cause.fix}
		f.Facts = append(longPullFacts(ofRegistry, faster), pullFact("likely cause", "%s", cause.text))
		switch {
		case !cause.ofSource:
		case endpointOf(worst.host).isLocal(): // no cache can be nearer
			f.Fix = "check the registry or proxy that serves " + worst.host + " on " + worst.node + ", and what it fetches images from"
		default:
			e.slowSources.Insert(worst.host)
		}
		e.addSlow(f, ofRegistry)
	}
}

func longestOf(pulls []timedPull) timedPull {
	return slices.MaxFunc(pulls, func(a, b timedPull) int { return cmp.Compare(a.took(), b.took()) })
}

func onNewNodesOnly(pulls []timedPull) bool {
	return !slices.ContainsFunc(pulls, func(p timedPull) bool { return !p.onNewNode })
}

// describeLongPulls says in one sentence how long the pulls of one image took, and where.
func describeLongPulls(pulls []timedPull) string {
	worst := longestOf(pulls)
	verb := "took"
	if worst.running {
		verb = "has not finished after"
		pulls = lists.Filter(pulls, func(p timedPull) bool { return p.running })
	}
	if slices.ContainsFunc(pulls, func(p timedPull) bool { return rounded(p.took()) < rounded(worst.took()) }) {
		verb += " up to"
	}
	noun := "node"
	if onNewNodesOnly(pulls) {
		noun = "new node"
	}
	return fmt.Sprintf("pulling %s %s %s on %s", worst.image, verb, rounded(worst.took()), prose.Plural(len(nodesOfPulls(pulls)), noun))
}

func longPullFacts(pulls, faster []timedPull) []view.Fact {
	worst := longestOf(pulls)
	slowest := fmt.Sprintf("%s on %s", rounded(worst.took()), worst.node)
	if worst.running {
		slowest += " so far, including any time in the kubelet's queue"
	} else if worst.bytes > 0 {
		slowest += fmt.Sprintf(", at %.1f MB/s", worst.rate()/1e6)
	}
	facts := []view.Fact{
		pullFact("where", "on %s", prose.Few(nodesOfPulls(pulls), 10)),
		pullFact("image", "%s", imageAndSize(worst)),
		pullFact("slowest pull", "%s", slowest),
	}
	if len(faster) > 0 {
		facts = append(facts, pullFact("elsewhere", "%s on %s", rounded(median(faster, timedPull.took)), firstThree(nodesOfPulls(faster))))
	}
	others := lists.Map(groupPulls(lists.Filter(pulls, func(p timedPull) bool { return p.image != worst.image }), imageOfPull), longestOf)
	slices.SortStableFunc(others, func(a, b timedPull) int { return cmp.Compare(b.took(), a.took()) })
	names := lists.Map(others, func(p timedPull) string { return fmt.Sprintf("%s (%s)", p.image, rounded(p.took())) })
	return append(facts, optionalFact("also slow", firstThree(names), Events)...)
}

// longCause is the likeliest reason for long pulls, and what would shorten them.
type longCause struct {
	text, fix string
	ofSource  bool // a mirror near the nodes may help
}

// causeOfLongPulls judges the long pulls of one image. faster are the pulls of that image that took far less time.
func (e *exam) causeOfLongPulls(pulls, faster []timedPull) longCause {
	worst := longestOf(pulls)
	nodes := sets.New(nodesOfPulls(pulls)...)
	ahead := "pre-pull it with `kubectl pace prepull`"
	if onNewNodesOnly(pulls) { // a pre-pull on a new node begins no sooner than the pod's own pull
		ahead = "put it into the nodes' disk image"
	}
	var quick *timedPull
	for _, p := range pulls {
		quick = cmp.Or(quick, e.quickBeside(p))
	}
	switch {
	case !worst.running && worst.rate() >= fairRate:
		return longCause{text: "the size of the image, because the download rate is ordinary", fix: "shrink the image, or " + ahead}
	case !worst.running && parallelOf(worst) > 1 && worst.rate()*worst.parallel >= fairRate:
		return longCause{
			text: fmt.Sprintf("%d pulls at once shared the node's disk and link", parallelOf(worst)),
			fix:  "use faster disks, shrink the image, or " + ahead,
		}
	case quick != nil:
		return longCause{
			text:     fmt.Sprintf("the registry %s or the path to it, because %s pulled %s from another registry in %s", worst.host, quick.node, imageAndSize(*quick), rounded(quick.took())),
			fix:      "check the status and the bandwidth limits of " + worst.host + ", and any proxy, firewall or private endpoint on the way there. Or add a cache near the nodes",
			ofSource: true,
		}
	case nodes.Len() >= manyNodes:
		return longCause{
			text:     "the registry, a network link that the nodes share (such as a NAT gateway), or the nodes' disks",
			fix:      "add a cache near the nodes, shrink the image, or " + ahead + ". If the nodes' disks are at their throughput limit, use faster disks",
			ofSource: true,
		}
	case len(faster) > 0:
		return longCause{
			text: "the slow node lacked layers that the others had, or its disk or network is slow",
			fix:  "check the disk throughput and network of " + worst.node + ". If they are fine, shrink the image, or " + ahead,
		}
	}
	return longCause{
		text:     "the registry, the network or the node's disk; no faster pull of this image tells them apart",
		fix:      "check the disk throughput and network of " + worst.node + ". If they are fine, add a cache near the nodes, shrink the image, or " + ahead,
		ofSource: true,
	}
}
