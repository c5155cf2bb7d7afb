package report

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestAnswer: readers learn when the last pod is ready with Pace and without, how many pulls are refused, what is worse,
// what holds pods up, why Pace changes nothing where it does not, and what each option changes.
func TestAnswer(t *testing.T) {
	t.Parallel()
	hub, login := Bound{Limit: "Docker Hub, 100 an hour per egress IP"}, Bound{Limit: "Docker Hub, 200 an hour per user"}
	policy := func(name string, ready float64, refused int64, more func(*Policy)) Policy {
		p := Policy{Name: name, Alone: name == "none", Paced: name != "none", MakespanSeconds: &ready, Pulls: 212, ThrottledAttempts: refused, Throttled: 5 * refused, Bound: hub}
		p.Waits[ForLimit] = 10 * float64(refused) // the first back-off of a kubelet
		if more != nil {
			more(&p)
		}
		return p
	}
	stands := func(first, second Workload, p90 float64) func(*Policy) {
		return func(p *Policy) {
			p.Workloads, p.PodReadySeconds.P90 = []Workload{first, second}, &p90
			p.Restarts = first.Restarts + second.Restarts
			p.NodesPerWorkload = map[string]int{"web": int(1 / max(second.MeanFullestNode, 0.1))}
		}
	}
	none, pace := policy("none", 43440, 1300, nil), policy("pace", 240, 0, func(p *Policy) { p.Pulls = 99 })
	endless := policy("none", 0, 9, func(p *Policy) { p.MakespanSeconds, p.UnfinishedPods = nil, 1520 })
	const limits = "What limits you: Docker Hub, 100 an hour per egress IP."
	const avoided = "What limits you: Docker Hub, 100 an hour per egress IP, but only without Pace."
	for name, tc := range map[string]struct {
		result Result
		want   []string
	}{
		"options": {Result{Policies: []Policy{none, pace,
			policy("none", 180, 7, func(p *Policy) { p.Bound = login }).With("a login"), policy("pace", 90, 0, nil).With("a login"),
			policy("none", 60, 0, nil).With("a mirror"), policy("pace", 60, 0, nil).With("a mirror"),
			policy("none", 61, 0, nil).With("peers"), policy("none", 62, 0, nil).With("a fourth")}}, []string{
			"With Pace the last pod is ready after 4 minutes; without it, after 12 hours 4 minutes. 99 pulls instead of 212, 0 throttled instead of 1,300.",
			avoided + " With a login: Docker Hub, 200 an hour per user.",
			"With a login: 3 minutes, 7 throttled; with Pace too: 1 minute 30 seconds, 0 throttled. With a mirror: 1 minute, 0 throttled. With peers: 1 minute 1 second, 0 throttled.",
			"With a fourth: 1 minute 2 seconds, 0 throttled."}},
		"an option that ends it": {Result{HorizonSeconds: 86400, Policies: []Policy{endless, policy("none", 180, 0, nil).With("a login")}}, []string{
			"Without pacing 1,520 pods still wait after 24 hours. 212 pulls, 9 throttled.", limits, "With a login: 3 minutes, 0 throttled."}},
		"pods that never are": {Result{HorizonSeconds: 86400, Policies: []Policy{endless, pace}}, []string{
			"With Pace the last pod is ready after 4 minutes; without it 1,520 pods still wait after 24 hours. 99 pulls instead of 212, 0 throttled instead of 9.", avoided}},
		"pods that never are with an option": {Result{Policies: []Policy{pace, policy("pace", 0, 3, func(p *Policy) { p.MakespanSeconds, p.UnfinishedPods = nil, 1 }).With("half the limit")}}, []string{
			"With Pace the last pod is ready after 4 minutes. 99 pulls, 0 throttled.",
			"No registry's rate limit delays these pods. With half the limit: Docker Hub, 100 an hour per egress IP.", "With half the limit: 1 pod never ready, 3 throttled."}},
		"a time of day": {Result{Policies: []Policy{policy("none", 100000, 4, func(p *Policy) { p.BeganSeconds, p.Start = 7200, "07:30" })}}, []string{
			"Without pacing the last pod is ready after 25 hours 46 minutes (at 11:16 on day 2). 212 pulls, 4 throttled.", limits}},
		"something else": {Result{Policies: []Policy{policy("none", 97, 0, func(p *Policy) { p.Waits[ForKubelet], p.Waits[ForStart] = 900, 90 })}}, []string{
			"Without pacing the last pod is ready after 1 minute 37 seconds. 212 pulls, 0 throttled.", "What limits you: the kubelets' own pull rate limit (registryPullQPS)."}},
		"images alone": {Result{Policies: []Policy{policy("none", 0, 0, func(p *Policy) { p.Pulls = 0 }), policy("pace", 0, 0, func(p *Policy) { p.LastPullStartSeconds, p.BroughtSeconds = new(32000.0), new(32400.0) })}}, []string{
			"Worse with Pace: 212 pulls instead of 0.",
			"With Pace all images are pulled after 9 hours; without it they are not pre-pulled. 212 pulls instead of 0, 0 throttled.", limits}},
		"a price": {Result{Policies: []Policy{
			policy("none", 7200, 9, stands(Workload{Name: "db"}, Workload{Name: "web", MeanFullestNode: 0.2, Restarts: 20}, 600)),
			policy("pace", 3600, 0, stands(Workload{Name: "db"}, Workload{Name: "web", MeanFullestNode: 0.5, Restarts: 30}, 1200)),
			policy("none", 60, 0, stands(Workload{Name: "db"}, Workload{Name: "web", MeanFullestNode: 0.2, Restarts: 20}, 30)).With("a mirror"),
			policy("pace", 180, 0, stands(Workload{Name: "db"}, Workload{Name: "web", MeanFullestNode: 0.2, Restarts: 21}, 30)).With("a mirror")}}, []string{
			"Worse with Pace: the p90 wait of a pod is 20 minutes instead of 10 minutes; 30 restarts instead of 20; " +
				"web runs on fewer nodes (ends on 2 nodes instead of 5). Some figures are also worse with a mirror (below).",
			"With Pace the last pod is ready after 1 hour; without it, after 2 hours. 212 pulls, 0 throttled instead of 9.",
			avoided, "With a mirror: 1 minute, 0 throttled; with Pace too: 3 minutes, 0 throttled.",
			"Worse with Pace and a mirror: the last pod is ready after 3 minutes instead of 1 minute."}},
		"an operator": {Result{Policies: []Policy{
			policy("none", 7200, 9, stands(Workload{Name: "operator", ReadySeconds: new(3600.0)}, Workload{Name: "web", Urgency: 3, ReadySeconds: new(7200.0)}, 60)),
			policy("pace", 3600, 0, stands(Workload{Name: "operator", ReadySeconds: new(12.0)}, Workload{Name: "web", Urgency: 3, ReadySeconds: new(3600.0)}, 60))}}, []string{
			"With Pace the last pod is ready after 1 hour; without it, after 2 hours. 212 pulls, 0 throttled instead of 9.",
			avoided, "The most urgent workloads (operator) are ready after 12 seconds, without Pace after 1 hour."}},
		"waves on a slow link": {Result{Policies: []Policy{
			policy("none", 1200, 0, func(p *Policy) { p.Waits[ForImages], p.Bound = 36000, Bound{} }),
			policy("pace", 1230, 0, func(p *Policy) { p.LongestHoldSeconds, p.Bound = 1100, Bound{} })}}, []string{
			"With Pace the last pod is ready after 20 minutes 30 seconds; without it, after 20 minutes. 212 pulls, 0 throttled.",
			"What limits you: how fast images reach nodes (network, disks, and parallel pulls per node)."}},
		"few pods end the run": {Result{Policies: []Policy{policy("none", 3600, 4, func(p *Policy) {
			p.Waits[ForLimit], p.Waits[ForStart], p.LongestWait = 36000, 60000, &Wait{WaitedSeconds: 3600, Refused: 4, Ready: true}
		})}}, []string{"Without pacing the last pod is ready after 1 hour. 212 pulls, 4 throttled.", limits}},
		"later in the day": {Result{Policies: []Policy{policy("none", 10800, 4, func(p *Policy) { p.BeganSeconds = 7200 })}}, []string{
			"Without pacing the last pod is ready after 1 hour (at 3h00m). 212 pulls, 4 throttled.", limits}},
		"far from a limit": {Result{Policies: []Policy{policy("none", 60, 0, nil), policy("pace", 60, 0, nil)}}, []string{
			"With Pace the last pod is ready after 1 minute; without it, after 1 minute. 212 pulls, 0 throttled.", "No registry's rate limit delays these pods. Pace changes nothing."}},
		"no gain": {Result{Policies: []Policy{none, policy("pace", 43400, 0, func(p *Policy) { p.LongestHoldSeconds = 43200 })}}, []string{
			"With Pace the last pod is ready after 12 hours 3 minutes; without it, after 12 hours 4 minutes. 212 pulls, 0 throttled instead of 1,300.",
			limits + " Pace cannot make these pulls happen any sooner."}},
		"failures instead of 429s": {Result{Policies: []Policy{
			policy("none", 600, 0, func(p *Policy) { p.FailedAttempts, p.Waits[ForRegistry] = 1500, 15000 }), policy("pace", 240, 0, nil),
			policy("none", 60, 0, func(p *Policy) { p.FailedAttempts = 7 }).With("a mirror"), policy("pace", 60, 0, nil).With("a mirror")}}, []string{
			"With Pace the last pod is ready after 4 minutes; without it, after 10 minutes. 212 pulls, 0 throttled, 0 failed instead of 1,500.",
			avoided, "With a mirror: 1 minute, 0 throttled, 7 failed; with Pace too: 1 minute, 0 throttled."}},
		"not paced": {Result{Policies: []Policy{none, policy("pace", 43440, 1300, func(p *Policy) { p.Idle = "the mode of its policy is Shadow" })}}, []string{
			"With Pace the last pod is ready after 12 hours 4 minutes; without it, after 12 hours 4 minutes. 212 pulls, 1,300 throttled.",
			limits + " Pace changes nothing: the mode of its policy is Shadow."}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(tc.want, tc.result.Answer()); diff != "" {
				t.Errorf("(-want +got)\n%s", diff)
			}
		})
	}
}

// TestWaited: the answer names what took the longer part of the wait.
func TestWaited(t *testing.T) {
	t.Parallel()
	for want, w := range map[string]*Wait{
		"": nil,
		"A pod of web waited longest: 1 hour. Pace held it for 59 minutes of that time.":                                         {Workload: "web", WaitedSeconds: 3600, HeldSeconds: 3540, Refused: 1, Ready: true},
		"A pod of web waited longest: 2 hours, and still waits. Its node tried to pull the image and failed 28 times.":           {Workload: "web", WaitedSeconds: 7200, Refused: 28},
		"A pod of web waited longest: 30 seconds. Pace did not hold it; it spent that time on scheduling, pulling and starting.": {Workload: "web", WaitedSeconds: 30, Ready: true},
	} {
		if got := (Policy{LongestWait: w}).Waited(); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
