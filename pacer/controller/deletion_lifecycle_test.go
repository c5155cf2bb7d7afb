package controller

import (
	"context"
	"errors"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/kube/deletions"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/test/shop"
)

// probesFind sets what the registry says of the replacements' images, and lets the time until the next probe pass.
func (b *bench) probesFind(risk pullfirst.Risk) {
	b.cycle.inspector.probe = func(_ context.Context, request deletions.ProbeRequest) (deletions.ProbeResult, error) {
		if len(request.Images) == 0 {
			return deletions.ProbeResult{}, nil
		}
		return deletions.ProbeResult{Image: request.Images[0].Image.Image, Risk: risk}, nil
	}
	b.mustTake(pullfirst.ProbeEvery)
	b.runCycles(5)
}

// failingBench has a StatefulSet whose node c cannot find the new image.
func failingBench(t *testing.T, traits ...func(*corev1.PodSpec)) (*bench, *appsv1.StatefulSet, []*corev1.Pod) {
	t.Helper()
	db := shop.StatefulSet()
	for _, trait := range traits {
		trait(&db.Spec.Template.Spec)
	}
	pods := []*corev1.Pod{keptPod(db, db, 2, "c")}
	b := pullFirstBench(t, 10, nil, db, pods[0])
	b.probesFind(pullfirst.ImageMissing)
	b.kubelet("c", noSuchTag)
	b.wantStates("after the failure", pods, failing)
	return b, db, pods
}

func TestAFailingHoldOutlastsItsPrePullPodAndItsLeader(t *testing.T) {
	t.Parallel()
	for _, restarts := range []bool{false, true} {
		b, _, pods := failingBench(t)
		b.mustTake(5 * time.Hour)
		b.deletePod(b.pullers()[0])
		if restarts {
			*b = *b.restart()
		}
		for range 6 {
			b.runCycles(1)
			if mark, _ := gate.DeletionOf(b.current(pods[0])); mark.Expires() {
				t.Fatalf("with a new leader: %t; the mark %v is past its deadline", restarts, mark)
			}
		}
		b.wantPullers("after the loss", "c")
		b.kubelet("c", "")
		b.wantReleased("after the pull", pods[0], "Warm")
	}
}

func TestARecoveredRegistryIsTriedWithoutTheBackOff(t *testing.T) {
	t.Parallel()
	b, _, pods := failingBench(t, hasClaim) // so no other node tries
	first := b.pullers()[0].UID
	if b.probesFind(pullfirst.ImageMissing); b.pullers()[0].UID != first {
		t.Fatal("the pre-pull pod was replaced while the image is missing")
	}
	b.probesFind("")
	b.wantPullers("after the push", "c")
	b.wantStates("until the node has pulled", pods, failing)
	second := b.pullers()[0].UID
	b.kubelet("c", noSuchTag)
	if b.probesFind(""); second == first || b.pullers()[0].UID != second {
		t.Errorf("the pre-pull pods were %s, %s and %s, want one new pod for one recovery", first, second, b.pullers()[0].UID)
	}
}

func TestRaisingThePartitionEndsAHold(t *testing.T) {
	t.Parallel()
	b, db, pods := failingBench(t)
	rewrite(b, db, func(s *appsv1.StatefulSet) {
		s.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateStatefulSetStrategy{Partition: new(int32(3))}
		s.Generation = s.Status.ObservedGeneration
	})
	b.wantStates("below the partition", pods, "")
	b.wantPullers("below the partition")
}

func TestWithoutAPrePullAProbeKeepsThePodUntilTheDeadline(t *testing.T) {
	t.Parallel()
	rejected := apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New("exceeded quota"))
	for name, reject := range map[string]error{"a rejected pod": rejected, "a pod without an IP address": nil} {
		for reason, end := range map[string]func(*bench){
			"Budget":      func(b *bench) { b.probesFind("") },
			"HoldExpired": func(b *bench) { b.mustTake(2 * time.Hour) },
		} {
			db := shop.StatefulSet()
			pod := keptPod(db, db, 2, "c")
			b := pullFirstBench(t, 10, reject, db, pod)
			b.probesFind(pullfirst.ImageMissing)
			b.mustTake(pullfirst.TriesWithin)
			b.runCycles(3)
			if mark, _ := gate.DeletionOf(b.current(pod)); mark.State != failing || !mark.Expires() {
				t.Fatalf("%s: the mark is %v, want a failing hold with a deadline", name, mark)
			}
			end(b)
			b.wantReleased(name, pod, reason)
		}
	}
}

