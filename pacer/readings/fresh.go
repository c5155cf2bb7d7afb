package readings

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube"
)

const (
	// freshFor is how long an answer stands for all deletions of a rollout.
	freshFor = 3 * time.Second
	// answersWithin is how long a registry may take before it counts as not answering. The API server waits 5 s for the webhook.
	answersWithin = 2500 * time.Millisecond
	// freshPerSecond and freshAtOnce bound the requests that tenants can cause. One upgrade of a large chart must fit.
	freshPerSecond = 20
	freshAtOnce    = 200
)

// FreshProbes asks a registry for an image just before a running pod is deleted for it. An idle account is probed only every few
// minutes, so the books may not know yet that the registry is down, or that others have used up the quota. It is safe for concurrent
// use.
type FreshProbes struct {
	open   Open
	reader client.Reader
	now    func() time.Time
	pace   *rate.Limiter

	mu     sync.Mutex
	recent map[kube.Budgeted]*freshProbe
}

type freshProbe struct {
	sentAt time.Time
	answer func() freshAnswer // waits for the registry
}

// freshAnswer is the risk for a node that has the image and only asks again, and for one that must download it.
type freshAnswer struct{ head, download pullfirst.Risk }

// NewFreshProbes returns a FreshProbes that has asked nothing.
func NewFreshProbes(open Open, reader client.Reader, now func() time.Time) *FreshProbes {
	return &FreshProbes{open: open, reader: reader, now: now, pace: rate.NewLimiter(freshPerSecond, freshAtOnce), recent: map[kube.Budgeted]*freshProbe{}}
}

// Risk returns why a pull of an image would fail now, or nothing. download is false if the node has the image. It sends one HEAD,
// unless the registry charges for that.
func (f *FreshProbes) Risk(ctx context.Context, image kube.Budgeted, download bool) pullfirst.Risk {
	probe := f.probeOf(ctx, image)
	switch {
	case probe == nil:
		return ""
	case download:
		return probe.answer().download
	}
	return probe.answer().head
}

// probeOf returns the recent probe of an image, or begins one. It returns nil if too many were sent.
func (f *FreshProbes) probeOf(ctx context.Context, image kube.Budgeted) *freshProbe {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := f.now()
	maps.DeleteFunc(f.recent, func(_ kube.Budgeted, p *freshProbe) bool { return now.Sub(p.sentAt) >= freshFor })
	if f.recent[image] == nil && f.pace.AllowN(now, 1) {
		shared := context.WithoutCancel(ctx) // other requests wait for the same answer
		f.recent[image] = &freshProbe{sentAt: now, answer: sync.OnceValue(func() freshAnswer { return f.ask(shared, image) })}
	}
	return f.recent[image]
}

func (f *FreshProbes) ask(ctx context.Context, image kube.Budgeted) freshAnswer {
	ctx, cancel := context.WithTimeout(ctx, answersWithin)
	defer cancel()
	logger := log.FromContext(ctx).V(1).WithValues("image", image.Image, "budget", image.Budget)
	var budget v1alpha1.PullBudget
	if err := f.reader.Get(ctx, client.ObjectKey{Name: image.Budget}, &budget); err != nil {
		logger.Info("image not probed", "cause", err.Error())
		return freshAnswer{}
	}
	if budget.ProbesCharged() {
		return freshAnswer{}
	}
	asker, err := f.open(ctx, &budget)
	if err != nil {
		logger.Info("image not probed", "cause", err.Error())
		return freshAnswer{}
	}
	seen, err := asker.Probe(ctx, string(image.Image))
	if err != nil {
		logger.Info("probe of an image failed", "cause", err.Error())
		if seen.SentAt.IsZero() { // no request was sent, as for an image that is named by its mirror
			return freshAnswer{}
		}
	}
	return riskOf(seen, image, &budget)
}

// riskOf returns what an answer means for a kubelet. A wrong guess of a risk costs a few seconds, because the pre-pull then
// succeeds. But a refusal is no risk: Pace usually lacks the pod's credentials, and would hold every rollout of a private image.
func riskOf(seen quota.Observation, image kube.Budgeted, budget *v1alpha1.PullBudget) freshAnswer {
	wasReached := slices.ContainsFunc(budget.Status.Accounts, func(a v1alpha1.AccountStatus) bool { return a.SentAt != nil })
	switch {
	case seen.Status == http.StatusNotFound:
		return freshAnswer{head: pullfirst.ImageMissing, download: pullfirst.ImageMissing}
	case seen.Status >= http.StatusInternalServerError, seen.Status == 0 && wasReached: // otherwise only the nodes may have a route
		return freshAnswer{head: pullfirst.RegistryFails, download: pullfirst.RegistryFails}
	case !asksAsKubelet(image, budget):
	case seen.Status == http.StatusTooManyRequests:
		return freshAnswer{head: pullfirst.QuotaShort, download: pullfirst.QuotaShort}
	case seen.Header.HasRemaining && seen.Header.Remaining < quota.MaxPerPull:
		return freshAnswer{download: pullfirst.QuotaShort}
	}
	return freshAnswer{}
}
