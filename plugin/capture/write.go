package capture

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/report"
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
	return v1alpha1.Mark(word) // JSON is also YAML
}

func quoteAll(words []string) string {
	return "[" + strings.Join(view.Each(words, quote), ", ") + "]"
}

func (s *capture) write(name string) []byte {
	p := &page{}
	p.linef("# A cluster as it was at %s: %s in %s, %s, %s.", s.Now.UTC().Format("2006-01-02T15:04Z"),
		view.Noun(len(s.nodes), "node"), view.Noun(len(s.pools), "pool"), view.Noun(len(s.workloads), "workload"), view.Noun(len(s.images), "image"))
	p.linef("# Questions mark values that cannot be read from a cluster.")
	for _, unread := range s.Unread {
		p.linef("# Not read: %s", unread)
	}
	p.header(name)
	s.writeRegistries(p)
	p.linef("  egress:                    # What is the bandwidth, and do other clients pull from the same egress IPs?")
	for _, exit := range slices.Sorted(maps.Keys(s.addresses)) {
		p.linef("  - {name: %s, ips: %d}", quote(exit), s.addresses[exit])
	}
	s.writePools(p)
	p.linef("  images:                    # Nodes report sizes but not layers, so each image has one layer here. Multi-platform images are assumed.")
	s.writeImages(p, "   # No node lists it: how large is it?")
	p.linef("  workloads:                 # How long do pods take to be ready (startup), and to mount volumes (volumeWait)? Do they exit before their grace period ends?")
	if s.pending > 0 {
		p.linef("  # Omitted: %d unscheduled pods.", s.pending)
	}
	for _, w := range s.sortedWorkloads() {
		s.writeWorkload(p, w)
	}
	s.writePlan(p)
	p.linef("  policies:\n  - {name: none, unpaced: {}}\n  - name: pace")
	var spec v1alpha1.PacePolicySpec
	if len(s.Policies) > 0 {
		p.linef("    # The oldest PacePolicy, without its label selectors. It is enforced here whatever its mode is.")
		spec = s.policy(s.Policies[0].Spec)
	}
	p.linef("    pace:\n      policy: %s", v1alpha1.Mark(spec))
	p.linef("      budgets:%s", map[bool]string{true: " {}"}[len(s.Budgets) == 0])
	for _, host := range s.hosts() {
		if budgets := s.budgetsOf(host); len(budgets) > 0 {
			p.linef("        %s: %s", quote(s.names.host(host)), v1alpha1.Mark(s.budget(budgets[0].Spec)))
		}
	}
	if !s.plan.HasEvent() { // a plan asks a question, and a missed goal would make its answer an error
		p.linef("  goals:\n" + `  - {policy: pace, metric: throttled, op: "==", value: 0}`)
	}
	return []byte(p.String())
}

func (p *page) header(name string) {
	p.linef("apiVersion: %s\nkind: %s\nmetadata: {name: %s}\nspec:\n  horizon: 24h", v1alpha1.GroupVersion(), scenario.Kind, quote(name))
}

func (s *capture) writeRegistries(p *page) {
	p.linef("  registries:")
	for _, host := range s.hosts() {
		registry := quote(s.names.host(host))
		p.linef("  - name: %s\n    host: %s", registry, registry)
		budgets := s.budgetsOf(host)
		if host == core.DockerHub && (s.plan.Login != "" || s.plan.HasEvent() && len(budgets) == 0) {
			p.linef("    limiters: %s", s.hubLimiters())
			continue
		}
		if len(budgets) == 0 {
			p.linef("    limiters: []   # Assumed: no rate limit, because no PullBudget gives one.")
			continue
		}
		if len(budgets) > 1 {
			p.linef("    # This host has %d PullBudgets, and the first is shown. Do pods pull with different accounts?", len(budgets))
		}
		p.limiter(&budgets[0])
	}
}

