package view

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
)

// branch is one line of a tree, with the lines below it.
type branch struct {
	name     string
	state    TreeState
	details  string
	children []branch
}

// folding says how much of a tree is drawn.
type folding struct {
	readyPods bool // ready pods get a line too
	pods      int  // how many pods of a node get a line
	pending   int  // how many pods of each group without a node get a line
	old       int  // how many old pods get a line
	idleNodes int  // how many nodes of each state in which nothing happens get a line
	busyNodes int  // the same for each other state
}

// foldings returns the ways to draw a tree in so many lines, from the whole tree to one line for each state.
func foldings(lines int) []folding {
	const all = math.MaxInt
	list := []folding{
		{readyPods: true, pods: all, pending: all, old: all, idleNodes: all, busyNodes: all},
		{pods: all, pending: all, old: all, idleNodes: all, busyNodes: all},
		{pods: all, pending: all, idleNodes: all, busyNodes: all},
		{pods: 2, pending: 2, idleNodes: all, busyNodes: all},
		{pending: 2, idleNodes: all, busyNodes: all},
		{idleNodes: all, busyNodes: all},
		{pods: 2, pending: 2, idleNodes: 2, busyNodes: all},
		{pods: 1, idleNodes: 2, busyNodes: all},
	}
	for n := lines; n >= 0; n-- {
		list = append(list, folding{idleNodes: n, busyNodes: all})
	}
	for n := lines; n >= 0; n-- {
		list = append(list, folding{busyNodes: n})
	}
	return list
}

// branches adds the fullest tree that has at most so many lines.
func (p *page) branches(t Tree, lines int) {
	var drawn []branch
	for _, f := range foldings(lines) {
		drawn = flatten(t.root(f, p.style), "", "")
		if len(drawn) <= lines || p.style.Wide {
			break
		}
	}
	const stateWidth, minNameWidth = len(TreeThrottled), 28
	nameWidth, detailsWidth := 0, 0
	for _, b := range drawn {
		nameWidth = max(nameWidth, columns(b.name))
		detailsWidth = max(detailsWidth, columns(prose.Clean(b.details)))
	}
	if !p.style.Wide { // names give way to the counts
		nameWidth = min(nameWidth, max(p.width-stateWidth-detailsWidth-2*len(gap), minNameWidth))
	}
	for _, b := range drawn {
		name := shortened(b.name, nameWidth)
		line := name + strings.Repeat(" ", nameWidth-columns(name)) + gap
		line += p.style.render(painted{string(b.state), b.state.colour()}) + strings.Repeat(" ", max(stateWidth-len(b.state), 0)) + gap
		details := []rune(prose.Clean(b.details))
		if room := max(p.width-columns(line), len("...")); len(details) > room && !p.style.Wide {
			details = append(details[:room-len("...")], []rune("...")...)
		}
		p.text.WriteString(strings.TrimRight(line+string(details), " ") + "\n")
	}
}

// shortened cuts the middle out of a name, because the names of pods differ at their end, and those of nodes at either end.
func shortened(name string, width int) string {
	runes := []rune(name)
	if len(runes) <= width {
		return name
	}
	const ellipsis = "..."
	tail := (width - len(ellipsis)) / 3
	return string(runes[:width-len(ellipsis)-tail]) + ellipsis + string(runes[len(runes)-tail:])
}

// flatten returns a branch and all below it, with the lines of the tree before their names. own comes before the name of the branch
// itself, and inherited before those of its children.
func flatten(b branch, own, inherited string) []branch {
	lines := []branch{{name: own + prose.Clean(b.name), state: b.state, details: b.details}}
	for i, child := range b.children {
		if i == len(b.children)-1 {
			lines = append(lines, flatten(child, inherited+"└─ ", inherited+"   ")...)
		} else {
			lines = append(lines, flatten(child, inherited+"├─ ", inherited+"│  ")...)
		}
	}
	return lines
}

