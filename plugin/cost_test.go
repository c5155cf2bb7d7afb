package plugin

import (
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/view"
)

// node returns a node with these images, and more of them up to count.
func node(name string, count int, images ...string) *corev1.Node {
	n := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{"disk": "ssd"}}}
	for _, image := range images {
		n.Status.Images = append(n.Status.Images, corev1.ContainerImage{Names: []string{image}})
	}
	for i := len(images); i < count; i++ {
		n.Status.Images = append(n.Status.Images, corev1.ContainerImage{Names: []string{fmt.Sprintf("docker.io/other/image:%d", i)}})
	}
	return n
}

func TestCost(t *testing.T) {
	t.Parallel()
	const image = "docker.io/acme/api:1"
	tainted := node("tainted", 0)
	tainted.Spec.Taints = []corev1.Taint{{Key: "x", Effect: corev1.TaintEffectNoSchedule}}
	cordoned := node("cordoned", 0)
	cordoned.Spec.Unschedulable = true
	never := budget(0)
	never.Status.Accounts[0] = v1alpha1.AccountStatus{Account: "docker.io/anonymous", Grade: "Never", Unlimited: true}
	unread := budget(0)
	unread.Status = v1alpha1.PullBudgetStatus{}
	dear := budget(5)
	dear.Status.Accounts[0].ChargePerPull = []v1alpha1.ChargePerPull{{Manifests: 2, Mean: "1.4", Samples: 9}, {Manifests: 1, Mean: "NaN", Samples: 1}}
	tests := map[string]struct {
		objects     []client.Object
		wantCode    int
		wantVerdict string
		wantNeeds   view.Units
		wantWords   []string
	}{
		"all cold, enough":       {[]client.Object{budget(3), node("a", 0), node("b", 0), node("c", 0)}, ExitOK, "allow", view.Units{Min: 1, Max: 3}, nil},
		"all cold, short":        {[]client.Object{budget(2), node("a", 0), node("b", 0), node("c", 0)}, ExitHold, "hold", view.Units{Min: 1, Max: 3}, []string{"WaitingForBudget", "helm --wait"}},
		"all warm":               {[]client.Object{budget(0), node("a", 0, image), node("b", 0, image)}, ExitOK, "allow", view.Units{}, nil},
		"one has it":             {[]client.Object{budget(9), node("a", 0, image), node("b", 0)}, ExitOK, "allow", view.Units{Max: 1}, []string{"depends on where the scheduler puts the pods"}},
		"cut list on GKE":        {[]client.Object{budget(9), onGKE(node("a", 25))}, ExitOK, "allow", view.Units{Max: 1}, []string{"some nodes list only their 25 largest images"}},
		"cut list":               {[]client.Object{budget(9), node("a", 50)}, ExitOK, "allow", view.Units{Max: 1}, []string{"some nodes list only their 50 largest images"}},
		"other name of the host": {[]client.Object{budget(0), node("a", 0, "index.docker.io/acme/api:1")}, ExitOK, "allow", view.Units{}, nil},
		"nodes that do not fit":  {[]client.Object{budget(1), node("a", 0), tainted, cordoned}, ExitOK, "allow", view.Units{Min: 1, Max: 1}, nil},
		"no node":                {[]client.Object{budget(9)}, ExitOK, "allow", view.Units{}, []string{"no node currently fits"}},
		"no limit":               {[]client.Object{never, node("a", 0)}, ExitOK, "allow", view.Units{Min: 1, Max: 2}, nil},
		"not read yet":           {[]client.Object{unread, node("a", 0)}, ExitHold, "hold", view.Units{Min: 1, Max: 2}, []string{"WaitingForReading", "has not probed it yet"}},
		"learned price":          {[]client.Object{dear, node("a", 0), node("b", 0)}, ExitOK, "allow", view.Units{Min: 1, Max: 4}, nil},
		"no budget":              {[]client.Object{node("a", 0)}, ExitOK, "allow", view.Units{Min: 1, Max: 2}, []string{"the rate limit, because there is no PullBudget. The estimate assumes PullBudget docker-hub for docker.io"}},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t, interceptor.Funcs{}, pacedCluster(tc.objects...)...)
			h.expect(h.run("cost", "deploy/api", "-o", "json"), tc.wantCode, tc.wantWords...)
			var got view.Cost
			if err := json.Unmarshal(h.out.Bytes(), &got); err != nil {
				t.Fatalf("%v: %s", err, h.out.String())
			}
			if got.Verdict != tc.wantVerdict || got.Total() != tc.wantNeeds {
				t.Errorf("%s %+v, want %s %+v", got.Verdict, got.Total(), tc.wantVerdict, tc.wantNeeds)
			}
			h.expect(h.run("cost", "deploy/api"), tc.wantCode, strings.ToUpper(tc.wantVerdict))
			h.expect(h.run("check", "rollout", "deploy/api"), tc.wantCode, `"decision": "`+tc.wantVerdict+`"`)
		})
	}
}

