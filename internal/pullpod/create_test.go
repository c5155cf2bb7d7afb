package pullpod

import (
	"context"
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// cpuQuota rejects pods whose first container has a higher CPU limit.
type cpuQuota struct {
	client.Writer
	milliCPU int64
}

func (q cpuQuota) Create(_ context.Context, o client.Object, _ ...client.CreateOption) error {
	if o.(*corev1.Pod).Spec.Containers[0].Resources.Limits.Cpu().MilliValue() > q.milliCPU {
		return apierrors.NewForbidden(corev1.Resource("pods"), o.GetName(), errors.New("exceeded quota"))
	}
	return nil
}

func TestAnUrgentPodHasAHigherCPULimitIfItsNamespaceAllowsThat(t *testing.T) {
	t.Parallel()
	for left, want := range map[int64]string{1000: "500m", 100: "10m"} {
		pod, err := CreateUrgent(t.Context(), cpuQuota{milliCPU: left}, New("acme/web:v2"))
		if err != nil {
			t.Fatal(err)
		}
		resources := pod.Spec.Containers[0].Resources
		if got := resources.Limits.Cpu().String(); got != want || !resources.Requests.Cpu().IsZero() {
			t.Errorf("with %dm left: %v, want a limit of %s and no request", left, resources, want)
		}
	}
}
