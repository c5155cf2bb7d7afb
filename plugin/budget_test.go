package plugin

import (
	"encoding/json"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/view"
)

func TestBudget(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(budget(50))...)
	h.expect(h.run("budget"), ExitOK, "203.0.113.42", "100/1h", "55", "50", "ok")
	h.expect(h.run("budget", "hub", "--spent"), ExitOK, "registry counts 45, with a limit of 100/1h (probed 9s ago)")
	h.expect(h.run("budget", "none"), ExitError, `no PullBudget "none"`)
	h.expect(h.run("budget", "-o", "name"), ExitOK, "pullbudget.pullpace.dev/hub")
	h.expect(h.run("budget", "-o", "xml"), ExitUsage, "unknown output format")
	if code := h.run("budget", "-o", "json"); code != ExitOK {
		t.Fatal(h.err.String())
	}
	var model view.Budgets
	if err := json.Unmarshal(h.out.Bytes(), &model); err != nil || len(model.Items) != 1 || *model.Items[0].Limit != 100 {
		t.Errorf("%v: %s", err, h.out.String())
	}
}

func TestBudgetWithoutController(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, budget(50))
	h.expect(h.run("budget"), ExitOK, "no controller", "The figures are from the last probe")
}

// It tells who spent pulls in this window and today, by namespace and by workload.
func TestBudgetTellsWhoSpentTheWindow(t *testing.T) {
	t.Parallel()
	b := budget(50)
	a := &b.Status.Accounts[0]
	a.UsedBy = []v1alpha1.UseStatus{{Workload: "Job/ci/nightly", Units: 20}, {Workload: "Deployment/shop/api", Units: 11}, {Workload: "Pod/ci/build-7", Units: 2}}
	a.ForeignTaken = 9
	a.Day = &v1alpha1.DayStatus{End: metav1.NewTime(now), Others: []int64{9, 0, 2}, UsedBy: []v1alpha1.DayUse{
		{Workload: "Job/ci/nightly", Hours: []int64{20, 0, 20}}, {Workload: "Deployment/shop/api", Hours: []int64{11, 6}, Again: []int64{0, 5}}, {Hours: []int64{3}},
	}}
	a.Flow = &v1alpha1.FlowStatus{AskedPerHour: "61.00", GivenPerHour: "100.00", Over: metav1.Duration{Duration: 6 * time.Hour}}
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(b)...)
	h.expect(h.run("budget", "hub", "--spent"), ExitOK, "42 of 100 in this window: 22 by ci, 11 by shop, 9 by clients outside this cluster",
		"71 in the last 24h: 40 by ci, 17 by shop, 3 by unlisted workloads, 11 by clients outside this cluster",
		"pods needed 61 pulls/h and the rate limit allowed 100/h over the last 6h, so pacing can help", "Job/nightly     ci             20   40", "Deployment/api  shop           11   17",
		// A mirror would save all but the first pull of each image. It cannot save pulls of images that a node had.
		"up to 50 pulls in 24h: a mirror", "11 pulls in 24h: a pull secret", "5 pulls in 24h: imagePullPolicy IfNotPresent and a fixed tag in Deployment/api -n shop")
	if code := h.run("budget", "hub", "--spent", "-o", "json"); code != ExitOK {
		t.Fatal(h.err.String())
	}
	var model view.Budgets
	if err := json.Unmarshal(h.out.Bytes(), &model); err != nil || len(model.Items) != 1 || model.Items[0].Window == nil || model.Items[0].Window.Used != 42 {
		t.Errorf("%v: %s", err, h.out.String())
	}
}

// No probe reports what remains of a declared limit.
func TestADeclaredLimitHasWhatPaceCountsAsRemaining(t *testing.T) {
	t.Parallel()
	b := budget(14)
	b.Spec.Limit = &v1alpha1.Limit{Source: v1alpha1.Fixed}
	b.Status.Accounts[0].Remaining = 0
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(b)...)
	h.expect(h.run("budget", "-o", "json"), ExitOK, `"remaining": 14`)
	h.expect(h.run("budget", "hub", "--spent"), ExitOK)
	h.expectNone("the registry counts")
}
