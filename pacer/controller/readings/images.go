package readings

import (
	"context"
	"errors"
	"sync"
	"time"

	"golang.org/x/time/rate"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/imagecheck"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/registry"
)

// Whoever may create pods may make up images, so we bound what is remembered and asked.
const (
	maxImages       = 4096
	imagesPerSecond = 5
)

// How long an answer counts.
const (
	shapeLasts   = 24 * time.Hour
	unknownLasts = time.Minute      // no answer
	missingLasts = 10 * time.Second // the registry has no such image, but it may be pushed at any moment
)

// Images knows what images are made of, for prices. Every replica has one. If it does not remember an image, it asks
// the registry with one free HEAD. It is safe for concurrent use.
type Images struct {
	open   Open
	reader client.Reader
	now    func() time.Time
	pace   *rate.Limiter

	mu    sync.Mutex
	known map[ruleset.Budgeted]*shape
}

// shape is what an image is made of.
type shape struct {
	manifests int
	exempt    bool          // the rate limit does not apply to it
	until     time.Time     // how long that counts
	looked    chan struct{} // is closed when the registry was asked
}

// NewImages returns an Images that knows none yet.
func NewImages(open Open, reader client.Reader, now func() time.Time) *Images {
	return &Images{open: open, reader: reader, now: now, pace: rate.NewLimiter(imagesPerSecond, imagesPerSecond), known: map[ruleset.Budgeted]*shape{}}
}

// Manifests returns how many manifests an image is made of, or v1alpha1.NoImage if there is no such image. Zero: that
// is not known before ctx ends. A later call may know it.
func (q *Images) Manifests(ctx context.Context, image ruleset.Budgeted) int {
	q.mu.Lock()
	s, now := q.known[image], q.now()
	if s == nil || !now.Before(s.until) {
		if !q.pace.AllowN(now, 1) {
			q.mu.Unlock()
			return 0
		}
		if len(q.known) >= maxImages {
			clear(q.known) // rare, and costs only another HEAD
		}
		s = &shape{until: now.Add(unknownLasts), looked: make(chan struct{})}
		q.known[image] = s
		go q.look(context.WithoutCancel(ctx), image, s) // it ends when the registry has had its time to answer
	}
	q.mu.Unlock()
	select {
	case <-s.looked:
		return s.manifests
	case <-ctx.Done():
		return 0
	}
}

// Exempt reports whether an image is known to be exempt from the rate limit. It asks nobody: call Manifests first.
func (q *Images) Exempt(image ruleset.Budgeted) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	s := q.known[image]
	return s != nil && s.exempt
}

func (q *Images) look(ctx context.Context, image ruleset.Budgeted, s *shape) {
	defer close(s.looked)
	var budget v1alpha1.PullBudget
	if err := q.reader.Get(ctx, client.ObjectKey{Name: image.Budget}, &budget); err != nil {
		log.FromContext(ctx).V(1).Info("image not inspected", "image", image.Image, "budget", image.Budget, "cause", err.Error())
		return
	}
	if budget.ProbesCharged() {
		return
	}
	answer, err := q.open.shape(ctx, image.Image, &budget)
	n, lasts := answer.Manifests, shapeLasts
	if errors.Is(err, registry.ErrNoImage) && imagecheck.AppliesToKubelets(image, &budget) {
		n, lasts = v1alpha1.NoImage, missingLasts
	} else if err != nil {
		log.FromContext(ctx).V(1).Info("image not inspected", "image", image.Image, "budget", image.Budget, "cause", err.Error())
		return
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	s.manifests, s.until = n, q.now().Add(lasts)
	s.exempt = answer.Exempt
}
