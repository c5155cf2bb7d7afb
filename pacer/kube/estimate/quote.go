package estimate

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// ToQuote is what a quote needs besides a price. The status of the PullBudgets tells how many units
// are free, and what pulls cost.
type ToQuote struct {
	ToPrice
	Budgets []v1alpha1.PullBudget
	// Manifests returns how many manifests a pull of an image asks for. nil, or zero: not known.
	Manifests func(core.Image) int
	// Exempt reports whether an image is exempt from the rate limit. nil: none is known to be.
	Exempt func(core.Image) bool
	// Class is the class of the pods.
	Class core.Class
	Now   time.Time
	// ControllerRuns says that the controller works, so the free units are up to date.
	ControllerRuns bool
}

// maxQuoted is how many accounts a quote lists. There are thousands if each node has one, and only
// the scarcest matter.
const maxQuoted = 32

// Quote returns what it costs to start pods, and whether they would wait. It asks the engine, which
// later releases them. The controller and the plugin both use it.
func Quote(in ToQuote) v1alpha1.PodQuote {
	q, rows, answer := quotePods(in)
	for _, row := range rows {
		q.add(row)
	}
	q.decide(answer)
	q.shorten()
	return q.quote
}

// quotePods counts the nodes and asks the engine.
func quotePods(in ToQuote) (*quoting, []PriceRow, engine.Answer) {
	in.Rules = cmp.Or(in.Rules, &ruleset.Rules{})
	in.Fleet.mu.RLock()
	nodes := in.Fleet.fittingNodes(&in.Template.Spec)
	if in.EachNode {
		in.Replicas = len(nodes)
	}
	q, counts := newQuoting(in, in.Replicas, len(nodes)), in.takeCensus(nodes)
	q.askAboutPods(nodes)
	in.Fleet.mu.RUnlock()
	if len(counts) == 0 {
		q.noteUnknown("where the pods will run, because no node currently fits them")
	}
	answer := engine.Quote(in.Now, q.question)
	return &q, q.rows(counts, answer), answer
}

// quoting is a quote in the making, with the question for the engine.
type quoting struct {
	in       ToQuote
	quote    v1alpha1.PodQuote
	question engine.Question
	groups   map[string][]string // the egress groups of each PullBudget
}

func newQuoting(in ToQuote, pods, nodes int) quoting {
	return quoting{
		in: in, groups: map[string][]string{},
		quote: v1alpha1.PodQuote{
			At: in.Now.UTC().Truncate(time.Second), Pods: int32(pods), Nodes: int32(nodes),
			Class: in.Class.String(), Verdict: v1alpha1.QuoteUnknown, Images: []v1alpha1.QuotedImage{},
		},
		question: engine.Question{
			Ahead: map[core.AccountID]core.Units{}, Books: map[core.AccountID]*quota.Ledger{},
			Group: engine.Group{ID: askedName, Namespace: askedName, Workload: askedName, Class: in.Class, Pool: askedName},
		},
	}
}

func (q *quoting) noteUnknown(text string) { q.quote.Unknown = append(q.quote.Unknown, text) }

// add adds a row to the quote, and to what its account needs.
func (q *quoting) add(row PriceRow) {
	image := v1alpha1.QuotedImage{
		Image: string(row.Image), Account: string(row.Account), Budget: row.Budget,
		Cold: int32(row.Cold), Unsure: int32(row.Unknown), Warm: int32(row.Warm),
		Units: rangeOf(row.Units), Why: row.Why,
	}
	if q.in.Manifests != nil {
		image.Manifests = q.in.Manifests(row.Image)
	}
	q.quote.Images = append(q.quote.Images, image)
	if row.Account == "" {
		return
	}
	account := q.account(row)
	account.Needs = addRanges(account.Needs, image.Units)
	q.quote.Needs = addRanges(q.quote.Needs, image.Units)
}

func addRanges(a, b v1alpha1.Range) v1alpha1.Range {
	return v1alpha1.Range{Min: a.Min + b.Min, Max: a.Max + b.Max}
}

