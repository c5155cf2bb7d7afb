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
	return v1alpha1.Mark(word) // JSON is also YAML
}

func quoteAll(words []string) string {
	return "[" + strings.Join(view.Each(words, quote), ", ") + "]"
}

func (s *capture) write(name string) []byte {
	p := &page{}
	p.linef("# A cluster as it was at %s: %d nodes in %d pools, %d workloads, %d images.", s.Now.UTC().Format("2006-01-02T15:04Z"),
		len(s.nodes), len(s.pools), len(s.workloads), len(s.images))
	p.linef("# Edit it: the timeline is empty, and what a cluster does not tell is marked with a question.")
	for _, unread := range s.Unread {
		p.linef("# Not read: %s", unread)
	}
	p.linef("apiVersion: %s\nkind: %s\nmetadata: {name: %s}\nspec:", v1alpha1.GroupVersion(), scenario.Kind, quote(name))
	p.linef("  horizon: 24h\n  registries:")
	for _, host := range s.hosts() {
		registry := quote(s.names.host(host))
		p.linef("  - name: %s\n    host: %s", registry, registry)
		budgets := s.budgetsOf(host)
		if len(budgets) == 0 {
			p.linef("    limiters: []   # without a PullBudget nothing is known: which limit does it have, and per what?")
			continue
		}
		if len(budgets) > 1 {
			p.linef("    # %d PullBudgets are for this host; the first is shown. Do pods pull on different accounts?", len(budgets))
		}
		p.limiter(budgets[0])
	}
	p.linef("  egress:                    # How much bandwidth, and who else pulls behind the same addresses?")
	ips := map[string]int{}
	for _, pool := range s.pools {
		if ips[pool.egressName] = 1; pool.ownAddresses {
			ips[pool.egressName] = s.nodesWithAddress
		}
	}
	for _, exit := range slices.Sorted(maps.Keys(ips)) {
		p.linef("  - {name: %s, ips: %d}", quote(exit), ips[exit])
	}
	s.writePools(p)
	p.linef("  images:                    # Nodes tell sizes but no layers: each image is one layer of its own here. Several platforms are assumed.")
	// Sorted by the names in the file: another order could give away anonymous names.
	for _, i := range slices.SortedFunc(maps.Values(s.images), func(a, b *image) int { return cmp.Compare(a.name, b.name) }) {
		size, note := scenario.Size(i.size), ""
		if i.size <= 0 { // a node lists only 50 images
			size, note = 100<<20, "   # No node lists it: how large is it?"
		}
		text, _ := size.MarshalText()
		p.linef("  - {name: %s, registry: %s, multiArch: true, layers: [{digest: %s, size: %s}]}%s",
			quote(i.name), quote(s.names.host(i.host)), quote(i.name), text, note)
	}
	p.linef("  workloads:                 # How long do pods take to be ready (startup)?")
	if s.pending > 0 {
		p.linef("  # Left out: %d pods that are on no node.", s.pending)
	}
	for _, w := range slices.SortedFunc(maps.Values(s.workloads), func(a, b *workload) int { return cmp.Compare(a.name, b.name) }) {
		s.writeWorkload(p, w)
	}
	p.linef("  # What is to be tested? For example {at: 1m, scale: {workload: NAME, replicas: 100}}; see the reference.")
	p.linef("  timeline: [%s]\n  policies:\n  - {name: none, unpaced: {}}\n  - name: pace", strings.Join(s.timeline, ", "))
	var spec v1alpha1.PacePolicySpec
	if len(s.Policies) > 0 {
		p.linef("    # The oldest PacePolicy, without what it selects by labels; it holds here whatever its mode is.")
		spec = s.policy(s.Policies[0].Spec)
	}
	p.linef("    pace:\n      policy: %s", v1alpha1.Mark(spec))
	p.linef("      budgets:%s", map[bool]string{true: " {}"}[len(s.Budgets) == 0])
	for _, host := range s.hosts() {
		if budgets := s.budgetsOf(host); len(budgets) > 0 {
			p.linef("        %s: %s", quote(s.names.host(host)), v1alpha1.Mark(s.budget(budgets[0].Spec)))
		}
	}
	p.linef("  goals:\n" + `  - {policy: pace, metric: throttled, op: "==", value: 0}`)
	return []byte(p.String())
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
var notInNames = regexp.MustCompile(`[^A-Za-z0-9._/:@-]`)

func (n Names) hash(kind, name string) string {
	mac := hmac.New(sha256.New, n.salt)
	mac.Write([]byte(kind + "\x00" + name))
	// 13 characters have 65 bits: no two names of a cluster get the same hash.
	return strings.ToLower(base32.StdEncoding.EncodeToString(mac.Sum(nil)))[:13]
}
