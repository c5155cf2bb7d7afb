package prepull

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/pullpod"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/test/shop"
)

// world is a cluster in memory with a Puller. Its nodes pull when the test says so.
type world struct {
	t      *testing.T
	client client.Client
	clock  *clocktesting.FakeClock
	fleet  *estimate.Fleet
	puller *Puller
	events *events.FakeRecorder
}

// nextImage is the image of the next release, as nodes list it.
const nextImage = "docker.io/acme/web:2"

func makeWorld(t *testing.T, objects ...client.Object) *world {
	t.Helper()
	c := shop.Cluster(append(objects, shop.Namespace(nil))...).WithStatusSubresource(&v1alpha1.PrePull{}).Build()
	w := &world{t: t, client: c, clock: clocktesting.NewFakeClock(shop.Start), fleet: estimate.NewFleet(), events: events.NewFakeRecorder(1000)}
	w.puller = New(Options{Client: c, Live: c, Events: w.events, Clock: w.clock, Fleet: w.fleet, Ready: func() error { return nil },
		Price: func(_ context.Context, _ ruleset.Template, pods int) (v1alpha1.PodQuote, error) {
			return v1alpha1.PodQuote{Pods: int32(pods), Accounts: []v1alpha1.QuotedAccount{{Account: "docker.io/anonymous"}}}, nil
		}})
	for _, o := range objects {
		switch o := o.(type) {
		case *corev1.Node:
			w.fleet.Node(o)
		case *corev1.Pod:
			w.fleet.Pod(o)
		}
	}
	return w
}

// node returns a ready node with capacity for ten pods.
func node(name string, edit ...func(*corev1.Node)) *corev1.Node {
	n := shop.Node(name)
	n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	n.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse("10"), corev1.ResourceCPU: resource.MustParse("4"), corev1.ResourceMemory: resource.MustParse("8Gi")}
	for _, e := range edit {
		e(n)
	}
	return n
}

func nodes(n int) (out []client.Object) {
	for i := range n {
		out = append(out, node(fmt.Sprintf("n%03d", i)))
	}
	return out
}

// podOn returns a pod of deploy/web that runs on a node.
func podOn(i int, name string) *corev1.Pod {
	return shop.Pod(i, func(p *corev1.Pod) { p.Spec.SchedulingGates, p.Spec.NodeName = nil, name })
}

// makePrePull returns a PrePull that brings the next image of deploy/web.
func makePrePull(edit ...func(*v1alpha1.PrePull)) *v1alpha1.PrePull {
	p := &v1alpha1.PrePull{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "next", UID: "next", Generation: 1}}
	p.Spec.Workload = &v1alpha1.PrePullWorkload{Name: "web"}
	p.Spec.Images = []v1alpha1.PrePullImage{{Container: "app", Image: "acme/web:2"}}
	for _, e := range edit {
		e(p)
	}
	return p
}

// look lets a second pass and the Puller look, and returns the PrePull after that.
func (w *world) look() *v1alpha1.PrePull {
	w.t.Helper()
	w.clock.Step(time.Second)
	if err := w.puller.look(w.t.Context()); err != nil {
		w.t.Fatalf("look: %v", err)
	}
	prePull := makePrePull()
	if err := w.client.Get(w.t.Context(), client.ObjectKeyFromObject(prePull), prePull); err != nil {
		w.t.Fatal(err)
	}
	return prePull
}

// pods returns the pods that bring images.
func (w *world) pods() (out []*corev1.Pod) {
	w.t.Helper()
	var list corev1.PodList
	if err := w.client.List(w.t.Context(), &list, client.HasLabels{v1alpha1.LabelPrePull}); err != nil {
		w.t.Fatal(err)
	}
	for i := range list.Items {
		out = append(out, &list.Items[i])
	}
	return out
}

// release takes our gate off a pod, as a cycle does.
func (w *world) release(p *corev1.Pod) {
	w.t.Helper()
	gate.Release(p, gate.ReleaseOptions{Mark: v1alpha1.ReleaseMark{Time: w.clock.Now()}})
	w.write(p)
}

