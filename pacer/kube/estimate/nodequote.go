package estimate

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// ToQuoteNodes is what the price of new nodes depends on. QuoteNodes only reads the objects.
type ToQuoteNodes struct {
	// Node describes a new node. It has no name yet, and its Images do not count. Count is how many
	// come.
	Node  inspect.NodeTemplate
	Count int
	// Boot is how long the nodes take to arrive if they are requested now. The quota that returns meanwhile counts; see [engine.LeadTime].
	Boot time.Duration
	// Present are existing nodes of the same pool. They tell which images new ones have from the
	// start.
	Present    []corev1.Node
	DaemonSets []*appsv1.DaemonSet
	// Replaced says that the new nodes replace those present, whose pods move to them.
	Replaced bool
	// Pods tell what was started on present nodes, and what waits for capacity.
	Pods       []corev1.Pod
	Namespaces []corev1.Namespace
	Rules      *ruleset.Rules
	Budgets    []v1alpha1.PullBudget
	Now        time.Time
	// ControllerRuns says that the controller works, so the free units are up to date.
	ControllerRuns bool
}

// NodesQuote is what the pulls of new nodes cost, and how many nodes may come now.
type NodesQuote struct {
	v1alpha1.PodQuote
	// Workloads has for each of Images, by the same index, the workloads that pull it on a new
	// node.
	Workloads [][]string
	// Allowed is how many nodes the free units pay for. nil: not known. Binds is the account that
	// allows the fewest, if not all may come.
	Allowed *int
	Binds   core.AccountID
	// Waiting counts pods that find no capacity now and would fit on such a node. Moving counts those
	// of replaced nodes.
	Waiting, Moving int
}

// These are further values of Why in a row of a NodesQuote.
const (
	WhyBornWith   = "nodes of the pool are born with it"
	WhyMaybeBorn  = "not known whether nodes of the pool are born with it"
	WhyOwnAccount = "each new node is an account of its own"
)

// youngNode is how long a node surely still lists the images that it had from the start.
const youngNode = 10 * time.Minute

// QuoteNodes returns what new nodes cost: the images of their DaemonSets and of the pods that wait
// for them, without those that they have from the start. Pulls of new nodes go before those of
// pods, so all free units count.
func QuoteNodes(in ToQuoteNodes) NodesQuote {
	q := newNodesQuoting(in)
	for i := range in.Pods {
		q.addPod(&in.Pods[i])
	}
	quote := q.price(in.Count, in.Present)
	if in.Boot == 0 || quote.Allowed == nil || quote.Reason != string(core.WaitingForBudget) {
		return quote
	}
	if q.coversOnArrival(quote) {
		quote.Verdict, quote.Reason, quote.Finish = v1alpha1.QuoteAllow, "", v1alpha1.Forecast{}
		quote.Allowed, quote.Binds = &in.Count, ""
		return quote
	}
	covered := *quote.Allowed
	covered += sort.Search(in.Count-covered, func(more int) bool { return !q.coversOnArrival(q.price(covered+more+1, in.Present)) })
	quote.Allowed = &covered
	return quote
}

// coversOnArrival reports whether the nodes of a quote lack only quota that is back in time, by the guard's rule.
func (q *nodesQuoting) coversOnArrival(quote NodesQuote) bool {
	i := slices.IndexFunc(quote.Accounts, func(a v1alpha1.QuotedAccount) bool { return a.Account == string(quote.Binds) })
	if i < 0 || quote.Reason != string(core.WaitingForBudget) || quote.Finish.To.IsZero() {
		return false
	}
	window := ptr.Deref(quote.Accounts[i].Window, metav1.Duration{}).Duration
	paysForDaemonSets := slices.ContainsFunc(q.bundle.Images[:q.daemonImages], func(image BundleImage) bool { return image.Account == quote.Binds })
	return !quote.Finish.To.After(q.nodes.Now.Add(engine.LeadTime(q.nodes.Boot, window, paysForDaemonSets)))
}

