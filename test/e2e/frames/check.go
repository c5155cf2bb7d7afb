//go:build linux

package frames

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/pullpace/pace/test/e2e/stage"
)

// maxLag is how far a frame may be behind the cluster on a busy machine.
const maxLag = 10 * time.Second

// Check returns an error unless each frame fits the terminal and shows the pods exactly as they were at one moment. That moment
// must be recent, and not before the moment of the frame before. Each of the patterns must match some frame.
func (h *History) Check(ctx context.Context, frames []Frame, patterns ...string) error {
	for _, pattern := range patterns {
		if !slices.ContainsFunc(frames, func(f Frame) bool { return regexp.MustCompile(pattern).MatchString(f.Text) }) {
			return fmt.Errorf("none of %d frames matches %q", len(frames), pattern)
		}
	}
	// The plugin may have seen the last change before the history has.
	ctx, cancel := context.WithTimeout(ctx, maxLag)
	defer cancel()
	return stage.Poll(ctx, "the frames to agree with the cluster", func(context.Context) (bool, string, error) {
		return true, "", check(frames, h.snapshot())
	})
}

func check(frames []Frame, moments []moment) error {
	for i, frame := range frames {
		drawn, err := parse(frame.Text)
		for err == nil && !(isCurrent(moments, frame.At) && drawn.shows(moments[0].pods)) {
			moments = moments[1:]
			if len(moments) == 0 || moments[0].since.After(frame.At.Add(maxLag)) {
				err = errors.New("the pods were not in this state")
			}
		}
		if err != nil {
			return fmt.Errorf("frame %d of %d: %w:\n%s", i+1, len(frames), err, frame.Text)
		}
	}
	return nil
}

// isCurrent reports whether the first moment lasted until shortly before a time.
func isCurrent(moments []moment, at time.Time) bool {
	return len(moments) == 1 || moments[1].since.After(at.Add(-maxLag))
}

// drawing is what a frame says.
type drawing struct {
	ready  int            // in the heading
	total  map[string]int // pods by state, over all branches
	nodes  map[string]drawnNode
	leaves map[string]pod
}

type drawnNode struct {
	state string
	pods  map[string]int // by state
}

var (
	readyLine  = regexp.MustCompile(`(?m)^pods +\[.*\] (\d+) of \d+ ready`)
	branchLine = regexp.MustCompile(`^[├└]─ (.+?)  +(has image|not ready|\w+)(?: +(.*))?$`)
	leafLine   = regexp.MustCompile(`^[│ ]  [├└]─ (?:\S+/)?(\S+)  +(\w+)`)
	podCount   = regexp.MustCompile(`(\d+) (held|ready|throttled|pulling|starting|pending|failing)`)
)

// oldPodsBranch ends a tree. A history has only the new pods.
const oldPodsBranch = "└─ old pods"

func parse(text string) (drawing, error) {
	d := drawing{total: map[string]int{}, nodes: map[string]drawnNode{}, leaves: map[string]pod{}}
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	heading := readyLine.FindStringSubmatch(text)
	if heading == nil || len(lines) >= rows || slices.ContainsFunc(lines, func(l string) bool { return utf8.RuneCountInString(l) > columns }) {
		return d, fmt.Errorf("want a count of ready pods, within %d columns and %d rows", columns, rows)
	}
	d.ready, _ = strconv.Atoi(heading[1])
	node := ""
	for _, line := range lines {
		if strings.HasPrefix(line, oldPodsBranch) {
			break
		}
		if branch := branchLine.FindStringSubmatch(line); branch != nil {
			node = d.addBranch(branch[1], branch[2], branch[3])
		} else if leaf := leafLine.FindStringSubmatch(line); leaf != nil && !isShortened(node) && !isShortened(leaf[0]) {
			d.leaves[leaf[1]] = pod{node: node, state: coarse(leaf[2])}
		}
	}
	return d, nil
}

// addBranch returns the name of the branch's node. It is empty for folded nodes, and for pods without a node.
func (d drawing) addBranch(name, state, details string) string {
	pods := map[string]int{}
	for _, count := range podCount.FindAllStringSubmatch(details, -1) {
		n, _ := strconv.Atoi(count[1])
		pods[coarse(count[2])] += n
		d.total[coarse(count[2])] += n
	}
	if strings.Contains(name, " ") {
		return ""
	}
	if !isShortened(name) {
		d.nodes[name] = drawnNode{state: state, pods: pods}
	}
	return name
}

func isShortened(name string) bool { return strings.Contains(name, "...") }

func coarse(state string) string {
	if state == held || state == ready || state == throttled {
		return state
	}
	return released
}

func (d drawing) shows(pods map[string]pod) bool {
	total := map[string]int{}
	byNode := map[string]map[string]int{}
	for _, p := range pods {
		if byNode[p.node] == nil {
			byNode[p.node] = map[string]int{}
		}
		byNode[p.node][p.state]++
		total[p.state]++
	}
	for name, leaf := range d.leaves {
		if pods[name] != leaf {
			return false
		}
	}
	for name, node := range d.nodes {
		if !maps.Equal(node.pods, byNode[name]) || !node.isPlausible() {
			return false
		}
	}
	return maps.Equal(d.total, total) && d.ready == total[ready]
}

// isPlausible reports whether the state of a node agrees with its pods. In these cases, a node pulls only for its pods.
func (n drawnNode) isPlausible() bool {
	switch n.state {
	case throttled:
		return n.pods[throttled] > 0
	case "pulling":
		return n.pods[throttled] == 0 && n.pods[released] > 0
	case "has image":
		return n.pods[throttled] == 0 && n.pods[ready]+n.pods[released] > 0
	case "next":
		return n.pods[throttled]+n.pods[ready] == 0
	}
	return n.pods[throttled] == 0
}
