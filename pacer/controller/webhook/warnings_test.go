package webhook

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/test/shop"
)

// makeWeb returns a Deployment of two pods.
func makeWeb(image string, edit ...func(*appsv1.Deployment)) *appsv1.Deployment {
	d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}, Spec: appsv1.DeploymentSpec{Replicas: new(int32(2))}}
	d.Spec.Template.Spec.Containers = []corev1.Container{{Name: "app", Image: image}}
	for _, e := range edit {
		e(d)
	}
	return d
}

// byHelm marks a Deployment as installed by Helm.
func byHelm(d *appsv1.Deployment) {
	d.Annotations = map[string]string{"meta.helm.sh/release-name": "web"}
}

// People without the plugin learn this when they write a workload.
func TestWarningsOfAWrite(t *testing.T) {
	t.Parallel()
	const image = "acme/web:1"
	size := func(n int32) func(*appsv1.Deployment) { return func(d *appsv1.Deployment) { d.Spec.Replicas = &n } }
	recreate := func(d *appsv1.Deployment) { d.Spec.Strategy.Type = appsv1.RecreateDeploymentStrategyType }
	shadow := shop.Policy()
	shadow.Spec.Mode = v1alpha1.Shadow
	few := shop.Policy()
	few.Spec.MaxGatedPerNamespace = new(int32(1))
	unread := shop.Budget(5)
	cases := map[string]struct {
		old, next *appsv1.Deployment
		budget    *v1alpha1.PullBudget
		policy    *v1alpha1.PacePolicy
		change    func(*Webhook)
		want      []string
	}{
		"created, too many": {next: makeWeb(image), budget: readBudget(1),
			want: []string{"pace: deploy/web needs 1-2 pulls. Docker Hub has 1 left, so the last pod starts by 13:00 UTC. To start sooner, use a pull secret."}},
		"changed, enough": {old: makeWeb("acme/web:0"), next: makeWeb(image), budget: readBudget(2),
			want: []string{"pace: deploy/web needs 1-2 pulls. Docker Hub has 2 left, so all its pods start now."}},
		"by Helm, which would give up before": {next: makeWeb(image, byHelm), budget: readBudget(1), want: []string{
			"pace: deploy/web needs 1-2 pulls. Docker Hub has 1 left, so the last pod starts by 13:00 UTC. To start sooner, use a pull secret.",
			// An hour until 13:00, and the five minutes that Helm waits anyway.
			"pace: Helm waits 5 minutes by default, and with --rollback-on-failure (--atomic) it then rolls back. Set --timeout 65m."}},
		"by Helm, enough": {next: makeWeb(image, byHelm), budget: readBudget(2),
			want: []string{"pace: deploy/web needs 1-2 pulls. Docker Hub has 2 left, so all its pods start now."}},
		"grown":               {old: makeWeb(image), next: makeWeb(image, size(3)), budget: readBudget(0), want: []string{"pace: deploy/web needs 1 pull. Docker Hub's rate limit is exhausted, so the last pod starts by 13:00 UTC. To start sooner, use a pull secret."}},
		"shrunk":              {old: makeWeb(image, size(3)), next: makeWeb(image), budget: readBudget(0)},
		"the same":            {old: makeWeb(image), next: makeWeb(image), budget: readBudget(0)},
		"no pods":             {next: makeWeb(image, size(0)), budget: readBudget(0)},
		"stopped":             {next: makeWeb(image, func(d *appsv1.Deployment) { d.Spec.Paused = true }), budget: readBudget(0)},
		"of no registry":      {next: makeWeb("ghcr.io/a/b"), budget: readBudget(0)},
		"not read yet":        {next: makeWeb(image), budget: unread, want: []string{"pace: deploy/web needs 1-2 pulls. Docker Hub's rate limit is not known yet, so the last pod starts at an unknown time. To start sooner, use a pull secret."}},
		"all at once, enough": {next: makeWeb(image, recreate), budget: readBudget(2)},
		"all at once": {next: makeWeb(image, recreate), budget: readBudget(1),
			want: []string{"pace: deploy/web needs 1-2 pulls. Docker Hub has 1 left. With strategy Recreate, pods cannot be held, so some pulls may be throttled."}},
		"only watched": {next: makeWeb(image), budget: readBudget(1), policy: shadow,
			want: []string{"pace: deploy/web needs 1-2 pulls. Docker Hub has 1 left. In Shadow mode, pulls may be throttled. In Enforce mode, the last pod would start by 13:00 UTC."}},
		"only watched, enough": {next: makeWeb(image), budget: readBudget(2), policy: shadow},
		"more than are held": {next: makeWeb(image), budget: readBudget(1), policy: few, want: []string{
			"pace: deploy/web needs 1-2 pulls. Docker Hub has 1 left, so the last pod starts by 13:00 UTC. To start sooner, use a pull secret.",
			"pace: At most 1 pod per namespace can be held, and 0 already are, so the rest of deploy/web starts now."}},
		"a typing error":               {next: makeWeb("acme/web:typo"), budget: readBudget(5), change: withoutImages, want: []string{"pace: docker.io has no acme/web:typo. Pods of deploy/web cannot start."}},
		"a typing error, only watched": {next: makeWeb("acme/web:typo"), budget: readBudget(5), policy: shadow, change: withoutImages, want: []string{"pace: docker.io has no acme/web:typo. Pods of deploy/web cannot start."}},
		"nobody takes turns":           {next: makeWeb(image), budget: readBudget(0), change: func(w *Webhook) { w.ControllerRuns = func() bool { return false } }},
		"others are priced":            {next: makeWeb(image), budget: readBudget(0), change: func(w *Webhook) { w.prices <- struct{}{}; w.prices <- struct{}{} }},
		"not everything seen":          {next: makeWeb(image), budget: readBudget(0), change: func(w *Webhook) { w.seen.Store(false) }},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if tc.policy == nil {
				tc.policy = shop.Policy()
			}
			w := makeWebhook(t, shop.Namespace(nil), tc.budget)
			w.rule(t, tc.budget, tc.policy)
			if tc.change != nil {
				tc.change(w)
			}
			if diff := cmp.Diff(tc.want, warned(t, w, "Deployment", tc.next, tc.old)); diff != "" {
				t.Errorf("warnings (-want +got):\n%s", diff)
			}
		})
	}
}

