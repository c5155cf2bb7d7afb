package plugin

import (
	"context"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/plugin/doctor"
)

// readPullFirst reads the workloads that a policy could pull first for, and their namespaces. It also reads the DaemonSets that run
// on held nodes all the same, and pull there.
func (r *snapshotReader) readPullFirst(ctx context.Context) {
	if len(r.Policies) == 0 {
		return
	}
	r.DaemonSets = readPart[appsv1.DaemonSet](ctx, r, doctor.DaemonSets, &appsv1.DaemonSetList{}, 0)
	r.StatefulSets = readPart[appsv1.StatefulSet](ctx, r, doctor.StatefulSets, &appsv1.StatefulSetList{}, 0)
	var err error
	r.Namespaces, err = listOptedIn(ctx, r.c)
	r.noteUnread(doctor.Namespaces, err)
	var own corev1.Namespace
	if err != nil && r.Only != "" && r.c.Get(ctx, client.ObjectKey{Name: r.Only}, &own) == nil {
		r.Namespaces = []corev1.Namespace{own}
	}
}
