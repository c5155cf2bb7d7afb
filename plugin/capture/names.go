package capture

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/capture/draft"
)

// Names decides what things are called in the file. The same thing always gets the same name.
type Names struct {
	salt  []byte     // the key of the hashes; nil keeps the real names
	ranks *nameRanks // nil: hashes have no order
}

// nameRanks has the place of each real name in the alphabet, by the kind of thing.
type nameRanks map[string]map[string]int

// Plain keeps the names of the cluster.
func Plain() Names { return Names{} }

// Anonymous replaces names by hashes. The caller forgets the salt, so nobody can find a name by trying.
func Anonymous(salt []byte) Names { return Names{salt: salt} }

// inOrder drafts a scenario whose anonymous names are in the order of the real ones. The simulator and Pace break ties by name,
// so another order would give another result. A first pass finds out which names there are.
func (n Names) inOrder(write func(Names) (*draft.Scenario, error)) (*draft.Scenario, error) {
	if !n.hidden() {
		return write(n)
	}
	n.ranks = &nameRanks{}
	if _, err := write(n); err != nil {
		return nil, err
	}
	for _, ranks := range *n.ranks {
		for i, name := range slices.Sorted(maps.Keys(ranks)) {
			ranks[name] = i + 1
		}
	}
	return write(n)
}

// rank returns the place of a name. In the first pass it is 0, and the name is noted.
func (r nameRanks) rank(kind, name string) int {
	if r[kind] == nil {
		r[kind] = map[string]int{}
	}
	rank := r[kind][name]
	r[kind][name] = rank
	return rank
}

func (n Names) hidden() bool { return n.salt != nil }

func (n Names) called(kind, name string) string {
	switch {
	case n.ranks != nil:
		digits := len(fmt.Sprint(len((*n.ranks)[kind])))
		if rank := n.ranks.rank(kind, name); rank > 0 {
			return fmt.Sprintf("%s-%0*d-%s", kind, digits, rank, n.hash(kind, name))
		}
	case !n.hidden() && len(name) <= 253 && !notInNames.MatchString(name):
		return name
	}
	return kind + "-" + n.hash(kind, name)
}

// host returns the host of a registry in the file. A scenario accepts only those that a PullBudget can have.
func (n Names) host(host string) string {
	if n.hidden() {
		return n.called("registry", host) + ".invalid"
	}
	if len((&v1alpha1.PullBudgetSpec{Registry: host}).Validate()) > 0 {
		return "registry-" + n.hash("registry", host) + ".invalid"
	}
	return host
}

// registry returns the name of a registry in the file. That is its host, unless it has the brackets of an IPv6 address.
func (n Names) registry(host string) string {
	if n.hidden() {
		return n.host(host)
	}
	return n.called("registry", strings.NewReplacer("[", "ipv6-", "]", "").Replace(host))
}

// notInNames matches characters that a scenario does not allow in names.
var notInNames = regexp.MustCompile(`[^A-Za-z0-9._/:@-]|^[._/:@-]|[._/:@-]$`)

func (n Names) hash(kind, name string) string {
	mac := hmac.New(sha256.New, n.salt)
	mac.Write([]byte(kind + "\x00" + name))
	// 13 characters have 65 bits: no two names of a cluster get the same hash.
	return strings.ToLower(base32.StdEncoding.EncodeToString(mac.Sum(nil)))[:13]
}
