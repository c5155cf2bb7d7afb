package repository

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/pullpace/pace/plugin/manifest"
)

// kustomize downloads whatever a kustomization names by a URL, and has no option against that. So it gets each kustomization only
// after this file has taken out the downloads, the plugins and the charts.

var (
	// remotePath matches all that kustomize takes for a URL or a Git repository.
	remotePath = regexp.MustCompile(`(?i)^(git::|https?:|[a-z]+://|[a-z][a-z0-9-]*@|github\.com[/:])`)
	// pathFields matches the fields with which a kustomization or a built-in transformer loads a file.
	pathFields = regexp.MustCompile(`(?i)^(paths?|files|envs?|crds|configurations|patchesStrategicMerge|targetFilePath)$`)
)

// confine changes the kustomization in a file so that building it downloads and runs nothing. What that leaves out becomes a gap.
func (g *rendering) confine(ctx context.Context, at site, files *buildFiles, k *types.Kustomization, path string) error {
	dir, made := filepath.Dir(path), files.made
	k.FixKustomization()
	k.MetaData = cmp.Or(k.MetaData, &types.ObjectMeta{Name: "confined"}) // kustomize rejects one that has become empty
	g.supplySecrets(k, files, dir)
	for _, list := range []*[]string{&k.Resources, &k.Components} {
		*list = slices.DeleteFunc(*list, func(entry string) bool { return remotePath.MatchString(entry) && !g.mayDownload(files, entry) })
	}
	for _, entry := range k.Resources {
		if file := filepath.Join(dir, entry); g.isEmptyManifest(file) {
			made.gaps = append(made.gaps, gap{name: g.show(file), outcome: emptyFile()})
		}
	}
	loads := []any{k}
	k.Validators = nil // they change nothing
	for _, list := range []*[]string{&k.Generators, &k.Transformers} {
		*list = slices.DeleteFunc(*list, func(entry string) bool {
			configs := g.configsOf(ctx, at, dir, entry)
			if len(configs) > 0 && !slices.ContainsFunc(configs, isPlugin) {
				loads = append(loads, configs)
				return false
			}
			g.leaveOutPlugin(at, files, path, entry, configs)
			return true
		})
	}
	g.inflate(ctx, at, files, k, dir)
	if url := urlIn(loads); url != "" && !g.mayDownload(files, url) {
		return errors.New("it needs a download")
	}
	if files.how.tolerant {
		tolerateMissingObjects(k, files, dir)
	}
	return nil
}

// mayDownload reports whether kustomize may download something. If not, that becomes a gap.
func (g *rendering) mayDownload(files *buildFiles, url string) bool {
	if files.how.downloads {
		files.hasDownloaded = true
		return true
	}
	outcome := g.remote("a download")
	if err := files.how.downloadErr; err != nil {
		outcome = notCounted(manifest.Unrendered, "cannot be built with its downloads: "+brief(err))
	}
	files.made.gaps = append(files.made.gaps, gap{name: withoutUser(url), outcome: outcome})
	files.isIncomplete = true
	return false
}

// supplySecrets makes up the missing files of Secrets, which do not belong in Git. They look encrypted, so that values and variables
// from such a Secret are unknown.
func (g *rendering) supplySecrets(k *types.Kustomization, files *buildFiles, dir string) {
	for _, secret := range k.SecretGenerator {
		for _, entry := range slices.Concat(secret.FileSources, secret.EnvSources) {
			if path := filepath.Join(dir, entry[strings.Index(entry, "=")+1:]); !g.exists(path) {
				files.virtual[path] = fmt.Appendf(nil, "missing%d=%s]", len(files.virtual), encryptedMark)
			}
		}
	}
}

