package webhook

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/test/shop"
)

// wasSecond marks a ReplicaSet as one that was revision 2 before.
func wasSecond(rs *appsv1.ReplicaSet) {
	rs.Annotations["deployment.kubernetes.io/revision-history"] = "2"
}

func TestOnlyARollbackToImagesOnNodesDeletesOldPodsFirst(t *testing.T) {
	t.Parallel()
	rolledOut := []client.Object{shop.ReplicaSet("v1", 1), shop.ReplicaSet("v2", 2, shop.Serving)}
	rolledBack := []client.Object{shop.ReplicaSet("v1", 3, shop.Returned, shop.Serving), shop.ReplicaSet("v2", 2)}
	triedAgain := []client.Object{shop.ReplicaSet("v1", 3, shop.Returned, shop.Serving), shop.ReplicaSet("v2", 4, wasSecond, shop.Serving)}
	for name, tc := range map[string]struct {
		from, to string
		sets     []client.Object
		onNode   string // the tag that one of the nodes has
		pauses   bool
		want     string
	}{
		"a rollback":                             {from: "v2", to: "v1", sets: rolledOut, onNode: "v1", want: shop.Untouched},
		"a rollback whose images are gone":       {from: "v2", to: "v1", sets: rolledOut, onNode: "v2", want: shop.Imposed},
		"no rollback is paused":                  {from: "v2", to: "v1", sets: rolledOut, onNode: "v2", pauses: true, want: shop.Untouched},
		"a second attempt":                       {from: "v1", to: "v2", sets: rolledBack, onNode: "v1", want: shop.Imposed},
		"a second attempt after some pods began": {from: "v1", to: "v2", sets: rolledBack, onNode: "v2", want: shop.Imposed},
		"a second attempt is paused":             {from: "v1", to: "v2", sets: rolledBack, onNode: "v1", pauses: true, want: shop.Paused},
		"a rollback of the second attempt":       {from: "v2", to: "v1", sets: triedAgain, onNode: "v1", want: shop.Untouched},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			objects := []client.Object{shop.Namespace(nil)}
			for _, set := range tc.sets {
				objects = append(objects, set.(*appsv1.ReplicaSet).DeepCopy())
			}
			a := makeWebhook(t, objects...)
			node := shop.Node("a")
			node.Status.Images = []corev1.ContainerImage{{Names: []string{"docker.io/acme/web:" + tc.onNode}}}
			a.fleet.Node(node)
			if tc.pauses {
				policy := shop.Policy()
				pausing(&policy.Spec)
				a.rule(t, shop.Budget(5), policy)
			}
			got, _ := shop.Write(t, admission.HandlerFunc(a.deployment), "", shop.Deployment(shop.Tag(tc.from)), shop.Deployment(shop.Tag(tc.to)))
			if shop.Fields(got) != tc.want {
				t.Errorf("got  %s\nwant %s", shop.Fields(got), tc.want)
			}
		})
	}
}

// A second attempt must wait, and a rollback must be sent to the nodes that have its images.
func TestThePodsOfAReusedReplicaSetGetTheGate(t *testing.T) {
	t.Parallel()
	a := makeWebhook(t, shop.Namespace(nil), shop.Deployment(), shop.ReplicaSet("v1", 3, shop.Returned), shop.ReplicaSet("v0", 2, shop.Serving))
	if _, gated := admitted(t, a, sent(nil), false)["spec"].(map[string]any)["schedulingGates"]; !gated {
		t.Error("the pod has no gate")
	}
}
