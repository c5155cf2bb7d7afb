package quota

import (
	"testing"
	"time"
)

func throttledProbe(seconds float64) Observation {
	obs := says(seconds, 0)
	obs.Status = statusTooManyRequests
	return obs
}

func TestHeadOutlook(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		probes []Observation
		want   HeadOutlook
	}{
		"not read":               {nil, HeadOutlook{}},
		"never seen empty":       {[]Observation{says(1, 7)}, HeadOutlook{NeedsQuota: true, Soon: 7, Finally: 7}},
		"answered when empty":    {[]Observation{says(1, 0), says(20, 7)}, HeadOutlook{}},
		"throttled when empty":   {[]Observation{throttledProbe(1)}, HeadOutlook{NeedsQuota: true, Proven: true}},
		"refilled after that":    {[]Observation{throttledProbe(1), says(20, 7)}, HeadOutlook{NeedsQuota: true, Proven: true, Soon: 7, Finally: 7}},
		"the registry changed":   {[]Observation{throttledProbe(1), says(20, 0)}, HeadOutlook{}},
		"a late answer is older": {[]Observation{throttledProbe(20), says(1, 0)}, HeadOutlook{NeedsQuota: true, Proven: true}},
		"a 429 without headers":  {[]Observation{says(1, 7), {SentAt: clock(20), Status: 429}}, HeadOutlook{NeedsQuota: true}},
		"the headers are gone":   {[]Observation{throttledProbe(1), silent(20)}, HeadOutlook{}},
	} {
		l := New(epoch, Settings{}, false)
		for _, obs := range tc.probes {
			l.Read(clock(20), obs)
		}
		if got := l.HeadOutlook(clock(21)); got != tc.want {
			t.Errorf("%s: %+v, want %+v", name, got, tc.want)
		}
	}
}

// 5 remain. 30 units were reserved a minute before that probe result and 2 after it, so 5-2 remain soon and 5-32 finally.
func TestOldReservationsDoNotHoldAHead(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{}, false)
	l.Set(clock(0), "waits for a node", Claim{Units: 30})
	read(l, says(60, 5))
	l.Set(clock(61), "just released", Claim{Units: 2})
	if got := l.HeadOutlook(clock(62)); got.Soon != 3 || got.Finally != -27 {
		t.Errorf("%d remain soon and %d finally, want 3 and -27", got.Soon, got.Finally)
	}
}

func TestADeclaredLimitLearnsFromKubelets(t *testing.T) {
	t.Parallel()
	l := New(epoch, Settings{Fixed: &Fixed{Pulls: 10, Window: time.Hour}}, false)
	if got := l.HeadOutlook(clock(1)); got.NeedsQuota {
		t.Errorf("without evidence: %+v, want that HEADs need no quota", got)
	}
	l.HeadThrottled()
	if got := l.HeadOutlook(clock(1)); !got.NeedsQuota || got.Soon != 10 {
		t.Errorf("after a throttled HEAD: %+v, want that HEADs need one of the 10 units", got)
	}
}

func TestHeadWhenEmptySurvivesARestart(t *testing.T) {
	t.Parallel()
	before, after := New(epoch, Settings{}, false), New(clock(10), Settings{}, false)
	read(before, throttledProbe(1))
	after.Restore(clock(10), before.Export(clock(5)))
	if got, want := after.HeadOutlook(clock(11)), (HeadOutlook{NeedsQuota: true, Proven: true}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
}
