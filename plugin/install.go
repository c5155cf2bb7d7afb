package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/proof"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/inventory"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/setup"
	"github.com/pullpace/pace/plugin/setup/installation"
	"github.com/pullpace/pace/plugin/view"
)

type installOptions struct {
	s              *cli.Session
	out            cli.Output
	dry            cli.DryRun
	override       setup.Override
	bring          bringing
	caBundleFile   string
	shadow         bool
	enforce        bool
	explain        bool
	wait           bool
	timeout        time.Duration
	budgets        string // --budgets: write, print or none
	nodeWavesGiven bool   // --node-waves is on the command line, as true or false
	pauseGiven     bool   // the same for --pause-disruption
	budgetsGiven   bool   // --budgets is on the command line
	evictionsGiven bool   // --without-evictions is on the command line, as true or false
	prePullsGiven  bool   // the same for --without-prepulls
	pullFirst      pullFirstFlags
	imageKept      bool                         // the controller's image is the installed one
	quotaWarning   string                       // says which PullBudget covers the controller's image; empty: none does
	objects        []*unstructured.Unstructured // all to apply but the default policy
	existingMode   v1alpha1.Mode                // of the default policy in the cluster; empty: there is none
	policySpec     v1alpha1.PacePolicySpec      // of the default policy to apply
}

func newInstall(s *cli.Session) *cobra.Command {
	o := &installOptions{s: s}
	cmd := &cobra.Command{
		Use:   "install [--shadow | --enforce] [--dry-run] [--explain-rbac]",
		Short: "Install or upgrade Pace; no pod waits until a namespace is opted in",
		Long: "Install or upgrade Pace, and wait until it is ready.\n\n" +
			"The command does not opt in any namespace, so no pod waits yet. A new PacePolicy\n" +
			"starts in Shadow mode, in which Pace only reports, unless you pass --enforce.\n" +
			"To change the mode later, use the command `mode`. Pace acts only in opted-in namespaces,\n" +
			"unless you pass --node-waves or --pause-disruption, which apply to all nodes.\n\n" +
			"If you only want old pods kept until their replacements can pull, pass --without-pacing.\n\n" +
			"An existing PacePolicy is kept, and a permission that you have withheld is not granted\n" +
			"again. Repeat the flags for the proxy, the CA bundle and the trace on each run.\n" +
			"--dry-run=client -o yaml prints the manifests, and -o wide lists what was applied.\n\n" +
			"If you built the plugin from source, pass --push or --load on the first install,\n" +
			"because no registry has the matching controller image.\n\n" +
			"Pace creates a PullBudget for each registry that pods pull from, unless you have written one.",
		Example: s.Examples("install --push registry.corp.example/pace", "install --without-pacing --explain-rbac", "install --image registry.corp.example/pace/pacer:v0.3.0 --dry-run=client -o yaml > pace.yaml", "install --image-registry registry.corp.example/pace",
			"install --https-proxy http://proxy.corp.example:3128 --no-proxy .corp.example --ca-bundle corp.pem"),
		Args:    cli.ArgCount(0, 0),
		PreRunE: o.complete,
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case o.explain:
				return o.explainRBAC()
			case o.dry == "client":
				return o.preview(cmd.Context())
			}
			return s.WithCluster(o.run)(cmd, args)
		},
	}
	o.dry.AddFlag(cmd)
	o.out.AddFlag(cmd, "table")
	flags := cmd.Flags()
	flags.StringVar(&o.override.Image, "image", "", "the controller's image, instead of "+manifests.Image)
	flags.StringVar(&o.override.Registry, "image-registry", "", "registry and path from which to pull the controller's image")
	o.bring.add(flags)
	flags.StringVar(&o.override.Egress.HTTPSProxy, "https-proxy", "", "proxy for the controller's requests to registries, as http://host:port; it is never used for the API server")
	flags.StringVar(&o.override.Egress.NoProxy, "no-proxy", "", "comma-separated hosts, domains and networks that are reached without the proxy")
	flags.StringVar(&o.caBundleFile, "ca-bundle", "", "file with a CA bundle for registries, in PEM format")
	flags.StringVar(&o.override.Trace, "trace", "", "how much memory the controller may use to record its events and decisions, such as 64Mi; simulate record --decisions fetches this trace; off by default")
	flags.BoolVar(&o.override.NodeWaves, "node-waves", false, "permit the controller to keep new nodes tainted until there is quota for their pulls, and turn that on in a new PacePolicy; this applies to all nodes, whichever namespaces are opted in, and has nothing to do with the waves of a rollout")
	flags.BoolVar(&o.override.PauseDisruption, "pause-disruption", false, "permit the controller to limit how many nodes Karpenter replaces at once, and turn that on in a new PacePolicy; this holds no node")
	flags.BoolVar(&o.override.WithoutPacing, "without-pacing", false, "omit the webhooks and permissions that pulling first does not use; this implies --pull-first-only")
	flags.BoolVar(&o.override.WithoutEvictions, "without-evictions", false, "omit the permission to evict pods, so that Pace does not replace pods whose pulls are throttled")
	flags.BoolVar(&o.override.WithoutPrePulls, "without-prepulls", false, "omit the permission to create and delete pods, so that Pace pre-pulls no images")
	flags.BoolVar(&o.override.WithoutSelectors, "without-selectors", false, "omit the permission to list Services and PodDisruptionBudgets, so that pre-pull pods get none of the labels that an admission policy may demand")
	flags.BoolVar(&o.pullFirst.only, "pull-first-only", false, "only keep old pods until their replacements can pull, so that no new pod waits for quota, no workload is edited, and nothing is packed; this also changes an existing default PacePolicy")
	flags.BoolVar(&o.override.KubeSystem, "pull-first-kube-system", false, "permit pulling first for DaemonSets in kube-system that have the annotation pullpace.dev/pull-first=Always, once that namespace is opted in")
	flags.BoolVar(&o.shadow, "shadow", false, "put the default PacePolicy in Shadow mode, in which Pace only reports and no pod waits (the default for a new installation)")
	flags.BoolVar(&o.enforce, "enforce", false, "put the default PacePolicy in Enforce mode, in which pods wait for quota")
	flags.BoolVar(&o.explain, "explain-rbac", false, "list every permission that Pace needs, and exit")
	flags.StringVar(&o.budgets, "budgets", "write", `whether to create PullBudgets for the registries that pods pull from: "write" creates them, "print" only shows them, and "none" does neither; after "print" or "none", Pace creates no PullBudgets until you install with --budgets=write`)
	flags.BoolVar(&o.wait, "wait", true, "wait until the controller is ready and the admission webhook adds its scheduling gate to a dry-run pod")
	flags.DurationVar(&o.timeout, "timeout", 3*time.Minute, "how long to wait for Pace to become ready")
	return cmd
}

