package pricing

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cluster"
)

func TestAdditionalPodsOfARollout(t *testing.T) {
	t.Parallel()
	percent := func(p string) *intstr.IntOrString { return new(intstr.FromString(p)) }
	number := func(n int32) *intstr.IntOrString { return new(intstr.FromInt32(n)) }
	rolling := func(away, surge *intstr.IntOrString) appsv1.DeploymentStrategy {
		return appsv1.DeploymentStrategy{Type: appsv1.RollingUpdateDeploymentStrategyType,
			RollingUpdate: &appsv1.RollingUpdateDeployment{MaxUnavailable: away, MaxSurge: surge}}
	}
	tests := map[string]struct {
		strategy    appsv1.DeploymentStrategy
		deleteFirst v1alpha1.DeleteFirst
		fresh       bool
		want        int32
	}{
		"defaults":                             {want: 1}, // 25 % of 3, rounded up
		"all at once":                          {strategy: rolling(number(0), percent("100%")), want: 3},
		"more than there are":                  {strategy: rolling(number(0), number(9)), want: 3},
		"deletes first":                        {strategy: rolling(number(1), number(0)), want: 0},
		"deletes first, and is kept from that": {strategy: rolling(number(1), number(0)), deleteFirst: v1alpha1.SurgeOnly, want: 1},
		"25 % away is none of 3":               {strategy: rolling(percent("25%"), number(0)), deleteFirst: v1alpha1.SurgeOnly, want: 0},
		"Recreate":                             {strategy: appsv1.DeploymentStrategy{Type: appsv1.RecreateDeploymentStrategyType}, want: 0},
		"not there yet":                        {fresh: true, want: 3},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "api", UID: "api"}}
			d.Spec.Replicas = new(int32(3))
			d.Spec.Strategy = tc.strategy
			if tc.fresh {
				d.UID = ""
			}
			if got := extraPods(t.Context(), fake.NewClientBuilder().Build(), cluster.Describe(d), string(tc.deleteFirst)); got != tc.want {
				t.Errorf("%d more pods, want %d", got, tc.want)
			}
		})
	}
}
