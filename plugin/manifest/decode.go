package manifest

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	rollouts "github.com/argoproj/argo-rollouts/pkg/apis/rollouts/v1alpha1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
	strictjson "sigs.k8s.io/json"

	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/input"
	"github.com/pullpace/pace/pacer/text/redact"
)

// fieldError is a mistake in one field of an object.
type fieldError struct {
	path    string // such as spec.template.spec.containers[0].image
	problem string
	value   any
	inValue bool // the mistake is in the first line of the value, which may be below the name
}

func (e fieldError) Error() string { return redact.Key(e.path) + " " + e.problem }

// knownTypes has the Go types of the kinds that are decoded strictly, by API version and kind in lower case. Workloads are
// also listed by their kind alone.
type knownTypes map[string]reflect.Type

func newKnownTypes() knownTypes {
	types := knownTypes{}
	all := scheme.Scheme.AllKnownTypes()
	for gvk, goType := range all {
		types[strings.ToLower(gvk.GroupVersion().String()+" "+gvk.Kind)] = goType
	}
	for _, kind := range kubeworkload.Kinds() {
		types[strings.ToLower(kind.Name)] = all[schema.GroupVersionKind{Group: kind.Group, Version: "v1", Kind: kind.Name}]
	}
	types[kubeworkload.ArgoGroupVersion().String()+" rollout"] = reflect.TypeFor[rollouts.Rollout]()
	return types
}

// of returns the type of an object, or nil for a custom resource. Custom resources have a dot in their API group, so a
// Deployment with a missing or misspelled apiVersion is still checked.
func (k knownTypes) of(u *unstructured.Unstructured) reflect.Type {
	goType := k[strings.ToLower(u.GetAPIVersion()+" "+u.GetKind())]
	if goType == nil && !strings.Contains(u.GetAPIVersion(), ".") {
		return k[strings.ToLower(u.GetKind())]
	}
	return goType
}

// current returns a workload of an old API version, such as a CronJob of batch/v1beta1, as one of the current version. Their
// fields have the same names. Any other decoded object is returned as it is.
func (k knownTypes) current(u *unstructured.Unstructured, typed any) any {
	goType := k[strings.ToLower(u.GetKind())]
	if typed == nil || goType == nil || k.of(u) == goType {
		return typed
	}
	converted := reflect.New(goType).Interface()
	if decode(u.Object, converted) != nil {
		return typed
	}
	return converted
}

// similarKind returns the built-in kind that an object of an unknown kind probably means, or "". A kind that resembles none may
// be one of an older or newer Kubernetes.
func similarKind(u *unstructured.Unstructured) string {
	typed := strings.ToLower(u.GetKind())
	if len(typed) < len("Secret") || len(typed) > len("ValidatingAdmissionPolicyBinding")+input.MostEdits {
		return "" // short words are all similar
	}
	version, _ := schema.ParseGroupVersion(u.GetAPIVersion()) // an invalid one is not registered
	if !scheme.Scheme.IsVersionRegistered(version) {
		return ""
	}
	for _, kind := range slices.Sorted(maps.Keys(scheme.Scheme.KnownTypes(version))) {
		if input.EditDistance(typed, strings.ToLower(kind)) <= input.MostEdits {
			return kind
		}
	}
	return ""
}

// decode fills a struct from an object as the API server does. It ignores the fields that the struct lacks, and returns an error
// for a value that does not fit its field.
func decode(object map[string]any, into any) error {
	if err := checkExponents(object, "", ""); err != nil {
		return err
	}
	text, _ := json.Marshal(object) // cannot fail: it was JSON
	if err := strictjson.UnmarshalCaseSensitivePreserveInts(text, into); err != nil {
		return locate(object, reflect.TypeOf(into).Elem(), err)
	}
	return nil
}

var (
	quantityFields = regexp.MustCompile(`^(limits|requests|hard|used|overhead|capacity|max|min|default|defaultRequest|sizeLimit|divisor|averageValue)$`)
	hugeExponent   = regexp.MustCompile(`^\s*[-+]?[\d.]+[eE][-+]?\d{4,}\s*$`)
)

// checkExponents rejects quantities such as 1e-999999999, for which Kubernetes' parser computes for minutes. field and parent
// are the names of the value and of its mapping.
func checkExponents(value any, field, parent string) error {
	switch v := value.(type) {
	case string:
		if strings.ContainsAny(v, "eE") && hugeExponent.MatchString(v) && (quantityFields.MatchString(field) || quantityFields.MatchString(parent)) {
			return fmt.Errorf("%s is %.40q: its exponent exceeds the limit of 3 digits", field, v)
		}
	case map[string]any:
		for name, inner := range v {
			if err := checkExponents(inner, name, field); err != nil {
				return err
			}
		}
	case []any:
		for _, inner := range v {
			if err := checkExponents(inner, field, parent); err != nil {
				return err
			}
		}
	}
	return nil
}

