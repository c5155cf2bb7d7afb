package simulate_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

func downtimeCase(t *testing.T, name string, edits ...scenario.Edit) report.Result {
	t.Helper()
	text, err := os.ReadFile("testdata/downtime/" + name + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	return withRemedies(t, decoded(t, string(text), edits...))
}

func firstLines(r report.Result) string {
	headline, detail := r.Summary()
	return headline + "\n" + detail
}

func wholeAnswer(r report.Result) string {
	return firstLines(r) + "\n" + strings.Join(r.Answer(), "\n")
}

func wantMatches(t *testing.T, text string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) {
			t.Errorf("nothing matches %q in:\n%s", pattern, text)
		}
	}
}

func wantNoMatch(t *testing.T, text, pattern string) {
	t.Helper()
	if found := regexp.MustCompile(pattern).FindString(text); found != "" {
		t.Errorf("%q should not be in:\n%s", found, text)
	}
}

func pullFirst(when string) scenario.Edit {
	return scenario.Edit{Path: "policies", Value: "[{name: none, unpaced: {}}, {name: pace, pace: {policy: {pullFirst: {rollouts: " + when + "}}}}]"}
}

// 30 nodes that pull at once get 8/30 of 1 Gbit/s, so their 60 GB take 30 minutes, or 15 pod-hours. In batches of 8, they take
// 8 minutes, and each of the 4 batches unpacks for 20 s and starts for 5 s.
func TestAHerdOfDaemonSetPodsIsToldToUseSmallerBatches(t *testing.T) {
	t.Parallel()
	r := downtimeCase(t, "daemonset-herd", pullFirst("WhenAtRisk"))
	wantMatches(t, firstLines(r), `ithout Pace, the DaemonSet warmer lacks up to 30 of 30 pods \(15 pod-hours in total\)`)
	wantInAnswer(t, r, "set `maxUnavailable: 8` for warmer", "the last pod is ready after 9 minutes 40 seconds instead of 30 minutes 25 seconds")
	wantInAnswer(t, r, "set `waves.size: 8` in the PacePolicy. Then the DaemonSet warmer lacks pods only while they restart")
	wantNoMatch(t, wholeAnswer(r), "changes nothing")
	if !slices.ContainsFunc(r.Plan().Remedies, func(remedy report.Remedy) bool { return remedy.Name == "maxUnavailable: 8" }) {
		t.Errorf("the plan does not list that remedy: %+v", r.Plan().Remedies)
	}
}

func TestServicesThatLoseAllPodsInAnUpgradeComeBeforeTheAllClear(t *testing.T) {
	t.Parallel()
	r := downtimeCase(t, "upgrade-outruns-pulls")
	none := r.Baseline()
	down := len(slices.DeleteFunc(slices.Clone(none.Workloads), func(w report.Workload) bool { return w.LowestReadyPods > 0 }))
	wantMatches(t, firstLines(r), `^With or without Pace, `+report.Grouped(int64(down))+` of 50 services \(.* more\) lose all their pods`, `\nThe pulls succeed`)
	wantInAnswer(t, r, "Pace does not shorten the downtime", "`kubectl pace drain`")
	plan := r.Plan()
	wantNoMatch(t, wholeAnswer(r)+plan.DoFirst, "changes nothing|Nothing is required")
	wantMatches(t, strings.Join(plan.AgainstDowntime, " "), "kubectl pace drain")
	if r.Verdict.Result != report.Hold || len(plan.Downtime) != down {
		t.Errorf("the verdict is %s, and %d services are down; want Hold and %d", r.Verdict.Result, len(plan.Downtime), down)
	}
	var page strings.Builder
	if err := report.HTML(&page, r); err != nil {
		t.Fatal(err)
	}
	summary, _, _ := strings.Cut(page.String(), "</section>")
	wantMatches(t, summary, `class="summary Hold down"`, `class="headline">With or without Pace, \d+ of 50 services`, "<code>kubectl pace drain</code>")
}

