package doctor

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// checkAlwaysBlocks names the containers that could start from an image on a node, but whose imagePullPolicy makes them
// wait for a registry that is down or throttling.
func (e checks) checkAlwaysBlocks() {
	failing := sets.New[*corev1.Pod]()
	for _, f := range e.failures {
		if f.ongoing && isOutage(f.Class) {
			failing.Insert(f.named)
		}
	}
	down := e.unavailableRegistries()
	rules := remembering(enforcingRules)
	var blocked []affectedPod
	containers := map[string]int{}
	hosts := sets.New[string]()
	for _, p := range e.activePods {
		if !failing.Has(p) && !gate.Gated(p) {
			continue
		}
		for _, c := range slices.Concat(p.Spec.InitContainers, p.Spec.Containers) {
			pull := e.imageOf(c.Image)
			if c.ImagePullPolicy != corev1.PullAlways || !down.Has(pull.Host) || runsOrSucceeded(p, c.Name) {
				continue
			}
			// Without Pace, a pod stays on its node, so an image on another node would not help it.
			nodes := e.holders(pull.Image)
			movable := e.Controller.Installed && (gate.Gated(p) || e.treatmentOf(p, rules(pull.Host)) != leftAlone)
			if nodes.Has(p.Spec.NodeName) || len(nodes) > 0 && movable {
				blocked = append(blocked, e.affected(p))
				containers[fmt.Sprintf("%s of %s", c.Name, workloadName(e.workloadOf(p)))]++
				e.blockedByAlways.Insert(e.workloadOf(p))
				hosts.Insert(pull.Host)
			}
		}
	}
	if len(blocked) == 0 {
		return
	}
	names := lists.Map(byFrequency(containers), func(c view.Counted) string { return c.Name })
	f := view.Finding{
		Severity: fail, Registry: sets.List(hosts)[0],
		Text: fmt.Sprintf("imagePullPolicy Always keeps %s %s from starting while pulls from %s fail, although nodes have the image",
			prose.ByCount(len(names), "container", "containers"), firstThree(names), firstThree(sets.List(hosts))),
		Facts: optionalFact("container", prose.Few(names, 10), Pods),
		Fix:   "set imagePullPolicy to IfNotPresent for " + prose.ByCount(len(names), "this container", "these containers") + ". For an injected sidecar, change the injector's configuration",
	}
	countReach(&f, blocked)
	e.addWarning(f)
}

// mayHaveOutage reports whether a registry fails or throttles pulls now, or whether that could be hidden.
func (e *exam) mayHaveOutage() bool {
	return len(e.unavailableRegistries()) > 0 || len(e.held) > 0 && e.lacks(Budgets) || len(e.failures) > 0 && e.lacks(Events)
}

func isOutage(c feedback.Class) bool { return c == feedback.Throttled || c.OfRoute() }

// unavailableRegistries returns the registries that fail or throttle pulls now. While a circuit breaker is open, no pod
// may be trying.
func (e *exam) unavailableRegistries() sets.Set[string] {
	hosts := sets.New[string]()
	for _, f := range e.allFailures {
		if f.ongoing && isOutage(f.Class) {
			hosts.Insert(f.host)
		}
	}
	for _, b := range e.Budgets {
		if slices.ContainsFunc(b.Status.Accounts, func(a v1alpha1.AccountStatus) bool { return isOutage(a.OpenFor()) }) {
			hosts.Insert(inspect.Host(b.Spec.Registry))
		}
	}
	return hosts
}

// nodesWith returns the nodes that list an image or have run it. A node lists only its largest images.
func (e *exam) nodesWith(image core.Image) sets.Set[string] {
	nodes := nodesUnder(e.runningPods[image])
	for _, l := range e.listings()[image] {
		nodes.Insert(l.node)
	}
	return nodes
}

// runsOrSucceeded reports whether the kubelet has no need to start a container.
func runsOrSucceeded(p *corev1.Pod, container string) bool {
	return slices.ContainsFunc(slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses), func(s corev1.ContainerStatus) bool {
		return s.Name == container && (s.State.Running != nil || s.State.Terminated != nil && s.State.Terminated.ExitCode == 0)
	})
}
