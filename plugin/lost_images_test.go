package plugin

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/report"
)

const vaultImage = "docker.io/acme/vault:7"

func withLost(b *v1alpha1.PullBudget, images ...string) *v1alpha1.PullBudget {
	b.Status.Images = &v1alpha1.ImagesStatus{Running: 2, Checked: 2}
	for _, image := range images {
		b.Status.Images.Lost = append(b.Status.Images.Lost, v1alpha1.LostImage{Image: image, Why: "NotFound", Since: metav1.NewTime(now)})
	}
	return b
}

// readyPodOf returns a ready pod of a workload.
func readyPodOf(kind, namespace, name, node, image string, policy corev1.PullPolicy) *corev1.Pod {
	p := running(namespace, name+"-"+node, node, image, policy)
	if kind != "Deployment" {
		p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: kind, Name: name, Controller: new(true)}}
	}
	p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", Ready: true, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
	return p
}

func vaultOn(node string) *corev1.Pod {
	return readyPodOf("StatefulSet", "shop", "vault", node, "acme/vault:7", corev1.PullIfNotPresent)
}

// lostCluster has the pool general with n0 and n1, the pool other with n2, and a control plane. Each worker runs api.
func lostCluster(lost []string, more ...client.Object) []client.Object {
	objects := pacedCluster(withLost(nodesBudget(50), lost...))
	for _, name := range []string{"n0", "n1", "n2"} {
		n := machine(name, now.Add(-time.Hour))
		if name == "n2" {
			n.Labels[eksLabel] = "other"
		}
		objects = append(objects, n, readyPodOf("Deployment", "shop", "api", name, "acme/api:1", corev1.PullIfNotPresent))
	}
	control := machine("control", now.Add(-time.Hour))
	delete(control.Labels, eksLabel)
	control.Spec.Taints = []corev1.Taint{{Key: "node-role.kubernetes.io/control-plane", Effect: corev1.TaintEffectNoSchedule}}
	return append(append(objects, control), more...)
}

func lostHarness(t *testing.T, more ...client.Object) *harness {
	return newHarness(t, listing(), lostCluster([]string{vaultImage}, more...)...)
}

// omits checks that the last run printed none of some words.
func (h *harness) omits(words ...string) {
	h.t.Helper()
	text := unwrapped(h.out.String() + h.err.String())
	for _, word := range words {
		if strings.Contains(text, word) {
			h.t.Errorf("says %q:\n%s", word, text)
		}
	}
}

func (h *harness) nodeOnlyImages() (images view.NodeOnlyImages) {
	h.t.Helper()
	if err := json.Unmarshal(h.out.Bytes(), &images); err != nil {
		h.t.Fatalf("%v in\n%s", err, &h.out)
	}
	return images
}

func TestEveryCommandNamesALostImage(t *testing.T) {
	t.Parallel()
	for line, tc := range map[string]struct {
		code     int
		replaces bool
		says     string
		never    []string
	}{
		"doctor":                           {ExitHold, false, "WARNINGS", []string{"HEALTHY"}},
		"doctor node/n1":                   {ExitHold, false, "lost-image", []string{"HEALTHY"}},
		"doctor pod/vault-n1":              {ExitHold, false, "audit -n shop", []string{"HEALTHY"}},
		"status":                           {ExitOK, false, "audit -n shop", nil},
		"status nodepool/general":          {ExitOK, false, "lost image", nil},
		"plan --replace-nodes":             {ExitHold, true, "Pulls would fail: shop/sts/vault cannot start", []string{"The pulls succeed", "REMEDY", "mirror", "use Pace"}},
		"plan --replace-nodes --grow-by 2": {ExitHold, true, "The other pulls succeed", []string{"The pulls succeed", "The pulls still succeed"}},
		"plan --grow-by 2":                 {ExitOK, false, "Except for 1 lost image, the pulls succeed", nil},
		"cost upgrade nodepool/general":    {ExitError, true, "all pods without a lost image run", []string{"ALLOW", "all can start now"}},
		"drain nodepool/general --dry-run": {ExitOK, true, "the quota is sufficient", []string{"ALLOW", "all can start now"}},
	} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			h := lostHarness(t, vaultOn("n1"))
			h.expect(h.run(strings.Fields(line)...), tc.code, tc.says, vaultImage+" can no longer be pulled", "shop/sts/vault cannot start on a new node", "The last known copy is on node n1")
			h.omits(tc.never...)
			h.expect(h.run(strings.Fields(line+" -o json")...), tc.code)
			want := view.NodeOnlyImage{Image: vaultImage, Why: "NotFound", Workloads: []string{"shop/sts/vault"}, Nodes: []string{"n1"}}
			if tc.replaces {
				want.ReplacedNodes = want.Nodes
				want.LastCopies = true
			}
			if diff := cmp.Diff([]view.NodeOnlyImage{want}, h.nodeOnlyImages().LostImages, cmpopts.IgnoreFields(want, "Summary")); diff != "" {
				t.Errorf("lostImages (-want +got)\n%s", diff)
			}
		})
	}
}

