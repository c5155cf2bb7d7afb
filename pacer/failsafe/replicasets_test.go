package failsafe

import (
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/shop"
)

func TestAReplicaSetStillAwaitsARunningPodAfterTheFailsafeButNoFinishedOne(t *testing.T) {
	t.Parallel()
	for _, withoutPacing := range []bool{false, true} {
		running, failed := pod(0, aDay, keptByPolicy), pod(1, aDay, keptByPolicy)
		failed.Status.Phase = corev1.PodFailed
		failed.Labels[appsv1.DefaultDeploymentUniqueLabelKey] = "v1"
		set := shop.ReplicaSet("v2", 2)
		set.Namespace = failed.Namespace
		gate.Await(set, []*corev1.Pod{running, failed})
		b := makeBench(t, running, failed, set)
		b.f.OnlyPods(withoutPacing)
		b.restrict(installedRoles(t, withoutPacing))
		b.pass(time.Second, true)
		b.pass(v1alpha1.FailsafeWithin, false)
		if err := b.client.Get(t.Context(), client.ObjectKeyFromObject(set), set); err != nil {
			t.Fatal(err)
		}
		if awaited := gate.AwaitedPods(set); awaited.Len() != 1 || !awaited.Has(running.UID) {
			t.Errorf("the ReplicaSet has the owners %v", set.OwnerReferences)
		}
	}
}
