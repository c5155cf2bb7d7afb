package main

import "slices"

// harm is a way in which a day is worse with Pace than without. Each kind of day has its own thresholds for them.
type harm string

const (
	laterHarm    harm = "later"   // pods wait longer
	refusedHarm  harm = "refused" // more pulls are throttled
	meddlingHarm harm = "meddles" // Pace evicts a pod although nothing is short
	narrowHarm   harm = "narrow"  // a workload ends on too few nodes
)

// harmDraws is with how many seeds of the simulator a harm must show. With fewer it may be chance, such as which pod gets the last pull.
const harmDraws = 3

// playedDay is a day with Pace beside the same day without it, in one draw.
type playedDay interface {
	shownHarms() []harm
}

// findHarms plays a day with one draw after the other, for as long as a harm has shown in all of them. It returns the result of
// draw 0, which is the day as it is written, and the harms that showed in every draw.
func findHarms[Day playedDay](play func(draw int) (Day, error)) (first Day, harms []harm, err error) {
	if first, err = play(0); err != nil {
		return first, nil, err
	}
	harms = first.shownHarms()
	for draw := 1; draw < harmDraws && len(harms) > 0; draw++ {
		again, err := play(draw)
		if err != nil {
			return first, nil, err
		}
		shown := again.shownHarms()
		harms = slices.DeleteFunc(harms, func(h harm) bool { return !slices.Contains(shown, h) })
	}
	return first, harms, nil
}

// harmIf returns a harm if it shows, and none otherwise.
func harmIf(shows bool, h harm) []harm {
	if !shows {
		return nil
	}
	return []harm{h}
}
