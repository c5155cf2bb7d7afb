package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/plan/importer"
	"github.com/pullpace/pace/plugin/pricing"
	"github.com/pullpace/pace/plugin/setup"
	"github.com/pullpace/pace/plugin/setup/installation"
	"github.com/pullpace/pace/plugin/view"
)

type prePullOptions struct {
	cli.WorkloadArgs
	manifests   importer.ManifestReader
	s           *cli.Session
	out         cli.Output
	dry         cli.DryRun
	plainImages []string // images that are not of a container of target
	nodes       string
	keep        bool
	newNodes    bool
	wait        bool
	timeout     time.Duration
}

func newPrePull(s *cli.Session) *cobra.Command {
	o := &prePullOptions{s: s}
	cmd := &cobra.Command{
		Use:   "prepull [TYPE/NAME [--image CONTAINER=IMAGE] | IMAGE... | -f FILE | -k DIR | --new-nodes]",
		Short: "Pre-pull images onto nodes before pods need them",
		Long: "Pre-pull images onto nodes ahead of a rollout, scale-up or node upgrade. A pre-pull uses\n" +
			"only spare quota and never runs the image. A later rollout of the image starts without\n" +
			"pulling.\n\n" +
			"A workload's images are pulled onto the nodes that it runs on, and onto at least\n" +
			"three nodes in total. Images that you name without a workload are pulled onto all nodes. With -f or\n" +
			"-k, each workload in the manifests gets its own PrePull object.\n\n" +
			"Ctrl-C stops watching, but the pulls continue.\n\n" +
			"Exit codes:\n" +
			"  0  All nodes have the images.\n" +
			"  1  An error occurred, or an image cannot be pulled.\n" +
			"  2  The command line is invalid.\n" +
			"  4  The pulls did not finish within --timeout.",
		Example: s.Examples(
			"# Pre-pull the next version of a Deployment's image",
			"prepull deploy/api -n shop --image api=docker.io/acme/api:2.4.1",
			"# Pre-pull every image of a release",
			"prepull -f release.yaml",
			"# Pre-pull one image onto all nodes",
			"prepull docker.io/acme/agent:7 --nodes all",
			"# Prepare a scale-up, without waiting for the pulls",
			"prepull deploy/api --nodes 20 --wait=false",
			"# Pre-pull this namespace's images onto each new node",
			"prepull --new-nodes -n shop",
			"# Print the PrePull manifest, to commit it to a Git repository",
			"prepull deploy/api --dry-run=client -o yaml",
		),
		Args:    cli.ArgCount(0, 20),
		PreRunE: o.complete,
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.printsManifests() && !o.manifests.Given() { // this needs no cluster
				return o.print(o.prePull(*s.Flags.Namespace))
			}
			return s.WithCluster(o.run)(cmd, args)
		},
	}
	o.out.AddFlag(cmd, "table")
	o.dry.AddFlag(cmd)
	cmd.Flags().StringArrayVar(&o.ImageFlags, "image", nil, "the workload's next image, as CONTAINER=IMAGE; may be repeated")
	o.manifests.AddFlags(cmd, "to pre-pull")
	cmd.Flags().StringVar(&o.nodes, "nodes", "", `number of nodes to pre-pull onto, or "all"`)
	cmd.Flags().BoolVar(&o.keep, "keep", false, "also pre-pull onto nodes that join later, until the PrePull is deleted")
	cmd.Flags().BoolVar(&o.newNodes, "new-nodes", false, "pre-pull this namespace's images onto each node that joins a node pool where they run, until the PrePull is deleted")
	cmd.Flags().BoolVar(&o.wait, "wait", true, "wait until all nodes have the images")
	cmd.Flags().DurationVar(&o.timeout, "timeout", cli.DefaultMaxWait, "how long to wait for the pulls to finish")
	return cmd
}

