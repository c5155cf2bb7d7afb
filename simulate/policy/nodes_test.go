package policy

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// arrival is forty nodes, and others that join at once. Each new node pulls an image for itself before pods of a service
// come to it. The registry gives 30 units in a window.
type arrival struct {
	nodes        int
	window, hold string // hold is the field nodes of the policy
	more         string // lines of the spec
}

func (a arrival) decode(t *testing.T) *scenario.Spec {
	t.Helper()
	file := fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: test}
spec:
  horizon: 24h
  cluster: {createQPS: 0, bindQPS: 0}
  registries:
  - {name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 30, window: %s}]}
  nodePools: [{name: general, nodes: 40, podsPerNode: 2, zones: [a, b], daemonSets: [logs]}]
  images:
  - {name: app, registry: hub, layers: [{digest: a, size: 1kB}]}
  - {name: logs, registry: hub, layers: [{digest: b, size: 1kB}]}
  workloads: [{name: web, image: app, replicas: 80}]
  timeline: [{at: 1m, addNodes: {pool: general, count: %d}}]
  policies: [{name: pace, pace: {policy: {nodes: %s}}}]
%s`, a.window, a.nodes, a.hold, a.more)
	s, err := scenario.Decode([]byte(file))
	if err != nil {
		t.Fatalf("%v in\n%s", err, file)
	}
	return &s.Spec
}

// nodesLetGo counts the nodes that were released for a reason until a time.
func (l *listener) nodesLetGo(reason core.Reason, until time.Duration) int {
	count := 0
	for i, r := range l.releases {
		if strings.HasPrefix(string(r.Group), "NodePool/") && r.Reason == reason && l.releasedAt[i] <= until {
			count += len(r.Pods)
		}
	}
	return count
}

// passingNodes need no cycle: a tenth of the limit is 3 units, and a pull may cost 2.
const passingNodes = 1

// Forty nodes need forty units, and there are thirty. If nodes are held, thirty go at once, and ten when the units come
// back after the window. If not, ten are refused.
func TestNodesThatArriveAtOnceAreHeld(t *testing.T) {
	t.Parallel()
	free, _, _ := listen(t, arrival{nodes: 40, window: "8m", hold: "{hold: false}"}.decode(t))
	if free.Throttled == 0 {
		t.Error("nobody is refused without holds: the test shows nothing")
	}
	held, heard, _ := listen(t, arrival{nodes: 40, window: "8m", hold: "{hold: true}"}.decode(t))
	if held.Throttled != 0 || held.Pulls != 40 {
		t.Errorf("%d answers of 429, %d pulls, want none and 40", held.Throttled, held.Pulls)
	}
	if now, all := passingNodes+heard.nodesLetGo(core.Budget, 2*time.Minute), passingNodes+heard.nodesLetGo(core.Budget, time.Hour); now != 30 || all != 40 {
		t.Errorf("%d nodes went at once and %d in all, want 30 and 40", now, all)
	}
	if last := held.LastPullStart; last < 9*time.Minute || last > 10*time.Minute {
		t.Errorf("the last pull began at %v, want right after the window of the first", last)
	}
}

// Nodes are lost before their successors join. If a successor were held for a single turn, the replacements would go to the old
// nodes, and be lost again.
func TestNodeHoldsChangeNothingWhileNothingIsShort(t *testing.T) {
	t.Parallel()
	const lines = `  nodePools: [{name: general, nodes: 3, podsPerNode: 15, daemonSets: [logs]}]
  workloads: [{name: web, image: v1, replicas: 18}]
  timeline: [{at: 15m, replaceNodes: {pool: general, every: 3m, lostFirst: true}}]
