package policy

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// upgrade is a scenario in which the workload app gets a new image at 10m, on 6 nodes. Its pods take 5 s to start.
type upgrade struct {
	workload string // its fields
	policy   string // fields of the PacePolicy
	faults   string
	timeline string // further entries
}

// From 1m to 1h the registry gives nothing. Pace probes an idle account every 5 minutes, so it knows of the quota by 10m.
const (
	quotaIsSpent   = "{at: 1m, for: 59m, quota: {registry: hub, limit: 0}}"
	registryIsDown = `{at: 9m59s, for: 50m1s, outage: {registry: hub, mode: "503"}}`
	registryIsMute = "{at: 9m59s, for: 50m1s, outage: {registry: hub, mode: Timeout}}"
)

const whenAtRisk = "pullFirst: {rollouts: WhenAtRisk}"

// kindsThatDeleteFirst has each way to delete first, with how many pods it replaces.
func kindsThatDeleteFirst() map[string]int {
	return map[string]int{
		"kind: StatefulSet, replicas: 3":                          3,
		"kind: DaemonSet, strategy: {maxUnavailable: 2}":          6,
		"replicas: 2, strategy: {type: Recreate}":                 2,
		"replicas: 4, strategy: {maxSurge: 0, maxUnavailable: 2}": 4,
	}
}

func (u upgrade) decode(t *testing.T) *scenario.Spec {
	t.Helper()
	return cluster(t, "policy: {"+u.policy+"}", fmt.Sprintf(`  nodePools: [{name: general, nodes: 6}]
  workloads: [{name: app, image: v1, %s}]
  timeline: [{at: 10m, setImage: {workload: app, image: v2}}, %s]
  faults: [%s]
`, u.workload, u.timeline, u.faults))
}

// keeper is a controller that notes what it keeps, and how many pods of a workload were on nodes at most, beside those that exit.
type keeper struct {
	*controller
	kept int
	most int
}

func (w *keeper) Keep(pods []model.PodID) bool {
	keeps := w.controller.Keep(pods)
	if keeps {
		w.kept += len(pods)
	}
	return keeps
}

func (w *keeper) Observe(e model.Event) {
	if e.Kind == model.PodBound {
		onNodes := 0
		for id := range model.PodID(w.world.Pods()) {
			if p := w.world.Pod(id); p.Workload == 0 && p.Node != model.None && p.Phase != model.PodDeleted {
				onNodes++
			}
		}
		w.most = max(w.most, onNodes)
	}
	w.controller.Observe(e)
}

func (u upgrade) play(t *testing.T) (*model.Outcome, *keeper) {
	t.Helper()
	spec := u.decode(t)
	pacer, err := New(spec, spec.Policies[1])
	if err != nil {
		t.Fatal(err)
	}
	seen := &keeper{controller: pacer.(*controller)}
	out, err := model.RunChecked(spec, 0, seen)
	if err != nil {
		t.Fatal(err)
	}
	return out, seen
}

// A pod is missing while it exits and starts, and for two cycles at its gate. After the trouble a kubelet retries within 5m15s, and
// each pod then takes less than a minute.
func TestOldPodsRunUntilTheirReplacementsCanPull(t *testing.T) {
	t.Parallel()
	for workload, pods := range kindsThatDeleteFirst() {
		for _, fault := range []string{quotaIsSpent, registryIsDown, registryIsMute} {
			for _, more := range []string{"", ", terminationGracePeriod: 30s, imagePullPolicy: Always"} {
				t.Run(workload+more+fault, func(t *testing.T) {
					t.Parallel()
					u := upgrade{workload: workload + more, faults: fault}
					out, seen := u.play(t)
					app, perPod := out.Workloads[0], 5.2+u.decode(t).Workloads[0].TerminationGracePeriod.Seconds()
					if app.MissingPodSeconds > float64(pods)*perPod {
						t.Errorf("%.1f pod-seconds are missing, want at most %.1f for each of %d pods", app.MissingPodSeconds, perPod, pods)
					}
					if ready := *cmp.Or(app.ReadySeconds, new(-1.0)); ready < 3600 || ready > 3600+315+60*float64(pods) {
						t.Errorf("the rollout ends at %.0f s, want soon after 3600 s", ready)
					}
					if out.Pulls != pods || seen.most > pods {
						t.Errorf("%d pulls, and %d pods on nodes at once; want no more than the %d of the rollout", out.Pulls, seen.most, pods)
					}
				})
			}
		}
	}
}

