package controller

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/pullpod"
	"github.com/pullpace/pace/test/shop"
)

// amplePulls leaves 100 units to spare: the first tenth of the limit.
const amplePulls = 1000

// steppingSet is a StatefulSet with a pod on each of the nodes a to d. The deletion of the last is held, and its node pulls. Unless a
// test edits that, it may replace three pods at a time, so that all other nodes are within its lead.
type steppingSet struct {
	bench *bench
	set   *appsv1.StatefulSet
	pods  []*corev1.Pod
}

func newSteppingSet(t *testing.T, pulls int64, edit func(*appsv1.StatefulSet, *v1alpha1.PacePolicy)) steppingSet {
	t.Helper()
	set, policy := shop.StatefulSet(), shop.PullFirstPolicy(v1alpha1.PullFirstAlways)
	set.Spec.Replicas = new(int32(4))
	set.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateStatefulSetStrategy{MaxUnavailable: new(intstr.FromInt(3))}
	set.Status = appsv1.StatefulSetStatus{ObservedGeneration: set.Generation, CurrentRevision: "v1", UpdateRevision: "v2"}
	if edit != nil {
		edit(set, policy)
	}
	pods := []*corev1.Pod{shop.OutdatedPod(set, 0, "a"), shop.OutdatedPod(set, 1, "b"), shop.OutdatedPod(set, 2, "c"), keptPod(set, set, 3, "d")}
	objects := []client.Object{set, policy, shop.Namespace(nil), hourlyBudget(pulls)}
	for _, pod := range pods {
		objects = append(objects, pod, readyNode(pod.Spec.NodeName))
	}
	b := benchWithPullers(t, nil, objects...)
	b.runCycles(3)
	b.wantPullers("before any node has pulled", "d")
	return steppingSet{bench: b, set: set, pods: pods}
}

// pullOn lets the pulls of some nodes succeed.
func (b *bench) pullOn(nodes ...string) {
	b.t.Helper()
	for _, node := range nodes {
		b.kubelet(node, "")
	}
	b.runCycles(2)
}

// deny marks a pod as the webhook does when it holds its deletion.
func (s steppingSet) deny(i int) {
	s.bench.t.Helper()
	kept := keptPod(s.set, s.set, i, s.pods[i].Spec.NodeName)
	rewrite(s.bench, s.pods[i], func(p *corev1.Pod) {
		p.Labels = kept.Labels
		p.Annotations = kept.Annotations
	})
}

func TestOnceOneNodeHasPulledTheOthersPullAndTheirPodsGoWithoutAHold(t *testing.T) {
	t.Parallel()
	s := newSteppingSet(t, amplePulls, nil)
	b := s.bench
	b.pullOn("d")
	b.wantPullers("after the first pull", "a", "b", "c")
	b.wantStates("after the first pull", s.pods, "", "", "", released)
	b.pullOn("c", "a")
	b.wantPullers("after two more", "b")
	b.wantStates("after two more", s.pods, pulledAhead, "", pulledAhead, released)
	if mark, _ := gate.DeletionOf(b.current(s.pods[2])); mark.Pulls == "" {
		t.Errorf("the webhook cannot pass a deletion with the mark %v", mark)
	}

	for i, node := range map[int]string{3: "d", 2: "c"} {
		b.deletePod(s.pods[i])
		next := gatedReplacement(s.set, i)
		b.createPods(next)
		b.runCycles(2)
		if next = b.current(next); gate.Gated(next) || next.Status.NominatedNodeName != node {
			t.Errorf("%s: gated %v, nominated for %q, want node %s", next.Name, gate.Gated(next), next.Status.NominatedNodeName, node)
		}
	}
}

func oneAtATime(s *appsv1.StatefulSet, _ *v1alpha1.PacePolicy) {
	s.Spec.UpdateStrategy.RollingUpdate = nil
}

func TestWithASlowStartOnlyTheNextNodePulls(t *testing.T) {
	t.Parallel()
	s := newSteppingSet(t, amplePulls, oneAtATime)
	b := s.bench
	b.pullOn("d")
	b.deletePod(s.pods[3])
	b.wantPullers("after the first pull", "c")
	b.pullOn("c")
	b.mustTake(5 * time.Minute)
	b.wantPullers("while the first replacement starts")
	b.deletePod(s.pods[2])
	b.runCycles(3)
	b.wantPullers("when the second pod has gone without a hold", "b")
}