func (o *prePullOptions) complete(cmd *cobra.Command, args []string) error {
	inFiles := o.manifests.Given()
	if o.newNodes {
		if inFiles || len(args)+len(o.ImageFlags) > 0 || o.nodes != "" {
			return cli.Usagef("--new-nodes cannot be combined with a workload, images, files or --nodes; usage: %s", cmd.UseLine())
		}
		return nil
	}
	if inFiles == (len(args) > 0) {
		return cli.Usagef("specify a workload, images or a file; usage: %s", cmd.UseLine())
	}
	if !inFiles {
		if _, err := cluster.ParseTarget(args[0]); err != nil {
			o.plainImages, args = args, nil
		}
	}
	if len(args) > 1 {
		return cli.Usagef("specify either one workload or a list of images; usage: %s", cmd.UseLine())
	}
	if err := o.Parse(args); err != nil {
		return err
	}
	for _, image := range o.plainImages {
		if _, _, ok := inspect.NormalImage(image); !ok {
			return cli.Usagef("%q is neither TYPE/NAME nor an image", image)
		}
	}
	switch {
	case o.plainImages != nil && len(o.Images) > 0:
		return cli.Usagef("--image requires a workload; usage: %s", cmd.UseLine())
	case o.plainImages == nil && !inFiles && !slices.Contains(cluster.RollingKinds(), o.Target.Kind):
		return cli.Usagef("%s: prepull supports Deployments, StatefulSets, DaemonSets and Argo Rollouts; for other kinds, list the images instead", o.Target)
	case o.timeout <= 0:
		return cli.Usagef("--timeout must be more than 0, such as 30m")
	}
	if o.nodes != "" && !strings.EqualFold(o.nodes, v1alpha1.AllNodes) {
		if n, err := strconv.Atoi(o.nodes); err != nil || n < 1 {
			return cli.Usagef("--nodes %q is neither a number nor all", o.nodes)
		}
	}
	if inFiles {
		return o.manifests.ReadAll(cmd.Context(), o.s, o.Images, importer.NoOwnedPods)
	}
	return nil
}

// notInNames matches what names in Kubernetes cannot have.
var notInNames = regexp.MustCompile(`[^a-z0-9]+`)

// prePull returns the PrePull for these options. Its name has the workload and the new tag: "api-2-4-1".
func (o *prePullOptions) prePull(namespace string) *v1alpha1.PrePull {
	p := &v1alpha1.PrePull{}
	p.SetGroupVersionKind(v1alpha1.GroupVersion().WithKind(inspect.PrePullKind))
	p.Namespace = namespace
	if o.newNodes {
		p.Name, p.Spec.NewNodes = "new-nodes", true
		return p
	}
	name := o.Target.Name
	if o.plainImages == nil || len(o.ImageFlags) > 0 {
		p.Spec.Workload = &v1alpha1.PrePullWorkload{Kind: string(o.Target.Kind), Name: o.Target.Name}
	} else if name == "" {
		name, _, _ = strings.Cut(path.Base(o.plainImages[0]), "@")
	}
	for _, flag := range o.ImageFlags {
		container, image, _ := strings.Cut(flag, "=")
		p.Spec.Images = append(p.Spec.Images, v1alpha1.PrePullImage{Container: container, Image: image})
		_, name, _ = strings.Cut(path.Base(image), ":")
		name = o.Target.Name + "-" + name
	}
	p.Spec.Images = append(p.Spec.Images, lists.Map(o.plainImages, func(image string) v1alpha1.PrePullImage { return v1alpha1.PrePullImage{Image: image} })...)
	p.Name = strings.Trim(notInNames.ReplaceAllString(strings.ToLower(name), "-"), "-")
	p.Name = strings.TrimRight(p.Name[:min(len(p.Name), 50)], "-")
	if n, err := strconv.Atoi(o.nodes); err == nil {
		p.Spec.Nodes = new(intstr.FromInt32(int32(n)))
	} else if o.nodes != "" {
		p.Spec.Nodes = new(intstr.FromString(v1alpha1.AllNodes))
	}
	p.Spec.Keep = o.keep
	return p
}

