package inspect

import (
	"encoding/json"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
)

func IsOptedIn(o metav1.Object) bool {
	return o.GetLabels()[v1alpha1.LabelPace] == v1alpha1.LabelPaceEnabled
}

func IsSwitchedOff(o metav1.Object) bool {
	return o.GetAnnotations()[v1alpha1.AnnotationPace] == v1alpha1.AnnotationPaceOff
}

// OptedInAt returns since when a namespace is opted in, by its managed fields. Zero: they do not
// tell.
func OptedInAt(n *corev1.Namespace) time.Time {
	var first time.Time
	for _, entry := range n.ManagedFields {
		// Several managers may own the label. All wrote the same value, so the first one opted in.
		if entry.Time != nil && OwnsOptIn(entry.FieldsV1) {
			first = quota.Earlier(first, entry.Time.Time)
		}
	}
	return first
}

// OwnsOptIn reports whether managed fields include the label that opts in.
func OwnsOptIn(f *metav1.FieldsV1) bool {
	var fields struct {
		Metadata struct {
			Labels map[string]json.RawMessage `json:"f:labels"`
		} `json:"f:metadata"`
	}
	if f == nil || json.Unmarshal(f.GetRawBytes(), &fields) != nil {
		return false
	}
	_, owns := fields.Metadata.Labels["f:"+v1alpha1.LabelPace]
	return owns
}
