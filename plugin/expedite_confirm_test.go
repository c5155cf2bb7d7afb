package plugin

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/refusal"
)

// withObedientController releases the pod api-1 as soon as an order is written on its Deployment.
func withObedientController(hooks interceptor.Funcs) interceptor.Funcs {
	hooks.Patch = func(ctx context.Context, c client.WithWatch, obj client.Object, p client.Patch, opts ...client.PatchOption) error {
		var pod corev1.Pod
		if err := errors.Join(c.Patch(ctx, obj, p, opts...), c.Get(ctx, client.ObjectKey{Namespace: "shop", Name: "api-1"}, &pod)); err != nil {
			return err
		}
		gate.Release(&pod, gate.ReleaseOptions{Mark: v1alpha1.ReleaseMark{Time: now, Reason: "Override"}})
		return c.Update(ctx, &pod)
	}
	return hooks
}

func TestExpediteNowReleasesWhatTheControllerDoesNot(t *testing.T) {
	t.Parallel()
	for _, target := range []string{"deploy/api", "pod/api-1", "node/worker", "job/plain", "--all"} {
		t.Run(target, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t, asKim(), pacedCluster(heldPod("api-1", "api"), taintedNode(), namedJob("plain"), jobPod())...)
			h.expect(h.run("expedite", target, "--now", "--reason", "stuck"), ExitOK, "released", "with your permissions")
			for names, obj := range map[string]client.Object{
				"deploy/api pod/api-1 --all": read(h, heldPod("api-1", "api")),
				"node/worker --all":          read(h, taintedNode()),
				"job/plain --all":            read(h, jobPod()),
			} {
				if isTarget := strings.Contains(names, target); gate.Blocks(obj) == isTarget {
					t.Errorf("%s is held: %v", gate.Name(obj), gate.Blocks(obj))
				}
			}
		})
	}
}

func TestExpediteNowFailsIfThePodsStayHeld(t *testing.T) {
	t.Parallel()
	hooks := asKim()
	hooks.Patch = func(ctx context.Context, c client.WithWatch, obj client.Object, p client.Patch, opts ...client.PatchOption) error {
		if pod, isPod := obj.(*corev1.Pod); isPod && !gate.Gated(pod) {
			return apierrors.NewBadRequest(`admission webhook "policy.example.com" denied the request: gates stay`)
		}
		return c.Patch(ctx, obj, p, opts...)
	}
	h := newHarness(t, hooks, pacedCluster(heldPod("api-1", "api"))...)
	h.expect(h.run("expedite", "deploy/api", "--now", "--reason", "stuck"), ExitError, "deploy/api is still held", "gates stay", "kubectl delete pod api-1 -n shop")
	if strings.Contains(h.out.String(), "released") {
		t.Errorf("it reports a release: %s", h.out.String())
	}
}

func TestExpediteNowResumesAPausedRolloutWithoutTheController(t *testing.T) {
	t.Parallel()
	paused := deployment("api")
	gate.Pause(paused, now.Add(time.Hour))
	h := newHarness(t, asKim(), paused)
	h.expect(h.run("expedite", "deploy/api", "--now", "--reason", "stuck"), ExitOK, "deploy/api in shop released")
	if read(h, &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "api"}}).Spec.Paused {
		t.Error("it is still paused")
	}
}

func (h *harness) report(heartbeat string, report refusal.Report) {
	h.t.Helper()
	lease := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: heartbeat}}
	if err := client.IgnoreAlreadyExists(h.client.Create(h.t.Context(), lease.DeepCopy())); err != nil {
		h.t.Fatal(err)
	}
	lease = read(h, lease)
	metav1.SetMetaDataAnnotation(&lease.ObjectMeta, refusal.Annotation, report.String())
	if err := h.client.Update(h.t.Context(), lease); err != nil {
		h.t.Fatal(err)
	}
}

func TestStatusGivesOneCommandForEachStuckWorkload(t *testing.T) {
	t.Parallel()
	first, second, waiting := heldPod("api-1", "api"), heldPod("api-2", "api"), heldPod("web-1", "web")
	first.UID, second.UID, waiting.UID = "1", "2", "3"
	h := newHarness(t, asKim(), pacedCluster(first, second, waiting, taintedNode())...)
	suspension := refusal.Suspension{Since: now.Add(-time.Hour), LastRefusal: now.Add(-8 * time.Second)}
	h.report(v1alpha1.Heartbeat, refusal.Report{Suspended: map[string]refusal.Suspension{"shop": suspension, refusal.Nodes: suspension}})
	h.report(v1alpha1.FailsafeHeartbeat, refusal.Report{Stuck: []types.UID{"1", "2", "worker", "gone"}})
	h.expect(h.run("status"), ExitOK, "2 holds cannot end without you",
		"kubectl pace expedite deploy/api -n shop --now --reason stuck", "kubectl pace expedite node/worker --now --reason stuck",
		"Pace holds no new pod in namespace shop, because the API server rejected a release 8s ago", "Pace holds no further node")
}
