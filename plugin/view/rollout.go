package view

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"
)

// The states of a watched rollout.
const (
	Progressing = "progressing"
	HeldState   = "held"
	PausedState = "paused"
	Done        = "done"
	Failed      = "failed"
)

// Rollout is a rollout at one moment.
type Rollout struct {
	Namespace string        `json:"namespace"`
	Workload  string        `json:"workload"`
	From      string        `json:"fromRevision,omitempty"`
	To        string        `json:"toRevision,omitempty"`
	Images    []ImageChange `json:"images,omitempty"`
	State     string        `json:"state"`
	Replicas  int32         `json:"replicas"`   // how many pods are wanted
	Ready     int32         `json:"ready"`      // how many serve, old or new
	Least     int32         `json:"leastReady"` // how many the strategy keeps serving
	New       Progress      `json:"new"`
	OldReady  int32         `json:"oldReady"`
	Reason    string        `json:"reason,omitempty"` // why the largest held group waits; Message says more
	Message   string        `json:"message,omitempty"`
	Until     time.Time     `json:"until,omitzero"` // the end of the longest wait
	Next      Window        `json:"next,omitzero"`  // when the registry allows more pulls
	Accounts  []Account     `json:"accounts,omitempty"`
	Steps     *Steps        `json:"steps,omitempty"` // nil unless an Argo Rollout is at a step
	Errors    Failures      `json:"failures"`
	Started   time.Time     `json:"started"`
	At        time.Time     `json:"at"`
	HeldMax   time.Duration `json:"-"` // how long a pod waited at most

	HeldDeletion *HeldDeletion `json:"heldDeletion,omitempty"` // set while Pace keeps old pods running
	PulledNodes  PulledNodes   `json:"pulledNodes,omitzero"`   // set once a node has pulled ahead
	Pause        *Pause        `json:"-"`                      // that of its tree
	Runs         []string      `json:"-"`                      // the images of its tree
}

// ImageChange is the old and the new image of a container.
type ImageChange struct {
	Container string `json:"container"`
	From      string `json:"from"`
	To        string `json:"to"`
}

// Progress counts the pods of the new revision.
type Progress struct {
	Ready   int32 `json:"ready"`
	Pulling int32 `json:"pulling"`
	Held    int32 `json:"held"`
	ToCome  int32 `json:"toCome"`
}

// Failures counts the pods whose pull fails now.
type Failures struct {
	Throttled int    `json:"throttled"`
	Pull      int    `json:"pull"`
	Words     string `json:"words,omitempty"` // one of the kubelets' messages
}

// Same reports whether next has no news for a reader of rollout lines. Messages of kubelets are no news: they differ at
// every try.
func (r Rollout) Same(next Rollout) bool {
	sameState := r.State == next.State && r.Reason == next.Reason && r.Steps.same(next.Steps) && r.HeldDeletion.same(next.HeldDeletion) && r.Pause.same(next.Pause)
	samePods := r.Replicas == next.Replicas && r.OldReady == next.OldReady && r.New == next.New && r.PulledNodes == next.PulledNodes
	sameErrors := r.Errors.Throttled == next.Errors.Throttled && r.Errors.Pull == next.Errors.Pull
	return sameState && samePods && sameErrors
}

// RolloutLine writes the time of day and then key=value pairs.
func RolloutLine(w io.Writer, r Rollout, st Style) error {
	var l line
	l.add("state", r.State, "new", fmt.Sprintf("%d/%d", r.New.Ready, r.Replicas))
	if r.State != Done {
		l.add("pulling", r.New.Pulling, "held", r.New.Held, "to_come", r.New.ToCome, "old", r.OldReady)
	}
	r.HeldDeletion.addTo(&l, st)
	r.PulledNodes.addTo(&l)
	if r.Steps != nil && r.Steps.Name != "" {
		l.add("step", cmp.Or(when(r.Steps.Of > 0, fmt.Sprintf("%d/%d", r.Steps.Number, r.Steps.Of)), prePromotion))
	}
	if r.Reason != "" {
		l.add("reason", r.Reason)
		l.free(r.Accounts)
	}
	l.add("next", when(r.Next.To.After(st.Now) && (r.New.Held > 0 || r.Steps.Held()), st.scriptWindow(r.Next)))
	l.add("own_429", r.Errors.Throttled, "pull_errors", r.Errors.Pull, "kubelet", r.Errors.Words)
	if r.State == Done {
		l.add("held_max", duration(r.HeldMax), "took", duration(r.At.Sub(r.Started)), "images", strings.Join(r.Runs, ","))
	}
	l.add("message", when(r.State == Failed || r.State == PausedState || r.Steps.Unanswered(), r.Message))
	return l.write(w, r.At, st)
}

