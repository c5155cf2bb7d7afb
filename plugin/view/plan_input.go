package view

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/report"
)

// settlements adds the commands that settle the guess which matters most, if the verdict depends on guesses.
func (p *page) settlements(readings *report.Readings) {
	if !readings.Disagree() {
		return
	}
	for i, s := range readings.Guesses[0].Settlements {
		if s.Command != "" {
			p.commandField(when(i == 0, "settle"), "%s", s.Command)
		}
	}
}

// input adds the three lists of the account.
func (p *page) input(in *report.Input) {
	if in == nil {
		return
	}
	p.inputList("Not counted", in.NotCounted)
	p.inputList("Counted", in.Counted)
	p.inputList("No pull", in.NoPull)
}

// inputList adds one line for each entry. A table would cut the names, which --accept needs whole.
func (p *page) inputList(title string, entries []report.InputEntry) {
	p.blank()
	p.line("%s: %s", title, cmp.Or(when(len(entries) == 0, "nothing"), fmt.Sprint(len(entries))))
	for _, e := range entries {
		where := e.Source + when(e.Line > 0, fmt.Sprint(":", e.Line))
		what := e.Name + when(e.Namespace != "", " in "+e.Namespace)
		code := when(e.Code != "", " ("+e.Code+when(e.Accepted, ", accepted")+")")
		parts := lists.Filter([]string{where, what, e.Reason + code}, func(part string) bool { return part != "" })
		p.write(2*minIndent, strings.Repeat(" ", minIndent)+p.whole(painted{text: strings.Join(parts, ": ")}))
	}
}
