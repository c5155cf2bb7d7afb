package view

import (
	"fmt"
	"io"
	"time"

	"github.com/pullpace/pace/pacer/text/prose"
)

// PrePull says how many nodes already have the images of a coming release.
type PrePull struct {
	Namespace string    `json:"namespace"`
	Name      string    `json:"name"`
	Images    []string  `json:"images"`
	State     string    `json:"state"` // as in a Rollout
	Nodes     int32     `json:"nodes"` // how many nodes are to get the images
	Ready     int32     `json:"ready"` // how many have them
	Waiting   int32     `json:"waiting"`
	Pulling   int32     `json:"pulling"`
	Failing   int32     `json:"failing"`
	LeftOut   int32     `json:"leftOut,omitempty"`  // nodes that cannot take pods now, so they get no images
	Needs     Units     `json:"needs"`              // the price of all pulls
	Accounts  []Account `json:"accounts,omitempty"` // the accounts that pay for them
	Expected  Window    `json:"expected,omitzero"`  // when the last node has the images
	Message   string    `json:"message,omitempty"`  // the controller's
	Unknown   []string  `json:"unknown,omitempty"`
	Started   time.Time `json:"started,omitzero"`
	At        time.Time `json:"at,omitzero"`
	Named     bool      `json:"-"` // each line names the pre-pull because several are shown
}

// Same reports whether next has no news for a reader of lines.
func (p PrePull) Same(next PrePull) bool {
	counts := func(m PrePull) [5]int32 { return [5]int32{m.Nodes, m.Ready, m.Waiting, m.Pulling, m.Failing} }
	return p.State == next.State && counts(p) == counts(next)
}

func (p PrePull) allHave() string {
	return prose.ByCount(p.Nodes, "The node has", fmt.Sprintf("All %d nodes have", p.Nodes))
}

// PrePullPlan says before a pre-pull begins what it costs and when it will be done.
func PrePullPlan(w io.Writer, m PrePull, st Style) error {
	p := page{style: st}
	lack := m.Nodes - m.Ready
	if m.Named {
		p.line("%s", m.Name)
	}
	switch {
	case m.Nodes == 0:
		p.line("It is not known yet which nodes lack the images.")
	case lack == 0:
		p.line("%s the images. A rollout can start without pulling.", m.allHave())
	default:
		p.line("%d of %s %s the images. Pre-pulling them uses %s of spare quota.", lack, prose.Plural(m.Nodes, "node"), prose.ByCount(m.Nodes, "lacks", "lack"), unitsText(m.Needs))
		p.line("%s", when(m.Expected.IsZero(), "The pulls start now.")+when(!m.Expected.IsZero(), "The last node should have the images "+st.expected(m.Expected)+"."))
	}
	if lack > 0 {
		p.accounts(m.Accounts)
	}
	p.repeated("unknown", m.Unknown, warn)
	return p.flush(w)
}

// PrePullPage writes the time of day and a sentence.
func PrePullPage(w io.Writer, m PrePull, st Style) error {
	p := page{style: st}
	p.line("%s  %s", st.clock(m.At), painted{when(m.Named, m.Name+": ") + m.summary(st), map[string]paint{Done: good, Failed: bad}[m.State]})
	return p.flush(w)
}

func (p PrePull) summary(st Style) string {
	switch {
	case p.State == Done:
		return fmt.Sprintf("%s the images, after %s. A rollout can start without pulling.", p.allHave(), duration(p.At.Sub(p.Started)))
	case p.State == Failed || p.Nodes == 0:
		return p.Message
	}
	text := fmt.Sprintf("%d of %s %s the images, %d %s, %d %s.", p.Ready, prose.Plural(p.Nodes, "node"), prose.ByCount(p.Nodes, "has", "have"),
		p.Pulling, prose.ByCount(p.Pulling, "is pulling", "are pulling"), p.Waiting, prose.ByCount(p.Waiting, "is waiting", "are waiting"))
	return text + when(!p.Expected.IsZero(), " The last node should have the images "+st.expected(p.Expected)+".")
}

// PrePullLine writes the time of day and then key=value pairs.
func PrePullLine(w io.Writer, m PrePull, st Style) error {
	var l line
	l.add("prepull", when(m.Named, m.Name), "state", m.State, "nodes", fmt.Sprintf("%d/%d", m.Ready, m.Nodes))
	if m.State != Done {
		l.add("pulling", m.Pulling, "waiting", m.Waiting, "failing", m.Failing)
	}
	if m.Started.IsZero() {
		l.add("price", scriptRange(m.Needs.String()))
		l.free(m.Accounts)
	}
	l.add("done", when(!m.Expected.IsZero() && m.State != Done && m.State != Failed, st.scriptWindow(m.Expected)))
	l.add("took", when(m.State == Done && !m.Started.IsZero(), duration(m.At.Sub(m.Started))))
	l.add("message", when(m.State == Failed, m.Message))
	return l.write(w, m.At, st)
}
