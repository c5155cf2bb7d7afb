package manifest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/text/input"
	"github.com/pullpace/pace/pacer/text/redact"
	"github.com/pullpace/pace/plugin/cluster"
)

// Validation says which mistakes in manifests are errors. All values but Auto are those of kubectl's --validate.
type Validation string

// The values of Validation.
const (
	Auto   Validation = "auto" // the mistakes that are likely to change the count
	Strict Validation = "strict"
	Warn   Validation = "warn"
	Ignore Validation = "ignore"
)

// severity says how a mistake affects the count.
type severity int

const (
	// harmless: kubectl accepts it, and Helm charts often have it.
	harmless severity = iota + 1
	// invalid: the API server may reject the object, but the count is right.
	invalid
	// miscounts: the count is probably not what the author meant.
	miscounts
	// fatal: the object cannot be counted.
	fatal
)

// rejects reports whether a mistake is an error.
func (v Validation) rejects(s severity) bool {
	switch v {
	case Strict:
		return s >= invalid
	case Auto:
		return s >= miscounts
	}
	return s == fatal
}

// report records a mistake as an error, or prints it as a warning. It returns false if the mistake is an error.
func (r *Reader) report(at place, s severity, err error) bool {
	if r.options.Validation.rejects(s) {
		r.addError(at, err)
		return false
	}
	if r.options.Validation != Ignore {
		r.options.Notef("Warning: %v", err)
		r.Remark(Tolerated, err.Error())
	}
	return true
}

// checkKeys reports repeated keys. It returns false if the document cannot be used.
func (r *Reader) checkKeys(at place, root *yaml.Node) bool {
	repeated := worstRepeatedKey(root, "")
	if repeated.severity == 0 {
		return true
	}
	problem := fmt.Sprintf("the key %.80q is repeated from line %d", redact.Key(resolved(repeated.again).Value), at.linesAbove+repeated.first.Line)
	if repeated.atTop {
		problem += ": if another object starts here, put a line with --- before it"
	} else {
		problem += ": only its last value would count"
	}
	if repeated.severity == miscounts && !runsOrScales(root) { // such as the values of a chart
		repeated.severity = invalid
	}
	return r.report(at, repeated.severity, at.errorAt(repeated.again.Line, problem))
}

// runsOrScales reports whether a document may be an object that starts or scales pods, or a list of them.
func runsOrScales(root *yaml.Node) bool {
	kind, _ := nodeAt(root, "kind")
	_, items, _ := step(root, "items")
	isObject := kind != root && kind.Value != "ConfigMap" && kind.Value != "Secret"
	return (isObject || items != nil || root.Kind == yaml.SequenceNode) && describesPods(root)
}

// validate checks an object of a known kind against its Go type. typed is nil for other kinds, and if a value does not fit its
// field.
func (r *Reader) validate(o *object, n *yaml.Node, u *unstructured.Unstructured) (typed any, valid bool) {
	goType := r.types.of(u)
	if goType == nil {
		return nil, r.checkKind(o, n, u)
	}
	typed = reflect.New(goType).Interface()
	if err := decode(u.Object, typed); err != nil {
		typed = nil
		s := invalid
		if pricedErr := decode(pricedPart(u), reflect.New(goType).Interface()); pricedErr != nil {
			s = fatal
			err = pricedErr
		}
		if !r.report(o.at, s, r.errorIn(o, n, err)) {
			return nil, false
		}
	}
	return typed, r.checkFields(o, n, u, goType)
}

// checkKind reports a kind that is missing or misspelled. It returns false if that is an error.
func (r *Reader) checkKind(o *object, n *yaml.Node, u *unstructured.Unstructured) bool {
	s := invalid
	if u.GetKind() == "" && u.Object["metadata"] != nil && (u.Object["apiVersion"] != nil || u.Object["spec"] != nil) {
		if spec, _ := nodeAt(n, "spec"); describesPods(spec) {
			s = miscounts
		}
		return r.report(o.at, s, r.errorIn(o, n, missingKind(u)))
	}
	if version := u.Object["apiVersion"]; !isEmpty(version) && u.GetKind() != "" && u.GetAPIVersion() == "" {
		return r.report(o.at, s, r.errorIn(o, n, notText("apiVersion", version)))
	}
	meant := similarKind(u)
	if meant == "" {
		return true
	}
	if bearsOnCount(meant) {
		s = miscounts
	}
	return r.report(o.at, s, r.errorIn(o, n, fieldError{path: "kind", problem: "is not known in " + u.GetAPIVersion() + ": did you mean " + meant + "?"}))
}

