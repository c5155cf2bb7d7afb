package plugin

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// anonymousOnly returns the PullBudget that Pace makes for Docker Hub, with no pulls left and a pull secret unpaced.
func anonymousOnly() *v1alpha1.PullBudget {
	b := budget(0)
	b.Labels = map[string]string{v1alpha1.LabelManagedBy: v1alpha1.ManagedByPace}
	b.Status.Conditions = []metav1.Condition{{
		Type: v1alpha1.ConditionPullSecretsPaced, Status: metav1.ConditionFalse, Reason: "CredentialsUnknown", Message: "shop/hub is not paced",
	}}
	return b
}

var hubSecret = []corev1.LocalObjectReference{{Name: "hub"}}

func TestCostOfPodsWithCredentials(t *testing.T) {
	t.Parallel()
	web := deployment("web")
	web.Spec.Template.Spec.ImagePullSecrets = hubSecret
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(anonymousOnly(), node("a", 0), web)...)
	h.expect(h.run("cost", "deploy/web"), ExitOK, "ALLOW", "pull secret shop/hub", "kubectl create secret")
	h.expect(h.run("cost", "deploy/api"), ExitHold, "docker.io/anonymous")
	h.expect(h.run("status"), ExitOK, "shop/hub is not paced")

	// Without a controller the plugin computes the price, and must add what admission would.
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "default"}, ImagePullSecrets: hubSecret}
	h = newHarness(t, interceptor.Funcs{}, anonymousOnly(), node("a", 0), deployment("api"), account)
	h.expect(h.run("cost", "deploy/api"), ExitOK, "no PullBudget paces it", "pull secret shop/hub")
	h = newHarness(t, noCRDs(), node("a", 0), web)
	h.expect(h.run("cost", "deploy/web"), ExitOK, "docker.io/hub", "once the pull secret is copied")
}

func TestDoctorDoesNotBlameTheAnonymousQuotaForPodsWithCredentials(t *testing.T) {
	t.Parallel()
	pod := heldPod("api-1", "api")
	pod.Spec.SchedulingGates = nil
	pod.Spec.NodeName = "a"
	pod.Spec.ImagePullSecrets = hubSecret
	waiting := &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "429 Too Many Requests: toomanyrequests: You have reached your pull rate limit as 'acme'."}
	pod.Status = corev1.PodStatus{Phase: corev1.PodPending, ContainerStatuses: []corev1.ContainerStatus{{
		Name: "api", Image: pod.Spec.Containers[0].Image, State: corev1.ContainerState{Waiting: waiting},
	}}}
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(anonymousOnly(), node("a", 0), pod)...)
	h.expect(h.run("doctor", "-o", "json"), ExitHold, "the account of acme", "shop/hub is not paced")
	if strings.Contains(h.out.String(), "docker.io/anonymous: 5 of 100 left") {
		t.Errorf("doctor shows the anonymous quota:\n%s", h.out.String())
	}
}
