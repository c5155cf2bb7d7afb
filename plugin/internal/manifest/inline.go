package manifest

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

var (
	// documentStart matches the line between two documents.
	documentStart = regexp.MustCompile(`(?m)^---.*`)
	// someContent matches a line that is neither blank nor a comment.
	someContent = regexp.MustCompile(`(?m)^\s*[^#\s]`)
)

// HasNoPods reports whether the manifests that a script has inline are known to start no pods. It is false if any document
// cannot be read, as when a variable stands for whole objects.
func HasNoPods(text string) bool {
	indent := text[:len(text)-len(strings.TrimLeft(text, " \t"))]
	documents := documentStart.Split(strings.ReplaceAll("\n"+text, "\n"+indent, "\n"), -1)
	documents = slices.DeleteFunc(documents, func(document string) bool { return !someContent.MatchString(document) })
	return len(documents) > 0 && !slices.ContainsFunc(documents, func(document string) bool {
		objects := Documents([]byte(document))
		return len(objects) == 0 || slices.ContainsFunc(objects, mayBearOnPods)
	})
}

func mayBearOnPods(u *unstructured.Unstructured) bool {
	if _, hasPods := Images(u); hasPods || bearsOnCount(u.GetKind()) {
		return true
	}
	isBuiltIn := u.GetAPIVersion() == "v1" || slices.Contains([]string{"policy", "storage.k8s.io", "scheduling.k8s.io"}, u.GroupVersionKind().Group)
	return !isBuiltIn && !RoleOf(u).startsNoPods()
}
