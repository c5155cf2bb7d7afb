package tracking

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// TestNodesThatAreAccountsComeAndGo adds, removes and relabels nodes in random order. Some are
// accounts of their own, by one budget or by two. Once time advances, the tracker must know the
// same as if the nodes had been there from the start.
func TestNodesThatAreAccountsComeAndGo(t *testing.T) {
	t.Parallel()
	perNode := func(label string) func(*v1alpha1.PullBudget) {
		return func(b *v1alpha1.PullBudget) {
			b.Spec.Egress = &v1alpha1.Egress{PerNode: true, NodeSelector: &metav1.LabelSelector{MatchLabels: map[string]string{label: "yes"}}}
		}
	}
	rules := mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io"), kubetest.Budget("own", "docker.io", perNode("own")), kubetest.Budget("public", "docker.io", perNode("public"))}, kubetest.Policy("default"))
	rapid.Check(t, func(t *rapid.T) {
		begin := func() *Tracker {
			tr := NewTracker()
			tr.Namespace(kubetest.Namespace("shop"))
			tr.Rules(rules)
			return tr
		}
		pods := func(tr *Tracker) {
			for i := range 3 {
				tr.Pod(kubetest.Start, kubetest.Pod("v1", i))
			}
		}
		tr, nodes := begin(), map[string]*corev1.Node{}
		pods(tr)
		announced := map[string]bool{}
		note := func(events []engine.Event) {
			for _, ev := range events {
				if ev.Account != nil {
					announced[string(ev.Account.ID)] = true
				}
				delete(announced, string(ev.AccountGone))
			}
		}
		note(tr.World().Events)
		for range rapid.IntRange(1, 12).Draw(t, "changes") {
			name := fmt.Sprint("n", rapid.IntRange(0, 3).Draw(t, "node"))
			if nodes[name] != nil && rapid.Bool().Draw(t, "leaves") {
				delete(nodes, name)
				note(tr.NodeGone(name))
				continue
			}
			nodes[name] = kubetest.Node(name, func(n *corev1.Node) {
				for _, label := range []string{"own", "public"} {
					if rapid.Bool().Draw(t, label) {
						n.Labels[label] = "yes"
					}
				}
			})
			note(tr.Node(kubetest.Start, nodes[name]))
		}
		note(tr.Advance(kubetest.Start))
		fresh := begin()
		for _, name := range slices.Sorted(maps.Keys(nodes)) {
			fresh.Node(kubetest.Start, nodes[name])
		}
		pods(fresh)
		fresh.Advance(kubetest.Start)
		if diff := cmp.Diff(fresh.World(), tr.World()); diff != "" {
			t.Fatalf("(-nodes at first +nodes that came and went):\n%s", diff)
		}
		if len(announced) != len(tr.accounts.byID) {
			t.Fatalf("%d accounts were announced, want %d", len(announced), len(tr.accounts.byID))
		}
	})
}

// TestNodesThatServeEachOtherAreFound adds and removes what serves images. What the PullBudget says
// of its registry wins.
func TestNodesThatServeEachOtherAreFound(t *testing.T) {
	t.Parallel()
	spegel := func(image string) *appsv1.DaemonSet {
		return &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Namespace: "spegel", Name: "mirror", UID: "1"},
			Spec: appsv1.DaemonSetSpec{Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "registry", Image: image}}}}}}
	}
	embedded := func(label string) *corev1.Node {
		return kubetest.Node("n1", func(n *corev1.Node) { n.Labels[label] = "true" })
	}
	tests := map[string]struct {
		says                v1alpha1.Peers
		comes               func(*Tracker) []engine.Event
		goes                func(*Tracker) []engine.Event
		before, during, end bool
	}{
		"Spegel": {
			comes: func(tr *Tracker) []engine.Event {
				return tr.DaemonSet(kubetest.Start, spegel("ghcr.io/spegel-org/spegel:v0.8.1@sha256:00"))
			},
			goes:   func(tr *Tracker) []engine.Event { return tr.DaemonSetGone(kubetest.Start, "spegel", "mirror") },
			during: true,
		},
		"k3s": {
			comes: func(tr *Tracker) []engine.Event {
				return tr.Node(kubetest.Start, embedded("p2p.k3s.cattle.io/enabled"))
			},
			goes:   func(tr *Tracker) []engine.Event { return tr.NodeGone("n1") },
			during: true,
		},
		"RKE2, switched off": {
			comes: func(tr *Tracker) []engine.Event {
				return tr.Node(kubetest.Start, embedded("p2p.rke2.cattle.io/enabled"))
			},
			goes:   func(tr *Tracker) []engine.Event { return tr.Node(kubetest.Start, kubetest.Node("n1")) },
			during: true,
		},
		"another DaemonSet": {
			comes: func(tr *Tracker) []engine.Event {
				return tr.DaemonSet(kubetest.Start, spegel("ghcr.io/acme/spegel-exporter:1"))
			},
			goes: func(tr *Tracker) []engine.Event { return tr.DaemonSetGone(kubetest.Start, "spegel", "mirror") },
		},
		"not for this registry": {
			says:  v1alpha1.PeersNever,
			comes: func(tr *Tracker) []engine.Event { return tr.DaemonSet(kubetest.Start, spegel("spegel")) },
			goes:  func(tr *Tracker) []engine.Event { return tr.DaemonSetGone(kubetest.Start, "spegel", "mirror") },
		},
		"declared": {
			says:   v1alpha1.PeersAlways,
			comes:  func(tr *Tracker) []engine.Event { return tr.DaemonSet(kubetest.Start, spegel("spegel")) },
			goes:   func(tr *Tracker) []engine.Event { return tr.DaemonSetGone(kubetest.Start, "spegel", "mirror") },
			before: true, during: true, end: true,
		},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr := NewTracker()
			last := false
			take := func(events []engine.Event) bool {
				for _, ev := range events {
					if ev.Account != nil {
						last = ev.Account.Settings.Peers
					}
				}
				return last
			}
			rules := mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io", func(b *v1alpha1.PullBudget) { b.Spec.Peers = tc.says })})
			before := take(tr.Rules(rules))
			during := take(append(tc.comes(tr), tr.Advance(kubetest.Start)...))
			if end := take(append(tc.goes(tr), tr.Advance(kubetest.Start)...)); before != tc.before || during != tc.during || end != tc.end {
				t.Errorf("nodes are taken to serve each other before, with and after it: %t, %t, %t, want %t, %t, %t", before, during, end, tc.before, tc.during, tc.end)
			}
		})
	}
}

