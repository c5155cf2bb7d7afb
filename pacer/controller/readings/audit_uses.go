package readings

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/imagecheck"
	"github.com/pullpace/pace/pacer/kube/packed"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// budgetedUse is a use of an image that the status of some PullBudget accounts for.
type budgetedUse struct {
	use *imagecheck.Use
	// direct says that the registry can be asked through that PullBudget, and byNodes that a node is asked.
	direct, byNodes bool
}

// readUses returns the images that the cluster needs, by PullBudget.
func (a *Audit) readUses(ctx context.Context, budgets []v1alpha1.PullBudget) (*imagecheck.Inventory, map[string][]budgetedUse, error) {
	var policies v1alpha1.PacePolicyList
	var namespaces corev1.NamespaceList
	var nodes corev1.NodeList
	err := errors.Join(a.client.List(ctx, &policies), a.client.List(ctx, &namespaces), a.client.List(ctx, &nodes, client.UnsafeDisableDeepCopy))
	if err != nil {
		return nil, nil, fmt.Errorf("listing what runs: %w", err)
	}
	scope := imagecheck.NewScope(budgets, policies.Items, namespaces.Items)
	inventory := imagecheck.NewInventory(nodes.Items)
	inventory.MayAsk = scope.AsksNodes
	through := map[imagecheck.Key]ruleset.Budgeted{}
	assign := func(uses []*imagecheck.Use, namespace string, spec *corev1.PodSpec) {
		for _, use := range uses {
			if _, known := through[use.Key]; known {
				continue
			}
			if image, ok := scope.Direct(use.Key.Image, namespace, spec); ok {
				through[use.Key] = image
			}
		}
	}
	err = a.eachTemplate(ctx, func(t imagecheck.Template) { assign(inventory.AddWorkload(t), t.Owner.Namespace, &t.Pod.Spec) })
	if err == nil {
		err = packed.Each(ctx, a.client, func(p *corev1.Pod) { assign(inventory.AddPod(p), p.Namespace, &p.Spec) }, packed.SkipReplicas{})
	}
	if err != nil {
		return nil, nil, fmt.Errorf("listing what runs: %w", err)
	}
	byBudget := map[string][]budgetedUse{}
	for _, use := range inventory.Uses() {
		u := budgetedUse{use: use, byNodes: len(use.Copies) > 0 && use.Copies[0].MayAsk}
		image, direct := through[use.Key]
		u.direct = direct
		if !direct && (u.byNodes || use.Key.Never) {
			image.Budget = scope.AnyBudget(use.Host)
		}
		if image.Budget != "" {
			byBudget[image.Budget] = append(byBudget[image.Budget], u)
		}
	}
	return inventory, byBudget, nil
}

// eachTemplate visits the templates of all workloads. The kinds that not every installation watches are listed once an hour. If one
// cannot be read, all other images are still checked.
func (a *Audit) eachTemplate(ctx context.Context, visit func(imagecheck.Template)) error {
	isDue := a.now().Sub(a.unwatchedReadAt) >= lostEvery
	if isDue {
		a.unwatchedReadAt = a.now()
	}
	for _, kind := range imagecheck.Kinds() {
		switch kind.List.(type) {
		case *appsv1.DeploymentList, *appsv1.StatefulSetList, *appsv1.DaemonSetList:
			if err := a.client.List(ctx, kind.List, client.UnsafeDisableDeepCopy); err != nil {
				return err
			}
			eachTemplateIn(kind.List, visit)
		default:
			if isDue {
				a.readUnwatched(ctx, kind)
			}
			for _, t := range a.unwatched[kind.Plural] {
				visit(t)
			}
		}
	}
	return nil
}

func eachTemplateIn(list client.ObjectList, visit func(imagecheck.Template)) {
	_ = meta.EachListItem(list, func(o runtime.Object) error { // it is a list
		visit(imagecheck.TemplateOf(o.(client.Object)))
		return nil
	})
}

func (a *Audit) readUnwatched(ctx context.Context, kind imagecheck.Kind) {
	if err := a.live.List(ctx, kind.List); err != nil {
		log.FromContext(ctx).V(1).Info("images of workloads without pods not audited", "kind", kind.Plural, "cause", err.Error())
		return
	}
	var templates []imagecheck.Template
	eachTemplateIn(kind.List, func(t imagecheck.Template) {
		t.Pod = t.Pod.DeepCopy() // the rest of the list is not kept
		templates = append(templates, t)
	})
	a.unwatched[kind.Plural] = templates
}