func TestALostImageOutsideTheScopeIsNotNamed(t *testing.T) {
	t.Parallel()
	for line, node := range map[string]string{
		"doctor deploy/api":                "n1",
		"doctor node/n0":                   "n1",
		"status nodepool/general":          "n2",
		"status deploy/api":                "n1",
		"plan --replace-nodes":             "control",
		"plan --roll-out":                  "n1",
		"cost upgrade nodepool/general":    "n2",
		"cost nodepool/general --nodes 1":  "n1",
		"drain nodepool/general --dry-run": "n2",
	} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			h := lostHarness(t, vaultOn(node))
			h.expect(h.run(strings.Fields(line)...), ExitOK)
			h.omits("no longer be pulled", "lost image")
		})
	}
}

func TestALostImageThatNoPodRunsIsNotNamed(t *testing.T) {
	t.Parallel()
	h := lostHarness(t)
	for _, line := range []string{"doctor", "status", "plan --replace-nodes", "cost upgrade nodepool/general"} {
		h.expect(h.run(strings.Fields(line)...), ExitOK)
		h.omits("vault")
	}
}

// Another workload, in another pool, has a further copy.
func TestCopiesOnOtherNodesAreNotTheLast(t *testing.T) {
	t.Parallel()
	h := lostHarness(t, vaultOn("n1"), readyPodOf("DaemonSet", "ops", "backup", "n2", vaultImage, corev1.PullIfNotPresent))
	h.expect(h.run("cost", "upgrade", "nodepool/general"), ExitError, "The copy on node n1 will be deleted, but another remains on node n2.")
	h.omits("last known", "ops/ds/backup")
	h.expect(h.run("doctor", "node/n1"), ExitHold, "The last known copies are on nodes n1, n2.")
	h.omits("backup")
	h.expect(h.run("plan", "--replace-nodes"), ExitHold, "ops/ds/backup, shop/sts/vault cannot start", "will be deleted with these nodes", "audit -A")
}

func TestPlanFailsForEveryKindOfLostImage(t *testing.T) {
	t.Parallel()
	initial := readyPodOf("Deployment", "shop", "cart", "n0", "acme/api:1", "")
	initial.Spec.InitContainers = []corev1.Container{{Name: "init", Image: vaultImage}}
	tainted := machine("gpu", now.Add(-time.Hour))
	tainted.Spec.Taints = []corev1.Taint{{Key: "gpu", Effect: corev1.TaintEffectNoSchedule}}
	for says, objects := range map[string][]client.Object{
		"shop/deploy/cart cannot start":    {initial},
		"ops/ds/agent cannot start":        {readyPodOf("DaemonSet", "ops", "agent", "n0", vaultImage, "")},
		"the next container restart fails": {readyPodOf("Deployment", "shop", "cart", "n0", vaultImage, corev1.PullAlways)},
		"not everything is counted":        {tainted, vaultOn("gpu")},
	} {
		h := lostHarness(t, objects...)
		h.expect(h.run("plan", "--replace-nodes"), ExitHold, "Pulls would fail", says)
	}
}

