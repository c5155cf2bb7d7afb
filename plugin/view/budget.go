package view

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/lists"
)

// Budgets is the answer of `budget`.
type Budgets struct {
	Controller Controller `json:"controller"`
	Unpaced    string     `json:"unpaced,omitempty"` // as in Status
	Items      []Budget   `json:"items"`
}

// Budget is one account of a PullBudget. Pointers are nil if a figure is not known.
type Budget struct {
	Name               string           `json:"name"`
	Registry           string           `json:"registry"`
	Account            string           `json:"account,omitempty"` // host/identity, or host/identity@egress; empty before it is known
	Identity           string           `json:"identity"`          // the declared kind of login
	SeenAs             string           `json:"seenAs,omitempty"`  // the login or address that the registry counts for
	Limit              *int64           `json:"limit,omitempty"`
	WindowSeconds      int64            `json:"windowSeconds,omitempty"`
	CountsRequests     bool             `json:"countsRequests,omitempty"` // the limit and all amounts of quota are HTTP requests, and not pulls
	Remaining          *int64           `json:"remaining,omitempty"`
	Declared           bool             `json:"declared,omitempty"`  // the PullBudget states the limit, so Remaining is Pace's own count
	Available          map[string]int64 `json:"available,omitempty"` // what each class may use now, by the name of the class
	Reserved           int64            `json:"reserved"`
	UngatedDemand      int64            `json:"ungatedDemand"`
	OthersPerHour      string           `json:"othersPerHour,omitempty"`
	Held               int32            `json:"held"`   // how many pods wait for the account
	Demand             int64            `json:"demand"` // what they cost at most
	Forecast           Window           `json:"forecast,omitzero"`
	PerPull            []Charge         `json:"perPull,omitempty"`
	ReadAt             time.Time        `json:"readAt,omitzero"`
	ReadingTooOld      bool             `json:"readingTooOld,omitempty"` // ReadAt is more than a window ago, so Remaining and Available say nothing about now
	Grade              string           `json:"grade,omitempty"`
	Unlimited          bool             `json:"unlimited,omitempty"`         // nothing waits for quota
	Doubt              string           `json:"doubt,omitempty"`             // why the readings may be of another account than the one that pays
	ProbesChargedSince time.Time        `json:"probesChargedSince,omitzero"` // when Pace found that the registry charges for readings
	Flow               Flow             `json:"flow,omitzero"`               // demand and supply
	Share              string           `json:"share,omitempty"`             // this cluster's part of the account, if others use it too
	Mirrors            []string         `json:"mirrors,omitempty"`           // the hosts that nodes ask first
	Peers              bool             `json:"peers,omitempty"`             // nodes serve images to each other
	Breaker            Breaker          `json:"breaker,omitzero"`
	PausedReason       string           `json:"pausedReason,omitempty"`
	Spent              []Spent          `json:"spent,omitempty"`
	Window             *Usage           `json:"window,omitempty"`
	Day                *Usage           `json:"day,omitempty"`       // the last 24 hours
	WouldSave          []Saving         `json:"wouldSave,omitempty"` // counted over the day, or over the window if no day is known
	Problems           []Condition      `json:"problems,omitempty"`

	Concurrency
}

// Flow is the demand for an account and its supply, in units an hour.
type Flow struct {
	AskedPerHour  string    `json:"askedPerHour,omitempty"`
	GivenPerHour  string    `json:"givenPerHour,omitempty"`
	OverSeconds   int64     `json:"overSeconds,omitempty"`
	HopelessSince time.Time `json:"hopelessSince,omitzero"`
}

// Charge is what pulls through a host really cost, as Pace measured it.
type Charge struct {
	Host      string `json:"host,omitempty"`
	Manifests int32  `json:"manifests"`
	Mean      string `json:"mean"`
	Samples   int32  `json:"samples"`
	Most      int64  `json:"most"`             // the price of the dearest batch
	Certain   bool   `json:"certain"`          // there are enough samples to rely on
	Shared    bool   `json:"shared,omitempty"` // these are pulls that another node should have served
}

// Breaker says whether failing pulls have paused an account.
type Breaker struct {
	State string    `json:"state,omitempty"`
	Cause string    `json:"cause,omitempty"`
	Until time.Time `json:"until,omitzero"`
	// Class is the kind of failure that opened the breaker, as in docs/reference/failures.md.
	Class string `json:"class,omitempty"`
	// Overridden says that the breaker stops no pod, because the learned limit paces them.
	Overridden bool `json:"overridden,omitempty"`
}

