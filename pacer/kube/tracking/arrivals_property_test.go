package tracking

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// scaleUps is a cluster whose nodes come and go at random, with the tracker and engine that watch
// it.
type scaleUps struct {
	t      *rapid.T
	now    time.Time
	rules  *ruleset.Rules
	nodes  map[string]*corev1.Node
	claims map[string]*unstructured.Unstructured
	made   int
	tr     *Tracker
	e      *engine.Engine
}

func newScaleUps(t *rapid.T) *scaleUps {
	s := &scaleUps{t: t, now: kubetest.Start, nodes: map[string]*corev1.Node{}, claims: map[string]*unstructured.Unstructured{}}
	budget := kubetest.Budget("hub", "docker.io", func(b *v1alpha1.PullBudget) {
		b.Spec.Limit = &v1alpha1.Limit{Source: v1alpha1.Fixed, Pulls: 3, Window: &metav1.Duration{Duration: time.Minute}}
	})
	var err error
	s.rules, err = ruleset.NewRules([]v1alpha1.PullBudget{budget}, []v1alpha1.PacePolicy{kubetest.Policy("default", func(p *v1alpha1.PacePolicy) { p.Spec.Nodes = &v1alpha1.Nodes{Hold: true} })})
	if err != nil {
		t.Fatal(err)
	}
	for i := range 6 {
		name := fmt.Sprint("old-", i)
		s.nodes[name] = kubetest.Node(name, kubetest.Listing("docker.io/acme/agent:1"), allocatable("4", "8Gi", "110"), func(n *corev1.Node) {
			n.CreationTimestamp = metav1.NewTime(kubetest.Start.Add(-100 * time.Hour))
		})
	}
	s.begin(nil)
	return s
}

// begin starts a controller with what the last one wrote down.
func (s *scaleUps) begin(state *engine.State) {
	s.tr, s.e = NewTracker(), engine.New(engine.Config{})
	if state != nil {
		s.e.Restore(s.now, *state)
	}
	var world engine.World
	add := func(events []engine.Event) { world.Events = append(world.Events, events...) }
	add([]engine.Event{{Shape: &engine.ImageShape{Image: "docker.io/acme/agent:1", Manifests: 1}}})
	add(s.tr.NodesHoldable(s.now, true))
	add(s.tr.Rules(s.rules))
	add(s.tr.DaemonSet(s.now, kubetest.DaemonSet("agent")))
	add(s.tr.NodePool(s.now, kubetest.NodePool("general", nil)))
	for _, name := range slices.Sorted(maps.Keys(s.claims)) {
		add(s.tr.NodeClaim(s.now, s.claims[name]))
	}
	for _, name := range slices.Sorted(maps.Keys(s.nodes)) {
		add(s.tr.Node(s.now, s.nodes[name]))
	}
	s.e.Replace(s.now, world)
}

func (s *scaleUps) observe(events []engine.Event) {
	for _, ev := range events {
		s.e.Observe(s.now, ev)
	}
}

// edit changes a node in the cluster and shows it to the tracker.
func (s *scaleUps) edit(name string, change func(*corev1.Node)) {
	n := s.nodes[name].DeepCopy()
	change(n)
	s.nodes[name] = n
	s.observe(s.tr.Node(s.now, n))
}

func (s *scaleUps) claim() {
	s.made++
	name := fmt.Sprint("c-", s.made)
	c := makeClaim(name, func(u *unstructured.Unstructured) { u.SetCreationTimestamp(metav1.NewTime(s.now)) })
	if rapid.Bool().Draw(s.t, "launched") {
		withField("fake://n-"+name, "status", "providerID")(c)
	}
	s.claims[name] = c
	s.observe(s.tr.NodeClaim(s.now, c))
}

