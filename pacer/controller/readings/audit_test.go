package readings

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/registry"
	"github.com/pullpace/pace/test/shop"
)

// shelf is a registry that says for each image what became of it, and counts who asks.
type shelf struct {
	shaper
	lost  map[string]error
	asked map[string]int
}

func (s shelf) Shape(_ context.Context, ref string) (int, string, error) {
	s.asked[ref]++
	return 1, "", s.lost[ref]
}

// runs returns a node that runs its containers with this runtime.
func runs(version string) *corev1.Node {
	n := shop.Node("n1")
	n.Status.NodeInfo.ContainerRuntimeVersion = version
	return n
}

// Nodes that read schema 1 can pull such an image again.
func TestAnOldImageIsLostOnlyToNodesThatCannotReadIt(t *testing.T) {
	t.Parallel()
	for version, want := range map[string]struct{ lost, unsure int }{"containerd://2.1.0": {1, 0}, "containerd://1.7.27": {0, 1}, "cri-o://1.34.1": {0, 0}} {
		budget := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "hub"}, Spec: v1alpha1.PullBudgetSpec{Registry: "docker.io"}}
		old := shop.Pod(1, func(p *corev1.Pod) {
			p.Spec.Containers, p.Spec.ImagePullSecrets = []corev1.Container{{Name: "app", Image: "acme/old:1"}}, nil
			p.Status.Phase = corev1.PodRunning
		})
		c := shop.Cluster(budget, shop.Namespace(nil), old, runs(version)).WithStatusSubresource(budget).Build()
		from := shelf{asked: map[string]int{}, lost: map[string]error{"docker.io/acme/old:1": registry.ErrOldImage}}
		a := NewAudit(c, func(context.Context, *v1alpha1.PullBudget) (Asker, error) { return from, nil }, func() time.Time { return shop.Start }, func(string, int) {})
		if err := errors.Join(a.look(t.Context()), c.Get(t.Context(), client.ObjectKeyFromObject(budget), budget)); err != nil {
			t.Fatal(err)
		}
		if got := budget.Status.Images; len(got.Lost) != want.lost || len(got.Unsure) != want.unsure {
			t.Errorf("%s: %+v, want %+v", version, got, want)
		}
	}
}

func TestTheAuditLeavesALimitOnRequestsToPods(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		account   v1alpha1.AccountStatus
		wantAsked int
	}{
		"pods wait for requests": {v1alpha1.AccountStatus{Counts: v1alpha1.CountsRequests, Held: 3}, 0},
		"pods send requests":     {v1alpha1.AccountStatus{Counts: v1alpha1.CountsRequests, Open: 2}, 0},
		"no pod needs requests":  {v1alpha1.AccountStatus{Counts: v1alpha1.CountsRequests}, 1},
		"pods wait for pulls":    {v1alpha1.AccountStatus{Held: 3}, 1},
	}
	for name, tc := range tests {
		budget := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "hub"}, Spec: v1alpha1.PullBudgetSpec{Registry: "docker.io"}}
		budget.Status.Accounts = []v1alpha1.AccountStatus{tc.account}
		running := shop.Pod(1, func(p *corev1.Pod) {
			p.Spec.Containers = []corev1.Container{{Name: "app", Image: "acme/app:1"}}
			p.Spec.ImagePullSecrets = nil
			p.Status.Phase = corev1.PodRunning
		})
		c := shop.Cluster(budget, shop.Namespace(nil), running).WithStatusSubresource(budget).Build()
		from := shelf{asked: map[string]int{}}
		open := func(context.Context, *v1alpha1.PullBudget) (Asker, error) { return from, nil }
		if err := NewAudit(c, open, func() time.Time { return shop.Start }, func(string, int) {}).look(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := from.asked["docker.io/acme/app:1"]; got != tc.wantAsked {
			t.Errorf("%s: asked %d times, want %d", name, got, tc.wantAsked)
		}
	}
}

