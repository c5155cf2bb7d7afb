package plugin

import (
	"context"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// asTenant returns a harness whose user has a role only in the namespace shop, and so knows Pace only from its summary.
func asTenant(t *testing.T, summary v1alpha1.Summary, renewedAt time.Time, objects ...client.Object) *harness {
	lease := heartbeat(renewedAt)
	lease.Name = v1alpha1.SummaryLease
	lease.Annotations = map[string]string{v1alpha1.AnnotationSummary: summary.String()}
	hooks := onlyInShop()
	hooks.Get = func(ctx context.Context, c client.WithWatch, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
		if key.Namespace != "shop" && key.Name != "shop" && key.Name != v1alpha1.SummaryLease && key.Name != v1alpha1.FailsafeHeartbeat {
			return apierrors.NewForbidden(schema.GroupResource{Resource: "things"}, key.Name, errText("kim may not"))
		}
		return c.Get(ctx, key, object, options...)
	}
	return newHarness(t, hooks, pacedCluster(append(objects, lease)...)...)
}

func TestATenantGetsTheFiguresWithoutOtherNames(t *testing.T) {
	t.Parallel()
	shared, private := budget(4), budget(9)
	shared.Status.Accounts[0].UsedBy = []v1alpha1.UseStatus{{Workload: "Deployment/bank/ledger", Units: 17}}
	private.Name = "hub-bank"
	private.Spec.Identity = v1alpha1.Credentials
	private.Spec.Match = &v1alpha1.BudgetMatch{PullSecretNames: []string{"bank"}}
	private.Status.Accounts[0].Account = "docker.io/bank"
	for _, b := range []*v1alpha1.PullBudget{shared, private} {
		a := &b.Status.Accounts[0]
		a.Available = append(a.Available, v1alpha1.ClassUnits{Class: "ci", Units: a.Remaining - 5})
	}
	summary := v1alpha1.Summarize([]v1alpha1.PullBudget{*shared, *private}, nil)
	for line, tc := range map[string]struct {
		code int
		says string
	}{
		"wait --for-pulls=4":              {ExitOK, "Docker Hub allows 4 pulls now"},
		"wait --for-pulls=5 --timeout=0s": {ExitPaused, "Docker Hub allows 4 pulls, and 5 are needed"},
		"wait hub-bank --for-pulls=5":     {ExitOK, "Docker Hub allows 9 pulls now"},
		"budget":                          {ExitOK, "You may not list PullBudgets"},
		"budget -o json":                  {ExitOK, `"remaining": 14`},
		"budget hub --spent":              {ExitOK, "17"},
		"explain pod/api-1":               {ExitOK, "docker.io/anonymous"},
		"status":                          {ExitOK, "1 pod"},
	} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			h := asTenant(t, summary, now, heldPod("api-1", "api"))
			h.expect(h.run(strings.Fields(line)...), tc.code, tc.says)
			if said := h.out.String() + h.err.String(); strings.Contains(said, "bank") {
				t.Errorf("another tenant is named:\n%s", said)
			}
		})
	}
}

func TestATenantDoesNotWaitForAControllerThatIsDown(t *testing.T) {
	t.Parallel()
	h := asTenant(t, v1alpha1.Summarize([]v1alpha1.PullBudget{*budget(0)}, nil), now.Add(-time.Minute))
	h.expect(h.run("wait", "--for-pulls=5"), ExitOK, "Pace is not running")
}

func TestATenantLearnsWhetherItsPolicyKeepsOldPods(t *testing.T) {
	t.Parallel()
	for app, wantWarning := range map[string]bool{"db": false, "ledger": true} {
		policy := v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: "databases"}, Spec: v1alpha1.PacePolicySpec{
			Mode: v1alpha1.Enforce, PullFirst: &v1alpha1.PullFirst{Rollouts: v1alpha1.PullFirstAlways},
			PodSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": app}},
		}}
		db := deployment("db")
		db.Spec.Strategy.Type = appsv1.RecreateDeploymentStrategyType
		h := asTenant(t, v1alpha1.Summarize(nil, []v1alpha1.PacePolicy{policy}), now, db)
		h.expect(h.run("rollout", "deploy/db", "--restart", "--dry-run"), ExitOK)
		if warned := strings.Contains(h.err.String(), "pullFirst is not in effect"); warned != wantWarning {
			t.Errorf("with a policy for %s, want a warning: %t\n%s", app, wantWarning, &h.err)
		}
	}
}
