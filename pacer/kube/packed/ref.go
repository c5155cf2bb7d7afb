package packed

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Ref refers to a pod that may be packed. Code that remembers every pod of a cluster keeps the Ref, because the result of
// Unpack stays in memory for as long as it is kept.
type Ref interface {
	metav1.Object
	// Key returns "namespace/name/UID".
	Key() string
	// Unpack returns the pod. It shares memory with others, so the caller must copy it before changing it.
	Unpack() *corev1.Pod
}

// Whole returns a Ref to a pod that is not packed.
func Whole(pod *corev1.Pod) Ref { return (*whole)(pod) }

type whole corev1.Pod

func (w *whole) Key() string { return w.Namespace + "/" + w.Name + "/" + string(w.UID) }

func (w *whole) Unpack() *corev1.Pod { return (*corev1.Pod)(w) }

// RefOf returns a Ref to an object from an informer, and false if the object is no pod.
func RefOf(object client.Object) (Ref, bool) {
	switch pod := object.(type) {
	case *Pod:
		return pod, true
	case *corev1.Pod:
		return Whole(pod), true
	}
	return nil, false
}

// Unpacked unpacks an object if it is a packed pod, and otherwise returns it as it is.
func Unpacked(object client.Object) client.Object {
	if pod, isPacked := object.(*Pod); isPacked {
		return pod.Unpack()
	}
	return object
}
