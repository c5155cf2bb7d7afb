package importer

import (
	"cmp"
	"context"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/manifest"
)

func NoOwnedPods(manifest.OwnerKey) (int64, []string) { return 0, nil }

// PodsOfOperators asks the cluster once, when the first object needs it. What cannot be read stays unknown.
func PodsOfOperators(ctx context.Context, s *cli.Session) manifest.OwnedPods {
	read := sync.OnceValues(func() (map[manifest.OwnerKey][]*corev1.Pod, string) {
		c, err := s.Connect()
		if err != nil {
			return nil, ""
		}
		return podsByOwner(ctx, c.Client), c.Namespace
	})
	return func(owner manifest.OwnerKey) (pods int64, images []string) {
		byOwner, namespace := read()
		if owner.Name != "" {
			owner.Namespace = cmp.Or(owner.Namespace, namespace)
		}
		for _, p := range byOwner[owner] {
			images = append(images, manifest.ContainerImages(p.Spec)...)
		}
		return int64(len(byOwner[owner])), slices.Compact(slices.Sorted(slices.Values(images)))
	}
}

// podsByOwner returns the pods that run under each of their owners, such as a StatefulSet and the object that has it.
func podsByOwner(ctx context.Context, c client.Reader) map[manifest.OwnerKey][]*corev1.Pod {
	owners, pods := map[manifest.OwnerKey]*metav1.OwnerReference{}, map[manifest.OwnerKey][]*corev1.Pod{}
	for _, kind := range []cluster.Kind{cluster.StatefulSet, cluster.Deployment, cluster.ReplicaSet, cluster.DaemonSet, cluster.Job} {
		_ = cluster.Each(ctx, c, cluster.Metadata(kind.Metadata().GroupVersionKind().GroupVersion(), string(kind)+"List"), func(o client.Object) {
			owners[manifest.OwnerKey{Kind: string(kind), Namespace: o.GetNamespace(), Name: o.GetName()}] = metav1.GetControllerOf(o)
		})
	}
	_ = cluster.Each(ctx, c, &corev1.PodList{}, func(p *corev1.Pod) {
		owner := metav1.GetControllerOf(p)
		for depth := 0; owner != nil && depth < 4 && !inspect.Finished(p); depth++ { // owners may form a ring
			one, all := manifest.OwnerKey{Kind: owner.Kind, Namespace: p.Namespace, Name: owner.Name}, manifest.OwnerKey{Kind: owner.Kind}
			pods[one], pods[all], owner = append(pods[one], p), append(pods[all], p), owners[one]
		}
	})
	return pods
}
