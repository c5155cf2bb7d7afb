package plugin

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	authenticationv1 "k8s.io/api/authentication/v1"
	eventsv1 "k8s.io/api/events/v1"
	apimachineryvalidation "k8s.io/apimachinery/pkg/api/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// asKim makes the API server answer that the user is Kim.
func asKim() interceptor.Funcs {
	return interceptor.Funcs{Create: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.CreateOption) error {
		if review, ok := obj.(*authenticationv1.SelfSubjectReview); ok {
			review.Status.UserInfo.Username = "kim"
			return nil
		}
		// The client in memory accepts any name of an Event, the API server does not.
		if bad := apimachineryvalidation.NameIsDNSSubdomain(obj.GetGenerateName(), true); obj.GetGenerateName() != "" && len(bad) > 0 {
			return fmt.Errorf("generateName %q: %v", obj.GetGenerateName(), bad)
		}
		return c.Create(ctx, obj, opts...)
	}}
}

func wantOrder(t *testing.T, obj client.Object, key string, want v1alpha1.Order) {
	t.Helper()
	got, err := v1alpha1.ParseOrder(obj.GetAnnotations()[key])
	if err != nil {
		t.Fatalf("%s: %v", key, err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got)\n%s", key, diff)
	}
}

func wantEvent(h *harness, namespace, name, reason, note string) {
	h.t.Helper()
	var list eventsv1.EventList
	if err := h.client.List(h.t.Context(), &list, client.InNamespace(namespace)); err != nil {
		h.t.Fatal(err)
	}
	for _, e := range list.Items {
		if e.Regarding.Name == name && e.Reason == reason && e.Note == note {
			return
		}
	}
	h.t.Errorf("no Event %s %q about %s among %d", reason, note, name, len(list.Items))
}

// There is no controller, so the plugin records the order.
func TestPauseAndResume(t *testing.T) {
	t.Parallel()
	h := newHarness(t, asKim(), deployment("api"), budget(0))
	h.expect(h.run("pause", "deploy/api", "--reason", "it leaks"), ExitOK, "deploy/api in shop paused")
	wantOrder(t, read(h, deployment("api")), v1alpha1.AnnotationPaused, v1alpha1.Order{By: "kim", Reason: "it leaks", At: now})
	wantEvent(h, "shop", "api", "Paused", "paused by kim: it leaks")

	h.expect(h.run("resume", "deploy/api", "--reason", "fixed"), ExitOK, "deploy/api in shop resumed")
	wantOrder(t, read(h, deployment("api")), v1alpha1.AnnotationResumed, v1alpha1.Order{By: "kim", Reason: "fixed", At: now})
	if _, still := read(h, deployment("api")).Annotations[v1alpha1.AnnotationPaused]; still {
		t.Error("still paused after resume")
	}
	wantEvent(h, "shop", "api", "Resumed", "resumed by kim: fixed")
	h.expect(h.run("resume", "deploy/api", "--reason", "again"), ExitOK, "deploy/api in shop unchanged")

	h.expect(h.run("pause", "budget/hub", "--reason", "contract"), ExitOK, "budget/hub paused")
	wantOrder(t, read(h, budget(0)), v1alpha1.AnnotationPaused, v1alpha1.Order{By: "kim", Reason: "contract", At: now})
	wantEvent(h, "default", "hub", "Paused", "paused by kim: contract")
}

func TestOrdersRefuse(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		args     []string
		wantCode int
		want     string
	}{
		"no reason":         {[]string{"pause", "deploy/api"}, ExitUsage, "--reason is required"},
		"empty reason":      {[]string{"resume", "deploy/api", "--reason", " "}, ExitUsage, "--reason is required"},
		"release no reason": {[]string{"expedite", "--all"}, ExitUsage, "--reason is required"},
		"no object":         {[]string{"pause", "--reason", "x"}, ExitUsage, "usage: kubectl pace pause"},
		"two objects":       {[]string{"pause", "deploy/a", "deploy/b", "--reason", "x"}, ExitUsage, "too many arguments"},
		"pause a pod":       {[]string{"pause", "pod/a", "--reason", "x"}, ExitUsage, "pause supports deploy, sts, ds, rollout and budget"},
		"release nothing":   {[]string{"expedite", "--reason", "x"}, ExitUsage, "specify either one object or --all"},
		"release both":      {[]string{"expedite", "pod/a", "--all", "--reason", "x"}, ExitUsage, "specify either one object or --all"},
		"release a budget":  {[]string{"expedite", "budget/hub", "--reason", "x"}, ExitUsage, "expedite supports deploy, sts, ds, rollout, job, pod and node"},
		"missing":           {[]string{"expedite", "pod/none", "--reason", "x"}, ExitError, `pod/none is not in namespace "shop"`},
		"missing budget":    {[]string{"pause", "budget/none", "--reason", "x"}, ExitError, "budget/none is not in the cluster"},
		"not held":          {[]string{"expedite", "pod/free", "--reason", "x"}, ExitError, "pod/free is not held"},
		"dead controller":   {[]string{"expedite", "pod/held", "--reason", "x"}, ExitError, "Use --now to remove the scheduling gates"},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			free := heldPod("free", "api")
			free.Spec.SchedulingGates = nil
			h := newHarness(t, interceptor.Funcs{}, heartbeat(now.Add(-time.Hour)), deployment("api"), free, heldPod("held", "api"))
			h.expect(h.run(tc.args...), tc.wantCode, tc.want)
			if got := read(h, heldPod("held", "api")).Annotations[v1alpha1.AnnotationOverride]; got != "" {
				t.Errorf("wrote %s", got)
			}
		})
	}
}

// There is no controller, so the plugin records the order.
func TestResumeOverridesFailures(t *testing.T) {
	t.Parallel()
	h := newHarness(t, asKim(), pausedAccount("a pull was throttled (429)"), deployment("api"), deployment("web"),
		failingPod("api-1", "api", "ErrImagePull", "docker.io/acme/api:1: not found"))
	h.expect(h.run("resume", "budget/hub", "--reason", "it is back"), ExitOK, "budget/hub resumed")
	wantOrder(t, read(h, budget(0)), v1alpha1.AnnotationResumed, v1alpha1.Order{By: "kim", Reason: "it is back", At: now})
	wantEvent(h, "default", "hub", "Resumed", "resumed by kim: it is back")
	h.expect(h.run("resume", "deploy/api", "-n", "shop", "--reason", "pushed it"), ExitOK, "deploy/api in shop resumed")
	wantOrder(t, read(h, deployment("api")), v1alpha1.AnnotationResumed, v1alpha1.Order{By: "kim", Reason: "pushed it", At: now})
	h.expect(h.run("resume", "deploy/web", "-n", "shop", "--reason", "why not"), ExitOK, "deploy/web in shop unchanged")
}

func TestResumeOfAnAccountThatFlowsChangesNothing(t *testing.T) {
	t.Parallel()
	h := newHarness(t, asKim(), budget(5))
	h.expect(h.run("resume", "budget/hub", "--reason", "x"), ExitOK, "budget/hub unchanged")
}
