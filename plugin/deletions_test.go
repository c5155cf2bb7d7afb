package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

const noSuchTag = `rpc error: code = NotFound desc = failed to pull and unpack image "docker.io/acme/db:typo": docker.io/acme/db:typo: not found`

// database returns the StatefulSet db in a rollout. Its only pod is old and ready.
func database() *appsv1.StatefulSet {
	like := deployment("db")
	like.Spec.Template.Spec.Containers = []corev1.Container{{Name: "db", Image: "docker.io/acme/db:2"}}
	return &appsv1.StatefulSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "db", UID: "db"},
		Spec:       appsv1.StatefulSetSpec{Selector: like.Spec.Selector, Template: like.Spec.Template},
		Status:     appsv1.StatefulSetStatus{Replicas: 1, ReadyReplicas: 1, AvailableReplicas: 1, UpdateRevision: "new"},
	}
}

// runningPod returns a ready pod of an old revision on node-1.
func runningPod(name, ownerKind, owner string) *corev1.Pod {
	app := strings.TrimSuffix(owner, "-abc")
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: "shop", Name: name, UID: types.UID(name), CreationTimestamp: metav1.NewTime(now.Add(-48 * time.Hour)),
			Labels:          map[string]string{"app": app, "pod-template-hash": "abc", appsv1.ControllerRevisionHashLabelKey: "old"},
			OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: ownerKind, Name: owner, UID: types.UID(owner), Controller: new(true)}},
		},
		Spec:   corev1.PodSpec{NodeName: "node-1", Containers: []corev1.Container{{Name: app, Image: "docker.io/acme/" + app + ":1"}}},
		Status: corev1.PodStatus{Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}},
	}
}

// keep holds the deletion of a pod, since 5 minutes ago and until 15:10.
func keep(pod *corev1.Pod, state v1alpha1.DeletionState) *corev1.Pod {
	why := wording.QueuedDeletion("QuotaShort")
	if state == v1alpha1.DeletionFailing {
		why = wording.FailingDeletion("node-1", "docker.io/acme/db:typo", "the registry does not have it")
	}
	gate.Keep(pod, v1alpha1.DeletionMark{Revision: "new", Since: now.Add(-5 * time.Minute), State: state, Node: "node-1"}, now.Add(time.Hour), why)
	return pod
}

func keptDatabase(state v1alpha1.DeletionState) *corev1.Pod {
	return keep(runningPod("db-0", "StatefulSet", "db"), state)
}

// unpulled makes a pod wait for its image since 4 minutes ago.
func unpulled(pod *corev1.Pod, reason, message string) *corev1.Pod {
	pod.CreationTimestamp = metav1.NewTime(now.Add(-4 * time.Minute))
	container := &pod.Spec.Containers[0]
	container.Image = "docker.io/acme/db:typo"
	pod.Status = corev1.PodStatus{Phase: corev1.PodPending, ContainerStatuses: []corev1.ContainerStatus{{
		Name: container.Name, Image: container.Image, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}},
	}}}
	return pod
}

// failingPuller returns the pod that fails to pull for the replacement of db-0.
func failingPuller() *corev1.Pod {
	pod := unpulled(runningPod("db-0-pull", "Pod", "db-0"), "ErrImagePull", noSuchTag)
	pod.Labels = map[string]string{v1alpha1.LabelPullsFirst: "true"}
	return pod
}

// pullingFirst turns the setting on in the policy of [pacedCluster].
func pullingFirst(objects []client.Object) []client.Object {
	objects[3].(*v1alpha1.PacePolicy).Spec.PullFirst = v1alpha1.InstalledPullFirst()
	return objects
}

// withoutHeartbeat stops the controller of [pacedCluster].
func withoutHeartbeat(objects []client.Object) []client.Object {
	objects[1] = heartbeat(now.Add(-time.Hour))
	return objects
}

