// Package registries has what Pace knows of public and cloud registries without asking them: one [Profile] each, in
// profiles.go. To add a registry, add its profile, and run `go test ./docs/reference -update`.
//
// A profile never decides where credentials go, or what an account is called. Both follow from core.RegistryHost and from
// the token services in pacer/registry, which must not import this package.
package registries

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Profile describes one registry. The zero Profile stands for a registry that Pace does not know.
type Profile struct {
	// Name is what people call the registry.
	Name string
	// Host is the registry's own host, if it has one that all its users share.
	Host string
	// Aliases are other hosts whose pulls count against the rate limit of Host. A node takes each for a registry of its own,
	// so the pull secrets and mirrors of Host do not apply to them.
	Aliases []string
	// Pattern matches further hosts, such as those of a cloud's customers. Each has its own quota, and may be a cache.
	Pattern *regexp.Regexp
	// BudgetName is the name of the PullBudget that Pace creates for Host. Without one, the host is the name.
	BudgetName string
	// Public lets Pace contact Host, without credentials, on the word of any pod.
	Public bool
	// DotlessOwners says that the first part of a repository's path never has a dot. If it has one, it is a second host.
	DotlessOwners bool
	// Storage matches the hosts outside the registry's domain that serve its layers or tokens.
	Storage *regexp.Regexp

	// NoLogins says that the registry knows no credentials for pulls.
	NoLogins bool
	// NodeIdentity is set if kubelets get credentials from their cloud. It says what to check if that fails.
	NodeIdentity string
	// Token is set if the registry's usual credentials expire too soon for a pull secret that nothing renews.
	Token Token
	// UpstreamLogin says how a cache in this registry gets credentials for its upstream.
	UpstreamLogin string

	// Limit is the published rate limit of a client that has made no arrangements, or zero if there is no reliable number.
	Limit Limit
	// LoginLimit is the rate limit with the credentials of a free account, if that is higher.
	LoginLimit Limit
	// OwnCloud is the scheme in the provider ID of nodes that get LoginLimit without credentials.
	OwnCloud string
	// LowLimit says that a cluster can reach the rate limit, although the vendor gives no number. Manual.Limits then
	// describes it in plain text, which `cost` prints.
	LowLimit bool
	// FreeHEAD says that the quota does not count the HEAD request with which containerd checks an image that it has.
	FreeHEAD bool
	// Sources are where the limits and hosts were read. The first is the source of Limit and LoginLimit.
	Sources []Source

	// Manual has the rest of the registry's entry in docs/reference/registries.md.
	Manual Manual
}

// Token describes short-lived credentials.
type Token struct {
	// Command prints a token.
	Command string
	// Lifetime is how long a token is valid. It is a whole number of hours.
	Lifetime time.Duration
	// Lasting names the credentials that a pull secret can hold instead. It is empty if the registry has none.
	Lasting string
	// Provider is the kubelet's credential provider that renews the token, with what it needs.
	Provider string
	// User is the name with which the registry takes the identity token of a Docker config as a password, or is empty.
	User string
}

// Limit is a published rate limit.
type Limit struct {
	Count  int64
	Unit   Unit
	Window time.Duration
	Per    Scope
	// Reported says that response headers tell how much of the quota remains.
	Reported bool
}

// Unit is what a rate limit counts.
type Unit string

// The units of published limits.
const (
	Pulls     Unit = "pull"
	Manifests Unit = "manifest request"
	Requests  Unit = "request"
)

// Scope says who shares a quota.
type Scope string

// The scopes of published limits. All nodes of a cluster share an account or a project.
const (
	PerIP      Scope = "egress IP"
	PerAccount Scope = "account"
	PerProject Scope = "project and region"
)

// Source is a page, and the month in which it was published or read.
type Source struct {
	Title, URL, Date string
}

// Manual is what only people need to know, in Markdown. A "?" marks reports that the vendor has not confirmed.
type Manual struct {
	// Hosts shows what Pattern matches.
	Hosts []string
	// Limits says what the numbers leave out.
	Limits string
	// Throttling is how the registry reports its limit.
	Throttling string
	// Settings are those that its PullBudget needs.
	Settings string
	// LayerHosts are the hosts that a firewall must let nodes reach.
	LayerHosts []string
}

// All returns the profiles.
func All() []Profile { return slices.Clone(profiles) }

// Of returns the profile of a host, however the host is spelled.
func Of(host string) Profile {
	host = plain(host)
	i := slices.IndexFunc(profiles, func(p Profile) bool { return p.isNamed(host) })
	if i < 0 {
		i = slices.IndexFunc(profiles, func(p Profile) bool { return p.Pattern != nil && p.Pattern.MatchString(host) })
	}
	if i < 0 {
		return Profile{}
	}
	return profiles[i]
}

// plain removes what makes no difference to the server that a host names.
func plain(host string) string {
	return strings.TrimSuffix(strings.TrimSuffix(strings.ToLower(host), ":443"), ".")
}

func (p Profile) isNamed(host string) bool {
	return host != "" && host == p.Host || slices.Contains(p.Aliases, host)
}

// QuotaHost returns the host against whose rate limit the pulls from a host count: docker.io for docker.n8n.io. It is for
// estimates only. Never send credentials to the result, or name an account after it.
func QuotaHost(host string) string {
	if p := Of(host); p.isNamed(plain(host)) {
		return p.Host
	}
	return host
}

// WellKnown reports whether a host is known to serve nothing but images.
func WellKnown(host string) bool {
	isBelow := func(p Profile) bool { return p.Host != "" && strings.HasSuffix(host, "."+p.Host) }
	return Of(host).Name != "" || slices.ContainsFunc(profiles, isBelow)
}

// Public reports whether Pace may contact a host on the word of any pod. That is never true of an alias, or of a name that
// a customer of a cloud can choose.
func Public(host string) bool {
	p := Of(host)
	return p.Public && host == p.Host
}

// IsOrigin reports whether a host serves only what was pushed to it. Others may be caches: Harbor, Artifactory, Nexus, and
// the private registries of clouds.
func IsOrigin(host string) bool { return Of(host).isNamed(plain(host)) }

// ServesFor reports whether another host serves layers or tokens for the registry.
func (p Profile) ServesFor(other string) bool {
	return p.Storage != nil && p.Storage.MatchString(other)
}

// TakesPullSecrets reports whether a pull secret is the way to authenticate to the registry.
func (p Profile) TakesPullSecrets() bool { return !p.NoLogins && p.NodeIdentity == "" }

// MoreWithLogin reports whether the registry is known to allow more pulls with credentials.
func (p Profile) MoreWithLogin() bool { return p.LoginLimit.Count > 0 }

// HasSilentLimit reports whether the registry has a published limit that the controller cannot read from its responses.
func (p Profile) HasSilentLimit() bool { return p.Limit.Count > 0 && !p.Limit.Reported }

// String returns a limit in words, such as "100 pulls per hour per egress IP".
func (l Limit) String() string {
	unit := string(l.Unit)
	if l.Count != 1 {
		unit += "s"
	}
	window := l.Window.String()
	switch l.Window {
	case time.Second:
		window = "second"
	case time.Minute:
		window = "minute"
	case time.Hour:
		window = "hour"
	}
	return thousands(l.Count) + " " + unit + " per " + window + " per " + string(l.Per)
}

func thousands(n int64) string {
	if n < 1000 {
		return fmt.Sprint(n)
	}
	return fmt.Sprintf("%s,%03d", thousands(n/1000), n%1000)
}
