package plugin

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/setup/installation"
)

// readyDeployments makes applied objects work at once: CRDs are served and replicas are available.
func readyDeployments() interceptor.Funcs { return serverSideApply(true) }

// established serves applied CRDs. Replicas do not get available.
func established() interceptor.Funcs { return serverSideApply(false) }

func serverSideApply(available bool) interceptor.Funcs {
	return interceptor.Funcs{Apply: func(ctx context.Context, c client.WithWatch, obj runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
		if err := c.Apply(ctx, obj, opts...); err != nil {
			return err
		}
		// Updating the large CRDs after every object would take most of the tests' time.
		if applied, ok := obj.(interface{ GetKind() string }); ok && applied.GetKind() != "CustomResourceDefinition" && applied.GetKind() != "Deployment" {
			return nil
		}
		var crds apiextensionsv1.CustomResourceDefinitionList
		if err := c.List(ctx, &crds); err != nil {
			return err
		}
		for _, crd := range crds.Items {
			if len(crd.Status.Conditions) > 0 {
				continue
			}
			crd.Status.Conditions = []apiextensionsv1.CustomResourceDefinitionCondition{{Type: "Established", Status: "True"}}
			if err := c.Status().Update(ctx, &crd); err != nil {
				return err
			}
		}
		var deployments appsv1.DeploymentList
		if !available {
			return nil
		}
		if err := c.List(ctx, &deployments, client.InNamespace(v1alpha1.Namespace)); err != nil {
			return err
		}
		for _, d := range deployments.Items {
			n := cluster.Describe(&d).Replicas
			d.Status = appsv1.DeploymentStatus{Replicas: n, UpdatedReplicas: n, ReadyReplicas: n, AvailableReplicas: n, ObservedGeneration: d.Generation}
			if err := c.Status().Update(ctx, &d); err != nil {
				return err
			}
		}
		return nil
	}}
}

func TestInstall(t *testing.T) {
	t.Parallel()
	h := newHarness(t, readyDeployments())
	h.expect(h.run("install", "--image-registry", "registry.corp:5000/pace"), ExitOK, "Installed.", "created", "controller 2/2", "Shadow, 0 namespaces", "registry.corp:5000/pace/pacer:")
	controller := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: cluster.ControllerName}}
	image := read(h, controller).Spec.Template.Spec.Containers[0].Image
	if !strings.HasPrefix(image, "registry.corp:5000/pace/pacer:") {
		t.Errorf("image %s", image)
	}
	policy := &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.DefaultPolicyName}}
	if got := read(h, policy).Spec.Mode; got != v1alpha1.Shadow {
		t.Errorf("mode %s, want Shadow", got)
	}
	policy.Spec.Mode = v1alpha1.Enforce
	if err := h.client.Update(t.Context(), policy); err != nil {
		t.Fatal(err)
	}
	h.expect(h.run("install"), ExitOK, "kept", "Enforce")
	if got := read(h, policy).Spec.Mode; got != v1alpha1.Enforce {
		t.Errorf("a second install changed the mode to %s", got)
	}
	h.expect(h.run("install", "--shadow"), ExitOK, "Shadow")
	if got := read(h, policy).Spec.Mode; got != v1alpha1.Shadow {
		t.Errorf("--shadow left the mode at %s", got)
	}
}

func TestInstallListsObjectsOnlyOnRequest(t *testing.T) {
	t.Parallel()
	h := newHarness(t, readyDeployments())
	h.expect(h.run("install"), ExitOK, "created (-o wide lists them)")
	if strings.Contains(h.out.String(), "deployment/pacer") {
		t.Errorf("the summary lists objects:\n%s", h.out.String())
	}
	h.expect(h.run("install", "-o", "wide"), ExitOK, "deployment/pacer in pullpace-system")
}

// A dry run that reaches the cluster shows the choices that the installation would make.
func TestDryRunShowsWhatDependsOnTheCluster(t *testing.T) {
	t.Parallel()
	h := newHarness(t, readyDeployments())
	h.expect(h.run("install", "--dry-run"), ExitOK, "pacepolicy/default")
	h.expectNone(installation.NodeWavesRole)
	h.expect(h.run("install", "--enforce", "--node-waves"), ExitOK)
	h.expect(h.run("install", "--dry-run", "--budgets=none"), ExitOK, "Enforce, 0 namespaces", "clusterrole/"+installation.NodeWavesRole)
	if !findsRegistries(h) {
		t.Error("a dry run revoked a role")
	}
}

