package quota

import (
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// Settings are the rules for one account. A field that is zero means its default, where it has one.
type Settings struct {
	// Fixed is a declared limit, for registries that send no headers. Nil: the limit is read.
	Fixed *Fixed `json:"fixed,omitempty"`
	// ReservePercent: classes batch and ci leave three times this percentage of the limit, rounded down.
	// RollbackReserve: they also leave capacity for rollbacks.
	ReservePercent  int  `json:"reservePercent,omitempty"`
	RollbackReserve bool `json:"rollbackReserve,omitempty"`
	// ProbeInterval is the time between probes while work waits. Default: 20 s, or a sixtieth of the window where
	// that is less. ProbeIdle is the same while nothing waits. Default: 5 min.
	ProbeInterval time.Duration `json:"probeInterval,omitempty"`
	ProbeIdle     time.Duration `json:"probeIdle,omitempty"`
	// Fraction is the part of the account that this cluster may spend, where clusters share one: a part of what a probe
	// result says is left, or of the limit where the limit cannot be read. Zero means all. Guard is kept back on top.
	Fraction float64    `json:"fraction,omitempty"`
	Guard    core.Units `json:"guard,omitempty"`
	// MaxPerWindow caps what this cluster spends in a window. Zero: no cap.
	MaxPerWindow core.Units `json:"maxPerWindow,omitempty"`
	// Mirrored: nodes ask a mirror first. So pulls that do not show on the account are no sign that the probe results
	// belong to another identity.
	Mirrored bool `json:"mirrored,omitempty"`
	// Peers: nodes serve each other the images that one of them has.
	Peers bool `json:"peers,omitempty"`
}

// Fixed is a declared limit: Pulls per Window, or Rate per second up to Burst. It counts pulls, however many
// manifests each asks for, unless Requests is set.
type Fixed struct {
	Pulls  core.Units    `json:"pulls,omitempty"`
	Window time.Duration `json:"window,omitempty"`
	Rate   float64       `json:"rate,omitempty"`
	Burst  core.Units    `json:"burst,omitempty"`
	// Requests says that a unit is an HTTP request.
	Requests bool `json:"requests,omitempty"`
}

const (
	// shortWindow is the longest window of a limit that protects a registry from load. A longer one rations its use.
	shortWindow = 5 * time.Minute
	// briefWindow is the longest window that may pass between the release of a pod and the end of its pull. Units that were kept
	// for all that time would be missing for several windows.
	briefWindow = 15 * time.Second
)

// IsShort reports whether a window is known, and lasts a few minutes at most.
func IsShort(window time.Duration) bool { return window > 0 && window <= shortWindow }

// Reserve returns what a class leaves of a limit, apart from what it leaves for rollbacks.
func (s Settings) Reserve(class core.Class, limit core.Units) core.Units {
	if !leavesReserve(class) {
		return 0
	}
	return limit * 3 * core.Units(s.ReservePercent) / 100
}

// leavesReserve reports whether a class leaves the reserves to more urgent ones.
func leavesReserve(class core.Class) bool { return class > core.ClassRollout }
