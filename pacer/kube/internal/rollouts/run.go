package rollouts

import (
	"encoding/json"
	"net/url"
	"slices"
	"strings"
	"time"

	argo "github.com/argoproj/argo-rollouts/pkg/apis/rollouts/v1alpha1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
)

// GatePath is the path of our gate, on any host.
const GatePath = "/v1/gate"

// These are the answers of the gate.
const (
	Allow = "allow"
	Wait  = "hold"
	Abort = "abort"
)

// Run is an AnalysisRun of a step of a Rollout. Background runs ask whether pulls succeed.
type Run struct {
	Name    string
	Created time.Time
	// Step is the step that Argo made the run for.
	Step Step
	// Ours says that one of its metrics asks our gate.
	Ours bool
	// Completed says that the run asks no more. Then Passed says that it succeeded, and Unsure that
	// it had no clear result.
	Completed, Passed, Unsure bool
	// Terminated says that somebody ended the run. ByHand says that it was not Argo, as far as
	// managed fields tell.
	Terminated, ByHand bool
	// Answer is our last answer in JSON, as the run has it. Decision is its decision, and At is when we gave it.
	Answer, Decision string
	At               time.Time
	// Error is why Argo's last request to our gate failed, or nothing.
	Error string
}

// Told reports whether the last answer of our gate was this one.
func (r Run) Told(decision string) bool { return r.Ours && r.Decision == decision }

// ReadRun reads an AnalysisRun. It is false if the run does not belong to a step of a Rollout.
func ReadRun(u *unstructured.Unstructured) (Run, bool) {
	owner := metav1.GetControllerOf(u)
	labels := u.GetLabels()
	if !isRollout(owner) || labels[PodHashLabel] == "" {
		return Run{}, false
	}
	r := Run{Name: u.GetName(), Created: u.GetCreationTimestamp().Time}
	r.Step = Step{Namespace: u.GetNamespace(), Rollout: owner.Name, UID: owner.UID, Hash: labels[PodHashLabel], Index: labels[argo.RolloutCanaryStepIndexLabel]}
	switch labels[argo.RolloutTypeLabel] {
	case argo.RolloutTypeBackgroundRunLabel:
		r.Step.Index = StepHealth
	case argo.RolloutTypePrePromotionLabel:
		r.Step.Index = StepPrePromotion
	}
	if r.Step.Index == "" {
		return Run{}, false
	}
	var o argo.AnalysisRun
	if runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &o) != nil {
		return Run{}, false
	}
	phase := o.Status.Phase
	r.Passed, r.Unsure = phase == argo.AnalysisPhaseSuccessful, phase == argo.AnalysisPhaseInconclusive
	r.Completed = phase.Completed() || u.GetDeletionTimestamp() != nil
	r.Terminated = o.Spec.Terminate
	r.ByHand = o.Spec.Terminate && endedByHand(u.GetManagedFields())
	for _, m := range o.Spec.Metrics {
		if asked, err := url.Parse(ptr.Deref(m.Provider.Web, argo.WebMetric{}).URL); err != nil || strings.TrimSuffix(asked.Path, "/") != GatePath {
			continue
		}
		r.Ours = true
		for _, result := range o.Status.MetricResults {
			if n := len(result.Measurements); n > 0 && result.Name == m.Name {
				r.readAnswer(result.Measurements[n-1])
			}
		}
	}
	return r, true
}

// isRollout reports whether an owner is an Argo Rollout.
func isRollout(owner *metav1.OwnerReference) bool {
	return owner != nil && owner.Kind == Kind && strings.HasPrefix(owner.APIVersion, ArgoGroup+"/")
}

// endedByHand reports whether somebody other than its creator ended a run.
func endedByHand(entries []metav1.ManagedFieldsEntry) bool {
	var creators, enders []string
	for _, entry := range entries {
		var fields struct {
			Spec struct {
				Metrics   json.RawMessage `json:"f:metrics"`
				Terminate json.RawMessage `json:"f:terminate"`
			} `json:"f:spec"`
		}
		if entry.FieldsV1 == nil || json.Unmarshal(entry.FieldsV1.GetRawBytes(), &fields) != nil {
			continue
		}
		if fields.Spec.Metrics != nil {
			creators = append(creators, entry.Manager)
		}
		if fields.Spec.Terminate != nil {
			enders = append(enders, entry.Manager)
		}
	}
	return len(creators) > 0 && slices.ContainsFunc(enders, func(m string) bool { return !slices.Contains(creators, m) })
}

// readAnswer reads our answer from a measurement.
func (r *Run) readAnswer(m argo.Measurement) {
	var answer struct {
		Decision string `json:"decision"`
	}
	if m.Phase == argo.AnalysisPhaseError {
		r.Error, r.At = m.Message, ptr.Deref(m.FinishedAt, metav1.Time{}).Time
		return
	}
	if json.Unmarshal([]byte(m.Value), &answer) != nil || !slices.Contains([]string{Allow, Wait, Abort}, answer.Decision) {
		return
	}
	r.Decision, r.Answer, r.At = answer.Decision, m.Value, ptr.Deref(m.FinishedAt, metav1.Time{}).Time
}

// RunsOf returns a selector for the AnalysisRuns that may belong to a step.
func RunsOf(s Step) (labels.Selector, error) {
	set := map[string]string{PodHashLabel: s.Hash}
	switch s.Index {
	case StepHealth:
		set[argo.RolloutTypeLabel] = argo.RolloutTypeBackgroundRunLabel
	case StepPrePromotion:
		set[argo.RolloutTypeLabel] = argo.RolloutTypePrePromotionLabel
	default:
		set[argo.RolloutCanaryStepIndexLabel] = s.Index
	}
	return labels.ValidatedSelectorFromSet(set)
}
