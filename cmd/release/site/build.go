// Package site makes web pages from the Markdown files of the documentation.
//
// The pages need no scripts and no other servers, so they also work from a folder.
package site

import (
	"bytes"
	_ "embed"
	"errors"
	"fmt"
	"html/template"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	"github.com/yuin/goldmark/v2/parser"
	"github.com/yuin/goldmark/v2/renderer/html"
	"github.com/yuin/goldmark/v2/text"
)

// source is where links to all other files lead.
const source = "https://github.com/pullpace/pace/blob/main/"

// manual is the page of docs/README.md, because index.html is taken by the README of the repository.
const manual = "manual.html"

//go:embed page.html.tmpl
var layout string

// page is a page of the site.
type page struct {
	Path  string // from the root of the site
	Title string
	html  []byte
	body  template.HTML
}

// section is a part of the list of pages.
type section struct {
	Name  string
	Pages []page
}

// Has reports whether a page is in the section. The template opens the section of the current page.
func (s section) Has(path string) bool {
	return slices.ContainsFunc(s.Pages, func(p page) bool { return p.Path == path })
}

// Write writes the site to a folder. files is the repository.
func Write(folder string, files fs.FS) error {
	pages, err := build(files)
	for _, p := range pages {
		file := filepath.Join(folder, filepath.FromSlash(p.Path))
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, p.html, 0o644)); err != nil {
			return err
		}
	}
	drawings, svgErr := fs.Glob(files, "docs/*.svg")
	screenshots, pngErr := fs.Glob(files, "docs/*.png")
	err = errors.Join(err, svgErr, pngErr)
	for _, name := range slices.Concat(drawings, screenshots) {
		drawn, readErr := fs.ReadFile(files, name)
		err = errors.Join(err, readErr, os.WriteFile(filepath.Join(folder, path.Base(name)), drawn, 0o644))
	}
	return err
}

// build returns a page for the README and for every Markdown file in docs.
func build(files fs.FS) ([]page, error) {
	names := []string{"README.md"}
	err := fs.WalkDir(files, "docs", func(name string, d fs.DirEntry, err error) error {
		if err == nil && path.Ext(name) == ".md" {
			names = append(names, name)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	var pages []page
	for _, name := range names {
		p, err := render(files, name, names)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		pages = append(pages, p)
	}
	layoutTemplate := template.Must(template.New("page").Parse(layout))
	readme, err := fs.ReadFile(files, "README.md")
	if err != nil {
		return nil, err
	}
	allSections := sections(pages, string(readme))
	for i := range pages {
		p := &pages[i]
		var out bytes.Buffer
		err := layoutTemplate.Execute(&out, map[string]any{"Page": p, "Body": p.body, "Sections": allSections, "Root": strings.Repeat("../", strings.Count(p.Path, "/"))})
		if err != nil {
			return nil, err
		}
		p.html = out.Bytes()
	}
	return pages, nil
}

// pagePath returns the path of a file's page. A README becomes the index of its folder.
func pagePath(name string) string {
	if name == "docs/README.md" {
		return manual
	}
	name = strings.TrimPrefix(name, "docs/")
	if folder, isReadme := strings.CutSuffix(name, "README.md"); isReadme {
		return folder + "index.html"
	}
	return strings.TrimSuffix(name, ".md") + ".html"
}

func render(files fs.FS, name string, names []string) (page, error) {
	markdown, err := fs.ReadFile(files, name)
	if err != nil {
		return page{}, err
	}
	root := parser.New(parser.WithExtensions(extension.NewGFMParser()), parser.WithAutoHeadingID()).Parse(markdown)
	p := page{Path: pagePath(name), Title: name}
	_ = ast.Walk(root, func(n ast.Node, entering bool) (ast.WalkStatus, error) { // only the function could fail
		if !entering {
			return ast.WalkContinue, nil
		}
		switch n := n.(type) {
		case *ast.Heading:
			if n.Level == 1 && p.Title == name {
				p.Title = headingText(n, markdown)
			}
		case *ast.Link:
			n.Destination = text.NewSingleLineValue(linkTarget(name, n.Destination.Value(markdown), names), text.IdentityDecoder)
		case *ast.Image:
			n.Destination = text.NewSingleLineValue(strings.TrimPrefix(n.Destination.Value(markdown), "docs/"), text.IdentityDecoder)
		}
		return ast.WalkContinue, nil
	})
	var out bytes.Buffer
	err = html.New(html.WithExtensions(extension.NewGFMHTMLRenderer())).Render(&out, markdown, root)
	p.body = template.HTML(out.String()) // it is safe: goldmark leaves out HTML in Markdown files
	return p, err
}

// headingText returns a heading as the file has it, without the number signs.
func headingText(heading *ast.Heading, markdown []byte) string {
	var out strings.Builder
	for _, line := range heading.Source() {
		out.WriteString(line.Str(markdown))
	}
	return out.String()
}

// linkTarget returns the link of a file as the site has it: to another page, or to the file in the repository.
func linkTarget(from, link string, names []string) string {
	if strings.Contains(link, "://") || strings.HasPrefix(link, "#") || strings.HasPrefix(link, "mailto:") {
		return link
	}
	file, _, _ := strings.Cut(link, "#")
	anchor := link[len(file):]
	file = path.Join(path.Dir(from), file)
	switch {
	case slices.Contains(names, file):
	case slices.Contains(names, file+"/README.md"):
		file += "/README.md"
	default:
		return source + file + anchor
	}
	return strings.Repeat("../", strings.Count(pagePath(from), "/")) + pagePath(file) + anchor
}

// sections groups the pages by folder. Those in docs itself come first, as the guide: in the order in which the README
// names them, which is that in which people need them.
func sections(pages []page, readme string) []section {
	named := func(p page) int {
		i := strings.Index(readme, "](docs/"+strings.TrimSuffix(p.Path, ".html")+".md")
		if i < 0 && p.Path != "index.html" && p.Path != manual {
			return len(readme)
		}
		return i
	}
	pages = slices.SortedStableFunc(slices.Values(pages), func(a, b page) int { return named(a) - named(b) })
	out := []section{{Name: "Guide"}}
	for _, p := range pages {
		name := out[0].Name
		if folder := path.Dir(p.Path); folder != "." {
			name = strings.ToUpper(folder[:1]) + folder[1:]
		}
		i := slices.IndexFunc(out, func(s section) bool { return s.Name == name })
		if i < 0 {
			i, out = len(out), append(out, section{Name: name})
		}
		out[i].Pages = append(out[i].Pages, p)
	}
	return out
}