// missingKind says why an object has no kind.
func missingKind(u *unstructured.Unstructured) error {
	if kind := u.Object["kind"]; !isEmpty(kind) {
		return notText("kind", kind)
	}
	for _, name := range slices.Sorted(maps.Keys(u.Object)) {
		if name != "kind" && input.Misspelled(name, []string{"kind"}) != "" {
			return fieldError{path: name, problem: "is an unknown field: did you mean kind?"}
		}
	}
	return errors.New("has no kind")
}

func notText(field string, value any) error {
	return fieldError{path: field, problem: fmt.Sprintf("is %s, want string", kindOf(value))}
}

// checkFields reports the unknown fields and the invalid choices of an object. It returns false if one is an error.
func (r *Reader) checkFields(o *object, n *yaml.Node, u *unstructured.Unstructured, goType reflect.Type) bool {
	survey := surveyFields(u.Object, goType, r.fields)
	kind, _ := workloadKind(u.GetKind())
	counts := bearsOnCount(u.GetKind())
	valid := true
	reported := map[severity]int{}
	for _, f := range survey.unknown {
		s, why := invalid, ""
		if counts {
			why = survey.miscount(f, kind)
		}
		if why != "" {
			s = miscounts
		}
		reported[s]++
		if reported[s] > maxErrors { // finding a line takes as long as the mapping is
			continue
		}
		problem := "is an unknown field"
		remedy := ": correct it, or use --validate=warn"
		if cause := causeOf(why, cmp.Or(afterEmptyField(o.at, n, f), survey.hint(f))); cause != "" {
			problem += ": " + cause
			remedy = " (--validate=warn accepts the field)"
		}
		if r.options.Validation.rejects(s) {
			problem += remedy
		}
		valid = r.report(o.at, s, r.errorIn(o, n, fieldError{path: f.path, problem: problem})) && valid
	}
	for _, c := range survey.wrong[:min(len(survey.wrong), maxErrors)] {
		if !counts || strings.ContainsAny(c.value, "${") { // a pipeline may fill in a variable later
			c.severity = invalid
		}
		valid = r.report(o.at, c.severity, r.errorIn(o, n, c.asError())) && valid
	}
	return valid
}

// bearsOnCount reports whether objects of a built-in kind start pods, scale them, or contain other objects.
func bearsOnCount(kind string) bool {
	_, startsPods := workloadKind(kind)
	return startsPods || isHPA(kind) || listSuffix.MatchString(kind)
}

// pricedPart returns an object without the fields that an estimate does not decode, such as the status, or the volume claims
// of a StatefulSet. Nothing remains of an object that starts no pods.
func pricedPart(u *unstructured.Unstructured) map[string]any {
	kind, startsPods := workloadKind(u.GetKind())
	if !startsPods {
		return nil
	}
	part := map[string]any{"metadata": u.Object["metadata"], "spec": u.Object["spec"]}
	if kind != cluster.Deployment && kind != cluster.Rollout && kind != cluster.Pod {
		part["spec"] = podsOfSpec(u.Object["spec"])
	}
	return part
}

// podsOfSpec keeps the fields of a spec that lead to its pod template or count its pods.
func podsOfSpec(value any) any {
	spec, ok := value.(map[string]any)
	if !ok {
		return value
	}
	kept := map[string]any{"jobTemplate": podsOfSpec(spec["jobTemplate"]), "spec": podsOfSpec(spec["spec"])}
	for _, field := range []string{"template", "replicas", "parallelism", "completions"} {
		kept[field] = spec[field]
	}
	return kept
}
