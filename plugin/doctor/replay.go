package doctor

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/declare"
	"github.com/pullpace/pace/simulate/scenario"
)

// Limit is how many pulls a registry allows in a window.
type Limit struct {
	Pulls  int64
	Window time.Duration
	// CountsRequests says that Pulls is a number of HTTP requests.
	CountsRequests bool
}

// Run is a scenario to simulate, with one policy.
type Run struct {
	Fix      int // the number of the fix that it tries; 0 changes nothing
	Scenario *scenario.Scenario
}

const replaySeed = 42

// Replay makes scenarios from the pods that were refused, and from those that pulled beside them: all start at once on
// the nodes of this cluster, without a fix and with each. given is the limit that the reader gave, or nil. The caller
// runs the scenarios and fills in the figures.
func Replay(s *Snapshot, scope Scope, d view.Diagnosis, given *Limit) (view.DiagnosisReplay, []Run) {
	e := newExam(s, scope)
	e.statedLimit = given
	e.replayed = e.registryToReplay(d.Findings)
	r := view.DiagnosisReplay{Registry: e.replayed, Seed: replaySeed, Assumed: []string{}}
	if r.Registry == "" {
		r.Not = "none of the 429 responses came from the registry's own limit on pulls or requests"
		return r, nil
	}
	w := e.waveOf(r.Registry, e.throttledBy(r.Registry))
	if len(w.pods) == 0 {
		r.Not = "the throttled pods no longer exist"
		return r, nil
	}
	r.Pods, r.Nodes = len(w.pods), len(nodesUnder(w.pods))
	limit, known := e.knownLimit(r.Registry)
	if !known && !e.countsHEAD(r.Registry) { // limits on requests have short windows, so an hour's pulls say nothing about them
		limit = e.guessLimit(r.Registry, w)
	}
	if limit.Count <= 0 {
		r.Not = "the rate limit is unknown; specify it with --limit, such as --limit 100/1h"
		if e.countsHEAD(r.Registry) {
			r.Not = "the rate limit is unknown; specify it with --limit, such as --limit 20requests/1s"
		}
		return r, nil
	}
	r.Limit, r.Unit, r.WindowSeconds = limit.Count, string(limit.Unit), limit.Window.Seconds()
	r.Assumed = append(r.Assumed, limit.assumption(), "all pods are created at once, each image is 100 MiB, the quota starts full, and no other client uses it")
	world := e.newWorld(r.Registry, w, limit)
	warm := slices.ContainsFunc(e.throttledBy(r.Registry), e.onlyChecksImage)
	if warm {
		r.Assumed = append(r.Assumed, "no node has the images yet, although some throttled pods only checked an image that their node has")
	}
	var runs []Run
	add := func(fix int, d *draft.Scenario) {
		sc, err := d.Decode()
		if err != nil {
			r.Not = "no scenario could be built from this cluster: " + err.Error()
			return
		}
		runs = append(runs, Run{Fix: fix, Scenario: sc})
	}
	add(0, world.draft(remedy{}))
	for _, f := range d.Fixes {
		if f.Registry != "" && f.Registry != r.Registry {
			continue
		}
		switch f.Kind {
		case UseSecret:
			if f.Registry != "" { // that fix is for denied pulls, not for throttled ones
				continue
			}
			secrets, _ := e.unusedSecrets()
			add(f.Number, world.draft(remedy{loggedIn: sets.New(lists.Map(secrets, func(s Secret) string { return s.Namespace })...)}))
			r.Assumed = lists.AppendNew(r.Assumed, world.loginAssumption())
		case MakeSecret:
			if world.loginLimit != world.limit {
				add(f.Number, world.draft(remedy{loggedIn: sets.New(lists.Map(e.needCredentials(), func(f failure) string { return f.namespace })...)}))
				r.Assumed = lists.AppendNew(r.Assumed, world.loginAssumption())
			}
		case Pin:
			if limit.Unit == registries.Requests && !warm { // on empty nodes, the fix would look useless
				add(f.Number, world.draft(remedy{pinned: true}))
			}
		case DeclareLimit:
			if budget, _, ok := e.declaration(r.Registry); ok {
				add(f.Number, world.draft(remedy{pace: true, declared: budget.Spec.Limit}))
			}
		case Mirror:
			add(f.Number, world.draft(remedy{cache: true}))
		case Peers:
			add(f.Number, world.draft(remedy{peers: true}))
		case Pace:
			add(f.Number, world.draft(remedy{pace: true, declared: e.declarationInPlace(r.Registry)}))
			if world.unplaced {
				r.Assumed = append(r.Assumed, "pods of CI systems and operators keep their nodes, although Pace may place them on nodes that have their images")
			}
		}
	}
	return r, runs
}

