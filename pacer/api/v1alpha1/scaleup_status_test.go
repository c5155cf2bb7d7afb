package v1alpha1_test

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

func fullScaleUp() engine.ScaleUp {
	start := time.Date(2026, 3, 2, 14, 0, 0, 0, time.UTC)
	return engine.ScaleUp{
		Pool:         "3f9a",
		Name:         "general",
		Account:      "docker.io/anonymous",
		State:        engine.ScaleUpNodesComing,
		Since:        start.Add(time.Minute),
		Deadline:     start.Add(16 * time.Minute),
		AwaitedSince: start,
		TimesIgnored: 2,
		Workload:     "Deployment/shop/web",
		Waiting:      40,
		Marked:       30,
		Unguarded:    []engine.UnguardedPods{{Reason: engine.UnguardedReleasedEarlier, Pods: 3, Workload: "Deployment/shop/api"}},
	}
}

// storeScaleUps has the schema check a status with these records, and returns what the next leader reads from it.
func storeScaleUps(t *testing.T, records ...engine.ScaleUp) []engine.ScaleUp {
	t.Helper()
	text, err := yaml.Marshal(v1alpha1.PullBudget{
		TypeMeta:   metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion().String(), Kind: "PullBudget"},
		ObjectMeta: metav1.ObjectMeta{Name: "hub"},
		Spec:       v1alpha1.PullBudgetSpec{Registry: "docker.io"},
		Status:     v1alpha1.PullBudgetStatus{ScaleUps: v1alpha1.NewScaleUpStatuses(records)},
	})
	if err != nil {
		t.Fatal(err)
	}
	if errs := compile(t)["PullBudget"].check(t, string(text)); len(errs) > 0 {
		t.Fatalf("the API server rejects the status: %v", errs)
	}
	var read v1alpha1.PullBudget
	if err := yaml.UnmarshalStrict(text, &read); err != nil {
		t.Fatal(err)
	}
	return read.ScaleUpRecords()
}

func TestEveryFieldOfAScaleUpSurvivesTheStatus(t *testing.T) {
	t.Parallel()
	want := fullScaleUp()
	for field, value := range reflect.ValueOf(want).Fields() {
		if value.IsZero() && field.Tag.Get("json") != "-" {
			t.Errorf("the test does not set %s", field.Name)
		}
	}
	if diff := cmp.Diff([]engine.ScaleUp{want}, storeScaleUps(t, want)); diff != "" {
		t.Errorf("(-stored +read):\n%s", diff)
	}
}

func TestAStoredDeadlineIsNeverLater(t *testing.T) {
	t.Parallel()
	record := fullScaleUp()
	record.Deadline = record.Deadline.Add(999 * time.Millisecond)
	if got := storeScaleUps(t, record)[0].Deadline; got.After(record.Deadline) {
		t.Errorf("the deadline %s was read as %s", record.Deadline, got)
	}
}

// Pods start only after the status is written, so no workload may make the API server reject it.
func TestOddScaleUpsAreAccepted(t *testing.T) {
	t.Parallel()
	long := "x" + strings.Repeat("é", 1000) // both bounds fall into a character
	odd := fullScaleUp()
	odd.Name = long[1:]
	odd.Workload = long
	odd.Waiting = math.MaxInt
	odd.Unguarded = slices.Repeat([]engine.UnguardedPods{{Reason: engine.UnguardedNeverHeld, Pods: math.MaxInt, Workload: long}}, 50)
	withoutTimes := engine.ScaleUp{Pool: "b", Account: "docker.io/anonymous", State: engine.ScaleUpUnguarded}
	read := storeScaleUps(t, odd, withoutTimes)
	if !strings.HasPrefix(odd.Name, read[0].Name) || !strings.HasPrefix(odd.Workload, read[0].Workload) {
		t.Errorf("the names were changed, not only shortened: %q, %q", read[0].Name, read[0].Workload)
	}
	if diff := cmp.Diff(withoutTimes, read[1]); diff != "" {
		t.Errorf("(-stored +read):\n%s", diff)
	}
}

func TestAFullListKeepsThePoolsWhosePodsWait(t *testing.T) {
	t.Parallel()
	var records []engine.ScaleUp
	for i := range 500 {
		finished := fullScaleUp()
		finished.Pool = core.PoolID(fmt.Sprint("a", i))
		finished.State = engine.ScaleUpFinished
		records = append(records, finished)
	}
	waiting := fullScaleUp()
	waiting.Pool = "z"
	read := storeScaleUps(t, append(records, waiting)...)
	if !slices.ContainsFunc(read, func(s engine.ScaleUp) bool { return s.Pool == waiting.Pool }) {
		t.Errorf("%d finished scale-ups displaced the one that has a deadline to keep", len(read))
	}
}
