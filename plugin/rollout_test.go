package plugin

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// withAPI returns a cluster with the Deployment api, changed.
func withAPI(change func(*appsv1.Deployment)) []client.Object {
	objects := pacedCluster()
	change(objects[2].(*appsv1.Deployment))
	return objects
}

func annotated(key, value string) []client.Object {
	return withAPI(func(d *appsv1.Deployment) { d.Annotations[key] = value })
}

func labelled(key, value string) []client.Object {
	return withAPI(func(d *appsv1.Deployment) { d.Labels = map[string]string{key: value} })
}

// Every refusal has its exit code, says why, and changes nothing.
func TestRolloutWithoutAFlagShowsTheTermsAndNamesTheImages(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, pacedCluster()...)
	h.expect(h.run("rollout", "deploy/api"), ExitOK, "PacePolicy default applies", "state=done", "images=docker.io/acme/api:1", "deploy/api is complete")
}

func TestRolloutRefuses(t *testing.T) {
	t.Parallel()
	image := []string{"--image", "api=docker.io/acme/api:2"}
	tests := map[string]struct {
		objects  []client.Object
		args     []string
		wantCode int
		want     string
	}{
		"unknown kind":          {pacedCluster(), append([]string{"thing/api"}, image...), ExitUsage, `unknown kind "thing"`},
		"no slash":              {pacedCluster(), append([]string{"api"}, image...), ExitUsage, "not TYPE/NAME"},
		"a job":                 {pacedCluster(), append([]string{"job/db"}, image...), ExitError, "Deployments and Argo Rollouts are paced"},
		"missing workload":      {pacedCluster(), append([]string{"deploy/none"}, image...), ExitError, `is not in namespace "shop"`},
		"two things to do":      {pacedCluster(), append([]string{"deploy/api", "--restart"}, image...), ExitUsage, "specify at most one of"},
		"bad image flag":        {pacedCluster(), []string{"deploy/api", "--image", "api"}, ExitUsage, "not CONTAINER=IMAGE"},
		"bad image reference":   {pacedCluster(), []string{"deploy/api", "--image", "api=Not A Ref"}, ExitError, "is not an image reference"},
		"image twice":           {pacedCluster(), append([]string{"deploy/api", "--image", "api=x"}, image...), ExitUsage, "twice"},
		"unknown container":     {pacedCluster(), []string{"deploy/api", "--image", "web=nginx"}, ExitError, "no such container in deploy/api, which has api"},
		"no wait":               {pacedCluster(), append([]string{"deploy/api", "--max-wait", "0s"}, image...), ExitUsage, "--max-wait"},
		"bad dry run":           {pacedCluster(), append([]string{"deploy/api", "--dry-run=maybe"}, image...), ExitUsage, "--dry-run"},
		"argo cd by annotation": {annotated("argocd.argoproj.io/tracking-id", "shop:apps/Deployment:shop/api"), append([]string{"deploy/api"}, image...), ExitError, "belongs to Argo CD"},
		"argo cd by label":      {labelled("argocd.argoproj.io/instance", "shop"), append([]string{"deploy/api"}, image...), ExitError, "then run `kubectl pace rollout deploy/api -n shop`"},
		"flux":                  {labelled("kustomize.toolkit.fluxcd.io/name", "apps"), append([]string{"deploy/api"}, image...), ExitError, "belongs to Flux"},
		"flux helm":             {labelled("helm.toolkit.fluxcd.io/name", "apps"), append([]string{"deploy/api"}, image...), ExitError, "HelmRelease"},
		"helm":                  {annotated("meta.helm.sh/release-name", "api"), append([]string{"deploy/api"}, image...), ExitError, "belongs to Helm"},
		"helm by label":         {labelled("app.kubernetes.io/managed-by", "Helm"), append([]string{"deploy/api"}, image...), ExitError, "belongs to Helm"},
		"paused by a person":    {annotated(v1alpha1.AnnotationPaused, `{"by":"kim","reason":"leaks"}`), append([]string{"deploy/api"}, image...), ExitPaused, "leaks (kim)"},
		"paused with junk":      {annotated(v1alpha1.AnnotationPaused, `junk`), append([]string{"deploy/api"}, image...), ExitPaused, "unknown reason"},
		"spec.paused":           {withAPI(func(d *appsv1.Deployment) { d.Spec.Paused = true }), append([]string{"deploy/api"}, image...), ExitPaused, "spec.paused"},
		"no controller":         {pacedCluster()[:1:1], append([]string{"deploy/api"}, image...), ExitError, "not installed"},
		"dead controller":       {nil, append([]string{"deploy/api"}, image...), ExitError, "has not reconciled since"},
		"not opted in":          {nil, append([]string{"deploy/api"}, image...), ExitError, "not opted in"},
		"switched off":          {nil, append([]string{"deploy/api"}, image...), ExitError, "switched off"},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			objects := tc.objects
			switch name {
			case "no controller":
				objects = append(objects, deployment("api"))
			case "dead controller":
				objects = []client.Object{pacedCluster()[0], heartbeat(now.Add(-time.Hour)), deployment("api")}
			case "not opted in":
				objects = []client.Object{&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}, heartbeat(now), deployment("api")}
			case "switched off":
				objects = pacedCluster()
				objects[0].SetAnnotations(map[string]string{v1alpha1.AnnotationPace: v1alpha1.AnnotationPaceOff})
			}
			h := newHarness(t, interceptor.Funcs{}, objects...)
			before := read(h, deployment("api")).ResourceVersion
			h.expect(h.run(append([]string{"rollout"}, tc.args...)...), tc.wantCode, tc.want)
			if after := read(h, deployment("api")).ResourceVersion; after != before {
				t.Errorf("the Deployment was changed: %s -> %s", before, after)
			}
		})
	}
}

