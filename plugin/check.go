package plugin

import (
	"math"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/view"
)

func newCheck(s *cli.Session) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "check",
		Short:   "Like cost, but as a pass or fail for scripts and autoscalers; also tests mirrors",
		Long:    "Check whether a rollout or a scale-up fits into the rate limits, or whether nodes use a mirror.",
		Example: s.Examples("check rollout deploy/api -n shop", "check scaleup general --nodes 40", "check mirror --dry-run"),
		Args:    cli.ArgCount(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return cli.Usagef("specify what to check; usage: %s rollout TYPE/NAME, %[1]s scaleup NODEPOOL --nodes N, or %[1]s mirror", cmd.CommandPath())
		},
	}
	cmd.AddCommand(newCheckRollout(s), newCheckScaleUp(s), newCheckMirror(s))
	return cmd
}

// gateAnswer turns the verdict of a price into an answer. An unknown price allows, as the controller does.
func gateAnswer(s *cli.Session, verdict string, finish view.Window) (decision string, retryAfter int64) {
	if verdict != v1alpha1.QuoteHold {
		return "allow", 0
	}
	return "hold", max(int64(math.Ceil(finish.From.Sub(s.Env.Now()).Seconds())), 0)
}
