package doctor

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/declare"
	"github.com/pullpace/pace/simulate/report"
)

// documentation is the source of facts that come from a registry's profile, and not from the cluster.
const documentation Part = "the registry's documentation"

// RequestsPerPull is about how many HTTP requests a pull sends.
const RequestsPerPull = 10

// basis says where the number of a rate limit comes from.
type basis string

const (
	stated    basis = "stated"   // the reader gave it with --limit
	declared  basis = "declared" // a PullBudget has it
	probed    basis = "probed"   // the controller read it from the registry's headers
	measured  basis = "measured" // the controller inferred it from throttled pulls
	published basis = "published"
	guessed   basis = "guessed" // it is the number of pulls that succeeded
)

// rateLimit is what doctor takes for the rate limit of a registry.
type rateLimit struct {
	declare.Limit
	basis basis
}

// String returns the limit in words, such as "10 pulls per 1s".
func (l rateLimit) String() string {
	return prose.Plural(l.Count, string(l.Unit)) + " per " + report.Short(l.Window)
}

func pullsPer(count int64, window time.Duration) declare.Limit {
	return declare.Limit{Count: count, Unit: registries.Pulls, Window: window}
}

func perSecond(l declare.Limit) float64 { return float64(l.Count) / l.Window.Seconds() }

// knownLimit returns the best number for a registry's rate limit, or false if there is none.
func (e *exam) knownLimit(host string) (rateLimit, bool) {
	if e.statedLimit != nil && host == e.replayed {
		limit := pullsPer(e.statedLimit.Pulls, e.statedLimit.Window)
		if e.statedLimit.CountsRequests {
			limit.Unit = registries.Requests
		}
		return rateLimit{limit, stated}, true
	}
	if limit, ok := e.declaredLimit(host); ok {
		return rateLimit{limit, declared}, true
	}
	if limit, ok := e.probedLimit(host); ok {
		return rateLimit{limit, probed}, true
	}
	vendors, isPublished := declare.Published(e.publishedLimit(host))
	for _, a := range e.accounts(host) {
		limit, ok := declare.Measured(a)
		// A small burst measures too little: 12 pulls in the best minute do not contradict a published 1 per second.
		if ok && (!isPublished || vendors.Unit != limit.Unit || perSecond(limit) > perSecond(vendors)) {
			return rateLimit{limit, measured}, true
		}
	}
	return rateLimit{vendors, published}, isPublished
}

// declarationInPlace returns the limit of the first PullBudget that declares one for a registry, or nil.
func (e *exam) declarationInPlace(host string) *v1alpha1.Limit {
	for _, b := range e.Budgets {
		if l := b.Spec.Limit; inspect.Host(b.Spec.Registry) == host && l != nil && l.Source == v1alpha1.Fixed {
			return l
		}
	}
	return nil
}

func (e *exam) declaredLimit(host string) (declare.Limit, bool) {
	var limit declare.Limit
	l := e.declarationInPlace(host)
	switch {
	case l == nil:
		return limit, false
	case l.Window != nil:
		limit = pullsPer(l.Pulls, l.Window.Duration)
	case l.Rate != nil && l.Rate.Sign() > 0: // a burst of 20 at 10 per second is 20 in 2 s
		refill := time.Duration(float64(l.Burst) / l.Rate.AsApproximateFloat64() * float64(time.Second))
		limit = pullsPer(l.Burst, refill.Round(time.Millisecond))
		limit.Burst = l.Burst
	}
	if l.Counts == v1alpha1.CountsRequests {
		limit.Unit = registries.Requests
	}
	return limit, limit.Count > 0 && limit.Window > 0
}

func (e *exam) probedLimit(host string) (declare.Limit, bool) {
	for _, a := range e.accounts(host) {
		if a.Limit > 0 && a.Window.Duration > 0 {
			limit := pullsPer(a.Limit, a.Window.Duration)
			if a.Counts == v1alpha1.CountsRequests {
				limit.Unit = registries.Requests
			}
			return limit, true
		}
	}
	return declare.Limit{}, false
}

// reportsLimit reports whether the controller can read a registry's quota from its headers.
func (e *exam) reportsLimit(host string) bool {
	_, isDeclared := e.declaredLimit(host) // the status then repeats the declaration
	_, isProbed := e.probedLimit(host)
	return registries.Of(host).Limit.Reported || isProbed && !isDeclared
}

// publishedLimit returns the one of a registry's published limits that applies to the throttled pods.
func (e *exam) publishedLimit(host string) registries.Limit {
	profile := registries.Of(host)
	pods := lists.Filter(e.throttledBy(host), func(f failure) bool { return f.named != nil })
	logIn := len(pods) > 0 && !slices.ContainsFunc(pods, func(f failure) bool { return len(f.secrets()) == 0 })
	if profile.MoreWithLogin() && (logIn || e.inOwnCloud(host)) {
		return profile.LoginLimit
	}
	return profile.Limit
}

