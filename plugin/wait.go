package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// waitOptions are for a CI job that pulls images itself, without a pod that Pace could hold.
type waitOptions struct {
	s        *session
	name     string // a PullBudget or a registry; empty: Docker Hub, or the only PullBudget
	pulls    int64
	timeout  time.Duration
	deadline time.Time
	lastNote string // printed last, to print no line twice in a row
}

func newWait(s *session) *cobra.Command {
	o := &waitOptions{s: s}
	cmd := &cobra.Command{
		Use:   "wait [BUDGET|REGISTRY] --for-pulls N",
		Short: "Wait in a pipeline until a registry allows so many pulls",
		Long: "Wait until a registry allows so many pulls to jobs of CI, so that a pipeline meets no\n" +
			"429 and takes nothing that a rollout waits for. Docker Hub is meant where no other is\n" +
			"named. Where nobody knows the limit there is nothing to wait for.\n\n" +
			"Exit codes: 0 go ahead, 1 error, 2 usage, 4 not enough pulls came back within --timeout.",
		Example: s.examples("wait --for-pulls 5 --timeout 10m", "wait quay.io --for-pulls 20"),
		Args:    argCount(0, 1),
		PreRunE: func(cmd *cobra.Command, args []string) error {
			if o.name = cmp.Or(args...); o.pulls < 1 {
				return usagef("--for-pulls says how many pulls are to come, 1 or more; usage: %s", cmd.UseLine())
			}
			return nil
		},
		RunE: s.withCluster(func(ctx context.Context, c *cluster.Cluster) error {
			o.deadline = s.env.Now().Add(o.timeout)
			return s.every(ctx, 5*time.Second, func() (bool, error) { return o.check(ctx, c) })
		}),
	}
	cmd.Flags().Int64Var(&o.pulls, "for-pulls", 0, "how many pulls are to come")
	cmd.Flags().DurationVar(&o.timeout, "timeout", 10*time.Minute, "how long to wait")
	return cmd
}

// check prints what the registry allows now, and reports whether the wait is over.
func (o *waitOptions) check(ctx context.Context, c *cluster.Cluster) (bool, error) {
	controller, err := cluster.ControllerOf(ctx, c.Client)
	if err != nil {
		return true, err
	}
	now := o.s.env.Now()
	if !controller.Alive(now) {
		o.s.notef("Pace does not run here, so nobody knows the limit: go ahead.")
		return true, nil
	}
	budget, err := o.budget(ctx, c)
	if err != nil {
		return true, err
	}
	// The job can only use one account: take the one that allows most.
	rows := cluster.RowsAt([]v1alpha1.PullBudget{*budget}, now)
	free, limit, best := int64(-1), int64(0), rows[0]
	for _, row := range rows {
		if row.Unlimited || row.Limit == nil {
			o.s.notef("%s reports no limit: go ahead.", wording.Registry(row.Registry))
			return true, nil
		}
		limit = max(limit, *row.Limit)
		if available := row.Available[core.ClassCI.String()]; available > free {
			free, best = available, row
		}
	}
	registry := wording.Registry(best.Registry)
	text := fmt.Sprintf("%s allows %s, and %d %s needed.", registry, wording.Plural(free, "pull"), o.pulls, wording.ByCount(o.pulls, "is", "are"))
	if best.ReadingTooOld {
		text = fmt.Sprintf("%s's remaining quota is not known: Pace last probed it at %s, more than a window ago.",
			registry, wording.Clock(now, best.ReadAt, cmp.Or(o.s.env.Location, time.UTC), "15:04"))
	}
	switch {
	case free >= o.pulls && best.ReadingTooOld:
		o.s.notef("%s allowed %s when Pace probed it %s ago: go ahead.", registry, wording.Plural(free, "pull"), wording.Age(now, best.ReadAt))
		return true, nil
	case free >= o.pulls:
		o.s.notef("%s allows %s now: go ahead.", registry, wording.Plural(free, "pull"))
		return true, nil
	case o.pulls > limit:
		return true, fmt.Errorf("%s never allows %d pulls at once: its limit is %d. Use a login or a mirror, or pull less at a time", registry, o.pulls, limit)
	case !now.Before(o.deadline) && best.ReadingTooOld:
		o.s.notef("%s No newer result arrived within %s.", text, o.timeout)
		return true, &exitError{code: ExitPaused}
	case !now.Before(o.deadline):
		o.s.notef("%s No more came back within %s.", text, o.timeout)
		return true, &exitError{code: ExitPaused}
	}
	if best.ReadingTooOld {
		text += " Waiting for the next probe."
	} else if expected := expectedPulls(budget, best, now, o.pulls-free); !expected.IsZero() {
		text += " More come back " + wording.When(now, expected, o.s.env.Location) + "."
	}
	if text != o.lastNote {
		o.s.notef("%s", text)
		o.lastNote = text
	}
	return false, nil
}

// expectedPulls returns when the account gets the missing pulls back: its forecast, or else what its past pulls say.
func expectedPulls(budget *v1alpha1.PullBudget, account view.Budget, now time.Time, missing int64) quota.Range {
	if !account.Forecast.IsZero() {
		return account.Forecast
	}
	for _, state := range budget.States() {
		if string(state.Account) == account.Account {
			books := quota.New(now, budget.Spec.Settings(), false)
			books.Restore(now, state.State)
			return books.Expected(now, core.Units(missing))
		}
	}
	return quota.Range{}
}

// budget returns the PullBudget that the user named, or that of Docker Hub.
func (o *waitOptions) budget(ctx context.Context, c *cluster.Cluster) (*v1alpha1.PullBudget, error) {
	budgets, err := cluster.Budgets(ctx, c.Client)
	i := slices.IndexFunc(budgets, func(b v1alpha1.PullBudget) bool {
		if o.name == "" {
			return len(budgets) == 1 || b.Spec.Registry == "docker.io"
		}
		return b.Name == o.name || b.Spec.Registry == o.name
	})
	switch {
	case err != nil:
		return nil, err
	case i >= 0:
		return &budgets[i], nil
	case o.name == "":
		return nil, errors.New("there is no PullBudget for Docker Hub: name the registry that is meant")
	}
	return nil, fmt.Errorf("there is no PullBudget for %s: `%s budget` lists them", o.name, o.s.env.program())
}
