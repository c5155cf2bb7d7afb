package declare

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/text/shell"
)

// Budget is a PullBudget that declares a limit.
type Budget struct {
	Name string
	// Spec is the whole spec, for simulations. If the PullBudget exists, it keeps its other settings.
	Spec v1alpha1.PullBudgetSpec
	// Exists says that the PullBudget only has to be patched.
	Exists bool

	limit Limit
}

// For returns the PullBudget that declares a limit for a host. If one of the existing PullBudgets is for that host, it gets the
// limit, because the older of two PullBudgets would apply. For returns false if that one has a declared limit already, or if no
// PullBudget can have this host or limit.
func For(host string, limit Limit, existing []v1alpha1.PullBudget) (Budget, bool) {
	if limit.Count <= 0 || limit.Window <= 0 {
		return Budget{}, false
	}
	b := budgetOf(core.RegistryHost(host), existing)
	b.limit = limit.declarable()
	fields, err := b.limit.fields()
	if before := b.Spec.Limit; before != nil {
		if before.Source == v1alpha1.Fixed {
			return Budget{}, false
		}
		fields.Learn = before.Learn
		fields.MaxInFlight = before.MaxInFlight
	}
	b.Spec.Limit = &fields
	return b, err == nil && len(b.Spec.Validate()) == 0
}

// budgetOf returns the PullBudget of a host, preferably one for all pods, or else a new one as the controller would create it.
func budgetOf(host string, existing []v1alpha1.PullBudget) Budget {
	isOfHost := func(b v1alpha1.PullBudget) bool { return core.RegistryHost(b.Spec.Registry) == host }
	i := slices.IndexFunc(existing, func(b v1alpha1.PullBudget) bool { return isOfHost(b) && b.Spec.Match == nil })
	if i < 0 {
		i = slices.IndexFunc(existing, isOfHost)
	}
	if i >= 0 {
		return Budget{Name: existing[i].Name, Spec: *existing[i].Spec.DeepCopy(), Exists: true}
	}
	b := Budget{Name: freeName(host, existing), Spec: v1alpha1.PullBudgetSpec{Registry: host}}
	if registries.Of(host).NodeIdentity != "" {
		b.Spec.Identity = v1alpha1.NodeCredentials
	}
	return b
}

var notInNames = regexp.MustCompile(`[^a-z0-9.]+`)

// freeName returns the name that the controller gives the PullBudget of a host. Applying the manifest then changes that
// PullBudget, in a cluster that was not read.
func freeName(host string, existing []v1alpha1.PullBudget) string {
	base := notInNames.ReplaceAllString(host, "-")
	if profile := registries.Of(host); host == profile.Host {
		base = cmp.Or(profile.BudgetName, base)
	}
	name := base
	for n := 2; slices.ContainsFunc(existing, func(b v1alpha1.PullBudget) bool { return b.Name == name }); n++ {
		name = fmt.Sprintf("%s-%d", base, n)
	}
	return name
}

// Manifest returns the lines of a new PullBudget in YAML. For one that exists, use [Budget.Command].
func (b Budget) Manifest() []string {
	lines := []string{
		"apiVersion: " + v1alpha1.GroupVersion().String(),
		"kind: PullBudget",
		fmt.Sprintf("metadata: {name: %q}", b.Name),
		"spec:",
		fmt.Sprintf("  registry: %q", b.Spec.Registry),
	}
	if b.Spec.Identity != "" {
		lines = append(lines, "  identity: "+string(b.Spec.Identity))
	}
	return append(lines, "  limit: "+b.limitAs("%s: %v", ", "))
}

// Command returns one line for a shell, which patches the PullBudget if it exists, and otherwise applies it.
func (b Budget) Command() string {
	limit := b.limitAs("%q:%#v", ",")
	if b.Exists {
		return shell.Command(`kubectl patch pullbudget %s --type merge -p {"spec":{"limit":%s}}`, b.Name, limit)
	}
	spec := fmt.Sprintf(`"registry":%q,"limit":%s`, b.Spec.Registry, limit)
	if b.Spec.Identity != "" {
		spec += fmt.Sprintf(`,"identity":%q`, b.Spec.Identity)
	}
	// A server-side apply removes no setting from a PullBudget of that name, and fails where it would overwrite one.
	return shell.Command(`echo {"apiVersion":"%s","kind":"PullBudget","metadata":{"name":%q},"spec":{%s}} | kubectl apply --server-side --field-manager=kubectl-pace -f -`,
		v1alpha1.GroupVersion(), b.Name, spec)
}

// limitAs writes the declared fields of spec.limit as a mapping, with a format for each key and its value. Marshalling would
// write "1m0s" for a minute, and "500m" for half a pull per second.
func (b Budget) limitAs(format, separator string) string {
	l := b.limit
	var fields []string
	add := func(key string, value any) { fields = append(fields, fmt.Sprintf(format, key, value)) }
	add("source", string(v1alpha1.Fixed))
	if counts := b.Spec.Limit.Counts; counts != "" {
		add("counts", string(counts))
	}
	if l.Burst == 0 {
		add("pulls", l.Count)
		add("window", short(l.Window))
	} else {
		add("rate", l.rate())
		add("burst", l.Burst)
	}
	return "{" + strings.Join(fields, separator) + "}"
}
