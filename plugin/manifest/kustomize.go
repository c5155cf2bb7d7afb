package manifest

import (
	"errors"
	"fmt"

	"go.yaml.in/yaml/v4"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/pullpace/pace/pacer/text/input"
)

// Kustomize builds a kustomization as `kubectl kustomize` does, within the limits of manifests.
func Kustomize(files filesys.FileSystem, folder string) ([]byte, error) {
	return KustomizeWith(krusty.MakeDefaultOptions(), files, folder)
}

// KustomizeWith is Kustomize with other options.
func KustomizeWith(options *krusty.Options, files filesys.FileSystem, folder string) (text []byte, err error) {
	defer func() { // some patches make the library panic
		if cause := recover(); cause != nil {
			err = fmt.Errorf("kustomize failed: %v", cause)
		}
	}()
	limited := &limitedFiles{FileSystem: files}
	built, err := krusty.MakeKustomizer(options).Run(limited, folder)
	if limited.refusal != nil { // kustomize would bury it among the other things that it tried
		return nil, limited.refusal
	}
	if err != nil {
		return nil, err
	}
	return built.AsYaml()
}

// limitedFiles checks each file before kustomize parses it and expands its aliases. The file system is embedded because all
// its other methods stay as they are.
type limitedFiles struct {
	filesys.FileSystem
	size    input.Size
	values  int
	guard   input.YAMLGuard
	refusal error
}

func (f *limitedFiles) ReadFile(path string) ([]byte, error) {
	if f.refusal != nil {
		return nil, f.refusal
	}
	if !f.Exists(path) || f.IsDir(path) { // kustomize tries several names, and tells the errors apart
		return f.FileSystem.ReadFile(path)
	}
	file, err := f.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	data, err := input.Read(file, MaxSize-f.size)
	f.size += input.Size(len(data))
	if _, tooLarge := errors.AsType[input.TooLargeError](err); tooLarge {
		f.refusal = fmt.Errorf("%s: the input exceeds the limit of %s of manifests", path, MaxSize)
	} else if err != nil {
		return nil, err
	} else {
		f.refusal = f.check(path, data)
	}
	return data, f.refusal
}

// check returns an error if a file exceeds a limit. Other mistakes are for kustomize to find, because the files of a
// ConfigMap generator may have any content.
func (f *limitedFiles) check(path string, data []byte) error {
	for d := range documents(input.Text(data)) {
		if input.CheckUTF8(d.text) != nil {
			continue
		}
		root, err := d.tree(&f.guard)
		_, isSyntax := errors.AsType[syntaxError](err)
		if limit, ok := errors.AsType[input.Error](err); ok && !isSyntax {
			return place{Origin: &Origin{Name: path}, linesAbove: d.linesAbove}.errorAt(limit.Line, limit.Problem)
		}
		if err == nil {
			f.values += countNodes(root)
		}
		if f.values > maxKustomizeValues {
			return fmt.Errorf("%s: the input %w", path, exceeds(maxKustomizeValues, "values in a kustomization"))
		}
	}
	return nil
}

func countNodes(n *yaml.Node) int {
	count := 1
	for _, child := range n.Content {
		count += countNodes(child)
	}
	return count
}
