package plugin

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/setup"
	"github.com/pullpace/pace/plugin/view"
)

// endingHolds are the objects that Pace holds or has changed, and that no policy in Enforce mode covers after the change.
type endingHolds struct {
	// objects are in the order of their release. Nodes come first, because pods need them. Deployments come last, because their
	// overrides keep the old pods serving.
	objects []client.Object
	counts  view.Holds
	// isPartial says that the user may not list some kind.
	isPartial bool
	// prePullPods counts the gated pods of PrePulls, which wait for quota in every mode.
	prePullPods int
}

// planRelease finds out what leaving Enforce mode will release.
func (o *modeOptions) planRelease(ctx context.Context) error {
	holds, err := o.findEndingHolds(ctx)
	if err != nil {
		return err
	}
	o.model.Held = &holds.counts
	if holds.prePullPods > 0 {
		o.model.Notes = append(o.model.Notes, fmt.Sprintf("your PrePulls go on in every mode, and keep %s gated until there is quota. To stop one, delete it", prose.Plural(holds.prePullPods, "pre-pull pod")))
	}
	after := withMode(o.policies, o.wanted, o.isSelected)
	for _, p := range after {
		if p.Spec.Mode == v1alpha1.Enforce {
			o.model.Notes = append(o.model.Notes, fmt.Sprintf("PacePolicy %s stays in Enforce mode, and keeps its holds", p.Name))
		}
	}
	if !slices.ContainsFunc(o.policies, holdsNodes) || slices.ContainsFunc(after, holdsNodes) {
		return nil
	}
	rules, err := setup.ReadinessRules(ctx, o.c)
	for _, name := range rules {
		o.model.Notes = append(o.model.Notes, fmt.Sprintf("NodeReadinessRule %s waits for a condition that Pace sets only in Enforce mode. New nodes stay unschedulable until you change or delete the rule", name))
	}
	return err
}

func holdsNodes(p v1alpha1.PacePolicy) bool {
	_, holds := p.Spec.HoldsNodes()
	return holds
}

// settleHolds reports whether all holds have ended. If no controller ends them, it does.
func (o *modeOptions) settleHolds(ctx context.Context, isObserved bool) (bool, error) {
	holds, err := o.findEndingHolds(ctx)
	if err != nil {
		return false, err
	}
	o.model.Left = &holds.counts
	switch {
	case len(holds.objects) > 0 && !o.model.ControllerWorks:
		if !o.model.ReleasedByPlugin {
			o.s.Notef("the controller is down, so this command releases %s", holds.counts)
		}
		o.model.ReleasedByPlugin = true
		return false, o.endHolds(ctx, holds.objects)
	case len(holds.objects) > 0:
		o.s.Progressf("waiting for the controller to release %s", holds.counts)
		return false, o.endHolds(ctx, lists.Filter(holds.objects, hasForeignGate))
	case !isObserved && o.model.ControllerWorks:
		return false, nil // it may still hold further pods
	}
	o.model.Result = view.ModeDone
	if holds.isPartial {
		o.model.Result = view.ModeUnconfirmed
	}
	return true, nil
}

// hasForeignGate reports whether a pod has another controller's gate too. Pace's controller would remove its own only after that one.
func hasForeignGate(obj client.Object) bool {
	pod, isPod := obj.(*corev1.Pod)
	return isPod && gate.ForeignGate(pod)
}

// findEndingHolds searches the cluster.
func (o *modeOptions) findEndingHolds(ctx context.Context) (endingHolds, error) {
	after := withMode(o.policies, o.wanted, o.isSelected)
	search := holdSearch{c: o.c.Client, rules: rulesWith(o.policies, o.wanted, o.isSelected), namespaces: map[string]*corev1.Namespace{}}
	search.controllerWorks = o.model.ControllerWorks
	for i := range o.namespaces {
		search.namespaces[o.namespaces[i].Name] = &o.namespaces[i]
	}
	isEnforced := func(p v1alpha1.PacePolicy) bool { return p.Spec.Mode == v1alpha1.Enforce }
	if o.model.Policies[0].Namespaces == nil && slices.ContainsFunc(after, isEnforced) {
		return endingHolds{isPartial: true}, nil // without the namespaces, the holds of the other policies look the same
	}
	pausesDisruption := func(p v1alpha1.PacePolicy) bool { return p.Spec.PausesDisruption() }
	for _, kind := range []struct {
		name  string
		stays bool
		add   func(context.Context) error
	}{
		{name: "held nodes", stays: slices.ContainsFunc(after, holdsNodes), add: search.addNodes},
		{name: "paused NodePools", stays: slices.ContainsFunc(after, pausesDisruption), add: search.addNodePools},
		{name: "held pods", add: search.addKeptPods},
		{name: "held pods", add: search.addPods},
		{name: "overridden Deployments", add: search.addDeployments},
	} {
		if kind.stays {
			continue
		}
		err := kind.add(ctx)
		search.found.isPartial = search.found.isPartial || apierrors.IsForbidden(err)
		if err := o.unseen(err, kind.name); err != nil && !meta.IsNoMatchError(err) {
			return search.found, err
		}
	}
	return search.found, nil
}