// QuoteFirstNodes returns what it costs to replace the first step of the present nodes, the first two steps, and so on up
// to Count. It reads each pod once.
func QuoteFirstNodes(in ToQuoteNodes, step int) (quotes []NodesQuote) {
	q, podsOn := newNodesQuoting(in), map[string][]*corev1.Pod{}
	for i := range in.Pods {
		podsOn[in.Pods[i].Spec.NodeName] = append(podsOn[in.Pods[i].Spec.NodeName], &in.Pods[i])
	}
	for _, p := range podsOn[""] {
		q.addPod(p)
	}
	replaced := in.Present[:min(in.Count, len(in.Present))]
	for i := range replaced {
		for _, p := range podsOn[replaced[i].Name] {
			q.addPod(p)
		}
		if count := i + 1; count%step == 0 || count == len(replaced) {
			quotes = append(quotes, q.price(count, replaced[:count]))
		}
	}
	return quotes
}

func (in ToQuoteNodes) isYoung(n *corev1.Node) bool {
	return in.Now.Sub(n.CreationTimestamp.Time) < youngNode
}

// presentFleet returns the present nodes with what [nodesQuoting.pullOf] asks of their pods: whether they show that a list of
// images is cut, and which images they have started on a young node. [FleetOf] would take a second more for 30,000 pods.
func (in ToQuoteNodes) presentFleet() *Fleet {
	f := FleetOf(in.Present, nil)
	for i := range in.Pods {
		p := &in.Pods[i]
		n := f.nodes[p.Spec.NodeName]
		if n == nil || inspect.Finished(p) {
			continue
		}
		f.caps.Pod(p)
		n.truncated = inspect.MayHaveMoreImages(n.object, &f.caps)
		if in.isYoung(n.object) && !inspect.OnlyPulls(p) {
			f.count(startedPod{node: p.Spec.NodeName, images: inspect.StartedImages(p)}, 1)
		}
	}
	return f
}

// newNodesQuoting begins a quote with the images of DaemonSets.
func newNodesQuoting(in ToQuoteNodes) *nodesQuoting {
	in.Rules = cmp.Or(in.Rules, &ruleset.Rules{})
	q := &nodesQuoting{nodes: in, node: inspect.ReadyNode(in.Node), fleet: in.presentFleet(), podsWanting: map[core.Image]int{}}
	labels := map[string]map[string]string{}
	for i := range in.Namespaces {
		labels[in.Namespaces[i].Name] = in.Namespaces[i].Labels
	}
	q.toBundle = toBundle{Node: in.Node, DaemonSets: in.DaemonSets, Rules: in.Rules, NamespaceLabels: func(namespace string) map[string]string { return labels[namespace] }}
	q.bundle = bundleOf(q.toBundle)
	q.daemonImages = len(q.bundle.Images)
	return q
}

// price returns the quote for so many new nodes, with the pods that were added so far.
func (q *nodesQuoting) price(count int, present []corev1.Node) NodesQuote {
	q.nodes.Count = count
	q.nodes.Present = present
	q.workloads = nil
	in := q.nodes
	q.pricing = newQuoting(ToQuote{Budgets: in.Budgets, Class: core.ClassNodeCritical, Now: in.Now, ControllerRuns: in.ControllerRuns}, 0, count)
	q.askAboutNodes()
	answer := engine.Quote(in.Now, q.pricing.question)
	for i := range q.bundle.Images {
		q.addRow(i, answer)
	}
	q.pricing.decide(answer)
	out := NodesQuote{PodQuote: q.pricing.quote, Workloads: q.workloads, Waiting: q.waiting, Moving: q.moving}
	if in.ControllerRuns {
		out.Allowed = &answer.Now
		if answer.Hold != nil {
			out.Binds = answer.Hold.Account
		}
		if in.Replaced { // each node pulls for its own pods, and not for those of all nodes
			out.Allowed = new(out.AtOnce())
		}
	}
	return out
}

