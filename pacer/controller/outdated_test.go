package controller

import (
	"errors"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/test/shop"
)

// rollingSet returns a StatefulSet whose controller has seen the release of v2, and whose three pods run v1.
func rollingSet() *appsv1.StatefulSet {
	db := shop.StatefulSet()
	db.Status = appsv1.StatefulSetStatus{ObservedGeneration: db.Generation, CurrentRevision: "v1", UpdateRevision: "v2", Replicas: 3, CurrentReplicas: 3}
	return db
}

// Without rollingUpdate, db-1 would return with v1 while db-2 runs that too. A hold does not depend on that, but only on the partition.
func TestAHoldLastsWhileTheRolloutIsToReplaceItsPod(t *testing.T) {
	t.Parallel()
	db := rollingSet()
	pods := []*corev1.Pod{keptPod(db, db, 1, "b")}
	b := pullFirstBench(t, 10, nil, db, pods[0])
	b.runCycles(3)
	b.wantStates("without rollingUpdate", pods, pulling)
	rewrite(b, db, func(s *appsv1.StatefulSet) {
		s.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateStatefulSetStrategy{Partition: new(int32(2))}
	})
	b.wantStates("below the partition", pods, "")
}

// The controller of such a StatefulSet asks for db-0 first, and for no other pod while that is denied.
func TestARecreateStatefulSetKeepsAllPodsUntilAllNodesHavePulled(t *testing.T) {
	t.Parallel()
	db := rollingSet()
	db.Spec.UpdateStrategy.Type = appsv1.RecreateStatefulSetStrategyType
	pods := []*corev1.Pod{keptPod(db, db, 0, "a"), shop.OutdatedPod(db, 1, "b"), shop.OutdatedPod(db, 2, "c")}
	scaledAway := shop.OutdatedPod(db, 3, "c")
	b := pullFirstBench(t, 10, nil, db, pods[0], pods[1], pods[2], scaledAway)
	b.runCycles(5)
	b.wantPullers("after the first denial", "a", "b", "c")
	b.wantStates("a pod without a replacement", []*corev1.Pod{scaledAway}, "")
	b.kubelet("a", "")
	b.kubelet("b", "")
	b.wantStates("while one node pulls", pods, pulling, pulling, pulling)
	b.kubelet("c", noSuchTag)
	b.wantStates("while one node fails", pods, failing, failing, failing)
	b.wantKeptByPolicy("while one node fails", pods, true, true, true)
	b.kubelet("c", "")
	b.wantStates("after the last pull", pods, released, released, released)
}

func TestARecreateStatefulSetWaitsForNodesThatPullAfterTheFirstHasTheImages(t *testing.T) {
	t.Parallel()
	db := rollingSet()
	db.Spec.UpdateStrategy.Type = appsv1.RecreateStatefulSetStrategyType
	warm := readyNode("d")
	warm.Status.Images = []corev1.ContainerImage{{Names: []string{"docker.io/acme/web:v2"}}}
	pods := []*corev1.Pod{keptPod(db, db, 0, "d"), shop.OutdatedPod(db, 1, "b")}
	b := pullFirstBench(t, 10, nil, db, warm, pods[0], pods[1])
	b.runCycles(5)
	b.wantStates("while the other node pulls", pods, pulling, pulling)
}

// failingSet returns a StatefulSet of three pods, whose release fails on the node of db-2.
func failingSet(t *testing.T, policy appsv1.PodManagementPolicyType) (*bench, *appsv1.StatefulSet, []*corev1.Pod) {
	t.Helper()
	db := rollingSet()
	db.Spec.PodManagementPolicy = policy
	pods := []*corev1.Pod{shop.OutdatedPod(db, 0, "a"), shop.OutdatedPod(db, 1, "b"), keptPod(db, db, 2, "c")}
	b := pullFirstBench(t, 10, nil, db, pods[0], pods[1], pods[2])
	b.probesFind(pullfirst.ImageMissing)
	b.wantStates("before the failure", pods[:2], "", "")
	b.kubelet("c", noSuchTag)
	return b, db, pods
}

func TestAnOrderedStatefulSetHasOnlyThePodMarkedThatItAskedFor(t *testing.T) {
	t.Parallel()
	b, _, pods := failingSet(t, appsv1.OrderedReadyPodManagement)
	b.wantStates("after the failure", pods, "", "", failing)
}

