package controller

import (
	"context"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/wording"
)

// reasonNotEvicted is the reason of the Event that says why Pace does not evict pods that an eviction would help.
const reasonNotEvicted = "NotEvicted"

// maxObstacleEvents bounds the Events of one look. In an outage thousands of Jobs may wait, and the rest is told later.
const maxObstacleEvents = 20

// obstacles tells why evictions do not happen.
type obstacles struct {
	announcer *announcer
	checkedAt time.Time
	blocked   []engine.BlockedEviction // for the status
	toldAt    map[workloadObstacle]time.Time
}

type workloadObstacle struct {
	workload string
	obstacle engine.Obstacle
}

// update looks at the waiting pods once in an idle cycle, and records an Event for each new obstacle of a workload.
func (o *obstacles) update(ctx context.Context, now time.Time, e *engine.Engine) {
	if now.Sub(o.checkedAt) < engine.CycleIdle {
		return
	}
	o.checkedAt = now
	o.blocked = e.BlockedEvictions(now)
	maps.DeleteFunc(o.toldAt, func(_ workloadObstacle, at time.Time) bool { return now.Sub(at) >= warnAgainAfter })
	most := len(o.toldAt) + maxObstacleEvents
	isDue := func(key workloadObstacle) bool { return o.toldAt[key].IsZero() && len(o.toldAt) < most }
	for _, b := range o.blocked {
		key := workloadObstacle{workload: b.Workload, obstacle: b.Obstacle}
		if pod := o.announcer.tracker.PodObject(b.Pod); pod != nil && isDue(key) {
			o.tell(now, key, o.announcer.workloadOf(ctx, pod), wording.NotReplaced(b.Pods, b.Obstacle, now, b.Until, time.UTC))
		}
	}
}

// tell records a Warning if Pace has given up. The other obstacles are what users have asked for, or pass.
func (o *obstacles) tell(now time.Time, key workloadObstacle, workload client.Object, note string) {
	o.toldAt[key] = now
	eventType := corev1.EventTypeNormal
	if key.obstacle == engine.ObstacleLimitReached {
		eventType = corev1.EventTypeWarning
	}
	// The recorder folds Events with the same reason and action into one, and keeps only the first note.
	o.announcer.events.Eventf(workload, nil, eventType, reasonNotEvicted, "Evict"+string(key.obstacle), "%s", wording.Event(note))
}
