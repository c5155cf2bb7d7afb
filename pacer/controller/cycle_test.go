package controller

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/cache/informertest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/shop"
)

// settled is how long after a start a cycle may release pods: only then is there a probe result that counts.
const settled = 10 * time.Second

func podResource() schema.GroupResource { return schema.GroupResource{Resource: "pods"} }

func TestACycleReleasesWhatTheBudgetAllows(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, shop.Budget(2), shop.Policy(), shop.Namespace(nil),
		shop.Node("n1"), shop.Node("n2"), shop.Node("n3"), shop.Node("n4"), shop.Pod(1), shop.Pod(2), shop.Pod(3), shop.Pod(4))
	for range 3 {
		if err := b.take(settled); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff([]int{3, 4}, b.held(1, 2, 3, 4)); diff != "" {
		t.Errorf("held pods (-want +got):\n%s", diff)
	}
	p := b.pod(1)
	if _, labelled := p.Labels[v1alpha1.LabelHeld]; labelled {
		t.Error("the released pod still has the label of a held one")
	}
	mark, err := v1alpha1.ParseReleaseMark(p.Annotations[v1alpha1.AnnotationRelease])
	if err != nil || mark.Reason != string(core.Budget) || mark.Decision == "" {
		t.Errorf("mark %+v, %v: want reason Budget and the decision", mark, err)
	}
	var budget v1alpha1.PullBudget
	if err := b.client.Get(t.Context(), client.ObjectKey{Name: "hub"}, &budget); err != nil {
		t.Fatal(err)
	}
	if a := budget.Status.Accounts; len(a) != 1 || a[0].Account != "docker.io/anonymous" || a[0].Limit != 2 {
		t.Errorf("accounts %+v, want the books of docker.io/anonymous", a)
	}
	var policy v1alpha1.PacePolicy
	if err := b.client.Get(t.Context(), client.ObjectKey{Name: "default"}, &policy); err != nil {
		t.Fatal(err)
	}
	if policy.Status.Held != 2 || !meta.IsStatusConditionTrue(policy.Status.Conditions, "Ready") {
		t.Errorf("status of the policy %+v, want 2 held and Ready", policy.Status)
	}
	var lease coordinationv1.Lease
	if err := b.client.Get(t.Context(), client.ObjectKey{Namespace: v1alpha1.Namespace, Name: v1alpha1.Heartbeat}, &lease); err != nil {
		t.Fatalf("heartbeat: %v", err)
	}
	if !lease.Spec.RenewTime.Time.Equal(b.clock.Now()) {
		t.Errorf("heartbeat renewed at %v, want now", lease.Spec.RenewTime)
	}
	if said := b.newEvents(); !slices.ContainsFunc(said, func(s string) bool { return strings.HasPrefix(s, "Normal Budget") }) {
		t.Errorf("events %q, want one about a release", said)
	}
}

func TestNothingGoesBeforeItIsBooked(t *testing.T) {
	t.Parallel()
	broken := true
	b := makeBench(t, interceptor.Funcs{SubResourcePatch: func(ctx context.Context, c client.Client, sub string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
		if _, isBudget := o.(*v1alpha1.PullBudget); isBudget && broken {
			return errors.New("the API server is away")
		}
		return c.SubResource(sub).Patch(ctx, o, p, opts...)
	}}, shop.Budget(4), shop.Policy(), shop.Namespace(nil), shop.Node("n1"), shop.Pod(1))
	if err := b.take(settled); err == nil {
		t.Error("a turn that could not book was completed")
	}
	if len(b.held(1)) != 1 {
		t.Error("a pod went although its release was not booked")
	}
	var lease coordinationv1.Lease
	if err := b.client.Get(t.Context(), client.ObjectKey{Namespace: v1alpha1.Namespace, Name: v1alpha1.Heartbeat}, &lease); !apierrors.IsNotFound(err) {
		t.Errorf("heartbeat after a turn that failed: %v, want none", err)
	}
	broken = false
	if err := b.take(time.Minute); err != nil {
		t.Fatal(err)
	}
	if len(b.held(1)) != 0 {
		t.Error("the pod is held still after the API server came back")
	}
}

