package estimate

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// readBudget returns a PullBudget for Docker Hub with 100 pulls an hour. free is what rollouts may
// use.
func readBudget(free int64, edit ...func(*v1alpha1.AccountStatus)) v1alpha1.PullBudget {
	b := kubetest.Budget("hub", "docker.io")
	a := v1alpha1.AccountStatus{
		Account: "docker.io/anonymous", Limit: 100, Window: metav1.Duration{Duration: time.Hour}, SentAt: new(metav1.NewMicroTime(kubetest.Start)),
		Available: []v1alpha1.ClassUnits{{Class: "rollout", Units: free}, {Class: "batch", Units: 0}},
	}
	for _, e := range edit {
		e(&a)
	}
	b.Status.Accounts = []v1alpha1.AccountStatus{a}
	return b
}

func TestQuoteSaysWhetherPodsWait(t *testing.T) {
	t.Parallel()
	// With 100 an hour, one unit comes back after 36 s at the soonest, and all by the end of the
	// hour. The wait is in whole minutes.
	missing := func(units int) v1alpha1.Forecast {
		return v1alpha1.Forecast{From: metav1.NewTime(kubetest.Start.Add(time.Duration(units) * 36 * time.Second).Truncate(time.Minute)), To: metav1.NewTime(kubetest.Start.Add(time.Duration((units+99)/100) * time.Hour))}
	}
	type answer struct {
		Verdict, Reason string
		Finish          v1alpha1.Forecast
		Unknown         int
	}
	cases := map[string]struct {
		budget v1alpha1.PullBudget
		edit   func(*ToQuote)
		want   answer
	}{
		"enough":                {readBudget(2), nil, answer{Verdict: "allow"}},
		"one short":             {readBudget(1), nil, answer{"hold", "WaitingForBudget", missing(1), 0}},
		"others wait before it": {readBudget(1, func(a *v1alpha1.AccountStatus) { a.Demand = 100 }), nil, answer{"hold", "WaitingForBudget", missing(101), 0}},
		"of another class":      {readBudget(9), func(q *ToQuote) { q.Class = core.ClassBatch }, answer{"hold", "WaitingForBudget", missing(2), 0}},
		"no limit":              {readBudget(0, func(a *v1alpha1.AccountStatus) { *a = v1alpha1.AccountStatus{Account: a.Account, Unlimited: true} }), nil, answer{Verdict: "allow"}},
		"not read yet":          {kubetest.Budget("hub", "docker.io"), nil, answer{"hold", "WaitingForReading", v1alpha1.Forecast{}, 1}},
		"a window of nothing":   {readBudget(0, func(a *v1alpha1.AccountStatus) { a.Window = metav1.Duration{} }), nil, answer{"hold", "WaitingForBudget", v1alpha1.Forecast{}, 1}},
		"nobody takes turns":    {readBudget(0), func(q *ToQuote) { q.ControllerRuns = false }, answer{Verdict: "unknown", Unknown: 1}},
		"no node":               {readBudget(9), func(q *ToQuote) { q.Fleet = NewFleet() }, answer{Verdict: "allow", Unknown: 1}},
		"its account is paused": {readBudget(9, func(a *v1alpha1.AccountStatus) {
			since, until := metav1.NewMicroTime(kubetest.Start.Add(-time.Minute)), metav1.NewMicroTime(kubetest.Start.Add(2*time.Hour))
			a.Breaker = &v1alpha1.BreakerStatus{State: "paused", Kept: &v1alpha1.BreakerKept{State: "paused", Class: "Throttled", Since: &since, Until: &until, Opened: 1}}
		}), nil, answer{"hold", "BreakerOpen", v1alpha1.Forecast{From: metav1.NewTime(kubetest.Start.Add(2 * time.Hour)), To: metav1.NewTime(kubetest.Start.Add(2 * time.Hour))}, 0}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			budgets := []v1alpha1.PullBudget{tc.budget}
			in := ToQuote{
				ToPrice: ToPrice{Namespace: kubetest.Namespace("shop"), Template: makeTemplate(spread), Replicas: 2, Rules: mustRules(t, budgets),
					Fleet: FleetOf([]corev1.Node{*kubetest.Node("a"), *kubetest.Node("b")}, nil)},
				Budgets: budgets, Manifests: func(core.Image) int { return 1 }, Class: core.ClassRollout, Now: kubetest.Start, ControllerRuns: true,
			}
			if tc.edit != nil {
				tc.edit(&in)
			}
			q := Quote(in)
			got := answer{q.Verdict, q.Reason, q.Finish, len(q.Unknown)}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("quote (-want +got):\n%s\n%v", diff, q.Unknown)
			}
		})
	}
}