// Usage says who used an account in a stretch of time.
type Usage struct {
	Used           int64          `json:"used"`                     // by this cluster and others together, with pulls that no reading covers yet
	Namespaces     []NamespaceUse `json:"namespaces"`               // the largest first, and the same for their workloads
	Unnamed        int64          `json:"unnamed"`                  // used by workloads of this cluster that the status has no room to list
	NotThisCluster *int64         `json:"notThisCluster,omitempty"` // used by others, as of the last reading; nil if there is none
	UnderWay       int64          `json:"underWay"`                 // what pulls that have not ended may still cost
}

// NamespaceUse is what the pulls of a namespace cost.
type NamespaceUse struct {
	Namespace string        `json:"namespace"`
	Units     int64         `json:"units"`
	Workloads []WorkloadUse `json:"workloads"`
}

// WorkloadUse is what the pulls of a workload cost.
type WorkloadUse struct {
	Workload string `json:"workload"`
	Units    int64  `json:"units"`
	Again    int64  `json:"again,omitempty"` // the part for images that the node already had
}

// Saving is a change that would have saved pulls.
type Saving struct {
	By        string `json:"by"`
	Units     int64  `json:"units"`               // what it would have saved; for a mirror, at most
	Namespace string `json:"namespace,omitempty"` // namespace of the workload to change
	Workload  string `json:"workload,omitempty"`
}

// The changes that can save pulls.
const (
	SavedByMirror = "Mirror"       // one pull of each image is enough
	SavedByLogin  = "Login"        // pulls of others behind the same address no longer count
	SavedByPolicy = "IfNotPresent" // the imagePullPolicy, with a fixed tag or a digest
)

// Spent is what Pace counted in the stretch of time that ends at End.
type Spent struct {
	End   time.Time `json:"end"`
	Units int64     `json:"units"`
}

// Condition is a condition that needs attention.
type Condition struct {
	Type    string `json:"type"`
	Reason  string `json:"reason"`
	Message string `json:"message"`
}

// Unread lists the registries in use where Pace is not installed, so nobody reads their limits.
type Unread struct {
	Registries []UnreadRegistry `json:"registries"`
	Unknown    []string         `json:"unknown,omitempty"`
}

// UnreadRegistry counts what pulls from a registry.
type UnreadRegistry struct {
	Registry string `json:"registry"`
	Images   int    `json:"images"`
	Pods     int    `json:"pods"`
	Nodes    int    `json:"nodes"`
}

// BudgetTable shows one row for each account, and below the table what needs attention.
func BudgetTable(w io.Writer, b Budgets, st Style) error {
	p := fitted(st)
	if b.Controller.Alive(st.Now) {
		p.troubles(b.Items)
	}
	if b.Unpaced != "" {
		p.line("%s", painted{b.Unpaced, bad})
	}
	if len(b.Items) == 0 {
		p.line("There are no PullBudgets, so nothing is paced. Pace creates a PullBudget for each registry that an opted-in namespace pulls from.")
		p.field("controller", "%s", b.Controller.verdict(st))
		p.nextCommand("%s", optIn)
		return p.flush(w)
	}
	t := table{heads: []string{"NAME", "?REGISTRY", "?SEEN AS", ">LIMIT", ">REMAINING", ">AVAILABLE", ">HELD", "?>PROBED", "STATE",
		"+>OTHERS/H", "+>PER PULL", "+ACCOUNT", "+IDENTITY", "+>RESERVED", "+>UNGATED", "+AVAILABLE BY CLASS"}}
	for _, item := range b.Items {
		t.row(item.Name, item.Registry, dash(item.SeenAs), item.limit(), item.left(), item.free(), item.Held, st.age(item.ReadAt), item.state(b.Controller, st).label,
			dash(item.OthersPerHour), item.perPull(), dash(item.Account), item.Identity, item.Reserved, item.UngatedDemand, item.byClass())
	}
	p.table(t)
	p.accountNotes(b.Items, b.Controller)
	for _, item := range b.Items {
		for _, c := range item.Problems {
			p.field("problem", "%s: %s: %s", item.Name, painted{c.Reason, warn}, c.Message)
		}
	}
	p.concurrencies(b.Items)
	if !b.Controller.Alive(st.Now) {
		p.field("controller", "%s", painted{b.Controller.verdict(st).text + ". The figures are from the last probe and may be out of date.", warn})
	}
	return p.flush(w)
}

