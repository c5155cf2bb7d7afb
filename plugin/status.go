package plugin

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

type statusOptions struct {
	out    output
	target cluster.Target // zero: the whole cluster
	watch  bool
	shadow bool
	since  time.Duration
}

func newStatus(s *session) *cobra.Command {
	o := &statusOptions{}
	cmd := &cobra.Command{
		Use:   "status [TYPE/NAME | --shadow [--since 24h]]",
		Short: "Show which pods are held and whether Pace is healthy",
		Long: "Show the services that are down because of an image pull, whether Pace holds their pods or not.\n" +
			"Then show the pods, deletions and nodes that Pace holds, why, until when, and what to do.\n" +
			"The remaining quota, Pace's own health, and the workloads that have waited longest follow. The\n" +
			"output fits one screen, and -o wide lists everything. It also warns about workloads that would have\n" +
			"to wait for quota if a node were lost. For each pool that grows while pulls are short, it shows the\n" +
			"state of the scale-up, and why pods passed it unguarded.\n\n" +
			"With a Deployment, Argo Rollout, StatefulSet, DaemonSet or node pool, show its nodes and pods as a\n" +
			"tree. With --watch, the tree is redrawn until all pods are ready. The command then exits with\n" +
			"code 0, or with code 1 if the rollout has failed.\n\n" +
			"With --shadow, show which pods and deletions Pace would have held in Enforce mode, and how many\n" +
			"throttled pulls (429) Enforce mode would have prevented.",
		Example: s.examples(
			"# Show the current state",
			"status",
			"# Refresh the output until you press Ctrl-C",
			"status -w",
			"# Watch a rollout, or a node pool in a scale-up, node by node",
			"status deploy/api -n shop -w",
			"status nodepool/general -w",
			"# Review a day in Shadow mode before you switch to Enforce mode",
			"status --shadow --since 24h",
		),
		Args:    argCount(0, 1),
		PreRunE: o.parse,
		RunE: s.withCluster(func(ctx context.Context, c *cluster.Cluster) error {
			if o.target.Name != "" {
				return s.showTree(ctx, c, o)
			}
			return s.repeatIf(ctx, o.watch, func() error { return s.showStatus(ctx, c, o) })
		}),
	}
	o.out.add(cmd, "table")
	flags := cmd.Flags()
	flags.BoolVarP(&o.watch, "watch", "w", false, "refresh the output until interrupted; with TYPE/NAME, until all its pods are ready")
	flags.BoolP("all-namespaces", "A", false, "show all namespaces, which is the default")
	flags.String("pool-label", "", "node label whose value is the pool's name; defaults to the labels of Karpenter, EKS, GKE, AKS, Cluster API and kOps")
	flags.BoolVar(&o.shadow, "shadow", false, "show what Pace would have held while in Shadow mode")
	flags.DurationVar(&o.since, "since", shadowDay, "with --shadow, the period to report; a value above 24h reports everything since counting began")
	return cmd
}

func (o *statusOptions) parse(cmd *cobra.Command, args []string) (err error) {
	if len(args) > 0 {
		o.target, err = parseTarget(args[0], "status", cluster.Deployment, cluster.Rollout, cluster.StatefulSet, cluster.DaemonSet, cluster.NodePool)
	}
	isPool := o.target.Kind == cluster.NodePool
	switch given := cmd.Flags().Changed; {
	case err != nil:
		return err
	case !o.shadow && given("since"):
		return usagef("--since requires --shadow")
	case o.since <= 0:
		return usagef("--since must be a duration above zero, not %s", o.since)
	case o.shadow && len(args) > 0:
		return usagef("--shadow reports on the whole cluster, so it cannot be combined with %s", o.target)
	case given("pool-label") && !isPool:
		return usagef("--pool-label requires nodepool/NAME")
	case given("all-namespaces") && len(args) > 0 && !isPool:
		return usagef("%s is in one namespace; name it with -n instead of --all-namespaces", o.target)
	}
	return nil
}

func (s *session) showStatus(ctx context.Context, c *cluster.Cluster, o *statusOptions) error {
	if o.shadow {
		model, err := s.readShadow(ctx, c.Client, c.Namespace, o.since)
		if err != nil {
			return err
		}
		return show(s, o.out, model, view.ShadowPage)
	}
	model, err := s.readStatus(ctx, c.Client, c.Namespace)
	if err != nil {
		return err
	}
	s.warnOfSkew(model.Controller)
	return show(s, o.out, model, view.StatusPage)
}