// holdSearch collects endingHolds.
type holdSearch struct {
	c               client.Reader
	rules           *ruleset.Rules               // as they are after the change
	namespaces      map[string]*corev1.Namespace // those that are opted in
	controllerWorks bool
	found           endingHolds
}

func (s *holdSearch) add(obj client.Object, count *int) {
	s.found.objects = append(s.found.objects, obj)
	*count++
}

// stays reports whether a policy goes on holding the pods with these labels.
func (s *holdSearch) stays(namespace string, podLabels map[string]string) bool {
	ns := s.namespaces[namespace]
	return ns != nil && s.rules.Enforces(ns, podLabels)
}

func (s *holdSearch) addNodes(ctx context.Context) error {
	nodes, err := cluster.List(ctx, s.c, "nodes", &corev1.NodeList{}, func(n *corev1.Node) bool { return gate.NodeHeld(n) && n.DeletionTimestamp == nil })
	for i := range nodes {
		s.add(&nodes[i], &s.found.counts.Nodes)
	}
	return err
}

func (s *holdSearch) addNodePools(ctx context.Context) error {
	pools, err := cluster.Objects(ctx, s.c, inspect.NodePoolKind())
	for i := range pools {
		if gate.DisruptionPaused(&pools[i]) {
			s.add(&pools[i], &s.found.counts.NodePools)
		}
	}
	return err
}

// addKeptPods adds the pods whose deletion is held. Without a controller, it also adds the pods that pull for their replacements.
func (s *holdSearch) addKeptPods(ctx context.Context) error {
	pods, err := cluster.KeptPods(ctx, s.c, "")
	ending := sets.New[types.UID]()
	for i := range pods {
		if p := &pods[i]; !s.stays(p.Namespace, p.Labels) {
			s.add(p, &s.found.counts.Deletions)
			ending.Insert(p.UID)
		}
	}
	if err != nil || len(ending) == 0 || s.controllerWorks {
		return err
	}
	pullers, err := cluster.FirstPullers(ctx, s.c, "")
	for i := range pullers {
		if ending.Has(metav1.GetControllerOf(&pullers[i]).UID) {
			s.found.objects = append(s.found.objects, &pullers[i])
		}
	}
	return err
}

func (s *holdSearch) addPods(ctx context.Context) error {
	pods, err := cluster.HeldPods(ctx, s.c, "")
	for i := range pods {
		p := &pods[i]
		switch {
		case inspect.OnlyPulls(p): // it ends with its PrePull
			s.found.prePullPods++
		case !s.stays(p.Namespace, p.Labels):
			s.add(p, &s.found.counts.Pods)
		}
	}
	return err
}

func (s *holdSearch) addDeployments(ctx context.Context) error {
	deployments, err := cluster.List[appsv1.Deployment](ctx, s.c, "deployments", &appsv1.DeploymentList{}, nil, client.HasLabels{v1alpha1.LabelHeld})
	for i := range deployments {
		if d := &deployments[i]; d.DeletionTimestamp == nil && !s.stays(d.Namespace, d.Spec.Template.Labels) {
			s.add(d, &s.found.counts.Deployments)
		}
	}
	return err
}

// endHolds does what the controller would, with the user's permissions. An object that has changed meanwhile is left to the next
// search. One that cannot be released keeps no other held.
func (o *modeOptions) endHolds(ctx context.Context, objects []client.Object) (first error) {
	mark := v1alpha1.ReleaseMark{Time: o.s.Env.Now().UTC(), Reason: string(core.Shadow)}
	for _, obj := range objects {
		err := endOneHold(ctx, o.c.Client, obj, mark)
		if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
			first = cmp.Or(first, fmt.Errorf("%s is still held: %w", describeHeld(obj), err))
		}
	}
	return first
}

func endOneHold(ctx context.Context, c client.Client, obj client.Object, mark v1alpha1.ReleaseMark) error {
	if pod, isPod := obj.(*corev1.Pod); isPod && inspect.PullsFirst(pod) {
		return c.Delete(ctx, pod, client.Preconditions{UID: &pod.UID})
	}
	before := obj.DeepCopyObject().(client.Object)
	switch obj := obj.(type) {
	case *unstructured.Unstructured:
		gate.ResumeDisruption(obj)
	default:
		gate.Lift(obj, mark)
	}
	return cluster.PatchLocked(ctx, c, before, obj)
}

func describeHeld(obj client.Object) string {
	switch obj.(type) {
	case *corev1.Pod, *appsv1.Deployment:
		return gate.Name(obj) + " in " + obj.GetNamespace()
	case *corev1.Node:
		return gate.Name(obj)
	}
	return "nodepool/" + obj.GetName()
}
