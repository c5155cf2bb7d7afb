package webhook

import (
	"maps"
	"sync"
	"time"
)

// sharedFor is how long the requests that a rollout makes at the same time get the same answer.
const sharedFor = 5 * time.Second

// recent computes an answer once for all requests of a rollout that arrive together. Its zero value is ready, and it is safe for
// concurrent use.
type recent[V any] struct {
	mu      sync.Mutex
	answers map[rollout]*recentAnswer[V]
}

type recentAnswer[V any] struct {
	askedAt time.Time
	value   V
	// computed is closed once the first caller has returned. The others do not wait on a mutex, which would stop the clock of a
	// testing/synctest bubble while that caller waits for the API server.
	computed chan struct{}
}

// get returns what compute returns, or has returned for the same rollout a moment ago.
func (r *recent[V]) get(now time.Time, key rollout, compute func() V) V {
	r.mu.Lock()
	maps.DeleteFunc(r.answers, func(_ rollout, a *recentAnswer[V]) bool { return now.Sub(a.askedAt) >= sharedFor })
	answer, known := r.answers[key]
	if !known {
		answer = &recentAnswer[V]{askedAt: now, computed: make(chan struct{})}
		if r.answers == nil {
			r.answers = map[rollout]*recentAnswer[V]{}
		}
		r.answers[key] = answer
	}
	r.mu.Unlock()
	if known {
		<-answer.computed
		return answer.value
	}
	defer close(answer.computed)
	answer.value = compute()
	return answer.value
}
