package tracking

import (
	"cmp"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// ToGuard is a cluster, and workloads that may grow in it. Guards only reads the objects.
type ToGuard struct {
	// Adds is the result of [estimate.ReadAdditions]. Without [estimate.Additions.WithDaemonSets], new nodes seem to pull nothing for themselves.
	Adds       estimate.Additions
	Nodes      []corev1.Node
	Namespaces []corev1.Namespace
	Rules      *ruleset.Rules
	Now        time.Time
	Workloads  []GrowingWorkload
}

// GrowingWorkload describes the next pod of a workload, either by one of its pods or by its owner and template.
type GrowingWorkload struct {
	Pod *corev1.Pod
	// Owner and Template are used if Pod is nil.
	Owner    workload.Owner
	Template *corev1.PodTemplateSpec
	// Deployment is the workload, if it is one. nil: not known.
	Deployment *appsv1.Deployment
}

// Guard says whether the pods of a workload would wait for new nodes behind their gate while pulls are short.
type Guard struct {
	// Pool is what people call the nodes that the pods may use. Empty: not known.
	Pool string
	// Growth is what would be added for them. nil: nothing.
	Growth *engine.Growth
	// Unguarded is why they would not wait. Empty: they would.
	Unguarded engine.UnguardedReason
}

// Guards returns the guard of each workload, in the same order. It shows the cluster to a [Tracker], so it
// answers as the controller would.
func Guards(in ToGuard) []Guard {
	t := NewTracker()
	for i := range in.Namespaces {
		t.Namespace(&in.Namespaces[i])
	}
	t.Rules(cmp.Or(in.Rules, &ruleset.Rules{}))
	t.templates.setAdditions(in.Adds)
	for _, n := range in.Nodes {
		n.Status.Images = nil // they decide nothing here, and parsing them would take most of the time
		t.Node(in.Now, &n)
	}
	guards := make([]Guard, len(in.Workloads))
	for i, w := range in.Workloads {
		if w.Deployment != nil {
			t.Deployment(w.Deployment)
		}
		pod := w.nextPod(in.Now)
		t.Pod(in.Now, pod)
		group := &t.groups.byID[t.pods.byID[inspect.PodID(pod)].group].announced
		pool := t.pools.byID[group.Pool]
		guards[i] = Guard{Pool: pool.name, Growth: pool.growth, Unguarded: engine.WhyUnguarded(group, pool.growth)}
	}
	return guards
}

// nextPod returns a new pod of the workload, as it is after admission has gated it.
func (w GrowingWorkload) nextPod(now time.Time) *corev1.Pod {
	pod := w.Pod
	if pod == nil {
		pod = ruleset.PodOf(w.Owner, cmp.Or(w.Template, &corev1.PodTemplateSpec{}))
	}
	pod = pod.DeepCopy()
	pod.Spec.Affinity = gate.Affinity(pod)
	pod.Spec.NodeName = ""
	pod.Status = corev1.PodStatus{}
	pod.DeletionTimestamp = nil
	// The tracker reads the owner of a pod only once, so two workloads must not share an ID.
	pod.UID = types.UID(workload.OwnerOf(pod).String())
	gate.Hold(pod, now, v1alpha1.DefaultMaxHold)
	return pod
}
