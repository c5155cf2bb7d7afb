package ruleset

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/text/shell"
)

// RegistryUse is what pulls from one registry.
type RegistryUse struct {
	Pods    int
	Secrets map[string]int // pods by the pull secret that they name
	// Namespaces has the namespaces of the pods, each with the pull secrets that its pods name.
	Namespaces map[string]sets.Set[string]
}

// AddIn is [RegistryUse.Add] for pods of a namespace. An empty namespace is not known.
func (u *RegistryUse) AddIn(namespace string, pods int, secrets []corev1.LocalObjectReference) {
	u.Add(pods, secrets)
	if namespace == "" {
		return
	}
	if u.Namespaces == nil {
		u.Namespaces = map[string]sets.Set[string]{}
	}
	if u.Namespaces[namespace] == nil {
		u.Namespaces[namespace] = sets.New[string]()
	}
	for _, secret := range secrets {
		u.Namespaces[namespace].Insert(secret.Name)
	}
}

// namespacesWith returns the namespaces whose pods name a pull secret, sorted.
func (u *RegistryUse) namespacesWith(secret string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(u.Namespaces)), func(namespace string) bool { return !u.Namespaces[namespace].Has(secret) })
}

// Add counts some pods with those pull secrets.
func (u *RegistryUse) Add(pods int, secrets []corev1.LocalObjectReference) {
	u.Pods += pods
	for _, secret := range secrets {
		if u.Secrets == nil {
			u.Secrets = map[string]int{}
		}
		u.Secrets[secret.Name] += pods
	}
}

// Known is what exists already.
type Known struct {
	Budgets []v1alpha1.PullBudget
	Secrets []string // names of the Secrets in Pace's namespace
}

// Proposal is a PullBudget for a registry.
type Proposal struct {
	Budget v1alpha1.PullBudget
	Pods   int    // how many pods pull from the registry
	Why    string // explains what may surprise the user
}

// Propose returns a PullBudget for each registry that has none, the most used registry first. The
// notes say what a person has to do for the others. It never guesses a limit.
func Propose(uses map[string]*RegistryUse, known Known) (proposals []Proposal, notes []string) {
	usedNames := sets.New[string]()
	for _, b := range known.Budgets {
		usedNames.Insert(b.Name)
	}
	propose := func(name, why string, spec v1alpha1.PullBudgetSpec, pods int) {
		meta := metav1.ObjectMeta{Name: uniqueName(usedNames, name), Labels: map[string]string{v1alpha1.LabelManagedBy: v1alpha1.ManagedByPace}}
		proposals = append(proposals, Proposal{Budget: v1alpha1.PullBudget{ObjectMeta: meta, Spec: spec}, Pods: pods, Why: why})
	}
	for _, host := range slices.SortedFunc(maps.Keys(uses), func(a, b string) int {
		return cmp.Or(cmp.Compare(uses[b].Pods, uses[a].Pods), cmp.Compare(a, b))
	}) {
		use, name := uses[host], budgetName(host)
		if !slices.ContainsFunc(known.Budgets, func(b v1alpha1.PullBudget) bool { return Covers(b, host) }) {
			spec, why := v1alpha1.PullBudgetSpec{Registry: host}, ""
			switch {
			case registries.Of(host).NodeIdentity != "":
				spec.Identity = v1alpha1.NodeCredentials
				why = "Only nodes have credentials for this registry, so Pace cannot read its rate limit. It still watches for failing pulls."
			case host != core.DockerHub && len(use.Secrets) > 0:
				why = "If this registry requires credentials, Pace cannot read its rate limit. To provide them, set spec.credentials."
			}
			propose(name, why, spec, use.Pods)
		}
		if host != core.DockerHub {
			continue // only Docker Hub has another limit for each login
		}
		for _, secret := range slices.Sorted(maps.Keys(use.Secrets)) {
			paced := slices.ContainsFunc(known.Budgets, func(b v1alpha1.PullBudget) bool {
				return inspect.Host(b.Spec.Registry) == host && b.Spec.Match != nil && slices.Contains(b.Spec.Match.PullSecretNames, secret)
			})
			namespaces := use.namespacesWith(secret)
			spec := credentialsSpec(host, secret, namespaces)
			switch {
			case paced:
			case !slices.Contains(known.Secrets, secret): // Pace only uses Secrets in its own namespace
				notes = append(notes, fmt.Sprintf("%s: %d pods use pull secret %s, whose account has its own rate limit. They do not wait for the anonymous quota. To pace them, run: %s",
					host, use.Secrets[secret], secret, shell.Command("kubectl create secret docker-registry %s -n %s "+hubCredentialFlags, secret, v1alpha1.Namespace)))
			case len(namespaces) > 1:
				notes = append(notes, fmt.Sprintf("%s: %d namespaces have a pull secret %s, and Pace cannot tell which of them have its credentials. Their pods are not paced. To pace them, keep the namespaces that do in this command: %s",
					host, len(namespaces), secret, createCommand(uniqueName(usedNames, name+"-"+secret), spec)))
			default:
				propose(name+"-"+secret, "", spec, use.Secrets[secret])
			}
		}
	}
	return proposals, notes
}

