package repository

import (
	"bytes"
	"maps"
	"regexp"
	"strings"

	"github.com/fluxcd/pkg/envsubst"
)

// postBuild has the variables of a Kustomization of Flux.
type postBuild struct {
	Substitute     map[string]string `json:"substitute"`
	SubstituteFrom []dataReference   `json:"substituteFrom"`
	Strategy       string            `json:"substituteStrategy"`
}

// dataReference names a ConfigMap or a Secret with variables or values.
type dataReference struct {
	Kind       string `json:"kind"`
	Name       string `json:"name"`
	Optional   bool   `json:"optional"`
	ValuesKey  string `json:"valuesKey"`
	TargetPath string `json:"targetPath"`
}

// variables are what Flux substitutes.
type variables struct {
	values map[string]string
	// incomplete says that further variables come from an object that the files lack. Even a default may then not apply.
	incomplete bool
}

func (g *rendering) variablesOf(d *deployer, p postBuild) variables {
	v := variables{values: map[string]string{}}
	for _, from := range p.SubstituteFrom {
		u := g.find(d, reference{Kind: from.Kind, Name: from.Name})
		data, known := dataIn(u)
		v.incomplete = v.incomplete || !known && (u != nil || !g.isAbsent(from))
		if u != nil { // even if its values are encrypted, they replace the earlier ones
			maps.DeleteFunc(v.values, func(name, _ string) bool {
				return valueAt(u.Object, "data."+name) != nil || valueAt(u.Object, "stringData."+name) != nil
			})
		}
		maps.Copy(v.values, data)
	}
	maps.Copy(v.values, p.Substitute)
	return v
}

// optsOut matches the label or annotation of an object in which nothing is substituted.
var optsOut = regexp.MustCompile(`kustomize\.toolkit\.fluxcd\.io/substitute: "?disabled`)

// applies reports whether Flux substitutes at all. Without a variable, it leaves even those with a default as they are written.
func (v variables) applies(p postBuild) bool {
	return len(v.values) > 0 || v.incomplete || p.Strategy == "Always"
}

// substitute fills in the variables in the output of kustomize. An unknown variable stays, so that an image or a number with it is
// reported.
func (v variables) substitute(text []byte) []byte {
	separator := []byte("\n---\n")
	documents := bytes.Split(text, separator)
	for i, document := range documents {
		if bytes.Contains(document, []byte("${")) && !optsOut.Match(document) {
			documents[i] = []byte(v.fill(string(document)))
		}
	}
	return bytes.Join(documents, separator)
}

// fill returns a document as it is if Flux would fail on it.
func (v variables) fill(document string) (filled string) {
	defer func() { // some substrings make the library panic
		if recover() != nil {
			filled = document
		}
	}()
	filled, err := envsubst.Eval(document, func(name string) (string, bool) {
		value, isSet := v.values[name]
		if written := "${" + name + "}"; !isSet && (v.incomplete || strings.Contains(document, written)) {
			return written, true
		}
		return strings.ReplaceAll(value, "\n", ""), isSet
	})
	if err != nil {
		return document
	}
	return filled
}