func (o *installOptions) complete(cmd *cobra.Command, _ []string) (err error) {
	o.nodeWavesGiven, o.budgetsGiven = cmd.Flags().Changed("node-waves"), cmd.Flags().Changed("budgets")
	o.pauseGiven = cmd.Flags().Changed("pause-disruption")
	o.evictionsGiven = cmd.Flags().Changed("without-evictions")
	o.prePullsGiven = cmd.Flags().Changed("without-prepulls")
	if err := cli.OneOf("--budgets", o.budgets, "write", "print", "none"); err != nil {
		return err
	}
	o.policySpec = newPolicy(o.mode(), o.override)
	if err := o.completePullFirst(cmd); err != nil {
		return err
	}
	if o.shadow && o.enforce {
		return cli.Usagef("--shadow and --enforce cannot be combined")
	}
	if err := o.bring.validate(o.override); err != nil {
		return err
	}
	if o.caBundleFile != "" {
		text, err := o.s.Env.ReadFile(o.caBundleFile)
		if err != nil {
			return fmt.Errorf("reading --ca-bundle: %w", err)
		}
		o.override.Egress.Authorities = string(text)
	}
	if err := errors.Join(o.override.Egress.Validate(), o.override.ValidateTrace()); err != nil {
		return cli.Usagef("%w", err)
	}
	o.override.WithoutRegistries = o.budgets != "write"
	o.override.Digest, o.override.Version = o.s.Env.ImageDigest, o.s.Env.Version
	o.objects, err = setup.Render(installation.ManifestSource(), o.override)
	return err
}

func (o *installOptions) mode() v1alpha1.Mode {
	if o.enforce {
		return v1alpha1.Enforce
	}
	return v1alpha1.Shadow
}

// newPolicy returns the default policy of a new installation. The chart and the kustomize components have the same.
func newPolicy(mode v1alpha1.Mode, permitted setup.Override) v1alpha1.PacePolicySpec {
	// If a manifest drops placement, `kubectl apply` deletes all of it, including the fields that somebody set in the cluster.
	spec := v1alpha1.PacePolicySpec{Mode: mode, Placement: &v1alpha1.Placement{}, PullFirst: v1alpha1.InstalledPullFirst()}
	if permitted.NodeWaves {
		spec.Nodes = v1alpha1.InstalledNodes()
	}
	if permitted.PauseDisruption {
		spec.Nodes = cmp.Or(spec.Nodes, &v1alpha1.Nodes{})
		spec.Nodes.PauseDisruption = true
	}
	return spec
}

