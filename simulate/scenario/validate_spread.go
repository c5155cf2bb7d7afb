package scenario

import "slices"

// checkSpread checks the topology spread constraints and the anti-affinity of a workload.
func (w *Workload) checkSpread(d *decoder, path string) {
	for i, c := range w.TopologySpreadConstraints {
		item := itemPath(path+".topologySpreadConstraints", i)
		twice := slices.ContainsFunc(w.TopologySpreadConstraints[:i], func(other SpreadConstraint) bool {
			return other.TopologyKey == c.TopologyKey && other.WhenUnsatisfiable == c.WhenUnsatisfiable
		})
		d.require(!twice, item, "repeats the topologyKey and whenUnsatisfiable of an earlier constraint, which Kubernetes does not allow")
		if c.TopologyKey == ZoneKey && c.WhenUnsatisfiable == DoNotSchedule {
			w.requireZones(d, item)
		}
	}
	for i, term := range w.PodAntiAffinity {
		if term.TopologyKey == ZoneKey && !term.Preferred {
			w.requireZones(d, itemPath(path+".podAntiAffinity", i))
		}
	}
}

// requireZones refuses a rule about zones if the workload may run on nodes without a zone, which would all count as one.
func (w *Workload) requireZones(d *decoder, path string) {
	for _, p := range d.NodePools {
		d.require(!w.MayUse(&p) || len(p.Zones) > 0, path, "spreads pods over zones, but node pool %q has none: add zones, such as zones: [a, b, c]", p.Name)
	}
}
