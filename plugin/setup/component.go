package setup

import (
	"fmt"
	"io/fs"
	"path"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

// applyComponent changes objects as the JSON patches of a kustomize component do. The targets of its other patches must not be among them.
func (s Source) applyComponent(file string, objects []*unstructured.Unstructured) error {
	var component struct {
		Patches []struct {
			Target struct{ Kind, Name string }
			Patch  string
		}
	}
	text, err := fs.ReadFile(s.Files, path.Join(s.Base, file))
	if err == nil {
		err = yaml.Unmarshal(text, &component)
	}
	if err != nil {
		return fmt.Errorf("reading %s: %w", file, err)
	}
	for _, p := range component.Patches {
		for _, obj := range objects {
			if obj.GetKind() != p.Target.Kind || obj.GetName() != p.Target.Name {
				continue
			}
			if err := applyPatch(p.Patch, obj); err != nil {
				return fmt.Errorf("patching %s %s: %w", obj.GetKind(), obj.GetName(), err)
			}
		}
	}
	return nil
}

func applyPatch(text string, obj *unstructured.Unstructured) error {
	var patch jsonpatch.Patch
	if err := yaml.Unmarshal([]byte(text), &patch); err != nil {
		return err
	}
	before, err := obj.MarshalJSON()
	if err != nil {
		return err
	}
	after, err := patch.Apply(before)
	if err != nil {
		return err
	}
	return obj.UnmarshalJSON(after)
}