// account returns the account of a row in the quote.
func (q *quoting) account(row PriceRow) *v1alpha1.QuotedAccount {
	i := slices.IndexFunc(q.quote.Accounts, func(a v1alpha1.QuotedAccount) bool { return a.Account == string(row.Account) })
	if i >= 0 {
		return &q.quote.Accounts[i]
	}
	account := v1alpha1.QuotedAccount{Account: string(row.Account), Budget: row.Budget}
	if status := statusOfAccount(q.in.Budgets, row.Account); status != nil {
		q.fillFrom(&account, status)
		q.markOldReading(&account, status)
	} else if q.in.ControllerRuns {
		q.noteUnknown("the remaining quota of " + account.Account + ": PullBudget " + row.Budget + " has not probed it yet")
	}
	q.quote.Accounts = append(q.quote.Accounts, account)
	return &q.quote.Accounts[len(q.quote.Accounts)-1]
}

// fillFrom fills in an account from the status of its PullBudget.
func (q *quoting) fillFrom(a *v1alpha1.QuotedAccount, status *v1alpha1.AccountStatus) {
	a.Unlimited, a.SeenAs, a.Waiting = status.Unlimited, status.Source, status.Demand
	a.ReadAt, a.More = ptr.Deref(status.SentAt, metav1.MicroTime{}).Time, ptr.Deref(status.Forecast, v1alpha1.Forecast{})
	if status.Limit <= 0 {
		return
	}
	a.Limit, a.Window = status.Limit, &metav1.Duration{Duration: status.Window.Duration}
	for _, class := range status.Available {
		if class.Class == q.in.Class.String() && q.in.ControllerRuns {
			a.Free = new(class.Units)
		}
	}
}

// statusOfAccount returns the status of an account, or nil if it has none yet.
func statusOfAccount(budgets []v1alpha1.PullBudget, id core.AccountID) *v1alpha1.AccountStatus {
	for i := range budgets {
		for j := range budgets[i].Status.Accounts {
			if a := &budgets[i].Status.Accounts[j]; a.Account == string(id) {
				return a
			}
		}
	}
	return nil
}

// rows puts a price on each census. The engine knows what a pull costs, whether pods go to nodes with their
// images, and that new nodes pull for themselves.
func (q *quoting) rows(counts []census, answer engine.Answer) (rows []PriceRow) {
	var following, scattered plan.Span
	for _, a := range answer.Pulls {
		following.Min, following.Max = following.Min+core.Units(a.Least), following.Max+core.Units(a.Most)
		scattered.Max += core.Units(a.Alone)
		if a.Alone > 0 && !slices.ContainsFunc(counts, func(c census) bool { return c.Image == a.Image && c.Account == a.Account }) {
			counts = append(counts, census{PriceRow: PriceRow{Image: a.Image, Account: a.Account, Budget: ruleset.BudgetOf(q.in.Rules, a.Account)}})
		}
	}
	follows := following.Max < scattered.Max
	if follows {
		q.quote.Pulls, q.quote.Alone = rangeOf(following), rangeOf(scattered)
		q.quote.Placement = placement(following, scattered, answer.Joining)
	}
	q.quote.Packing = packing(answer)
	for _, c := range counts {
		a, answered := pullingOf(answer, c.PriceRow)
		pulls := plan.Span{Min: min(c.pulls.Min, core.Units(a.Alone)), Max: core.Units(a.Alone)}
		if !answered {
			pulls = c.pulls
		} else if follows {
			pulls = plan.Span{Min: core.Units(a.Least), Max: core.Units(a.Most)}
		}
		// The engine holds no pod for a pull secret that may be checked. 3 such nodes, 2 pods, no other pull: 0 to 2.
		pulls.Max = max(pulls.Max, min(pulls.Max+core.Units(c.rechecking), c.pulls.Max))
		c.exempt = a.Exempt
		row := c.row(pulls, q.perPull(a))
		if a.ForStarts > 0 {
			row.Units = plan.Span{Min: row.Units.Min + a.ForStarts, Max: row.Units.Max + a.ForStarts}
			row.Why = whyEachStart
		}
		rows = append(rows, row)
	}
	return rows
}

func rangeOf(s plan.Span) v1alpha1.Range { return v1alpha1.Range{Min: int64(s.Min), Max: int64(s.Max)} }

// pullingOf returns what the engine says of the pulls of a row. If it says nothing, a pull costs up to two units: the
// image may be an index, and the registry may charge for that too.
func pullingOf(answer engine.Answer, row PriceRow) (p engine.Pulling, answered bool) {
	for _, p := range answer.Pulls {
		if p.Image == row.Image && p.Account == row.Account {
			return p, true
		}
	}
	return engine.Pulling{Image: row.Image, Account: row.Account, Price: 2}, false
}