// A DaemonSet is denied the deletion of all its pods, but only as many nodes may try as would without Pace.
func TestAFailingRegistryGetsNoMoreAttemptsThanWithoutPace(t *testing.T) {
	t.Parallel()
	u := upgrade{workload: "kind: DaemonSet", faults: "{at: 9m59s, for: 50m1s, outage: {registry: hub, mode: HeadOnly429}}"}
	out, seen := u.play(t)
	// Chance moves the attempts of a node by a few seconds, so one more may fit in.
	if alone := play(t, u.decode(t), "unpaced"); seen.kept != 6 || out.ThrottledAttempts > alone.ThrottledAttempts+1 {
		t.Errorf("%d pods are kept, and %d attempts are throttled; want 6, and %d as without Pace", seen.kept, out.ThrottledAttempts, alone.ThrottledAttempts)
	}
}

// Near a rate limit, Pace lowers its maxUnavailable instead. A pod starts in 5 s.
func TestADeploymentThatSurgesKeepsItsOnlyPodThroughAnOutage(t *testing.T) {
	t.Parallel()
	u := upgrade{workload: "replicas: 1, strategy: {maxSurge: 1, maxUnavailable: 1}", faults: registryIsDown, policy: "placement: {spareCopies: false}"}
	if out, seen := u.play(t); seen.kept != 1 || out.Pulls != 1 || out.Workloads[0].DownSeconds > 6 {
		t.Errorf("%d pods are kept, with %d pulls and %v s of downtime; want 1, 1 and the time of a start", seen.kept, out.Pulls, out.Workloads[0].DownSeconds)
	}
}

// A pod starts in 5 s, and the old one takes 40 s to exit.
func TestARollingUpdateOverlapsShutdownAndStart(t *testing.T) {
	t.Parallel()
	const workload = "replicas: 1, terminationGracePeriod: 40s, strategy: {maxSurge: 0, maxUnavailable: 1}"
	for _, rules := range []string{"", ", podAntiAffinity: [{topologyKey: kubernetes.io/hostname}]"} {
		u := upgrade{workload: workload + rules, policy: "placement: {spareCopies: false}"}
		if out, seen := u.play(t); seen.kept != 1 || out.Pulls != 1 || out.Workloads[0].DownSeconds > 6 {
			t.Errorf("%s: %d pods are kept, with %d pulls and %v s of downtime; want 1, 1 and the time of a start", u.workload, seen.kept, out.Pulls, out.Workloads[0].DownSeconds)
		}
	}
}

func TestWithoutTroubleWhenAtRiskHoldsNothing(t *testing.T) {
	t.Parallel()
	for workload := range kindsThatDeleteFirst() {
		u := upgrade{workload: workload, policy: whenAtRisk}
		out, seen := u.play(t)
		alone := play(t, u.decode(t), "unpaced")
		if got, want := out.Workloads[0].MissingPodSeconds, alone.Workloads[0].MissingPodSeconds; seen.kept > 0 || got != want {
			t.Errorf("%s: %d pods are kept and %v pod-seconds are missing, want none and %v", workload, seen.kept, got, want)
		}
	}
}

