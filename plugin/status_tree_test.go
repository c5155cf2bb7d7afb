package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/view"
)

func generalNode(name string, images ...string) *corev1.Node {
	n := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{inspect.LabelNodePool: "general"}}}
	n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	n.Status.Images = []corev1.ContainerImage{{Names: images}}
	return n
}

// boundPod returns a pod of deploy/api on a node. Its container waits for that reason, or is ready without one.
func boundPod(name, node string, waiting corev1.ContainerStateWaiting) *corev1.Pod {
	pod := heldPod(name, "api")
	pod.Spec.SchedulingGates = nil
	pod.Spec.NodeName = node
	pod.Status = corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: "api", State: corev1.ContainerState{Waiting: &waiting}}}}
	if waiting.Reason == "" {
		pod.Status = corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}}
	}
	return pod
}

// midRollout returns a rollout with a node in every state, and one node of another pool that its pods do not tolerate.
func midRollout() []client.Object {
	set := &appsv1.ReplicaSet{ObjectMeta: metav1.ObjectMeta{
		Namespace: "shop", Name: "api-abc", UID: "api-abc", Labels: map[string]string{"app": "api"},
		Annotations:     map[string]string{"deployment.kubernetes.io/revision": "2"},
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "Deployment", Name: "api", UID: "api", Controller: new(true)}},
	}}
	foreign := generalNode("gpu")
	foreign.Labels[inspect.LabelNodePool] = "gpu"
	foreign.Spec.Taints = []corev1.Taint{{Key: "gpu", Effect: corev1.TaintEffectNoSchedule}}
	creating := corev1.ContainerStateWaiting{Reason: "ContainerCreating"}
	return append(withAPI(func(d *appsv1.Deployment) { d.Spec.Replicas = new(int32(6)) }), set, budget(0), foreign,
		generalNode("done"), boundPod("api-1", "done", corev1.ContainerStateWaiting{}),
		generalNode("listed", "docker.io/acme/api:1"), boundPod("api-2", "listed", creating),
		generalNode("cold"), boundPod("api-3", "cold", creating),
		generalNode("late"), boundPod("api-4", "late", corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "429 Too Many Requests"}),
		generalNode("empty"), heldPod("api-5", "api"))
}

// statesIn returns the state of each node and pod in the JSON of a tree.
func statesIn(h *harness) map[string]view.TreeState {
	h.t.Helper()
	var tree view.Tree
	if err := json.Unmarshal(h.out.Bytes(), &tree); err != nil {
		h.t.Fatal(err)
	}
	states := map[string]view.TreeState{}
	for _, n := range tree.Nodes {
		states[n.Name] = n.State
	}
	for _, p := range tree.Pods() {
		states[p.Name] = p.State
	}
	return states
}

func TestStatusOfATargetShowsEachNodeAndPod(t *testing.T) {
	t.Parallel()
	for target, idle := range map[string]view.TreeState{"deploy/api": view.TreeHasImage, "nodepool/general": view.TreeReady} {
		h := newHarness(t, interceptor.Funcs{}, midRollout()...)
		h.expect(h.run("status", target, "-o", "json"), ExitOK)
		want := map[string]view.TreeState{
			"done": idle, "listed": idle, "cold": view.TreePulling, "late": view.TreeThrottled, "empty": view.TreeNext,
			"api-1": view.TreeReady, "api-2": view.TreeStarting, "api-3": view.TreePulling, "api-4": view.TreeThrottled, "api-5": view.TreeHeld,
		}
		if diff := cmp.Diff(want, statesIn(h)); diff != "" {
			t.Errorf("%s (-want +got)\n%s", target, diff)
		}
		h.expect(h.run("status", target), ExitOK, "quota        Docker Hub: 0 available, limit 100/1h", "└─ no node yet", "1 held; WaitingForBudget")
		h.expectNone("\x1b")
	}
}

func TestRolloutDrawsTheTreeWithinTheTerminal(t *testing.T) {
	t.Parallel()
	const height = 18
	h := newHarness(t, asKim(), midRollout()...)
	h.env.Terminal = true
	h.env.Height = func() int { return height }
	h.typeKeys("q")
	h.expect(h.run("rollout", "deploy/api", "--follow"), ExitPaused, "├─ late", "└─ no node yet", "q stop watching")
	if frame, _, _ := strings.Cut(h.out.String(), "\x1b[J"); strings.Count(frame, "\n") >= height {
		t.Errorf("a frame would scroll:\n%s", frame)
	}
}

func TestATreeNeedsNoPermissionForNodes(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		if _, ok := list.(*corev1.NodeList); ok {
			return apierrors.NewForbidden(corev1.Resource("nodes"), "", errors.New("no"))
		}
		return c.List(ctx, list, opts...)
	}}, midRollout()...)
	h.expect(h.run("status", "deploy/api"), ExitOK, "you may not list nodes", "├─ late")
	h.expectNone("empty")
}

// The only pod of a pool is throttled, and then becomes ready.
func TestAWatchedTreeEndsWhenAllIsReady(t *testing.T) {
	t.Parallel()
	throttled := boundPod("api-1", "late", corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "429 Too Many Requests"})
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(generalNode("late"), throttled)...)
	h.env.Tick = func(time.Duration) (<-chan time.Time, func()) {
		ticks := make(chan time.Time)
		ctx, stop := context.WithCancel(t.Context())
		go func() {
			// The client in memory loses changes between list and watch, so the change is repeated until the command ends.
			for n := 0; ; n++ {
				select {
				case ticks <- now:
				case <-ctx.Done():
					return
				}
				pod := &corev1.Pod{}
				_ = h.client.Get(ctx, client.ObjectKeyFromObject(throttled), pod)
				pod.Status = boundPod("api-1", "late", corev1.ContainerStateWaiting{}).Status
				pod.Status.Message = fmt.Sprint(n)
				_ = h.client.Status().Update(ctx, pod)
			}
		}()
		return ticks, stop
	}
	h.expect(h.run("status", "nodepool/general", "-w"), ExitOK, "1 throttled", "1 ready; was throttled", "state        done")
	if frames := strings.Count(h.out.String(), "\nstate "); frames != 2 {
		t.Errorf("%d frames in a pipe, want one for each of the 2 states:\n%s", frames, &h.out)
	}
}

func TestStatusRejectsWhatItCannotShow(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, midRollout()...)
	h.expect(h.run("status", "pod/api-1"), ExitUsage, "status supports deploy, sts, ds, rollout and nodepool")
	h.expect(h.run("status", "deploy/api", "--shadow"), ExitUsage, "cannot be combined")
	h.expect(h.run("status", "deploy/api", "-A"), ExitUsage, "name it with -n")
	h.expect(h.run("status", "--pool-label", "x"), ExitUsage, "requires nodepool/NAME")
	h.expect(h.run("status", "deploy/typo", "-w"), ExitError, "deploy/typo is not in namespace")
	h.expect(h.run("status", "nodepool/typo", "-w"), ExitError, "the pools are general, gpu")
}
