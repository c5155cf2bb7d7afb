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
	"github.com/pullpace/pace/pacer/wording"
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
	Remaining          *int64           `json:"remaining,omitempty"`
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

// BudgetTable shows one row for each account, and the problems below.
func BudgetTable(w io.Writer, b Budgets, st Style) error {
	p := page{style: st}
	if b.Controller.Alive(st.Now) {
		p.troubles(b.Items)
	}
	if b.Unpaced != "" {
		p.line("%s", painted{b.Unpaced, bad})
	}
	if len(b.Items) == 0 {
		p.line("No PullBudgets: nothing is paced. Controller: %s", b.Controller.verdict(st))
		p.nextCommand("kubectl label namespace NAME pullpace.dev/pace=enabled; then Pace finds the registries of its pods")
		return p.flush(w)
	}
	t := table{heads: []string{"NAME", "REGISTRY", "SEEN AS", ">LIMIT", ">LEFT", ">FREE", ">OTHERS/H", ">HELD", "MORE", ">PER PULL", ">READ", "STATE",
		"+ACCOUNT", "+IDENTITY", "+>RESERVED", "+>UNGATED", "+FREE BY CLASS"}}
	for _, item := range b.Items {
		t.row(item.Name, item.Registry, dash(item.SeenAs), item.limit(), item.left(), item.free(), dash(item.OthersPerHour), item.Held,
			item.nextUnits(st), item.perPull(), st.age(item.ReadAt), item.state(b.Controller, st),
			dash(item.Account), item.Identity, item.Reserved, item.UngatedDemand, item.byClass())
	}
	p.table(t)
	p.concurrencies(b.Items)
	if !b.Controller.Alive(st.Now) {
		p.line("%s", painted{"controller " + b.Controller.verdict(st).text + "; figures are as old as their reading", warn})
	}
	for _, item := range b.Items {
		for _, c := range item.Problems {
			p.line("%s: %s: %s", item.Name, painted{c.Reason, warn}, c.Message)
		}
	}
	return p.flush(w)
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

func (b Budget) nextUnits(st Style) string {
	return dash(when(!b.Forecast.IsZero(), st.expected(b.Forecast)))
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
		return "a mirror, with which one pull of each image is enough (docs/one-pull.md)"
	case SavedByLogin:
		return "a login, which leaves out what others behind your address pull"
	}
	return fmt.Sprintf("imagePullPolicy IfNotPresent and a fixed tag in %s -n %s, whose nodes have the image", s.Workload, s.Namespace)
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
	return fmt.Sprintf("; of the last %d that another node had %d came from there", pulls, max(0, pulls-int(math.Round(charged))))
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

func (b Budget) state(c Controller, st Style) painted {
	grade := quota.Grade(b.Grade)
	said := wording.Grade(grade)
	stops := !b.Breaker.Overridden
	return choose([]phrase{
		{b.PausedReason != "", "paused: " + b.PausedReason, warn},
		{stops && b.Breaker.State == "paused", "breaker paused until " + st.clock(b.Breaker.Until) + ": " + b.Breaker.Cause, bad},
		{stops && b.Breaker.State == "trying one", "breaker trying one: " + b.Breaker.Cause, warn},
		{!c.Installed, "no controller", warn},
		{grade == quota.GradeOK && !b.Flow.HopelessSince.IsZero(), "hopeless since " + st.clock(b.Flow.HopelessSince) + ": not held", bad},
		{grade == quota.GradeOK && b.Doubt != "", "pulls do not show on it", bad},
		{b.ReadingTooOld, said + ", not probed in this window", ""},
		{grade == quota.GradeOK, said, good},
		{grade == quota.GradeNever && b.MaxInFlight > 0, "paced by limit.maxInFlight", good},
		{b.Learned != nil && b.MaxInFlight == 0 && b.bound() > 0, "limit learned from pulls", warn},
		{b.Learned != nil && b.bound() == 0, "slow under load", warn},
		{grade == quota.GradeNever, "not held: " + said, ""},
		{grade == quota.GradeStale && !b.ProbesChargedSince.IsZero(), "not read: the registry charges for it", bad},
		{grade == quota.GradeMismatch, said, bad},
		{true, said, warn},
	})
}

// BudgetSpent explains each account: who used it, when, and whether supply keeps up with demand.
func BudgetSpent(w io.Writer, b Budgets, st Style) error {
	p := page{style: st}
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
	p.line("%s  %s  %s", b.Name, b.Registry, b.state(c, p.style))
	p.concurrencies([]Budget{b})
	if b.Window == nil {
		p.line("nothing is known of this window yet")
	} else {
		p.line("%d%s in this window: %s", b.Window.Used, when(b.Limit != nil, " of "+number(b.Limit)), b.Window.byNamespace())
	}
	if b.Day != nil {
		p.line("%d in the last 24h: %s", b.Day.Used, b.Day.byNamespace())
	}
	verdict := cmp.Or(when(!b.Flow.HopelessSince.IsZero(), "no queue drains: nothing is held"), "pacing can work")
	if b.Flow.OverSeconds == 0 {
		p.line("demand not watched for a whole window yet")
	} else {
		p.line("demand %s/h, supply %s/h over the last %s: %s",
			strings.TrimSuffix(b.Flow.AskedPerHour, ".00"), strings.TrimSuffix(b.Flow.GivenPerHour, ".00"), seconds(b.Flow.OverSeconds), verdict)
	}
	if t := b.workloadTable(); len(t.rows) > 0 {
		p.table(t)
	}
	for _, s := range b.WouldSave {
		p.field("would save", "%s%d in %s: %s", when(s.By == SavedByMirror, "up to "), s.Units, cmp.Or(when(b.Day != nil, "24h"), "this window"), s.advice())
	}
	total, used := Sum(b.Spent, func(s Spent) int64 { return s.Units }), ""
	if b.Limit != nil && b.Remaining != nil {
		used = fmt.Sprintf("; the registry %s %d of %s used (read %s ago)", cmp.Or(when(b.ReadingTooOld, "counted"), "counts"),
			max(*b.Limit-*b.Remaining, 0), b.limit(), p.style.age(b.ReadAt))
	}
	p.field("spent", "%d counted by Pace in this window%s", total, used)
	p.field("open", "%d reserved for releases that no reading covers yet, %d for pods that Pace did not hold", b.Reserved, b.UngatedDemand)
	p.field("others", "%s an hour, estimated", dash(b.OthersPerHour))
	p.field("free", "%s", b.byClass())
	p.optional("peers", when(b.Peers, "nodes serve each other images, so that the first pull of each is enough"+b.servedByPeers()))
	for _, c := range b.PerPull {
		if !c.Shared {
			p.field("per pull", "%s (%d seen) through %s, %s", c.Mean, c.Samples, dash(c.Host), Noun(c.Manifests, "manifest"))
		}
	}
	p.optional("share", b.Share)
	p.optional("mirrors", strings.Join(b.Mirrors, ", "))
	for _, s := range b.Spent {
		p.field("", "until %s  %d", p.style.clock(s.End), s.Units)
	}
}

func (u Usage) byNamespace() string {
	byNamespace := Each(u.Namespaces, func(n NamespaceUse) string { return fmt.Sprintf("%s %d", n.Namespace, n.Units) })
	if u.Unnamed > 0 {
		byNamespace = append(byNamespace, fmt.Sprintf("others of this cluster %d", u.Unnamed))
	}
	if u.NotThisCluster != nil {
		byNamespace = append(byNamespace, fmt.Sprintf("not this cluster %d", *u.NotThisCluster))
	}
	return cmp.Or(strings.Join(byNamespace, "   "), "nobody pulled") + when(u.UnderWay > 0, fmt.Sprintf("   (%d more under way)", u.UnderWay))
}

func (b Budget) workloadTable() table {
	t := table{heads: []string{"WORKLOAD", "NAMESPACE", ">WINDOW", ">24H"}}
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
		p := page{style: st}
		p.line("%s", painted{"UNKNOWN  Pace is not installed: nobody reads what these registries allow.", warn})
		p.table(rows([]string{"REGISTRY", ">IMAGES", ">PODS", ">NODES", "LIMIT", "LEFT"}, u.Registries, func(r UnreadRegistry) []any {
			return []any{r.Registry, r.Images, r.Pods, r.Nodes, "-", "-"}
		}))
		p.repeated("unknown", u.Unknown, warn)
		p.nextCommand("%s", program+" install --dry-run")
		return p.flush(w)
	}
}
