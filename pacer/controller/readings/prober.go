// Package readings probes registries. It reads the remaining quota from the nodes' egress IP, and looks up the manifests of images.
//
// The engine decides when to probe, and what a result means. Credentials are sent only to the registry that they are for.
package readings

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/imagecheck"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/registry"
)

// probeRetry is how long an account is left alone after a probe could not be sent.
const probeRetry = 10 * time.Second

// maxLookups is how many lookups of images may wait at once. Whoever may create pods can name images faster than that, and an
// image without a lookup only counts as multi-platform.
const maxLookups = 16384

// Prober sends probes to registries. Their answers wait for the next cycle. It is safe for concurrent use.
type Prober struct {
	open Open
	// fromEgress sends probes from egress groups. Nil: all are sent from here. egressOf returns the egress group of an
	// account, and only the cycle may call it.
	fromEgress *egress
	egressOf   func(core.AccountID) string
	// probed is called with the outcome of each probe.
	probed func(account core.AccountID, outcome string)
	now    func() time.Time
	wake   func() // is called when there is something to take
	probes *rate.Limiter
	shapes *rate.Limiter
	// needLogin holds the accounts for which we have logged that the registry needs a login.
	needLogin sync.Map
	lookups   atomic.Int32 // how many wait or run

	mu       sync.Mutex
	inFlight map[core.AccountID]bool
	retryAt  map[core.AccountID]time.Time
	// sample is an image of each account. Probes ask for it if the registry has no repository for probes.
	sample  map[core.AccountID]core.Image
	results []engine.Event
	running sync.WaitGroup
}

// NewProber returns a prober that sends all probes from here. It calls wake when there is something to take.
func NewProber(open Open, probed func(core.AccountID, string), now func() time.Time, wake func()) *Prober {
	return &Prober{
		open: open, probed: probed, now: now, wake: wake,
		probes: rate.NewLimiter(engine.ProbesPerSecond, engine.ProbesPerSecond), shapes: rate.NewLimiter(engine.ShapesPerSecond, engine.ShapesPerSecond),
		inFlight: map[core.AccountID]bool{}, retryAt: map[core.AccountID]time.Time{}, sample: map[core.AccountID]core.Image{},
	}
}

// AskFrom makes the prober send probes from the egress group of an account, if it has one.
func (p *Prober) AskFrom(c client.Client, namespace string, egressOf func(core.AccountID) string) {
	p.fromEgress, p.egressOf = &egress{client: c, namespace: namespace, now: p.now}, egressOf
}

// Wait returns when no probe is in flight.
func (p *Prober) Wait() { p.running.Wait() }

// Forget drops what is known of an account that is gone.
func (p *Prober) Forget(id core.AccountID) {
	p.needLogin.Delete(id)
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.retryAt, id)
	delete(p.sample, id)
}

// Take returns the results since the last call.
func (p *Prober) Take() []engine.Event {
	p.mu.Lock()
	defer p.mu.Unlock()
	results := p.results
	p.results = nil
	return results
}

func (p *Prober) deliver(events ...engine.Event) {
	p.mu.Lock()
	p.results = append(p.results, events...)
	p.mu.Unlock()
	p.wake()
}

// Busy reports whether a probe of an account is in flight, or could not be sent a moment ago.
func (p *Prober) Busy(id core.AccountID, now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.inFlight[id] || now.Before(p.retryAt[id])
}

// Ask sends the probes that are due, one at a time for each account.
func (p *Prober) Ask(ctx context.Context, now time.Time, probes []engine.Probe, budgetOf func(core.AccountID) *v1alpha1.PullBudget) {
	for _, due := range probes {
		if due.At.After(now) {
			break
		}
		budget := budgetOf(due.Account)
		if budget == nil || p.Busy(due.Account, now) {
			continue
		}
		repository := p.begin(due.Account, budget, now)
		if repository == "" {
			continue
		}
		egress := ""
		if p.fromEgress != nil && budget.Spec.MeteredByAddress() {
			egress = p.egressOf(due.Account)
		}
		p.running.Go(func() { p.probe(ctx, due, egress, budget, repository) })
	}
}

// begin notes that a probe of an account is in flight. It returns the repository to ask for, or "" if the account has
// no image yet.
func (p *Prober) begin(id core.AccountID, budget *v1alpha1.PullBudget, now time.Time) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	repository := cmp.Or(probeRepository(budget), string(p.sample[id]))
	if repository == "" {
		p.retryAt[id] = now.Add(probeRetry)
	} else {
		p.inFlight[id] = true
	}
	return repository
}

