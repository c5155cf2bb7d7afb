package status

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
)

// maxMessage is how many bytes the message of a condition has at most. The API allows 32768.
const maxMessage = 1024

func newCondition(kind string, status metav1.ConditionStatus, reason core.Reason, message string) metav1.Condition {
	return metav1.Condition{Type: kind, Status: status, Reason: string(reason), Message: prose.Cut(message, maxMessage)}
}

func readyCondition(kind, name string, cy *Cycle) metav1.Condition {
	for _, invalid := range cy.Invalid {
		if invalid.Kind == kind && invalid.Name == name {
			return newCondition("Ready", "False", "Invalid", invalid.Err.Error())
		}
	}
	return newCondition("Ready", "True", "Valid", "in use")
}

func appliesCondition(overlap tracking.Overlap) metav1.Condition {
	if !overlap.Complete {
		return newCondition(v1alpha1.ConditionApplies, "True", "InEffect", "it applies to the pods that it selects, unless an older policy does")
	}
	return newCondition(v1alpha1.ConditionApplies, "False", "OlderRules", fmt.Sprintf(
		"it applies to no pod, because PacePolicy %q is older and selects them too. Exclude them there. For the waves of one workload, use the annotations %s and %s",
		overlap.Older, v1alpha1.AnnotationWaveSize, v1alpha1.AnnotationCanary))
}

func slippedCondition(s v1alpha1.PacePolicyStatus) metav1.Condition {
	if s.Slipped == 0 {
		return newCondition(v1alpha1.ConditionNoneSlipped, "True", "AllSeen", "Pace saw every running pod that this policy covers")
	}
	return newCondition(v1alpha1.ConditionNoneSlipped, "False", "Slipped",
		fmt.Sprintf("%s that this policy covers bypassed the admission webhook and started without being paced. Pace still counts their pulls. The newest: %s",
			prose.Plural(int(s.Slipped), "pod"), strings.Join(s.NewestSlipped, ", ")))
}

// unpacedCondition names the registry that refuses most pods of those that nothing paces.
func unpacedCondition(refused map[string]int, budgets map[string]*v1alpha1.PullBudget) metav1.Condition {
	worst := withMostPods(refused)
	return newCondition(v1alpha1.ConditionUnpaced, "True", core.NoBudget,
		fmt.Sprintf("%s is throttling the pulls of %s, and no PullBudget covers them. %s", worst, prose.Plural(refused[worst], "pod"), unpacedAdvice(worst, budgets)))
}

// unknownRegistryCondition names the registry without a PullBudget that has the most pods which wait for a node.
func unknownRegistryCondition(pods map[string]int) metav1.Condition {
	host := withMostPods(pods)
	return newCondition(v1alpha1.ConditionUnknownRegistry, "True", core.NoBudget,
		fmt.Sprintf("%s without a node passed unpaced, because %s has no PullBudget. Pace contacts a private registry only after a node has pulled from it. "+
			"If you trust this registry, declare it. Run: %s", prose.Plural(pods[host], "pod"), host, ruleset.PaceIt(host)))
}

// withMostPods returns the registry that has the most pods, or nothing if there is none.
func withMostPods(pods map[string]int) string {
	hosts := append(slices.Sorted(maps.Keys(pods)), "")
	return slices.MaxFunc(hosts, func(a, b string) int { return cmp.Compare(pods[a], pods[b]) })
}

func nodesCondition(policy string, cy *Cycle) metav1.Condition {
	ruling, undeclared := cy.Tracker.NodePolicy(), cy.Tracker.Undeclared()
	switch {
	case ruling != policy && ruling != "":
		return newCondition(v1alpha1.ConditionNodesHeld, "False", "OlderRules", fmt.Sprintf("PacePolicy %q is older and determines how nodes are held", ruling))
	case cy.NodesBarred != "":
		return newCondition(v1alpha1.ConditionNodesHeld, "False", "Forbidden", "nodes are never held: "+cy.NodesBarred)
	case cy.Tracker.TaintUnknown() != "":
		return newCondition(v1alpha1.ConditionNodesHeld, "False", core.TaintUnknown,
			fmt.Sprintf("no node is held, because %s. It would add a node for each held one. Pass it --startup-taint=%s, or set nodes.hold: false. If it has that flag already, set nodes.autoscalerKnowsTaint: true",
				cy.Tracker.TaintUnknown(), v1alpha1.Taint))
	case len(undeclared) > 0:
		return newCondition(v1alpha1.ConditionNodesHeld, "False", "TaintNotDeclared",
			fmt.Sprintf("new nodes of NodePool %s are never held, so their pulls may be throttled. To hold them, add %s:NoSchedule to its startupTaints; otherwise Karpenter would create another node for each held one",
				strings.Join(undeclared[:min(len(undeclared), maxNamed)], ", "), v1alpha1.Taint))
	}
	return newCondition(v1alpha1.ConditionNodesHeld, "True", "Holding", "new nodes are held until there is enough quota for their pulls")
}

