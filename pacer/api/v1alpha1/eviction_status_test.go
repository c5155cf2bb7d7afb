package v1alpha1

import (
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/core/engine"
)

func TestTheTimesOfEvictionsSurviveTheStatus(t *testing.T) {
	t.Parallel()
	last := time.Date(2026, 1, 1, 10, 16, 0, 0, time.UTC)
	record := engine.EvictionRecord{Workload: "Deployment/shop/web", Count: 6, First: last, Last: last, Pods: 3}
	record.Earlier[1] = 3
	record.Earlier[2] = 2
	budget := PullBudget{Status: PullBudgetStatus{Evictions: []WorkloadEvictions{NewWorkloadEvictions(record)}}}
	if got := budget.EvictionRecords(); len(got) != 1 || got[0] != record {
		t.Errorf("got %+v, want %+v", got, record)
	}
}

// Without the field earlier, all evictions count as long as the last one.
func TestAStatusWithoutEarlierEvictionsKeepsItsCount(t *testing.T) {
	t.Parallel()
	var budget PullBudget
	stored := `status: {evictions: [{workload: Deployment/shop/web, count: 6, last: "2026-01-01T10:16:00Z", pods: 3}]}`
	if err := yaml.UnmarshalStrict([]byte(stored), &budget); err != nil {
		t.Fatal(err)
	}
	got := budget.EvictionRecords()
	if len(got) != 1 || got[0].Count != 6 || got[0].Earlier != (engine.EvictionRecord{}).Earlier {
		t.Errorf("got %+v, want 6 evictions in the last period", got)
	}
}