// The error names the verb and the resource that the user has no right to.
func TestRolloutForbidden(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{
		Patch: func(context.Context, client.WithWatch, client.Object, client.Patch, ...client.PatchOption) error {
			return apierrors.NewForbidden(schema.GroupResource{Group: "apps", Resource: "deployments"}, "api",
				errText(`User "kim" cannot patch resource "deployments" in API group "apps" in the namespace "shop"`))
		},
	}, pacedCluster()...)
	h.expect(h.run("rollout", "deploy/api", "--restart"), ExitError, `user "kim" cannot patch deployments.apps in namespace shop`, "pace-edit")
}

type errText string

func (e errText) Error() string { return string(e) }

func TestRolloutSetsImageAsPullpace(t *testing.T) {
	t.Parallel()
	var manager string
	h := newHarness(t, interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
			var o client.PatchOptions
			o.ApplyOptions(opts)
			manager = o.FieldManager
			return c.Patch(ctx, obj, patch, opts...)
		},
	}, pacedCluster()...)
	h.expect(h.run("rollout", "deploy/api", "--image", "api=docker.io/acme/api:2"), ExitOK, "state=starting", "state=done")
	if manager != "pullpace" {
		t.Errorf("field manager %q, want pullpace", manager)
	}
	got := read(h, deployment("api"))
	if diff := cmp.Diff("docker.io/acme/api:2", got.Spec.Template.Spec.Containers[0].Image); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}

// A missing tag is found before anything changes, unless a node has the image.
func TestRolloutOfAMissingImage(t *testing.T) {
	t.Parallel()
	const typo, says = "api=acme/api:typo", "docker.io has no acme/api:typo"
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(budget(9), node("a", 0))...)
	for _, command := range []string{"rollout", "cost", "check rollout"} {
		h.expect(h.run(append(strings.Fields(command), "deploy/api", "--image", typo)...), ExitError, says)
	}
	h.expect(h.run("rollout", "deploy/api", "--image", typo), ExitError, "nothing was changed", "--allow-missing")
	if got := read(h, deployment("api")).Spec.Template.Spec.Containers[0].Image; strings.Contains(got, "typo") {
		t.Errorf("image %s: it was changed", got)
	}
	h.expect(h.run("rollout", "deploy/api", "--image", typo, "--allow-missing"), ExitOK, "state=starting")
	loaded := newHarness(t, interceptor.Funcs{}, pacedCluster(budget(9), node("a", 0), node("loaded", 0, "docker.io/acme/api:typo"))...)
	loaded.expect(loaded.run("rollout", "deploy/api", "--image", typo), ExitOK, "state=starting")
}

func TestRolloutRestart(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, pacedCluster()...)
	h.expect(h.run("rollout", "deploy/api", "--restart"), ExitOK, "state=done")
	got := read(h, deployment("api")).Spec.Template.Annotations[restartedAt]
	if got != now.Format(time.RFC3339) {
		t.Errorf("restarted at %q, want %s", got, now.Format(time.RFC3339))
	}
}

func TestRolloutDryRunChangesNothing(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, pacedCluster()...)
	before := read(h, deployment("api")).ResourceVersion
	h.expect(h.run("rollout", "deploy/api", "--image", "api=docker.io/acme/api:2", "--dry-run"), ExitOK, "nothing was changed")
	if after := read(h, deployment("api")).ResourceVersion; after != before {
		t.Errorf("a dry run changed the Deployment: %s -> %s", before, after)
	}
}

// Somebody else changes the Deployment between the read and the write.
func TestRolloutConflict(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
			other := deployment("api")
			if err := c.Get(ctx, client.ObjectKeyFromObject(obj), other); err != nil {
				return err
			}
			other.Annotations["other"] = "was here"
			if err := c.Update(ctx, other); err != nil {
				return err
			}
			return c.Patch(ctx, obj, patch, opts...)
		},
	}, pacedCluster()...)
	h.expect(h.run("rollout", "deploy/api", "--restart"), ExitError, "another client changed the object")
	if got := read(h, deployment("api")).Spec.Template.Annotations[restartedAt]; got != "" {
		t.Error("the rollout was started over somebody else's change")
	}
}