func TestWhatDecidesWhetherADeletionIsHeld(t *testing.T) {
	t.Parallel()
	const db = "kind: StatefulSet, replicas: 1"
	for name, tc := range map[string]struct {
		upgrade
		kept int
	}{
		"the default":                 {upgrade{workload: db}, 1},
		"WhenAtRisk":                  {upgrade{workload: db, faults: quotaIsSpent, policy: whenAtRisk}, 1},
		"Never":                       {upgrade{workload: db, faults: quotaIsSpent, policy: "pullFirst: {rollouts: Never}"}, 0},
		"Shadow mode":                 {upgrade{workload: db, faults: quotaIsSpent, policy: "mode: Shadow"}, 0},
		"Always":                      {upgrade{workload: db, policy: "pullFirst: {rollouts: Always}"}, 1},
		"waves":                       {upgrade{workload: db, policy: whenAtRisk + ", waves: {size: 1}"}, 1},
		"the workload says Never":     {upgrade{workload: db + ", pullFirst: Never", faults: quotaIsSpent}, 0},
		"the workload says Always":    {upgrade{workload: db + ", pullFirst: Always", policy: "pullFirst: {rollouts: Never}"}, 1},
		"kube-system":                 {upgrade{workload: db + ", namespace: kube-system", faults: quotaIsSpent}, 0},
		"a system PriorityClass":      {upgrade{workload: db + ", class: node-critical", faults: quotaIsSpent}, 0},
		"a Deployment that surges":    {upgrade{workload: "replicas: 4", faults: quotaIsSpent}, 0},
		"a DaemonSet that surges":     {upgrade{workload: "kind: DaemonSet, strategy: {maxSurge: 1}", faults: quotaIsSpent}, 0},
		"a pod that is not Ready":     {upgrade{workload: "replicas: 1, strategy: {type: Recreate}, cold: true", faults: "{at: 0s, for: 1h, quota: {registry: hub, limit: 0}}"}, 0},
		"a rollback to what is there": {upgrade{workload: "kind: DaemonSet", policy: whenAtRisk, faults: `{at: 15m, for: 1h, outage: {registry: hub, mode: "503"}}`, timeline: "{at: 20m, rollback: {workload: app}}"}, 0},
	} {
		if _, seen := tc.play(t); seen.kept != tc.kept {
			t.Errorf("%s: %d pods are kept, want %d", name, seen.kept, tc.kept)
		}
	}
}

func TestARollbackDuringAHoldRestartsNoPod(t *testing.T) {
	t.Parallel()
	for workload := range kindsThatDeleteFirst() {
		out, seen := upgrade{workload: workload, faults: registryIsDown, timeline: "{at: 20m, rollback: {workload: app}}"}.play(t)
		if app := out.Workloads[0]; seen.kept == 0 || app.MissingPodSeconds > 0 || app.ReadySeconds == nil || out.Pulls > 0 {
			t.Errorf("%s: %d pods were kept, and there were %d pulls: %+v", workload, seen.kept, out.Pulls, app)
		}
	}
}

func TestAScaleToZeroIsNotHeld(t *testing.T) {
	t.Parallel()
	for workload := range kindsThatDeleteFirst() {
		if strings.Contains(workload, "DaemonSet") {
			continue
		}
		out, _ := upgrade{workload: workload, faults: quotaIsSpent, timeline: "{at: 20m, scale: {workload: app, replicas: 0}}"}.play(t)
		if out.LongestHold != 10*time.Minute || out.Pulls > 0 || out.Nodes["app"] > 0 {
			t.Errorf("%s: held for %v, %d pulls, pods on %d nodes; want 10m and none", workload, out.LongestHold, out.Pulls, out.Nodes["app"])
		}
	}
}

// At maxHold the node tries once, which its status shows within 2 s.
func TestOnlyAHoldForQuotaEndsAtMaxHold(t *testing.T) {
	t.Parallel()
	for workload := range kindsThatDeleteFirst() {
		out, _ := upgrade{workload: workload, faults: quotaIsSpent, policy: "maxHold: 10m"}.play(t)
		if out.LongestHold < 10*time.Minute || out.LongestHold > 10*time.Minute+3*time.Second {
			t.Errorf("%s: held for %v without quota, want 10m", workload, out.LongestHold)
		}
		out, _ = upgrade{workload: workload, faults: registryIsDown, policy: "maxHold: 10m"}.play(t)
		if out.LongestHold < 50*time.Minute || out.Workloads[0].MissingPodSeconds > 6*5.2 {
			t.Errorf("%s: held for %v in an outage of 50m, and %.0f pod-seconds are missing", workload, out.LongestHold, out.Workloads[0].MissingPodSeconds)
		}
	}
}

