package kube

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/intake"
)

// Rules are the PullBudgets and PacePolicies of a cluster, in the order in which they apply. They
// never change after NewRules, so they are safe for concurrent use.
type Rules struct {
	budgets  []*budget
	policies []*policy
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
	slices.SortFunc(r.budgets, func(a, b *budget) int {
		return cmp.Or(cmp.Compare(b.specificity(), a.specificity()), a.created.Compare(b.created), cmp.Compare(a.name, b.name))
	})
	slices.SortFunc(r.policies, func(a, b *policy) int {
		return cmp.Or(a.created.Compare(b.created), cmp.Compare(a.name, b.name))
	})
	return r, errors.Join(errs...)
}

// nodePolicy returns the oldest policy that holds nodes, or nil.
func (r *Rules) nodePolicy() *policy {
	for _, p := range r.policies {
		if _, holds := p.spec.HoldsNodes(); holds {
			return p
		}
	}
	return nil
}

// choosesSameAs reports whether both select the same pods and nodes. They may still differ in what
// concerns an account alone, as when a person pauses one.
func (r *Rules) choosesSameAs(other *Rules) bool {
	same := func(a, b *budget) bool {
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

// policy is a PacePolicy, ready for matching.
type policy struct {
	name    string
	created time.Time
	// namespaces and pods select the pods that it applies to. nil: all.
	namespaces, pods labels.Selector
	spec             v1alpha1.PacePolicySpec // with defaults
}

func newPolicy(p *v1alpha1.PacePolicy) (*policy, error) {
	if err := p.Spec.Validate().ToAggregate(); err != nil {
		return nil, err
	}
	out := &policy{name: p.Name, created: p.CreationTimestamp.Time, spec: *p.Spec.InEffect()}
	var err error
	if out.namespaces, err = selector(p.Spec.NamespaceSelector); err != nil {
		return nil, err
	}
	out.pods, err = selector(p.Spec.PodSelector)
	return out, err
}

// policyFor returns the oldest policy that selects the pod, or nil.
func policyFor(policies []*policy, namespaceLabels, podLabels map[string]string) *policy {
	for _, p := range policies {
		if matches(p.namespaces, namespaceLabels) && matches(p.pods, podLabels) {
			return p
		}
	}
	return nil
}

// includes reports whether a policy selects all that another one selects, as far as the selectors
// alone tell.
func (p *policy) includes(other *policy) bool {
	return selectsAllOf(p.namespaces, other.namespaces) && selectsAllOf(p.pods, other.pods)
}

// selectsAllOf reports whether a selects everything, or the same as b.
func selectsAllOf(a, b labels.Selector) bool { return a == nil || b != nil && a.String() == b.String() }

// classOf returns the class of a pod. A pod that only pulls images has the class of pre-pulls.
// Otherwise the policy's class for its PriorityClass counts, then ci for a pod of CI, then the
// policy's default. Without a policy it is rollout.
func (p *policy) classOf(pod *corev1.Pod) core.Class {
	if OnlyPulls(pod) {
		return core.ClassBatch
	}
	if p == nil {
		return core.ClassRollout
	}
	if ofCI(metav1.GetControllerOf(pod)) && !p.spec.Maps(pod.Spec.PriorityClassName) {
		return core.ClassCI
	}
	return p.spec.ClassOf(pod.Spec.PriorityClassName)
}

// ofCI reports whether pods of such an owner run CI jobs. Pods without an owner do: GitLab Runner
// and Jenkins make such pods.
func ofCI(owner *metav1.OwnerReference) bool {
	if owner == nil {
		return true
	}
	group, _, _ := strings.Cut(owner.APIVersion, "/")
	return slices.Contains([]string{
		"actions.github.com/EphemeralRunner", // of GitHub's actions-runner-controller
		"actions.summerwind.dev/Runner",      // of the same before runner scale sets
		"tekton.dev/TaskRun", "argoproj.io/Workflow",
	}, group+"/"+owner.Kind)
}

// abortsBadImages reports whether a Rollout is aborted if one of its images cannot be pulled.
func (p *policy) abortsBadImages() bool {
	if p == nil || p.spec.Mode != v1alpha1.Enforce {
		return false
	}
	return p.spec.Rollouts != nil && p.spec.Rollouts.AbortBadImage
}

// budgetsFor returns the budgets that a pull from the host may draw on, in order of preference. The
// list ends at the first one that covers all nodes.
func (r *Rules) budgetsFor(host string, spec *corev1.PodSpec, namespaceLabels map[string]string) []*budget {
	var budgets []*budget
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

// hasBudgetFor reports whether any budget is for a registry, whichever pods it selects.
func (r *Rules) hasBudgetFor(host string) bool {
	return slices.ContainsFunc(r.budgets, func(b *budget) bool { return slices.Contains(b.hosts, host) })
}

// covers reports whether a pull from the host may draw on the budget, as far as the pod tells. The
// node decides the rest.
func (b *budget) covers(host string, spec *corev1.PodSpec, namespaceLabels map[string]string) bool {
	if !slices.Contains(b.hosts, host) || !b.selectsPod(spec, namespaceLabels) {
		return false
	}
	namespace := namespaceLabels[corev1.LabelMetadataName] // the API server puts this label on every namespace
	if len(b.anonymousOnly.excludedBy(host, namespace, spec)) > 0 {
		return false
	}
	return len(b.pullSecrets) == 0 || b.hasPullSecret(spec)
}

// selectsPod reports whether the budget is for the pod's namespace and ServiceAccount.
func (b *budget) selectsPod(spec *corev1.PodSpec, namespaceLabels map[string]string) bool {
	if !matches(b.namespaces, namespaceLabels) {
		return false
	}
	return len(b.serviceAccounts) == 0 || slices.Contains(b.serviceAccounts, spec.ServiceAccountName)
}

func (b *budget) hasPullSecret(spec *corev1.PodSpec) bool {
	return slices.ContainsFunc(spec.ImagePullSecrets, func(r corev1.LocalObjectReference) bool {
		return slices.Contains(b.pullSecrets, r.Name)
	})
}

// budgetsPerImage returns for each image of a pod the budgets that its pull may draw on.
func (r *Rules) budgetsPerImage(spec *corev1.PodSpec, namespaceLabels map[string]string) (all [][]*budget) {
	for _, image := range Pulls(spec) {
		all = append(all, r.budgetsFor(image.Host, spec, namespaceLabels))
	}
	return all
}

// Needs returns what a pod may cost each PullBudget that may pay for it.
func (r *Rules) Needs(spec *corev1.PodSpec, namespaceLabels map[string]string) []intake.Need[string] {
	return r.NeedsOf(Pulls(spec), spec, namespaceLabels)
}

// NeedsOf is [Rules.Needs] for some of the pod's images.
func (r *Rules) NeedsOf(images []Pull, spec *corev1.PodSpec, namespaceLabels map[string]string) (needs []intake.Need[string]) {
	for _, image := range images {
		for _, b := range r.budgetsFor(image.Host, spec, namespaceLabels) {
			needs = intake.AddNeed(needs, b.name, quota.MaxPerPull)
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
	for _, image := range Pulls(spec) {
		if budgets := r.budgetsFor(image.Host, spec, namespaceLabels); len(budgets) > 0 {
			out = append(out, Budgeted{Image: image.Image, Budget: budgets[0].name, Login: len(spec.ImagePullSecrets) > 0})
		}
	}
	return out
}

// Auditable returns the images of a pod that Pace can look up in their registry, each with the PullBudget to ask through.
// These are the images of [Rules.Budgeted], and those that only a pull secret keeps out of a PullBudget: a public image
// can be looked up without credentials.
func (r *Rules) Auditable(spec *corev1.PodSpec, namespaceLabels map[string]string) []Budgeted {
	images := r.Budgeted(spec, namespaceLabels)
	i := slices.IndexFunc(r.budgets, func(b *budget) bool { return b.anonymousOnly != nil })
	if i < 0 {
		return images
	}
	for _, pull := range Pulls(spec) {
		if pull.Host == core.DockerHub && len(r.budgetsFor(pull.Host, spec, namespaceLabels)) == 0 {
			images = append(images, Budgeted{Image: pull.Image, Budget: r.budgets[i].name, Login: true})
		}
	}
	return images
}

// EgressOf returns the egress group of a node. Empty: no budget gives it one. ownAddress says that
// no other node has the same address.
func (r *Rules) EgressOf(n *corev1.Node) (group string, ownAddress bool) {
	group = nodeEgress(r.budgets, n)
	return group, strings.HasPrefix(group, "node/")
}

// budgetOf returns the name of the PullBudget that declares an account, or nothing.
func (r *Rules) budgetOf(id core.AccountID) string {
	for _, b := range r.budgets {
		if b.accountID(b.egressName) == id || b.accountID("") == id {
			return b.name
		}
	}
	return ""
}

func (r *Rules) budgetNamed(name string) *budget {
	return r.budgets[slices.IndexFunc(r.budgets, func(b *budget) bool { return b.name == name })]
}
