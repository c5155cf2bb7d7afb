package view

import (
	"io"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
)

// The results of a mirror test, for one node or for all.
const (
	MirrorUsed     = "Used"
	MirrorBypassed = "Bypassed"
	MirrorUnknown  = "Unknown"
)

// MirrorCheck is the result of `check mirror`.
type MirrorCheck struct {
	// Verdict is Used, Bypassed (by at least one node) or Unknown. It is Unknown in a dry run.
	Verdict string `json:"verdict"`
	// Summary explains the verdict. If that is Unknown, it says what would tell.
	Summary string `json:"summary"`
	// Registry is the host whose mirror was tested.
	Registry string `json:"registry"`
	// Images are the test images.
	Images []string `json:"images"`
	// MaxPods is the most pods that the test creates.
	MaxPods int `json:"maxPods"`
	// MaxPulls is the most pulls that count against the registry's quota.
	MaxPulls int `json:"maxPulls"`
	// Nodes lists the tested nodes.
	Nodes []MirrorNode `json:"nodes"`
	// Untested counts the other nodes.
	Untested int `json:"untested"`
	// Configuration is what the nodes that bypass the mirror need.
	Configuration string `json:"configuration,omitempty"`
}

// MirrorNode is the result of one node.
type MirrorNode struct {
	Name         string `json:"name"`
	Pool         string `json:"pool"`
	Architecture string `json:"architecture"`
	// Result is Used, Bypassed or Unknown.
	Result string `json:"result"`
	// Evidence is what the result is based on.
	Evidence string `json:"evidence"`
}

// Names returns the nodes that bypass the mirror.
func (c MirrorCheck) Names() []string {
	bypassing := lists.Filter(c.Nodes, func(n MirrorNode) bool { return n.Result == MirrorBypassed })
	return lists.Map(bypassing, func(n MirrorNode) string { return "node/" + n.Name })
}

// MirrorCheckPage shows which nodes use a mirror.
func MirrorCheckPage(w io.Writer, c MirrorCheck, st Style) error {
	p := fitted(st)
	verdict := map[string]painted{MirrorUsed: {"PASS", good}, MirrorBypassed: {"FAIL", bad}, MirrorUnknown: {"CANNOT TELL", warn}}[c.Verdict]
	p.line("%s  %s", verdict, painted{c.Summary, bold})
	p.section(rows([]string{"NODE", "POOL", "MIRROR", "EVIDENCE"}, c.Nodes, func(n MirrorNode) []any { return []any{n.Name, n.Pool, n.Result, n.Evidence} }))
	if c.Untested > 0 {
		p.field("not tested", "%s: not Ready, held, Windows, or beyond --nodes", prose.Plural(c.Untested, "node"))
	}
	if c.Configuration != "" {
		p.blank()
		p.line("The nodes that bypass the mirror need this configuration:")
		p.text.WriteString(c.Configuration + "\n") // a wrapped line would break the file
	}
	return p.flush(w)
}
