//go:build linux

package main

import (
	"context"
	"errors"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/pullpace/pace/test/cluster/slot"
	"github.com/pullpace/pace/test/e2e/stage"
)

const (
	// busyAbove is the share of processor time above which no further case starts. The rest is for the bursts of those that run.
	busyAbove = 0.8
	// watchedFor is long enough for the case that started last to show in the load.
	watchedFor = 2 * time.Second
	// looksKept is over how many looks the load must be low too, so that a short lull does not start more than the machine can carry.
	looksKept = 4
	// clusterMemory is ample for a cluster of four nodes with its pods, in bytes.
	clusterMemory = 5 << 29
)

// loadMeter remembers the processor times at its last looks, the oldest first.
type loadMeter struct{ looks []procfs.CPUStat }

// isBusy watches the processors for a moment. If it cannot, it takes them for busy.
func (m *loadMeter) isBusy(ctx context.Context) bool {
	before, errBefore := processorTimes()
	interrupted := stage.Pass(ctx, watchedFor)
	after, errAfter := processorTimes()
	return errors.Join(errBefore, interrupted, errAfter) != nil || m.add(before, after) > busyAbove
}

// add records a look. It returns the used share during that look or since the oldest, whichever is higher.
func (m *loadMeter) add(before, after procfs.CPUStat) float64 {
	m.looks = append(m.looks, before)
	m.looks = m.looks[max(len(m.looks)-looksKept, 0):]
	return max(usedShare(before, after), usedShare(m.looks[0], after))
}

func processorTimes() (procfs.CPUStat, error) {
	proc, err := procfs.NewDefaultFS()
	if err != nil {
		return procfs.CPUStat{}, err
	}
	stat, err := proc.Stat()
	return stat.CPUTotal, err
}

// usedShare counts the time of programs with a low priority as used. Linux lets them give way only within their own cgroup or
// autogroup, so a compiler in another terminal takes its full share.
func usedShare(before, after procfs.CPUStat) float64 {
	used := func(s procfs.CPUStat) float64 { return s.User + s.Nice + s.System + s.IRQ + s.SoftIRQ }
	all := func(s procfs.CPUStat) float64 { return used(s) + s.Idle + s.Iowait }
	return (used(after) - used(before)) / (all(after) - all(before))
}

// clustersThatFit returns for how many clusters the machine has memory. One slot stays free for the case that starts a second cluster.
func clustersThatFit() int {
	var info unix.Sysinfo_t
	if unix.Sysinfo(&info) != nil {
		return 1
	}
	fit := uint64(info.Totalram) * uint64(info.Unit) / clusterMemory
	return min(max(int(fit), 1), slot.Count-1)
}
