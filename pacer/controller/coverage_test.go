package controller

import (
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/test/shop"
)

func TestASystemDaemonSetGetsTheLastPull(t *testing.T) {
	t.Parallel()
	agent, db := shop.DaemonSet(), shop.StatefulSet()
	agent.Annotations[v1alpha1.AnnotationPullFirst] = "Always"
	agent.Spec.Template.Spec.PriorityClassName = "system-node-critical"
	pods := []*corev1.Pod{keptPod(agent, agent, 0, "a"), keptPod(db, db, 2, "c")}
	pods[0].Spec.PriorityClassName = "system-node-critical"
	older, _ := gate.DeletionOf(pods[1])
	older.Since = older.Since.Add(-time.Minute)
	gate.Keep(pods[1], older, gate.HoldUntil(pods[1]), "Queued: -")
	b := pullFirstBench(t, 1, nil, agent, db, pods[0], pods[1])
	b.runCycles(4)
	b.wantStates("with one pull", pods, pulling, queued)
	if spec := b.pullers()[0].Spec; spec.PriorityClassName != "" || spec.HostNetwork {
		t.Errorf("the pre-pull pod has a privilege: %+v", spec)
	}
}

func TestAnOnDeleteSetPullsOnceWhenItsTemplateChanges(t *testing.T) {
	t.Parallel()
	db := shop.OnDeleteSet()
	pods := []*corev1.Pod{shop.OutdatedPod(db, 0, "a"), shop.OutdatedPod(db, 1, "b"), shop.OutdatedPod(db, 2, "c")}
	pods[2].Labels[appsv1.StatefulSetRevisionLabel] = db.Status.UpdateRevision
	b := pullFirstBench(t, 10, nil, db, pods[0], pods[1], pods[2])
	policy := shop.OperatorPolicy()
	rewrite(b, policy, func(p *v1alpha1.PacePolicy) {
		p.Generation++
		p.Spec.PullFirst = v1alpha1.InstalledPullFirst()
	})
	b.wantStates("without an operator", pods, "", "", "")

	rewrite(b, policy, func(p *v1alpha1.PacePolicy) {
		p.Generation++
		p.Spec = shop.OperatorPolicy().Spec
	})
	b.runCycles(3)
	b.wantPullers("with an operator", "a", "b")
	b.kubelet("a", "")
	b.kubelet("b", "")
	b.wantStates("after the pulls", pods, released, released, "")

	b.mustTake(2 * time.Hour)
	b.runCycles(5)
	b.wantStates("when nobody has deleted them", pods, "", "", "")
	b.wantPullers("when nobody has deleted them")
}

// twoSiblings returns two StatefulSets of one owner, each with one kept pod.
func twoSiblings() (sets []*appsv1.StatefulSet, pods []*corev1.Pod) {
	for _, node := range []string{"a", "b"} {
		s := shop.StatefulSet()
		s.Name += node
		s.UID = types.UID(s.Name)
		s.OwnerReferences = []metav1.OwnerReference{{Kind: "StorageCluster", UID: "storage"}}
		s.Spec.Replicas = new(int32(1))
		s.Status.AvailableReplicas = 1
		sets = append(sets, s)
		pods = append(pods, keptPod(s, s, 0, node))
	}
	return sets, pods
}

func TestWorkloadsOfOneOwnerRestartTogetherOnlyIfNoHoldWasLate(t *testing.T) {
	t.Parallel()
	for download, want := range map[time.Duration]v1alpha1.DeletionState{0: released, pullfirst.LateAfter: pulling} {
		sets, pods := twoSiblings()
		b := pullFirstBench(t, 10, nil, sets[0], sets[1], pods[0], pods[1])
		b.runCycles(3)
		b.mustTake(download)
		b.kubelet("a", "")
		b.kubelet("b", "")
		b.wantStates("after the pulls", pods, released, want)

		b.deletePod(pods[0])
		b.runCycles(3)
		b.wantStates("while the status still counts the deleted pod", pods[1:], want)

		next := shop.OutdatedPod(sets[0], 0, "a")
		next.UID += "-new"
		b.createPods(next)
		b.runCycles(3)
		b.wantStates("when the first is back", pods[1:], released)
	}
}

