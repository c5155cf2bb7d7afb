package policy

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// brought returns a scenario with two services of three pods, each on three of six nodes. The registry gives three units
// an hour.
func brought(t *testing.T, lines string) *scenario.Spec {
	t.Helper()
	file := fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: test}
spec:
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 3, window: 1h}]}]
  nodePools: [{name: general, nodes: 6, podsPerNode: 2}]
  workloads: [{name: web, replicas: 3}, {name: api, replicas: 3}]
%s`, lines)
	s, err := scenario.Decode([]byte(file))
	if err != nil {
		t.Fatalf("%v in\n%s", err, file)
	}
	return &s.Spec
}

// bothOf runs the policies none and pace.
func bothOf(t *testing.T, spec *scenario.Spec) (none, pace *model.Outcome) {
	t.Helper()
	var out []*model.Outcome
	for _, p := range spec.Policies {
		pacer, err := New(spec, p)
		if err != nil {
			t.Fatal(err)
		}
		o, err := model.RunChecked(spec, 0, pacer)
		if err != nil {
			t.Errorf("%s: %v", p.Name, err)
		}
		out = append(out, o)
	}
	return out[0], out[1]
}

func last(o *model.Outcome) time.Duration { return o.ReadyAfter[len(o.ReadyAfter)-1] }

// threeRounds is the time for a release that waits for no quota: three pods are replaced one by one, each within 10 s.
const threeRounds = 3 * 10 * time.Second

// Each release needs three pulls. Pre-pulls bring the images of one service at once and those of the other after an
// hour, so that nobody waits for a release at 2:10.
func TestImagesThatCameAheadLetAReleaseStartAtOnce(t *testing.T) {
	t.Parallel()
	const release = "{at: 130m, setImage: {workload: web}}, {at: 130m, setImage: {workload: api}}"
	_, without := bothOf(t, brought(t, "  timeline: ["+release+"]\n"))
	if last(without) < time.Minute {
		t.Errorf("without images ahead the last pod is ready after %v: the test shows nothing", last(without))
	}
	none, ahead := bothOf(t, brought(t, "  timeline: [{at: 0s, prePull: {workload: web}}, {at: 0s, prePull: {workload: api}}, "+release+"]\n"))
	if ahead.Pulls < 6 || ahead.Throttled != 0 || last(ahead) > threeRounds {
		t.Errorf("%d pulls, %d answers of 429, and the last pod took %v: want 6 or more, none, and seconds",
			ahead.Pulls, ahead.Throttled, last(ahead))
	}
	if none.FirstPullStart < 130*time.Minute {
		t.Errorf("left alone the first pull began at %v: nobody brings images there", none.FirstPullStart)
	}
}

// Web is released while a pre-pull for api waits. The pods of web are created one by one, as each gets ready, and the
// units are for them. The pre-pull gets what is left afterwards and what comes back.
func TestWhoWaitsGoesBeforeImagesAhead(t *testing.T) {
	t.Parallel()
	o, heard, _ := listen(t, brought(t, `  timeline:
  - {at: 0s, prePull: {workload: api, nodes: 100%}}
  - {at: 0s, setImage: {workload: web}}
  - {at: 3h, setImage: {workload: api}}
`))
	if o.Throttled != 0 || last(o) > threeRounds {
		t.Errorf("%d answers of 429, and the last pod took %v: want none, and seconds", o.Throttled, last(o))
	}
	released := 0
	for _, r := range heard.releases {
		if strings.HasPrefix(string(r.Group), "PrePull/") && released < 3 {
			t.Errorf("images go ahead after %d pods of web, want all three first", released)
		}
		released += r.Count
	}
	if released != 3+6+3 {
		t.Errorf("%d pods went, want three of each release and one for each of six nodes", released)
	}
}

// Two nodes join after an hour, and get the images that a scale-up will need, whether or not the controller is away
// meanwhile.
func TestImagesComeToNewNodesToo(t *testing.T) {
	t.Parallel()
	for _, fault := range []string{"", "  faults: [{at: 59m59s, for: 1m, controllerRestart: {}}]\n", "  faults: [{at: 1h0m0.06s, for: 1m, controllerRestart: {}}]\n"} {
		for keep, want := range map[string]int{"true": 2, "false": 0} {
			_, o := bothOf(t, brought(t, fault+`  timeline:
  - {at: 0s, prePull: {workload: web, image: web, nodes: 100%, keep: `+keep+`}}
  - {at: 1h, addNodes: {pool: general, count: 2}}
  - {at: 5h, scale: {workload: api, replicas: 3}}
`))
			if missing := 3; o.Pulls != missing+want || o.Throttled != 0 {
				t.Errorf("with keep %s and %q %d pulls, %d answers of 429: want those of the three nodes without web, and %d", keep, fault, o.Pulls, o.Throttled, want)
			}
		}
	}
}
