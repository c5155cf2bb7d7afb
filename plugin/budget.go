package plugin

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/setup"
	"github.com/pullpace/pace/plugin/status/overview"
	"github.com/pullpace/pace/plugin/view"
)

func newBudget(s *cli.Session) *cobra.Command {
	var out cli.Output
	var spent bool
	cmd := &cobra.Command{
		Use:   "budget [NAME]",
		Short: "Show each registry's rate limit and remaining quota",
		Long: "Show the rate limit and the remaining quota of each account. An account is the user or\n" +
			"egress IP to which a registry applies its rate limit. NAME selects one PullBudget.\n\n" +
			"REMAINING is the quota that the registry reported at Pace's last probe, minus the pulls\n" +
			"that have started since. AVAILABLE is the part of the remaining quota that a rollout may\n" +
			"use now. Use -o wide for more columns.\n\n" +
			"If Pace is not installed, the command lists the registries that the cluster pulls from.",
		Example: s.Examples(
			"# Show all accounts",
			"budget",
			`# Show which workloads used the quota of the PullBudget "hub"`,
			"budget hub --spent",
			"# Print all accounts as JSON for a script",
			"budget -o json",
		),
		Args: cli.ArgCount(0, 1),
	}
	s.RunWithWatch(cmd, func(ctx context.Context, c *cluster.Cluster) error {
		return showBudgets(ctx, s, c.Client, cmd.Flags().Arg(0), out, spent)
	})
	out.AddFlag(cmd, "table")
	cmd.Flags().BoolVar(&spent, "spent", false, "show which namespaces and workloads used the quota")
	return cmd
}

// showBudgets shows the PullBudget with that name, or all if name is empty.
func showBudgets(ctx context.Context, s *cli.Session, c client.Reader, name string, out cli.Output, spent bool) error {
	visible, err := cluster.VisibleBudgets(ctx, c, name)
	switch {
	case meta.IsNoMatchError(err) && name == "": // Pace is not installed: show only where images come from
		census, err := setup.Count(ctx, c)
		if err != nil {
			return err
		}
		return cli.Show(s, out, view.Unread{Registries: census.Unread(), Unknown: []string{
			"rate limit and remaining quota: Pace's controller probes each registry for them",
			"usage by other clients: the controller derives it from repeated probes",
		}}, view.UnreadTable(s.Program()))
	case err != nil:
		return err
	}
	model := view.Budgets{Items: lists.Filter(cluster.RowsAt(visible.Budgets, s.Env.Now()), func(row view.Budget) bool { return name == "" || row.Name == name })}
	if name != "" && len(model.Items) == 0 {
		return fmt.Errorf("there is no PullBudget %q; run `%s budget` to list them", name, s.Program())
	}
	if model.Controller, err = cluster.ControllerOf(ctx, c); err != nil {
		return err
	}
	s.WarnOfSkew(model.Controller)
	if visible.Note != "" {
		s.Notef("%s", visible.Note)
	}
	policies, _ := cluster.Policies(ctx, c) // without them the accounts are still worth a look
	var status view.Status
	for i := range policies {
		overview.AddPolicy(&status, &policies[i])
	}
	model.Unpaced = status.Unpaced
	if spent {
		return cli.Show(s, out, model, view.BudgetSpent)
	}
	return cli.Show(s, out, model, view.BudgetTable)
}
