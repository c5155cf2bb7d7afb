package doctor

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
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

// addSlow adds a warning about some slow pulls.
func (e checks) addSlow(f view.Finding, pulls []timedPull) {
	countReach(&f, lists.Map(pulls, func(p timedPull) affectedPod { return p.affectedPod }))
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
	return lists.Filter(pulls, func(p timedPull) bool { return p.inScope })
}

func nodesOfPulls(pulls []timedPull) []string {
	return sets.List(sets.New(lists.Map(pulls, nodeOfPull)...))
}

func pullFact(name, format string, args ...any) view.Fact {
	return view.Fact{Name: name, Text: fmt.Sprintf(format, args...), Source: string(Events)}
}

// largestImages names the largest images among the downloads that shared a link.
func largestImages(groups [][]timedPull, onLink func(timedPull) bool) []view.Fact {
	sized := lists.Filter(slices.Concat(groups...), func(p timedPull) bool { return p.bytes > 0 && onLink(p) })
	images := groupPulls(sized, imageOfPull)
	slices.SortStableFunc(images, func(a, b []timedPull) int { return cmp.Compare(b[0].bytes, a[0].bytes) })
	names := lists.Map(images, func(pulls []timedPull) string {
		return imageAndSize(pulls[0]) + " on " + prose.Plural(len(pulls), "node")
	})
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