// recreating returns a cluster in which deploy/api has a new template and strategy Recreate. Revision 2 is kept running.
func recreating() []client.Object {
	objects := pullingFirst(withAPI(func(d *appsv1.Deployment) {
		d.Spec.Strategy.Type = appsv1.RecreateDeploymentStrategyType
		d.Spec.Replicas = new(int32(1))
		d.Spec.Template.Spec.Containers[0].Image = "docker.io/acme/api:2"
		d.Status = appsv1.DeploymentStatus{Replicas: 1, ReadyReplicas: 1, AvailableReplicas: 1,
			Conditions: []appsv1.DeploymentCondition{{Type: appsv1.DeploymentProgressing, Status: corev1.ConditionFalse, Message: "timed out"}}}
	}))
	for name, revision := range map[string]string{"api-abc": "2", "api-older": "1"} {
		set := &appsv1.ReplicaSet{Spec: appsv1.ReplicaSetSpec{Template: deployment("api").Spec.Template}}
		set.Spec.Template.Spec.Containers[0].Image = "docker.io/acme/api:revision-" + revision
		set.ObjectMeta = metav1.ObjectMeta{Namespace: "shop", Name: name, UID: types.UID(name), Labels: map[string]string{"app": "api"},
			Annotations:     map[string]string{"deployment.kubernetes.io/revision": revision},
			OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "Deployment", Name: "api", UID: "api", Controller: new(true)}}}
		objects = append(objects, set)
	}
	return append(objects, keep(runningPod("api-1", "ReplicaSet", "api-abc"), v1alpha1.DeletionQueued))
}

func (h *harness) lacks(words ...string) {
	h.t.Helper()
	text := unwrapped(h.out.String() + h.err.String())
	for _, word := range words {
		if strings.Contains(text, word) {
			h.t.Errorf("says %q:\n%s", word, text)
		}
	}
}

func printedAs[T any](h *harness, args ...string) (model T) {
	h.t.Helper()
	h.expect(h.run(append(args, "-o", "json")...), ExitOK)
	if err := json.Unmarshal(h.out.Bytes(), &model); err != nil {
		h.t.Fatal(err)
	}
	return model
}

// onlyInShop forbids every list outside the namespace shop.
func onlyInShop() interceptor.Funcs {
	return interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		if (&client.ListOptions{}).ApplyOptions(opts).Namespace != "shop" {
			return apierrors.NewForbidden(schema.GroupResource{Resource: "things"}, "", errText("kim may not"))
		}
		return c.List(ctx, list, opts...)
	}}
}

func TestAQueuedDeletionIsShownWithItsTimes(t *testing.T) {
	t.Parallel()
	hub := budget(0)
	hub.Status.Holds = &v1alpha1.HoldsStatus{ChangedAt: metav1.NewTime(now), Entries: []v1alpha1.HoldEntry{{
		Reason: "WaitingForBudget", Account: "docker.io/anonymous", Pods: 1, Workloads: []string{"StatefulSet/shop/db"}, Expected: hub.Status.Accounts[0].Forecast,
	}}}
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(hub, database(), keptDatabase(v1alpha1.DeletionQueued))...)
	for _, command := range []string{"status", "status sts/db", "explain sts/db", "explain db-0"} {
		h.expect(h.run(strings.Fields(command)...), ExitOK, "1 old pod", "WaitingForBudget", "between 14:50 and 15:00", "expires at 15:10:00", `kubectl pace expedite sts/db -n shop --now --reason "..."`)
		h.lacks("Nothing is held", "NOT HELD")
	}
	if s := printedAs[view.Status](h, "status"); len(s.Held) > 0 || len(s.Down) > 0 || len(s.HeldDeletions) != 1 {
		t.Errorf("held %v, down %v, deletions %v; want only one deletion", s.Held, s.Down, s.HeldDeletions)
	}
	if tree := printedAs[view.Tree](h, "status", "sts/db"); tree.State != view.HeldState || len(tree.Pods()) > 0 || len(tree.Nodes[0].Kept) != 1 {
		t.Errorf("the tree is %+v, want it held, with a kept pod and no new one", tree)
	}
}

