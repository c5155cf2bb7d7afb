// Package overview reads what `status` shows of a whole cluster.
package overview

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor/copies"
	"github.com/pullpace/pace/plugin/inventory"
	"github.com/pullpace/pace/plugin/status/holds"
	"github.com/pullpace/pace/plugin/view"
)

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

// ReadStatus reads all parts of the status. It notes parts that the user may not read.
func ReadStatus(ctx context.Context, s *cli.Session, c client.Reader, own string) (view.Status, error) {
	model := view.Status{Policies: []view.Policy{}}
	var policies []v1alpha1.PacePolicy
	var budgets []v1alpha1.PullBudget
	var pods []corev1.Pod
	var steps []view.HeldGroup
	blocked := func(ctx context.Context, c client.Reader, namespace string) ([]view.Blocked, error) {
		if !model.Controller.Alive(s.Env.Now()) && model.Controller.Installed {
			return nil, nil // the outage may be long over
		}
		return cluster.Blocked(ctx, c, namespace, budgets)
	}
	visiblePolicies := func(ctx context.Context, c client.Reader) ([]v1alpha1.PacePolicy, error) {
		return cluster.VisiblePolicies(ctx, c)
	}
	controllerRead := true
	for _, part := range []struct {
		name string
		read func(context.Context, client.Reader) error
	}{
		{"controller", readInto(&model.Controller, cluster.ControllerOf)}, {"failsafe", readInto(&model.Failsafe, cluster.FailsafeOf)},
		{"webhook", readInto(&model.Webhook, hasWebhook)}, {"policies", readInto(&policies, visiblePolicies)}, {"namespaces", readInto(&model.Namespaces, inventory.OptedInNamespaces)},
		{"held pods", readInto(&pods, allOrOwn(own, cluster.HeldPods))},
		{"held rollouts", readInto(&steps, allOrOwn(own, cluster.HeldSteps))}, {"held nodes", readInto(&model.HeldNodes, cluster.HeldNodes)},
		{"suspended holds", readInto(&model.Suspended, cluster.Suspensions)}, {"stuck holds", readInto(&model.Stuck, allOrOwn(own, cluster.StuckHolds))},
		{"accounts", readInto(&budgets, cluster.FiguresOfBudgets)},
		{"blocked workloads", readInto(&model.Blocked, allOrOwn(own, blocked))}, // after the accounts, which tell of outages
	} {
		err := part.read(ctx, c)
		switch {
		case apierrors.IsForbidden(err):
			controllerRead = controllerRead && part.name != "controller"
			model.Unknown = append(model.Unknown, fmt.Sprintf("%s: %v", part.name, s.ExplainError(err)))
		case err != nil && !meta.IsNoMatchError(err):
			return model, err
		}
	}
	// Empty lists are [] in JSON, not null.
	reasons := holds.NewReasons(budgets)
	model.Held = reasons.Groups(pods)
	model.Held = append(model.Held, steps...)
	clues := holds.Clues{Groups: model.Held, Budgets: budgets, Now: s.Env.Now(), ControllerDown: !model.Controller.Alive(s.Env.Now()) && controllerRead}
	clues.Complete(model.Held, pods)
	deletions, err := allOrOwn(own, func(ctx context.Context, c client.Reader, namespace string) ([]view.HeldDeletion, error) {
		return holds.ReadDeletions(ctx, c, namespace, reasons)
	})(ctx, c)
	if err != nil && !apierrors.IsForbidden(err) { // held pods need the same permission, and have noted its lack
		return model, err
	}
	model.HeldDeletions = deletions
	if model.PulledNodes, err = allOrOwn(own, holds.ReadPulledNodes)(ctx, c); err != nil && !apierrors.IsForbidden(err) {
		return model, err
	}
	holds.NoteSuccessors(model.Held, deletions)
	model.Namespaces, model.HeldNodes, model.Accounts = append([]string{}, model.Namespaces...), append([]view.HeldNode{}, model.HeldNodes...), cluster.RowsAt(budgets, s.Env.Now())
	model.AtRisk, model.Crowded = workloadsAtRisk(budgets), crowdedWorkloads(budgets)
	model.NotEvicted = notEvictedWorkloads(budgets)
	if !clues.ControllerDown { // otherwise no deadline is kept
		model.ScaleUps = holds.ScaleUpsOf(budgets)
	}
	for i := range policies {
		AddPolicy(&model, &policies[i])
	}
	for _, row := range model.Accounts {
		model.Problems = append(model.Problems, row.Problems...)
	}
	model.AtRisk = withoutOldRisks(model.AtRisk, model.Accounts)
	model.Problems = append(model.Problems, fullNamespaces(model)...)
	addDown(ctx, s, c, own, reasons, &model)
	if model.LostImages, err = copies.ReadLost(ctx, c, budgets, own, copies.Everywhere); err != nil {
		model.Unknown = append(model.Unknown, fmt.Sprintf("workloads with lost images: %v", s.ExplainError(err)))
	}
	addShadowDeletions(ctx, s, c, own, &model)
	addUnprotected(ctx, s, c, own, &model)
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
			namespace, name := holds.ShortOwner(w.Workload)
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
			namespace, name := holds.ShortOwner(w.Workload)
			out.Worst = append(out.Worst, view.Crowd{Namespace: namespace, Workload: name, Pods: w.Pods, Fullest: w.Fullest, Nodes: w.Nodes,
				Spread: w.Spread})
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
			namespace, name := holds.ShortOwner(w.Workload)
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

// AddPolicy adds a policy, whether its gate works, and the pods that started without a gate.
func AddPolicy(model *view.Status, p *v1alpha1.PacePolicy) {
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
	for _, kind := range []string{"Overlapped", v1alpha1.ConditionPacingWithheld} {
		if c := meta.FindStatusCondition(p.Status.Conditions, kind); c != nil && c.Status == metav1.ConditionTrue {
			model.Problems = append(model.Problems, view.Condition{Type: c.Type, Reason: c.Reason, Message: p.Name + ": " + c.Message})
		}
	}
}
