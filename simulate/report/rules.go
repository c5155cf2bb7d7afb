package report

import (
	"fmt"
	"math"
	"strconv"
)

// scale is what a figure measures.
type scale int

const (
	asNumber     scale = iota
	asCount            // of things
	asWait             // seconds
	asMoment           // seconds since the start of the run
	asShare            // from 0 to 1
	asPodSeconds       // seconds, summed over pods
	asNodeHours        // hours, summed over nodes
)

// negligible returns the difference below which two values are the same. Pace adds a fraction of a second to each pod that
// it looks at, which is 10 % of a wait of one second.
func (s scale) negligible() float64 {
	switch s {
	case asWait, asMoment, asPodSeconds:
		return 1
	case asNodeHours:
		return 1.0 / 3600
	}
	return 0
}

// write returns a value in words. Numbers that are not whole get so many decimals.
func (s scale) write(v float64, decimals int) string {
	switch {
	case math.IsInf(v, 1):
		return "never"
	case s == asCount:
		return Grouped(int64(v))
	case v == 0 && (s == asWait || s == asMoment):
		return "0 seconds"
	case s == asWait || s == asMoment:
		return Lasting(v)
	case s == asPodSeconds:
		return countOf(int64(math.Round(v)), "pod-second")
	case s == asShare:
		return fmt.Sprintf("%.*f%%", decimals-1, math.Floor(v*math.Pow10(decimals+1)+1e-9)/math.Pow10(decimals-1)) // rounded down, as in the table
	}
	return strconv.FormatFloat(v, 'f', decimals, 64)
}

// topic is a group of figures that say much the same. The answer names the worst figure of each topic.
type topic int

// The topics, the most serious first.
const (
	ofUnfinished topic = iota
	ofDowntime
	ofAvailability
	ofWaits
	ofLastPod
	ofWorkloads
	ofNewNodes
	ofRefusals
	ofFailures
	ofKubelets
	ofOthers
	ofRestarts
	ofSpread
	ofPulls
	ofIdleNodes
	ofBill
	ofUnknown // each of its figures is named
)

// affected says of one workload, and of several, what is worse for them. It is empty for topics of the whole run.
func (t topic) affected() (one, several string) {
	switch t {
	case ofDowntime:
		return "is down for longer", "are down for longer"
	case ofAvailability:
		return "is less available", "are less available"
	case ofWorkloads:
		return "is complete later", "are complete later"
	case ofRestarts:
		return "restarts more often", "restart more often"
	case ofSpread:
		return "runs on fewer nodes", "run on fewer nodes"
	}
	return "", ""
}

// rule says how to compare a figure, and how to speak of it.
type rule struct {
	topic topic
	scale scale
	words string // with %s for the value, and (s) where a plural belongs
	// lowerIsWorse is set for the few figures of which more is better.
	lowerIsWorse bool
	// secondary figures are named only if no other figure of their topic is worse.
	secondary bool
}

// rules has the figures by their path.
var rules = map[string]rule{
	"unfinishedPods":                 {topic: ofUnfinished, scale: asCount, words: "%s pod(s) never ready"},
	"clusters[].unfinishedPods":      {topic: ofUnfinished, scale: asCount, words: "%s pod(s) never ready"},
	"workloads[].downSeconds":        {topic: ofDowntime, scale: asWait, words: "%s"},
	"workloads[].missingPodSeconds":  {topic: ofAvailability, scale: asPodSeconds, words: "lacks %s", secondary: true},
	"workloads[].lowestAvailability": {topic: ofAvailability, scale: asShare, words: "lowest availability %s", lowerIsWorse: true},
	"makespanSeconds":                {topic: ofLastPod, scale: asMoment, words: "the last pod is ready after %s"},
	"halfReadySeconds":               {topic: ofLastPod, scale: asMoment, words: "half of the pods are ready after %s", secondary: true},
	"podReadySeconds.p50":            {topic: ofWaits, scale: asWait, words: "the median wait of a pod is %s"},
	"podReadySeconds.p90":            {topic: ofWaits, scale: asWait, words: "the p90 wait of a pod is %s"},
	"podReadySeconds.p95":            {topic: ofWaits, scale: asWait, words: "the p95 wait of a pod is %s"},
	"podReadySeconds.p99":            {topic: ofWaits, scale: asWait, words: "the p99 wait of a pod is %s"},
	"podReadySeconds.max":            {topic: ofWaits, scale: asWait, words: "the longest wait of a pod is %s"},
	"podReadySeconds.mean":           {topic: ofWaits, scale: asWait, words: "the mean wait of a pod is %s"},
	"workloads[].readySeconds":       {topic: ofWorkloads, scale: asMoment, words: "ready after %s"},
	"nodesReadySeconds":              {topic: ofNewNodes, scale: asMoment, words: "the DaemonSets of the last new node are ready after %s"},
	"throttledAttempts":              {topic: ofRefusals, scale: asCount, words: "%s throttled pull(s)"},
	"throttled":                      {topic: ofRefusals, scale: asCount, words: "%s request(s) throttled with 429", secondary: true},
	"clusters[].throttled":           {topic: ofRefusals, scale: asCount, words: "%s request(s) throttled with 429", secondary: true},
	"clusters[].throttledAttempts":   {topic: ofRefusals, scale: asCount, words: "%s throttled pull(s)"},
	"failedAttempts":                 {topic: ofFailures, scale: asCount, words: "%s failed pull(s)"},
	"kubeletRefusedPods":             {topic: ofKubelets, scale: asCount, words: "%s pod(s) throttled by their kubelet"},
	"foreignThrottled":               {topic: ofOthers, scale: asCount, words: "other clients that share the rate limit are throttled %s time(s)"},
	"restarts":                       {topic: ofRestarts, scale: asCount, words: "%s pod restart(s)"},
	"workloads[].restarts":           {topic: ofRestarts, scale: asCount, words: "%s pod restart(s)"},
	"nodesPerWorkload":               {topic: ofSpread, scale: asCount, words: "ends on %s node(s)", lowerIsWorse: true},
	"fullestNode":                    {topic: ofSpread, scale: asShare, words: "ends with %s of its pods on one node", secondary: true},
	"workloads[].meanFullestNode":    {topic: ofSpread, scale: asShare, words: "on average %s of its pods on one node", secondary: true},
	"workloads[].crowdedSeconds":     {topic: ofSpread, scale: asWait, words: "mostly on one node for %s", secondary: true},
	"pulls":                          {topic: ofPulls, scale: asCount, words: "%s pull(s)"},
	"clusters[].pulls":               {topic: ofPulls, scale: asCount, words: "%s pull(s)"},
	"unitsCharged":                   {topic: ofPulls, scale: asCount, words: "%s unit(s) of quota used", secondary: true},
	"clusters[].unitsCharged":        {topic: ofPulls, scale: asCount, words: "%s unit(s) of quota used", secondary: true},
	"idleNodeHours":                  {topic: ofIdleNodes, scale: asNodeHours, words: "%s idle node-hours"},
	"nodeHours":                      {topic: ofBill, scale: asNodeHours, words: "%s billed node-hours"},
}

// ruleOf returns the rule of a figure. Without an entry in rules, more is worse and the figure is named by its path.
func ruleOf(path string) rule {
	if r, ok := rules[path]; ok {
		return r
	}
	return rule{topic: ofUnknown, words: path + " %s"}
}
