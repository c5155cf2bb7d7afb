package v1alpha1

import "k8s.io/apimachinery/pkg/runtime"

// These methods are not generated, because controller-gen would also add DeepCopyInto. On these two types that name is the
// method of the embedded metadata, and programs that call it would no longer compile. The spec and the status have generated
// methods.

// DeepCopy returns a copy that shares no memory with the original.
func (in *PrePull) DeepCopy() *PrePull {
	if in == nil {
		return nil
	}
	out := &PrePull{TypeMeta: in.TypeMeta}
	in.ObjectMeta.DeepCopyInto(&out.ObjectMeta)
	in.Spec.DeepCopyInto(&out.Spec)
	in.Status.DeepCopyInto(&out.Status)
	return out
}

// DeepCopyObject implements runtime.Object.
func (in *PrePull) DeepCopyObject() runtime.Object { return in.DeepCopy() }

// DeepCopy returns a copy that shares no memory with the original.
func (in *PrePullList) DeepCopy() *PrePullList {
	if in == nil {
		return nil
	}
	out := &PrePullList{TypeMeta: in.TypeMeta}
	in.ListMeta.DeepCopyInto(&out.ListMeta)
	if in.Items != nil {
		out.Items = make([]PrePull, len(in.Items))
		for i := range in.Items {
			out.Items[i] = *in.Items[i].DeepCopy()
		}
	}
	return out
}

// DeepCopyObject implements runtime.Object.
func (in *PrePullList) DeepCopyObject() runtime.Object { return in.DeepCopy() }
