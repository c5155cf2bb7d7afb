// Package view renders what the plugin found for a person or a script.
//
// Every view is a pure function of a model and a [Style]: `func(io.Writer, Model, Style) error`. `-o json` and
// `-o yaml` print the same models, so their JSON field names are API. Strings of a model come from the cluster and
// may be hostile: everything that is printed goes through [prose.Clean].
//
// What it does not do: it reads no cluster, no clock, no environment and no terminal. The caller puts what it knows
// about them into the Style.
package view

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
)

// page collects the text of a view.
type page struct {
	style Style
	text  strings.Builder
	width int // the columns that the page has to fit; 0 if it is not wrapped
	// omitted counts what did not fit the screen, such as "3 more accounts".
	omitted []string
}

// table has columns as wide as their widest cell. A heading that starts with '>' aligns its column to the right.
// One that starts with '+' shows its column only with `-o wide`. One that starts with '?' moves its cells below
// their rows if the table does not fit the page.
type table struct {
	heads []string
	rows  [][]any  // string, painted or fmt.Stringer
	notes []string // a text below each row, for what is too long for a cell
}

// format is fmt.Sprintf with cleaned arguments. The format is never from the cluster.
func (p *page) format(format string, args ...any) string {
	return fmt.Sprintf(format, lists.Map(args, p.style.cleanArg)...)
}

// write adds a formatted text. If it has to be wrapped, the further lines are indented.
func (p *page) write(indent int, text string) {
	if p.width > 0 {
		text = fold(text, min(p.width, textWidth), indent)
	}
	p.text.WriteString(text + "\n")
}

// line adds one line.
func (p *page) line(format string, args ...any) { p.write(minIndent, p.format(format, args...)) }

func (p *page) named(name, format string, args ...any) string {
	return p.format("%-*s ", fieldWidth-1, name) + p.format(format, args...)
}

// field adds "name      text". All names share one column.
func (p *page) field(name, format string, args ...any) {
	p.write(fieldWidth, p.named(name, format, args...))
}

// commandField adds a field that is never wrapped or shortened, so that it can be pasted into a shell.
func (p *page) commandField(name, format string, args ...any) {
	command := fmt.Sprintf(format, args...)
	p.text.WriteString(p.named(name, "") + prose.Cut(command, len(command)) + "\n")
}

// optional adds a field unless its text is empty.
func (p *page) optional(name, text string, colour ...paint) {
	if text != "" {
		p.field(name, "%s", painted{text, cmp.Or(colour...)})
	}
}

// repeated adds one field for each text, all with the same name.
func (p *page) repeated(name string, texts []string, colour paint) {
	for _, text := range texts {
		p.field(name, "%s", painted{text, colour})
	}
}

func (p *page) blank() { p.text.WriteByte('\n') }

func (p *page) nextCommand(format string, args ...any) { p.commandField("next", format, args...) }

func (p *page) flush(w io.Writer) error {
	_, err := io.WriteString(w, p.text.String())
	return err
}

func (t *table) row(cells ...any) { t.rows = append(t.rows, cells) }

func rows[T any](heads []string, list []T, cells func(T) []any) table {
	return table{heads: heads, rows: lists.Map(list, cells)}
}

// withNotes returns the table with a text below each row.
func (t table) withNotes(notes []string) table {
	t.notes = notes
	return t
}

// section adds a blank line and the table, unless the table is empty.
func (p *page) section(t table) {
	if len(t.rows) > 0 {
		p.blank()
		p.table(t)
	}
}
