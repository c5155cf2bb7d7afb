package apiserver

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"
)

// A watcher delivers changes in order, each after its lag. Its queue has no limit.
type watcher struct {
	selection selection
	lag       time.Duration
	result    chan watch.Event
	stopped   <-chan struct{}
	stop      context.CancelFunc

	mu     sync.Mutex
	queue  []delayedEvent
	queued chan struct{}
}

type delayedEvent struct {
	event watch.Event
	dueAt time.Time
}

// drawLag lets one watch in ten fall behind the others, as on a busy machine. That decides the order in which caches learn of changes.
func drawLag() time.Duration {
	if rand.IntN(10) == 0 {
		return 20*time.Millisecond + rand.N(130*time.Millisecond)
	}
	return drawLatency()
}

func drawLatency() time.Duration { return time.Millisecond + rand.N(4*time.Millisecond) }

func (s *resourceStorage) Watch(ctx context.Context, key string, options storage.ListOptions) (watch.Interface, error) {
	from, err := s.Versioner().ParseResourceVersion(options.ResourceVersion)
	if err != nil {
		return nil, err
	}
	d := s.database()
	d.mu.Lock()
	defer d.mu.Unlock()
	t := d.table(s.prefix)
	streamsList := options.SendInitialEvents != nil && *options.SendInitialEvents
	if from != 0 && from < t.compacted && !streamsList {
		return nil, apierrors.NewResourceExpired(fmt.Sprintf("too old resource version: %d (%d)", from, t.compacted))
	}
	ctx, stop := context.WithCancel(ctx)
	w := &watcher{
		selection: selectionOf(key, options), lag: drawLag(),
		result: make(chan watch.Event), stopped: ctx.Done(), stop: stop, queued: make(chan struct{}, 1),
	}
	if streamsList || from == 0 {
		for _, object := range t.selected(w.selection) {
			w.enqueue(watch.Added, object)
		}
		from = d.revision
	}
	if streamsList {
		bookmark := s.newObject()
		setRevision(bookmark, d.revision)
		if err := storage.AnnotateInitialEventsEndBookmark(bookmark); err != nil {
			stop()
			return nil, err
		}
		w.enqueue(watch.Bookmark, bookmark)
	}
	for _, c := range t.changes {
		if c.revision > from {
			w.notify(c)
		}
	}
	t.watchers = append(t.watchers, w)
	go w.deliver()
	return w, nil
}

func (w *watcher) ResultChan() <-chan watch.Event { return w.result }

func (w *watcher) Stop() { w.stop() }

func (w *watcher) isStopped() bool {
	select {
	case <-w.stopped:
		return true
	default:
		return false
	}
}

// notify reports an object that leaves the selection as deleted, and one that enters it as added.
func (w *watcher) notify(c change) {
	matched := w.selection.matches(c.key, c.previous)
	matches := w.selection.matches(c.key, c.next)
	switch {
	case matched && matches:
		w.enqueue(watch.Modified, c.next.object.DeepCopyObject())
	case matches:
		w.enqueue(watch.Added, c.next.object.DeepCopyObject())
	case matched:
		last := c.previous.object.DeepCopyObject()
		setRevision(last, c.revision)
		w.enqueue(watch.Deleted, last)
	}
}

func (w *watcher) enqueue(kind watch.EventType, object runtime.Object) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.queue = append(w.queue, delayedEvent{event: watch.Event{Type: kind, Object: object}, dueAt: time.Now().Add(w.lag)})
	select {
	case w.queued <- struct{}{}:
	default:
	}
}

func (w *watcher) deliver() {
	defer close(w.result)
	for {
		select {
		case <-w.stopped:
			return
		case <-w.queued:
		}
		w.mu.Lock()
		events := w.queue
		w.queue = nil
		w.mu.Unlock()
		for _, e := range events {
			time.Sleep(time.Until(e.dueAt))
			select {
			case <-w.stopped:
				return
			case w.result <- e.event:
			}
		}
	}
}
