package report

import (
	"cmp"
	"slices"
)

// Downtime says for how long the services of a run have no Ready pod, and for how long its DaemonSets lack pods.
type Downtime struct {
	// Workloads has all workloads but Jobs and CI tasks, in the same order as in the scenario.
	Workloads []WorkloadDowntime
	// PullFirst is pullFirst.rollouts of a run with Pace.
	PullFirst string
	// ReplacedSeconds is how long replaceNodes takes. It is nil if the run ends before.
	ReplacedSeconds *float64
}

// WorkloadDowntime is what one service or DaemonSet loses in a run.
type WorkloadDowntime struct {
	Workload  string
	DaemonSet bool
	// Seconds is how long a service has no Ready pod, or the pod-seconds that a DaemonSet lacks. Usual is how many of them its
	// restarts may take when nothing is wrong.
	Seconds, Usual float64
	// MissingPods is how many of its Pods it lacks at the worst moment.
	MissingPods, Pods int64
	// DeletesFirst says that it has a rollout that deletes a pod before it starts the replacement.
	DeletesFirst bool
	// System says that the cluster depends on it, so that the policy does not apply to it.
	System bool
	// OwnPullFirst is its setting if that overrides the policy.
	OwnPullFirst string
	// Drained says that it loses pods with nodes that are replaced.
	Drained bool
	// Protection is zero without Pace, and if no rollout of it would delete first.
	Protection Protection
	// PodSeconds and UsualPodSeconds are for a service what Seconds and Usual are for a DaemonSet. They are set only if it has
	// several pods and DeletesFirst, since each pod may then be a member that no other can stand in for.
	PodSeconds, UsualPodSeconds float64
	// Partial says that it is such a service, and that Seconds and Usual count its pod-seconds. Only comparisons of runs set it.
	Partial bool
}

// isLong reports whether the downtime is worth a sentence.
func (d WorkloadDowntime) isLong() bool { return d.Seconds > d.Usual }

// asPartial returns the pod-seconds of a service in place of the time for which it is down.
func (d WorkloadDowntime) asPartial() WorkloadDowntime {
	d.Seconds = d.PodSeconds
	d.Usual = d.UsualPodSeconds
	d.Partial = true
	return d
}

// isNamed reports whether the answer speaks of the workload, by either figure.
func (d WorkloadDowntime) isNamed() bool { return d.isLong() || d.asPartial().isLong() }

// FollowsPolicy reports whether pullFirst of the PacePolicy applies to the workload.
func (d WorkloadDowntime) FollowsPolicy() bool { return !d.System && d.OwnPullFirst == "" }

// downtimes has some workloads of one run.
type downtimes []WorkloadDowntime

func (all downtimes) where(match func(WorkloadDowntime) bool) downtimes {
	return slices.DeleteFunc(slices.Clone(all), func(d WorkloadDowntime) bool { return !match(d) })
}

func (all downtimes) long() downtimes { return all.where(WorkloadDowntime.isLong) }

func (all downtimes) services() downtimes {
	return all.where(func(d WorkloadDowntime) bool { return !d.DaemonSet && !d.Partial })
}

func (all downtimes) daemonSets() downtimes {
	return all.where(func(d WorkloadDowntime) bool { return d.DaemonSet })
}

func (all downtimes) partialServices() downtimes {
	return all.where(func(d WorkloadDowntime) bool { return d.Partial })
}

// podSeconds sums up what DaemonSets lack, and services that stay up.
func (all downtimes) podSeconds() float64 {
	return all.daemonSets().total() + all.partialServices().total()
}

func (all downtimes) names() (names []string) {
	for _, d := range all {
		names = append(names, d.Workload)
	}
	return names
}

func (all downtimes) total() (seconds float64) {
	for _, d := range all {
		seconds += d.Seconds
	}
	return seconds
}

func (all downtimes) longest() (seconds float64) {
	for _, d := range all {
		seconds = max(seconds, d.Seconds)
	}
	return seconds
}

