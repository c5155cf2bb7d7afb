package tracking

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// evicted returns the names of the pods that an engine evicts for a reason at the end of a wait. The engine knows the tracker's
// world, and the events, because a world has no failures.
func evicted(tr *Tracker, events []engine.Event, wait time.Duration, reason engine.EvictionReason) (names []string) {
	e := engine.New(engine.Config{})
	tr.Advance(kubetest.Start)
	e.Replace(kubetest.Start, tr.World())
	e.Observe(kubetest.Start, engine.Event{Abilities: &engine.Abilities{Evict: true, Gate: true}})
	for _, ev := range events {
		e.Observe(kubetest.Start, ev)
	}
	for _, eviction := range e.Decide(kubetest.Start.Add(wait)).Evictions {
		if eviction.Reason == reason {
			names = append(names, tr.PodObject(eviction.Pod).Name)
		}
	}
	return names
}

// A kubelet keeps a pod waiting after a 429. The tracker tells the engine whether an eviction would help, and do no harm.
func TestWhichPodsInBackOffMayBeRenewed(t *testing.T) {
	t.Parallel()
	pending := func(p *corev1.Pod) { p.Status.Phase = corev1.PodPending }
	waits := func(edits ...func(*corev1.Pod)) *corev1.Pod {
		return kubetest.Pod("v1", 1, append([]func(*corev1.Pod){kubetest.Ungated, kubetest.Bound("n1"), kubetest.Waiting("ImagePullBackOff", "Back-off pulling image: "+refused), pending}, edits...)...)
	}
	mayBeRenewed := func(tr *Tracker, p *corev1.Pod) bool {
		events := tr.Pod(kubetest.Start, p)
		isThrottled := slices.ContainsFunc(events, func(ev engine.Event) bool { return ev.Failed != nil && ev.Failed.Failure.Class == feedback.Throttled })
		pod := tr.pods.byID[inspect.PodID(p)]
		return isThrottled && !pod.announced.Retrying && tr.groups.byID[pod.group].announced.ObstacleTo(engine.EvictToRetryPull, &pod.announced) == ""
	}
	tests := map[string]struct {
		pod  *corev1.Pod
		want bool
	}{
		"a pod of a Deployment": {pod: waits(), want: true},
		"it fails for itself":   {pod: waits(kubetest.Waiting("ImagePullBackOff", missing))},
		"nobody makes another":  {pod: waits(func(p *corev1.Pod) { p.OwnerReferences = nil })},
		"a Job would count it":  {pod: waits(func(p *corev1.Pod) { p.OwnerReferences[0].Kind = workload.JobKind })},
		"a pipeline fails":      {pod: waits(func(p *corev1.Pod) { p.OwnerReferences[0].Kind = "TaskRun" })},
		"one of a StatefulSet":  {pod: waits(func(p *corev1.Pod) { p.OwnerReferences[0].Kind = "StatefulSet" })},
		"it ran before":         {pod: waits(func(p *corev1.Pod) { p.Status.ContainerStatuses[0].ImageID = "sha256:1" })},
		"the cluster needs it":  {pod: waits(func(p *corev1.Pod) { p.Spec.PriorityClassName = "system-node-critical" })},
		"a pod of a DaemonSet":  {pod: waits(func(p *corev1.Pod) { p.OwnerReferences[0].Kind = workload.DaemonSetKind }), want: true},
		"it is being replaced":  {pod: waits(func(p *corev1.Pod) { p.DeletionTimestamp = &p.CreationTimestamp })},
		"its pull is under way": {pod: waits(kubetest.Waiting("ErrImagePull", refused))},
		"nobody paces the shop": {pod: waits(func(p *corev1.Pod) { p.Namespace = "elsewhere" })},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := mayBeRenewed(makeTracker(t), tc.pod); got != tc.want {
				t.Errorf("may be renewed: %t, want %t", got, tc.want)
			}
		})
	}
	tr := makeTracker(t)
	tr.Rules(mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, kubetest.Policy("default", func(p *v1alpha1.PacePolicy) { p.Spec.Mode = v1alpha1.Shadow })))
	if mayBeRenewed(tr, waits()) {
		t.Error("a pod is replaced although its policy only watches")
	}
}

// A kubelet reports a refused attempt at once, and the back-off after it only with its next sync of the pod.
func TestARefusedPodMovesBeforeItsStatusSaysBackOff(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Rules(mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, kubetest.Policy("default")))
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Running("n2")))
	tr.Node(kubetest.Start, kubetest.Node("n2", func(n *corev1.Node) {
		n.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse("10")}
	}, ready))
	for i := range 6 { // of 8 pods, two on a node are a sound spread
		tr.Pod(kubetest.Start, kubetest.Pod("v1", 10+i, kubetest.Running("n3")))
	}
	failure := tr.Pod(kubetest.Start, kubetest.Pod("v1", 3, kubetest.Bound("n1"), kubetest.Waiting("ErrImagePull", refused), func(p *corev1.Pod) { p.Status.Phase = corev1.PodPending }))
	if got := evicted(tr, failure, 0, engine.EvictToCachedImage); !slices.Equal(got, []string{"web-v1-3"}) {
		t.Errorf("%v move, want the refused one", got)
	}
}
