package plugin

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/plugin/view"
)

// The last pod starts in 50 minutes, and a suggested timeout has 5 minutes more.
func TestCostReadsTheTimeoutsOfFluxAndFlagger(t *testing.T) {
	t.Parallel()
	const (
		flux    = "Flux HelmRelease"
		flagger = "Flagger deadline"
		release = "{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: apps, namespace: flux-system}, spec: "
		canary  = "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: api, namespace: shop}, spec: "
	)
	for name, tc := range map[string]struct {
		object string
		want   view.Clock // Why is how it ends
	}{
		"the defaults of Flux": {release + "{}}", view.Clock{Name: flux, Limit: "5m0s", Breaks: "yes",
			Why: "Set spec.timeout to 55m. After a timeout, the release stays failed or is rolled back, unless spec.upgrade.strategy.name is RetryOnFailure"}},
		"a long timeout": {release + "{timeout: 2h}}", view.Clock{Name: flux, Limit: "2h0m0s", Breaks: "no", Why: "for an upgrade"}},
		"a short one for upgrades, and retries": {release + "{timeout: 2h, upgrade: {timeout: 1m, strategy: {name: RetryOnFailure}}}}",
			view.Clock{Name: flux, Limit: "1m0s", Breaks: "yes", Why: "Set spec.upgrade.timeout to 55m"}},
		"no wait":            {release + "{upgrade: {disableWait: true}}}", view.Clock{Name: flux, Limit: "none", Breaks: "no"}},
		"no such object":     {canary + "{}}", view.Clock{Name: flux, Limit: "5m0s", Breaks: "unknown", Why: "RetryOnFailure"}},
		"a Canary":           {canary + "{targetRef: {kind: Deployment, name: api}}}", view.Clock{Name: flagger, Limit: "10m0s", Breaks: "yes", Why: "in the Canary"}},
		"a patient Canary":   {canary + "{progressDeadlineSeconds: 7200, targetRef: {kind: Deployment, name: api}}}", view.Clock{Name: flagger, Limit: "2h0m0s", Breaks: "no"}},
		"a Canary of others": {canary + "{targetRef: {kind: Deployment, name: web}}}", view.Clock{Name: flagger}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var object unstructured.Unstructured
			if err := yaml.Unmarshal([]byte(tc.object), &object); err != nil {
				t.Fatal(err)
			}
			objects := withAPI(func(d *appsv1.Deployment) {
				d.Labels = map[string]string{"helm.toolkit.fluxcd.io/name": "apps", "helm.toolkit.fluxcd.io/namespace": "flux-system"}
			})
			h := newHarness(t, interceptor.Funcs{}, append(objects, budget(0), node("a", 0), &object)...)
			h.expect(h.run("cost", "deploy/api", "-o", "json"), ExitHold)
			var cost view.Cost
			if err := json.Unmarshal(h.out.Bytes(), &cost); err != nil {
				t.Fatal(err)
			}
			var got view.Clock
			if i := slices.IndexFunc(cost.Breaks, func(c view.Clock) bool { return c.Name == tc.want.Name }); i >= 0 {
				got = cost.Breaks[i]
			}
			if got.Limit != tc.want.Limit || got.Breaks != tc.want.Breaks || !strings.HasSuffix(got.Why, tc.want.Why) {
				t.Errorf("got  %+v\nwant %+v", got, tc.want)
			}
		})
	}
}
