package policy

import (
	"fmt"
	"testing"

	"github.com/pullpace/pace/simulate/model"
)

// thorough is a controller whose every cycle looks at all held rollouts.
type thorough struct{ *controller }

func (c thorough) Observe(e model.Event) {
	if e.Kind == model.TimerFired {
		c.deletions.touchAll()
	}
	c.controller.Observe(e)
}

// The digest covers every event of the world, so a pre-pull that starts a millisecond later changes it.
func TestTheRolloutQueueChangesNoRun(t *testing.T) {
	t.Parallel()
	for _, limit := range []int{25, 90, 5000} {
		for _, more := range []string{
			"faults: []",
			"faults: [{at: 20s, for: 3m, outage: {registry: hub, mode: '503'}}]",
			"faults: [{at: 15s, for: 1m, controllerRestart: {}}, {at: 0s, for: 10m, imageFailure: {image: db-2-v2, mode: Denied}}]",
		} {
			s := decode(t, fmt.Sprintf(`
  horizon: 3h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: %d, window: 10m}]}]
  nodePools: [{name: general, nodes: 15, runtime: {unpack: 5MBps}}]
  workloads:
  - {name: db, count: 5, kind: StatefulSet, replicas: 6, terminationGracePeriod: 3s}
  - {name: wiki, count: 2, replicas: 3, strategy: {type: Recreate}}
  - {name: api, count: 2, replicas: 8, strategy: {maxSurge: 0, maxUnavailable: 2}}
  - {name: agent, kind: DaemonSet}
  timeline:
  - {at: 0s, over: 20s, setImage: {workload: db}}
  - {at: 5s, setImage: {workload: wiki}}
  - {at: 5s, setImage: {workload: api}}
  - {at: 9s, setImage: {workload: agent}}
  - {at: 50s, removeNodes: {pool: general, count: 2}}
  - {at: 70s, scale: {workload: db-1, replicas: 3}}
  - {at: 80s, rollback: {workload: db-3}}
  %s`, limit, more))
			pacers := make([]*controller, 2)
			for i := range pacers {
				pacer, err := New(&s.Spec, s.Spec.Policies[1])
				if err != nil {
					t.Fatal(err)
				}
				pacers[i] = pacer.(*controller)
			}
			got, want := model.Run(&s.Spec, 0, pacers[0]), model.Run(&s.Spec, 0, thorough{pacers[1]})
			if got.Digest != want.Digest || len(pacers[0].deletions.rollouts) == 0 {
				t.Errorf("with a limit of %d and %s, %d held rollouts give another run than a look at all", limit, more, len(pacers[0].deletions.rollouts))
			}
		}
	}
}
