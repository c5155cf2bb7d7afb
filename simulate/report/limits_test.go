package report

import "testing"

func TestTheLimitIsWhatHelpedMostWhenRelaxed(t *testing.T) {
	t.Parallel()
	trial := func(limit string, ready float64, changes ...func(*Policy)) Trial {
		return Trial{Limit: limit, Change: "relaxed", Outcome: ran("pace", ready, 0, changes...)}
	}
	slow := []Policy{ran("none", 1000, 0), ran("pace", 1000, 0)}
	for name, tc := range map[string]struct {
		result Result
		want   string
	}{
		"the largest gain": {Result{Policies: slow, Trials: []Trial{trial("steps", 500), trial("disks", 120)}},
			"What limits you: disks. Relaxed, the last pod is ready after 2 minutes."},
		// The best trial saves 900 s, and a twentieth of that is 45 s.
		"the first of two that are about equal": {Result{Policies: slow, Trials: []Trial{trial("quota", 120), trial("nodes", 100)}},
			"What limits you: quota. Relaxed, the last pod is ready after 2 minutes."},
		"a gain of less than a fifth": {Result{Policies: slow, Tried: true, Trials: []Trial{trial("disks", 801)}},
			"What limits you: no single thing. No change that was tried cuts the longest wait by a fifth."},
		"the policy itself": {Result{Policies: []Policy{ran("none", 60, 0), ran("pace", 1000, 0)}, Trials: []Trial{trial("quota", 60)}},
			"What limits you: Pace itself. Without it, the last pod is ready after 1 minute."},
		"what Pace gets around": {Result{Policies: []Policy{ran("none", 1000, 0), ran("pace", 20, 0)}, Trials: []Trial{trial("quota", 60)}},
			"What limits you without Pace: quota. Relaxed, the last pod is ready after 1 minute."},
		"finishing counts most": {
			Result{HorizonSeconds: 3600, Policies: []Policy{ran("none", 0, 0, unfinished(50))}, Trials: []Trial{trial("quota", 0, unfinished(1)), trial("nodes", 3540)}},
			"What limits you: nodes. Relaxed, the last pod is ready after 59 minutes."},
		"no wait": {Result{Policies: []Policy{ran("none", 9, 0)}}, "What limits you: nothing, because no pod waits as long as 30 seconds."},
		"no cause is named without a trial": {
			Result{TooLargeForTrials: true, Policies: []Policy{ran("none", 97, 0, func(p *Policy) { p.Waits = Waits{ForControlPlane: 900, ForStart: 90} })}},
			"What limits you: not tested, because the scenario is large. Pods wait mostly for the control plane."},
	} {
		if got := tc.result.limit(); got != tc.want {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, tc.want)
		}
	}
}
