package scenario

import (
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation"
)

// checkLabels checks the labels of a node pool.
func (p *NodePool) checkLabels(d *decoder, path string) {
	for _, key := range slices.Sorted(maps.Keys(p.Labels)) {
		full, values := path+"["+key+"]", p.Labels[key]
		d.checkLabel(full, key, values...)
		d.require(len(values) > 0 || d.broken[full], full, "is empty: want a value, such as spot")
		d.require(len(values) <= 1 || p.Autoscaler != nil, full, "has %d values, but only an autoscaler chooses among values: write one", len(values))
	}
}

// checkNodeSelector checks that a workload selects some of the nodes that are simulated.
func (w *Workload) checkNodeSelector(d *decoder, path string) {
	if len(w.NodeSelector) == 0 {
		return
	}
	for _, key := range slices.Sorted(maps.Keys(w.NodeSelector)) {
		full, value := path+"["+key+"]", w.NodeSelector[key]
		d.checkLabel(full, key, value)
		isKnown := slices.ContainsFunc(d.NodePools, func(p NodePool) bool { return p.Labels[key] != nil })
		hint := ""
		if slices.Contains(d.fieldNames(reflect.TypeFor[Workload]()), key) {
			hint = "; if the workload's field is meant, indent it less"
		}
		d.require(isKnown || d.broken["spec.nodePools"], full, "selects nodes, but there is no such label in nodePools[].labels%s", hint)
		for i := range d.NodePools {
			if p := &d.NodePools[i]; w.couldAskFor(p) {
				d.require(p.Labels[key][0] == value, full, "is %q, but the simulated nodes of pool %q all get its first value, %q: "+
					"put %q first, or write one pool for each value", value, p.Name, p.Labels[key][0], value)
			}
		}
	}
	matches := slices.ContainsFunc(d.NodePools, func(p NodePool) bool { return w.MayUse(&p) })
	d.require(matches || d.broken[parentOf(path)] || d.broken["spec.nodePools"], path,
		"matches no node pool that the workload may use: add these labels to one, as labels: {key: value}")
}

// couldAskFor reports whether a pool has all labels that the workload selects, with any of their values.
func (w *Workload) couldAskFor(p *NodePool) bool {
	for key, value := range w.NodeSelector {
		if !slices.Contains(p.Labels[key], value) {
			return false
		}
	}
	return w.names(p)
}

func (d *decoder) checkLabel(path, key string, values ...string) {
	d.require(key != string(ZoneKey), path, "is set by the simulator: list the zones in nodePools[].zones, and choose among pools with workloads[].nodePools")
	d.require(key != string(HostnameKey), path, "is set by the simulator: to choose one node, give it a pool of its own")
	d.require(len(validation.IsQualifiedName(key)) == 0, path, "is not a valid label key: want one such as team or karpenter.sh/capacity-type")
	for _, value := range values {
		d.require(len(validation.IsValidLabelValue(value)) == 0, path,
			"is %q, want a label value: letters, digits and any of . _ - between them, at most %d", value, validation.LabelValueMaxLength)
	}
}