// pull makes a node pull for a pod. The container of the pod ends at once. If listed is set, the node lists the image
// too.
func (w *world) pull(p *corev1.Pod, listed bool) {
	w.t.Helper()
	p.Spec.NodeName, p.Status.Phase = inspect.TargetOf(p), corev1.PodFailed
	p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "image-0", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "StartError", ExitCode: 128, FinishedAt: metav1.NewTime(w.clock.Now())}}}}
	w.write(p)
	if listed {
		w.fleet.Node(node(p.Spec.NodeName, func(n *corev1.Node) { n.Status.Images = []corev1.ContainerImage{{Names: []string{nextImage}}} }))
	}
}

func (w *world) write(p *corev1.Pod) {
	w.t.Helper()
	status := p.Status
	err := w.client.Update(w.t.Context(), p)
	p.Status = status
	if err := errors.Join(err, w.client.Status().Update(w.t.Context(), p)); err != nil {
		w.t.Fatal(err)
	}
}

func ready(p *v1alpha1.PrePull) metav1.Condition {
	if c := meta.FindStatusCondition(p.Status.Conditions, "Ready"); c != nil {
		return *c
	}
	return metav1.Condition{}
}

// Deleting the pod deletes its container, and a kubelet with a full disk then deletes the image.
func TestAPodStaysIfItsContainerIsNotReportedAsEndedYet(t *testing.T) {
	t.Parallel()
	for name, state := range map[string]corev1.ContainerState{
		"running":      {Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(shop.Start)}},
		"cannot start": {Waiting: &corev1.ContainerStateWaiting{Reason: "RunContainerError"}},
	} {
		w := makeWorld(t, append(nodes(1), shop.Deployment(), makePrePull(keepPods))...)
		w.look()
		w.release(w.pods()[0])
		pod := w.pods()[0]
		w.pull(pod, true)
		pod.Status.Phase = corev1.PodRunning
		pod.Status.StartTime = new(metav1.NewTime(shop.Start))
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "image-0", ContainerID: "containerd://1", ImageID: "sha256:1", State: state}}
		w.write(pod)
		if ready := w.look().Status.Ready; ready != 1 || len(w.pods()) != 1 {
			t.Errorf("%s: %d nodes are ready and %d pods are left, want 1 and 1", name, ready, len(w.pods()))
		}
		w.clock.Step(noticedAfter)
		w.look()
		if left := len(w.pods()); left != 0 {
			t.Errorf("%s: %d pods are left after %s, want none", name, left, noticedAfter)
		}
	}
}

// A Deployment of four pods runs on one node. Its next pods will run on three nodes (DefaultMinNodes). These three
// get the image, and one of them is the node that the Deployment runs on now.
func TestImagesComeToAsManyNodesAsTheNextPodsStandOn(t *testing.T) {
	t.Parallel()
	w := makeWorld(t, append(nodes(6), shop.Deployment(), podOn(1, "n005"), makePrePull(keepPods))...)
	prePull := w.look()
	pods := w.pods()
	if len(pods) != 3 || prePull.Status.Nodes != 3 || prePull.Status.Waiting != 3 {
		t.Fatalf("%d pods and status %+v, want 3 nodes that wait", len(pods), prePull.Status)
	}
	runs := false
	for _, p := range pods {
		runs = runs || inspect.TargetOf(p) == "n005"
		if !gate.Gated(p) || !inspect.OnlyPulls(p) || p.Spec.Containers[0].Image != "acme/web:2" || p.Spec.Containers[0].Command[0] != pullpod.Command {
			t.Errorf("pod %+v: want one of the next image that waits at our gate and runs nothing", p.Spec)
		}
		w.release(p)
	}
	if !runs {
		t.Error("the node on which the Deployment runs gets no image")
	}
	for i, p := range w.pods() {
		w.pull(p, i > 0)
	}
	// One node does not list the image yet. Only its pod shows that the image is there.
	if prePull = w.look(); ready(prePull).Status != metav1.ConditionTrue || prePull.Status.Ready != 3 || prePull.Status.FinishedAt == nil {
		t.Errorf("status %+v, want 3 nodes that have the image", prePull.Status)
	}
	if left := w.pods(); len(left) != 3 {
		t.Errorf("%d pods are left, want 3: without a container the kubelets would delete the image first", len(left))
	}
	// The kubelets have looked which images are used.
	w.clock.Step(noticedAfter)
	if prePull = w.look(); prePull.Status.Ready != 3 || len(w.pods()) != 0 {
		t.Errorf("%d pods are left, and it goes on after its end: %+v", len(w.pods()), prePull.Status)
	}
}

