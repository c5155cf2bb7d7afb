package manifest

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pullpace/pace/plugin/cluster"
)

// maxOwners is longer than any real chain of controllers, such as Pod, ReplicaSet, Deployment and an operator's resource.
const maxOwners = 8

// linkOwners counts the pods of a controller once, as in the output of `kubectl get all`.
func (r *Reader) linkOwners(namespace string) {
	inNamespace := func(key OwnerKey) OwnerKey {
		key.Namespace = cmp.Or(key.Namespace, namespace)
		return key
	}
	complete := map[OwnerKey]*object{} // the objects that describe their pods in full
	for _, o := range r.objects {
		if len(o.workloads) > 0 && !slices.ContainsFunc(o.workloads, Workload.isOpen) {
			complete[inNamespace(o.key)] = o
		}
	}
	for _, o := range r.objects {
		if o.controller.Kind == "" || len(o.workloads) == 0 {
			continue
		}
		top := o
		for i := 0; i < maxOwners && complete[inNamespace(top.controller)] != nil; i++ {
			top = complete[inNamespace(top.controller)]
		}
		controller := o.controller.Kind + " " + o.controller.Name
		switch kind, _ := workloadKind(o.key.Kind); {
		case top != o && complete[inNamespace(top.controller)] == nil: // otherwise the owners form a ring
			o.workloads = nil
			o.references = nil
			o.at.entry.dismiss("belongs to " + controller + ", which stands for it")
		case kind == cluster.Pod || kind == cluster.ReplicaSet || kind == cluster.Job: // they do not tell how their controller grows
			r.leaveOut(UnknownPods, o, fmt.Sprintf("its controller, %s, is not in the files", controller))
		}
	}
}
