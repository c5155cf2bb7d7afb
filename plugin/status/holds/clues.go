package holds

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// Clues is what can be known about a held pod whose reason neither its condition nor a PullBudget gives: the pod is new,
// the controller is down, or the user may not read PullBudgets. The clues are facts from other
// objects. They do not replace the reason, which only the engine decides.
type Clues struct {
	Groups         []view.HeldGroup
	Budgets        []v1alpha1.PullBudget
	ControllerDown bool
	Now            time.Time
}

// Complete adds clues to the message of each group that has no reason. pods are the pods of the groups.
func (c Clues) Complete(groups []view.HeldGroup, pods []corev1.Pod) {
	specs := map[[2]string]*corev1.PodSpec{}
	for i := range pods {
		specs[[2]string{pods[i].Namespace, cluster.OwnerOf(&pods[i])}] = &pods[i].Spec
	}
	for i, g := range groups {
		if spec := specs[[2]string{g.Namespace, g.Workload}]; g.Reason == "" && spec != nil {
			groups[i].Message += c.About(g.Namespace, g.Workload, spec)
		}
	}
}

// About returns the clues about the pods of a workload, each after a semicolon.
func (c Clues) About(namespace, workload string, spec *corev1.PodSpec) string {
	if c.ControllerDown {
		return "; the controller is not running"
	}
	for _, g := range c.Groups {
		if g.Namespace == namespace && g.Workload == workload && g.Reason != "" {
			return fmt.Sprintf("; other pods of this workload are held as %s: %s", g.Reason, g.Message)
		}
	}
	covering := lists.Filter(c.Budgets, func(b v1alpha1.PullBudget) bool { return ruleset.CoversPod(&b, namespace, spec) })
	var clues []string
	for _, row := range cluster.RowsAt(covering, c.Now) {
		if clue := c.aboutAccount(row); clue != "" {
			clues = lists.AppendNew(clues, clue)
		}
	}
	if len(clues) == 0 {
		return ""
	}
	return "; " + prose.Few(clues, 3) // a PullBudget may have an account for each node
}

func (c Clues) aboutAccount(row view.Budget) string {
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
	return fmt.Sprintf("%s has %s available for rollouts, with %s held", name, prose.Plural(available, "pull"), prose.Plural(row.Held, "pod"))
}
