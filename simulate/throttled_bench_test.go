package simulate_test

import (
	"os"
	"testing"

	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/policy"
	"github.com/pullpace/pace/simulate/scenario"
)

// planning reads a scenario of testdata/planning.
func planning(t testing.TB, name string, edits ...scenario.Edit) *scenario.Scenario {
	t.Helper()
	text, err := os.ReadFile("testdata/planning/" + name + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	s, err := scenario.With(text, edits...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// BenchmarkThrottledDays runs days on which Pace cannot prevent hundreds of thousands of 429s.
func BenchmarkThrottledDays(b *testing.B) {
	for _, name := range []string{"sale", "pods-beyond-the-gate"} {
		spec := &planning(b, name).Spec
		for _, p := range spec.Policies {
			b.Run(name+"/"+p.Name, func(b *testing.B) {
				for b.Loop() {
					pacer, err := policy.New(spec, p)
					if err != nil {
						b.Fatal(err)
					}
					b.ReportMetric(float64(model.Run(spec, 0, pacer).Events), "events/op")
				}
			})
		}
	}
}
