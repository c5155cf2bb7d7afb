package view

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/lists"
)

// Cost is the answer of `cost`: the price of starting a workload's pods.
type Cost struct {
	Namespace string    `json:"namespace"`
	Workload  string    `json:"workload"`
	Replicas  int32     `json:"replicas"` // how many pods it has
	Pods      int32     `json:"pods"`     // how many will start anew
	Source    string    `json:"source"`   // who priced: "controller" or "client"
	Verdict   string    `json:"verdict"`  // "allow", "hold" or "unknown"
	Reason    string    `json:"reason,omitempty"`
	NotHeld   string    `json:"notHeld,omitempty"` // why Pace never holds these pods, however little is free
	Class     string    `json:"class,omitempty"`
	Nodes     int32     `json:"nodes,omitempty"` // how many nodes the pods may use
	Images    []Image   `json:"images"`
	Accounts  []Account `json:"accounts"`
	Pulls     *Units    `json:"pulls,omitempty"`     // how many pulls start the pods if they join nodes with their images; nil: the scheduler alone chooses
	Alone     *Units    `json:"alone,omitempty"`     // how many pulls it would take if the scheduler alone chose
	Placement string    `json:"placement,omitempty"` // Pulls and Alone in words
	Packing   string    `json:"packing,omitempty"`   // how many pods will share a node, and until when
	Needs     *Units    `json:"needs,omitempty"`     // the price on all accounts, if Accounts has only some
	Finish    Window    `json:"finish,omitzero"`     // when the last pod starts; zero if none waits
	HoldUntil time.Time `json:"holdUntil,omitzero"`  // when the longest wait of a pod that is created now would end
	Gated     int32     `json:"gated,omitempty"`     // how many pods of the namespace wait now
	MaxGated  int32     `json:"maxGated,omitempty"`  // how many may wait at once
	Missing   []string  `json:"missing,omitempty"`   // sentences about images that neither a registry nor a node has
	Unknown   []string  `json:"unknown,omitempty"`   // what could not be found out, each with the reason
	Breaks    []Clock   `json:"breaks,omitempty"`    // timeouts that a long wait could exceed
	Surge     int32     `json:"surge,omitempty"`     // how many more pods than before exist while the new ones wait
	Quotas    []Quota   `json:"quotas,omitempty"`    // what the surge pods use of the namespace's ResourceQuotas

	// PullFirst is WhenAtRisk or Always if Pace keeps the old pods running until their replacements can pull.
	PullFirst string `json:"pullFirst,omitempty"`
}

// keepsOldPods says what Pace does for a workload that deletes its pods first, or nothing.
func (c Cost) keepsOldPods() string {
	return map[string]string{
		"WhenAtRisk": "If a pull would wait or fail, Pace keeps the old pods running until the new images are pulled.",
		"Always":     "Pace keeps the old pods running until the new images are pulled. With quota to spare, nodes pull ahead of the rollout.",
	}[c.PullFirst]
}

// Image is the price of one image, for a workload or for new nodes.
type Image struct {
	Image     string   `json:"image"`
	Workloads []string `json:"workloads,omitempty"` // on new nodes: the workloads that run the image
	Account   string   `json:"account,omitempty"`
	ColdNodes Units    `json:"coldNodes"` // how many nodes may have to pull it; a range if it is not known which nodes have it
	Units     Units    `json:"units"`
	Why       string   `json:"why,omitempty"`
}

// Account is what the workload needs of one account.
type Account struct {
	Name          string    `json:"name"`
	Needs         Units     `json:"needs"`
	Free          *int64    `json:"free,omitempty"` // what the class of the pods may use now; nil: not known
	ReadAt        time.Time `json:"readAt,omitzero"`
	ReadingTooOld bool      `json:"readingTooOld,omitempty"` // ReadAt is more than a window ago, so Free says nothing about now
	Limit         int64     `json:"limit,omitempty"`
	WindowSeconds int64     `json:"windowSeconds,omitempty"`
	SeenAs        string    `json:"seenAs,omitempty"`    // the login or address that the registry counts for
	More          Window    `json:"more,omitzero"`       // when the registry allows more pulls
	Unlimited     bool      `json:"unlimited,omitempty"` // nothing waits for quota
	Breaker       Breaker   `json:"breaker,omitzero"`    // set if failing pulls have paused the account
	Paused        string    `json:"paused,omitempty"`    // why a person has paused the account; empty if nobody has

	Concurrency
}

// Clock is a timeout that a long wait could exceed.
type Clock struct {
	Name   string `json:"name"`
	Limit  string `json:"limit"`
	Breaks string `json:"breaks"` // yes, no, unknown
	Why    string `json:"why,omitempty"`
}