// perPull returns what one pull costs.
func (q *quoting) perPull(p engine.Pulling) plan.Span {
	if q.in.PerPull != nil {
		if each, known := q.in.PerPull(p.Image, p.Account); known {
			return each
		}
	}
	if p.Sure {
		return plan.Span{Min: p.Price, Max: p.Price}
	}
	return plan.Span{Min: min(1, p.Price), Max: p.Price}
}

// placement says how many pulls are saved, such as "3 pulls instead of 12: 9 pods join nodes that
// have the image".
func placement(pulls, scattered plan.Span, joining int) string {
	bound, join := "", "pods join"
	if !pulls.Exact() {
		bound = "at most "
	}
	if joining == 1 {
		join = "pod joins"
	}
	count := cmp.Or(map[core.Units]string{0: "no pull", 1: "1 pull"}[pulls.Max], fmt.Sprintf("%d pulls", pulls.Max))
	return fmt.Sprintf("%s%s instead of %d: %d %s nodes that have the image", bound, count, scattered.Max, joining, join)
}

// packing says whether the pods will be packed beyond a sound spread.
func packing(answer engine.Answer) string {
	if answer.Together == 0 {
		return ""
	}
	return fmt.Sprintf("packed until the next rollout: up to %d pods share a node", answer.Together)
}

// decide fills in whether the pods would wait, why, and until when.
func (q *quoting) decide(answer engine.Answer) {
	if !q.in.ControllerRuns {
		q.noteUnknown("the remaining quota, because no controller is probing the registry")
		return
	}
	hold := answer.Hold
	if hold == nil {
		q.quote.Verdict = v1alpha1.QuoteAllow
		return
	}
	q.quote.Verdict, q.quote.Reason = v1alpha1.QuoteHold, string(hold.Reason)
	if q.holdForProbe(hold) {
		return
	}
	if expected := hold.Expected; !expected.IsZero() {
		expected.To = quota.NoLaterThan(expected.To, q.in.Now.Add(maxWait))
		q.quote.Finish = *v1alpha1.ForecastOf(expected)
	} else if hold.Reason == core.WaitingForBudget {
		q.noteUnknown("when " + string(hold.Account) + " has quota again, because its rate limit or window is not known")
	}
}

// markOldReading marks a quoted account whose last probe result is too old, and removes the forecast that depends on it.
// status must be from [statusOfAccount].
func (q *quoting) markOldReading(a *v1alpha1.QuotedAccount, status *v1alpha1.AccountStatus) {
	i := slices.IndexFunc(q.in.Budgets, func(b v1alpha1.PullBudget) bool {
		return slices.ContainsFunc(b.Status.Accounts, func(a v1alpha1.AccountStatus) bool { return a.Account == status.Account })
	})
	budget := &q.in.Budgets[i]
	if budget.Spec.Settings().Fixed != nil {
		a.ReadAt = time.Time{} // that probe is from before the limit was declared, and no figure depends on it
	}
	if budget.ReadingTooOld(status, q.in.Now) {
		a.ReadingTooOld = true
		a.More = v1alpha1.Forecast{}
	}
}

// holdForProbe reports whether a hold is for a shortage that only an old probe result shows. It then quotes what the
// controller will do: probe first. How long the pods wait after that is not known.
func (q *quoting) holdForProbe(hold *engine.Hold) bool {
	i := slices.IndexFunc(q.quote.Accounts, func(a v1alpha1.QuotedAccount) bool {
		return a.Account == string(hold.Account) && a.ReadingTooOld
	})
	if i < 0 || hold.Reason != core.WaitingForBudget && hold.Reason != core.Reserve {
		return false
	}
	age := q.in.Now.Sub(q.quote.Accounts[i].ReadAt).Round(time.Second)
	q.quote.Reason = string(core.WaitingForReading)
	q.noteUnknown(fmt.Sprintf("the remaining quota of %s: the last probe was %s ago, which is longer than its window. Pace probes again as soon as a pod waits", hold.Account, age))
	return true
}

// maxWait limits a wait. Nobody plans further ahead, and later times may not fit into an
// annotation.
const maxWait = 10 * 365 * 24 * time.Hour

