package plugin

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/client-go/kubernetes"
	kubefake "k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cluster"
)

const eksLabel = "eks.amazonaws.com/nodegroup"

// machine returns a ready node of the pool "general" with room for one pod of serving.
func machine(name string, created time.Time) *corev1.Node {
	n := node(name, 0, "registry.k8s.io/pause:3.10")
	n.UID, n.CreationTimestamp = types.UID(name), metav1.NewTime(created)
	n.Labels = map[string]string{eksLabel: "general", corev1.LabelHostname: name}
	n.Status.Allocatable = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1"), corev1.ResourceMemory: resource.MustParse("1Gi"), corev1.ResourcePods: resource.MustParse("10")}
	n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	return n
}

// serving returns a ready pod that fills more than half of a machine.
func serving(name, node string) *corev1.Pod {
	p := running("shop", name, node, "docker.io/acme/api:1", "")
	p.UID = types.UID(name + node)
	p.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("600m")}
	p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
	p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	return p
}

// world plays what a cluster does while an upgrade runs. Only the tick of the command changes it, and evictions.
type world struct {
	*harness
	mu      sync.Mutex
	evicted []string
	lost    string // an image that its registry does not have any more
	// coldEvictions lets a pod move to a node that lacks its image.
	coldEvictions bool
	// onTick happens before each look of the command.
	onTick func(tick int)
	ticks  int
}

func newWorld(t *testing.T, objects ...client.Object) *world {
	w := &world{harness: newHarness(t, listing(), pacedCluster(append(objects, nodesBudget(5))...)...)}
	began := time.Now()
	w.env.Now = func() time.Time { return now.Add(time.Since(began)) }
	connect := w.env.Connect
	w.env.Connect = func(flags *genericclioptions.ConfigFlags, o cluster.Options) (*cluster.Cluster, error) {
		c, err := connect(flags, o)
		c.Kubernetes = w.kubernetes()
		return c, err
	}
	w.env.Tick = func(d time.Duration) (<-chan time.Time, func()) {
		ticks, done := make(chan time.Time), make(chan struct{})
		go func() {
			for {
				select {
				case <-done:
					return
				case <-time.After(d):
				}
				w.bringImages()
				w.renewHeartbeat()
				if w.onTick != nil {
					w.onTick(w.ticks)
				}
				select {
				case <-done:
					return
				case ticks <- time.Time{}:
				}
			}
		}()
		return ticks, func() { close(done) }
	}
	return w
}

func (w *world) renewHeartbeat() {
	w.mu.Lock()
	defer w.mu.Unlock()
	lease := read(w.harness, &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: v1alpha1.Heartbeat}})
	lease.Spec.RenewTime = new(metav1.NewMicroTime(w.env.Now()))
	if err := w.client.Update(context.Background(), lease); err != nil {
		w.t.Error(err)
	}
}

// bringImages counts a tick, and finishes all PrePulls, as the controller does once the limit allows it.
func (w *world) bringImages() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ticks++
	var all v1alpha1.PrePullList
	if err := w.client.List(context.Background(), &all); err != nil {
		w.t.Error(err)
	}
	for i := range all.Items {
		p := &all.Items[i]
		if p.Status.FinishedAt != nil || len(p.Status.Failures) > 0 {
			continue
		}
		if p.Spec.Images[0].Image == w.lost {
			p.Status.Failures = []v1alpha1.PrePullFailure{{Image: w.lost, Class: "NotFound"}}
			if err := w.client.Update(context.Background(), p); err != nil {
				w.t.Error(err)
			}
			continue
		}
		n := read(w.harness, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: p.Spec.NodeSelector[corev1.LabelHostname]}})
		for _, image := range p.Spec.Images {
			n.Status.Images = append(n.Status.Images, corev1.ContainerImage{Names: []string{image.Image}})
		}
		p.Status.FinishedAt = new(metav1.NewTime(now))
		if err := errors.Join(w.client.Status().Update(context.Background(), n), w.client.Update(context.Background(), p)); err != nil {
			w.t.Error(err)
		}
	}
}

