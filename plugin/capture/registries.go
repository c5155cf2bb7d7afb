package capture

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/scenario"
)

// basis says where the rate limit of a simulated registry comes from.
type basis int

const (
	unknownLimit   basis = iota // there is no number
	declaredLimit               // a PullBudget declares it
	probedLimit                 // the controller read it, or read that there is none
	publishedLimit              // it is in the registry's profile
	measuredLimit               // the controller measured it from throttled pulls
	paidLogin                   // the plan says that there is none
)

// rateLimit is what a simulation assumes of one registry.
type rateLimit struct {
	basis     basis
	limiters  []draft.Limiter
	published registries.Limit
}

// rateLimitOf decides the rate limit of a registry, for every command that simulates. What the user declared or the controller
// read comes before what the vendor publishes.
func (s *capture) rateLimitOf(host string) rateLimit {
	budgets, profile := s.budgetsOf(host), profileOf(host)
	login := s.loginAt(host)
	declared, probed := declaredLimiters(budgets), probedLimiters(budgets)
	published := profile.Limit
	if profile.MoreWithLogin() && (s.logsIn(host) || s.runsIn(profile.OwnCloud)) {
		published = profile.LoginLimit
	}
	measured := measuredLimiters(budgets, published)
	switch {
	case len(declared) > 0 && (login == "" || hasCredentials(budgets)): // a limit for anonymous pulls says nothing of a login
		return rateLimit{basis: declaredLimit, limiters: declared}
	case login == PaidLogin:
		return rateLimit{basis: paidLogin}
	case login == "" && (len(probed) > 0 || profile.Limit.Reported && wasProbed(budgets)):
		return rateLimit{basis: probedLimit, limiters: probed}
	case len(measured) > 0:
		return rateLimit{basis: measuredLimit, limiters: measured}
	case profile.Limit.Count == 0, login == "" && !s.plan.HasEvent():
		return rateLimit{basis: unknownLimit}
	}
	return rateLimit{basis: publishedLimit, limiters: []draft.Limiter{limiterOf(published)}, published: published}
}

func profileOf(host string) registries.Profile {
	if host == hubAccount {
		host = core.DockerHub
	}
	return registries.Of(host)
}

// loginAt returns the account that the plan names for a host. An alias of Docker Hub does not get its credentials.
func (s *capture) loginAt(host string) Login {
	if host == hubAccount || host == core.DockerHub && !s.hasAnonymousPods {
		return s.plan.Login
	}
	return ""
}

// logsIn reports whether all pulls from a host are known to have credentials.
func (s *capture) logsIn(host string) bool {
	return s.loginAt(host) != "" || hasCredentials(s.budgetsOf(host)) || s.pullSecretsAreFor(host)
}

// runsIn reports whether all nodes are machines of a cloud, by the scheme of their provider IDs.
func (s *capture) runsIn(cloud string) bool {
	isElsewhere := func(n corev1.Node) bool { return !strings.HasPrefix(n.Spec.ProviderID, cloud+"://") }
	return len(s.Nodes) > 0 && !slices.ContainsFunc(s.Nodes, isElsewhere)
}

// limiterOf returns a published limit as a limiter, without the fields that have their defaults. No vendor says how its
// window moves, and a rolling one is the strictest.
func limiterOf(l registries.Limit) draft.Limiter {
	scopes := map[registries.Scope]scenario.Scope{registries.PerAccount: scenario.PerAccount, registries.PerProject: scenario.PerRegistry}
	units := map[registries.Unit]scenario.Counting{registries.Manifests: scenario.CountManifestGET, registries.Requests: scenario.CountRequest}
	limiter := draft.Limiter{Type: scenario.RollingLog, Per: scopes[l.Per], Counts: units[l.Unit], Limit: &l.Count, Window: l.Window}
	if !l.Reported {
		limiter.Headers = new(false)
	}
	return limiter
}

const declareLimit = "Declare the limit in a PullBudget or in the scenario's `limiters`. docs/registries.md lists known limits."