// ownImageCondition says whether Pace's own image comes from another registry than those that it paces. If not, Pace
// uses pulls that others wait for, and cannot start when there are none left.
func ownImageCondition(paced core.Image) metav1.Condition {
	if paced == "" {
		return newCondition(v1alpha1.ConditionOwnImageApart, "True", "Apart", "Pace's own image comes from another registry")
	}
	return newCondition(v1alpha1.ConditionOwnImageApart, "False", "PacesOwnImage",
		fmt.Sprintf("Pace's own image %s comes from this registry. Pace never holds its own pods, but while the registry throttles, Pace cannot start on a node that lacks the image. To rule that out, install Pace from another registry", paced))
}

// readingCondition says whether pods pull with the login, and whether readings are reliable. It describes the worst
// account.
func readingCondition(accounts []v1alpha1.AccountStatus, budget *v1alpha1.PullBudget, anonymous []workload.Owner) metav1.Condition {
	if len(anonymous) > 0 {
		return newCondition("Reading", "False", core.IdentityMismatch, anonymously+noSecret(budget, anonymous))
	}
	if budget.Spec.Limit != nil && budget.Spec.Limit.Source == v1alpha1.Fixed {
		return newCondition("Reading", "True", "Fixed", "the limit is declared")
	}
	worst, highest := newCondition("Reading", "Unknown", core.WaitingForReading, wording.Grade(quota.GradeNone)), 0
	for _, a := range accounts {
		if status, reason, text, severity := judgeReading(a, budget); severity >= highest {
			worst, highest = newCondition("Reading", status, reason, a.Account+text), severity
		}
	}
	return worst
}

// judgeReading says whether the probe results of one account are reliable. The highest severity is the worst.
func judgeReading(a v1alpha1.AccountStatus, budget *v1alpha1.PullBudget) (status metav1.ConditionStatus, reason core.Reason, text string, severity int) {
	switch grade := quota.Grade(a.Grade); {
	case a.Doubt != "" || grade == quota.GradeMismatch:
		return "False", core.IdentityMismatch, ": " + explainDoubt(a, budget), 4
	case a.ProbesChargedSince != nil:
		return "False", probesCharged, ": " + explainCharged(a, budget), 3
	case grade == quota.GradeOK:
		return "True", "OK", fmt.Sprintf(" allows %d per %s", a.Limit, a.Window.Duration), 1
	case grade == quota.GradeNever && pacedWithoutQuota(a, budget) != "":
		return "True", "NoLimit", " reports no rate limit; " + pacedWithoutQuota(a, budget), 1
	case grade == quota.GradeNever:
		return "True", "NoLimit", " reports no rate limit, so nothing is held", 1
	case grade == quota.GradeLost || grade == quota.GradeStale:
		return "False", core.ReadingLost, ": " + explainLost(a, budget), 3
	}
	return "Unknown", core.WaitingForReading, ": " + wording.Grade(quota.GradeNone), 2
}

// maxNamed is how many names a condition lists.
const maxNamed = 5

// anonymously begins all messages about pulls without their login.
const anonymously = "pulls are anonymous: "

func noSecret(budget *v1alpha1.PullBudget, owners []workload.Owner) string {
	var names []string
	for _, o := range owners {
		names = append(names, o.String())
	}
	secrets := "no pull secret"
	if m := budget.Spec.Match; m != nil && len(m.PullSecretNames) > 0 {
		secrets = "none of the pull secrets " + strings.Join(m.PullSecretNames, ", ")
	}
	return fmt.Sprintf("the pods of %s and their ServiceAccount have %s", prose.Few(names, maxNamed), secrets)
}

// explainDoubt says why readings may be of another account than the one that our pulls use, and what follows.
func explainDoubt(a v1alpha1.AccountStatus, budget *v1alpha1.PullBudget) string {
	why := wording.Grade(quota.GradeMismatch)
	switch {
	case quota.Doubt(a.Doubt) == quota.DoubtSource:
		why = fmt.Sprintf("the registry treats Pace as anonymous (%s), because it rejects or ignores the credentials of the Secret in %s", a.Source, v1alpha1.Namespace)
	case quota.Doubt(a.Doubt) == quota.DoubtUnseen && budget.Spec.Identity == v1alpha1.Credentials:
		why = anonymously + "they do not reduce this account's quota, so the pull secrets are not being used. If a mirror serves the pulls, list it in spec.mirrors"
	case quota.Doubt(a.Doubt) == quota.DoubtUnseen:
		why = "pulls do not reduce this account's quota. If the nodes use a different egress IP from the controller, set spec.egress. If a mirror serves the pulls, list it in spec.mirrors"
	}
	if a.Unlimited {
		why += "; " + meanwhile(a, budget)
	}
	return why
}

