package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Docker Hub does not count the images of verified publishers and sponsored projects. Pulls of such an image cost nothing.
// They are kept out of the ledger, which would otherwise learn from them that all images of the host are free.

// exemptionDoubtedFor is how long an image is not believed to be exempt after a pull of it was throttled.
const exemptionDoubtedFor = 24 * time.Hour

// exemption is what is known of an image that was reported as exempt.
type exemption struct {
	believed    bool
	throttledAt time.Time // when a pull of it was last throttled all the same
}

// isExempt reports whether pulls of an image do not count for an account. A declared limit counts every pull: it is not
// the one that the headers are about.
func (c *cluster) isExempt(image core.Image, a *account) bool {
	return a.Settings.Fixed == nil && c.exemptions[image].believed
}

// hearExemption takes in whether the registry's last answer showed an image as exempt.
func (c *cluster) hearExemption(now time.Time, image core.Image, exempt bool) {
	known := c.exemptions[image]
	doubted := now.Sub(known.throttledAt) < exemptionDoubtedFor
	known.believed = exempt && !doubted
	if known.believed || doubted {
		c.exemptions[image] = known
	} else {
		delete(c.exemptions, image)
	}
}

// revokeExemption ends the exemption of an image whose pull was throttled. Its running pulls count from now on.
func (r *reservations) revokeExemption(now time.Time, image core.Image) {
	if r.exemptions[image].believed {
		r.exemptions[image] = exemption{throttledAt: now}
		r.bookPullsOf(now, image)
	}
}
