package engine

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

const (
	// AssumedBoot is how long the nodes of a pool are taken to boot until one is seen to.
	AssumedBoot = time.Minute
	// longestBoot bounds a measured boot. Nearly all nodes boot in less.
	longestBoot = 5 * time.Minute
	// mostBootTimes bounds how many pools are remembered.
	mostBootTimes = 50
)

// BootTime is the shortest time that a pool took from a request for nodes until the first of them accepted pods. The shortest counts,
// because a node that arrives ahead of its quota is throttled, whereas one that comes late costs seconds.
type BootTime struct {
	Pool string        `json:"pool"` // its [Pool.Name]
	Took time.Duration `json:"took"`
}

// LeadTime returns how long before the quota of an account nodes are requested. A boot is little to save in a long window, and
// DaemonSets that start early are throttled. So nodes whose DaemonSets need that quota then wait until it is there.
func LeadTime(boot, window time.Duration, paysForDaemonSets bool) time.Duration {
	if paysForDaemonSets && window >= 10*longestBoot {
		return 0
	}
	return boot
}

// bootTimes records how long nodes boot. boot_watch.go measures that.
type bootTimes struct {
	took map[string]time.Duration // by the name of the pool
	// requestedAt has the pools to which nodes are coming. The time is zero once the first has come, or if the request was not seen.
	requestedAt map[core.PoolID]time.Time
	opened      []*node // the nodes that have begun to accept pods since the last decision
	seesChanges bool    // the first decision finds requests of any age
}

func (b *bootTimes) note(boot BootTime) {
	before, known := b.took[boot.Pool]
	if !known && len(b.took) >= mostBootTimes {
		return
	}
	if b.took == nil {
		b.took = map[string]time.Duration{}
	}
	b.took[boot.Pool] = min(max(boot.Took.Truncate(time.Second), time.Second), cmp.Or(before, longestBoot))
}

func (b *bootTimes) sorted() (all []BootTime) {
	for _, pool := range slices.Sorted(maps.Keys(b.took)) {
		all = append(all, BootTime{Pool: pool, Took: b.took[pool]})
	}
	return all
}