func TestAFailingDeletionHasTheErrorAndNoDeadline(t *testing.T) {
	t.Parallel()
	for _, hooks := range []interceptor.Funcs{{}, onlyInShop()} {
		h := newHarness(t, hooks, pacedCluster(database(), keptDatabase(v1alpha1.DeletionFailing), failingPuller())...)
		for _, command := range []string{"status", "status sts/db", "explain sts/db", "explain db-0"} {
			h.expect(h.run(strings.Fields(command)...), ExitOK, "node-1 cannot pull docker.io/acme/db:typo (NotFound)", "db:typo: not found", "no deadline", "kubectl rollout undo sts/db -n shop")
			h.lacks("15:10", "is down")
		}
		h.expect(h.run("explain", "sts/db"), ExitOK, "docker.io/acme/db:typo  1 pre-pull pod")
		h.lacks(", container ")
		h.expect(h.run("explain", "db-0-pull"), ExitOK, "only pulls the images for the replacement of pod/db-0")
	}
}

func TestAFailingRolloutIsDescribedByThePodWhoseNodeFails(t *testing.T) {
	t.Parallel()
	spared := keptDatabase(v1alpha1.DeletionFailing)
	mark := v1alpha1.DeletionMark{Revision: "r", Since: now, State: v1alpha1.DeletionFailing, Risk: string(pullfirst.RolloutFails)}
	spared.Annotations[v1alpha1.AnnotationDeletion] = mark.String()
	failing := keep(runningPod("db-1", "StatefulSet", "db"), v1alpha1.DeletionFailing)
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(database(), spared, failing)...)
	if held := printedAs[view.Status](h, "status").HeldDeletions; len(held) != 1 || held[0].Pods != 2 || held[0].Pod != "db-1" || held[0].Node != "node-1" {
		t.Errorf("the held deletions are %+v, want two pods and the node of db-1", held)
	}
}

func TestTheRollbackOfAHeldDeletionSuitsTheToolThatDeploys(t *testing.T) {
	t.Parallel()
	db := database()
	db.Annotations = map[string]string{"meta.helm.sh/release-name": "store", "meta.helm.sh/release-namespace": "releases"}
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(db, keptDatabase(v1alpha1.DeletionFailing), failingPuller())...)
	h.expect(h.run("explain", "sts/db"), ExitOK, "helm rollback store -n releases")
	h.lacks("rollout undo")

	db = database()
	db.Annotations = map[string]string{"argocd.argoproj.io/tracking-id": "store:apps/StatefulSet:shop/db"}
	h = newHarness(t, interceptor.Funcs{}, pacedCluster(db, keptDatabase(v1alpha1.DeletionFailing), failingPuller())...)
	h.expect(h.run("status"), ExitOK, "or when you roll back")
	h.lacks("rollout undo", "helm rollback")
}

func TestTheMarksAloneSayWhyADeletionIsHeld(t *testing.T) {
	t.Parallel()
	for state, want := range map[v1alpha1.DeletionState]string{
		v1alpha1.DeletionQueued:  "because 1 pull waits: the registry's quota is too low for its replacement",
		v1alpha1.DeletionPulling: "because node-1 is pulling the new images. The hold expires at 15:10:00.",
		v1alpha1.DeletionFailing: "because node node-1 cannot pull docker.io/acme/db:typo: the registry does not have it. This hold has no deadline.",
	} {
		h := newHarness(t, interceptor.Funcs{}, pacedCluster(database(), keptDatabase(state))...)
		h.expect(h.run("status"), ExitOK, want)
		h.lacks("this pod", "..\n")
	}
}

