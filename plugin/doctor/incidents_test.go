package doctor

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate"
)

const (
	hubDenies = `failed to resolve reference "IMAGE": pull access denied, repository does not exist or may require authorization: server message: insufficient_scope: authorization failed`
	notFound  = `rpc error: code = NotFound desc = failed to resolve reference "IMAGE": IMAGE: not found`
	webImage  = "docker.io/acme/web:1.0" // every node of a healthy cluster has it
	newImage  = "docker.io/acme/web:2.0"
)

func owned(p *corev1.Pod, kind, name string) *corev1.Pod {
	p.OwnerReferences = []metav1.OwnerReference{{Kind: kind, Name: name, Controller: new(true)}}
	return p
}

// allFail lets one workload fail for each image, each on a new node.
func allFail(message string, images ...string) func(builder) {
	return func(b builder) {
		for i, image := range images {
			name := fmt.Sprint("new-", i)
			b.node(name, "containerd://2.1.4", "amd64", time.Hour)
			b.Nodes[len(b.Nodes)-1].Status.Images = nil
			b.waits("shop", name, image, name, strings.ReplaceAll(message, "IMAGE", image))
		}
	}
}

// throttled lets a changed pod be throttled on each of four nodes.
func throttled(change func(i int, p *corev1.Pod)) func(builder) {
	return func(b builder) {
		for i := range 4 {
			change(i, b.waits("shop", "web", newImage, fmt.Sprint("node-", i+1), hubLimit))
		}
	}
}

func ofDaemonSet(_ int, p *corev1.Pod) { owned(p, "DaemonSet", "network") }

func runsOf(kind, label string) func(builder) {
	return throttled(func(i int, p *corev1.Pod) { owned(p, kind, fmt.Sprint("run", i)).Labels[label] = "build" })
}

func noSandbox(message string) func(builder) {
	return func(b builder) {
		b.event("Pod", "shop", b.pod("shop", "web", "two", webImage, "node-1", 2*time.Minute).Name, reasonSandbox, "Failed to create pod sandbox: "+message, time.Minute)
	}
}

// incident is a cluster, and words that its diagnosis and fixes must and must not contain.
type incident struct {
	plant       func(builder)
	want, never []string
}

func checkIncidents(t *testing.T, incidents map[string]incident) {
	t.Helper()
	for name, tc := range incidents {
		b := healthy()
		tc.plant(b)
		d := Diagnose(b.Snapshot, Scope{}, nil)
		var page strings.Builder
		if err := view.DiagnosisPage(&page, d, view.Style{Now: now}); err != nil {
			t.Fatal(err)
		}
		for _, fix := range d.Fixes {
			page.WriteString(fix.Change)
		}
		text := strings.Join(strings.Fields(page.String()), " ")
		missing := lists.Filter(tc.want, func(words string) bool { return !strings.Contains(text, words) })
		wrong := lists.Filter(tc.never, func(words string) bool { return strings.Contains(text, words) })
		if len(missing)+len(wrong) > 0 {
			t.Errorf("%s: doctor does not say %q, and says %q:\n%s", name, missing, wrong, &page)
		}
	}
}

func TestFaultsGetTheirOwnAdvice(t *testing.T) {
	t.Parallel()
	deleted := []string{"have been deleted"}
	fine := []string{"are fine", "Keep the nodes"}
	sandbox := []string{"sandbox (pause) image is missing", "pull secrets do not apply", "then pin it", "on node-1"}
	podAdvice := []string{"pods' credentials", "create a pull secret", "let Pace", "waiting-pods"}
	checkIncidents(t, map[string]incident{
		"a deleted catalog":    {allFail(notFound, "public.ecr.aws/acme/a:1", "public.ecr.aws/acme/b:1"), deleted, fine},
		"a retention policy":   {allFail(notFound, "harbor.corp/acme/a:1", "harbor.corp/acme/b:1"), deleted, fine},
		"deleted repositories": {allFail(hubDenies, "docker.io/acme/a:1", "docker.io/acme/b:1"), deleted, fine},
		"the last copies":      {allFail(notFound, webImage), []string{"copies on node-1", "Keep the nodes", "export"}, nil},
		"Docker Hub denies everything": {allFail(hubDenies, "docker.io/library/nginx:1.27", "docker.io/library/kong:3", "docker.io/acme/a:1"),
			[]string{"is the likely cause (3 pods"}, []string{"ShortName", "other credentials", "create a pull secret"}},
		"a name without its registry": {allFail(hubDenies, "docker.io/library/billing:1"), []string{"ShortName"}, nil},
		"containerd's sandbox":        {noSandbox(`failed to get sandbox image "hub.corp/pause:3.5": 401 Unauthorized`), sandbox, podAdvice},
		"CRI-O's sandbox":             {noSandbox(`initializing source docker://hub.corp/pause:3.9: reading manifest 3.9 in hub.corp/pause: manifest unknown`), sandbox, podAdvice},
		"a throttled sandbox":         {noSandbox(`failed to get sandbox image "docker.io/rancher/pause:3.6": ` + hubLimit), sandbox, podAdvice},
		"the policy Never": {func(b builder) {
			b.waits("shop", "op", "operator:local", "node-1", "").Status.ContainerStatuses[0].State.Waiting = &corev1.ContainerStateWaiting{Reason: "ErrImageNeverPull"}
		}, []string{"nothing was pulled", "load the image", "change imagePullPolicy"}, []string{"docker.io", "remove the image", "now pulling"}},
		"latest with IfNotPresent": {func(b builder) { b.runs("shop", "db", "acme/db:latest", "node-1") }, []string{"HEALTHY"}, nil},
	})
}

