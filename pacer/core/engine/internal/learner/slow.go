package learner

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// A long pull proves nothing, because the image may be large, or the node's disk or link slow. The registry is suspected only
// if many nodes pull, several of them get fewer bytes a second than even a slow node takes, and no node pulls fast meanwhile.
const (
	// starvedBelow is in bytes a second. A link of 50 Mbit/s carries 6 MB, and an SD card writes 10 MB.
	starvedBelow = 4e6
	// fewestStarved is how many nodes must be starved, however few others are fed.
	fewestStarved = 4
	// sampled is how many running and how many ended pulls describe a stall. Thousands may be starved, and every scheduling cycle asks.
	sampled = 64
	// fastFrom is the rate at which a pull shows that the registry keeps up. It is well above starvedBelow, because the size of
	// an image includes the layers that a node had already.
	fastFrom = 8 * starvedBelow
	// leastStall is how long a pull must run before its rate counts. The time of a shorter one is mostly round trips.
	leastStall = 12 * time.Second
	// WorthSharing is the duration of a pull from which sharing nodes saves minutes.
	WorthSharing = time.Minute

	maxBusyPulls = 64
	maxSlowNodes = 10_000
)

// StarvesAfter returns how long a transfer may take before it counts as starved.
func (l *Learner) StarvesAfter(t Transfer) time.Duration {
	floor := float64(starvedBelow)
	if own, isSlow := l.slow.nodeRate[t.Node]; isSlow {
		floor = min(floor, own/2)
	}
	seconds := float64(t.Bytes) * float64(max(t.OnNode, 1)) / floor
	return max(leastStall, time.Duration(min(seconds, KeptFor.Seconds())*float64(time.Second)))
}

// Stall returns the stall that the starved pulls show, those that still run and those that have ended lately. running has at most one
// pull of each node. load is how many nodes pull now, and many the result of [Many].
func (l *Learner) Stall(now time.Time, running []Transfer, load, many int) (Stall, bool) {
	ended := l.slow.starved.within(now, evidenceWithin)
	ended = ended[max(0, len(ended)-l.SampleSize(now)):]
	least := l.leastStarved(now)
	if len(running)+len(ended) < least || now.Sub(l.slow.fastAt) < time.Minute || (load < many && len(running) == 0 && !l.endedJustNow(now)) {
		return Stall{}, false
	}
	var sum starvedSum
	for i := range ended {
		sum.add(&ended[i].transfer)
	}
	since := now.Add(-evidenceWithin)
	for i := range running {
		if !l.slow.starved.has(running[i].Node, since) {
			sum.add(&running[i])
		}
	}
	if sum.nodes < least {
		return Stall{}, false
	}
	return sum.stall(), true
}

// leastStarved returns how many nodes must be starved to show a stall.
func (l *Learner) leastStarved(now time.Time) int {
	return max(fewestStarved, 2*len(within(l.slow.fed, now, evidenceWithin)))
}

// SampleSize returns how many of the running starved pulls [Learner.Stall] needs at most. More would not change whether there is a stall.
func (l *Learner) SampleSize(now time.Time) int { return max(sampled, l.leastStarved(now)) }

// endedJustNow reports whether a starved pull has ended since the last decisions. Pulls that share a link tend to end together,
// and none is left running then.
func (l *Learner) endedJustNow(now time.Time) bool {
	return len(l.slow.starved.within(now, leastStall)) > 0
}

// Stalled notes a stall. It is forgotten soon, unless a pull of the same image turns out to be much faster beside few others.
func (l *Learner) Stalled(now time.Time, stall Stall) {
	if _, known := l.Limit(now); !known {
		l.begin(now, feedback.StrainSlow, 0)
		l.limit.OnlyFor = stall.OnlyFor
	}
	if l.limit.Strain != feedback.StrainSlow {
		return
	}
	if stall.OnlyFor != l.limit.OnlyFor {
		l.limit.OnlyFor = ""
	}
	l.limit.Last = now
	l.limit.BytesPerSecond = stall.BytesPerSecond
	if l.bound == 0 {
		l.limit.Busy = max(l.limit.Busy, stall.Took)
	}
	l.expiresAt = quota.Later(l.expiresAt, now.Add(suspectedFor))
}

// Transferred learns from how fast a pull was, beside many others or beside few.
func (l *Learner) Transferred(now time.Time, t Transfer, many int) {
	limit, known := l.Limit(now)
	isSlow := known && limit.Strain == feedback.StrainSlow
	switch busy, compared := l.slow.busy[t.Image]; {
	case t.Load >= many && t.rate()/float64(max(t.OnNode, 1)) >= fastFrom:
		l.slow.fastAt = now
		l.slow.starved = starvedPulls{}
		// A node may have had most layers of any other image, so its speed refutes no comparison.
		if isSlow && (l.bound == 0 || compared) {
			l.expiresAt = time.Time{}
		} else if isSlow {
			l.bound++
		}
	case isSlow && compared && 2*t.Load <= busy.Load && 2*t.Took <= busy.Took:
		l.confirmSlow(now, busy, t)
	case t.Load >= many && t.rate()/float64(max(t.OnNode, 1)) >= 2*starvedBelow:
		l.slow.fed = append(within(l.slow.fed, now, evidenceWithin), now)
	case t.Took < l.StarvesAfter(t):
	case t.Load >= many:
		l.noteStarved(now, t)
	case 4*t.Load <= many || t.Load == 1:
		l.noteSlowNode(t)
		if isSlow && l.bound == 0 && compared {
			l.expiresAt = time.Time{} // the load made no difference
		}
	}
}

// confirmSlow sets a bound, because load has slowed the pull of an image down.
//
// Example: beside 200 others an image took 400 s, so the registry served 0.5 pulls a second. Beside 2 others it takes 10 s.
// Then 5 pulls in flight fill the link, and twice as many are allowed.
func (l *Learner) confirmSlow(now time.Time, busy, calm Transfer) {
	if l.bound > 0 {
		return
	}
	l.bound = max(leastSlowBound, 2*float64(busy.Load)*calm.Took.Seconds()/busy.Took.Seconds())
	l.limit.Busy = busy.Took
	l.limit.Calm = max(calm.Took, time.Second)
	l.confirm(now, feedback.StrainSlow)
}

func (l *Learner) noteStarved(now time.Time, t Transfer) {
	l.slow.starved.add(now, t, evidenceWithin)
	if l.slow.busy == nil || len(l.slow.busy) >= maxBusyPulls {
		l.slow.busy = map[core.Image]Transfer{}
	}
	if t.Took > l.slow.busy[t.Image].Took {
		l.slow.busy[t.Image] = t
	}
}

func (l *Learner) noteSlowNode(t Transfer) {
	if l.slow.nodeRate == nil || len(l.slow.nodeRate) >= maxSlowNodes {
		l.slow.nodeRate = map[core.NodeID]float64{}
	}
	l.slow.nodeRate[t.Node] = t.rate()
}