func TestAHeldRecreateRolloutHasNotFailedAndHasNoNewPod(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, recreating()...)
	r := printedAs[view.Tree](h, "status", "deploy/api").Rollout
	if r.State != view.HeldState || r.New.Ready != 0 || r.OldReady != 1 || r.HeldDeletion == nil {
		t.Errorf("the rollout is %+v, want it held with one old pod", r)
	}
	// The new template has no revision yet, so a plain undo would go to revision 1.
	h.expect(h.run("explain", "deploy/api"), ExitOK, "kubectl rollout undo deploy/api -n shop --to-revision=2")
	if err := cluster.Undo(t.Context(), h.client, cluster.Describe(read(h, deployment("api")))); err != nil {
		t.Fatal(err)
	}
	if got := read(h, deployment("api")).Spec.Template.Spec.Containers[0].Image; got != "docker.io/acme/api:revision-2" {
		t.Errorf("the key u rolls back to %s", got)
	}
}

func TestExpediteNowEndsAHeldDeletion(t *testing.T) {
	t.Parallel()
	for _, target := range []string{"sts/db", "pod/db-0", "--all"} {
		for name, change := range map[string]func([]client.Object) []client.Object{"an idle controller": slices.Clone[[]client.Object], "no controller": withoutHeartbeat} {
			t.Run(target+" with "+name, func(t *testing.T) {
				t.Parallel()
				h := newHarness(t, asKim(), change(pacedCluster(database(), keptDatabase(v1alpha1.DeletionFailing)))...)
				h.expect(h.run("expedite", target, "--now", "--reason", "corrupts data"), ExitOK, "released", "The rollout now deletes 1 old pod")
				// Without the mark, the webhook would deny the deletion again.
				pod := read(h, runningPod("db-0", "", ""))
				if mark, _ := gate.DeletionOf(pod); gate.Kept(pod) || mark.State != v1alpha1.DeletionReleased || mark.Revision != "new" {
					t.Errorf("kept: %t, mark %+v", gate.Kept(pod), mark)
				}
			})
		}
	}
}

func TestOrdersForAStatefulSet(t *testing.T) {
	t.Parallel()
	h := newHarness(t, asKim(), pullingFirst(pacedCluster(database(), keptDatabase(v1alpha1.DeletionQueued)))...)
	annotations := func() map[string]string {
		return read(h, &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "db"}}).Annotations
	}
	h.expect(h.run("expedite", "pod/db-0", "--reason", "x"), ExitError, "Expedite sts/db instead")
	h.expect(h.run("expedite", "sts/db", "--reason", "x"), ExitOK, "first in line")
	if annotations()[v1alpha1.AnnotationOverride] == "" || !gate.Kept(read(h, runningPod("db-0", "", ""))) {
		t.Error("expedite without --now must write the order, and keep the pod")
	}
	h.expect(h.run("pause", "sts/db", "--reason", "x"), ExitOK, "paused")
	h.lacks("Warning")
	h.expect(h.run("rollout", "sts/db", "--follow"), ExitPaused, "state=paused", "kept=1 deletion=Queued")
	h.expect(h.run("resume", "sts/db", "--reason", "x"), ExitOK, "resumed")
	if annotations()[v1alpha1.AnnotationPaused] != "" {
		t.Error("it is still paused")
	}
	h = newHarness(t, asKim(), pacedCluster(database())...)
	h.expect(h.run("pause", "sts/db", "--reason", "x"), ExitOK, "the pause does not stop its rollout")
}

func TestLeavingEnforceModeEndsHeldDeletions(t *testing.T) {
	t.Parallel()
	objects := pacedCluster(database(), keptDatabase(v1alpha1.DeletionFailing), failingPuller())
	h := newHarness(t, interceptor.Funcs{}, withoutHeartbeat(objects)...)
	h.expect(h.run("mode", "shadow", "--dry-run"), ExitOK, "1 old pod that Pace keeps running will be deleted by its rollout")
	h.lacks("held pod will be released")
	ticks := make(chan time.Time)
	close(ticks)
	h.env.Tick = func(time.Duration) (<-chan time.Time, func()) { return ticks, func() {} }
	h.expect(h.run("mode", "shadow"), ExitOK, "this command releases 1 deletion")
	h.expectKeptPodIsFree()
}

