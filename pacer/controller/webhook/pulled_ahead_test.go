package webhook

import (
	"context"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/test/shop"
)

// The node does not list the image yet, as for the first seconds after a pull.
func TestADeletionPassesIfItsNodeHasPulledAheadWhatTheReplacementNeeds(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		set       func(*appsv1.StatefulSet)
		mark      func(*v1alpha1.DeletionMark)
		admission func(*corev1.Pod)
		wantHeld  bool
	}{
		"it has":                            {},
		"the mark is of another template":   {mark: func(m *v1alpha1.DeletionMark) { m.Revision = "earlier" }, wantHeld: true},
		"the replacement may go elsewhere":  {mark: func(m *v1alpha1.DeletionMark) { m.Pulls = "" }, wantHeld: true},
		"admission now chooses a mirror":    {admission: func(p *corev1.Pod) { p.Spec.Containers[0].Image = "mirror.example.com/web:v2" }, wantHeld: true},
		"admission now adds a pull secret":  {admission: func(p *corev1.Pod) { p.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "login"}} }, wantHeld: true},
		"the replacement asks the registry": {set: func(s *appsv1.StatefulSet) { s.Spec.Template.Spec.Containers[0].ImagePullPolicy = corev1.PullAlways }, wantHeld: true},
		"the kubelet has seen a pull secret": {set: func(s *appsv1.StatefulSet) {
			s.Spec.Template.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "login"}}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := shop.StatefulSet()
			if tc.set != nil {
				tc.set(db)
			}
			mark := v1alpha1.DeletionMark{Revision: inspect.Digest(&db.Spec.Template), Since: shop.Start, Pulls: inspect.Digest(ruleset.PullIdentity(&db.Spec.Template.Spec))}
			if tc.mark != nil {
				tc.mark(&mark)
			}
			pod := shop.OutdatedPod(db, 2, "a")
			gate.MarkPulled(pod, mark)
			d := makeDeleting(t, interceptor.Funcs{Create: func(_ context.Context, _ client.WithWatch, o client.Object, _ ...client.CreateOption) error {
				if tc.admission != nil {
					tc.admission(o.(*corev1.Pod))
				}
				return nil
			}}, db, pod)
			d.webhook.rule(t, shop.Budget(100), shop.PullFirstPolicy(v1alpha1.PullFirstAlways))
			d.offer(free(100))
			d.webhook.fleet.Node(shop.Node("b"))
			before := d.stored(pod).ResourceVersion
			risk := d.riskFor(statefulSetController, pod)
			if want := map[bool]pullfirst.Risk{true: pullfirst.Always}[tc.wantHeld]; risk != want {
				t.Errorf("held for the risk %q, want %q", risk, want)
			}
			if isWritten := d.stored(pod).ResourceVersion != before; isWritten != tc.wantHeld {
				t.Errorf("the pod was written: %t", isWritten)
			}
		})
	}
}