// kubernetes returns a clientset for the packages of kubectl that knows the same pods.
func (w *world) kubernetes() kubernetes.Interface {
	c := kubefake.NewClientset()
	c.Resources = []*metav1.APIResourceList{{GroupVersion: "v1", APIResources: []metav1.APIResource{{Name: "pods/eviction", Kind: "Eviction", Group: "policy", Version: "v1"}}}}
	c.PrependReactor("list", "pods", func(a clienttesting.Action) (bool, runtime.Object, error) {
		var pods corev1.PodList
		err := w.client.List(context.Background(), &pods)
		name, _ := a.(clienttesting.ListAction).GetListRestrictions().Fields.RequiresExactMatch("spec.nodeName")
		pods.Items = slices.DeleteFunc(pods.Items, func(p corev1.Pod) bool { return p.Spec.NodeName != name })
		return true, &pods, err
	})
	c.PrependReactor("get", "pods", func(a clienttesting.Action) (bool, runtime.Object, error) {
		pod := &corev1.Pod{}
		return true, pod, w.client.Get(context.Background(), client.ObjectKey{Namespace: a.GetNamespace(), Name: a.(clienttesting.GetAction).GetName()}, pod)
	})
	c.PrependReactor("create", "pods", func(a clienttesting.Action) (bool, runtime.Object, error) {
		return true, nil, w.evict(a.(clienttesting.CreateAction).GetObject().(*policyv1.Eviction))
	})
	return c
}

// evict deletes a pod unless a PodDisruptionBudget forbids it. Another pod starts on a node that has the image and room.
func (w *world) evict(eviction *policyv1.Eviction) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	ctx := context.Background()
	var budgets policyv1.PodDisruptionBudgetList
	pod := &corev1.Pod{}
	if err := w.client.Get(ctx, client.ObjectKeyFromObject(eviction), pod); err != nil {
		return err
	}
	if err := w.client.List(ctx, &budgets); err != nil {
		return err
	}
	for _, b := range budgets.Items {
		if b.Spec.Selector.MatchLabels["app"] == pod.Labels["app"] && b.Status.DisruptionsAllowed == 0 {
			return apierrors.NewTooManyRequests("Cannot evict pod as it would violate the pod's disruption budget.", 0)
		}
	}
	w.evicted = append(w.evicted, pod.Spec.NodeName)
	var nodes corev1.NodeList
	var pods corev1.PodList
	if err := w.client.List(ctx, &nodes); err != nil {
		return err
	}
	if err := w.client.List(ctx, &pods); err != nil {
		return err
	}
	i := slices.IndexFunc(nodes.Items, func(n corev1.Node) bool {
		has := slices.ContainsFunc(n.Status.Images, func(i corev1.ContainerImage) bool { return i.Names[0] == pod.Spec.Containers[0].Image })
		full := slices.ContainsFunc(pods.Items, func(p corev1.Pod) bool { return p.Spec.NodeName == n.Name })
		return (has || w.coldEvictions) && !full && !n.Spec.Unschedulable
	})
	if i < 0 {
		w.t.Errorf("pod %s was evicted, and no node has its image and room", pod.Name)
		return nil
	}
	next := serving(strings.TrimSuffix(pod.Name, "-"+pod.Spec.NodeName)+"-"+nodes.Items[i].Name, nodes.Items[i].Name)
	next.Labels = pod.Labels
	if err := w.client.Delete(ctx, pod); err != nil {
		return err
	}
	status := next.Status
	if err := w.client.Create(ctx, next); err != nil {
		return err
	}
	next.Status = status
	return w.client.Status().Update(ctx, next)
}

// interrupted runs a command that somebody stops when the condition holds at a tick.
func (w *world) interrupted(stop func() bool, args ...string) int {
	ctx, cancel := context.WithCancel(w.t.Context())
	defer cancel()
	w.onTick = func(int) {
		if stop() {
			cancel()
		}
	}
	w.out.Reset()
	w.err.Reset()
	env := w.env
	env.Args, env.Out, env.Err = append([]string{"kubectl-pace"}, args...), &w.out, &w.err
	return Main(ctx, env)
}