func TestInstallRevokesThePermissionToEvict(t *testing.T) {
	t.Parallel()
	h := newHarness(t, readyDeployments())
	h.expect(h.run("install"), ExitOK)
	h.expect(h.run("install", "--without-evictions"), ExitOK)
	for _, obj := range []client.Object{&rbacv1.ClusterRole{}, &rbacv1.ClusterRoleBinding{}} {
		if err := h.client.Get(t.Context(), client.ObjectKey{Name: manifests.Evictions}, obj); !apierrors.IsNotFound(err) {
			t.Errorf("reading the %T: %v, want it gone", obj, err)
		}
	}
}

// A new installation holds new nodes only if the user asks for it. An existing one stays as it is, also if its mode changes.
func TestInstallHoldsNewNodesOnlyWhereAskedTo(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	const reach = "node holds are on, and apply to all nodes"
	policy := func(mode v1alpha1.Mode, nodes *v1alpha1.Nodes) client.Object {
		return &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.DefaultPolicyName}, Spec: v1alpha1.PacePolicySpec{Mode: mode, Nodes: nodes}}
	}
	installed := func(policy client.Object) []client.Object {
		return []client.Object{
			policy, &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: installation.NodeWavesRole}},
			&appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: cluster.ControllerName}},
		}
	}
	for name, tc := range map[string]struct {
		there       []client.Object
		args        []string
		holds, role bool
		says        string
	}{
		"new":                          {},
		"new, to be enforced":          {args: []string{"--enforce"}},
		"new, and not wanted":          {args: []string{"--node-waves=false"}},
		"new, and wanted":              {args: []string{"--node-waves"}, holds: true, role: true, says: reach},
		"an older one":                 {there: []client.Object{policy(v1alpha1.Enforce, nil)}},
		"an older one, to be enforced": {there: []client.Object{policy(v1alpha1.Enforce, nil)}, args: []string{"--enforce"}},
		"an older one that may":        {there: []client.Object{policy(v1alpha1.Enforce, nil)}, args: []string{"--node-waves"}, role: true, says: "does not set nodes.hold: true"},
		"an older one that holds":      {there: installed(policy(v1alpha1.Enforce, v1alpha1.InstalledNodes())), holds: true, role: true, says: reach},
		"an older one that holds, to Shadow mode": {
			there: installed(policy(v1alpha1.Enforce, v1alpha1.InstalledNodes())), args: []string{"--shadow"}, holds: true, role: true, says: reach,
		},
		"the policy that uninstall left in Shadow mode": {
			there: []client.Object{policy(v1alpha1.Shadow, v1alpha1.InstalledNodes())}, holds: true, role: true, says: reach,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t, readyDeployments(), tc.there...)
			h.expect(h.run(append([]string{"install"}, tc.args...)...), ExitOK, "Installed.", tc.says)
			if tc.says == "" {
				h.expectNone("all nodes")
			}
			for range 2 { // the second time an installation exists
				policy := read(h, &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.DefaultPolicyName}})
				holds := policy.Spec.Nodes != nil && policy.Spec.Nodes.Hold
				role := h.client.Get(t.Context(), client.ObjectKey{Name: installation.NodeWavesRole}, &rbacv1.ClusterRole{}) == nil
				if fresh := len(tc.there) == 0; (policy.Spec.Placement != nil) != fresh {
					t.Errorf("placement %+v of an installation that is new: %t", policy.Spec.Placement, fresh)
				}
				if holds != tc.holds || role != tc.role {
					t.Errorf("new nodes held: %t, role: %t, want %t and %t", holds, role, tc.holds, tc.role)
				}
				h.expect(h.run("install", "--enforce"), ExitOK, "Installed.")
			}
		})
	}
}

