// Package importer has the flags that name manifests or describe an event, and reads what they name.
package importer

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/capture/guess"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor/copies"
	"github.com/pullpace/pace/plugin/inventory"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/manifest"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/scenario"
)

// Importer has the flags of the commands that make a scenario from manifests or from the cluster. A command calls flags
// when it is built, complete as its PreRunE, and then read.
type Importer struct {
	Session         *cli.Session
	name            string
	anonymize       bool
	Manifests       ManifestReader
	nodes           int
	assume          []string
	pool, poolLabel string // the node pool that the question is about; empty: the whole cluster
	policyFile      string
	Plan            capture.Plan // what the flags ask for
}

const maxImportedNodes = capture.MaxNodes

func New(s *cli.Session) *Importer {
	return &Importer{Session: s, Manifests: ManifestReader{forScenario: true}}
}

func (o *Importer) AddFlags(cmd *cobra.Command) {
	o.Manifests.AddFlags(cmd, "to simulate")
	flags := cmd.Flags()
	flags.BoolVar(&o.anonymize, "anonymize", false, "replace every name with a salted hash")
	flags.StringVar(&o.name, "name", "imported", "name of the scenario")
	flags.IntVar(&o.nodes, "nodes", 0, "number of nodes that run the manifests now; required with -f and -k")
	flags.IntVar(&o.Plan.GrowTo, "grow-to", 0, "grow to this number of nodes, and scale the workloads with them")
	flags.Float64Var(&o.Plan.GrowBy, "grow-by", 0, "multiply the nodes by this factor, and scale the workloads with them")
	flags.BoolVar(&o.Plan.ReplaceNodes, "replace-nodes", false, "replace all nodes within an hour")
	flags.BoolVar(&o.Plan.RollOut, "roll-out", false, "give every workload a new image, except Jobs and bare pods; --assume RenewedContainers=low renews only main containers, and =high renews all")
	flags.StringSliceVar(&o.Plan.Outages, "outage", nil, "host of a registry that is down for the first hour; may be repeated")
	flags.StringSliceVar(&o.Plan.Mirrors, "mirror", nil, "host of a registry for which you have a pull-through cache, such as docker.io; may be repeated")
	flags.StringVar((*string)(&o.Plan.Login), "login", "", "the pods that have a pull secret, or else all, pull from Docker Hub with credentials; write --login=paid for a plan without a rate limit")
	flags.BoolVar(&o.Plan.LoginOnNodes, "login-on-nodes", false, "the nodes have the credentials of --login, so pods without a pull secret use them too")
	flags.StringArrayVar(&o.assume, "assume", nil, "settle a guess, as NAME=low or NAME=high; NAME is its code, such as NodeSelectors, or a workload; may be repeated")
	flags.StringVar(&o.poolLabel, "pool-label", "", "node label whose value is the pool's name; defaults to the labels of Karpenter, EKS, GKE, AKS, Cluster API and kOps")
	flags.StringVar(&o.policyFile, "policy", "", "file with a PacePolicy to simulate beside the one in force")
	flags.Lookup("login").NoOptDefVal = string(capture.FreeLogin)
	flags.Lookup("grow-to").Annotations = map[string][]string{cli.WantAnnotation: {"a number of nodes, such as 200; for a factor, use --grow-by"}}
	flags.Lookup("grow-by").Annotations = map[string][]string{cli.WantAnnotation: {"a factor without a unit, such as 2 for twice as many nodes"}}
}

// Args takes nodepool/NAME, or no argument.
func (o *Importer) Args(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		if target, err := cluster.ParseTarget(args[0]); err == nil && target.Kind == cluster.NodePool {
			o.pool, args = target.Name, args[1:]
		}
	}
	return cli.ArgCount(0, 0)(cmd, args)
}

