//go:build linux

package play

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/twins/history"
)

// These are the names of Pace's Deployments.
const (
	controllerName = "pacer"
	failsafeName   = "pacer-failsafe"
)

func actOnPace(ctx context.Context, cluster Cluster, verb history.Verb) error {
	c, _ := cluster.Clients()
	patch := func(deployment, spec string) error {
		object := &appsv1.Deployment{ObjectMeta: objectMeta(v1alpha1.Namespace, deployment)}
		return c.Patch(ctx, object, client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`)))
	}
	switch verb {
	case history.PaceRestarts:
		restart := fmt.Sprintf(`{"template":{"metadata":{"annotations":{"kubectl.kubernetes.io/restartedAt":%q}}}}`, time.Now().Format(time.RFC3339))
		return errors.Join(patch(controllerName, restart), patch(failsafeName, restart))
	case history.PaceCrashes:
		return c.DeleteAllOf(ctx, &corev1.Pod{}, client.InNamespace(v1alpha1.Namespace),
			client.MatchingLabels{"app.kubernetes.io/name": controllerName}, client.GracePeriodSeconds(0))
	case history.ControllerStops:
		return patch(controllerName, `{"replicas":0}`)
	case history.PaceStops:
		return errors.Join(patch(controllerName, `{"replicas":0}`), patch(failsafeName, `{"replicas":0}`))
	case history.PaceStarts:
		return errors.Join(patch(controllerName, `{"replicas":2}`), patch(failsafeName, `{"replicas":1}`))
	}
	return c.Delete(ctx, &corev1.Namespace{ObjectMeta: objectMeta("", v1alpha1.Namespace)})
}

func stopsController(h history.History) bool {
	return h.Does(history.ControllerStops, history.PaceStops, history.PaceRemoved)
}

func endsWithoutController(h history.History) bool {
	return stopsController(h) && !h.Does(history.PaceStarts)
}

// failsafeDelay returns for how long holds may outlast the controller. This is the documented exception to failing open.
func failsafeDelay(h history.History) time.Duration {
	if h.Does(history.ControllerStops) && endsWithoutController(h) {
		return v1alpha1.FailsafeWithin
	}
	return 0
}
