package plugin

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/pullfirst"
)

func TestAFailingEvictionHasADeadlineAndNoRollback(t *testing.T) {
	t.Parallel()
	pod := keptDatabase(v1alpha1.DeletionFailing)
	mark, _ := gate.DeletionOf(pod)
	mark.Revision = v1alpha1.DrainRevision
	pod.Spec.NodeName = "old-1"
	pod.Annotations[v1alpha1.AnnotationDeletion] = mark.String()
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(database(), pod, failingPuller())...)
	for _, command := range []string{"status", "explain sts/db"} {
		h.expect(h.run(strings.Fields(command)...), ExitOK, "drain of old-1", "node-1 cannot pull", "15:10")
		h.lacks("no deadline", "rollout undo", "stay only")
	}
}

func TestAPullThatDrainWaitsForEndsInNoEviction(t *testing.T) {
	t.Parallel()
	pod := keptDatabase(v1alpha1.DeletionFailing)
	mark, _ := gate.DeletionOf(pod)
	mark.Revision = v1alpha1.DrainRevision
	mark.Risk = string(pullfirst.Requested)
	pod.Spec.NodeName = "old-1"
	pod.Annotations[v1alpha1.AnnotationDeletion] = mark.String()
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(database(), pod, failingPuller())...)
	for _, command := range []string{"status", "explain sts/db"} {
		h.expect(h.run(strings.Fields(command)...), ExitOK, "node-1 cannot pull", "evicts nothing from old-1")
		h.lacks("hold expires", "uncordon")
	}
}

// The 4 nodes need 4 pulls for their agents and 8 for their services, and the quota is 6 an hour.
func TestPlanAndCostOfAnUpgradeNameTheSettingForDrains(t *testing.T) {
	t.Parallel()
	objects := append(poolOfAgents(4), &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "hub"}, Spec: v1alpha1.PullBudgetSpec{
		Registry: "docker.io", Limit: &v1alpha1.Limit{Source: v1alpha1.Fixed, Pulls: 6, Window: &metav1.Duration{Duration: time.Hour}},
	}})
	for i := range 8 {
		db := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: fmt.Sprint("db", i)}}
		db.Spec.Template.Spec.Containers = []corev1.Container{{Name: "db", Image: "docker.io/acme/" + db.Name + ":1"}}
		objects = append(objects, db, runningOn(fmt.Sprint("node-", i%4), "StatefulSet", db, db.Spec.Template.Spec))
	}
	synctest.Test(t, func(t *testing.T) { // its clock stands still, so a busy machine lets no simulation time out
		h := newHarness(t, interceptor.Funcs{}, pacedCluster(objects...)...)
		for _, command := range []string{"plan --replace-nodes", "cost upgrade general"} {
			h.expect(h.run(strings.Fields(command)...), ExitHold, "pullFirst.drains", "of downtime in total", "Replacing the nodes takes")
		}
	})
}
