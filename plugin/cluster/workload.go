package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// DeploymentOf reads a Deployment. The error says what to do if it does not exist.
func DeploymentOf(ctx context.Context, c client.Reader, namespace, name string) (*appsv1.Deployment, error) {
	d := &appsv1.Deployment{}
	return d, Find(ctx, c, namespace, Target{Deployment, name}, d)
}

func Ready(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue })
}

// ReplicaSets returns the ReplicaSets of a Deployment or an Argo Rollout, in any order.
func ReplicaSets(ctx context.Context, c client.Reader, w *Workload) ([]appsv1.ReplicaSet, error) {
	selector, err := metav1.LabelSelectorAsSelector(w.Selector)
	if err != nil {
		return nil, fmt.Errorf("reading the selector of %s: %w", w.Target(), err)
	}
	return List(ctx, c, "replicasets of "+w.Target().String(), &appsv1.ReplicaSetList{}, func(rs *appsv1.ReplicaSet) bool { return metav1.IsControlledBy(rs, w) },
		client.InNamespace(w.Namespace), client.MatchingLabelsSelector{Selector: selector})
}

// Revision returns the number of an object's revision, or 0 if it has none yet.
func Revision(obj metav1.Object) int64 { return int64(workload.Revision(obj)) }

// Current returns the ReplicaSets of the newest revision and of the previous one. Each is nil if it does not exist.
func Current(w *Workload, sets []appsv1.ReplicaSet) (current, previous *appsv1.ReplicaSet) {
	newest := Revision(w)
	for i := range sets {
		set := &sets[i]
		switch n := Revision(set); {
		case n == newest:
			current = set
		case n < newest && (previous == nil || n > Revision(previous)):
			previous = set
		}
	}
	// With Recreate, the new template gets its revision only when the old pods are gone.
	if current != nil && workload.DeletesAllFirst(w.Object) && !HasTemplate(w, current) {
		return nil, current
	}
	return current, previous
}

// HasTemplate reports whether a ReplicaSet is known to have the newest template of a workload.
func HasTemplate(w *Workload, set *appsv1.ReplicaSet) bool {
	replicated, is := workload.As[workload.Replicated](w.Object)
	return is && replicated.HasTemplate(&set.Spec.Template)
}

var errNoPrevious = errors.New("there is no earlier revision to roll back to")

// Undo restores the template of the previous revision, unless somebody else has changed the workload. Outside its rollback window, an
// Argo Rollout goes through all steps again.
func Undo(ctx context.Context, c client.Client, w *Workload) error {
	sets, err := ReplicaSets(ctx, c, w)
	if err != nil {
		return err
	}
	_, previous := Current(w, sets)
	if previous == nil {
		return errNoPrevious
	}
	template := previous.Spec.Template
	delete(template.Labels, workload.KindOf(string(w.Kind)).HashLabel) // the controller adds this label for each revision
	undone, err := w.WithTemplate(&template)
	if err != nil {
		return err
	}
	if err := PatchLocked(ctx, c, w.Object, undone.Object); err != nil {
		return fmt.Errorf("rolling back to revision %d: %w", Revision(previous), err)
	}
	return nil
}

// OwnerOf returns the workload of a pod in its short form. A pod of a Deployment belongs to that, not to the ReplicaSet.
func OwnerOf(pod *corev1.Pod) string {
	owner := workload.OwnerOf(pod)
	return Target{Kind(owner.Kind), owner.Name}.String()
}

// PausedByFailures reports whether failing pulls pause an account or a workload, now or soon. A measured limit counts,
// and a pause by a person does not.
func PausedByFailures(ctx context.Context, c client.Reader, obj client.Object) (bool, error) {
	if budget, isBudget := obj.(*v1alpha1.PullBudget); isBudget {
		return slices.ContainsFunc(budget.Status.Accounts, func(a v1alpha1.AccountStatus) bool {
			return a.Learned != nil || (a.Breaker != nil && a.Breaker.State != "ok" && a.Breaker.Cause != string(core.Paused))
		}), nil
	}
	owner := Target{Kind(workload.KindName(obj)), obj.GetName()}
	if !slices.Contains(RollingKinds(), owner.Kind) {
		return false, nil
	}
	pods, err := PodsOf(ctx, c, obj.GetNamespace(), owner)
	return slices.ContainsFunc(pods, func(p corev1.Pod) bool {
		mark, _ := gate.DeletionOf(&p)
		return HoldOf(&p).Reason == string(core.ImageFailing) || len(inspect.Failing(&p)) > 0 || mark.State == v1alpha1.DeletionFailing
	}), err
}

// Manager is the tool that manages an object. It would undo an edit by hand.
type Manager struct {
	Tool   string // "Argo CD", "Flux" or "Helm"; empty if no tool is known
	Object string // the object of the tool, if known
}

// ManagedBy finds the tool by the labels and annotations that it leaves on the objects it applies.
func ManagedBy(obj metav1.Object) Manager {
	labels, notes := obj.GetLabels(), obj.GetAnnotations()
	// Other tools use the tracking label of Argo CD too, so it counts only if Argo CD has written the object.
	argo := slices.ContainsFunc(obj.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool { return strings.HasPrefix(e.Manager, "argocd") })
	instance := cmp.Or(notes["argocd.argoproj.io/tracking-id"], labels["argocd.argoproj.io/instance"])
	if argo {
		instance = cmp.Or(instance, labels["app.kubernetes.io/instance"])
	}
	flux := func(prefix string) string { return labels[prefix+"/namespace"] + "/" + labels[prefix+"/name"] }
	switch {
	case instance != "":
		return Manager{"Argo CD", instance}
	case labels["kustomize.toolkit.fluxcd.io/name"] != "":
		return Manager{"Flux", "Kustomization " + flux("kustomize.toolkit.fluxcd.io")}
	case labels["helm.toolkit.fluxcd.io/name"] != "":
		return Manager{"Flux", "HelmRelease " + flux("helm.toolkit.fluxcd.io")}
	case notes["meta.helm.sh/release-name"] != "":
		return Manager{"Helm", "release " + notes["meta.helm.sh/release-name"]}
	case labels["app.kubernetes.io/managed-by"] == "Helm":
		return Manager{Tool: "Helm"}
	}
	return Manager{}
}
