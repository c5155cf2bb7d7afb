package plugin

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// holdClues is what can be known about a held pod whose reason neither its condition nor a PullBudget gives: the pod is new,
// the controller is down, or the user may not read PullBudgets. The clues are facts from other
// objects. They do not replace the reason, which only the engine decides.
type holdClues struct {
	groups         []view.HeldGroup
	budgets        []v1alpha1.PullBudget
	controllerDown bool
	now            time.Time
}

// complete adds clues to the message of each group that has no reason. pods are the pods of the groups.
func (c holdClues) complete(groups []view.HeldGroup, pods []corev1.Pod) {
	specs := map[[2]string]*corev1.PodSpec{}
	for i := range pods {
		specs[[2]string{pods[i].Namespace, cluster.OwnerOf(&pods[i])}] = &pods[i].Spec
	}
	for i, g := range groups {
		if spec := specs[[2]string{g.Namespace, g.Workload}]; g.Reason == "" && spec != nil {
			groups[i].Message += c.about(g.Namespace, g.Workload, spec)
		}
	}
}

// about returns the clues about the pods of a workload, each after a semicolon.
func (c holdClues) about(namespace, workload string, spec *corev1.PodSpec) string {
	if c.controllerDown {
		return "; the controller is not running"
	}
	for _, g := range c.groups {
		if g.Namespace == namespace && g.Workload == workload && g.Reason != "" {
			return fmt.Sprintf("; other pods of this workload are held as %s: %s", g.Reason, g.Message)
		}
	}
	covering := view.Where(c.budgets, func(b v1alpha1.PullBudget) bool { return kube.CoversPod(&b, namespace, spec) })
	var clues []string
	for _, row := range cluster.RowsAt(covering, c.now) {
		if clue := c.aboutAccount(row); clue != "" {
			clues = view.AppendNew(clues, clue)
		}
	}
	if len(clues) == 0 {
		return ""
	}
	return "; " + view.Few(clues, 3) // a PullBudget may have an account for each node
}

func (c holdClues) aboutAccount(row view.Budget) string {
	account := cluster.Account(row)
	name := wording.Registry(account.Name)
	available, known := row.Available[core.ClassRollout.String()]
	switch {
	case account.Paused != "":
		return name + " is paused: " + account.Paused
	case account.Breaker.State != "":
		return "the circuit breaker of " + name + " is open"
	case !known || row.ReadingTooOld || row.Unlimited:
		return ""
	}
	return fmt.Sprintf("%s has %s available for rollouts, with %s held", name, view.Noun(available, "pull"), view.Noun(row.Held, "pod"))
}