func TestPlanKeepsItsAdviceForTheOtherPulls(t *testing.T) {
	t.Parallel()
	objects := []client.Object{vaultOn("n1")}
	for i := range 40 {
		for _, node := range []string{"n0", "n1", "n2"} {
			objects = append(objects, readyPodOf("DaemonSet", "ops", fmt.Sprint("agent", i), node, fmt.Sprint("acme/agent:", i), ""))
		}
	}
	all := lostCluster([]string{vaultImage}, objects...)
	for _, o := range all {
		if n, isNode := o.(*corev1.Node); isNode {
			delete(n.Status.Allocatable, corev1.ResourcePods) // the default has capacity for all
		}
	}
	h := newHarness(t, listing(), all...)
	h.expect(h.run("plan", "--replace-nodes"), ExitHold, "shop/sts/vault cannot start", "Other pods would wait too", "All figures leave out the pods", "Next, for the other workloads", "(do next)")
	h.omits("(do first)")
	h.run("plan", "--replace-nodes", "-o", "json")
	var plan report.Plan
	if err := json.Unmarshal(h.out.Bytes(), &plan); err != nil {
		t.Fatal(err)
	}
	isVault := func(c report.PullCause) bool { return strings.Contains(c.Workload, "vault") }
	if plan.Verdict.Result != report.DoNotHold || plan.Verdict.LongestWaitSeconds != nil || slices.ContainsFunc(plan.Causes, isVault) {
		t.Errorf("want DoNotHold without an end of the wait, and no simulated pull of vault:\n%s", &h.out)
	}
}

func TestReportsAndSavedScenariosKnowOfALostImage(t *testing.T) {
	t.Parallel()
	h := lostHarness(t, vaultOn("n1"), readyPodOf("Deployment", "shop", "tool", "n0", "tool:dev", corev1.PullNever))
	h.env.WriteFile = System().WriteFile
	h.env.ReadFile = os.ReadFile
	h.expect(h.run("plan", "--replace-nodes", "--html", "-"), ExitHold, "summary DoNotHold", vaultImage+" can no longer be pulled", "must already have tool:dev")
	saved := filepath.Join(t.TempDir(), "saved.yaml")
	h.expect(h.run("plan", "--replace-nodes", "--save", saved), ExitHold)
	h.expect(h.run("simulate", saved), ExitOK, "Cannot tell", "The pods of 1 lost image are not counted", vaultImage)
	for _, format := range []string{"wide", "json"} {
		h.expect(h.run("plan", "--replace-nodes", "--anonymize", "-o", format), ExitHold, "some pods cannot start on a new node", "must already have an image")
		h.omits("vault", "shop", "tool:dev", "node n1", `"n1"`)
	}
}

