package simulate

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/policy"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// A restart takes some time even if nothing is wrong. These allowances come on top of the time that the application itself takes
// to exit and to start.
const (
	// quickPull is allowed for each restart, and slowPull for one of them.
	quickPull = 5 * time.Second
	slowPull  = 25 * time.Second
	// longestOwnRestart is the most that is allowed for a service's own exit and start. A service that is down for minutes is
	// named, whatever the cause.
	longestOwnRestart = time.Minute
	// briefShortage is how long a service that stays up may lack one pod, beyond its restarts.
	briefShortage = 5 * time.Minute
)

// downtimeOf returns what the services and DaemonSets of a run lose.
func downtimeOf(spec *scenario.Spec, played scenario.Policy, run report.Policy) (d report.Downtime) {
	rollouts := rolloutsOf(spec)
	for i, figures := range run.Workloads {
		w := &spec.Workloads[i]
		if isTask(w) {
			continue
		}
		lost := report.WorkloadDowntime{
			Workload:     w.Name,
			DaemonSet:    w.Kind == scenario.DaemonSet,
			Pods:         figures.LowestReadyOf,
			MissingPods:  figures.LowestReadyOf - figures.LowestReadyPods,
			DeletesFirst: rollouts[w.Name] > 0 && w.DeletesFirst(w.Replicas),
			System:       isSystem(w),
			OwnPullFirst: string(w.PullFirst),
		}
		if lost.DaemonSet {
			lost.Seconds = figures.MissingPodSeconds
			lost.Usual = usualMissing(w, lost.Pods*max(rollouts[w.Name], 1), run.Troubled())
		} else {
			lost.Seconds = figures.DownSeconds
			lost.Usual = usualDowntime(w, lost.Pods, rollouts[w.Name], figures.Restarts)
			lost.Drained = figures.Restarts > figures.Evictions && replacesNodesOf(spec, w)
		}
		if !lost.DaemonSet && lost.DeletesFirst && lost.Pods > 1 {
			lost.PodSeconds = figures.MissingPodSeconds
			lost.UsualPodSeconds = usualMissing(w, lost.Pods*rollouts[w.Name]+figures.Restarts, false) + briefShortage.Seconds()
		}
		if played.Pace != nil && w.DeletesFirst(w.Replicas) {
			lost.Protection = report.Protection(policy.Gap(played.Pace, w).Describe(w.Name))
		}
		d.Workloads = append(d.Workloads, lost)
	}
	if played.Pace != nil {
		d.PullFirst = string(pullFirstOf(played.Pace))
	}
	return d
}

// replacedAfter returns the seconds from the first replaceNodes until the last node is replaced, or nil if the run ends before.
func replacedAfter(spec *scenario.Spec, out *model.Outcome) *float64 {
	if out.Replacing > 0 {
		return nil
	}
	first := out.Replaced
	for _, e := range spec.Timeline {
		if e.ReplaceNodes != nil {
			first = min(first, e.At)
		}
	}
	return report.Seconds(out.Replaced - first)
}

// isTask reports whether a workload's pods run to completion, and so serve nobody.
func isTask(w *scenario.Workload) bool { return w.IsBatch() || w.Class.Core() == core.ClassCI }

// isSystem reports whether the cluster or Pace itself depends on a workload.
func isSystem(w *scenario.Workload) bool {
	return w.Namespace == metav1.NamespaceSystem || w.Namespace == v1alpha1.Namespace || w.Class.Core() == core.ClassNodeCritical
}

// usualDowntime returns the seconds for which a service may be down when nothing is wrong. A single pod is down in each restart.
// Several pods are down together only in a rollout that replaces all at once.
//
// Example: an application starts in 5 s. One restart may take 30 s, and ten may take 120 s together.
func usualDowntime(w *scenario.Workload, pods, rollouts, lostPods int64) float64 {
	var restarts int64
	switch {
	case pods <= 1:
		restarts = max(rollouts+lostPods, 1)
	case rollouts > 0 && (w.Strategy.Type == scenario.Recreate || int64(w.Strategy.MaxUnavailable.Of(int(pods))) >= pods):
		restarts = rollouts
	default:
		return 0
	}
	each := min(ownRestart(w), longestOwnRestart) + quickPull
	return float64(restarts)*each.Seconds() + (slowPull - quickPull).Seconds()
}

// usualMissing returns the pod-seconds that a DaemonSet may lack in so many restarts when nothing is wrong. If a registry
// throttles or fails, the allowance is smaller, because one node that waits for an hour adds little to the average of 500.
func usualMissing(w *scenario.Workload, restarts int64, troubled bool) float64 {
	pull := slowPull
	if troubled {
		pull = quickPull
	}
	return float64(restarts)*(ownRestart(w)+pull).Seconds() + (slowPull - pull).Seconds()
}

// ownRestart returns about how long a restart takes on a node that has the images.
func ownRestart(w *scenario.Workload) time.Duration {
	sum := w.TerminationGracePeriod + typical(w.VolumeWait) + typical(w.Startup)
	for _, c := range w.InitContainers {
		sum += typical(c.Runs)
	}
	return sum
}

// typical returns the mean of a distribution, or its median if that is how the scenario gives it.
func typical(d scenario.Distribution) time.Duration {
	switch {
	case d.Constant != nil:
		return *d.Constant
	case d.LogNormal != nil:
		return d.LogNormal.P50
	case d.Uniform != nil:
		return (d.Uniform.Min + d.Uniform.Max) / 2
	case d.Exponential != nil:
		return d.Exponential.Mean
	}
	return 0
}

// rolloutsOf counts the rollouts and rollbacks of each workload.
func rolloutsOf(spec *scenario.Spec) map[string]int64 {
	count := map[string]int64{}
	for _, e := range spec.Timeline {
		switch {
		case e.SetImage != nil:
			count[e.SetImage.Workload]++
		case e.Rollback != nil:
			count[e.Rollback.Workload]++
		}
	}
	return count
}

// replacesNodesOf reports whether the timeline replaces nodes on which a workload may run.
func replacesNodesOf(spec *scenario.Spec, w *scenario.Workload) bool {
	return slices.ContainsFunc(spec.NodePools, func(p scenario.NodePool) bool {
		replaces := func(e scenario.Entry) bool { return e.ReplaceNodes != nil && e.ReplaceNodes.Pool == p.Name }
		return w.MayUse(&p) && slices.ContainsFunc(spec.Timeline, replaces)
	})
}

// pullFirstOf returns the setting with which a policy is simulated.
func pullFirstOf(p *scenario.Pace) v1alpha1.PullFirstWhen {
	if p.Policy.PullFirst == nil {
		return v1alpha1.InstalledPullFirst().Rollouts
	}
	return p.Policy.PullFirstFor(nil)
}