// A workload's controller that has been denied since 10m tries again 655 s and 1,311 s later, so at 20m55s and 31m51s.
func TestHoldsOutlastARestartButNotAControllerThatStaysDown(t *testing.T) {
	t.Parallel()
	for workload, pods := range kindsThatDeleteFirst() {
		for _, trouble := range []string{quotaIsSpent, registryIsDown} {
			out, _ := upgrade{workload: workload, faults: trouble + ", {at: 22m, for: 1m, controllerRestart: {}}"}.play(t)
			if app := out.Workloads[0]; app.MissingPodSeconds > float64(pods)*5.2 || app.ReadySeconds == nil || out.Pulls != pods {
				t.Errorf("%s after a restart: %d pulls, %+v", workload, out.Pulls, app)
			}
		}
		for name, tc := range map[string]struct {
			away string
			down time.Duration
		}{
			"the failsafe": {"at: 22m, for: 2h", 22*time.Minute + v1alpha1.FailsafeAfter},
			"a retry":      {"at: 20m30s, for: 1m", 10*time.Minute + 655355*time.Millisecond},
		} {
			spec := upgrade{workload: workload, faults: quotaIsSpent + ", {" + tc.away + ", controllerRestart: {}}"}.decode(t)
			if out := play(t, spec, "pace"); out.Workloads[0].ReadySeconds == nil {
				t.Errorf("%s, %s: the rollout never ends", workload, name)
			}
			spec.Horizon = tc.down + time.Second
			if missing := play(t, spec, "pace").Workloads[0].MissingPodSeconds; missing < 1 || missing > 2 {
				t.Errorf("%s, %s: %v pod-seconds are missing a second after %v, want that 1 or 2 pods went then", workload, name, missing, tc.down)
			}
		}
	}
}

func TestEachClusterHoldsItsOwnDeletions(t *testing.T) {
	t.Parallel()
	spec := cluster(t, "", `  clusters: [east, west]
  nodePools: [{name: east, cluster: east, nodes: 3}, {name: west, cluster: west, nodes: 3}]
  workloads:
  - {name: db, cluster: east, kind: StatefulSet, replicas: 1, image: v1}
  - {name: agent, cluster: west, kind: DaemonSet, image: v1}
  timeline: [{at: 10m, setImage: {workload: db, image: v2}}, {at: 10m, setImage: {workload: agent, image: v2}}]
  faults: [`+registryIsDown+"]\n")
	out := play(t, spec, "pace")
	if db, agent := out.Workloads[0], out.Workloads[1]; db.DownSeconds > 5.2 || agent.MissingPodSeconds > 3*5.2 || out.Unfinished > 0 {
		t.Errorf("db is down for %.0f s, agent lacks %.0f pod-seconds, %d pods are unfinished", db.DownSeconds, agent.MissingPodSeconds, out.Unfinished)
	}
}

// The engine knows only some stand-ins at a time, and those of an exit without quota must not hide the others.
func TestALargeDaemonSetGoesOnWhereThereIsQuota(t *testing.T) {
	t.Parallel()
	const nodes = mostGated + 150
	spec := cluster(t, "policy: {pullFirst: {rollouts: Always}}", fmt.Sprintf(`  egress: [{name: east}, {name: west}]
  nodePools: [{name: east, egress: east, nodes: %d}, {name: west, egress: west, nodes: 20}]
  workloads: [{name: agent, kind: DaemonSet, image: v1, strategy: {maxUnavailable: 10%%}}]
  timeline: [{at: 10m, setImage: {workload: agent, image: v2}}]
`, nodes))
	spec.Horizon = time.Hour
	if out := play(t, spec, "pace"); out.Pulls != 100+20 || out.Unfinished != nodes-100 || out.Throttled > 0 {
		t.Errorf("%d pulls, %d pods unfinished, %d throttled; want 120, %d and 0", out.Pulls, out.Unfinished, out.Throttled, nodes-100)
	}
}

