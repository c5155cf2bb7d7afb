package cluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	rollouts "github.com/argoproj/argo-rollouts/pkg/apis/rollouts/v1alpha1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/lists"
)

// GateStep is how Argo Rollouts calls a step that asks Pace, with the template that comes with Pace.
const GateStep = "analysis pull-budget"

// Argo is an Argo Rollout and its state.
type Argo struct {
	*workload.Rollout
	Object         *unstructured.Unstructured
	Phase, Message string   // from Argo's status; empty until its controller has seen the last change
	Paused         []string // Argo's reasons for a pause
	Steps          []string // the steps of a canary, in words
	Promotion      string   // the analysis before the promotion of a blue-green rollout; empty if there is none
	Gated          bool     // a step or the promotion asks Pace's gate
	Source         string   // the Deployment that has the pod template; empty if the Rollout has its own
	// sourceGeneration is the generation of that Deployment when it was read.
	sourceGeneration int64
}

// AsksGate reports whether an analysis uses the template with which Pace makes a rollout wait.
func AsksGate(a *rollouts.RolloutAnalysis) bool {
	return slices.Contains(templateNames(a), "pull-budget")
}

func templateNames(a *rollouts.RolloutAnalysis) []string {
	if a == nil {
		return nil
	}
	return lists.Map(a.Templates, func(t rollouts.AnalysisTemplateRef) string { return t.TemplateName })
}

func stepText(s rollouts.CanaryStep) string {
	switch {
	case s.SetWeight != nil:
		return fmt.Sprintf("weight %d", *s.SetWeight)
	case s.Pause != nil && s.Pause.Duration != nil:
		return "pause " + s.Pause.Duration.String()
	case s.Pause != nil:
		return "manual pause"
	case s.SetCanaryScale != nil:
		return "scale"
	case len(templateNames(s.Analysis)) > 0:
		return "analysis " + strings.Join(templateNames(s.Analysis), ", ")
	}
	return "step"
}

// ArgoOf reads an Argo Rollout and its pod template. The error says what to do if it does not exist.
func ArgoOf(ctx context.Context, c client.Reader, namespace, name string) (*Argo, error) {
	u := workload.NewRollout()
	err := Find(ctx, c, namespace, Target{Rollout, name}, u)
	switch {
	case meta.IsNoMatchError(err):
		return nil, fmt.Errorf("rollout/%s: Argo Rollouts is not installed in this cluster (no kind Rollout in argoproj.io)", name)
	case err != nil:
		return nil, err
	}
	a, err := ReadArgo(u)
	if err != nil || a.Source == "" {
		return a, err
	}
	d, err := DeploymentOf(ctx, c, namespace, a.Source)
	if err != nil {
		return nil, fmt.Errorf("rollout/%s refers to another workload: %w", name, err)
	}
	a.Template = d.Spec.Template
	a.sourceGeneration = d.Generation
	a.Typed.Spec.Selector = cmp.Or(a.Typed.Spec.Selector, d.Spec.Selector)
	return a, nil
}

// ReadArgo decodes an Argo Rollout. It does not read the Deployment that may have its pod template.
func ReadArgo(u *unstructured.Unstructured) (*Argo, error) {
	r, err := workload.ReadRollout(u)
	if err != nil {
		return nil, err
	}
	a := &Argo{Rollout: r, Object: u}
	if a.Observed() {
		a.Phase, a.Message = string(a.Typed.Status.Phase), a.Typed.Status.Message
	}
	a.Paused = lists.Map(a.Typed.Status.PauseConditions, func(p rollouts.PauseCondition) string { return string(p.Reason) })
	if canary := a.Typed.Spec.Strategy.Canary; canary != nil {
		for _, s := range canary.Steps {
			a.Steps = append(a.Steps, stepText(s))
			a.Gated = a.Gated || AsksGate(s.Analysis)
		}
	}
	if bg := a.Typed.Spec.Strategy.BlueGreen; bg != nil && len(templateNames(bg.PrePromotionAnalysis)) > 0 {
		a.Promotion, a.Gated = "analysis "+strings.Join(templateNames(bg.PrePromotionAnalysis), ", "), AsksGate(bg.PrePromotionAnalysis)
	}
	if ref := a.Typed.Spec.WorkloadRef; ref != nil && ref.Kind == string(Deployment) {
		a.Source = ref.Name
	}
	return a, nil
}

// Later decodes a newer version of the Rollout. A pod template from a Deployment is taken from the old version.
func (a *Argo) Later(u *unstructured.Unstructured) (*Argo, error) {
	next, err := ReadArgo(u)
	if err != nil || next.Source == "" || next.Source != a.Source {
		return next, err
	}
	next.Template = a.Template
	next.sourceGeneration = a.sourceGeneration
	next.Typed.Spec.Selector = cmp.Or(next.Typed.Spec.Selector, a.Selector())
	return next, nil
}

// IsComplete reports whether the newest template serves.
func (a *Argo) IsComplete() bool {
	seen, _ := strconv.ParseInt(a.Typed.Status.WorkloadObservedGeneration, 10, 64) // 0 without a Deployment
	return a.Phase == string(rollouts.RolloutPhaseHealthy) && a.Hash == a.Stable && seen >= a.sourceGeneration
}

// ObservedGeneration returns the generation that Argo has seen.
func (a *Argo) ObservedGeneration() int64 {
	n, _ := strconv.ParseInt(a.Typed.Status.ObservedGeneration, 10, 64) // 0 if Argo has written no number yet
	return n
}

func (a *Argo) Selector() *metav1.LabelSelector { return a.Typed.Spec.Selector }

// SetTemplate returns the Rollout with another pod template. It returns false if a Deployment has the template.
func (a *Argo) SetTemplate(template *corev1.PodTemplateSpec) (*unstructured.Unstructured, bool) {
	if a.Source != "" {
		return nil, false
	}
	text, err := runtime.DefaultUnstructuredConverter.ToUnstructured(template)
	changed := a.Object.DeepCopy()
	return changed, err == nil && unstructured.SetNestedMap(changed.Object, text, "spec", "template") == nil
}
