package inventory

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor"
	"github.com/pullpace/pace/plugin/lists"
)

// readPullFirst reads the workloads that a policy could pull first for, and their namespaces. It also reads the DaemonSets that run
// on held nodes all the same, and pull there.
func (r *Reader) readPullFirst(ctx context.Context) {
	if len(r.Policies) == 0 {
		return
	}
	r.DaemonSets = Part(ctx, r, doctor.DaemonSets, &r.objects.DaemonSets)
	r.StatefulSets = Part(ctx, r, doctor.StatefulSets, &r.objects.StatefulSets)
	r.Installation = cluster.InstallationOf(ctx, r.c)
	namespaces, err := listLabelled(ctx, r.c)
	r.NoteUnread(doctor.Namespaces, err)
	var own corev1.Namespace
	if err != nil && r.Only != "" && r.c.Get(ctx, client.ObjectKey{Name: r.Only}, &own) == nil {
		namespaces = []corev1.Namespace{own}
	}
	r.SwitchedOff = lists.Filter(namespaces, isSwitchedOff)
	r.Namespaces = slices.DeleteFunc(namespaces, isSwitchedOff)
}

// readFailingSets reads the StatefulSets if one of their pods fails to pull, because it may have a revision that they have left.
func (r *Reader) readFailingSets(ctx context.Context) {
	for i := range r.Pods {
		if p := &r.Pods[i]; p.Labels[appsv1.StatefulSetRevisionLabel] != "" && len(inspect.Failing(p)) > 0 && workload.Is[workload.Ordered](workload.OwnerOf(p).Kind) {
			r.StatefulSets = Part(ctx, r, doctor.StatefulSets, &r.objects.StatefulSets)
			return
		}
	}
}

func ListOptedIn(ctx context.Context, c client.Reader) ([]corev1.Namespace, error) {
	namespaces, err := listLabelled(ctx, c)
	return slices.DeleteFunc(namespaces, isSwitchedOff), err
}

func listLabelled(ctx context.Context, c client.Reader) ([]corev1.Namespace, error) {
	all := func(*corev1.Namespace) bool { return true }
	return cluster.List(ctx, c, "namespaces", &corev1.NamespaceList{}, all, client.MatchingLabels{v1alpha1.LabelPace: v1alpha1.LabelPaceEnabled})
}

func isSwitchedOff(ns corev1.Namespace) bool {
	return ns.Annotations[v1alpha1.AnnotationPace] == v1alpha1.AnnotationPaceOff
}

func OptedInNamespaces(ctx context.Context, c client.Reader) ([]string, error) {
	list, err := ListOptedIn(ctx, c)
	return lists.Map(list, func(ns corev1.Namespace) string { return ns.Name }), err
}
