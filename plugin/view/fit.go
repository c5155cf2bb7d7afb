package view

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/pullpace/pace/plugin/lists"
)

const (
	// textWidth is the column at which text wraps, and fieldWidth the room that [page.field] gives a name.
	textWidth  = 100
	fieldWidth = 13
	// minIndent starts every continued line, so that it never looks like a new entry.
	minIndent = 2
	// minWidth keeps some room for the text beside a name, even on a narrower terminal.
	minWidth = 60
)

// fitted returns a page that wraps its text and narrows its tables to fit the terminal, or textWidth without one.
func fitted(st Style) *page {
	return &page{style: st, width: max(cmp.Or(st.Width, textWidth), minWidth)}
}

var (
	// unbreakable matches a word and the spaces before it. A `command` counts as one word, so that it can be copied.
	unbreakable = regexp.MustCompile(" *(?:`[^`]*`|[^ ])+")
	colourCode  = regexp.MustCompile("\x1b\\[[0-9]+m")
)

// columns returns the width of a text on a terminal.
func columns(text string) int { return utf8.RuneCountInString(colourCode.ReplaceAllString(text, "")) }

// fold breaks a text into lines of at most width columns, and indents all but the first. Words are never split,
// because people copy image references and URLs. A word that is too long is indented less.
func fold(text string, width, indent int) string {
	var lines []string
	line := ""
	for _, word := range unbreakable.FindAllString(text, -1) {
		if line == "" || columns(line+word) <= width {
			line += word
			continue
		}
		lines = append(lines, line)
		word = strings.TrimLeft(word, " ")
		line = strings.Repeat(" ", max(min(indent, width-columns(word)), minIndent)) + word
	}
	return strings.Join(append(lines, line), "\n")
}

// column is a column of a table, with its heading as the first cell.
type column struct {
	head    string
	right   bool
	movable bool
	cells   []string
	width   int
}

// layOut renders the cells of the columns that the reader gets to see.
func (p *page) layOut(t table) (all []column) {
	for i, head := range t.heads {
		var c column
		head, wide := strings.CutPrefix(head, "+")
		head, c.movable = strings.CutPrefix(head, "?")
		c.head, c.right = strings.CutPrefix(head, ">")
		if wide && !p.style.Wide {
			continue
		}
		c.cells = []string{p.style.render(painted{c.head, faint})}
		for _, row := range t.rows {
			c.cells = append(c.cells, fmt.Sprint(p.style.cleanArg(row[i])))
		}
		for _, cell := range c.cells {
			c.width = max(c.width, columns(cell))
		}
		all = append(all, c)
	}
	return all
}

// narrow takes movable columns out of a table until it fits the page, the widest first. With `-o wide` all stay.
func (p *page) narrow(all []column) (kept, moved []column) {
	kept = all
	for p.width > 0 && !p.style.Wide && lists.Sum(kept, func(c column) int { return c.width + len(gap) })-len(gap) > p.width {
		widest := -1
		for i, c := range kept {
			if c.movable && (widest < 0 || c.width > kept[widest].width) {
				widest = i
			}
		}
		if widest < 0 {
			break
		}
		moved = append(moved, kept[widest])
		kept = append(kept[:widest], kept[widest+1:]...)
	}
	return kept, moved
}

// gap separates the columns of a table.
const gap = "  "

func (p *page) table(t table) {
	kept, moved := p.narrow(p.layOut(t))
	for n := range len(t.rows) + 1 {
		line := ""
		for _, c := range kept {
			padding := strings.Repeat(" ", c.width-columns(c.cells[n]))
			line += when(c.right, padding) + c.cells[n] + when(!c.right, padding) + gap
		}
		p.text.WriteString(strings.TrimRight(line, " ") + "\n")
		if n == 0 {
			continue
		}
		for _, c := range moved {
			if cell := c.cells[n]; cell != "" && cell != "-" && cell != kept[0].cells[n] {
				p.write(minIndent, gap+strings.ToLower(c.head)+": "+cell)
			}
		}
		if n <= len(t.notes) && t.notes[n-1] != "" {
			p.line(gap+"%s", t.notes[n-1])
		}
	}
}
