package view

import (
	"cmp"
	"io"

	"github.com/pullpace/pace/pacer/text/prose"
)

// Order is the answer of pause, resume and release.
type Order struct {
	Verb    string    `json:"verb"`
	Reason  string    `json:"reason"`
	By      string    `json:"by"`
	DryRun  bool      `json:"dryRun,omitempty"`
	Objects []Ordered `json:"objects"`
}

// Ordered is one object of an order.
type Ordered struct {
	Namespace string `json:"namespace,omitempty"`
	Object    string `json:"object"`
	Change    string `json:"change"` // "paused", "resumed", "first in line", "released", "release requested" or "unchanged"
	Note      string `json:"note,omitempty"`
	Expected  Window `json:"expected,omitzero"` // when the last pod starts; with --now, when it would have started otherwise
	// Deletions counts the held deletions that the order applies to.
	Deletions int `json:"deletions,omitempty"`
}

// OrderPage shows what was done to each object.
func OrderPage(w io.Writer, o Order, st Style) error {
	p := fitted(st)
	if len(o.Objects) == 0 {
		p.line("Nothing is held, so there is nothing to %s.", o.Verb)
	}
	for _, object := range o.Objects {
		p.line("%s%s %s%s", object.Object, when(object.Namespace != "", " in "+object.Namespace), object.Change, when(o.DryRun, " (dry run)"))
		p.optional("", object.Note)
		if object.Change == "released" && object.Deletions > 0 {
			p.field("risk", "The rollout now deletes %s, so the service may be down until the new pods have pulled their images.", prose.Plural(object.Deletions, "old pod"))
		} else if object.Change == "released" {
			p.field("risk", "The registry may throttle these pulls, which opens the circuit breaker for all workloads that use the same registry account.%s", when(!object.Expected.IsZero(), " More quota is expected "+st.expected(object.Expected)+"."))
		} else if !object.Expected.IsZero() {
			p.field("", "the last %s starts %s", cmp.Or(when(object.Deletions > 0, "pull"), "pod"), st.expected(object.Expected))
		}
	}
	p.nextCommand("%s", st.command("status")+when(o.Verb == "release" && len(o.Objects) > 0, " -w"))
	return p.flush(w)
}