// printsManifests reports whether the command only prints manifests.
func (o *prePullOptions) printsManifests() bool { return o.dry == "client" && o.out == "yaml" }

func (o *prePullOptions) print(all ...*v1alpha1.PrePull) error {
	return setup.Print(o.s.Env.Out, lists.Map(all, func(p *v1alpha1.PrePull) *unstructured.Unstructured {
		return setup.Object(inspect.PrePullKind, p.Namespace, p.Name, p.Spec)
	}))
}

func (o *prePullOptions) run(ctx context.Context, c *cluster.Cluster) (err error) {
	if o.newNodes {
		return o.runForNewNodes(ctx, c)
	}
	var all []*v1alpha1.PrePull
	if !o.manifests.Given() {
		all = append(all, o.prePull(c.Namespace))
	} else if all, err = o.fromManifests(ctx, c); err != nil {
		return err
	}
	fileErrs := o.manifests.Err()
	if o.printsManifests() {
		return errors.Join(o.print(all...), fileErrs)
	}
	controller, err := cluster.ControllerOf(ctx, c.Client)
	if err := cmp.Or(err, cluster.Working(controller, o.s.Env.Now(), o.s.Program()), o.checkServed(ctx, c.Client)); err != nil {
		return err
	}
	models := make([]view.PrePull, len(all))
	for i, p := range all { // price all of them before the first one is created
		name := p.Name
		p.GenerateName, p.Name = name+"-", ""
		if !o.keep {
			p.Spec.TTLSecondsAfterFinished = new(int32(time.Hour.Seconds())) // so that people can still look at it
		}
		if models[i], err = o.price(ctx, c.Client, p); err != nil {
			return err
		}
		if o.manifests.Given() {
			models[i].Name, models[i].Named = name, true
		}
		if err := o.showStep(models[i], view.PrePullPlan); err != nil {
			return err
		}
	}
	if o.dry.On() {
		o.s.Notef("dry run: nothing was changed")
		all = nil
	}
	for i, p := range all {
		if err := c.Client.Create(ctx, p, client.FieldOwner(cluster.FieldManager)); err != nil {
			return fmt.Errorf("creating the PrePull: %w", err)
		}
		models[i].Name, models[i].Started = p.Name, o.s.Env.Now()
	}
	var verdict error // the first one that is not nil
	for i, m := range models {
		if o.dry.On() || !o.wait {
			err = o.finish(m, nil)
		} else {
			err = o.watch(ctx, c, all[i], m)
		}
		verdict = cmp.Or(verdict, err)
	}
	return cmp.Or(fileErrs, verdict)
}

// runForNewNodes creates the PrePull that serves nodes when they join.
func (o *prePullOptions) runForNewNodes(ctx context.Context, c *cluster.Cluster) error {
	p := o.prePull(c.Namespace)
	if o.dry != "client" {
		if err := o.checkServed(ctx, c.Client); err != nil {
			return err
		}
		err := o.dry.Client(c.Client).Create(ctx, p, client.FieldOwner(cluster.FieldManager))
		if err != nil && !apierrors.IsAlreadyExists(err) {
			return fmt.Errorf("creating the PrePull: %w", err)
		}
	}
	if o.dry.On() {
		o.s.Notef("dry run: nothing was changed")
		return nil
	}
	o.s.Notef("Each new node will pre-pull the images that namespace %s runs in that node's pool. To stop this, run: %s", p.Namespace, shell.Command("kubectl delete prepull %s -n %s", p.Name, p.Namespace))
	return o.finish(view.PrePull{Namespace: p.Namespace, Name: p.Name, State: view.Progressing, At: o.s.Env.Now()}, nil)
}

func (o *prePullOptions) checkServed(ctx context.Context, c client.Reader) error {
	if installation.ServesPrePulls(ctx, c) {
		return nil
	}
	return fmt.Errorf("this installation of Pace does not support pre-pulls; run `%s install --without-pacing=false`", o.s.Program())
}

