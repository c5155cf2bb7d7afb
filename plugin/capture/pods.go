package capture

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/report"
)

// containerFields returns the fields that list a pod's containers, or nothing if the pod pulls no image. A pod with one
// container gets the short form.
func (s *capture) containerFields(p *corev1.Pod) []string {
	users := kube.ImageUsers(&p.Spec)
	inits := view.Where(users[:len(p.Spec.InitContainers)], isPulled)
	others := view.Where(users[len(p.Spec.InitContainers):], isPulled)
	if len(others) == 0 { // a scenario needs a container, and the pulls are the same
		inits, others = nil, inits
	}
	switch {
	case len(others) == 0:
		return nil
	case len(inits) == 0 && len(others) == 1:
		return s.imageFields(others[0])
	}
	named := map[string]bool{"": true}
	list := func(containers []corev1.Container, more func(corev1.Container) []string) string {
		var entries []string
		for _, c := range containers {
			var fields []string
			if !named[c.Name] { // an image volume may have the name of a container
				named[c.Name] = true
				fields = append(fields, "name: "+quote(s.names.called("container", c.Name)))
			}
			entries = append(entries, "{"+strings.Join(append(fields, more(c)...), ", ")+"}")
		}
		return "[" + strings.Join(entries, ", ") + "]"
	}
	var fields []string
	if len(inits) > 0 {
		fields = append(fields, "initContainers: "+list(inits, func(c corev1.Container) []string { return append(s.imageFields(c), initFields(p, c)...) }))
	}
	return append(fields, "containers: "+list(others, s.imageFields))
}

func pullsOf(c corev1.Container) []kube.Pull {
	return kube.Pulls(&corev1.PodSpec{Containers: []corev1.Container{c}})
}

func isPulled(c corev1.Container) bool { return len(pullsOf(c)) > 0 }

func (s *capture) imageFields(c corev1.Container) []string {
	pull := pullsOf(c)[0]
	fields := []string{"image: " + quote(s.images[pull.Image].name)}
	if pull.Always {
		fields = append(fields, "imagePullPolicy: Always")
	}
	return fields
}

// initFields says that an init container is a sidecar, or how long it ran in a pod.
func initFields(p *corev1.Pod, c corev1.Container) []string {
	if ptr.Deref(c.RestartPolicy, "") == corev1.ContainerRestartPolicyAlways {
		return []string{"restartPolicy: Always"}
	}
	for _, status := range p.Status.InitContainerStatuses {
		ended := status.State.Terminated
		if status.Name == c.Name && ended != nil && !ended.StartedAt.IsZero() && ended.FinishedAt.After(ended.StartedAt.Time) {
			return []string{fmt.Sprintf("runs: {constant: %s}", report.Short(ended.FinishedAt.Sub(ended.StartedAt.Time)))}
		}
	}
	return nil
}

// longestGracePeriod is the most that a scenario accepts.
const longestGracePeriod = 24 * time.Hour

// evictionFields returns the fields that say whether Pace may evict a pod once it runs, and how long the pod takes to exit.
func evictionFields(p *corev1.Pod) (fields []string) {
	running := func(annotations map[string]string) *corev1.Pod {
		return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Annotations: annotations}, Spec: p.Spec, Status: corev1.PodStatus{Phase: corev1.PodRunning}}
	}
	// Without the annotations that protect the pod, only a volume can.
	others := maps.Clone(p.Annotations)
	maps.DeleteFunc(others, func(name, value string) bool {
		return kube.ProtectionFromDrain(running(map[string]string{name: value})) != ""
	})
	if kube.Protection(running(others)) != "" {
		fields = append(fields, "localStorage: true")
	}
	if len(others) < len(p.Annotations) {
		fields = append(fields, "doNotDisrupt: true")
	}
	if seconds := ptr.Deref(p.Spec.TerminationGracePeriodSeconds, 0); seconds > 0 {
		grace := time.Duration(min(seconds, int64(longestGracePeriod/time.Second))) * time.Second
		fields = append(fields, "terminationGracePeriod: "+report.Short(grace))
	}
	return fields
}

// disruptionBudgetOf returns the PodDisruptionBudget of a workload as a scenario has it, or nothing.
func (s *capture) disruptionBudgetOf(w *workload) string {
	budgets := s.disruptionBudgetsOf(w)
	if len(budgets) == 0 {
		return ""
	}
	spec, expected := budgets[0].Spec, int(budgets[0].Status.ExpectedPods)
	switch {
	case len(budgets) > 1: // the API server rejects every eviction of such a pod
		return "{maxUnavailable: 0}"
	case spec.MaxUnavailable != nil:
		return "{maxUnavailable: " + v1alpha1.Mark(spec.MaxUnavailable) + "}"
	case spec.MinAvailable == nil:
		return ""
	case spec.MinAvailable.Type == intstr.Int && expected > w.replicas: // pods of other workloads count too
		return fmt.Sprintf("{maxUnavailable: %d}", max(0, expected-spec.MinAvailable.IntValue()))
	}
	return "{minAvailable: " + v1alpha1.Mark(spec.MinAvailable) + "}"
}

// disruptionBudget is a PodDisruptionBudget whose selector is parsed.
type disruptionBudget struct {
	*policyv1.PodDisruptionBudget
	selector labels.Selector
}

// podLabel is a label that a pod must have for a budget to select it. Without a key, it stands for all pods of the namespace.
type podLabel struct{ namespace, key, value string }

// addDisruptionBudget files a budget under the label that the fewest others need, so that a pod is compared with few budgets.
func (s *capture) addDisruptionBudget(b *policyv1.PodDisruptionBudget) {
	selector, err := metav1.LabelSelectorAsSelector(b.Spec.Selector)
	if err != nil || b.Spec.Selector == nil { // it selects no pod
		return
	}
	rarest := podLabel{namespace: b.Namespace}
	for key, value := range b.Spec.Selector.MatchLabels {
		label := podLabel{namespace: b.Namespace, key: key, value: value}
		if rarest.key == "" || len(s.disruptionBudgets[label]) < len(s.disruptionBudgets[rarest]) {
			rarest = label
		}
	}
	s.disruptionBudgets[rarest] = append(s.disruptionBudgets[rarest], disruptionBudget{PodDisruptionBudget: b, selector: selector})
}

// disruptionBudgetsOf returns the budgets that select the pods of a workload, in no order.
func (s *capture) disruptionBudgetsOf(w *workload) []disruptionBudget {
	candidates := slices.Clone(s.disruptionBudgets[podLabel{namespace: w.sample.Namespace}])
	for key, value := range w.sample.Labels {
		candidates = append(candidates, s.disruptionBudgets[podLabel{namespace: w.sample.Namespace, key: key, value: value}]...)
	}
	return slices.DeleteFunc(candidates, func(b disruptionBudget) bool { return !b.selector.Matches(labels.Set(w.sample.Labels)) })
}
