package workload

import (
	"math"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
)

// Altered is a Deployment with fields that Pace changed while its pods are held, and all that
// decides how long they stay so.
type Altered struct {
	Deployment *appsv1.Deployment
	// Sets are its ReplicaSets with a copy of the annotation that remembers the fields.
	Sets []*appsv1.ReplicaSet
	// May says that its pods may be held.
	May bool
	// Seen says that the ReplicaSet of its newest template exists. Until then nothing is known of
	// its pods.
	Seen bool
	// Held says that a pod of it is held. That may last for thousands of turns, so the other fields
	// are not filled in then.
	Held bool
	// Coming says that pods of the newest template are still to be made.
	Coming bool
	// NoCapacity says that one of these pods cannot be made, or fits on no node.
	NoCapacity bool
	// Payable says that the first pods of a paused rollout could start now.
	Payable bool
	// Spared says that all pods that are still to come could start when the last one was released.
	// To keep the old pods would only delay the rollout then.
	Spared bool
	// LacksOnlyCapacity says that its held pods wait for nodes, and that the quota covers the whole rollout. Old pods that
	// leave free capacity for them, as they would without Pace.
	LacksOnlyCapacity bool
	// Released is when the last of its pods was released. Zero: none was, or the pod is gone.
	Released time.Time
	// Began is when the ReplicaSet of its newest template was made. Its first pods come a moment
	// later, and may be held.
	Began time.Time
	// Reused is the new revision number of that ReplicaSet if an earlier rollout made it, and otherwise 0. No object then records
	// when this rollout began.
	Reused int
}

// Owner returns the Deployment as the workload of its pods.
func (a Altered) Owner() Owner {
	return Owner{Kind: DeploymentKind, Namespace: a.Deployment.Namespace, Name: a.Deployment.Name}
}

const quietTime = intake.RolloutQuietTime

// Next returns which of the fields to restore now, and which progress deadline to set meanwhile.
func (a Altered) Next(now time.Time) (gate.Over, *int32) {
	saved, _ := gate.SavedOf(a.Deployment)
	switch {
	case !a.May:
		return gate.OverAll, nil
	case a.Paused():
		if a.Payable || !now.Before(gate.HoldUntil(a.Deployment)) {
			return gate.OverPause, nil
		}
		return "", nil
	case a.Held && a.LacksOnlyCapacity && saved.Strategy():
		return gate.OverStrategy, nil
	case a.Held:
		return "", nil
	case isComplete(a.Deployment):
		return gate.OverAll, nil
	case !a.Seen:
		return "", saved.Deadline
	}
	// No pod is held, and the rollout is not complete.
	if a.Spared && saved.Strategy() && now.Sub(a.Released) >= engine.SparedAfter {
		return gate.OverStrategy, saved.Deadline
	}
	if !a.isQuiet(now, saved.ProgressDeadlineSeconds) {
		return "", saved.Deadline
	}
	deadline := a.deadline(saved.ProgressDeadlineSeconds)
	exact := saved.ProgressDeadlineSeconds == nil || *deadline == *saved.ProgressDeadlineSeconds
	switch restore := !a.Coming || a.NoCapacity; {
	case restore && exact || progressCondition(a.Deployment).Status == corev1.ConditionFalse:
		return gate.OverAll, nil
	case restore && saved.Strategy():
		return gate.OverStrategy, deadline
	}
	return "", deadline
}

// Paused reports whether we keep the rollout from starting.
func (a Altered) Paused() bool { return gate.Paused(a.Deployment) }

// First returns how many pods a rollout makes and deletes at once, by what the user wrote.
func (a Altered) First() int {
	replicas := ptr.Deref(a.Deployment.Spec.Replicas, 1)
	if a.Deployment.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType {
		return int(replicas)
	}
	surge, unavailable := Bounds(a.Deployment)
	return int(min(max(1, surge+unavailable), max(1, replicas)))
}

// isQuiet reports whether no pod was released, and nothing progressed, for long enough.
func (a Altered) isQuiet(now time.Time, deadline *int32) bool {
	// The Deployment controller notes no progress while the deadline is lifted, so releases count
	// too.
	last := quota.Later(quota.Later(progressCondition(a.Deployment).LastUpdateTime.Time, a.Released), a.Began)
	enough := quietTime
	if deadline != nil {
		enough = min(enough, time.Duration(*deadline)*time.Second/2)
	}
	return now.Sub(last) >= enough
}

// deadline returns the user's progress deadline, plus the time from the last progress to the last
// release. The Deployment controller counts from the last progress, and nothing could progress in
// that time.
//
// Deadline 600 s, last progress at 10:00, last release at 10:05: 900 s.
func (a Altered) deadline(user *int32) *int32 {
	if user == nil {
		return nil
	}
	held := a.Released.Sub(progressCondition(a.Deployment).LastUpdateTime.Time)
	if a.Released.IsZero() || held <= 0 {
		return user
	}
	seconds := int64(*user) + int64(math.Ceil(held.Seconds()))
	return new(int32(min(seconds, int64(gate.Lifted))))
}