// Expected returns the PullBudgets that the controller creates before it releases the first pod that needs them. That is only the
// one for Docker Hub: other public registries report no quota, so a first pod would wait for nothing.
func Expected(budgets []v1alpha1.PullBudget) (expected []v1alpha1.PullBudget) {
	proposals, _ := Propose(map[string]*RegistryUse{core.DockerHub: {}}, Known{Budgets: budgets})
	for _, p := range proposals {
		expected = append(expected, p.Budget)
	}
	return expected
}

// credentialsSpec returns a PullBudget for a pull secret in some namespaces. Secrets of the same name in other namespaces
// may belong to other tenants.
func credentialsSpec(host, secret string, namespaces []string) v1alpha1.PullBudgetSpec {
	match := &v1alpha1.BudgetMatch{PullSecretNames: []string{secret}}
	if len(namespaces) > 0 {
		match.NamespaceSelector = &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{
			{Key: corev1.LabelMetadataName, Operator: metav1.LabelSelectorOpIn, Values: namespaces},
		}}
	}
	return v1alpha1.PullBudgetSpec{Registry: host, Identity: v1alpha1.Credentials, Match: match, Credentials: &v1alpha1.BudgetCredentials{SecretName: secret}}
}

// includes reports whether a person's match selects the same pods as one that Pace made, or those and the pods of all
// other namespaces.
func includes(theirs, found *v1alpha1.BudgetMatch) bool {
	if theirs != nil && found != nil && theirs.NamespaceSelector == nil {
		found = found.DeepCopy()
		found.NamespaceSelector = nil
	}
	return reflect.DeepEqual(theirs, found)
}

// Replaced returns the PullBudgets that Pace made and that people replaced: theirs are for the same
// pulls, and have what was known of the account.
func Replaced(budgets []v1alpha1.PullBudget) []v1alpha1.PullBudget {
	return slices.DeleteFunc(slices.Clone(budgets), func(found v1alpha1.PullBudget) bool {
		return !found.Found() || !slices.ContainsFunc(budgets, func(b v1alpha1.PullBudget) bool {
			samePulls := Covers(b, inspect.Host(found.Spec.Registry)) && b.Spec.Egress == nil && includes(b.Spec.Match, found.Spec.Match)
			return samePulls && !b.Found() && len(b.Status.Accounts) > 0
		})
	})
}

// Covers reports whether a PullBudget is for one of the registries.
func Covers(b v1alpha1.PullBudget, hosts ...string) bool {
	return slices.ContainsFunc(append([]string{b.Spec.Registry}, b.Spec.UpstreamOf...), func(host string) bool { return slices.Contains(hosts, inspect.Host(host)) })
}

// budgetName returns the name for the PullBudget of a host. An alias has a PullBudget of its own, so it keeps its own name.
func budgetName(host string) string {
	if profile := registries.Of(host); host == profile.Host {
		return cmp.Or(profile.BudgetName, host)
	}
	return host
}

// notInNames matches what names in Kubernetes cannot have.
var notInNames = regexp.MustCompile(`[^a-z0-9.]+`)

// uniqueName returns name, or name with a number if it is taken, and adds it to taken.
func uniqueName(taken sets.Set[string], name string) string {
	name = strings.Trim(notInNames.ReplaceAllString(strings.ToLower(name), "-"), "-.")
	for try, n := name, 2; ; try, n = fmt.Sprintf("%s-%d", name, n), n+1 {
		if !taken.Has(try) {
			taken.Insert(try)
			return try
		}
	}
}

// hubCredentialFlags stop a pasted command unless the variables are set. A placeholder would become the password.
const hubCredentialFlags = `--docker-username="${HUB_USER:?}" --docker-password="${HUB_TOKEN:?}"`

// PaceIt returns the command that has Pace pace a registry.
func PaceIt(host string) string {
	return createCommand(uniqueName(sets.New[string](), budgetName(host)), v1alpha1.PullBudgetSpec{Registry: host})
}

// createCommand returns the command that creates a PullBudget. The spec must have only valid names, which need no quoting.
func createCommand(name string, spec v1alpha1.PullBudgetSpec) string {
	return shell.Command(`echo {"apiVersion":"%s","kind":"PullBudget","metadata":{"name":"%s"},"spec":%s} | kubectl create -f -`,
		v1alpha1.GroupVersion(), name, v1alpha1.Mark(spec))
}
