package report

import (
	"strings"
	"testing"
)

// In the codes, N is not counted, L is left out, and A is assumed.
func TestBothWeightsAreAmongTheFirstGuesses(t *testing.T) {
	t.Parallel()
	weights := map[byte]Weight{'N': NotCounted, 'L': LeftOut, 'A': Assumed}
	codes := func(all []Assumption) (text string) {
		for _, a := range all {
			text += a.Code
		}
		return text
	}
	for all, want := range map[string]string{
		"N1 L1 L2 L3 A1 A2": "L1L2A1 L3A2",
		"L1 A1 A2 A3":       "L1A1A2 A3",
		"L1 L2 L3 L4":       "L1L2L3 L4",
		"A1":                "A1 ",
	} {
		var r Result
		for code := range strings.FieldsSeq(all) {
			r.Assumptions = append(r.Assumptions, Assumption{Code: code, Weight: weights[code[0]]})
		}
		if first, rest := r.Guesses(3); codes(first)+" "+codes(rest) != want {
			t.Errorf("%s: got %s and %s, want %s", all, codes(first), codes(rest), want)
		}
	}
}
