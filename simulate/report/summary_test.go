package report

import (
	"strings"
	"testing"
)

func TestAGoodVerdictSaysWhatItLeavesOut(t *testing.T) {
	t.Parallel()
	accepted := []Assumption{{Code: AcceptedOmissions, Message: "Gateway/web is accepted."}}
	lost := []NodeOnlyImage{{Image: "vault:1"}}
	for want, r := range map[string]Result{
		"The pulls succeed:":                                  {},
		"The counted pulls succeed:":                          {Assumptions: accepted},
		"Except for 1 lost image, the pulls succeed:":         {LostImages: lost},
		"Except for 1 lost image, the counted pulls succeed:": {LostImages: lost, Assumptions: accepted},
	} {
		r.Verdict = &Verdict{Result: Hold}
		if headline, _ := r.Summary(); !strings.HasPrefix(headline, want) {
			t.Errorf("the headline is %q, want it to begin with %q", headline, want)
		}
	}
}