// assumption says where the simulated limit comes from.
func (l rateLimit) assumption() string {
	switch l.basis {
	case stated:
		return "the rate limit is the one given with --limit"
	case probed:
		return "the rate limit uses a rolling window"
	case guessed:
		return fmt.Sprintf("the rate limit is %d per hour, which is how many pulls succeeded; use --limit to correct it", l.Count)
	}
	return fmt.Sprintf("the %s rate limit of %s applies; use --limit to correct it", l.basis, l)
}

// guessLimit takes the number of pulls that succeeded for the limit of an hour.
func (e *exam) guessLimit(host string, w wave) rateLimit {
	granted := e.countPulled(func(other string) bool { return other == host })
	return rateLimit{pullsPer(max(granted, int64(w.withImage)), time.Hour), guessed}
}

// world is what the scenarios of a replay have in common.
type world struct {
	host       string
	limit      rateLimit
	loginLimit rateLimit                     // the limit of pods that get a pull secret
	silent     bool                          // the registry does not report its quota
	nodes      int                           // how many nodes the wave reached
	room       int                           // how many pods fit on a node
	addresses  int                           // how many addresses the registry sees
	groups     map[podGroup]int              // how many pods each group has
	bound      map[podGroup]sets.Set[string] // the nodes of the groups that Pace leaves alone
	unplaced   bool                          // some bound pods are of a kind that Pace would place
}

// podGroup is what a group of similar pods has in common.
type podGroup struct {
	owner     workload.Owner
	images    string // separated by spaces
	bare      bool   // the pods name no pull secret
	treatment treatment
	always    bool // each start asks the registry
	apart     bool // no two of the pods can share a node
}

func (e *exam) newWorld(host string, w wave, limit rateLimit) *world {
	out := &world{host: host, limit: limit, nodes: len(nodesUnder(w.pods)), room: len(w.pods), groups: map[podGroup]int{}, bound: map[podGroup]sets.Set[string]{}}
	out.silent = limit.basis != guessed && !e.reportsLimit(host)
	out.loginLimit = limit
	if higher, ok := declare.Published(registries.Of(host).LoginLimit); ok && higher.Unit == limit.Unit && perSecond(higher) > perSecond(limit.Limit) {
		out.loginLimit = rateLimit{higher, published}
	}
	for name := range nodesUnder(w.pods) {
		if n := e.nodes[name]; n != nil && !n.Status.Allocatable.Pods().IsZero() {
			out.room = min(out.room, int(n.Status.Allocatable.Pods().Value()))
		}
	}
	out.room = max(out.room, (len(w.pods)+out.nodes-1)/out.nodes)
	for _, a := range e.accounts(host) { // the name of an address's account has an @
		out.addresses += oneIf(strings.Contains(a.Account, "@"))
	}
	rules := enforcingRules(host)
	for _, p := range w.pods {
		var images []string
		always := false
		for _, pull := range e.pullsOf(p) {
			if pull.Host == host {
				images = append(images, string(pull.Image))
				always = always || pull.Always
			}
		}
		g := podGroup{workload.OwnerOf(p), strings.Join(images, " "), len(p.Spec.ImagePullSecrets) == 0, e.treatmentOf(p, rules), always, needsOwnNode(p)}
		// The simulator would rescue a throttled pod by evicting it, which Pace does only for the pods of services.
		if g.treatment == placedOnly && !workload.KindOf(g.owner.Kind).Serves {
			g.treatment = leftAlone
			out.unplaced = true
		}
		if g.treatment == leftAlone {
			g.owner = workload.Owner{Namespace: p.Namespace} // only the images on each node matter
			if out.bound[g] == nil {
				out.bound[g] = sets.New[string]()
			}
			out.bound[g].Insert(p.Spec.NodeName)
		}
		out.groups[g]++
	}
	return out
}