// TestQuoteCountsTheNodesThatPodsBring: twenty pods find no capacity on the five nodes that have their
// image. Each may bring a new node, which pulls the image, and what the DaemonSet runs there.
func TestQuoteCountsTheNodesThatPodsBring(t *testing.T) {
	t.Parallel()
	full := func(n *corev1.Node) {
		kubetest.Listing("docker.io/acme/web:1")(n)
		n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
		n.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse("0")}
	}
	fleet := NewFleet()
	for i := range 5 {
		fleet.Node(kubetest.Node(fmt.Sprint("n", i), full))
	}
	budgets := []v1alpha1.PullBudget{readBudget(100)}
	in := ToQuote{
		ToPrice: ToPrice{Namespace: kubetest.Namespace("shop"), Template: makeTemplate(), Replicas: 20, Rules: mustRules(t, budgets), Fleet: fleet, Follow: &engine.Follow{MinNodes: 3},
			Adds: Additions{Autoscaler: true, DaemonSets: []*appsv1.DaemonSet{agentOf("logs", "acme/logs:1")}}},
		Budgets: budgets, Manifests: func(core.Image) int { return 1 }, Class: core.ClassRollout, Now: kubetest.Start, ControllerRuns: true,
	}
	q := Quote(in)
	if q.Needs.Max != 40 || q.Verdict != v1alpha1.QuoteAllow {
		t.Errorf("needs %+v, %s, want 40 units at most: %+v", q.Needs, q.Verdict, q.Images)
	}
	in.Adds.Autoscaler = false
	if q := Quote(in); q.Needs.Max != 0 {
		t.Errorf("needs %+v where no node is ever added, want nothing", q.Needs)
	}
}

// TestQuoteKnowsWhatPullsCost: if we know what earlier pulls cost, the range is smaller, unless
// that is not certain.
func TestQuoteKnowsWhatPullsCost(t *testing.T) {
	t.Parallel()
	learned := func(batches int32) func(*v1alpha1.AccountStatus) {
		return func(a *v1alpha1.AccountStatus) {
			a.ChargePerPull = []v1alpha1.ChargePerPull{{Host: "docker.io", Manifests: 2, Mean: "1", Samples: 9, Batches: batches, Most: 1}}
		}
	}
	cases := map[string]struct {
		budget    v1alpha1.PullBudget
		manifests int
		want      v1alpha1.Range
	}{
		"nothing known":       {readBudget(9), 0, v1alpha1.Range{Min: 1, Max: 2}},
		"one manifest":        {readBudget(9), 1, v1alpha1.Range{Min: 1, Max: 1}},
		"an index":            {readBudget(9), 2, v1alpha1.Range{Min: 1, Max: 2}},
		"an index, learned":   {readBudget(9, learned(2)), 2, v1alpha1.Range{Min: 1, Max: 1}},
		"an index, seen once": {readBudget(9, learned(1)), 2, v1alpha1.Range{Min: 1, Max: 2}},
	}
	for name, tc := range cases {
		budgets := []v1alpha1.PullBudget{tc.budget}
		q := Quote(ToQuote{
			ToPrice: ToPrice{Namespace: kubetest.Namespace("shop"), Template: makeTemplate(), Replicas: 1, Rules: mustRules(t, budgets), Fleet: FleetOf([]corev1.Node{*kubetest.Node("a")}, nil)},
			Budgets: budgets, Manifests: func(core.Image) int { return tc.manifests }, Now: kubetest.Start, ControllerRuns: true,
		})
		if q.Needs != tc.want || q.Whole() != (tc.manifests > 0) {
			t.Errorf("%s: %+v, whole %t, want %+v", name, q.Needs, q.Whole(), tc.want)
		}
	}
}

