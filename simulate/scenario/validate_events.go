package scenario

import (
	"cmp"
	"slices"
	"time"
)

// timelineState is the scenario after some entries of the timeline.
type timelineState struct {
	replicas, revisions, nodes map[string]int
	created, nodesInAll        int
	replaced                   int            // nodes
	daemons                    map[string]int // by pool: the workloads that start a pod on each of its nodes
	tooManyPods                bool           // that has been reported
}

func (d *decoder) validateTimeline() {
	state := timelineState{replicas: map[string]int{}, revisions: map[string]int{}, nodes: map[string]int{}, daemons: map[string]int{}}
	for i, p := range d.NodePools {
		state.nodes[p.Name] = p.Nodes
		state.nodesInAll += p.Nodes
		state.created += p.Nodes * len(p.DaemonSets)
		d.checkPods(itemPath("spec.nodePools", i)+".daemonSets", &state)
	}
	for i := range d.Workloads {
		w := &d.Workloads[i]
		state.replicas[w.Name] = w.Replicas
		if w.Kind == DaemonSet {
			state.replicas[w.Name] = d.addDaemonSet(w, &state)
		}
		if w.Kind == CronJob {
			state.replicas[w.Name] = d.checkCronJob(itemPath("spec.workloads", i), w, maxPods-state.created)
		}
		state.created += state.replicas[w.Name]
		d.checkPods(itemPath("spec.workloads", i), &state)
	}
	if d.isWrong("spec.timeline") {
		return
	}
	order := make([]int, len(d.Timeline))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(d.Timeline[a].At, d.Timeline[b].At) })
	for _, i := range order {
		path := itemPath("spec.timeline", i)
		d.checkTime(path+".at", d.Timeline[i].At)
		d.checkEntry(path, d.Timeline[i], &state)
		d.checkPods(path, &state)
	}
	next := map[string][]*SetImage{} // by workload: its later rollouts, the next one last
	for _, i := range slices.Backward(order) {
		e := &d.Timeline[i]
		if e.SetImage != nil {
			next[e.SetImage.Workload] = append(next[e.SetImage.Workload], e.SetImage)
		}
		if p := e.PrePull; p != nil && p.Image == "" {
			d.fillPrePull(itemPath("spec.timeline", i)+".prePull.image", p, next[p.Workload])
		}
	}
	if len(d.errs) == 0 {
		d.spreadTimeline(order)
		d.fillCapacity()
	}
}

// addDaemonSet notes the pools of a DaemonSet, and returns how many pods it has at the start.
func (d *decoder) addDaemonSet(w *Workload, state *timelineState) (pods int) {
	for i := range d.NodePools {
		if p := &d.NodePools[i]; w.MayUse(p) {
			state.daemons[p.Name]++
			pods += p.Nodes
		}
	}
	return pods
}

// checkPods reports the first place at which a scenario has too many pods. A number that is out of its own range has
// an error already.
func (d *decoder) checkPods(path string, state *timelineState) {
	if state.created > maxPods && !state.tooManyPods {
		d.require(d.wrong[path+".replicas"], path, "makes %d pods in total, want at most %d", state.created, maxPods)
		state.tooManyPods = true
	}
}

// fillPrePull gives a pre-pull the image of the next rollout that changes its container, or any container if it names none.
func (d *decoder) fillPrePull(path string, p *PrePull, later []*SetImage) {
	for _, s := range slices.Backward(later) {
		w := d.workload(p.Workload)
		if p.Container == "" || slices.Equal(w.ContainersNamed(p.Container), w.ContainersNamed(s.Container)) {
			p.Container, p.Image = s.Container, s.Image
			d.noteDefault(path, p.Image, "the one that "+p.Workload+" is rolled to next")
			return
		}
	}
}

// workload returns the workload with a name, or an empty one.
func (d *decoder) workload(name string) *Workload {
	if i, ok := d.names["workloads"].index[name]; ok {
		return &d.Workloads[i]
	}
	return &Workload{}
}

func (d *decoder) checkTime(path string, time time.Duration) {
	d.require(time <= d.Horizon || d.isWrong("spec.horizon"), path, "is %v, want at most %v, when the run ends", time, d.Horizon)
}

