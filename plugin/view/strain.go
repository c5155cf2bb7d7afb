package view

import (
	"cmp"
	"fmt"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/lists"
)

// Learned is what Pace has measured of a registry that reports no rate limit.
type Learned struct {
	Strain          string    `json:"strain"`                    // Throttled, Overloaded, Slow or Recovering
	MaxInFlight     int32     `json:"maxInFlight,omitempty"`     // how many pulls may run at once; 0: any number
	IntervalSeconds float64   `json:"intervalSeconds,omitempty"` // the least time between two pulls
	Since           time.Time `json:"since"`                     // when Pace first saw the strain
	Last            time.Time `json:"last"`                      // when it last saw it
	FailedPulls     int32     `json:"failedPulls,omitempty"`
	ServedPerMinute int32     `json:"servedPerMinute,omitempty"`
	BusyPullSeconds float64   `json:"busyPullSeconds,omitempty"` // how long a pull took beside many others
	CalmPullSeconds float64   `json:"calmPullSeconds,omitempty"` // how long it took beside few
}

// Concurrency is the number of pulls that run at once on an account, and what bounds it.
type Concurrency struct {
	InFlight    int32      `json:"inFlight,omitempty"`
	MaxInFlight int32      `json:"maxInFlight,omitempty"` // as declared; it takes the place of the learned bound
	Learned     *Learned   `json:"learned,omitempty"`
	StartRate   *StartRate `json:"startRate,omitempty"`
}

// StartRate is what Pace has measured of a registry that throttles pods with imagePullPolicy Always on nodes that have their image.
type StartRate struct {
	PerMinute int32     `json:"perMinute"`
	Burst     int32     `json:"burst"`
	Last      time.Time `json:"last"` // when such a pod was last throttled
}

// Blocked is a workload whose pods cannot start while a registry is down.
type Blocked struct {
	Namespace string `json:"namespace"`
	Workload  string `json:"workload"`
	Registry  string `json:"registry"`
	Always    bool   `json:"always,omitempty"` // it has imagePullPolicy Always, so a node that has the image does not help
	Waiting   int    `json:"waiting"`          // how many of its pods are held or fail to pull now
}

// strainIsNews is how long after its last evidence a strain counts as going on. A kubelet retries within that time.
const strainIsNews = 5 * time.Minute

// bound returns how many pulls may run at once, or 0 for any number.
func (c Concurrency) bound() int32 {
	if c.MaxInFlight == 0 && c.Learned != nil {
		return c.Learned.MaxInFlight
	}
	return c.MaxInFlight
}

// Down reports whether the circuit breaker is open because the registry does not answer, or answers with errors.
func (b Budget) Down() bool { return feedback.Class(b.Breaker.Class).OfRoute() }

// trouble says what is wrong with a registry now, or is empty. A learned limit alone is no trouble: it is kept for days.
func (b Budget) trouble(st Style) string {
	name := wording.Registry(b.Registry)
	var strain feedback.Strain
	seen := ""
	if l := b.Learned; l != nil && st.Now.Sub(l.Last) < strainIsNews {
		strain = feedback.Strain(l.Strain)
		seen = ", last seen " + st.age(l.Last) + " ago"
	}
	switch {
	case b.Down():
		return fmt.Sprintf("%s is down or unreachable: pulls are failing (%s).", name, feedback.Class(b.Breaker.Class).Label())
	case strain == feedback.StrainThrottled:
		return fmt.Sprintf("Pulls from %s are being throttled (429)%s.", name, seen)
	case b.Breaker.Class == string(feedback.Throttled):
		return fmt.Sprintf("Pulls from %s are being throttled (429).", name)
	case strain == feedback.StrainOverloaded:
		return fmt.Sprintf("%s is overloaded: some pulls fail with 5xx or time out%s.", name, seen)
	case strain == feedback.StrainSlow:
		return fmt.Sprintf("%s is slow: it does not keep up with the pulls in flight%s.", name, seen)
	case strain == feedback.StrainRecovering:
		return fmt.Sprintf("Pulls from %s failed with 5xx or timed out%s.", name, seen)
	}
	return ""
}

// troubles adds a headline for each registry in trouble, outages first.
func (p *page) troubles(accounts []Budget) { p.firstTroubles(accounts, len(accounts)) }

