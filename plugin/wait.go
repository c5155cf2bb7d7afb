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
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// waitOptions are for a CI job that pulls images itself, without a pod that Pace could hold.
type waitOptions struct {
	s        *cli.Session
	name     string // a PullBudget or a registry; empty: Docker Hub, or the only PullBudget
	pulls    int64
	timeout  time.Duration
	deadline time.Time
	lastNote string // printed last, to print no line twice in a row
}

func newWait(s *cli.Session) *cobra.Command {
	o := &waitOptions{s: s}
	cmd := &cobra.Command{
		Use:   "wait [BUDGET|REGISTRY] --for-pulls N",
		Short: "Wait until a registry has enough quota for a CI job",
		Long: "Wait until a registry has enough quota for N pulls. Run this in a CI pipeline before a step\n" +
			"that pulls images, so that the step is not throttled (429) and does not use quota that a\n" +
			"rollout is waiting for. The default registry is Docker Hub. If the registry has no known\n" +
			"rate limit, the command returns immediately.\n\n" +
			"Exit codes:\n" +
			"  0  There is enough quota, or no rate limit is known.\n" +
			"  1  An error occurred.\n" +
			"  2  The command line is invalid.\n" +
			"  4  There was not enough quota within --timeout.",
		Example: s.Examples(
			"# Wait up to 10 minutes for 5 pulls from Docker Hub",
			"wait --for-pulls 5 --timeout 10m",
			"# Wait for quota at a registry other than Docker Hub",
			"wait quay.io --for-pulls 20",
		),
		Args: cli.ArgCount(0, 1),
		PreRunE: func(cmd *cobra.Command, args []string) error {
			if o.name = cmp.Or(args...); o.pulls < 1 {
				return cli.Usagef("--for-pulls is required, and must be at least 1; usage: %s", cmd.UseLine())
			}
			return nil
		},
		RunE: s.WithCluster(func(ctx context.Context, c *cluster.Cluster) error {
			o.deadline = s.Env.Now().Add(o.timeout)
			return s.Every(ctx, 5*time.Second, func() (bool, error) { return o.check(ctx, c) })
		}),
	}
	cmd.Flags().Int64Var(&o.pulls, "for-pulls", 0, "number of pulls that the job needs (required)")
	cmd.Flags().DurationVar(&o.timeout, "timeout", 10*time.Minute, "how long to wait for quota")
	return cmd
}

// check prints what the registry allows now, and reports whether the wait is over.
func (o *waitOptions) check(ctx context.Context, c *cluster.Cluster) (bool, error) {
	controller, err := cluster.ControllerOf(ctx, c.Client)
	if err != nil {
		return true, err
	}
	now := o.s.Env.Now()
	if !controller.Alive(now) {
		o.s.Notef("Pace is not running in this cluster, so no rate limit is known: go ahead.")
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
			o.s.Notef("%s reports no rate limit: go ahead.", wording.Registry(row.Registry))
			return true, nil
		}
		limit = max(limit, *row.Limit)
		if available := row.Available[core.ClassCI.String()]; available > free {
			free, best = available, row
		}
	}
	registry := wording.Registry(best.Registry)
	text := fmt.Sprintf("%s allows %s, and %d %s needed.", registry, prose.Plural(free, "pull"), o.pulls, prose.ByCount(o.pulls, "is", "are"))
	if best.ReadingTooOld {
		text = fmt.Sprintf("%s's remaining quota is not known: Pace last probed it at %s, more than a window ago.",
			registry, wording.Clock(now, best.ReadAt, cmp.Or(o.s.Env.Location, time.UTC), "15:04"))
	}
	switch {
	case free >= o.pulls && best.ReadingTooOld:
		o.s.Notef("%s allowed %s when Pace probed it %s ago: go ahead.", registry, prose.Plural(free, "pull"), wording.Age(now, best.ReadAt))
		return true, nil
	case free >= o.pulls:
		o.s.Notef("%s allows %s now: go ahead.", registry, prose.Plural(free, "pull"))
		return true, nil
	case o.pulls > limit:
		return true, fmt.Errorf("%s never allows %d pulls at once: its rate limit is %d. Use credentials or a mirror, or pull fewer images at a time", registry, o.pulls, limit)
	case !now.Before(o.deadline) && best.ReadingTooOld:
		o.s.Notef("%s No newer result arrived within %s.", text, o.timeout)
		return true, &cli.CodeError{Code: cli.ExitPaused}
	case !now.Before(o.deadline):
		o.s.Notef("%s The quota did not recover within %s.", text, o.timeout)
		return true, &cli.CodeError{Code: cli.ExitPaused}
	}
	if best.ReadingTooOld {
		text += " Waiting for the next probe."
	} else if expected := expectedPulls(budget, best, now, o.pulls-free); !expected.IsZero() {
		text += " More quota is expected " + wording.When(now, expected, o.s.Env.Location) + "."
	}
	if text != o.lastNote {
		o.s.Notef("%s", text)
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
	visible, err := cluster.VisibleBudgets(ctx, c.Client, o.name)
	budgets := visible.Budgets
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
		return nil, errors.New("there is no PullBudget for Docker Hub; specify a registry")
	}
	return nil, fmt.Errorf("there is no PullBudget for %s; run `%s budget` to list them", o.name, o.s.Program())
}
