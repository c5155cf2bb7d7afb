package readings

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/imagecheck"
	"github.com/pullpace/pace/pacer/registry"
	"github.com/pullpace/pace/test/shop"
)

const audited = "docker.io/acme/api:1"

// auditBench has a PullBudget for Docker Hub, and kubelets whose pulls fail with the pull secret that is revoked.
type auditBench struct {
	t       *testing.T
	client  client.Client
	from    shelf
	now     time.Time
	audit   *Audit
	alerted int

	mu      sync.Mutex
	revoked string
	created int
}

func newAuditBench(t *testing.T, objects ...client.Object) *auditBench {
	b := &auditBench{t: t, now: shop.Start, from: shelf{asked: map[string]int{}, lost: map[string]error{}}}
	budget := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "hub"}, Spec: v1alpha1.PullBudgetSpec{Registry: "docker.io"}}
	b.client = shop.Cluster(append(objects, budget)...).WithStatusSubresource(budget).WithInterceptorFuncs(interceptor.Funcs{Create: b.create}).Build()
	b.restart()
	return b
}

func (b *auditBench) create(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.CreateOption) error {
	if len((&client.CreateOptions{}).ApplyOptions(opts).DryRun) > 0 {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.created++
	pod := obj.(*corev1.Pod)
	status := corev1.ContainerStatus{Name: pod.Spec.Containers[0].Name, ImageID: pod.Spec.Containers[0].Image}
	if pod.Spec.ImagePullSecrets[0].Name == b.revoked {
		status.ImageID = ""
		status.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "failed to fetch oauth token: unexpected status: 401 Unauthorized"}
	}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{status}
	return c.Create(ctx, pod, opts...)
}

func (b *auditBench) restart() {
	open := func(context.Context, *v1alpha1.PullBudget) (Asker, error) { return b.from, nil }
	b.audit = NewAudit(b.client, open, func() time.Time { return b.now }, func(_ string, lost int) { b.alerted = lost })
	b.audit.pace.SetBurst(100)
}

// after lets time pass, and returns the status after the next look.
func (b *auditBench) after(d time.Duration) *v1alpha1.ImagesStatus {
	b.t.Helper()
	b.now = b.now.Add(d)
	var budget v1alpha1.PullBudget
	if err := errors.Join(b.audit.look(b.t.Context()), b.client.Get(b.t.Context(), client.ObjectKey{Name: "hub"}, &budget)); err != nil {
		b.t.Fatal(err)
	}
	return budget.Status.Images
}

func auditedPod(i int, secrets ...string) *corev1.Pod {
	return shop.Pod(i, func(p *corev1.Pod) {
		p.Spec.NodeName = "n1"
		p.Spec.Containers = []corev1.Container{{Name: "app", Image: audited}}
		p.Spec.ImagePullSecrets = nil
		for _, secret := range secrets {
			p.Spec.ImagePullSecrets = append(p.Spec.ImagePullSecrets, corev1.LocalObjectReference{Name: secret})
		}
		p.Status.Phase = corev1.PodRunning
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", ImageID: "docker.io/acme/api@sha256:" + strings.Repeat("a", 64)}}
	})
}

func auditPolicy(mode v1alpha1.Mode, fromNodes bool) *v1alpha1.PacePolicy {
	return &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: "default"}, Spec: v1alpha1.PacePolicySpec{Mode: mode, Audit: &v1alpha1.Audit{FromNodes: fromNodes}}}
}

func optedIn() *corev1.Namespace {
	return shop.Namespace(map[string]string{v1alpha1.LabelPace: v1alpha1.LabelPaceEnabled})
}

// Docker Hub answers 401 for a deleted repository.
func TestAnImageThatWasPublicAndIsHiddenIsLost(t *testing.T) {
	t.Parallel()
	b := newAuditBench(t, shop.Namespace(nil), auditedPod(1))
	b.after(0)
	b.from.lost[audited] = registry.ErrHidden
	if got := b.after(auditEvery); len(got.Lost) != 1 || got.Lost[0].Why != "Hidden" || b.alerted != 1 {
		t.Fatalf("%+v, and %d for the alert", got, b.alerted)
	}
	b.restart()
	if got := b.after(time.Minute); len(got.Lost) != 1 || !got.Lost[0].Since.Time.Equal(shop.Start.Add(auditEvery)) {
		t.Errorf("after a restart: %+v", got)
	}
	clear(b.from.lost)
	if got := b.after(lostEvery); len(got.Lost) != 0 || b.alerted != 0 {
		t.Errorf("when it is public again: %+v", got)
	}
}

