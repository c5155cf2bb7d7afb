package report

import (
	"strings"
	"testing"
)

// downFor returns a run in which the services a, b, c and so on are down for so many seconds, of which 30 are usual.
func downFor(paced bool, seconds ...float64) Policy {
	p := Policy{Name: "none", Alone: true, MakespanSeconds: new(3600.0)}
	if paced {
		p = Policy{Name: "pace", Paced: true, MakespanSeconds: new(3600.0), Downtime: Downtime{PullFirst: "WhenAtRisk"}}
	}
	for i, down := range seconds {
		name := string(rune('a' + i))
		p.Workloads = append(p.Workloads, Workload{Name: name, DownSeconds: down})
		p.Downtime.Workloads = append(p.Downtime.Workloads, WorkloadDowntime{Workload: name, Seconds: down, Usual: 30, DeletesFirst: true})
	}
	return p
}

func TestDowntimeInWords(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		without, with    []float64
		downtime, effect string
	}{
		{[]float64{6, 0}, []float64{6, 0}, "", "Pace changes nothing"},
		{[]float64{3600, 6}, []float64{4, 6}, "Without Pace, a is down for 1 hour. With Pace, a is down for 4 seconds.",
			"Pace avoids nearly all downtime by pulling first, but saves little or no time"},
		{[]float64{3600}, []float64{0}, "Without Pace, a is down for 1 hour. With Pace, a stays up.", "Pace avoids nearly all downtime"},
		{[]float64{3600, 120}, []float64{4, 6}, "Without Pace, a is down for 1 hour and b for 2 minutes. With Pace, each service is down for at most 6 seconds.", "Pace avoids"},
		{[]float64{3550, 3600}, []float64{4, 120}, "Without Pace, a and b are down for about 1 hour. With Pace, only b is down for 2 minutes.", "Pace shortens the downtime"},
		{[]float64{120}, []float64{120}, "With or without Pace, a is down for 2 minutes.", "Pace does not shorten the downtime"},
		{[]float64{3600}, []float64{3500}, "Without Pace, a is down for 1 hour. With Pace, that is about the same.", "Pace does not shorten the downtime"},
		{[]float64{6}, []float64{120}, "With Pace, a is down for 2 minutes. Without Pace, a is down for 6 seconds.", "Pace makes this worse: the downtime is longer"},
		{[]float64{60, 0, 120, 180, 240}, []float64{0, 0, 0, 0, 0},
			"Without Pace, 4 of 5 services (e, d, c and 1 more) lose all their pods, and are down for up to 4 minutes. With Pace, no service goes down.", "Pace avoids"},
	} {
		r := Result{Policies: []Policy{downFor(false, tc.without...), downFor(true, tc.with...)}}
		if got := strings.Join(r.downtime(), " "); got != tc.downtime {
			t.Errorf("got  %s\nwant %s", got, tc.downtime)
		}
		if got := r.compare(r.Main(), r.Baseline()).result(); !strings.HasPrefix(got, tc.effect) {
			t.Errorf("%s\ngot  %s\nwant %s", tc.downtime, got, tc.effect)
		}
	}
}

func TestOneServiceThatIsDownForLongerIsAPrice(t *testing.T) {
	t.Parallel()
	r := Result{Policies: []Policy{downFor(false, 3600, 6), downFor(true, 4, 120)}}
	if got, want := r.compare(r.Main(), r.Baseline()).price(), "Price: b is down for longer (2 minutes instead of 6 seconds)."; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