// runsInCloudOf reports whether all nodes get a registry's higher rate limit without credentials.
func (e *exam) runsInCloudOf(host string) bool {
	cloud := registries.Of(host).OwnCloud
	isElsewhere := func(n corev1.Node) bool { return !strings.HasPrefix(n.Spec.ProviderID, cloud+"://") }
	return cloud != "" && len(e.Nodes) > 0 && !slices.ContainsFunc(e.Nodes, isElsewhere)
}

// publishedLimits returns the vendor's numbers in words. It is empty if there are none, or if the registry reports its limit.
func publishedLimits(host string) string {
	profile := registries.Of(host)
	if !profile.HasSilentLimit() {
		return ""
	}
	text := profile.Limit.String()
	if profile.MoreWithLogin() {
		text += ", or " + profile.LoginLimit.String() + " with credentials"
	}
	if profile.OwnCloud != "" {
		text += " or from nodes in " + strings.ToUpper(profile.OwnCloud)
	}
	return text
}

// limitsPulls reports whether a finding is about a registry's own limit on pulls, or about one that may be.
func (e *exam) limitsPulls(f view.Finding) bool {
	return e.limitsPace(f) && (f.Limiter == "pull" || f.Limiter == "unsaid")
}

// limitsPace reports whether a finding is about a limit that pulls stay within if they are spaced out.
func (e *exam) limitsPace(f view.Finding) bool {
	isRate := slices.Contains([]string{"pull", "unsaid", "request", "project"}, f.Limiter)
	return f.Check == CheckThrottled && isRate && !isProviders(f) && !e.relays(f.Registry)
}

// registryToReplay returns the registry whose throttling is simulated, or "". A limit on pulls comes first, because it can be
// simulated without a known number.
func (e *exam) registryToReplay(findings []view.Finding) string {
	for _, matches := range []func(view.Finding) bool{e.limitsPulls, e.limitsPace} {
		if i := slices.IndexFunc(findings, matches); i >= 0 {
			return findings[i].Registry
		}
	}
	return ""
}

// declaration returns the PullBudget that declares a registry's limit. It returns false unless that could help the throttled pods.
func (e *exam) declaration(host string) (declare.Budget, rateLimit, bool) {
	limit, known := e.knownLimit(host)
	if !known || limit.basis == declared || e.reportsLimit(host) || e.throttledAlone(host) || !e.paceHelps(host) {
		return declare.Budget{}, limit, false
	}
	if limit.basis == published && !e.mayExceed(host, limit) {
		return declare.Budget{}, limit, false
	}
	downloads := slices.ContainsFunc(e.helped(host), func(f failure) bool { return !e.onlyChecksImage(f) })
	if limit.Unit != registries.Requests && !downloads { // Pace counts a check only against a limit on requests
		return declare.Budget{}, limit, false
	}
	budget, ok := declare.For(host, limit.Limit, e.Budgets)
	return budget, limit, ok
}

// onlyChecksImage reports whether a pull is a start with imagePullPolicy Always on a node that has the image.
func (e *exam) onlyChecksImage(f failure) bool {
	return !f.healed && !f.needsNoPullIfPresent() && e.holders(f.image).Has(f.node)
}

// mayExceed reports whether the pods around the throttled ones can reach a limit by themselves. 6 pods cannot reach 5,000 requests
// per minute, so the real limit is then lower, or other clients use it.
func (e *exam) mayExceed(host string, limit rateLimit) bool {
	var units int64
	for _, p := range e.waveOf(host, e.throttledBy(host)).pods {
		units += int64(len(lists.Filter(e.pullsOf(p), func(pull inspect.Pull) bool { return pull.Host == host })))
	}
	if limit.Unit != registries.Pulls {
		units *= RequestsPerPull
	}
	return units > limit.Count
}

// addDeclarations adds a fix for each limit that Pace cannot read from its registry, but whose number is known.
func (e remedies) addDeclarations(list *fixList) {
	for _, f := range lists.Filter(e.findings, e.limitsPace) {
		budget, limit, ok := e.declaration(f.Registry)
		if !ok {
			continue
		}
		title := fmt.Sprintf("declare the %s rate limit of %s (%s) in a PullBudget, so that Pace keeps pulls within it", limit.basis, f.Registry, limit)
		if limit.basis == stated {
			title += " (repeat --limit with --fix)"
		}
		change := lists.Map(strings.SplitAfter(declare.Caution(f.Registry), ". "), func(sentence string) string { return "# " + strings.TrimSpace(sentence) })
		if limit.basis == measured {
			change = append(change, "# Pace measured this rate from throttled pulls, so the real limit may differ.")
		}
		change = slices.Concat(change, e.installHint(), []string{budget.Command()}, e.optInHints(f.Registry))
		list.add(DeclareLimit, f.Registry, title, change...)
	}
}
