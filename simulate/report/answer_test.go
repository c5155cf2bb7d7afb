package report

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// ran returns a policy whose pods are all wanted at the start, and all ready after so many seconds.
func ran(name string, ready float64, throttled int64, changes ...func(*Policy)) Policy {
	p := Policy{Name: name, Alone: name == "none", Paced: name != "none", MakespanSeconds: &ready, Pulls: 212, ThrottledAttempts: throttled}
	p.PodReadySeconds.Max = &ready
	p.PodReadySeconds.Mean = new(ready / 2)
	for _, change := range changes {
		change(&p)
	}
	return p
}

func unfinished(pods int64) func(*Policy) {
	return func(p *Policy) {
		p.MakespanSeconds = nil
		p.PodReadySeconds = Quantiles{}
		p.UnfinishedPods = pods
	}
}

func resultOf(policies ...Policy) Result { return Result{HorizonSeconds: 86400, Policies: policies} }

func TestTheAnswerGivesTheResultAndThenItsPrice(t *testing.T) {
	t.Parallel()
	web := func(w Workload, nodes int) func(*Policy) {
		return func(p *Policy) {
			w.Name = "web"
			p.Workloads = []Workload{w}
			p.Restarts = w.Restarts
			p.NodesPerWorkload = map[string]int{"web": nodes}
		}
	}
	at := func(makespan float64) func(*Policy) { return func(p *Policy) { p.MakespanSeconds = &makespan } }
	median := func(wait float64) func(*Policy) { return func(p *Policy) { p.PodReadySeconds.P50 = &wait } }
	const helps = "Pace helps: the last pod is ready after 20 seconds instead of 1 hour, and 0 pulls are throttled instead of 1,300."
	for name, tc := range map[string]struct {
		without, with Policy
		want          []string
	}{
		"a gain for free": {ran("none", 3600, 1300), ran("pace", 20, 0), []string{helps, "Price: none."}},
		"a gain with a price": {
			ran("none", 3600, 1300, web(Workload{LowestAvailability: 1}, 5)),
			ran("pace", 20, 0, web(Workload{LowestAvailability: 0.5, Restarts: 30, CrowdedSeconds: 7200}, 5)),
			[]string{helps, "Price: web loses availability (down to 50% instead of 100%); 30 pod restarts instead of 0; web runs mostly on one node for 2 hours."}},
		"a lasting loss of spread comes before one that passes": {
			ran("none", 3600, 1300, web(Workload{}, 5)), ran("pace", 20, 0, web(Workload{CrowdedSeconds: 7200}, 2)),
			[]string{helps, "Price: web ends on fewer nodes (2 instead of 5)."}},
		"three seconds and two nodes of twenty are no price": {
			ran("none", 3600, 1300, web(Workload{ReadySeconds: new(15.0)}, 20)), ran("pace", 20, 0, web(Workload{ReadySeconds: new(18.0)}, 18)),
			[]string{helps, "Price: nothing significant."}},
		"nodes run longer": {ran("none", 3600, 1300), ran("pace", 20, 0, func(p *Policy) { p.NodeHours = 5 }), []string{helps, "Price: 5.0 more node-hours."}},
		"a loss is the result, even with fewer 429s": {ran("none", 3600, 1300), ran("pace", 7200, 0, web(Workload{Restarts: 1}, 1)), []string{
			"Pace makes this worse: the last pod is ready after 2 hours instead of 1 hour, and 0 pulls are throttled instead of 1,300.",
			"Further price: 1 pod restart instead of 0."}},
		"more 429s in the same time": {ran("none", 3600, 100), ran("pace", 3600, 200), []string{
			"Pace makes this worse: 200 pulls are throttled instead of 100, and the last pod is ready after 1 hour either way."}},
		"fewer 429s in the same time": {ran("none", 3720, 800), ran("pace", 3600, 0), []string{
			"Pace helps, but saves little or no time: 0 pulls are throttled instead of 800, and the last pod is ready after 1 hour instead of 1 hour 2 minutes.",
			"Price: none."}},
		"a price for nothing": {ran("none", 60, 0), ran("pace", 60, 0, web(Workload{Restarts: 16}, 1)), []string{
			"Pace does not help: the last pod is ready after 1 minute either way, and 0 pulls are throttled.", "Price: 16 pod restarts instead of 0."}},
		"most pods gain and the last one loses": {ran("none", 3600, 9), ran("pace", 7200, 9, func(p *Policy) { p.PodReadySeconds.Mean = new(60.0) }), []string{
			"Pace helps some pods and delays others: the mean wait of a pod is 1 minute instead of 30 minutes, but the last pod is ready after 2 hours instead of 1 hour."}},
		"no difference": {ran("none", 60, 0), ran("pace", 60, 0), []string{"Pace changes nothing: the last pod is ready after 1 minute, and 0 pulls are throttled."}},
		"the timeline decides when the last pod is ready": {ran("none", 1800, 0, at(36000)), ran("pace", 30, 0, at(35000)), []string{
			"Pace helps: the longest wait of a pod is 30 seconds instead of 30 minutes, and 0 pulls are throttled.", "Price: none."}},
		"pods are ready only with Pace": {ran("none", 0, 9, unfinished(1520)), ran("pace", 240, 9), []string{
			"Pace helps: the last pod is ready after 4 minutes (otherwise 1,520 pods still wait after 24 hours), and 9 pulls are throttled.", "Price: none."}},
		"pods are ready only without Pace": {ran("none", 240, 0), ran("pace", 0, 0, unfinished(1)), []string{
			"Pace makes this worse: 1 pod still waits after 24 hours (otherwise the last pod is ready after 4 minutes), and 0 pulls are throttled."}},
		"the same pods are stuck, and the others wait longer": {ran("none", 0, 0, unfinished(15), median(6)), ran("pace", 0, 0, unfinished(15), median(10500)), []string{
			"Pace makes this worse: the median wait of a pod is 2 hours 55 minutes instead of 6 seconds, and 0 pulls are throttled."}},
		"failures instead of 429s": {ran("none", 600, 0, func(p *Policy) { p.FailedAttempts = 1500 }), ran("pace", 240, 0), []string{
			"Pace helps: the last pod is ready after 4 minutes instead of 10 minutes, and 0 pulls fail instead of 1,500.", "Price: none."}},
		"images alone": {
			ran("none", 0, 0, func(p *Policy) { p.Pulls = 0 }),
			ran("pace", 0, 0, func(p *Policy) {
				p.LastPullStartSeconds = new(32000.0)
				p.BroughtSeconds = new(32400.0)
			}),
			[]string{"Pace pre-pulls the images: all images are pulled after 9 hours, and 0 pulls are throttled.", "Price: 212 pulls instead of 0."}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			answer := resultOf(tc.without, tc.with).Answer()
			limits := slices.IndexFunc(answer, func(line string) bool { return strings.HasPrefix(line, "What limits you") })
			if diff := cmp.Diff(tc.want, answer[:limits]); diff != "" {
				t.Errorf("(-want +got)\n%s", diff)
			}
		})
	}
}