// outcome says whether the timeout expires before the last pod starts.
func (c Clock) outcome() painted {
	switch {
	case c.Limit == "none":
		return painted{"has no timeout", good}
	case c.Breaks == "yes":
		return painted{"would expire", warn}
	case c.Breaks == "no":
		return painted{"would not expire", good}
	}
	return painted{"may expire", warn}
}

// Quota is what the surge pods of a rollout use of a ResourceQuota while they wait.
type Quota struct {
	Name     string `json:"name"`
	Resource string `json:"resource"`
	Adds     string `json:"adds"`
	Used     string `json:"used"`
	Hard     string `json:"hard"`
	Fits     bool   `json:"fits"`
}

// Total returns the price on all accounts together.
func (c Cost) Total() Units {
	if c.Needs != nil {
		return *c.Needs
	}
	var sum Units
	for _, a := range c.Accounts {
		sum.Min += a.Needs.Min
		sum.Max += a.Needs.Max
	}
	return sum
}

// Least returns what the scarcest account has free; nil if no account is known.
func (c Cost) Least() *int64 {
	var least *int64
	for _, a := range c.Accounts {
		if a.Free != nil && !a.ReadingTooOld && (least == nil || *a.Free < *least) {
			least = a.Free
		}
	}
	return least
}

// CostPage shows whether the pods wait, and the price of each image.
func CostPage(w io.Writer, c Cost, st Style) error {
	p := fitted(st)
	word := verdict(c.Verdict)
	if len(c.Missing) > 0 {
		word = painted{"MISSING", bad}
	}
	p.line("%s  %s", word, painted{c.summary(st), bold})
	p.line("%s  %s  %s, %d to start%s; estimated by the %s", c.Workload, c.Namespace, prose.Plural(c.Replicas, "replica"), c.Pods,
		when(c.Nodes > 0, " on "+prose.Plural(c.Nodes, "node")), estimator(c.Source))
	if c.Placement != "" {
		p.line("%s", painted{c.Placement, good})
	}
	if c.Packing != "" {
		p.line("%s", c.Packing)
	}
	p.blank()
	t := table{heads: []string{"IMAGE", "?>COLD NODES", "?>UNITS", "?ACCOUNT", "?WHY"}}
	for _, i := range c.Images {
		t.row(i.Image, i.ColdNodes, i.Units, dash(i.Account), plainWhy(i.Why))
	}
	if len(c.Images) > 1 {
		t.row("total", "", c.Total(), "", "")
	}
	p.table(t)
	p.blank()
	p.accounts(c.Accounts)
	p.optional("old pods", c.keepsOldPods())
	if c.NotHeld != "" {
		p.field("not held", "%s: %s", painted{c.NotHeld, warn}, wording.Reason(core.Reason(c.NotHeld)))
	} else {
		if c.Verdict == "hold" && !c.HoldUntil.IsZero() {
			p.field("deadline", "if Pace holds a pod now, that hold expires at %s", st.clock(c.HoldUntil))
		}
		if c.MaxGated > 0 && c.Pods > c.MaxGated-c.Gated {
			p.field("hold limit", "at most %d pods per namespace can be held, and %d already are; pods beyond that limit start without waiting", c.MaxGated, c.Gated)
		}
	}
	for _, b := range c.Breaks {
		p.field("timeout", "%s%s %s%s", b.Name, when(b.Limit != "none", " ("+b.Limit+")"), b.outcome(), when(b.Why != "", ": "+b.Why))
	}
	for _, q := range c.Quotas {
		text := fmt.Sprintf("ResourceQuota %q allows %s=%s, of which %s is used. The rollout needs %s more for %s, even if held. ",
			q.Name, q.Resource, q.Hard, q.Used, q.Adds, prose.Plural(c.Surge, "surge pod"))
		text += when(q.Fits, "That fits") + when(!q.Fits, "That does not fit, so some pods will not be created")
		p.field("quota", "%s", painted{text, goodIf(q.Fits, bad)})
	}
	p.repeated("unknown", c.Unknown, warn)
	paced := strings.HasPrefix(c.Workload, "deploy/") || strings.HasPrefix(c.Workload, "rollout/")
	p.nextCommand("%s", choose([]phrase{
		{c.Source == "client", st.command("install", "--shadow", "--dry-run"), ""},
		{len(c.Missing) > 0, "push the image, or correct its name", ""},
		{c.Verdict == "allow" && paced, st.command(shell.Command("rollout %s -n %s", c.Workload, c.Namespace)), ""},
		{true, st.command("budget"), ""},
	}).text)
	return p.flush(w)
}

// SourceBoth is the source of an estimate that the client made from the available quota that the controller reports.
const SourceBoth = "client, free units by the controller"

// estimator names who made an estimate. The source itself stays as it is, because scripts read it in JSON.
func estimator(source string) string {
	if source == SourceBoth {
		return "client, with quota figures from the controller"
	}
	return source
}

