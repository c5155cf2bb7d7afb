package tracking

import (
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

// webPod returns a pod with the label app=web.
func webPod(hash string, edit ...func(*corev1.Pod)) *corev1.Pod {
	return kubetest.Pod(hash, 1, slices.Insert(edit, 0, func(p *corev1.Pod) { p.Labels["app"] = "web" })...)
}

// avoidsWeb gives a pod required anti-affinity to the label app=web.
func avoidsWeb(edit func(*corev1.PodAffinityTerm)) func(*corev1.Pod) {
	term := corev1.PodAffinityTerm{TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "web"}}}
	if edit != nil {
		edit(&term)
	}
	return func(p *corev1.Pod) {
		p.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{term}}}
	}
}

func withHostPort(port corev1.ContainerPort) func(*corev1.Pod) {
	return func(p *corev1.Pod) { p.Spec.Containers[0].Ports = []corev1.ContainerPort{port} }
}

// lastGroups returns the groups as last announced, by revision.
func lastGroups(events []engine.Event) map[string]engine.Group {
	groups := map[string]engine.Group{}
	for _, g := range groupsOf(events) {
		groups[g.Revision] = g
	}
	return groups
}

func countsPodsOf(g, other engine.Group) bool {
	return slices.ContainsFunc(g.Separations, func(rule engine.Separation) bool { return slices.Contains(other.CountedAs, rule.Pods) })
}

func TestWhichPodsARuleCounts(t *testing.T) {
	t.Parallel()
	type term = corev1.PodAffinityTerm
	plain := func(*corev1.Pod) {}
	inBank := func(p *corev1.Pod) { p.Namespace = "bank" }
	byHash := []string{"pod-template-hash"}
	spreads := func(when corev1.UnsatisfiableConstraintAction, keys []string) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{
				TopologyKey: corev1.LabelHostname, MaxSkew: 2, WhenUnsatisfiable: when, MatchLabelKeys: keys,
				LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "web"}},
			}}
		}
	}
	port := withHostPort(corev1.ContainerPort{HostPort: 80})
	portOn := func(ip string) func(*corev1.Pod) { return withHostPort(corev1.ContainerPort{HostPort: 80, HostIP: ip}) }
	for name, tc := range map[string]struct {
		pod, other func(*corev1.Pod)
		want       bool
	}{
		"an old revision":      {avoidsWeb(nil), plain, true},
		"matchLabelKeys":       {avoidsWeb(func(t *term) { t.MatchLabelKeys = byHash }), plain, false},
		"mismatchLabelKeys":    {avoidsWeb(func(t *term) { t.MismatchLabelKeys = byHash }), plain, true},
		"other labels":         {avoidsWeb(nil), func(p *corev1.Pod) { p.Labels["app"] = "api" }, false},
		"no selector":          {avoidsWeb(func(t *term) { t.LabelSelector = nil }), plain, false},
		"another namespace":    {avoidsWeb(nil), inBank, false},
		"a named namespace":    {avoidsWeb(func(t *term) { t.Namespaces = []string{"bank"} }), inBank, true},
		"only a named one":     {avoidsWeb(func(t *term) { t.Namespaces = []string{"bank"} }), plain, false},
		"all namespaces":       {avoidsWeb(func(t *term) { t.NamespaceSelector = &metav1.LabelSelector{} }), inBank, true},
		"DoNotSchedule":        {spreads(corev1.DoNotSchedule, nil), plain, true},
		"a skew in a revision": {spreads(corev1.DoNotSchedule, byHash), plain, false},
		"ScheduleAnyway":       {spreads(corev1.ScheduleAnyway, nil), plain, false},
		"a host port":          {port, func(p *corev1.Pod) { inBank(p); port(p) }, true},
		"another protocol":     {port, withHostPort(corev1.ContainerPort{HostPort: 80, Protocol: corev1.ProtocolUDP}), false},
		"one address and all":  {port, portOn("10.0.0.1"), true},
		"the same address":     {portOn("10.0.0.1"), portOn("10.0.0.1"), true},
		"different addresses":  {portOn("10.0.0.1"), portOn("10.0.0.2"), false},
	} {
		for _, order := range [][]int{{0, 1}, {1, 0}} {
			pods := []*corev1.Pod{webPod("v2", tc.pod), webPod("v1", tc.other, kubetest.Running("n1"))}
			tr := makeTracker(t)
			groups := lastGroups(slices.Concat(tr.Pod(kubetest.Start, pods[order[0]]), tr.Pod(kubetest.Start, pods[order[1]])))
			if got := countsPodsOf(groups["v2"], groups["v1"]); got != tc.want {
				t.Errorf("%s, seen in the order %v: the other pod counts: %t, want %t", name, order, got, tc.want)
			}
		}
	}
}

func TestARuleFollowsNamespaceLabelsAndEndsWithItsPods(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	pod := webPod("v2", avoidsWeb(func(t *corev1.PodAffinityTerm) {
		t.NamespaceSelector = &metav1.LabelSelector{MatchLabels: map[string]string{"tier": "gold"}}
	}))
	events := slices.Concat(tr.Pod(kubetest.Start, pod), tr.Pod(kubetest.Start, webPod("v1", func(p *corev1.Pod) { p.Namespace = "bank" })))
	counts := func(more []engine.Event) bool {
		events = append(events, more...)
		return len(lastGroups(events)["v1"].CountedAs) > 0
	}
	before := counts(nil)
	labelled := counts(tr.Namespace(kubetest.Namespace("bank", func(n *corev1.Namespace) { n.Labels = map[string]string{"tier": "gold"} })))
	if after := counts(tr.PodGone(inspect.PodID(pod))); before || !labelled || after {
		t.Errorf("the pod counts at first: %t, with the label: %t, and without the rule: %t, want only with the label", before, labelled, after)
	}
}

func TestOneNamespaceCannotBurdenOthersWithSelectors(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	events := tr.Pod(kubetest.Start, webPod("v1", func(p *corev1.Pod) { p.Namespace = "bank" }))
	for i := range 2 * maxWideSelectors {
		inBank := func(t *corev1.PodAffinityTerm) { t.Namespaces = []string{"bank", fmt.Sprint("other-", i)} }
		events = append(events, tr.Pod(kubetest.Start, webPod(fmt.Sprint("r", i), avoidsWeb(inBank)))...)
	}
	if got := len(lastGroups(events)["v1"].CountedAs); got != maxWideSelectors {
		t.Errorf("%d rules count the pod, want %d", got, maxWideSelectors)
	}
}
