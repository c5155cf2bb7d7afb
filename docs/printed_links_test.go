package docs_test

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// pagePath matches the path of a page, alone or at the end of this repository's URL, with its optional anchor.
var pagePath = regexp.MustCompile(`(?:^|[^\w/.-]|pace/blob/main/)(docs/[\w/-]+\.md(?:#[a-z0-9-]+)?)`)

func checkPath(t *testing.T, all map[string]document, source, link string) {
	t.Helper()
	file, anchor, _ := strings.Cut(link, "#")
	page, exists := all[file]
	if !exists || anchor != "" && !slices.Contains(page.anchors, anchor) {
		t.Errorf("%s names %s, which does not exist", source, link)
	}
}

// Messages, alerts, charts and comments name pages. The expected output of tests has the links that a program puts together.
func TestProgramsAndManifestsNameExistingPages(t *testing.T) {
	t.Parallel()
	all := documents(t)
	repository := os.DirFS("..")
	found := 0
	err := fs.WalkDir(repository, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (name == ".git" || name == "dist"):
			return fs.SkipDir
		case !slices.Contains([]string{".go", ".json", ".tmpl", ".tpl", ".txt", ".yaml"}, path.Ext(name)):
			return nil
		case strings.HasSuffix(name, "_test.go"): // tests invent pages
			return nil
		}
		source, err := fs.ReadFile(repository, name)
		for _, match := range pagePath.FindAllSubmatch(source, -1) {
			found++
			checkPath(t, all, name, string(match[1]))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if found == 0 {
		t.Error("found no page in any file, so the test checks nothing")
	}
}
