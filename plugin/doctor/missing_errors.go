package doctor

import (
	"slices"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/view"
)

// judgeMissingError says how to get the error of a pull whose status only says that the kubelet backs off.
func (e *exam) judgeMissingError(f failure, fault feedback.Fault) feedback.Fault {
	if fault.Part != feedback.AtNode {
		fault.Part = feedback.Unclear
	}
	fault.Cause = "no error is left to read, because the pod's status only says that the kubelet backs off, and no Event has the error any more"
	fault.Remedy = "to get the error, "
	if !e.wasRead(Events) || e.Cut[Events] != "" {
		fault.Cause = "no error could be read, because the pod's status only says that the kubelet backs off, and not all Events were read"
		fault.Remedy += "run `" + shell.Command("kubectl describe pod %s -n %s", f.pod, f.namespace) + "` as a user who may list Events. If it shows none, "
	}
	if recreateCommand(f.named) != "" {
		fault.Remedy += "recreate the pod with `" + shell.Command("kubectl delete pod %s -n %s", f.pod, f.namespace) + "`, and run doctor again"
	} else { // nothing would replace the pod, or its owner would count the deletion as a failure
		fault.Remedy += "watch `" + shell.Command("kubectl get pod %s -n %s -o yaml --watch", f.pod, f.namespace) + "`, whose status shows it briefly after each attempt, about every 5 minutes"
	}
	fault.Remedy += ". Or read the kubelet's log on " + f.node + ": `journalctl -u kubelet | grep -i pull`"
	return fault
}

// factUnknownCause marks a finding whose error is missing. The headline of the page depends on it.
const factUnknownCause = "unknown cause"

func hasNoError(f view.Finding) bool {
	return slices.ContainsFunc(f.Facts, func(fact view.Fact) bool { return fact.Name == factUnknownCause })
}