func TestAFailingParallelStatefulSetKeepsAllOutdatedPodsWithoutFurtherPulls(t *testing.T) {
	t.Parallel()
	b, _, pods := failingSet(t, appsv1.ParallelPodManagement)
	b.wantStates("after the failure", pods, failing, failing, failing)
	b.wantKeptByPolicy("after the failure", pods, true, true, true)
	before := b.current(pods[0])
	if reason := before.Annotations[v1alpha1.AnnotationHoldReason]; !strings.Contains(reason, "node c cannot pull") {
		t.Errorf("the reason of db-0 is %q", reason)
	}
	b.mustTake(5 * time.Hour)
	*b = *b.restart()
	b.runCycles(3)
	b.wantKeptByPolicy("after the deadline, with a new leader", pods, true, true, true)
	b.wantPullers("after the deadline, with a new leader", "c")
	if b.current(pods[0]).ResourceVersion != before.ResourceVersion {
		t.Error("db-0 was written again")
	}
}

// A pod without a mark is deleted at once if it is not Ready, so it delays no repaired release.
func TestTheOtherPodsOfAParallelStatefulSetLoseTheirMarksWithTheFailure(t *testing.T) {
	t.Parallel()
	type states = []v1alpha1.DeletionState
	change := func(edit func(*appsv1.StatefulSet)) func(*bench, *appsv1.StatefulSet) {
		return func(b *bench, db *appsv1.StatefulSet) { rewrite(b, db, edit) }
	}
	for name, tc := range map[string]struct {
		do   func(*bench, *appsv1.StatefulSet)
		want states
	}{
		"the image is pushed": {func(b *bench, _ *appsv1.StatefulSet) { b.kubelet("c", "") }, states{"", "", released}},
		"the tag is corrected": {change(func(s *appsv1.StatefulSet) {
			s.Spec.Template.Spec.Containers[0].Image = "acme/web:v3"
		}), states{"", "", ""}},
		"the failing pod is scaled away": {change(func(s *appsv1.StatefulSet) { s.Spec.Replicas = new(int32(2)) }), states{"", "", ""}},
		"the lowest pod is scaled away": {change(func(s *appsv1.StatefulSet) {
			s.Spec.Replicas = new(int32(2))
			s.Spec.Ordinals = &appsv1.StatefulSetOrdinals{Start: 1}
		}), states{"", failing, failing}},
		"the partition is raised": {change(func(s *appsv1.StatefulSet) {
			s.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateStatefulSetStrategy{Partition: new(int32(1))}
		}), states{"", failing, failing}},
		"a person overrides the hold": {func(b *bench, db *appsv1.StatefulSet) {
			order := v1alpha1.Order{Now: true, At: b.clock.Now()}
			rewrite(b, db, func(s *appsv1.StatefulSet) {
				s.Annotations = map[string]string{v1alpha1.AnnotationOverride: order.String()}
			})
		}, states{released, released, released}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b, db, pods := failingSet(t, appsv1.ParallelPodManagement)
			b.wantStates("after the failure", pods, failing, failing, failing)
			tc.do(b, db)
			b.runCycles(5)
			b.wantStates("afterwards", pods, tc.want...)
		})
	}
}

func TestTheOtherPodsShareTheDeadlineOfAFailureThatHasOne(t *testing.T) {
	t.Parallel()
	db := rollingSet()
	db.Spec.PodManagementPolicy = appsv1.ParallelPodManagement
	pods := []*corev1.Pod{shop.OutdatedPod(db, 1, "b"), keptPod(db, db, 2, "c")}
	b := pullFirstBench(t, 10, apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New("exceeded quota")), db, pods[0], pods[1])
	b.probesFind(pullfirst.ImageMissing)
	b.runCycles(10)
	b.wantStates("while a probe fails", pods, failing, failing)
	b.wantKeptByPolicy("while a probe fails", pods, false, false)
	other := b.current(pods[0])
	if mark, _ := gate.DeletionOf(other); !mark.Expires() || !gate.HoldUntil(other).Equal(gate.HoldUntil(pods[1])) {
		t.Errorf("db-1 has the mark %v until %s", mark, gate.HoldUntil(other))
	}
	b.mustTake(2 * time.Hour)
	b.runCycles(3)
	b.wantStates("after the deadline", pods, "", released)
}