// shorten keeps the accounts that lack most units.
func (q *quoting) shorten() {
	accounts := q.quote.Accounts
	if len(accounts) <= maxQuoted {
		return
	}
	slices.SortStableFunc(accounts, func(a, b v1alpha1.QuotedAccount) int { return cmp.Compare(shortage(b), shortage(a)) })
	q.quote.LeftOut, q.quote.Accounts = len(accounts)-maxQuoted, accounts[:maxQuoted]
	q.noteUnknown(fmt.Sprintf("%d further accounts are not listed", q.quote.LeftOut))
	q.quote.Images = slices.DeleteFunc(q.quote.Images, func(i v1alpha1.QuotedImage) bool {
		return i.Account != "" && !slices.ContainsFunc(q.quote.Accounts, func(a v1alpha1.QuotedAccount) bool { return a.Account == i.Account })
	})
}

// shortage returns how many units an account lacks. If that is not known, it is the highest number.
func shortage(a v1alpha1.QuotedAccount) int64 {
	switch {
	case a.Unlimited || a.Needs.Max == 0:
		return math.MinInt64
	case a.Free == nil:
		return math.MaxInt64
	}
	return a.Needs.Max - *a.Free
}

// HelmWait is how long Helm waits for a release by default.
const HelmWait = 5 * time.Minute

// HelmTimeout returns the --timeout that Helm needs if the last pod starts after such a wait. It
// adds Helm's default, and is in whole minutes.
func HelmTimeout(wait time.Duration) string {
	return fmt.Sprintf("%dm", int(math.Ceil((wait + HelmWait).Minutes())))
}

// askedName is the name of the pods that a question is about, and of their pool.
const askedName = "wanted"

// maxAsked limits how many pods a question is about, as anybody who may create pods can ask. More
// pods would not need more pulls: the largest clusters have half as many nodes.
const maxAsked = 10_000

func (q *quoting) addEvent(ev engine.Event) {
	q.question.World.Events = append(q.question.World.Events, ev)
}

// applyPolicy gives the quoted group the settings of its policy, which may be nil. Waves are left out, because a quote
// says whether the quota suffices: with waves of 2 nodes, 10 pods would be reported as held although 100 pulls remain.
func (q *quoting) applyPolicy(p *ruleset.Policy, kind v1alpha1.GroupKind) {
	if p == nil {
		return
	}
	p.Spec.ApplyTo(&q.question.Group, kind)
	q.question.Group.Waves = engine.Waves{}
}

// askAboutPods fills in the question: the pods, the nodes that they may use, and the accounts.
func (q *quoting) askAboutPods(nodes []*fleetNode) {
	in, spec, group := q.in, &q.in.Template.Spec, &q.question.Group
	q.question.Pods = min(in.Replicas, maxAsked)
	group.Size = inspect.PodTakes(&corev1.Pod{Spec: *spec}).Size
	// The caller has already restricted the policy's placement to what the pods allow: see [ruleset.Rules.Terms].
	q.applyPolicy(ruleset.PolicyFor(in.Rules, in.namespaceLabels(), in.Template.Labels), v1alpha1.UnplaceablePods)
	if in.ControllerRuns && !in.EachNode {
		group.Follow = in.Follow
	}
	objects := make([]*corev1.Node, 0, len(nodes))
	for _, n := range nodes {
		objects = append(objects, n.object)
	}
	for _, b := range ruleset.Budgets(in.Rules) {
		q.groups[b.Name] = b.Groups(objects)
	}
	for _, pull := range inspect.Pulls(spec) {
		group.Images = append(group.Images, q.imageUse(pull, spec, in.namespaceLabels()))
	}
	pool := engine.Pool{ID: askedName}
	if !in.EachNode {
		c, _ := inspect.ConstraintsOf(spec)
		pool.Growth = GrowthFor(in.Adds, c, objects, in.Rules, func(host string, spec *corev1.PodSpec, labels map[string]string) []core.AccountID {
			return q.imageUse(inspect.Pull{Host: host}, spec, labels).Accounts
		})
	}
	q.addManifests(group.Images)
	if pool.Growth != nil {
		q.addManifests(pool.Growth.Bundle)
	}
	left := make([]engine.Spare, 0, len(nodes))
	q.question.World.Events = slices.Grow(q.question.World.Events, 2*len(nodes)+1)
	for _, n := range nodes {
		node := engine.Node{ID: core.NodeID(n.object.Name), Egress: ruleset.NodeEgress(in.Rules, n.object), Zone: n.object.Labels[corev1.LabelTopologyZone],
			Truncated: n.truncated, AlwaysCosts: inspect.RunsCRIO(n.object)}
		for _, use := range group.Images {
			if n.has(use.Image) {
				node.Images = append(node.Images, use.Image)
			}
		}
		free := inspect.AmountOf(n.object.Status.Allocatable).Plus(n.podsTake, -1)
		spare := inspect.SpareOf(n.object, free)
		left = append(left, free)
		q.addEvent(engine.Event{Node: &node})
		q.addEvent(engine.Event{Spare: &spare})
		pool.Nodes = append(pool.Nodes, node.ID)
	}
	if pool.Growth != nil {
		group.Capacity = intake.Capacity(left, group.Size)
	}
	q.addEvent(engine.Event{Pool: &pool})
}