// A download takes a minute, and a step seconds.
func TestWithASlowImageAllNodesPullOnceAStepIsKnown(t *testing.T) {
	t.Parallel()
	s := newSteppingSet(t, amplePulls, oneAtATime)
	b := s.bench
	b.mustTake(time.Minute)
	b.pullOn("d")
	b.deletePod(s.pods[3])
	b.runCycles(3)
	b.wantPullers("while the first replacement starts", "c")
	s.deny(2)
	b.runCycles(3)
	b.wantPullers("when the second pod's turn has come", "a", "b", "c")
}

func TestAPodWithAnotherSnapshotterGetsAProbeInsteadOfAPrePull(t *testing.T) {
	t.Parallel()
	agent := shop.DaemonSet()
	agent.Spec.Template.Annotations = map[string]string{pullpod.AnnotationRuntimeHandler: "kata"}
	pod := keptPod(agent, agent, 0, "a")
	b := pullFirstBench(t, amplePulls, nil, agent, pod)
	b.runCycles(5)
	b.wantPullers("with another snapshotter")
	b.wantReleased("with another snapshotter", pod, "Budget")
	if said := b.newEventsAbout(reasonNotPrePulled); len(said) != 1 || !strings.Contains(said[0], pullpod.AnnotationRuntimeHandler) {
		t.Errorf("the Events are %q, want one that names the annotation", said)
	}
}

func TestWhichNodesPullAhead(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		pulls int64
		edit  func(*appsv1.StatefulSet, *v1alpha1.PacePolicy)
		want  []string
	}{
		"waves of two take the pods that go next": {amplePulls, func(_ *appsv1.StatefulSet, p *v1alpha1.PacePolicy) {
			p.Spec.Waves = &v1alpha1.Waves{Size: 2}
		}, []string{"b", "c"}},
		"pods below the partition stay": {amplePulls, func(s *appsv1.StatefulSet, _ *v1alpha1.PacePolicy) {
			s.Spec.UpdateStrategy.RollingUpdate.Partition = new(int32(2))
		}, []string{"c"}},
		"the limit is near": {pulls: 10},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSteppingSet(t, tc.pulls, tc.edit)
			s.bench.pullOn("d")
			s.bench.wantPullers("after the first pull", tc.want...)
		})
	}
}

func TestABrokenReleaseCostsOnePrePull(t *testing.T) {
	t.Parallel()
	s := newSteppingSet(t, amplePulls, nil)
	s.bench.kubelet("d", noSuchTag)
	s.bench.runCycles(3)
	s.bench.wantPullers("after the failure", "d")
}

func TestWhatStopsThePullsAhead(t *testing.T) {
	t.Parallel()
	for name, stop := range map[string]func(*appsv1.StatefulSet){
		"a rollback": func(s *appsv1.StatefulSet) { s.Spec.Template.Spec.Containers[0].Image = "acme/web:v1" },
		"a pause":    func(s *appsv1.StatefulSet) { s.Annotations = map[string]string{v1alpha1.AnnotationPaused: "true"} },
		"a higher partition": func(s *appsv1.StatefulSet) {
			s.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateStatefulSetStrategy{Partition: new(int32(3))}
		},
		"the annotation Never": func(s *appsv1.StatefulSet) {
			s.Annotations = map[string]string{v1alpha1.AnnotationPullFirst: string(v1alpha1.PullFirstNever)}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSteppingSet(t, amplePulls, nil)
			b := s.bench
			b.pullOn("d", "c")
			b.wantPullers("before", "a", "b")
			rewrite(b, s.set, stop)
			b.wantPullers("afterwards")
			b.wantStates("afterwards", s.pods[:3], "", "", "")
		})
	}
}

func TestAfterAThrottledPullAheadOnlyAHoldTriesAgain(t *testing.T) {
	t.Parallel()
	s := newSteppingSet(t, amplePulls, func(_ *appsv1.StatefulSet, p *v1alpha1.PacePolicy) { p.Spec.Waves = &v1alpha1.Waves{Size: 1} })
	b := s.bench
	b.pullOn("d")
	b.wantPullers("after the first pull", "c")
	b.kubelet("c", limitMet)
	b.mustTake(2 * time.Hour)
	b.runCycles(3)
	b.wantPullers("after the failure")
	b.wantStates("after the failure", s.pods[:3], "", "", "")
}

