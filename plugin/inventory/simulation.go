package inventory

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/cluster"
)

// ForSimulation returns what a scenario is drafted from. It needs nodes, pods, Deployments and Pace's own objects. Of the other
// kinds, it notes those that the user may not list.
func (i *Inventory) ForSimulation(ctx context.Context, now time.Time) (capture.Cluster, error) {
	c, err := i.objects(ctx, now)
	if err != nil {
		return c, err
	}
	return i.withKubelets(ctx, c), nil
}

func (i *Inventory) objects(ctx context.Context, now time.Time) (capture.Cluster, error) {
	c := capture.Cluster{Now: now}
	steps := []func(context.Context) error{
		required(&i.Nodes, &c.Nodes),
		required(&i.Pods, &c.Pods),
		required(&i.Deployments, &c.Deployments),
		optional(&i.Rollouts, &c.Rollouts, &c.Unread, "the steps of Rollouts, which requires list on rollouts.argoproj.io."),
		ifInstalled(&i.Budgets, &c.Budgets),
		ifInstalled(&i.Policies, &c.Policies),
		optional(&i.DaemonSets, &c.DaemonSets, &c.Unread, "the update strategies of DaemonSets, which requires list on daemonsets.apps."),
		optional(&i.DisruptionBudgets, &c.DisruptionBudgets, &c.Unread, "PodDisruptionBudgets, which requires list on poddisruptionbudgets.policy."),
		optional(&i.StatefulSets, &c.StatefulSets, &c.Unread, "the pod management of StatefulSets, which requires list on statefulsets.apps."),
		optional(&i.CronJobs, &c.CronJobs, &c.UnreadWorkloads, "CronJobs, which requires list on cronjobs.batch."),
		optional(&i.Autoscalers, &c.Autoscalers, &c.Unread, "the maximum replicas of workloads, which requires list on horizontalpodautoscalers.autoscaling."),
		optional(&i.Claims, &c.Claims, &c.Unread, "the access modes of volumes, which requires list on persistentvolumeclaims."),
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return c, err
		}
	}
	if slices.ContainsFunc(c.Pods, func(p corev1.Pod) bool { return len(p.Spec.ImagePullSecrets) > 0 }) {
		if err := cluster.Unseen(i.readPullSecrets(ctx, &c), &c.Unread, "whether pull secrets exist, which requires list on secrets."); err != nil {
			return c, err
		}
	}
	return c, nil
}

func (i *Inventory) withKubelets(ctx context.Context, c capture.Cluster) capture.Cluster {
	var err error
	if c.Kubelets, err = i.askKubelets(ctx, capture.Samples(c), capture.AskKubelets); err != nil {
		c.Unread = append(c.Unread, "the configuration of some kubelets, which requires the get permission on nodes/proxy.")
	}
	return c
}

// readPullSecrets reads the names of the pull secrets, and nothing of their contents.
func (i *Inventory) readPullSecrets(ctx context.Context, c *capture.Cluster) error {
	found := sets.New[workload.Owner]()
	note := func(o client.Object) { found.Insert(workload.Owner{Namespace: o.GetNamespace(), Name: o.GetName()}) }
	for _, kind := range []corev1.SecretType{corev1.SecretTypeDockerConfigJson, corev1.SecretTypeDockercfg} {
		err := cluster.Each(ctx, i.cluster.Client, cluster.Metadata(corev1.SchemeGroupVersion, "SecretList"), note, client.MatchingFields{"type": string(kind)})
		if err != nil {
			return fmt.Errorf("listing secrets: %w", err)
		}
	}
	c.PullSecrets = found
	return nil
}

func required[T any](kind *Kind[T], into *[]T) func(context.Context) error {
	return func(ctx context.Context) (err error) {
		*into, err = kind.All(ctx)
		return err
	}
}

func optional[T any](kind *Kind[T], into *[]T, unread *[]string, note string) func(context.Context) error {
	return func(ctx context.Context) error { return cluster.Unseen(required(kind, into)(ctx), unread, note) }
}

func ifInstalled[T any](kind *Kind[T], into *[]T) func(context.Context) error {
	return func(ctx context.Context) error {
		if err := required(kind, into)(ctx); !meta.IsNoMatchError(err) {
			return err
		}
		return nil
	}
}
