//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// imagesAhead brings the image of a release to the nodes beforehand. This uses all pulls of an
// hour. The release then starts at once and costs nothing.
func imagesAhead(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	d := deploymentOf(s.Name, "next", stage.Unmetered)
	if err := s.Create(ctx, d); err != nil {
		return err
	}
	if err := errors.Join(s.Await(ctx, "next"), s.Push(ctx, s.Image("next")), makeStrict(ctx, s)); err != nil {
		return err
	}
	image := "app=" + s.Image("next")
	out := s.Kubectl(ctx, "pace", "prepull", "deploy/next", "--image", image, "-n", s.Name)
	r.Note("said", out.Stdout)
	if err := out.Tells(0, "state=done", fmt.Sprintf("nodes=%d/%d", stage.Nodes, stage.Nodes)); err != nil {
		return err
	}
	if got := s.Charges("next"); got != stage.Nodes {
		return fmt.Errorf("bringing an image to %d nodes was charged %d", stage.Nodes, got)
	}
	if err := errors.Join(awaitNoPrePullPods(ctx, s), makeLenient(ctx, s)); err != nil {
		return err
	}
	if err := s.Kubectl(ctx, "set", "image", "deploy/next", image, "-n", s.Name).Tells(0); err != nil {
		return err
	}
	if err := s.Await(ctx, "next"); err != nil {
		return err
	}
	if got := s.Charges("next"); got != stage.Nodes {
		return fmt.Errorf("the release was charged %d more", got-stage.Nodes)
	}
	// No pull is left for another image. It waits, and the command says until when.
	if err := s.Push(ctx, s.Image("later")); err != nil {
		return err
	}
	late := s.Kubectl(ctx, "pace", "prepull", s.Image("later"), "--timeout", "10s", "-n", s.Name)
	r.Note("waits", late.Stdout)
	if err := late.Tells(4, "price=4", "free=0", "state=held", "done=", "the pulls continue"); err != nil {
		return err
	}
	if got := s.Charges("later"); got != 0 {
		return fmt.Errorf("%d nodes pulled an image that nobody needs yet, though nothing is left", got)
	}
	// The controller may create and delete only pods of PrePulls.
	pods, err := s.Pods(ctx, "next")
	if err != nil || len(pods) == 0 {
		return fmt.Errorf("%d pods: %w", len(pods), err)
	}
	pacer := "--as=" + serviceAccount("pacer").user
	if err := errors.Join(s.Kubectl(ctx, "delete", "pod", pods[0].Name, "-n", s.Name, pacer).Tells(1, "pods of PrePulls only"),
		s.Kubectl(ctx, "run", "other", "--image="+stage.Unmetered, "-n", s.Name, pacer).Tells(1, "pods of PrePulls only")); err != nil {
		return err
	}
	// An image that cannot be pulled must show in the status.
	missing := &v1alpha1.PrePull{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: "missing"}}
	missing.Spec.Images = []v1alpha1.PrePullImage{{Image: stage.Unmetered + "-missing"}}
	if err := s.Client.Create(ctx, missing); err != nil {
		return fmt.Errorf("making a PrePull: %w", err)
	}
	return errors.Join(s.CheckNoneRefused(), stage.Poll(ctx, "the failure to be told", func(ctx context.Context) (bool, string, error) {
		err := s.Client.Get(ctx, client.ObjectKeyFromObject(missing), missing)
		return len(missing.Status.Failures) > 0 && missing.Status.Failures[0].Class == "NotFound", fmt.Sprintf("%+v", missing.Status), err
	}))
}

// awaitNoPrePullPods returns an error unless the pre-pull pods are gone within seconds. They end in the status Error.
func awaitNoPrePullPods(ctx context.Context, s *stage.Stage) error {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	return stage.Poll(ctx, "the pre-pull pods to be deleted", func(ctx context.Context) (bool, string, error) {
		var pods corev1.PodList
		err := s.Client.List(ctx, &pods, client.InNamespace(s.Name), client.HasLabels{v1alpha1.LabelPrePull})
		return err == nil && len(pods.Items) == 0, fmt.Sprint(len(pods.Items), " pods"), err
	})
}

