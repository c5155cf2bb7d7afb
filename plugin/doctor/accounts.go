package doctor

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/report"
)

// whyNoLimits says why no rate limit is known, or returns "" if one is.
func (e *exam) whyNoLimits() string {
	if slices.ContainsFunc(e.Budgets, limitKnown) {
		return ""
	}
	states := map[string]string{"absent": "is not installed", "silent": "is down", "working": "has not read a registry's rate limit yet"}
	return "needs Pace's controller, which " + states[e.controller()]
}

// limitKnown reports whether the controller has found out the limit of an account, or that it has none.
func limitKnown(b v1alpha1.PullBudget) bool {
	return slices.ContainsFunc(b.Status.Accounts, func(a v1alpha1.AccountStatus) bool {
		return a.Limit > 0 || a.Unlimited || a.Grade == "Never"
	})
}

// checkDemand finds accounts whose demand exceeds supply.
func (e checks) checkDemand() {
	for _, b := range e.Budgets {
		for _, a := range b.Status.Accounts {
			if flow := a.Flow; flow != nil && flow.HopelessSince != nil {
				e.addWarning(view.Finding{Severity: fail, Registry: b.Spec.Registry, Objects: []string{a.Account}, From: flow.HopelessSince.Time, To: e.Now,
					Text:  fmt.Sprintf("over the last %s, pods needed %s pulls per hour but the account %s allowed only %s per hour, so pacing cannot help", report.Short(flow.Over.Duration), flow.AskedPerHour, a.Account, flow.GivenPerHour),
					Facts: optionalFact("flow", fmt.Sprintf("demand %s/h, supply %s/h", flow.AskedPerHour, flow.GivenPerHour), Budgets),
					Fix:   "pull less (IfNotPresent, digests, images baked into nodes), use a mirror, or use an account with a higher rate limit"})
			}
		}
	}
}

// checkEgress finds accounts that others use too, or that are really several accounts.
func (e checks) checkEgress() {
	for _, b := range e.Budgets {
		for _, a := range b.Status.Accounts {
			others, err := strconv.ParseFloat(a.ForeignPerHour, 64)
			f := view.Finding{Registry: b.Spec.Registry, Objects: []string{a.Account}}
			switch {
			case err == nil && takeATenth(others, a):
				f.Text = fmt.Sprintf("other clients on the same egress IP make %s pulls per hour, which count against the rate limit of %s (%d pulls per %s)", a.ForeignPerHour, a.Account, a.Limit, report.Short(a.Window.Duration))
				f.Facts = optionalFact("metered as", cmp.Or(strings.Join(a.Sources, ", "), a.Source, "not known"), Budgets)
				f.Fix = "use a pull secret, so that your pulls count against your own account, or use a dedicated egress IP"
			case len(a.Sources) > 1:
				f.Text = fmt.Sprintf("%s: nodes use several egress IPs, each with its own rate limit: %s", a.Account, firstThree(a.Sources))
				f.Fix = "create a PullBudget with spec.egress for the nodes behind each egress IP"
			default:
				continue
			}
			e.addWarning(f)
		}
	}
}

// takeATenth reports whether others use a tenth of the limit or more. Example: limit 100 in 6h, others take 2 an hour,
// so 12 of 100.
func takeATenth(othersPerHour float64, a v1alpha1.AccountStatus) bool {
	return a.Limit > 0 && othersPerHour*a.Window.Hours() >= float64(a.Limit)/10
}

// inThePast rewords what package feedback says about a rate limit.
var inThePast = strings.NewReplacer(" is throttling ", " throttled ", " is ", " was ", " returns ", " returned ", " limits ", " limited ")

// describeThrottling completes a finding about a registry that refuses pulls: whose account is used up, and by what.
func (e checks) describeThrottling(f *view.Finding, s symptom, failures []failure) {
	f.Severity, f.Limiter, f.Text = fail, strings.ToLower(string(s.kind)), s.host+strings.TrimPrefix(s.cause, "the registry")
	if failures[0].ofSandbox() {
		f.Text = s.subject + ": " + s.cause
	}
	if !f.Now {
		f.Text = inThePast.Replace(f.Text)
	}
	if f.Now && !slices.ContainsFunc(failures, func(f failure) bool { return f.ongoing }) {
		f.Facts = append(f.Facts, optionalFact("state", "the throttled pods are gone, and no pull has succeeded since, so the throttling is not known to be over", Events)...)
	}
	if s.kind == feedback.KindToken {
		f.Fix = e.kubeletAdvice(sets.List(nodesOf(failures)), f.Fix, "start fewer pods at once, and correct any invalid credentials. The throttling then ends by itself")
	}
	if s.provider != "" { // the user has no account there
		return
	}
	accounts, unpaced := e.accountsOf(s.host, failures)
	source := Pods
	if len(accounts) > 0 {
		source += ", " + Budgets
	}
	f.Facts = append(f.Facts, optionalFact("whose bucket", whoseAccount(s, failures, accounts), source)...)
	if w := e.waveOf(s.host, failures); len(w.pods) > 0 {
		text := fmt.Sprintf("%s on %s since %s (%d started, %d throttled)",
			prose.Plural(len(w.pods), "pod"), prose.Plural(len(nodesUnder(w.pods)), "node"), w.from.UTC().Format("15:04 UTC"), w.withImage, w.refused)
		for _, c := range e.causes(w.pods) {
			if text += "; " + c.Text; len(text) > 300 {
				break
			}
		}
		f.Facts = append(f.Facts, optionalFact("what drew on it", text, Pods)...)
	}
	if e.throttledAlone(s.host) {
		f.Facts = append(f.Facts, optionalFact("likely cause", "only one pod pulls from this registry and no pull succeeded, so other clients probably use up the rate limit", Events)...)
	}
	if s.kind != feedback.KindBytes && !e.relays(s.host) {
		f.Facts = append(f.Facts, optionalFact("published limit", publishedLimits(s.host), documentation)...)
	}
	for _, a := range accounts {
		f.Facts = append(f.Facts, accountFacts(a, e.Now)...)
	}
	f.Facts = append(f.Facts, unpaced...)
}

