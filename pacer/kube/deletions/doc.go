// Package deletions tracks the deletions and evictions that admission has held, from the mark on the kept pod to the release of its
// replacement. It collects the facts of each hold, lets [pullfirst.Rollout.Next] decide, and lists what the controller must write.
//
// It reads the cluster through a [Cluster], reaches the engine through a [Queue], and talks to no API server. Begin with
// [Tracker.Advance].
package deletions