func TestNewNodesMustHaveImagesThatAreNeverPulled(t *testing.T) {
	t.Parallel()
	hub := func(node string) *corev1.Pod {
		return readyPodOf("Deployment", "shop", "hub", node, "hub:dev", corev1.PullNever)
	}
	const says = "New nodes must already have hub:dev, because its imagePullPolicy is Never. Otherwise shop/deploy/hub cannot start there."
	for _, line := range []string{"plan --replace-nodes --accept PreloadedImages", "plan --grow-by 2", "cost upgrade nodepool/general", "drain nodepool/general --dry-run"} {
		h := lostHarness(t, hub("n0"))
		h.expect(h.run(strings.Fields(line)...), ExitOK, says, "It now runs on node n0.")
		h.run(strings.Fields(line + " -o json")...)
		if got := h.nodeOnlyImages().PreloadedImages; len(got) != 1 || got[0].Image != "hub:dev" || got[0].Why != "Never" {
			t.Errorf("%s has the preloadedImages %v", line, got)
		}
		finished := hub("n0")
		finished.Status.Phase = corev1.PodSucceeded
		alsoPulled := hub("n1")
		alsoPulled.Spec.InitContainers = []corev1.Container{{Name: "init", Image: "hub:dev"}}
		h = lostHarness(t, finished, alsoPulled, hub("control"))
		h.expect(h.run(strings.Fields(strings.TrimSuffix(line, "--accept PreloadedImages"))...), ExitOK)
		h.omits("must already have")
	}
	nightly := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "nightly"}, Spec: batchv1.CronJobSpec{Schedule: "0 3 * * *"}}
	nightly.Spec.JobTemplate.Spec.Template.Spec = hub("").Spec
	h := lostHarness(t, nightly)
	h.expect(h.run("plan", "--replace-nodes"), ExitHold, "must already have hub:dev", "nightly cannot start there.")
	h.env.In = strings.NewReader("apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: hub, namespace: shop}\nspec:\n  selector: {matchLabels: {a: b}}\n" +
		"  template:\n    metadata: {labels: {a: b}}\n    spec: {containers: [{name: a, image: 'acme/api:1'}, {name: b, image: 'hub:dev', imagePullPolicy: Never}]}\n")
	h.expect(h.run("plan", "-f", "-", "--nodes", "3", "--replace-nodes"), ExitHold, says)
}

func TestReplacingNodesFailsIfADaemonSetCannotStart(t *testing.T) {
	t.Parallel()
	h := lostHarness(t, readyPodOf("DaemonSet", "shop", "agent", "n0", "agent:dev", corev1.PullNever))
	h.expect(h.run("plan", "--replace-nodes"), ExitHold, "shop/ds/agent cannot start there", "--accept PreloadedImages")

	private := func() (pods []client.Object) {
		for _, node := range []string{"n0", "n1", "n2"} {
			pod := readyPodOf("DaemonSet", "shop", "agent", node, "ghcr.io/acme/agent:1", corev1.PullIfNotPresent)
			pod.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "login"}}
			pods = append(pods, pod)
		}
		return pods
	}
	h = lostHarness(t, private()...)
	h.expect(h.run("plan", "--replace-nodes"), ExitUnknown, "Secret/login")
	h = lostHarness(t, append(private(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "login"}, Type: corev1.SecretTypeDockerConfigJson})...)
	h.expect(h.run("plan", "--replace-nodes"), ExitOK)
}

// onPodLists calls a function for each list of pods without a selector. Its error is the answer.
func onPodLists(hook func(namespace string) error) interceptor.Funcs {
	return interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		o := (&client.ListOptions{}).ApplyOptions(opts)
		if _, pods := list.(*corev1.PodList); pods && o.LabelSelector == nil && o.FieldSelector == nil {
			if err := hook(o.Namespace); err != nil {
				return err
			}
		}
		return listing().List(ctx, c, list, opts...)
	}}
}

func TestStatusListsAllPodsOnlyForALostImage(t *testing.T) {
	t.Parallel()
	for want, lost := range [][]string{nil, {vaultImage}} {
		lists := 0
		count := func(string) error {
			lists++
			return nil
		}
		h := newHarness(t, onPodLists(count), lostCluster(lost, vaultOn("n1"))...)
		if h.expect(h.run("status"), ExitOK); lists != want {
			t.Errorf("with the lost images %v, all pods were listed %d times", lost, lists)
		}
	}
}

func TestLostImagesWithoutPermissionForAllPods(t *testing.T) {
	t.Parallel()
	onlyShop := onPodLists(func(namespace string) error {
		if namespace == "shop" {
			return nil
		}
		return apierrors.NewForbidden(corev1.Resource("pods"), "", nil)
	})
	h := newHarness(t, onlyShop, lostCluster([]string{vaultImage}, vaultOn("n1"), readyPodOf("DaemonSet", "ops", "backup", "n2", vaultImage, ""))...)
	h.expect(h.run("status"), ExitOK, "shop/sts/vault cannot start", "workloads with lost images:")
	h.omits("backup")
	h.expect(h.run("doctor"), ExitHold, "shop/sts/vault cannot start")
	h.expect(h.run("cost", "upgrade", "nodepool/general"), ExitOK, "whether these nodes have the last copies")
}

