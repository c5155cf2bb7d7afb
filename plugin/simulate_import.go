package plugin

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

type importOptions struct {
	s         *session
	name      string
	anonymize bool
	manifests manifestReader
	nodes     int
	plan      capture.Plan
}

// maxImportedNodes is the most that a scenario accepts.
const maxImportedNodes = 500_000

func newImport(s *session) *cobra.Command {
	o := &importOptions{s: s, manifests: manifestReader{disruptionBudgets: true}}
	cmd := &cobra.Command{
		Use:   "import [-f PATH --nodes N] > FILE",
		Short: "Write a scenario for the simulator from manifests or from the cluster",
		Long: "Write a scenario that `simulate` runs as it is. Comments mark each assumption.\n\n" +
			"With -f or -k, the workloads come from manifests, and no cluster is contacted. Otherwise the\n" +
			"command reads the cluster's nodes, images, workloads, PullBudgets and PacePolicies, and\n" +
			"changes nothing.\n\n" +
			"--grow-to, --grow-by, --replace-nodes, --roll-out and --outage say what happens, and can be\n" +
			"combined. --login and --mirror say what you already have. If no flag starts any pods, the\n" +
			"cluster doubles. A cluster that is imported without any of these flags gets an empty timeline.\n\n" +
			"With --anonymize, every name (namespaces, workloads, images, registries, pools,\n" +
			"zones) is replaced by a hash with a random salt that is not stored.\n" +
			"Numbers and sizes are kept.",
		Example: s.examples("simulate import -f manifests/ --nodes 40 --grow-to 200 > friday.yaml",
			"simulate import --replace-nodes --outage quay.io --login > upgrade.yaml", "simulate import --anonymize --name monday > monday.yaml"),
		Args:    argCount(0, 0),
		PreRunE: o.complete,
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.manifests.given() {
				return o.fromManifests()
			}
			return s.withCluster(o.fromCluster)(cmd, args)
		},
	}
	o.manifests.flags(cmd, "to simulate")
	flags := cmd.Flags()
	flags.BoolVar(&o.anonymize, "anonymize", false, "replace every name with a salted hash")
	flags.StringVar(&o.name, "name", "imported", "name of the scenario")
	flags.IntVar(&o.nodes, "nodes", 0, "number of nodes that run the manifests now; required with -f and -k")
	flags.IntVar(&o.plan.GrowTo, "grow-to", 0, "grow to this number of nodes, and scale the workloads with them")
	flags.Float64Var(&o.plan.GrowBy, "grow-by", 0, "multiply the nodes by this factor, and scale the workloads with them")
	flags.BoolVar(&o.plan.ReplaceNodes, "replace-nodes", false, "replace all nodes within an hour")
	flags.BoolVar(&o.plan.RollOut, "roll-out", false, "roll out a new image of every workload")
	flags.StringSliceVar(&o.plan.Outages, "outage", nil, "host of a registry that is down for the first hour; may be repeated")
	flags.StringSliceVar(&o.plan.Mirrors, "mirror", nil, "host of a registry for which you have a pull-through cache, such as docker.io; may be repeated")
	flags.StringVar((*string)(&o.plan.Login), "login", "", "pods pull from Docker Hub with credentials; write --login=paid for a plan without a rate limit")
	flags.Lookup("login").NoOptDefVal = string(capture.FreeLogin)
	return cmd
}

