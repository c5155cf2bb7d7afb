package doctor

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/view"
)

// atNight returns a cluster where Docker Hub refuses a password, anonymous pulls have reached their limit, and another
// registry is down.
func atNight() builder {
	b := healthy()
	b.secret("billing", "hub", "named")
	for i := range 4 {
		message := noPassword
		if i > 1 {
			message = hubLimit
		}
		b.waits("billing", "billing", "docker.io/acme/billing:7", fmt.Sprint("node-", i+1), message).Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "hub"}}
	}
	b.waits("shop", "web", "hub.corp/acme/web:2.0", "node-2", brokenOff)
	return b
}

func TestOneWorkloadAtNight(t *testing.T) {
	t.Parallel()
	billing := Scope{Name: "deploy/billing", Namespace: "billing", Owner: workload.Owner{Kind: "Deployment", Namespace: "billing", Name: "billing"}}
	d := Diagnose(atNight().Snapshot, billing, nil)
	if d.Verdict != RateLimited {
		t.Errorf("verdict %s: %s, want the limit: no pull falls back to it from a password that is refused", d.Verdict, d.Summary)
	}
	golden(t, "scope workload at night", d)
}

func TestScopes(t *testing.T) {
	t.Parallel()
	b := atNight()
	for name, tc := range map[string]struct {
		scope Scope
		want  []string
	}{
		"cluster":      {Scope{}, []string{"throttled/docker.io", "auth/docker.io", "unreachable/hub.corp", "silently-anonymous/docker.io"}},
		"deployment":   {Scope{Name: "deploy/web", Namespace: "shop", Owner: workload.Owner{Kind: "Deployment", Namespace: "shop", Name: "web"}}, []string{"unreachable/hub.corp"}},
		"another one":  {Scope{Name: "deploy/api", Namespace: "shop", Owner: workload.Owner{Kind: "Deployment", Namespace: "shop", Name: "api"}}, []string{}},
		"replica set":  {Scope{Name: "rs/web-two", Namespace: "shop", Owner: workload.Owner{Kind: "ReplicaSet", Namespace: "shop", Name: "web-two"}}, []string{"unreachable/hub.corp"}},
		"healthy node": {Scope{Name: "node/node-9", Node: "node-9"}, []string{}},
		"node":         {Scope{Name: "node/node-2", Node: "node-2"}, []string{"auth/docker.io", "unreachable/hub.corp"}},
		"pod":          {Scope{Name: "pod/" + b.Pods[len(b.Pods)-1].Name, Namespace: "shop", Pod: b.Pods[len(b.Pods)-1].Name}, []string{"unreachable/hub.corp"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(tc.want, Diagnose(b.Snapshot, tc.scope, nil).Names()); diff != "" {
				t.Errorf("findings (-want +got)\n%s", diff)
			}
		})
	}
}

func TestMissingImagesBesideThrottlesMayBeThrottles(t *testing.T) {
	t.Parallel()
	b := healthy()
	b.waits("shop", "web", "docker.io/acme/web:2.0", "node-1", hubLimit)
	b.waits("shop", "api", "docker.io/acme/api:typo", "node-2", noTag)
	b.waits("shop", "agent", "hub.corp/acme/agent:typo", "node-3", noTag)
	b.waits("shop", "login", "docker.io/acme/login:1", "node-4", noPassword) // a 401 of Docker Hub is never a hidden throttle
	d := Diagnose(b.Snapshot, Scope{}, nil)
	for _, f := range d.Findings {
		suspect := f.Class != "Throttled" && f.Fault == string(feedback.AtLimit)
		if want := f.Check == CheckBadTag && f.Registry == "docker.io"; suspect != want {
			t.Errorf("%s of %s: a throttle in disguise is %v, want %v", f.Check, f.Registry, suspect, want)
		}
	}
}

func TestMissingImagesLongBeforeAThrottleAreMissing(t *testing.T) {
	t.Parallel()
	b := healthy()
	b.event("Pod", "shop", "gone", "Failed", `Failed to pull image "docker.io/acme/api:typo": `+noTag, 50*time.Minute)
	b.waits("shop", "web", "docker.io/acme/web:2.0", "node-1", hubLimit)
	d := Diagnose(b.Snapshot, Scope{}, nil)
	i := slices.IndexFunc(d.Findings, func(f view.Finding) bool { return f.Check == CheckBadTag })
	if i < 0 || d.Findings[i].Fault == string(feedback.AtLimit) {
		t.Errorf("findings %+v, want an image that is missing and no throttle in disguise", d.Findings)
	}
}

