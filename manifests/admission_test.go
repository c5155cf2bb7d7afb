package manifests_test

import (
	"slices"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/matchconditions"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/predicates/rules"
	apiservercel "k8s.io/apiserver/pkg/apis/cel"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"
	"k8s.io/apiserver/pkg/cel/environment"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

const (
	controllerUser = "system:serviceaccount:" + v1alpha1.Namespace + ":pacer"
	failsafeUser   = controllerUser + "-failsafe"
	// otherUser has the controller's name in another namespace.
	otherUser = "system:serviceaccount:shop:pacer"
)

// request is a write to the API server. old is nil for a creation.
type request struct {
	user        string
	optedIn     bool // the namespace of the object
	subresource string
	old, next   client.Object
	deletes     bool // it deletes next
	removed     bool // Pace's namespace is gone, and with it the permissions there
}

// policy is a ValidatingAdmissionPolicy that the API server's own code has compiled.
type policy struct {
	match     *admissionv1.MatchResources
	validator validating.Validator
}

// policies compiles all ValidatingAdmissionPolicies with the CEL libraries of the oldest Kubernetes.
// The variables named in turnedOn are true.
func policies(t *testing.T, turnedOn ...string) []policy {
	t.Helper()
	var compiled []policy
	for _, p := range decode[admissionv1.ValidatingAdmissionPolicy](t, "ValidatingAdmissionPolicy") {
		compiler, err := plugincel.NewCompositedCompiler(environment.MustBaseEnvSet(oldest))
		if err != nil {
			t.Fatal(err)
		}
		options := plugincel.OptionalVariableDeclarations{HasAuthorizer: true}
		for _, v := range p.Spec.Variables {
			if slices.Contains(turnedOn, v.Name) {
				v.Expression = "true"
			}
			compiler.CompileAndStoreVariable(&validating.Variable{Name: v.Name, Expression: v.Expression}, options, environment.NewExpressions)
		}
		var conditions, validations []plugincel.ExpressionAccessor
		for i := range p.Spec.MatchConditions {
			conditions = append(conditions, (*matchconditions.MatchCondition)(&p.Spec.MatchConditions[i]))
		}
		for _, v := range p.Spec.Validations {
			validations = append(validations, &validating.ValidationCondition{Expression: v.Expression, Message: v.Message})
		}
		evaluator := func(expressions []plugincel.ExpressionAccessor) plugincel.ConditionEvaluator {
			return compiler.CompileCondition(expressions, options, environment.NewExpressions)
		}
		matcher := matchconditions.NewMatcher(evaluator(conditions), p.Spec.FailurePolicy, "policy", "validate", p.Name)
		validator := validating.NewValidator(evaluator(validations), matcher, evaluator(nil), evaluator(nil), p.Spec.FailurePolicy, nil)
		compiled = append(compiled, policy{p.Spec.MatchConstraints, validator})
	}
	return compiled
}

// denials returns the messages with which the policies deny a request. An expression that cannot be evaluated, or
// exceeds the API server's cost limit, fails the test.
func denials(t *testing.T, all []policy, r request) (messages []string) {
	t.Helper()
	attributes := r.attributes(t)
	var namespace *corev1.Namespace
	label := ""
	if r.optedIn {
		label = v1alpha1.LabelPaceEnabled
	}
	if name := r.next.GetNamespace(); name != "" {
		namespace = &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}
		if r.optedIn {
			namespace.Labels = map[string]string{v1alpha1.LabelPace: label}
		}
	}
	var permissions authorizer.Authorizer = authorizerfactory.NewAlwaysAllowAuthorizer()
	if r.removed {
		permissions = authorizerfactory.NewAlwaysDenyAuthorizer()
	}
	matches := func(rule admissionv1.NamedRuleWithOperations) bool {
		return (&rules.Matcher{Rule: rule.RuleWithOperations, Attr: attributes}).Matches()
	}
	for _, p := range all {
		selected := p.match.NamespaceSelector == nil || asked(t, p.match.NamespaceSelector, r.next.GetNamespace(), label)
		if p.match.ObjectSelector != nil {
			selector, err := metav1.LabelSelectorAsSelector(p.match.ObjectSelector)
			selected = selected && err == nil && selector.Matches(labels.Set(r.next.GetLabels()))
		}
		if !selected || !slices.ContainsFunc(p.match.ResourceRules, matches) {
			continue
		}
		result := p.validator.Validate(t.Context(), attributes.GetResource(), attributes, nil, namespace, apiservercel.RuntimeCELCostBudget, permissions)
		for _, decision := range result.Decisions {
			if decision.Evaluation == validating.EvalError {
				t.Fatal(decision.Message)
			}
			if decision.Action == validating.ActionDeny {
				messages = append(messages, decision.Message)
			}
		}
	}
	return messages
}

func (r request) attributes(t *testing.T) *admission.VersionedAttributes {
	t.Helper()
	kind, err := apiutil.GVKForObject(r.next, scheme.Scheme)
	if err != nil {
		t.Fatal(err)
	}
	resource, _ := meta.UnsafeGuessKindToResource(kind)
	var old runtime.Object
	operation := admission.Create
	if r.old != nil {
		old = r.old.DeepCopyObject()
		old.GetObjectKind().SetGroupVersionKind(kind)
		operation = admission.Update
	}
	next := r.next.DeepCopyObject()
	next.GetObjectKind().SetGroupVersionKind(kind)
	if r.deletes {
		old, next, operation = next, nil, admission.Delete
	}
	record := admission.NewAttributesRecord(next, old, kind, r.next.GetNamespace(), r.next.GetName(), resource, r.subresource,
		operation, nil, false, &user.DefaultInfo{Name: r.user})
	attributes, err := admission.NewVersionedAttributes(record, kind, admission.NewObjectInterfacesFromScheme(scheme.Scheme))
	if err != nil {
		t.Fatal(err)
	}
	return attributes
}

func TestEveryPolicyIsBoundAndDenies(t *testing.T) {
	t.Parallel()
	bindings := decode[admissionv1.ValidatingAdmissionPolicyBinding](t, "ValidatingAdmissionPolicyBinding")
	for _, p := range decode[admissionv1.ValidatingAdmissionPolicy](t, "ValidatingAdmissionPolicy") {
		denies := slices.ContainsFunc(bindings, func(b admissionv1.ValidatingAdmissionPolicyBinding) bool {
			return b.Spec.PolicyName == p.Name && b.Spec.MatchResources == nil && slices.Contains(b.Spec.ValidationActions, admissionv1.Deny)
		})
		if !denies || *p.Spec.FailurePolicy != admissionv1.Fail {
			t.Errorf("%s: bound to deny: %t, failurePolicy %s", p.Name, denies, *p.Spec.FailurePolicy)
		}
		// The API server looks for parameters before it evaluates match conditions, so a missing one would deny every user.
		if p.Spec.ParamKind != nil {
			t.Errorf("%s has parameters", p.Name)
		}
	}
}
