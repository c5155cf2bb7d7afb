package earlier

import (
	"bytes"
	"flag"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/exp/apidiff"
)

const module = "github.com/pullpace/pace/"

var update = flag.Bool("update", false, "promise what the packages export now")

func TestEarlierNamesWork(t *testing.T) {
	t.Parallel()
	packages, current := compiled(t, "docs/...", "manifests/...", "pacer/...", "plugin/...", "release", "simulate/...")
	if *update {
		write(t, packages, current)
	}
	err := filepath.WalkDir("testdata", func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		earlier, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		folder := strings.TrimSuffix(strings.TrimPrefix(filepath.ToSlash(file), "testdata/"), ".txt")
		pkg, err := current.Import(module + folder)
		if err != nil {
			t.Errorf("Programs written against an earlier version import %s, which is gone. Bring it back: it may forward to other packages.", folder)
			return nil
		}
		if broken := compare(t, current, pkg.Path(), withMovedTypes(earlier), declarations(t, pkg)); len(broken) > 0 {
			t.Errorf("Programs written against an earlier version use these names of %s. Keep them as they were, as an alias or a forward if they moved, and give what is new a new name:\n%s",
				folder, strings.Join(broken, "\n"))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestOnlyWhatBreaksProgramsIsFound(t *testing.T) {
	t.Parallel()
	const earlier = `package shop
const Seats = 4
type Till struct { Coins, Notes int }
func Close()
func Open(door string)`
	const now = `package shop
const Seats = 5
type Till struct { Coins, Cards int }
func Open(door int)
func Clean()`
	want := []string{
		"Close: removed",
		"Open: changed from func(string) to func(int)",
		"Seats: value changed from 4 to 5",
		"Till.Notes: removed",
	}
	if diff := cmp.Diff(want, compare(t, nil, "shop", []byte(earlier), []byte(now))); diff != "" {
		t.Errorf("the changes that break programs (-want +got):\n%s", diff)
	}
}

// compiled returns the paths of the packages in the folders that other modules can import, and what imports them as they are now.
func compiled(t *testing.T, folders ...string) (packages []string, current types.Importer) {
	t.Helper()
	list := exec.Command("go", "list", "-export", "-deps", "-f", "{{with .Export}}{{$.ImportPath}} {{$.DepOnly}} {{.}}{{end}}")
	for _, folder := range folders {
		list.Args = append(list.Args, module+folder)
	}
	var stderr bytes.Buffer
	list.Stderr = &stderr
	out, err := list.Output()
	if err != nil {
		t.Fatalf("compiling %v: %v\n%s", folders, err, &stderr)
	}
	files := map[string]string{}
	for line := range strings.Lines(string(out)) {
		words := strings.Fields(line)
		if words[1] == "false" && !strings.Contains(words[0]+"/", "/internal/") {
			packages = append(packages, words[0])
		}
		files[words[0]] = words[2]
		if folder, ours := strings.CutPrefix(words[0], module); ours {
			// The go command repeats a result that it kept unless a folder that the test read has changed.
			if _, err := os.ReadDir(filepath.Join("../..", folder)); err != nil {
				t.Fatal(err)
			}
		}
	}
	return packages, afterMoves{importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) { return os.Open(files[path]) })}
}

// afterMoves finds an internal package under its earlier path. Programs know its types only by their aliases, so it may move.
type afterMoves struct{ current types.Importer }

func (m afterMoves) Import(path string) (*types.Package, error) {
	return m.current.Import(strings.Replace(path, module+"pacer/kube/internal/", module+"internal/kube/internal/", 1))
}

// withMovedTypes gives internal types the names that they have now. Programs know them only by their aliases in pacer/kube, whose
// fields and methods are still compared.
func withMovedTypes(declarations []byte) []byte {
	moved := regexp.MustCompile(`\btracking\.(FailingReplacement|MarkChange|ProbeRequest|ProbeResult|ProbedImage|WaitingReplacement)\b`)
	text := moved.ReplaceAllString(string(declarations), "deletions.$1")
	text = strings.ReplaceAll(text, "tracking.Deletions", "deletions.Result")
	if text == string(declarations) {
		return declarations
	}
	return []byte(strings.Replace(text, "import (\n", "import (\n\""+module+"internal/kube/deletions\"\n", 1))
}

// compare returns what a program written against the earlier declarations of a package no longer finds now.
func compare(t *testing.T, current types.Importer, path string, earlier, now []byte) (broken []string) {
	t.Helper()
	for _, change := range apidiff.Changes(check(t, current, path, earlier), check(t, current, path, now)).Changes {
		if !change.Compatible {
			broken = append(broken, change.Message)
		}
	}
	return broken
}

// check reads declarations, whose imports are the packages as they are now.
func check(t *testing.T, current types.Importer, path string, text []byte) *types.Package {
	t.Helper()
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path, text, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	// Type errors do not matter here: a name that is gone is reported as removed.
	config := types.Config{Importer: current, Error: func(error) {}}
	pkg, _ := config.Check(path, files, []*ast.File{file}, nil)
	return pkg
}