// keepPods returns the annotations of a PrePull whose pods stay after their pulls.
func keepPods() map[string]string { return map[string]string{"pullpace.dev/keep-pods": "true"} }

// fullDisk adds a node whose kubelet takes its disk for full and deletes every image that nothing
// uses. The image of an app that is gone must go, and the one that was brought ahead must stay.
func fullDisk(ctx context.Context, s *stage.Stage, r *suite.Report) (err error) {
	name := s.Name + "-full"
	machine := stage.Machines(1)[0]
	machine.Name, machine.Labels = name, map[string]string{stage.PoolTaint: s.Name}
	machine.Taints = []string{stage.PoolTaint + "=" + s.Name + ":NoSchedule"}
	maps.Copy(machine.Kubelet, map[string]any{"imageGCHighThresholdPercent": 1, "imageGCLowThresholdPercent": 0, "imageMinimumGCAge": "1s"})
	if err := s.AddNode(ctx, machine); err != nil {
		return err
	}
	began := time.Now()
	run := func(app string) error {
		d := deploymentOf(s.Name, app, s.Image(app))
		d.Spec.Replicas = new(int32(1))
		d.Spec.Template.Spec.NodeSelector, d.Spec.Template.Spec.Tolerations = machine.Labels, []corev1.Toleration{{Key: stage.PoolTaint, Operator: corev1.TolerationOpExists}}
		return errors.Join(s.Create(ctx, d), s.Await(ctx, app))
	}
	ahead := &v1alpha1.PrePull{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: "ahead", Annotations: keepPods()}}
	ahead.Spec.Images = []v1alpha1.PrePullImage{{Image: s.Image("ahead")}}
	ahead.Spec.NodeSelector, ahead.Spec.Tolerations = machine.Labels, []corev1.Toleration{{Key: stage.PoolTaint, Operator: corev1.TolerationOpExists}}
	err = errors.Join(s.Push(ctx, s.Image("gone")), s.Push(ctx, s.Image("ahead")), run("gone"), s.Client.Create(ctx, ahead),
		s.Kubectl(ctx, "wait", "--for=condition=Ready", "prepull/ahead", "-n", s.Name, "--timeout=2m").Tells(0),
		s.Kubectl(ctx, "delete", "deploy/gone", "-n", s.Name).Tells(0))
	if err != nil {
		return err
	}
	has := func(ctx context.Context, image string) (bool, error) {
		var n corev1.Node
		err := s.Client.Get(ctx, client.ObjectKey{Name: name}, &n)
		return slices.ContainsFunc(n.Status.Images, func(i corev1.ContainerImage) bool { return slices.Contains(i.Names, image) }), err
	}
	for _, step := range []struct {
		goal  string
		there bool
	}{{"the node to list both images", true}, {"the kubelet to clean up", false}} {
		if err := stage.Poll(ctx, step.goal, func(ctx context.Context) (bool, string, error) {
			gone, err := has(ctx, s.Image("gone"))
			stays, failed := has(ctx, s.Image("ahead"))
			return gone == step.there && (stays || !step.there), fmt.Sprintf("gone: %t, ahead: %t", gone, stays), errors.Join(err, failed)
		}); err != nil {
			return err
		}
	}
	r.Note("cleaned_after", time.Since(began).Round(time.Second))
	if stays, err := has(ctx, s.Image("ahead")); err != nil || !stays {
		return errors.Join(errors.New("the kubelet deleted the pre-pulled image too"), err)
	}
	if err := run("ahead"); err != nil {
		return err
	}
	if got := s.Charges("ahead"); got != 1 {
		return fmt.Errorf("its release was charged %d pulls, want none beside the first", got-1)
	}
	return s.CheckNoneRefused()
}

