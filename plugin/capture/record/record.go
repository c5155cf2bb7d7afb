// Package record makes the trace of a run from changes in a cluster: when pods were created, released, bound and ready,
// and how their pulls went. The trace has a scenario to start from.
//
// The package reads no cluster and writes nothing. The caller passes it each change.
package record

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/pulled"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/redact"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/scenario"
	"github.com/pullpace/pace/simulate/trace"
)

// Recorder collects one run. It is not safe for concurrent use.
type Recorder struct {
	began  time.Time
	pods   map[types.UID]*trace.Pod
	before map[types.UID]bool // pods that are older than the run, and not part of it
	nodes  map[string]trace.Node
	sizes  map[string]int64
	counts map[types.UID]int32 // the count of each Event so far
	events []timedEvent        // kept until the end, since an Event may come before its pod
}

type timedEvent struct {
	seenAt time.Time
	event  corev1.Event
}

func New(began time.Time) *Recorder {
	return &Recorder{
		began: began, pods: map[types.UID]*trace.Pod{}, before: map[types.UID]bool{}, nodes: map[string]trace.Node{},
		sizes: map[string]int64{}, counts: map[types.UID]int32{},
	}
}

// Before excludes a pod that is older than the run.
func (r *Recorder) Before(p *corev1.Pod) { r.before[p.UID] = true }

func (r *Recorder) Node(n *corev1.Node) {
	node := trace.Node{Name: n.Name, Zone: n.Labels[corev1.LabelTopologyZone], Runtime: n.Status.NodeInfo.ContainerRuntimeVersion}
	if n.CreationTimestamp.After(r.began) {
		node.Created = n.CreationTimestamp.Time
	}
	r.nodes[n.Name] = node
}

// Pod adds a pod, or what has changed of it.
func (r *Recorder) Pod(now time.Time, p *corev1.Pod) {
	if r.before[p.UID] {
		return
	}
	known := r.pods[p.UID]
	if known == nil {
		known = &trace.Pod{Namespace: p.Namespace, Name: p.Name, Created: now, Held: gate.Gated(p)}
		known.Images = lists.Map(inspect.Pulls(&p.Spec), func(pull inspect.Pull) string { return string(pull.Image) })
		if owner := workload.OwnerOf(p); owner.Kind != "Pod" {
			known.Workload = owner.Kind + "/" + owner.Name
		}
		r.pods[p.UID] = known
	}
	setOnce := func(field *time.Time, condition bool) {
		if condition && field.IsZero() {
			*field = now
		}
	}
	setOnce(&known.Released, known.Held && !gate.Gated(p))
	setOnce(&known.Scheduled, p.Spec.NodeName != "")
	setOnce(&known.Ready, cluster.Ready(p))
	known.Node = cmp.Or(p.Spec.NodeName, known.Node)
}

func (r *Recorder) Gone(now time.Time, p *corev1.Pod) {
	if known := r.pods[p.UID]; known != nil {
		known.Gone = now
	}
}

func (r *Recorder) Event(now time.Time, e *corev1.Event) {
	r.events = append(r.events, timedEvent{now, *e})
}

// addEvent adds what an Event says about a pull of the pod.
func (r *Recorder) addEvent(now time.Time, p *trace.Pod, e *corev1.Event) {
	times := int(max(e.Count, 1) - r.counts[e.UID])
	if times <= 0 {
		return // it is no news: a watch that begins anew sends old Events again
	}
	r.counts[e.UID] = max(e.Count, 1)
	image, failed := inspect.FailedPull(e.Reason, e.Message)
	report, succeeded := pulled.Read(e)
	switch {
	case e.Reason == "Pulling":
		if pull := pullOf(p, inspect.Quoted(e.Message, `"`)); pull.Began.IsZero() {
			pull.Began = now
		}
	case succeeded:
		pull := pullOf(p, report.Image)
		pull.Pulled = now
		pull.Took = report.Took
		r.sizes[pull.Image] = max(report.Bytes, r.sizes[pull.Image])
	case failed && feedback.Classify("", e.Message, "").Class == feedback.Throttled:
		pullOf(p, image).Throttled += times
	case failed:
		pullOf(p, image).Failed += times
	}
}

// pullOf returns the pull of an image, and adds it to the pod if it is new.
func pullOf(p *trace.Pod, image string) *trace.Pull {
	if image == "" {
		return &trace.Pull{} // the Event does not name the image: ignore it
	}
	if known, _, ok := inspect.NormalImage(image); ok {
		image = string(known)
	} else {
		image = redact.Value(image) // it may be invalid because it has credentials
	}
	i := slices.IndexFunc(p.Pulls, func(pull trace.Pull) bool { return pull.Image == image })
	if i < 0 {
		i, p.Pulls = len(p.Pulls), append(p.Pulls, trace.Pull{Image: image})
	}
	return &p.Pulls[i]
}

