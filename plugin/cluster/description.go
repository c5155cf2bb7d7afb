package cluster

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/workload"
)

// Workload describes the pods of an object of any kind, from a cluster or from a file.
type Workload struct {
	metav1.ObjectMeta
	Kind Kind
	// Template is part of Object if an adapter knows the kind.
	Template *corev1.PodTemplateSpec
	Replicas int32                 // 1 if each node gets a pod
	Selector *metav1.LabelSelector // nil if the kind has no rollouts
	Object   client.Object         // nil for a custom resource that Pace does not know
	Argo     *Argo                 // set for an Argo Rollout
	Unknown  []string              // what its manifest leaves to others, such as the number of pods
}

// Describe asks the adapter of an object's kind. It returns nil if there is none. An Argo Rollout has [Argo.Describe].
func Describe(object client.Object) *Workload {
	template, replicas := workload.TemplateOf(object)
	if template == nil {
		return nil
	}
	return &Workload{
		ObjectMeta: metadataOf(object), Kind: Kind(workload.KindName(object)),
		Template: template, Replicas: int32(replicas), Selector: workload.SelectorOf(object), Object: object,
	}
}

// Describe returns the Rollout as a Workload.
func (a *Argo) Describe() *Workload {
	return &Workload{
		ObjectMeta: metadataOf(a.Object), Kind: Rollout,
		Template: a.Template.DeepCopy(), Replicas: int32(a.Replicas), Selector: a.Selector(), Object: a.Object, Argo: a,
	}
}

// DescribePods returns a Workload of which only the pods are known.
func DescribePods(t Target, namespace string, pod corev1.PodSpec, replicas int32) *Workload {
	return &Workload{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: t.Name}, Kind: t.Kind,
		Template: &corev1.PodTemplateSpec{Spec: pod}, Replicas: replicas,
	}
}

func metadataOf(o metav1.Object) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: o.GetNamespace(), Name: o.GetName(), GenerateName: o.GetGenerateName(), UID: o.GetUID(), Generation: o.GetGeneration(),
		Labels: o.GetLabels(), Annotations: o.GetAnnotations(), ManagedFields: o.GetManagedFields(),
	}
}

// ReadWorkload reads a workload that a person named. The error says what to do if it does not exist.
func ReadWorkload(ctx context.Context, c client.Reader, namespace string, t Target) (*Workload, error) {
	if t.Kind == Rollout {
		a, err := ArgoOf(ctx, c, namespace, t.Name)
		if err != nil {
			return nil, err
		}
		return a.Describe(), nil
	}
	object, err := GetObject(ctx, c, namespace, t)
	if err != nil {
		return nil, err
	}
	if w := Describe(object); w != nil {
		return w, nil
	}
	return nil, fmt.Errorf("%s: a %s has no pod template", t, t.Kind)
}

// Target returns its kind and name.
func (w *Workload) Target() Target { return Target{Kind: w.Kind, Name: w.Name} }

// Deployment returns the object if it is a Deployment, and otherwise nil.
func (w *Workload) Deployment() *appsv1.Deployment {
	d, _ := w.Object.(*appsv1.Deployment)
	return d
}

// Scale sets the number of pods, as an autoscaler would.
func (w *Workload) Scale(replicas int32) {
	w.Replicas = replicas
	if d := w.Deployment(); d != nil { // its strategy is relative to that number
		d.Spec.Replicas = &replicas
	}
}

// WithTemplate returns a copy of the workload and its object with another pod template. It fails for an Argo Rollout whose template
// is that of a Deployment.
func (w *Workload) WithTemplate(template *corev1.PodTemplateSpec) (*Workload, error) {
	changed := *w
	if w.Argo == nil {
		changed.Object = w.Object.DeepCopyObject().(client.Object)
		changed.Template, _ = workload.TemplateOf(changed.Object)
		*changed.Template = *template
		return &changed, nil
	}
	object, ok := w.Argo.SetTemplate(template)
	if !ok {
		return nil, fmt.Errorf("the pods of %s are defined in deploy/%s, so change that instead", w.Target(), w.Argo.Source)
	}
	changed.Object, changed.Template = object, template
	return &changed, nil
}
