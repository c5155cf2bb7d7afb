package model

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/plan"
	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/scenario"
)

type image struct {
	id        ImageID
	registry  *registry
	manifests int32
	exempt    bool    // the limiters of its registry do not count it
	refusal   verdict // what its registry answers during an imageFailure, and otherwise accepted
	layers    []*layer
	number    int32        // its first bit in a cache
	alone     [1]container // of a pod that runs only this image
	copies
	uplink *link // shared by the nodes that serve it to others; nil until one of them is asked
}

type layer struct {
	number int32
	size   int64
	copies
}

// names finds things by the names that the scenario gives them.
type names struct {
	registry map[string]*registry
	egress   map[string]*egress
	mirror   map[string]*mirror
	pool     map[string]*pool
	image    map[string]*image
	workload map[string]*workload
	zones    map[string]int32
}

// all returns the things with these names.
func all[T any](index map[string]*T, names []string) []*T {
	out := make([]*T, len(names))
	for i, name := range names {
		out[i] = index[name]
	}
	return out
}

func newWorld(spec *scenario.Spec, replication int, pacer Pacer) *World {
	w := &World{parts{
		names: names{map[string]*registry{}, map[string]*egress{}, map[string]*mirror{}, map[string]*pool{}, map[string]*image{}, map[string]*workload{}, map[string]int32{}},
		spec:  spec, pacer: pacer, horizon: kernel.Time(spec.Horizon),
		streams: kernel.Streams{Seed: spec.Seed, Replication: replication},
		queue:   kernel.NewQueue(1024), actions: map[kernel.Ticket]func(){}, digest: kernel.NewDigest(), firstGrantedAt: map[imageOnNode]kernel.Time{},
		series:  recorder{step: kernel.Time(time.Second), next: kernel.Time(time.Second)},
		now:     -1, // before the start
		moments: []kernel.Time{0},
		kept:    map[PodID]*keptPod{}, pullsFor: map[PodID]PodID{}, pullersAhead: map[PodID][]PodID{},
	}}
	seed := w.streams.Stream(0, "kubelets")
	w.lookSeed = seed.Uint64()
	w.out.FirstPullStart, w.out.LastPullStart = -1, -1
	w.out.Sources = map[Source]int64{}
	w.out.Began = time.Duration(kernel.Never)
	w.out.Clusters = make([]ClusterOutcome, max(len(spec.Clusters), 1))
	for i := range w.out.Clusters {
		w.out.Clusters[i].LastPullStart = -1
		w.planes = append(w.planes, &plane{
			index: i, creator: newPace(spec.Cluster.CreateQPS, spec.Cluster.CreateBurst), binder: newPace(spec.Cluster.BindQPS, spec.Cluster.BindBurst),
			releases: newPace(300, 500), probes: w.streams.Stream(uint64(i), "probes"), destinations: map[PodID]destination{},
			heads: w.streams.Stream(uint64(i), "heads"), preemptors: map[PodID]PodID{}, out: &w.out.Clusters[i],
		})
	}
	for i := range spec.Egress {
		addEgress(w, &spec.Egress[i])
	}
	for i := range spec.Registries {
		addRegistry(w, &spec.Registries[i])
	}
	addImages(w)
	for i := range spec.Mirrors {
		addMirror(w, &spec.Mirrors[i])
	}
	w.nicsOnly = &link{index: len(w.links), fluid: kernel.NewLink(0)}
	w.links = append(w.links, w.nicsOnly)
	pods := 0 // at least this many will be created
	for _, count := range spec.Pods() {
		pods += count
	}
	w.pods, w.out.ReadyAfter, w.out.ReadyAt = make([]pod, 0, pods), make([]time.Duration, 0, pods), make([]time.Duration, 0, pods)
	w.containerStates = make([]containerState, 0, pods)
	addPools(w)
	addWorkloads(w)
	return w
}

