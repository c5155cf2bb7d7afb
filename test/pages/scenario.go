package pages

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"strconv"
	"strings"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/simulate/scenario"
)

// Scenario returns the page about the scenario file.
func Scenario(schema apiextensionsv1.JSONSchemaProps) string {
	var b strings.Builder
	b.WriteString(generated + `# Scenario

A scenario is the YAML file that ` + "`kubectl pace simulate`" + ` runs. Unknown fields, missing units and references to unknown names are
errors, which are all reported at once with their line numbers. Editors can use the [JSON schema](scenario.schema.json).
To learn how to write a scenario, see [the guide](../simulate.md).

- Sizes and bandwidths have a decimal or binary prefix, from k to T: 30Mi, 500MB, 1.5G; 10Gbps, 10 Gbit/s, 1.25GB/s. In a bandwidth, b is a
  bit and B is a byte. Durations are written as 90s, 25m, 6h, 1d, 1w or 1 hour 30 min. A rate is a count per period (10/s, 100/6h), or a
  plain number (7 means 7/s).
- An ambiguous unit is an error: a duration of 1M (minute or month), a bandwidth of 10G (bits or bytes), a size of 500m (milli or mega).
- A field with an empty value gets its default. If a field has no default (such as ` + "`limit` or `nodePools[].nodes`" + `), an empty value is an error.
- YAML merge keys (<<) are supported.
- A rate or bandwidth of 0 means unlimited. However, ` + "`limit: 0`" + ` allows no pulls.
- Times in ` + "`timeline` and `faults`" + ` count from the start of the run. If ` + "`start`" + ` is set, you can also write times of day (09:00).
- An [option](../simulate.md#options-side-by-side) (a variant of the scenario) can override any field of ` + "`spec`" + `.
- At the start, all replicas are Running and Ready, nodes have the images of their pods and DaemonSets, and no quota has been used.
- ` + "`policies[].pace.policy`" + ` is the spec of a PacePolicy, and ` + "`policies[].pace.budgets`" + ` maps registry names to PullBudget specs. These specs
  are validated [as in a cluster](api.md), except that a PullBudget's ` + "`registry`" + ` is optional.
- As in a new installation, Pace taints new nodes only if a policy sets ` + "`nodes: {hold: true}`" + `.
- A default that comes from another program names its source. Defaults marked *assumed* were not measured, so set
  the values of your own nodes.
- Goals can name [these metrics](result.md#metrics).
`)
	spec := schema.Properties["spec"]
	pace := spec.Properties["policies"].Items.Schema.Properties["pace"]
	for _, part := range []string{"policy", "budgets"} { // their fields are on the page about the API
		short := pace.Properties[part]
		short.Properties, short.AdditionalProperties = nil, nil
		pace.Properties[part] = short
	}
	distribution := spec.Properties["registries"].Items.Schema.Properties["rtt"]
	b.WriteString("\n## metadata\n\n" + fields("metadata", schema.Properties["metadata"], nil))
	b.WriteString("\n## spec\n\n" + fields("spec", spec, map[string]string{shape(distribution): "[distribution](#distribution)"}))
	b.WriteString("\n## Distribution\n\nA distribution gives a random duration. Set one of its four fields, as in `{lognormal: {p50: 45s, p99: 110s}}`.\n\n")
	b.WriteString(fields("", distribution, nil))
	// The schema keeps these sources in full, because an editor shows one field at a time.
	return strings.NewReplacer(" (scenario).", ".", "(assumed, not measured; set the value of your nodes)", "(assumed)").Replace(b.String())
}

type schema = apiextensionsv1.JSONSchemaProps

// schemas makes a schema from Go types, their comments and the defaults.
type schemas struct {
	source   Source
	defaults map[string][]scenario.Default
	// known has the schemas of types that parse their own text, and those that the CRDs already have.
	known map[reflect.Type]schema
	err   error
}

