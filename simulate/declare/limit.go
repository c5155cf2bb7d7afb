// Package declare turns a rate limit that a registry does not report into the PullBudget that declares it. `plan`, `simulate`
// and `doctor` simulate that PullBudget and print it, so the one that people apply is the one that was simulated.
//
// The controller declares nothing, because a wrong guess makes pods wait needlessly.
package declare

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/core/registries"
)

// Limit is a rate limit of Count units per Window.
type Limit struct {
	Count  int64
	Unit   registries.Unit
	Window time.Duration
	// Burst is the size of a token bucket that refills at this rate. It is 0 if a whole window's quota may be used at once.
	Burst int64
}

// Published returns a vendor's limit. It returns false if there is no number, or if Pace reads the limit from headers.
func Published(l registries.Limit) (Limit, bool) {
	return Limit{Count: l.Count, Unit: l.Unit, Window: l.Window}, l.Count > 0 && !l.Reported
}

// fewestServed is how many pulls the best minute must have served to show a rate. With fewer, other clients may have used the rest.
const fewestServed = 10

// Measured returns the limit that the controller has measured for an account. That is a limit on requests if the registry throttled
// starts that download nothing, and otherwise the best minute of a registry that throttled pulls. It returns false for other kinds of
// strain, and for a limit on one namespace's credentials.
func Measured(a v1alpha1.AccountStatus) (Limit, bool) {
	if r := a.StartRate; r != nil && r.OnlyFor == "" && r.PerMinute > 0 && r.Burst > 0 {
		const perStart = int64(quota.RequestsPerStart)
		return Limit{Count: int64(r.PerMinute) * perStart, Unit: registries.Requests, Window: time.Minute, Burst: int64(r.Burst) * perStart}, true
	}
	l := a.Learned
	if l == nil || feedback.Strain(l.Strain) != feedback.StrainThrottled || l.OnlyFor != "" || l.ServedPerMinute < fewestServed {
		return Limit{}, false
	}
	limit := Limit{Count: int64(l.ServedPerMinute), Unit: registries.Pulls, Window: time.Minute}
	if l.Interval != nil {
		// Even single pulls were throttled, so the window may be a second: 120 pulls a minute are then safe only 2 at a time.
		limit.Burst = max(limit.Count/60, 1)
	}
	return limit, true
}

// declarable returns the limit as a PullBudget should have it, in pulls or in requests.
func (l Limit) declarable() Limit {
	if l.Unit == registries.Manifests {
		l = l.inPulls()
	}
	if l.Unit == registries.Pulls && l.Burst == 0 && l.Window <= time.Second {
		// Pace cannot tell when a pull asks the registry, so it counts the pull for longer than a window. With a window of a
		// second, that wastes half the quota. A rate wastes none, but a full burst on top of the refill would be throttled.
		l.Burst = max(l.Count/2, 1)
	}
	return l
}

// inPulls converts a limit on manifest requests, of which a pull sends two: for the index, and for its platform.
func (l Limit) inPulls() Limit {
	const perPull = int64(quota.MaxPerPull)
	if l.Burst == 0 && l.Count >= perPull {
		return Limit{Count: l.Count / perPull, Unit: registries.Pulls, Window: l.Window}
	}
	return Limit{Count: l.Count, Unit: registries.Pulls, Window: l.Window * time.Duration(perPull), Burst: max(l.Burst/perPull, 1)}
}

// fields returns a declarable limit as the fields of spec.limit.
func (l Limit) fields() (v1alpha1.Limit, error) {
	fields := v1alpha1.Limit{Source: v1alpha1.Fixed}
	if l.Unit == registries.Requests {
		fields.Counts = v1alpha1.CountsRequests
	}
	if l.Burst == 0 {
		fields.Pulls = l.Count
		fields.Window = &metav1.Duration{Duration: l.Window}
		return fields, nil
	}
	rate, err := v1alpha1.ParseRate(l.rate())
	fields.Rate = &rate
	fields.Burst = l.Burst
	return fields, err
}

// rate returns the limit as people write limit.rate, such as "7/s" or "100/6h".
func (l Limit) rate() string {
	if l.Window%time.Second != 0 {
		return strconv.FormatFloat(float64(l.Count)/l.Window.Seconds(), 'f', -1, 64) + "/s"
	}
	period := short(l.Window)
	if len(period) == len("1s") {
		period = strings.TrimPrefix(period, "1")
	}
	return fmt.Sprintf("%d/%s", l.Count, period)
}

// short returns a duration in one unit, such as "1m" or "90s".
func short(d time.Duration) string {
	switch {
	case d%time.Hour == 0:
		return fmt.Sprintf("%dh", d/time.Hour)
	case d%time.Minute == 0:
		return fmt.Sprintf("%dm", d/time.Minute)
	case d%time.Second == 0:
		return fmt.Sprintf("%ds", d/time.Second)
	}
	return d.String()
}

// Caution returns sentences about the harm of declaring a wrong limit. If the registry has two rates, they say who gets which.
func Caution(host string) string {
	const harm = "A limit that is too low can make pods wait longer than without Pace."
	p := registries.Of(host)
	if !p.MoreWithLogin() {
		return "Check the number first. " + harm
	}
	higher := "with credentials"
	if p.OwnCloud != "" {
		higher += " or from nodes in " + strings.ToUpper(p.OwnCloud)
	}
	return fmt.Sprintf("First check which rate applies: %s allows %s, and %s %s. %s", p.Name, p.Limit, p.LoginLimit, higher, harm)
}
