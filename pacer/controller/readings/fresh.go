package readings

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/deletions"
	"github.com/pullpace/pace/pacer/kube/imagecheck"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// freshPerSecond and freshAtOnce bound the requests that tenants can cause. One upgrade of a large chart must fit.
const (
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
	recent map[ruleset.Budgeted]*freshProbe
}

type freshProbe struct {
	sentAt time.Time
	answer func() pullfirst.Answer // waits for the registry
}

// NewFreshProbes returns a FreshProbes that has asked nothing.
func NewFreshProbes(open Open, reader client.Reader, now func() time.Time) *FreshProbes {
	return &FreshProbes{open: open, reader: reader, now: now, pace: rate.NewLimiter(freshPerSecond, freshAtOnce), recent: map[ruleset.Budgeted]*freshProbe{}}
}

// Risk returns why a pull of an image would fail now, or nothing. download is false if the node has the image. It sends one HEAD,
// unless the registry charges for that.
func (f *FreshProbes) Risk(ctx context.Context, image ruleset.Budgeted, download bool) pullfirst.Risk {
	probe := f.probeOf(ctx, image)
	if probe == nil {
		return ""
	}
	return probe.answer().Risk(download)
}

// Check returns the first image of a replacement that its registry does not serve. It waits if too many probes were sent, because
// an empty result may end a hold.
func (f *FreshProbes) Check(ctx context.Context, request deletions.ProbeRequest) (result deletions.ProbeResult, err error) {
	for _, probed := range request.Images {
		if err := f.pace.Wait(ctx); err != nil {
			return result, fmt.Errorf("waiting to probe %s: %w", probed.Image.Image, err)
		}
		risk := f.ask(ctx, probed.Image).Risk(false)
		running := probed.Image
		running.Image = probed.Running
		switch {
		case risk == pullfirst.ImageMissing && running.Image != "" && f.ask(ctx, running).Missing: // the repository is hidden
		case risk == pullfirst.QuotaShort:
			result.Risk = risk
		case risk != "":
			return deletions.ProbeResult{Image: probed.Image.Image, Risk: risk}, ctx.Err()
		}
	}
	return result, ctx.Err()
}

// probeOf returns the recent probe of an image, or begins one. It returns nil if too many were sent.
func (f *FreshProbes) probeOf(ctx context.Context, image ruleset.Budgeted) *freshProbe {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := f.now()
	maps.DeleteFunc(f.recent, func(_ ruleset.Budgeted, p *freshProbe) bool { return now.Sub(p.sentAt) >= pullfirst.AnswerValidFor })
	if f.recent[image] == nil && f.pace.AllowN(now, 1) {
		shared := context.WithoutCancel(ctx) // other requests wait for the same answer
		f.recent[image] = &freshProbe{sentAt: now, answer: sync.OnceValue(func() pullfirst.Answer { return f.ask(shared, image) })}
	}
	return f.recent[image]
}

func (f *FreshProbes) ask(ctx context.Context, image ruleset.Budgeted) pullfirst.Answer {
	ctx, cancel := context.WithTimeout(ctx, pullfirst.AnswerWithin)
	defer cancel()
	logger := log.FromContext(ctx).V(1).WithValues("image", image.Image, "budget", image.Budget)
	var budget v1alpha1.PullBudget
	if err := f.reader.Get(ctx, client.ObjectKey{Name: image.Budget}, &budget); err != nil {
		logger.Info("image not probed", "cause", err.Error())
		return pullfirst.Answer{}
	}
	if budget.ProbesCharged() {
		return pullfirst.Answer{}
	}
	asker, err := f.open(ctx, &budget)
	if err != nil {
		logger.Info("image not probed", "cause", err.Error())
		return pullfirst.Answer{}
	}
	seen, err := asker.Probe(ctx, string(image.Image))
	if err != nil {
		logger.Info("probe of an image failed", "cause", err.Error())
		if seen.SentAt.IsZero() { // no request was sent, as for an image that is named by its mirror
			return pullfirst.Answer{}
		}
	}
	return answerOf(seen, image, &budget)
}

// answerOf returns what a probe shows of a kubelet's pull.
func answerOf(seen quota.Observation, image ruleset.Budgeted, budget *v1alpha1.PullBudget) pullfirst.Answer {
	// If Pace has never reached the registry, only the nodes may have a route to it.
	wasReached := slices.ContainsFunc(budget.Status.Accounts, func(a v1alpha1.AccountStatus) bool { return a.SentAt != nil })
	sameAccount := imagecheck.AsksAsKubelet(image, budget)
	return pullfirst.Answer{
		Missing:   seen.Status == http.StatusNotFound,
		Fails:     seen.Status >= http.StatusInternalServerError || seen.Status == 0 && wasReached,
		Throttled: sameAccount && seen.Status == http.StatusTooManyRequests,
		Remaining: seen.Header.Remaining,
		Counted:   sameAccount && seen.Header.HasRemaining,
	}
}