// root returns the whole tree. Nodes come in the order of a wave: those that are done, those that pull, and those that are next.
func (t Tree) root(f folding, st Style) branch {
	root := branch{name: t.Object, details: prose.Plural(len(t.Nodes), "node") + ", " + prose.Plural(len(t.Pods()), "pod")}
	if kept := len(t.kept()); kept > 0 {
		root.details = joined(", ", prose.Plural(len(t.Nodes), "node"), prose.Plural(len(t.Pods()), "new pod"), fmt.Sprint(kept, " kept"))
	}
	for _, state := range []TreeState{TreeReady, TreeHasImage, TreePulling, TreeThrottled, TreeFailing, TreeNext, TreeHeld, TreeNotReady} {
		nodes := lists.Filter(t.Nodes, func(n TreeNode) bool { return n.State == state })
		limit := f.busyNodes
		if state == TreeReady || state == TreeHasImage || state == TreeNext {
			limit = f.idleNodes
		}
		root.children = append(root.children, t.nodeBranches(nodes, limit, f, st)...)
	}
	root.children = append(root.children, t.pendingBranches(f, st)...)
	if len(t.Old) > 0 {
		root.children = append(root.children, branch{name: "old pods", state: TreeOld, details: countPods(t.Old), children: t.podBranches(t.Old, f.old, st)})
	}
	return root
}

// nodeBranches returns the first of some nodes that have the same state, and one line for the rest.
func (t Tree) nodeBranches(nodes []TreeNode, limit int, f folding, st Style) []branch {
	if len(nodes)-1 == limit {
		limit++ // one line for the rest would save nothing
	}
	var branches []branch
	shown := firstOf(nodes, limit)
	for _, n := range shown {
		all := slices.Concat(n.Pods, n.Kept)
		pods := lists.Filter(all, func(p TreePod) bool { return f.readyPods || p.State != TreeReady })
		wasThrottled := when(n.WasThrottled && n.State != TreeThrottled, "was throttled")
		branches = append(branches, branch{
			name:     n.Name,
			state:    n.State,
			details:  joined("; ", countPods(all), n.Reason, wasThrottled),
			children: t.podBranches(pods, f.pods, st),
		})
	}
	if rest := nodes[len(shown):]; len(rest) > 0 {
		throttled := len(lists.Filter(rest, func(n TreeNode) bool { return n.WasThrottled && n.State != TreeThrottled }))
		wereThrottled := when(throttled > 0, prose.Plural(throttled, "node")+prose.ByCount(throttled, " was", " were")+" throttled")
		branches = append(branches, branch{
			name:    prose.Plural(len(rest), when(len(shown) > 0, "more ")+"node"),
			state:   rest[0].State,
			details: joined("; ", countPods(append(Branches{Nodes: rest}.Pods(), Branches{Nodes: rest}.kept()...)), wereThrottled),
		})
	}
	return branches
}

// pendingBranches returns one branch for the pods without a node that have the same state and reason.
func (t Tree) pendingBranches(f folding, st Style) []branch {
	var kinds []TreePod
	for _, pod := range t.Pending {
		kinds = lists.AppendNew(kinds, TreePod{State: pod.State, Reason: pod.Reason})
	}
	slices.SortFunc(kinds, func(a, b TreePod) int { return cmp.Or(cmp.Compare(b.State, a.State), cmp.Compare(a.Reason, b.Reason)) })
	return lists.Map(kinds, func(kind TreePod) branch {
		pods := lists.Filter(t.Pending, func(p TreePod) bool { return p.State == kind.State && p.Reason == kind.Reason })
		for i := range pods {
			pods[i].Reason = "" // the branch has it
		}
		return branch{name: "no node yet", state: kind.State, details: joined("; ", countPods(pods), kind.Reason), children: t.podBranches(pods, f.pending, st)}
	})
}

// podBranches returns the first pods, and one line for the rest. With a limit of 0 it returns nothing, since their branch counts them.
func (t Tree) podBranches(pods []TreePod, limit int, st Style) []branch {
	if limit == 0 {
		return nil
	}
	if len(pods)-1 == limit {
		limit++
	}
	shown := firstOf(pods, limit)
	branches := lists.Map(shown, func(p TreePod) branch {
		age := when(!slices.Contains([]TreeState{TreeReady, TreeKept, TreeOld, TreeStopping}, p.State) && !p.Created.IsZero(), "age "+st.age(p.Created))
		return branch{name: when(t.Namespace == "", p.Namespace+"/") + p.Name, state: p.State, details: joined(", ", p.Reason, age)}
	})
	if more := len(pods) - len(shown); more > 0 {
		branches = append(branches, branch{name: prose.Plural(more, "more pod")})
	}
	return branches
}

// countPods returns "1 throttled, 4 ready".
func countPods(pods []TreePod) string {
	count := map[TreeState]int{}
	for _, pod := range pods {
		count[pod.State]++
	}
	return joined(", ", lists.Map(treeStates, func(s TreeState) string { return when(count[s] > 0, fmt.Sprintf("%d %s", count[s], s)) })...)
}