// InRollouts returns the workloads that have a long downtime, and a rollout that deletes first.
func (d Downtime) InRollouts() []WorkloadDowntime {
	return downtimes(d.Workloads).where(func(w WorkloadDowntime) bool { return w.isNamed() && w.DeletesFirst })
}

// InDrains reports whether a service that Pace may protect has a long downtime, and loses pods with nodes that are replaced.
func (d Downtime) InDrains() bool {
	return slices.ContainsFunc(d.Workloads, func(w WorkloadDowntime) bool {
		return w.isLong() && w.Drained && !w.System && w.OwnPullFirst != "Never"
	})
}

// pullsFirst reports whether the run is one with Pace that may hold deletions.
func (p Policy) pullsFirst() bool { return p.Paced && p.Downtime.PullFirst != "Never" }

func (p Policy) downtimes() downtimes { return p.Downtime.Workloads }

// hasDowntime reports whether a service of the run is down, or a workload lacks pods, for longer than restarts usually take.
func (p Policy) hasDowntime() bool {
	return slices.ContainsFunc(p.downtimes(), WorkloadDowntime.isNamed)
}

// downtimesLike returns the run's figures for the workloads that have a long downtime in any of some runs. For a service that only
// lacks pods in them, these are its pod-seconds.
func (p Policy) downtimesLike(runs ...Policy) downtimes {
	isLong := map[string]bool{}
	for _, run := range runs {
		for _, d := range run.downtimes().where(WorkloadDowntime.isNamed) {
			isLong[d.Workload] = isLong[d.Workload] || d.isLong()
		}
	}
	var like downtimes
	for _, d := range p.downtimes() {
		if long, isNamed := isLong[d.Workload]; long {
			like = append(like, d)
		} else if isNamed {
			like = append(like, d.asPartial())
		}
	}
	return like
}

// byDowntime is negative if a has clearly less downtime than b, and positive if it has clearly more. Services weigh more than
// DaemonSets. As with waits, less than a fifth may be chance.
func byDowntime(a, b Policy) int {
	clearly := func(x, y float64) int {
		if min(x, y) > 0.8*max(x, y) || max(x, y)-min(x, y) < noticeable {
			return 0
		}
		return cmp.Compare(x, y)
	}
	ofA := a.downtimesLike(a, b)
	ofB := b.downtimesLike(a, b)
	return cmp.Or(clearly(ofA.services().total(), ofB.services().total()), clearly(ofA.podSeconds(), ofB.podSeconds()))
}

// HasDowntime reports whether the first lines of the answer name a service that goes down, or a workload that lacks pods.
func (r Result) HasDowntime() bool { return r.Baseline().hasDowntime() || r.Main().hasDowntime() }

// PlannedDowntime is a service that goes down, or a workload that lacks pods, for longer than a restart usually takes.
type PlannedDowntime struct {
	// Workload is the workload's name in the scenario.
	Workload string `json:"workload"`
	// Figure says what the two numbers count: downSeconds for a service that goes down, and otherwise missingPodSeconds. Both are
	// defined as in [the result of `simulate`](result.md).
	Figure string `json:"figure"`
	// WithoutPace is that figure in the cluster as it is.
	WithoutPace float64 `json:"withoutPace"`
	// WithPace is that figure with Pace. It is null if the plan was interrupted before Pace had run.
	WithPace *float64 `json:"withPace"`
}

func (r Result) plannedDowntime() []PlannedDowntime {
	alone := r.Baseline()
	main := r.Main()
	paced := main.downtimesLike(alone, main)
	all := []PlannedDowntime{}
	for i, d := range alone.downtimesLike(alone, main) {
		planned := PlannedDowntime{Workload: d.Workload, Figure: "downSeconds", WithoutPace: d.Seconds}
		if d.DaemonSet || d.Partial {
			planned.Figure = "missingPodSeconds"
		}
		if main.Paced {
			planned.WithPace = new(paced[i].Seconds)
		}
		all = append(all, planned)
	}
	return all
}
