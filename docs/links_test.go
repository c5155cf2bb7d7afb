package docs_test

import (
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

// target resolves a link of a page to a path from the repository's root. It returns false for external links.
func target(page, link string) (file, anchor string, local bool) {
	if strings.Contains(link, ":") {
		return "", "", false
	}
	file, anchor, _ = strings.Cut(link, "#")
	if file == "" {
		return page, anchor, true
	}
	return path.Join(path.Dir(page), file), anchor, true
}

func TestNoLinkIsDead(t *testing.T) {
	t.Parallel()
	all := documents(t)
	for page, d := range all {
		for _, link := range d.links {
			file, anchor, local := target(page, link)
			if !local {
				continue
			}
			if _, err := os.Stat(path.Join("..", file)); err != nil {
				t.Errorf("%s links to %s, which does not exist", page, link)
			} else if anchor != "" && !slices.Contains(all[file].anchors, anchor) {
				t.Errorf("%s links to %s, but that page has no such heading", page, link)
			}
		}
	}
}

// A page is listed in the manual's index, or in an index that the manual links to, such as that of the alerts.
func TestEveryPageIsInTheManual(t *testing.T) {
	t.Parallel()
	all := documents(t)
	listed := map[string]bool{"docs/README.md": true}
	indexes := []string{"docs/README.md", "docs/reference/README.md", "docs/reference/reasons.md", "docs/reference/failures.md", "docs/alerts/README.md", "docs/decisions/README.md"}
	for _, index := range indexes {
		for _, link := range all[index].links {
			file, _, _ := target(index, link)
			listed[file] = true
		}
	}
	for page := range all {
		if strings.HasPrefix(page, "docs/") && !listed[page] {
			t.Errorf("%s is in no index: add it to docs/README.md", page)
		}
	}
}

// Users arrive with an error message or a standard term, so the page that helps must contain it.
func TestSearchTermsLeadToThePageThatHelps(t *testing.T) {
	t.Parallel()
	all := documents(t)
	for term, pages := range map[string][]string{
		"imagepullbackoff":  {"README.md", "docs/troubleshooting.md"},
		"toomanyrequests":   {"README.md", "docs/troubleshooting.md"},
		"rate limit":        {"README.md", "docs/troubleshooting.md", "docs/registries.md"},
		"circuit breaker":   {"docs/concepts.md", "docs/reasons/BreakerOpen.md"},
		"admission webhook": {"docs/concepts.md", "docs/troubleshooting.md"},
		"slow image pull":   {"README.md", "docs/troubleshooting.md"},
	} {
		for _, page := range pages {
			if !strings.Contains(strings.ToLower(all[page].source), term) {
				t.Errorf("a search for %q does not find %s", term, page)
			}
		}
	}
}
