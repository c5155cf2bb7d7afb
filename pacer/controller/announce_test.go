package controller

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/test/shop"
)

// Pods of one workload start together. A few get an Event each, more of them get one on their workload.
func TestACrowdHasOneEvent(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		pods int
		// budget is the limit in pulls a minute. Each pod pulls on a node of its own.
		budget       int64
		let, letEach int
		heldEach     int
	}{
		"few go, each told":           {pods: 5, budget: 100, letEach: 5},
		"many go, the workload tells": {pods: 6, budget: 100, let: 1},
		"few held, each told":         {pods: 5, budget: 1, letEach: 1, heldEach: 4},
		"many held, none told":        {pods: 9, budget: 1, letEach: 1},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			web := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web", UID: "web"}}
			objects := []client.Object{shop.Namespace(nil), shop.Policy(), shop.Budget(tc.budget), web}
			for i := range tc.pods {
				objects = append(objects, shop.Pod(i), shop.Node(string(rune('a'+i))))
			}
			b := makeBench(t, interceptor.Funcs{}, objects...)
			b.runCycles(2)
			b.cycle.explainer.Flush(t.Context())
			got := map[string]int{}
			for _, e := range b.newEvents() {
				for _, begins := range []string{"Normal Budget starts", "Normal Budget released 6 pods", "Normal WaitingForBudget waits: "} {
					if strings.HasPrefix(e, begins) {
						got[begins]++
					}
				}
			}
			onWorkload := 0
			if tc.pods > int(tc.budget) {
				onWorkload = 1
			}
			if got["Normal Budget starts"] != tc.letEach || got["Normal Budget released 6 pods"] != tc.let || got["Normal WaitingForBudget waits: "] != tc.heldEach+onWorkload {
				t.Errorf("Events %v, want %+v and %d held on the workload", got, tc, onWorkload)
			}
		})
	}
}

// A cycle can release only a few pods of a crowd. The rest still counts as part of the crowd.
func TestAWorkloadIsToldOnceHoweverItsPodsAreCut(t *testing.T) {
	t.Parallel()
	web := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web", UID: "web"}}
	objects := []client.Object{shop.Namespace(nil), shop.Policy(), shop.Budget(1000), web, shop.Node("a")}
	for i := range 18 {
		objects = append(objects, shop.Pod(i))
	}
	for limit, cycles := range map[int]int{3: 6, 16: 2} {
		b := makeBench(t, interceptor.Funcs{}, objects...)
		for range cycles {
			b.cycle.releaser.writes.Most = limit
			b.runCycles(1)
		}
		var each, together int
		for _, e := range b.newEvents() {
			switch {
			case strings.HasPrefix(e, "Normal Budget starts"), strings.HasPrefix(e, "Normal Warm starts"):
				each++
			case strings.Contains(e, " released "):
				together++
			}
		}
		if each != 0 || together == 0 {
			t.Errorf("%d a turn: %d Events of pods and %d of the workload, want none and some", limit, each, together)
		}
	}
}