func (p *page) accounts(all []Account) {
	for _, a := range all {
		p.concurrency(a.Name, a.Concurrency)
		free := "not known"
		switch {
		case a.Unlimited && (a.Learned != nil || a.MaxInFlight > 0):
			continue // there is no quota to speak of
		case a.Unlimited:
			free = "no known rate limit, so no pod waits for quota"
		case a.Free != nil && a.ReadingTooOld:
			free += fmt.Sprintf(" (it was %d when probed %s ago)", *a.Free, p.style.age(a.ReadAt))
		case a.Free != nil:
			seen := when(a.SeenAs != "", ", as "+a.SeenAs) + when(a.Limit > 0 && a.WindowSeconds > 0, fmt.Sprintf(", limit %d/%s", a.Limit, seconds(a.WindowSeconds)))
			probed := "probed " + p.style.age(a.ReadAt) + " ago"
			if a.ReadAt.IsZero() { // a configured limit needs no probe
				probed = "not probed"
			}
			free = fmt.Sprintf("%d%s (%s%s)", *a.Free, when(a.Needs.Max > 0, ", needed "+a.Needs.String()), probed, seen)
		}
		p.field("available", "%s: %s", a.Name, free)
	}
}

func verdict(word string) painted {
	return cmp.Or(map[string]painted{"allow": {"ALLOW", good}, "hold": {"HOLD", warn}}[word], painted{"UNKNOWN", warn})
}

func unitsText(u Units) string {
	if u.Min == u.Max {
		return prose.Plural(u.Min, "unit")
	}
	return u.String() + " units"
}

func (c Cost) summary(st Style) string {
	if len(c.Missing) > 0 {
		return strings.Join(c.Missing, "; ") + ". Pods of " + c.Workload + " cannot start."
	}
	return choose([]phrase{
		{c.Verdict == "allow", "All pods of " + c.Workload + " start now.", ""},
		{c.Verdict != "hold", "It is not known whether pods of " + c.Workload + " would be held.", ""},
		{c.NotHeld == "" && c.Reason == string(core.WaitingForReading) && c.Finish.IsZero(), "Pods of " + c.Workload + " wait for Pace to probe the remaining quota.", ""},
		{c.NotHeld != "", "Pods of " + c.Workload + " would have to wait, but Pace does not hold them, so some pulls may be throttled.", ""},
		{c.Finish.IsZero(), "Pods of " + c.Workload + " are held, and Pace cannot yet estimate for how long.", ""},
		{true, "The last pod of " + c.Workload + " starts " + st.expected(c.Finish) + ".", ""},
	}).text + " The pulls use " + unitsText(c.Total()) + " of quota."
}

// Check is the answer of `check rollout`. Its fields are those of the gate endpoint.
type Check struct {
	Decision          string `json:"decision"`
	Reason            string `json:"reason"`
	RetryAfterSeconds int64  `json:"retryAfterSeconds"`
	Need              Units  `json:"need"`
	Free              *int64 `json:"free"`
	Expected          Window `json:"expected,omitzero"`
	Namespace         string `json:"namespace"`
	Workload          string `json:"workload"`
	Message           string `json:"message,omitempty"`
}

// CheckPage writes the gate's answer in one line.
func CheckPage(w io.Writer, c Check, st Style) error {
	p := page{style: st}
	p.line("%s  %s  need %s, free %s, expected %s", c.Decision, c.Reason, c.Need, number(c.Free), st.expected(c.Expected))
	if c.Message != "" {
		p.line("%s", c.Message)
	}
	return p.flush(w)
}

// Priced is the price of a rollout, shown before it starts.
type Priced struct {
	Cost    Cost
	Outcome string // what happens next, in words
	Late    bool   // the rollout is refused because it would take too long
}

// PriceLine shows the price to a person.
func PriceLine(w io.Writer, m Priced, st Style) error {
	p := page{style: st}
	p.field("cost", "%s", m.Cost.summary(st))
	p.optional("", m.Cost.Placement, good)
	p.optional("", m.Cost.Packing)
	p.optional("", m.Cost.keepsOldPods())
	p.field("", "%s", m.Outcome)
	p.accounts(m.Cost.Accounts)
	p.repeated("unknown", m.Cost.Unknown, "")
	p.blank()
	return p.flush(w)
}

// PriceFields writes the price in key=value pairs.
func PriceFields(w io.Writer, m Priced, st Style) error {
	var l line
	l.add("state", map[bool]string{false: "starting", true: "refused"}[m.Late], "price", scriptRange(m.Cost.Total().String()))
	if m.Cost.Pulls != nil && m.Cost.Alone != nil {
		l.add("pulls", scriptRange(m.Cost.Pulls.String()), "alone", scriptRange(m.Cost.Alone.String()))
	}
	l.free(m.Cost.Accounts)
	l.add("pull_first", m.Cost.PullFirst)
	l.add("done", when(!m.Cost.Finish.IsZero(), st.scriptWindow(m.Cost.Finish)), "message", m.Outcome)
	return l.write(w, st.Now, st)
}