// AtOnce returns how many of the nodes the free units of each account pay for.
func (q NodesQuote) AtOnce() int {
	purses := make([]intake.Purse, len(q.Accounts))
	for i, a := range q.Accounts {
		purses[i] = intake.Purse{Unlimited: a.Unlimited, Free: core.Units(ptr.Deref(a.Free, 0)), Limit: core.Units(a.Limit), Need: core.Units(a.Needs.Max)}
	}
	return intake.NodesAtOnce(int(q.Nodes), purses)
}

// nodesQuoting is a quote for nodes in the making.
type nodesQuoting struct {
	pricing quoting // the question for the engine, and the rows so far
	nodes   ToQuoteNodes
	node    *corev1.Node // a new node, once it is ready
	fleet   *Fleet       // the nodes that are present

	// bundle has first the images that every new node pulls for its DaemonSets, then those of pods
	// that come to it.
	bundle       Bundle
	toBundle     toBundle
	daemonImages int                // how many of the images are those of DaemonSets
	podsWanting  map[core.Image]int // how many pods pull an image

	workloads       [][]string
	waiting, moving int
}

// askAboutNodes fills in the question: new nodes that are held until there are units for their own
// pulls, and the pods that come to them, which nobody holds.
func (q *nodesQuoting) askAboutNodes() {
	ask := &q.pricing.question
	ask.Pods = q.nodes.Count
	ask.Group.Pinned = true
	// An upgrade has an event for each of its many thousand pods, so the list is allocated once. The others are one for each node,
	// a group and an account for each image, and the pool.
	events := q.nodes.Count + 2*len(q.bundle.Images) + 1
	for _, pods := range q.podsWanting {
		events += pods
	}
	ask.World.Events = slices.Grow(ask.World.Events, events)
	q.pricing.applyPolicy(ruleset.NodePolicy(q.nodes.Rules), v1alpha1.NewNodes)
	node := engine.Node{Egress: ruleset.NodeEgress(q.nodes.Rules, q.node)}
	for i, image := range q.bundle.Images {
		if image.Account == "" || isNodeAccount(image.Account) {
			continue
		}
		b := ruleset.BudgetNamed(q.nodes.Rules, image.Budget)
		group, _ := b.Egress(q.node)
		q.pricing.addAccount(b, group, image.Host)
		use := engine.ImageUse{Image: image.Image, Always: image.Always, Accounts: []core.AccountID{image.Account}}
		switch q.pullOf(image.Pull) {
		case pullNever:
			node.Images = append(node.Images, use.Image)
		case pullPossible:
			node.Truncated = true
		}
		if i < q.daemonImages {
			ask.Group.Images = append(ask.Group.Images, use)
			continue
		}
		pods := engine.Group{ID: core.GroupID(use.Image), Workload: string(use.Image), Class: core.ClassRollout, Images: []engine.ImageUse{use}, Pool: askedName}
		q.pricing.addEvent(engine.Event{Group: &pods})
		for i := range q.podsWanting[image.Image] {
			q.pricing.addEvent(engine.Event{Pod: &engine.Pod{ID: core.PodID(fmt.Sprint(use.Image, i)), Group: pods.ID, Phase: engine.PodUnschedulable, Created: q.pricing.in.Now}})
		}
	}
	for i := range q.nodes.Count {
		next := node
		next.ID = core.NodeID(fmt.Sprintf("%08d", i))
		ask.To = append(ask.To, next.ID)
		q.pricing.addEvent(engine.Event{Node: &next})
	}
	q.pricing.addEvent(engine.Event{Pool: &engine.Pool{ID: askedName, Nodes: ask.To}})
}

// isNodeAccount reports whether an account would belong to a new node alone.
func isNodeAccount(id core.AccountID) bool {
	return strings.HasSuffix(string(id), "@"+ruleset.PerNodeGroup("")) // the node has no name yet
}

// movesToNew reports whether a pod runs on a node that is replaced, and will start again on another
// one.
func (q *nodesQuoting) movesToNew(p *corev1.Pod) bool {
	n := q.fleet.nodes[p.Spec.NodeName]
	return q.nodes.Replaced && n != nil && n.object != nil
}

