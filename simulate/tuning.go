package simulate

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/simulate/effort"
	"github.com/pullpace/pace/simulate/internal/edit"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// policySetting is one field of a PacePolicy with another value.
type policySetting struct {
	section, field string
	value          string // in JSON
}

// settingsToTry returns the settings that may start pods sooner on the same quota. They need nothing but a patch: no taint, and no
// further permission.
func settingsToTry() []policySetting {
	return []policySetting{
		{"waves", "size", "5"},
		{"waves", "size", "20"},
		{"waves", "size", "0"},
		{"waves", "canary", "1"},
		{"placement", "follow", `"Auto"`},
		{"placement", "minNodes", "2"},
	}
}

// patch returns the setting as a merge patch for the spec.
func (s policySetting) patch() string {
	return fmt.Sprintf(`{%q:{%q:%s}}`, s.section, s.field, s.value)
}

func (s policySetting) name() string {
	return s.section + "." + s.field + ": " + strings.Trim(s.value, `"`)
}

const (
	// tuningSeeds is with how many seeds a setting has to be better.
	tuningSeeds = 3
	// tuningEffort bounds the search, which takes up to tuningRuns runs with Pace.
	tuningEffort = effort.Limit / 8
	tuningRuns   = 10
	// worthTuning is the longest wait in seconds from which another policy is tried.
	worthTuning = 60
)

// withBetterPolicy adds the run with the best setting, if that is clearly better than the policy of the scenario with every seed.
func withBetterPolicy(ctx context.Context, r report.Result, spec *scenario.Spec, o Options) (report.Result, error) {
	main := r.Main()
	waits := main.PodReadySeconds.Max == nil || *main.PodReadySeconds.Max >= worthTuning
	if !main.Paced || !waits || main.Waits[report.ForLimit] == 0 || o.Trials != AllTrials && tuningRuns*cost(main) > tuningEffort {
		return r, nil
	}
	asItIs := scenario.Option{Spec: oneRun(spec, main.Name)}
	var settings []policySetting
	var variants []scenario.Option
	for _, setting := range settingsToTry() {
		if variant, differs := withSetting(asItIs.Spec, setting); differs {
			settings = append(settings, setting)
			variants = append(variants, variant)
		}
	}
	runs, err := runEach(ctx, variants, o)
	if err != nil {
		return r, err
	}
	best := -1
	for i, run := range runs {
		if r.IsClearlyBetter(run, main) && (best < 0 || r.IsClearlyBetter(run, runs[best])) {
			best = i
		}
	}
	if best < 0 {
		return r, nil
	}
	if always, err := isBetterWithOtherSeeds(ctx, r, variants[best], asItIs, o); err != nil || !always {
		return r, err
	}
	run, patch := runs[best], `{"spec":`+settings[best].patch()+"}"
	run.Action = "set `" + settings[best].name() + "` in the PacePolicy"
	run.Tuned = &report.BetterPolicy{
		Seeds:   tuningSeeds,
		Patch:   patch,
		Command: shell.Command("kubectl patch pacepolicy %s --type merge -p %s", cmp.Or(o.PolicyName, v1alpha1.DefaultPolicyName), patch),
	}
	r.Remedies = append(slices.Clip(r.Remedies), run)
	return r, nil
}

// withSetting patches the only policy of a scenario, and reports whether that changes anything.
func withSetting(spec scenario.Spec, setting policySetting) (variant scenario.Option, differs bool) {
	edit.At(&spec.Policies, 0, func(p *scenario.Policy) {
		patched := p.Pace.Policy.DeepCopy()
		if err := json.Unmarshal([]byte(setting.patch()), patched); err == nil {
			differs = !reflect.DeepEqual(patched.InEffect(), p.Pace.Policy.InEffect())
			p.Pace = &scenario.Pace{Policy: *patched, Budgets: p.Pace.Budgets}
		}
	})
	return scenario.Option{Name: setting.name(), Spec: spec}, differs
}

// isBetterWithOtherSeeds rules out luck: where pods land is partly chance, and one pull more may cost a whole window.
func isBetterWithOtherSeeds(ctx context.Context, r report.Result, tuned, asItIs scenario.Option, o Options) (bool, error) {
	for range tuningSeeds - 1 {
		tuned.Spec.Seed++
		asItIs.Spec.Seed++
		runs, err := runEach(ctx, []scenario.Option{tuned, asItIs}, o)
		if err != nil || !r.IsClearlyBetter(runs[0], runs[1]) {
			return false, err
		}
	}
	return true, nil
}

// runEach runs variants that have one policy and one replication, side by side.
func runEach(ctx context.Context, variants []scenario.Option, o Options) (runs []report.Policy, err error) {
	jobs := jobsOf(variants)
	if err := (runner{workers: o.Workers, reached: o.Reached}).play(ctx, jobs); err != nil {
		return nil, err
	}
	for _, j := range jobs {
		runs = append(runs, j.figures.With(j.variant.Name))
	}
	return runs, nil
}