// imageUse returns an image with the accounts that its pull may draw on, and adds these accounts to
// the question.
func (q *quoting) imageUse(pull inspect.Pull, spec *corev1.PodSpec, labels map[string]string) engine.ImageUse {
	budgets := ruleset.BudgetsFor(q.in.Rules, pull.Host, spec, labels)
	for _, b := range budgets {
		for _, group := range q.groups[b.Name] {
			q.addAccount(b, group, pull.Host)
		}
	}
	return engine.ImageUse{Image: pull.Image, Always: pull.Always, Repeats: pull.Repeats, Accounts: ruleset.AccountIDs(budgets, q.groups)}
}

// addManifests adds to the question how many manifests the images have, and which are exempt.
func (q *quoting) addManifests(images []engine.ImageUse) {
	for _, use := range images {
		if q.in.Manifests != nil && q.in.Manifests(use.Image) > 0 {
			shape := engine.ImageShape{Image: use.Image, Manifests: q.in.Manifests(use.Image)}
			shape.Exempt = q.in.Exempt != nil && q.in.Exempt(use.Image)
			q.addEvent(engine.Event{Shape: &shape})
		}
	}
}

// addAccount adds an account to the question, with the units that the status of its PullBudget has
// for the class of the pods. What the PullBudget reserves is already subtracted there.
func (q *quoting) addAccount(b *ruleset.Budget, group, host string) {
	in, ask, a := q.in, &q.question, b.Account(group, false)
	if ask.Books[a.ID] != nil {
		return
	}
	books, settings := quota.New(in.Now, quota.Settings{}, false), a.Settings
	ask.Books[a.ID] = books
	state := engine.AccountState{Account: a.ID}
	if a.Settings.Fixed != nil { // a declared limit on pulls counts each once, however many manifests it asks for
		for manifests := 1; manifests <= 2; manifests++ {
			state.Charges = append(state.Charges, quota.Charge{Host: host, Manifests: manifests, Mean: 1, Samples: 100, Batches: 100, Most: 1})
		}
	}
	status := statusOfAccount(in.Budgets, a.ID)
	a.Settings = quota.Settings{Peers: status != nil && status.Peers}
	if status != nil {
		known := status.State()
		state.Charges, state.Breaker = append(state.Charges, known.Charges...), known.Breaker
		state.HeadWhenEmpty = known.HeadWhenEmpty
		books.Configure(settings, false)
		books.Restore(in.Now, known.State)
		if in.Class != core.ClassNodeCritical {
			ask.Ahead[a.ID] = core.Units(status.Demand)
		}
	}
	switch {
	case status == nil || !in.ControllerRuns:
	case status.Unlimited:
		state.Never = true
	case status.Limit > 0:
		left := core.Units(0)
		if i := slices.IndexFunc(status.Available, func(units v1alpha1.ClassUnits) bool { return units.Class == in.Class.String() }); i >= 0 {
			left = core.Units(status.Available[i].Units)
		}
		if status.Counts == v1alpha1.CountsRequests { // no probe result tells such a limit
			a.Settings.Fixed = &quota.Fixed{Pulls: core.Units(status.Limit), Window: status.Window.Duration, Requests: true}
			state.Spent = []quota.Spent{{End: in.Now, Units: core.Units(status.Limit) - left}}
			break
		}
		answer := 200
		if quota.HeadWhenEmpty(status.HeadWhenEmpty) == quota.HeadDenied && left <= 0 && status.Remaining <= 0 {
			answer = 429 // as the last probe got
		}
		ask.Readings = append(ask.Readings, engine.ProbeResult{Account: a.ID, Observation: quota.Observation{SentAt: in.Now, Status: answer, Header: quota.Header{
			Limit: core.Units(status.Limit), HasLimit: true, Remaining: left, HasRemaining: true, Window: status.Window.Duration}}})
	}
	ask.State.Accounts = append(ask.State.Accounts, state)
	q.addEvent(engine.Event{Account: &a})
}