// A throttle that is over is reported, but not as a current one.
func TestWhatIsOverIsTold(t *testing.T) {
	t.Parallel()
	b := healthy()
	b.event("Pod", "shop", b.Pods[0].Name, "Failed", `Failed to pull image "docker.io/acme/web:1.0": `+hubLimit, 40*time.Minute)
	b.event("Pod", "shop", b.Pods[0].Name, "Failed", `Failed to pull image "docker.io/acme/web:1.0": `+hubLimit, 20*time.Minute)
	d := Diagnose(b.Snapshot, Scope{}, nil)
	if d.Verdict != WasRateLimited || len(d.Findings) != 1 {
		t.Fatalf("verdict %s with %v, want a throttle that is over", d.Verdict, d.Names())
	}
	f := d.Findings[0]
	if f.Now || !f.From.Equal(now.Add(-40*time.Minute)) || !f.To.Equal(now.Add(-20*time.Minute)) {
		t.Errorf("now %v from %v to %v, want over, from 40 to 20 minutes ago", f.Now, f.From, f.To)
	}
}

// Only events know pods that were deleted, and events name no owner.
func TestDeletedPodsCountWithTheirWorkload(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("a", 60)
	for name, tc := range map[string]struct {
		deleted, want []string
	}{
		"of a revision with pods":         {[]string{"web-one-x2lqp", "web-one-24567"}, []string{"shop/web"}},
		"of a revision without pods":      {[]string{"web-old-x2lqp", "web-old-b7kkz", "web-one-x2lqp"}, []string{"shop/web"}},
		"with names that were cut":        {[]string{long[:58] + "x2lqp", long[:58] + "b7kkz"}, []string{"shop/" + long}},
		"of a StatefulSet":                {[]string{"db-1", "db-13"}, []string{"shop/statefulset/db"}},
		"of an owner that is gone":        {[]string{"web-seed-x2lqp", "web-seed-b7kkz"}, []string{"shop/pod/web-seed-*"}},
		"of a Deployment that is gone":    {[]string{"api-79f69654f-x2lqp", "api-79f69654f-24567", "api-5d8b7c9f64-b7kkz"}, []string{"shop/api"}},
		"of a ReplicaSet that is gone":    {[]string{"web-79f69654f-x2lqp", "web-one-x2lqp"}, []string{"shop/web"}},
		"of a CronJob's Job that is gone": {[]string{"backup-29541000-x2lqp", "backup-29541000-b7kkz"}, []string{"shop/cronjob/backup"}},
		"of a task with a pod":            {[]string{"test-b7kkz-pod", "test-24567-pod-retry1"}, []string{"shop/task/test"}},
		"of two tasks that are gone":      {[]string{"lint-x2lqp-pod", "lint-b7kkz-pod", "scan-x2lqp-pod"}, []string{"shop/pod/lint-*", "shop/pod/scan-*"}},
		"of the steps of a pipeline":      {[]string{"ci-run-x2lqp-build-pod", "ci-run-b7kkz-push-pod", "ci-run-b7kkz-push-1234567890"}, []string{"shop/pod/ci-run-*"}},
		"named after commits":             {[]string{"ci-3f2a9c1-build", "ci-77aa0b4-build"}, []string{"shop/pod/ci-*"}},
		"of a scale set":                  {[]string{"arc-x2lqp-runner-b7kkz", "arc-x2lqp-runner-24567-workflow"}, []string{"shop/pod/arc-*"}},
		"of a GitLab runner":              {[]string{"runner-ab-project-1-concurrent-0-uiaeouia", "runner-ab-project-2-concurrent-1-aeouiaeo"}, []string{"shop/pod/runner-ab-*"}},
		"of Airflow":                      {[]string{"etl-load-a1uo9xke", "etl-load-7iemwq0z"}, []string{"shop/pod/etl-load-*"}},
		"that Tekton has shortened":       {[]string{"nightly" + strings.Repeat("0a", 16) + "-pod", "nightly" + strings.Repeat("1b", 16) + "-pod"}, []string{"shop/pod/nightly*"}},
		"with words that look random":     {[]string{"app-pgsql-client", "app-mssql-client", "app-python39"}, []string{"shop/pod/app-mssql-client", "shop/pod/app-pgsql-client", "shop/pod/app-python39"}},
		"that begin like a StatefulSet":   {[]string{"db-x2lqp-backup"}, []string{"shop/pod/db-*"}},
		"made by hand":                    {[]string{"web-debug", "web-shell"}, []string{"shop/pod/web-debug", "shop/pod/web-shell"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := healthy()
			b.set("shop", "web", "old", time.Hour)
			b.set("shop", long, "old", time.Hour)
			db := b.runs("shop", "data", "docker.io/acme/db:1", "node-1")
			db.Name, db.OwnerReferences[0].Kind, db.OwnerReferences[0].Name = "db-0", "StatefulSet", "db"
			task := owned(b.runs("shop", "run", "docker.io/acme/test:1", "node-1"), "TaskRun", "test-x2lqp")
			task.Name, task.Labels["tekton.dev/task"] = "test-x2lqp-pod", "test"
			for _, pod := range tc.deleted {
				b.event("Pod", "shop", pod, "Failed", `Failed to pull image "docker.io/acme/web:2.0": `+hubLimit, 10*time.Minute)
			}
			f := Diagnose(b.Snapshot, Scope{}, nil).Findings[0]
			if f.Pods != len(tc.deleted) || f.Workloads != len(tc.want) || !slices.Equal(f.Objects, tc.want) {
				t.Errorf("%d pods of %d workloads %v, want %d of %v", f.Pods, f.Workloads, f.Objects, len(tc.deleted), tc.want)
			}
		})
	}
}

