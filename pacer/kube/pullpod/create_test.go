package pullpod

import (
	"context"
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/refusal"
)

// cpuQuota rejects pods whose first container has a higher CPU limit.
type cpuQuota struct {
	client.Client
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

// answering is a cluster whose admission is a function.
type answering struct {
	client.Client
	admit func(pod *corev1.Pod, fieldManager string) error
}

func (a answering) Create(_ context.Context, o client.Object, options ...client.CreateOption) error {
	return a.admit(o.(*corev1.Pod), (&client.CreateOptions{}).ApplyOptions(options).FieldManager)
}

func TestAPodAdaptsToADenialWithoutAStatusCode(t *testing.T) {
	t.Parallel()
	_, err := CreateUrgent(t.Context(), answering{admit: func(pod *corev1.Pod, _ string) error {
		if len(pod.Spec.Containers[0].Resources.Limits) > 0 {
			return apierrors.NewBadRequest(`admission webhook "kyverno" denied the request: no CPU limits`)
		}
		return nil
	}}, New("acme/web:v2"))
	if err != nil {
		t.Error(err)
	}
}

func TestWhatAnInjectorAddsIsStrippedInASecondAttempt(t *testing.T) {
	t.Parallel()
	plain := New("acme/web:v2")
	_, err := CreateUrgent(t.Context(), answering{admit: func(pod *corev1.Pod, fieldManager string) error {
		spec := &pod.Spec
		spec.InitContainers = []corev1.Container{{Name: "zone"}}
		spec.Containers = append(spec.Containers, corev1.Container{Name: "proxy"})
		spec.Volumes = append(spec.Volumes, corev1.Volume{Name: "token"})
		spec.Containers[0].VolumeMounts = append(spec.Containers[0].VolumeMounts, corev1.VolumeMount{Name: "token"})
		if fieldManager == refusal.RetryManager {
			Strip(spec)
		}
		spec.Containers[0].Resources = plain.Spec.Containers[0].Resources
		if !equality.Semantic.DeepEqual(*spec, plain.Spec) {
			return apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New(ownPolicy))
		}
		return nil
	}}, plain)
	if err != nil {
		t.Error(err)
	}
}
