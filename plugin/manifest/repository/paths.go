package repository

import (
	"bytes"
	"cmp"
	"io/fs"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
)

// Paths in this package are absolute and have no links, so that each file has one. Only show returns others.

// source is a file or a directory that the user has named.
type source struct {
	name   string // as it was typed
	flag   string // the value of -f or -k, which may be a pattern
	folder string // the same, or the directory of a file
	dir    string // the path of folder
	file   string // the path under which its text is kept, or "" for a directory that is scanned

	top     string   // the top directory of its repository, or "" if that is not known
	remotes []string // the addresses that Git knows it by
	branch  string   // that is checked out, or ""
}

func (s *source) isScanned() bool { return s.file == "" }

var (
	remoteURL = regexp.MustCompile(`(?m)^\s*url\s*=\s*(\S+)`)
	headRef   = regexp.MustCompile(`^ref: refs/heads/(\S+)`)
)

func (r *repository) newSource(name, folder string) *source {
	s := &source{name: name, flag: name, folder: folder, dir: r.real(folder)}
	for _, dir := range ancestors(s.dir) {
		if !r.has(dir, ".git") {
			continue
		}
		s.top = dir
		git, shared := filepath.Join(dir, ".git"), filepath.Join(dir, ".git")
		if link, err := r.read(git); err == nil { // a worktree or a submodule
			git = strings.TrimSpace(strings.TrimPrefix(string(link), "gitdir:"))
			if !filepath.IsAbs(git) {
				git = filepath.Join(dir, git)
			}
			shared, _, _ = strings.Cut(git, string(filepath.Separator)+"worktrees"+string(filepath.Separator))
		}
		config, _ := r.read(filepath.Join(shared, "config"))
		for _, url := range remoteURL.FindAllSubmatch(config, -1) {
			if bytes.Contains(url[1], []byte(":")) { // a clone of a local directory does not tell its name
				s.remotes = append(s.remotes, normalURL(string(url[1])))
			}
		}
		head, _ := r.read(filepath.Join(git, "HEAD"))
		if ref := headRef.FindSubmatch(head); ref != nil {
			s.branch = string(ref[1])
		}
		break
	}
	return s
}

// ancestors returns a directory and those above it, but not the root of the file system.
func ancestors(dir string) (all []string) {
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		all = append(all, dir)
	}
	return all
}

// within reports whether a path is a directory or is below it.
func within(path, dir string) bool {
	inside, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(inside)
}

// real resolves the links in a path. A path that does not exist stays as it is.
func (r *repository) real(path string) string {
	if r.Disk != nil {
		if dir, name, err := r.Disk.CleanedAbs(path); err == nil {
			return dir.Join(name)
		}
	}
	return filepath.Clean(path)
}

// show returns a path as the user would type it.
func (r *repository) show(path string) string {
	all := slices.Clone(r.sources)
	for _, url := range slices.Sorted(maps.Keys(r.checkouts)) {
		all = append(all, r.checkouts[url])
	}
	if len(all) == 0 {
		return path
	}
	nearest := all[max(slices.IndexFunc(all, func(s *source) bool { return within(path, s.dir) }), 0)]
	inside, err := filepath.Rel(nearest.dir, path)
	if err != nil {
		return path
	}
	return filepath.Join(nearest.folder, inside)
}

// withinRepository returns the part of a path that the files of a source have named, without the directories above them.
func (r *repository) withinRepository(s *source, path string) string {
	return strings.TrimPrefix(path, cmp.Or(s.top, s.dir))
}

func (r *repository) isDir(path string) bool {
	_, err := r.list(path)
	return err == nil
}

// listing is the content of a directory.
type listing struct {
	entries []fs.DirEntry // sorted by name
	err     error
}

// list reads a directory. Only the temporary ones change, so the others are read once.
func (r *repository) list(dir string) ([]fs.DirEntry, error) {
	l, known := r.listings[dir]
	if !known || r.scratch != "" && strings.HasPrefix(dir, r.scratch) {
		l.entries, l.err = r.ReadDir(dir)
		slices.SortFunc(l.entries, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
		r.listings[dir] = l
	}
	return l.entries, l.err
}

// has reports whether a directory has an entry.
func (r *repository) has(dir, name string) bool {
	entries, _ := r.list(dir)
	_, found := slices.BinarySearchFunc(entries, name, func(e fs.DirEntry, name string) int { return strings.Compare(e.Name(), name) })
	return found
}

func (r *repository) exists(path string) bool { return r.has(filepath.Dir(path), filepath.Base(path)) }

// kustomizationIn returns the file of a directory's kustomization, or "". A Kustomization of Flux may have such a name too.
func (r *repository) kustomizationIn(dir string) string {
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		if path := filepath.Join(dir, name); r.has(dir, name) && !r.isDir(path) && !slices.ContainsFunc(r.documents(path), isFluxKustomization) {
			return path
		}
	}
	return ""
}

// mayRead reports whether a repository may refer to a path. Without Git, it is not known where a repository ends. A
// kustomization may then use other kustomizations, as kustomize allows, and a chart other charts.
func (r *repository) mayRead(s *source, path string) bool {
	if within(path, s.dir) || s.top != "" && within(path, s.top) || r.scratch != "" && within(path, r.scratch) {
		return true
	}
	if s.top != "" && !r.Fetch { // kustomize clones remote bases to a directory of its own
		return false
	}
	return slices.ContainsFunc(ancestors(path), func(dir string) bool { return r.kustomizationIn(dir) != "" || r.has(dir, chartFile) })
}