func (o *importOptions) complete(cmd *cobra.Command, _ []string) error {
	given := cmd.Flags().Changed
	switch {
	case o.manifests.given() && (o.nodes < 1 || o.nodes > maxImportedNodes):
		return usagef("manifests do not say how many nodes run them now: set --nodes to a number from 1 to %d", maxImportedNodes)
	case !o.manifests.given() && given("nodes"):
		return usagef("--nodes requires -f or -k; to add nodes to the cluster, use --grow-to")
	case given("grow-to") && given("grow-by"):
		return usagef("--grow-to and --grow-by cannot be combined")
	case given("grow-to") && (o.plan.GrowTo < 1 || o.plan.GrowTo > maxImportedNodes):
		return usagef("--grow-to is %d: want 1 to %d nodes", o.plan.GrowTo, maxImportedNodes)
	case given("grow-by") && !(o.plan.GrowBy > 1 && o.plan.GrowBy <= maxImportedNodes):
		return usagef("--grow-by is %v: want a factor above 1, such as 1.5", o.plan.GrowBy)
	case given("login"):
		if err := oneOf("--login", string(o.plan.Login), string(capture.FreeLogin), string(capture.PaidLogin)); err != nil {
			return err
		}
	}
	// Scripts fill in the empty timeline of a plain import, so that gets no event.
	if !o.plan.HasEvent() && (o.manifests.given() || slices.ContainsFunc([]string{"outage", "mirror", "login"}, given)) {
		o.plan.GrowBy = 2
		o.s.notef("assuming that the cluster doubles; for another event, use --grow-to, --grow-by, --replace-nodes or --roll-out")
	}
	return nil
}

func (o *importOptions) names() capture.Names {
	if o.anonymize {
		return capture.Anonymous([]byte(rand.Text()))
	}
	return capture.Plain()
}

func (o *importOptions) fromManifests() error {
	o.manifests.command = fmt.Sprint("simulate import --nodes ", o.nodes)
	if err := o.manifests.readAll(o.s, nil, noOwnedPods); err != nil {
		return err
	}
	namespace := *o.s.flags.Namespace
	read := capture.Manifests{Files: o.manifests.reader.Result(namespace), Namespace: cmp.Or(namespace, metav1.NamespaceDefault), Nodes: o.nodes}
	text, err := capture.FromManifests(read, o.name, o.names(), o.plan)
	if err != nil {
		return cmp.Or(o.manifests.err(), usagef("%v", err))
	}
	return errors.Join(o.write(text), o.manifests.err())
}

func (o *importOptions) fromCluster(ctx context.Context, c *cluster.Cluster) error {
	read, err := readCluster(ctx, c.Client, nil)
	if err != nil {
		return err
	}
	read.Now = o.s.env.Now()
	read.DaemonSets, err = cluster.List[appsv1.DaemonSet](ctx, c.Client, "daemonsets", &appsv1.DaemonSetList{}, nil)
	if err := cluster.Unseen(err, &read.Unread, "the update strategies of DaemonSets, which requires list on daemonsets.apps."); err != nil {
		return err
	}
	read.DisruptionBudgets, err = cluster.List[policyv1.PodDisruptionBudget](ctx, c.Client, "poddisruptionbudgets", &policyv1.PodDisruptionBudgetList{}, nil)
	if err := cluster.Unseen(err, &read.Unread, "PodDisruptionBudgets, which requires list on poddisruptionbudgets.policy."); err != nil {
		return err
	}
	read.StatefulSets, err = cluster.List[appsv1.StatefulSet](ctx, c.Client, "statefulsets", &appsv1.StatefulSetList{}, nil)
	if err := cluster.Unseen(err, &read.Unread, "the pod management of StatefulSets, which requires list on statefulsets.apps."); err != nil {
		return err
	}
	read.CronJobs, err = cluster.List[batchv1.CronJob](ctx, c.Client, "cronjobs", &batchv1.CronJobList{}, nil)
	if err := cluster.Unseen(err, &read.Unread, "CronJobs, which requires list on cronjobs.batch."); err != nil {
		return err
	}
	if read.Kubelets, err = capture.AskKubelets(ctx, c, capture.Samples(read)); err != nil {
		read.Unread = append(read.Unread, "the configuration of some kubelets, which requires the get permission on nodes/proxy.")
	}
	text, err := capture.Planned(read, o.name, o.names(), o.plan)
	if err != nil {
		return usagef("%v", err)
	}
	return o.write(text)
}

func (o *importOptions) write(text []byte) error {
	if _, err := o.s.env.Out.Write(text); err != nil {
		return err
	}
	if _, err := scenario.Decode(text); err != nil {
		return fmt.Errorf("the file needs an edit before it can be simulated:\n%w", err)
	}
	return nil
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
