package site

import (
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
)

// Every link between pages leads to a page, and to a heading on it if it names one.
func TestEveryLinkOfTheSiteLeadsSomewhere(t *testing.T) {
	t.Parallel()
	pages, err := build(os.DirFS("../../.."))
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{}
	for _, p := range pages {
		texts[p.Path] = string(p.html)
	}
	links := regexp.MustCompile(`href="([^"]+)"`)
	followed := 0
	for _, p := range pages {
		for _, m := range links.FindAllStringSubmatch(texts[p.Path], -1) {
			if strings.Contains(m[1], "://") {
				continue
			}
			file, id, _ := strings.Cut(m[1], "#")
			to := p.Path
			if file != "" {
				to = path.Join(path.Dir(p.Path), file)
			}
			text, there := texts[to]
			if !there || id != "" && !strings.Contains(text, `id="`+id+`"`) {
				t.Errorf("%s: %s leads nowhere", p.Path, m[1])
			}
			followed++
		}
	}
	if followed < len(pages)*len(pages) {
		t.Errorf("%d links on %d pages, want one to each page on every page at least", followed, len(pages))
	}
}

func TestAPageOfAFile(t *testing.T) {
	t.Parallel()
	pages, err := build(fstest.MapFS{
		"README.md":                {Data: []byte("# Pace\n\n[guide](docs/guide.md#two) [folder](docs/reference) [file](manifests/x.yaml)")},
		"docs/guide.md":            {Data: []byte("# A *guide*\n\n## Two\n\n<script>alert(1)</script>\n\n| a |\n| --- |\n| b |")},
		"docs/reference/README.md": {Data: []byte("# Reference\n\n[up](../guide.md)")},
	})
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range [][]string{
		{`href="guide.html#two"`, `href="reference/index.html"`, source + "manifests/x.yaml", "<title>Pace</title>"},
		{`<h2 id="two">Two</h2>`, "<td>b</td>", `aria-current="page"`},
		{`href="../guide.html"`, "<title>Reference - Pace</title>"},
	} {
		for _, text := range want {
			if !strings.Contains(string(pages[i].html), text) {
				t.Errorf("%s lacks %s:\n%s", pages[i].Path, text, pages[i].html)
			}
		}
		if strings.Contains(string(pages[i].html), "alert(1)") {
			t.Errorf("%s runs a script of a file", pages[i].Path)
		}
	}
}

// The README names two pages, the later one first, and not the third.
func TestTheMenuIsInTheOrderOfTheReadme(t *testing.T) {
	t.Parallel()
	page := []byte("# Page")
	pages, err := build(fstest.MapFS{
		"README.md":     {Data: []byte("# Pace\n\n[now](docs/zebra.md) and [then](docs/apple.md#two)")},
		"docs/apple.md": {Data: page}, "docs/bear.md": {Data: page}, "docs/zebra.md": {Data: page},
	})
	if err != nil {
		t.Fatal(err)
	}
	_, menu, _ := strings.Cut(string(pages[0].html), "<nav")
	menu, _, _ = strings.Cut(menu, "</nav>")
	var order []string
	for _, m := range regexp.MustCompile(`href="([^"]+)"`).FindAllStringSubmatch(menu, -1) {
		order = append(order, m[1])
	}
	if got := strings.Join(order, " "); !strings.HasSuffix(got, "index.html zebra.html apple.html bear.html") {
		t.Errorf("the menu is %s", got)
	}
}

func TestEveryPictureOfTheSiteIsWritten(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	repository := os.DirFS("../../..")
	if err := Write(folder, repository); err != nil {
		t.Fatal(err)
	}
	pages, err := build(repository)
	if err != nil {
		t.Fatal(err)
	}
	pictures := regexp.MustCompile(`<img src="([^"]+)"`)
	shown := 0
	for _, p := range pages {
		for _, m := range pictures.FindAllStringSubmatch(string(p.html), -1) {
			shown++
			if _, err := os.Stat(path.Join(folder, path.Dir(p.Path), m[1])); err != nil {
				t.Errorf("%s shows %s: %v", p.Path, m[1], err)
			}
		}
	}
	if shown == 0 {
		t.Error("no page has a picture, so the test checks nothing")
	}
}
