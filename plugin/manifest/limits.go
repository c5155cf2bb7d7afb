package manifest

import (
	"bytes"
	"fmt"

	"github.com/pullpace/pace/pacer/text/input"
)

// Limits of manifests, beside those of package input. docs/reference/limits.md lists them.
const (
	// MaxSize limits all files of one command together.
	MaxSize = 64 * input.MiB
	// maxObjects limits documents and the items of Lists, in all files together.
	maxObjects = 200_000
	// maxSeparators limits the time of parsing, and is checked before it begins. Ordinary manifests have a separator in about
	// 20 bytes, so MaxSize of them stay below it. Dense text such as "{},{}," has ten times as many.
	maxSeparators = 4_000_000
	// maxMappings limits one object. A mapping of 3 bytes, "{},", becomes a struct of up to 400 bytes.
	maxMappings = 100_000
	// maxContainers limits the different containers of one object. They are compared with each other.
	maxContainers = 10_000
	// maxKept limits what stays in memory until all files are read: the mappings of workloads, and image references.
	maxKept = 2_000_000
	// maxWorkflowSteps limits the work of following loops and parameters, in all Argo Workflows together.
	maxWorkflowSteps = 1_000_000
	// maxTemplateDepth limits a chain of templates that name each other. Those beyond it are counted on their own.
	maxTemplateDepth = 8
	// maxKustomizeValues limits the files of a kustomization together, because kustomize keeps all of them parsed.
	maxKustomizeValues = 2_000_000
	// maxErrors limits how many errors are listed. The others are counted.
	maxErrors = 100
)

// exceeds returns the error for a count that is past its limit.
func exceeds(limit int, what string) error {
	return fmt.Errorf("exceeds the limit of %d %s", limit, what)
}

// countMappings returns how many mappings a value has, itself included.
func countMappings(value any) (count int) {
	switch v := value.(type) {
	case map[string]any:
		count++
		for _, inner := range v {
			count += countMappings(inner)
		}
	case []any:
		for _, inner := range v {
			if inner == nil { // a list of structs gets an empty one for it
				count++
			}
			count += countMappings(inner)
		}
	}
	return count
}

// Volume adds up texts without parsing them, so that too much input is refused at once.
type Volume struct {
	size       input.Size
	documents  int
	separators int
}

// Add counts the text of a file. It returns an error if all texts together exceed a limit.
func (v *Volume) Add(file string, text []byte) error {
	v.size += input.Size(len(text))
	for line := range bytes.Lines(text) {
		if isMarker(line) {
			v.documents++
		}
	}
	separators, _ := input.CountSeparators(text, maxSeparators-v.separators)
	v.separators += separators
	switch {
	case v.size > MaxSize:
		return fmt.Errorf("%s: the input exceeds the limit of %s of manifests", file, MaxSize)
	case v.documents > maxObjects:
		return fmt.Errorf("%s: the input %w", file, exceeds(maxObjects, "documents"))
	case v.separators > maxSeparators:
		return fmt.Errorf("%s: the input %w", file, exceeds(maxSeparators, "keys and list items"))
	}
	return nil
}