// writeImages lists the images. unsized is the comment for one of unknown size.
func (s *capture) writeImages(p *page, unsized string) {
	// Sorted by the names in the file: another order could give away anonymous names.
	for _, i := range slices.SortedFunc(maps.Values(s.images), func(a, b *image) int { return cmp.Compare(a.name, b.name) }) {
		size, note := scenario.Size(i.size), ""
		if i.size <= 0 { // a node lists only 50 images
			size, note = 100<<20, unsized
		}
		text, _ := size.MarshalText()
		p.linef("  - {name: %s, registry: %s, multiArch: true, layers: [{digest: %s, size: %s}]}%s",
			quote(i.name), quote(s.names.host(i.host)), quote(i.name), text, note)
	}
}

// Names decides what things are called in the file. The same thing always gets the same name.
type Names struct {
	salt []byte // the key of the hashes; nil keeps the real names
}

// Plain keeps the names of the cluster.
func Plain() Names { return Names{} }

// Anonymous replaces names by hashes. The caller forgets the salt, so nobody can find a name by trying.
func Anonymous(salt []byte) Names { return Names{salt: salt} }

func (n Names) hidden() bool { return n.salt != nil }

func (n Names) called(kind, name string) string {
	if n.hidden() || len(name) > 253 || notInNames.MatchString(name) {
		return kind + "-" + n.hash(kind, name)
	}
	return name
}

func (n Names) host(host string) string {
	if n.hidden() {
		return "registry-" + n.hash("registry", host) + ".invalid"
	}
	return host
}

// notInNames matches characters that a scenario does not allow in names.
var notInNames = regexp.MustCompile(`[^A-Za-z0-9._/:@-]|^[._/:@-]|[._/:@-]$`)

func (n Names) hash(kind, name string) string {
	mac := hmac.New(sha256.New, n.salt)
	mac.Write([]byte(kind + "\x00" + name))
	// 13 characters have 65 bits: no two names of a cluster get the same hash.
	return strings.ToLower(base32.StdEncoding.EncodeToString(mac.Sum(nil)))[:13]
}

// budgetsOf returns the valid PullBudgets of a registry, those for all pods first.
func (s *capture) budgetsOf(host string) []v1alpha1.PullBudget {
	valid := view.Where(s.Budgets, func(b v1alpha1.PullBudget) bool {
		return kube.Host(b.Spec.Registry) == host && len(b.Spec.Validate()) == 0
	})
	forAllPods := func(b v1alpha1.PullBudget) bool { return b.Spec.Match == nil }
	first := view.Where(valid, forAllPods)
	return append(first, slices.DeleteFunc(valid, forAllPods)...)
}

// limiter writes the limit that a budget declares, or else the one that the controller read.
func (p *page) limiter(b *v1alpha1.PullBudget) {
	per := scenario.PerEgressIP
	if b.Spec.Identity == v1alpha1.Credentials || b.Spec.Identity == v1alpha1.NodeCredentials {
		per = scenario.PerAccount
	}
	if l := b.Spec.Limit; l != nil && l.Source == v1alpha1.Fixed {
		p.linef("    limiters:                # as the PullBudget declares it")
		if l.Rate != nil {
			p.linef("    - {type: TokenBucket, per: %s, counts: Pull, rate: %s/s, burst: %d, headers: false}", per, l.Rate.AsDec().String(), l.Burst)
			return
		}
		p.linef("    - {type: RollingLog, per: %s, counts: Pull, limit: %d, window: %s, headers: false}", per, l.Pulls, report.Short(l.Window.Duration))
		return
	}
	i := slices.IndexFunc(b.Status.Accounts, func(a v1alpha1.AccountStatus) bool { return a.Limit > 0 && a.Window.Duration > 0 })
	if i < 0 {
		p.linef("    limiters: []   # The PullBudget has found no rate limit. Does the registry have one?")
		return
	}
	a := b.Status.Accounts[i]
	p.linef("    # Probed from the registry, with %d remaining; a simulation starts with a full quota. Registries do not report the type of window.", a.Remaining)
	p.linef("    limiters:\n    - {type: RollingLog, per: %s, counts: Pull, limit: %d, window: %s}", per, a.Limit, report.Short(a.Window.Duration))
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
