package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/pullpace/pace/simulate/report"
)

// Pace promises this for days of short limits.
const (
	// maxKnownWait is for the days on which a reported or declared limit delays pods. It needs minShortLimitDays.
	maxKnownWait      = 0.6
	minShortLimitDays = 200
	// shortLimitDaysPerHarm is in how many days one may be harmful.
	shortLimitDaysPerHarm = 100
)

// shortLimitResult is a day of short limits with Pace beside the same day without it. Its waits and its price are measured as on an
// ordinary day, and its harms as on a mixed day.
type shortLimitResult struct {
	day    shortLimitDay
	ratios ordinaryResult
	alone  outcome
	paced  outcome
	// ample says that the limit allows at once several times what the day uses.
	ample bool
	// These are the seconds from the first release until the last pod is ready.
	endUnlimited float64
	endAlone     float64
	endPaced     float64
	// These count the nodes of each service at the end, summed over the services.
	nodesAlone int
	nodesPaced int
	// harms showed in every draw.
	harms []harm
}

func (r shortLimitResult) shownHarms() []harm { return harmsOf(r.alone, r.paced, r.ample) }

func (s settings) shortLimitDay(ctx context.Context, seed int) (shortLimitResult, error) {
	d := newShortLimitDay(seed)
	if err := s.keepScenario(seed, d.scenario(s.policy)); err != nil {
		return shortLimitResult{}, err
	}
	day, harms, err := findHarms(func(draw int) (shortLimitResult, error) { return compareShortLimit(ctx, d, s.policy, draw) })
	day.harms = harms
	return day, err
}

// compareShortLimit simulates a day in one draw with and without Pace, and once more without its limit.
func compareShortLimit(ctx context.Context, d shortLimitDay, policy string, draw int) (shortLimitResult, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, timeLimit, fmt.Errorf("it takes longer than %s", timeLimit))
	defer cancel()
	_, limited, err := simulated(ctx, d.scenario(policy), draw)
	if err != nil {
		return shortLimitResult{}, err
	}
	_, unlimited, err := simulated(ctx, d.unlimitedScenario(), draw)
	if err != nil {
		return shortLimitResult{}, err
	}
	alone := limited.Policies[0]
	paced := limited.Policies[1]
	end := func(p report.Policy) float64 { return endOf(p) - firstRelease.Seconds() }
	r := shortLimitResult{
		day:          d,
		ratios:       compareWaits(alone, paced, unlimited.Policies[0]),
		alone:        outcomeOf(alone),
		paced:        outcomeOf(paced),
		ample:        float64(d.limit.Limit) >= ampleSupply.from*float64(alone.UnitsCharged),
		endUnlimited: end(unlimited.Policies[0]),
		endAlone:     end(alone),
		endPaced:     end(paced),
	}
	for i, service := range d.releases {
		if service.job {
			continue
		}
		r.ratios.price.add(priceOfService(alone.Workloads[i], paced.Workloads[i]))
		r.nodesAlone += alone.NodesPerWorkload[service.name]
		r.nodesPaced += paced.NodesPerWorkload[service.name]
	}
	return r, nil
}

func (r shortLimitResult) isDelayed() bool { return r.ratios.hit }

func (r shortLimitResult) isCalm() bool { return !r.ratios.hit }

func (r shortLimitResult) isDelayedByKnownLimit() bool {
	return r.isDelayed() && r.day.disclosure != silentLimit
}

func (r shortLimitResult) isHarmful() bool { return len(r.harms) > 0 }

const shortLimitHeading = "seed  limit is traffic  limit (+burst)               nodes pods rollouts Jobs within delayed  wait" +
	"  floor no limit  end, s: alone -> paced  429s alone -> paced  spread packed  harm\n"

func (r shortLimitResult) String() string {
	return fmt.Sprintf("%4d  %s %-7t %5.2f %6.0f %8.0f %14.0f -> %-6.0f %10d -> %-6d %6.2f %6d  %s", r.day.seed, r.day.story(), r.isDelayed(),
		r.ratios.mean, r.day.floor().Seconds(), r.endUnlimited, r.endAlone, r.endPaced, r.ratios.throttledAlone, r.ratios.throttledPaced,
		share(float64(r.nodesPaced), float64(r.nodesAlone)), r.ratios.price.packed, r.harms)
}

// shortLimitTable lists the harmful days, and then the worst of the others.
func shortLimitTable(days []shortLimitResult, rows uint) string {
	days = slices.SortedStableFunc(slices.Values(days), func(a, b shortLimitResult) int {
		return cmp.Or(len(b.harms)-len(a.harms), cmp.Compare(b.ratios.mean, a.ratios.mean))
	})
	var b strings.Builder
	b.WriteString(shortLimitHeading)
	for _, day := range days[:min(rows, uint(len(days)))] {
		fmt.Fprintln(&b, day)
	}
	return b.String()
}

