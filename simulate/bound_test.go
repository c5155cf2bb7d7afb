package simulate

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

func ptr(v float64) *float64 { return &v }

// limited returns a scenario with these limiters and egress groups.
func limited(t *testing.T, limiters, egress string) *scenario.Spec {
	t.Helper()
	s, err := scenario.Decode(fmt.Appendf(nil, `
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: limited}
spec:
  registries: [{name: hub, host: docker.io, limiters: [%s]}]
  egress: [%s]
  nodePools: [{name: general, nodes: 1, egress: nat}]
  images: [{name: app, registry: hub, layers: [{digest: app, size: 1Mi}]}]
  workloads: [{name: web, image: app, replicas: 1}, {name: report, image: app, replicas: 1, class: batch}]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {}}, {name: careful, pace: {budgets: {hub: {reserve: {percent: 5}}}}}]
`, limiters, egress))
	if err != nil {
		t.Fatal(err)
	}
	return &s.Spec
}

// since returns demand for units on each account from a time on. Others took some of the account.
func since(begin time.Duration, others int64, units ...int64) model.Due {
	due := model.Due{}
	for _, n := range units {
		due.Accounts = append(due.Accounts, model.Demand{Others: others, Waves: []model.Wave{{Since: kernel.Time(begin), Units: n}}})
	}
	return due
}

// waves returns demand for units at the start and 20 hours later.
func waves(first, second int64) model.Due {
	due := since(0, 0, first)
	due.Accounts[0].Waves = append(due.Accounts[0].Waves, model.Wave{Since: kernel.Time(20 * time.Hour), Units: second})
	return due
}

// TestBound compares with the formulas for N units.
func TestBound(t *testing.T) {
	t.Parallel()
	const (
		rolling = "{type: RollingLog, limit: 100, window: 6h}"
		nat     = "{name: nat}"
	)
	for name, tc := range map[string]struct {
		limiters, egress string
		due              []model.Due
		policy           int
		want             report.Bound
	}{
		// (ceil(250/100)-1) * 6 h
		"rolling log": {rolling, nat, []model.Due{since(0, 0, 250)}, 0, report.Bound{Seconds: ptr(43200), WithReserveSeconds: ptr(43200), LimitedBy: "registries[hub].limiters[0]"}},
		// (ceil(255/100)-1) * 6 h and, of 85 a window, (ceil(255/85)-1) * 6 h: the same; 256 is one more.
		"a reserve that costs nothing":  {rolling, nat, []model.Due{since(0, 0, 255)}, 2, report.Bound{Seconds: ptr(43200), WithReserveSeconds: ptr(43200), LimitedBy: "registries[hub].limiters[0]"}},
		"a reserve that costs a window": {rolling, nat, []model.Due{since(0, 0, 256)}, 2, report.Bound{Seconds: ptr(43200), WithReserveSeconds: ptr(64800), LimitedBy: "registries[hub].limiters[0]"}},
		"no reserve asked for":          {rolling, nat, []model.Due{since(0, 0, 256)}, 1, report.Bound{Seconds: ptr(43200), WithReserveSeconds: ptr(43200), LimitedBy: "registries[hub].limiters[0]"}},
		// Others took 61 meanwhile: (ceil(301/100)-1) * 6 h. With 60 it would be a window less.
		"others": {rolling, nat, []model.Due{since(0, 61, 240)}, 0, report.Bound{Seconds: ptr(64800), WithReserveSeconds: ptr(64800), LimitedBy: "registries[hub].limiters[0]"}},
		"fewer":  {rolling, nat, []model.Due{since(0, 60, 240)}, 0, report.Bound{Seconds: ptr(43200), WithReserveSeconds: ptr(43200), LimitedBy: "registries[hub].limiters[0]"}},
		// ten minutes and two windows
		"demand that begins late": {rolling, nat, []model.Due{since(10*time.Minute, 0, 250)}, 0, report.Bound{Seconds: ptr(43800), WithReserveSeconds: ptr(43800), LimitedBy: "registries[hub].limiters[0]"}},
		// The windows do not move: 100 at ten minutes, and 50 at the hour.
		"late between edges": {"{type: FixedWindow, limit: 100, window: 1h}", nat, []model.Due{since(10*time.Minute, 0, 150)}, 0,
			report.Bound{Seconds: ptr(3600), WithReserveSeconds: ptr(3600), LimitedBy: "registries[hub].limiters[0]"}},
		// The first 250 are done at 12 h. The 150 that come at 20 h take until 26 h, and 50 would start at once.
		"two waves":           {rolling, nat, []model.Due{waves(250, 150)}, 0, report.Bound{Seconds: ptr(93600), WithReserveSeconds: ptr(93600), LimitedBy: "registries[hub].limiters[0]"}},
		"a small second wave": {rolling, nat, []model.Due{waves(250, 50)}, 0, report.Bound{Seconds: ptr(72000), WithReserveSeconds: ptr(72000), LimitedBy: "registries[hub].limiters[0]"}},
		// The bucket allows 1000 in (1000-100)/10 = 90 s. The window allows 100 a minute.
		"the tighter of two": {"{type: TokenBucket, rate: 10/s, burst: 100}, {type: FixedWindow, limit: 100, window: 1m}", nat, []model.Due{since(0, 0, 1000), {Limiter: 1, Accounts: since(0, 0, 1000).Accounts}}, 0,
			report.Bound{Seconds: ptr(540), WithReserveSeconds: ptr(540), LimitedBy: "registries[hub].limiters[1]"}},
		"never":                   {"{type: RollingLog, limit: 0, window: 6h}", nat, []model.Due{since(0, 0, 1)}, 0, report.Bound{LimitedBy: "registries[hub].limiters[0]"}},
		"within the first window": {rolling, nat, []model.Due{since(0, 0, 100)}, 0, report.Bound{Seconds: ptr(0), WithReserveSeconds: ptr(0), LimitedBy: "none"}},
		"nothing due":             {rolling, nat, nil, 0, report.Bound{Seconds: ptr(0), WithReserveSeconds: ptr(0), LimitedBy: "none"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec := limited(t, tc.limiters, tc.egress)
			got := bound(spec, spec.Policies[tc.policy], tc.due)
			got.Limit = "" // TestLimitInWords has the words
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("(-want +got)\n%s", diff)
			}
		})
	}
}

func TestLimitInWords(t *testing.T) {
	t.Parallel()
	for limiter, want := range map[string]string{
		"{type: RollingLog, limit: 100, window: 1h}":                "Docker Hub, 100 an hour per egress IP",
		"{type: FixedWindow, per: Account, limit: 200, window: 6h}": "Docker Hub, 200 in 6 hours per user",
		"{type: TokenBucket, per: Registry, rate: 7/s, burst: 10}":  "Docker Hub, 7 a second, 10 at once for all clients together",
		"{type: Concurrency, limit: 4}":                             "Docker Hub, 4 at a time per egress IP",
	} {
		r := &limited(t, limiter, "{name: nat}").Registries[0]
		if got := limitInWords(r, r.Limiters[0]); got != want {
			t.Errorf("%s is %q, want %q", limiter, got, want)
		}
	}
}