// register makes a node, either for a claim or without one.
func (s *scaleUps) register() {
	s.made++
	name, ofClaim := fmt.Sprint("n-", s.made), ""
	var open []string
	for _, claim := range slices.Sorted(maps.Keys(s.claims)) {
		if s.nodes["n-"+claim] == nil {
			open = append(open, claim)
		}
	}
	if len(open) > 0 && rapid.Bool().Draw(s.t, "of a claim") {
		ofClaim = rapid.SampledFrom(open).Draw(s.t, "claim")
		name = "n-" + ofClaim
	}
	held := rapid.Bool().Draw(s.t, "registers held")
	n := kubetest.Node(name, func(n *corev1.Node) {
		n.UID, n.CreationTimestamp = types.UID(name), metav1.NewTime(s.now)
		n.Spec.ProviderID = "fake://" + name
		n.Spec.Taints = []corev1.Taint{kubetest.NoSchedule(corev1.TaintNodeNotReady)}
		if held {
			n.Spec.Taints = append(n.Spec.Taints, kubetest.NoSchedule(v1alpha1.Taint))
		}
		if ofClaim != "" {
			n.Labels[inspect.LabelNodePool] = "general"
		}
	})
	s.nodes[name] = n
	s.observe(s.tr.Node(s.now, n))
	if c := s.claims[ofClaim]; c != nil {
		named := c.DeepCopy()
		withField(name, "status", "nodeName")(named)
		s.claims[ofClaim] = named
		s.observe(s.tr.NodeClaim(s.now, named))
	}
}

// cycle does what the controller does in one cycle.
func (s *scaleUps) cycle() {
	s.observe(s.tr.Advance(s.now))
	d := s.e.Decide(s.now)
	hold, pass := s.tr.Waiting(d)
	let := map[string]engine.Release{}
	for _, r := range d.Releases {
		for _, n := range s.tr.ChooseNodes(r) {
			let[n.Name] = r
		}
	}
	for _, w := range hold {
		if let[w.Node.Name].Reason != "" {
			s.t.Fatalf("node %s is let go and held in one turn", w.Node.Name)
		}
		s.edit(w.Node.Name, func(n *corev1.Node) { gate.HoldNode(n, w.Until) })
	}
	for _, w := range pass {
		if gate.NodeHeld(w.Node) {
			let[w.Node.Name] = engine.Release{Reason: core.Excluded}
			continue
		}
		s.observe(s.tr.ExemptNode(s.now, w.Node, core.Excluded))
	}
	for _, stale := range s.tr.NodesWithStaleMarks(s.now) {
		let[stale.Node.Name] = engine.Release{Reason: stale.Reason}
	}
	for _, name := range slices.Sorted(maps.Keys(let)) {
		n := s.nodes[name]
		s.observe([]engine.Event{{Released: new(let[name].Booking(inspect.NodePodID(n), d.ID))}})
		s.tr.MarkNodeReleasing(n, true)
		s.edit(name, func(n *corev1.Node) {
			gate.ReleaseNode(n, v1alpha1.ReleaseMark{Decision: d.ID, Time: s.now, Reason: string(let[name].Reason)})
		})
	}
}

func (s *scaleUps) pick(subject string, match func(*corev1.Node) bool) string {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(s.nodes)) {
		if match(s.nodes[name]) {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		s.t.Skip("no such node") // rapid draws another action
	}
	return rapid.SampledFrom(names).Draw(s.t, subject)
}

func isFree(n *corev1.Node) bool { return !gate.NodeHeld(n) }

func (s *scaleUps) start(name string) {
	s.edit(name, func(n *corev1.Node) {
		n.Spec.Taints = slices.DeleteFunc(slices.Clone(n.Spec.Taints), func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeNotReady })
		n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	})
}

func (s *scaleUps) pulls(name string) { s.edit(name, kubetest.Listing("docker.io/acme/agent:1")) }

