// Package record makes the trace of a run from changes in a cluster: when pods were created, released, bound and ready,
// and how their pulls went. The trace has a scenario to start from.
//
// The package reads no cluster and writes nothing. The caller passes it each change.
package record

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/pacer/kube/pulled"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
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
		known.Images = view.Each(kube.Pulls(&p.Spec), func(pull kube.Pull) string { return string(pull.Image) })
		if owner := kube.OwnerOf(p); owner.Kind != "Pod" {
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
	image, failed := kube.FailedPull(e.Reason, e.Message)
	report, succeeded := pulled.Read(e)
	switch {
	case e.Reason == "Pulling":
		if pull := pullOf(p, kube.Quoted(e.Message, `"`)); pull.Began.IsZero() {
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
	if known, _, ok := kube.NormalImage(image); ok {
		image = string(known)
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
	run.Nodes = view.Each(slices.Sorted(maps.Keys(r.nodes)), func(name string) trace.Node { return r.nodes[name] })
	run.Images = view.Each(slices.Sorted(maps.Keys(r.sizes)), func(name string) trace.Image { return trace.Image{Name: name, Bytes: r.sizes[name]} })
	for _, p := range r.pods {
		run.Pods = append(run.Pods, *p)
		if p.Held {
			run.Begin.Policy = "pace"
		}
	}
	slices.SortFunc(run.Pods, func(a, b trace.Pod) int {
		return cmp.Or(a.Created.Compare(b.Created), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	run.Scenario = draftScenario(run, r.sizes)
	return run
}

// draftScenario returns a scenario with what the run shows. The user has to add the limits of registries.
func draftScenario(run trace.Run, sizes map[string]int64) string {
	var text strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&text, format+"\n", args...) }
	line("# Written from a recorded run. Comments mark what the recording does not show; fill that in before you rely on a prediction.")
	line("apiVersion: pullpace.dev/v1alpha1\nkind: Scenario\nmetadata: {name: recorded}\nspec:")
	line("  replications: 200")
	line("  horizon: %s", max(2*run.Begin.Until.Sub(run.Begin.At).Round(time.Minute), 10*time.Minute))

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
	line("  registries: # add limiters: a recording does not show the registry's rate limit")
	for _, host := range sets.List(hosts) {
		line("  - {name: %[1]q, host: %[1]q, limiters: []}", host)
	}
	line("  images:")
	for _, name := range sets.List(used) {
		line("  - {name: %[1]q, registry: %[2]q, layers: [{digest: %[1]q, size: %[3]dB}]}", name, core.Image(name).Host(), max(sizes[name], 1))
	}
	later := slices.DeleteFunc(slices.Clone(run.Nodes), func(n trace.Node) bool { return n.Created.IsZero() })
	line("  egress: # a guess: all nodes share one egress IP\n  - {name: nat}\n  nodePools:")
	line("  - {name: nodes, nodes: %d, egress: nat, podsPerNode: 110}", len(run.Nodes)-len(later))
	line("  timeline:")
	for _, n := range later {
		line("  - {at: %s, addNodes: {pool: nodes, count: 1}}", n.Created.Sub(run.Begin.At).Round(time.Second))
	}
	// All pods of a workload come at the start.
	workloads := slices.Sorted(maps.Keys(pods))
	for _, name := range workloads {
		line("  - {at: 0s, scale: {workload: %q, replicas: %d}}", name, len(pods[name]))
	}
	line("  workloads:")
	for _, name := range workloads {
		line("  - {name: %q, images: %s, replicas: 0, namespace: %q, startup: {constant: %s}}",
			name, v1alpha1.Mark(pods[name][0].Images), pods[name][0].Namespace, startup(pods[name]))
	}
	line("  policies:\n  - {name: none, unpaced: {}}\n  - {name: pace, pace: {}}")
	return text.String()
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
