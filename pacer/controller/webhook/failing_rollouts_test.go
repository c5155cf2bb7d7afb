package webhook

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/test/shop"
)

// failingScene is the eviction of an unmarked pod whose sibling is kept, because their rollout fails. No policy holds drains.
type failingScene struct {
	drain   *drainScene
	failing *corev1.Pod
	others  []client.Object
}

func newFailingScene(workload, owner client.Object) *failingScene {
	s := &failingScene{drain: newDrainScene(), failing: shop.OutdatedPod(owner, 2, "b")}
	s.drain.policy = shop.PullFirstPolicy(v1alpha1.PullFirstAlways)
	s.drain.workload = workload
	s.drain.pod = shop.OutdatedPod(owner, 0, "a")
	if owner != workload {
		s.others = append(s.others, owner)
	}
	gate.Keep(s.failing, v1alpha1.DeletionMark{Revision: "r", Since: shop.Start, State: v1alpha1.DeletionFailing}, shop.Start, "Failing: -")
	return s
}

func (s *failingScene) start(t *testing.T) *deleting {
	t.Helper()
	d := s.drain.start(t, append(s.others, s.failing)...)
	d.webhook.see(t.Context(), nil, s.failing)
	return d
}

func TestADrainWaitsForAFailingRolloutUntilItsDeadlineOnEveryReplica(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	s := newFailingScene(db, db)
	d := s.start(t)
	until := shop.Start.Add(v1alpha1.DefaultDrainHold)
	if answer := s.drain.evict(d, s.drain.pod); answer.Allowed || !strings.Contains(answer.Result.Message, "At "+until.Format(time.RFC3339)) {
		t.Fatalf("answer %+v", answer.Result)
	}
	s.failing = d.stored(s.failing)
	s.failing.ResourceVersion = ""
	other := s.start(t)
	for at, want := range map[time.Time]bool{until.Add(-time.Second): false, until: true} {
		other.clock.SetTime(at)
		if got := s.drain.evict(other, s.drain.pod).Allowed; got != want {
			t.Errorf("at %s, another replica allows it: %t", at, got)
		}
	}
}

func TestWhichEvictionsWaitForAFailingRollout(t *testing.T) {
	t.Parallel()
	ofSet := func() *failingScene {
		db := shop.StatefulSet()
		return newFailingScene(db, db)
	}
	ofAgent := func() *failingScene {
		agent := shop.DaemonSet()
		return newFailingScene(agent, agent)
	}
	ofDeployment := func(wanted int32) func() *failingScene {
		return func() *failingScene {
			web, old := shop.Replacing(shop.Surge(0))
			old.Spec.Replicas = &wanted
			return newFailingScene(web, old)
		}
	}
	unchanged := func(*failingScene) {}
	uncordon := func(s *failingScene) { s.drain.drained.Spec.Unschedulable = false }
	never := map[string]string{v1alpha1.AnnotationPullFirst: "Never"}
	for name, tc := range map[string]struct {
		scene  func() *failingScene
		change func(*failingScene)
		held   bool
	}{
		"outside a drain":                    {ofSet, uncordon, true},
		"no other node has capacity":         {ofSet, func(s *failingScene) { s.drain.new.Spec.Unschedulable = true }, true},
		"a ReplicaSet that wants fewer pods": {ofDeployment(1), unchanged, true},
		"a ReplicaSet that replaces it":      {ofDeployment(2), unchanged, false},
		"a DaemonSet outside a drain":        {ofAgent, uncordon, true},
		"a DaemonSet in a drain":             {ofAgent, unchanged, false},
		"a network agent": {ofAgent, func(s *failingScene) {
			uncordon(s)
			s.drain.pod.Spec.HostNetwork = true
		}, false},
		"the node is overridden": {ofSet, func(s *failingScene) { s.drain.drained.Annotations = never }, false},
		"the workload opts out":  {ofSet, func(s *failingScene) { s.drain.workload.SetAnnotations(never) }, false},
		"the node is reclaimed": {ofSet, func(s *failingScene) {
			s.drain.drained.Spec.Taints = []corev1.Taint{{Key: corev1.TaintNodeOutOfService}}
		}, false},
		"the pod is not Ready":                  {ofSet, func(s *failingScene) { s.drain.pod.Status.Conditions = nil }, false},
		"the failing pod is another workload's": {ofSet, func(s *failingScene) { s.failing.OwnerReferences[0].Name = "other" }, false},
		"below the partition": {ofSet, func(s *failingScene) {
			s.drain.workload.(*appsv1.StatefulSet).Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateStatefulSetStrategy{Partition: new(int32(1))}
		}, false},
		"its own node has pulled": {ofSet, func(s *failingScene) {
			gate.AllowDeletion(s.drain.pod, v1alpha1.DeletionMark{Revision: "r", Since: shop.Start})
		}, false},
		"its node has only pulled ahead": {ofSet, func(s *failingScene) {
			gate.MarkPulled(s.drain.pod, v1alpha1.DeletionMark{Revision: "r", Since: shop.Start})
		}, true},
	} {
		s := tc.scene()
		tc.change(s)
		d := s.start(t)
		d.webhook.ControllerRuns = func() bool { return false } // a new leader is being elected
		if answer := s.drain.evict(d, s.drain.pod); answer.Allowed == tc.held {
			t.Errorf("%s: allowed is %t", name, answer.Allowed)
		}
	}
}

// The old ReplicaSet has three Ready pods.
func TestDeletionsPassUnjudgedOnlyIfAllOfThemAreSurplus(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		replicas, oldWants int32
		held               bool
	}{{2, 2, false}, {1, 1, false}, {1, 0, true}, {2, 1, true}} {
		web, old := shop.Replacing(shop.Surge(0))
		web.Spec.Replicas = &tc.replicas
		old.Spec.Replicas = &tc.oldWants
		old.Status = appsv1.ReplicaSetStatus{Replicas: 3, ReadyReplicas: 3}
		pod := shop.OutdatedPod(old, 0, "a")
		if answer := makeDeleting(t, interceptor.Funcs{}, web, old, pod).ask(replicaSetController, pod); answer.Allowed == tc.held {
			t.Errorf("%+v: allowed is %t", tc, answer.Allowed)
		}
	}
}

func TestEvenWithAnAmpleQuotaARejectedReleaseIsARisk(t *testing.T) {
	t.Parallel()
	for rejectedPrefix, want := range map[string]pullfirst.Risk{"acme/web:v2": pullfirst.ReplacementRejected, "acme/": ""} {
		db := shop.StatefulSet()
		pod := shop.OutdatedPod(db, 2, "a")
		d := makeDeleting(t, interceptor.Funcs{Create: func(_ context.Context, _ client.WithWatch, o client.Object, _ ...client.CreateOption) error {
			if strings.HasPrefix(o.(*corev1.Pod).Spec.Containers[0].Image, rejectedPrefix) {
				return apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New("unsigned"))
			}
			return nil
		}}, db, pod)
		d.offer(free(100))
		if got := d.riskFor(statefulSetController, pod); got != want {
			t.Errorf("%s is rejected: risk %q, want %q", rejectedPrefix, got, want)
		}
	}
}
