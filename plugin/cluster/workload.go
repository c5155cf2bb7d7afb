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
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/gate"
)

// DeploymentOf reads a Deployment. The error says what to do if it does not exist.
func DeploymentOf(ctx context.Context, c client.Reader, namespace, name string) (*appsv1.Deployment, error) {
	d := &appsv1.Deployment{}
	return d, Find(ctx, c, namespace, Target{Deployment, name}, d)
}

func Ready(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue })
}

func Replicas(d *appsv1.Deployment) int32 { return ptr.Deref(d.Spec.Replicas, 1) }

// ReplicaSets returns the ReplicaSets of a Deployment, in any order.
func ReplicaSets(ctx context.Context, c client.Reader, d *appsv1.Deployment) ([]appsv1.ReplicaSet, error) {
	selector, err := metav1.LabelSelectorAsSelector(d.Spec.Selector)
	if err != nil {
		return nil, fmt.Errorf("reading the selector of deploy/%s: %w", d.Name, err)
	}
	return List(ctx, c, "replicasets of deploy/"+d.Name, &appsv1.ReplicaSetList{}, func(rs *appsv1.ReplicaSet) bool { return metav1.IsControlledBy(rs, d) },
		client.InNamespace(d.Namespace), client.MatchingLabelsSelector{Selector: selector})
}

// Revision returns the number of an object's revision, or 0 if it has none yet.
func Revision(obj metav1.Object) int64 { return int64(workload.Revision(obj)) }

// Current returns the ReplicaSets of the newest revision and of the previous one. Each is nil if it does not exist.
func Current(d *appsv1.Deployment, sets []appsv1.ReplicaSet) (current, previous *appsv1.ReplicaSet) {
	newest := Revision(d)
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
	if current != nil && d.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType && !workload.SameTemplate(d, &current.Spec.Template) {
		return nil, current
	}
	return current, previous
}

var errNoPrevious = errors.New("there is no earlier revision to roll back to")

// Undo restores the template of the previous revision, unless somebody else has changed the Deployment.
func Undo(ctx context.Context, c client.Client, d *appsv1.Deployment) error {
	return undo(ctx, c, d, nil)
}

// UndoArgo does the same for an Argo Rollout. Outside its rollback window the Rollout goes through all steps again.
func UndoArgo(ctx context.Context, c client.Client, a *Argo) error {
	return undo(ctx, c, a.AsDeployment(), a)
}

func undo(ctx context.Context, c client.Client, d *appsv1.Deployment, a *Argo) error {
	sets, err := ReplicaSets(ctx, c, d)
	if err != nil {
		return err
	}
	_, previous := Current(d, sets)
	if previous == nil {
		return errNoPrevious
	}
	template, changed := previous.Spec.Template, d.DeepCopy()
	delete(template.Labels, appsv1.DefaultDeploymentUniqueLabelKey) // the controller adds this label for each revision
	delete(template.Labels, workload.RolloutHash)
	changed.Spec.Template = template
	before, after := client.Object(d), client.Object(changed)
	if a != nil {
		next, ok := a.SetTemplate(&template)
		if !ok {
			return fmt.Errorf("its pods are defined in deploy/%s; roll that back instead", a.Source)
		}
		before, after = a.Object, next
	}
	if err := PatchLocked(ctx, c, before, after); err != nil {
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
	owner := Target{Deployment, obj.GetName()}
	switch o := obj.(type) {
	case *v1alpha1.PullBudget:
		return slices.ContainsFunc(o.Status.Accounts, func(a v1alpha1.AccountStatus) bool {
			return a.Learned != nil || (a.Breaker != nil && a.Breaker.State != "ok" && a.Breaker.Cause != string(core.Paused))
		}), nil
	case *appsv1.Deployment, *appsv1.StatefulSet, *appsv1.DaemonSet, *unstructured.Unstructured:
		owner.Kind = Kind(workload.KindName(o))
	default:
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
func ManagedBy(obj client.Object) Manager {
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