func TestCostWithoutController(t *testing.T) {
	t.Parallel()
	h := newHarness(t, noCRDs(), deployment("api"), node("a", 0))
	h.expect(h.run("cost", "deploy/api"), ExitOK, "UNKNOWN", "docker.io/acme/api:1", "no controller is probing the registry", "install --shadow")
	h = newHarness(t, interceptor.Funcs{}, deployment("api"), node("a", 0), budget(9))
	h.expect(h.run("cost", "deploy/api"), ExitOK, "UNKNOWN", "docker.io/anonymous: not known")
}

func TestCostOfFile(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(budget(0), node("a", 0))...)
	h.env.ReadFile = func(name string) ([]byte, error) {
		if name != "api.yaml" {
			return nil, fs.ErrNotExist
		}
		return []byte("kind: Service\nmetadata: {name: api}\n---\nkind: Deployment\nmetadata: {name: fresh}\nspec: {replicas: 2, template: {spec: {containers: [{name: app, image: acme/fresh}]}}}\n"), nil
	}
	h.expect(h.run("cost", "-f", "api.yaml"), ExitHold, "Service api is skipped", "deploy/fresh  shop", "docker.io/acme/fresh:latest")
	h.expect(h.run("cost", "-f", "api.yaml", "--image", "app=ghcr.io/acme/fresh"), ExitOK, "no PullBudget paces it")
	h.expect(h.run("cost", "-f", "none.yaml"), ExitError, "reading none.yaml")
	h.expect(h.run("cost", "deploy/none"), ExitError, "is not in namespace")
	h.expect(h.run("cost", "deploy/api", "-f", "api.yaml"), ExitUsage, "a workload or a file")
}

func TestCostSaysThatAJobWithADeadlineIsNotHeld(t *testing.T) {
	t.Parallel()
	const pods = "template: {spec: {restartPolicy: Never, containers: [{name: app, image: acme/fresh}]}}"
	for manifest, want := range map[string]string{
		"kind: Job\nspec: {" + pods + "}":                                                                           "",
		"kind: Job\nspec: {activeDeadlineSeconds: 600, " + pods + "}":                                               "Excluded",
		"kind: CronJob\nspec: {schedule: '@daily', jobTemplate: {spec: {activeDeadlineSeconds: 40, " + pods + "}}}": "Excluded",
	} {
		h := newHarness(t, interceptor.Funcs{}, pacedCluster(budget(0), node("a", 0))...)
		h.env.ReadFile = func(string) ([]byte, error) {
			return []byte("apiVersion: batch/v1\nmetadata: {name: seed}\n" + manifest), nil
		}
		h.expect(h.run("cost", "-f", "job.yaml", "-o", "json"), ExitHold)
		var cost view.Cost
		if err := json.Unmarshal(h.out.Bytes(), &cost); err != nil || cost.NotHeld != want {
			t.Errorf("%s: notHeld is %q, %v; want %q", manifest, cost.NotHeld, err, want)
		}
	}
}

// Waiting pods know when they start. The price of their workload names the same time: it does not queue behind its own
// pods.
func TestCostOfWhatIsHeld(t *testing.T) {
	t.Parallel()
	waits := heldPod("api-1", "api")
	waits.Spec.Containers = deployment("api").Spec.Template.Spec.Containers
	waits.Status.Conditions[0].Message = wording.Timed("0 free", quota.Range{From: now.Add(7 * time.Minute), To: now.Add(7 * time.Minute)})
	told := now.Add(7 * time.Minute).Format("15:04")
	h := newHarness(t, interceptor.Funcs{}, append(pacedCluster(budget(0), node("a", 0)), deployment("web"), waits)...)
	h.expect(h.run("cost", "deploy/api"), ExitHold, "by "+told)
	h.expect(h.run("cost", "deploy/web"), ExitHold, "by 15:00") // a workload without waiting pods
}

// The pulls of ten minutes ago come back within the next hour, and the user waits for 30 minutes only.
func TestRolloutOverMaxWait(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(budget(0), node("a", 0))...)
	before := read(h, deployment("api")).ResourceVersion
	h.expect(h.run("rollout", "deploy/api", "--restart"), ExitHold, "state=refused", "price=1", "free=0", "done=15:00:00..15:00:00", "longer than --max-wait 30m0s", "mirror")
	if after := read(h, deployment("api")).ResourceVersion; after != before {
		t.Error("a refused rollout changed the Deployment")
	}
	h.expect(h.run("rollout", "deploy/api", "--restart", "--max-wait", "1h"), ExitOK, "state=starting", "state=done")
	h.env.Terminal = true
	h.typeKeys("q")
	h.expect(h.run("rollout", "deploy/api", "--restart"), ExitHold, "The last pod of deploy/api starts by 15:00. The pulls use 1 unit of quota.")
}