func TestNodesThatCannotPullNowAreLeftOut(t *testing.T) {
	t.Parallel()
	condition := func(conditionType corev1.NodeConditionType, status corev1.ConditionStatus) func(*corev1.Node) {
		return func(n *corev1.Node) {
			n.Status.Conditions = append(slices.DeleteFunc(n.Status.Conditions, func(c corev1.NodeCondition) bool { return c.Type == conditionType }), corev1.NodeCondition{Type: conditionType, Status: status})
		}
	}
	for name, edit := range map[string]func(*corev1.Node){
		"not ready":         condition(corev1.NodeReady, corev1.ConditionFalse),
		"low on disk space": condition(corev1.NodeDiskPressure, corev1.ConditionTrue),
		"held": func(n *corev1.Node) {
			n.Spec.Taints = []corev1.Taint{{Key: v1alpha1.Taint, Effect: corev1.TaintEffectNoSchedule}}
		},
		"cordoned":     func(n *corev1.Node) { n.Spec.Unschedulable = true },
		"full of pods": func(n *corev1.Node) { n.Status.Allocatable[corev1.ResourcePods] = resource.MustParse("0") },
		"full of images": func(n *corev1.Node) { // 81 of 100 GB
			n.Status.Capacity = corev1.ResourceList{corev1.ResourceEphemeralStorage: resource.MustParse("100G")}
			n.Status.Images = []corev1.ContainerImage{{Names: []string{"other:1"}, SizeBytes: 81e9}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := makeWorld(t, node("good"), node("bad", edit), shop.Deployment(), podOn(1, "bad"), makePrePull(func(p *v1alpha1.PrePull) { p.Spec.Nodes = new(intstr.FromString(v1alpha1.AllNodes)) }))
			w.look()
			if pods := w.pods(); len(pods) != 1 || inspect.TargetOf(pods[0]) != "good" {
				t.Errorf("%d pods, want one for the good node alone", len(pods))
			}
		})
	}
}

// Nodes pull in any order. Still each has one pod at most, few pods wait, no node pulls twice, and in the end all
// nodes have the image.
func TestAllNodesGetTheImageInTheEnd(t *testing.T) {
	t.Parallel()
	for seed := range uint64(3) {
		random := rand.New(rand.NewPCG(seed, 0))
		w := makeWorld(t, append(nodes(25), makePrePull(func(p *v1alpha1.PrePull) {
			p.Spec.Workload, p.Spec.Images[0].Container = nil, ""
		}))...)
		pulls := map[string]int{}
		for range 200 {
			prePull := w.look()
			if prePull.Status.FinishedAt != nil {
				break
			}
			waits, seen := 0, map[string]bool{}
			pods := w.pods()
			for _, p := range pods {
				if seen[inspect.TargetOf(p)] {
					t.Fatalf("seed %d: two pods for %s", seed, inspect.TargetOf(p))
				}
				seen[inspect.TargetOf(p)] = true
				if gate.Gated(p) {
					waits++
				}
				switch did := random.IntN(3); {
				case did == 0:
				case gate.Gated(p):
					w.release(p)
				case p.Status.Phase == "":
					pulls[inspect.TargetOf(p)]++
					w.pull(p, did == 1)
				}
			}
			if waits > intake.AheadLined || len(pods) > 25 {
				t.Fatalf("seed %d: %d of %d pods wait, want %d at most", seed, waits, len(pods), intake.AheadLined)
			}
		}
		w.clock.Step(noticedAfter)
		if w.look(); len(pulls) != 25 || len(w.pods()) != 0 {
			t.Errorf("seed %d: %d nodes pulled and %d pods are left, want 25 and none", seed, len(pulls), len(w.pods()))
		}
		for name, n := range pulls {
			if n != 1 {
				t.Errorf("seed %d: %s pulled %d times", seed, name, n)
			}
		}
	}
}

