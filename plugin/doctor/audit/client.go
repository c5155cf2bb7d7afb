package audit

import (
	"context"
	"errors"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/pullpace/pace/pacer/kube/imagecheck"
	"github.com/pullpace/pace/pacer/registry"
)

const (
	// maxRedirects allows for k8s.gcr.io, which leads to registry.k8s.io, and from there to a regional registry.
	maxRedirects = 3
	// maxRetries is how often a question is repeated after a 429, if the limit lifts within maxRetryAfter.
	maxRetries    = 3
	maxRetryAfter = 5 * time.Second
)

// anonymousClients has a client without credentials for each registry. It is safe for concurrent use.
type anonymousClients struct {
	config registry.Config // without a host

	mu     sync.Mutex
	byHost map[string]*anonymousClient
}

// anonymousClient asks one registry within its limit per second, and follows redirects as a node does. A client of the target asks
// there, so each token goes only to the registry that has asked for it.
type anonymousClient struct {
	all      *anonymousClients
	client   *registry.Client
	interval time.Duration
	pace     *rate.Limiter
	// limitsPulls says that reading an index would use quota.
	limitsPulls bool
}

func (all *anonymousClients) of(host string) (*anonymousClient, error) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if isNodeLocal(host) {
		return nil, errors.New("its registry has an address that only nodes can use")
	}
	if all.byHost[host] == nil {
		config := all.config
		config.Host = host
		client, err := registry.New(config)
		if err != nil {
			return nil, err
		}
		interval := imagecheck.Interval(host)
		all.byHost[host] = &anonymousClient{
			all: all, client: client, interval: interval, pace: rate.NewLimiter(rate.Every(interval), 1), limitsPulls: imagecheck.LimitsPulls(host),
		}
	}
	return all.byHost[host], nil
}

// Shape implements imagecheck.Asker.
func (c *anonymousClient) Shape(ctx context.Context, ref string) (manifests int, digest string, err error) {
	image, err := c.Inspect(ctx, ref)
	return image.Manifests, image.Digest, err
}

// Inspect is [registry.Client.Inspect].
func (c *anonymousClient) Inspect(ctx context.Context, ref string) (image registry.Image, err error) {
	err = c.follow(ctx, ref, func(at *anonymousClient, ref string) (err error) {
		image, err = at.client.Inspect(ctx, ref)
		image.NoLimit = image.NoLimit && !at.limitsPulls
		return err
	})
	return image, err
}

// Platforms is [registry.Client.Platforms].
func (c *anonymousClient) Platforms(ctx context.Context, ref string) (platforms []registry.Platform, err error) {
	err = c.follow(ctx, ref, func(at *anonymousClient, ref string) (err error) {
		platforms, err = at.client.Platforms(ctx, ref)
		return err
	})
	return platforms, err
}

// follow repeats a question until it is neither redirected nor briefly throttled.
func (c *anonymousClient) follow(ctx context.Context, ref string, ask func(at *anonymousClient, ref string) error) error {
	for redirects, retries := 0, 0; ; {
		if err := c.pace.Wait(ctx); err != nil {
			return err
		}
		err := ask(c, ref)
		if moved, ok := errors.AsType[*registry.MovedError](err); ok && redirects < maxRedirects {
			target, unusable := c.all.of(moved.Host)
			if unusable != nil {
				return err
			}
			c, ref = target, moved.Image
			redirects++
			continue
		}
		throttled, ok := errors.AsType[*registry.ThrottledError](err)
		if !ok || retries == maxRetries {
			return err
		}
		wait := max(throttled.RetryAfter, c.interval)
		if wait == 0 || wait > maxRetryAfter {
			return err
		}
		retries++
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
