package doctor

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/internal/shell"
	"github.com/pullpace/pace/pacer/core/feedback"
)

// isSuperseded reports whether a failure is that of a pod which never ran, and whose revision its StatefulSet has left.
func (e *exam) isSuperseded(f failure) bool {
	if !f.ongoing || f.named == nil || !workload.Is[workload.Ordered](f.owner.Kind) || f.ofSandbox() || f.named.Status.Phase == corev1.PodRunning {
		return false
	}
	for i := range e.StatefulSets {
		if s := &e.StatefulSets[i]; s.Namespace == f.namespace && s.Name == f.owner.Name {
			set, _ := workload.As[workload.Ordered](s)
			return set.HasLeftRevision(f.named)
		}
	}
	return false
}

// judgeSuperseded replaces the advice about the image, because the template may be corrected already.
func judgeSuperseded(f failure, fault feedback.Fault) feedback.Fault {
	fault.Part = feedback.AtImage
	fault.Cause = "pod " + f.pod + " has a revision that StatefulSet " + f.namespace + "/" + f.owner.Name + " has left, and a StatefulSet does not replace a pod that is not Ready"
	fault.Remedy = "delete the pod, so that it is created from the current template: `" + shell.Command("kubectl delete pod %s -n %s", f.pod, f.namespace) + "`"
	return fault
}
