package model

import (
	"slices"
	"time"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// Outcome has the raw figures of a run. "Counted pods" belong to workloads or DaemonSets, and were created at zero or
// later.
type Outcome struct {
	// ReadyAfter has how long each wait took, from when a pod was wanted until a pod in its place was Ready. ReadyAt has
	// when that was. Waits that were not over by the horizon are missing. Both lists are ascending.
	ReadyAfter, ReadyAt []time.Duration
	// WithdrawnAfter has the waits that ended because the pod was no longer wanted: after a scale-down or a rollback, or
	// with the node of a DaemonSet's pod. It is ascending.
	WithdrawnAfter []time.Duration
	// Began is when the first wait began.
	Began time.Duration
	// Unfinished counts wanted pods that did not become Ready, whether or not they were created.
	Unfinished int
	// StillWaiting counts the pods that exist and are not Ready at the end, by what they wait for.
	StillWaiting [len(report.Waits{})]int
	// NodesReady is when the last node that joined in the run had all pods of its DaemonSets. It is zero if no node
	// joined, and negative if one still lacks some.
	NodesReady time.Duration
	// Brought is when the last image that came ahead was on its node. It is negative if the pacer was not done.
	Brought time.Duration
	// Replaced is when replaceNodes last replaced a node, and Replacing is how many such entries were still under way at the end.
	Replaced  time.Duration
	Replacing int
	// LongestHold is how long the pacer held a pod, a deletion or a node at most.
	LongestHold time.Duration
	// Pulls counts successful cold pulls.
	Pulls int
	// Sources divides them by cause. It also has the requests that the pull policy Always adds.
	Sources map[Source]int64
	// NewNodes counts the nodes that joined.
	NewNodes int
	// FirstPullStart and LastPullStart are when the registry accepted the first manifest GET of the first and the last
	// cold pull, over all its attempts. They are negative without Pulls.
	FirstPullStart, LastPullStart time.Duration
	// UnitsCharged is what the first limiter of each registry charged the scenario's own clusters.
	UnitsCharged int64
	// Throttled counts answers of 429 to the scenario's own clusters, ThrottledAttempts the pulls that failed because of
	// them, and ForeignThrottled units that others were refused.
	Throttled, ThrottledAttempts, ForeignThrottled int64
	// FailedAttempts counts pulls that failed with a 5xx, a timeout or a reset because of a limiter's status or a
	// registry's random failures. Outages do not count.
	FailedAttempts int64
	// QPSExceeded counts pulls that kubelets refused because of registryPullQPS, PullCalls all pulls.
	QPSExceeded, PullCalls int64
	// QPSExceededPods counts the counted pods that had such a pull.
	QPSExceededPods int64
	// Waits has how long counted pods waited for each cause.
	Waits report.Waits
	// FailedImages has the images that counted pods waited for because they were missing or denied. FailedImageSeconds is the
	// part of the wait for registries in which only such images failed.
	FailedImages       map[FailedImage]bool
	FailedImageSeconds float64
	// Longest is the counted pod that waited longest, Ready or not.
	Longest report.Wait
	// HeldNeverCharged counts pods that were held and then needed no unit.
	HeldNeverCharged int
	// IdleNode is how long nodes added in the run stood without a Ready pod of a workload, in total.
	IdleNode time.Duration
	// NodeHours is how long all nodes ran, in total. Those that are there at the end count until the horizon.
	NodeHours float64
	// Nodes has the number of nodes with Ready pods of each workload at the end. FullestNode has the largest share of a
	// workload's pods on one node. DaemonSets are left out.
	Nodes       map[string]int
	FullestNode map[string]float64
	// Concentration is the largest of those shares that stands for more than one pod.
	Concentration float64
	// Workloads has the figures of each workload, in the order of the scenario.
	Workloads []report.Workload
	// End is when nothing was left to happen, or the horizon. Events counts all events until then, and Digest is their
	// SHA-256.
	End    time.Duration
	Events int64
	Digest [32]byte
	// Due is what the pulls would cost at least: one pull for each node and image that was pulled for the first time in
	// this run. It has an entry for each limiter, in the order of the registries. The bound is computed from it.
	Due []Due
	// Series shows the run over time.
	Series Series
	// Clusters has the figures of each cluster; nil if the scenario names no clusters.
	Clusters []ClusterOutcome
	// Steps are the steps of Rollouts in the order in which they began. StepsLeftOut counts further ones.
	Steps        []StepOutcome
	StepsLeftOut int
}

// waited counts how long a pod waited for something else than images. becomeReady counts the rest there.
func (p *pod) waited(w *World, cause report.Cause, d time.Duration) {
	if p.counted() {
		w.out.Waits[cause] += d.Seconds()
		p.explained += d
	}
}

// unexplained returns the part of a pod's wait until a time that is not counted yet. A start is counted when it begins, and
// may last beyond that time.
func (p *pod) unexplained(until kernel.Time) time.Duration {
	return max(until.Sub(p.created)-p.explained, 0)
}

// endBackOff counts how long a pod was in back-off. It comes before the kubelet does something for the pod.
func (p *pod) endBackOff(w *World) {
	if p.flags&podBackingOff != 0 {
		wait := w.now.Sub(p.syncedAt(w))
		p.waited(w, p.waitsOn(w), wait)
		p.noteFailedImages(w, wait)
		p.flags &^= podBackingOff | podChanged
	}
}

// waitsOn returns what a pod that is not Ready waits for now. Of several failed pulls, the first container's counts.
func (p *pod) waitsOn(w *World) report.Cause {
	switch p.phase {
	case PodGated:
		return report.ForLimit
	case PodPending:
		return report.ForNode
	case PodPulled:
		return report.ForStart
	}
	for _, state := range p.states(&w.parts) {
		switch state.failed {
		case NoCause:
		case Throttled:
			return report.ForLimit
		case QPSExceeded:
			return report.ForKubelet
		default:
			return report.ForRegistry
		}
	}
	return report.ForImages
}

// StepOutcome tells how a step of a Rollout went.
type StepOutcome struct {
	Step
	// Image is the image that the rollout changes.
	Image ImageID
	// Began and Ended are when the step began and was done. Ended is negative if it was not done, or if another revision
	// came.
	Began, Ended time.Duration
	// Opens is how many pods of its revision there may be after a gate. Asked counts the gate's questions, Held is the
	// last Reason to wait, and Went the Reason to go on.
	Opens, Asked int
	Held, Went   string
}

// ClusterOutcome has the figures of one cluster. Units and answers of 429 count only for requests of its nodes. What
// probes were charged is only in the totals.
type ClusterOutcome struct {
	Pulls, Unfinished       int
	UnitsCharged, Throttled int64
	ThrottledAttempts       int64
	LastPullStart           time.Duration
}

// Due is what pulls would cost at least at one limiter, by account. Limiters per EgressIP have an account for each
// address, others have one.
type Due struct {
	Registry RegistryID
	Limiter  int // index in the registry's list
	Units    []int64
	Accounts []Demand // Units has the sums of their waves
	Use      Use
}

// Demand is what was needed from an account. It has a new wave when pods were created after everything before had been
// pulled: no policy can start those pulls earlier.
type Demand struct {
	Waves []Wave
	// Taken is what others took from the account, Others what they had taken when the last pull started.
	Taken, Others int64
	// Served is when the last pull ended.
	Served kernel.Time
}

// Wave is a number of units that were needed since a time.
type Wave struct {
	Since  kernel.Time
	Units  int64
	Before int64 // what others had taken by then
}

func (d *Demand) add(now, since kernel.Time, units int64) {
	last := len(d.Waves) - 1
	if last < 0 || since > d.Served {
		d.Waves = append(d.Waves, Wave{Since: since, Before: d.Others})
		last++
	}
	for ; last > 0 && since < d.Waves[last].Since; last-- { // the pod is older than this wave: it joins an earlier one
		d.Waves[last-1].Units += d.Waves[last].Units
	}
	d.Waves = d.Waves[:last+1]
	d.Waves[last].Since = min(d.Waves[last].Since, since)
	d.Waves[last].Units += units
	d.Served = now
}

// Series shows a run over time in at most some hundred points. Index i stands for the time from i*Step to (i+1)*Step.
type Series struct {
	Step time.Duration
	// Ready and Held count pods at the end of a step. Throttled counts answers of 429 during it, and InFlight is the
	// highest number of pulls at once.
	Ready, Throttled, InFlight, Held []int64
	// Refused counts the pulls that have failed with a 429 by the end of a step.
	Refused []int64
	// Nodes counts the nodes that have all pods of their DaemonSets at the end of a step, and Serving the Ready pods of all other
	// workloads.
	Nodes, Serving []int64
	ServingAtStart int64
	// Remaining is what the first account of each limiter had left at the end of each step.
	Remaining []RemainingSeries
}

// RemainingSeries shows the budget of one limiter over time.
type RemainingSeries struct {
	Registry RegistryID
	Limiter  int // index in the registry's list
	Left     []int64
}

// seriesPoints limits the length of a series. When it is full, each two points become one and the step doubles, so that
// the length of the run need not be known.
const seriesPoints = 512

type recorder struct {
	step, next kernel.Time
	out        Series

	throttled      int64 // all before this step
	inFlight, peak int64
	unreadyNodes   int64 // they joined, and lack a pod of a DaemonSet

	reached func(time.Duration) // hears of each sample; may be nil
}

// sampleUntil adds a point for each step that is over at a time.
func (r *recorder) sampleUntil(w *World, t kernel.Time) {
	for r.next <= t {
		r.sample(w, r.next-1)
		if len(r.out.Ready) == seriesPoints {
			r.halve()
		}
		r.next = kernel.Time(len(r.out.Ready)+1) * r.step
	}
}

func (r *recorder) sample(w *World, t kernel.Time) {
	r.out.Ready = append(r.out.Ready, int64(len(w.out.ReadyAt)))
	r.out.Throttled = append(r.out.Throttled, w.out.Throttled-r.throttled)
	r.out.Refused = append(r.out.Refused, w.out.ThrottledAttempts)
	r.out.InFlight = append(r.out.InFlight, r.peak)
	r.out.Held = append(r.out.Held, w.held)
	nodes := -r.unreadyNodes
	for _, p := range w.pools {
		nodes += int64(p.size)
	}
	r.out.Nodes = append(r.out.Nodes, nodes)
	r.out.Serving = append(r.out.Serving, w.servingPods())
	if r.reached != nil {
		r.reached(time.Duration(t))
	}
	r.throttled, r.peak = w.out.Throttled, r.inFlight
	for i := range r.out.Remaining {
		s := &r.out.Remaining[i]
		left := w.registries[s.Registry].limiters[s.Limiter].accounts[0].Remaining(max(t, w.now))
		s.Left = append(s.Left, left)
	}
}

func (w *World) servingPods() (pods int64) {
	for _, s := range w.sets {
		if s.workload.daemon == nil {
			pods += int64(s.ready.count)
		}
	}
	return pods
}

func (r *recorder) halve() {
	r.step *= 2
	last := func(_, b int64) int64 { return b }
	halve(&r.out.Ready, last)
	halve(&r.out.Nodes, last)
	halve(&r.out.Serving, last)
	halve(&r.out.Held, last)
	halve(&r.out.Refused, last)
	halve(&r.out.Throttled, func(a, b int64) int64 { return a + b })
	halve(&r.out.InFlight, func(a, b int64) int64 { return max(a, b) })
	for i := range r.out.Remaining {
		halve(&r.out.Remaining[i].Left, last)
	}
}

func halve(values *[]int64, join func(a, b int64) int64) {
	all := *values
	for i := range len(all) / 2 {
		all[i] = join(all[2*i], all[2*i+1])
	}
	*values = all[:len(all)/2]
}

func (w *World) outcome() *Outcome {
	o := &w.out
	o.End, o.Began = w.Now(), min(o.Began, w.Now())
	for i := range w.pods {
		p := &w.pods[i]
		if p.phase == PodGated {
			o.LongestHold = max(o.LongestHold, w.now.Sub(p.created))
		}
		if p.counted() && p.phase != PodRunning && p.phase != PodDeleted {
			p.countUnfinished(w)
		}
	}
	for _, mark := range w.kept {
		if !mark.released {
			o.LongestHold = max(o.LongestHold, w.now.Sub(mark.since))
		}
	}
	if w.pacerWants() {
		o.Brought = -1
	}
	w.countMissing()
	for _, s := range w.sets {
		for _, b := range s.backlog.batches {
			s.workload.countUncreated(w, b)
		}
		if l := s.workload; l.daemon != nil && s == l.current {
			l.countOutdated(w)
		}
	}
	for _, c := range o.Clusters {
		o.Pulls += c.Pulls
		o.Unfinished += c.Unfinished
		o.LastPullStart = max(o.LastPullStart, c.LastPullStart)
	}
	if len(o.ReadyAt)+len(o.WithdrawnAfter)+o.Unfinished == 0 && len(w.spec.Timeline) > 0 {
		o.Began = w.spec.Timeline[0].At // no pod was wanted, but perhaps images
	}
	if len(w.spec.Clusters) == 0 {
		o.Clusters = nil
	}
	for _, s := range w.steps {
		o.Steps = append(o.Steps, *s)
	}
	for _, n := range w.nodes {
		n.stopIdle(w)
		if !n.gone {
			o.NodeHours += w.horizon.Sub(max(n.joined, 0)).Hours()
		}
	}
	o.Nodes, o.FullestNode = map[string]int{}, map[string]float64{}
	for _, l := range w.workloads {
		if l.spec.Kind != scenario.DaemonSet {
			pods, fullest := l.fullest()
			o.Nodes[l.spec.Name] = l.footprint(w)
			o.FullestNode[l.spec.Name] = float64(fullest) / float64(max(pods, 1))
			if fullest > 1 {
				o.Concentration = max(o.Concentration, o.FullestNode[l.spec.Name])
			}
		}
		o.Workloads = append(o.Workloads, l.outcome(w.horizon))
	}
	for i, r := range w.registries {
		for j, l := range r.limiters {
			due := Due{Registry: RegistryID(i), Limiter: j, Units: make([]int64, len(l.due)), Accounts: l.due, Use: l.use}
			for account, d := range l.due {
				for _, wave := range d.Waves {
					due.Units[account] += wave.Units
				}
			}
			o.Due = append(o.Due, due)
		}
	}
	w.series.sampleUntil(w, w.now)
	w.series.sample(w, w.now)
	o.Series = w.series.out
	o.Series.Step = time.Duration(w.series.step)
	slices.Sort(o.ReadyAfter)
	slices.Sort(o.WithdrawnAfter)
	o.Digest = w.digest.Sum()
	return o
}

// countUnfinished counts a pod that is not Ready when the run ends.
func (p *pod) countUnfinished(w *World) {
	w.out.StillWaiting[p.waitsOn(w)]++
	w.out.Waits[p.waitsOn(w)] += p.unexplained(w.horizon).Seconds()
	p.noteFailedImages(w, p.unexplained(w.horizon))
	if p.wanted != noWait {
		p.noteWait(w)
	}
	if p.wanted != noWait || w.sets[p.set].isWanted() { // otherwise a pod of the current revision has its clock
		p.plane(w).out.Unfinished++
	}
}

// countMissing counts the pods of DaemonSets that nodes lack at the end. A held node has not got them at all.
func (w *World) countMissing() {
	for _, n := range w.nodes {
		if n.missing == 0 || n.gone {
			continue
		}
		w.out.NodesReady = -1
		if n.held {
			w.out.LongestHold = max(w.out.LongestHold, w.now.Sub(n.joined))
			n.pool.plane.out.Unfinished += int(n.missing)
			if waited := w.now.Sub(n.joined).Seconds(); w.isLongest(n.joined) {
				w.out.Longest = report.Wait{Workload: n.firstDaemon(w), WaitedSeconds: waited, HeldSeconds: waited}
			}
		}
	}
}

// footprint returns on how many nodes a workload has Ready pods.
func (l *workload) footprint(w *World) int {
	nodes := nodeSet{}
	for _, s := range l.sets {
		for id := s.ready.first; id != None; id = w.pods[id].neighbours.after {
			if n := int32(w.pods[id].node); !nodes.has(n) {
				nodes.add(n)
			}
		}
	}
	return int(nodes.count)
}