func TestTheAnswerHasItsPartsInOrder(t *testing.T) {
	t.Parallel()
	kubelets := func(pods int64) func(*Policy) { return func(p *Policy) { p.KubeletRefusedPods = pods } }
	operator := func(ready, others float64) func(*Policy) {
		return func(p *Policy) {
			p.Workloads = []Workload{{Name: "operator", ReadySeconds: &ready}, {Name: "web", Urgency: 3, ReadySeconds: &others}}
		}
	}
	r := resultOf(
		ran("none", 7200, 1300, kubelets(40), operator(3600, 7200)),
		ran("pace", 3600, 0, kubelets(7), operator(12, 3600)),
		ran("capped", 0, 0, unfinished(3)),
		ran("none", 180, 70).With("a login"), ran("pace", 90, 0).With("a login"),
		ran("none", 60, 0).With("a mirror"), ran("pace", 60, 0).With("a mirror"),
	)
	r.Setting = "a release"
	r.Trials = []Trial{{Limit: "the rate limit", Change: "without it", Advice: "a higher limit", Outcome: ran("pace", 30, 0)}}
	want := []string{
		"Simulated: a release.",
		"Pace helps: the last pod is ready after 1 hour instead of 2 hours, and 0 pulls are throttled instead of 1,300.",
		"Price: none.",
		"What limits you: the rate limit. Without it, the last pod is ready after 30 seconds.",
		"Kubelets reject a pull for 7 pods (registryPullQPS), and for 40 without Pace. Many CI systems fail the task of such a pod.",
		"The most urgent workload, operator, is ready after 12 seconds instead of 1 hour.",
		"With policy capped: 3 pods never ready, 0 throttled.",
		"With a login: 3 minutes, 70 throttled; with Pace too: 1 minute 30 seconds, 0 throttled.",
		"With a mirror: 1 minute, 0 throttled.",
		`Do first: use the option "a mirror". Then the longest wait of a pod is 1 minute instead of 2 hours. You do not need Pace on top of that.`,
		"Try next: a higher limit.",
	}
	if diff := cmp.Diff(want, r.Answer()); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}

func TestOnePolicyIsComparedWithNothing(t *testing.T) {
	t.Parallel()
	p := ran("none", 100000, 4, func(p *Policy) {
		p.BeganSeconds = 7200
		p.Start = "07:30"
	})
	const want = "Without pacing, the last pod is ready after 25 hours 46 minutes (at 11:16 on day 2), and 4 pulls are throttled."
	if got := resultOf(p).Answer()[0]; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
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

func TestAGainThatAServicePaysForIsNoHelp(t *testing.T) {
	t.Parallel()
	gateway := func(ready, down float64) func(*Policy) {
		return func(p *Policy) {
			p.Workloads = []Workload{{Name: "gateway", ReadySeconds: &ready}}
			p.Downtime.Workloads = []WorkloadDowntime{{Workload: "gateway", Seconds: down, Usual: 30}}
		}
	}
	for want, paced := range map[string]func(*Policy){
		"Pace helps": gateway(400, 5),
		"Pace benefits some pods and delays others: gateway is ready": gateway(3752, 5),
		"gateway, which is down for 36 minutes instead of 5 seconds":  gateway(98, 2160),
	} {
		got := resultOf(ran("none", 36000, 1300, gateway(98, 5)), ran("pace", 3752, 0, paced)).Answer()
		if got := strings.Join(got, " "); !strings.Contains(got, want) || want != "Pace helps" && strings.Contains(got, "Pace helps") {
			t.Errorf("the result is %q, want %q", got, want)
		}
	}
}

func TestAPagePassesOnNoTerminalEscapes(t *testing.T) {
	t.Parallel()
	var page strings.Builder
	result := resultOf(ran("none", 60, 0), ran("pace", 60, 0))
	result.Scenario = "a\x1b[2J\u009bb"
	if err := HTML(&page, result); err != nil {
		t.Fatal(err)
	}
	if text := page.String(); strings.ContainsAny(text, "\x1b\u009b") || !strings.Contains(text, "[2J") {
		t.Error("the page has a control character, or lacks the rest of the name")
	}
}
