package plugin

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/pullpace/pace/plugin/view"
)

// liveScreen draws a page on a terminal again and again, each time over the last one. What was printed before stays.
type liveScreen struct {
	s     *session
	lines int // of the last page
}

// draw replaces the last page. The cursor cannot return to lines that have wrapped or scrolled away, so the page is cut to the
// terminal. Lines end in \r\n, which a terminal that sends single keys needs.
func (l *liveScreen) draw(page string) error {
	style := l.s.style()
	lines := slices.Collect(strings.Lines(l.s.inSameCluster(page)))
	if style.Height > 1 {
		lines = lines[:min(len(lines), style.Height-1)]
	}
	var out strings.Builder
	if l.lines > 0 {
		fmt.Fprintf(&out, "\x1b[%dA", l.lines)
	}
	for _, line := range lines {
		out.WriteString("\x1b[2K" + view.Cut(strings.TrimSuffix(line, "\n"), style.Width) + "\r\n")
	}
	l.lines = len(lines)
	_, err := io.WriteString(l.s.env.Out, out.String()+"\x1b[J") // clear what is left of a longer page
	return err
}

// keep leaves the last page on the terminal. The next one is drawn below the cursor.
func (l *liveScreen) keep() { l.lines = 0 }

// drawTree replaces the last page with a tree.
func (l *liveScreen) drawTree(tree view.Tree) error {
	var page strings.Builder
	if err := view.TreePage(&page, tree, l.s.style()); err != nil {
		return err
	}
	return l.draw(page.String())
}
