package plugin

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// budgetListing returns an exhausted account of Docker Hub whose list of holds changed 5 seconds ago.
func budgetListing(entries ...v1alpha1.HoldEntry) *v1alpha1.PullBudget {
	b := budget(0)
	b.Status.Holds = &v1alpha1.HoldsStatus{ChangedAt: metav1.NewTime(now.Add(-5 * time.Second)), Entries: entries}
	return b
}

func TestAHeldPodHasTheReasonThatItsPullBudgetLists(t *testing.T) {
	t.Parallel()
	entry := func(pods int32, message string, workloads ...string) v1alpha1.HoldEntry {
		e := v1alpha1.HoldEntry{Reason: "WaitingForBudget", Account: "docker.io/anonymous", Pods: pods, Message: message, Workloads: workloads}
		e.Expected = budget(0).Status.Accounts[0].Forecast
		if len(workloads) == 0 {
			e.Unnamed = pods
		}
		return e
	}
	canary := func(age time.Duration) []corev1.PodCondition {
		return []corev1.PodCondition{{Type: v1alpha1.ConditionHeld, Status: corev1.ConditionTrue, Reason: "Canary", LastTransitionTime: metav1.NewTime(now.Add(-age))}}
	}
	const api, exhausted, starts = "Deployment/shop/api", "Docker Hub's rate limit is exhausted", "between 14:50 and 15:00"
	for name, tc := range map[string]struct {
		entry      v1alpha1.HoldEntry
		conditions []corev1.PodCondition
		want       []string
		wantNot    string
	}{
		"with its figures":        {entry: entry(1, "up to 1 pull for 1 pod", api), want: []string{"WaitingForBudget", "up to 1 pull for 1 pod", starts}, wantNot: "admit"},
		"not those of other pods": {entry: entry(2, "up to 1 pull for 2 pods", api), want: []string{"WaitingForBudget", exhausted, starts}, wantNot: "2 pods"},
		"without room for a name": {entry: entry(5000, ""), want: []string{"WaitingForBudget", exhausted, starts}, wantNot: "admit"},
		"not that of a stranger":  {entry: entry(1, "", "Deployment/other/api"), want: []string{"waiting for Pace to admit"}, wantNot: "WaitingForBudget"},
		"over an older condition": {entry: entry(1, "", api), conditions: canary(time.Minute), want: []string{"WaitingForBudget"}, wantNot: "Canary"},
		"unless its own is newer": {entry: entry(1, "", api), conditions: canary(time.Second), want: []string{"Canary"}, wantNot: "WaitingForBudget"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pod := heldPod("api-1", "api")
			pod.Status.Conditions = tc.conditions
			h := newHarness(t, interceptor.Funcs{}, pacedCluster(budgetListing(tc.entry), pod)...)
			for _, args := range [][]string{{"status"}, {"status", "-A"}, {"explain", "pod/api-1"}, {"explain", "deploy/api"}} {
				h.expect(h.run(args...), ExitOK, tc.want...)
				h.expectNone(tc.wantNot)
			}
		})
	}
}
