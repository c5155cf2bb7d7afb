// Package history describes a workload and what happens to it. It draws, prints, parses and shrinks such histories, and needs no cluster.
package history

import (
	"slices"
	"time"
)

// A History is a workload and the steps that are taken once it is Ready.
type History struct {
	Kind     Kind
	Replicas int
	Traits   []Trait
	// Stop is how long a pod takes to shut down.
	Stop time.Duration
	// Limit is the registry's rate limit. With the zero value, the quota is ample.
	Limit Limit
	// Others is the number of further Deployments on the same registry. They have the default strategy, and no traits.
	Others int
	Steps  []Step
}

// A Limit is a number of pulls in a rolling window.
type Limit struct {
	Source Source
	Pulls  int
	Window time.Duration
}

// Source is how Pace can know of a Limit.
type Source string

// A limit is reported in the registry's headers, declared in the PullBudget, or neither.
const (
	Reported Source = "reported"
	Declared Source = "declared"
	Silent   Source = "silent"
)

func sources() []Source { return []Source{Reported, Declared, Silent} }

// HasLimit reports whether the quota can run short.
func (h History) HasLimit() bool { return h.Limit != Limit{} }

// Kind is a kind of workload with its strategy.
type Kind string

// The kinds from Recreate on are Deployments.
const (
	StatefulSet    Kind = "statefulset"
	Parallel       Kind = "statefulset-parallel"
	OnDelete       Kind = "statefulset-on-delete"
	RecreateSet    Kind = "statefulset-recreate" // an alpha strategy of Kubernetes 1.37
	DaemonSet      Kind = "daemonset"
	DaemonSetSurge Kind = "daemonset-surge"
	Recreate       Kind = "recreate"
	NoSurge        Kind = "no-surge"      // maxSurge 0, maxUnavailable 1
	NoSurgeHalf    Kind = "no-surge-half" // maxSurge 0, maxUnavailable 50%
	AllUnavailable Kind = "all-unavailable"
	Rolling        Kind = "rolling" // the default strategy
	SurgeOnly      Kind = "surge-only"
)

func kinds() []Kind {
	return []Kind{StatefulSet, Parallel, OnDelete, RecreateSet, DaemonSet, DaemonSetSurge, Recreate, NoSurge, NoSurgeHalf, AllUnavailable, Rolling, SurgeOnly}
}

// IsStatefulSet reports whether the workload is a StatefulSet.
func (k Kind) IsStatefulSet() bool { return k.isRollingSet() || k == OnDelete || k == RecreateSet }

func (k Kind) isRollingSet() bool { return k == StatefulSet || k == Parallel }

// IsDaemonSet reports whether the workload is a DaemonSet.
func (k Kind) IsDaemonSet() bool { return k == DaemonSet || k == DaemonSetSurge }

// DeletesFirst reports whether the workload's controller deletes a pod before its replacement is Ready, whatever its size is.
func (k Kind) DeletesFirst() bool { return k.ExtraPods() == 0 && k != OnDelete }

// ExtraPods returns how many pods beyond its replicas a rollout may need to make progress.
func (k Kind) ExtraPods() int {
	if k == Rolling || k == SurgeOnly || k == DaemonSetSurge {
		return 1
	}
	return 0
}

// Trait is a property of the pods or of their namespace.
type Trait string

// Both quotas fit the replicas and the extra pods exactly. Only PodQuota leaves no room for a pre-pull pod.
const (
	SlowStart        Trait = "slow-start"
	Sidecar          Trait = "sidecar"
	PullSecret       Trait = "pull-secret"
	Always           Trait = "always"
	PodQuota         Trait = "pod-quota"
	CPUQuota         Trait = "cpu-quota"
	AntiAffinity     Trait = "anti-affinity"
	HardSpread       Trait = "hard-spread"
	HostPort         Trait = "host-port"
	Volume           Trait = "volume"
	DisruptionBudget Trait = "pdb"
)

// These are what charts often write.
const (
	BareStrategy   Trait = "bare-strategy"    // updateStrategy has only the type RollingUpdate
	Partition      Trait = "partition"        // of 1, until the history ends
	MaxUnavailable Trait = "max-unavailable"  // of 2, for a StatefulSet or a DaemonSet
	MatchLabelKeys Trait = "match-label-keys" // a soft spread constraint for each revision
	MinReady       Trait = "min-ready"        // minReadySeconds of 5
	InitContainer  Trait = "init"             // with the image of the main container
)

// SlowImage makes each download take about 20 s.
const SlowImage Trait = "slow-image"

// Waves has the annotations for a canary of one pod, and then waves of two nodes.
const Waves Trait = "waves"

func traits() []Trait { return append(workloadTraits(), SlowImage, Waves) }

func workloadTraits() []Trait {
	return []Trait{
		SlowStart, Sidecar, PullSecret, Always, PodQuota, CPUQuota, AntiAffinity, HardSpread, HostPort, Volume, DisruptionBudget,
		BareStrategy, Partition, MaxUnavailable, MatchLabelKeys, MinReady, InitContainer,
	}
}

const (
	// Nodes is the number of nodes for each side.
	Nodes = 4
	// OtherReplicas is the size with which each further Deployment begins.
	OtherReplicas = 3

	maxOthers   = 4
	maxReplicas = 10
)

// Has reports whether the workload has any of some traits.
func (h History) Has(traits ...Trait) bool {
	return slices.ContainsFunc(h.Traits, func(t Trait) bool { return slices.Contains(traits, t) })
}

// Does reports whether a step has any of some verbs.
func (h History) Does(verbs ...Verb) bool {
	return slices.ContainsFunc(h.Steps, func(s Step) bool { return slices.Contains(verbs, s.Verb) })
}

// MostReplicas returns the largest size of the workload.
func (h History) MostReplicas() int {
	most := h.Replicas
	for _, s := range h.Steps {
		if s.Verb == Scale {
			most = max(most, s.Replicas)
		}
	}
	return most
}

// Lasts returns the time from the first step until the history ends.
func (h History) Lasts() (total time.Duration) {
	for _, s := range h.Steps {
		total += s.Wait
	}
	return total
}