// The DaemonSet's controller would delete the other pod as soon as that is not Ready, and the webhook keeps only a marked one.
func TestAFailingProbeKeepsAllOutdatedPodsOfADaemonSet(t *testing.T) {
	t.Parallel()
	agent := shop.DaemonSet()
	pods := []*corev1.Pod{keptPod(agent, agent, 0, "a"), shop.OutdatedPod(agent, 1, "b")}
	rejected := apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New("exceeded quota"))
	b := pullFirstBench(t, 10, rejected, agent, pods[0], pods[1])
	b.probesFind(pullfirst.ImageMissing)
	b.runCycles(5)
	b.wantStates("while the image is missing", pods, failing, failing)
	if gate.KeptByPolicy(b.current(pods[1])) {
		t.Error("the API server keeps the other pod, although only a probe has failed")
	}
}

func TestARolloutPreparesNoNodeThatAntiAffinityExcludes(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	db.Spec.Template.Labels = map[string]string{"app": "db"}
	db.Spec.Template.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{
		{TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: db.Spec.Template.Labels}},
	}}}
	updated := shop.OutdatedPod(db, 2, "b")
	updated.Labels["app"] = "db"
	updated.Spec.Containers[0].Image = "acme/web:v2"
	b := pullFirstBench(t, 10, nil, db, updated, shop.OutdatedPod(db, 0, "elsewhere"))
	b.cordon("a", true)
	b.createPods(keptPod(db, db, 1, "a"))
	b.runCycles(4)
	b.wantPullers("with the new image on b", "c")
	b.cordon("a", false)
	b.cordon("c", true)
	b.wantPullers("after the chosen node was cordoned", "a")
}

func TestARolloutToAnEmptyPoolDoesNotPullOnTheOldNode(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	db.Spec.Template.Spec.NodeSelector = map[string]string{corev1.LabelArchStable: "arm64"}
	pod := keptPod(db, db, 2, "c")
	b := pullFirstBench(t, 10, nil, db, pod)
	b.runCycles(4)
	b.wantPullers("without a node")
	b.wantReleased("without a node", pod, string(pullfirst.NoCapacity))
}

func TestAWindowsNodeDoesNotWaitForAPrePull(t *testing.T) {
	t.Parallel()
	agent := shop.DaemonSet()
	pod := keptPod(agent, agent, 0, "d")
	node := readyNode("d")
	node.Labels[corev1.LabelOSStable] = "windows"
	b := pullFirstBench(t, 10, nil, agent, pod, node)
	b.runCycles(5)
	b.wantReleased("on Windows", pod, "Budget")
}

func TestADrainPullsTheImageThatAStatefulSetWillUse(t *testing.T) {
	t.Parallel()
	for want, strategy := range map[string]appsv1.StatefulSetUpdateStrategy{
		"acme/web:v2": {Type: appsv1.OnDeleteStatefulSetStrategyType},
		"acme/web:v1": {RollingUpdate: &appsv1.RollingUpdateStatefulSetStrategy{Partition: new(int32(1))}},
	} {
		db := shop.StatefulSet()
		db.Spec.UpdateStrategy = strategy
		db.Status.UpdateRevision = "v2"
		b := drainBench(t, 10, db, evictedPod(db, 0))
		b.runCycles(4)
		b.wantPullers(want, "b")
		if got := b.pullers()[0].Spec.Containers[0].Image; got != want {
			t.Errorf("%s is pulled, want %s", got, want)
		}
	}
}

func TestAReleaseEndsWhenItsNodeLosesTheImage(t *testing.T) {
	t.Parallel()
	agent := shop.DaemonSet()
	pods := []*corev1.Pod{keptPod(agent, agent, 0, "a")}
	b := pullFirstBench(t, 10, nil, agent, pods[0])
	list := func(names ...string) {
		node := b.list(&corev1.Node{})[0].(*corev1.Node)
		node.Status.Images = []corev1.ContainerImage{{Names: names}}
		if err := b.client.Status().Update(t.Context(), node); err != nil {
			t.Fatal(err)
		}
		b.runCycles(3)
	}
	b.runCycles(4)
	b.kubelet("a", "")
	list("docker.io/acme/web:v2")
	b.wantStates("with the image", pods, released)
	list("docker.io/acme/web:v1")
	b.wantStates("after garbage collection", pods, "")
}