// WriteManifests writes what `install` applies for a release: its version, and the digest of its controller image. The
// policy is in mode Shadow.
func WriteManifests(w io.Writer, version, digest string) error {
	objects, err := setup.Render(installation.ManifestSource(), setup.Override{Digest: digest, Version: version})
	if err != nil {
		return err
	}
	return setup.Print(w, append(objects, defaultPolicyObject(newPolicy(v1alpha1.Shadow, setup.Override{}))))
}

func defaultPolicyObject(spec v1alpha1.PacePolicySpec) *unstructured.Unstructured {
	fields, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(&spec) // cannot fail for our own types
	return setup.Object("PacePolicy", "", v1alpha1.DefaultPolicyName, fields)
}

// decideExtras decides whether Pace holds new nodes, may pre-pull and pulls first. A new installation does the
// last two, and an existing one stays as it is, unless the user says otherwise. Pace finds registries unless the user says no,
// now or at an earlier install.
func (o *installOptions) decideExtras(ctx context.Context, c *cluster.Cluster, model *view.Install) error {
	var existing v1alpha1.PacePolicy
	err := c.Client.Get(ctx, client.ObjectKey{Name: v1alpha1.DefaultPolicyName}, &existing)
	fresh := apierrors.IsNotFound(err) || meta.IsNoMatchError(err)
	if err != nil && !fresh {
		return fmt.Errorf("reading PacePolicy %s: %w", v1alpha1.DefaultPolicyName, err)
	}
	var controller appsv1.Deployment
	installed := c.Client.Get(ctx, client.ObjectKey{Namespace: v1alpha1.Namespace, Name: cluster.ControllerName}, &controller) == nil
	if !o.budgetsGiven && controller.Annotations[setup.AnnotationBudgets] == "none" {
		o.budgets, o.override.WithoutRegistries = "none", true
	}
	if !fresh {
		o.policySpec = v1alpha1.PacePolicySpec{Mode: o.mode(), Nodes: existing.Spec.Nodes, Placement: existing.Spec.Placement, PullFirst: existing.Spec.PullFirst}
		o.pullFirst.applyTo(&o.policySpec)
		o.existingMode = cmp.Or(existing.Spec.Mode, v1alpha1.Enforce)
	}
	if !o.pullFirst.kubeSystemGiven {
		o.override.KubeSystem = cluster.PermitsKubeSystem(&controller)
	}
	keepsRole := func(name string, needed bool) bool { // uninstall takes a role, and leaves the policy that needs it
		return needed && !installed || c.Client.Get(ctx, client.ObjectKey{Name: name}, &rbacv1.ClusterRole{}) == nil
	}
	nodes := ptr.Deref(o.policySpec.Nodes, v1alpha1.Nodes{})
	if !o.nodeWavesGiven {
		o.override.NodeWaves = keepsRole(installation.NodeWavesRole, nodes.Hold)
	}
	if !o.pauseGiven {
		o.override.PauseDisruption = keepsRole(manifests.Disruption, nodes.PauseDisruption && !o.override.NodeWaves)
	}
	o.objects, err = setup.Render(installation.ManifestSource(), o.override)
	return err
}

// nodeHoldNotes says that node holds reach beyond the opted-in namespaces, or that --node-waves has not turned them on.
func (o *installOptions) nodeHoldNotes() []string {
	const reach = "apply to all nodes, whichever namespaces are opted in"
	switch {
	case o.policySpec.InEffect().Nodes.Hold:
		return []string{"node holds are on, and " + reach + ". In Enforce mode, Pace's taint on a new node can delay any pod"}
	case o.nodeWavesGiven && o.override.NodeWaves:
		return []string{"Pace may hold nodes, but the existing PacePolicy does not set nodes.hold: true. Node holds " + reach}
	}
	return nil
}

func (o *installOptions) policyPausesDisruption() bool {
	return o.policySpec.Nodes != nil && o.policySpec.Nodes.PauseDisruption
}

