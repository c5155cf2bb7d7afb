package webhook

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/test/shop"
)

const undoToRunning = "kubectl rollout undo deploy/web -n shop --to-revision=2"

func TestTheDenialOfARecreateDeploymentNamesTheRunningRevision(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		strategy func(*appsv1.Deployment)
		want     bool
	}{"Recreate": {shop.Recreate, true}, "a rolling update, whose plain undo works": {shop.Surge(0), false}} {
		web, running := shop.Replacing(tc.strategy)
		running.Annotations["deployment.kubernetes.io/revision"] = "2"
		pod := shop.OutdatedPod(running, 0, "a")
		d := makeDeleting(t, interceptor.Funcs{}, web, shop.ReplicaSet("v0", 1), running, pod)
		for _, request := range []string{"first", "second"} {
			message := d.ask(replicaSetController, pod).Result.Message
			if strings.Contains(message, undoToRunning) != tc.want || strings.Count(message, "kubectl pace expedite") != 1 {
				t.Errorf("%s, %s request: %q", name, request, message)
			}
		}
	}
}

// The pods run v1, and the release of v2 is held. kubectl takes the ReplicaSet with the second highest revision.
func TestAnUndoThatSkipsTheRunningRevisionGetsAWarning(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		from, to string
		others   []client.Object
		want     bool
	}{
		"a plain undo":                       {from: "v2", to: "v0", want: true},
		"an undo to the running revision":    {from: "v2", to: "v1"},
		"a corrected release":                {from: "v2", to: "v3"},
		"an undo while no release is held":   {from: "v1", to: "v0"},
		"the held template has a ReplicaSet": {from: "v2", to: "v0", others: []client.Object{shop.ReplicaSet("v2", 3)}},
	} {
		running := shop.ReplicaSet("v1", 2)
		running.Status.Replicas = 2
		d := makeDeleting(t, interceptor.Funcs{}, append(tc.others, shop.ReplicaSet("v0", 1), running)...)
		old, next := shop.Deployment(shop.Tag(tc.from), shop.Recreate), shop.Deployment(shop.Tag(tc.to), shop.Recreate)
		_, answer := shop.Write(t, admission.HandlerFunc(d.webhook.deployment), "", old, next)
		if got := strings.Contains(strings.Join(answer.Warnings, "\n"), undoToRunning); !answer.Allowed || got != tc.want {
			t.Errorf("%s: allowed %t, with the warnings %q", name, answer.Allowed, answer.Warnings)
		}
	}
}