// --enforce applies the policy again, and server-side apply removes each field of its own that it does not repeat.
func TestOnlyANewPolicyBeginsToPullFirst(t *testing.T) {
	t.Parallel()
	existing := func(pullFirst *v1alpha1.PullFirst) []client.Object {
		return []client.Object{&v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.DefaultPolicyName},
			Spec: v1alpha1.PacePolicySpec{Mode: v1alpha1.Shadow, PullFirst: pullFirst}}}
	}
	for name, tc := range map[string]struct {
		there []client.Object
		want  v1alpha1.PullFirstWhen
	}{
		"new":               {nil, v1alpha1.PullFirstAlways},
		"without the field": {existing(nil), v1alpha1.PullFirstNever},
		"with WhenAtRisk":   {existing(&v1alpha1.PullFirst{Rollouts: v1alpha1.PullFirstWhenAtRisk}), v1alpha1.PullFirstWhenAtRisk},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t, readyDeployments(), tc.there...)
			for _, command := range []string{"install", "install --enforce", "mode shadow"} {
				h.expect(h.run(strings.Fields(command+" --wait=false")...), ExitOK)
				if notes := strings.Contains(h.out.String(), "does not set pullFirst"); command != "mode shadow" && notes != (tc.want == v1alpha1.PullFirstNever) {
					t.Errorf("%s notes the missing field: %t", command, notes)
				}
				policy := read(h, &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.DefaultPolicyName}})
				if got := policy.Spec.PullFirstFor(nil); got != tc.want {
					t.Errorf("after %s, pullFirst.rollouts is %s, want %s", command, got, tc.want)
				}
			}
		})
	}
}

// install does not end as long as the API server's answer shows that the webhook does not work.
func TestInstallEndsWhenTheGateIsProven(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	h := newHarness(t, readyDeployments())
	h.expect(h.run("install"), ExitOK, "the admission webhook gated a dry-run pod in", "(timeout 5 s, failurePolicy Ignore, port 10250)",
		"not from a paced registry")
	cases := map[string]struct {
		answer func(*corev1.Pod) error
		want   []string
	}{
		"not gated": {func(*corev1.Pod) error { return nil },
			[]string{"was not gated", "from port 10250", "kubectl logs -n pullpace-system"}},
		"the controller does not gate": {func(p *corev1.Pod) error {
			p.Annotations[v1alpha1.AnnotationProof] = "no turn was completed for 41s"
			return nil
		}, []string{"the webhook does not gate pods: no turn was completed for 41s"}},
		"refused": {func(*corev1.Pod) error { return errText("admission webhook x denied it\x1b[2J") },
			[]string{"rejected a dry-run pod: admission webhook x denied it?[2J"}},
		"forbidden": {func(*corev1.Pod) error {
			return apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, "", errText("kim may not"))
		}, []string{"permission to create a dry-run pod in pullpace-system", "--wait=false"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t, readyDeployments())
			h.client = interceptor.NewClient(h.client, interceptor.Funcs{Create: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.CreateOption) error {
				if pod, ok := obj.(*corev1.Pod); ok {
					return tc.answer(pod)
				}
				return c.Create(ctx, obj, opts...)
			}})
			h.expect(h.run("install", "--timeout", "300ms"), ExitError, tc.want...)
			h.expect(h.run("install", "--wait=false"), ExitOK, "Installed.")
		})
	}
}

// A missing image makes install fail. An image that nodes cannot reach may come later. Both are told in the words of
// the kubelet.
func TestInstallSaysWhyItsImageIsNotPulled(t *testing.T) {
	t.Parallel()
	const image = "registry.corp/pacer:1"
	for words, hopeless := range map[string]bool{
		"rpc error: code = NotFound desc = failed to resolve image: registry.corp/pacer:1: not found":      true,
		"failed to do request: Head \"https://registry.corp/v2/pacer/manifests/1\": dial tcp: i/o timeout": false,
	} {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: "pacer-1", Labels: map[string]string{"app.kubernetes.io/name": cluster.ControllerName}},
			Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "pacer", Image: image}}}}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "pacer", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: words}}}}
		synctest.Test(t, func(t *testing.T) {
			h := newHarness(t, established(), pod)
			began := time.Now()
			h.expect(h.run("install", "--image", image, "--timeout", "20s"), ExitError, "registry.corp/pacer:1 cannot be pulled: "+words, "--image-registry", "0 of 2 ready")
			if atOnce := time.Since(began) < 2*time.Second; atOnce != hopeless {
				t.Errorf("it ended after %s", time.Since(began))
			}
		})
	}
}