func addImages(w *World) {
	layers := map[string]*layer{}
	for i := range w.spec.Images {
		s := &w.spec.Images[i]
		im := &image{id: ImageID(i), number: int32(i) * cacheBits, registry: w.names.registry[s.Registry], manifests: 1}
		im.exempt = s.Exempt
		im.alone[0].image = im
		if s.MultiArch {
			im.manifests = 2
		}
		for _, l := range s.Layers {
			if layers[l.Digest] == nil {
				layers[l.Digest] = &layer{number: int32(len(w.spec.Images))*cacheBits + int32(len(layers)), size: int64(l.Size)}
			}
			if !slices.Contains(im.layers, layers[l.Digest]) { // a layer that occurs twice, such as an empty one, is pulled once
				im.layers = append(im.layers, layers[l.Digest])
			}
		}
		w.images = append(w.images, im)
		w.names.image[s.Name] = im
	}
	w.cacheSize = len(w.images)*int(cacheBits) + len(layers)
	w.purgeMask = make(cache, (w.cacheSize+63)/64)
	for _, im := range w.images {
		w.purgeMask.put(im.number + cachePulled)
	}
}

func addPools(w *World) {
	for i := range w.spec.NodePools {
		s := &w.spec.NodePools[i]
		p := &pool{
			id: PoolID(i), spec: s, plane: w.planes[max(slices.Index(w.spec.Clusters, s.Cluster), 0)], egress: w.names.egress[s.Egress], capacity: int32(s.PodsPerNode),
			pulls: int32(s.Kubelet.MaxParallelImagePulls), qps: newPace(float64(s.Kubelet.RegistryPullQPS), s.Kubelet.RegistryBurst),
			sends: uint8(min(max(s.Runtime.AttemptsOn429, 1), 255)), sandbox: delay(s.Runtime.Sandbox), start: delay(s.Runtime.Start),
			warm: all(w.names.image, s.Warm), daemonSets: all(w.names.image, s.DaemonSets),
		}
		if s.Kubelet.SerializeImagePulls {
			p.pulls = 1
		}
		if a := s.Autoscaler; a != nil {
			p.scaler = &scaler{spec: a, bootTimes: w.streams.Stream(uint64(i), "boot"), zoneOrder: w.streams.Stream(uint64(i), "zones")}
		}
		zones := s.Zones
		if len(zones) == 0 {
			zones = []string{""}
		}
		for _, name := range zones {
			zone, known := w.names.zones[name]
			if !known {
				zone = int32(len(w.names.zones))
				w.names.zones[name] = zone
			}
			g := &group{id: int32(len(w.groups)), pool: p, zone: zone, zoneName: name}
			p.groups, w.groups = append(p.groups, g), append(w.groups, g)
		}
		w.pools = append(w.pools, p)
		w.names.pool[s.Name] = p
	}
	for _, p := range w.pools {
		for range p.spec.Nodes {
			n := p.addNode(w, nil)
			if !p.spec.Cold {
				n.preload(w, p.daemonSets)
			}
		}
	}
}

func addWorkloads(w *World) {
	for i := range w.spec.Workloads {
		s := &w.spec.Workloads[i]
		l := &workload{id: WorkloadID(i), spec: s, plane: w.planes[max(slices.Index(w.spec.Clusters, s.Cluster), 0)], startup: delay(s.Startup), replicas: int32(s.Replicas),
			pools: make([]bool, len(w.pools)), spread: spread{rules: spreadRulesOf(s), byZone: make([]int32, len(w.names.zones)), byGroup: make([]podCounts, len(w.groups))}}
		l.volumeWait = delay(s.VolumeWait)
		if s.Kind == scenario.DaemonSet {
			l.flags |= podDaemon
			l.daemon = &daemonSet{}
		}
		if s.Kind == scenario.StatefulSet {
			l.stateful = &statefulSet{}
		}
		if s.Kind == scenario.CronJob {
			l.cron = &cronJob{due: slices.Collect(w.spec.JobTimes(s)), runs: delay(s.Runs)}
			l.replicas = 0
		}
		if s.Kind == scenario.Rollout {
			l.canary = &canary{step: len(s.Steps), shape: plan.Canary{Routed: s.TrafficRouting != nil}}
			for _, step := range s.Steps {
				l.canary.shape.Steps = append(l.canary.shape.Steps, plan.CanaryStep{SetWeight: step.SetWeight, SetCanaryScale: (*plan.CanaryScale)(step.SetCanaryScale)})
			}
		}
		for j, p := range w.pools {
			l.pools[j] = s.MayUse(p.spec)
		}
		l.plane.hasPriorities = l.plane.hasPriorities || s.Priority != 0
		l.current = l.addSet(w, containersOf(w, s))
		l.last = l.current
		w.workloads = append(w.workloads, l)
		w.names.workload[s.Name] = l
	}
}

