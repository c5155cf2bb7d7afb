package inspect

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// WithRevision returns the dry run of a replacement with the revision label that it will really have. The dry run has that of the kept
// pod, so its rules with matchLabelKeys would count the old revision instead of the new one.
func WithRevision(dryRun *corev1.Pod, revision string) *corev1.Pod {
	pod := dryRun.DeepCopy()
	for _, key := range []string{appsv1.DefaultDeploymentUniqueLabelKey, appsv1.ControllerRevisionHashLabelKey} {
		old, has := pod.Labels[key]
		if !has {
			continue
		}
		pod.Labels[key] = revision
		for _, selector := range separatingSelectors(pod) { // the API server may have copied the label into them
			for i, e := range selector.MatchExpressions {
				if e.Key == key && slices.Equal(e.Values, []string{old}) {
					selector.MatchExpressions[i].Values = []string{revision}
				}
			}
		}
	}
	return pod
}

func separatingSelectors(pod *corev1.Pod) (selectors []*metav1.LabelSelector) {
	for _, c := range pod.Spec.TopologySpreadConstraints {
		selectors = append(selectors, c.LabelSelector)
	}
	if a := pod.Spec.Affinity; a != nil && a.PodAntiAffinity != nil {
		for _, term := range a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
			selectors = append(selectors, term.LabelSelector)
		}
	}
	return slices.DeleteFunc(selectors, func(s *metav1.LabelSelector) bool { return s == nil })
}