// Ten pods with imagePullPolicy Always send two requests each. On the one cold node, the pull has four more.
func TestQuoteCountsStartsAgainstALimitOnRequests(t *testing.T) {
	t.Parallel()
	for free, wantVerdict := range map[int64]string{24: "allow", 23: "hold"} {
		budgets := []v1alpha1.PullBudget{readBudget(free, func(a *v1alpha1.AccountStatus) {
			a.Counts = v1alpha1.CountsRequests
			a.Window.Duration = time.Minute
		})}
		template := makeTemplate()
		template.Spec.Containers[0].ImagePullPolicy = corev1.PullAlways
		quote := Quote(ToQuote{
			ToPrice: ToPrice{
				Namespace: kubetest.Namespace("shop"), Template: template, Replicas: 10, Rules: mustRules(t, budgets),
				Fleet: FleetOf([]corev1.Node{*kubetest.Node("a")}, nil),
			},
			Budgets: budgets, Manifests: func(core.Image) int { return 1 }, Class: core.ClassRollout, Now: kubetest.Start, ControllerRuns: true,
		})
		if needs := quote.Accounts[0].Needs; quote.Verdict != wantVerdict || needs.Max != 24 {
			t.Errorf("%d requests are free: verdict %s and needs %+v, want %s and 24", free, quote.Verdict, needs, wantVerdict)
		}
	}
}

// TestQuoteIsShort: if each node has an account, the quote lists few of them, but its sum has all.
func TestQuoteIsShort(t *testing.T) {
	t.Parallel()
	budget := kubetest.Budget("hub", "docker.io", func(b *v1alpha1.PullBudget) { b.Spec.Egress = &v1alpha1.Egress{PerNode: true} })
	fleet := NewFleet()
	for i := range 3 * maxQuoted {
		fleet.Node(kubetest.Node(fmt.Sprintf("n%02d", i)))
	}
	scarce := v1alpha1.AccountStatus{Account: "docker.io/anonymous@node/n77", Limit: 5, Window: metav1.Duration{Duration: time.Hour},
		Available: []v1alpha1.ClassUnits{{Class: "rollout", Units: 5}}}
	budget.Status.Accounts = []v1alpha1.AccountStatus{scarce}
	q := Quote(ToQuote{
		ToPrice: ToPrice{Namespace: kubetest.Namespace("shop"), Template: makeTemplate(spread), Replicas: 3 * maxQuoted, Rules: mustRules(t, []v1alpha1.PullBudget{budget}), Fleet: fleet},
		Budgets: []v1alpha1.PullBudget{budget}, Manifests: func(core.Image) int { return 1 }, Class: core.ClassRollout, Now: kubetest.Start, ControllerRuns: true,
	})
	if len(q.Accounts) != maxQuoted || len(q.Images) != maxQuoted {
		t.Errorf("%d accounts and %d images, want %d of each", len(q.Accounts), len(q.Images), maxQuoted)
	}
	if q.LeftOut != 2*maxQuoted || q.Needs.Max != 3*maxQuoted {
		t.Errorf("%d accounts left out and %d units in all, want %d and %d", q.LeftOut, q.Needs.Max, 2*maxQuoted, 3*maxQuoted)
	}
	if again, err := v1alpha1.ParsePodQuote(q.String()); err != nil || !cmp.Equal(q, again, cmpopts.EquateEmpty()) {
		t.Errorf("it does not survive the annotation: %v\n%s", err, cmp.Diff(q, again))
	}
}

