package view

import (
	"cmp"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/lists"
)

// TreeState says what a pod or a node of a [Tree] is doing.
type TreeState string

// The states of pods and nodes.
const (
	TreeThrottled TreeState = "throttled" // the registry answered a pull with 429
	TreeFailing   TreeState = "failing"   // a pull failed for another reason
	TreePulling   TreeState = "pulling"
	TreeHeld      TreeState = "held"
	TreeKept      TreeState = "kept"      // the pod is old and runs, and Pace holds its deletion
	TreePending   TreeState = "pending"   // the pod is not held, and has no node yet
	TreeStarting  TreeState = "starting"  // the pod has its images, and is not ready
	TreeNotReady  TreeState = "not ready" // the node takes no pods
	TreeNext      TreeState = "next"      // the node has pulled nothing for the waiting pods, and may get some of them
	TreeHasImage  TreeState = "has image" // the node has all images of the workload
	TreeReady     TreeState = "ready"
	TreeOld       TreeState = "old"      // the pod is of an earlier revision
	TreeStopping  TreeState = "stopping" // the pod is old, and is being deleted
)

// treeStates are in the order of what needs attention.
var treeStates = []TreeState{
	TreeThrottled, TreeFailing, TreePulling, TreeHeld, TreeKept, TreePending, TreeStarting, TreeNotReady, TreeNext, TreeHasImage, TreeReady,
	TreeOld, TreeStopping,
}

func (s TreeState) colour() paint {
	switch s {
	case TreeThrottled, TreeFailing:
		return bad
	case TreeHeld, TreeKept, TreePending, TreeNotReady:
		return warn
	case TreeHasImage, TreeReady:
		return good
	case TreeNext, TreeOld, TreeStopping:
		return faint
	}
	return bold
}

// Tree is a workload or a node pool at one moment, node by node. It is the answer of `status TYPE/NAME`.
type Tree struct {
	Namespace string   `json:"namespace,omitempty"`
	Object    string   `json:"object"`
	State     string   `json:"state"`             // as in a Rollout
	Wanted    int      `json:"wanted"`            // how many pods there are to be
	Rollout   *Rollout `json:"rollout,omitempty"` // set for a Deployment or an Argo Rollout
	Branches
	Images         []string        `json:"images,omitempty"` // those of the workload's template
	Pause          *Pause          `json:"pause,omitempty"`
	Kubelet        string          `json:"kubelet,omitempty"` // the message of one pull that fails
	Terms          *Terms          `json:"-"`                 // nil: not read
	AllNodes       bool            `json:"-"`                 // it has the nodes without pods too
	Held           []HeldGroup     `json:"held,omitempty"`
	HeldDeletion   *HeldDeletion   `json:"heldDeletion,omitempty"`
	PulledNodes    PulledNodes     `json:"pulledNodes,omitzero"`
	HeldNodes      []HeldNode      `json:"heldNodes,omitempty"`
	Accounts       []Account       `json:"accounts,omitempty"`
	ScaleUps       []ScaleUp       `json:"scaleUps,omitempty"`
	LostImages     []NodeOnlyImage `json:"lostImages,omitempty"`
	ControllerDown bool            `json:"controllerDown,omitempty"`
	Unknown        []string        `json:"unknown,omitempty"` // parts that could not be read, each with the reason
	Started        time.Time       `json:"started"`           // when the watch began
	At             time.Time       `json:"at"`
}

// Branches are the nodes and pods of a [Tree]. Of a workload, the nodes have only the pods of the newest revision, and apart
// from those the kept ones.
type Branches struct {
	Nodes   []TreeNode `json:"nodes"`
	Pending []TreePod  `json:"pending"`       // the pods without a node
	Old     []TreePod  `json:"old,omitempty"` // the pods of earlier revisions that are not kept
}