// draftRegistries returns the registries with their rate limits, and records what it assumes of these.
func (s *capture) draftRegistries() (all []draft.Registry) {
	var unlimited, known, probed, measured, leftOut []string
	published := map[string][]string{} // the registries, by what is said of their limit
	for _, host := range s.hosts() {
		name, profile := s.names.registry(host), profileOf(host)
		limit := s.rateLimitOf(host)
		switch {
		case limit.basis == publishedLimit:
			text := s.describe(limit.published, profile)
			published[text] = append(published[text], name)
		case limit.basis == probedLimit && len(limit.limiters) > 0:
			probed = append(probed, name)
		case limit.basis == measuredLimit:
			measured = append(measured, name)
		case limit.basis == unknownLimit && (profile.LowLimit || profile.MoreWithLogin()):
			known = append(known, name)
		case limit.basis == unknownLimit || limit.basis == probedLimit:
			unlimited = append(unlimited, name)
		}
		if profile.Host == core.DockerHub {
			s.assumeOfHub(host, limit)
		}
		for _, setting := range settingsLeftOut(s.budgetsOf(host), limit) {
			leftOut = append(leftOut, name+": "+setting)
		}
		limiters := append(limit.limiters, s.shareOf(host, limit)...)
		if s.Pool != nil && limit.basis == probedLimit && len(limiters) > 0 {
			limiters[0] = s.withSpentQuota(host, limiters[0])
		} else if s.Pool != nil && limit.basis == declaredLimit {
			limiters[0] = s.withCountedQuota(host, limiters[0])
		}
		all = append(all, draft.Registry{Name: name, Host: s.names.host(host), RTT: &draft.Constant{Constant: roundTrip}, Limiters: limiters})
	}
	for _, text := range slices.Sorted(maps.Keys(published)) {
		s.assumeOf("registry host", scenario.Assumption{
			Code: "PublishedRateLimit", Weight: scenario.Assumed, Objects: published[text],
			Message: "The " + text + " is assumed for %s.",
			Action:  "If yours differs, declare it in a PullBudget. docs/reference/registries.md says when it does.",
		})
	}
	s.assumeOf("registry host", scenario.Assumption{
		Code: "KnownRateLimits", Weight: scenario.LeftOut, Objects: known, Action: declareLimit,
		Message: "No rate limit is assumed for %s, although one is published that a cluster can reach.",
	})
	s.assumeOf("registry host", scenario.Assumption{
		Code: "NoRateLimit", Weight: scenario.Assumed, Objects: unlimited, Action: declareLimit,
		Message: "No rate limit is assumed for %s, because no PullBudget gives one.",
	})
	atStart := "a full quota at the start"
	if s.Pool != nil {
		atStart = "the quota that remained at the last probe. The rest returns at once, as late as it can"
	}
	s.assumeOf("registry host", scenario.Assumption{
		Code: "ProbedRateLimits", Weight: scenario.Assumed, Objects: probed,
		Message: "The probed rate limit of %s is assumed to be a rolling window, with " + atStart + ".",
	})
	s.assumeOf("registry host", scenario.Assumption{
		Code: "MeasuredRateLimits", Weight: scenario.Assumed, Objects: measured, Action: declareLimit,
		Message: "The rate that Pace measured from throttled pulls is assumed to be the rate limit of %s. The run with Pace has to measure it anew.",
	})
	s.assumeOf("setting", scenario.Assumption{
		Code: "PullBudgetSettings", Weight: scenario.LeftOut, Objects: leftOut,
		Message: "One PullBudget stands for all pulls from its registry, and the verdict leaves out %s.",
		Action:  "Use --mirror for a cache, or edit the scenario's `limiters`, `egress` and `mirrors`.",
	})
	return all
}

// describe returns a published limit with its source. In an anonymous scenario, the source would name the registry.
func (s *capture) describe(limit registries.Limit, of registries.Profile) string {
	if s.names.hidden() {
		return "rate limit of " + limit.String()
	}
	source := of.Sources[0]
	if of.Host == core.DockerHub {
		return fmt.Sprintf("rate limit of %s (from its headers, %s; %s says 6 hours, %s)", limit, registries.HubHeadersRead, source.URL, source.Date)
	}
	return fmt.Sprintf("published rate limit of %s (%s, %s)", limit, source.URL, source.Date)
}