// One image was deleted, one has schema 1, one is there, the fifth is hidden, and for the fourth the registry does not
// answer.
func TestImagesThatRunAreAskedFor(t *testing.T) {
	t.Parallel()
	run := func(i int, image string, phase corev1.PodPhase) *corev1.Pod {
		return shop.Pod(i, func(p *corev1.Pod) {
			p.Spec.Containers, p.Spec.ImagePullSecrets = []corev1.Container{{Name: "app", Image: image}}, nil
			p.Status.Phase = phase
		})
	}
	budget := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "hub"}, Spec: v1alpha1.PullBudgetSpec{Registry: "docker.io"}}
	c := shop.Cluster(budget, shop.Namespace(nil), run(1, "acme/gone:1", corev1.PodRunning), run(2, "acme/gone:1", corev1.PodRunning), run(3, "acme/old:1", corev1.PodRunning),
		run(4, "acme/api:1", corev1.PodRunning), run(5, "acme/busy:1", corev1.PodRunning), run(6, "acme/done:1", corev1.PodSucceeded), run(7, "quay.io/acme/other:1", corev1.PodRunning), run(8, "acme/hidden:1", corev1.PodRunning), runs("containerd://2.4.2")).WithStatusSubresource(budget).Build()
	from := shelf{asked: map[string]int{}, lost: map[string]error{
		"docker.io/acme/gone:1": fmt.Errorf("asking: %w", registry.ErrNoImage), "docker.io/acme/old:1": registry.ErrOldImage, "docker.io/acme/busy:1": context.DeadlineExceeded, "docker.io/acme/hidden:1": fmt.Errorf("asking: %w", registry.ErrHidden)}}
	now, told := shop.Start, 0
	audit := func() *Audit {
		return NewAudit(c, func(context.Context, *v1alpha1.PullBudget) (Asker, error) { return from, nil }, func() time.Time { return now }, func(_ string, lost int) { told = lost })
	}
	lost := func(image, why string, since time.Time) v1alpha1.LostImage {
		return v1alpha1.LostImage{Image: image, Why: why, Since: metav1.NewTime(since)}
	}
	status := func(a *Audit) *v1alpha1.ImagesStatus {
		t.Helper()
		if err := a.look(t.Context()); err != nil {
			t.Fatal(err)
		}
		if err := c.Get(t.Context(), client.ObjectKeyFromObject(budget), budget); err != nil {
			t.Fatal(err)
		}
		return budget.Status.Images
	}
	gone, old := lost("docker.io/acme/gone:1", "NotFound", now), lost("docker.io/acme/old:1", "OldImage", now)
	first := audit()
	unsure := func(image, why string) v1alpha1.UnsureImage { return v1alpha1.UnsureImage{Image: image, Why: why} }
	if diff := cmp.Diff(&v1alpha1.ImagesStatus{Checked: 3, Running: 5, Lost: []v1alpha1.LostImage{gone, old}, Unsure: []v1alpha1.UnsureImage{
		unsure("docker.io/acme/busy:1", "the registry did not say whether it has the image"),
		unsure("docker.io/acme/hidden:1", "the registry denies anonymous access, so the image is private or has been deleted"),
	}}, status(first)); diff != "" || told != 2 {
		t.Fatalf("%d told, (-want +got):\n%s", told, diff)
	}
	if status(first); from.asked["docker.io/acme/busy:1"] != 1 {
		t.Errorf("asked %d times for an image of which nothing was told, want once an hour", from.asked["docker.io/acme/busy:1"])
	}
	now = now.Add(lostEvery) // one was pushed again
	delete(from.lost, "docker.io/acme/old:1")
	if diff := cmp.Diff([]v1alpha1.LostImage{gone}, status(first).Lost); diff != "" {
		t.Errorf("an hour later (-want +got):\n%s", diff)
	}
	if from.asked["docker.io/acme/api:1"] != 1 || from.asked["docker.io/acme/gone:1"] != 2 {
		t.Errorf("asked %v, want once a day for what is there and each hour for what is not", from.asked)
	}
	now = now.Add(time.Minute)
	from.lost["docker.io/acme/gone:1"] = context.DeadlineExceeded // after a restart nobody answers
	if diff := cmp.Diff([]v1alpha1.LostImage{gone}, status(audit()).Lost); diff != "" {
		t.Errorf("after a restart (-want +got):\n%s", diff)
	}
}

