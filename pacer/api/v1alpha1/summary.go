package v1alpha1

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/core"
)

const (
	// SummaryLease is the Lease that every authenticated user may read. The controller renews it after complete turns.
	SummaryLease = "pullpace-summary"
	// AnnotationSummary holds a Summary on that Lease.
	AnnotationSummary = Group + "/summary"
)

// maxSummary is how many bytes the PullBudgets of a Summary have at most. The API server allows 256 KiB for all annotations.
const maxSummary = 128 << 10

// Summary is what every user of the cluster may know of the PullBudgets and PacePolicies: their figures, and no name from any
// namespace. It is built field by field, so that a new field of the API stays private until it is added here.
//
// +kubebuilder:object:generate=false
type Summary struct {
	Budgets []PullBudget `json:"budgets,omitempty"`
	// LeftOut is the number of accounts that did not fit.
	LeftOut  int          `json:"leftOut,omitempty"`
	Policies []PacePolicy `json:"policies,omitempty"`
}

// Summarize returns the summary of PullBudgets and of valid PacePolicies.
func Summarize(budgets []PullBudget, policies []PacePolicy) Summary {
	var s Summary
	s.addBudgets(slices.SortedFunc(slices.Values(budgets), func(a, b PullBudget) int { return cmp.Compare(a.Name, b.Name) }))
	oldestFirst := slices.SortedFunc(slices.Values(policies), func(a, b PacePolicy) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	for i := range oldestFirst {
		policy := publicPolicy(&oldestFirst[i])
		policy.CreationTimestamp = metav1.Unix(int64(i+1), 0) // pseudonyms would break a tie differently
		s.Policies = append(s.Policies, policy)
	}
	return s
}

// addBudgets adds the best account of each PullBudget, then the second best, and so on while they fit. A PullBudget with an account
// for each of 5,000 nodes thus displaces no other, and keeps the account that a CI job would wait for.
func (s *Summary) addBudgets(budgets []PullBudget) {
	room := maxSummary
	fits := func(v any) bool {
		room -= len(Mark(v)) + len(`,"accounts":[]`)
		return room >= 0
	}
	for i := range budgets {
		budgets[i].Status.Accounts = slices.SortedStableFunc(slices.Values(budgets[i].Status.Accounts), func(a, b AccountStatus) int {
			return cmp.Compare(availableToCI(&b), availableToCI(&a))
		})
		s.LeftOut += len(budgets[i].Status.Accounts)
	}
	for i := range budgets {
		public := publicBudget(&budgets[i])
		if accounts := budgets[i].Status.Accounts; len(accounts) > 0 {
			public.Status.Accounts = []AccountStatus{publicAccount(&budgets[i], &accounts[0])}
		}
		if !fits(public) {
			return
		}
		s.Budgets = append(s.Budgets, public)
		s.LeftOut -= len(public.Status.Accounts)
	}
	for rank := 1; s.LeftOut > 0; rank++ {
		for i := range budgets {
			if rank >= len(budgets[i].Status.Accounts) {
				continue
			}
			account := publicAccount(&budgets[i], &budgets[i].Status.Accounts[rank])
			if !fits(account) {
				return
			}
			s.Budgets[i].Status.Accounts = append(s.Budgets[i].Status.Accounts, account)
			s.LeftOut--
		}
	}
}

func availableToCI(a *AccountStatus) int64 {
	if i := slices.IndexFunc(a.Available, func(c ClassUnits) bool { return c.Class == core.ClassCI.String() }); i >= 0 {
		return a.Available[i].Units
	}
	return 0
}

// pseudonym stands for a name in a Summary. It is a valid name, label key and label value.
func pseudonym(name string) string {
	sum := sha256.Sum256([]byte(name))
	return fmt.Sprintf("hidden-%x", sum[:5])
}

// isForSomePods reports whether the PullBudget may belong to one tenant. Its name is then often that of a team or a pull secret.
func (b *PullBudget) isForSomePods() bool {
	m := b.Spec.Match
	return m != nil && (len(m.PullSecretNames) > 0 || len(m.ServiceAccounts) > 0 || m.NamespaceSelector != nil)
}

// publicBudget returns a PullBudget without its accounts.
func publicBudget(b *PullBudget) PullBudget {
	out := PullBudget{
		ObjectMeta: metav1.ObjectMeta{Name: b.Name, Generation: b.Generation},
		Spec: PullBudgetSpec{
			Registry: b.Spec.Registry, UpstreamOf: b.Spec.UpstreamOf, Mirrors: b.Spec.Mirrors, Peers: b.Spec.Peers,
			Identity: b.Spec.Identity, Limit: b.Spec.Limit, Reserve: b.Spec.Reserve, Share: b.Spec.Share,
		},
		Status: PullBudgetStatus{ObservedGeneration: b.Status.ObservedGeneration},
	}
	if b.isForSomePods() {
		out.Name = pseudonym(b.Name)
	}
	if b.AnonymousOnly() {
		out.Labels = map[string]string{LabelManagedBy: ManagedByPace}
	}
	if _, paused := b.Annotations[AnnotationPaused]; paused {
		out.Annotations = map[string]string{AnnotationPaused: Mark(Order{By: "an administrator", Reason: "the PullBudget has the reason"})}
	}
	return out
}

func publicAccount(b *PullBudget, a *AccountStatus) AccountStatus {
	out := AccountStatus{
		Account: publicAccountName(b, a.Account), Grade: a.Grade, Doubt: a.Doubt, Limit: a.Limit, Window: a.Window, Counts: a.Counts,
		Remaining: a.Remaining, SentAt: a.SentAt, RemainingSince: a.RemainingSince, Reserved: a.Reserved, UngatedDemand: a.UngatedDemand, Open: a.Open,
		ForeignPerHour: a.ForeignPerHour, ForeignMargin: a.ForeignMargin, ForeignTaken: a.ForeignTaken,
		InFlight: a.InFlight, Available: a.Available, Held: a.Held, Demand: a.Demand, ChargePerPull: a.ChargePerPull, Spent: a.Spent,
		Breaker: a.Breaker, Forecast: a.Forecast, Unlimited: a.Unlimited, Opened: a.Opened, ProbesChargedSince: a.ProbesChargedSince,
		Peers: a.Peers, Flow: a.Flow, Learned: a.Learned.DeepCopy(), StartRate: a.StartRate.DeepCopy(),
	}
	if cmp.Or(b.Spec.Identity, Anonymous) == Anonymous && !b.isForSomePods() { // otherwise the source may be a user, or a tenant's address
		out.Source = a.Source
		out.Sources = a.Sources
	}
	if out.Learned != nil {
		out.Learned.OnlyFor = ""
	}
	if out.StartRate != nil {
		out.StartRate.OnlyFor = ""
	}
	if len(a.UsedBy) > 0 {
		out.UsedBy = []UseStatus{sumOfUses(a.UsedBy)}
	}
	if a.Day != nil {
		out.Day = &DayStatus{End: a.Day.End, Others: a.Day.Others, UsedBy: []DayUse{sumOfDays(a.Day.UsedBy)}}
	}
	return out
}

// publicAccountName hides the parts of host/identity@egress that may be named after a Secret or after a hidden PullBudget.
func publicAccountName(b *PullBudget, account string) string {
	host, rest, _ := strings.Cut(account, "/")
	identity, egress, hasEgress := strings.Cut(rest, "@")
	if b.Spec.Identity == Credentials {
		identity = pseudonym(identity)
	}
	if !hasEgress {
		return host + "/" + identity
	}
	if b.isForSomePods() {
		egress = pseudonym(egress)
	}
	return host + "/" + identity + "@" + egress
}

func sumOfUses(uses []UseStatus) (sum UseStatus) {
	for _, use := range uses {
		sum.Units += use.Units
		if sum.Last.Before(&use.Last) {
			sum.Last = use.Last
		}
	}
	return sum
}

func sumOfDays(uses []DayUse) (sum DayUse) {
	for _, use := range uses {
		for hour, units := range use.Hours {
			if hour == len(sum.Hours) {
				sum.Hours = append(sum.Hours, 0)
			}
			sum.Hours[hour] += units
		}
	}
	return sum
}

// publicPolicy returns what tells a tenant whether the policy applies to a workload, and how Pace treats its rollouts.
func publicPolicy(p *PacePolicy) PacePolicy {
	spec := p.Spec.DeepCopy()
	out := PacePolicy{
		ObjectMeta: metav1.ObjectMeta{Name: p.Name},
		Spec: PacePolicySpec{
			Mode: spec.Mode, NamespaceSelector: spec.NamespaceSelector, PodSelector: spec.PodSelector, MaxHold: spec.MaxHold,
			MaxGatedPerNamespace: spec.MaxGatedPerNamespace, DeleteFirst: spec.DeleteFirst, Waves: spec.Waves, PauseOn: spec.PauseOn,
		},
		Status: PacePolicyStatus{GateAskedAt: p.Status.GateAskedAt},
	}
	if first := spec.PullFirst; first != nil {
		out.Spec.PullFirst = &PullFirst{Rollouts: first.Rollouts, Drains: first.Drains, MaxDrainHold: first.MaxDrainHold, Only: first.Only}
		if len(spec.OperatorAccounts()) > 0 { // a tenant only needs to know that there are some
			out.Spec.PullFirst.Operators = &Operators{ServiceAccounts: []ServiceAccountReference{{Namespace: "hidden", Name: "hidden"}}}
		}
	}
	if c := meta.FindStatusCondition(p.Status.Conditions, ConditionGateActive); c != nil {
		out.Status.Conditions = []metav1.Condition{{Type: c.Type, Status: c.Status, Reason: c.Reason}}
	}
	if spec.NamespaceSelector != nil || spec.PodSelector != nil {
		out.Name = pseudonym(p.Name)
	}
	renameLabels(out.Spec.NamespaceSelector, pseudonym)
	renameLabels(out.Spec.PodSelector, pseudonym)
	return out
}

// renameLabels replaces every key and value of a selector, which may be nil.
func renameLabels(s *metav1.LabelSelector, rename func(string) string) {
	if s == nil {
		return
	}
	renamed := map[string]string{}
	for key, value := range s.MatchLabels {
		renamed[rename(key)] = rename(value)
	}
	s.MatchLabels = renamed
	for i := range s.MatchExpressions {
		e := &s.MatchExpressions[i]
		e.Key = rename(e.Key)
		e.Values = convertAll(e.Values, rename)
	}
}

// Reveal replaces the pseudonyms of names that the reader knows already. Given the keys and values of an object's labels, a selector
// then matches that object if the original does.
func (s *Summary) Reveal(names ...string) {
	known := map[string]string{}
	for _, name := range names {
		known[pseudonym(name)] = name
	}
	reveal := func(text string) string {
		if name, found := known[text]; found {
			return name
		}
		return text
	}
	for i := range s.Budgets {
		s.Budgets[i].Name = reveal(s.Budgets[i].Name)
	}
	for i := range s.Policies {
		renameLabels(s.Policies[i].Spec.NamespaceSelector, reveal)
		renameLabels(s.Policies[i].Spec.PodSelector, reveal)
	}
}

func (s Summary) String() string { return Mark(s) }

// ParseSummary reads the value of AnnotationSummary. It ignores unknown fields, as the controller may be newer than this program.
func ParseSummary(value string) (Summary, error) {
	var s Summary
	if err := json.Unmarshal([]byte(value), &s); err != nil {
		return Summary{}, fmt.Errorf("reading the summary: %w", err)
	}
	return s, nil
}