// readInto returns a function that stores in field what read returns.
func readInto[T any](field *T, read func(context.Context, client.Reader) (T, error)) func(context.Context, client.Reader) error {
	return func(ctx context.Context, c client.Reader) (err error) {
		*field, err = read(ctx, c)
		return err
	}
}

// allOrOwn makes list return the objects of all namespaces. If the user may not list those, it returns the objects of
// the namespace own, together with the error.
func allOrOwn[T any](own string, list func(context.Context, client.Reader, string) (T, error)) func(context.Context, client.Reader) (T, error) {
	return func(ctx context.Context, c client.Reader) (T, error) {
		all, err := list(ctx, c, "")
		if apierrors.IsForbidden(err) {
			if objects, ownErr := list(ctx, c, own); ownErr == nil {
				return objects, err
			}
		}
		return all, err
	}
}

// readStatus reads all parts of the status. It notes parts that the user may not read.
func (s *session) readStatus(ctx context.Context, c client.Reader, own string) (view.Status, error) {
	model := view.Status{Policies: []view.Policy{}}
	var policies []v1alpha1.PacePolicy
	var budgets []v1alpha1.PullBudget
	var pods []corev1.Pod
	var jobs []batchv1.Job
	var steps []view.HeldGroup
	blocked := func(ctx context.Context, c client.Reader, namespace string) ([]view.Blocked, error) {
		if !model.Controller.Alive(s.env.Now()) && model.Controller.Installed {
			return nil, nil // the outage may be long over
		}
		return cluster.Blocked(ctx, c, namespace, budgets)
	}
	controllerRead := true
	for _, part := range []struct {
		name string
		read func(context.Context, client.Reader) error
	}{
		{"controller", readInto(&model.Controller, cluster.ControllerOf)}, {"failsafe", readInto(&model.Failsafe, cluster.FailsafeOf)},
		{"webhook", readInto(&model.Webhook, hasWebhook)}, {"policies", readInto(&policies, cluster.Policies)}, {"namespaces", readInto(&model.Namespaces, optedInNamespaces)},
		{"held pods", readInto(&pods, allOrOwn(own, cluster.HeldPods))}, {"held jobs", readInto(&jobs, allOrOwn(own, cluster.HeldJobs))},
		{"held rollouts", readInto(&steps, allOrOwn(own, cluster.HeldSteps))}, {"held nodes", readInto(&model.HeldNodes, cluster.HeldNodes)},
		{"suspended holds", readInto(&model.Suspended, cluster.Suspensions)}, {"stuck holds", readInto(&model.Stuck, allOrOwn(own, cluster.StuckHolds))},
		{"accounts", readInto(&budgets, cluster.Budgets)},
		{"blocked workloads", readInto(&model.Blocked, allOrOwn(own, blocked))}, // after the accounts, which tell of outages
	} {
		err := part.read(ctx, c)
		switch {
		case apierrors.IsForbidden(err):
			controllerRead = controllerRead && part.name != "controller"
			model.Unknown = append(model.Unknown, fmt.Sprintf("%s: %v", part.name, s.explainError(err)))
		case err != nil && !meta.IsNoMatchError(err):
			return model, err
		}
	}
	// Empty lists are [] in JSON, not null.
	reasons := newHoldReasons(budgets)
	model.Held = reasons.groups(pods)
	model.Held = append(model.Held, view.Each(jobs, func(j batchv1.Job) view.HeldGroup { return reasons.ofJob(&j) })...)
	model.Held = append(model.Held, steps...)
	clues := holdClues{groups: model.Held, budgets: budgets, now: s.env.Now(), controllerDown: !model.Controller.Alive(s.env.Now()) && controllerRead}
	clues.complete(model.Held, pods)
	deletions, err := allOrOwn(own, func(ctx context.Context, c client.Reader, namespace string) ([]view.HeldDeletion, error) {
		return readDeletions(ctx, c, namespace, reasons)
	})(ctx, c)
	if err != nil && !apierrors.IsForbidden(err) { // held pods need the same permission, and have noted its lack
		return model, err
	}
	model.HeldDeletions = deletions
	noteSuccessors(model.Held, deletions)
	model.Namespaces, model.HeldNodes, model.Accounts = append([]string{}, model.Namespaces...), append([]view.HeldNode{}, model.HeldNodes...), cluster.RowsAt(budgets, s.env.Now())
	model.AtRisk, model.Crowded = workloadsAtRisk(budgets), crowdedWorkloads(budgets)
	model.NotEvicted = notEvictedWorkloads(budgets)
	if !clues.controllerDown { // otherwise no deadline is kept
		model.ScaleUps = scaleUpsOf(budgets)
	}
	for i := range policies {
		addPolicy(&model, &policies[i])
	}
	for _, row := range model.Accounts {
		model.Problems = append(model.Problems, row.Problems...)
	}
	model.AtRisk = withoutOldRisks(model.AtRisk, model.Accounts)
	model.Problems = append(model.Problems, fullNamespaces(model)...)
	s.addDown(ctx, c, own, reasons, &model)
	s.addShadowDeletions(ctx, c, own, &model)
	return model, nil
}

