package scenario

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/simulate/limiter"
	"github.com/pullpace/pace/simulate/report"
)

// These rules compare the fields of a type with each other and with the rest of the file. Rules for single fields are in
// their tags.

func (s *Spec) check(d *decoder, path string) {
	_, err := time.Parse(timeOfDay, s.Start)
	d.require(err == nil || !d.given(path+".start"), path+".start", "is %q, want a time of day such as 08:00", s.Start)
}

func (c *Cluster) check(d *decoder, path string) {
	d.require(c.CreateQPS == 0 || c.CreateBurst > 0, path+".createBurst", "is 0, want at least 1, or createQPS 0")
	d.require(c.BindQPS == 0 || c.BindBurst > 0, path+".bindBurst", "is 0, want at least 1, or bindQPS 0")
}

func (r *Registry) check(d *decoder, path string) {
	for _, problem := range (&v1alpha1.PullBudgetSpec{Registry: r.Host}).Validate() {
		d.require(false, path+".host", "is %q: %s", r.Host, problem.Detail)
	}
	host := core.RegistryHost(r.Host)
	d.require(d.hosts[host] == "", path+".host", "is already used by %s", d.hosts[host])
	d.hosts[host] = path
	if r.Knee != nil && !d.isWrong(path+".bandwidth") {
		r.checkKnee(d, path+".knee")
	}
}

func (r *Registry) checkKnee(d *decoder, path string) {
	d.require(r.Bandwidth > 0, path, "requires a bandwidth for the registry, such as bandwidth: 10Gbps")
	d.require(r.Knee.Floor < r.Bandwidth, path+".floor", "must be lower than the registry's bandwidth")
	// A download crosses only the narrower of the two links, so the knee would silently have no effect.
	for _, e := range d.Egress {
		d.require(e.Bandwidth == 0 || e.Bandwidth >= r.Bandwidth, path,
			"cannot be simulated behind egress group %q, which has less bandwidth than the registry: lower the registry's bandwidth to the group's", e.Name)
	}
}

func (f *Failures) check(d *decoder, path string) {
	d.require(f.Status == "" || d.given(path+".fraction"), path+".fraction", "is missing: specify the share of pulls that fail, such as 0.05")
}

func (l *Limiter) check(d *decoder, path string) {
	d.require(l.Rate.Units <= maxUnits, path+".rate", "is %d at a time, want at most %d", l.Rate.Units, maxUnits)
	d.require(l.Window == 0 || l.Phase < l.Window, path+".phase", "is %v, want less than the window of %v", l.Phase, l.Window)
	d.require(l.Spent == 0 || l.Spent <= l.Config().Limit, path+".spent", "is %d, want at most the whole quota of %d", l.Spent, l.Config().Limit)
	d.require(l.SpentFor == 0 || l.SpentFor <= l.Window, path+".spentFor", "is %v, want at most the window of %v", l.SpentFor, l.Window)
	if !d.broken[path] {
		_, err := limiter.New(l.Config())
		d.require(err == nil, path, "%v", err)
	}
}

func (l *LogNormal) check(d *decoder, path string) {
	d.require(l.P99 >= l.P50, path+".p99", "is %v, want at least p50, which is %v", l.P99, l.P50)
}

func (u *Uniform) check(d *decoder, path string) {
	d.require(u.Max >= u.Min, path+".max", "is %v, want at least min, which is %v", u.Max, u.Min)
}

func (f *Foreign) check(d *decoder, path string) {
	d.require(f.PerWindow == 0 || f.Per == 0, path, "wants perWindow, or per and every, not both")
	d.require((f.Per == 0) == (f.Every == 0) || d.broken[path], path, "wants both per and every: the number of units, and the period")
	d.require(f.PerWindow == 0 || slices.ContainsFunc(d.Registries, firstIsWindowed), path+".perWindow",
		"requires a registry whose first limiter has a window; write per and every instead")
	if d.broken[path] {
		return
	}
	units := 0.0
	for _, r := range d.Registries {
		if f.PerWindow > 0 && firstIsWindowed(r) && r.Limiters[0].Window > 0 {
			units += float64(f.PerWindow) * d.Horizon.Seconds() / r.Limiters[0].Window.Seconds()
		}
	}
	if f.Every > 0 {
		units = float64(f.Per) * d.Horizon.Seconds() / f.Every.Seconds()
	}
	d.require(units <= maxForeign, path, "is %.0f units until the horizon, want at most %d", units, maxForeign)
}

