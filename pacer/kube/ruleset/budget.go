package ruleset

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// Budget is a PullBudget, ready for matching.
type Budget struct {
	Name     string
	created  time.Time
	Found    bool     // Pace made it
	Hosts    []string // the registry, then the registries that pull through it
	identity string   // what the registry sees: "anonymous", "node-credentials" or the name of a Secret

	// These select pods. Empty or nil selects all.
	PullSecrets, serviceAccounts []string
	namespaces                   labels.Selector
	AnonymousOnly                *anonymousOnly

	nodes      labels.Selector                   // nil: all nodes
	onNodes    []metav1.LabelSelectorRequirement // nodes, as the PullBudget has it
	PerNode    bool                              // each node is an account of its own
	egressName string                            // the egress group of the nodes, unless PerNode
	accountTerms
}

// accountTerms is the part of a budget that matters to its accounts but selects nothing.
type accountTerms struct {
	accountTemplate engine.Account // without ID and egress group
	peersNever      bool           // other nodes do not serve its images, whatever the cluster shows
}

func newBudget(b *v1alpha1.PullBudget) (*Budget, error) {
	if err := b.Spec.Validate().ToAggregate(); err != nil {
		return nil, err
	}
	out := &Budget{Name: b.Name, egressName: b.Name, created: b.CreationTimestamp.Time, identity: identity(b)}
	for _, host := range append([]string{b.Spec.Registry}, b.Spec.UpstreamOf...) {
		out.Hosts = append(out.Hosts, core.RegistryHost(host))
	}
	out.peersNever = !b.Spec.ServesPeers(true)
	out.accountTemplate = b.Spec.EngineAccount()
	out.accountTemplate.Paused = b.Annotations[v1alpha1.AnnotationPaused] != ""
	out.accountTemplate.Resumed = ResumedAt(b)
	out.accountTemplate.Generation = b.Generation
	out.accountTemplate.Host = out.Hosts[0]
	out.AnonymousOnly = anonymousOnlyOf(b)
	out.Found = b.Found()
	if out.Found {
		out.created = out.created.AddDate(1000, 0, 0) // those that people write come first
	}
	var err error
	var onNodes []*metav1.LabelSelector
	if m := b.Spec.Match; m != nil {
		out.PullSecrets, out.serviceAccounts = m.PullSecretNames, m.ServiceAccounts
		if out.namespaces, err = selector(m.NamespaceSelector); err != nil {
			return nil, fmt.Errorf("reading spec.match.namespaceSelector: %w", err)
		}
		onNodes = append(onNodes, m.NodeSelector)
	}
	if e := b.Spec.Egress; e != nil {
		out.PerNode, out.egressName = e.PerNode, cmp.Or(e.Name, b.Name)
		onNodes = append(onNodes, e.NodeSelector)
	}
	out.onNodes = mergeSelectors(onNodes)
	if out.nodes, err = selector(&metav1.LabelSelector{MatchExpressions: out.onNodes}); err != nil {
		return nil, fmt.Errorf("reading the node selectors: %w", err)
	}
	return out, nil
}

