package plugin

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/view"
)

func stoppedDatabase() *appsv1.StatefulSet {
	set := database()
	set.Status.ReadyReplicas = 0
	set.Status.UpdateRevision = "old"
	return set
}

func TestStatusOpensWithServicesThatAreDown(t *testing.T) {
	t.Parallel()
	failing := func(name, kind, owner string) *corev1.Pod {
		return unpulled(runningPod(name, kind, owner), "ErrImagePull", noSuchTag)
	}
	creating := func() *corev1.Pod { return unpulled(runningPod("db-0", "StatefulSet", "db"), "ContainerCreating", "") }
	pulling := &corev1.Event{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "e"}, Reason: "Pulling",
		InvolvedObject: corev1.ObjectReference{UID: "db-0", FieldPath: "spec.containers{db}"}}
	agentsWith := func(ready int32) *appsv1.DaemonSet {
		set := agentSet()
		set.Status.NumberReady = ready
		return set
	}
	rolledBack := stoppedDatabase()
	rolledBack.Status.UpdateRevision = "rolled-back"
	web, gated := deployment("web"), heldPod("web-1", "web")
	web.Status.ReadyReplicas, gated.Status.Phase = 0, corev1.PodPending
	for name, tc := range map[string]struct {
		objects []client.Object
		want    string // empty: nothing is down
	}{
		"a missing tag":                 {[]client.Object{stoppedDatabase(), failing("db-0", "StatefulSet", "db")}, "shop/sts/db has no ready pod, because it cannot pull docker.io/acme/db:typo (NotFound). It has waited for 4m."},
		"after a rollback":              {[]client.Object{rolledBack, failing("db-0", "StatefulSet", "db")}, "kubectl delete pod -n shop --field-selector metadata.name=db-0,status.phase=Pending"},
		"a long pull":                   {[]client.Object{stoppedDatabase(), creating(), pulling}, "it is still pulling docker.io/acme/db:typo"},
		"held pods":                     {[]client.Object{web, gated}, "shop/deploy/web has no ready pod, because Pace holds its pods (WaitingForBudget)"},
		"a DaemonSet":                   {[]client.Object{agentsWith(1), failing("a", "DaemonSet", "agent"), failing("b", "DaemonSet", "agent")}, "shop/ds/agent has no ready pod on 2 nodes"},
		"a DaemonSet that surges":       {[]client.Object{agentsWith(3), failing("a", "DaemonSet", "agent")}, ""},
		"old pods still serve":          {[]client.Object{failing("api-1", "ReplicaSet", "api-abc")}, ""},
		"a wait for something else":     {[]client.Object{stoppedDatabase(), creating()}, ""},
		"a Job":                         {[]client.Object{failing("seed-1", "Job", "seed")}, ""},
		"the pod of a deleted workload": {[]client.Object{failing("db-0", "StatefulSet", "db")}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, hooks := range []interceptor.Funcs{{}, onlyInShop()} {
				h := newHarness(t, hooks, pacedCluster(tc.objects...)...)
				h.expect(h.run("status"), ExitOK, tc.want)
				if opens := strings.HasPrefix(h.out.String(), "1 service is down because of an image pull.\n"); opens != (tc.want != "") {
					t.Errorf("opens with an outage: %t:\n%s", opens, h.out.String())
				}
				if name != "after a rollback" {
					h.lacks("kubectl delete")
				}
				h.run("doctor", "--replay=false")
				if opens := strings.HasPrefix(h.out.String(), "1 service is down"); opens != (tc.want != "") {
					t.Errorf("doctor opens with an outage: %t:\n%s", opens, h.out.String())
				}
			}
		})
	}
}

func TestAStoppedServiceIsNotCalledAtRisk(t *testing.T) {
	t.Parallel()
	hub := budget(0)
	hub.Status.AtRisk = &v1alpha1.AtRiskStatus{Workloads: 2, Worst: []v1alpha1.WorkloadAtRisk{{Workload: "StatefulSet/shop/db"}, {Workload: "Deployment/shop/api"}}}
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(hub, stoppedDatabase(), unpulled(runningPod("db-0", "StatefulSet", "db"), "ErrImagePull", noSuchTag))...)
	if risks := printedAs[view.Status](h, "status").AtRisk; risks.Workloads != 1 || risks.Worst[0].Workload != "deploy/api" {
		t.Errorf("at risk: %+v, want only deploy/api", risks)
	}
}

func TestStatusReadsNoRunningPodsAndListsManyWorkloadsAtOnce(t *testing.T) {
	t.Parallel()
	const workloads = 50
	var objects []client.Object
	for i := range workloads {
		d := deployment(fmt.Sprint("app-", i))
		d.Status.ReadyReplicas = 0
		objects = append(objects, d, unpulled(runningPod(d.Name, "ReplicaSet", d.Name+"-abc"), "ErrImagePull", noSuchTag))
	}
	h := newHarness(t, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
			if key.Namespace == "shop" {
				t.Errorf("%s is read by itself", key)
			}
			return c.Get(ctx, key, obj, opts...)
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			o := (&client.ListOptions{}).ApplyOptions(opts)
			if _, ofPods := list.(*corev1.PodList); ofPods && o.LabelSelector == nil && o.FieldSelector == nil {
				t.Error("all pods are listed")
			}
			return c.List(ctx, list, opts...)
		},
	}, pacedCluster(objects...)...)
	if got := len(printedAs[view.Status](h, "status").Down); got != workloads {
		t.Errorf("%d services are down, want %d", got, workloads)
	}
}

func TestShadowModeShowsTheDeletionsThatItWouldHold(t *testing.T) {
	t.Parallel()
	event := func(name, workload string, age time.Duration) *corev1.Event {
		return &corev1.Event{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name}, Reason: "WouldHoldDeletion", Message: "the " + name + " message",
			EventTime: metav1.NewMicroTime(now.Add(-age)), InvolvedObject: corev1.ObjectReference{Kind: "StatefulSet", Namespace: "shop", Name: workload}}
	}
	objects := pacedCluster(event("newest", "db", time.Minute), event("older", "db", 9*time.Minute), event("morning", "queue", 3*time.Hour))
	h := newHarness(t, interceptor.Funcs{}, objects...)
	h.expect(h.run("status"), ExitOK)
	h.lacks("would keep")

	objects[3].(*v1alpha1.PacePolicy).Spec.Mode = v1alpha1.Shadow
	for _, hooks := range []interceptor.Funcs{onlyInShop(), {}} {
		h = newHarness(t, hooks, objects...)
		h.expect(h.run("status"), ExitOK, "shop/sts/db, 1m ago: the newest message")
		h.lacks("older", "morning")
	}
	h.expect(h.run("status", "--shadow"), ExitOK, "the newest message", "the morning message")
}
