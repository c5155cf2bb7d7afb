package plugin

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/spf13/cobra"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

func newImport(s *session) *cobra.Command {
	o := newImporter(s)
	cmd := &cobra.Command{
		Use:   "import [-f PATH --nodes N] > FILE",
		Short: "Write a scenario for the simulator from manifests or from the cluster",
		Long: "Write a scenario that `simulate` runs as it is. Its list spec.assumptions says what is not\n" +
			"counted, left out or assumed, and every result shows that list.\n\n" +
			"With -f or -k, the workloads come from manifests, and no cluster is contacted. Otherwise the\n" +
			"command reads the cluster's nodes, images, workloads, PullBudgets and PacePolicies, and\n" +
			"changes nothing.\n\n" +
			"--grow-to, --grow-by, --replace-nodes, --roll-out and --outage say what happens, and can be\n" +
			"combined. --login and --mirror say what you already have. If no flag starts any pods, the\n" +
			"cluster doubles. A cluster that is imported without any of these flags gets an empty timeline.\n\n" +
			"With --anonymize, every name (namespaces, workloads, images, registries, pools,\n" +
			"zones) is replaced by a hash with a random salt that is not stored.\n" +
			"Numbers, sizes and the alphabetical order of names are kept.",
		Example: s.examples("simulate import -f manifests/ --nodes 40 --grow-to 200 > friday.yaml",
			"simulate import --replace-nodes --outage quay.io --login > upgrade.yaml", "simulate import --anonymize --name monday > monday.yaml"),
		Args:    argCount(0, 0),
		PreRunE: o.complete,
		RunE: func(cmd *cobra.Command, _ []string) error {
			source, err := o.read(cmd.Context())
			if err != nil {
				return err
			}
			o.manifests.printNotes()
			text, err := source.text(o.plan)
			if err != nil {
				return err
			}
			if _, err := s.env.Out.Write(text); err != nil {
				return err
			}
			_, err = decodeImported(text)
			return errors.Join(err, source.mistakes)
		},
	}
	o.flags(cmd)
	return cmd
}

// readCluster reads what a scenario is made from, but for kubelets. It notes what the user may not read, if it can do
// without. Pods that were read already are not read again.
func readCluster(ctx context.Context, c client.Client, pods []corev1.Pod) (read capture.Cluster, err error) {
	var noNodes, noPods, noRollouts error
	read.Nodes, noNodes = cluster.List[corev1.Node](ctx, c, "nodes", &corev1.NodeList{}, nil)
	if read.Pods = pods; pods == nil {
		read.Pods, noPods = cluster.List[corev1.Pod](ctx, c, "pods", &corev1.PodList{}, nil)
	}
	read.Deployments, err = cluster.List[appsv1.Deployment](ctx, c, "deployments", &appsv1.DeploymentList{}, nil)
	read.Rollouts, noRollouts = cluster.Objects(ctx, c, kube.NewRollout().GroupVersionKind())
	noRollouts = cluster.Unseen(noRollouts, &read.Unread, "the steps of Rollouts, which requires list on rollouts.argoproj.io.")
	if err := cmp.Or(noNodes, noPods, err, noRollouts); err != nil {
		return read, err
	}
	if read.Budgets, err = cluster.Budgets(ctx, c); meta.IsNoMatchError(err) {
		return read, nil // Pace is not installed
	} else if err != nil {
		return read, err
	}
	read.Policies, err = cluster.Policies(ctx, c)
	return read, err
}

// simulateWithin bounds a simulation for which somebody waits, with all that is read before it.
const simulateWithin = 4 * time.Second

// simulateUpgrade simulates that nodes are replaced, without Pace and with it. It returns nil if no limit is known.
// The caller bounds ctx by simulateWithin.
func (s *session) simulateUpgrade(ctx context.Context, read capture.Cluster, replaced func(*corev1.Node) bool, count int) *view.Upgrade {
	timedOut := "the simulator needs longer than " + simulateWithin.String() + "; use `" + s.env.program() + " simulate import` to run it separately"
	if ctx.Err() != nil { // reading a large cluster took all the time, and the scenario would take more
		if len(read.Budgets) == 0 {
			return nil
		}
		return &view.Upgrade{Nodes: count, Not: timedOut}
	}
	upgrade, err := capture.Upgrade(read, replaced, count)
	if err != nil {
		return &view.Upgrade{Not: err.Error()}
	}
	if !slices.ContainsFunc(upgrade.Spec.Registries, func(r scenario.Registry) bool { return len(r.Limiters) > 0 }) {
		return nil
	}
	out := &view.Upgrade{Nodes: view.Sum(upgrade.Spec.Timeline, func(e scenario.Entry) int { return e.ReplaceNodes.Nodes.Number })}
	r, err := simulate.Run(ctx, upgrade, simulate.Options{Version: s.env.Version, Now: s.env.Now})
	switch {
	case ctx.Err() != nil:
		out.Not = timedOut
	case err != nil:
		out.Not = err.Error()
	default:
		figures := view.Each(r.Policies, func(p report.Policy) *view.UpgradeRun {
			return &view.UpgradeRun{Refused: p.ThrottledAttempts, AllReadySeconds: p.MakespanSeconds, HorizonSeconds: r.HorizonSeconds}
		})
		out.Alone, out.Paced = figures[0], figures[1]
	}
	return out
}