// makeStrict makes a namespace refuse pods that are not restricted or have no requests and limits.
func makeStrict(ctx context.Context, s *stage.Stage) error {
	none := resource.MustParse("1")
	quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: "strict"}}
	quota.Spec.Hard = corev1.ResourceList{"requests.cpu": resource.MustParse("100"), "limits.cpu": none, "requests.memory": resource.MustParse("100Gi"), "limits.memory": resource.MustParse("1Gi")}
	if err := s.Client.Create(ctx, quota); err != nil {
		return fmt.Errorf("making a quota: %w", err)
	}
	return s.Kubectl(ctx, "label", "namespace", s.Name, "pod-security.kubernetes.io/enforce=restricted").Tells(0)
}

// makeLenient undoes makeStrict.
func makeLenient(ctx context.Context, s *stage.Stage) error {
	return errors.Join(s.Kubectl(ctx, "delete", "quota", "strict", "-n", s.Name).Tells(0),
		s.Kubectl(ctx, "label", "namespace", s.Name, "pod-security.kubernetes.io/enforce-").Tells(0))
}

// daemonsAhead updates a DaemonSet, which deletes each pod before it starts the next. Its image
// comes to the nodes first, so no node waits for a pull and the update itself costs nothing.
func daemonsAhead(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	like := deploymentOf(s.Name, "agent", stage.Unmetered)
	set := &appsv1.DaemonSet{ObjectMeta: like.ObjectMeta, Spec: appsv1.DaemonSetSpec{Selector: like.Spec.Selector, Template: like.Spec.Template}}
	set.Spec.Template.Spec.TopologySpreadConstraints = nil // a DaemonSet has one on each node anyway
	set.Annotations = withoutPullFirst()                   // otherwise the command leaves the pre-pull to held deletions
	if err := s.Client.Create(ctx, set); err != nil {
		return fmt.Errorf("making a DaemonSet: %w", err)
	}
	if err := errors.Join(s.Push(ctx, s.Image("agent")), s.Kubectl(ctx, "rollout", "status", "ds/agent", "-n", s.Name, "--timeout", "2m").Tells(0)); err != nil {
		return err
	}
	began := time.Now()
	out := s.Kubectl(ctx, "pace", "rollout", "ds/agent", "--image", "app="+s.Image("agent"), "-n", s.Name)
	r.Note("said", out.Stdout)
	r.Note("updated_after", time.Since(began).Round(time.Second))
	if err := out.Tells(0, fmt.Sprintf("state=done nodes=%d/%[1]d", stage.Nodes), fmt.Sprintf("state=done new=%d/%[1]d ready=%[1]d", stage.Nodes)); err != nil {
		return err
	}
	if got := s.Charges("agent"); got != stage.Nodes {
		return fmt.Errorf("%d pulls are charged, want %d, all of them before the update", got, stage.Nodes)
	}
	return s.CheckNoneRefused()
}

// newNodes brings the images of one node to all nodes that joined within the last hour, which are
// all. A Deployment that grows onto them then pulls nothing.
func newNodes(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	if err := errors.Join(s.Deploy(ctx, "app", 1), s.Await(ctx, "app"), s.Kubectl(ctx, "pace", "prepull", "--new-nodes", "-n", s.Name).Tells(0, "Each new node will pre-pull")); err != nil {
		return err
	}
	var ahead v1alpha1.PrePull
	err := stage.Poll(ctx, "all nodes to have the image", func(ctx context.Context) (bool, string, error) {
		err := s.Client.Get(ctx, client.ObjectKey{Namespace: s.Name, Name: "new-nodes"}, &ahead)
		return ahead.Status.Ready == stage.Nodes && meta.IsStatusConditionTrue(ahead.Status.Conditions, v1alpha1.ConditionReady), fmt.Sprintf("%+v", ahead.Status), err
	})
	if err != nil {
		return err
	}
	if err := errors.Join(s.Kubectl(ctx, "scale", "deploy/app", fmt.Sprintf("--replicas=%d", stage.Nodes), "-n", s.Name).Tells(0), s.Await(ctx, "app")); err != nil {
		return err
	}
	if got := s.Charges("app"); got != stage.Nodes {
		return fmt.Errorf("an image on %d nodes was charged %d pulls, want one each", stage.Nodes, got)
	}
	return errors.Join(awaitNoPrePullPods(ctx, s), s.CheckNoneRefused())
}