func TestWhatIsWrongIsTold(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		edit         func(*v1alpha1.PrePull)
		reason, says string
	}{
		"no workload":  {func(p *v1alpha1.PrePull) { p.Spec.Workload.Name = "wbe" }, reasonNoWorkload, `no Deployment "wbe"`},
		"no container": {func(p *v1alpha1.PrePull) { p.Spec.Images[0].Container = "ap" }, reasonInvalid, `no container "ap"`},
		"no image":     {func(p *v1alpha1.PrePull) { p.Spec.Images[0].Image = "acme/web:2:3" }, reasonInvalid, "is not an image reference"},
		"no node":      {func(p *v1alpha1.PrePull) { p.Spec.NodeSelector = map[string]string{"pool": "none"} }, reasonNoNode, "no node matches"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := makeWorld(t, node("n1"), shop.Deployment(), makePrePull(tc.edit))
			if c := ready(w.look()); c.Status != metav1.ConditionFalse || c.Reason != tc.reason || !strings.Contains(c.Message, tc.says) {
				t.Errorf("condition %+v, want %s that says %q", c, tc.reason, tc.says)
			}
		})
	}
}

func TestAPullThatFailsIsToldWithWhatToDo(t *testing.T) {
	t.Parallel()
	w := makeWorld(t, node("n1"), shop.Deployment(), makePrePull())
	w.look()
	p := w.pods()[0]
	w.release(p)
	p.Spec.NodeName, p.Status.Phase = "n1", corev1.PodPending
	p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "image-0", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{
		Reason: "ErrImagePull", Message: `failed to pull and unpack image "docker.io/acme/web:2": failed to resolve reference "docker.io/acme/web:2": docker.io/acme/web:2: not found`}}}}
	w.write(p)
	prePull := w.look()
	if c := ready(prePull); c.Reason != reasonFailing || !strings.Contains(c.Message, "push the image") || len(prePull.Status.Failures) != 1 || prePull.Status.Failures[0].Class != "NotFound" {
		t.Errorf("condition %+v, failures %+v: want NotFound and what to do", c, prePull.Status.Failures)
	}
}

func TestAFinishedPrePullGoesWhenItSaysSo(t *testing.T) {
	t.Parallel()
	w := makeWorld(t, node("n1"), shop.Deployment(), makePrePull(func(p *v1alpha1.PrePull) {
		p.Spec.TTLSecondsAfterFinished = new(int32(60))
		p.Status.FinishedAt, p.Status.ObservedGeneration = &metav1.Time{Time: shop.Start}, 1
	}))
	w.look()
	w.clock.Step(time.Minute)
	if err := w.puller.look(t.Context()); err != nil {
		t.Fatal(err)
	}
	err := w.client.Get(t.Context(), types.NamespacedName{Namespace: "shop", Name: "next"}, &v1alpha1.PrePull{})
	if !apierrors.IsNotFound(err) {
		t.Errorf("after its time: %v, want it gone", err)
	}
}

// A pod whose hold expired would pull without quota. So a PrePull waits for as long as there is none, as docs/enforce.md says.
func TestAWaitingPodIsReplacedBeforeItsHoldExpires(t *testing.T) {
	t.Parallel()
	w := makeWorld(t, node("n1"), shop.Deployment(), makePrePull())
	for hour := range 3 * int(v1alpha1.DefaultMaxHold/time.Hour) {
		w.look() // deletes the pod whose hold ends soon
		w.look()
		pods := w.pods()
		if len(pods) != 1 {
			t.Fatalf("after %d hours, there are %d pods, want one", hour, len(pods))
		}
		if until := gate.HoldUntil(pods[0]); !until.After(w.clock.Now()) {
			t.Fatalf("after %d hours, the pod is only held until %s", hour, until)
		}
		w.clock.Step(time.Hour)
	}
}

// With spec.keep, nodes that join after all others have the image get it too.
func TestAKeptPrePullBringsImagesToNewNodes(t *testing.T) {
	t.Parallel()
	w := makeWorld(t, node("n1"), shop.Deployment(), makePrePull(func(p *v1alpha1.PrePull) { p.Spec.Keep, p.Spec.Nodes = true, new(intstr.FromString(v1alpha1.AllNodes)) }))
	w.look()
	p := w.pods()[0]
	w.release(p)
	w.pull(p, true)
	if prePull := w.look(); prePull.Status.FinishedAt == nil {
		t.Fatalf("status %+v, want all nodes to have it", prePull.Status)
	}
	w.fleet.Node(node("n2"))
	w.look()
	w.clock.Step(keptEvery)
	prePull := w.look()
	begun := slices.DeleteFunc(w.pods(), func(p *corev1.Pod) bool { return !gate.Gated(p) })
	if len(begun) != 1 || inspect.TargetOf(begun[0]) != "n2" || ready(prePull).Status != metav1.ConditionFalse {
		t.Errorf("%d pods wait, status %+v; want one for the new node", len(begun), prePull.Status)
	}
}

