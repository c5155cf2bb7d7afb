package controller

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/shop"
)

func TestACycleSeesThePullOfAPrePullPodThatIsAlreadyDeleted(t *testing.T) {
	t.Parallel()
	pulling := shop.Pod(1)
	pulling.OwnerReferences = []metav1.OwnerReference{{APIVersion: v1alpha1.GroupVersion().String(), Kind: inspect.PrePullKind, Controller: new(true)}}
	pulled := pulling.DeepCopy()
	pulled.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: pulled.Spec.Containers[0].Name, ImageID: "sha256:1"}}
	f := newFeed()
	f.see(pulling, pulled)
	f.see(pulled, nil)
	if got := f.take(); len(got) != 2 || got[0].gone || got[0].object != pulled || !got[1].gone {
		t.Errorf("the turn gets %+v, want the pod with its image and then its deletion", got)
	}
}
