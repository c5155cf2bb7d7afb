package capture

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/scenario"
)

// addContainers lists the containers of a pod that pull an image. A pod with one container gets the short form.
func (s *capture) addContainers(d *draft.Workload, p *corev1.Pod) {
	users := inspect.ImageUsers(&p.Spec)
	inits := lists.Filter(users[:len(p.Spec.InitContainers)], isPulled)
	others := lists.Filter(users[len(p.Spec.InitContainers):], isPulled)
	if len(others) == 0 { // a scenario needs a container, and the pulls are the same
		inits, others = nil, inits
	}
	if len(inits) == 0 && len(others) == 1 {
		only := s.draftContainer(others[0])
		d.Image = only.Image
		d.ImagePullPolicy = only.ImagePullPolicy
		return
	}
	isTaken := map[string]bool{"": true}
	named := func(c corev1.Container) draft.Container {
		drafted := s.draftContainer(c)
		if !isTaken[c.Name] { // an image volume may have the name of a container
			isTaken[c.Name] = true
			drafted.Name = s.names.called("container", c.Name)
		}
		return drafted
	}
	for _, c := range inits {
		drafted := named(c)
		if ptr.Deref(c.RestartPolicy, "") == corev1.ContainerRestartPolicyAlways {
			drafted.RestartPolicy = scenario.RestartAlways
		} else {
			drafted.Runs = runTimeOf(p, c)
		}
		d.InitContainers = append(d.InitContainers, drafted)
	}
	for _, c := range others {
		d.Containers = append(d.Containers, named(c))
	}
}

func pullsOf(c corev1.Container) []inspect.Pull {
	return inspect.Pulls(&corev1.PodSpec{Containers: []corev1.Container{c}})
}

func isPulled(c corev1.Container) bool { return len(pullsOf(c)) > 0 }

func (s *capture) draftContainer(c corev1.Container) draft.Container {
	pull := pullsOf(c)[0]
	drafted := draft.Container{Image: s.images[pull.Image].name}
	if pull.Always {
		drafted.ImagePullPolicy = scenario.Always
	}
	return drafted
}

// runTimeOf returns how long an init container ran in a pod, or nil.
func runTimeOf(p *corev1.Pod, c corev1.Container) *draft.Constant {
	for _, status := range p.Status.InitContainerStatuses {
		ended := status.State.Terminated
		if status.Name == c.Name && ended != nil && !ended.StartedAt.IsZero() && ended.FinishedAt.After(ended.StartedAt.Time) {
			return &draft.Constant{Constant: ended.FinishedAt.Sub(ended.StartedAt.Time)}
		}
	}
	return nil
}

// addEvictionRules says what protects a pod from eviction once one of its containers has run.
func addEvictionRules(d *draft.Workload, p *corev1.Pod) {
	running := func(annotations map[string]string) *corev1.Pod {
		return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Annotations: annotations}, Spec: p.Spec, Status: corev1.PodStatus{Phase: corev1.PodRunning}}
	}
	// Without the annotations that protect the pod, only a volume can.
	others := maps.Clone(p.Annotations)
	maps.DeleteFunc(others, func(name, value string) bool {
		return inspect.ProtectionFromDrain(running(map[string]string{name: value})) != ""
	})
	d.LocalStorage = inspect.Protection(running(others)) != ""
	d.DoNotDisrupt = len(others) < len(p.Annotations)
}

// disruptionBudgetOf returns the PodDisruptionBudget of a workload as a scenario has it. It is zero if there is none.
func (s *capture) disruptionBudgetOf(w *workload) draft.DisruptionBudget {
	budgets := s.disruptionBudgetsOf(w)
	if len(budgets) == 0 {
		return draft.DisruptionBudget{}
	}
	spec, expected := budgets[0].Spec, int(budgets[0].Status.ExpectedPods)
	switch {
	case len(budgets) > 1: // the API server rejects every eviction of such a pod
		return draft.DisruptionBudget{MaxUnavailable: new(intstr.FromInt32(0))}
	case spec.MaxUnavailable != nil:
		return draft.DisruptionBudget{MaxUnavailable: spec.MaxUnavailable}
	case spec.MinAvailable != nil && spec.MinAvailable.Type == intstr.Int && expected > w.replicas: // pods of other workloads count too
		return draft.DisruptionBudget{MaxUnavailable: new(intstr.FromInt(max(0, expected-spec.MinAvailable.IntValue())))}
	}
	return draft.DisruptionBudget{MinAvailable: spec.MinAvailable}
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