`
	without, _, _ := listen(t, cluster(t, "", lines))
	with, _, _ := listen(t, cluster(t, "policy: {nodes: {hold: true}}", lines))
	if with.Digest != without.Digest {
		t.Errorf("the day differs with node holds: %d pulls instead of %d, and a hold of %v", with.Pulls, without.Pulls, with.LongestHold)
	}
}

// At most half of a pool is held, and the others go in waves.
func TestHalfOfAPoolIsNeverHeld(t *testing.T) {
	t.Parallel()
	_, heard, h := listen(t, arrival{nodes: 100, window: "1m", hold: "{hold: true, size: 5, maxHold: 2h}"}.decode(t))
	// The k-th new node is held while 2k <= 40+k, so the first forty are. After that every second one is. No node is
	// released meanwhile.
	if all := heard.nodesLetGo(core.Budget, time.Hour); all != 70 || h.nodes.notHeld != 30 {
		t.Errorf("%d nodes were held and %d were not, want 70 and 30 of 100 in a pool of 140", all, h.nodes.notHeld)
	}
}

// Units come back after hours, but holds end after ten minutes. The thirty nodes that can be paid for go at once. One of
// the others goes at once too, since no wait could feed it, and the last nine when their holds end.
func TestNodesGoWhenTheirHoldsEnd(t *testing.T) {
	t.Parallel()
	_, heard, _ := listen(t, arrival{nodes: 40, window: "6h", hold: "{hold: true}"}.decode(t))
	if paid := passingNodes + heard.nodesLetGo(core.Budget, 2*time.Minute); paid != 30 {
		t.Errorf("%d nodes that can be paid go at once, want 30", paid)
	}
	hopeless := heard.nodesLetGo(core.Hopeless, 2*time.Minute)
	early, expired := heard.nodesLetGo(core.HoldExpired, 11*time.Minute-time.Second), heard.nodesLetGo(core.HoldExpired, 11*time.Minute+time.Second)
	if hopeless != 1 || early != 0 || expired != 9 {
		t.Errorf("%d nodes go that no wait could feed, %d before their holds end and %d then: want 1, 0 and 9", hopeless, early, expired)
	}
}

// Whenever the controller is away, even while nodes are held or pull, no pull is refused, and all nodes go in the end.
func TestARestartKeepsHoldingNodes(t *testing.T) {
	t.Parallel()
	for _, restartAt := range []string{"1m40ms", "1m100ms", "1m30s", "8m", "9m5s"} {
		out, err := arrivalChecked(t, arrival{nodes: 40, window: "8m", hold: "{hold: true, maxHold: 1h}", more: "  faults: [{at: " + restartAt + ", for: 20s, controllerRestart: {}}]\n"}.decode(t))
		if err != nil {
			t.Errorf("restart at %s: %v", restartAt, err)
		}
		if out.Throttled != 0 || out.Pulls != 40 {
			t.Errorf("restart at %s: %d answers of 429, %d pulls, want none and 40", restartAt, out.Throttled, out.Pulls)
		}
	}
}

func arrivalChecked(t *testing.T, spec *scenario.Spec) (*model.Outcome, error) {
	t.Helper()
	pacer, err := New(spec, spec.Policies[0])
	if err != nil {
		t.Fatal(err)
	}
	return model.RunChecked(spec, 0, pacer)
}

func TestPoolsThatShareAZoneTellItByItsName(t *testing.T) {
	t.Parallel()
	_, _, c := listen(t, scenarioOf(t, `{apiVersion: pullpace.dev/v1alpha1, kind: Scenario, metadata: {name: zones}, spec: {
  nodePools: [{name: one, nodes: 2, zones: [a, b]}, {name: two, nodes: 2, zones: [b, c]}],
  workloads: [{name: web, replicas: 1, cold: true}], policies: [{name: pace, pace: {}}]}}`))
	zones := ""
	for id := range c.world.Nodes() {
		zones += c.nodes.status(model.NodeID(id)).Node.Zone
	}
	if zones != "abbc" {
		t.Errorf("the engine is told of nodes in zones %q, want abbc", zones)
	}
}
