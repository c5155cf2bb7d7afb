package manifests_test

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/shop"
)

func awaitsOldPod(set *appsv1.ReplicaSet) {
	gate.Await(set, []*corev1.Pod{shop.OutdatedPod(shop.ReplicaSet("v1", 1), 0, "a")})
}

func TestADeploymentScalesUpNoReplicaSetThatAwaitsAnOldPod(t *testing.T) {
	t.Parallel()
	const deploymentController = "system:serviceaccount:kube-system:deployment-controller"
	scaled := func(maxReplicas string) func(*appsv1.ReplicaSet) {
		return func(set *appsv1.ReplicaSet) {
			shop.Serving(set)
			set.Annotations["deployment.kubernetes.io/desired-replicas"] = "4"
			set.Annotations["deployment.kubernetes.io/max-replicas"] = maxReplicas
		}
	}
	all := policies(t)
	for name, tc := range map[string]struct {
		change func(*request)
		denied bool
	}{
		"a pause":                     {func(*request) {}, true},
		"controllers share a user":    {func(r *request) { r.user = "system:kube-controller-manager" }, true},
		"the pod is gone":             {change: func(r *request) { r.old, r.next = shop.ReplicaSet("v2", 2), shop.ReplicaSet("v2", 2, scaled("4")) }},
		"it only gets its revision":   {change: func(r *request) { r.next = shop.ReplicaSet("v2", 3, awaitsOldPod) }},
		"the strategy has a surge":    {change: func(r *request) { r.next = shop.ReplicaSet("v2", 2, awaitsOldPod, scaled("5")) }},
		"a person":                    {change: func(r *request) { r.user = "alice" }},
		"the namespace has opted out": {change: func(r *request) { r.optedIn = false }},
		"Pace's namespace is gone":    {change: func(r *request) { r.removed = true }},
	} {
		r := request{user: deploymentController, optedIn: true, old: shop.ReplicaSet("v2", 2, awaitsOldPod), next: shop.ReplicaSet("v2", 2, awaitsOldPod, scaled("4"))}
		tc.change(&r)
		if messages := denials(t, all, r); len(messages) > 0 != tc.denied {
			t.Errorf("%s: denials %q, want one: %t", name, messages, tc.denied)
		}
	}
}

func TestPaceCreatesOnlyEmptyReplicaSetsAndChangesOnlyThePodsThatTheyAwait(t *testing.T) {
	t.Parallel()
	set := func(edit ...func(*appsv1.ReplicaSet)) *appsv1.ReplicaSet {
		unnumbered := shop.ReplicaSet("v2", 2, edit...)
		unnumbered.Annotations = nil
		return unnumbered
	}
	orphaned := func(set *appsv1.ReplicaSet) { set.OwnerReferences = nil }
	all := policies(t)
	for name, tc := range map[string]struct {
		request request
		denied  bool
	}{
		"an empty one":                      {request: request{user: controllerUser, optedIn: true, next: set(awaitsOldPod)}},
		"one with replicas":                 {request{user: controllerUser, optedIn: true, next: set(shop.Serving)}, true},
		"one with a revision":               {request{user: controllerUser, optedIn: true, next: shop.ReplicaSet("v2", 2)}, true},
		"one without a Deployment":          {request{user: controllerUser, optedIn: true, next: set(orphaned, awaitsOldPod)}, true},
		"the namespace has not opted in":    {request{user: controllerUser, next: set()}, true},
		"the failsafe creates one":          {request{user: failsafeUser, optedIn: true, next: set()}, true},
		"the controller deletes one":        {request{user: controllerUser, optedIn: true, next: set(), deletes: true}, true},
		"the failsafe deletes one":          {request{user: failsafeUser, optedIn: true, next: set(), deletes: true}, true},
		"the controller adds a pod":         {request: request{user: controllerUser, optedIn: true, old: set(), next: set(awaitsOldPod)}},
		"it does so without an opt-in":      {request{user: controllerUser, old: set(), next: set(awaitsOldPod)}, true},
		"it does so without a Deployment":   {request{user: controllerUser, optedIn: true, old: set(orphaned), next: set(orphaned, awaitsOldPod)}, true},
		"it replaces the Deployment":        {request{user: controllerUser, optedIn: true, old: set(), next: set(orphaned, awaitsOldPod)}, true},
		"it removes a pod after an opt-out": {request: request{user: controllerUser, old: set(awaitsOldPod), next: set()}},
		"the failsafe adds a pod":           {request{user: failsafeUser, optedIn: true, old: set(), next: set(awaitsOldPod)}, true},
		"the failsafe removes a pod":        {request: request{user: failsafeUser, old: set(awaitsOldPod), next: set()}},
	} {
		if messages := denials(t, all, tc.request); len(messages) > 0 != tc.denied {
			t.Errorf("%s: denials %q, want one: %t", name, messages, tc.denied)
		}
	}
}
