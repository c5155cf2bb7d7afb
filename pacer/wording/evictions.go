package wording

import (
	"fmt"
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/text/prose"
)

// NotReplaced says why Pace leaves pods waiting whose replacements would start sooner. until may be zero.
func NotReplaced(pods int, o engine.Obstacle, now, until time.Time, zone *time.Location) string {
	return fmt.Sprintf("%s %s for the registry, and the kubelet keeps trying. Pace does not replace %s%s",
		prose.Plural(pods, "pod"), prose.ByCount(pods, "is waiting", "are waiting"), prose.ByCount(pods, "it", "them"), because(o, now, until, zone))
}

func because(o engine.Obstacle, now, until time.Time, zone *time.Location) string {
	if until.After(now) {
		return " before " + Clock(now, until, zone, "15:04 MST") + ", because " + obstacle(o) + "."
	}
	return ", because " + obstacle(o) + "."
}

func obstacle(o engine.Obstacle) string {
	switch o {
	case engine.ObstacleNotReplaced:
		return "the owner would create no replacement, or would count the eviction as a failure"
	case engine.ObstacleProtected:
		return "the pods have a do-not-evict annotation or local storage, or were restored from a backup"
	case engine.ObstacleHasRun:
		return "a container has started, or may have"
	case engine.ObstaclePaused:
		return "the workload is paused with `kubectl pace pause`"
	case engine.ObstacleNeverPack:
		return "the workload has the annotation pullpace.dev/pack=never"
	case engine.ObstacleStatefulSet:
		return "a StatefulSet may not recreate a pod until its other pods are ready"
	case engine.ObstacleNoGate:
		return "a replacement would get no scheduling gate, so Pace could not choose its node"
	case engine.ObstacleNoPermission:
		return "Pace was installed without the permission to evict"
	case engine.ObstacleRejected:
		return "the API server rejected the last eviction"
	case engine.ObstacleBackOff:
		return "the last eviction did not help"
	case engine.ObstacleLimitReached:
		return "the workload has reached its hourly limit of evictions"
	}
	return "of " + string(o) // from a newer controller
}