// pacedWithoutQuota says what paces an account that has no known rate limit. It is empty if nothing does.
func pacedWithoutQuota(a v1alpha1.AccountStatus, budget *v1alpha1.PullBudget) string {
	if limit := budget.Spec.Limit; limit != nil && limit.MaxInFlight > 0 {
		return "limit.maxInFlight allows " + prose.Plural(limit.MaxInFlight, "pull") + " at once"
	}
	if a.Learned != nil {
		return explainLearned(a.Learned)
	}
	if a.StartRate != nil {
		return "the registry " + wording.SpacesStarts
	}
	return ""
}

func explainLearned(l *v1alpha1.LearnedLimit) string {
	return "the registry " + wording.Learned(feedback.Strain(l.Strain), l.MaxInFlight > 0)
}

// meanwhile says what Pace does while it cannot read a limit.
func meanwhile(a v1alpha1.AccountStatus, budget *v1alpha1.PullBudget) string {
	switch {
	case a.Unlimited:
		return cmp.Or(pacedWithoutQuota(a, budget), "nothing is held for it")
	case a.Counts == v1alpha1.CountsRequests:
		return "Pace counts this cluster's requests against the last reported limit"
	case a.Opened:
		return "pods start one by one, at the rate of the last known limit"
	}
	return "Pace counts pulls against the last limit for one window, at least 10 minutes"
}

func explainLost(a v1alpha1.AccountStatus, budget *v1alpha1.PullBudget) string {
	why, then := wording.Grade(quota.Grade(a.Grade)), meanwhile(a, budget)
	if quota.Grade(a.Grade) == quota.GradeStale {
		why += "; check that the controller can reach it, and trusts its CA (install --ca-bundle)"
		if strings.Contains(a.Account, "@") {
			then += "; its egress group is probed by the pacer-probe pods, so check those in " + v1alpha1.Namespace
		}
	}
	return why + "; " + then
}

// probesCharged is the Reason if Pace does not read a limit because reading it costs pulls.
const probesCharged = "ProbesCharged"

func explainCharged(a v1alpha1.AccountStatus, budget *v1alpha1.PullBudget) string {
	counts := ""
	if a.Counts == v1alpha1.CountsRequests {
		counts = " and counts Requests"
	}
	return "this registry counts HEAD requests against the quota, so Pace stopped probing it. Declare its rate limit in spec.limit, with source Fixed" +
		counts + ". Until then " + meanwhile(a, budget)
}

// flowingCondition says whether pulls go on, or else why not, and when Pace tries again.
func flowingCondition(accounts []v1alpha1.AccountStatus) metav1.Condition {
	for _, a := range accounts {
		b := a.Breaker
		if b == nil || b.State == "ok" {
			continue
		}
		if a.LearnedOverridesBreaker() && b.Cause != string(core.Paused) {
			continue
		}
		reason, message := core.BreakerOpen, b.State+": "+cmp.Or(b.Cause, wording.Reason(core.BreakerOpen))
		switch {
		case b.Cause == string(core.Paused):
			reason, message = core.Paused, wording.Reason(core.Paused)
		case b.Until != nil:
			message += "; Pace tries again once a probe succeeds, and not before " + b.Until.UTC().Format(time.RFC3339)
		}
		return newCondition("Flowing", "False", reason, a.Account+": "+message)
	}
	for _, a := range accounts {
		if a.Learned != nil {
			return newCondition("Flowing", "True", core.RegistryBusy, a.Account+": "+explainLearned(a.Learned))
		}
		if a.StartRate != nil {
			return newCondition("Flowing", "True", core.RegistryBusy, a.Account+": the registry "+wording.SpacesStarts)
		}
	}
	return newCondition("Flowing", "True", "OK", "pods start as the quota allows")
}

func sufficientCondition(accounts []v1alpha1.AccountStatus) metav1.Condition {
	for _, a := range accounts {
		if f := a.Flow; f != nil && f.HopelessSince != nil {
			asked := "demand exceeded the rate limit before this controller started"
			if f.Over.Duration > 0 {
				asked = fmt.Sprintf("workloads need %s %ss per hour, and the rate limit allows %s (over the last %s)",
					f.AskedPerHour, wording.Unit(a.Counts == v1alpha1.CountsRequests), f.GivenPerHour, f.Over.Duration)
			}
			return newCondition("Sufficient", "False", core.Hopeless, a.Account+": "+asked+". Waiting cannot help, so nothing is held until demand falls")
		}
	}
	return newCondition("Sufficient", "True", "OK", "supply keeps up with demand")
}
