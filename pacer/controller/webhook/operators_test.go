package webhook

import (
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/shop"
)

// operated is a request about a pod of an OnDelete StatefulSet.
type operated struct {
	set  *appsv1.StatefulSet
	pod  *corev1.Pod
	user authenticationv1.UserInfo
}

func (o *operated) bindTokenTo(uid types.UID) {
	o.pod.Spec.ServiceAccountName = "operator"
	o.user.Extra = map[string]authenticationv1.ExtraValue{"authentication.kubernetes.io/pod-uid": {string(uid)}}
}

func TestWhichRequestsOfAnOperatorAreHeld(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		edit func(*operated)
		held bool
	}{
		"a Ready pod of an old revision":    {func(*operated) {}, true},
		"from another pod with its account": {func(o *operated) { o.bindTokenTo("other") }, true},
		"from the pod itself":               {func(o *operated) { o.bindTokenTo(o.pod.UID) }, false},
		"with its account and an old token": {func(o *operated) { o.pod.Spec.ServiceAccountName = "operator" }, false},
		"from an account that is not named": {func(o *operated) { o.user.Username += "-2" }, false},
		"from the StatefulSet's controller": {func(o *operated) { o.user.Username = statefulSetController }, false},
		"a pod of the current revision":     {func(o *operated) { o.set.Status.UpdateRevision = "v1" }, false},
		"a pod that is scaled away":         {func(o *operated) { o.set.Spec.Replicas = new(int32(2)) }, false},
		"a pod of a rolling StatefulSet":    {func(o *operated) { o.set.Spec.UpdateStrategy.Type = appsv1.RollingUpdateStatefulSetStrategyType }, false},
		"a kept pod that is no longer Ready": {func(o *operated) {
			gate.Keep(o.pod, v1alpha1.DeletionMark{Revision: inspect.Digest(&o.set.Spec.Template), Since: shop.Start, State: v1alpha1.DeletionFailing}, shop.Start, "")
			o.pod.Status.Conditions[0] = corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(shop.Start)}
		}, false},
	} {
		for _, path := range []string{"/validate-deletions", "/validate-evictions"} {
			t.Run(name+path, func(t *testing.T) {
				t.Parallel()
				o := operated{set: shop.OnDeleteSet(), user: authenticationv1.UserInfo{Username: shop.Operator}}
				o.pod = shop.OutdatedPod(o.set, 2, "a")
				tc.edit(&o)
				d := makeDeleting(t, interceptor.Funcs{}, o.set, o.pod)
				d.webhook.rule(t, shop.Budget(100), shop.OperatorPolicy())
				answer := d.webhook.Handlers()[path].Handle(t.Context(), admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{
					Namespace: o.pod.Namespace, Name: o.pod.Name, UserInfo: o.user, OldObject: shop.Raw(o.pod), Object: shop.Raw(&policyv1.Eviction{}),
				}})
				if answer.Allowed == tc.held {
					t.Errorf("allowed: %t", answer.Allowed)
				}
			})
		}
	}
}
