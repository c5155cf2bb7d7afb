package capture

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/scenario"
)

// page collects the text of the file.
type page struct{ strings.Builder }

func (p *page) linef(format string, args ...any) { fmt.Fprintf(&p.Builder, format+"\n", args...) }

// plainWord matches words that need no quotes in YAML.
var plainWord = regexp.MustCompile(`^[a-z][A-Za-z0-9._/-]*$`)

func quote(word string) string {
	if plainWord.MatchString(word) && !slices.Contains([]string{"true", "false", "null", "yes", "no", "on", "off", "y", "n"}, word) {
		return word
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text) // JSON is also YAML
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(word) // this cannot fail for a string
	return strings.TrimSuffix(text.String(), "\n")
}

func quoteAll(words []string) string {
	return "[" + strings.Join(view.Each(words, quote), ", ") + "]"
}

// write returns the file of a live cluster.
func (s *capture) write(name string) []byte {
	p := &page{}
	s.assumeUnread()
	s.writeRegistries(p)
	p.linef("  egress:")
	for _, exit := range slices.Sorted(maps.Keys(s.addresses)) {
		p.linef("  - {name: %s, ips: %d}", quote(exit), s.addresses[exit])
	}
	if s.addresses[scenario.DefaultEgress] > 0 {
		s.assumeOneEgressIP()
	}
	s.writePools(p)
	p.linef("  images:")
	s.writeImages(p, 100<<20, "multiArch: true, ")
	s.assume(scenario.Assumption{
		Code: "ImageLayers", Weight: scenario.Assumed,
		Message: "Nodes report no layers, so each image is assumed to have one layer of its own, and to serve several platforms.",
	})
	s.writeWorkloads(p)
	s.writePlan(p)
	s.writePolicies(p)
	if !s.plan.HasEvent() { // a plan asks a question, and a missed goal would make its answer an error
		p.linef("  goals:\n" + `  - {policy: pace, metric: throttled, op: "==", value: 0}`)
	}
	return s.file(name, p, fmt.Sprintf("A cluster as it was at %s: %s in %s, %s, %s.", s.Now.UTC().Format("2006-01-02T15:04Z"),
		view.Noun(len(s.nodes), "node"), view.Noun(len(s.pools), "pool"), view.Noun(len(s.workloads), "workload"), view.Noun(len(s.images), "image")))
}

// file puts the assumptions before the rest of a spec. Writing that rest has collected most of them.
func (s *capture) file(name string, spec *page, title string) []byte {
	s.assumePullSecrets()
	s.assumeNeverKept()
	s.assumeSettings()
	s.assumeCapacity()
	s.assumeDurations()
	p := &page{}
	p.linef("# %s", title)
	p.linef("apiVersion: %s\nkind: %s\nmetadata: {name: %s}\nspec:", v1alpha1.GroupVersion(), scenario.Kind, quote(name))
	s.writeAssumptions(p)
	p.linef("  horizon: %gh", horizon.Hours())
	return []byte(p.String() + spec.String())
}

// horizon is the length of every imported run.
const horizon = 24 * time.Hour

func (s *capture) assumeOneEgressIP() {
	s.assume(scenario.Assumption{
		Code: "EgressIP", Weight: scenario.Assumed,
		Message: "The nodes are assumed to share one egress IP, as behind a NAT gateway.",
		Action:  "Set `ips` in the scenario's `egress`, and `foreign` if other clients pull from there too.",
	})
}

func (s *capture) sortedImages() []*image {
	return slices.SortedFunc(maps.Values(s.images), func(a, b *image) int { return cmp.Compare(a.name, b.name) })
}

// writeImages lists the images. unsized stands in for a size that no node lists, and fields are the same for all.
func (s *capture) writeImages(p *page, unsized scenario.Size, fields string) {
	for _, i := range s.sortedImages() {
		size, _ := cmp.Or(scenario.Size(max(i.size, 0)), unsized).MarshalText()
		p.linef("  - {name: %s, registry: %s, %slayers: [{digest: %s, size: %s}]}", quote(i.name), quote(s.names.registry(i.host)), fields, quote(i.name), size)
	}
}

// writePolicies writes a run without Pace, and one with the PacePolicy and the PullBudgets.
func (s *capture) writePolicies(p *page) {
	p.linef("  policies:\n  - {name: none, unpaced: {}}\n  - name: pace\n    pace:")
	var spec v1alpha1.PacePolicySpec
	if len(s.Policies) > 0 {
		spec = s.policy(s.Policies[0].Spec)
		s.assume(scenario.Assumption{
			Code: "PacePolicy", Weight: scenario.Assumed,
			Message: "The run with Pace enforces the first PacePolicy for all pods, whatever its mode and its selectors are.",
		})
	}
	p.linef("      policy: %s", v1alpha1.Mark(spec))
	var lines []string
	for _, host := range s.hosts() {
		if budgets := s.budgetsOf(host); len(budgets) > 0 {
			lines = append(lines, fmt.Sprintf("\n        %s: %s", quote(s.names.registry(host)), v1alpha1.Mark(s.budget(budgets[0].Spec))))
		}
	}
	p.linef("      budgets:%s", cmp.Or(strings.Join(lines, ""), " {}"))
}

// policy returns the part of a PacePolicy that a scenario supports. It has no labels and no PriorityClasses.
func (s *capture) policy(original v1alpha1.PacePolicySpec) v1alpha1.PacePolicySpec {
	spec := *original.DeepCopy()
	spec.Mode, spec.NamespaceSelector, spec.PodSelector, spec.Classes = "", nil, nil, nil
	if spec.DeleteFirst == v1alpha1.PauseRollout {
		spec.DeleteFirst = ""
	}
	// Without these fields a scenario gets the settings of a new installation, which this cluster does not have.
	spec.Nodes = cmp.Or(spec.Nodes, &v1alpha1.Nodes{})
	spec.Placement = cmp.Or(spec.Placement, &v1alpha1.Placement{})
	spec.PullFirst = &v1alpha1.PullFirst{Rollouts: spec.PullFirstFor(nil)}
	for i := range spec.Weights {
		spec.Weights[i].Namespace = s.names.called("namespace", spec.Weights[i].Namespace)
	}
	slices.SortFunc(spec.Weights, func(a, b v1alpha1.NamespaceWeight) int { return cmp.Compare(a.Namespace, b.Namespace) })
	return spec
}

// budget returns the part of a PullBudget that a scenario supports. It has no selectors, and of the probe
// only the interval.
func (s *capture) budget(original v1alpha1.PullBudgetSpec) v1alpha1.PullBudgetSpec {
	host := func(h string) string { return s.names.host(kube.Host(h)) }
	spec := *original.DeepCopy()
	spec.Registry, spec.Mirrors, spec.UpstreamOf = host(spec.Registry), view.Each(spec.Mirrors, host), view.Each(spec.UpstreamOf, host)
	slices.Sort(spec.Mirrors)
	slices.Sort(spec.UpstreamOf)
	spec.Match, spec.Egress = nil, nil
	if spec.Probe != nil {
		spec.Probe = &v1alpha1.Probe{Interval: spec.Probe.Interval}
	}
	if spec.Credentials != nil && s.names.hidden() {
		spec.Credentials.SecretName = "login"
	}
	return spec
}