func TestARefusedReleaseIsSaidAndTriedAgain(t *testing.T) {
	t.Parallel()
	refusing := true
	b := makeBench(t, interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if _, isPod := o.(*corev1.Pod); isPod && refusing {
			return apierrors.NewForbidden(podResource(), o.GetName(), errors.New("a policy denies it"))
		}
		return c.Patch(ctx, o, p, opts...)
	}}, shop.Budget(4), shop.Policy(), shop.Namespace(nil), shop.Node("n1"), shop.Pod(1))
	if err := b.take(settled); err != nil {
		t.Fatal(err)
	}
	if said := b.newEvents(); !slices.ContainsFunc(said, func(s string) bool {
		return strings.HasPrefix(s, "Warning ReleaseRefused") && strings.Contains(s, "a policy denies it")
	}) {
		t.Errorf("events %q, want ReleaseRefused with the cause", said)
	}
	refusing = false
	if err := b.take(time.Minute); err != nil {
		t.Fatal(err)
	}
	if len(b.held(1)) != 0 {
		t.Error("the pod is held still after the refusal ended")
	}
}

func TestAConflictIsReadAgainAndLosesNothing(t *testing.T) {
	t.Parallel()
	changed := false
	b := makeBench(t, interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if pod, isPod := o.(*corev1.Pod); isPod && !changed {
			changed = true
			var now corev1.Pod
			if err := c.Get(ctx, client.ObjectKeyFromObject(pod), &now); err != nil {
				return err
			}
			now.Annotations["theirs"] = "kept"
			now.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{
				{Weight: 7, Preference: corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{{Key: "disk", Operator: corev1.NodeSelectorOpExists}}}}}}}
			if err := c.Update(ctx, &now); err != nil {
				return err
			}
		}
		return c.Patch(ctx, o, p, opts...)
	}}, shop.Budget(4), shop.Policy(), shop.Namespace(nil), shop.Node("n1"), shop.Pod(1))
	if err := b.take(settled); err != nil {
		t.Fatal(err)
	}
	p := b.pod(1)
	if gate.Gated(p) || p.Annotations["theirs"] != "kept" || p.Annotations[v1alpha1.AnnotationRelease] == "" {
		t.Errorf("pod after a conflict: gates %v, annotations %v", p.Spec.SchedulingGates, p.Annotations)
	}
	if p.Spec.Affinity == nil || p.Spec.Affinity.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution[0].Weight != 7 {
		t.Errorf("affinity %+v, want the user's term first", p.Spec.Affinity)
	}
}

func TestAForeignGateThatComesMeanwhileStopsTheRelease(t *testing.T) {
	t.Parallel()
	changed := false
	b := makeBench(t, interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if pod, isPod := o.(*corev1.Pod); isPod && !changed {
			changed = true
			var now corev1.Pod
			if err := c.Get(ctx, client.ObjectKeyFromObject(pod), &now); err != nil {
				return err
			}
			foreignGate(&now)
			if err := c.Update(ctx, &now); err != nil {
				return err
			}
		}
		return c.Patch(ctx, o, p, opts...)
	}}, shop.Budget(4), shop.Policy(), shop.Namespace(nil), shop.Node("n1"), shop.Pod(1))
	for range 3 {
		if err := b.take(time.Minute); err != nil {
			t.Fatal(err)
		}
	}
	if len(b.held(1)) != 1 {
		t.Error("a pod with another owner's gate was released")
	}
}

func TestPodsThatNobodyMayHoldGoAtOnce(t *testing.T) {
	t.Parallel()
	off := map[string]string{v1alpha1.AnnotationPace: v1alpha1.AnnotationPaceOff}
	b := makeBench(t, interceptor.Funcs{}, shop.Budget(1), shop.Policy(), shop.Namespace(off), shop.Node("n1"), shop.Pod(1), shop.Pod(2), shop.Pod(3, foreignGate))
	if err := b.take(0); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]int{3}, b.held(1, 2, 3)); diff != "" {
		t.Errorf("held (-want +got):\n%s", diff)
	}
	mark, err := v1alpha1.ParseReleaseMark(b.pod(1).Annotations[v1alpha1.AnnotationRelease])
	if err != nil || mark.Reason != string(core.NotOptedIn) {
		t.Errorf("mark %+v, %v: want NotOptedIn", mark, err)
	}
}