func TestAHoldFollowsThePullThatIsUnderWayOnItsNode(t *testing.T) {
	t.Parallel()
	s := newSteppingSet(t, amplePulls, nil)
	b := s.bench
	b.pullOn("d")
	b.deletePod(s.pods[3])
	s.deny(2)
	b.wantPullers("during the hold", "a", "b", "c")
	b.wantStates("during the hold", s.pods[2:3], pulling)
	b.pullOn("c")
	b.wantStates("after the pull", s.pods[2:3], released)
}

func TestAHoldPullsAgainWhatItsNodeHasDropped(t *testing.T) {
	t.Parallel()
	s := newSteppingSet(t, amplePulls, nil)
	b := s.bench
	b.pullOn("d", "c", "b", "a")
	b.deletePod(s.pods[3])
	lists := func(images ...corev1.ContainerImage) {
		node := b.node("c")
		node.Status.Images = images
		b.updateStatus(node)
	}
	lists(corev1.ContainerImage{Names: []string{"docker.io/acme/web:v2"}})
	b.wantStates("while the node lists the image", s.pods[:3], pulledAhead, pulledAhead, pulledAhead)
	lists()
	b.wantStates("when it has dropped it", s.pods[:3], pulledAhead, pulledAhead, "")
	b.wantPullers("when it has dropped it")
	s.deny(2)
	b.wantPullers("when the pod's turn has come", "c")
}

func TestWithPullPolicyAlwaysANodeAsksAgainBeforeItsPodGoes(t *testing.T) {
	t.Parallel()
	s := newSteppingSet(t, amplePulls, func(s *appsv1.StatefulSet, _ *v1alpha1.PacePolicy) {
		s.Spec.Template.Spec.Containers[0].ImagePullPolicy = corev1.PullAlways
		s.Spec.PodManagementPolicy = appsv1.ParallelPodManagement
	})
	b := s.bench
	b.pullOn("d", "c", "b", "a")
	b.deletePod(s.pods[3])
	b.wantPullers("when all have pulled")
	s.deny(2)
	b.wantPullers("when the pod's turn has come", "c")
	b.kubelet("c", noSuchTag)
	b.runCycles(2)
	b.wantKeptByPolicy("when the image has gone meanwhile", s.pods[:3], true, true, true)
}

// Pre-pull pods count for a ResourceQuota, and must leave the replacements their place.
func TestARejectedPullAheadEndsTheOthers(t *testing.T) {
	t.Parallel()
	s := newSteppingSet(t, amplePulls, nil)
	b := s.bench
	b.intercept(interceptor.Funcs{Create: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.CreateOption) error {
		if pod, isPod := o.(*corev1.Pod); isPod && inspect.PullsAhead(pod) && inspect.KeptPodOf(pod) == inspect.PodID(s.pods[0]) {
			return apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New("exceeded quota"))
		}
		return c.Create(ctx, o, options...)
	}})
	b.pullOn("d")
	b.runCycles(2)
	b.wantPullers("after the rejection")
	if said := b.newEventsAbout(reasonNotPrePulled); len(said) > 0 {
		t.Errorf("Events about a pod that is still protected: %q", said)
	}
}

func TestANewLeaderRemovesWhatWasPulledAhead(t *testing.T) {
	t.Parallel()
	s := newSteppingSet(t, amplePulls, nil)
	s.bench.pullOn("d", "c")
	s.bench.deletePod(s.pods[3])
	b := s.bench.restart()
	b.runCycles(3)
	b.wantStates("with the new leader", s.pods[:3], "", "", "")
	if slices.ContainsFunc(b.pullers(), inspect.PullsAhead) {
		t.Error("pre-pull pods of the old leader are left")
	}
}

func TestOnceOneNodeOfADaemonSetHasPulledMorePullThanItReplacesAtATime(t *testing.T) {
	t.Parallel()
	for pulls, want := range map[int64][]string{amplePulls: {"b", "c"}, 10: {"b"}} {
		agent, _, objects := threeKeptAgents()
		agent.Spec.UpdateStrategy.RollingUpdate.MaxUnavailable = new(intstr.FromInt(1))
		b := pullFirstBench(t, pulls, nil, objects...)
		b.runCycles(3)
		b.wantPullers("at first", "a")
		b.pullOn("a")
		b.wantPullers("after the first pull", want...)
	}
}
