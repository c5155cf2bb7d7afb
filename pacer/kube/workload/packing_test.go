package workload_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/kube/workload"
)

func TestWhichPodsAreStateful(t *testing.T) {
	t.Parallel()
	claim := corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{}}
	hostPath := corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{}}
	for name, tc := range map[string]struct {
		kind      string
		volume    corev1.VolumeSource
		readOnly  bool
		completes bool
		want      bool
	}{
		"a Deployment":              {kind: "Deployment"},
		"with an emptyDir":          {kind: "Deployment", volume: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}},
		"with a claim":              {kind: "Deployment", volume: claim, want: true},
		"with an ephemeral claim":   {kind: "Deployment", volume: corev1.VolumeSource{Ephemeral: &corev1.EphemeralVolumeSource{}}, want: true},
		"with a hostPath":           {kind: "Deployment", volume: hostPath, want: true},
		"with a read-only hostPath": {kind: "Deployment", volume: hostPath, readOnly: true},
		"a Rollout with a claim":    {kind: "Rollout", volume: claim, want: true},
		"a StatefulSet":             {kind: "StatefulSet", want: true},
		"an operator's server":      {kind: "Cluster", want: true},
		"an operator's task":        {kind: "Workflow", completes: true},
		"a Job, even with a claim":  {kind: "Job", volume: claim, completes: true},
	} {
		pod := &corev1.Pod{Spec: corev1.PodSpec{
			Volumes:    []corev1.Volume{{Name: "data", VolumeSource: tc.volume}},
			Containers: []corev1.Container{{VolumeMounts: []corev1.VolumeMount{{Name: "data", ReadOnly: tc.readOnly}}}},
		}}
		pod.OwnerReferences = []metav1.OwnerReference{{Kind: tc.kind, Controller: new(true)}}
		if tc.completes {
			pod.Spec.RestartPolicy = corev1.RestartPolicyNever
		}
		if got := workload.IsStateful(workload.Owner{Kind: tc.kind}, pod); got != tc.want {
			t.Errorf("%s: stateful is %t, want %t", name, got, tc.want)
		}
	}
}