// oldAndNew returns a pool with so many old nodes that each run a pod, and as many new ones that joined just now.
func oldAndNew(count int) (old, fresh []client.Object) {
	for i := range count {
		name := fmt.Sprintf("old-%d", i+1)
		old = append(old, machine(name, now.Add(-time.Hour)), serving("api-"+name, name))
		fresh = append(fresh, machine(fmt.Sprintf("new-%d", i+1), now))
	}
	return old, fresh
}

// The nodes are drained one by one, since their service has no PodDisruptionBudget. Somebody stops the command after the
// first one, and another run goes on. It does not replace the nodes that joined meanwhile.
func TestUpgradeGoesOn(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		old, fresh := oldAndNew(3)
		w := newWorld(t, old...)
		join := func() {
			for _, n := range fresh {
				if err := w.client.Create(t.Context(), n); err != nil {
					t.Fatal(err)
				}
			}
			fresh = nil
		}
		code := w.interrupted(func() bool { join(); return len(w.evicted) == 1 }, "drain", "nodepool/general")
		w.expect(code, ExitPaused, "no new node has capacity", "with the new version", "in another node group", "node=old-1 state=images", "node=old-1 state=draining", "Stopped. To continue, run `kubectl pace drain nodepool/general`")
		w.onTick = nil
		w.expect(w.run("drain", "nodepool/general"), ExitOK, "node=old-3 state=empty", "state=done nodes=3 left=0")
		if want := []string{"old-1", "old-2", "old-3"}; !slices.Equal(w.evicted, want) {
			t.Errorf("pods were evicted from %v, want %v", w.evicted, want)
		}
		var prePulls v1alpha1.PrePullList
		if err := w.client.List(t.Context(), &prePulls); err != nil || len(prePulls.Items) > 0 {
			t.Errorf("%d PrePulls are left (%v)", len(prePulls.Items), err)
		}
		for _, name := range []string{"old-1", "old-2", "old-3"} {
			if n := read(w.harness, machine(name, now)); !n.Spec.Unschedulable {
				t.Errorf("%s takes pods again", name)
			}
			if err := w.client.Delete(t.Context(), machine(name, now)); err != nil {
				t.Fatal(err)
			}
		}
		// The machines are gone. Another run must not begin with the new ones.
		w.expect(w.run("drain", "nodepool/general"), ExitOK, "state=done nodes=0")
		if len(w.evicted) != 3 {
			t.Errorf("a finished upgrade began again: %v", w.evicted)
		}
	})
}

// The nodes of a pool are of different ages, and the first by name need not be the youngest.
func TestUpgradeReplacesNodesOfAnyAge(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, machine("a", now.Add(-3*time.Hour)), machine("b", now.Add(-time.Hour)), machine("c", now.Add(-2*time.Hour)))
		w.expect(w.run("drain", "nodepool/general"), ExitOK, "state=done nodes=3 left=0")
	})
}

// Two people start the same upgrade. Each pod moves once, and both learn that it is done.
func TestTwoMayUpgradeAtOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		old, fresh := oldAndNew(3)
		w := newWorld(t, old...)
		var people sync.WaitGroup
		var said [2]bytes.Buffer
		for i := range said {
			people.Go(func() {
				env := w.env
				env.Args, env.Out, env.Err = []string{"kubectl-pace", "drain", "nodepool/general"}, &said[i], &said[i]
				if code := Main(t.Context(), env); code != ExitOK {
					t.Errorf("exit %d:\n%s", code, &said[i])
				}
			})
		}
		synctest.Wait() // both have looked at the old nodes
		for _, n := range fresh {
			if err := w.client.Create(t.Context(), n); err != nil {
				t.Error(err)
			}
		}
		people.Wait()
		if want := []string{"old-1", "old-2", "old-3"}; !slices.Equal(w.evicted, want) {
			t.Errorf("pods were evicted from %v, want %v", w.evicted, want)
		}
	})
}