func (p *page) firstTroubles(accounts []Budget, limit int) {
	var headlines []string
	for _, b := range append(lists.Filter(accounts, Budget.Down), accounts...) {
		if text := b.trouble(p.style); text != "" {
			headlines = lists.AppendNew(headlines, text)
		}
	}
	for _, text := range shownOf(p, headlines, limit, "failing registry") {
		p.line("%s", painted{text, bad})
	}
}

// concurrency adds the bound on the pulls of an account, and the evidence for a learned one.
func (p *page) concurrency(name string, c Concurrency) {
	inFlight := fmt.Sprintf("%d in flight", c.InFlight)
	if c.MaxInFlight > 0 {
		p.sentence("declared", fmt.Sprintf("%s: %s at once (limit.maxInFlight); %s", name, prose.Plural(c.MaxInFlight, "pull"), inFlight), "")
	}
	if r := c.StartRate; r != nil {
		p.sentence("learned", fmt.Sprintf("%s: %s with imagePullPolicy Always per minute, and %d at once. The registry last throttled one %s ago. "+
			"To avoid these 429s, declare its rate limit in spec.limit, with counts Requests.", name, prose.Plural(r.PerMinute, "start"), r.Burst, p.style.age(r.Last)), "")
	}
	l := c.Learned
	if l == nil {
		return
	}
	limit := prose.Plural(l.MaxInFlight, "pull") + " at once" + when(l.IntervalSeconds > 0, ", "+seconds(l.IntervalSeconds)+" apart")
	if l.MaxInFlight == 0 {
		limit = "no limit on concurrent pulls, but pods prefer nodes that have their image"
	}
	p.sentence("learned", name+": "+limit+"; "+cmp.Or(when(c.MaxInFlight > 0, "the declared limit applies"), inFlight), "")
	p.sentence("evidence", l.evidence(p.style), "")
}

func (l Learned) evidence(st Style) string {
	text := fmt.Sprintf("The registry %s, first %s ago and last %s ago.", wording.Strain(feedback.Strain(l.Strain)), st.age(l.Since), st.age(l.Last))
	text += when(l.FailedPulls > 0, " "+prose.Plural(l.FailedPulls, "pull")+" failed.")
	text += when(l.ServedPerMinute > 0, " It served up to "+prose.Plural(l.ServedPerMinute, "pull")+" per minute.")
	if l.BusyPullSeconds > 0 {
		text += " A pull took " + seconds(l.BusyPullSeconds) + " under load" + when(l.CalmPullSeconds > 0, ", and "+seconds(l.CalmPullSeconds)+" otherwise") + "."
	}
	return text
}

// concurrencies prints the limit on concurrent pulls of each account that has one.
func (p *page) concurrencies(accounts []Budget) {
	for _, b := range accounts {
		p.concurrency(wording.Registry(cmp.Or(b.Account, b.Registry)), b.Concurrency)
	}
}

// cannotStart names the workloads that cannot start during an outage.
func (p *page) cannotStart(all []Blocked, limit int) {
	always := false
	for _, b := range shownOf(p, all, limit, "blocked workload") {
		why := "the image must be pulled"
		if b.Always {
			why = "imagePullPolicy is Always"
			always = true
		}
		what := "new and restarted pods will fail"
		if b.Waiting > 0 {
			what = prose.Plural(b.Waiting, "pod") + prose.ByCount(b.Waiting, " is", " are") + " waiting"
		}
		p.sentence("cannot start", fmt.Sprintf("%s/%s: %s, because %s", b.Namespace, b.Workload, what, why), bad)
	}
	if always {
		p.sentence("fix", "With imagePullPolicy IfNotPresent, pods can start on nodes that have their image.", "")
	}
}

// starts says when held pods are expected to start. No time is known for those that wait for other pulls.
func (s Style) starts(reason string, expected Window) string {
	if reason == string(core.RegistryBusy) {
		return "as pulls finish"
	}
	return s.expected(expected)
}

// sentence adds a field that wraps even on a page that otherwise does not.
func (p *page) sentence(name, text string, colour paint) {
	width := min(cmp.Or(p.width, textWidth), textWidth)
	p.text.WriteString(fold(p.named(name, "%s", painted{text, colour}), width, fieldWidth) + "\n")
}
