package repository

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/text/redact"
)

// argoKustomize has the settings that Argo CD writes into a kustomization with `kustomize edit`.
type argoKustomize struct {
	NamePrefix              string            `json:"namePrefix"`
	NameSuffix              string            `json:"nameSuffix"`
	Namespace               string            `json:"namespace"`
	Images                  []string          `json:"images"`
	Patches                 []types.Patch     `json:"patches"`
	Components              []string          `json:"components"`
	IgnoreMissingComponents bool              `json:"ignoreMissingComponents"`
	CommonAnnotations       map[string]string `json:"commonAnnotations"`
	CommonLabels            map[string]string `json:"commonLabels"`
	LabelWithoutSelector    bool              `json:"labelWithoutSelector"`
	LabelIncludeTemplates   bool              `json:"labelIncludeTemplates"`
	Replicas                []struct {
		Name  string             `json:"name"`
		Count intstr.IntOrString `json:"count"`
	} `json:"replicas"`
}

// buildAsArgo builds the kustomization in a directory with the settings of an Application.
func (g *rendering) buildAsArgo(ctx context.Context, at site, dir string, settings argoKustomize) *product {
	if reflect.ValueOf(settings).IsZero() {
		return g.build(ctx, at, dir, nil)
	}
	var k types.Kustomization
	text, err := g.readIn(at.source, g.kustomizationIn(dir))
	if err := cmp.Or(err, k.Unmarshal(text), settings.edit(&k)); err != nil {
		return g.unbuilt(dir, err)
	}
	for _, component := range relativeTo(dir, g.componentsIn(dir, settings.Components, settings.IgnoreMissingComponents)) {
		if !slices.Contains(k.Components, component) {
			k.Components = append(k.Components, component)
		}
	}
	edited, _ := yaml.Marshal(k) // cannot fail: it has only data
	return g.build(ctx, at, dir, edited)
}

func (s argoKustomize) edit(k *types.Kustomization) error {
	k.FixKustomization()
	k.NamePrefix = cmp.Or(s.NamePrefix, k.NamePrefix)
	k.NameSuffix = cmp.Or(s.NameSuffix, k.NameSuffix)
	k.Namespace = cmp.Or(s.Namespace, k.Namespace)
	k.Patches = append(k.Patches, s.Patches...)
	k.CommonAnnotations = labels.Merge(k.CommonAnnotations, s.CommonAnnotations)
	if len(s.CommonLabels) > 0 {
		k.Labels = append(k.Labels, types.Label{Pairs: s.CommonLabels, IncludeSelectors: !s.LabelWithoutSelector, IncludeTemplates: s.LabelIncludeTemplates})
	}
	for _, r := range s.Replicas {
		count, err := strconv.ParseInt(r.Count.String(), 10, 64)
		if err != nil {
			return fmt.Errorf("%q is no number of replicas", r.Count.String())
		}
		k.Replicas = append(k.Replicas, types.Replica{Name: r.Name, Count: count}) // the last one wins
	}
	for _, image := range s.Images {
		parts := imageOverride.FindStringSubmatch(image)
		if parts == nil {
			return fmt.Errorf("%q is no image", redact.Value(image))
		}
		setImage(k, types.Image{Name: cmp.Or(parts[1], parts[2]), NewName: parts[2], NewTag: parts[3], Digest: parts[4]})
	}
	return nil
}

// imageOverride matches [OLD=]NAME[:TAG][@DIGEST].
var imageOverride = regexp.MustCompile(`^(?:([^=]+)=)?([^@]+?)(?::([^:/@]+))?(?:@(.+))?$`)

// setImage does what `kustomize edit set image` does: it replaces the entry of that name, but for the parts that are "*", and sorts
// the entries.
func setImage(k *types.Kustomization, image types.Image) {
	var old types.Image
	if i := slices.IndexFunc(k.Images, func(other types.Image) bool { return other.Name == image.Name }); i >= 0 {
		old = k.Images[i]
		k.Images = slices.Delete(k.Images, i, i+1)
	}
	for part, kept := range map[*string]string{&image.NewName: old.NewName, &image.NewTag: old.NewTag, &image.Digest: old.Digest} {
		if *part == "*" {
			*part = kept
		}
	}
	k.Images = append(k.Images, image)
	slices.SortStableFunc(k.Images, func(a, b types.Image) int { return cmp.Compare(a.Name, b.Name) })
}