// A tenant who may not list nodes can still start a rollout.
func TestRolloutWithoutNodes(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		if _, ok := list.(*corev1.NodeList); ok {
			return apierrors.NewForbidden(schema.GroupResource{Resource: "nodes"}, "", errText(`User "kim" cannot list resource "nodes" in API group "" at the cluster scope`))
		}
		return c.List(ctx, list, opts...)
	}}, pacedCluster(budget(0))...)
	h.expect(h.run("rollout", "deploy/api", "--restart"), ExitOK, "state=done")
	h.expect(h.run("cost", "deploy/api"), ExitOK, "estimated by the controller", "no node currently fits")
	// If the controller does not answer either, the tenant learns which right is missing.
	ns := read(h, pacedCluster()[0])
	ns.SetLabels(nil)
	if err := h.client.Update(t.Context(), ns); err != nil {
		t.Fatal(err)
	}
	h.expect(h.run("cost", "deploy/api"), ExitError, "did not answer a dry run", "cannot list nodes")
}

func TestCostNamesClocks(t *testing.T) {
	t.Parallel()
	objects := append(withAPI(func(d *appsv1.Deployment) {
		seconds := int32((2 * time.Hour).Seconds())
		d.Spec.ProgressDeadlineSeconds = &seconds
	}), budget(0), node("a", 0))
	h := newHarness(t, interceptor.Funcs{}, objects...)
	h.expect(h.run("cost", "deploy/api"), ExitHold, "helm --wait (5m0s) would expire", "progressDeadlineSeconds (2h0m0s) would not expire",
		"Argo CD health has no timeout")
}

// The quota has not changed for 58 minutes of its hour, so it is back in 2 minutes, within Helm's 5.
func TestCostAdvisesNoTimeoutIfHelmWaitsLongEnough(t *testing.T) {
	t.Parallel()
	hub := budget(0)
	hub.Status.Accounts[0].RemainingSince = &metav1.MicroTime{Time: now.Add(-58 * time.Minute)}
	h := newHarness(t, interceptor.Funcs{}, append(withAPI(func(*appsv1.Deployment) {}), hub, node("a", 0))...)
	h.expect(h.run("cost", "deploy/api"), ExitHold, "helm --wait (5m0s) would not expire: Helm uses that timeout by default\n")
}

// Flux waits as long as its own object says. An autoscaler waits 15 minutes for a node that a policy holds.
func TestCostNamesClocksOfFluxAndAutoscalers(t *testing.T) {
	t.Parallel()
	holding := func(name string, duration *metav1.Duration) *v1alpha1.PacePolicy {
		return &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: v1alpha1.PacePolicySpec{Nodes: &v1alpha1.Nodes{Hold: true, MaxHold: duration}}}
	}
	objects := append(withAPI(func(d *appsv1.Deployment) {
		d.Labels = map[string]string{"kustomize.toolkit.fluxcd.io/name": "apps", "kustomize.toolkit.fluxcd.io/namespace": "flux-system"}
	}), budget(0), node("a", 0),
		holding("brief", nil), holding("long", &metav1.Duration{Duration: 20 * time.Minute}),
		&v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: "pods-only"}})
	h := newHarness(t, interceptor.Funcs{}, objects...)
	h.expect(h.run("cost", "deploy/api", "-o", "json"), ExitHold)
	var cost view.Cost
	if err := json.Unmarshal(h.out.Bytes(), &cost); err != nil {
		t.Fatal(err)
	}
	got := map[string]view.Clock{}
	for _, c := range cost.Breaks {
		got[c.Name+" "+c.Why] = view.Clock{Limit: c.Limit, Breaks: c.Breaks}
	}
	want := map[string]view.Clock{
		// The account has not changed for 10 minutes, so all pulls of the last hour are back in 50 minutes. Helm gets 5
		// minutes more.
		"helm --wait Helm uses that timeout by default. Set --timeout 55m. After a timeout, --rollback-on-failure (--atomic) rolls back the release": {Limit: "5m0s", Breaks: "yes"},
		"Flux health check Kustomization flux-system/apps waits this long if it has health checks":                                                   {Limit: "spec.timeout", Breaks: "unknown"},
		"autoscaler patience this is how long cluster-autoscaler waits for a new node, and policy brief holds nodes for up to 10m0s":                 {Limit: "15m0s", Breaks: "no"},
		"autoscaler patience this is how long cluster-autoscaler waits for a new node, and policy long holds nodes for up to 20m0s":                  {Limit: "15m0s", Breaks: "yes"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("clocks (-want +got):\n%s", diff)
	}
}

