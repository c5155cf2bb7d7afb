package plugin

import (
	"slices"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/plugin/setup/installation"
)

func TestInstallDoesNotGrantAWithheldPermissionAgain(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	for role, flag := range map[string]string{manifests.Evictions: "--without-evictions", manifests.PrePulls: "--without-prepulls"} {
		t.Run(role, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t, readyDeployments())
			wantBound := func(after string, want bool) {
				t.Helper()
				if got, err := installation.ReadIfPresent(t.Context(), h.client, "", role, &rbacv1.ClusterRoleBinding{}); err != nil || got != want {
					t.Fatalf("after %s the role is bound: %t, %v; want %t", after, got, err, want)
				}
			}
			remove := func(obj client.Object) {
				t.Helper()
				if err := h.client.Delete(t.Context(), obj); err != nil {
					t.Fatal(err)
				}
			}

			h.expect(h.run("install", flag), ExitOK)
			h.expect(h.run("install", "--enforce"), ExitOK, flag+"=false")
			wantBound("a change of mode", false)

			h.expect(h.run("install", flag+"=false"), ExitOK)
			wantBound("asking for it", true)

			remove(&rbacv1.ClusterRoleBinding{ObjectMeta: metav1.ObjectMeta{Name: role}})
			h.expect(h.run("install"), ExitOK, flag+"=false")
			wantBound("a deletion by hand and an upgrade", false)

			remove(&admissionv1.ValidatingAdmissionPolicy{ObjectMeta: metav1.ObjectMeta{Name: manifests.PrePulls}})
			h.expect(h.run("install"), ExitOK)
			wantBound("an upgrade from a version that had no such role", true)
		})
	}
}

func TestInstallLetsOnlyChosenViewersReadPullBudgets(t *testing.T) {
	t.Parallel()
	everybody := rbacv1.Subject{APIGroup: rbacv1.GroupName, Kind: rbacv1.GroupKind, Name: "system:authenticated"}
	operators := rbacv1.Subject{APIGroup: rbacv1.GroupName, Kind: rbacv1.GroupKind, Name: "operators"}
	for name, tc := range map[string]struct{ before, want []rbacv1.Subject }{
		"nobody":                  {},
		"everybody":               {before: []rbacv1.Subject{everybody}},
		"operators":               {before: []rbacv1.Subject{operators}, want: []rbacv1.Subject{operators}},
		"everybody and operators": {before: []rbacv1.Subject{everybody, operators}, want: []rbacv1.Subject{operators}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t, readyDeployments())
			installed := func() (viewers rbacv1.ClusterRoleBinding) {
				t.Helper()
				h.expect(h.run("install"), ExitOK)
				if err := h.client.Get(t.Context(), client.ObjectKey{Name: manifests.Viewers}, &viewers); err != nil {
					t.Fatal(err)
				}
				return viewers
			}
			viewers := installed()
			if len(viewers.Subjects) > 0 {
				t.Errorf("a new installation binds %v", viewers.Subjects)
			}
			viewers.Subjects = tc.before
			if err := h.client.Update(t.Context(), &viewers); err != nil {
				t.Fatal(err)
			}
			if got := installed().Subjects; !slices.Equal(got, tc.want) {
				t.Errorf("after an upgrade the viewers are %v, want %v", got, tc.want)
			}
		})
	}
}
