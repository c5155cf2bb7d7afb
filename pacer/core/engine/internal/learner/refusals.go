package learner

import "time"

const (
	// fewestBetweenRefusals is how many pulls must be served between two 429s to tell the time that one takes.
	fewestBetweenRefusals = 3
	// seriesEndsAfter is the longest pause within a series of 429s. In a longer one the registry was probably not kept busy.
	seriesEndsAfter = 30 * time.Second
)

// refusals measures a rate between 429s. The registry had nothing to spare at the first and at the last of a series, so the pulls
// that it served in between include no burst.
type refusals struct {
	first, last time.Time
	served      int           // since first
	perPull     time.Duration // of the last series that told one
}

func (r *refusals) refused(now time.Time) {
	if now.Sub(r.last) > seriesEndsAfter {
		r.first = now
		r.served = 0
	}
	r.last = now
	if r.served >= fewestBetweenRefusals {
		r.perPull = now.Sub(r.first) / time.Duration(r.served)
	}
}
