package doctor

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/view"
)

// release moves Deployments to a tag that their registry does not find.
func release(b builder, names ...string) {
	for i, name := range names {
		image := "registry.example.com/" + name + ":2"
		b.set("shop", name, "one", 24*time.Hour)
		b.waits("shop", name, image, fmt.Sprint("node-", i+1), strings.ReplaceAll(notFound, "IMAGE", image))
	}
	for i := range b.ReplicaSets {
		revision := "1"
		if strings.HasSuffix(b.ReplicaSets[i].Name, "-two") {
			revision = "2"
		}
		b.ReplicaSets[i].Annotations = map[string]string{"deployment.kubernetes.io/revision": revision}
	}
}

func TestABrokenReleaseIsNotBlamedOnTheRegistry(t *testing.T) {
	t.Parallel()
	checkIncidents(t, map[string]incident{
		"no node ever had the images": {
			plant: func(b builder) { release(b, "front", "login", "search", "mail") },
			want:  []string{"wrong or unpublished", "docker manifest inspect", "rollout undo deployment/mail"}, never: []string{"retention"},
		},
		"a node has one of them": {
			plant: func(b builder) {
				release(b, "front", "login", "search", "mail")
				b.Nodes[0].Status.Images[0].Names = []string{"registry.example.com/mail:2"}
			},
			want: []string{"retention"}, never: []string{"unpublished"},
		},
		"a service is down": {
			plant: func(b builder) {
				release(b, "ledger")
				b.Down = []view.Down{{Namespace: "shop", Workload: "deploy/ledger", Cause: view.DownFailing}}
			},
			want: []string{"shop/deploy/ledger has no ready pod", "rollout undo deployment/ledger"},
		},
		"a rollout only stalls": {plant: func(b builder) { release(b, "web") }, never: []string{"no ready pod", "rollout undo"}},
		"a canary has a bad tag": {
			plant: func(b builder) {
				release(b, "web")
				b.Pods[0].Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
				for i := range b.Pods {
					b.Pods[i].Labels = map[string]string{"rollouts-pod-template-hash": b.Pods[i].Labels["pod-template-hash"]}
				}
				for i := range b.ReplicaSets {
					b.ReplicaSets[i].OwnerReferences[0].Kind = "Rollout"
				}
			},
			want: []string{"abort or undo the Argo Rollout", "argo rollouts abort web -n shop"},
		},
		"only some nodes fail": {
			plant: func(b builder) {
				const image = "registry.example.com/www:1"
				b.runs("shop", "web", image, "node-4").CreationTimestamp.Time = now.Add(-time.Minute)
				b.roll(image, strings.ReplaceAll(notFound, "IMAGE", image))
			},
			want: []string{"crictl pull"}, never: []string{"`kubectl pace doctor`"},
		},
		"a pre-pull pod is gone": {
			plant: func(b builder) {
				name := "pre-pull-" + b.Pods[0].Name + "-" + inspect.Digest("any")
				b.event("Pod", "shop", name, "Failed", `Failed to pull image "`+newImage+`": `+strings.ReplaceAll(notFound, "IMAGE", newImage), time.Minute)
			},
			want: []string{"workloads shop/web"}, never: []string{"pre-pull-"},
		},
	})
}
