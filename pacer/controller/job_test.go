package controller

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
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

func pausedBudget() *v1alpha1.PullBudget {
	budget := shop.Budget(30)
	budget.Annotations = map[string]string{v1alpha1.AnnotationPaused: v1alpha1.Order{Reason: "maintenance"}.String()}
	return budget
}

// wantReleasedAsRepairs checks that no hold applied to the pods.
func (b *bench) wantReleasedAsRepairs(pods ...int) {
	b.t.Helper()
	for _, i := range pods {
		mark, err := v1alpha1.ParseReleaseMark(b.pod(i).Annotations[v1alpha1.AnnotationRelease])
		if err != nil || mark.Reason != string(core.Repair) || gate.Gated(b.pod(i)) {
			b.t.Errorf("pod %d has the mark %+v, %v; want it released for Repair", i, mark, err)
		}
	}
}

func TestPodsOfAJobWithADeadlineAreReleasedInTheFirstCycle(t *testing.T) {
	t.Parallel()
	pausedJob := func(j *batchv1.Job) { j.Annotations = pausedBudget().Annotations }
	// 24a40cb7 extended a deadline of 40 s like this, and gated the pods for a day.
	extended := func(j *batchv1.Job) {
		j.Annotations = map[string]string{v1alpha1.AnnotationSaved: `{"activeDeadlineSeconds":40,"deadline":87040,"heldSince":"2026-03-01T12:00:00Z"}`}
	}
	waves := shop.Policy()
	waves.Spec.Waves = &v1alpha1.Waves{Size: 1}
	for name, tc := range map[string]struct {
		budget *v1alpha1.PullBudget
		policy *v1alpha1.PacePolicy
		job    *batchv1.Job
	}{
		"too little quota":         {shop.Budget(1), shop.Policy(), shop.Job(3, shop.Within(600))},
		"the account is paused":    {pausedBudget(), shop.Policy(), shop.Job(3, shop.Within(600))},
		"the Job is paused":        {shop.Budget(30), shop.Policy(), shop.Job(3, shop.Within(600), pausedJob)},
		"waves":                    {shop.Budget(30), waves, shop.Job(3, shop.Within(600))},
		"the deadline is extended": {pausedBudget(), shop.Policy(), shop.Job(3, shop.Within(87040), extended)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := makeBench(t, interceptor.Funcs{}, tc.budget, tc.policy, tc.job, shop.Namespace(nil), shop.Node("n1"), shop.Node("n2"), shop.Node("n3"),
				shop.Pod(1, ownedByJob), shop.Pod(2, ownedByJob), shop.Pod(3, ownedByJob))
			before := b.job()
			b.mustTake(0)
			b.wantReleasedAsRepairs(1, 2, 3)
			b.mustTake(time.Hour)
			if diff := cmp.Diff(before, b.job()); diff != "" {
				t.Errorf("the Job was changed (-before +after):\n%s", diff)
			}
		})
	}
}

func TestHoldsEndWhenAJobGetsADeadline(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, onThreeNodes(pausedBudget(), shop.Job(2), shop.Pod(1, ownedByJob), shop.Pod(2, ownedByJob))...)
	b.mustTake(settled)
	if held := b.held(1, 2); len(held) != 2 {
		t.Fatalf("pods %v are held without a deadline, want both", held)
	}
	job := b.job()
	shop.Within(60)(job)
	if err := b.client.Update(t.Context(), job); err != nil {
		t.Fatal(err)
	}
	b.see()
	b.mustTake(0)
	b.wantReleasedAsRepairs(1, 2)
}
