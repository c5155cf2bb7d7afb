// Package workloads reads the workload that a command is about, and describes every kind as a Deployment.
package workloads

import (
	"context"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/progress"
)

// GateStep is how Argo Rollouts calls a step that asks Pace, with the template that comes with Pace.
const GateStep = "analysis pull-budget"

// Workload is a Deployment, or any other workload described as one.
type Workload struct {
	*appsv1.Deployment
	Argo    *cluster.Argo // set if it is an Argo Rollout
	Unknown []string      // what its manifest leaves to others, such as the number of pods
	// Object is the StatefulSet, DaemonSet, Job or CronJob that it describes, if that is known.
	Object client.Object
}

// PullFirst returns when Pace holds the deletions of the workload, or nothing. A workload that does not exist yet deletes no pod.
func (w Workload) PullFirst(ctx context.Context, c client.Reader) v1alpha1.PullFirstWhen {
	target := cluster.WorkloadOf(w.Deployment)
	described := client.Object(w.Deployment)
	switch {
	case DeletesFirst(target.Kind) && w.Object != nil:
		described = w.Object.DeepCopyObject().(client.Object)
		described.SetNamespace(w.Namespace)
	case target.Kind != cluster.Deployment:
		return ""
	}
	when := PullFirstOf(ctx, c, described)
	if when == "" || w.UID != "" {
		return when
	}
	if _, err := GetObject(ctx, c, w.Namespace, target); err != nil {
		return ""
	}
	return when
}

// Read reads a Deployment or an Argo Rollout.
func Read(ctx context.Context, c *cluster.Cluster, t cluster.Target) (Workload, error) {
	if t.Kind != cluster.Rollout {
		d, err := cluster.DeploymentOf(ctx, c.Client, c.Namespace, t.Name)
		return Workload{Deployment: d}, err
	}
	a, err := cluster.ArgoOf(ctx, c.Client, c.Namespace, t.Name)
	if err != nil {
		return Workload{}, err
	}
	return Workload{Deployment: a.AsDeployment(), Argo: a}, nil
}

// Edited returns the object as it is and as it is to be written. An Argo Rollout is not restarted by a new template: it
// has a field for that.
func (w Workload) Edited(changed *appsv1.Deployment, restart bool, now time.Time) (before, after client.Object, err error) {
	if w.Argo == nil {
		return w.Deployment.DeepCopy(), changed, nil
	}
	next, ok := w.Argo.SetTemplate(&changed.Spec.Template)
	if !ok {
		return nil, nil, fmt.Errorf("the pods of %s are defined in deploy/%s, so change that instead; nothing was changed", cluster.WorkloadOf(w.Deployment), w.Argo.Source)
	}
	if restart {
		next = w.Argo.Object.DeepCopy()
		err = unstructured.SetNestedField(next.Object, now.UTC().Format(time.RFC3339), "spec", "restartAt")
	}
	return w.Argo.Object, next, err
}

// StartWatch watches the objects of a rollout until ctx ends.
func (w Workload) StartWatch(ctx context.Context, c client.WithWatch) (*progress.Watch, error) {
	if w.Argo != nil {
		return progress.StartArgo(ctx, c, w.Argo)
	}
	return progress.Start(ctx, c, w.Deployment)
}

// DeletesFirst reports whether such a workload deletes a pod before it starts the next one. The pod is then away for as
// long as its node pulls.
func DeletesFirst(k cluster.Kind) bool { return workload.Is[workload.Set](string(k)) }

func GetObject(ctx context.Context, c client.Reader, namespace string, t cluster.Target) (client.Object, error) {
	obj, err := cluster.Empty(t)
	if err != nil {
		return nil, err
	}
	return obj, cluster.Find(ctx, c, namespace, t, obj)
}

func IsRecreate(obj client.Object) bool {
	d, isDeployment := obj.(*appsv1.Deployment)
	return isDeployment && d.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType
}

// PullFirstOf returns when Pace holds the deletions of a workload. It is empty if Pace holds none, or if the user may not see that.
func PullFirstOf(ctx context.Context, c client.Reader, workload client.Object) v1alpha1.PullFirstWhen {
	w, _ := cluster.CoverageOf(ctx, c, workload) // nil with an error
	if w == nil || w.When() == v1alpha1.PullFirstNever || w.Policy.Mode != v1alpha1.Enforce {
		return ""
	}
	return w.When()
}
