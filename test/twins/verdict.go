//go:build linux

package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/pullpace/pace/test/twins/history"
)

// An outcome is what a history meant for one side.
type outcome struct {
	// missed sums up, over all wanted pods, the time in which they were not Ready.
	missed time.Duration
	// took is the time from the first step until the workload was rolled out for good.
	took time.Duration
	// backOff is the time in which some pod of the workload failed to pull. backOffOfAll sums that up over the pods.
	backOff, backOffOfAll time.Duration
	// ended says that it is rolled out. Otherwise all figures are lower bounds.
	ended bool
}

func (o outcome) String() string {
	sign := "="
	if !o.ended {
		sign = ">"
	}
	return fmt.Sprintf("missed%s%.0f took%s%.0f back-off=%.0f", sign, o.missed.Seconds(), sign, o.took.Seconds(), o.backOff.Seconds())
}

// These say how much worse than its twin the side with Pace may be. README.md derives them.
const (
	noiseFactor  = 1.25
	noise        = 15 * time.Second
	prePullTakes = 3 * time.Second
	// benchmarkMargin applies to the downtime after the last step, in a history that is played alone.
	benchmarkMargin = 5 * time.Second
)

// A result compares both sides of a history.
type result struct {
	history     history.History
	benchmark   bool
	paced, twin outcome
	leftovers   []string
}

func withNoise(d time.Duration) time.Duration { return time.Duration(noiseFactor*float64(d)) + noise }

// A kubelet doubles its back-off, so an attempt that just misses a repair is followed by a wait as long as all before. If pods fail to
// pull on both sides, the shorter back-off is therefore noise too.

func (r result) missesMore() bool {
	if r.benchmark {
		return r.paced.missed > r.twin.missed+benchmarkMargin
	}
	return r.paced.missed > withNoise(r.twin.missed)+min(r.paced.backOffOfAll, r.twin.backOffOfAll)
}

func (r result) endsLater() bool {
	latest := withNoise(r.twin.took) + min(r.paced.backOff, r.twin.backOff) + time.Duration(r.history.MostReplicas())*prePullTakes
	if r.history.Does(history.Break, history.Outage, history.SpendQuota, history.WebhookFails) {
		latest += r.history.Stop // the twin's old pod has shut down while Pace kept its own
	}
	return r.paced.took > latest
}

// isDecided reports whether waiting could no longer turn a pass into a failure, or the reverse.
func (r result) isDecided() bool {
	if r.paced.ended {
		return r.twin.ended || !r.missesMore() && !r.endsLater()
	}
	return r.twin.ended && r.endsLater()
}

// stalledAlike reports whether the history did not end even without Pace.
func (r result) stalledAlike() bool { return !r.paced.ended && !r.twin.ended }

// failure says how Pace was worse, or is empty.
func (r result) failure() string {
	var ways []string
	if r.missesMore() {
		ways = append(ways, "misses more pod-seconds")
	}
	if r.endsLater() || r.twin.ended && !r.paced.ended {
		ways = append(ways, "ends later or never")
	}
	if len(r.leftovers) > 0 {
		ways = append(ways, "does not clean up "+strings.Join(r.leftovers, " "))
	}
	return strings.Join(ways, ", and ")
}