func TestHeldEvictionsKeepEveryServiceUpInAnUpgrade(t *testing.T) {
	t.Parallel()
	r := downtimeCase(t, "upgrade-outruns-pulls")
	wantMatches(t, strings.Join(r.Plan().AgainstDowntime, " "),
		"set `pullFirst.drains: Always` in the PacePolicy", `which saves .* of downtime in total. Replacing the nodes takes .* instead of `)
	held := downtimeCase(t, "upgrade-outruns-pulls", scenario.Edit{Path: "policies", Value: "[{name: pace, pace: {policy: {pullFirst: {drains: Always}}}}]"})
	for _, w := range held.Main().Workloads {
		if w.LowestReadyPods == 0 || w.Restarts < 2 {
			t.Errorf("%s has %d Ready pods at worst, and %d restarts; want each of its 2 pods to move while the other runs", w.Name, w.LowestReadyPods, w.Restarts)
		}
	}
}

func TestOrdinaryRestartsAreNoDowntime(t *testing.T) {
	t.Parallel()
	const once = "{at: 1m, setImage: {workload: app}}"
	often := strings.Repeat("{at: 1m, setImage: {workload: app}}, ", 10)
	for minute := range 10 {
		often = strings.Replace(often, "at: 1m,", "at: 1"+report.Grouped(int64(minute))+"m,", 1)
	}
	for name, tc := range map[string]struct{ workload, timeline string }{
		"one pod":                   {"kind: StatefulSet, replicas: 1", once},
		"one pod, ten times":        {"kind: StatefulSet, replicas: 1", often},
		"a grace period":            {"kind: StatefulSet, replicas: 1, terminationGracePeriod: 30s", once},
		"Recreate":                  {"replicas: 3, strategy: {type: Recreate}", once},
		"a DaemonSet":               {"kind: DaemonSet", once},
		"a slow DaemonSet":          {"kind: DaemonSet, startup: {constant: 3m}", once},
		"a slow cold start":         {"replicas: 1, cold: true, startup: {constant: 3m}", ""},
		"a pod that loses its node": {"replicas: 1", "{at: 1m, replaceNodes: {pool: p, every: 1m}}"},
		"a Job that loses its node": {"kind: Job, replicas: 1, startup: {constant: 3m}", "{at: 1m, replaceNodes: {pool: p}}"},
	} {
		r := withRemedies(t, withSpec(t, "nodePools: [{name: p, nodes: 20}], workloads: [{name: app, "+tc.workload+"}], timeline: ["+tc.timeline+"]"))
		if text := wholeAnswer(r); !strings.HasPrefix(text, "The pulls succeed") || strings.Contains(text, "downtime") {
			t.Errorf("%s:\n%s", name, text)
		}
	}
}

// The registry is down for an hour from the start of the rollout, and kubelets retry every 5 minutes.
const registryIsDown = `registries: [{name: own, host: registry.example.com}], images: [{name: app, registry: own}],
	faults: [{at: 1m, for: 1h, outage: {registry: own, mode: "503"}}], timeline: [{at: 1m, setImage: {workload: app}}], `

// The hour of one node adds 18 s to the average of 200.
func TestOneStalledNodeOfALargeDaemonSetIsNamed(t *testing.T) {
	t.Parallel()
	r := run(t, withSpec(t, registryIsDown+"nodePools: [{name: p, nodes: 200}], workloads: [{name: app, kind: DaemonSet}], policies: [{name: none, unpaced: {}}]"),
		simulate.Options{Verdict: true})
	wantMatches(t, firstLines(r), `\nWithout Pace, the DaemonSet app lacks up to 1 of 200 pods`)
}

func TestDowntimeIsNamedWithoutAVerdict(t *testing.T) {
	t.Parallel()
	r := withRemedies(t, withSpec(t, registryIsDown+`nodePools: [{name: p, nodes: 3}], workloads: [{name: app, kind: StatefulSet, replicas: 1}],
		policies: [{name: pace, pace: {policy: {pullFirst: {rollouts: Never}}}}]`))
	wantInAnswer(t, r, "With Pace, app is down for 1 hour")
}

// logs and net use up the quota of 100 pulls at 15 to 20 minutes. db and wiki roll out at 30 minutes, and the first quota
// returns at 6 hours 15 minutes. With the image on its node, a pod starts in 5 s.
func TestPullingFirstKeepsServicesUpInAPlatformUpgrade(t *testing.T) {
	t.Parallel()
	r := downtimeCase(t, "platform-upgrade")
	wantMatches(t, firstLines(r), `\nWithout Pace, db and wiki are down for about 5 hours 4\d minutes`, `With Pace, each service is down for at most \d seconds`)
	wantInAnswer(t, r, "Pace avoids nearly all downtime by pulling first, but saves little or no time")
	if len(r.Safeguards) > 0 && r.Safeguards[len(r.Safeguards)-1].Paced {
		t.Error("a further setting of Pace was tried, although no downtime is left")
	}
}