// ScenarioSchema returns the schema of a scenario file. What it contains of policies and budgets comes from the CRDs.
func ScenarioSchema(source Source, crds []*apiextensionsv1.CustomResourceDefinition) (apiextensionsv1.JSONSchemaProps, error) {
	const number = `^([0-9]+(\.[0-9]+)?(e[0-9]+)? ?`
	classes := []string{"pre-pull"}
	for _, c := range core.Classes() {
		classes = append(classes, c.String())
	}
	mixed := schema{Title: "number or text", AnyOf: []schema{{Type: "number"}, {Type: "string"}}}
	policy, budget := reflect.TypeFor[v1alpha1.PacePolicySpec](), reflect.TypeFor[v1alpha1.PullBudgetSpec]()
	s := schemas{source: source, defaults: map[string][]scenario.Default{}, known: map[reflect.Type]schema{
		policy: {}, budget: {},
		reflect.TypeFor[time.Duration]():      quantity("duration", `^(([0-9]+(\.[0-9]*)? ?(ns|us|µs|ms|[smhdw]|(sec|second|min|minute|hr|hour|day|week)s?) ?)+|[0-9]{1,2}:[0-9]{2})$`),
		reflect.TypeFor[scenario.Size]():      quantity("size", number+`([kKMGT]i?B?|B))$`),
		reflect.TypeFor[scenario.Bandwidth](): quantity("bandwidth", number+`([kKMGT]i?)?([bB](ps|/s)|bit(/s)?))$`),
		reflect.TypeFor[scenario.Rate]():      {Title: "rate", AnyOf: []schema{{Type: "string", Pattern: `^[0-9]+(\.[0-9]+)?( ?(/|per).+)?$`}, {Type: "number"}}},
		reflect.TypeFor[scenario.Value]():     mixed,
		reflect.TypeFor[scenario.Portion]():   mixed,
		reflect.TypeFor[scenario.Names]():     {Title: "name or list of names", AnyOf: []schema{{Type: "string"}, listOf(schema{Type: "string"})}},
		reflect.TypeFor[scenario.Class]():     enum(classes...),
		reflect.TypeFor[scenario.Option](): {Title: "object, login, mirror or peers", AnyOf: []schema{
			enum("login", "mirror", "peers", "a login", "a mirror"),
			{Type: "object", Required: []string{"name"}, Properties: map[string]schema{"name": {Type: "string", Description: source.Comment("Option", "Name")}}},
		}},
	}}
	for _, d := range scenario.Defaults() {
		s.defaults[d.Field] = append(s.defaults[d.Field], d)
	}
	for _, crd := range crds {
		spec := closed(crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"])
		switch crd.Spec.Names.Kind {
		case "PacePolicy":
			s.known[policy] = spec
		case "PullBudget":
			spec.Required = nil
			s.known[budget] = spec
		}
	}
	out := s.forType("", reflect.TypeFor[scenario.Scenario]())
	if s.err != nil {
		return out, fmt.Errorf("making the schema of scenarios: %w", s.err)
	}
	out.Schema = "https://json-schema.org/draft/2020-12/schema"
	out.Title = "Scenario of pace simulate"
	out.Properties["kind"] = enum(scenario.Kind)
	out.Properties["apiVersion"] = enum(v1alpha1.GroupVersion().String())
	return out, nil
}

// closed returns the schema with unknown fields forbidden, and without the extensions that only an API server
// understands.
func closed(s schema) schema {
	s.XValidations, s.XListType, s.XListMapKeys, s.XMapType = nil, nil, nil, nil
	if s.Items != nil && s.Items.Schema != nil {
		s.Items = listOf(closed(*s.Items.Schema)).Items
	}
	if len(s.Properties) == 0 {
		return s
	}
	s.Properties = maps.Clone(s.Properties)
	for name, p := range s.Properties {
		s.Properties[name] = closed(p)
	}
	s.AdditionalProperties = &apiextensionsv1.JSONSchemaPropsOrBool{Allows: false}
	return s
}

// forType returns the schema of a type. path is where it is in the file, such as "registries[].host".
func (s *schemas) forType(path string, t reflect.Type) schema {
	if known, ok := s.known[t]; ok {
		return known
	}
	switch t.Kind() {
	case reflect.Pointer:
		return s.forType(path, t.Elem())
	case reflect.Slice:
		return listOf(s.forType(path+"[]", t.Elem()))
	case reflect.Bool:
		return schema{Type: "boolean"}
	case reflect.Float64:
		return schema{Type: "number"}
	case reflect.String:
		return enum(s.source.Constants(t.Name())...)
	case reflect.Struct:
		return s.structure(path, t)
	case reflect.Map:
		item := s.forType(path+"[]", t.Elem())
		return schema{Type: "object", AdditionalProperties: &apiextensionsv1.JSONSchemaPropsOrBool{Allows: true, Schema: &item}}
	}
	if !t.ConvertibleTo(reflect.TypeFor[int64]()) {
		s.err = fmt.Errorf("%s is of type %s, which a schema cannot say", path, t)
	}
	return schema{Type: "integer"}
}

func listOf(item schema) schema {
	return schema{Type: "array", Items: &apiextensionsv1.JSONSchemaPropsOrArray{Schema: &item}}
}

// quantity returns the schema of a number with a unit. 0 needs no unit.
func quantity(title, pattern string) schema {
	zero := schema{Enum: []apiextensionsv1.JSON{{Raw: []byte("0")}, {Raw: []byte(`"0"`)}}}
	return schema{Title: title, AnyOf: []schema{{Type: "string", Pattern: pattern}, zero}}
}

// enum returns the schema of a text that is one of the list, or any text if the list is empty. Words of digits, such as
// 503, also match without quotes.
func enum(list ...string) schema {
	out := schema{Type: "string"}
	for _, w := range list {
		out.Enum = append(out.Enum, apiextensionsv1.JSON{Raw: []byte(strconv.Quote(w))})
		if strings.Trim(w, "0123456789") == "" {
			out.Type = ""
			out.Enum = append(out.Enum, apiextensionsv1.JSON{Raw: []byte(w)})
		}
	}
	return out
}

func (s *schemas) structure(path string, t reflect.Type) schema {
	out := schema{Type: "object", Properties: map[string]schema{}, AdditionalProperties: &apiextensionsv1.JSONSchemaPropsOrBool{Allows: false}}
	for f := range t.Fields() {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "" {
			continue
		}
		full := strings.TrimPrefix(strings.TrimPrefix(path+"."+name, "."), "spec.")
		property := s.forType(full, f.Type)
		property.Description = cmp.Or(s.source.Comment(t.Name(), f.Name), s.source.Comment(f.Type.Name(), ""))
		for _, d := range s.defaults[full] {
			if d.If != "" {
				property.Description += fmt.Sprintf(" Default if %s: %s (%s).", d.If, d.Value, d.Source)
				continue
			}
			property.Description += fmt.Sprintf(" Default: %s (%s).", d.Value, d.Source)
			value, err := yaml.YAMLToJSON([]byte(d.Value))
			if err != nil {
				s.err = fmt.Errorf("reading the default of %s: %w", full, err)
			}
			property.Default = &apiextensionsv1.JSON{Raw: value}
		}
		out.Properties[name] = property
		if options == "" {
			out.Required = append(out.Required, name)
		}
		if f.Type.Kind() == reflect.Pointer {
			out.OneOf = append(out.OneOf, schema{Required: []string{name}})
		}
	}
	if len(out.OneOf) == 1 {
		out.OneOf = nil
	}
	return out
}
