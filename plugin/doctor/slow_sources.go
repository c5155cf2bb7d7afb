package doctor

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// contrast has the pulls of one image while many nodes pulled from its registry, and while few did.
type contrast struct{ busy, quiet []timedPull }

func overlapOf(p timedPull) int { return int(math.Round(p.overlap)) }

// contrastOf splits pulls by their overlap. With 12 nodes at the peak, busy is 7 nodes or more and quiet is 4 or fewer.
func contrastOf(pulls []timedPull) contrast {
	// The peak is what several pulls met: one pull during the larger rollout of another image must not set it.
	overlaps := slices.Sorted(slices.Values(lists.Map(pulls, overlapOf)))
	peak := overlaps[max(len(overlaps)-manyNodes, 0)]
	return contrast{
		busy:  lists.Filter(pulls, func(p timedPull) bool { return overlapOf(p) >= max(peak/2+1, manyNodes) }),
		quiet: lists.Filter(pulls, func(p timedPull) bool { return overlapOf(p) <= peak/slowFactor }),
	}
}

// witnesses returns the pulls that were fast while the other nodes were slow. They show that the registry kept up.
func (c contrast) witnesses() []timedPull {
	usual := median(c.busy, timedPull.took)
	start := c.busy[len(c.busy)/2].began
	return lists.Filter(c.busy, func(p timedPull) bool {
		if slowFactor*p.took() > usual || p.began.Before(start.Add(-sameStart)) {
			return false
		}
		if len(c.quiet) > 0 && 2*p.took() < median(c.quiet, timedPull.took) {
			return false // its node had most of the layers
		}
		// A saturated registry may serve pulls in turn, after 20, 40, 60 and 80 s. Then the first is fast too.
		inTurn := slices.ContainsFunc(c.busy, func(q timedPull) bool { return 2*q.took() > 3*p.took() && q.took() < slowFactor*p.took() })
		return !inTurn || p.began.After(start.Add(sameStart))
	})
}

// witnessFor returns a witness of any image from the same registry that ran during the typical busy pull.
func (c contrast) witnessFor(witnesses []timedPull) (timedPull, bool) {
	typical := c.busy[len(c.busy)/2]
	during := lists.Filter(witnesses, func(w timedPull) bool {
		return w.host == typical.host && w.began.Before(typical.ended) && w.ended.After(typical.began)
	})
	if len(during) == 0 {
		return timedPull{}, false
	}
	sameImage := slices.IndexFunc(during, func(w timedPull) bool { return w.image == typical.image })
	return during[max(sameImage, 0)], true
}

// lagsBehind returns the busy pulls that were slow although the registry served a witness quickly.
func (c contrast) lagsBehind(witness timedPull) []lag {
	peers := c.quiet
	if witness.image == c.busy[0].image {
		peers = []timedPull{witness}
	}
	var lags []lag
	for _, p := range c.busy {
		if l, slow := lagOf(p, peers); slow {
			l.witness = &witness
			lags = append(lags, l)
		}
	}
	return lags
}

// checkSlowSources reports the registries from which an image took much longer while many nodes pulled. It notes the
// slow pulls for which another node's fast pull clears the registry.
func (e checks) checkSlowSources() {
	groups := e.downloads()
	contrasts := lists.Filter(lists.Map(groups, contrastOf), func(c contrast) bool { return len(c.busy) >= manyNodes })
	witnesses := slices.Concat(lists.Map(contrasts, contrast.witnesses)...)
	var slow []timedPull
	worst := map[string]contrast{}
	for _, c := range contrasts {
		ours := pullsInScope(c.busy)
		took := median(c.busy, timedPull.took)
		witness, cleared := c.witnessFor(witnesses)
		switch host := c.busy[0].host; {
		case len(ours) == 0 || min(took, median(ours, timedPull.took)) < slowFrom:
		case cleared:
			e.outrun = append(e.outrun, c.lagsBehind(witness)...)
		case len(c.quiet) == 0:
			e.uncompared = cmp.Or(e.uncompared, fmt.Sprintf("%d concurrent pulls of one image took %s, but no node pulled that image at a quiet time, so there is nothing to compare with", len(c.busy), rounded(took)))
		case median(c.busy, timedPull.tookAlone) >= slowFactor*median(c.quiet, timedPull.took):
			slow = append(slow, ours...)
			if known, ok := worst[host]; !ok || took > median(known.busy, timedPull.took) {
				worst[host] = c
			}
		case took >= slowFactor*median(c.quiet, timedPull.took):
			e.uncompared = cmp.Or(e.uncompared, "the slow nodes each pulled several images at once, which explains their times without a slow registry")
		}
	}
	for _, pulls := range groupPulls(slow, func(p timedPull) string { return p.host }) {
		f := worst[pulls[0].host].finding()
		f.Facts = append(f.Facts, largestImages(groups, func(p timedPull) bool { return p.host == f.Registry })...)
		if slices.ContainsFunc(pulls, func(p timedPull) bool { return mayBeHeld(p.owner) }) {
			f.Fix += ", or set waves.size in the PacePolicy so that fewer nodes pull at once"
		}
		e.slowSources.Insert(f.Registry)
		e.addSlow(f, pulls)
	}
	if len(slow) > 0 {
		e.uncompared = "" // the check has an answer
	}
}

func (c contrast) finding() view.Finding {
	figures := func(pulls []timedPull) string {
		return fmt.Sprintf("%s with %s pulling (median of %s)",
			rounded(median(pulls, timedPull.took)), prose.Plural(median(pulls, overlapOf), "node"), prose.Plural(len(pulls), "pull"))
	}
	first := c.busy[0]
	f := view.Finding{
		Registry: first.host,
		Text:     "pulls from " + first.host + " slow down when many nodes pull at once",
		Facts: []view.Fact{
			pullFact("image", "%s", imageAndSize(first)),
			pullFact("under load", "%s", figures(c.busy)),
			pullFact("otherwise", "%s", figures(c.quiet)),
		},
		Fix: "shrink the largest images or add a cache near the nodes",
	}
	cause := "the registry, its cache or the network link is saturated"
	if !c.quiet[0].began.Before(first.began) {
		cause = "a saturated registry or network link, or a cold cache, because the fast pulls came after the slow ones"
	}
	f.Facts = append(f.Facts, pullFact("likely cause", "%s", cause))
	return f
}
