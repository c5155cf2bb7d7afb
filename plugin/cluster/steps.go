package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/view"
)

// StepsOf reads at which step a Rollout is; see Argo.At.
func StepsOf(ctx context.Context, c client.Reader, a *Argo) (*view.Steps, error) {
	runs := workload.NewRuns()
	if a.Hash != "" { // without a hash there is no analysis yet
		if err := c.List(ctx, runs, client.InNamespace(a.Namespace)); err != nil {
			return a.At(nil), fmt.Errorf("listing the analyses of rollout/%s: %w", a.Name, err)
		}
	}
	return a.At(runs.Items), nil
}

// At returns the current step of the Rollout and the gate's last answer to it. It returns nil if there is neither.
func (a *Argo) At(runs []unstructured.Unstructured) *view.Steps {
	s := &view.Steps{Paused: a.Paused, Words: a.Message}
	step := a.CurrentStep()
	switch {
	case a.Aborted:
	case a.Index >= 0 && a.Index < len(a.Steps):
		s.Number, s.Of, s.Name = a.Index+1, len(a.Steps), a.Steps[a.Index]
	case a.Promotion != "" && a.Hash != a.Stable:
		s.Name = a.Promotion + ", before promotion"
	}
	if s.Name != "" {
		s.Gate = lastAnswer(runs, step)
	}
	step.Index = workload.StepHealth
	if h := lastAnswer(runs, step); h != nil && (h.Decision == workload.Wait || h.Decision == workload.Abort || h.Error != "" && !a.Settled()) {
		s.Health = h
	}
	if s.Name == "" && s.Health == nil {
		return nil
	}
	return s
}

// lastAnswer returns the gate's last answer to a step, from the newest run of its analysis. It returns nil without a run.
func lastAnswer(runs []unstructured.Unstructured, step workload.Step) (g *view.StepGate) {
	for i := range runs {
		run, ok := workload.ReadRun(&runs[i])
		asksForStep := ok && run.Ours && run.Step == step
		if !asksForStep || g != nil && run.Created.Before(g.Since) {
			continue
		}
		g = &view.StepGate{}
		_ = json.Unmarshal([]byte(run.Answer), g) // empty before the first answer
		g.Decision, g.AskedAt, g.Since = run.Decision, run.At, run.Created
		g.Error = run.Error
	}
	return g
}

// HeldSteps returns the steps at which Rollouts wait or are frozen; namespace "" is all.
func HeldSteps(ctx context.Context, c client.Reader, namespace string) (held []view.HeldGroup, err error) {
	runs, list := workload.NewRuns(), workload.NewRollouts()
	if err = c.List(ctx, runs, client.InNamespace(namespace)); err == nil && len(runs.Items) > 0 {
		err = c.List(ctx, list, client.InNamespace(namespace))
	}
	if err != nil && !meta.IsNoMatchError(err) { // a cluster without Argo Rollouts does not know the kind
		return nil, fmt.Errorf("listing rollouts and their analyses: %w", err)
	}
	runsByRollout := map[types.UID][]unstructured.Unstructured{}
	for _, run := range runs.Items {
		if owner := metav1.GetControllerOf(&run); owner != nil {
			runsByRollout[owner.UID] = append(runsByRollout[owner.UID], run)
		}
	}
	for i := range list.Items {
		a, err := ReadArgo(&list.Items[i])
		if err != nil {
			continue
		}
		s := a.At(runsByRollout[a.UID])
		g := view.HeldGroup{Namespace: a.Namespace, Workload: Target{Rollout, a.Name}.String()}
		var gate *view.StepGate
		switch {
		case s.Unanswered():
			g.Step, gate = s.StepName(), s.Gate
			gate.Message = gate.Unreachable()
		case s.Held():
			g.Step, gate = s.StepName(), s.Gate
		case s.Frozen():
			g.Step, gate = workload.StepHealth, s.Health
		default:
			continue
		}
		g.Reason, g.Message, g.Since, g.Expected = gate.Reason, gate.Message, gate.Since, gate.Expected
		held = append(held, g)
	}
	slices.SortFunc(held, func(a, b view.HeldGroup) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Workload, b.Workload))
	})
	return held, nil
}