// TreeNode is a node with its pods.
type TreeNode struct {
	Name         string    `json:"name"`
	State        TreeState `json:"state"`
	Reason       string    `json:"reason,omitempty"`       // why it is held
	WasThrottled bool      `json:"wasThrottled,omitempty"` // at any time since the watch began
	Pods         []TreePod `json:"pods"`
	Kept         []TreePod `json:"kept,omitempty"` // old pods whose deletion is held
}

// TreePod is a pod of a [Tree].
type TreePod struct {
	Namespace string    `json:"namespace"`
	Name      string    `json:"name"`
	State     TreeState `json:"state"`
	Reason    string    `json:"reason,omitempty"` // why it is in that state
	Created   time.Time `json:"created"`
}

// Pods returns all pods but the old ones.
func (b Branches) Pods() []TreePod {
	return slices.Concat(append(lists.Map(b.Nodes, func(n TreeNode) []TreePod { return n.Pods }), b.Pending)...)
}

// kept returns the old pods whose deletion is held.
func (b Branches) kept() []TreePod {
	return slices.Concat(lists.Map(b.Nodes, func(n TreeNode) []TreePod { return n.Kept })...)
}

// Same reports whether next has no news but the time and the quota.
func (t Tree) Same(next Tree) bool {
	sameRollout := t.Rollout == nil || next.Rollout == nil || t.Rollout.Same(*next.Rollout)
	return t.State == next.State && t.Wanted == next.Wanted && t.ControllerDown == next.ControllerDown &&
		sameRollout && t.Pause.same(next.Pause) && t.HeldDeletion.same(next.HeldDeletion) && t.PulledNodes == next.PulledNodes && reflect.DeepEqual(t.Branches, next.Branches)
}

// Names returns what `-o name` prints.
func (t Tree) Names() []string {
	return lists.Map(t.Pods(), func(p TreePod) string { return p.Namespace + "/pod/" + p.Name })
}

// minTreeLines is the room for the tree below the longest heading.
const minTreeLines = 5

// roomyTreeLines is the room for a tree with a branch for each state and one for the old pods, below a blank line.
const roomyTreeLines = 9

// TreePage shows the state and the quota, and below them the nodes and pods. It folds the tree to fit one screen, unless the reader
// asked for `-o wide`.
func TreePage(w io.Writer, t Tree, st Style) error {
	p := fitted(st)
	p.treeHeading(t)
	if st.screenLines()-p.lines() < roomyTreeLines { // what happens now matters more than the policy and the old pods
		t.Terms, t.Old = nil, nil
		p = fitted(st)
		p.treeHeading(t)
	}
	p.blank()
	p.branches(t, max(st.screenLines()-p.lines(), minTreeLines))
	return p.flush(w)
}

const controllerDown = "Pace's controller is down, so new pods start without being paced."

func (p *page) treeHeading(t Tree) {
	st := p.style
	r := Rollout{State: t.State, Pause: t.Pause, Started: t.Started, At: t.At}
	if t.Rollout != nil {
		r = *t.Rollout
	}
	elapsed := t.At.Sub(t.Started)
	p.line("%s  %s", painted{t.Object, bold}, joined("  ", t.Namespace, r.change(), st.clock(t.At), when(elapsed >= time.Second, "+"+duration(elapsed))))
	if t.ControllerDown {
		p.line("%s", painted{controllerDown, bad})
	}
	p.field("state", "%s", r.verdict())
	p.pause(t.Pause, maxText)
	p.optional("images", when(t.State == Done, strings.Join(t.Images, ", ")))
	progress := t.progress()
	p.field("pods", "%s %d of %d ready%s", progress.bar(), progress.Ready, t.Wanted, when(progress.ToCome > 0, fmt.Sprintf(", %d not yet created", progress.ToCome)))
	if t.Rollout != nil && r.OldReady > 0 && t.HeldDeletion == nil {
		p.field("old", "%d ready (the rollout strategy keeps at least %s ready)", r.OldReady, prose.Plural(r.Least, "pod"))
	}
	p.nodeOnlyImages(NodeOnlyImages{LostImages: t.LostImages})
	p.deletionOfOne(t.HeldDeletion)
	p.optional("pulled", when(t.PulledNodes.Nodes > 0, t.PulledNodes.sentence()))
	p.steps(r.Steps)
	p.treeQuota(t.Accounts)
	p.terms(t)
	if t.Pause == nil { // otherwise the pause has said why pods are held
		p.causes(causesOf(Status{Held: t.Held, HeldNodes: t.HeldNodes}), statusLimits{causes: 1, text: maxText})
	}
	for _, s := range firstOf(t.ScaleUps, 1) {
		p.field("scale-up", "%s", painted{s.heading(st), s.colour()})
		p.optional("", when(s.NeedsAction, "Some pods are not guarded. `"+st.command("status")+"` says why."), warn)
	}
	p.optional("kubelet", when(t.Pause == nil, endOf(cmp.Or(t.Kubelet, r.Errors.Words))), bad)
	p.repeated("unknown", t.Unknown, warn)
}

