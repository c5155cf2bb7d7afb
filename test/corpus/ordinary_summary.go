package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/pullpace/pace/simulate/report"
)

// forgivenSeconds is added to the waits of an ordinary day before they are compared.
const forgivenSeconds = 15

// price is what a policy did to the services with several replicas, compared with no Pace.
type price struct {
	services int
	// packed had over half of their pods on one node for more than 15 minutes longer.
	packed int
	// outages had no ready pod at some time only with Pace, and saved only without.
	outages int
	saved   int
}

func (p *price) add(other price) {
	p.services += other.services
	p.packed += other.packed
	p.outages += other.outages
	p.saved += other.saved
}

func priceOfService(alone, paced report.Workload) price {
	p := price{services: 1}
	if paced.CrowdedSeconds > alone.CrowdedSeconds+15*60 {
		p.packed = 1
	}
	switch {
	case paced.LowestAvailability == 0 && alone.LowestAvailability > 0:
		p.outages = 1
	case alone.LowestAvailability == 0 && paced.LowestAvailability > 0:
		p.saved = 1
	}
	return p
}

// ordinaryResult is an ordinary day with Pace beside the same day without it.
type ordinaryResult struct {
	seed    int
	story   string
	trouble trouble
	// autoscaler is set for surges.
	autoscaler string
	// hit says that pods without Pace wait half as long again as on the same day without trouble.
	hit bool
	// mean and last are the waits of pods with Pace, divided by those without.
	mean           float64
	last           float64
	throttledAlone int64
	throttledPaced int64
	price          price
	// bound is the highest ratio that does no harm, and harms showed in every draw.
	bound float64
	harms []harm
}

func (r ordinaryResult) shownHarms() []harm { return harmIf(r.worst() > r.bound, laterHarm) }

// compareOrdinary simulates a day in one draw with and without Pace, and once more without its trouble.
func compareOrdinary(ctx context.Context, d *ordinaryDay, draw int) (ordinaryResult, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, timeLimit, fmt.Errorf("it takes longer than %s", timeLimit))
	defer cancel()
	_, troubled, err := simulated(ctx, d.scenario(), draw)
	if err != nil {
		return ordinaryResult{}, err
	}
	_, untroubled, err := simulated(ctx, newOrdinaryDay(d.seed, true).scenario(), draw)
	if err != nil {
		return ordinaryResult{}, err
	}
	alone := troubled.Policies[0]
	paced := troubled.Policies[1]
	r := compareWaits(alone, paced, untroubled.Policies[0])
	r.seed = d.seed
	r.story = fmt.Sprintf("%-9s %-7s %-7s", d.template, d.trouble, d.occasion)
	r.trouble = d.trouble
	r.bound = maxOrdinaryRatio
	for i, w := range alone.Workloads {
		var service int
		if _, err := fmt.Sscanf(w.Name, "s%d", &service); err == nil && d.replicas[service] > 1 {
			r.price.add(priceOfService(w, paced.Workloads[i]))
		}
	}
	return r, nil
}

// compareWaits returns a result with only the waits and the 429s. untroubled is the run without Pace and without the trouble.
func compareWaits(alone, paced, untroubled report.Policy) ordinaryResult {
	wait := func(seconds *float64) float64 {
		if seconds == nil {
			return ordinaryHorizon + forgivenSeconds
		}
		return *seconds + forgivenSeconds
	}
	return ordinaryResult{
		hit:            wait(alone.PodReadySeconds.Mean) > 1.5*wait(untroubled.PodReadySeconds.Mean),
		mean:           wait(paced.PodReadySeconds.Mean) / wait(alone.PodReadySeconds.Mean),
		last:           wait(paced.PodReadySeconds.Max) / wait(alone.PodReadySeconds.Max),
		throttledAlone: alone.Throttled,
		throttledPaced: paced.Throttled,
	}
}

func (r ordinaryResult) worst() float64 { return max(r.mean, r.last) }

func (r ordinaryResult) String() string {
	return fmt.Sprintf("%4d  %s %5.2f %8.2f %9d -> %-7d %6d %7d  %s", r.seed, r.story, r.mean, r.last, r.throttledAlone, r.throttledPaced,
		r.price.packed, r.price.outages, r.harms)
}

// ordinaryTable lists the worst days, the worst first.
func ordinaryTable(days []ordinaryResult, rows uint) string {
	out := "seed  template  trouble event    mean  longest  429s alone -> paced  packed outages  harm\n"
	days = slices.SortedStableFunc(slices.Values(days), func(a, b ordinaryResult) int { return cmp.Compare(b.worst(), a.worst()) })
	for _, r := range days[:min(rows, uint(len(days)))] {
		out += r.String() + "\n"
	}
	return out
}

// ordinaryTotals sums up some days. The means are geometric.
type ordinaryTotals struct {
	days      int
	mean      float64
	last      float64
	throttled float64 // 429s with Pace, divided by those without
	price     price
}

