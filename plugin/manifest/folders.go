package manifest

import (
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
)

// templateFile matches the names of files from which a tool makes manifests.
var templateFile = regexp.MustCompile(`(?i)\.(jsonnet|cue|ya?ml[.~_-][^/\\]*)$`)

// IsTemplate reports whether a file is named as one from which a tool makes manifests.
func IsTemplate(name string) bool { return !IsManifest(name) && templateFile.MatchString(name) }

// IsManifest reports whether a file in a folder is read, as kubectl reads it.
func IsManifest(name string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(name))) || IsKustomization(name)
}

// IsKustomization reports whether kustomize takes a file of that name for the kustomization of its folder.
func IsKustomization(name string) bool {
	return slices.Contains(konfig.RecognizedKustomizationFileNames(), name)
}

// readPath reads a file, or the manifests in a folder. It records what it passes over there.
func (r *Reader) readPath(name string, recursive bool) {
	r.visited[filepath.Clean(name)] = true
	entries, err := r.options.ReadDir(name)
	if err != nil || name == "-" {
		r.readFile(Origin{Name: name})
		return
	}
	if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == chartFile }) {
		r.readFile(Origin{Name: filepath.Join(name, chartFile)}) // the other files are templates
		return
	}
	for _, e := range entries {
		path, isLink := filepath.Join(name, e.Name()), e.Type()&fs.ModeSymlink != 0
		switch {
		case e.IsDir() && recursive:
			r.readPath(path, recursive)
		case !e.IsDir() && IsManifest(e.Name()):
			r.readFile(Origin{Name: path, Found: true})
		case strings.HasPrefix(e.Name(), "."):
		case isLink && recursive && r.hasManifests(path): // it is not followed, because links can form a ring
			r.passedOver = append(r.passedOver, passedOver{path: path, isLink: true})
		case r.options.Scenario && (IsTemplate(e.Name()) || (e.IsDir() || isLink) && r.hasManifests(path)):
			r.passedOver = append(r.passedOver, passedOver{path: path})
		}
	}
}

// hasManifests reports whether a folder or one below it has a file that may describe pods.
func (r *Reader) hasManifests(folder string) bool {
	entries, _ := r.options.ReadDir(folder) // a file has no entries
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		if e.IsDir() {
			return !strings.HasPrefix(e.Name(), ".") && r.hasManifests(filepath.Join(folder, e.Name()))
		}
		return IsManifest(e.Name()) || IsTemplate(e.Name())
	})
}

// passedOver is an entry of a folder that may describe pods.
type passedOver struct {
	path   string
	isLink bool // to a folder, which -R seems to include
}

// omitPassedOver records the entries of folders that no other argument has named either.
func (r *Reader) omitPassedOver() {
	for _, p := range r.passedOver {
		switch {
		case r.visited[p.path]:
		case p.isLink:
			r.options.Notef("%s: is a link to a directory, which -R does not follow; name it with another -f", p.path)
			r.omit(r.enter(p.path, 0), Omission{Cause: Unread, Subject: p.path}, "the pods in "+p.path+", which is a link to a directory")
		case IsTemplate(filepath.Base(p.path)):
			r.omit(r.enter(p.path, 0), Omission{Cause: Unread, Subject: p.path + ": may be a template"}, "")
		default:
			r.omit(r.enter(p.path, 0), Omission{Cause: Unread, Subject: p.path + ": is a directory, which needs -R"}, "")
		}
	}
}