// withoutOldRisks removes the risks that depend on a probe result that has become too old. The controller removes them
// too, but only once a minute, and only while it runs.
func withoutOldRisks(risks view.AtRisk, accounts []view.Budget) view.AtRisk {
	listed := len(risks.Worst)
	risks.Worst = slices.DeleteFunc(risks.Worst, func(r view.Risk) bool {
		return slices.ContainsFunc(accounts, func(a view.Budget) bool { return a.Account == r.Account && a.ReadingTooOld })
	})
	risks.Workloads -= listed - len(risks.Worst)
	if listed > 0 && len(risks.Worst) == 0 {
		risks.Workloads = 0 // those that are only counted belong to the same PullBudgets
	}
	return risks
}

// fullNamespaces names the namespaces in which no more pods can wait. It takes the smallest maxGatedPerNamespace of all
// policies, since only the controller knows which policy is for a namespace.
func fullNamespaces(model view.Status) (problems []view.Condition) {
	limit, heldPods := int32(math.MaxInt32), map[string]int{}
	for _, p := range model.Policies {
		if p.Mode == string(v1alpha1.Enforce) {
			limit = min(limit, p.MaxGatedPerNamespace)
		}
	}
	for _, group := range model.Held {
		heldPods[group.Namespace] += group.Pods
	}
	for _, namespace := range slices.Sorted(maps.Keys(heldPods)) {
		if heldPods[namespace] >= int(limit) {
			problems = append(problems, view.Condition{Type: "Gated", Reason: "MaxGatedPerNamespace",
				Message: fmt.Sprintf("%d pods in namespace %s are held, and maxGatedPerNamespace is %d, so additional pods start without being paced", heldPods[namespace], namespace, limit)})
		}
	}
	return problems
}

// workloadsAtRisk returns the workloads whose pods would wait if a node were lost, those with most such pods first.
func workloadsAtRisk(budgets []v1alpha1.PullBudget) view.AtRisk {
	out := view.AtRisk{Worst: []view.Risk{}}
	for _, b := range budgets {
		known := ptr.Deref(b.Status.AtRisk, v1alpha1.AtRiskStatus{})
		out.Workloads += int(known.Workloads)
		for _, w := range known.Worst {
			namespace, name := shortOwner(w.Workload)
			out.Worst = append(out.Worst, view.Risk{Namespace: namespace, Workload: name, Node: w.Node, Waiting: w.Waiting, Pods: w.Pods,
				ImageNodes: w.ImageNodes, ImageOn: w.ImageOn, Account: w.Account, Need: w.Need, Free: w.Free, Expected: cluster.Window(w.Expected)})
		}
	}
	slices.SortStableFunc(out.Worst, func(a, b view.Risk) int { return cmp.Compare(b.Waiting, a.Waiting) })
	return out
}

// crowdedWorkloads returns the workloads that stand on fewer nodes than without Pace, the fullest first.
func crowdedWorkloads(budgets []v1alpha1.PullBudget) view.Crowded {
	out := view.Crowded{Worst: []view.Crowd{}}
	for _, b := range budgets {
		known := ptr.Deref(b.Status.Crowded, v1alpha1.CrowdedStatus{})
		out.Workloads += int(known.Workloads)
		for _, w := range known.Worst {
			namespace, name := shortOwner(w.Workload)
			out.Worst = append(out.Worst, view.Crowd{Namespace: namespace, Workload: name, Pods: w.Pods, Fullest: w.Fullest, Nodes: w.Nodes,
				Spread: w.Spread, Stays: w.Stays, Protected: w.Protected, RestsUntil: ptr.Deref(w.RestsUntil, metav1.Time{}).Time,
				Obstacle: w.Obstacle, BlockedUntil: ptr.Deref(w.BlockedUntil, metav1.Time{}).Time})
		}
	}
	slices.SortStableFunc(out.Worst, func(a, b view.Crowd) int { return cmp.Compare(b.Fullest*a.Pods, a.Fullest*b.Pods) })
	return out
}