// disruptionNotes says that --pause-disruption disagrees with the existing policy, which is kept.
func (o *installOptions) disruptionNotes() []string {
	switch {
	case !o.pauseGiven || o.override.PauseDisruption == o.policyPausesDisruption():
		return nil
	case o.override.PauseDisruption:
		return []string{"Pace may limit how many nodes Karpenter replaces at once, but the existing PacePolicy does not set nodes.pauseDisruption: true"}
	}
	return []string{"Pace keeps its permission for NodePools, because it could not remove its disruption budgets without it. Set nodes.pauseDisruption to false in the PacePolicy, and run the command again"}
}

func (o *installOptions) model(server string) view.Install {
	return view.Install{Image: setup.ImageOf(o.objects, cluster.ControllerName), Mode: string(o.policySpec.Mode), DryRun: o.dry.On(), Server: server, FindsNone: o.override.WithoutRegistries}
}

// preview lists what would be applied. With --dry-run=client it asks no cluster. With --dry-run alone it also shows the
// choices that depend on the cluster and the PullBudgets, if a cluster answers.
func (o *installOptions) preview(ctx context.Context) error {
	model := o.model("not asked")
	if o.out == "yaml" {
		if model.Image == manifests.Image+":dev" {
			o.s.Notef("no registry has the image %s; build and push the image, and pass it with --image", model.Image)
		}
		return setup.Print(o.s.Env.Out, append(o.objects, defaultPolicyObject(o.policySpec)))
	}
	if slices.Contains(o.s.Env.Args, "--dry-run") {
		c, err := o.s.Connect()
		if err == nil {
			err = o.keepImage(ctx, c, &model)
		}
		if err == nil {
			// A user who may not read the policy still sees the PullBudgets.
			err = errors.Join(o.checkImage(ctx, c, &model), o.keepRestrictions(ctx, c, &model), o.decideExtras(ctx, c, &model), o.proposeBudgets(ctx, c, &model))
		}
		if err != nil {
			model.Notes = append(model.Notes, fmt.Sprintf("the cluster could not be read, so the registries that pods pull from are not known: %v", o.s.ExplainError(err)))
		} else if namespaces, err := inventory.OptedInNamespaces(ctx, c.Client); err == nil {
			model.Server, model.Namespaces = c.Context, len(namespaces)
		}
	}
	objects := o.objects
	if o.keepsPolicy() {
		model.Mode = string(o.existingMode)
	} else {
		objects = append(objects, defaultPolicyObject(o.policySpec))
	}
	model.FindsNone = o.override.WithoutRegistries
	model.Notes = slices.Concat(model.Notes, o.nodeHoldNotes(), o.disruptionNotes(), o.pullFirstNotes())
	model.Objects = lists.Map(objects, func(obj *unstructured.Unstructured) view.Applied { return setup.Applied(obj, "would apply") })
	return cli.Show(o.s, o.out, model, view.InstallPage)
}

func (o *installOptions) run(ctx context.Context, c *cluster.Cluster) error {
	info, err := c.Version()
	if err != nil {
		return fmt.Errorf("asking for the version: %w", err)
	}
	parsed, err := version.ParseGeneric(info.GitVersion)
	if err == nil && parsed.LessThan(version.MustParseGeneric(installation.MinimumCluster)) {
		return fmt.Errorf("the cluster is %s: Pace needs %s or newer; nothing was changed", info.GitVersion, installation.MinimumCluster)
	}
	model := o.model(info.GitVersion)
	if note := installation.SupportNote(info.GitVersion); note != "" {
		model.Notes = append(model.Notes, fmt.Sprintf("cluster %s %s: Pace supports %s - %s", info.GitVersion, note, installation.OldestTestedCluster, installation.NewestTestedCluster))
	}
	for _, check := range []func(context.Context, *cluster.Cluster, *view.Install) error{o.keepImage, o.bringImage, o.findImage, o.checkImage, o.keepRestrictions, o.decideExtras, o.checkNothingNeedsPacing} {
		if err := check(ctx, c, &model); err != nil {
			return err
		}
	}
	steps := []func(context.Context, *cluster.Cluster, *view.Install) error{o.awaitRemoval, o.revokeRoles, o.apply, o.applyPolicy, o.patchPullFirstOnly, o.proposeBudgets}
	if o.wait && !o.dry.On() {
		steps = append(steps, o.awaitReady, o.proveGate)
	}
	for _, step := range steps {
		limited, cancel := context.WithTimeout(ctx, o.timeout) // a slow step before leaves the others their time
		err := step(limited, c, &model)
		if cancel(); err != nil {
			return err
		}
	}
	for i, done := range model.Objects {
		if would := map[string]string{"created": "would create", "configured": "would change"}[done.Change]; would != "" && o.dry.On() {
			model.Objects[i].Change = would
		}
	}
	namespaces, err := inventory.OptedInNamespaces(ctx, c.Client)
	if err != nil {
		return err
	}
	model.Namespaces, model.FindsNone = len(namespaces), o.override.WithoutRegistries
	model.Notes = slices.Concat(model.Notes, o.nodeHoldNotes(), o.disruptionNotes(), o.pullFirstNotes())
	return cli.Show(o.s, o.out, model, view.InstallPage)
}