func totalsOf(days []ordinaryResult) ordinaryTotals {
	t := ordinaryTotals{
		days: len(days),
		mean: geometric(days, func(r ordinaryResult) float64 { return r.mean }),
		last: geometric(days, func(r ordinaryResult) float64 { return r.last }),
	}
	var alone, paced int64
	for _, r := range days {
		t.price.add(r.price)
		alone += r.throttledAlone
		paced += r.throttledPaced
	}
	t.throttled = float64(paced) / float64(max(alone, 1))
	return t
}

// figures returns key=value pairs whose keys have a prefix.
func (t ordinaryTotals) figures(prefix string) string {
	return fmt.Sprintf("%[1]s_days=%[2]d %[1]s_wait=%.2[3]f %[1]s_last=%.2[4]f %[1]s_refused=%.2[5]f %[1]s_packed=%[6]d %[1]s_outages=%[7]d %[1]s_saved=%[8]d %[1]s_of=%[9]d",
		prefix, t.days, t.mean, t.last, t.throttled, t.price.packed, t.price.outages, t.price.saved, t.price.services)
}

// troubleTable sums up the days on which the registry delays pods, for each kind of trouble.
func troubleTable(days []ordinaryResult) string {
	byTrouble := map[trouble][]ordinaryResult{}
	for _, r := range days {
		if r.hit {
			byTrouble[r.trouble] = append(byTrouble[r.trouble], r)
		}
	}
	var b strings.Builder
	for _, t := range slices.Sorted(maps.Keys(byTrouble)) {
		fmt.Fprintf(&b, "%-7s %s\n", t, totalsOf(byTrouble[t]).figures("hit"))
	}
	return b.String()
}

// Pace promises this for ordinary days. The totals are those of the README, and need a full round of days: eight troubles and six
// events, four times each.
const (
	maxOrdinaryRatio = 1.2 // on every day

	minOrdinaryDays = 192
	maxHitWait      = 0.5
	maxHitThrottled = 0.2
	maxHitPacked    = 0.1  // of the services
	maxCalmPacked   = 0.01 // of the services
)

// ordinarySummary has the figures for all ordinary days.
type ordinarySummary struct {
	failed int
	worst  float64
	// slower has the seeds of the days that exceed maxOrdinaryRatio in every draw.
	slower []int
	hit    ordinaryTotals
	calm   ordinaryTotals
}

func summarizeOrdinary(days []ordinaryResult, failed int) ordinarySummary {
	s := ordinarySummary{failed: failed}
	var hit, calm []ordinaryResult
	for _, r := range days {
		s.worst = max(s.worst, r.worst())
		if len(r.harms) > 0 {
			s.slower = append(s.slower, r.seed)
		}
		if r.hit {
			hit = append(hit, r)
		} else {
			calm = append(calm, r)
		}
	}
	s.hit = totalsOf(hit)
	s.calm = totalsOf(calm)
	return s
}

func (s ordinarySummary) String() string {
	return strings.Join([]string{fmt.Sprintf("ordinary failed=%d worst=%.2f", s.failed, s.worst), s.hit.figures("hit"), s.calm.figures("calm")}, " ")
}

// brokenPromises returns a sentence for each promise that was broken.
func (s ordinarySummary) brokenPromises() []string {
	var out []string
	check := func(broken bool, sentence string) {
		if broken {
			out = append(out, sentence)
		}
	}
	check(s.failed > 0, fmt.Sprintf("%d ordinary days could not be simulated", s.failed))
	check(len(s.slower) > 0, fmt.Sprintf("pods wait longer than without Pace, at worst %.2f times as long, on ordinary days %v", s.worst, s.slower))
	if s.hit.days+s.calm.days < minOrdinaryDays {
		return out
	}
	hit := s.hit.price
	calm := s.calm.price
	check(s.hit.days > 0 && twoDigits(s.hit.mean) > maxHitWait, fmt.Sprintf("where the registry delays pods, they wait %.2f as long as without Pace, at most %.2f is promised", s.hit.mean, maxHitWait))
	check(twoDigits(s.hit.throttled) > maxHitThrottled, fmt.Sprintf("%.2f of the 429s remain, at most %.2f is promised", s.hit.throttled, maxHitThrottled))
	check(float64(hit.packed) > maxHitPacked*float64(hit.services), fmt.Sprintf("where the registry delays pods, %d of %d services are packed", hit.packed, hit.services))
	check(hit.outages+calm.outages > hit.saved+calm.saved, fmt.Sprintf("%d services lose their last pod only with Pace, and %d only without", hit.outages+calm.outages, hit.saved+calm.saved))
	check(float64(calm.packed) > maxCalmPacked*float64(calm.services), fmt.Sprintf("on calm days %d of %d services are packed", calm.packed, calm.services))
	return out
}