// showStep prints how far it is, if the output is for people. Programs get one answer at the end, from finish.
func (o *prePullOptions) showStep(m view.PrePull, page func(io.Writer, view.PrePull, view.Style) error) error {
	if !o.out.ForPeople() {
		return nil
	}
	return cli.ShowProgress(o.s, m, page, view.PrePullLine)
}

// finish prints the final answer, if the output is for programs.
func (o *prePullOptions) finish(m view.PrePull, verdict error) error {
	if !m.Started.IsZero() && !o.wait {
		o.s.Notef("started: %s", shell.Command("kubectl get prepull %s -n %s", m.Name, m.Namespace))
	}
	if o.out.ForPeople() {
		return verdict
	}
	return cmp.Or(cli.Show(o.s, o.out, m, view.PrePullPage), verdict)
}

// price asks the controller what the PrePull costs. It returns an error if a registry lacks an image.
func (o *prePullOptions) price(ctx context.Context, c client.Client, p *v1alpha1.PrePull) (view.PrePull, error) {
	m := view.PrePull{Namespace: p.Namespace, State: view.Progressing, At: o.s.Env.Now()}
	m.Images = lists.Map(p.Spec.Images, func(i v1alpha1.PrePullImage) string { return i.Image })
	quote, refused, noAnswer := pricing.AskController(ctx, o.s, c, func() client.Object {
		asked := p.DeepCopy()
		asked.Annotations = map[string]string{v1alpha1.AnnotationQuote: v1alpha1.AskQuote}
		return asked
	})
	if noAnswer != nil {
		m.Unknown = []string{"the cost, because the controller does not answer dry runs in this namespace"}
	}
	if refused != nil || noAnswer != nil {
		return m, refused
	}
	if missing := quote.Missing(); len(missing) > 0 {
		return m, fmt.Errorf("%s: push the image, or correct its name; nothing was changed", strings.Join(missing, "; "))
	}
	m.Nodes, m.Ready, m.Waiting = quote.Nodes, quote.Nodes-quote.Pods, quote.Pods
	m.Needs, m.Accounts, m.Expected, m.Unknown = view.Units(quote.Needs), pricing.AccountViews(quote.Accounts), cluster.Window(&quote.Finish), quote.Unknown
	return m, nil
}

// watch shows every change until all nodes have the images.
func (o *prePullOptions) watch(ctx context.Context, c *cluster.Cluster, p *v1alpha1.PrePull, m view.PrePull) error {
	var shown view.PrePull
	wait := cli.Patience{Started: m.Started, Timeout: o.timeout, Flag: "--timeout",
		Remark: "the pulls continue: " + shell.Command("kubectl get prepull %s -n %s", m.Name, m.Namespace)}
	err := o.s.WaitUntilDone(ctx, c.Client, p, wait, func() (string, error) {
		m.At = o.s.Env.Now()
		if p.Status.ObservedGeneration == 0 { // the controller has not seen it yet
			return m.State, nil
		}
		if m = withStatus(m, &p.Status); shown.Same(m) {
			return m.State, nil
		}
		shown = m
		return m.State, o.showStep(m, view.PrePullPage)
	})
	if ctx.Err() != nil || err != nil && !cli.IsVerdict(err) {
		return err
	}
	return o.finish(m, err)
}

// withStatus returns m with what the status of the PrePull says. It counts as failed if an image cannot be pulled however
// long one waits, or if there is no node for it.
func withStatus(m view.PrePull, s *v1alpha1.PrePullStatus) view.PrePull {
	m.Nodes, m.Ready, m.Waiting, m.Pulling, m.Failing, m.LeftOut = s.Nodes, s.Ready, s.Waiting, s.Pulling, s.Failing, s.LeftOut
	m.Expected, m.State = cluster.Window(s.Expected), view.Progressing
	ready := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady)
	if ready != nil {
		m.Message = ready.Message
	}
	hopeless := func(f v1alpha1.PrePullFailure) bool {
		return feedback.Failure{Class: feedback.Class(f.Class)}.OfWorkload()
	}
	switch {
	case s.FinishedAt != nil:
		m.State = view.Done
	case slices.ContainsFunc(s.Failures, hopeless), s.Nodes == 0:
		m.State = view.Failed
	case ready != nil && ready.Reason == v1alpha1.ReasonWaiting:
		m.State = view.HeldState
	}
	return m
}