func TestTerms(t *testing.T) {
	t.Parallel()
	strategy := func(kind appsv1.DeploymentStrategyType) *appsv1.Deployment {
		return &appsv1.Deployment{Spec: appsv1.DeploymentSpec{Strategy: appsv1.DeploymentStrategy{Type: kind}}}
	}
	deployment := workload.Owner{Kind: "Deployment", Namespace: "shop", Name: "web"}
	cases := map[string]struct {
		edit func(*ruleset.Template, *v1alpha1.PacePolicy)
		want core.Reason
	}{
		"held": {func(*ruleset.Template, *v1alpha1.PacePolicy) {}, ""},
		"recreated": {func(t *ruleset.Template, _ *v1alpha1.PacePolicy) {
			t.Deployment = strategy(appsv1.RecreateDeploymentStrategyType)
		}, core.Recreate},
		"watched":         {func(_ *ruleset.Template, p *v1alpha1.PacePolicy) { p.Spec.Mode = v1alpha1.Shadow }, core.Shadow},
		"of a DaemonSet":  {func(t *ruleset.Template, _ *v1alpha1.PacePolicy) { t.Owner.Kind = "DaemonSet" }, core.Excluded},
		"not opted in":    {func(t *ruleset.Template, _ *v1alpha1.PacePolicy) { t.Namespace.Labels = nil }, core.NotOptedIn},
		"no such budget":  {func(t *ruleset.Template, _ *v1alpha1.PacePolicy) { t.Pods.Spec.Containers[0].Image = "ghcr.io/a/b" }, core.NoBudget},
		"not known where": {func(t *ruleset.Template, _ *v1alpha1.PacePolicy) { t.Namespace = nil }, core.NotOptedIn},
	}
	for name, tc := range cases {
		template := ruleset.Template{Namespace: kubetest.Namespace("shop"), Owner: deployment, Pods: makeTemplate(), Deployment: strategy(appsv1.RollingUpdateDeploymentStrategyType)}
		policy := kubetest.Policy("default")
		tc.edit(&template, &policy)
		before := template.Pods.DeepCopy()
		got := mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, policy).Terms(template)
		if got.Reason != tc.want || got.Hold != (tc.want == "") {
			t.Errorf("%s: held %t, reason %q, want %q", name, got.Hold, got.Reason, tc.want)
		}
		if diff := cmp.Diff(before, template.Pods); diff != "" {
			t.Errorf("%s: the template was changed:\n%s", name, diff)
		}
	}
}

// TestFleetKeepsUp: a fleet forgets what is gone, such as pods, nodes, and images that a node no
// longer lists.
func TestFleetKeepsUp(t *testing.T) {
	t.Parallel()
	const image = "docker.io/acme/web:1"
	cases := map[string]struct {
		change func(*Fleet)
		warm   int
		nodes  int
	}{
		"as it was":       {func(*Fleet) {}, 2, 3},
		"its list grew":   {func(f *Fleet) { f.Node(kubetest.Node("c", kubetest.Listing(image))) }, 3, 3},
		"its list shrank": {func(f *Fleet) { f.Node(kubetest.Node("a")) }, 1, 3},
		"a node is gone":  {func(f *Fleet) { f.NodeGone("a") }, 1, 2},
		"the pod is gone": {func(f *Fleet) { f.PodGone(inspect.PodID(kubetest.Pod("1", 1))) }, 1, 3},
		"the pod is finished": {func(f *Fleet) {
			f.Pod(kubetest.Pod("1", 1, kubetest.Running("b"), func(p *corev1.Pod) { p.Status.Phase = corev1.PodSucceeded }))
		}, 1, 3},
		"the node of a pod is gone and comes back": {func(f *Fleet) { f.NodeGone("b"); f.Node(kubetest.Node("b")) }, 2, 3},
		"everything is gone": {func(f *Fleet) {
			f.NodeGone("a")
			f.NodeGone("b")
			f.NodeGone("c")
			f.PodGone(inspect.PodID(kubetest.Pod("1", 1)))
		}, 0, 0},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := NewFleet()
			f.Pod(kubetest.Pod("1", 1, kubetest.Running("b"))) // seen before its node
			f.Node(kubetest.Node("a", kubetest.Listing("index.docker.io/acme/web:1")))
			f.Node(kubetest.Node("b"))
			f.Node(kubetest.Node("c"))
			tc.change(f)
			rows := priceRows(ToPrice{Namespace: kubetest.Namespace("shop"), Template: makeTemplate(), Replicas: 1, Fleet: f,
				Rules: mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")})})
			warm, nodes := 0, len(f.fittingNodes(&makeTemplate().Spec))
			for _, r := range rows {
				warm += r.Warm
			}
			if warm != tc.warm || nodes != tc.nodes {
				t.Errorf("%d warm of %d nodes, want %d of %d", warm, nodes, tc.warm, tc.nodes)
			}
			if nodes == 0 && len(f.nodes)+len(f.pods) > 0 {
				t.Errorf("%d nodes and %d pods are remembered", len(f.nodes), len(f.pods))
			}
		})
	}
}

