package manifest

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/text/input"
)

// Expand returns the paths that a name stands for. Shells leave a pattern as it is in quotes, after --filename= and on
// Windows, and kubectl expands it then.
func (r *Reader) Expand(name string) []string {
	names, err := r.expand(name)
	if err != nil {
		r.Fail(Origin{Name: name}, err)
	}
	return names
}

func (r *Reader) expand(name string) ([]string, error) {
	if !input.IsPattern(name) || strings.Contains(name, "://") {
		return []string{name}, nil
	}
	if strings.Contains(name, "**") {
		return nil, fmt.Errorf("%s: ** is not supported; name the directory, and add -R to read its subdirectories", name)
	}
	matches := r.glob(filepath.Clean(name))
	if len(matches) == 0 {
		return nil, fmt.Errorf("%s: no file matches this pattern", name)
	}
	return matches, nil
}

// glob is filepath.Glob over the Reader's own access to files. As in a shell, * does not match hidden files.
func (r *Reader) glob(pattern string) []string {
	folders, last := []string{filepath.Dir(pattern)}, filepath.Base(pattern)
	if input.IsPattern(folders[0]) && folders[0] != pattern {
		folders = r.glob(folders[0])
	}
	var matches []string
	for _, folder := range folders {
		entries, _ := r.options.ReadDir(folder) // a file has no entries
		if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == last }) {
			matches = append(matches, filepath.Join(folder, last)) // a name such as app[1].yaml means itself
			continue
		}
		for _, e := range entries {
			hidden := strings.HasPrefix(e.Name(), ".") && !strings.HasPrefix(last, ".")
			if matched, _ := filepath.Match(last, e.Name()); matched && !hidden { // an invalid pattern matches nothing
				matches = append(matches, filepath.Join(folder, e.Name()))
			}
		}
	}
	return matches
}