// accountNotes explains below a table of accounts what their states mean, and when more quota is expected.
func (p *page) accountNotes(accounts []Budget, c Controller) {
	rowsOf := map[string]int{}
	for _, b := range accounts {
		rowsOf[b.Name]++
	}
	var notes []string
	for _, b := range accounts {
		forecast := when(!b.Forecast.IsZero(), "Enough quota for all held pods is expected "+p.style.expected(b.Forecast)+".")
		if note := joined(" ", b.state(c, p.style).detail, forecast); note != "" {
			notes = append(notes, cmp.Or(when(rowsOf[b.Name] > 1, b.Account), b.Name)+": "+note)
		}
	}
	if len(notes) > 0 {
		p.blank()
	}
	for _, note := range notes {
		p.line("%s", note)
	}
}

// limit returns "100/1h", "4 at once", "none" if the registry reports no limit, or "-" if nothing was read.
func (b Budget) limit() string {
	switch {
	case b.Limit == nil && b.bound() > 0:
		return fmt.Sprintf("%d at once", b.bound())
	case b.Limit == nil && b.Grade == "Never":
		return "none"
	case b.Limit == nil || b.WindowSeconds == 0:
		return number(b.Limit)
	case b.CountsRequests:
		return fmt.Sprintf("%d requests/%s", *b.Limit, seconds(b.WindowSeconds))
	}
	return fmt.Sprintf("%d/%s", *b.Limit, seconds(b.WindowSeconds))
}

// left returns what the last reading left, less the pulls that it does not cover.
func (b Budget) left() string {
	if b.Remaining == nil || b.ReadingTooOld {
		return "-"
	}
	return fmt.Sprint(max(0, *b.Remaining-b.Reserved-b.UngatedDemand))
}

func (b Budget) free() string {
	free, ok := b.Available["rollout"]
	return dash(when(ok && !b.ReadingTooOld, fmt.Sprint(free)))
}

// perPull returns the measured price with the most samples.
func (b Budget) perPull() string {
	var best Charge
	for _, c := range b.PerPull {
		if c.Samples > best.Samples && !c.Shared {
			best = c
		}
	}
	return dash(when(best.Samples > 0, fmt.Sprintf("%s (%d)", best.Mean, best.Samples)))
}

func (s Saving) advice() string {
	switch s.By {
	case SavedByMirror:
		return "a mirror or pull-through cache, which pulls each image once"
	case SavedByLogin:
		return "a pull secret, so that other clients on your egress IP do not use your quota"
	}
	return fmt.Sprintf("imagePullPolicy IfNotPresent and a fixed tag in %s -n %s", s.Workload, s.Namespace)
}

// servedByPeers says how many pulls other nodes served. Example: of 20 pulls that another node could have served,
// the registry charged 3, so 17 came from other nodes.
func (b Budget) servedByPeers() string {
	pulls, charged := 0, 0.0
	for _, c := range b.PerPull {
		if mean, err := strconv.ParseFloat(c.Mean, 64); err == nil && c.Shared {
			pulls += int(c.Samples)
			charged += mean * float64(c.Samples)
		}
	}
	if pulls == 0 {
		return ""
	}
	return fmt.Sprintf("; of the last %d pulls of images that another node had, peers served %d", pulls, max(0, pulls-int(math.Round(charged))))
}

func (b Budget) byClass() string {
	var parts []string
	for _, class := range core.Classes() {
		if units, ok := b.Available[class.String()]; ok && !b.ReadingTooOld {
			parts = append(parts, fmt.Sprintf("%s=%d", class, units))
		}
	}
	return dash(strings.Join(parts, " "))
}

// accountState is the state of an account: a label for a table cell, and the sentences that explain it, if any.
type accountState struct {
	label  painted
	detail string
}