// FilesCost is the price of workloads in files, without a cluster.
type FilesCost struct {
	Workloads  int             `json:"workloads"`
	Images     int             `json:"images"`
	Registries []FilesRegistry `json:"registries"`
	Unknown    []string        `json:"unknown,omitempty"` // what the files do not say
	More       bool            `json:"more,omitempty"`    // there may be more pulls, because of that
	// Next is the command that tells whether the pulls succeed, if they may exceed a limit.
	Next string `json:"next,omitempty"`
}

// FilesRegistry is what the files pull from one registry.
type FilesRegistry struct {
	Registry string   `json:"registry"`
	Images   []string `json:"images"`
	// Pulls is how many are known, if each pod starts on a node of its own that lacks its images. DaemonSets
	// pull EachNode more on every node.
	Pulls    int64 `json:"pulls"`
	EachNode int64 `json:"eachNode,omitempty"`
	// EachNodeImages are the images of those DaemonSets.
	EachNodeImages []string `json:"eachNodeImages,omitempty"`
	// Limit is how many pulls are known to be allowed without a login within WindowSeconds; 0: nothing is known.
	Limit         int64   `json:"limit,omitempty"`
	WindowSeconds float64 `json:"windowSeconds,omitempty"`
	// OverLimit says which limit the pulls may exceed. It is absent if they fit.
	OverLimit string `json:"overLimit,omitempty"`
	// RequestLimit is a published limit on requests, in words. Files do not tell how many requests a pull takes.
	RequestLimit string `json:"requestLimit,omitempty"`
	// Unpriced are images that the files mention outside of pod templates. Their pulls are not in Pulls.
	Unpriced []UnpricedImage `json:"unpriced,omitempty"`
}

// UnpricedImage is an image in an argument, a variable, a ConfigMap or a field that describes no pod.
type UnpricedImage struct {
	Image string `json:"image"`
	Where string `json:"where"` // the kind and name of the first object that mentions it
}

func (r FilesRegistry) pulls() string {
	each := when(r.EachNode > 0, fmt.Sprintf("%d on each node", r.EachNode))
	if r.Pulls == 0 {
		return cmp.Or(each, "0")
	}
	return fmt.Sprint(r.Pulls) + when(each != "", " + "+each)
}

func (r FilesRegistry) limit() string {
	if r.Limit == 0 {
		return cmp.Or(r.RequestLimit, "none known")
	}
	return fmt.Sprintf("%d per %s without credentials", r.Limit, seconds(r.WindowSeconds))
}

// FilesCostPage shows how many pulls the files need, and which limits are known.
func FilesCostPage(w io.Writer, c FilesCost, st Style) error {
	p := fitted(st)
	unpriced := lists.Sum(c.Registries, func(r FilesRegistry) int { return len(r.Unpriced) })
	if unpriced > 0 {
		p.line("%s", painted{prose.Plural(unpriced, "image") + prose.ByCount(unpriced, " is", " are") + " mentioned outside of pod templates and not counted, so there may be more pulls than estimated.", warn})
	}
	p.line("%s", painted{fmt.Sprintf("%s for %s. Without a cluster, the estimate assumes that no node has the images.", prose.Plural(c.Images, "image"), prose.Plural(c.Workloads, "workload")), bold})
	p.blank()
	t := table{heads: []string{"REGISTRY", ">IMAGES", when(c.More, ">KNOWN PULLS") + when(!c.More, ">PULLS AT MOST"), "?LIMIT"}}
	for _, r := range c.Registries {
		t.row(r.Registry, len(r.Images), r.pulls(), r.limit())
	}
	p.table(t)
	p.blank()
	for _, r := range c.Registries {
		p.optional("over limit", r.OverLimit, warn)
	}
	if c.Next != "" {
		p.field("next", "Pods that share a node share a pull. To see whether pods would wait, run this with your number of nodes:")
		p.commandField("", "%s", c.Next)
	}
	p.repeated("each node", slices.Concat(lists.Map(c.Registries, func(r FilesRegistry) []string { return r.EachNodeImages })...), "")
	for _, r := range c.Registries {
		for _, u := range r.Unpriced {
			p.field("not counted", "%s, in %s", painted{u.Image, warn}, u.Where)
		}
	}
	p.repeated("unknown", c.Unknown, warn)
	p.field("tip", "with a kubeconfig, this command also checks which nodes have the images and how much quota remains")
	return p.flush(w)
}