// loadedBy returns the values of the fields that name files.
func loadedBy(config any) (paths []string) {
	var generic any
	text, _ := json.Marshal(config) // cannot fail: it has only data
	_ = json.Unmarshal(text, &generic)
	var visit func(value any, isPath bool)
	visit = func(value any, isPath bool) {
		switch v := value.(type) {
		case string:
			if _, file, hasKey := strings.Cut(v, "="); isPath && hasKey && !strings.Contains(v, "\n") { // as in the files of a generator
				paths = append(paths, v, file)
			} else if isPath {
				paths = append(paths, v)
			}
		case []any:
			for _, item := range v {
				visit(item, isPath)
			}
		case map[string]any:
			for name, inner := range v {
				visit(inner, pathFields.MatchString(name))
			}
		}
	}
	visit(generic, false)
	slices.Sort(paths)
	return paths
}

// urlIn returns a file that some configuration would download, or "".
func urlIn(config any) string {
	paths := loadedBy(config)
	if i := slices.IndexFunc(paths, remotePath.MatchString); i >= 0 {
		return paths[i]
	}
	return ""
}

// inflate renders the helmCharts of a kustomization, and makes them resources of it.
func (g *rendering) inflate(ctx context.Context, at site, files *buildFiles, k *types.Kustomization, dir string) {
	home := filepath.Join(dir, cmp.Or(cmp.Or(k.HelmGlobals, &types.HelmGlobals{}).ChartHome, types.HelmDefaultHome))
	for i, c := range k.HelmCharts {
		rel := release{name: cmp.Or(c.ReleaseName, c.Name), namespace: cmp.Or(c.Namespace, k.Namespace), chart: remoteChart{repository: c.Repo, name: c.Name, version: c.Version}}
		rel.cluster = capabilities{version: c.KubeVersion, apis: c.ApiVersions}
		rel.skipHooks = c.SkipHooks
		for _, local := range []string{filepath.Join(home, c.Name), filepath.Join(home, c.Name+"-"+c.Version, c.Name)} {
			if g.has(local, chartFile) {
				rel.dir = g.real(local)
			}
		}
		if c.ValuesFile != "" && (c.ValuesMerge != "replace" || len(c.ValuesInline) == 0) {
			rel.layers = append(rel.layers, valuesAt(dir, c.ValuesFile))
		}
		if c.ValuesMerge == "merge" { // the file wins
			rel.layers = slices.Insert(rel.layers, 0, layer{values: c.ValuesInline})
		} else {
			rel.layers = append(rel.layers, layer{values: c.ValuesInline})
		}
		for _, name := range c.AdditionalValuesFiles {
			rel.layers = append(rel.layers, valuesAt(dir, name))
		}
		chart := g.template(ctx, at, rel)
		files.made.used = append(files.made.used, chart.used...)
		files.made.gaps = append(files.made.gaps, chart.gaps...)
		files.isIncomplete = files.isIncomplete || len(chart.gaps) > 0
		if chart.failure != nil {
			files.made.gaps = append(files.made.gaps, gap{name: "Chart/" + c.Name, outcome: *chart.failure})
			files.isIncomplete = true
			continue
		}
		name := fmt.Sprintf("chart-%d.rendered.yaml", i)
		files.virtual[filepath.Join(dir, name)] = append([]byte("\n"), chart.text...)
		k.Resources = append(k.Resources, name)
	}
	k.HelmCharts = nil
	k.HelmGlobals = nil
}

// partsOf returns the files that a kustomization names, with those of the kustomizations that it includes. It builds nothing.
func (r *repository) partsOf(kustomization string, seen map[string]bool) (parts []string) {
	if kustomization == "" || seen[kustomization] {
		return nil
	}
	seen[kustomization] = true
	parts = []string{kustomization}
	for _, u := range r.documents(kustomization) {
		entries := loadedBy(u.Object)
		for _, field := range []string{"resources", "bases", "components", "generators", "transformers"} {
			entries = append(entries, loadedBy(map[string]any{"paths": u.Object[field]})...)
		}
		for _, entry := range entries {
			path := r.real(filepath.Join(filepath.Dir(kustomization), entry))
			parts = append(append(parts, path), r.partsOf(r.kustomizationIn(path), seen)...)
		}
	}
	return parts
}
