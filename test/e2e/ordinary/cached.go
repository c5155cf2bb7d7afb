//go:build linux

package ordinary

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// In these cases the quota is spent, and one node has the image.
const (
	task       = "task"
	cachedNode = "node-3"
)

func onePullLeft() stage.Options { return stage.Options{Limit: 100, Taken: 99, Window: time.Hour} }

// cacheImage spends the last pull on cachedNode, and returns a template for pods with that image.
func cacheImage(ctx context.Context, s *stage.Stage, requests corev1.ResourceList) (corev1.PodTemplateSpec, error) {
	template, err := taskTemplate(ctx, s)
	if err != nil {
		return template, err
	}
	template.Spec.Containers[0].Resources.Requests = requests
	seed := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: "seed", Labels: map[string]string{"app": "seed"}}, Spec: *template.Spec.DeepCopy()}
	seed.Spec.NodeName = cachedNode
	if err := s.Client.Create(ctx, seed); err != nil {
		return template, err
	}
	if _, err := s.AwaitPods(ctx, "seed", "one node to have the image", func(pods []corev1.Pod) bool { return stage.Count(pods, stage.Ready) == 1 }); err != nil {
		return template, err
	}
	return template, s.AwaitAccount(ctx, "the quota to be spent", func(a v1alpha1.AccountStatus) bool { return a.Limit > 0 && a.Remaining == 0 })
}

func taskTemplate(ctx context.Context, s *stage.Stage) (corev1.PodTemplateSpec, error) {
	d, err := s.Deployment(ctx, task, 1)
	if err != nil {
		return corev1.PodTemplateSpec{}, err
	}
	template := d.Spec.Template
	template.Spec.Affinity = nil
	template.Spec.TopologySpreadConstraints = nil
	template.Spec.RestartPolicy = corev1.RestartPolicyNever
	return template, nil
}

// createTasks creates that many pods each as Tekton, Argo Workflows, actions-runner-controller and GitLab Runner do.
func createTasks(ctx context.Context, s *stage.Stage, template corev1.PodTemplateSpec, each int) (created int, err error) {
	for _, owner := range []metav1.TypeMeta{
		{APIVersion: "tekton.dev/v1", Kind: "TaskRun"},
		{APIVersion: "argoproj.io/v1alpha1", Kind: "Workflow"},
		{APIVersion: "actions.github.com/v1alpha1", Kind: "EphemeralRunner"},
		{},
	} {
		for range each {
			pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: fmt.Sprint("task-", created), Labels: template.Labels}, Spec: template.Spec}
			if owner.Kind != "" {
				pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: owner.APIVersion, Kind: owner.Kind, Name: "run", UID: uuid.NewUUID(), Controller: new(true)}}
			}
			if err := s.Client.Create(ctx, pod.DeepCopy()); err != nil {
				return created, err
			}
			created++
		}
	}
	return created, nil
}

// awaitWithoutFailure waits until that many pods are ready, or a pull is throttled.
func awaitWithoutFailure(ctx context.Context, s *stage.Stage, want int) ([]corev1.Pod, error) {
	pods, err := s.AwaitPods(ctx, task, "all pods to be ready", func(pods []corev1.Pod) bool {
		return stage.Count(pods, stage.Ready) == want || s.CheckNoneRefused() != nil
	})
	return pods, errors.Join(err, s.CheckNoneRefused())
}

func startTasks(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	template, err := cacheImage(ctx, s, nil)
	if err != nil {
		return err
	}
	created, err := createTasks(ctx, s, template, 2)
	if err != nil {
		return err
	}
	_, err = awaitWithoutFailure(ctx, s, created)
	return err
}

// startTasksBesideAFullNode shows that tasks wait neither for quota nor for the node with their image.
func startTasksBesideAFullNode(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	var node corev1.Node
	if err := s.Client.Get(ctx, client.ObjectKey{Name: cachedNode}, &node); err != nil {
		return err
	}
	overHalf := resource.NewQuantity(node.Status.Allocatable.Memory().Value()/10*6, resource.BinarySI)
	template, err := cacheImage(ctx, s, corev1.ResourceList{corev1.ResourceMemory: *overHalf})
	if err != nil {
		return err
	}
	created, err := createTasks(ctx, s, template, 1)
	if err != nil {
		return err
	}
	hasNode := func(p *corev1.Pod) bool { return p.Spec.NodeName != "" }
	pods, err := s.AwaitPods(ctx, task, "all pods to have a node", func(pods []corev1.Pod) bool { return stage.Count(pods, hasNode) == created })
	if err != nil {
		return err
	}
	releases, err := stage.Releases(pods)
	for _, release := range releases {
		if release.Reason != string(core.Repair) {
			return fmt.Errorf("a pod was released as %s, want it not to wait", release.Reason)
		}
	}
	return err
}

func startTasksWithAmpleQuota(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	template, err := taskTemplate(ctx, s)
	if err != nil {
		return err
	}
	if err := s.AwaitAccount(ctx, "the quota to be known", func(a v1alpha1.AccountStatus) bool { return a.Headroom > 0 }); err != nil {
		return err
	}
	created, err := createTasks(ctx, s, template, 1)
	if err != nil {
		return err
	}
	pods, err := awaitWithoutFailure(ctx, s, created)
	for _, pod := range pods {
		if written := fmt.Sprint(pod.Annotations, pod.Labels, pod.Status.Conditions); strings.Contains(written, "pullpace") || pod.Spec.Affinity != nil {
			return fmt.Errorf("pod %s was changed: %s", pod.Name, written)
		}
	}
	return err
}

func startWithDevices(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	for i := range nodes {
		const patch = `{"status":{"capacity":{"example.com/gpu":"3"},"allocatable":{"example.com/gpu":"3"}}}`
		if err := s.Kubectl(ctx, "patch", "node", fmt.Sprint("node-", i+1), "--subresource=status", "-p", patch).Tells(0); err != nil {
			return err
		}
	}
	template, err := cacheImage(ctx, s, nil)
	if err != nil {
		return err
	}
	template.Spec.Containers[0].Resources.Limits = corev1.ResourceList{"example.com/gpu": resource.MustParse("1")}
	job := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: task}, Spec: batchv1.JobSpec{Parallelism: new(int32(3)), Template: template}}
	if err := s.Client.Create(ctx, job); err != nil {
		return err
	}
	_, err = awaitWithoutFailure(ctx, s, 3)
	return err
}