// notEvictedWorkloads returns the workloads whose waiting pods Pace does not replace, those with most such pods first.
func notEvictedWorkloads(budgets []v1alpha1.PullBudget) (out view.NotEvicted) {
	for _, b := range budgets {
		known := ptr.Deref(b.Status.NotEvicted, v1alpha1.NotEvictedStatus{})
		out.Workloads += int(known.Workloads)
		for _, w := range known.Worst {
			namespace, name := shortOwner(w.Workload)
			out.Worst = append(out.Worst, view.NotEvictedWorkload{Namespace: namespace, Workload: name, Pods: w.Pods,
				Obstacle: w.Obstacle, BlockedUntil: ptr.Deref(w.BlockedUntil, metav1.Time{}).Time})
		}
	}
	slices.SortStableFunc(out.Worst, func(a, b view.NotEvictedWorkload) int { return cmp.Compare(b.Pods, a.Pods) })
	return out
}

func hasWebhook(ctx context.Context, c client.Reader) (bool, error) {
	var hook admissionv1.MutatingWebhookConfiguration
	err := c.Get(ctx, client.ObjectKey{Name: cluster.WebhookName}, &hook)
	return err == nil && len(hook.Webhooks) > 0, client.IgnoreNotFound(err)
}

func optedInNamespaces(ctx context.Context, c client.Reader) ([]string, error) {
	list, err := listOptedIn(ctx, c)
	return view.Each(list, func(ns corev1.Namespace) string { return ns.Name }), err
}

func listOptedIn(ctx context.Context, c client.Reader) ([]corev1.Namespace, error) {
	return cluster.List(ctx, c, "namespaces", &corev1.NamespaceList{}, func(ns *corev1.Namespace) bool {
		return ns.Annotations[v1alpha1.LabelPace] != v1alpha1.AnnotationPaceOff
	}, client.MatchingLabels{v1alpha1.LabelPace: v1alpha1.LabelPaceEnabled})
}

// addPolicy adds a policy, whether its gate works, and the pods that started without a gate.
func addPolicy(model *view.Status, p *v1alpha1.PacePolicy) {
	spec := p.Spec.DeepCopy()
	spec.Default()
	model.Policies = append(model.Policies, view.Policy{Name: p.Name, Mode: string(cmp.Or(p.Spec.Mode, v1alpha1.Enforce)), MaxGatedPerNamespace: *spec.MaxGatedPerNamespace})
	if active := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionGateActive); active != nil && model.Gate.State == "" {
		model.Gate = view.Gate{State: view.GateBroken, Reason: active.Reason, Message: active.Message, AskedAt: ptr.Deref(p.Status.GateAskedAt, metav1.Time{}).Time}
		if active.Status == metav1.ConditionTrue {
			model.Gate.State = view.GateActive
		}
	}
	model.Slipped.Pods += int(p.Status.Slipped)
	room := 5 - len(model.Slipped.Newest)
	model.Slipped.Newest = append(model.Slipped.Newest, p.Status.NewestSlipped[:min(room, len(p.Status.NewestSlipped))]...)
	if c := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionUnpaced); c != nil {
		model.Unpaced = c.Message
	}
	if c := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionUnknownRegistry); c != nil {
		if problem := (view.Condition{Type: c.Type, Reason: c.Reason, Message: c.Message}); !slices.Contains(model.Problems, problem) { // each policy has it
			model.Problems = append(model.Problems, problem)
		}
	}
	if c := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionNodesHeld); c != nil && c.Reason == string(core.TaintUnknown) {
		model.Problems = append(model.Problems, view.Condition{Type: c.Type, Reason: c.Reason, Message: c.Message})
	}
	if c := meta.FindStatusCondition(p.Status.Conditions, "Overlapped"); c != nil && c.Status == metav1.ConditionTrue {
		model.Problems = append(model.Problems, view.Condition{Type: c.Type, Reason: c.Reason, Message: p.Name + ": " + c.Message})
	}
}

