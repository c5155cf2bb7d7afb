package imagecheck

import (
	"context"
	"fmt"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// AtOnce is how many pods check at the same time. A kubelet allows 5 pulls per second by default.
const AtOnce = 4

// maxRejections is how often a round tries credentials that have never worked. Registries lock out a client after failed logins,
// and its sound pulls then fail too.
const maxRejections = 10

// AskAll asks a node about each use, which must have a copy that may be asked. It calls done with each answer, one call at a time. It ends early if ctx
// does, or if a pod cannot be deleted. No pod exists when it returns, unless the error names one.
func (n Nodes) AskAll(ctx context.Context, uses []*Use, done func(*Use, NodeAnswer)) error {
	r := round{throttled: map[string]bool{}, rejections: map[login]int{}, accepted: map[login]bool{}}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(AtOnce)
	for _, use := range uses {
		group.Go(func() (err error) {
			answer := NodeAnswer{Why: r.whySkipped(use)}
			if answer.Why == "" && ctx.Err() == nil {
				answer, err = n.ask(ctx, use)
			}
			if ctx.Err() == nil {
				r.note(use, answer, done)
			}
			return err
		})
	}
	return group.Wait()
}

// round remembers the answers after which further checks would do harm.
type round struct {
	mu         sync.Mutex
	throttled  map[string]bool // by registry
	rejections map[login]int
	accepted   map[login]bool
}

type login struct {
	host        string
	credentials Credentials
}

func (r *round) whySkipped(use *Use) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	l := login{host: use.Host, credentials: use.Key.Credentials}
	switch {
	case r.throttled[use.Host]:
		return "no node was asked, because the registry throttled an earlier check"
	case r.rejections[l] >= maxRejections && !r.accepted[l]:
		return fmt.Sprintf("no node was asked, because the registry rejected the same credentials for %d other images", maxRejections)
	}
	return ""
}

func (r *round) note(use *Use, answer NodeAnswer, done func(*Use, NodeAnswer)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	l := login{host: use.Host, credentials: use.Key.Credentials}
	switch {
	case answer.throttled:
		r.throttled[use.Host] = true
	case answer.Pulled:
		r.accepted[l] = true
	case answer.Failure == feedback.Auth:
		r.rejections[l]++
	}
	done(use, answer)
}

// SparedQuota is the answer for a check that was left out because it would use quota.
func SparedQuota() NodeAnswer {
	return NodeAnswer{Why: "no node was asked, to leave the registry's quota to pulls"}
}

// Allowance returns how many checks that use quota a PullBudget can spare: as many as new pods may pull without waiting.
func Allowance(b *v1alpha1.PullBudget) int64 { return b.Headroom() / int64(quota.MaxPerPull) }