// shortLimitTotals sums up some days.
type shortLimitTotals struct {
	ordinaryTotals
	// These are geometric means of times since the first release, in seconds.
	floor        float64
	endUnlimited float64
	endAlone     float64
	endPaced     float64
	// spread is the nodes of all services at the end with Pace, divided by those without.
	spread  float64
	harmful int
}

func shortLimitTotalsOf(days []shortLimitResult) shortLimitTotals {
	var ratios []ordinaryResult
	var nodesAlone, nodesPaced int
	for _, day := range days {
		ratios = append(ratios, day.ratios)
		nodesAlone += day.nodesAlone
		nodesPaced += day.nodesPaced
	}
	// A floor of zero would make the geometric mean zero.
	mean := func(seconds func(shortLimitResult) float64) float64 {
		return geometric(days, func(day shortLimitResult) float64 { return seconds(day) + forgivenSeconds }) - forgivenSeconds
	}
	return shortLimitTotals{
		ordinaryTotals: totalsOf(ratios),
		floor:          mean(func(day shortLimitResult) float64 { return day.day.floor().Seconds() }),
		endUnlimited:   mean(func(day shortLimitResult) float64 { return day.endUnlimited }),
		endAlone:       mean(func(day shortLimitResult) float64 { return day.endAlone }),
		endPaced:       mean(func(day shortLimitResult) float64 { return day.endPaced }),
		spread:         share(float64(nodesPaced), float64(nodesAlone)),
		harmful:        len(only(days, shortLimitResult.isHarmful)),
	}
}

func (t shortLimitTotals) String() string {
	return fmt.Sprintf("days=%d wait=%.2f last=%.2f refused=%.2f floor=%.0f end_unlimited=%.0f end_alone=%.0f end_paced=%.0f spread=%.2f packed=%d of=%d harmed=%d",
		t.days, t.mean, t.last, t.throttled, t.floor, t.endUnlimited, t.endAlone, t.endPaced, t.spread, t.price.packed, t.price.services, t.harmful)
}

// delayedByLimit returns the days of one kind on which the limit delays pods.
func delayedByLimit(days []shortLimitResult, d disclosure, t traffic) []shortLimitResult {
	return only(days, func(r shortLimitResult) bool { return r.isDelayed() && r.day.disclosure == d && r.day.traffic == t })
}

// shortLimitSummary has a line for each kind of day on which the limit delays pods, and lines for all days.
func shortLimitSummary(days []shortLimitResult) string {
	var b strings.Builder
	addLine := func(label string, days []shortLimitResult) {
		if len(days) > 0 {
			fmt.Fprintf(&b, "%-17s %s\n", label, shortLimitTotalsOf(days))
		}
	}
	delayed := only(days, shortLimitResult.isDelayed)
	for _, d := range disclosures() {
		for _, t := range traffics() {
			addLine(fmt.Sprint(d, " ", t), delayedByLimit(days, d, t))
		}
	}
	for _, d := range disclosures() {
		addLine(string(d), only(delayed, func(r shortLimitResult) bool { return r.day.disclosure == d }))
	}
	for _, t := range traffics() {
		addLine(string(t), only(delayed, func(r shortLimitResult) bool { return r.day.traffic == t }))
	}
	addLine("known", only(days, shortLimitResult.isDelayedByKnownLimit))
	addLine("calm", only(days, shortLimitResult.isCalm))
	addLine("short-limits", days)
	return b.String()
}

// brokenShortLimitPromises returns a sentence for each promise that was broken. The allowance for harm is rounded up, as for mixed days.
func brokenShortLimitPromises(days []shortLimitResult, failed int) []string {
	var broken []string
	if failed > 0 {
		broken = append(broken, fmt.Sprintf("%d days could not be simulated", failed))
	}
	var harmful []int
	for _, day := range only(days, shortLimitResult.isHarmful) {
		harmful = append(harmful, day.day.seed)
	}
	if allowed := divideUp(len(days), shortLimitDaysPerHarm); len(harmful) > allowed {
		broken = append(broken, fmt.Sprintf("the days %v are harmful, want at most %d of %d days", harmful, allowed, len(days)))
	}
	known := shortLimitTotalsOf(only(days, shortLimitResult.isDelayedByKnownLimit))
	if len(days) >= minShortLimitDays && known.days > 0 && twoDigits(known.mean) > maxKnownWait {
		broken = append(broken, fmt.Sprintf("where a known limit delays pods, they wait %.2f as long as without Pace, at most %.2f is promised", known.mean, maxKnownWait))
	}
	return broken
}

func (s settings) runShortLimits(ctx context.Context, seeds []int) error {
	days, failed := simulateAll(ctx, seeds, s.verbose, s.shortLimitDay)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	fmt.Print(shortLimitTable(days, s.worst), shortLimitSummary(days))
	return errorOf(brokenShortLimitPromises(days, failed))
}