func (o *Importer) Complete(cmd *cobra.Command, _ []string) error {
	given := cmd.Flags().Changed
	switch {
	case o.pool != "" && o.Manifests.Given():
		return cli.Usagef("nodepool/NAME reads the cluster, and cannot be combined with -f or -k")
	case o.pool == "" && given("pool-label"):
		return cli.Usagef("--pool-label requires nodepool/NAME")
	case o.Manifests.Given() && (o.nodes < 1 || o.nodes > maxImportedNodes):
		return cli.Usagef("manifests do not say how many nodes run them now: set --nodes to a number from 1 to %d", maxImportedNodes)
	case !o.Manifests.Given() && given("nodes"):
		return cli.Usagef("--nodes requires -f or -k; to add nodes to the cluster, use --grow-to")
	case given("grow-to") && given("grow-by"):
		return cli.Usagef("--grow-to and --grow-by cannot be combined")
	case given("grow-to") && (o.Plan.GrowTo < 1 || o.Plan.GrowTo > maxImportedNodes):
		return cli.Usagef("--grow-to is %d: want 1 to %d nodes", o.Plan.GrowTo, maxImportedNodes)
	case given("grow-by") && !(o.Plan.GrowBy > 1 && o.Plan.GrowBy <= maxImportedNodes):
		return cli.Usagef("--grow-by is %v: want a factor above 1 that gives at most %d nodes, such as 1.5", o.Plan.GrowBy, maxImportedNodes)
	case o.Plan.LoginOnNodes && !given("login"):
		return cli.Usagef("--login-on-nodes requires --login")
	case given("login"):
		if err := cli.OneOf("--login", string(o.Plan.Login), string(capture.FreeLogin), string(capture.PaidLogin)); err != nil {
			return err
		}
	}
	if err := o.settleGuesses(); err != nil {
		return err
	}
	if given("policy") {
		if err := o.readCandidate(); err != nil {
			return err
		}
	}
	// Scripts fill in the empty timeline of a plain import, so that gets no event.
	if o.Manifests.Given() || o.pool != "" || slices.ContainsFunc([]string{"outage", "mirror", "login", "policy"}, given) {
		o.AssumeAnEvent()
	}
	return nil
}

// settleGuesses reads --assume. To accept what a guess leaves uncounted is to take its low reading.
func (o *Importer) settleGuesses() error {
	var accepted []string
	for _, name := range o.Manifests.accepted() {
		if name == capture.OtherNodesCode {
			name = string(guess.NodeSelectors)
		}
		if guess.WordingOf(guess.Code(name)).Low != "" {
			accepted = append(accepted, name+"="+string(guess.Low))
		}
	}
	settled, err := guess.ParseSettled(append(accepted, o.assume...))
	if err != nil {
		return cli.Usagef("--assume %v", err)
	}
	o.Plan.Reading.Settled = settled
	return nil
}

// NoteIdleSettlements warns of the names in --assume that settle nothing in a draft, which are most likely misspelled.
func (o *Importer) NoteIdleSettlements(d *draft.Scenario) {
	for _, name := range slices.Sorted(maps.Keys(o.Plan.Reading.Settled)) {
		isUsed := slices.ContainsFunc(d.Guesses, func(g guess.Guess) bool { return g.SettledBy == name })
		if !isUsed && guess.WordingOf(guess.Code(name)).Code == "" {
			o.Session.Notef("warning: --assume %s has no effect, because no guess of this event has that code or workload", name)
		}
	}
}

// AssumeAnEvent lets the cluster double, unless a flag starts pods. [Importer.Read] says so, once there is a cluster to double.
func (o *Importer) AssumeAnEvent() {
	if !o.Plan.HasEvent() {
		o.Plan.GrowBy = 2
		o.Plan.Guessed = true
	}
}

