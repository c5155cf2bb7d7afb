package controller

import (
	"context"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

const (
	// writesPerNamespace leaves capacity for others beside a tenant whose webhooks are slow.
	writesPerNamespace = 32
	// writeWithin is the API server's own limit for a request.
	writeWithin = time.Minute
)

// backgroundWrites runs writes beside the cycles, because each webhook of another team may take 30 s to answer. Only the cycle calls it.
type backgroundWrites struct {
	wake func()

	underWay inspect.Index[string, types.UID, bool] // by namespace
	count    int
	running  sync.WaitGroup

	mu    sync.Mutex
	ended []endedWrite
}

type endedWrite struct {
	object client.Object
	done   func()
}

// begin starts a write, unless one for the same object is under way or there are too many. It reports whether it did. A later call
// of finish passes the result to done.
func (b *backgroundWrites) begin(ctx context.Context, object client.Object, write func(context.Context) error, done func(error)) bool {
	others := b.underWay[object.GetNamespace()]
	if others[object.GetUID()] || len(others) >= writesPerNamespace || b.count >= engine.MostWrites {
		return false
	}
	b.underWay.Note(object.GetNamespace(), object.GetUID(), true, true)
	b.count++
	b.running.Go(func() {
		ctx, cancel := context.WithTimeout(ctx, writeWithin)
		defer cancel()
		err := write(ctx)
		b.mu.Lock()
		b.ended = append(b.ended, endedWrite{object: object, done: func() { done(err) }})
		b.mu.Unlock()
		b.wake()
	})
	return true
}

// finish passes on the results that have arrived.
func (b *backgroundWrites) finish() {
	b.mu.Lock()
	ended := b.ended
	b.ended = nil
	b.mu.Unlock()
	for _, w := range ended {
		b.underWay.Note(w.object.GetNamespace(), w.object.GetUID(), true, false)
		b.count--
		w.done()
	}
}
