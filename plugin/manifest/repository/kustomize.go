package repository

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/plugin/manifest"
)

// build builds the kustomization in a directory. Flux and Argo CD write their settings into that file, and edited is the result,
// or nil. If the directory has no kustomization, edited is built as if it were in generatedFolder.
func (g *rendering) build(ctx context.Context, at site, dir string, edited []byte) *product {
	return g.cached(at.name, "kustomize "+dir+"\n"+string(edited), func() *product {
		if g.Disk == nil {
			return &product{failure: new(notCounted(manifest.Unrendered, "cannot be built here"))}
		}
		try := func(how attempt) (*buildFiles, error) { return g.tryToBuild(ctx, at, dir, edited, how) }
		how := attempt{downloads: g.fetch}
		files, err := try(how)
		if err != nil && files.hasDownloaded { // the local objects still count
			how = attempt{downloadErr: err}
			files, err = try(how)
		}
		if err != nil && files.isIncomplete {
			how.tolerant = true
			files, err = try(how)
		}
		made := files.made
		if err == nil {
			return made
		}
		failed := g.unbuilt(dir, err)
		failed.used = append(failed.used, made.used...)
		if i := slices.IndexFunc(made.gaps, func(missing gap) bool { return missing.outcome.Command != "" }); i >= 0 {
			failed.failure = &made.gaps[i].outcome // the likely cause
		}
		return failed
	})
}

// attempt says how a kustomization is built.
type attempt struct {
	downloads   bool
	downloadErr error // of an earlier attempt with downloads, or nil
	tolerant    bool  // see tolerateMissingObjects
}

func (g *rendering) tryToBuild(ctx context.Context, at site, dir string, edited []byte, how attempt) (files *buildFiles, err error) {
	files = &buildFiles{FileSystem: g.Disk, virtual: map[string][]byte{}, made: &product{}, how: how}
	files.load = func(path string) ([]byte, error) { return g.loadForBuild(ctx, at, files, path) }
	start := cmp.Or(g.kustomizationIn(dir), filepath.Join(generatedFolder(dir), "kustomization.yaml"))
	if edited != nil {
		files.virtual[start] = edited
		files.made.used = append(files.made.used, start)
	}
	files.made.text, err = runKustomize(files, filepath.Dir(start))
	return files, err
}

// generatedFolder returns where the kustomization is for a directory that has none. It exists only for kustomize.
func generatedFolder(dir string) string { return dir + ".generated" }

// relativeTo returns absolute paths as the kustomization in a directory names them.
func relativeTo(dir string, paths []string) (entries []string) {
	for _, path := range paths {
		inside, _ := filepath.Rel(dir, path) // both are absolute
		entries = append(entries, inside)
	}
	return entries
}

// componentsIn returns the paths of the components that a deployer adds to a directory.
func (r *repository) componentsIn(dir string, components []string, ignoreMissing bool) (paths []string) {
	for _, component := range components {
		if path := filepath.Join(dir, component); !ignoreMissing || r.exists(path) || hasPlaceholder(component) || remotePath.MatchString(component) {
			paths = append(paths, path)
		}
	}
	return paths
}

// unbuilt returns the product of a directory whose kustomization cannot be built. Its parts count as deployed all the same.
func (r *repository) unbuilt(dir string, err error) *product {
	return &product{used: r.partsOf(r.kustomizationIn(dir), map[string]bool{}), failure: new(notCounted(manifest.Unrendered, "cannot be built: "+brief(err)))}
}

func runKustomize(files filesys.FileSystem, dir string) ([]byte, error) {
	options := krusty.MakeDefaultOptions()                // they allow no plugin, and no Helm
	options.LoadRestrictions = types.LoadRestrictionsNone // as in Flux; mayRead is the limit
	return manifest.KustomizeWith(options, files, dir)
}

// loadForBuild returns a file as kustomize gets it.
func (g *rendering) loadForBuild(ctx context.Context, at site, files *buildFiles, path string) ([]byte, error) {
	text, isVirtual := files.virtual[path]
	if !isVirtual {
		var err error
		if text, err = g.readIn(at.source, path); err != nil {
			return nil, err
		}
		files.made.used = append(files.made.used, g.real(path), path)
	}
	var k types.Kustomization
	if !manifest.IsKustomization(filepath.Base(path)) || k.Unmarshal(text) != nil { // kustomize decodes it in the same way
		return text, nil
	}
	if err := g.confine(ctx, at, files, &k, path); err != nil {
		return nil, err
	}
	return yaml.Marshal(k)
}

// buildFiles is the disk with generated files. The file system is embedded because kustomize also removes its clones through it.
type buildFiles struct {
	filesys.FileSystem
	virtual map[string][]byte
	load    func(path string) ([]byte, error)
	made    *product
	how     attempt

	hasDownloaded bool // a kustomization has named a URL, and kustomize was allowed to follow it
	isIncomplete  bool // objects were taken out of a kustomization
}

func (f *buildFiles) isVirtualDir(path string) bool {
	return f.virtual[filepath.Join(path, "kustomization.yaml")] != nil
}

func (f *buildFiles) Exists(path string) bool {
	return f.virtual[path] != nil || f.isVirtualDir(path) || f.FileSystem.Exists(path)
}

func (f *buildFiles) IsDir(path string) bool { return f.isVirtualDir(path) || f.FileSystem.IsDir(path) }

func (f *buildFiles) CleanedAbs(path string) (filesys.ConfirmedDir, string, error) {
	switch {
	case f.isVirtualDir(path):
		return filesys.ConfirmedDir(path), "", nil
	case f.virtual[path] != nil:
		return filesys.ConfirmedDir(filepath.Dir(path)), filepath.Base(path), nil
	}
	return f.FileSystem.CleanedAbs(path)
}

func (f *buildFiles) Open(path string) (filesys.File, error) {
	text, err := f.load(path)
	if err != nil {
		return nil, err
	}
	memory := filesys.MakeFsInMemory()
	if err := memory.WriteFile("file", text); err != nil {
		return nil, err
	}
	return memory.Open("file")
}
