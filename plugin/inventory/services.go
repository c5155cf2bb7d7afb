package inventory

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor"
)

// readServices reads what leads from the address of a failing registry to its pods, if it runs in the cluster. That only narrows
// down a cause, so no error ends the command.
func (r *Reader) readServices(ctx context.Context) {
	if r.Err != nil || !r.anyPullFails() {
		return
	}
	var err error
	r.Services, err = cluster.List[corev1.Service](ctx, r.c, "services", &corev1.ServiceList{}, nil, client.InNamespace(r.Only))
	r.NoteUnread(doctor.Services, err)
	r.Ingresses, err = cluster.List[networkingv1.Ingress](ctx, r.c, "ingresses", &networkingv1.IngressList{}, nil, client.InNamespace(r.Only))
	if !meta.IsNoMatchError(err) {
		r.NoteUnread(doctor.Ingresses, err)
	}
}

func (r *Reader) anyPullFails() bool {
	for i := range r.Pods {
		if inspect.PullFails(&r.Pods[i]) {
			return true
		}
	}
	return false
}