// A ReplicaSet that has one pod too many deletes one that is not Ready, if it has any.
func TestAFailingRollingUpdateKeepsAllOldPodsUntilItIsScaledDown(t *testing.T) {
	t.Parallel()
	web, old := shop.Replacing(shop.Surge(0))
	web.Spec.Replicas = new(int32(4))
	web.Status.ObservedGeneration = web.Generation
	old.Spec.Replicas = new(int32(2))
	old.Status = appsv1.ReplicaSetStatus{Replicas: 4, ReadyReplicas: 4}
	pods := []*corev1.Pod{keptPod(web, old, 0, "a"), keptPod(web, old, 1, "b"), shop.OutdatedPod(old, 2, "c"), shop.OutdatedPod(old, 3, "c")}
	b := pullFirstBench(t, 10, nil, web, old, pods[0], pods[1], pods[2], pods[3])
	b.runCycles(3)
	b.kubelet("a", noSuchTag)
	b.wantKeptByPolicy("after the failure", pods, true, true, true, true)
	b.wantPullers("after the failure", "a", "b")

	rewrite(b, web, func(d *appsv1.Deployment) { d.Spec.Replicas = new(int32(3)) })
	b.wantStates("while the ReplicaSet chooses its surplus", pods, failing, released, "", "")
	rewrite(b, old, func(rs *appsv1.ReplicaSet) { rs.Spec.Replicas = new(int32(1)) })
	b.deletePod(pods[1])
	b.runCycles(3)
	rest := []*corev1.Pod{pods[0], pods[2], pods[3]}
	b.wantKeptByPolicy("after the scale-down", rest, true, true, true)
	b.kubelet(b.pullers()[0].Spec.NodeName, "")           // another node tries by now
	b.runCycles(int(pullfirst.AskedWithin / time.Second)) // the ReplicaSet may still ask for its second deletion
	b.wantStates("after the pull", rest, released, "", "")
}

// Only two of the three pods are Ready, so the scale-down to two releases no hold.
func TestAScaleDownMayRemoveAnOldPodThatIsNotReady(t *testing.T) {
	t.Parallel()
	web, old := shop.Replacing(shop.Surge(0))
	web.Spec.Replicas = new(int32(3))
	web.Status.ObservedGeneration = web.Generation
	old.Spec.Replicas = new(int32(2))
	old.Status = appsv1.ReplicaSetStatus{Replicas: 3, ReadyReplicas: 2}
	pods := []*corev1.Pod{keptPod(web, old, 0, "a"), shop.OutdatedPod(old, 1, "b"), shop.OutdatedPod(old, 2, "c")}
	b := pullFirstBench(t, 10, nil, web, old, pods[0], pods[1], pods[2])
	b.runCycles(3)
	b.kubelet("a", noSuchTag)
	b.wantStates("after the failure", pods, failing, failing, failing)
	rewrite(b, web, func(d *appsv1.Deployment) { d.Spec.Replicas = new(int32(2)) })
	b.wantStates("after the scale-down", pods, failing, "", "")
}

func TestADrainThatIsNotedOnAnotherPodThanTheFailingOneIsReported(t *testing.T) {
	t.Parallel()
	b, _, pods := failingSet(t, appsv1.ParallelPodManagement)
	b.cordon("a", true)
	b.newEvents()
	since := b.clock.Now().UTC().Truncate(time.Second)
	rewrite(b, pods[0], func(p *corev1.Pod) {
		mark, _ := gate.DeletionOf(p)
		mark.Drain = v1alpha1.WaitingDrain{Node: "a", Since: since, Until: since.Add(v1alpha1.DefaultDrainHold)}
		p.Annotations[v1alpha1.AnnotationDeletion] = mark.String()
	})
	if said := b.newEventsAbout(reasonReplacementFailing); len(said) != 1 || !strings.Contains(said[0], "The drain of node a waits") {
		t.Errorf("Events: %q", said)
	}
}

func TestAFailingDaemonSetKeepsThePodsOfEveryEarlierRevision(t *testing.T) {
	t.Parallel()
	agent := shop.DaemonSet()
	pods := []*corev1.Pod{keptPod(agent, agent, 0, "a"), shop.OutdatedPod(agent, 1, "b")}
	pods[1].Labels[appsv1.ControllerRevisionHashLabelKey] = "v0"
	b := pullFirstBench(t, 10, nil, agent, pods[0], pods[1])
	b.runCycles(3)
	b.kubelet("a", noSuchTag)
	b.wantKeptByPolicy("after the failure", pods, true, true)
}
