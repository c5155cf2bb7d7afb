package ruleset

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// Rules are the PullBudgets and PacePolicies of a cluster, in the order in which they apply. They
// never change after NewRules, so they are safe for concurrent use.
type Rules struct {
	budgets  []*Budget
	policies []*Policy
	invalid  []*InvalidError

	installation pullfirst.Installation
}

// Invalid returns why PullBudgets and PacePolicies are left out.
func (r *Rules) Invalid() []*InvalidError { return r.invalid }

// NewRules reads PullBudgets and PacePolicies. It leaves out those that are invalid, and returns an
// *InvalidError for each of them, joined.
func NewRules(budgets []v1alpha1.PullBudget, policies []v1alpha1.PacePolicy) (*Rules, error) {
	r := &Rules{}
	var errs []error
	refuse := func(invalid *InvalidError) { r.invalid, errs = append(r.invalid, invalid), append(errs, invalid) }
	for i := range budgets {
		if b, err := newBudget(&budgets[i]); err == nil {
			r.budgets = append(r.budgets, b)
		} else {
			refuse(&InvalidError{Kind: "PullBudget", Name: budgets[i].Name, Err: err})
		}
	}
	for i := range policies {
		if p, err := newPolicy(&policies[i]); err == nil {
			r.policies = append(r.policies, p)
		} else {
			refuse(&InvalidError{Kind: "PacePolicy", Name: policies[i].Name, Err: err})
		}
	}
	// The more specific PullBudget comes first, then the older one. Of PacePolicies the oldest
	// comes first.
	slices.SortFunc(r.budgets, func(a, b *Budget) int {
		return cmp.Or(cmp.Compare(b.specificity(), a.specificity()), a.created.Compare(b.created), cmp.Compare(a.Name, b.Name))
	})
	slices.SortFunc(r.policies, func(a, b *Policy) int {
		return cmp.Or(a.created.Compare(b.created), cmp.Compare(a.Name, b.Name))
	})
	return r, errors.Join(errs...)
}

// NodePolicy returns the oldest policy that holds nodes, or nil.
func NodePolicy(r *Rules) *Policy {
	for _, p := range r.policies {
		if _, holds := p.Spec.HoldsNodes(); holds {
			return p
		}
	}
	return nil
}

// ChooseAlike reports whether both select the same pods and nodes. They may still differ in what
// concerns an account alone, as when a person pauses one.
func ChooseAlike(r *Rules, other *Rules) bool {
	same := func(a, b *Budget) bool {
		x, y := *a, *b
		x.accountTerms, y.accountTerms = accountTerms{}, accountTerms{}
		return reflect.DeepEqual(x, y)
	}
	return slices.EqualFunc(r.budgets, other.budgets, same) && reflect.DeepEqual(r.policies, other.policies)
}

// InvalidError says why an object cannot be used.
type InvalidError struct {
	Kind, Name string
	Err        error
}

func (e *InvalidError) Error() string { return fmt.Sprintf("reading %s %q: %v", e.Kind, e.Name, e.Err) }

// Unwrap returns the cause.
func (e *InvalidError) Unwrap() error { return e.Err }

// BudgetsFor returns the budgets that a pull from the host may draw on, in order of preference. The
// list ends at the first one that covers all nodes.
func BudgetsFor(r *Rules, host string, spec *corev1.PodSpec, namespaceLabels map[string]string) []*Budget {
	var budgets []*Budget
	for _, b := range r.budgets {
		if !b.covers(host, spec, namespaceLabels) {
			continue
		}
		budgets = append(budgets, b)
		if b.coversAllNodes() {
			break
		}
	}
	return budgets
}

// HasBudgetFor reports whether any budget is for a registry, whichever pods it selects.
func HasBudgetFor(r *Rules, host string) bool {
	return slices.ContainsFunc(r.budgets, func(b *Budget) bool { return slices.Contains(b.Hosts, host) })
}

// budgetsPerImage returns for each image of a pod the budgets that its pull may draw on.
func (r *Rules) budgetsPerImage(spec *corev1.PodSpec, namespaceLabels map[string]string) (all [][]*Budget) {
	for _, image := range inspect.Pulls(spec) {
		all = append(all, BudgetsFor(r, image.Host, spec, namespaceLabels))
	}
	return all
}

