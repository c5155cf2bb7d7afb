package failsafe

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/component-helpers/auth/rbac/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

const replicaSetsRole = "pacer-replicasets"

// installedRoles returns the roles with the failsafe's name, by kind, and the one for ReplicaSets by its name. Tests of the release check that the chart and the plugin render
// the same as kustomize.
func installedRoles(t *testing.T, withoutPacing bool) map[string][]rbacv1.PolicyRule {
	t.Helper()
	overlay := "resources: [../base]\n"
	if withoutPacing {
		overlay += "components: [../base/" + path.Dir(manifests.WithoutPacingFile) + "]\n"
	}
	disk := filesys.MakeFsInMemory()
	err := fs.WalkDir(manifests.Files(), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := manifests.Files().ReadFile(name)
		return errors.Join(err, disk.WriteFile(path.Join("/base", name), text))
	})
	if err := errors.Join(err, disk.WriteFile("/overlay/kustomization.yaml", []byte(overlay))); err != nil {
		t.Fatal(err)
	}
	built, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(disk, "/overlay")
	if err != nil {
		t.Fatal(err)
	}
	roles := map[string][]rbacv1.PolicyRule{}
	for _, object := range built.Resources() {
		key := object.GetKind()
		if key == "ClusterRole" && object.GetName() == replicaSetsRole {
			key = replicaSetsRole
		} else if object.GetName() != deployment {
			continue
		}
		var role rbacv1.Role
		if err := yaml.Unmarshal([]byte(object.MustYaml()), &role); err != nil {
			t.Fatal(err)
		}
		roles[key] = role.Rules
	}
	return roles
}

// restrict forbids the failsafe every request that its roles do not permit, and fails the test for it.
func (b *bench) restrict(roles map[string][]rbacv1.PolicyRule) {
	authorize := func(verb string, o runtime.Object, subresource string, key client.ObjectKey, send func() error) error {
		kind, err := b.client.GroupVersionKindFor(o)
		if err != nil {
			return err
		}
		if meta.IsListType(o) {
			kind.Kind = kind.Kind[:len(kind.Kind)-len("List")]
		}
		resource, _ := meta.UnsafeGuessKindToResource(kind)
		request := rbacv1.PolicyRule{
			Verbs: []string{verb}, APIGroups: []string{kind.Group}, Resources: []string{path.Join(resource.Resource, subresource)}, ResourceNames: []string{key.Name},
		}
		rules := slices.Concat(roles["ClusterRole"], roles[replicaSetsRole])
		if key.Namespace == v1alpha1.Namespace {
			rules = slices.Concat(rules, roles["Role"])
		}
		if allowed, _ := validation.Covers(rules, []rbacv1.PolicyRule{request}); !allowed {
			b.t.Errorf("the failsafe may not %s %s %s", verb, request.Resources[0], key)
			return apierrors.NewForbidden(resource.GroupResource(), key.Name, errors.New("RBAC"))
		}
		return send()
	}
	c := interceptor.NewClient(b.client, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
			return authorize("get", o, "", key, func() error { return c.Get(ctx, key, o, opts...) })
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			return authorize("list", list, "", client.ObjectKey{}, func() error { return c.List(ctx, list, opts...) })
		},
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			return authorize("create", o, "", client.ObjectKey{Namespace: o.GetNamespace()}, func() error { return c.Create(ctx, o, opts...) })
		},
		Update: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.UpdateOption) error {
			return authorize("update", o, "", client.ObjectKeyFromObject(o), func() error { return c.Update(ctx, o, opts...) })
		},
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
			return authorize("patch", o, "", client.ObjectKeyFromObject(o), func() error { return c.Patch(ctx, o, p, opts...) })
		},
		SubResourcePatch: func(ctx context.Context, c client.Client, name string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
			return authorize("patch", o, name, client.ObjectKeyFromObject(o), func() error { return c.SubResource(name).Patch(ctx, o, p, opts...) })
		},
	})
	b.f.client = c
	b.f.live = c
	b.f.beat.Client = c
	b.f.beat.Live = c
}

func TestEachInstallationPermitsTheFailsafeToReleaseEverything(t *testing.T) {
	t.Parallel()
	scaledToZero := &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: deployment},
		Spec:       appsv1.DeploymentSpec{Replicas: new(int32(0))},
	}
	for installation, withoutPacing := range map[string]bool{"default": false, "without pacing": true} {
		roles := installedRoles(t, withoutPacing)
		for event, happen := range map[string]func(*bench){
			"the controller is gone": func(b *bench) {
				b.restrict(roles)
				b.pass(time.Second, true)
				b.pass(v1alpha1.FailsafeWithin, false)
			},
			"updates of running pods are rejected": func(b *bench) {
				b.rejectUpdatesOf(pod(1, aDay).Name, rejected)
				b.restrict(roles)
				b.pass(time.Second, true)
				b.pass(v1alpha1.FailsafeWithin, false)
			},
			"scaled to 0": func(b *bench) {
				if err := b.client.Create(b.t.Context(), scaledToZero.DeepCopy()); err != nil {
					b.t.Fatal(err)
				}
				b.restrict(roles)
				b.f.leave(b.t.Context())
			},
			"helm uninstall, which keeps only the ClusterRole": func(b *bench) {
				b.restrict(map[string][]rbacv1.PolicyRule{"ClusterRole": roles["ClusterRole"]})
				b.f.leave(b.t.Context())
			},
		} {
			t.Run(installation+"/"+event, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					b := makeBench(t, pod(0, aDay), pod(1, aDay, keptByPolicy))
					b.f.OnlyPods(withoutPacing)
					happen(b)
					if held, err := b.f.listHeld(t.Context()); len(held) > 0 || err != nil {
						t.Errorf("%d pods are still held: %v", len(held), err)
					}
				})
			})
		}
	}
}