func firstIsWindowed(r Registry) bool { return len(r.Limiters) > 0 && r.Limiters[0].Windowed() }

func (m *Mirror) check(d *decoder, path string) {
	d.require(!m.Peers || !m.SingleFlight && len(m.Warm) == 0, path+".peers", "is true, which cannot be combined with singleFlight or warm")
	d.require(len(m.For) > 0, path+".for", "is empty, but a mirror needs at least one registry")
	for i, warm := range m.Warm {
		if k, ok := d.names["images"].index[warm]; ok {
			from := d.Images[k].Registry
			d.require(slices.Contains(m.For, from), itemPath(path+".warm", i), "comes from %q, which the mirror does not serve", from)
		}
	}
}

func (p *NodePool) check(d *decoder, path string) {
	d.checkCluster(path+".cluster", p.Cluster)
	d.collect(path+".zones", "zone", reflect.ValueOf(p.Zones))
	p.checkLabels(d, path+".labels")
	d.require(!p.Cold || len(p.Warm) == 0, path+".warm", "cannot be combined with cold, which starts nodes without images")
	d.nodesAtMost += p.Nodes
	if a := p.Autoscaler; a != nil {
		d.require(a.Max >= p.Nodes, path+".autoscaler.max", "is %d, want at least the current %d", a.Max, p.Nodes)
		d.nodesAtMost += max(a.Max-p.Nodes, 0)
	}
	d.require(d.nodesAtMost <= maxNodesInAll || d.broken[path], path, "makes %d nodes in total, want at most %d", d.nodesAtMost, maxNodesInAll)
}

func (k *Kubelet) check(d *decoder, path string) {
	d.require(!k.SerializeImagePulls || k.MaxParallelImagePulls <= 1, path+".maxParallelImagePulls",
		"is %d, which kubelets reject in combination with serializeImagePulls", k.MaxParallelImagePulls)
	d.require(k.RegistryPullQPS == 0 || k.RegistryBurst > 0, path+".registryBurst", "is 0, want at least 1, or registryPullQPS 0")
}

func (a *Autoscaler) check(d *decoder, path string) {
	d.require(a.BatchIdle <= a.BatchMax || d.isWrong(path+".batchMax"), path+".batchIdle", "is %v, want at most batchMax, which is %v", a.BatchIdle, a.BatchMax)
}

func (i *Image) check(d *decoder, path string) {
	seen := map[string]bool{}
	for j, l := range i.Layers {
		field := itemPath(path+".layers", j)
		d.require(l.Digest != "" && len(l.Digest) <= maxName, field+".digest", "is %q, want a word", l.Digest)
		d.require(!seen[l.Digest], field+".digest", "is %q, which the image already has", l.Digest)
		d.require(l.Size <= maxLayer, field+".size", "is more than 1024Gi")
		known, shared := d.sizes[l.Digest]
		d.require(!shared || known == l.Size, field+".size", "is %d bytes, but layer %q of another image is %d; layers with the same digest must have the same size", l.Size, l.Digest, known)
		seen[l.Digest] = true
		if !d.isWrong(field + ".size") {
			d.sizes[l.Digest] = l.Size
		}
	}
}

func (w *Workload) check(d *decoder, path string) {
	w.checkContainers(d, path)
	d.require(isName(w.Namespace), path+".namespace", "is %q, want a word", w.Namespace)
	d.checkCluster(path+".cluster", w.Cluster)
	for i, s := range w.Steps {
		d.require(s.SetCanaryScale == nil || w.TrafficRouting != nil, itemPath(path+".steps", i)+".setCanaryScale", "requires trafficRouting, as in Argo Rollouts")
	}
	w.checkSpread(d, path)
	w.checkStrategy(d, path+".strategy")
	for i, n := range w.NodePools {
		if p, ok := d.names["nodePools"].index[n]; ok && len(d.Clusters) > 0 {
			poolCluster := d.NodePools[p].Cluster
			d.require(poolCluster == w.Cluster, itemPath(path+".nodePools", i), "is %q in cluster %q, but the workload is in %q", n, poolCluster, w.Cluster)
		}
	}
	w.checkNodeSelector(d, path+".nodeSelector")
	if w.Kind != DaemonSet && w.RunsAtStart() && !d.broken[path] && d.knowsCapacity() {
		d.running[w.Cluster] += w.Replicas
		room := d.roomFor(&Workload{Cluster: w.Cluster})
		d.require(d.running[w.Cluster] <= room, path+".replicas", "makes %d pods that run at the start, but the nodes have capacity for %d: "+
			"add nodes, or set cold: true for pods that start as pending", d.running[w.Cluster], room)
		own := d.roomFor(w)
		d.require(w.Replicas <= own, path+".replicas", "is %d, but the workload's node pools have capacity for %d", w.Replicas, own)
	}
}