// withoutImages makes the registry have no image.
func withoutImages(w *Webhook) {
	w.Manifests = func(context.Context, ruleset.Budgeted) int { return v1alpha1.NoImage }
}

// warned returns the warnings for whoever writes next over old.
func warned[T any](t *testing.T, w *Webhook, kind string, next, old *T) []string {
	t.Helper()
	resp := w.warn(t.Context(), admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{
		Kind: metav1.GroupVersionKind{Group: "apps", Version: "v1", Kind: kind}, Namespace: "shop", Name: "web", Object: shop.Raw(next), OldObject: shop.Raw(old),
	}})
	if !resp.Allowed || len(resp.Patches) > 0 {
		t.Errorf("answer %+v, want it allowed as it is", resp)
	}
	return resp.Warnings
}

// Pods that never wait get a warning if pulls would be refused. A DaemonSet pulls on each node.
func TestWarningsOfWhatIsNeverHeld(t *testing.T) {
	t.Parallel()
	w := makeWebhook(t, shop.Namespace(nil), readBudget(1))
	template := makeWeb("acme/web:1").Spec.Template
	daemons := &appsv1.DaemonSet{Spec: appsv1.DaemonSetSpec{Template: template}}
	want := []string{"pace: ds/web needs 2 pulls. Docker Hub has 1 left. These pods are never held, so some pulls may be throttled."}
	if diff := cmp.Diff(want, warned(t, w, "DaemonSet", daemons, nil)); diff != "" {
		t.Errorf("a DaemonSet (-want +got):\n%s", diff)
	}
	if got := warned(t, w, "DaemonSet", daemons, daemons); got != nil {
		t.Errorf("a DaemonSet that does not change: %q", got)
	}
	set := &appsv1.StatefulSet{Spec: appsv1.StatefulSetSpec{Replicas: new(int32(2)), Template: template}}
	want = []string{"pace: sts/web needs 1-2 pulls. Docker Hub has 1 left. These pods are never held, so some pulls may be throttled."}
	if diff := cmp.Diff(want, warned(t, w, "StatefulSet", set, nil)); diff != "" {
		t.Errorf("a StatefulSet (-want +got):\n%s", diff)
	}
	if got := warned(t, w, "Job", set, nil); got != nil {
		t.Errorf("another kind: %q", got)
	}
}

// The API server cuts a warning at 256 bytes. Ours are shorter.
func TestWarningsAreShort(t *testing.T) {
	t.Parallel()
	q := v1alpha1.PodQuote{At: shop.Start, Verdict: "hold", Pods: 9}
	for i := range 2 * maxWarnings {
		q.Accounts = append(q.Accounts, v1alpha1.QuotedAccount{Account: fmt.Sprintf("%s/%s@%d", strings.Repeat("r", 200), strings.Repeat("i", 200), i), Needs: v1alpha1.Range{Max: 5}})
	}
	q.Finish = v1alpha1.Forecast{From: metav1.NewTime(shop.Start), To: metav1.NewTime(shop.Start.Add(48 * time.Hour))}
	got := warnings("deploy/"+strings.Repeat("n", 63), q)
	for _, text := range got {
		if len(text) > 256 {
			t.Errorf("%d bytes: %s", len(text), text)
		}
	}
	if want := maxWarnings + 2; len(got) > want {
		t.Errorf("%d warnings, want %d at most", len(got), want)
	}
	q.Accounts = q.Accounts[:1]
	q.Accounts[0].Account = "docker.io/anonymous"
	const want = "pace: deploy/web needs 0-5 pulls. Docker Hub's rate limit is not known yet, so the last pod starts by Mar 3 12:00 UTC. To start sooner, use a pull secret."
	if got := warnings("deploy/web", q)[0]; got != want {
		t.Errorf("%s\nwant\n%s", got, want)
	}
}