func TestStatusOfAWorkloadNamesItsLostImage(t *testing.T) {
	t.Parallel()
	h := newHarness(t, listing(), lostCluster([]string{"docker.io/acme/api:1", vaultImage}, vaultOn("n1"))...)
	h.expect(h.run("status", "deploy/api"), ExitOK, "shop/deploy/api cannot start", "copies are on nodes n0, n1, n2")
	h.omits("vault")
}

func TestManyLostImagesFitTheScreen(t *testing.T) {
	t.Parallel()
	var lost []string
	var pods []client.Object
	for i := range 12 {
		lost = append(lost, fmt.Sprintf("docker.io/acme/app%02d:1", i))
		pods = append(pods, readyPodOf("Deployment", "shop", fmt.Sprint("app", i), "n0", lost[i], ""))
	}
	h := newHarness(t, listing(), lostCluster(lost, pods...)...)
	h.expect(h.run("status"), ExitOK, lost[0], "9 more images (-o wide lists all)")
	h.expect(h.run("status", "-o", "wide"), ExitOK, lost...)
	h.expect(h.run("doctor"), ExitHold, "12 images", "2 more images")
}

func TestDrainWarnsOfLastCopiesBeforeItStarts(t *testing.T) {
	t.Parallel()
	for _, format := range []string{"table", "json"} {
		synctest.Test(t, func(t *testing.T) {
			static := readyPodOf("Node", "shop", "agent", "old-1", vaultImage, "") // it does not keep its node from being empty
			static.Annotations = map[string]string{corev1.MirrorPodAnnotationKey: "1"}
			const elsewhere = "docker.io/acme/elsewhere:1"
			w := newWorld(t, machine("old-1", now.Add(-time.Hour)), static, readyPodOf("Deployment", "shop", "far", "other-1", elsewhere, ""))
			w.env.Terminal = true
			hub := read(w.harness, budget(0))
			if err := w.client.Update(t.Context(), withLost(hub, vaultImage, elsewhere)); err != nil {
				t.Fatal(err)
			}
			w.expect(w.run("drain", "nodepool/general", "-o", format), ExitOK)
			w.omits(elsewhere)
			const warning = "warning: " + vaultImage + " can no longer be pulled"
			const last = "The last known copy is on node old-1, and will be deleted with that node."
			if said := w.err.String(); !strings.HasPrefix(said, warning) || !strings.Contains(said, last) || !strings.Contains(said, "audit -n shop") {
				t.Errorf("standard error does not begin with the warning:\n%s", said)
			}
			if format == "table" {
				w.expect(ExitOK, ExitOK, "These machines can be deleted: old-1", "Make sure that a registry has a copy")
			} else if lost := w.nodeOnlyImages().LostImages; len(lost) != 1 || !lost[0].LastCopies {
				t.Errorf("lostImages is %v", lost)
			}
		})
	}
}

func TestCommandsNameTheLostImageOfACronJob(t *testing.T) {
	t.Parallel()
	backup := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "backup"}, Spec: batchv1.CronJobSpec{Schedule: "0 3 * * *"}}
	backup.Spec.JobTemplate.Spec.Template.Spec.Containers = []corev1.Container{{Name: "app", Image: vaultImage}}
	for _, line := range []string{"doctor", "status", "plan --replace-nodes", "cost upgrade nodepool/general"} {
		h := lostHarness(t, backup.DeepCopy())
		h.run(strings.Fields(line)...)
		if text := unwrapped(h.out.String()); !strings.Contains(text, vaultImage+" can no longer be pulled") || !strings.Contains(text, "shop/cronjob/backup") {
			t.Errorf("%s does not name the image and the CronJob:\n%s%s", line, &h.out, &h.err)
		}
	}
}