func (b Budget) state(c Controller, st Style) accountState {
	state := func(label string, colour paint, detail string) accountState {
		return accountState{label: painted{label, colour}, detail: detail}
	}
	grade := quota.Grade(b.Grade)
	stops := !b.Breaker.Overridden
	switch {
	case b.PausedReason != "":
		return state("paused", warn, "The account was paused manually: "+b.PausedReason+".")
	case stops && b.Breaker.State == "paused":
		return state("breaker open", bad, "The circuit breaker is "+b.Breaker.openUntil(st)+".")
	case stops && b.Breaker.State == "trying one":
		return state("half-open", warn, "The circuit breaker is half-open, and Pace is retrying with one pod: "+b.Breaker.Cause+".")
	case !c.Installed:
		return state("no controller", warn, "")
	case grade == quota.GradeOK && !b.Flow.HopelessSince.IsZero():
		return state("oversubscribed", bad, "Demand has exceeded the rate limit since "+st.clock(b.Flow.HopelessSince)+". Waiting cannot help, so Pace does not delay pods.")
	case grade == quota.GradeOK && b.Doubt != "":
		return state("mismatch", bad, "Pulls do not reduce this account's quota, so the registry probably counts them against another account.")
	case b.ReadingTooOld:
		return state("not probed", "", "The last probe is older than the rate limit's window, so the remaining quota is unknown."+
			when(grade != quota.GradeOK, " Its result was: "+wording.Grade(grade)+"."))
	case grade == quota.GradeOK:
		return state("ok", good, "")
	case grade == quota.GradeNever && b.MaxInFlight > 0:
		return state("fixed limit", good, "")
	case b.Learned != nil && b.MaxInFlight == 0 && b.bound() > 0, grade == quota.GradeNever && b.StartRate != nil:
		return state("learned limit", warn, "")
	case b.Learned != nil && b.bound() == 0:
		return state("slow", warn, "The registry is slow under load.")
	case grade == quota.GradeNever:
		return state("no limit", "", "The registry reports no rate limit, so no pods are held.")
	case grade == quota.GradeStale && !b.ProbesChargedSince.IsZero():
		return state("not probed", bad, "Pace stopped probing, because the registry counts probes against the quota.")
	case grade == quota.GradeMismatch:
		return state("mismatch", bad, wording.Grade(grade)+".")
	case grade == quota.GradeStale:
		return state("no response", warn, "The registry does not respond to probes.")
	case grade == quota.GradeLost:
		return state("limit lost", warn, "The registry no longer reports its rate limit.")
	case grade == quota.GradeNone:
		return state("probing", warn, "Pace is waiting for its first probe result.")
	}
	return state(b.Grade, warn, "")
}

// openUntil returns "open until 14:11:00: CAUSE". After its back-off, a circuit breaker still waits for the registry's answer.
func (b Breaker) openUntil(st Style) string {
	until := "a probe succeeds"
	if b.Until.After(st.Now) {
		until = st.clock(b.Until)
	}
	return "open until " + until + ": " + b.Cause
}

// BudgetSpent explains each account: who used it, when, and whether supply keeps up with demand.
func BudgetSpent(w io.Writer, b Budgets, st Style) error {
	p := fitted(st)
	for i, item := range b.Items {
		if i > 0 {
			p.blank()
		}
		p.spent(item, b.Controller)
	}
	return p.flush(w)
}

// spent explains one account.
func (p *page) spent(b Budget, c Controller) {
	state := b.state(c, p.style)
	p.line("%s  %s  %s", b.Name, b.Registry, state.label)
	p.optional("state", state.detail)
	p.concurrencies([]Budget{b})
	if b.Window == nil {
		p.field("used", "no usage has been recorded in this rate limit window yet")
	} else {
		p.field("used", "%d%s in this window: %s", b.Window.Used, when(b.Limit != nil, " of "+number(b.Limit)), b.Window.byNamespace())
	}
	if b.Day != nil {
		p.field("", "%d in the last 24h: %s", b.Day.Used, b.Day.byNamespace())
	}
	p.field("demand", "%s", b.Flow.summary(b.unit()))
	if t := b.workloadTable(); len(t.rows) > 0 {
		p.section(t)
		p.blank()
	}
	for _, s := range b.WouldSave {
		p.field("would save", "%s%s in %s: %s", when(s.By == SavedByMirror, "up to "), prose.Plural(s.Units, b.unit()), cmp.Or(when(b.Day != nil, "24h"), "this window"), s.advice())
	}
	p.counted(b)
	p.field("reserved", "%d for released pods and %d for pods that were never held, until the registry has counted their pulls", b.Reserved, b.UngatedDemand)
	p.optional("others", when(b.OthersPerHour != "", "clients outside this cluster use about "+b.OthersPerHour+" "+b.unit()+"s per hour"))
	p.field("available", "%s", b.byClass())
	p.optional("peers", when(b.Peers, "nodes share images peer-to-peer, so each image is pulled only once"+b.servedByPeers()))
	for _, c := range b.PerPull {
		if !c.Shared {
			p.field("per pull", "a pull through %s uses %s units of quota on average (measured on %s of images with %s)", dash(c.Host), c.Mean, prose.Plural(c.Samples, "pull"), prose.Plural(c.Manifests, "manifest"))
		}
	}
	p.optional("share", b.Share)
	p.optional("mirrors", strings.Join(b.Mirrors, ", "))
}

