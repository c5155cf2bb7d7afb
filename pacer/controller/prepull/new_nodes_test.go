package prepull

import (
	"context"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/test/shop"
)

// forNewNodes returns a PrePull for new nodes.
func forNewNodes() *v1alpha1.PrePull {
	return makePrePull(func(p *v1alpha1.PrePull) { p.Spec = v1alpha1.PrePullSpec{NewNodes: true} })
}

// inPool puts a node into a pool and says how long ago it joined.
func inPool(pool string, age time.Duration) func(*corev1.Node) {
	return func(n *corev1.Node) {
		n.Labels[inspect.LabelNodePool], n.CreationTimestamp = pool, metav1.NewTime(shop.Start.Add(-age))
	}
}

// deploymentOn returns a Deployment whose image has the same name, and its pods, which run on one node.
func deploymentOn(name, node string, pods int) (out []client.Object) {
	d := shop.Deployment()
	d.Name, d.UID, d.Spec.Template.Spec.Containers[0].Image = name, types.UID(name), "acme/"+name+":1"
	out = append(out, d)
	for i := range pods {
		p := podOn(i, node)
		p.Name, p.UID = fmt.Sprint(name, "-v1-", i), types.UID(fmt.Sprint(name, i))
		p.OwnerReferences[0].Name, p.Spec.Containers[0].Image = name+"-v1", "acme/"+name+":1"
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", ImageID: "sha256:1"}}
		out = append(out, p)
	}
	return out
}

// lookForNewNodes waits until the Puller looks for new nodes again, and returns the PrePull after that.
func (w *world) lookForNewNodes() *v1alpha1.PrePull {
	w.clock.Step(newNodesEvery)
	return w.look()
}

// listImages makes a node list images.
func (w *world) listImages(n *corev1.Node, names ...string) {
	n = n.DeepCopy()
	for _, name := range names {
		n.Status.Images = append(n.Status.Images, corev1.ContainerImage{Names: []string{"docker.io/acme/" + name + ":1"}})
	}
	w.fleet.Node(n)
}

// Three pods of web and one of api run in the pool of the new node. The pods of store run in another pool.
func TestNewNodesGetWhatTheirPoolRunsMostUsedFirst(t *testing.T) {
	t.Parallel()
	joined := node("new", inPool("blue", time.Minute))
	objects := []client.Object{node("old", inPool("blue", 2*newFor)), node("other", inPool("green", 2*newFor)), joined, forNewNodes()}
	for _, more := range [][]client.Object{deploymentOn("api", "old", 1), deploymentOn("web", "old", 3), deploymentOn("store", "other", 9)} {
		objects = append(objects, more...)
	}
	w := makeWorld(t, objects...)
	var had []string
	for _, want := range []string{"web", "api"} {
		prePull := w.lookForNewNodes()
		pods := w.pods()
		if len(pods) != 1 || inspect.TargetOf(pods[0]) != "new" || pods[0].Spec.Containers[0].Image != "acme/"+want+":1" {
			t.Fatalf("%d pods, want one that brings %s to the new node", len(pods), want)
		}
		if prePull.Status.Nodes != 1 || prePull.Status.Ready != 0 || prePull.Status.Waiting != 1 {
			t.Errorf("status %+v, want one node that waits", prePull.Status)
		}
		w.release(pods[0])
		w.pull(pods[0], false)
		had = append(had, want)
		w.listImages(joined, had...)
		w.lookForNewNodes()
	}
	if prePull := w.lookForNewNodes(); ready(prePull).Status != metav1.ConditionTrue || len(w.pods()) != 0 {
		t.Errorf("status %+v and %d pods, want a node that has all", prePull.Status, len(w.pods()))
	}
	w.clock.Step(newFor)
	w.listImages(joined)
	if prePull := w.lookForNewNodes(); ready(prePull).Status != metav1.ConditionTrue || prePull.Status.Nodes != 0 || len(w.pods()) != 0 {
		t.Errorf("status %+v and %d pods, want nothing for nodes that are no longer new", prePull.Status, len(w.pods()))
	}
}

// A kubelet may pull one image at a time, so our pull would delay pods that start on the node.
func TestNewNodesGetNothingWhilePodsStartThere(t *testing.T) {
	t.Parallel()
	first := podOn(90, "new")
	w := makeWorld(t, append(deploymentOn("web", "old", 3), node("old"), node("new", inPool("", time.Minute)), first, forNewNodes())...)
	if w.lookForNewNodes(); len(w.pods()) != 0 {
		t.Fatalf("%d pods pull beside one that starts", len(w.pods()))
	}
	first.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", ImageID: "sha256:1"}}
	w.write(first)
	if w.lookForNewNodes(); len(w.pods()) != 1 {
		t.Errorf("%d pods, want one after that has started", len(w.pods()))
	}
}

// 6 of 10 pulls are left: one node gets its pull, and 5 stay free for others.
func TestNewNodesLeaveHalfOfALimitToOthers(t *testing.T) {
	t.Parallel()
	objects := append(deploymentOn("web", "old", 3), node("old"), forNewNodes())
	for i := range 3 {
		objects = append(objects, node(fmt.Sprint("new", i), inPool("", time.Minute)))
	}
	w := makeWorld(t, objects...)
	w.puller.Price = func(_ context.Context, _ ruleset.Template, pods int) (v1alpha1.PodQuote, error) {
		needs := v1alpha1.Range{Min: int64(pods), Max: int64(pods)}
		return v1alpha1.PodQuote{Accounts: []v1alpha1.QuotedAccount{{Account: "docker.io/anonymous", Needs: needs, Free: new(int64(6)), Limit: 10}}}, nil
	}
	if prePull := w.lookForNewNodes(); len(w.pods()) != 1 || prePull.Status.Waiting != 3 {
		t.Errorf("%d pods and status %+v, want one pod", len(w.pods()), prePull.Status)
	}
}