// assumeOfHub records which account of Docker Hub the pods are assumed to use, and which images it may not count.
func (s *capture) assumeOfHub(host string, limit rateLimit) {
	hub := "Docker Hub"
	if s.names.hidden() {
		hub = s.names.registry(host)
	}
	switch {
	case host == hubAccount:
		s.assume(scenario.Assumption{
			Code: "Login", Weight: scenario.Assumed,
			Message: "The pods with a pull secret are assumed to share one " + string(s.plan.Login) + " account at " + hub + ", which the scenario calls " + s.names.registry(host) + ".",
		})
	case host != core.DockerHub || s.hasAnonymousPods: // the flags for credentials do not apply to an alias
	case limit.basis == paidLogin:
		s.assume(scenario.Assumption{Code: "PaidLogin", Weight: scenario.Assumed, Message: "All pulls from " + hub + " are assumed to use a paid plan, which has no rate limit."})
	case limit.basis == publishedLimit && s.logsIn(host):
		s.assume(scenario.Assumption{
			Code: "Login", Weight: scenario.Assumed,
			Message: "All pulls from " + hub + " are assumed to use the credentials of one free account, which has a full quota and no other user.",
			Action:  "If the account has a paid plan, use --login=paid.",
		})
	case limit.basis == publishedLimit:
		s.assume(scenario.Assumption{
			Code: "AnonymousPulls", Weight: scenario.Assumed,
			Message: "Pulls from " + hub + " are assumed to be anonymous, with a full quota that no other client uses.",
			Action:  "If your nodes or pods have credentials, use --login or --login=paid.",
		})
	}
	var mayBeExempt []string
	for ref, i := range s.images {
		if i.host == host && len(limit.limiters) > 0 && !strings.Contains(string(ref), "/library/") { // official images always count
			mayBeExempt = append(mayBeExempt, i.name)
		}
	}
	slices.Sort(mayBeExempt)
	s.assumeOf("image", scenario.Assumption{
		Code: "ExemptImages", Weight: scenario.Assumed, Objects: mayBeExempt,
		Message: "The pulls of %s may be overestimated, because " + hub + " exempts the images of some publishers from its rate limit.",
		Action:  "Set `exempt: true` for such an image in the scenario's `images`.",
	})
}

// pullSecretsOf returns the pull secrets of a workload's pods: their own, or else those of their ServiceAccount.
func (s *capture) pullSecretsOf(w *workload) []corev1.LocalObjectReference {
	spec := &w.sample.Spec
	name := cmp.Or(spec.ServiceAccountName, spec.DeprecatedServiceAccount, "default")
	account := objectOf[corev1.ServiceAccount](s, kubeworkload.Owner{Kind: serviceAccountKind, Namespace: w.owner.Namespace, Name: name})
	if len(spec.ImagePullSecrets) == 0 && account != nil {
		return account.ImagePullSecrets
	}
	return spec.ImagePullSecrets
}

func (s *capture) hasPullSecret(w *workload) bool { return len(s.pullSecretsOf(w)) > 0 }

// mayLogIn reports whether a workload has a pull secret, apart from those that the manifests show to be for other hosts.
func (s *capture) mayLogIn(w *workload, host string) bool {
	return s.mayBeFor(host, w.owner.Namespace, s.pullSecretsOf(w))
}

// pullSecretsAreFor reports whether every pod that pulls from a host has credentials for it. The Secrets of a cluster are never
// read, so that is only likely of a pod that pulls from no other registry.
func (s *capture) pullSecretsAreFor(host string) bool {
	fromHost := func(p inspect.Pull) bool { return p.Host == host }
	some := false
	for _, w := range s.workloads {
		switch hostPulls := len(lists.Filter(w.pulls, fromHost)); {
		case hostPulls == 0:
		case hostPulls < len(w.pulls) || !s.mayLogIn(w, host):
			return false
		default:
			some = true
		}
	}
	for _, p := range s.pools { // some DaemonSets are only images of their pools
		for owner, pods := range p.daemons {
			if s.workloads[owner] == nil && slices.ContainsFunc(inspect.Pulls(&pods[0].Spec), fromHost) {
				return false
			}
		}
	}
	return some
}

// assumePullSecrets names the pull secrets, unless the plan says how pods log in.
func (s *capture) assumePullSecrets() {
	a := scenario.Assumption{
		Code: "PullSecrets", Weight: scenario.LeftOut, Objects: s.namesOf(s.hasPullSecret),
		Message: "The pull secrets (imagePullSecrets) of %s do not change a rate limit here, because their registries and accounts are not known.",
		Action:  "If they contain credentials for the rate-limited registry, use --login or --login=paid.",
	}
	raisesLimit := func(host string) bool {
		return registries.Of(host).MoreWithLogin() && s.rateLimitOf(host).basis == publishedLimit && s.pullSecretsAreFor(host)
	}
	if s.assumes("Login") || s.assumes("PaidLogin") || slices.ContainsFunc(s.hosts(), raisesLimit) {
		a.Weight = scenario.Assumed
		a.Message = "The pull secrets (imagePullSecrets) of %s are assumed to be valid."
		a.Action = ""
	}
	s.assumeOf("workload", a)
}