// Whatever happens during holds, the world stays consistent, and all rollouts end once the trouble is over.
func TestHeldRolloutsAlwaysEnd(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		file := drawUpgrades(t)
		s, err := scenario.Decode([]byte(file))
		if err != nil {
			t.Skip("the same fault twice at once")
		}
		pacer, err := New(&s.Spec, s.Spec.Policies[0])
		if err != nil {
			t.Fatal(err)
		}
		out, err := model.RunChecked(&s.Spec, 0, pacer)
		if err != nil {
			t.Fatalf("%v\n%s", err, file)
		}
		c := pacer.(*controller)
		marked := slices.ContainsFunc(slices.Collect(maps.Keys(c.deletions.byPod)), func(id model.PodID) bool {
			isMarked, _ := c.world.Kept(id)
			return isMarked
		})
		if out.Unfinished > 0 || marked {
			t.Fatalf("%d pods are unfinished at the end, and some are marked: %t\n%s", out.Unfinished, marked, file)
		}
		if again := checked(t, &s.Spec, s.Spec.Policies[0]); again.Digest != out.Digest {
			t.Fatalf("two runs differ:\n%s", file)
		}
	})
}

// Two new nodes fail to pull the DaemonSet's first image, whose pods are then replaced. If a restarted controller reserved 2 of
// the 4 units for those pods, the StatefulSet would wait until maxHold.
func TestARestartReservesNothingForReplacedDaemonSetPods(t *testing.T) {
	t.Parallel()
	s, err := scenario.Decode([]byte(`{apiVersion: pullpace.dev/v1alpha1, kind: Scenario, metadata: {name: upgrades}, spec: {
  horizon: 12h, nodePools: [{name: p, nodes: 8}],
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 4, window: 10m, headWhenEmpty: Deny}]}],
  workloads: [{name: db, kind: StatefulSet, replicas: 3, imagePullPolicy: Always}, {name: agent, kind: DaemonSet, initContainers: [{image: init}]}],
  timeline: [{at: 10s, setImage: {workload: db}}, {at: 20s, addNodes: {pool: p, count: 2}}, {at: 71s, setImage: {workload: agent}}],
  faults: [{at: 74s, for: 4s, controllerRestart: {}}],
  policies: [{name: pace, pace: {policy: {maxHold: 24h, pullFirst: {rollouts: WhenAtRisk}, waves: {size: 1}}}}]}}`))
	if err != nil {
		t.Fatal(err)
	}
	pacer, err := New(&s.Spec, s.Spec.Policies[0])
	if err != nil {
		t.Fatal(err)
	}
	out, err := model.RunChecked(&s.Spec, 0, pacer)
	if err != nil {
		t.Fatal(err)
	}
	if out.Unfinished > 0 {
		t.Errorf("%d pods are unfinished after 12 hours", out.Unfinished)
	}
}

