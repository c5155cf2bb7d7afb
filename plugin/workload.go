package plugin

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// workloadArgs are TYPE/NAME and --image on a command line.
type workloadArgs struct {
	target     cluster.Target
	imageFlags []string
	images     map[string]string // imageFlags, parsed: the new image of each container
}

func (w *workloadArgs) parse(args []string) (err error) {
	for _, arg := range args {
		if w.target, err = cluster.ParseTarget(arg); err != nil {
			return usagef("%w", err)
		}
	}
	w.images = map[string]string{}
	for _, flag := range w.imageFlags {
		container, image, ok := strings.Cut(flag, "=")
		if !ok || container == "" || image == "" {
			return usagef("--image %q is not CONTAINER=IMAGE, such as api=docker.io/acme/api:2.4.1", flag)
		}
		if _, err := name.ParseReference(image); err != nil {
			return fmt.Errorf("--image %s: %q is not an image reference: %w; nothing was changed", container, image, err)
		}
		if _, twice := w.images[container]; twice {
			return usagef("--image names container %q twice", container)
		}
		w.images[container] = image
	}
	return nil
}

// setImages sets the images of --image. It returns an error if no workload has such a container.
func (w *workloadArgs) setImages(workloads ...workload) error {
	unused := maps.Clone(w.images)
	var names, known []string
	for _, d := range workloads {
		names = append(names, cluster.WorkloadOf(d.Deployment).String())
		for _, containers := range [][]corev1.Container{d.Spec.Template.Spec.Containers, d.Spec.Template.Spec.InitContainers} {
			for i, c := range containers {
				known = append(known, c.Name)
				containers[i].Image = cmp.Or(w.images[c.Name], c.Image)
				delete(unused, c.Name)
			}
		}
	}
	if len(unused) > 0 {
		return fmt.Errorf("no such container in %s, which has %s; nothing was changed", view.Few(names, 3), view.Few(known, 10))
	}
	return nil
}

// gateStep is how Argo Rollouts calls a step that asks Pace, with the template that comes with Pace.
const gateStep = "analysis pull-budget"

// workload is a Deployment, or any other workload described as one.
type workload struct {
	*appsv1.Deployment
	argo    *cluster.Argo // set if it is an Argo Rollout
	unknown []string      // what its manifest leaves to others, such as the number of pods
	// object is the StatefulSet or DaemonSet that it describes, if that is known.
	object client.Object
}

// pullFirst returns when Pace holds the deletions of the workload, or nothing. A workload that does not exist yet deletes no pod.
func (w workload) pullFirst(ctx context.Context, c client.Reader) v1alpha1.PullFirstWhen {
	target := cluster.WorkloadOf(w.Deployment)
	described := client.Object(w.Deployment)
	switch {
	case deletesFirst(target.Kind) && w.object != nil:
		described = w.object.DeepCopyObject().(client.Object)
		described.SetNamespace(w.Namespace)
	case target.Kind != cluster.Deployment:
		return ""
	}
	when := pullFirstOf(ctx, c, described)
	if when == "" || w.UID != "" {
		return when
	}
	if _, err := getObject(ctx, c, w.Namespace, target); err != nil {
		return ""
	}
	return when
}

// readWorkload reads a Deployment or an Argo Rollout.
func readWorkload(ctx context.Context, c *cluster.Cluster, t cluster.Target) (workload, error) {
	if t.Kind != cluster.Rollout {
		d, err := cluster.DeploymentOf(ctx, c.Client, c.Namespace, t.Name)
		return workload{Deployment: d}, err
	}
	a, err := cluster.ArgoOf(ctx, c.Client, c.Namespace, t.Name)
	if err != nil {
		return workload{}, err
	}
	return workload{Deployment: a.AsDeployment(), argo: a}, nil
}

// edited returns the object as it is and as it is to be written. An Argo Rollout is not restarted by a new template: it
// has a field for that.
func (w workload) edited(changed *appsv1.Deployment, restart bool, now time.Time) (before, after client.Object, err error) {
	if w.argo == nil {
		return w.Deployment.DeepCopy(), changed, nil
	}
	next, ok := w.argo.SetTemplate(&changed.Spec.Template)
	if !ok {
		return nil, nil, fmt.Errorf("the pods of %s are defined in deploy/%s, so change that instead; nothing was changed", cluster.WorkloadOf(w.Deployment), w.argo.Source)
	}
	if restart {
		next = w.argo.Object.DeepCopy()
		err = unstructured.SetNestedField(next.Object, now.UTC().Format(time.RFC3339), "spec", "restartAt")
	}
	return w.argo.Object, next, err
}