// counted compares Pace's own count of the window with the registry's.
func (p *page) counted(b Budget) {
	reported := ""
	if b.Limit != nil && b.Remaining != nil && !b.Declared {
		reported = fmt.Sprintf("; the registry %s %d, with a limit of %s%s", cmp.Or(when(b.ReadingTooOld, "counted"), "counts"),
			max(*b.Limit-*b.Remaining, 0), b.limit(), when(!b.ReadAt.IsZero(), " (probed "+p.style.age(b.ReadAt)+" ago)"))
	}
	p.field("counted", "Pace counted %s of quota used in this window%s", prose.Plural(lists.Sum(b.Spent, func(s Spent) int64 { return s.Units }), "unit"), reported)
	for _, s := range b.Spent {
		p.field("", "%d of them in the interval that ends at %s", s.Units, p.style.clock(s.End))
	}
}

func (b Budget) unit() string { return wording.Unit(b.CountsRequests) }

func (f Flow) summary(unit string) string {
	if f.OverSeconds == 0 {
		return "not measured for a whole rate limit window yet"
	}
	return fmt.Sprintf("pods needed %s %ss/h and the rate limit allowed %s/h over the last %s, so pacing %s help", strings.TrimSuffix(f.AskedPerHour, ".00"), unit,
		strings.TrimSuffix(f.GivenPerHour, ".00"), seconds(f.OverSeconds), cmp.Or(when(f.HopelessSince.IsZero(), "can"), "cannot"))
}

func (u Usage) byNamespace() string {
	byNamespace := lists.Map(u.Namespaces, func(n NamespaceUse) string { return fmt.Sprintf("%d by %s", n.Units, n.Namespace) })
	if u.Unnamed > 0 {
		byNamespace = append(byNamespace, fmt.Sprintf("%d by unlisted workloads", u.Unnamed))
	}
	if u.NotThisCluster != nil {
		byNamespace = append(byNamespace, fmt.Sprintf("%d by clients outside this cluster", *u.NotThisCluster))
	}
	return cmp.Or(strings.Join(byNamespace, ", "), "no pulls") + when(u.UnderWay > 0, fmt.Sprintf(" (%d more in progress)", u.UnderWay))
}

func (b Budget) workloadTable() table {
	t := table{heads: []string{"WORKLOAD", "?NAMESPACE", ">WINDOW", ">24H"}}
	type user struct{ namespace, workload string }
	rows := map[user]int{}
	for column, u := range []*Usage{b.Window, b.Day} {
		if u == nil {
			continue
		}
		for _, n := range u.Namespaces {
			for _, w := range n.Workloads {
				key := user{n.Namespace, w.Workload}
				if _, known := rows[key]; !known {
					rows[key] = len(t.rows)
					t.row(w.Workload, n.Namespace, "-", "-")
				}
				t.rows[rows[key]][2+column] = w.Units
			}
		}
	}
	return t
}

// UnreadTable lists the registries in use, and says what only an installed Pace can find out.
func UnreadTable(program string) func(io.Writer, Unread, Style) error {
	return func(w io.Writer, u Unread, st Style) error {
		p := fitted(st)
		p.line("%s", painted{"UNKNOWN  Pace is not installed, so the rate limits of these registries have not been probed.", warn})
		p.table(rows([]string{"REGISTRY", ">IMAGES", ">PODS", ">NODES", "LIMIT", "REMAINING"}, u.Registries, func(r UnreadRegistry) []any {
			return []any{r.Registry, r.Images, r.Pods, r.Nodes, "-", "-"}
		}))
		p.repeated("unknown", u.Unknown, warn)
		p.nextCommand("%s", program+" install --dry-run")
		return p.flush(w)
	}
}