// change returns "rev 41 -> 42  api 2.4.0 -> 2.4.1".
func (r Rollout) change() string {
	text := when(r.To != "", "rev "+when(r.From != "", r.From+" -> ")+r.To)
	for _, change := range r.Images {
		text += "  " + change.Container + " " + shortTag(change.From) + " -> " + shortTag(change.To)
	}
	return text
}

// shortTag returns the tag of an image, or the start of its digest.
func shortTag(image string) string {
	if _, digest, ok := strings.Cut(image, "@sha256:"); ok {
		return digest[:min(8, len(digest))]
	}
	if i := strings.LastIndexByte(image, ':'); i > strings.LastIndexByte(image, '/') {
		return image[i+1:]
	}
	return "latest"
}

func (r Rollout) verdict() painted {
	return choose([]phrase{
		{r.State == Done, "done" + when(r.At.Sub(r.Started) >= time.Second, " in "+duration(r.At.Sub(r.Started))), good},
		{r.State == HeldState, joined(": ", "held", r.Reason), warn},
		{r.State == PausedState && r.Pause != nil, "paused, because its pulls fail", bad},
		{r.State == PausedState, joined(": ", "paused", r.Message), warn},
		{r.State == Failed, "failed: " + r.Message, bad},
		{true, "progressing", good},
	})
}

// Keys shows what a reader can press.
func Keys(w io.Writer, st Style) error {
	p := page{style: st}
	p.field("keys", "e explain   u undo   r expedite   q stop watching")
	return p.flush(w)
}

// Cut shortens a drawn line to width columns. Colours take no column. Width 0 means no limit.
func Cut(text string, width int) string {
	if width <= 0 {
		return text
	}
	columns, inEscape := 0, false
	for i, r := range text {
		switch {
		case inEscape:
			inEscape = r != 'm'
		case r == '\x1b':
			inEscape = true
		case columns == width:
			return text[:i] + "\x1b[0m"
		default:
			columns++
		}
	}
	return text
}

// InPlace is the rollout of a workload that deletes each pod before it starts the next, as StatefulSets do.
type InPlace struct {
	State              string // as in a Rollout
	New, Ready, Wanted int32  // New pods run the new template; Ready pods serve, old or new
	Started, At        time.Time
	HeldDeletion       *HeldDeletion // set while Pace keeps old pods running
	PulledNodes        PulledNodes   // set once a node has pulled ahead
	Images             string        // those of its template, separated by commas
}

// Same reports whether next has no news but the time.
func (p InPlace) Same(next InPlace) bool {
	sameHold := p.HeldDeletion.same(next.HeldDeletion)
	p.Started, p.At, p.HeldDeletion = next.Started, next.At, next.HeldDeletion
	return p == next && sameHold
}

// InPlaceLine writes the time of day and then key=value pairs.
func InPlaceLine(w io.Writer, m InPlace, st Style) error {
	var l line
	l.add("state", m.State, "new", fmt.Sprintf("%d/%d", m.New, m.Wanted), "ready", m.Ready, "took", when(m.State == Done, duration(m.At.Sub(m.Started))))
	m.HeldDeletion.addTo(&l, st)
	m.PulledNodes.addTo(&l)
	l.add("images", when(m.State == Done, m.Images))
	return l.write(w, m.At, st)
}