// Source is what an importer has read. It gives the scenario of any plan without reading again.
type Source struct {
	// Nodes is the number of nodes that run ordinary pods before the plan's events.
	Nodes int
	// Mistakes has the errors in the manifests. The scenario lacks the objects that have one.
	Mistakes error
	// Budgets are the PullBudgets of the cluster or the manifests. There are none with --anonymize, because they have names.
	Budgets []v1alpha1.PullBudget
	// NodeOnly has the images that the new nodes of the importer's plan would not get from a registry.
	NodeOnly view.NodeOnlyImages
	draft    func(capture.Plan) (*draft.Scenario, error)
	// Resized returns the same manifests on another number of nodes. It is nil for a cluster.
	Resized func(nodes int) *Source
	// WithDaemonSets returns the same manifests with a number of further DaemonSets, each with its own image from Docker Hub. It is
	// nil for a cluster.
	WithDaemonSets func(count int) *Source
	// IsAnonymous says that its scenarios have hashes in place of names.
	IsAnonymous bool

	files manifest.Result // empty for a cluster
	reach reach
}

// Read reads the manifests, or the cluster if the flags name none.
func (o *Importer) Read(ctx context.Context) (*Source, error) {
	source, err := o.read(ctx)
	switch {
	case err == nil && o.Plan.Guessed:
		o.Session.Notef("assuming that the %s doubles; for another event, use --grow-to, --grow-by, --replace-nodes or --roll-out", o.subject())
	case !o.Manifests.Given() && isUnreachable(err):
		// The error is not wrapped, because it would be explained again, with the advice inside its parentheses.
		return nil, fmt.Errorf("%v. With -f, no cluster is needed: name your manifests with -f PATH --nodes N", o.Session.ExplainError(err))
	}
	return source, err
}

// isUnreachable reports whether an error says that no cluster is configured, or that it does not answer.
func isUnreachable(err error) bool {
	_, failedRequest := errors.AsType[*url.Error](err)
	return errors.Is(err, cluster.ErrNoKubeconfig) || errors.Is(err, context.DeadlineExceeded) || failedRequest && !errors.Is(err, context.Canceled)
}

func (o *Importer) read(ctx context.Context) (*Source, error) {
	names := capture.Plain()
	if o.anonymize {
		names = capture.Anonymous([]byte(rand.Text()))
	}
	if o.Manifests.Given() {
		files, err := o.readManifests(ctx)
		if err != nil {
			return nil, err
		}
		return o.onNodes(files, names, o.nodes), nil
	}
	c, err := o.Session.Connect()
	if err != nil {
		return nil, err
	}
	stop := o.Session.ShowProgress(ctx, func() string { return "reading the cluster" })
	live, reach, err := o.readCluster(ctx, c)
	stop()
	if err != nil {
		return nil, err
	}
	nodeOnly := o.nodeOnlyInCluster(ctx, c.Client, live)
	if o.Plan.ReplaceNodes {
		live.Pods = copies.Without(live.Pods, nodeOnly.LostImages)
	}
	nodeOnly = o.withoutNames(nodeOnly)
	ofPlan := func(plan capture.Plan) (*draft.Scenario, error) {
		d, err := capture.Draft(live, o.name, names, plan)
		o.addAccepted(d, manifest.Result{})
		if err == nil && o.Plan.ReplaceNodes {
			noteLost(d, nodeOnly.LostImages)
		}
		return d, err
	}
	return &Source{Nodes: capture.UsableNodes(live), Budgets: o.unlessAnonymous(live.Budgets), NodeOnly: nodeOnly, IsAnonymous: o.anonymize, draft: ofPlan, reach: reach}, nil
}

func (o *Importer) subject() string {
	if o.pool != "" {
		return "pool"
	}
	return "cluster"
}

// readCluster reads the whole cluster, or the pool that was named.
func (o *Importer) readCluster(ctx context.Context, c *cluster.Cluster) (live capture.Cluster, r reach, err error) {
	objects := inventory.New(c)
	if o.pool == "" {
		live, err = objects.ForSimulation(ctx, o.Session.Env.Now())
	} else {
		live, err = o.readPool(ctx, c, objects)
	}
	r.policies = live.Policies
	if err != nil || o.Plan.Candidate == nil {
		return live, r, err
	}
	r.pods = lists.Map(live.Pods, func(p corev1.Pod) metav1.ObjectMeta { return p.ObjectMeta })
	r.namespaces, err = objects.Namespaces.All(ctx)
	return live, r, cluster.Unseen(err, &live.Unread, "the labels that policies select, which requires list on namespaces.")
}

