package manifest

import (
	"reflect"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// Surroundings are the objects that start no pods, but change how a simulation treats them.
type Surroundings struct {
	DisruptionBudgets []policyv1.PodDisruptionBudget
	Namespaces        []corev1.Namespace
	ServiceAccounts   []corev1.ServiceAccount
	PullSecrets       []PullSecret
	Claims            []corev1.PersistentVolumeClaim
	Budgets           []v1alpha1.PullBudget
	Policies          []v1alpha1.PacePolicy
	Exposures         Exposures
	Setups            []Setup
}

// addSurrounding keeps an object if it is one of the surroundings. It returns false for any other.
func (r *Reader) addSurrounding(o *object, u *unstructured.Unstructured) bool {
	if o.group == v1alpha1.Group && o.key.Kind == "PullBudget" {
		if err := r.checkBudget(u); err != nil {
			r.omit(o.at.entry, Omission{Cause: InvalidBudget, Subject: o.subject + ": " + err.Error(), Reason: err.Error()}, "")
			return true
		}
	}
	kept, err := r.surroundings.add(u)
	switch {
	case kept && o.group == v1alpha1.Group:
		o.at.entry.count("applies to the simulation")
	case kept:
		o.at.entry.dismiss("starts no pods")
	case err != nil && r.types.of(u) == nil: // validate has reported the mistakes of built-in kinds
		r.Remark(Tolerated, o.subject+": "+err.Error())
	}
	return kept
}

// checkBudget returns the first mistake in a PullBudget. Any of them may lose a rate limit, even an unknown field.
func (r *Reader) checkBudget(u *unstructured.Unstructured) error {
	var budget v1alpha1.PullBudget
	if err := decode(u.Object, &budget); err != nil {
		return err
	}
	for _, f := range surveyFields(u.Object, reflect.TypeOf(budget), r.fields).unknown {
		if !inStatus(f.path) {
			return fieldError{path: f.path, problem: "is an unknown field"}
		}
	}
	if errs := budget.Spec.Validate(); len(errs) > 0 {
		return errs[0]
	}
	return nil
}

// add keeps an object if it is one of the surroundings. Older versions of a kind are read as the current one.
func (s *Surroundings) add(u *unstructured.Unstructured) (kept bool, err error) {
	s.Exposures.add(u)
	switch u.GroupVersionKind().GroupKind().String() {
	case "PodDisruptionBudget.policy":
		return decodeInto(&s.DisruptionBudgets, u)
	case "Namespace":
		return decodeInto(&s.Namespaces, u)
	case "ServiceAccount":
		return decodeInto(&s.ServiceAccounts, u)
	case "PersistentVolumeClaim":
		return decodeInto(&s.Claims, u)
	case "PullBudget." + v1alpha1.Group:
		return decodeInto(&s.Budgets, u)
	case "PacePolicy." + v1alpha1.Group:
		return decodeInto(&s.Policies, u)
	}
	return false, nil
}

func decodeInto[T any](list *[]T, u *unstructured.Unstructured) (kept bool, err error) {
	var object T
	if err := decode(u.Object, &object); err != nil {
		return false, err
	}
	*list = append(*list, object)
	return true, nil
}
