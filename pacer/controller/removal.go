package controller

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/failsafe"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// removalPath is where the API server asks before it deletes the controller's pods or ServiceAccount together with their namespace.
const removalPath = "/remove-namespace"

// removalWithin is how long one attempt to release everything may take. The API server waits 30 s for the webhook.
const removalWithin = 25 * time.Second

// removal releases everything once Pace's namespace is terminating, because afterwards nobody is left who could. It goes by the
// namespace alone: a request to delete it may be made up, or be denied by a later admission controller.
type removal struct {
	client    client.Reader
	namespace string
	// newFailsafe returns one for each attempt, because a failsafe is not safe for concurrent use.
	newFailsafe func() *failsafe.Failsafe
}

// NeedLeaderElection returns false, because the leader may be the first to go.
func (r *removal) NeedLeaderElection() bool { return false }

// Start watches the namespace until ctx ends. Kubernetes begins to empty a namespace 5 s after its deletion.
func (r *removal) Start(ctx context.Context) error {
	return inspect.Repeat(ctx, time.Second, "not all holds were released, although Pace's namespace is terminating", r.release)
}

// Handle delays the deletion of the controller until everything is released, and then allows it. It implements admission.Handler.
func (r *removal) Handle(ctx context.Context, _ admission.Request) admission.Response {
	if err := r.release(ctx); err != nil {
		log.FromContext(ctx).Error(err, "not all holds were released before the controller is deleted")
	}
	return admission.Allowed("")
}

func (r *removal) release(ctx context.Context) error {
	if !r.underWay(ctx) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, removalWithin)
	defer cancel()
	_, err := r.newFailsafe().FreeAll(ctx)
	return err
}

// underWay reports whether Pace is being removed. Nothing new may be held then.
func (r *removal) underWay(ctx context.Context) bool {
	var namespace corev1.Namespace
	err := r.client.Get(ctx, client.ObjectKey{Name: r.namespace}, &namespace)
	if client.IgnoreNotFound(err) != nil {
		log.FromContext(ctx).Error(err, "namespace not read, assuming that Pace is not being removed", "namespace", r.namespace)
	}
	return err == nil && namespace.DeletionTimestamp != nil
}
