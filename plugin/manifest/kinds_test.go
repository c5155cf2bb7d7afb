package manifest

import (
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestTheMostSpecificNameOfAKindApplies(t *testing.T) {
	t.Parallel()
	for kind, want := range map[string]Role{
		"Service":                        Podless,
		"Service.serving.knative.dev":    Complete,
		"Service.db.test":                Unknown,
		"IPAddressPool.metallb.io":       Podless,
		"MetalLB.metallb.io":             Unknown,
		"Bucket.s3.services.k8s.aws":     Cloud,
		"Addon.eks.services.k8s.aws":     Unknown,
		"Bucket.s3.notservices.k8s.aws":  Unknown,
		"Rollout.argoproj.io":            Complete,
		"ApplicationSet.argoproj.io":     Installer,
		"ArgoCD.argoproj.io":             Unknown,
		"Certificate.a.cert-manager.io":  Unknown,
		"Role.rbac.authorization.k8s.io": Podless,
	} {
		if got := roleOf(schema.ParseGroupKind(kind)); got != want {
			t.Errorf("%s has the role %d, want %d", kind, got, want)
		}
	}
}