// accountsOf returns the accounts of a registry that the failed pulls may count for. It omits the anonymous account if
// the pull secrets of all pods keep them out of its PullBudget, and then returns what the controller says about that.
func (e checks) accountsOf(host string, failures []failure) (accounts []v1alpha1.AccountStatus, unpaced []view.Fact) {
	for i := range e.Budgets {
		b := &e.Budgets[i]
		if inspect.Host(b.Spec.Registry) != host {
			continue
		}
		mayCount := func(f failure) bool {
			return f.named == nil || ruleset.RefusedAsAnonymous(f.message) || len(ruleset.ExcludingSecrets(b, host, f.namespace, &f.named.Spec)) == 0
		}
		if len(failures) == 0 || slices.ContainsFunc(failures, mayCount) {
			accounts = append(accounts, b.Status.Accounts...)
			continue
		}
		if c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionPullSecretsPaced); c != nil && c.Status == metav1.ConditionFalse {
			unpaced = optionalFact("not paced", c.Message, Budgets)
		}
	}
	return accounts, unpaced
}

// meteredAs finds the login that a registry counted a refused pull for. Source: answers of Docker Hub.
var meteredAs = regexp.MustCompile(`pull rate limit as '([^']{1,100})'`)

// whoseAccount says whose account is used up, as far as messages, pods and readings tell.
func whoseAccount(s symptom, failures []failure, accounts []v1alpha1.AccountStatus) string {
	switch s.kind {
	case feedback.KindForeign:
		return "the owner of " + s.host + ", whose quota all users share"
	case feedback.KindProject:
		return "the project in the image's name"
	}
	users, addresses := sets.New[string](), sets.New[string]()
	withSecret, pods := 0, 0
	for _, f := range failures {
		if m := meteredAs.FindStringSubmatch(f.message); m != nil {
			users.Insert(m[1])
		}
		withSecret, pods = withSecret+oneIf(len(f.secrets()) > 0), pods+oneIf(f.named != nil)
	}
	text := fmt.Sprintf("%d of %d failing pods have a pull secret", withSecret, pods)
	if pods == 0 {
		text = "the throttled pods are gone"
	}
	if len(users) > 0 {
		return "the account of " + firstThree(sets.List(users)) + ", according to the registry; " + text
	}
	if slices.ContainsFunc(failures, func(f failure) bool { return ruleset.RefusedAsAnonymous(f.message) }) {
		text = "anonymous, according to the registry; " + text
	}
	for _, a := range accounts {
		addresses.Insert(a.Source).Insert(a.Sources...)
	}
	if addresses.Delete(""); len(addresses) > 0 {
		return text + "; the registry sees " + firstThree(sets.List(addresses))
	}
	return text + "; the egress IP is unknown until Pace's controller queries the registry"
}

// accountFacts says what the controller read about an account, and whether it is paused.
func accountFacts(a v1alpha1.AccountStatus, now time.Time) []view.Fact {
	var out []view.Fact
	if a.Limit > 0 && a.SentAt != nil {
		text := fmt.Sprintf("%s: %d of %d pulls per %s remain, as of %s ago", a.Account, a.Remaining, a.Limit, report.Short(a.Window.Duration), report.Short(now.Sub(a.SentAt.Time).Round(time.Second)))
		if !slices.Contains([]string{"", "0", "0.00"}, a.ForeignPerHour) {
			text += "; other clients use " + a.ForeignPerHour + " per hour"
		}
		out = optionalFact("budget", text, Budgets)
	}
	if b := a.Breaker; b != nil && !slices.Contains([]string{"", string(feedback.OK)}, b.State) {
		text := cmp.Or(map[string]string{"paused": "open", "trying one": "half-open"}[b.State], b.State) + " for " + a.Account
		if b.Cause != "" {
			text += " (" + b.Cause + ")"
		}
		if b.Until != nil {
			text += ", next retry in " + report.Short(max(b.Until.Sub(now), 0).Round(time.Second))
		}
		out = append(out, optionalFact("paused", text, Budgets)...)
	}
	return out
}