func (o *Importer) readPool(ctx context.Context, c *cluster.Cluster, objects *inventory.Inventory) (capture.Cluster, error) {
	pool, err := cluster.PoolOf(ctx, c.Client, o.pool, o.poolLabel)
	if err != nil {
		return capture.Cluster{}, err
	}
	if !slices.ContainsFunc(pool.Nodes, func(n corev1.Node) bool { return !n.Spec.Unschedulable }) {
		return capture.Cluster{}, fmt.Errorf("nodepool/%s has no usable node, so nothing shows what runs on it. Name its manifests with -f PATH --nodes 1 instead", o.pool)
	}
	return objects.ForPool(ctx, o.Session.Env.Now(), pool)
}

func (o *Importer) onNodes(files capture.Manifests, names capture.Names, nodes int) *Source {
	files.Nodes = nodes
	return &Source{
		Nodes:       nodes,
		Mistakes:    o.Manifests.Err(),
		NodeOnly:    o.withoutNames(o.nodeOnlyInFiles(files)),
		IsAnonymous: o.anonymize,
		files:       files.Files,
		reach:       reachOfManifests(files),
		Budgets:     o.unlessAnonymous(files.Files.Surroundings.Budgets),
		draft: func(plan capture.Plan) (*draft.Scenario, error) {
			d, err := capture.DraftManifests(files, o.name, names, plan)
			o.addAccepted(d, files.Files)
			return d, err
		},
		Resized: func(nodes int) *Source { return o.onNodes(files, names, nodes) },
		WithDaemonSets: func(count int) *Source {
			more := files
			more.Files.Workloads = slices.Concat(files.Files.Workloads, furtherDaemonSets(count))
			return o.onNodes(more, names, nodes)
		},
	}
}

func furtherDaemonSets(count int) (all []manifest.Workload) {
	for i := range count {
		target := cluster.Target{Kind: cluster.DaemonSet, Name: fmt.Sprint("further-daemonset-", i+1)}
		pod := corev1.PodSpec{Containers: []corev1.Container{{Name: "agent", Image: "docker.io/example/" + target.Name + ":1"}}}
		all = append(all, manifest.Workload{Description: cluster.DescribePods(target, "", pod, 1)})
	}
	return all
}

func (o *Importer) unlessAnonymous(budgets []v1alpha1.PullBudget) []v1alpha1.PullBudget {
	if o.anonymize {
		return nil
	}
	return budgets
}

// Draft returns the draft of a plan.
func (i *Source) Draft(plan capture.Plan) (*draft.Scenario, error) {
	d, err := i.draft(plan)
	if err != nil {
		return nil, cmp.Or(i.Mistakes, cli.Usagef("%v", err))
	}
	return d, nil
}

// Scenario returns the scenario of a plan.
func (i *Source) Scenario(plan capture.Plan) (*scenario.Scenario, error) {
	d, err := i.Draft(plan)
	if err != nil {
		return nil, err
	}
	return d.Decode()
}

// CheckFile returns an error if `simulate` would refuse the file of a valid draft. Files have limits that drafts do not.
func CheckFile(text []byte) error {
	if _, err := scenario.Decode(text); err != nil {
		return fmt.Errorf("the scenario was written, but `simulate` cannot read it: %w. `plan` has no such limit", err)
	}
	return nil
}

func (o *Importer) readManifests(ctx context.Context) (capture.Manifests, error) {
	if err := o.Manifests.ReadAll(ctx, o.Session, nil, NoOwnedPods); err != nil {
		o.Manifests.PrintNotes() // no scenario will have them
		return capture.Manifests{}, err
	}
	namespace := *o.Session.Flags.Namespace
	return capture.Manifests{Files: o.Manifests.Reader.Result(namespace), Namespace: cmp.Or(namespace, metav1.NamespaceDefault), Nodes: o.nodes}, nil
}