// needsOwnNode reports whether a host port or a required anti-affinity may keep a pod away from its siblings.
func needsOwnNode(p *corev1.Pod) bool {
	if a := p.Spec.Affinity; a != nil && a.PodAntiAffinity != nil && len(a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution) > 0 {
		return true
	}
	return slices.ContainsFunc(p.Spec.Containers, func(c corev1.Container) bool {
		return slices.ContainsFunc(c.Ports, func(port corev1.ContainerPort) bool { return port.HostPort != 0 })
	})
}

func (w *world) sortedGroups() []podGroup {
	return slices.SortedFunc(maps.Keys(w.groups), func(a, b podGroup) int {
		return cmp.Or(cmp.Compare(a.owner.String(), b.owner.String()), cmp.Compare(a.images, b.images), cmp.Compare(oneIf(a.bare), oneIf(b.bare)),
			cmp.Compare(a.treatment, b.treatment), cmp.Compare(oneIf(a.always), oneIf(b.always)), cmp.Compare(oneIf(a.apart), oneIf(b.apart)))
	})
}

// pools divides the nodes by the groups that are bound to them, and returns the pools of each such group. A DaemonSet on these
// pools then pulls on exactly the nodes of its group, whatever the policy.
func (w *world) pools(groups []podGroup) (pools []draft.NodePool, ofGroup map[podGroup][]string) {
	onNode := map[string][]int{}
	for i, g := range groups {
		for node := range w.bound[g] {
			onNode[node] = append(onNode[node], i)
		}
	}
	sizes := map[string]int{"nodes": w.nodes - len(onNode)}
	names := map[string]string{}
	ofGroup = map[podGroup][]string{}
	for _, node := range slices.Sorted(maps.Keys(onNode)) {
		key := fmt.Sprint(onNode[node])
		if names[key] == "" {
			names[key] = fmt.Sprint("bound-", len(names)+1)
			for _, i := range onNode[node] {
				ofGroup[groups[i]] = append(ofGroup[groups[i]], names[key])
			}
		}
		sizes[names[key]]++
	}
	for _, name := range slices.Sorted(maps.Keys(sizes)) {
		if sizes[name] > 0 {
			pools = append(pools, draft.NodePool{Name: name, Nodes: sizes[name], Egress: "nat", PodsPerNode: w.room})
		}
	}
	return pools, ofGroup
}

// workload returns a workload of a kind that Pace treats as it treats the pods of the group.
func (w *world) workload(g podGroup, pools []string) draft.Workload {
	switch g.treatment {
	case leftAlone:
		return draft.Workload{Kind: scenario.DaemonSet, NodePools: pools}
	case placedOnly:
		return draft.Workload{Kind: scenario.StatefulSet, PodManagementPolicy: scenario.Parallel, Replicas: new(w.groups[g]), NeverPack: g.apart}
	}
	return draft.Workload{Replicas: new(w.groups[g]), NeverPack: g.apart}
}