// maxHeadingText keeps a kubelet's message within three lines of 80 columns.
const maxHeadingText = 160

// endOf shortens a kubelet's message from the front, because each layer wraps the cause in words of its own.
func endOf(message string) string {
	const more = "..."
	if len(message) > maxHeadingText {
		message = more + strings.ToValidUTF8(message[len(message)-maxHeadingText+len(more):], "")
	}
	return prose.Cut(message, maxHeadingText)
}

// treeQuota adds a line for each of the first accounts, and says if it is paused.
func (p *page) treeQuota(all []Account) {
	shown := firstOf(all, 2)
	for _, a := range shown {
		p.field("quota", "%s: %s", wording.Registry(a.Name), a.summary(p.style))
	}
	if more := len(all) - len(shown); more > 0 {
		p.field("", "and %s", prose.Plural(more, "more account"))
	}
}

func (a Account) summary(st Style) painted {
	free := ""
	if a.Free != nil && !a.ReadingTooOld {
		free = fmt.Sprintf("%d available", *a.Free) + when(a.WindowSeconds > 0, fmt.Sprintf(", limit %d/%s", a.Limit, seconds(a.WindowSeconds))) +
			when(!a.ReadAt.IsZero(), " (probed "+st.age(a.ReadAt)+" ago)")
	}
	return choose([]phrase{
		{a.Paused != "", "paused: " + a.Paused, warn},
		{a.Breaker.State != "", joined("; ", "pulls fail, so the circuit breaker is open", free), bad},
		{a.bound() > 0, fmt.Sprintf("%s at once, %d in flight", prose.Plural(a.bound(), "pull"), a.InFlight), ""},
		{a.Unlimited, "no known rate limit", ""},
		{true, cmp.Or(free, "not known"), ""},
	})
}

// progress counts the pods for the bar.
func (t Tree) progress() Progress {
	pods := t.Pods()
	if len(pods) == 0 && t.Rollout != nil {
		return t.Rollout.New
	}
	progress := Progress{ToCome: int32(max(t.Wanted-len(pods), 0))}
	for _, pod := range pods {
		switch pod.State {
		case TreeReady:
			progress.Ready++
		case TreeHeld:
			progress.Held++
		default:
			progress.Pulling++
		}
	}
	return progress
}

// bar draws the pods: # is ready, + is released, - is held, . is still to come.
func (p Progress) bar() string {
	const width = 20
	parts := []int32{p.Ready, p.Pulling, p.Held, p.ToCome}
	total := int(max(parts[0]+parts[1]+parts[2]+parts[3], 1))
	bar, done := "", 0
	for i, n := range parts {
		done += int(n)
		bar += strings.Repeat("#+-."[i:i+1], done*width/total-len(bar))
	}
	return fmt.Sprintf("[%-*s]", width, bar)
}
