package setup

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// poll is the time between two requests while something is awaited.
const poll = time.Second

// Apply writes an object with server-side apply. It returns whether that created or changed it.
func Apply(ctx context.Context, c client.Client, obj *unstructured.Unstructured) (view.Applied, error) {
	done := Applied(obj, "configured")
	before := &unstructured.Unstructured{}
	before.SetGroupVersionKind(obj.GroupVersionKind())
	err := c.Get(ctx, client.ObjectKeyFromObject(obj), before)
	if client.IgnoreNotFound(err) != nil {
		return done, fmt.Errorf("reading %s %s: %w", done.Kind, done.Name, err)
	}
	fresh := err != nil
	after := obj.DeepCopy()
	options := []client.ApplyOption{client.FieldOwner(cluster.FieldManager), client.ForceOwnership}
	if err := c.Apply(ctx, client.ApplyConfigurationFromUnstructured(after), options...); err != nil {
		return done, fmt.Errorf("applying %s %s: %w", done.Kind, done.Name, err)
	}
	switch {
	case fresh:
		done.Change = "created"
	case after.GetResourceVersion() == before.GetResourceVersion():
		done.Change = "unchanged"
	}
	return done, nil
}

func Applied(obj *unstructured.Unstructured, change string) view.Applied {
	return view.Applied{Kind: obj.GetKind(), Namespace: obj.GetNamespace(), Name: obj.GetName(), Change: change}
}

// Established waits until the API server serves a CRD.
func Established(ctx context.Context, c client.Reader, crd *unstructured.Unstructured) error {
	err := wait.PollUntilContextCancel(ctx, poll, true, func(ctx context.Context) (bool, error) {
		var got apiextensionsv1.CustomResourceDefinition
		err := c.Get(ctx, client.ObjectKeyFromObject(crd), &got)
		return apihelpers.IsCRDConditionTrue(&got, apiextensionsv1.Established), client.IgnoreNotFound(err)
	})
	if err != nil {
		return fmt.Errorf("waiting for the API server to serve %s: %w", crd.GetName(), err)
	}
	return nil
}

// AwaitReady waits until all replicas of a Deployment are up to date and available. If their image cannot be pulled, it says so
// in the words of the kubelet. It gives up if waiting does not help.
func AwaitReady(ctx context.Context, c client.Reader, key client.ObjectKey, progressf func(format string, args ...any)) (view.Replicas, error) {
	var replicas view.Replicas
	state := ""
	err := wait.PollUntilContextCancel(ctx, poll, true, func(ctx context.Context) (bool, error) {
		var d appsv1.Deployment
		if err := c.Get(ctx, key, &d); err != nil {
			return false, err
		}
		replicas = view.Replicas{Ready: d.Status.AvailableReplicas, Wanted: workload.CountsOf(&d).Wanted}
		state = fmt.Sprintf("%d of %d ready", replicas.Ready, replicas.Wanted)
		upToDate := d.Status.ObservedGeneration >= d.Generation && d.Status.UpdatedReplicas == replicas.Wanted
		// Available replicas include old ones, and an old one may still be the leader.
		if old := d.Status.Replicas - d.Status.UpdatedReplicas; old > 0 {
			state += ", " + prose.Plural(int(old), "old replica") + " not replaced yet"
		} else if upToDate && replicas.Ready >= replicas.Wanted {
			return true, nil
		}
		failing, err := cluster.List(ctx, c, "pods", &corev1.PodList{}, func(p *corev1.Pod) bool {
			return len(inspect.Failing(p)) > 0 && p.Spec.Containers[0].Image == d.Spec.Template.Spec.Containers[0].Image
		}, client.InNamespace(key.Namespace), client.MatchingLabels(d.Spec.Selector.MatchLabels))
		if len(failing) > 0 {
			f := inspect.Failing(&failing[0])[0]
			state += fmt.Sprintf("; %s cannot be pulled: %s; copy it to a registry that nodes can reach, and pass --image-registry", f.Image, f.Message)
			if f.OfWorkload() {
				return false, errors.New("waiting will not fix this")
			}
		}
		progressf("waiting for %s: %s", key.Name, state)
		return false, err
	})
	if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		err = errors.New("it took longer than --timeout")
	}
	if err != nil {
		return replicas, fmt.Errorf("waiting for %s: %s: %w", key.Name, state, err)
	}
	return replicas, nil
}