func TestAReadingComesBeforeTheFirstRelease(t *testing.T) {
	t.Parallel()
	observed := shop.Budget(0)
	observed.Spec.Limit = nil
	b := makeBench(t, interceptor.Funcs{}, observed, shop.Policy(), shop.Namespace(nil), shop.Node("n1"), shop.Pod(1))
	if err := b.take(0); err != nil {
		t.Fatal(err)
	}
	if len(b.held(1)) != 1 {
		t.Fatal("a pod went before anything was read")
	}
	for range 4 {
		b.clock.Step(settled)
		b.registry.answer = quota.Observation{SentAt: b.clock.Now(), Status: 200,
			Header: quota.Header{Limit: 100, HasLimit: true, Remaining: 50, HasRemaining: true, Window: time.Hour}}
		if err := b.take(0); err != nil {
			t.Fatal(err)
		}
	}
	if len(b.held(1)) != 0 {
		t.Error("the pod is held still although 50 units are left")
	}
}

func TestInvalidBudgetSaysSo(t *testing.T) {
	t.Parallel()
	bad := shop.Budget(1)
	bad.Spec.Limit.Window = nil
	b := makeBench(t, interceptor.Funcs{}, bad, shop.Policy(), shop.Namespace(nil))
	if err := b.take(0); err != nil {
		t.Fatal(err)
	}
	var got v1alpha1.PullBudget
	if err := b.client.Get(t.Context(), client.ObjectKey{Name: "hub"}, &got); err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(got.Status.Conditions, func(c metav1.Condition) bool { return c.Type == "Ready" })
	if i < 0 || got.Status.Conditions[i].Status != "False" || got.Status.Conditions[i].Reason != "Invalid" {
		t.Errorf("conditions %+v, want Ready False", got.Status.Conditions)
	}
}

// A policy may deny our affinity. The pod starts without it.
func TestARefusedReleaseIsTriedOnceWithLess(t *testing.T) {
	t.Parallel()
	patches := 0
	b := makeBench(t, interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		patches++
		if pod, isPod := o.(*corev1.Pod); isPod && pod.Spec.Affinity != nil {
			return apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, pod.Name, errors.New("a policy denies affinities"))
		}
		return c.Patch(ctx, o, p, opts...)
	}}, shop.Pod(1))
	options := gate.ReleaseOptions{Mark: v1alpha1.ReleaseMark{Time: shop.Start, Reason: "Budget"}, Hostnames: []string{"n1"}}
	if err := b.cycle.releaser.writer.releasePod(t.Context(), b.pod(1), options); err != nil {
		t.Fatal(err)
	}
	if pod := b.pod(1); gate.Gated(pod) || pod.Annotations[v1alpha1.AnnotationRelease] == "" || patches != 2 {
		t.Errorf("gates %v, annotations %v after %d patches", pod.Spec.SchedulingGates, pod.Annotations, patches)
	}
}

// This test is not parallel: goleak looks at every goroutine of the process.
func TestACycleStartsAndEndsWithoutLeavingAnything(t *testing.T) {
	defer goleak.VerifyNone(t, goleak.IgnoreCurrent())
	var beats atomic.Int32
	beat := make(chan struct{}, 1)
	note := func() {
		beats.Add(1)
		select {
		case beat <- struct{}{}:
		default:
		}
	}
	b := makeBench(t, interceptor.Funcs{Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
		defer note() // the heartbeat is the only thing that a cycle creates
		return c.Create(ctx, o, opts...)
	}}, shop.Namespace(nil), shop.Policy(), shop.Budget(1))
	b.cycle.clock, b.cycle.explainer = clock.RealClock{}, status.NewExplainer(b.client, b.events, clock.RealClock{})
	synced := true
	b.cycle.cache = &informertest.FakeInformers{Scheme: shop.Cluster().Build().Scheme(), Synced: &synced}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 2)
	go func() { ended <- b.cycle.Start(ctx) }()
	go func() { ended <- b.cycle.explainer.Start(ctx) }()
	select {
	case <-beat:
	case err := <-ended:
		t.Fatalf("ended before a turn was completed: %v", err)
	case <-time.After(30 * time.Second):
		t.Fatal("no turn was completed")
	}
	cancel()
	for range 2 {
		if err := <-ended; err != nil {
			t.Errorf("ended with %v", err)
		}
	}
}