// Twelve pods, twelve nodes with capacity and 50 of 100 pulls left: a quarter of the pods may share a node.
func TestAWarningSaysWherePodsGo(t *testing.T) {
	t.Parallel()
	never := shop.Policy()
	never.Spec.Placement = &v1alpha1.Placement{Follow: v1alpha1.FollowNever}
	for want, policy := range map[string]*v1alpha1.PacePolicy{
		"pace: deploy/web needs 4 pulls instead of 12: 8 pods join nodes that have the image. Docker Hub has 50 left, so all its pods start now.": shop.Policy(),
		"pace: deploy/web needs 1-12 pulls. Docker Hub has 50 left, so all its pods start now.":                                                   never,
	} {
		budget := readBudget(50)
		w := makeWebhook(t, shop.Namespace(nil), budget)
		w.rule(t, budget, policy)
		for i := range 12 {
			n := shop.Node(fmt.Sprintf("roomy-%d", i))
			n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
			n.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse("110")}
			w.fleet.Node(n)
		}
		next := makeWeb("acme/web:1", func(d *appsv1.Deployment) { d.Spec.Replicas = new(int32(12)) })
		if diff := cmp.Diff([]string{want}, warned(t, w, "Deployment", next, nil)); diff != "" {
			t.Errorf("(-want +got)\n%s", diff)
		}
	}
}

func TestNoWarningTellsOfAWaitThatDoesNotCome(t *testing.T) {
	t.Parallel()
	quote := v1alpha1.PodQuote{Verdict: v1alpha1.QuoteAllow, Accounts: []v1alpha1.QuotedAccount{
		{Account: "docker.io/hub", Free: new(int64(0)), Needs: v1alpha1.Range{Max: 2}},
	}}
	if got := warnings("deploy/web", quote); len(got) != 1 || !strings.HasSuffix(got[0], "Its pods start now, but some pulls may be throttled.") {
		t.Errorf("pods that start now and may need more than is left get %q", got)
	}
}

// A probe found no pulls left five minutes ago. That is still news if the window is an hour, but not if it is 90 s.
func TestWarningsFromAnOldProbeResult(t *testing.T) {
	t.Parallel()
	probed := func(window time.Duration, edit ...func(*v1alpha1.PullBudget)) *v1alpha1.PullBudget {
		b := readBudget(0)
		b.Status.Accounts[0].SentAt = new(metav1.NewMicroTime(shop.Start.Add(-5 * time.Minute)))
		b.Status.Accounts[0].Window.Duration = window
		for _, e := range edit {
			e(b)
		}
		return b
	}
	plenty := func(b *v1alpha1.PullBudget) { b.Status.Accounts[0].Available[0].Units = 12 }
	declared := func(b *v1alpha1.PullBudget) {
		b.Spec.Limit = &v1alpha1.Limit{Source: v1alpha1.Fixed, Pulls: 100, Window: &b.Status.Accounts[0].Window}
	}
	recreate := func(d *appsv1.Deployment) { d.Spec.Strategy.Type = appsv1.RecreateDeploymentStrategyType }
	const needs = "pace: deploy/web needs 1-2 pulls. "
	for name, tc := range map[string]struct {
		budget *v1alpha1.PullBudget
		next   *appsv1.Deployment
		want   []string
	}{
		"within its window": {probed(time.Hour), makeWeb("acme/web:1"), []string{
			needs + "Docker Hub's rate limit is exhausted (probed 5m ago), so the last pod starts by 12:55 UTC. To start sooner, use a pull secret."}},
		"older than its window": {probed(90 * time.Second), makeWeb("acme/web:1", byHelm), []string{
			needs + "Docker Hub's remaining quota is not known (probed 5m ago), so Pace probes again before it starts the pods."}},
		"older than its window, and enough was left": {probed(90*time.Second, plenty), makeWeb("acme/web:1"), []string{
			needs + "Docker Hub had 12 left (probed 5m ago), so all its pods start now."}},
		"older than its window, pods that never wait": {probed(90 * time.Second), makeWeb("acme/web:1", recreate), nil},
		"the limit has been declared since": {probed(90*time.Second, declared), makeWeb("acme/web:1"), []string{
			needs + "Docker Hub's rate limit is exhausted, so the last pod starts by 12:02 UTC. To start sooner, use a pull secret."}},
	} {
		w := makeWebhook(t, shop.Namespace(nil), tc.budget)
		w.rule(t, tc.budget, shop.Policy())
		if diff := cmp.Diff(tc.want, warned(t, w, "Deployment", tc.next, nil)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