// fromManifests returns a PrePull for each workload in the files, with its images.
func (o *prePullOptions) fromManifests(ctx context.Context, c *cluster.Cluster) (all []*v1alpha1.PrePull, err error) {
	workloads := o.manifests.WorkloadsIn(c.Namespace)
	if err := o.SetImages(workloads...); err != nil {
		return nil, err
	}
	for _, w := range workloads {
		for _, unknown := range w.Unknown {
			o.s.Notef("unknown: %s", unknown)
		}
		if len(w.Template.Spec.Containers) == 0 {
			continue // an Argo Rollout that runs the pods of a Deployment: if that changes, the files have it too
		}
		w.Namespace = cmp.Or(w.Namespace, c.Namespace)
		containers, err := runningContainers(ctx, c.Client, w)
		if err != nil {
			return nil, err
		}
		p := o.forWorkload(w, containers)
		sameName := func(other *v1alpha1.PrePull) bool { return other.Namespace == p.Namespace && other.Name == p.Name }
		if slices.ContainsFunc(all, sameName) { // pods of one object that run other images
			p.Name += fmt.Sprintf("-%d", len(all)+1)
		}
		all = append(all, p)
	}
	return all, nil
}

// runningContainers returns the containers that the workload has in the cluster. It returns nil if the workload is not
// there, and for kinds that a PrePull cannot name.
func runningContainers(ctx context.Context, c client.Reader, w *cluster.Workload) (containers []string, err error) {
	t := w.Target()
	if !slices.Contains(cluster.RollingKinds(), t.Kind) {
		return nil, nil
	}
	current, _ := cluster.Empty(t) // it knows all these kinds
	if err := c.Get(ctx, client.ObjectKey{Namespace: w.Namespace, Name: w.Name}, current); apierrors.IsNotFound(err) {
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("reading %s: %w", t, err)
	}
	pods := cmp.Or(workload.PodsIn(current), &corev1.PodSpec{})
	for _, container := range slices.Concat(pods.InitContainers, pods.Containers) {
		containers = append(containers, container.Name)
	}
	return containers, nil
}

// forWorkload returns the PrePull for a workload in a file. running are the containers that it has in the cluster.
//
// A workload that runs has its nodes already, and they get the images. For a new one the file says which nodes are
// possible, and as many of them get the images as its first pods need.
func (o *prePullOptions) forWorkload(w *cluster.Workload, running []string) *v1alpha1.PrePull {
	pods, single := &w.Template.Spec, prePullOptions{nodes: o.nodes, keep: o.keep}
	single.Target = w.Target()
	for _, container := range slices.Concat(pods.InitContainers, pods.Containers) {
		if slices.Contains(running, container.Name) {
			single.ImageFlags = append(single.ImageFlags, container.Name+"="+container.Image)
		} else if !slices.Contains(single.plainImages, container.Image) {
			single.plainImages = append(single.plainImages, container.Image)
		}
	}
	for _, v := range pods.Volumes {
		if v.Image != nil {
			single.plainImages = append(single.plainImages, v.Image.Reference)
		}
	}
	isNew := running == nil
	if single.nodes == "" && isNew && !w.Kind.RunsOnEachNode() {
		single.nodes = strconv.Itoa(int(max(1, min(w.Replicas, v1alpha1.DefaultMinNodes))))
	}
	p := single.prePull(w.Namespace)
	if isNew {
		p.Spec.NodeSelector, p.Spec.Tolerations, p.Spec.ImagePullSecrets = pods.NodeSelector, pods.Tolerations, pods.ImagePullSecrets
	}
	return p
}