// begin builds the state before time zero and queues what will happen. At the same moment faults come first, then pods
// that are pending at zero, then the timeline.
func (w *World) begin() {
	for _, l := range w.workloads {
		if l.spec.RunsAtStart() {
			l.settleIn(w)
		}
	}
	w.now = 0
	w.series.out.ServingAtStart = w.servingPods()
	if w.pacer != nil {
		w.pacer.Begin(w)
	}
	for i := range w.spec.Faults {
		w.expect(kernel.Time(w.spec.Faults[i].At), func() { w.beginFault(i) })
	}
	w.expect(0, w.start)
	for i := range w.spec.Timeline {
		w.expect(kernel.Time(w.spec.Timeline[i].At), func() { w.applyEntry(i) })
	}
	for i, r := range w.registries {
		limiters := w.spec.Registries[i].Limiters
		if len(limiters) == 0 {
			continue
		}
		for j, e := range w.egresses {
			if units, every := w.spec.Egress[j].Foreign.On(limiters[0]); units > 0 && every > 0 {
				f := foreign{limits: r.limiters[0], egress: e, step: float64(every) / float64(units)}
				w.foreigns = append(w.foreigns, f)
				w.queue.Push(f.next(), dueForeign, len(w.foreigns)-1)
			}
		}
	}
}

// settleIn creates the pods of a workload that run before the start.
func (l *workload) settleIn(w *World) {
	if l.canary != nil {
		l.canary.stable, l.current.want = l.current, l.replicas
	}
	if l.spec.Kind == scenario.DaemonSet {
		for _, n := range w.nodes {
			if l.allows(n.pool) && !n.pool.spec.Cold {
				l.daemon.nodes++
				newPod(w, l.current, noWait).runsAlready(w, n)
			}
		}
		return
	}
	for range l.replicas {
		n := l.place(w, nil, sample{})
		if n == nil {
			return // World.start creates the rest
		}
		l.add(w, n, 1)
		n.addFree(-1)
		newPod(w, l.current, noWait).runsAlready(w, n)
	}
}

// runsAlready makes a pod Ready on a node. The node has its images, unless the pool is cold.
func (id PodID) runsAlready(w *World, n *node) {
	p := &w.pods[id]
	s := w.sets[p.set]
	id.placeOn(w, n)
	p.phase = PodRunning
	w.notReady--
	s.pending.remove(w, id)
	s.ready.add(w, id)
	s.workload.noteAvailability(w.now)
	for i, c := range s.containers {
		p.states(&w.parts)[i].started = true
		if !n.pool.spec.Cold {
			n.preload(w, []*image{c.image})
		}
	}
}

// start creates the pods that are pending at zero: on cold pools, of cold workloads, and those that found no capacity.
func (w *World) start() {
	for _, n := range w.nodes {
		if n.pool.spec.Cold {
			n.startDaemonSets(w)
		}
	}
	for _, l := range w.workloads {
		switch {
		case l.cron != nil:
			l.planJob(w)
		case l.stateful != nil:
			l.current.updateBacklog(w)
			l.markDirty(w)
		case l.spec.Kind != scenario.DaemonSet:
			for l.current.total() < l.replicas {
				l.current.createPod(w)
			}
		case l.spec.Cold:
			for _, n := range w.nodes {
				if l.allows(n.pool) && !n.pool.spec.Cold {
					l.startDaemon(w, n)
				}
			}
		}
	}
}

func delay(d scenario.Distribution) kernel.Delay {
	switch {
	case d.Constant != nil:
		return kernel.Constant(*d.Constant)
	case d.LogNormal != nil:
		return kernel.LogNormal(d.LogNormal.P50, d.LogNormal.P99)
	case d.Uniform != nil:
		return kernel.Uniform(d.Uniform.Min, d.Uniform.Max)
	case d.Exponential != nil:
		return kernel.Exponential(d.Exponential.Mean)
	}
	return kernel.Delay{}
}