func (s *scaleUps) actions() map[string]func(*rapid.T) {
	return map[string]func(*rapid.T){
		"claim":    func(*rapid.T) { s.claim() },
		"register": func(*rapid.T) { s.register() },
		"turn":     func(*rapid.T) { s.cycle() },
		"time": func(t *rapid.T) {
			s.now = s.now.Add(time.Duration(rapid.IntRange(1, 90).Draw(t, "seconds")) * time.Second)
		},
		"starts": func(*rapid.T) { s.start(s.pick("starts", func(n *corev1.Node) bool { return !inspect.TakesPods(n) })) },
		"pulls": func(*rapid.T) {
			s.pulls(s.pick("pulls", func(n *corev1.Node) bool { return isFree(n) && len(n.Status.Images) == 0 }))
		},
		"a person": func(*rapid.T) {
			s.edit(s.pick("untainted", gate.NodeHeld), func(n *corev1.Node) { untaintByHand(n) })
		},
		"taint comes back": func(*rapid.T) {
			s.edit(s.pick("tainted", func(n *corev1.Node) bool { return isFree(n) && !gate.NodeReleasedAt(n).IsZero() }), func(n *corev1.Node) {
				n.Spec.Taints = append(slices.Clone(n.Spec.Taints), kubetest.NoSchedule(v1alpha1.Taint))
			})
		},
		"node ends": func(*rapid.T) {
			name := s.pick("gone", func(n *corev1.Node) bool { return n.UID != "" })
			delete(s.nodes, name)
			s.observe(s.tr.NodeGone(name))
		},
		"claim ends": func(t *rapid.T) {
			if len(s.claims) == 0 {
				t.Skip("no claim") // rapid draws another action
			}
			name := rapid.SampledFrom(slices.Sorted(maps.Keys(s.claims))).Draw(t, "claim")
			delete(s.claims, name)
			s.observe(s.tr.NodeClaimGone(name))
		},
		"another leader": func(*rapid.T) {
			state := s.e.Export()
			s.begin(&state)
		},
		"": s.check,
	}
}

func untaintByHand(n *corev1.Node) {
	n.Spec.Taints = slices.DeleteFunc(slices.Clone(n.Spec.Taints), func(t corev1.Taint) bool { return t.Key == v1alpha1.Taint })
}

// check fails if more units are reserved than nodes, existing or asked for, may still need.
func (s *scaleUps) check(t *rapid.T) {
	cold := 0
	for _, n := range s.nodes {
		if len(n.Status.Images) == 0 {
			cold++
		}
	}
	for name := range s.claims {
		if s.nodes["n-"+name] == nil {
			cold++
		}
	}
	s.e.Decide(s.now)
	if open := s.e.Export().Accounts[0].Open; open > core.Units(cold) {
		t.Fatalf("%d units are set aside for %d cold nodes", open, cold)
	}
}

// TestNodesComeAndGo lets nodes and claims come and go in random order, while leaders change and
// people interfere. In the end every node is free, no units are reserved, and nothing is
// remembered.
func TestNodesComeAndGo(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s := newScaleUps(t)
		t.Repeat(s.actions())
		for range 40 {
			s.now = s.now.Add(time.Minute)
			s.cycle()
			for _, name := range slices.Sorted(maps.Keys(s.nodes)) {
				if n := s.nodes[name]; isFree(n) {
					s.start(name)
					s.pulls(name)
				}
			}
		}
		for _, name := range slices.Sorted(maps.Keys(s.claims)) {
			s.observe(s.tr.NodeClaimGone(name))
		}
		s.now = s.now.Add(time.Hour)
		s.cycle()
		for name, n := range s.nodes {
			if gate.NodeHeld(n) || n.Labels[v1alpha1.LabelHeld] != "" {
				t.Errorf("node %s is held for ever: %v", name, n.Annotations)
			}
		}
		if len(s.tr.arrivals.byNode)+len(s.tr.arrivals.bundles)+len(s.tr.arrivals.claims) > 0 {
			t.Errorf("left behind: arrivals %v, bundles %v, claims %v", s.tr.arrivals.byNode, s.tr.arrivals.bundles, s.tr.arrivals.claims)
		}
		if open := s.e.Export().Accounts[0].Open; open != 0 {
			t.Errorf("%d units are set aside for nothing", open)
		}
	})
}