// If a quota has capacity for five more pods, we create two and leave three for a release. If it has capacity for one, we
// create none.
func TestAReleaseFindsCapacityInTheQuotaOfItsNamespace(t *testing.T) {
	t.Parallel()
	for left, want := range map[int64]int{5: 2, 1: 0} {
		quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "pods"}}
		quota.Status.Hard = corev1.ResourceList{corev1.ResourcePods: *resource.NewQuantity(20, resource.DecimalSI)}
		quota.Status.Used = corev1.ResourceList{corev1.ResourcePods: *resource.NewQuantity(20-left, resource.DecimalSI)}
		w := makeWorld(t, append(nodes(8), shop.Deployment(), quota, makePrePull(func(p *v1alpha1.PrePull) { p.Spec.Nodes = new(intstr.FromInt32(8)) }))...)
		prePull := w.look()
		if got := len(w.pods()); got != want || (ready(prePull).Reason == reasonRefused) != (want == 0) {
			t.Errorf("with room for %d pods: %d were made, want %d; %s", left, got, want, ready(prePull).Message)
		}
	}
}

// Waiting pods are in the books already. If we priced their pulls again, the estimated end would be too late.
func TestOnlyWhatIsNotBegunIsPriced(t *testing.T) {
	t.Parallel()
	w := makeWorld(t, append(nodes(14), makePrePull(func(p *v1alpha1.PrePull) { p.Spec.Workload, p.Spec.Images[0].Container = nil, "" }))...)
	var asked []int
	w.puller.Price = func(_ context.Context, _ ruleset.Template, pods int) (v1alpha1.PodQuote, error) {
		asked = append(asked, pods)
		end := metav1.NewTime(shop.Start.Add(time.Hour))
		return v1alpha1.PodQuote{Finish: v1alpha1.Forecast{From: end, To: end}}, nil
	}
	if prePull := w.look(); prePull.Status.Expected == nil {
		t.Error("it does not say when it will be done")
	}
	w.clock.Step(priceEvery)
	w.look()
	if !slices.Equal(asked, []int{14, 14 - intake.AheadLined}) {
		t.Errorf("priced for %v nodes, want all, and then those without a pod", asked)
	}
}

func TestOneNodeIsSingular(t *testing.T) {
	t.Parallel()
	waits := outcome{PrePullStatus: v1alpha1.PrePullStatus{Nodes: 1, Waiting: 1}, held: true}
	for want, got := range map[string]string{
		"0 of 1 node has the images. 1 waits for spare quota": waits.condition(time.Time{}).Message,
		"1 of 1 node lacks the images":                        warning(v1alpha1.PodQuote{Pods: 1, Nodes: 1}),
		"the node has the images":                             warning(v1alpha1.PodQuote{Nodes: 1}),
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q does not say %q", got, want)
		}
	}
}

func TestOnlyTheSpareCopiesThatPaceMadeAreRemoved(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		name                 string
		madeByPace, finished bool
		stays                bool
	}{
		"unfinished copies":       {name: "spare-1", madeByPace: true},
		"finished copies":         {name: "spare-1", madeByPace: true, finished: true},
		"a person's of that name": {name: "spare-1", stays: true},
		"another with the label":  {name: "web", madeByPace: true, stays: true},
	} {
		prePull := makePrePull()
		prePull.Name = tc.name
		if tc.madeByPace {
			prePull.Labels = map[string]string{v1alpha1.LabelManagedBy: v1alpha1.ManagedByPace}
		}
		if tc.finished {
			prePull.Status.FinishedAt = new(metav1.NewTime(shop.Start))
		}
		w := makeWorld(t, append(nodes(3), shop.Policy(), shop.Deployment(), prePull)...)
		if err := w.puller.look(t.Context()); err != nil {
			t.Fatal(err)
		}
		err := w.client.Get(t.Context(), client.ObjectKeyFromObject(prePull), prePull)
		if pods := len(w.pods()); (err == nil) != tc.stays || (pods > 0) != tc.stays {
			t.Errorf("%s: reading the PrePull: %v, and it has %d pods; want that it stays: %t", name, err, pods, tc.stays)
		}
	}
}
