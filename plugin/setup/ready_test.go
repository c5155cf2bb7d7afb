package setup

import (
	"context"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

func TestOldReplicasDoNotCountAsReady(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		status    appsv1.DeploymentStatus
		wantReady bool
	}{
		"both are new":                      {status: appsv1.DeploymentStatus{Replicas: 2, UpdatedReplicas: 2, AvailableReplicas: 2}, wantReady: true},
		"one is old, and a new one started": {status: appsv1.DeploymentStatus{Replicas: 3, UpdatedReplicas: 2, AvailableReplicas: 2}},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := &appsv1.Deployment{
				ObjectMeta: metav1.ObjectMeta{Namespace: "system", Name: "pacer"},
				Spec: appsv1.DeploymentSpec{
					Replicas: new(int32(2)),
					Selector: &metav1.LabelSelector{},
					Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{Image: "pacer"}}}},
				},
				Status: tc.status,
			}
			ctx, giveUp := context.WithCancel(t.Context())
			defer giveUp()
			c := fake.NewClientBuilder().WithObjects(d).Build()
			_, err := AwaitReady(ctx, c, client.ObjectKeyFromObject(d), func(string, ...any) { giveUp() })
			if (err == nil) != tc.wantReady {
				t.Errorf("the error is %v, want ready: %t", err, tc.wantReady)
			}
		})
	}
}
