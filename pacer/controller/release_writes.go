package controller

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// awaitReleasesFor is how long a cycle waits for its releases. It begins them within 2 s at most, and one usually takes milliseconds.
const awaitReleasesFor = 3 * time.Second

// releaseWrites writes the releases of each cycle. The cycle does not wait for those that hang in another team's webhook, because its
// heartbeat and all other namespaces would wait too. Only the cycle calls it.
type releaseWrites struct {
	wake func()
	// giveUp returns a channel that is ready when a cycle has waited long enough.
	giveUp func() <-chan time.Time

	late    []*releaseWrite
	lateIn  map[string]int // by namespace
	running sync.WaitGroup
}

type releaseWrite struct {
	start *start
	// claimed is set by whoever comes first: a worker that begins the write, or the cycle that gives it up.
	claimed atomic.Bool
	ended   atomic.Bool
}

// run begins writes for as long as isInTime says. It returns those that have ended, and those that were not begun. The others are late.
func (r *releaseWrites) run(ctx context.Context, starts []*start, write func(context.Context, *start) error, isInTime func() bool) (written, untried []*start) {
	writes := make([]releaseWrite, len(starts))
	for i, s := range starts {
		writes[i].start = s
	}
	done := make(chan struct{})
	var isLate atomic.Bool
	r.running.Go(func() {
		defer close(done)
		workqueue.ParallelizeUntil(ctx, patchesInFlight, len(writes), func(i int) {
			if w := &writes[i]; isInTime() && w.claimed.CompareAndSwap(false, true) {
				w.start.err = write(ctx, w.start)
				w.ended.Store(true)
				if isLate.Load() {
					r.wake()
				}
			}
		})
	})
	select {
	case <-done:
	case <-r.giveUp():
		isLate.Store(true)
	}
	for i := range writes {
		switch w := &writes[i]; {
		case w.claimed.CompareAndSwap(false, true):
			untried = append(untried, w.start)
		case w.ended.Load():
			written = append(written, w.start)
		default:
			r.late = append(r.late, w)
			r.lateIn[w.start.object.GetNamespace()]++
		}
	}
	return written, untried
}

// takeLate returns the late writes that have ended since the last call.
func (r *releaseWrites) takeLate() (written []*start) {
	clear(r.lateIn)
	r.late = slices.DeleteFunc(r.late, func(w *releaseWrite) bool {
		if !w.ended.Load() {
			r.lateIn[w.start.object.GetNamespace()]++
			return false
		}
		written = append(written, w.start)
		return true
	})
	return written
}

// isSlow reports whether so many releases hang in the namespace of an object that further ones wait.
func (r *releaseWrites) isSlow(object client.Object) bool {
	return r.lateIn[object.GetNamespace()] >= patchesInFlight
}