// Needs returns what a pod may cost each PullBudget that may pay for it.
func (r *Rules) Needs(spec *corev1.PodSpec, namespaceLabels map[string]string) []intake.Need[string] {
	return r.NeedsOf(inspect.Pulls(spec), spec, namespaceLabels)
}

// NeedsOf is [Rules.Needs] for some of the pod's images.
func (r *Rules) NeedsOf(images []inspect.Pull, spec *corev1.PodSpec, namespaceLabels map[string]string) (needs []intake.Need[string]) {
	for _, image := range images {
		for _, b := range BudgetsFor(r, image.Host, spec, namespaceLabels) {
			needs = intake.AddNeed(needs, b.Name, quota.MaxPerPull)
		}
	}
	return needs
}

// Budgeted is an image and the PullBudget that paces it.
type Budgeted struct {
	Image  core.Image
	Budget string
	// Login says that the pod has pull secrets, so the registry may tell it more than others.
	Login bool
}

// Budgeted returns the images of a pod that a PullBudget paces, each with the first one that covers
// it, whatever the node.
func (r *Rules) Budgeted(spec *corev1.PodSpec, namespaceLabels map[string]string) []Budgeted {
	var out []Budgeted
	for _, image := range inspect.Pulls(spec) {
		if budgets := BudgetsFor(r, image.Host, spec, namespaceLabels); len(budgets) > 0 {
			out = append(out, Budgeted{Image: image.Image, Budget: budgets[0].Name, Login: len(spec.ImagePullSecrets) > 0})
		}
	}
	return out
}

// Auditable returns the images of a pod that Pace can look up in their registry, each with the PullBudget to ask through.
// These are the images of [Rules.Budgeted], and those that only a pull secret keeps out of a PullBudget: a public image
// can be looked up without credentials.
func (r *Rules) Auditable(spec *corev1.PodSpec, namespaceLabels map[string]string) []Budgeted {
	images := r.Budgeted(spec, namespaceLabels)
	i := slices.IndexFunc(r.budgets, func(b *Budget) bool { return b.AnonymousOnly != nil })
	if i < 0 {
		return images
	}
	for _, pull := range inspect.Pulls(spec) {
		if pull.Host == core.DockerHub && len(BudgetsFor(r, pull.Host, spec, namespaceLabels)) == 0 {
			images = append(images, Budgeted{Image: pull.Image, Budget: r.budgets[i].Name, Login: true})
		}
	}
	return images
}

// EgressOf returns the egress group of a node. Empty: no budget gives it one. ownAddress says that
// no other node has the same address.
func (r *Rules) EgressOf(n *corev1.Node) (group string, ownAddress bool) {
	group = NodeEgress(r, n)
	return group, strings.HasPrefix(group, "node/")
}

// BudgetOf returns the name of the PullBudget that declares an account, or nothing.
func BudgetOf(r *Rules, id core.AccountID) string {
	for _, b := range r.budgets {
		if b.AccountID(b.egressName) == id || b.AccountID("") == id {
			return b.Name
		}
	}
	return ""
}

func BudgetNamed(r *Rules, name string) *Budget {
	return r.budgets[slices.IndexFunc(r.budgets, func(b *Budget) bool { return b.Name == name })]
}

// PolicyFor returns the oldest policy that selects the pod, or nil.
func PolicyFor(r *Rules, namespaceLabels, podLabels map[string]string) *Policy {
	for _, p := range r.policies {
		if p.Selects(namespaceLabels, podLabels) {
			return p
		}
	}
	return nil
}

// NodeEgress returns the egress group of a node: that of the first budget that covers it and is not
// for all nodes. A node belongs to one group only.
func NodeEgress(r *Rules, n *corev1.Node) string {
	for _, b := range r.budgets {
		if group, ok := b.Egress(n); ok && !b.coversAllNodes() {
			return group
		}
	}
	return ""
}

// Budgets returns the valid PullBudgets, the most specific first. Callers must not change them.
func Budgets(r *Rules) []*Budget { return r.budgets }

// Policies returns the valid PacePolicies, the oldest first. Callers must not change them.
func Policies(r *Rules) []*Policy { return r.policies }