// The order in which an API server lists objects does not matter, and the diagnosis does not change the snapshot.
func TestOrderOfListsChangesNothing(t *testing.T) {
	t.Parallel()
	want := asJSON(t, Diagnose(atNight().Snapshot, Scope{}, nil))
	for seed := range uint64(20) {
		s := atNight().Snapshot
		draw := rand.New(rand.NewPCG(seed, 1))
		draw.Shuffle(len(s.Pods), func(i, j int) { s.Pods[i], s.Pods[j] = s.Pods[j], s.Pods[i] })
		draw.Shuffle(len(s.Nodes), func(i, j int) { s.Nodes[i], s.Nodes[j] = s.Nodes[j], s.Nodes[i] })
		draw.Shuffle(len(s.ReplicaSets), func(i, j int) { s.ReplicaSets[i], s.ReplicaSets[j] = s.ReplicaSets[j], s.ReplicaSets[i] })
		before := asJSON(t, s)
		got := asJSON(t, Diagnose(s, Scope{}, nil))
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("seed %d (-want +got)\n%s", seed, diff)
		}
		if asJSON(t, s) != before {
			t.Fatal("the snapshot was changed")
		}
	}
}

// The diagnosis counts the pods that Pace holds, by Reason.
func TestHeldPodsAreCounted(t *testing.T) {
	t.Parallel()
	b := healthy()
	for i := range 3 {
		p := b.pod("shop", "web", "two", "docker.io/acme/web:2.0", "", time.Minute)
		p.Spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: v1alpha1.Gate}}
		if i > 0 {
			p.Status.Conditions = []corev1.PodCondition{{Type: v1alpha1.ConditionHeld, Status: corev1.ConditionTrue, Reason: "BreakerOpen"}}
		}
	}
	want := []view.Counted{{Name: "BreakerOpen", Count: 2}, {Name: "unknown", Count: 1}}
	if diff := cmp.Diff(want, Diagnose(b.Snapshot, Scope{}, nil).Held); diff != "" {
		t.Errorf("held (-want +got)\n%s", diff)
	}
}

func asJSON(t *testing.T, v any) string {
	t.Helper()
	text, err := json.MarshalIndent(v, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// large returns a cluster with 5,000 nodes and 60,000 pods. One pod in ten is refused.
func large() builder {
	b := builder{&Snapshot{Now: now, Unread: map[Part]string{}, Cut: map[Part]string{}}}
	for i := range 5000 {
		b.node(fmt.Sprint("node-", i), "containerd://2.1.4", "amd64", 48*time.Hour)
	}
	for i := range 60000 {
		node, app := fmt.Sprint("node-", i%5000), fmt.Sprint("app-", i%300)
		if i%10 == 0 {
			b.waits("shop", app, "docker.io/acme/"+app+":2", node, hubLimit)
			continue
		}
		b.runs("shop", app, "docker.io/acme/"+app+":1", node)
	}
	return b
}

func BenchmarkDiagnose(b *testing.B) {
	s := large().Snapshot
	for name, scope := range map[string]Scope{"cluster": {}, "workload": {Name: "deploy/app-0", Namespace: "shop", Owner: workload.Owner{Kind: "Deployment", Namespace: "shop", Name: "app-0"}}} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				Diagnose(s, scope, nil)
			}
		})
	}
}
