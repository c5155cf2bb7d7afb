package main

import (
	"context"
	"errors"
	"fmt"
)

// writeFigures measures the tables of the benchmarks, and writes them into their page. README.md here names the same seeds.
func writeFigures(ctx context.Context, page string) error {
	f := figures{}
	for _, measure := range []func(context.Context) error{f.addOrdinary, f.addSurges, f.addShortLimits, f.addOutages, f.addSettings, f.addMixed} {
		if err := measure(ctx); err != nil {
			return err
		}
	}
	return f.writeInto(page)
}

// remedies is the same days with Pace, and with a mirror in its place.
type remedies struct {
	paced    []ordinaryResult
	mirrored []ordinaryResult
}

func (s settings) playRemedies(ctx context.Context, seeds []int, play func(settings, context.Context, int) (ordinaryResult, error)) (r remedies, err error) {
	playAll := func(with settings) ([]ordinaryResult, error) {
		return simulateEach(ctx, seeds, func(ctx context.Context, seed int) (ordinaryResult, error) { return play(with, ctx, seed) })
	}
	if r.paced, err = playAll(s); err != nil {
		return r, err
	}
	withMirror := s
	withMirror.mirror = true
	r.mirrored, err = playAll(withMirror)
	return r, err
}

func (r remedies) row(label string, counts func(ordinaryResult) bool) []string {
	paced := totalsOf(only(r.paced, counts))
	mirrored := totalsOf(only(r.mirrored, counts))
	return []string{label, countCell(paced.days), ratioCell(mirrored.mean), ratioCell(paced.mean),
		countCell(paced.price.services), countCell(paced.price.packed)}
}

func delayedBy(t trouble) func(ordinaryResult) bool {
	return func(day ordinaryResult) bool { return day.hit && day.trouble == t }
}

func (f figures) addOrdinary(ctx context.Context) error {
	days, err := settings{}.playRemedies(ctx, seedRange(601, 792), settings.ordinaryDay)
	if err != nil {
		return err
	}
	isDelayed := func(day ordinaryResult) bool { return day.hit }
	isCalm := func(day ordinaryResult) bool { return !day.hit }
	f.addRow("ordinary", days.row("has a quota, like Docker Hub", delayedBy(quotaTrouble))...)
	f.addRow("ordinary", days.row("limits pulls per minute", delayedBy(minuteTrouble))...)
	f.addRow("ordinary", days.row("limits concurrent pulls", delayedBy(crowdTrouble))...)
	f.addRow("ordinary", days.row("is down for 45 minutes", delayedBy(downTrouble))...)
	f.addRow("ordinary", days.row("has little bandwidth", delayedBy(narrowTrouble))...)
	f.addRow("ordinary", days.row("**all of these**", isDelayed)...)
	f.addRow("ordinary", days.row("**days without such a delay**", isCalm)...)

	all := totalsOf(days.paced)
	f.addRow("ordinary-totals", ratioCell(all.throttled), ratioCell(summarizeOrdinary(days.paced, 0).worst), countCell(all.price.outages), countCell(all.price.saved))
	return nil
}

func (f figures) addSurges(ctx context.Context) error {
	seeds := seedRange(121, 180)
	days, err := settings{}.playRemedies(ctx, seeds, settings.surgeDay)
	if err != nil {
		return err
	}
	onAQuota := only(seeds, func(seed int) bool { return surgeTrouble(seed) == quotaTrouble })
	inZones, err := settings{shape: string(strictZones)}.playRemedies(ctx, onAQuota, settings.surgeDay)
	if err != nil {
		return err
	}
	f.addRow("surges", days.row("has a quota, like Docker Hub", delayedBy(quotaTrouble))...)
	f.addRow("surges", inZones.row("the same, with `DoNotSchedule` over three zones", delayedBy(quotaTrouble))...)
	f.addRow("surges", days.row("limits pulls per minute", delayedBy(minuteTrouble))...)
	f.addRow("surges", days.row("has a quota that covers the scale-up", delayedBy(ampleQuota))...)
	f.addRow("surges", days.row("is behind a mirror already", delayedBy(mirroredQuota))...)
	return nil
}