func TestAPolicyThatNeverPullsFirstIsToldTheSetting(t *testing.T) {
	t.Parallel()
	r := downtimeCase(t, "platform-upgrade", pullFirst("Never"))
	wantMatches(t, wholeAnswer(r), "set `pullFirst.rollouts: WhenAtRisk` in the PacePolicy. Then each service is down for at most \\d seconds")
	wantNoMatch(t, wholeAnswer(r), "Always|by pulling first")
}

// The node unpacks 10 GB at 100 MB/s, which no mirror shortens.
const largeImage = `registries: [{name: own, host: registry.example.com}], nodePools: [{name: p, nodes: 3}],
	images: [{name: db, registry: own, layers: [{digest: all, size: 10GB}]}], timeline: [{at: 1m, setImage: {workload: db}}], `

func TestALargeDownloadIsToldToAlwaysPullFirst(t *testing.T) {
	t.Parallel()
	r := withRemedies(t, withSpec(t, largeImage+"workloads: [{name: db, kind: StatefulSet, replicas: 1}], policies: "+pullFirst("WhenAtRisk").Value))
	wantMatches(t, firstLines(r), `^With or without Pace, db is down for \d minutes?`)
	wantMatches(t, r.Plan().DoFirst, "^Let Pace pull first: set `pullFirst.rollouts: Always` in the PacePolicy. Then db is down for \\d seconds")
	choices := r.Choices()
	if i := slices.IndexFunc(choices, func(c report.Choice) bool { return c.Recommended }); i < 0 || choices[i].Name != "pullFirst: Always and Pace" {
		t.Errorf("that run is not the recommended one, but number %d", i)
	}
}

func TestASettingThatDoesNotApplyIsNotAdvised(t *testing.T) {
	t.Parallel()
	for field, want := range map[string]string{
		"namespace: kube-system": "db is not protected, because only DaemonSets can pull first in kube-system",
		"pullFirst: Never":       "db is not protected, because the annotation `pullpace.dev/pull-first` is Never.",
	} {
		r := withRemedies(t, withSpec(t, largeImage+"workloads: [{name: db, kind: StatefulSet, replicas: 1, "+field+"}]"))
		wantInAnswer(t, r, want)
		wantNoMatch(t, wholeAnswer(r), "pullFirst.rollouts")
	}
}

// No mirror has an image that never ran, so Pace is the only help, although the rollout ends no sooner.
func TestPaceComesFirstIfOnlyItKeepsAServiceUp(t *testing.T) {
	t.Parallel()
	r := withRemedies(t, withSpec(t, registryIsDown+"nodePools: [{name: p, nodes: 3}], workloads: [{name: app, replicas: 2, strategy: {type: Recreate}}]"))
	wantMatches(t, firstLines(r), `Without Pace, app is down for 1 hour.* With Pace, app is down for \d seconds`)
	wantInAnswer(t, r, "Do first: use Pace with `pullFirst.rollouts: Always`")
}

// The registry of one image is down until minute 60, and the restart is at minute 5. With its images on the node, a pod starts in 5 s.
func TestARestartGoesToTheNodeThatHasItsImages(t *testing.T) {
	t.Parallel()
	r := downtimeCase(t, "restart-lands-on-cold-node")
	wantMatches(t, firstLines(r), `Without Pace, cache is down for 5\d minutes`, `With Pace, cache is down for \d seconds`)
}

func TestAnAnnotatedSystemDaemonSetPullsFirst(t *testing.T) {
	t.Parallel()
	for field, want := range map[string]string{"": "must opt in", "pullFirst: Always": "only while they restart"} {
		r := withRemedies(t, withSpec(t, registryIsDown+"nodePools: [{name: p, nodes: 3}], workloads: [{name: app, kind: DaemonSet, namespace: kube-system, "+field+"}]"))
		wantMatches(t, wholeAnswer(r), want)
	}
}
