package repository

import (
	"cmp"
	"encoding/base64"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/plugin/manifest"
)

// objectIndex finds the objects that deployers refer to.
type objectIndex map[reference][]indexed

// reference names an object. In an objectIndex, it has no namespace.
type reference struct {
	Kind      string `json:"kind"`
	Name      string `json:"name"`
	Namespace string `json:"namespace"`
}

func (ref reference) String() string { return ref.Kind + " " + ref.Name }

type indexed struct {
	*object
	namespace string
}

func (x objectIndex) add(objects []*object) {
	for _, u := range objects {
		x.addIn(u, "")
	}
}

// addIn adds an object that goes to a namespace unless it names its own.
func (x objectIndex) addIn(u *object, namespace string) {
	key := reference{Kind: u.GetKind(), Name: u.GetName()}
	if u.GetKind() == "ArtifactGenerator" { // it is found by what it generates
		key.Name = ""
	}
	x[key] = append(x[key], indexed{object: u, namespace: cmp.Or(u.GetNamespace(), namespace)})
	if group := u.GroupVersionKind().Group; strings.Contains(group, ".") && !strings.HasSuffix(group, ".fluxcd.io") && u.GetKind() != "CustomResourceDefinition" {
		x.addNames(u, "", u.Object)
	}
}

// addNames adds a custom resource under each name that it has in any field, without a kind. Its operator may create such an object.
func (x objectIndex) addNames(u *object, field string, value any) {
	switch v := value.(type) {
	case string:
		if field == "name" || strings.HasSuffix(field, "Name") {
			x[reference{Name: v}] = []indexed{{object: u}}
		}
	case []any:
		for _, item := range v {
			x.addNames(u, field, item)
		}
	case map[string]any:
		for name, inner := range v {
			x.addNames(u, name, inner)
		}
	}
}

// isAbsent reports whether an object that the files lack can be taken not to exist, and records that guess.
func (g *rendering) isAbsent(from dataReference) bool {
	ref, mention := reference{Kind: from.Kind, Name: from.Name}, reference{Name: from.Name}
	if !from.Optional || hasPlaceholder(from.Name) || len(g.written[ref])+len(g.written[mention])+len(g.deployed[mention]) > 0 {
		return false
	}
	g.remarks = append(g.remarks, manifest.Omission{Cause: manifest.AbsentValues, Subject: ref.String()})
	return true
}

// matches returns the objects that a reference may mean. An object without a namespace may end up in any.
func (x objectIndex) matches(ref reference) []indexed {
	all := x[reference{Kind: ref.Kind, Name: ref.Name}]
	if exact := slices.DeleteFunc(slices.Clone(all), func(o indexed) bool { return o.namespace != ref.Namespace }); len(exact) > 0 {
		return exact
	}
	return slices.DeleteFunc(slices.Clone(all), func(o indexed) bool { return o.namespace != "" && ref.Namespace != "" })
}

// find returns the object that a deployer refers to, or nil. One that is not deployed counts if the files have only that one,
// because it may be applied by hand.
func (g *rendering) find(d *deployer, ref reference) *object {
	ref.Namespace = cmp.Or(ref.Namespace, d.namespace)
	if found := g.deployed.matches(ref); len(found) > 0 {
		return found[len(found)-1].object
	}
	if found := g.written.matches(ref); len(found) == 1 {
		return found[0].object
	}
	return nil
}

// dataIn returns the data of a ConfigMap or a Secret. known is false if the object is missing, or encrypted.
func dataIn(u *object) (data map[string]string, known bool) {
	if u == nil || u.Object["sops"] != nil {
		return nil, false
	}
	data = map[string]string{}
	for _, field := range []string{"data", "stringData"} {
		entries, _, _ := unstructured.NestedStringMap(u.Object, field)
		for key, value := range entries {
			if u.GetKind() == "Secret" && field == "data" {
				decoded, err := base64.StdEncoding.DecodeString(strings.ReplaceAll(value, "\n", ""))
				if err != nil {
					return nil, false
				}
				value = string(decoded)
			}
			if strings.Contains(value, encryptedMark) || ciphertext.MatchString(value) {
				return nil, false
			}
			data[key] = value
		}
	}
	return data, true
}
