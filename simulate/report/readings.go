package report

import (
	"slices"
	"strings"
)

// Readings compares the least and the most that an event needs, if the input leaves that open.
type Readings struct {
	// Registry is the one whose quota is tightest in the high reading. It is absent if no quota is used, or if the pulls fail
	// for another reason.
	Registry string `json:"registry,omitempty"`
	// Low takes every guess at its fewest pulls.
	Low Reading `json:"low"`
	// High takes every guess at its most pulls.
	High Reading `json:"high"`
	// Guesses lists what the two differ by, first the guess with the most pulls at stake.
	Guesses []Guess `json:"guesses"`

	high *Verdict
}

// Reading is the result of an event with one side taken of each guess.
type Reading struct {
	// Result is the verdict on this reading alone.
	Result Finding `json:"result"`
	// Pulls is what the reading needs of the registry's quota within one window. Without a registry, it counts all pulls.
	Pulls int64 `json:"pulls"`
}

// Guess is one thing that the input leaves open.
type Guess struct {
	// Code identifies the kind of guess, such as NodeSelectors.
	Code string `json:"code"`
	// Question says what is open, as a clause. Its wording may change.
	Question string `json:"question"`
	// Objects lists the workloads or files, first those with the most pulls at stake.
	Objects []string `json:"objects"`
	// Pulls is about how many more pulls the high reading has for it.
	Pulls int64 `json:"pulls"`
	// Settlements lists the possible answers.
	Settlements []Settlement `json:"settlements,omitempty"`
	// IsRemedy says that the low reading has a mirror or credentials that the input sets up.
	IsRemedy bool `json:"-"`
}

// Settlement is one answer to the question of a guess.
type Settlement struct {
	// Flag is the flag of `plan` that gives this answer.
	Flag string `json:"flag"`
	// If says when the answer is right.
	If string `json:"if"`
	// Command is a shell command that asks again with the flag. It is absent with --anonymize.
	Command string `json:"command,omitempty"`
}

// NewReadings compares two verdicts. The caller adds the guesses.
func NewReadings(low, high *Verdict) *Readings {
	r := &Readings{
		Low:     Reading{Result: low.Result, Pulls: low.Pulls},
		High:    Reading{Result: high.Result, Pulls: high.Pulls},
		Guesses: []Guess{},
		high:    high,
	}
	if len(high.Quotas) == 0 || high.Result == DoNotHold && !high.Quotas[0].isExceeded() {
		return r
	}
	tightest := high.Quotas[0]
	r.Registry = tightest.Registry
	r.High.Pulls = tightest.Needed
	r.Low.Pulls = 0
	isSame := func(q Quota) bool {
		return q.Registry == tightest.Registry && q.Unit == tightest.Unit && q.WindowSeconds == tightest.WindowSeconds
	}
	if i := slices.IndexFunc(low.Quotas, isSame); i >= 0 {
		r.Low.Pulls = low.Quotas[i].Needed
	}
	return r
}

// Disagree reports whether the pulls succeed in one reading and not in the other. It is false without readings.
func (r *Readings) Disagree() bool {
	return r != nil && len(r.Guesses) > 0 && r.Low.Result != DoNotHold && r.High.Result == DoNotHold
}

// Flags says which flags settle the guess.
func (g Guess) Flags() string {
	var texts []string
	for _, s := range g.Settlements {
		texts = append(texts, s.Flag+" "+s.If)
	}
	last := len(texts) - 1
	return strings.Join(texts[:last], ", ") + ", or " + texts[last]
}

func (r *Readings) counts() string {
	unit := "pull"
	if r.Registry != "" {
		unit = r.high.Quotas[0].Unit
	}
	return Grouped(r.Low.Pulls) + " to " + countOf(r.High.Pulls, unit)
}

// disagreement is the verdict in words if the readings disagree.
func (r Result) disagreement() (headline string, sentences []string) {
	both := r.Readings
	headline = "Cannot tell whether the pulls succeed: "
	if both.Registry != "" {
		headline += both.counts() + " count against the quota of " + both.Registry + ", which allows " + both.high.Quotas[0].Allowance + "."
	} else {
		headline += "the event needs " + both.counts() + ", and in the worse case " + both.high.shortage() + "."
	}
	sentences = []string{"That " + both.dependence() + ".", "Add " + both.Guesses[0].Flags() + "."}
	if slices.ContainsFunc(r.Missing(), func(a Assumption) bool { return !both.has(a.Code) }) {
		sentences = append(sentences, mayNeedMore)
	}
	return headline, sentences
}

const mayNeedMore = "More may be needed, because not everything is counted."

func (r *Readings) has(code string) bool {
	return r != nil && slices.ContainsFunc(r.Guesses, func(g Guess) bool { return g.Code == code })
}

// dependence names the guess that matters most, as a predicate.
func (r *Readings) dependence() string {
	if len(r.Guesses) > 1 {
		return "depends most on " + r.Guesses[0].Question
	}
	return "depends on " + r.Guesses[0].Question
}

// agreement gives the counts of both readings if they differ by more than a fifth.
func (r Result) agreement() []string {
	both := r.Readings
	if both == nil || len(both.Guesses) == 0 {
		return nil
	}
	if gap := both.High.Pulls - both.Low.Pulls; gap <= both.Low.Pulls/5 {
		return nil
	}
	return []string{"The count ranges from " + both.counts() + ", and " + both.dependence() + "."}
}

// countSetUpFirst replaces advice for pulls that succeed, if the input sets up a remedy that the figures leave out.
func (p *Plan) countSetUpFirst() {
	i := slices.IndexFunc(p.Readings.Guesses, func(g Guess) bool { return g.IsRemedy })
	if i >= 0 && p.DoFirst != "" {
		g := p.Readings.Guesses[i]
		p.DoFirst = "Nothing is required. The margin depends on " + g.Question + ": add " + g.Flags() + "."
	}
}