// awaitRemoval waits until the namespace of an earlier installation is gone, if it is being deleted.
func (o *installOptions) awaitRemoval(ctx context.Context, c *cluster.Cluster, _ *view.Install) error {
	return wait.PollUntilContextCancel(ctx, time.Second, true, func(ctx context.Context) (bool, error) {
		var namespace corev1.Namespace
		err := c.Client.Get(ctx, client.ObjectKey{Name: v1alpha1.Namespace}, &namespace)
		if err != nil || namespace.DeletionTimestamp == nil || o.dry.On() {
			return true, nil // whoever may not read it finds out by writing
		}
		o.s.Progressf("waiting until the namespace %s of an earlier installation is gone", v1alpha1.Namespace)
		return false, nil
	})
}

func (o *installOptions) apply(ctx context.Context, c *cluster.Cluster, model *view.Install) error {
	for _, obj := range o.objects {
		done, err := setup.Apply(ctx, o.dry.Client(c.Client), obj)
		if o.dry.On() && apierrors.IsNotFound(err) {
			done.Change, err = "created", nil // its namespace does not exist, since this is a dry run
		}
		if err != nil {
			return fmt.Errorf("%w; %d objects were applied before this error. Run the command again", err, len(model.Objects))
		}
		if !o.dry.On() && obj.GetKind() == "CustomResourceDefinition" {
			if err := setup.Established(ctx, c.Client, obj); err != nil {
				return err
			}
		}
		model.Objects = append(model.Objects, done)
	}
	return nil
}

// keepsPolicy reports whether the cluster has a default policy and the user names no mode for it.
func (o *installOptions) keepsPolicy() bool { return o.existingMode != "" && !o.shadow && !o.enforce }

// applyPolicy applies the default policy, unless it is kept.
func (o *installOptions) applyPolicy(ctx context.Context, c *cluster.Cluster, model *view.Install) (err error) {
	done := view.Applied{Kind: "PacePolicy", Name: v1alpha1.DefaultPolicyName, Change: "created"}
	switch {
	case o.keepsPolicy():
		done.Change, model.Mode = "kept", string(o.existingMode)
	case o.existingMode != "" || !o.dry.On(): // a dry run has not installed the CRD
		done, err = setup.Apply(ctx, o.dry.Client(c.Client), defaultPolicyObject(o.policySpec))
	}
	model.Objects = append(model.Objects, done)
	return err
}

func (o *installOptions) awaitReady(ctx context.Context, c *cluster.Cluster, model *view.Install) (err error) {
	model.Controller, err = setup.AwaitReady(ctx, c.Client, client.ObjectKey{Namespace: v1alpha1.Namespace, Name: cluster.ControllerName}, o.s.Progressf)
	if err == nil {
		model.Failsafe, err = setup.AwaitReady(ctx, c.Client, client.ObjectKey{Namespace: v1alpha1.Namespace, Name: cluster.FailsafeName}, o.s.Progressf)
	}
	if err == nil {
		return nil
	}
	if o.quotaWarning != "" { // an error shows no notes, and this one may be the cause
		o.s.Notef("%s", o.quotaWarning)
	}
	return fmt.Errorf("%w; all objects were applied. To investigate, run: kubectl describe pods -n %s", err, v1alpha1.Namespace)
}