// mergeSelectors returns what all of the selectors require together, sorted by key.
func mergeSelectors(selectors []*metav1.LabelSelector) (all []metav1.LabelSelectorRequirement) {
	for _, s := range selectors {
		if s != nil {
			all = append(all, s.MatchExpressions...)
			for key, value := range s.MatchLabels {
				all = append(all, metav1.LabelSelectorRequirement{Key: key, Operator: metav1.LabelSelectorOpIn, Values: []string{value}})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b metav1.LabelSelectorRequirement) int { return cmp.Compare(a.Key, b.Key) })
	return all
}

// identity returns what the registry sees, for the name of an account.
func identity(b *v1alpha1.PullBudget) string {
	switch b.Spec.Identity {
	case v1alpha1.Credentials:
		return cmp.Or(b.Spec.Credentials, &v1alpha1.BudgetCredentials{SecretName: b.Name}).SecretName
	case v1alpha1.NodeCredentials:
		return "node-credentials"
	}
	return "anonymous"
}

// specificity counts the ways in which the budget narrows what it selects.
func (b *Budget) specificity() int {
	n := 0
	byNamespace := b.namespaces != nil && !b.Found // the namespace that Pace added must not outrank what a person wrote
	for _, narrows := range []bool{len(b.PullSecrets) > 0, len(b.serviceAccounts) > 0, byNamespace, b.nodes != nil || b.PerNode} {
		if narrows {
			n++
		}
	}
	return n
}

// HasLoginForSome reports whether the budget has credentials, and selects some pods only.
func (b *Budget) HasLoginForSome() bool {
	return b.accountTemplate.Credentials && (b.namespaces != nil || len(b.serviceAccounts) > 0)
}

// KnowsCredentials reports whether a pod that the budget covers is known to pull as the budget's account. Pace cannot read
// the pod's pull secrets, so it goes by what the PullBudget says of them.
func (b *Budget) KnowsCredentials(spec *corev1.PodSpec) bool {
	switch {
	case len(b.PullSecrets) > 0:
		// Earlier versions made PullBudgets for the name of a Secret in all namespaces, although nobody had said that
		// those Secrets are the same.
		return !b.Found || b.namespaces != nil
	case !inspect.HasPullSecrets(spec), b.HasLoginForSome():
		return true
	}
	return b.accountTemplate.Credentials && slices.Contains(spec.ImagePullSecrets, corev1.LocalObjectReference{Name: b.identity})
}

// Egress returns the egress group of a node. It is false if the budget does not cover the node.
func (b *Budget) Egress(n *corev1.Node) (group string, ok bool) {
	switch {
	case !matches(b.nodes, n.Labels):
		return "", false
	case b.PerNode:
		return PerNodeGroup(n.Name), true
	case b.nodes != nil:
		return b.egressName, true
	}
	return "", true
}

func PerNodeGroup(node string) string { return "node/" + node }

func (b *Budget) AccountID(egress string) core.AccountID {
	id := b.Hosts[0] + "/" + b.identity
	if egress != "" {
		id += "@" + egress
	}
	return core.AccountID(id)
}

// Account returns the account of an egress group. peers: nodes were found to serve each other
// the images of its registry.
func (b *Budget) Account(egress string, peers bool) engine.Account {
	a := b.accountTemplate
	a.ID, a.Egress = b.AccountID(egress), egress
	a.Settings.Peers = a.Settings.Peers || peers && !b.peersNever
	return a
}

// Groups returns the egress groups of the budget, sorted. With PerNode each covered node is one.
func (b *Budget) Groups(nodes []*corev1.Node) []string {
	switch {
	case b.coversAllNodes():
		return []string{""}
	case !b.PerNode:
		return []string{b.egressName}
	}
	var groups []string
	for _, n := range nodes {
		if group, ok := b.Egress(n); ok {
			groups = append(groups, group)
		}
	}
	slices.Sort(groups)
	return groups
}

// coversAllNodes reports whether all nodes together draw on one account.
func (b *Budget) coversAllNodes() bool { return b.nodes == nil && !b.PerNode }

// BudgetOnNode returns the budget that a pull to the node is charged to, with the node's egress
// group, or nil.
func BudgetOnNode(budgets []*Budget, n *corev1.Node) (*Budget, string) {
	for _, b := range budgets {
		if egress, ok := b.Egress(n); ok {
			return b, egress
		}
	}
	return nil, ""
}

// AccountIDs returns the accounts of budgets in order, each once. groups has the egress groups of
// each budget.
func AccountIDs(budgets []*Budget, groups map[string][]string) []core.AccountID {
	var ids []core.AccountID
	listed := map[core.AccountID]bool{}
	for _, b := range budgets {
		for _, egress := range groups[b.Name] {
			if id := b.AccountID(egress); !listed[id] {
				listed[id] = true
				ids = append(ids, id)
			}
		}
	}
	return ids
}

// selector reads a label selector. It returns nil if the selector selects everything.
func selector(s *metav1.LabelSelector) (labels.Selector, error) {
	if s == nil || (len(s.MatchLabels) == 0 && len(s.MatchExpressions) == 0) {
		return nil, nil
	}
	return metav1.LabelSelectorAsSelector(s)
}

func matches(s labels.Selector, set labels.Set) bool { return s == nil || s.Matches(set) }

// ResumedAt returns when a person last resumed an object. Zero: nobody did, or the order does not
// tell when.
func ResumedAt(o metav1.Object) time.Time {
	order, _ := v1alpha1.ParseOrder(o.GetAnnotations()[v1alpha1.AnnotationResumed]) // zero if it cannot be read
	return order.At
}

// LacksLogin reports whether the budget selects the pod, but the registry will not charge the
// budget's credentials, as the pod has no pull secret for it. The secrets of a ServiceAccount count too:
// admission copies them into the pod.
func (b *Budget) LacksLogin(spec *corev1.PodSpec, namespaceLabels map[string]string) bool {
	if !b.selectsPod(spec, namespaceLabels) {
		return false
	}
	anySecretFits := len(b.PullSecrets) == 0
	if b.hasPullSecret(spec) || (anySecretFits && len(spec.ImagePullSecrets) > 0) {
		return false
	}
	return slices.ContainsFunc(inspect.Pulls(spec), func(i inspect.Pull) bool { return slices.Contains(b.Hosts, i.Host) })
}

// covers reports whether a pull from the host may draw on the budget, as far as the pod tells. The
// node decides the rest.
func (b *Budget) covers(host string, spec *corev1.PodSpec, namespaceLabels map[string]string) bool {
	if !slices.Contains(b.Hosts, host) || !b.selectsPod(spec, namespaceLabels) {
		return false
	}
	namespace := namespaceLabels[corev1.LabelMetadataName] // the API server puts this label on every namespace
	if len(b.AnonymousOnly.ExcludedBy(host, namespace, spec)) > 0 {
		return false
	}
	return len(b.PullSecrets) == 0 || b.hasPullSecret(spec)
}

// selectsPod reports whether the budget is for the pod's namespace and ServiceAccount.
func (b *Budget) selectsPod(spec *corev1.PodSpec, namespaceLabels map[string]string) bool {
	if !matches(b.namespaces, namespaceLabels) {
		return false
	}
	return len(b.serviceAccounts) == 0 || slices.Contains(b.serviceAccounts, spec.ServiceAccountName)
}

func (b *Budget) hasPullSecret(spec *corev1.PodSpec) bool {
	return slices.ContainsFunc(spec.ImagePullSecrets, func(r corev1.LocalObjectReference) bool {
		return slices.Contains(b.PullSecrets, r.Name)
	})
}