// remedy is what a run of the replay changes.
type remedy struct {
	// loggedIn has the namespaces whose pods get a pull secret, so that they pull on an account of their own.
	loggedIn           sets.Set[string]
	cache, peers, pace bool
	pinned             bool            // no pod has imagePullPolicy Always
	declared           *v1alpha1.Limit // the limit in Pace's PullBudget; may be nil
}

func (w *world) loginAssumption() string {
	if w.loginLimit == w.limit {
		return "the pull secret belongs to a separate account with the same rate limit"
	}
	return "the pull secret gets the published rate limit of " + w.loginLimit.String()
}

// limiters returns a rate limit as the simulator's.
func (w *world) limiters(l rateLimit, per scenario.Scope) []draft.Limiter {
	limiter := draft.Limiter{Type: scenario.RollingLog, Counts: scenario.CountPull, Limit: &l.Count, Window: l.Window}
	if l.Burst > 0 {
		limiter = draft.Limiter{Type: scenario.TokenBucket, Counts: scenario.CountPull, Rate: strconv.FormatFloat(perSecond(l.Limit), 'f', 6, 64) + "/s", Burst: &l.Burst}
	}
	limiter.Per = per
	switch l.Unit {
	case registries.Manifests:
		limiter.Counts = scenario.CountManifestGET
	case registries.Requests:
		limiter.Counts = scenario.CountRequest
	}
	if w.silent {
		limiter.Headers = new(false)
	}
	return []draft.Limiter{limiter}
}

// draft returns the scenario of the wave with a remedy.
func (w *world) draft(with remedy) *draft.Scenario {
	groups := w.sortedGroups()
	pools, poolsOf := w.pools(groups)
	spec := draft.Spec{
		Seed:       replaySeed,
		Horizon:    24 * time.Hour,
		Registries: []draft.Registry{{Name: w.host, Host: w.host, Limiters: w.limiters(w.limit, scenario.PerEgressIP)}},
		Egress:     []draft.Egress{{Name: "nat", IPs: max(w.addresses, 1)}},
		NodePools:  pools,
		Policies:   []draft.Policy{{Name: "unpaced", Unpaced: &draft.Empty{}}},
	}
	if len(with.loggedIn) > 0 {
		spec.Registries = append(spec.Registries, draft.Registry{Name: "login", Host: "login.invalid", Limiters: w.limiters(w.loginLimit, scenario.PerAccount)})
	}
	if with.cache || with.peers {
		spec.Mirrors = []draft.Mirror{{Name: "mirror", For: []string{w.host}, SingleFlight: with.cache, Peers: with.peers}}
	}
	if with.pace {
		pace := &draft.Pace{}
		if with.declared != nil {
			pace.Budgets = map[string]v1alpha1.PullBudgetSpec{w.host: {Limit: with.declared}}
		}
		spec.Policies = []draft.Policy{{Name: "pace", Pace: pace}}
	}
	imageNames := map[string]string{}
	for i, g := range groups {
		registry := w.host
		if g.bare && with.loggedIn.Has(g.owner.Namespace) {
			registry = "login"
		}
		workload := w.workload(g, poolsOf[g])
		workload.Name = fmt.Sprintf("wave-%d", i+1)
		workload.Namespace = g.owner.Namespace
		workload.Cold = true
		if g.always && !with.pinned {
			workload.ImagePullPolicy = scenario.PullPolicy(corev1.PullAlways)
		}
		for image := range strings.FieldsSeq(g.images) {
			key := registry + " " + image
			if imageNames[key] == "" {
				imageNames[key] = fmt.Sprintf("image-%d", len(imageNames)+1)
				spec.Images = append(spec.Images, draft.Image{Name: imageNames[key], Registry: registry, MultiArch: true, Layers: []draft.Layer{{Digest: image, Size: 100 << 20}}})
			}
			workload.Images = append(workload.Images, imageNames[key])
		}
		spec.Workloads = append(spec.Workloads, workload)
	}
	return &draft.Scenario{Name: "replay", Spec: spec}
}