// BenchmarkQuote quotes five images on 10,000 nodes, each with 50 images and 10 pods.
func BenchmarkQuote(b *testing.B) {
	const nodes, pods = 10_000, 10
	fleet := NewFleet()
	for i := range nodes {
		name := fmt.Sprintf("n%05d", i)
		n := kubetest.Node(name, func(n *corev1.Node) {
			n.Labels["pool"] = fmt.Sprint("p", i%7)
			n.Spec.Taints = []corev1.Taint{{Key: "team", Value: "shop", Effect: corev1.TaintEffectNoSchedule}}
			for j := range inspect.ListedImages {
				name := fmt.Sprintf("docker.io/acme/image-%d", (i+j)%500)
				n.Status.Images = append(n.Status.Images, corev1.ContainerImage{Names: []string{name + ":1", name + "@sha256:" + fmt.Sprintf("%064d", (i+j)%500)}})
			}
		})
		fleet.Node(n)
		for j := range pods {
			fleet.Pod(kubetest.Pod(fmt.Sprint(j), i, kubetest.Running(name)))
		}
	}
	template := makeTemplate(spread, func(t *corev1.PodTemplateSpec) {
		t.Spec.NodeSelector = map[string]string{corev1.LabelTopologyZone: "a"}
		t.Spec.Tolerations = []corev1.Toleration{{Key: "team", Operator: corev1.TolerationOpEqual, Value: "shop"}}
		t.Spec.Affinity.NodeAffinity = &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{
			{MatchExpressions: []corev1.NodeSelectorRequirement{{Key: "pool", Operator: corev1.NodeSelectorOpIn, Values: []string{"p0", "p1", "p2", "p3", "p4", "p5", "p6"}}}}}}}
		for i := range 4 {
			t.Spec.Containers = append(t.Spec.Containers, corev1.Container{Name: fmt.Sprint("c", i), Image: fmt.Sprintf("acme/image-%d:1", i)})
		}
	})
	budgets := []v1alpha1.PullBudget{readBudget(10)}
	rules, err := ruleset.NewRules(budgets, []v1alpha1.PacePolicy{kubetest.Policy("default")})
	if err != nil {
		b.Fatal(err)
	}
	in := ToQuote{
		ToPrice: ToPrice{Namespace: kubetest.Namespace("shop"), Template: template, Replicas: 3000, Rules: rules, Fleet: fleet},
		Budgets: budgets, Manifests: func(core.Image) int { return 2 }, Class: core.ClassRollout, Now: kubetest.Start, ControllerRuns: true,
	}
	for b.Loop() {
		if q := Quote(in); q.Nodes != nodes {
			b.Fatalf("%d nodes", q.Nodes)
		}
	}
}

// CRI-O gets the manifest when a kubelet of 1.35 checks a pull secret again. A quote must not promise that this is
// free, and no pod waits for a pull that may never come.
func TestQuoteCountsPullSecretsThatMayBeChecked(t *testing.T) {
	t.Parallel()
	fleet := NewFleet()
	for _, name := range []string{"n1", "n2", "n3"} {
		fleet.Node(kubetest.Node(name, kubetest.Listing("docker.io/acme/web:1"), func(n *corev1.Node) {
			n.Status.NodeInfo.ContainerRuntimeVersion, n.Status.NodeInfo.KubeletVersion = "cri-o://1.35.0", "v1.35.0"
		}))
	}
	budgets := []v1alpha1.PullBudget{readBudget(0)}
	template := makeTemplate(func(p *corev1.PodTemplateSpec) {
		p.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "hub"}}
	})
	q := Quote(ToQuote{
		ToPrice: ToPrice{Namespace: kubetest.Namespace("shop"), Template: template, Replicas: 2, Rules: mustRules(t, budgets), Fleet: fleet},
		Budgets: budgets, Manifests: func(core.Image) int { return 1 }, Class: core.ClassRollout, Now: kubetest.Start, ControllerRuns: true,
	})
	// Two pods go to two of the three nodes at most, and each asks for one manifest or none.
	if want := (v1alpha1.Range{Max: 2}); q.Needs != want || q.Images[0].Why != WhySecret || q.Verdict != v1alpha1.QuoteAllow {
		t.Errorf("needs %v (%s), %s; want %v for the pull secret, and no wait", q.Needs, q.Images[0].Why, q.Verdict, want)
	}
}