func inShop(m *v1alpha1.BudgetMatch) {
	m.NamespaceSelector = &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: "shop"}}
}

func TestPodsThatABudgetWithALoginMeansAndThatCarryNone(t *testing.T) {
	t.Parallel()
	named := func(m *v1alpha1.BudgetMatch) { inShop(m); m.PullSecretNames = []string{"hub"} }
	web := workload.Owner{Kind: "Deployment", Namespace: "shop", Name: "web"}
	tests := map[string]struct {
		match func(*v1alpha1.BudgetMatch)
		pod   *corev1.Pod
		want  []workload.Owner
	}{
		"the secret is there":       {named, kubetest.Pod("1", 1, kubetest.WithSecrets("other", "hub")), nil},
		"another secret":            {named, kubetest.Pod("1", 1, kubetest.WithSecrets("other")), []workload.Owner{web}},
		"no secret":                 {named, kubetest.Pod("1", 1), []workload.Owner{web}},
		"no name is declared":       {inShop, kubetest.Pod("1", 1), []workload.Owner{web}},
		"none declared, one there":  {inShop, kubetest.Pod("1", 1, kubetest.WithSecrets("other")), nil},
		"of that service account":   {func(m *v1alpha1.BudgetMatch) { m.ServiceAccounts = []string{"web"} }, kubetest.Pod("1", 1, func(p *corev1.Pod) { p.Spec.ServiceAccountName = "web" }), []workload.Owner{web}},
		"of another account":        {func(m *v1alpha1.BudgetMatch) { m.ServiceAccounts = []string{"web"} }, kubetest.Pod("1", 1), nil},
		"of another registry":       {named, kubetest.Pod("1", 1, func(p *corev1.Pod) { p.Spec.Containers[0].Image = "ghcr.io/a/b:1" }), nil},
		"meant by its secret alone": {func(m *v1alpha1.BudgetMatch) { m.PullSecretNames = []string{"hub"} }, kubetest.Pod("1", 1), nil},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr := NewTracker()
			tr.Rules(mustRules(t, []v1alpha1.PullBudget{kubetest.LoginBudget(tc.match)}))
			tr.Pod(kubetest.Start, tc.pod) // its namespace was not seen yet
			if got := tr.Anonymous("login"); got != nil {
				t.Errorf("before the namespace is seen: %v", got)
			}
			tr.Namespace(kubetest.Namespace("shop"))
			if diff := cmp.Diff(tc.want, tr.Anonymous("login")); diff != "" {
				t.Errorf("without a login (-want +got):\n%s", diff)
			}
			tr.PodGone(inspect.PodID(tc.pod))
			if got := tr.Anonymous("login"); got != nil {
				t.Errorf("after the pod is gone: %v", got)
			}
		})
	}
}

func TestAnonymousBudgetsMissNoLogin(t *testing.T) {
	t.Parallel()
	tr := NewTracker()
	tr.Rules(mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("login", "docker.io", func(b *v1alpha1.PullBudget) {
		b.Spec.Match = &v1alpha1.BudgetMatch{}
		inShop(b.Spec.Match)
	})}))
	tr.Namespace(kubetest.Namespace("shop"))
	tr.Pod(kubetest.Start, kubetest.Pod("1", 1))
	if got := tr.Anonymous("login"); got != nil {
		t.Errorf("%v should carry a login for a budget without one", got)
	}
}

