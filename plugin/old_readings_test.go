package plugin

import (
	"regexp"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// The limit is 12 pulls in 90 s, and a probe found none left five minutes ago. No command may say that nothing is left,
// or when more is expected.
func TestNoCommandReliesOnAProbeResultOlderThanItsWindow(t *testing.T) {
	t.Parallel()
	b := budget(0)
	a := &b.Status.Accounts[0]
	a.Limit = 12
	a.Remaining = 0
	a.ForeignTaken = 12
	a.Window.Duration = 90 * time.Second
	a.SentAt = new(metav1.NewMicroTime(now.Add(-5 * time.Minute)))
	b.Status.AtRisk = &v1alpha1.AtRiskStatus{Workloads: 3, Worst: []v1alpha1.WorkloadAtRisk{{
		Workload: "Deployment/shop/api", Node: "a", Waiting: 3, Pods: 3, Account: a.Account, Need: 1, Expected: a.Forecast,
	}}}
	pod := heldPod("api-1", "api")
	pod.Status.Conditions[0].Reason = "WaitingForReading"
	pod.Status.Conditions[0].Message = ""
	unsupported := regexp.MustCompile(`used up|no (pulls|quota) left|at risk|allows 0|anonymous: 0|rollout=0|12/1m30s +0|12 of 12 in this|(by|between) \d\d:\d\d|"expected"|"finish"`)
	for _, tc := range []struct {
		args []string
		code int
		says string
	}{
		{[]string{"status"}, ExitOK, "The last probe is older than the rate limit's window"},
		{[]string{"budget"}, ExitOK, "The last probe is older than the rate limit's window"},
		{[]string{"budget", "--spent"}, ExitOK, "counted 12, with a limit of 12/1m30s (probed 5m ago)"},
		{[]string{"budget", "-o", "json"}, ExitOK, `"readingTooOld": true`},
		{[]string{"cost", "deploy/api"}, ExitHold, "not known (it was 0 when probed 5m ago)"},
		{[]string{"cost", "deploy/api", "-o", "json"}, ExitHold, "WaitingForReading"},
		{[]string{"check", "rollout", "deploy/api"}, ExitHold, `"free": null`},
		{[]string{"wait", "--for-pulls", "1", "--timeout", "0s"}, ExitPaused, "remaining quota is not known"},
		{[]string{"explain", "pod/api-1"}, ExitOK, "not known (it was 0 when probed 5m ago)"},
	} {
		h := newHarness(t, interceptor.Funcs{}, pacedCluster(b.DeepCopy(), node("a", 0), pod.DeepCopy())...)
		h.expect(h.run(tc.args...), tc.code, tc.says)
		if text := unwrapped(h.out.String() + h.err.String()); unsupported.MatchString(text) {
			t.Errorf("%v says %q:\n%s", tc.args, unsupported.FindString(text), text)
		}
	}
}

// A pipeline must not stop because an idle account has not been probed for a while.
func TestAnOldProbeResultWithEnoughLeftStopsNothing(t *testing.T) {
	t.Parallel()
	b := budget(50)
	a := &b.Status.Accounts[0]
	a.Window.Duration = 90 * time.Second
	a.SentAt = new(metav1.NewMicroTime(now.Add(-5 * time.Minute)))
	a.Available = append(a.Available, v1alpha1.ClassUnits{Class: "ci", Units: 50})
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(b, node("a", 0))...)
	h.expect(h.run("cost", "deploy/api"), ExitOK, "ALLOW", "it was 50 when probed 5m ago")
	h.expect(h.run("wait", "--for-pulls", "5"), ExitOK, "allowed 50 pulls when Pace probed it 5m ago: go ahead")
}
