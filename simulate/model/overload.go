package model

import (
	"time"

	"github.com/pullpace/pace/simulate/scenario"
)

// This file has the registries that fail or slow down instead of answering 429. A pacer learns of them only as a real
// controller does: by the Cause of a failed pull, the status of a probe, and how long pulls take.

var verdicts = map[scenario.Status]verdict{
	scenario.Status429: throttled, scenario.Status500: answered500, scenario.Status502: answered502, scenario.Status503: answered503,
	scenario.Status504: answered504, scenario.StatusTimeout: unanswered, scenario.StatusReset: connectionReset,
}

// verdictOf returns the verdict for a status, or unset if the scenario has no status.
func verdictOf(s scenario.Status, unset verdict) verdict {
	if v, known := verdicts[s]; known {
		return v
	}
	return unset
}

// serverError returns the 5xx status of a verdict, or 0 if it names none.
func (v verdict) serverError() int {
	return [...]int{answered500: 500, answered502: 502, answered503: 503, answered504: 504, connectionReset: 0}[v]
}

// takes returns how long the sender of a request waits for a verdict, given how long an answer would take.
func (v verdict) takes(answer time.Duration) time.Duration {
	if v == unanswered {
		return dialTimeout
	}
	return answer
}

// failRequest records a request that fails without a 429.
func failRequest(w *World, address AddressID, v verdict) verdict {
	w.record(recBroken, int32(address), int64(v))
	return v
}

// failures decides which pulls from a registry fail at random.
//
// Luck belongs to an attempt, such as the second one of the fifth node that asks for an image. It does not depend on which node
// that is, on the time, or on other images. Two policies that need the same pulls therefore meet the same failures.
type failures struct {
	fraction float64
	verdict  verdict
	askers   map[*image]uint64      // how many nodes have asked
	dice     map[imageOnNode]uint64 // for the next attempt
}

// newFailures returns the failures of a registry, or nil if it has none.
func newFailures(s scenario.Failures) *failures {
	if s.Fraction <= 0 {
		return nil
	}
	return &failures{
		fraction: s.Fraction, verdict: verdictOf(scenario.Status(s.Status), answered503),
		askers: map[*image]uint64{}, dice: map[imageOnNode]uint64{},
	}
}

// strike draws whether the next attempt of a node at an image fails.
func (f *failures) strike(w *World, asker imageOnNode) bool {
	dice, asked := f.dice[asker]
	if !asked {
		dice = w.diceOf(rollFailure, uint64(asker.image.id)<<32|f.askers[asker.image])
		f.askers[asker.image]++
	}
	f.dice[asker] = dice + 1
	return float64(roll(dice, 0))/(1<<53) < f.fraction
}

// knee lowers the bandwidth of a registry's link while too many pulls download from it.
type knee struct {
	pulls       int     // that the whole bandwidth serves
	floor       float64 // bytes a second
	downloading int     // pulls
}

// countDownload notes that a pull begins (1) or ends (-1) a download on a link with a knee. A pull counts once, however
// many layers it downloads. The caller sets the link's timer afterwards.
//
// Example: 100 MB/s with a knee of 10 pulls are 50 MB/s for 20 pulls, so each gets 2.5 MB/s instead of 5.
func (k *link) countDownload(w *World, p *pull, change int32) {
	before := p.onKnee
	p.onKnee += change
	if before > 0 && p.onKnee > 0 {
		return
	}
	k.knee.downloading += int(change)
	bps := k.bps
	if k.knee.downloading > k.knee.pulls {
		bps = max(k.knee.floor, float64(bps*float64(k.knee.pulls))/float64(k.knee.downloading))
	}
	k.fluid.SetCapacity(w.now, bps)
}