// checkEntry checks an entry of the timeline and applies it to the state.
func (d *decoder) checkEntry(path string, e Entry, state *timelineState) {
	if s := e.Scale; s != nil {
		if had, ok := state.replicas[s.Workload]; ok {
			d.require(d.workload(s.Workload).Kind != DaemonSet, path+".scale.workload", "is a DaemonSet, which has no replicas")
			d.require(d.workload(s.Workload).Kind != CronJob, path+".scale.workload", "is a CronJob, whose pods start by its schedule: set its replicas and schedule, or use a Job")
			state.created += max(s.Replicas-had, 0)
			state.replicas[s.Workload] = s.Replicas
		}
	}
	if s := e.SetImage; s != nil {
		field, image, w := path+".setImage.workload", path+".setImage.image", d.workload(s.Workload)
		container, known := d.resolveContainer(path+".setImage.container", w, s.Container)
		_, hasImage := d.names["images"].index[container.Image] // otherwise the workload has an error
		if s.AllContainers && known && hasImage {
			revision := state.revisions[w.Name] + 1
			for _, c := range w.AllContainers() {
				d.nextVersion(image, c.Image, revision)
			}
			isDefault := s.Image == "" || s.Image == d.nextVersion(image, container.Image, revision) // a trace has the defaults filled in
			d.require(s.Container == "" && isDefault, path+".setImage.allContainers", "cannot be combined with container or image")
		}
		if known && hasImage && s.Image == "" {
			s.Image = d.nextVersion(image, container.Image, state.revisions[w.Name]+1)
			d.noteDefault(image, s.Image, "the next version: all layers but the last are those of "+container.Image)
		}
		if s.Image != "" {
			d.resolve(image, s.Image, "images")
		}
		d.require(w.Kind != Job, field, "is a Job, whose template cannot be changed")
		d.require(w.Kind != CronJob, field, "is a CronJob, for which a change of image is not simulated")
		state.created += state.replicas[w.Name]
		state.revisions[w.Name]++
	}
	if r := e.Rollback; r != nil {
		d.require(state.revisions[r.Workload] > 0, path+".rollback.workload", "has no earlier image at that time, because no setImage precedes it")
		state.created += state.replicas[r.Workload]
	}
	if p := e.PrePull; p != nil {
		d.resolveContainer(path+".prePull.container", d.workload(p.Workload), p.Container)
		if p.Image != "" {
			d.resolve(path+".prePull.image", p.Image, "images")
		}
	}
	if a := e.AddNodes; a != nil {
		if p, ok := d.names["nodePools"].index[a.Pool]; ok {
			state.created += a.Count * (state.daemons[a.Pool] + len(d.NodePools[p].DaemonSets))
			state.nodes[a.Pool] += a.Count
			state.nodesInAll += a.Count
			d.require(state.nodesInAll <= maxNodesInAll, path+".addNodes.count", "makes %d nodes in total, want at most %d", state.nodesInAll, maxNodesInAll)
		}
	}
	if r := e.ReplaceNodes; r != nil {
		d.require(!r.Nodes.Percent || r.Nodes.Number <= 100, path+".replaceNodes.nodes", "is %d%%, want at most 100%%", r.Nodes.Number)
		if p, ok := d.names["nodePools"].index[r.Pool]; ok {
			replaced := r.Count(state.nodes[r.Pool])
			state.created += replaced * d.NodePools[p].PodsPerNode
			state.replaced += replaced
			all := state.nodesInAll + state.replaced
			d.require(all <= maxNodesInAll, path+".replaceNodes", "makes %d nodes in total, want at most %d", all, maxNodesInAll)
		}
	}
	if r := e.RemoveNodes; r != nil {
		if p, ok := d.names["nodePools"].index[r.Pool]; ok {
			pool, has := d.NodePools[p], state.nodes[r.Pool]
			d.require(pool.Autoscaler != nil || r.Count <= has, path+".removeNodes.count", "is %d, but the pool has %d nodes at that time", r.Count, has)
			state.created += r.Count * pool.PodsPerNode
			gone := min(has, r.Count)
			state.nodes[r.Pool] -= gone
			state.nodesInAll -= gone
		}
	}
}

func (f *Fault) check(d *decoder, path string) { d.checkTime(path+".at", f.At) }

func (q *QuotaFault) check(d *decoder, path string) {
	if r, ok := d.names["registries"].index[q.Registry]; ok {
		n := len(d.Registries[r].Limiters)
		d.require(q.Limiter >= 0 && q.Limiter < n, path+".limiter", "is %d, but the registry has %d limiters, counted from 0", q.Limiter, n)
	}
}

func (n *NATCollapse) check(d *decoder, path string) {
	d.require(len(n.From) > 0, path+".from", "is empty")
	d.require(!slices.Contains(n.From, n.To), path+".to", "is %q, which is one of those that collapse", n.To)
}

func (c *CachePurge) check(d *decoder, path string) {
	d.require(c.Fraction > 0 && c.Fraction <= 1, path+".fraction", "is %v, want above 0 and at most 1", c.Fraction)
}
