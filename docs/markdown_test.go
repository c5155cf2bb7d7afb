package docs_test

import (
	"io/fs"
	"os"
	"path"
	"strings"
	"testing"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	"github.com/yuin/goldmark/v2/parser"
)

// document holds the parts of a Markdown file that the tests check.
type document struct {
	source  string
	anchors []string
	links   []string
	// code has each code span, and each logical line of each code block.
	code []string
}

// documents parses all Markdown files of the repository. The keys are paths from its root.
func documents(t *testing.T) map[string]document {
	t.Helper()
	repository := os.DirFS("..")
	all := map[string]document{}
	err := fs.WalkDir(repository, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (name == ".git" || name == "dist" || entry.Name() == "testdata"):
			return fs.SkipDir
		case path.Ext(name) != ".md":
			return nil
		}
		source, err := fs.ReadFile(repository, name)
		all[name] = parseMarkdown(source)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(all["README.md"].links) == 0 {
		t.Fatal("found no links in README.md, so the test would check nothing")
	}
	return all
}

func parseMarkdown(source []byte) document {
	markdown := parser.New(parser.WithExtensions(extension.NewGFMParser()), parser.WithAutoHeadingID())
	d := document{source: string(source)}
	// Walk fails only if the function does.
	_ = ast.Walk(markdown.Parse(source), func(node ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		switch node := node.(type) {
		case *ast.Heading:
			id, _ := node.Attribute("id") // WithAutoHeadingID gives every heading one
			d.anchors = append(d.anchors, id.Value(source))
		case *ast.Link:
			d.links = append(d.links, node.Destination.Value(source))
		case *ast.Image:
			d.links = append(d.links, node.Destination.Value(source))
		case *ast.CodeSpan:
			d.code = append(d.code, spanText(node, source))
		case *ast.CodeBlock:
			d.code = append(d.code, commandLines(node.Value.Str(source))...)
		}
		return ast.WalkContinue, nil
	})
	return d
}

// spanText returns a code span on one line, even if the paragraph wraps inside it.
func spanText(span *ast.CodeSpan, source []byte) string {
	return strings.Join(strings.Fields(span.Value.Value(source)), " ")
}

// commandLines splits a code block into lines. In a block with "$ " prompts, the other lines are output and are left out.
func commandLines(block string) []string {
	hasPrompts := strings.HasPrefix(block, "$ ")
	var lines []string
	for line := range strings.SplitSeq(strings.ReplaceAll(block, "\\\n", " "), "\n") {
		if command, isCommand := strings.CutPrefix(line, "$ "); isCommand || !hasPrompts {
			lines = append(lines, command)
		}
	}
	return lines
}