func TestAGoodAnswerDoesNotCountForEver(t *testing.T) {
	t.Parallel()
	b := newAuditBench(t, shop.Namespace(nil), auditedPod(1))
	b.after(0)
	b.from.lost[audited] = context.DeadlineExceeded
	if got := b.after(auditEvery); got.Checked != 1 {
		t.Errorf("after one request without an answer: %+v", got)
	}
	if got := b.after(auditEvery); got.Checked != 0 || len(got.Unsure) != 1 {
		t.Errorf("after two days without an answer: %+v", got)
	}
}

func TestTheDailyCheckCoversCronJobs(t *testing.T) {
	t.Parallel()
	cronJob := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "backup"}}
	cronJob.Spec.JobTemplate.Spec.Template.Spec = auditedPod(1).Spec
	b := newAuditBench(t, shop.Namespace(nil), cronJob)
	b.from.lost[audited] = registry.ErrNoImage
	if got := b.after(0); len(got.Lost) != 1 {
		t.Errorf("%+v", got)
	}
}

func TestNodesAreAskedOnlyWhereAnEnforcingPolicySaysSo(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		policy    *v1alpha1.PacePolicy
		namespace *corev1.Namespace
		runtime   string
		want      int
	}{
		"opted in":            {policy: auditPolicy(v1alpha1.Enforce, true), namespace: optedIn(), want: 1},
		"by default":          {policy: auditPolicy(v1alpha1.Enforce, false), namespace: optedIn()},
		"in Shadow mode":      {policy: auditPolicy(v1alpha1.Shadow, true), namespace: optedIn()},
		"namespace not in":    {policy: auditPolicy(v1alpha1.Enforce, true), namespace: &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}},
		"CRI-O without quota": {policy: auditPolicy(v1alpha1.Enforce, true), namespace: optedIn(), runtime: "cri-o://1.33.1"},
	}
	for name, tc := range tests {
		b := newAuditBench(t, tc.policy, tc.namespace, runs(tc.runtime), auditedPod(1, "sound"), auditedPod(2, "sound"))
		b.after(0)
		if b.after(lostEvery); b.created != tc.want {
			t.Errorf("%s: %d pods, want %d", name, b.created, tc.want)
		}
	}
}

func TestANodeFindsARevokedSecret(t *testing.T) {
	t.Parallel()
	broken, sound := auditedPod(1, "old"), auditedPod(2, "new")
	b := newAuditBench(t, auditPolicy(v1alpha1.Enforce, true), optedIn(), broken, sound)
	b.from.lost[audited] = registry.ErrHidden
	if got := b.after(0); got.Checked != 1 || len(got.Lost)+len(got.Unsure) > 0 {
		t.Fatalf("while both secrets work: %+v", got)
	}
	b.revoked = "old"
	got := b.after(auditEvery)
	if len(got.Lost) != 1 || got.Lost[0].Why != "Auth" {
		t.Fatalf("%+v", got)
	}
	if !imagecheck.Affects(got.Lost[0], imagecheck.CredentialsOf(broken)) || imagecheck.Affects(got.Lost[0], imagecheck.CredentialsOf(sound)) {
		t.Errorf("%+v is not about the revoked secret alone", got.Lost[0])
	}
	b.revoked = ""
	if got := b.after(lostEvery); len(got.Lost) > 0 {
		t.Errorf("after the secret was renewed: %+v", got)
	}
	var pods corev1.PodList
	if err := b.client.List(t.Context(), &pods); err != nil || len(pods.Items) != 2 {
		t.Errorf("%d pods exist, want the 2 that run: %v", len(pods.Items), err)
	}
}

// The end of each pod restarts Karpenter's consolidateAfter. The pauses are 1, 2, 4, 8 and 16 hours, and then a day.
func TestANodeIsAskedLessAndLessOftenForALostImage(t *testing.T) {
	t.Parallel()
	b := newAuditBench(t, auditPolicy(v1alpha1.Enforce, true), optedIn(), auditedPod(1, "old"))
	b.revoked = "old"
	b.after(0)
	for range 31 + 24 {
		b.after(time.Hour)
	}
	if b.created != 1+5+1 {
		t.Errorf("%d pods in 55 hours, want 7", b.created)
	}
}

func TestTheDailyCheckKeepsAnImageWhoseLastPodHasToPull(t *testing.T) {
	t.Parallel()
	pod := auditedPod(1)
	pod.Status = corev1.PodStatus{Phase: corev1.PodPending, ContainerStatuses: []corev1.ContainerStatus{{
		Name: "app", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: audited + ": not found"}},
	}}}
	b := newAuditBench(t, shop.Namespace(nil), pod)
	b.from.lost[audited] = registry.ErrNoImage
	if got := b.after(0); len(got.Lost) != 1 || b.alerted != 1 {
		t.Errorf("%+v, and %d for the alert", got, b.alerted)
	}
}
