package feedback

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Rollout counts the pods of a revision that fail to pull, whatever the cause. A pod counts only if it began to fail after the last
// successful pull of its image: one that keeps failing beside pods that start says nothing about the next pod.
//
// The zero value is ready to use. Each call takes constant time on average, because thousands of pods may fail and retry.
type Rollout struct {
	images  map[core.Image]*imageFailures
	started Rate // only its successes are used
}

// imageFailures are the pods that fail to pull one image.
type imageFailures struct {
	succeededAt time.Time
	pods        map[core.PodID]Place
	nodes       map[core.NodeID]int
	zones       map[string]int
}

// Place is where a pod pulls.
type Place struct {
	Node core.NodeID
	Zone string
}

// Scope is what a rollout has tried, and what it could try.
type Scope struct {
	// Pods counts the pods of the revision that have a node or are on their way to one.
	Pods int
	// OtherNodes and OtherZones say that its pods may use more than one node or zone.
	OtherNodes, OtherZones bool
}

func (r *Rollout) of(image core.Image) *imageFailures {
	if r.images[image] == nil {
		if r.images == nil {
			r.images = map[core.Image]*imageFailures{}
		}
		r.images[image] = &imageFailures{}
	}
	return r.images[image]
}

// Fail takes in that a pod has failed to pull an image since some time.
func (r *Rollout) Fail(since time.Time, pod core.PodID, image core.Image, place Place) {
	f := r.of(image)
	if _, known := f.pods[pod]; known || !since.After(f.succeededAt) {
		return
	}
	if f.pods == nil {
		f.pods = map[core.PodID]Place{}
		f.nodes = map[core.NodeID]int{}
		f.zones = map[string]int{}
	}
	f.pods[pod] = place
	f.nodes[place.Node]++
	f.zones[place.Zone]++
}

// Forget takes in that a pod no longer fails to pull an image.
func (r *Rollout) Forget(pod core.PodID, image core.Image) {
	f := r.images[image]
	if f == nil {
		return
	}
	if place, known := f.pods[pod]; known {
		delete(f.pods, pod)
		decrease(f.nodes, place.Node)
		decrease(f.zones, place.Zone)
	}
}

// Succeed takes in that a node has got an image. The pods that failed until then no longer count.
func (r *Rollout) Succeed(at time.Time, image core.Image) {
	if f := r.of(image); !at.Before(f.succeededAt) {
		*f = imageFailures{succeededAt: at}
	}
}

// Start takes in a pod that has got all its images.
func (r *Rollout) Start(now time.Time, t Threshold) {
	r.started.Succeed(now, "", t.WithDefaults().Window)
}

// Excuse takes in a person's order to go on. The pods that failed until then no longer count.
func (r *Rollout) Excuse(now time.Time) {
	for image := range r.images {
		r.Succeed(now, image)
	}
}

// Failing returns how many pods count as failing to pull an image.
func (r *Rollout) Failing(image core.Image) int {
	if f := r.images[image]; f != nil {
		return len(f.pods)
	}
	return 0
}

// Pauses reports whether the failures of an image pause the rollout, and out of how many pods they are counted. They do if all pods
// fail, or enough of the recent ones. They do not while one node or zone may be the cause.
//
// Example: 3 pods started in the last 2 minutes, and then 2 failed, on two nodes. That is 40% of 5 pods.
func (r *Rollout) Pauses(now time.Time, image core.Image, t Threshold, s Scope) (of int, pauses bool) {
	f := r.images[image]
	if f == nil || len(f.pods) == 0 || (s.OtherNodes && len(f.nodes) == 1) || (s.OtherZones && len(f.zones) == 1) {
		return 0, false
	}
	failing := len(f.pods)
	if failing >= s.Pods {
		return failing, true
	}
	recent := failing + r.started.Succeeded(now, t)
	return recent, t.WithDefaults().reached(failing, recent)
}
