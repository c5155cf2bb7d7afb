package webhook

import (
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/test/shop"
)

func TestASystemPodIsKeptOnlyWithEveryOptIn(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		namespace, annotation string
		permitted, stateful   bool
		held                  bool
	}{
		"annotated":                  {namespace: "shop", annotation: "Always", held: true},
		"the policy alone":           {namespace: "shop"},
		"WhenAtRisk":                 {namespace: "shop", annotation: "WhenAtRisk"},
		"a StatefulSet":              {namespace: "shop", annotation: "Always", stateful: true},
		"kube-system":                {namespace: "kube-system", annotation: "Always", permitted: true, held: true},
		"kube-system, not permitted": {namespace: "kube-system", annotation: "Always"},
		"kube-system, not annotated": {namespace: "kube-system", permitted: true},
		"Pace's own namespace":       {namespace: v1alpha1.Namespace, annotation: "Always", permitted: true},
	} {
		object, user := client.Object(shop.DaemonSet()), daemonSetController
		if tc.stateful {
			object, user = shop.StatefulSet(), statefulSetController
		}
		object.SetNamespace(tc.namespace)
		object.SetAnnotations(map[string]string{v1alpha1.AnnotationPullFirst: tc.annotation})
		template, _ := workload.TemplateOf(object)
		template.Spec.PriorityClassName = "system-node-critical"
		pod := shop.OutdatedPod(object, 0, "a")
		pod.Namespace = tc.namespace
		pod.Spec.PriorityClassName = template.Spec.PriorityClassName
		namespace := shop.Namespace(nil)
		namespace.Name = tc.namespace

		d := makeDeletingIn(t, interceptor.Funcs{}, object, pod, namespace)
		d.webhook.rule(t, shop.Budget(100), shop.PullFirstPolicy(v1alpha1.PullFirstAlways))
		d.webhook.rules.Store(d.webhook.rules.Load().Installed(pullfirst.Installation{KubeSystem: tc.permitted}))
		if allowed := d.ask(user, pod).Allowed; allowed == tc.held || gate.Kept(d.stored(pod)) != tc.held {
			t.Errorf("%s: allowed %t, marked %t", name, allowed, gate.Kept(d.stored(pod)))
		}
	}
}
