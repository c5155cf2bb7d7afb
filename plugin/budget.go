package plugin

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/setup"
	"github.com/pullpace/pace/plugin/view"
)

func newBudget(s *session) *cobra.Command {
	var out output
	var spent bool
	cmd := &cobra.Command{
		Use:   "budget [NAME]",
		Short: "Show what registries still allow, and when more is expected",
		Long: "Show each account that a registry meters: its limit and what is left by the last\n" +
			"reading, what a rollout may spend now, what others use, and when more is expected.\n" +
			"Without a controller the figures are as old as their reading; where Pace is not\n" +
			"installed, the registries that images come from are listed and what is not known.",
		Example: s.examples("budget", "budget hub --spent", "budget -o json"),
		Args:    argCount(0, 1),
	}
	s.runWithWatch(cmd, func(ctx context.Context, c *cluster.Cluster) error {
		return s.showBudgets(ctx, c.Client, cmd.Flags().Arg(0), out, spent)
	})
	out.add(cmd, "table")
	cmd.Flags().BoolVar(&spent, "spent", false, "show who spent the window, and when")
	return cmd
}

// showBudgets shows the PullBudget with that name, or all if name is empty.
func (s *session) showBudgets(ctx context.Context, c client.Reader, name string, out output, spent bool) error {
	budgets, err := cluster.Budgets(ctx, c)
	switch {
	case meta.IsNoMatchError(err) && name == "": // Pace is not installed: show only where images come from
		census, err := setup.Count(ctx, c)
		if err != nil {
			return err
		}
		return show(s, out, view.Unread{Registries: census.Unread(), Unknown: []string{
			"limit and what is left: they are in the registry's answers, which the controller reads",
			"who else draws on them: readings over time show it",
		}}, view.UnreadTable(s.env.program()))
	case err != nil:
		return err
	}
	model := view.Budgets{Items: view.Where(cluster.RowsAt(budgets, s.env.Now()), func(row view.Budget) bool { return name == "" || row.Name == name })}
	if name != "" && len(model.Items) == 0 {
		return fmt.Errorf("there is no PullBudget %q: %d others exist", name, len(budgets))
	}
	if model.Controller, err = cluster.ControllerOf(ctx, c); err != nil {
		return err
	}
	s.warnOfSkew(model.Controller)
	policies, _ := cluster.Policies(ctx, c) // without them the accounts are still worth a look
	var status view.Status
	for i := range policies {
		addPolicy(&status, &policies[i])
	}
	model.Unpaced = status.Unpaced
	if spent {
		return show(s, out, model, view.BudgetSpent)
	}
	return show(s, out, model, view.BudgetTable)
}