// `kubectl pace audit` ends with 5 for as long as the status lists an image as unsure.
func TestAnImageIsUnsureOnlyUntilTheRegistryAnswers(t *testing.T) {
	t.Parallel()
	budget := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "hub"}, Spec: v1alpha1.PullBudgetSpec{Registry: "docker.io"}}
	pod := shop.Pod(1, func(p *corev1.Pod) {
		p.Spec.Containers, p.Spec.ImagePullSecrets = []corev1.Container{{Name: "app", Image: "acme/api:1"}}, nil
		p.Status.Phase = corev1.PodRunning
	})
	c := shop.Cluster(budget, shop.Namespace(nil), pod).WithStatusSubresource(budget).Build()
	from, now := shelf{asked: map[string]int{}, lost: map[string]error{"docker.io/acme/api:1": context.DeadlineExceeded}}, shop.Start
	a := NewAudit(c, func(context.Context, *v1alpha1.PullBudget) (Asker, error) { return from, nil }, func() time.Time { return now }, func(string, int) {})
	for _, want := range []int{1, 0} {
		var stored v1alpha1.PullBudget
		if err := errors.Join(a.look(t.Context()), c.Get(t.Context(), client.ObjectKeyFromObject(budget), &stored)); err != nil {
			t.Fatal(err)
		}
		if got := stored.Status.Images.Unsure; len(got) != want {
			t.Errorf("after %s: unsure are %+v, want %d", now.Sub(shop.Start), got, want)
		}
		clear(from.lost)
		now = now.Add(lostEvery)
	}
}

// The first of two images on Docker Hub is throttled. The second must wait, and another registry must not.
func TestTheAuditLeavesARegistryAloneAfterA429(t *testing.T) {
	t.Parallel()
	const first, second, elsewhere = "docker.io/acme/a:1", "docker.io/acme/b:1", "quay.io/acme/c:1"
	for retryAfter, wait := range map[time.Duration]time.Duration{0: auditLook, 5 * time.Minute: 5 * time.Minute, 48 * time.Hour: quota.MaxRetryAfter} {
		synctest.Test(t, func(t *testing.T) {
			hub := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "hub"}, Spec: v1alpha1.PullBudgetSpec{Registry: "docker.io"}}
			quay := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "quay"}, Spec: v1alpha1.PullBudgetSpec{Registry: "quay.io"}}
			pod := shop.Pod(1, func(p *corev1.Pod) {
				p.Spec.Containers = []corev1.Container{{Name: "a", Image: first}, {Name: "b", Image: second}, {Name: "c", Image: elsewhere}}
				p.Spec.ImagePullSecrets = nil
				p.Status.Phase = corev1.PodRunning
			})
			c := shop.Cluster(hub, quay, shop.Namespace(nil), pod).WithStatusSubresource(hub).Build()
			from := shelf{asked: map[string]int{}, lost: map[string]error{first: &registry.ThrottledError{RetryAfter: retryAfter}}}
			var passed time.Duration
			now := func() time.Time { return shop.Start.Add(passed) }
			a := NewAudit(c, func(context.Context, *v1alpha1.PullBudget) (Asker, error) { return from, nil }, now, func(string, int) {})
			want := map[string]int{first: 1, elsewhere: 1}
			for _, passed = range []time.Duration{0, wait - time.Second, wait} {
				if passed == wait {
					want[second] = 1
				}
				if err := a.look(t.Context()); err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(want, from.asked); diff != "" {
					t.Errorf("requests %s after a Retry-After of %s (-want +got):\n%s", passed, retryAfter, diff)
				}
			}
		})
	}
}
