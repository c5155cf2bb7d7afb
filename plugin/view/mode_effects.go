package view

import (
	"cmp"

	"github.com/pullpace/pace/pacer/text/prose"
)

// Effects is what a PacePolicy does in Enforce mode, given its settings and the controller's permissions.
type Effects struct {
	Registries       []string `json:"registries"`  // those that have a PullBudget now
	SelectsPods      bool     `json:"selectsPods"` // it applies only to the pods that its podSelector matches
	MaxHoldSeconds   int64    `json:"maxHoldSeconds"`
	DeleteFirst      string   `json:"deleteFirst"`
	Steers           bool     `json:"steers"`        // pods are sent to nodes that have their image
	RequestsNodes    bool     `json:"requestsNodes"` // gated pods ask the autoscaler for nodes
	Evicts           bool     `json:"evicts"`        // pods that have not started are replaced
	HoldsNodes       bool     `json:"holdsNodes"`
	NodeHoldSeconds  int64    `json:"nodeHoldSeconds,omitempty"`
	PausesDisruption bool     `json:"pausesDisruption"`
	AbortsRollouts   bool     `json:"abortsRollouts"`
	PullFirst        string   `json:"pullFirst,omitempty"`  // the setting for rollouts that delete first: Never, WhenAtRisk or Always
	PullsFirst       bool     `json:"pullsFirst,omitempty"` // Pace may pre-pull for a held deletion
	// DrainHoldSeconds is how long Pace may hold the drain of a node; absent if it holds none.
	DrainHoldSeconds int64    `json:"drainHoldSeconds,omitempty"`
	OnlyPullsFirst   bool     `json:"onlyPullsFirst,omitempty"` // no new pod waits for quota, and no workload is edited
	KubeSystem       bool     `json:"kubeSystem,omitempty"`     // annotated DaemonSets in kube-system may pull first
	Operators        []string `json:"operators,omitempty"`      // the ServiceAccounts whose deletions may be held, as namespace/name
}

// namespacesListed keeps the line below the length at which a page cuts a text.
const namespacesListed = 8

// deletions names Pace's power over rollouts that delete a pod before they start its replacement.
func (e *Effects) deletions() string {
	const power = "Pace may deny the deletion of a Ready pod by its StatefulSet, DaemonSet or Deployment in a rollout that deletes first, and marks that pod, "
	unbounded := when(e.PullsFirst, ". While a node fails to pull the new image, the hold has no deadline, and a drain of the pod's node waits too")
	return map[string]string{
		"Never":      "pullFirst.rollouts is Never, so Pace denies a controller's deletion of a Ready pod only if its workload asks for that with the annotation pullpace.dev/pull-first",
		"WhenAtRisk": power + "if the replacement's pull would wait or fail" + unbounded,
		"Always":     power + "until the replacement's images are pulled" + unbounded,
	}[e.PullFirst]
}

// effects lists what a policy changes in Enforce mode.
func (p *page) effects(r PolicyMode) {
	e := r.Effects
	p.line("In Enforce mode, PacePolicy %s changes this:", r.Name)
	if r.Namespaces != nil && len(r.Namespaces) == 0 {
		p.field("namespaces", "%s", painted{"none yet. The policy applies to no namespace with the label pullpace.dev/pace=enabled", warn})
	} else {
		p.field("namespaces", "%s%s%s", r.namespaces(namespacesListed), when(len(r.Namespaces) > namespacesListed, " (-o json lists all)"),
			when(e.SelectsPods, "; only the pods that its podSelector matches"))
	}
	if e.OnlyPullsFirst {
		p.holdsOfDeletions(e)
		p.field("pods", "the replacement of a kept pod is gated until that pod may go, and is sent to the node that pulled")
		p.optional("evictions", when(e.Evicts, "a StatefulSet's pod is replaced if it cannot pull, and the StatefulSet has left its revision"))
		p.field("pre-pulls", "%s", e.prePulls())
		return
	}
	p.field("registries", "%s", cmp.Or(prose.Few(e.Registries, namespacesListed), "none has a PullBudget yet"))
	p.field("pods", "while pulls are short, new pods wait for up to %s%s", seconds(e.MaxHoldSeconds), when(e.Steers, ", or are packed onto nodes that have their image"))
	p.optional("deployments", map[string]string{
		"SurgeOnly": "maxUnavailable and progressDeadlineSeconds are overridden while new pods wait",
		"Pause":     "a rollout is paused until there is quota for its first pods, and progressDeadlineSeconds is overridden",
		"Never":     "those that delete old pods first are left alone; in others, progressDeadlineSeconds is overridden while new pods wait",
	}[e.DeleteFirst])
	p.holdsOfDeletions(e)
	p.optional("rollouts", when(e.AbortsRollouts, "an Argo Rollout is aborted if its image cannot be pulled"), warn)
	if e.Evicts {
		p.field("evictions", "pods that are stuck in a pull are replaced; no running pod is evicted")
	} else {
		p.field("evictions", "none, because Pace lacks the permission")
	}
	p.field("pre-pulls", "%s", e.prePulls())
	p.optional("scale-ups", when(e.RequestsNodes, "waiting pods that fit on no node are marked Unschedulable, so that the autoscaler adds nodes"))
	p.optional("nodes", when(e.HoldsNodes, "any new node of the cluster may be tainted for up to "+seconds(e.NodeHoldSeconds)+", which delays the pods of all namespaces"), warn)
	p.optional("nodes", when(e.PausesDisruption, "any Karpenter NodePool may get a disruption budget that slows the replacement of its nodes"), warn)
	p.optional("nodes", when(!e.HoldsNodes && !e.PausesDisruption, "none is changed"))
}

func (p *page) holdsOfDeletions(e *Effects) {
	p.optional("deletions", e.deletions(), warn)
	p.optional("operators", when(len(e.Operators) > 0, "the same applies if these ServiceAccounts delete or evict an outdated pod of an OnDelete StatefulSet: "+prose.Few(e.Operators, namespacesListed)), warn)
	p.optional("kube-system", when(e.KubeSystem, "if it is opted in, the same applies to its DaemonSets with the annotation pullpace.dev/pull-first=Always"), warn)
	p.optional("drains", when(e.DrainHoldSeconds > 0, "evictions from a drained node may be denied for up to "+seconds(e.DrainHoldSeconds)+", until other nodes have the pods' images"), warn)
}

func (e *Effects) prePulls() string {
	if e.PullsFirst && (e.PullFirst != "Never" || e.DrainHoldSeconds > 0) {
		return "short-lived pods in these namespaces pull images for held deletions"
	}
	return "none"
}
