package engine

import (
	"cmp"
	"time"
)

// ParkAfter is longer than a node takes to boot: 45 s (median) with Karpenter, 120 s with cluster-autoscaler.
const ParkAfter = 3 * time.Minute

// Config holds the constants of an engine. The zero value is the default.
type Config struct {
	Seed uint64 `json:"seed"` // feeds the jitter of probes
	// ParkAfter is how long a released pod may stay Unschedulable before its cost stops blocking
	// others. The cost counts again when the pod is bound. Default ParkAfter.
	ParkAfter time.Duration `json:"parkAfter,omitempty"`
	// RefusedPause is how long a group waits after the API server refused a release. Default 10 s.
	RefusedPause time.Duration `json:"refusedPause,omitempty"`
	// Aged is how long a group may wait behind groups that start more pods per unit. After that
	// the oldest goes first. Default 10 min.
	Aged time.Duration `json:"aged,omitempty"`
}

func (c Config) withDefaults() Config {
	c.ParkAfter = cmp.Or(max(c.ParkAfter, 0), ParkAfter)
	c.RefusedPause = cmp.Or(max(c.RefusedPause, 0), 10*time.Second)
	c.Aged = cmp.Or(max(c.Aged, 0), 10*time.Minute)
	return c
}
