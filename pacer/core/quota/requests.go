package quota

import "github.com/pullpace/pace/pacer/core"

// What a runtime sends to a registry, without the request for a token.
const (
	// RequestsPerStart counts a request that is answered with 401, and the same request with a token.
	RequestsPerStart = 2
	// requestsForBlobs are for the config and the layers that a node lacks. Pace does not know their number, and assumes few: too low
	// a guess causes some of the 429s that pods would get anyway, and too high a guess makes them wait for nothing.
	requestsForBlobs = 3
)

// PerStart returns what it costs to ask the registry about an image that the node has or is pulling already.
func (l *Ledger) PerStart() core.Units {
	switch {
	case l.CountsRequests():
		return RequestsPerStart
	case l.HeadsCharged():
		return 1
	}
	return 0
}

// requestsOfPull returns how many requests a pull sends that asks for this many manifests.
func requestsOfPull(manifests int) core.Units {
	return RequestsPerStart + core.Units(manifests) + requestsForBlobs
}

// AsPullUnits converts units into those of admission, which takes each pull for [MaxPerPull] units.
func (l *Ledger) AsPullUnits(units core.Units) core.Units {
	if !l.CountsRequests() {
		return units
	}
	return units * MaxPerPull / requestsOfPull(int(MaxPerPull))
}
