package controller

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/test/shop"
)

func (b *bench) job() *batchv1.Job {
	b.t.Helper()
	var j batchv1.Job
	if err := b.client.Get(b.t.Context(), client.ObjectKey{Namespace: "shop", Name: "seed"}, &j); err != nil {
		b.t.Fatalf("reading the job: %v", err)
	}
	return &j
}

func (b *bench) mustTake(d time.Duration) {
	b.t.Helper()
	if err := b.take(d); err != nil {
		b.t.Fatal(err)
	}
}

// onThreeNodes returns a cluster in which three pods of one image cost three pulls.
func onThreeNodes(more ...client.Object) []client.Object {
	return append(more, shop.Policy(), shop.Namespace(nil), shop.Node("n1"), shop.Node("n2"), shop.Node("n3"))
}

// ownedByJob makes a pod one that Job shop/seed created when the test began.
func ownedByJob(p *corev1.Pod) {
	p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "batch/v1", Kind: "Job", Name: "seed", UID: "job", Controller: new(true)}}
	p.CreationTimestamp, p.Labels = metav1.NewTime(shop.Start), map[string]string{v1alpha1.LabelHeld: "true"}
}

// interceptJobs calls write before each write to a Job.
func interceptJobs(write func() error) interceptor.Funcs {
	return interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		if _, isJob := o.(*batchv1.Job); isJob {
			if err := write(); err != nil {
				return err
			}
		}
		return c.Patch(ctx, o, p, opts...)
	}}
}

func pausedBudget() *v1alpha1.PullBudget {
	budget := shop.Budget(30)
	budget.Annotations = map[string]string{v1alpha1.AnnotationPaused: v1alpha1.Order{Reason: "maintenance"}.String()}
	return budget
}

func TestAHeldJobHasItsDeadlineAndTheTimeThatItWasHeld(t *testing.T) {
	t.Parallel()
	writes := 0
	b := makeBench(t, interceptJobs(func() error { writes++; return nil }), onThreeNodes(pausedBudget(), shop.Job(2), shop.Pod(1, ownedByJob), shop.Pod(2, ownedByJob))...)
	for range 3 {
		b.mustTake(settled)
	}
	// The holds end an hour after the start at the latest, and the Job has a deadline of a minute: 3660 s.
	if d := *b.job().Spec.ActiveDeadlineSeconds; writes != 1 || d < 3660 {
		t.Errorf("deadline %d after %d writes, want 3660 at least after one", d, writes)
	}
	budget := pausedBudget()
	if err := b.client.Patch(t.Context(), shop.Budget(30), client.MergeFrom(budget)); err != nil {
		t.Fatal(err)
	}
	b.see()
	for range 3 {
		b.mustTake(settled)
	}
	if held := b.held(1, 2); len(held) > 0 {
		t.Fatalf("pods %v are held still", held)
	}
	var last time.Time
	for _, i := range []int{1, 2} {
		if releasedAt := gate.ReleasedAt(b.pod(i)); releasedAt.After(last) {
			last = releasedAt
		}
	}
	want := int64(60 + last.Sub(shop.Start)/time.Second)
	if j := b.job(); writes != 2 || *j.Spec.ActiveDeadlineSeconds != want || j.Spec.Suspend != nil {
		t.Errorf("after %d writes deadline %d, suspend %v; want %d after 2, and never suspended", writes, *j.Spec.ActiveDeadlineSeconds, j.Spec.Suspend, want)
	}
	complete := b.job()
	complete.Status.Conditions = []batchv1.JobCondition{{Type: batchv1.JobComplete, Status: corev1.ConditionTrue}}
	if err := b.client.Status().Update(t.Context(), complete); err != nil {
		t.Fatal(err)
	}
	b.see()
	b.mustTake(time.Second)
	if j := b.job(); len(j.Annotations) > 0 || *j.Spec.ActiveDeadlineSeconds != want {
		t.Errorf("complete it has deadline %d and annotations %v, want %d and none", *j.Spec.ActiveDeadlineSeconds, j.Annotations, want)
	}
}

func TestAJobThatIsNotHeldUpIsLeftAlone(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptJobs(func() error { t.Error("the Job was written"); return nil }), onThreeNodes(shop.Budget(30))...)
	b.mustTake(settled)
	for _, o := range []client.Object{shop.Job(1), shop.Pod(1, ownedByJob)} {
		if err := b.client.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}
	b.see()
	for range 2 {
		b.mustTake(time.Second)
	}
	if held := b.held(1); len(held) > 0 {
		t.Error("its pod is held although it can be paid")
	}
}

// The time that its pods are held must not make a Job fail.
func TestHoldsOfAJobEndWhereItsDeadlineCannotBeLengthened(t *testing.T) {
	t.Parallel()
	refuse := func() error {
		return apierrors.NewForbidden(schema.GroupResource{Group: "batch", Resource: "jobs"}, "seed", errors.New("a policy denies it"))
	}
	b := makeBench(t, interceptJobs(refuse), onThreeNodes(pausedBudget(), shop.Job(1), shop.Pod(1, ownedByJob))...)
	b.mustTake(settled)
	b.mustTake(settled)
	if said := b.newEvents(); len(b.held(1)) != 1 || !slices.ContainsFunc(said, func(s string) bool { return strings.HasPrefix(s, "Warning ReleaseRefused") }) {
		t.Errorf("held %v, events %q; want it to be held and the refusal to be said", b.held(1), said)
	}
	b.mustTake(settled) // half of its minute is over
	b.mustTake(time.Second)
	mark, err := v1alpha1.ParseReleaseMark(b.pod(1).Annotations[v1alpha1.AnnotationRelease])
	if err != nil || mark.Reason != string(core.HoldExpired) {
		t.Errorf("mark %+v, %v; want it to be let go for HoldExpired", mark, err)
	}
}

// Earlier versions suspended Jobs. Such a Job goes on, and its pods are held instead.
func TestAJobThatWasHeldAsAWholeIsHeldByItsPods(t *testing.T) {
	t.Parallel()
	suspended := shop.Job(1, func(j *batchv1.Job) { gate.Suspend(j, shop.Start, time.Hour) })
	b := makeBench(t, interceptor.Funcs{}, onThreeNodes(pausedBudget(), suspended)...)
	b.mustTake(0)
	if !*b.job().Spec.Suspend {
		t.Error("the Job was resumed while an old replica may still admit its pods without a gate")
	}
	b.clock.Step(upgradeTakes)
	b.mustTake(0)
	if j := b.job(); *j.Spec.Suspend || j.Labels[v1alpha1.LabelHeld] != "" || j.Annotations[v1alpha1.AnnotationSaved] != "" || *j.Spec.ActiveDeadlineSeconds != 60 {
		t.Errorf("suspend %v, labels %v, annotations %v: want it to make its pods, and our marks off", *j.Spec.Suspend, j.Labels, j.Annotations)
	}
	if err := b.client.Create(t.Context(), shop.Pod(1, ownedByJob)); err != nil { // as admission answers
		t.Fatal(err)
	}
	b.see()
	b.mustTake(settled)
	b.mustTake(time.Minute)
	if len(b.held(1)) != 1 || !gate.Outlasts(b.job(), shop.Start, shop.Start.Add(time.Hour)) {
		t.Errorf("held %v, deadline %d: want its pod to be held, and its deadline to outlast that", b.held(1), *b.job().Spec.ActiveDeadlineSeconds)
	}
}