// Run returns what was recorded so far. Pods are in the order of their creation.
func (r *Recorder) Run(now time.Time) trace.Run {
	run := trace.Run{Begin: trace.Begin{At: r.began, Until: now, Policy: "none"}}
	for _, e := range r.events {
		if p := r.pods[e.event.InvolvedObject.UID]; p != nil {
			r.addEvent(e.seenAt, p, &e.event)
		}
	}
	run.Nodes = lists.Map(slices.Sorted(maps.Keys(r.nodes)), func(name string) trace.Node { return r.nodes[name] })
	run.Images = lists.Map(slices.Sorted(maps.Keys(r.sizes)), func(name string) trace.Image { return trace.Image{Name: name, Bytes: r.sizes[name]} })
	for _, p := range r.pods {
		run.Pods = append(run.Pods, *p)
		if p.Held {
			run.Begin.Policy = "pace"
		}
	}
	slices.SortFunc(run.Pods, func(a, b trace.Pod) int {
		return cmp.Or(a.Created.Compare(b.Created), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	run.Scenario = string(draftScenario(run, r.sizes).YAML())
	return run
}

// draftScenario returns a scenario with what the run shows. The user has to add the limits of registries.
func draftScenario(run trace.Run, sizes map[string]int64) *draft.Scenario {
	used, hosts, pods := sets.New[string](), sets.New[string](), map[string][]trace.Pod{}
	for _, p := range run.Pods {
		if len(p.Images) > 0 {
			key := p.Namespace + "/" + cmp.Or(p.Workload, "Pod/"+p.Name)
			pods[key] = append(pods[key], p)
		}
		for _, image := range p.Images {
			used.Insert(image)
			hosts.Insert(core.Image(image).Host())
		}
	}
	later := slices.DeleteFunc(slices.Clone(run.Nodes), func(n trace.Node) bool { return n.Created.IsZero() })
	spec := draft.Spec{
		Replications:      200,
		Horizon:           max(2*run.Begin.Until.Sub(run.Begin.At).Round(time.Minute), 10*time.Minute),
		RegistriesComment: "Add limiters: a recording does not show the registry's rate limit.",
		Egress:            []draft.Egress{{Name: "nat"}},
		EgressComment:     "A guess: all nodes share one egress IP.",
		NodePools:         []draft.NodePool{{Name: "nodes", Nodes: len(run.Nodes) - len(later), Egress: "nat", PodsPerNode: 110}},
		Policies:          []draft.Policy{{Name: "none", Unpaced: &draft.Empty{}}, {Name: "pace", Pace: &draft.Pace{}}},
	}
	for _, host := range sets.List(hosts) {
		spec.Registries = append(spec.Registries, draft.Registry{Name: host, Host: host})
	}
	for _, name := range sets.List(used) {
		layer := draft.Layer{Digest: name, Size: scenario.Size(max(sizes[name], 1))}
		spec.Images = append(spec.Images, draft.Image{Name: name, Registry: core.Image(name).Host(), Layers: []draft.Layer{layer}})
	}
	for _, n := range later {
		spec.Timeline = append(spec.Timeline, draft.Event{At: n.Created.Sub(run.Begin.At).Round(time.Second), AddNodes: &draft.AddNodes{Pool: "nodes", Count: 1}})
	}
	// All pods of a workload come at the start.
	for _, name := range slices.Sorted(maps.Keys(pods)) {
		first := pods[name][0]
		spec.Timeline = append(spec.Timeline, draft.Event{Scale: &draft.Scale{Workload: name, Replicas: len(pods[name])}})
		spec.Workloads = append(spec.Workloads, draft.Workload{
			Name: name, Images: first.Images, Replicas: new(0), Namespace: first.Namespace, Startup: &draft.Constant{Constant: startup(pods[name])},
		})
	}
	return &draft.Scenario{
		Title: "Written from a recorded run. Comments mark what the recording does not show; fill that in before you rely on a prediction.",
		Name:  "recorded",
		Spec:  spec,
	}
}

// startup returns the median time from a pod's last pull until it was ready.
func startup(pods []trace.Pod) time.Duration {
	var all []time.Duration
	for _, p := range pods {
		var last time.Time
		for _, pull := range p.Pulls {
			last = quota.Later(last, pull.Pulled)
		}
		if !last.IsZero() && p.Ready.After(last) {
			all = append(all, p.Ready.Sub(last))
		}
	}
	if len(all) == 0 {
		return 0
	}
	slices.Sort(all)
	return all[len(all)/2].Round(time.Millisecond)
}