func TestRunsOfOneDefinitionAreOneWorkload(t *testing.T) {
	t.Parallel()
	jobs := func(first int) func(builder) {
		return throttled(func(i int, p *corev1.Pod) { owned(p, "Job", fmt.Sprint("report-", first+i)) })
	}
	one := []string{"4 nodes, 1 workload)"}
	checkIncidents(t, map[string]incident{
		"a CronJob":                   {jobs(29541000), append(one, "shop/cronjob/report"), nil},
		"Jobs named by dates":         {jobs(20260301), []string{"4 workloads)"}, nil},
		"a scale set":                 {runsOf("EphemeralRunner", "actions.github.com/scale-set-name"), one, nil},
		"a Tekton task":               {runsOf("TaskRun", "tekton.dev/task"), one, nil},
		"a random part in the middle": {throttled(func(i int, p *corev1.Pod) { owned(p, "Build", fmt.Sprint("app-x2lq", 4+i, "-step")) }), one, nil},
		"an unknown operator":         {throttled(func(i int, p *corev1.Pod) { owned(p, "Build", fmt.Sprint("app-x2lq", 4+i)) }), one, nil},
	})
}

func TestCredentialsAreOfferedForAnonymousPulls(t *testing.T) {
	t.Parallel()
	offered := []string{"1 create a pull secret"}
	checkIncidents(t, map[string]incident{
		"Docker Hub":     {allFail(hubLimit, newImage), append(offered, "patch serviceaccount default", "status.phase=Pending"), nil},
		"a Job":          {throttled(func(_ int, p *corev1.Pod) { owned(p, "Job", "once") }), offered, []string{"kubectl delete"}},
		"two registries": {allFail("429 Too Many Requests", newImage, "quay.io/acme/a:1"), []string{`[{"name":"pull-docker-io"},{"name":"pull-quay-io"}]`}, nil},
		"unread ServiceAccounts": {func(b builder) {
			b.Unread[Secrets] = "forbidden"
			b.roll(newImage, hubLimit)
		}, []string{"patch deployment web"}, []string{"patch serviceaccount"}},
		"a secret of another registry": {func(b builder) {
			b.secret("shop", "ghcr", "")
			b.secret("shop", "dockerhub", "")
			owned(b.failsWith(hubLimit, "ghcr"), "EphemeralRunner", "runner")
		}, []string{"docker-registry pull-docker-io"}, []string{"docker-registry ghcr", "kubectl apply"}},
		"a cache's own pulls": {allFail("toomanyrequests: You have reached your unauthenticated pull rate limit.", "harbor.corp/hub/a:1"), nil, offered},
		"no logins":           {allFail("429 Too Many Requests", "registry.k8s.io/a:1"), nil, offered},
		"static pods":         {throttled(func(_ int, p *corev1.Pod) { p.Annotations = map[string]string{corev1.MirrorPodAnnotationKey: "1"} }), nil, append(offered, "let Pace")},
	})
}

func TestPaceIsOfferedOnlyForPodsThatItHoldsOrPlaces(t *testing.T) {
	t.Parallel()
	pace := []string{"let Pace"}
	checkIncidents(t, map[string]incident{
		"a Deployment":   {allFail(hubLimit, newImage), pace, nil},
		"a DaemonSet":    {throttled(ofDaemonSet), nil, pace},
		"kube-system":    {throttled(func(_ int, p *corev1.Pod) { p.Namespace = "kube-system" }), nil, pace},
		"a critical pod": {throttled(func(_ int, p *corev1.Pod) { p.Spec.PriorityClassName = "system-cluster-critical" }), nil, pace},
		"nodeName": {func(b builder) {
			p := owned(b.waits("shop", "web", newImage, "node-1", hubLimit), "Job", "once")
			b.Workloads = []Workload{{Owner: workload.OwnerOf(p), Pods: &p.Spec}}
		}, nil, pace},
	})
}

func TestAReplayDoesNotPackADaemonSet(t *testing.T) {
	t.Parallel()
	b := healthy()
	throttled(ofDaemonSet)(b)
	allFail(hubLimit, "docker.io/acme/api:2")(b)
	d := Diagnose(b.Snapshot, Scope{}, nil)
	pace := d.Fixes[len(d.Fixes)-1]
	replay, runs := Replay(b.Snapshot, Scope{}, d, &Limit{Pulls: 3, Window: time.Hour})
	if replay.Not != "" || !strings.Contains(pace.Title, "only 1 of the 5") {
		t.Fatalf("replay %+v of the fix %q", replay, pace.Title)
	}
	result, err := simulate.Run(t.Context(), runs[len(runs)-1].Scenario, simulate.Options{Now: time.Now})
	if err != nil {
		t.Fatal(err)
	}
	if got := result.Policies[0]; got.UnitsCharged != 5 || *got.MakespanSeconds < 3600 {
		t.Errorf("%d pulls in %v s, want 5 in over an hour", got.UnitsCharged, *got.MakespanSeconds)
	}
}