func drawUpgrades(t *rapid.T) string {
	pick := func(name string, options ...string) string { return rapid.SampledFrom(options).Draw(t, name) }
	second := func() int { return rapid.IntRange(20, 1500).Draw(t, "second") }
	var workloads, timeline, faults []string
	for i, kind := range []string{"kind: StatefulSet, replicas: 3", "replicas: 3, strategy: {type: Recreate}", "replicas: 5, strategy: {maxSurge: 0, maxUnavailable: 2}", "kind: DaemonSet"} {
		name := fmt.Sprint("w", i)
		workloads = append(workloads, fmt.Sprintf("{name: %s, %s%s%s}", name, kind,
			pick("grace", "", ", terminationGracePeriod: 30s"), pick("pod", "", ", imagePullPolicy: Always", ", initContainers: [{image: init}]")))
		timeline = append(timeline, fmt.Sprintf("{at: 10s, setImage: {workload: %s}}", name))
		events := []string{"setImage: {workload: %s}", "rollback: {workload: %s}", "scale: {workload: %s, replicas: 0}", "scale: {workload: %s, replicas: 2}", "scale: {workload: %s, replicas: 7}"}
		if kind == "kind: DaemonSet" {
			events = events[:2]
		}
		for range rapid.IntRange(0, 2).Draw(t, "events") {
			timeline = append(timeline, fmt.Sprintf("{at: %ds, "+pick("event", events...)+"}", second(), name))
		}
	}
	for range rapid.IntRange(0, 2).Draw(t, "node events") {
		timeline = append(timeline, fmt.Sprintf("{at: %ds, %s}", second(), pick("nodes", "removeNodes: {pool: p, count: 2}", "addNodes: {pool: p, count: 2}", "replaceNodes: {pool: p, step: 2, every: 1m}")))
	}
	for range rapid.IntRange(0, 3).Draw(t, "faults") {
		faults = append(faults, fmt.Sprintf("{at: %ds, for: %ds, %s}", second()-20, rapid.IntRange(1, 600).Draw(t, "for"),
			pick("fault", "controllerRestart: {}", "outage: {registry: hub, mode: Timeout}", `outage: {registry: hub, mode: "503"}`, "cachePurge: {pool: p, fraction: 0.5}")))
	}
	return fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: upgrades}
spec:
  horizon: 12h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: %s, window: 10m, headWhenEmpty: %s}]}]
  nodePools: [{name: p, nodes: 8}]
  workloads: [%s]
  timeline: [%s]
  faults: [%s]
  policies: [{name: pace, pace: {policy: {maxHold: %s, pullFirst: {rollouts: %s}, waves: {size: %s}}}}]
`, pick("limit", "4", "12"), pick("head", "Allow", "Deny"), strings.Join(workloads, ", "), strings.Join(timeline, ", "), strings.Join(faults, ", "),
		pick("maxHold", "24h", "3m"), pick("when", "WhenAtRisk", "Always"), pick("waves", "0", "1"))
}

func TestWithPullFirstAloneOnlyDeletionsWait(t *testing.T) {
	t.Parallel()
	u := upgrade{workload: "replicas: 8", faults: quotaIsSpent, policy: "pullFirst: {only: true}"}
	out, _ := u.play(t)
	alone := play(t, u.decode(t), "unpaced")
	if got, want := out.Workloads[0], alone.Workloads[0]; out.ThrottledAttempts != alone.ThrottledAttempts || out.Pulls != alone.Pulls || *got.ReadySeconds != *want.ReadySeconds {
		t.Errorf("a rolling Deployment has %d throttled attempts and %+v, and without Pace %d and %+v", out.ThrottledAttempts, got, alone.ThrottledAttempts, want)
	}
	u.workload = "kind: StatefulSet, replicas: 1"
	if out, _ = u.play(t); out.Workloads[0].DownSeconds > 6 {
		t.Errorf("a StatefulSet is down for %v s, want the 5 s of a start", out.Workloads[0].DownSeconds)
	}
}

// The hold expires at 12m, so the new pod is throttled until 1h. The rollback is at 20m, and needs no pull.
func TestARollbackHealsAStatefulSet(t *testing.T) {
	t.Parallel()
	u := upgrade{workload: "kind: StatefulSet, replicas: 1", faults: quotaIsSpent, policy: "maxHold: 2m", timeline: "{at: 20m, rollback: {workload: app}}"}
	out, _ := u.play(t)
	if app := out.Workloads[0]; app.Evictions != 1 || app.DownSeconds > 8*60+10 {
		t.Errorf("%d evictions and %v s of downtime, want 1 and 8 minutes", app.Evictions, app.DownSeconds)
	}
}
