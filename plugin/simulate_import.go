package plugin

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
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
	var name string
	var anonymize bool
	cmd := &cobra.Command{
		Use:   "import [--anonymize] > FILE",
		Short: "Export the cluster as a scenario file for the simulator",
		Long: "Export the cluster's nodes, images, workloads, PullBudgets and PacePolicies as a\n" +
			"scenario. Nothing in the cluster is changed. Comments mark the values that cannot be\n" +
			"read from a cluster, such as image layers, rate limit window types and disk speeds.\n" +
			"The scenario's timeline is empty, so add the events that you want to test.\n\n" +
			"With --anonymize, every name (namespaces, workloads, images, registries, pools,\n" +
			"zones) is replaced by a hash with a random salt that is not stored.\n" +
			"Numbers and sizes are kept.",
		Example: s.examples("simulate import > monday.yaml", "simulate import --anonymize --name monday > monday.yaml"),
		Args:    argCount(0, 0),
		RunE: s.withCluster(func(ctx context.Context, c *cluster.Cluster) error {
			read, err := readCluster(ctx, c.Client, nil)
			if err != nil {
				return err
			}
			read.Now = s.env.Now()
			read.DaemonSets, err = cluster.List[appsv1.DaemonSet](ctx, c.Client, "daemonsets", &appsv1.DaemonSetList{}, nil)
			if err := cluster.Unseen(err, &read.Unread, "the update strategies of DaemonSets, which requires list on daemonsets.apps."); err != nil {
				return err
			}
			read.DisruptionBudgets, err = cluster.List[policyv1.PodDisruptionBudget](ctx, c.Client, "poddisruptionbudgets", &policyv1.PodDisruptionBudgetList{}, nil)
			if err := cluster.Unseen(err, &read.Unread, "PodDisruptionBudgets, which requires list on poddisruptionbudgets.policy."); err != nil {
				return err
			}
			if read.Kubelets, err = capture.AskKubelets(ctx, c, capture.Samples(read)); err != nil {
				read.Unread = append(read.Unread, "the configuration of some kubelets, which requires the get permission on nodes/proxy.")
			}
			names := capture.Plain()
			if anonymize {
				names = capture.Anonymous([]byte(rand.Text()))
			}
			text := capture.Scenario(read, name, names)
			if _, err := s.env.Out.Write(text); err != nil {
				return err
			}
			if _, err := scenario.Decode(text); err != nil {
				return fmt.Errorf("the file needs an edit before it can be simulated:\n%w", err)
			}
			return nil
		}),
	}
	cmd.Flags().BoolVar(&anonymize, "anonymize", false, "replace every name with a salted hash")
	cmd.Flags().StringVar(&name, "name", "imported", "name of the scenario")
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
		read.Unread = append(read.Unread, "PullBudgets and PacePolicies: Pace is not installed.")
		return read, nil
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
		out.Not = "the simulator needs longer than " + simulateWithin.String() + "; use `" + s.env.program() + " simulate import` to run it separately"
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