// The registry answers 401 to requests without a login, and the nodes have a login of their own.
func TestPrivateRegistriesHoldNothingAfterARestart(t *testing.T) {
	t.Parallel()
	private := shop.Budget(0)
	private.Spec = v1alpha1.PullBudgetSpec{Registry: "docker.io", Identity: v1alpha1.NodeCredentials}
	b := makeBench(t, interceptor.Funcs{}, private, shop.Policy(), shop.Namespace(nil), shop.Node("n1"), shop.Pod(1))
	refuses := func(b *bench) {
		b.registry.answer, b.registry.err = quota.Observation{Status: 401}, errors.New("the registry wants a login")
	}
	refuses(b)
	for range 10 { // the first probe result comes after lag, two more a second apart
		b.mustTake(time.Second)
	}
	if held := b.held(1); len(held) > 0 {
		t.Errorf("pods %v wait for a registry that tells no limit", held)
	}
	if err := b.client.Create(t.Context(), shop.Pod(2)); err != nil {
		t.Fatal(err)
	}
	again := b.restart()
	refuses(again)
	again.mustTake(0)
	if held := again.held(2); len(held) > 0 {
		t.Errorf("pods %v wait after a restart", held)
	}
}

// prePullPod returns pod number i, which brings an image to a node for a PrePull.
func prePullPod(i int, node string) *corev1.Pod {
	return shop.Pod(i, func(p *corev1.Pod) {
		p.Labels = map[string]string{v1alpha1.LabelPrePull: "next"}
		p.OwnerReferences = []metav1.OwnerReference{{APIVersion: v1alpha1.GroupVersion().String(), Kind: inspect.PrePullKind, Name: "next", UID: "next", Controller: new(true)}}
		p.Spec.Containers[0].Image = "acme/web:2"
		p.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
			NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchFields: []corev1.NodeSelectorRequirement{
				{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{node}}}}}}}}
	})
}

// The limit is 2 pulls a minute. A pod of a rollout gets one and the first node the other, though three nodes wait for
// longer. The other nodes get theirs a minute later.
func TestImagesAheadTakeTheUnitsThatNobodyElseNeeds(t *testing.T) {
	t.Parallel()
	objects := []client.Object{shop.Namespace(nil), shop.Policy(), shop.Budget(2), shop.Pod(9)}
	for i := 1; i <= 3; i++ {
		name := fmt.Sprint("n", i)
		objects = append(objects, shop.Node(name), prePullPod(i, name))
	}
	b := makeBench(t, interceptor.Funcs{}, objects...)
	b.mustTake(settled)
	b.mustTake(settled)
	if gate.Gated(b.pod(9)) || len(b.held(1, 2, 3)) != 2 {
		t.Fatalf("held: rollout %v, nodes %v; want the rollout gone and one of the nodes", gate.Gated(b.pod(9)), b.held(1, 2, 3))
	}
	for _, i := range []int{1, 2, 3, 9} {
		if !gate.Gated(b.pod(i)) {
			p := b.pod(i)
			p.Spec.NodeName = fmt.Sprint("n", min(i, 3))
			if err := b.client.Update(t.Context(), p); err != nil {
				t.Fatal(err)
			}
			b.editPodStatus(i, func(p *corev1.Pod) { // it has pulled
				p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", ImageID: "sha256:1"}}
			})
		}
	}
	b.mustTake(settled)
	if held := b.held(1, 2, 3); len(held) != 2 {
		t.Errorf("%v are held within the window, want two", held)
	}
	b.mustTake(time.Minute)
	b.mustTake(settled)
	if held := b.held(1, 2, 3); len(held) != 0 {
		t.Errorf("after another window %v are held, want none", held)
	}
}