// addPod adds the images of a pod if it comes to the new nodes: it finds no capacity now, or its node is replaced.
func (q *nodesQuoting) addPod(p *corev1.Pod) {
	moves := q.movesToNew(p)
	comes := moves || inspect.PodPhase(p) == engine.PodUnschedulable
	if !workload.Moves(p) || p.DeletionTimestamp != nil || !comes || len(p.Spec.SchedulingGates) > 0 {
		return
	}
	if c, target := inspect.ConstraintsOf(&p.Spec); target != "" || !c.Fits(q.node) {
		return
	}
	if moves {
		q.moving++
	} else {
		q.waiting++
	}
	for _, pull := range inspect.Pulls(&p.Spec) {
		q.bundle.add(q.toBundle.image(pull, &p.Spec, p.Namespace, q.node), workload.OwnerOf(p))
		q.podsWanting[pull.Image]++
	}
}

// addRow adds the price of one image to the quote.
func (q *nodesQuoting) addRow(i int, answer engine.Answer) {
	image, n := q.bundle.Images[i], q.nodes.Count
	var workloads []string
	for _, owner := range image.For {
		workloads = append(workloads, owner.Kind+" "+owner.Namespace+"/"+owner.Name)
	}
	q.workloads = append(q.workloads, workloads)
	if i >= q.daemonImages {
		n = min(n, q.podsWanting[image.Image])
	}
	row := PriceRow{Image: image.Image}
	switch q.pullOf(image.Pull) {
	case pullNever:
		row.Warm, row.Why = n, WhyBornWith
	case pullSure:
		row.Cold = n
	default:
		row.Unknown, row.Why = n, WhyMaybeBorn
	}
	switch {
	case image.Account == "":
		row.Why = WhyNoBudget
	case isNodeAccount(image.Account):
		row.Why = WhyOwnAccount
	default:
		row.Account, row.Budget = image.Account, image.Budget
		if pulling, answered := pullingOf(answer, row); answered {
			row.charge(q.pricing.perPull(pulling), i < q.daemonImages)
		}
	}
	q.pricing.add(row)
	for i := range q.pricing.quote.Accounts {
		q.pricing.quote.Accounts[i].Waiting = 0 // only pods wait, and nodes go before them
	}
}

// charge fills in the units of a row. eachNode says that every new node pulls the image.
func (row *PriceRow) charge(perPull plan.Span, eachNode bool) {
	least := perPull.Min * core.Units(row.Cold)
	if !eachNode {
		least = min(least, perPull.Min) // all pods may go to one node
	}
	row.Units = plan.Span{Min: least, Max: perPull.Max * core.Units(row.Cold+row.Unknown)}
	switch {
	case row.Why != "" || row.Units.Exact():
	case eachNode:
		row.Why = WhyManifests
	default:
		row.Why = WhyPlacement
	}
}

// pullOf tells whether a new node pulls an image, by those that are present. If one lacks it, no new node has
// it. If a young one has it and no container started from it, new nodes have it too. Nodes that are
// replaced run the same images as the new ones. They pulled them, so in doubt new nodes lack them.
func (q *nodesQuoting) pullOf(pull inspect.Pull) pullChance {
	known := pullPossible
	if q.nodes.Replaced {
		known = pullSure
	}
	for i := range q.nodes.Present {
		n := q.fleet.nodes[q.nodes.Present[i].Name]
		switch {
		case n == nil || len(n.images) == 0 || !samePlatform(n.object.Labels, q.nodes.Node.Labels):
		case pull.Always && inspect.RunsCRIO(n.object):
			return pullSure // the runtime asks the registry even if the image is there
		case !n.has(pull.Image) && !n.truncated:
			return pullSure
		case n.has(pull.Image) && n.started[pull.Image] == 0 && q.nodes.isYoung(n.object):
			known = pullNever
		}
	}
	return known
}

// samePlatform reports whether nodes with these labels can start from the same machine image.
func samePlatform(present, next map[string]string) bool {
	platform := next[corev1.LabelArchStable]
	return platform == "" || present[corev1.LabelArchStable] == "" || present[corev1.LabelArchStable] == platform
}