func TestInstallWarnsOfAnImageFromAnAccountThatItPaces(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	matched := budget(5)
	matched.Spec.Match = &v1alpha1.BudgetMatch{PullSecretNames: []string{"hub"}}
	upstream := budget(5)
	upstream.Spec.Registry, upstream.Spec.UpstreamOf = "mirror.corp", []string{"docker.io"}
	const warning, apart = `own image shares the quota of PullBudget "hub"`, "not from a paced registry"
	cases := map[string]struct {
		budget        *v1alpha1.PullBudget
		image         string
		says, saysNot string
	}{
		"of the host":              {budget(5), "acme/pacer:1", warning, apart},
		"by another name":          {budget(5), "registry-1.docker.io/acme/pacer:1", warning, apart},
		"through its upstream":     {upstream, "docker.io/acme/pacer:1", warning, apart},
		"another host":             {budget(5), "registry.corp/acme/pacer:1", apart, "own image"},
		"another account of there": {matched, "acme/pacer:1", apart, "own image"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t, readyDeployments(), tc.budget)
			for _, args := range [][]string{{"install", "--dry-run"}, {"install"}, {"install"}} {
				h.expect(h.run(append(args, "--image", tc.image)...), ExitOK, tc.says)
				if strings.Contains(h.out.String(), tc.saysNot) {
					t.Errorf("%v says %q:\n%s", args, tc.saysNot, h.out.String())
				}
			}
		})
	}
}

func TestInstallNamesTheSharedQuotaIfPaceDoesNotStart(t *testing.T) {
	t.Parallel()
	hooks := established()
	// This ends the wait for the controller at once. A short --timeout could end an earlier step.
	hooks.List = func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		if _, pods := list.(*corev1.PodList); pods {
			return errText("the connection broke")
		}
		return c.List(ctx, list, opts...)
	}
	h := newHarness(t, hooks, budget(5))
	h.expect(h.run("install", "--image", "acme/pacer:1", "--budgets=none"), ExitError, "all objects were applied", `own image shares the quota of PullBudget "hub"`)
}

func TestInstallUsage(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{})
	h.expect(h.run("install", "--shadow", "--enforce"), ExitUsage, "cannot be combined")
	h.expect(h.run("install", "--image", "a", "--image-registry", "b"), ExitError, "cannot be combined")
	h.expect(h.run("install", "--image", "Not A Ref"), ExitError, "reading --image")
	h.expect(h.run("install", "--no-proxy", ".corp"), ExitUsage, "requires --https-proxy")
	h.expect(h.run("install", "--https-proxy", "http://a:b@proxy.corp"), ExitUsage, "must not contain a password")
	h.expect(h.run("install", "--ca-bundle", "absent.pem"), ExitError, "reading --ca-bundle")
	h.expect(h.run("install", "--dry-run=client", "-o", "yaml", "--https-proxy", "http://proxy.corp:3128", "--no-proxy", ".corp"), ExitOK,
		"name: pacer-egress", "httpsProxy: http://proxy.corp:3128", "noProxy: .corp")
	h.expect(h.run("install", "--explain-rbac"), ExitOK, "secrets", "pullpace-system", "pods/status",
		"pacer-node-waves", "--node-waves=false", "A new installation grants all of these")
	h.expect(h.run("install", "--explain-rbac", "--node-waves", "-o", "json"), ExitOK, `"who": "pacer-node-waves"`)
	if strings.Contains(h.out.String(), `"with"`) {
		t.Errorf("a right that is asked for is said to need a flag: %s", h.out.String())
	}
	h.expect(h.run("install", "--dry-run=client"), ExitOK)
	if strings.Contains(h.out.String(), "pacer-node-waves") {
		t.Error("nodes may be written to without --node-waves")
	}
	h.expect(h.run("install", "--explain-rbac"), ExitOK, "pacer-evictions", "pods/eviction")
	h.expect(h.run("install", "--explain-rbac", "--without-evictions"), ExitOK)
	if strings.Contains(h.out.String(), "eviction") {
		t.Errorf("pods may be evicted with --without-evictions: %s", h.out.String())
	}
	h.expect(h.run("install", "--dry-run=client", "--node-waves"), ExitOK, "clusterrole/pacer-node-waves", "clusterrolebinding/pacer-node-waves")
	h.expect(h.run("install", "--dry-run=client"), ExitOK, "nothing was changed", "would apply", "deployment/pacer")
	h.expect(h.run("install", "--dry-run=client", "-o", "yaml", "--image", "r.example/p@sha256:"+strings.Repeat("ab", 32)), ExitOK,
		"kind: CustomResourceDefinition", "kind: PacePolicy", "mode: Shadow", "image: r.example/p@sha256:abab")
	var list corev1.NamespaceList
	if err := h.client.List(t.Context(), &list); err != nil || len(list.Items) > 0 {
		t.Errorf("something was made: %v %v", list.Items, err)
	}
}
