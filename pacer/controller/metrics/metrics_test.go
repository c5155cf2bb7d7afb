package metrics

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/test/shop"
)

// However large the cluster is, only so many series name a workload, and no unit is missing from the sum.
func TestSeriesThatNameWorkloadsAreBounded(t *testing.T) {
	t.Parallel()
	registry := prometheus.NewPedanticRegistry()
	m := New(registry)
	var state engine.State
	total := 0.0
	for account := range 20 {
		s := engine.AccountState{Account: core.AccountID(fmt.Sprint("registry", account, ".test/anonymous"))}
		for i := range 33 {
			name := fmt.Sprintf("Deployment/ns%d/web\n\"%d", i, i) // names may contain anything
			if i == 32 {
				name = ""
			}
			s.Use = append(s.Use, quota.Use{Workload: name, Units: core.Units(i + 1), Last: shop.Start})
			total += float64(i + 1)
		}
		state.Accounts = append(state.Accounts, s)
	}
	m.Show(Cycle{State: state, Tracker: tracking.NewTracker()})
	naming, others, sum := 0, 0, 0.0
	for series, value := range shop.Scrape(registry) {
		if !strings.HasPrefix(series, "pullpace_account_window_used_units") {
			continue
		}
		sum += value
		if strings.Contains(series, "workload="+unnamed) {
			others++
			continue
		}
		naming++
	}
	if naming != maxNamed || others != 20 || sum != total {
		t.Errorf("%d series name a workload and %d do not, %v units in all; want %d, 20 and %v", naming, others, sum, maxNamed, total)
	}
}

// Only the workloads with most held pods are named. The first hold of the others still shows.
func TestSeriesOfHeldWorkloadsAreBounded(t *testing.T) {
	t.Parallel()
	nobody := labels{unnamed, unnamed, unnamed, unnamed}
	all := []share{{labels: nobody, n: 5}}
	for i := range maxNamed + 50 {
		all = append(all, share{labels: labels{"shop", "Deployment", fmt.Sprint("web", i), "rollout"}, n: float64(i + 1), expiry: shop.Start.Add(time.Duration(i+1) * time.Minute)})
	}
	got := nameLargest(all, func(labels) labels { return nobody })
	sum := 0.0
	for _, w := range got {
		sum += w.n
	}
	last, n := got[len(got)-1], float64(maxNamed+50)
	if want := n*(n+1)/2 + 5; len(got) != maxNamed+1 || sum != want {
		t.Errorf("%d series with %v pods, want %d with %v", len(got), sum, maxNamed+1, want)
	}
	if last.labels != nobody || !last.expiry.Equal(shop.Start.Add(time.Minute)) {
		t.Errorf("the last is %+v, want the sum of the others with their first expiry", last)
	}
}
