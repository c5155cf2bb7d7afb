package doctor

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/kube/workload"
)

func digestOf(digit rune) string { return "@sha256:" + strings.Repeat(string(digit), 64) }

// alwaysAsking adds a workload with imagePullPolicy Always. Each digit stands for the digest on one node.
func alwaysAsking(kind, tag, digits string, then ...func(builder)) func(builder) {
	return func(b builder) {
		for i, digit := range digits {
			p := owned(b.runs("shop", "csi", "acme/csi"+tag, fmt.Sprint("node-", i+1)), kind, "csi")
			p.Spec.Containers[0].ImagePullPolicy = corev1.PullAlways
			p.Status.ContainerStatuses[0].ImageID = "docker.io/acme/csi" + digestOf(digit)
			b.Workloads = []Workload{{Owner: workload.OwnerOf(p), Pods: &corev1.PodSpec{Containers: p.Spec.Containers}}}
		}
		for _, change := range then {
			change(b)
		}
	}
}

func TestPinningKeepsTheImageThatRuns(t *testing.T) {
	t.Parallel()
	pinned := "acme/csi:latest" + digestOf('a')
	patch := []string{"kubectl patch"}
	checkIncidents(t, map[string]incident{
		"a DaemonSet":         {alwaysAsking("DaemonSet", ":latest", "aa"), []string{"patch daemonset csi", pinned, "Updates then stop"}, nil},
		"a short version":     {alwaysAsking("StatefulSet", ":7", "a"), []string{"patch statefulset csi", ":7" + digestOf('a')}, nil},
		"a full version":      {alwaysAsking("StatefulSet", ":7.1.2", "a"), patch, []string{"@sha256"}},
		"a Job":               {alwaysAsking("Job", ":latest", "a"), []string{"1 set imagePullPolicy", pinned}, patch},
		"a custom resource":   {alwaysAsking("Build\nreboot", ":latest", "a"), []string{"shop/build?reboot/csi, set", pinned}, patch},
		"nodes disagree":      {alwaysAsking("DaemonSet", ":latest", "ab"), []string{"nodes disagree", "on node-2"}, patch},
		"an injected sidecar": {alwaysAsking("DaemonSet", ":latest", "a", func(b builder) { b.Workloads[0].Pods.Containers = nil }), []string{"in the injector"}, patch},
		"CRI-O with two architectures": {alwaysAsking("DaemonSet", ":latest", "a", func(b builder) {
			b.Nodes[0].Status.NodeInfo = corev1.NodeSystemInfo{ContainerRuntimeVersion: "cri-o://1.34.1", Architecture: "arm64"}
		}), []string{"only one of the cluster's architectures"}, patch},
		"another workload is blocked": {alwaysAsking("DaemonSet", ":latest", "a", func(b builder) {
			b.waits("shop", "web", webImage, "node-1", hubLimit).Spec.Containers[0].ImagePullPolicy = corev1.PullAlways
		}), []string{"1 set imagePullPolicy", "2 create a pull secret", "For container web"}, []string{"patch daemonset"}},
	})
}
