// Package history describes a workload and what happens to it. It draws, prints, parses and shrinks such histories, and needs no cluster.
package history

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

// A History is a workload and the steps that are taken once it is Ready.
type History struct {
	Kind     Kind
	Replicas int
	Traits   []Trait
	// Stop is how long a pod takes to shut down.
	Stop  time.Duration
	Steps []Step
}

// Kind is a kind of workload with its strategy.
type Kind string

// The kinds from Recreate on are Deployments.
const (
	StatefulSet    Kind = "statefulset"
	Parallel       Kind = "statefulset-parallel"
	OnDelete       Kind = "statefulset-on-delete"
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
	return []Kind{StatefulSet, Parallel, OnDelete, DaemonSet, DaemonSetSurge, Recreate, NoSurge, NoSurgeHalf, AllUnavailable, Rolling, SurgeOnly}
}

// IsStatefulSet reports whether the workload is a StatefulSet.
func (k Kind) IsStatefulSet() bool { return k == StatefulSet || k == Parallel || k == OnDelete }

// IsDaemonSet reports whether the workload is a DaemonSet.
func (k Kind) IsDaemonSet() bool { return k == DaemonSet || k == DaemonSetSurge }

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

func traits() []Trait {
	return []Trait{SlowStart, Sidecar, PullSecret, Always, PodQuota, CPUQuota, AntiAffinity, HardSpread, HostPort, Volume, DisruptionBudget}
}

// A Step is one action, and the time until the next.
type Step struct {
	Verb Verb
	// Replicas is set only for Scale.
	Replicas int
	Wait     time.Duration
}

// Verb is what a step does.
type Verb string

// Delete, Evict and Fail take the pod that a rollout is replacing, if there is one. DeleteOther takes a pod that it has not reached.
const (
	Release     Verb = "release"
	Break       Verb = "break" // releases a tag that is not pushed
	Push        Verb = "push"  // pushes all such tags
	Revert      Verb = "revert"
	Restart     Verb = "restart"
	Pause       Verb = "pause"
	Resume      Verb = "resume"
	Scale       Verb = "scale"
	Delete      Verb = "delete"
	DeleteOther Verb = "delete-other"
	Evict       Verb = "evict"
	Fail        Verb = "fail"
	Outage      Verb = "outage"
	Recover     Verb = "recover"
	SpendQuota  Verb = "spend-quota"
)

// These change how another team's webhook answers the writes of pods.
const (
	WebhookFails    Verb = "webhook-fails"
	WebhookSlow     Verb = "webhook-slow"
	WebhookRejects  Verb = "webhook-rejects" // the updates of running pods, as a policy does that is newer than they are
	WebhookRecovers Verb = "webhook-recovers"
)

func verbs() []Verb {
	return []Verb{
		Release, Break, Push, Revert, Restart, Pause, Resume, Scale, Delete, DeleteOther, Evict, Fail, Outage, Recover, SpendQuota,
		WebhookFails, WebhookSlow, WebhookRejects, WebhookRecovers,
	}
}

// HasWebhook reports whether the history needs another team's webhook.
func (h History) HasWebhook() bool {
	return h.Does(WebhookFails, WebhookSlow, WebhookRejects, WebhookRecovers)
}

const (
	// Nodes is the size of the cluster.
	Nodes       = 4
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
		most = max(most, s.Replicas)
	}
	return most
}

// Validate returns an error if the history cannot be played alike on both sides, or could not end even without Pace.
func (h History) Validate() error {
	pods := h.MostReplicas() + h.Kind.ExtraPods()
	oncePerNode := h.Has(AntiAffinity, HostPort)
	sharesVolume := h.Has(Volume) && !h.Kind.IsStatefulSet()
	switch {
	case h.Replicas < 1 || h.MostReplicas() > maxReplicas:
		return fmt.Errorf("a workload has 1 to %d replicas", maxReplicas)
	case len(h.Steps) == 0:
		return errors.New("it has no step")
	case oncePerNode && pods > Nodes, h.Kind.IsDaemonSet() && h.Replicas > Nodes:
		return fmt.Errorf("its pods need more than %d nodes", Nodes)
	case h.Kind.IsDaemonSet() && (h.Does(Scale) || h.Has(Volume, HardSpread, DisruptionBudget)):
		return errors.New("a DaemonSet is not scaled, and has no volume, spread constraint or PodDisruptionBudget")
	case h.Kind == DaemonSetSurge && oncePerNode, sharesVolume && pods > 1 && (oncePerNode || h.Has(HardSpread)):
		return errors.New("its pods must share a node, but their rules forbid that")
	case h.Does(Pause, Resume) && (h.Kind.IsDaemonSet() || h.Kind.IsStatefulSet()):
		return errors.New("only a Deployment can be paused")
	case h.Does(Fail) && h.Stop > 0:
		return errors.New("with a slow shutdown, a running pod would fail later than a twin that has not started")
	}
	return nil
}