// locate finds the value that cannot be decoded. Errors of types such as Quantity name no field, so it decodes one nestedValue of
// the object at a time and follows the one that fails.
func locate(object map[string]any, goType reflect.Type, err error) fieldError {
	try := func(pruned any) error {
		text, _ := json.Marshal(pruned) // cannot fail: it was JSON
		return strictjson.UnmarshalCaseSensitivePreserveInts(text, reflect.New(goType).Interface())
	}
	at := nestedValue{value: object, within: func(value any) any { return value }}
	for descended := true; descended; {
		descended = false
		empty, children := at.children()
		if len(children) == 0 || try(at.within(empty)) != nil {
			break
		}
		for _, child := range children {
			if childErr := try(child.within(child.value)); childErr != nil {
				at, err, descended = child, childErr, true
				break
			}
		}
	}
	return fieldError{path: strings.TrimPrefix(at.path, "."), problem: explain(err, at.value), value: at.value, inValue: lacksPunctuation(err, at.value)}
}

// nestedValue is a field or an element inside of an object.
type nestedValue struct {
	path   string
	value  any
	within func(any) any // returns an object that has nothing but its argument, at the path
}

// children returns the values in a mapping or a list, and an empty one of its kind.
func (b nestedValue) children() (empty any, all []nestedValue) {
	switch v := b.value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			within := func(value any) any { return b.within(map[string]any{name: value}) }
			all = append(all, nestedValue{path: b.path + "." + name, value: v[name], within: within})
		}
		return map[string]any{}, all
	case []any:
		within := func(value any) any { return b.within([]any{value}) }
		for i, item := range v {
			all = append(all, nestedValue{path: fmt.Sprintf("%s[%d]", b.path, i), value: item, within: within})
		}
	}
	return []any{}, all
}

// explain says what is wrong with a value.
func explain(err error, value any) string {
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		switch {
		case wrong.Type.Kind() == reflect.String && (wrong.Value == "number" || wrong.Value == "bool"):
			return fmt.Sprintf("is a %s, want string: put it in quotes", wrong.Value)
		case wrong.Type.Kind() == reflect.String:
			return fmt.Sprintf("is %s, want string: check the indentation, or put it in quotes", kindOf(value))
		case wrong.Type.Kind() == reflect.Slice:
			return fmt.Sprintf("is %s, want a list%s", kindOf(value), shapeHint(value))
		case wrong.Type.Kind() == reflect.Struct || wrong.Type.Kind() == reflect.Map:
			return fmt.Sprintf("is %s, want a mapping%s", kindOf(value), shapeHint(value))
		}
		return fmt.Sprintf("is %s, want %s", kindOf(value), wrong.Type.Kind())
	}
	if errors.Is(err, resource.ErrFormatWrong) || errors.Is(err, resource.ErrSuffix) || errors.Is(err, resource.ErrNumeric) {
		text := fmt.Sprint(value)
		if _, isText := value.(string); !isText {
			return fmt.Sprintf("is %s, want a quantity such as 250m or 500Mi", kindOf(value))
		}
		return fmt.Sprintf("is %.40q, which is not a quantity: write %s", redact.Value(text), quantityFor(text))
	}
	return "is not valid: " + redact.Message(err.Error())
}

func kindOf(value any) string {
	switch value.(type) {
	case string:
		return "a string"
	case []any:
		return "a list"
	case map[string]any:
		return "a mapping"
	}
	return fmt.Sprint(value)
}

// typedQuantity matches sizes and amounts of CPU as people type them: a number, a prefix, "i", and a unit.
var typedQuantity = regexp.MustCompile(`(?i)^\s*(\d+(?:\.\d+|,\d{1,2})?)\s*(?:([kmgtpe])(i?))?(b|bytes?|v?cpus?|cores?)?\s*$`)

// quantityFor returns what somebody who typed a text probably meant.
func quantityFor(text string) string {
	parts := typedQuantity.FindStringSubmatch(text)
	if parts == nil {
		return "a number with an optional suffix, such as 2, 250m, 500M or 500Mi"
	}
	number, prefix := strings.Replace(parts[1], ",", ".", 1), strings.ToUpper(parts[2])
	inBytes := strings.HasPrefix(strings.ToLower(parts[4]), "b")
	switch {
	case prefix == "":
		return number
	case parts[3] != "":
		return number + prefix + "i"
	case parts[2] == "m" && !inBytes:
		return number + "m"
	}
	return fmt.Sprintf("%s%s or %s%si", number, strings.Replace(prefix, "K", "k", 1), number, prefix)
}