// expectKeptPodIsFree checks that db-0 still runs without any mark, and that its pre-pull pod is gone.
func (h *harness) expectKeptPodIsFree() {
	h.t.Helper()
	pod := read(h, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "db-0"}})
	if _, marked := gate.DeletionOf(pod); marked || pod.Labels[v1alpha1.LabelHeld] != "" {
		h.t.Errorf("db-0 has the labels %v and the annotations %v", pod.Labels, pod.Annotations)
	}
	if err := h.client.Get(h.t.Context(), client.ObjectKeyFromObject(failingPuller()), &corev1.Pod{}); !apierrors.IsNotFound(err) {
		h.t.Errorf("the pre-pull pod is left: %v", err)
	}
}

// The change of a kept pod wakes its controller. That must happen once the webhook is gone, and before any wait for gated pods.
func TestUninstallEndsHeldDeletionsRightAfterTheWebhook(t *testing.T) {
	t.Parallel()
	var order []string
	hooks := interceptor.Funcs{
		Delete: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.DeleteOption) error {
			if kind := obj.GetObjectKind().GroupVersionKind().Kind; kind == "MutatingWebhookConfiguration" || kind == "Deployment" {
				order = lists.AppendNew(order, kind)
			}
			return c.Delete(ctx, obj, opts...)
		},
		Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, p client.Patch, opts ...client.PatchOption) error {
			order = lists.AppendNew(order, obj.GetName())
			return c.Patch(ctx, obj, p, opts...)
		},
	}
	webhook := &admissionv1.MutatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: cluster.WebhookName}}
	h := newHarness(t, hooks, pacedCluster(webhook, database(), keptDatabase(v1alpha1.DeletionFailing), failingPuller())...)
	h.expect(h.run("uninstall", "--dry-run"), ExitOK, "1 held deletion would be released", "0 pods would be released")
	h.expect(h.run("uninstall"), ExitOK, "1 held deletion released")
	if want := []string{"MutatingWebhookConfiguration", "db-0", "Deployment"}; !slices.Equal(order, want) {
		t.Errorf("the order is %v, want %v", order, want)
	}
	h.expectKeptPodIsFree()
}

const deniedByPolicy = `admission webhook "policy.example.com" denied the request: the image is not signed`

// besideAPolicyEngine rejects every update of a pod. A patch of the status subresource fails with statusErr, or else stores
// the metadata, as the API server does and the fake client does not.
func besideAPolicyEngine(statusErr error) interceptor.Funcs {
	hooks := asKim()
	hooks.Patch = func(ctx context.Context, c client.WithWatch, obj client.Object, p client.Patch, opts ...client.PatchOption) error {
		if _, isPod := obj.(*corev1.Pod); isPod {
			return apierrors.NewBadRequest(deniedByPolicy)
		}
		return c.Patch(ctx, obj, p, opts...)
	}
	hooks.SubResourcePatch = func(ctx context.Context, c client.Client, _ string, obj client.Object, p client.Patch, _ ...client.SubResourcePatchOption) error {
		if statusErr != nil {
			return statusErr
		}
		return c.Patch(ctx, obj, p)
	}
	return hooks
}

func TestCommandsEndTheHoldOfAPodWhoseUpdateIsRejected(t *testing.T) {
	t.Parallel()
	forbidden := apierrors.NewForbidden(schema.GroupResource{Resource: "pods/status"}, "db-0", errors.New("no role allows it"))
	for _, command := range []string{"expedite sts/db --now --reason stuck", "mode shadow", "uninstall"} {
		for name, statusErr := range map[string]error{"with pods/status": nil, "without pods/status": forbidden} {
			t.Run(command+" "+name, func(t *testing.T) {
				t.Parallel()
				objects := pacedCluster(database(), keptDatabase(v1alpha1.DeletionFailing))
				h := newHarness(t, besideAPolicyEngine(statusErr), withoutHeartbeat(objects)...)
				ticks := make(chan time.Time)
				close(ticks)
				h.env.Tick = func(time.Duration) (<-chan time.Time, func()) { return ticks, func() {} }

				code := h.run(strings.Fields(command)...)

				if statusErr == nil {
					h.expect(code, ExitOK)
				} else {
					h.expect(code, ExitError, "the image is not signed")
				}
				if kept := gate.Kept(read(h, runningPod("db-0", "", ""))); kept != (statusErr != nil) {
					t.Errorf("the pod is kept: %t", kept)
				}
			})
		}
	}
}

