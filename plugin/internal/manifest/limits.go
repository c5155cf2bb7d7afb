package manifest

import (
	"fmt"

	"github.com/pullpace/pace/internal/input"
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