// proveGate creates pods as a dry run until one comes back with Pace's gate: then the webhook works. It also notes
// whether the controller's replicas run on different nodes.
func (o *installOptions) proveGate(ctx context.Context, c *cluster.Cluster, model *view.Install) error {
	asker := proof.Asker{
		Client: c.Client, Live: c.Client, Namespace: v1alpha1.Namespace, Webhook: cluster.WebhookName,
		Owner: cluster.FieldManager, Now: o.s.Env.Now,
	}
	var answer proof.Answer
	err := wait.PollUntilContextCancel(ctx, time.Second, true, func(ctx context.Context) (bool, error) {
		next := asker.Ask(ctx, model.Image)
		if apierrors.IsForbidden(next.Err) {
			return false, fmt.Errorf("checking the webhook requires permission to create a dry-run pod in %s: %w; all objects were applied, and the controller also checks the webhook. Run `%s status`, or install with --wait=false",
				v1alpha1.Namespace, next.Err, o.s.Program())
		}
		if ctx.Err() == nil || answer.Reason == "" {
			answer = next // an interrupted request says nothing about the webhook
		}
		return next.Gated(), nil
	})
	if wait.Interrupted(err) {
		return fmt.Errorf("%s; all objects were applied and nothing is held. Check that no firewall or NetworkPolicy keeps the API server from port %d of the controller's pods. See kubectl logs -n %s -l app.kubernetes.io/name=%s, then run the command again: %w",
			answer, v1alpha1.WebhookPort, v1alpha1.Namespace, cluster.ControllerName, err)
	}
	if err != nil {
		return err
	}
	hooks, err := setup.Typed[admissionv1.MutatingWebhookConfiguration](o.objects, "MutatingWebhookConfiguration")
	if err != nil {
		return err
	}
	podWebhook := hooks[0].Webhooks[0]
	model.Proof = view.Proof{Milliseconds: answer.Took.Milliseconds(), Port: v1alpha1.WebhookPort,
		TimeoutSeconds: *podWebhook.TimeoutSeconds, FailurePolicy: string(*podWebhook.FailurePolicy)}
	model.Apart, err = replicasApart(ctx, c.Client)
	return err
}

// replicasApart counts the nodes and zones that the controller's replicas run on.
func replicasApart(ctx context.Context, c client.Reader) (view.Apart, error) {
	pods, err := cluster.List(ctx, c, "the controller's pods", &corev1.PodList{}, func(p *corev1.Pod) bool { return p.Spec.NodeName != "" && p.DeletionTimestamp == nil },
		client.InNamespace(v1alpha1.Namespace), client.MatchingLabels{"app.kubernetes.io/name": cluster.ControllerName})
	nodes, zones := sets.New[string](), sets.New[string]()
	for _, p := range pods {
		var node corev1.Node
		nodes.Insert(p.Spec.NodeName)
		if c.Get(ctx, client.ObjectKey{Name: p.Spec.NodeName}, &node) == nil {
			zones.Insert(node.Labels[corev1.LabelTopologyZone])
		}
	}
	return view.Apart{Nodes: len(nodes), Zones: len(zones.Delete(""))}, err
}

// proposeBudgets creates a PullBudget for each registry that pods pull from and that has none, or only shows it. It
// notes what the user may not read.
func (o *installOptions) proposeBudgets(ctx context.Context, c *cluster.Cluster, model *view.Install) error {
	if o.budgets == "none" {
		return nil
	}
	var known ruleset.Known
	census, err := setup.Count(ctx, c.Client)
	if err == nil {
		known.Budgets, err = cluster.Budgets(ctx, c.Client)
	}
	if err == nil || meta.IsNoMatchError(err) { // on a dry run the CRDs may not be installed yet
		known.Secrets, err = setup.SecretNames(ctx, c.Client)
	}
	if err != nil {
		return cluster.Unseen(err, &model.Notes, fmt.Sprintf("no PullBudget is proposed: %v", o.s.ExplainError(err)))
	}
	proposals, notes := census.Propose(known)
	model.Notes = append(model.Notes, notes...)
	model.Found = &view.Found{Pods: census.Pods, Registries: census.Registries(), Budgets: []view.FoundBudget{}}
	for _, p := range proposals {
		budget := view.FoundBudget{Name: p.Budget.Name, Registry: p.Budget.Spec.Registry, Identity: string(p.Budget.Spec.Identity), Pods: p.Pods, Change: "created", Why: p.Why}
		if o.budgets == "print" || o.dry.On() {
			budget.Change = "would create"
			if budget.Manifest, err = setup.Manifest(&p.Budget); err != nil {
				return err
			}
		} else if err := c.Client.Create(ctx, &p.Budget, client.FieldOwner(cluster.FieldManager)); apierrors.IsAlreadyExists(err) {
			budget.Change = "kept" // somebody else created it a moment ago
		} else if err != nil {
			return fmt.Errorf("creating PullBudget %s: %w; Pace is installed. Run the command again", budget.Name, err)
		}
		model.Found.Budgets = append(model.Found.Budgets, budget)
		if o.budgets == "write" {
			o.warnOfOwnQuota(model, p.Budget)
		}
	}
	return nil
}
