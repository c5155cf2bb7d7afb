package plugin

import (
	"cmp"
	"context"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/cluster"
)

// ownerKey names an owner of pods. With the kind alone it stands for all of that kind.
type ownerKey struct{ kind, namespace, name string }

// ownedPods returns how many pods an object has in the cluster, and their images.
type ownedPods func(ownerKey) (pods int64, images []string)

func noOwnedPods(ownerKey) (int64, []string) { return 0, nil }

// podsOfOperators asks the cluster once, when the first object needs it. What cannot be read stays unknown.
func (s *session) podsOfOperators(ctx context.Context) ownedPods {
	read := sync.OnceValues(func() (map[ownerKey][]*corev1.Pod, string) {
		c, err := s.connect()
		if err != nil {
			return nil, ""
		}
		return podsByOwner(ctx, c.Client), c.Namespace
	})
	return func(owner ownerKey) (pods int64, images []string) {
		byOwner, namespace := read()
		if owner.name != "" {
			owner.namespace = cmp.Or(owner.namespace, namespace)
		}
		for _, p := range byOwner[owner] {
			images = append(images, containerImages(p.Spec)...)
		}
		return int64(len(byOwner[owner])), slices.Compact(slices.Sorted(slices.Values(images)))
	}
}

// podsByOwner returns the pods that run under each of their owners, such as a StatefulSet and the object that has it.
func podsByOwner(ctx context.Context, c client.Reader) map[ownerKey][]*corev1.Pod {
	owners, pods := map[ownerKey]*metav1.OwnerReference{}, map[ownerKey][]*corev1.Pod{}
	for _, kind := range []cluster.Kind{cluster.StatefulSet, cluster.Deployment, cluster.ReplicaSet, cluster.DaemonSet, cluster.Job} {
		_ = cluster.Each(ctx, c, cluster.Metadata(kind.Metadata().GroupVersionKind().GroupVersion(), string(kind)+"List"), func(o client.Object) {
			owners[ownerKey{string(kind), o.GetNamespace(), o.GetName()}] = metav1.GetControllerOf(o)
		})
	}
	_ = cluster.Each(ctx, c, &corev1.PodList{}, func(p *corev1.Pod) {
		owner := metav1.GetControllerOf(p)
		for depth := 0; owner != nil && depth < 4 && !kube.Finished(p); depth++ { // owners may form a ring
			one, all := ownerKey{owner.Kind, p.Namespace, owner.Name}, ownerKey{kind: owner.Kind}
			pods[one], pods[all], owner = append(pods[one], p), append(pods[all], p), owners[one]
		}
	})
	return pods
}
