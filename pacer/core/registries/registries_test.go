package registries_test

import (
	"strings"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core/registries"
)

func TestEverySpellingFindsItsProfile(t *testing.T) {
	t.Parallel()
	for _, p := range registries.All() {
		for _, host := range append([]string{p.Host}, p.Aliases...) {
			if host == "" {
				continue
			}
			for _, spelling := range []string{host, strings.ToUpper(host), host + ".", host + ":443"} {
				if name, quota := registries.Of(spelling).Name, registries.QuotaHost(spelling); name != p.Name || quota != p.Host {
					t.Errorf("%s is %q with the quota of %s, want %q and %s", spelling, name, quota, p.Name, p.Host)
				}
			}
			for _, other := range []string{host + ".example.com", "not" + host + ":5000", host + ":5000"} {
				if registries.WellKnown(other) {
					t.Errorf("%s is taken for %s", other, registries.Of(other).Name)
				}
			}
		}
	}
}

func TestCustomersHostsHaveTheirOwnQuotaAndMayBeCaches(t *testing.T) {
	t.Parallel()
	for _, p := range registries.All() {
		for _, shown := range p.Manual.Hosts {
			host := strings.ReplaceAll(shown, "*", "acme")
			if registries.Of(host).Name != p.Name || registries.QuotaHost(host) != host || registries.IsOrigin(host) {
				t.Errorf("%s is %q with the quota of %s, origin %t; want %q, its own quota, and no origin",
					host, registries.Of(host).Name, registries.QuotaHost(host), registries.IsOrigin(host), p.Name)
			}
		}
	}
}

func TestOnlyARegistrysOwnHostIsPublic(t *testing.T) {
	t.Parallel()
	if !registries.Public("docker.io") {
		t.Error("docker.io is not public")
	}
	for _, p := range registries.All() {
		for _, host := range append(append([]string{"", "example.com"}, p.Aliases...), p.Manual.Hosts...) {
			if registries.Public(strings.ReplaceAll(host, "*", "acme")) {
				t.Errorf("any pod can make Pace contact %q", host)
			}
		}
	}
}

func TestProfilesAreComplete(t *testing.T) {
	t.Parallel()
	for _, p := range registries.All() {
		for _, l := range []registries.Limit{p.Limit, p.LoginLimit} {
			if l != (registries.Limit{}) && (l.Count <= 0 || l.Unit == "" || l.Window <= 0 || l.Per == "" || len(p.Sources) == 0) {
				t.Errorf("%s: the limit %#v lacks a field or a source", p.Name, l)
			}
		}
		if token := p.Token; token != (registries.Token{}) && (token.Command == "" || token.Provider == "" || token.Lifetime <= 0 || token.Lifetime%time.Hour != 0) {
			t.Errorf("%s: the token %#v lacks a field, or its lifetime is not in whole hours", p.Name, token)
		}
		if (p.Pattern != nil) != (len(p.Manual.Hosts) > 0) {
			t.Errorf("%s: a pattern and the hosts that the manual shows for it belong together", p.Name)
		}
		for _, shown := range p.Manual.LayerHosts {
			if host := strings.ReplaceAll(shown, "*", "x"); !p.ServesFor(host) && !strings.HasSuffix(host, "."+p.Host) {
				t.Errorf("%s: a failure at its layer host %s would be blamed on a mirror", p.Name, shown)
			}
		}
	}
}

func TestLimitInWords(t *testing.T) {
	t.Parallel()
	for host, want := range map[string]string{
		"public.ecr.aws": "1 pull per second per egress IP",
		"gcr.io":         "60,000 requests per minute per project and region",
	} {
		if got := registries.Of(host).Limit.String(); got != want {
			t.Errorf("%s allows %q, want %q", host, got, want)
		}
	}
}