// shadowDay is how far back a policy keeps counts by the hour. For a longer time there is only its total.
const shadowDay = 24 * time.Hour

// readShadow sums up what policies in mode Shadow counted during the last span.
func (s *session) readShadow(ctx context.Context, c client.Reader, own string, span time.Duration) (view.Shadow, error) {
	model := view.Shadow{Policies: []string{}, Watching: []string{}, Holds: []view.ShadowHold{}, Workloads: []view.ShadowWorkload{}}
	policies, err := cluster.Policies(ctx, c)
	if err != nil {
		return model, err
	}
	for _, p := range policies {
		watches := p.Spec.Mode == v1alpha1.Shadow
		if watches {
			model.Watching = append(model.Watching, p.Name)
		}
		if watches || p.Status.Shadow != nil {
			model.Policies = append(model.Policies, p.Name)
		}
		if p.Status.Shadow != nil {
			addShadowCounts(&model, p.Status.Shadow, s.env.Now(), span)
			model.Holds = append(model.Holds, shadowHolds(p)...)
		}
	}
	namespaces, err := optedInNamespaces(ctx, c)
	model.Namespaces = len(namespaces)
	if err != nil || len(model.Policies) == 0 || len(namespaces) == 0 {
		return model, err
	}
	if model.Deletions, err = readShadowDeletions(ctx, c, namespaces, own, s.env.Now().Add(-span)); err != nil {
		model.Unknown = append(model.Unknown, fmt.Sprintf("deletions: %v", s.explainError(err)))
	}
	return model, nil
}

func addShadowCounts(model *view.Shadow, status *v1alpha1.ShadowStatus, now time.Time, span time.Duration) {
	since := status.Since.Time
	counts := []v1alpha1.ShadowCounts{status.ShadowCounts}
	if span <= shadowDay && now.Add(-span).After(since) {
		counts, since = nil, now.Add(-span).Truncate(time.Hour)
		for _, h := range status.Hours {
			if !h.Start.Time.Before(since) {
				counts = append(counts, h.ShadowCounts)
			}
		}
	}
	model.Since = quota.Earlier(model.Since, since)
	noteLongest := func(seconds int64, workload string) {
		if seconds > model.LongestSeconds {
			namespace, name := shortOwner(workload)
			model.LongestSeconds, model.LongestWorkload = seconds, strings.TrimPrefix(namespace+"/"+name, "/")
		}
	}
	for _, c := range counts {
		model.Pods, model.Rollouts, model.HeldForNothing = model.Pods+c.Pods, model.Rollouts+c.Rollouts, model.HeldForNothing+c.HeldForNothing
		model.Throttled, model.Saved, model.Paged = model.Throttled+c.Throttled, model.Saved+c.Saved, model.Paged+c.Paged
		model.Evicted += c.Evicted
		noteLongest(c.LongestSeconds, c.LongestWorkload)
	}
	for _, h := range status.Holds {
		noteLongest(int64(now.Sub(h.Since.Time).Seconds()), h.Workload)
	}
	for _, w := range status.Workloads {
		namespace, name := shortOwner(w.Workload)
		model.Workloads = append(model.Workloads, view.ShadowWorkload{Namespace: namespace, Workload: name, Pods: w.Pods})
	}
}

// shadowHolds returns the pods that a policy in mode Shadow would hold now.
func shadowHolds(p v1alpha1.PacePolicy) (out []view.ShadowHold) {
	for _, h := range p.Status.Shadow.Holds {
		namespace, name := shortOwner(h.Workload)
		out = append(out, view.ShadowHold{Policy: p.Name, Namespace: namespace, Workload: name, Pods: h.Pods,
			Reason: h.Reason, Message: h.Message, Since: h.Since.Time, Expected: cluster.Window(h.Expected)})
	}
	return out
}

// shortOwner splits the owner in a status into its namespace and "deploy/web".
func shortOwner(text string) (namespace, name string) {
	owner, ok := kube.ParseOwner(text)
	if !ok {
		return "", text
	}
	return owner.Namespace, cluster.Target{Kind: cluster.Kind(owner.Kind), Name: owner.Name}.String()
}
