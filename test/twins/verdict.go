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
	// ended says that it is rolled out. Otherwise both figures are lower bounds.
	ended bool
}

func (o outcome) String() string {
	sign := "="
	if !o.ended {
		sign = ">"
	}
	return fmt.Sprintf("missed%s%.0f took%s%.0f", sign, o.missed.Seconds(), sign, o.took.Seconds())
}

// margins say how much worse than its twin the side with Pace may be.
type margins struct {
	factor       float64
	missed, took time.Duration
}

// searchMargins returns the margins for a drawn history. README.md derives them.
func searchMargins(h history.History) margins {
	const noise = 15 * time.Second
	const prePull = 3 * time.Second
	m := margins{factor: 1.25, missed: noise, took: noise + time.Duration(h.MostReplicas())*prePull}
	if h.Does(history.Break, history.Outage, history.SpendQuota) {
		m.took += h.Stop // the twin's old pod has shut down while Pace kept its own
	}
	return m
}

// A result compares both sides of a history.
type result struct {
	paced, twin outcome
	margins     margins
	leftovers   []string
}

func (r result) exceeds(paced, twin, margin time.Duration) bool {
	return paced > time.Duration(r.margins.factor*float64(twin))+margin
}

func (r result) missesMore() bool { return r.exceeds(r.paced.missed, r.twin.missed, r.margins.missed) }

func (r result) endsLater() bool { return r.exceeds(r.paced.took, r.twin.took, r.margins.took) }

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