// resourceQuota returns a ResourceQuota of the namespace.
func resourceQuota(name string, hard, used corev1.ResourceList) *corev1.ResourceQuota {
	return &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name}, Status: corev1.ResourceQuotaStatus{Hard: hard, Used: used}}
}

func amounts(pairs ...string) corev1.ResourceList {
	list := corev1.ResourceList{}
	for i := 0; i < len(pairs); i += 2 {
		list[corev1.ResourceName(pairs[i])] = resource.MustParse(pairs[i+1])
	}
	return list
}

// Pods count against quotas from their creation on. While the new pods wait, a rollout adds its surge.
func TestCostNamesQuotas(t *testing.T) {
	t.Parallel()
	objects := append(withAPI(func(d *appsv1.Deployment) {
		d.Spec.Replicas = new(int32(8)) // the default surge of 25 % is 2
		d.Spec.Template.Spec.Containers[0].Resources = corev1.ResourceRequirements{
			Requests: amounts("cpu", "250m", "memory", "1Gi"), Limits: amounts("memory", "2Gi"),
		}
	}), budget(0), node("a", 0),
		resourceQuota("pods", amounts("pods", "10", "services", "5"), amounts("pods", "8", "services", "5")),
		resourceQuota("compute", amounts("requests.cpu", "2", "limits.memory", "16Gi", "memory", "9Gi"), amounts("requests.cpu", "1900m", "limits.memory", "8Gi", "memory", "8Gi")))
	h := newHarness(t, interceptor.Funcs{}, objects...)
	h.expect(h.run("cost", "deploy/api", "-o", "json"), ExitHold)
	var cost view.Cost
	if err := json.Unmarshal(h.out.Bytes(), &cost); err != nil {
		t.Fatal(err)
	}
	want := []view.Quota{
		{Name: "compute", Resource: "limits.memory", Adds: "4Gi", Used: "8Gi", Hard: "16Gi", Fits: true},
		{Name: "compute", Resource: "memory", Adds: "2Gi", Used: "8Gi", Hard: "9Gi", Fits: false},
		{Name: "compute", Resource: "requests.cpu", Adds: "500m", Used: "1900m", Hard: "2", Fits: false},
		{Name: "pods", Resource: "pods", Adds: "2", Used: "8", Hard: "10", Fits: true},
	}
	if diff := cmp.Diff(want, cost.Quotas); diff != "" {
		t.Errorf("quotas (-want +got):\n%s", diff)
	}
}

// A StatefulSet deletes each pod before it creates the next one, so only a new one needs room in a ResourceQuota.
func TestCostCountsNoSurgeForAStatefulSet(t *testing.T) {
	t.Parallel()
	const manifest = "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: %s}, spec: {replicas: 3, selector: {matchLabels: {app: db}}, " +
		"template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: 'acme/db:2'}]}}}}"
	set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "db"}}
	set.Spec.Replicas, set.Spec.Template.Spec.Containers = new(int32(3)), []corev1.Container{{Name: "db", Image: "acme/db:1"}}
	for name, tc := range map[string]struct {
		args []string
		file string
		want int32
	}{
		"by its name":   {args: []string{"sts/db", "--image", "db=acme/db:2"}},
		"from a file":   {args: []string{"-f", "-"}, file: "db"},
		"a further one": {args: []string{"-f", "-"}, file: "cache", want: 3},
	} {
		h := newHarness(t, interceptor.Funcs{}, append(withAPI(func(*appsv1.Deployment) {}), set.DeepCopy(), budget(50), node("a", 0),
			resourceQuota("pods", amounts("pods", "10"), amounts("pods", "10")))...)
		h.env.In = strings.NewReader(fmt.Sprintf(manifest, tc.file))
		h.expect(h.run(append([]string{"cost", "-o", "json"}, tc.args...)...), ExitOK)
		var cost view.Cost
		if err := json.Unmarshal(h.out.Bytes(), &cost); err != nil {
			t.Fatal(err)
		}
		if cost.Replicas != 3 || cost.Surge != tc.want || len(cost.Quotas) != 1 || cost.Quotas[0].Fits != (tc.want == 0) {
			t.Errorf("%s: %d pods, a surge of %d and %+v, want 3 pods and a surge of %d", name, cost.Replicas, cost.Surge, cost.Quotas, tc.want)
		}
	}
}

func TestCheckPaused(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, annotated(v1alpha1.AnnotationPaused, `{"by":"kim","reason":"leaks"}`)...)
	h.expect(h.run("check", "rollout", "deploy/api"), ExitPaused, `"decision": "hold"`, `"reason": "Paused"`)
	h.expect(h.run("check"), ExitUsage, "specify what to check")
}

func onGKE(n *corev1.Node) *corev1.Node {
	metav1.SetMetaDataLabel(&n.ObjectMeta, "cloud.google.com/gke-nodepool", "default")
	return n
}
