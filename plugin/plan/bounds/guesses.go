package bounds

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/capture/guess"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// compared returns the figures of two readings, and the guesses that they differ by, first the one with most pulls at stake.
func compared(low, high *Reading) *report.Readings {
	both := report.NewReadings(low.verdict, high.verdict)
	stakes := stakesOf(both.Registry, low, high)
	stakeOf := func(g guess.Guess) int64 {
		if g.Code.IsSetup() && g.Registry == high.busiestHost() { // a mirror or a paid plan lifts the whole limit
			return both.High.Pulls
		}
		return stakes[g.Workload]
	}
	for _, wording := range guess.Wordings() {
		open := lists.Filter(high.Draft.Guesses, func(g guess.Guess) bool { return g.Code == wording.Code && isOpen(g) })
		if len(open) == 0 {
			continue
		}
		subjects, pulls := ranked(open, stakeOf)
		both.Guesses = append(both.Guesses, guessOf(wording, subjects, min(pulls, both.High.Pulls), flagsOf(wording, high)))
	}
	if matter := lists.Filter(both.Guesses, func(g report.Guess) bool { return g.Pulls > 0 }); len(matter) > 0 {
		both.Guesses = matter
	}
	slices.SortStableFunc(both.Guesses, func(a, b report.Guess) int { return cmp.Compare(b.Pulls, a.Pulls) })
	return both
}

// ranked returns the subjects of some guesses by the pulls at stake, and the sum of those. Subjects without any are left out, unless
// none has any.
func ranked(guesses []guess.Guess, stakeOf func(guess.Guess) int64) (subjects []string, sum int64) {
	pulls := map[string]int64{}
	for _, g := range guesses {
		pulls[g.Subject] += stakeOf(g)
		sum += stakeOf(g)
	}
	maps.DeleteFunc(pulls, func(_ string, stake int64) bool { return stake == 0 && sum > 0 })
	return slices.SortedFunc(maps.Keys(pulls), func(a, b string) int { return cmp.Or(cmp.Compare(pulls[b], pulls[a]), cmp.Compare(a, b)) }), sum
}

// stakesOf returns how many more pulls each workload has in the high reading, from a registry or else from all.
func stakesOf(registry string, low, high *Reading) map[string]int64 {
	stakes := map[string]int64{}
	isCounted := func(s report.Source) bool { return registry == "" || s.Registry == registry }
	for _, s := range lists.Filter(high.verdict.Run.Sources, isCounted) {
		stakes[s.Workload] += s.Pulls
	}
	for _, s := range lists.Filter(low.verdict.Run.Sources, isCounted) {
		stakes[s.Workload] -= s.Pulls
	}
	maps.DeleteFunc(stakes, func(_ string, pulls int64) bool { return pulls < 0 })
	return stakes
}

// busiestHost returns the registry that is down, or else the one with the tightest quota or the most pulls, as flags name it.
func (r *Reading) busiestHost() string {
	name := ""
	switch v := r.verdict; {
	case len(v.Outages) > 0:
		name = v.Outages[0]
	case len(v.Quotas) > 0:
		name = v.Quotas[0].Registry
	case len(v.Run.Sources) > 0:
		name = v.Run.Sources[0].Registry
	}
	if name == registries.Of(core.DockerHub).Name {
		return core.DockerHub
	}
	return name
}

func guessOf(wording guess.Wording, subjects []string, pulls int64, flags []report.Settlement) report.Guess {
	const named = 3
	return report.Guess{
		Code:        string(wording.Code),
		Question:    fmt.Sprintf(wording.Question, prose.Few(subjects, named)),
		Objects:     subjects,
		Pulls:       pulls,
		Settlements: flags,
		IsRemedy:    wording.Code.IsSetup(),
	}
}

// flagsOf returns the flags that settle a guess, first those for the low reading.
func flagsOf(wording guess.Wording, high *Reading) []report.Settlement {
	assume := func(side guess.Side) string { return fmt.Sprintf("--assume %s=%s", wording.Code, side) }
	flags := []report.Settlement{{Flag: assume(guess.Low), If: wording.IfLow}, {Flag: assume(guess.High), If: wording.IfHigh}}
	switch {
	case wording.Code == guess.RepositoryMirror && !high.Source.IsAnonymous:
		flags[0].Flag = shell.Command("--mirror %s", high.busiestHost())
	case wording.Code == guess.RepositoryLogin:
		flags[0].Flag = "--login=paid"
		flags = slices.Insert(flags, 0, report.Settlement{Flag: "--login", If: "for a free account"})
	}
	return flags
}

// leaveUncounted marks the open guesses of a low reading as NotCounted, in place of Assumed.
func leaveUncounted(d *draft.Scenario, guesses []report.Guess) {
	for _, g := range guesses {
		all := slices.DeleteFunc(d.Spec.Assumptions, func(a draft.Assumption) bool { return a.Code == g.Code && slices.Contains(a.Objects, g.Objects[0]) })
		missing := len(lists.Filter(all, func(a draft.Assumption) bool { return a.Weight == scenario.NotCounted }))
		d.Spec.Assumptions = slices.Insert(all, missing, draft.Assumption{
			Code: g.Code, Weight: scenario.NotCounted,
			Message: prose.Clean(fmt.Sprintf("Up to %s may be missing from the count, depending on %s.", prose.Plural(int(g.Pulls), "pull"), g.Question)),
			Action:  "Run `plan` with " + g.Flags() + ".",
		})
	}
}
