package repository

//lint:file-ignore SA1019 Repositories still have the deprecated fields.

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/resid"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/plugin/manifest"
)

// kustomize fails if a patch has no object to apply to, as when that object is in a base that was not downloaded. The local objects
// would then be lost too, although they alone may exceed a quota.

// changesPulls matches a replacement that may set an image or a number of pods.
var changesPulls = regexp.MustCompile(`(?i)image|replicas`)

// tolerateMissingObjects changes a kustomization so that it passes over what it lacks, and still patches the objects that it has.
func tolerateMissingObjects(k *types.Kustomization, files *buildFiles, dir string) {
	textOf := func(path, inline string) []byte {
		if path == "" {
			return []byte(inline)
		}
		text, _ := files.load(filepath.Join(dir, path)) // the patch then stays as it is, and kustomize reports the file
		return text
	}
	var older, patches []types.Patch
	for _, entry := range k.PatchesStrategicMerge {
		if len(manifest.Documents([]byte(entry))) > 0 {
			older = append(older, types.Patch{Patch: string(entry)})
		} else {
			older = append(older, types.Patch{Path: string(entry)})
		}
	}
	for _, p := range slices.Concat(older, k.Patches) {
		patches = append(patches, withTargets(p, textOf(p.Path, p.Patch))...)
	}
	for _, r := range k.Replicas {
		target := &types.Selector{ResId: resid.ResId{Name: regexp.QuoteMeta(r.Name), Gvk: resid.Gvk{Kind: "Deployment|StatefulSet|ReplicaSet|ReplicationController"}}}
		patches = append(patches, types.Patch{Target: target, Patch: fmt.Sprintf("{kind: Any, metadata: {name: any}, spec: {replicas: %d}}", r.Count)})
	}
	k.Patches = patches
	k.PatchesStrategicMerge = nil
	k.Replicas = nil

	// The rest has no form that selects its objects, and seldom changes pods.
	k.Vars = nil
	k.ConfigMapGenerator = slices.DeleteFunc(k.ConfigMapGenerator, func(g types.ConfigMapArgs) bool { return needsAnEarlierObject(g.GeneratorArgs) })
	k.SecretGenerator = slices.DeleteFunc(k.SecretGenerator, func(g types.SecretArgs) bool { return needsAnEarlierObject(g.GeneratorArgs) })
	k.Replacements = slices.DeleteFunc(k.Replacements, func(r types.ReplacementField) bool {
		inline, _ := yaml.Marshal(r.Replacement) // cannot fail: it has only data
		return !changesPulls.Match(textOf(r.Path, string(inline)))
	})
}

// withTargets returns a patch as several that select their objects, because a selector need not match anything.
func withTargets(p types.Patch, text []byte) (all []types.Patch) {
	documents := manifest.Documents(text)
	if p.Target != nil || len(documents) == 0 {
		return []types.Patch{p}
	}
	for _, u := range documents {
		id := resid.ResId{Name: regexp.QuoteMeta(u.GetName()), Namespace: regexp.QuoteMeta(u.GetNamespace())}
		id.Kind = regexp.QuoteMeta(u.GetKind())
		id.Group = regexp.QuoteMeta(u.GroupVersionKind().Group)
		one, _ := yaml.Marshal(u.Object) // cannot fail: it was YAML
		all = append(all, types.Patch{Patch: string(one), Target: &types.Selector{ResId: id}, Options: p.Options})
	}
	return all
}

func needsAnEarlierObject(g types.GeneratorArgs) bool {
	return !strings.EqualFold(cmp.Or(g.Behavior, "create"), "create")
}
