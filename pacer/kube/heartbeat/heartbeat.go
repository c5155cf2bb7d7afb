// Package heartbeat tells the parts of Pace whether others are alive. A writer renews a Lease after it has done work,
// and a reader tells how old that is.
//
// What it does not do: it elects nobody and takes no lock. It also does not trust clocks. The age of a Lease is how
// long the reader has not seen it change. The time that is written in it counts only if the reader has never seen it
// change. So clocks that differ, or that are set, make no living writer look dead and no dead one alive.
package heartbeat

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/refusal"
)

// A heartbeat younger than Fresh is a sign of life. If it is older than Gone, nobody will come back without help. In
// between nothing new is held, and what is held waits.
const (
	Fresh = 30 * time.Second
	Gone  = v1alpha1.FailsafeAfter
)

// watchFirst is how long a reader must watch a Lease before it believes the time in it. A living writer renews it
// several times meanwhile.
const watchFirst = 20 * time.Second

// Watch tells the age of one Lease. It must see the Lease every few seconds at least. Times must have a monotonic
// reading, as those of time.Now have. It is safe for concurrent use.
type Watch struct {
	mu       sync.Mutex
	renewed  time.Time // the time in the Lease; zero: there is none
	since    time.Time // when we saw it first
	lookedAt time.Time // when we last looked at the Lease
	// sawChange: the Lease has changed while we watched it.
	sawChange bool
	refusals  string // the annotation of the Lease, as last seen
}

// See takes in the Lease as it is now. Nil: there is none.
func (w *Watch) See(lease *coordinationv1.Lease, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	watching := !w.since.IsZero() && now.Sub(w.lookedAt) < watchFirst
	w.lookedAt = now
	lease = cmp.Or(lease, &coordinationv1.Lease{})
	w.refusals = lease.Annotations[refusal.Annotation]
	var renewed time.Time
	if lease.Spec.RenewTime != nil {
		renewed = lease.Spec.RenewTime.Time
	}
	if watching && renewed.Equal(w.renewed) {
		return
	}
	// If we paused, we cannot tell when the Lease changed. If it did not, the writer may have been cut off as we
	// were.
	w.sawChange = watching && !renewed.IsZero()
	w.renewed, w.since = renewed, now
}

// Read reads the Lease and takes it in.
func (w *Watch) Read(ctx context.Context, from client.Reader, name client.ObjectKey, now time.Time) error {
	var lease coordinationv1.Lease
	if err := from.Get(ctx, name, &lease); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("reading the heartbeat: %w", err)
	}
	w.See(&lease, now) // a Lease that is not there was never renewed
	return nil
}

// Fresh reports whether work was done a short while ago. If that is not sure, it returns false.
func (w *Watch) Fresh(now time.Time) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.renewed.IsZero() {
		return false
	}
	age := now.Sub(w.since)
	if !w.sawChange {
		age = max(age, now.Sub(w.renewed))
	}
	return age < Fresh
}

// Renewed returns when we last saw that work was done. Zero: we never did.
func (w *Watch) Renewed() time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.sawChange {
		return time.Time{}
	}
	return w.since
}

// Refusals returns what the writer last reported about rejected releases.
func (w *Watch) Refusals() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.refusals
}

// Gone reports whether nobody works any more, and since when. If that is not sure, it returns false.
func (w *Watch) Gone(now time.Time) (since time.Time, gone bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.since.IsZero() {
		return time.Time{}, false
	}
	watched := now.Sub(w.since)
	silent := watched
	if !w.renewed.IsZero() && !w.sawChange && watched >= watchFirst {
		silent = max(silent, now.Sub(w.renewed))
	}
	return now.Add(-silent), silent >= Gone
}

// Every is the least time between two renewals. The controller runs a cycle at least every 5 s, so a heartbeat is
// never older than 10 s while cycles complete.
const Every = 3 * time.Second

// Writer renews a Lease. It is not safe for concurrent use.
type Writer struct {
	Client client.Client
	Live   client.Reader // reads from the API server, and not from a cache
	// Lease is what is renewed, Identity the name of the writer, Version its version for those who read what it
	// wrote.
	Lease    client.ObjectKey
	Identity string
	Version  string
	// Refusals is the writer's report about rejected releases. The next renewal publishes it.
	Refusals string

	renewedAt time.Time
}

// Beat notes that work was done now.
func (w *Writer) Beat(ctx context.Context, now time.Time) error {
	if since := now.Sub(w.renewedAt); since >= 0 && since < Every {
		return nil
	}
	if err := w.write(ctx, now); err != nil {
		return fmt.Errorf("renewing Lease %s: %w", w.Lease.Name, err)
	}
	w.renewedAt = now
	return nil
}

func (w *Writer) write(ctx context.Context, now time.Time) error {
	lease := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: w.Lease.Namespace, Name: w.Lease.Name}}
	err := w.Live.Get(ctx, w.Lease, lease)
	if w.Version != "" {
		metav1.SetMetaDataAnnotation(&lease.ObjectMeta, v1alpha1.AnnotationVersion, w.Version)
	}
	delete(lease.Annotations, refusal.Annotation)
	if w.Refusals != "" {
		metav1.SetMetaDataAnnotation(&lease.ObjectMeta, refusal.Annotation, w.Refusals)
	}
	lease.Spec.HolderIdentity, lease.Spec.LeaseDurationSeconds, lease.Spec.RenewTime = &w.Identity, new(int32(Fresh/time.Second)), new(metav1.NewMicroTime(now))
	switch {
	case err == nil:
		return w.Client.Update(ctx, lease, client.FieldOwner(v1alpha1.FieldManager))
	case apierrors.IsNotFound(err):
		return w.Client.Create(ctx, lease, client.FieldOwner(v1alpha1.FieldManager))
	}
	return err
}