func (f figures) addShortLimits(ctx context.Context) error {
	days, err := simulateEach(ctx, seedRange(1, 400), settings{}.shortLimitDay)
	if err != nil {
		return err
	}
	addRow := func(limit, counted string, days []shortLimitResult) {
		t := shortLimitTotalsOf(days)
		f.addRow("short-limits", limit, counted, countCell(t.days), ratioCell(t.mean), ratioCell(t.throttled),
			secondsCell(t.endAlone), secondsCell(t.endPaced), secondsCell(t.floor), ratioCell(t.spread), countCell(t.harmful))
	}
	labels := map[traffic]string{pullTraffic: "pulls", requestTraffic: "requests", alwaysTraffic: "requests of `Always`"}
	for _, d := range disclosures() {
		for _, t := range traffics() {
			addRow(string(d), labels[t], delayedByLimit(days, d, t))
		}
	}
	addRow("**reported or declared**", "any", only(days, shortLimitResult.isDelayedByKnownLimit))
	addRow("**days without a delay**", "any", only(days, shortLimitResult.isCalm))
	return nil
}

func (f figures) addOutages(ctx context.Context) error {
	labels := map[hardship]string{
		shortQuota:    "a quota of 0.3 to 0.9 times their pulls",
		registryDown:  "a registry that is down for 45 minutes",
		missingImages: "images that are missing for 30 minutes",
		deniedPulls:   "pulls that are denied for 30 minutes",
		largeImages:   "images of 1 to 4 GB",
		noHardship:    "no trouble",
	}
	addTable := func(table string, s settings, seeds []int) error {
		days, failed := s.playOutages(ctx, seeds)
		for _, sum := range sumOutages(days) {
			cells := []string{labels[sum.hardship], countCell(sum.days), ratioCell(share(sum.paced.down, sum.alone.down))}
			if !s.drains {
				cells = append(cells, ratioCell(share(sum.paced.took, sum.alone.took)))
			}
			f.addRow(table, append(cells, ratioCell(share(sum.paced.done, sum.alone.done)), countCell(sum.alone.outages), countCell(sum.paced.outages))...)
		}
		return errorIfIncomplete(ctx, failed)
	}
	return errors.Join(
		addTable("outages", settings{}, seedRange(301, 400)),
		addTable("drains", settings{drains: true, policy: "pullFirst: {drains: Always, maxDrainHold: 24h}"}, seedRange(1, 60)),
	)
}

func (f figures) addSettings(ctx context.Context) error {
	for _, variant := range []struct{ label, placement string }{
		{label: "the defaults"},
		{label: "`newNodes: Never`", placement: "newNodes: Never"},
		{label: "`follow: Never`", placement: "follow: Never"},
	} {
		days, err := simulateEach(ctx, seedRange(1, 300), settings{policy: "placement: {" + variant.placement + "}"}.mixedDay)
		if err != nil {
			return err
		}
		f.addRow("settings", mixedRow(variant.label, only(days, func(day mixedResult) bool { return !day.skipped }))...)
	}
	return nil
}

func (f figures) addMixed(ctx context.Context) error {
	days, err := simulateEach(ctx, seedRange(20001, 21300), settings{}.mixedDay)
	if err != nil {
		return err
	}
	for _, s := range supplies {
		f.addRow("mixed", mixedRow(fmt.Sprintf("%g to %g", s.from, s.to), only(days, func(day mixedResult) bool { return day.supply == s }))...)
	}
	for _, day := range only(days, func(day mixedResult) bool { return len(day.harms) > 0 }) {
		fmt.Println("harmful:", day)
	}
	return nil
}

func mixedRow(label string, days []mixedResult) []string {
	sums := func(figure func(outcome) int64) (paced, alone float64) {
		for _, day := range days {
			paced += float64(figure(day.paced))
			alone += float64(figure(day.alone))
		}
		return paced, alone
	}
	return []string{
		label,
		countCell(len(days)),
		ratioCell(geometric(days, mixedResult.meanRatio)),
		ratioCell(share(sums(func(o outcome) int64 { return o.pulls }))),
		ratioCell(share(sums(func(o outcome) int64 { return o.throttled }))),
		countCell(len(seedsWith(days, laterHarm, refusedHarm, meddlingHarm))),
	}
}