func (w *Workload) checkStrategy(d *decoder, path string) {
	surge, unavailable := w.Strategy.MaxSurge, w.Strategy.MaxUnavailable
	if w.Strategy.Type == Recreate {
		const onlyRolling = "is only for type RollingUpdate: Recreate replaces all pods at once"
		d.require(w.Kind == Deployment, path+".type", "is Recreate, which only a Deployment can have")
		d.require(surge.Number == 0, path+".maxSurge", onlyRolling)
		d.require(unavailable.Number == 0, path+".maxUnavailable", onlyRolling)
		return
	}
	rolls := w.Kind == Deployment || w.Kind == Rollout || w.Kind == DaemonSet
	if w.Kind == DaemonSet {
		d.require(surge.Number == 0 || unavailable.Number == 0, path, "has maxSurge and maxUnavailable above 0: Kubernetes allows a DaemonSet only one of them")
		d.require(!surge.Percent || surge.Number <= 100, path+".maxSurge", "is %d%%, want at most 100%%", surge.Number)
	}
	d.require(!unavailable.Percent || unavailable.Number <= 100, path+".maxUnavailable", "is %d%%, want at most 100%%", unavailable.Number)
	d.require(!rolls || surge.Number > 0 || unavailable.Number > 0, path, "has maxSurge and maxUnavailable 0, so a rollout could never progress")
}

// checkCluster checks the cluster of something. It is needed only if the scenario names clusters.
func (d *decoder) checkCluster(path, cluster string) {
	switch {
	case len(d.Clusters) == 0:
		d.require(cluster == "", path, "is %q, but spec.clusters names none", cluster)
	case d.given(path):
		d.resolve(path, cluster, "clusters")
	default:
		d.require(false, path, "is required, because spec.clusters names several")
	}
}

// roomFor returns how many pods fit on the node pools that a workload may use.
func (d *decoder) roomFor(w *Workload) int {
	room := 0
	for _, p := range d.NodePools {
		if w.MayUse(&p) {
			room += p.Nodes * p.PodsPerNode
		}
	}
	return room
}

// knowsCapacity is false if a figure that roomFor needs has an error. A shortage would only be a consequence of that error.
func (d *decoder) knowsCapacity() bool {
	for i := range d.NodePools {
		pool := itemPath("spec.nodePools", i)
		if d.isWrong(pool+".nodes") || d.isWrong(pool+".podsPerNode") {
			return false
		}
	}
	return !d.isWrong("spec.nodePools")
}

// check applies the rules of the API to the policy and the budgets. A budget without a host gets that of its registry.
func (p *Pace) check(d *decoder, path string) {
	adopt := func(path string, errs field.ErrorList) {
		for _, e := range errs {
			d.require(false, path+strings.TrimPrefix(e.Field, "spec"), "%s", e.ErrorBody())
		}
	}
	adopt(path+".policy", p.Policy.Validate())
	for _, n := range slices.Sorted(maps.Keys(p.Budgets)) {
		full, budget := path+".budgets["+n+"]", p.Budgets[n]
		if r, ok := d.resolve(full, n, "registries"); ok {
			host := d.Registries[r].Host
			budget.Registry = cmp.Or(budget.Registry, host)
			p.Budgets[n] = budget
			d.require(core.RegistryHost(budget.Registry) == core.RegistryHost(host), full+".registry", "is %q, but the registry %s is %q", budget.Registry, n, host)
			adopt(full, budget.Validate())
		}
	}
}

func (g *Goal) check(d *decoder, path string) {
	d.require(slices.Contains(report.Ops(), g.Op), path+".op", "is %q, want %s", g.Op, strings.Join(report.Ops(), ", "))
	metric, err := report.MetricOf(g.Metric)
	d.require(err == nil, path+".metric", "%v", err)
	d.require(err != nil || metric.Seconds() || !g.Value.Duration, path+".value", "is a duration, but %s counts %s", g.Metric, metric.Unit)
	err = metric.CheckValue(g.Value.Number)
	d.require(err == nil, path+".value", "%v", err)
}