func TestANewLeaderWaitsForASiblingThatIsRestarting(t *testing.T) {
	t.Parallel()
	sets, pods := twoSiblings()
	b := pullFirstBench(t, 10, nil, sets[0], sets[1], pods[1])
	b.mustTake(time.Minute)
	b.runCycles(3)
	b.kubelet("b", "")
	b.wantStates("while the sibling has no pod", pods[1:], pulling)
	b.mustTake(pullfirst.RestartsWithin)
	b.wantStates("when it has had its time", pods[1:], released)
}

// reverted is a StatefulSet that is back at revision v1, with a pod that cannot pull for another.
type reverted struct {
	set    *appsv1.StatefulSet
	pod    *corev1.Pod
	policy *v1alpha1.PacePolicy
}

func newReverted() reverted {
	r := reverted{set: shop.StatefulSet(), policy: shop.PullFirstPolicy(v1alpha1.PullFirstAlways)}
	r.set.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateStatefulSetStrategy{}
	r.set.Status.ObservedGeneration = r.set.Generation
	r.pod = shop.OutdatedPod(r.set, 2, "c")
	r.pod.Labels[appsv1.StatefulSetRevisionLabel] = "bad"
	waiting := &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff", Message: noSuchTag}
	r.pod.Status = corev1.PodStatus{Phase: corev1.PodPending, ContainerStatuses: []corev1.ContainerStatus{{Name: "app", State: corev1.ContainerState{Waiting: waiting}}}}
	return r
}

func TestARevertReplacesAPodThatCannotPull(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		edit    func(reverted)
		evicted bool
	}{
		"after a rollback":                {func(reverted) {}, true},
		"after a wrong first tag":         {func(r reverted) { r.set.Status.CurrentRevision = "bad" }, true},
		"with pull first alone":           {func(r reverted) { r.policy.Spec.PullFirst.Only = true }, true},
		"from a registry without a limit": {func(r reverted) { r.pod.Spec.Containers[0].Image = "registry.example.com/web:v2" }, true},
		"with an invalid name": {func(r reverted) {
			r.pod.Spec.Containers[0].Image = "acme/web:"
			r.pod.Status.ContainerStatuses[0].State.Waiting = &corev1.ContainerStateWaiting{Reason: "InvalidImageName"}
		}, true},
		"before the rollback":         {func(r reverted) { r.set.Status.UpdateRevision = "bad" }, false},
		"with an outdated status":     {func(r reverted) { r.set.Generation++ }, false},
		"with OnDelete":               {func(r reverted) { r.set.Spec.UpdateStrategy.Type = appsv1.OnDeleteStatefulSetStrategyType }, false},
		"without pull first":          {func(r reverted) { r.policy.Spec.PullFirst = nil }, false},
		"in Shadow mode":              {func(r reverted) { r.policy.Spec.Mode = v1alpha1.Shadow }, false},
		"after it has run":            {func(r reverted) { r.pod.Status.ContainerStatuses[0].RestartCount = 1 }, false},
		"restored from a backup":      {func(r reverted) { r.pod.Labels["velero.io/restore-name"] = "night" }, false},
		"while it waits for a volume": {func(r reverted) { r.pod.Status.ContainerStatuses[0].State.Waiting.Reason = "ContainerCreating" }, false},
		"below the partition": {func(r reverted) {
			r.set.Status.CurrentRevision = "bad"
			r.set.Spec.UpdateStrategy.RollingUpdate.Partition = new(int32(3))
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newReverted()
			tc.edit(r)
			b := benchWithPullers(t, nil, r.set, r.pod, r.policy, shop.Namespace(nil), hourlyBudget(10), readyNode("c"))
			b.runCycles(3)
			b.cycle.evictor.running.Wait()
			if said := b.newEventsAbout(string(v1alpha1.EvictedSuperseded)); (len(said) > 0) != tc.evicted {
				t.Errorf("Events: %q", said)
			}
		})
	}
}