func TestRolloutWarnsOfRecreate(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, withAPI(func(d *appsv1.Deployment) {
		d.Spec.Strategy.Type = appsv1.RecreateDeploymentStrategyType
	})...)
	h.expect(h.run("rollout", "deploy/api", "--restart"), ExitOK, "Recreate deletes every pod first")
}

func TestFollowEndsPaused(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, withAPI(func(d *appsv1.Deployment) {
		d.Annotations[v1alpha1.AnnotationPaused] = `{"by":"kim","reason":"leaks"}`
		d.Status.UpdatedReplicas = 1
		d.Labels = map[string]string{"app.kubernetes.io/managed-by": "Helm"}
	})...)
	h.expect(h.run("rollout", "deploy/api", "--follow"), ExitPaused, "state=paused", `message="leaks (kim)"`)
}

// agentSet returns a DaemonSet with three pods that are up to date.
func agentSet() *appsv1.DaemonSet {
	d := agents()
	d.Namespace, d.Spec.Template.Spec.InitContainers = "shop", nil
	d.Status = appsv1.DaemonSetStatus{DesiredNumberScheduled: 3, UpdatedNumberScheduled: 3, NumberReady: 3, NumberAvailable: 3}
	return d
}

func TestRolloutWarnsOfAStatefulSetThatDeletesEveryPodFirst(t *testing.T) {
	t.Parallel()
	for strategy, warns := range map[appsv1.StatefulSetUpdateStrategyType]bool{
		appsv1.RecreateStatefulSetStrategyType:      true,
		appsv1.RollingUpdateStatefulSetStrategyType: false,
	} {
		like := agentSet()
		set := &appsv1.StatefulSet{ObjectMeta: like.ObjectMeta, Spec: appsv1.StatefulSetSpec{Selector: like.Spec.Selector, Template: like.Spec.Template}}
		set.Spec.UpdateStrategy.Type = strategy
		set.Status = appsv1.StatefulSetStatus{UpdatedReplicas: 1, ReadyReplicas: 1, AvailableReplicas: 1}
		h, _ := prePullCluster(t, twoPulls(), v1alpha1.PrePullStatus{}, set)
		h.expect(h.run("rollout", "sts/agent", "--restart"), ExitOK, "state=done")
		if got := strings.Contains(h.err.String(), "sts/agent is unavailable until"); got != warns {
			t.Errorf("%s: warns: %t, want %t:\n%s", strategy, got, warns, h.err.String())
		}
	}
}

// The image is on the nodes before the first pod is deleted. If it cannot get there, no pod is deleted.
func TestRolloutOfADaemonSetBringsItsImageFirst(t *testing.T) {
	t.Parallel()
	imageOf := func(h *harness) string {
		t.Helper()
		var d appsv1.DaemonSet
		if err := h.client.Get(t.Context(), client.ObjectKeyFromObject(agentSet()), &d); err != nil {
			t.Fatal(err)
		}
		return d.Spec.Template.Spec.Containers[0].Image
	}
	const before, after = "docker.io/acme/agent:1", "docker.io/acme/agent:2"
	arrived := finished(func(s *v1alpha1.PrePullStatus) { s.FinishedAt = &metav1.Time{Time: now} })
	failed := finished(func(s *v1alpha1.PrePullStatus) {
		s.Ready, s.Failures = 2, []v1alpha1.PrePullFailure{{Node: "n1", Image: after, Class: "NotFound"}}
	})
	for name, tc := range map[string]struct {
		status v1alpha1.PrePullStatus
		args   []string
		code   int
		says   []string
		image  string
		made   int
	}{
		"it arrives":     {arrived, []string{"--image", "agent=" + after}, ExitOK, []string{"state=done nodes=3/3", "state=done new=3/3 ready=3"}, after, 1},
		"it cannot":      {failed, []string{"--image", "agent=" + after}, ExitError, []string{"state=failed", "ds/agent was not changed"}, before, 1},
		"a dry run":      {arrived, []string{"--image", "agent=" + after, "--dry-run=server"}, ExitOK, []string{"nothing was changed"}, before, 0},
		"only to watch":  {arrived, []string{"--follow"}, ExitOK, []string{"state=done new=3/3"}, before, 0},
		"no such part":   {arrived, []string{"--image", "app=" + after}, ExitError, []string{"which has agent"}, before, 0},
		"started anew":   {arrived, []string{"--restart"}, ExitOK, []string{"state=done new=3/3"}, before, 0},
		"another object": {arrived, []string{"--image", "agent=" + after, "-n", "none"}, ExitError, []string{"none"}, before, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h, made := prePullCluster(t, twoPulls(), tc.status, agentSet(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "n1"}})
			h.expect(h.run(append([]string{"rollout", "ds/agent"}, tc.args...)...), tc.code, tc.says...)
			if got := imageOf(h); got != tc.image || len(*made) != tc.made {
				t.Errorf("it runs %s and %d PrePulls were made, want %s and %d", got, len(*made), tc.image, tc.made)
			}
		})
	}
}