func TestAccountsOfAPull(t *testing.T) {
	t.Parallel()
	withSecret := func(names ...string) func(*v1alpha1.PullBudget) {
		return func(b *v1alpha1.PullBudget) {
			b.Spec.Match = &v1alpha1.BudgetMatch{PullSecretNames: names}
			b.Spec.Identity = v1alpha1.Credentials
			b.Spec.Credentials = &v1alpha1.BudgetCredentials{SecretName: names[0]}
		}
	}
	onNodes := func(value string) func(*v1alpha1.PullBudget) {
		return func(b *v1alpha1.PullBudget) {
			b.Spec.Egress = &v1alpha1.Egress{NodeSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"nat": value}}}
		}
	}
	cases := map[string]struct {
		budgets []v1alpha1.PullBudget
		image   string
		want    []core.AccountID
	}{
		"anonymous":         {[]v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, "nginx", []core.AccountID{"docker.io/anonymous"}},
		"names of the hub":  {[]v1alpha1.PullBudget{kubetest.Budget("hub", "index.docker.io")}, "registry-1.docker.io/a/b", []core.AccountID{"docker.io/anonymous"}},
		"another registry":  {[]v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, "ghcr.io/a/b", nil},
		"secret is special": {[]v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io"), kubetest.Budget("paid", "docker.io", withSecret("hub-secret"))}, "nginx", []core.AccountID{"docker.io/hub-secret"}},
		"secret not used":   {[]v1alpha1.PullBudget{kubetest.Budget("paid", "docker.io", withSecret("other"))}, "nginx", nil},
		"by node, then rest": {[]v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io"), kubetest.Budget("nat-b", "docker.io", onNodes("b"))}, "nginx",
			[]core.AccountID{"docker.io/anonymous@nat-b", "docker.io/anonymous"}},
		"through a cache": {[]v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io", func(b *v1alpha1.PullBudget) { b.Spec.UpstreamOf = []string{"cache.corp"} })},
			"cache.corp/library/nginx", []core.AccountID{"docker.io/anonymous"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr := makeTracker(t)
			tr.Rules(mustRules(t, tc.budgets, kubetest.Policy("default")))
			p := kubetest.Pod("v1", 1, func(p *corev1.Pod) {
				p.Spec.Containers[0].Image = tc.image
				p.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "hub-secret"}}
			})
			got := groupsOf(tr.Pod(kubetest.Start, p))[0].Images[0].Accounts
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("accounts (-want +got):\n%s", diff)
			}
		})
	}
}

func TestANewBudgetMovesPodsToNewGroups(t *testing.T) {
	t.Parallel()
	tr := NewTracker()
	tr.Namespace(kubetest.Namespace("shop"))
	tr.Node(kubetest.Start, kubetest.Node("n1"))
	tr.Rules(mustRules(t, nil, kubetest.Policy("default")))
	before := groupsOf(tr.Pod(kubetest.Start, kubetest.Pod("v1", 1)))[0]
	events := tr.Rules(mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, kubetest.Policy("default")))
	if events[0].Account == nil {
		t.Errorf("first event %+v, want the account", events[0])
	}
	after := groupsOf(events)
	if len(after) != 1 || after[0].ID == before.ID || len(after[0].Images[0].Accounts) != 1 {
		t.Fatalf("groups %+v, want a new one with an account", after)
	}
	if last := events[len(events)-1]; last.GroupGone != before.ID {
		t.Errorf("last event %+v, want the end of the old group", last)
	}
	if got := tr.NewImages(); len(got) != 1 || got[0].Image != "docker.io/acme/web:v1" {
		t.Errorf("new images %v, want acme/web:v1", got)
	}
	if tr.BudgetOf("docker.io/anonymous") != "hub" {
		t.Errorf("budget of the account is %q", tr.BudgetOf("docker.io/anonymous"))
	}
}

func TestPerNodeAccounts(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Rules(mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io", func(b *v1alpha1.PullBudget) {
		b.Spec.Egress = &v1alpha1.Egress{PerNode: true}
	})}, kubetest.Policy("default")))
	want := []core.AccountID{"docker.io/anonymous@node/n1", "docker.io/anonymous@node/n2", "docker.io/anonymous@node/n3"}
	if diff := cmp.Diff(want, tr.Accounts("hub")); diff != "" {
		t.Errorf("accounts (-want +got):\n%s", diff)
	}
	node := tr.Node(kubetest.Start, kubetest.Node("n4"))
	if len(node) == 0 || node[0].Node == nil || node[0].Node.Egress != "node/n4" {
		t.Errorf("a new node announced %+v, want it in its own group", node)
	}
	if accounts := tr.Advance(kubetest.Start); len(accounts) == 0 || accounts[0].Account == nil || accounts[0].Account.Egress != "node/n4" {
		t.Errorf("then %+v was announced, want the account of the node", accounts)
	}
}