// probe asks once, or twice in a row, and delivers all answers together.
func (p *Prober) probe(ctx context.Context, due engine.Probe, egress string, budget *v1alpha1.PullBudget, repository string) {
	var readings []engine.Event
	for len(readings) == 0 || due.Twice && len(readings) == 1 {
		answer, err := p.send(ctx, due.Account, egress, budget, repository)
		p.logProblem(ctx, due.Account, budget, answer, err)
		if answer == nil || ctx.Err() != nil {
			p.probed(due.Account, "unsent")
			break
		}
		p.probed(due.Account, outcome(answer.Status))
		readings = append(readings, engine.Event{ProbeResult: &engine.ProbeResult{Account: due.Account, Observation: *answer}})
		if err != nil {
			break
		}
	}
	p.mu.Lock()
	delete(p.inFlight, due.Account)
	if len(readings) == 0 {
		p.retryAt[due.Account] = p.now().Add(probeRetry)
	}
	p.mu.Unlock()
	if len(readings) > 0 && ctx.Err() == nil {
		p.deliver(readings...)
	}
}

// logProblem logs why a probe failed. If we have no login and the registry needs one, that is no fault: every probe
// is refused, so it is logged only once.
func (p *Prober) logProblem(ctx context.Context, id core.AccountID, budget *v1alpha1.PullBudget, answer *quota.Observation, err error) {
	if answer != nil && answer.Refused() && budget.Spec.Credentials == nil {
		if _, logged := p.needLogin.LoadOrStore(id, true); !logged {
			log.FromContext(ctx).Info("registry requires credentials", "account", id)
		}
	} else if err != nil && ctx.Err() == nil {
		log.FromContext(ctx).Error(err, "probe failed", "account", id)
	}
}

// send sends one probe, from here if egress is empty. It returns nil if nothing was sent.
func (p *Prober) send(ctx context.Context, id core.AccountID, egress string, budget *v1alpha1.PullBudget, repository string) (*quota.Observation, error) {
	if err := p.probes.Wait(ctx); err != nil {
		return nil, err
	}
	if egress != "" {
		o, err := p.fromEgress.ask(ctx, id, egress, budget, repository)
		return &o, err
	}
	client, err := p.open(ctx, budget)
	if err != nil {
		return nil, err
	}
	sent := p.now()
	o, err := client.Probe(ctx, repository)
	o.SentAt = cmp.Or(o.SentAt, sent) // that no answer came is an observation too
	return &o, err
}

// outcome names a status for metrics. There are only a few such names.
func outcome(status int) string {
	switch {
	case status == 0:
		return "none"
	case status == 429:
		return "429"
	case status >= 200 && status < 600:
		return fmt.Sprintf("%dxx", status/100)
	}
	return "other"
}

// LookUpImages asks whether each image exists, and how many manifests a pull requests. Until that is known, an image counts as
// multi-platform, which costs more.
func (p *Prober) LookUpImages(ctx context.Context, images []tracking.PacedImage, budgetOf func(core.AccountID) *v1alpha1.PullBudget) {
	for _, image := range images {
		budget := budgetOf(image.Account)
		if budget == nil {
			continue
		}
		p.offerSample(image, budget.ProbesCharged())
		if budget.ProbesCharged() || p.lookups.Load() >= maxLookups {
			continue
		}
		p.lookups.Add(1)
		p.running.Go(func() {
			defer p.lookups.Add(-1)
			p.lookUpImage(ctx, image, budget)
		})
	}
}

// offerSample makes an image the one that probes of its account ask for, if there is none yet or replace is set. Otherwise
// a tenant's wrong tag would cost everybody on the account their probe results.
func (p *Prober) offerSample(image tracking.PacedImage, replace bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.sample[image.Account] == "" {
		delete(p.retryAt, image.Account)
	} else if !replace {
		return
	}
	p.sample[image.Account] = image.Image
}

func (p *Prober) lookUpImage(ctx context.Context, image tracking.PacedImage, budget *v1alpha1.PullBudget) {
	if p.shapes.Wait(ctx) != nil {
		return
	}
	shape, err := p.open.shape(ctx, image.Image, budget)
	if err != nil {
		log.FromContext(ctx).V(1).Info("image not inspected", "image", image.Image, "budget", budget.Name, "cause", err.Error())
	} else {
		p.offerSample(image, true)
	}
	shape.Missing = errors.Is(err, registry.ErrNoImage)
	shape.Denied = errors.Is(err, registry.ErrRefused)
	refused := (shape.Missing || shape.Denied) && imagecheck.AppliesToKubelets(ruleset.Budgeted{Image: image.Image, Budget: budget.Name, Login: image.Login}, budget)
	if err == nil || refused {
		p.deliver(engine.Event{Shape: &shape})
	}
}
