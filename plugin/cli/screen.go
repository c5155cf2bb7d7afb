package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/plugin/view"
)

// RedrawEvery is the least time between two frames of a live view. More would flicker.
const RedrawEvery = 500 * time.Millisecond

// LiveScreen draws a page on a terminal again and again, each time over the last one. What was printed before stays.
type LiveScreen struct {
	S     *Session
	lines int // of the last page
}

// Draw replaces the last page. The cursor cannot return to lines that have wrapped or scrolled away, so the page is cut to the
// terminal. Lines end in \r\n, which a terminal that sends single keys needs.
func (l *LiveScreen) Draw(page string) error {
	style := l.S.Style()
	lines := slices.Collect(strings.Lines(l.S.InSameCluster(page)))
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
	_, err := io.WriteString(l.S.Env.Out, out.String()+"\x1b[J") // clear what is left of a longer page
	return err
}

// Keep leaves the last page on the terminal. The next one is drawn below the cursor.
func (l *LiveScreen) Keep() { l.lines = 0 }

// DrawTree replaces the last page with a tree.
func (l *LiveScreen) DrawTree(tree view.Tree) error {
	var page strings.Builder
	if err := view.TreePage(&page, tree, l.S.Style()); err != nil {
		return err
	}
	return l.Draw(page.String())
}