func TestModeEnforceNamesThePowerToDenyDeletions(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, pullingFirst(pacedCluster())...)
	h.expect(h.run("mode", "enforce", "--dry-run"), ExitOK, "Pace may deny the deletion of a Ready pod", "marks that pod")
	h = newHarness(t, interceptor.Funcs{}, pacedCluster()...)
	h.expect(h.run("mode", "enforce", "--dry-run"), ExitOK, "pullFirst.rollouts is Never")
}

func TestRolloutLeavesThePrePullToPaceIfThatPullsFirst(t *testing.T) {
	t.Parallel()
	set := database()
	set.Status.UpdatedReplicas = 1
	set.Spec.VolumeClaimTemplates = []corev1.PersistentVolumeClaim{{ObjectMeta: metav1.ObjectMeta{Name: "data"}}}
	h := newHarness(t, interceptor.Funcs{}, pullingFirst(pacedCluster(set, budget(50), node("node-1", 0)))...)
	h.client = interceptor.NewClient(h.client, interceptor.Funcs{Create: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.CreateOption) error {
		if pod, isPod := obj.(*corev1.Pod); !isPod || len(pod.Spec.Volumes) != 1 {
			t.Errorf("the command creates %T %+v, want only dry-run pods with the volume of the claim", obj, obj)
		}
		return c.Create(ctx, obj, opts...)
	}})
	h.expect(h.run("rollout", "sts/db", "--image", "db=docker.io/acme/db:typo"), ExitError, "nothing was changed", "--allow-missing")
	h.expect(h.run("rollout", "sts/db", "--image", "db=docker.io/acme/db:3"), ExitOK, "pull_first=Always", "state=done")
	got := read(h, database()).Spec.Template.Spec
	if got.Containers[0].Image != "docker.io/acme/db:3" || len(got.Volumes) > 0 {
		t.Errorf("the template is %+v", got)
	}
}

func TestCostOfAProtectedRecreateDeployment(t *testing.T) {
	t.Parallel()
	objects := append(recreating(), budget(0), node("node-1", 0))
	h := newHarness(t, interceptor.Funcs{}, objects...)
	h.expect(h.run("cost", "deploy/api"), ExitHold, "Pace keeps the old pods running")
	h.lacks("does not hold them", "not held")
	h.run("rollout", "deploy/api", "--restart", "--dry-run")
	h.lacks("Warning")

	objects[3].(*v1alpha1.PacePolicy).Spec.PullFirst = nil
	h = newHarness(t, interceptor.Funcs{}, objects...)
	h.expect(h.run("cost", "deploy/api"), ExitHold, "does not hold them")
	h.lacks("keeps the old pods")
}

func TestDoctorNamesUnprotectedWorkloads(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(database())...)
	h.expect(h.run("doctor", "--context", "prod"), ExitOK, "shop/statefulset/db",
		`kubectl patch --context=prod pacepolicy default --type merge -p '{"spec":{"pullFirst":{"rollouts":"Always"}}}'`)
}

func TestAHoldThatAwaitsASiblingSaysSo(t *testing.T) {
	t.Parallel()
	pod := runningPod("db-0", "StatefulSet", "db")
	mark := v1alpha1.DeletionMark{Revision: "new", Since: now, State: v1alpha1.DeletionPulling, Reason: v1alpha1.AwaitsSibling, Node: "node-1"}
	gate.Keep(pod, mark, now.Add(time.Hour), wording.AwaitsSibling)
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(database(), pod)...)
	h.expect(h.run("explain", "sts/db", "-n", "shop"), ExitOK, "another workload of the same owner restarts first")
	h.lacks("is pulling")
}
