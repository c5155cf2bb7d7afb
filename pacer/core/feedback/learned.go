package feedback

import "time"

// Strain is how a registry that states no rate limit showed that it cannot serve all pulls.
type Strain string

// The kinds of strain.
const (
	// StrainThrottled means that it answered 429.
	StrainThrottled Strain = "Throttled"
	// StrainOverloaded means that it served some pulls, and failed others with 5xx or timeouts.
	StrainOverloaded Strain = "Overloaded"
	// StrainSlow means that many pulls in flight took much longer than few.
	StrainSlow Strain = "Slow"
	// StrainRecovering means that it was down a moment ago.
	StrainRecovering Strain = "Recovering"
)

// LearnedLimit is what Pace has measured of a registry that states no rate limit.
type LearnedLimit struct {
	Strain Strain `json:"strain"`
	// InFlight is how many pulls may run at once. 0: any number, and pods only share nodes so that fewer pulls are needed.
	InFlight int `json:"inFlight,omitempty"`
	// Interval is the least time between two pulls, where the registry limits a rate.
	Interval time.Duration `json:"interval,omitempty"`
	// OnlyFor is a namespace if only its pulls were slow, or only pulls with its pull secrets were throttled. The limit then
	// applies only to such pods.
	OnlyFor string `json:"onlyFor,omitempty"`
	// Since is when the strain was first seen, and Last when it was last seen.
	Since time.Time `json:"since"`
	Last  time.Time `json:"last"`
	// Failed is how many pulls failed at their first attempt since then. ServedPerMinute is the most that the registry served
	// within a minute.
	Failed          int `json:"failed,omitempty"`
	ServedPerMinute int `json:"servedPerMinute,omitempty"`
	// Busy is how long a pull took while many were in flight, and Calm how long one of the same image took beside few.
	Busy time.Duration `json:"busy,omitempty"`
	Calm time.Duration `json:"calm,omitempty"`
	// BytesPerSecond is what all nodes together got from a slow registry, at most.
	BytesPerSecond int64 `json:"bytesPerSecond,omitempty"`
}

// StartRate is what Pace has measured of a registry that throttles starts with imagePullPolicy Always, even on nodes that have the image.
type StartRate struct {
	// PerMinute is how many such starts Pace allows, after a Burst at once.
	PerMinute int `json:"perMinute"`
	Burst     int `json:"burst"`
	// OnlyFor is a namespace if only starts with its pull secrets were throttled.
	OnlyFor string `json:"onlyFor,omitempty"`
	// Last is when a start was last throttled.
	Last time.Time `json:"last"`
}

// AppliesTo reports whether the rate applies to pods with the pull secrets of a namespace, or to pods without any ("").
func (r StartRate) AppliesTo(namespace string) bool { return r.OnlyFor == "" || r.OnlyFor == namespace }