// A budget that never lets a pod go keeps its node, and so does an image that is gone. The others go on, and the user
// learns what is in the way.
func TestUpgradeNamesWhatIsInTheWay(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		old, fresh := oldAndNew(3)
		var budget policyv1.PodDisruptionBudget
		budget.Namespace, budget.Name = "shop", "db"
		budget.Spec.Selector = &metav1.LabelSelector{MatchLabels: map[string]string{"app": "db"}}
		budget.Status = policyv1.PodDisruptionBudgetStatus{CurrentHealthy: 1, DesiredHealthy: 1, ExpectedPods: 1}
		for i, app := range []string{"db", "lost", "web"} { // services of their own
			pod := old[2*i+1].(*corev1.Pod)
			pod.Labels["app"], pod.OwnerReferences[0].Name = app, app+"-1"
			pod.Spec.Containers[0].Image = "docker.io/acme/" + app + ":1"
		}
		w := newWorld(t, append(old, &budget)...)
		w.lost = "docker.io/acme/lost:1"
		code := w.interrupted(func() bool {
			for _, n := range fresh {
				if err := w.client.Create(t.Context(), n); err != nil {
					t.Fatal(err)
				}
			}
			fresh = nil
			return w.ticks == 10
		}, "drain", "nodepool/general")
		w.expect(code, ExitPaused, `node=old-1 state=draining why="PodDisruptionBudget shop/db allows no eviction: 1 is healthy, and it requires 1. It will never allow an eviction`,
			`node=old-2 state=waiting why="its pods would not start elsewhere: docker.io/acme/lost:1 cannot be pulled (NotFound)`, "node=old-3 state=empty", "left=2")
		if !slices.Equal(w.evicted, []string{"old-3"}) {
			t.Errorf("pods were evicted from %v, want old-3", w.evicted)
		}
		w.expect(w.run("drain", "nodepool/general", "--cancel"), ExitOK, "its nodes are uncordoned")
		for _, name := range []string{"old-1", "old-3"} {
			if n := read(w.harness, machine(name, now)); n.Spec.Unschedulable || len(n.Annotations) > 0 {
				t.Errorf("%s is still marked: cordoned %t, %v", name, n.Spec.Unschedulable, n.Annotations)
			}
		}
	})
}

// What `kubectl drain` refuses is refused before anything changes.
func TestUpgradeBeginsOnlyIfItCanEnd(t *testing.T) {
	t.Parallel()
	scratch, alone := serving("api-old-1", "old-1"), serving("api-old-1", "old-1")
	scratch.Spec.Volumes = []corev1.Volume{{Name: "scratch", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}}
	alone.OwnerReferences = nil
	for name, tc := range map[string]struct {
		pod   *corev1.Pod
		args  []string
		code  int
		words []string
	}{
		"emptyDir":        {scratch, []string{"nodepool/general"}, ExitError, []string{"--delete-emptydir-data", "shop/api-old-1", "No node was drained"}},
		"no owner":        {alone, []string{"nodepool/general"}, ExitError, []string{"--force", "shop/api-old-1"}},
		"no such pool":    {alone, []string{"nodepool/other"}, ExitError, []string{`there is no node pool "other"`}},
		"no pool":         {alone, []string{"deploy/api"}, ExitUsage, []string{"is not a node pool"}},
		"both at a time":  {alone, []string{"nodepool/general", "--again", "--cancel"}, ExitUsage, nil},
		"no time":         {alone, []string{"nodepool/general", "--timeout", "0"}, ExitUsage, []string{"--timeout must be more than 0"}},
		"a plan, in time": {alone, []string{"nodepool/general", "--dry-run"}, ExitOK, []string{"1 node to replace", "simulated", "NODES"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, machine("old-1", now.Add(-time.Hour)), tc.pod.DeepCopy())
			w.expect(w.run(append([]string{"drain"}, tc.args...)...), tc.code, tc.words...)
			if n := read(w.harness, machine("old-1", now)); n.Spec.Unschedulable || len(n.Annotations) > 0 {
				t.Errorf("the node was changed: cordoned %t, %v", n.Spec.Unschedulable, n.Annotations)
			}
		})
	}
}

func TestUpgradeLeavesKarpenterToItsWork(t *testing.T) {
	t.Parallel()
	h := newHarness(t, listing(karpenterPool("general")), pacedCluster(poolNode("a", "karpenter.sh/nodepool", "general"))...)
	h.expect(h.run("drain", "nodepool/general"), ExitError, "replaced by Karpenter", "cost upgrade nodepool/general")
}
