package plugin

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/proof"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
)

// nodesAnswerWithin is how long nodes may take to say whether they have an image.
const nodesAnswerWithin = 10 * time.Second

// nodesWithout returns the nodes that lack an image. Each gets a pod that may not pull, and runs nothing: its kubelet
// knows at once. A node lists a new image only after half a minute, and tools hide what failed: `minikube image load`
// ends with 0 all the same (minikube: pkg/minikube/machine/cache_images.go, 2026-08), k3d only logs it (k3d:
// pkg/client/tools.go, 2026-06), and k3s loads into one machine.
func (o *installOptions) nodesWithout(ctx context.Context, c *cluster.Cluster, nodes []corev1.Node, ref string) (lacking []string) {
	var err error
	var asked []*corev1.Pod
	for _, node := range slices.DeleteFunc(nodes, func(n corev1.Node) bool { return !inspect.TakesPods(&n) }) {
		pod := proof.Pod(metav1.NamespaceDefault, ref)
		pod.GenerateName, pod.Annotations = "pace-has-image-", nil
		pod.Spec.NodeName, pod.Spec.RestartPolicy, pod.Spec.Tolerations = node.Name, corev1.RestartPolicyNever, []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
		pod.Spec.Containers[0].ImagePullPolicy, pod.Spec.Containers[0].Command = corev1.PullNever, []string{"/not-run"}
		pod.Spec.Containers[0].Resources = corev1.ResourceRequirements{} // a full node refuses requests, and no sandbox starts within tiny limits
		if err = c.Client.Create(ctx, pod, client.FieldOwner(cluster.FieldManager)); err != nil {
			break
		}
		asked = append(asked, pod)
		defer func() { _ = c.Client.Delete(context.WithoutCancel(ctx), pod, client.GracePeriodSeconds(0)) }() // it runs nothing
	}
	if err == nil {
		err = wait.PollUntilContextTimeout(ctx, time.Second/2, nodesAnswerWithin, true, func(ctx context.Context) (bool, error) {
			asked = slices.DeleteFunc(asked, func(pod *corev1.Pod) bool {
				if c.Client.Get(ctx, client.ObjectKeyFromObject(pod), pod) != nil {
					return false
				}
				lacks := slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
					return s.State.Waiting != nil && s.State.Waiting.Reason == "ErrImageNeverPull"
				})
				if lacks {
					lacking = append(lacking, pod.Spec.NodeName)
				}
				return lacks || inspect.Started(pod)
			})
			return len(asked) == 0, nil
		})
	}
	if wait.Interrupted(err) {
		silent := lists.Map(asked, func(pod *corev1.Pod) string { return pod.Spec.NodeName })
		err = fmt.Errorf("%s did not report the image within %s", prose.Few(silent, 10), nodesAnswerWithin)
	}
	if err != nil {
		o.s.Notef("Pace could not check whether all nodes have the image: %v", err)
	}
	slices.Sort(lacking)
	return lacking
}
