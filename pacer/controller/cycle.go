// Package controller runs the scheduling cycles. Each observes the cluster, lets the engine decide, and carries the decision out.
// [Run] starts it together with the rest of Pace.
//
// The leader runs the cycles; see [cycle]. Every replica answers admission requests, and ends holds that have expired. A replica
// may die at any moment, and the next leader continues from the cluster's objects. The status of the PullBudgets has the remaining
// quota of each account, and each released pod has an annotation.
//
// The controller decides no hold, release or eviction itself. It only ends the holds that no policy allows any more.
package controller

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"time"

	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/metrics"
	"github.com/pullpace/pace/pacer/controller/readings"
	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/controller/tape"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/heartbeat"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/pacer/kube/tracking"
)

// cycle is the leader's scheduling loop. It observes the cluster and the registries, lets the engine decide, carries the decision
// out and reports it, all in one goroutine.
type cycle struct {
	clock   clock.PassiveClock
	metrics *metrics.Metrics
	engines *engines
	// debounce is how long the last decision wants changes to be collected.
	debounce time.Duration
	// behind says that the last cycle released pods, and left others that may start.
	behind bool

	// These observe.
	cache       cache.Cache
	optional    []optionalKinds
	feed        *feed
	standby     *standby
	objects     *objects
	prober      *readings.Prober
	hinter      *hinter
	inspector   *inspector
	permissions *permissions
	autoscaler  *autoscalerWatch
	mayGate     func() bool       // reports whether new pods get the gate; nil: they do
	abilities   *engine.Abilities // as the engines last observed them

	// These act.
	releaser   *releaser
	nodes      *nodeHolds
	evictor    *evictor
	restorer   *restorer
	disruption *disruption
	registries *registries
	steps      *rolloutSteps
	deletions  *deletionWriter

	// suspensions tells those that act where Pace holds nothing, because releases are rejected.
	suspensions *suspensions

	// These report.
	decisions     decisionLog
	books         *status.Writer
	publisher     *status.Publisher
	orders        *status.Orders
	explainer     *status.Explainer
	alarms        *status.Alarms
	pauses        *status.Pauses
	budgets       *status.Budgets
	risks         *risks
	concentration concentration
	obstacles     *obstacles
	lease         *heartbeat.Writer
	self          client.ObjectKey // the pod that this program runs in
}

// engines are the engine that acts, and the one for policies in Shadow mode, which only counts what it would do.
// Only the cycle uses them.
type engines struct {
	acting  *tape.Engine
	shadow  shadowMode
	tracker *tracking.Tracker
}

// observe tells both engines what became known.
func (e *engines) observe(now time.Time, events ...engine.Event) {
	for _, event := range events {
		e.acting.Observe(now, event)
		e.shadow.observe(now, event, e.tracker)
	}
}

// NeedLeaderElection returns true, because only the leader decides.
func (cy *cycle) NeedLeaderElection() bool { return true }

// Start runs cycles until ctx ends. It implements manager.Runnable.
func (cy *cycle) Start(ctx context.Context) error {
	synced, stop, err := watchKinds(ctx, cy.cache, cy.feed.see, permittedKinds(cy.objects.installation.WithoutPacing)...)
	if err != nil {
		return err
	}
	defer stop()
	if !toolscache.WaitForCacheSync(ctx.Done(), synced) {
		return nil
	}
	for _, kinds := range cy.optional {
		kinds.start(ctx)
	}
	defer cy.steps.questions.Lead(false)
	if err := cy.begin(ctx); err != nil {
		return err
	}
	cy.autoscaler.start(ctx)
	defer cy.autoscaler.running.Wait()
	defer cy.prober.Wait()
	defer cy.hinter.running.Wait()
	defer cy.inspector.running.Wait()
	defer cy.evictor.running.Wait()
	defer cy.releaser.writing.running.Wait()
	defer cy.deletions.background.running.Wait()
	for {
		next, err := cy.run(ctx)
		if err != nil {
			// A later cycle writes what this one could not. Until then the heartbeat grows old,
			// which fires an alert.
			log.FromContext(ctx).Error(err, "turn not completed")
		}
		if !cy.wait(ctx, next) {
			return nil
		}
	}
}

// wait returns when the next cycle is due, or shortly after something changed: more changes often follow
// within a moment. It does not wait while releases are left. It returns false if ctx ended.
func (cy *cycle) wait(ctx context.Context, next time.Time) bool {
	if cy.behind {
		return ctx.Err() == nil
	}
	due, cancel := context.WithTimeout(ctx, min(next.Sub(cy.clock.Now()), engine.CycleIdle))
	defer cancel()
	select {
	case <-due.Done():
	case <-cy.feed.signal:
		select {
		case <-ctx.Done():
		case <-time.After(max(cy.debounce, engine.CycleDebounce)):
		}
	}
	return ctx.Err() == nil
}

// begin shows the engine what the last leader wrote into PullBudgets, and the whole cluster. The engine grants nothing
// until it has a probe result whose request was sent after this.
func (cy *cycle) begin(ctx context.Context) error {
	// The last leader may have written a moment ago, and the cache may not know it yet.
	live := cy.releaser.writer.live
	var budgets v1alpha1.PullBudgetList
	var policies v1alpha1.PacePolicyList
	var lastBeat heartbeat.Watch
	if err := errors.Join(live.List(ctx, &budgets), live.List(ctx, &policies), lastBeat.Read(ctx, live, cy.lease.Lease, cy.clock.Now())); err != nil {
		return fmt.Errorf("reading the stored status: %w", err)
	}
	cy.suspensions.restore(refusal.Parse(lastBeat.Refusals()))
	var state engine.State
	for i := range budgets.Items {
		state.Accounts = append(state.Accounts, budgets.Items[i].States()...)
		state.Evictions = append(state.Evictions, budgets.Items[i].EvictionRecords()...)
		state.ScaleUps = append(state.ScaleUps, budgets.Items[i].ScaleUpRecords()...)
		state.BootTimes = append(state.BootTimes, budgets.Items[i].BootTimes()...)
	}
	cy.engines.shadow.restore(policies.Items)
	now := cy.clock.Now()
	cy.engines.acting.Restore(now, state)
	cy.permissions.check(ctx, now)
	cy.objects.tracker.NodesHoldable(now, cy.permissions.holdNodes)
	cy.autoscaler.readIfDue(ctx)
	changes := cy.feed.take()
	cy.standby.handOver(cy.objects.tracker, changes)
	cy.engines.acting.Replace(now, engine.World{Events: cy.objects.observe(now, changes)})
	cy.orders.Restore(budgets.Items)
	cy.alarms.Restore(budgets.Items)
	cy.recordOrders(now)
	cy.steps.questions.Lead(true)
	cy.steps.observe(now, changes)
	log.FromContext(ctx).Info("leading", "objects", len(changes), "accounts", len(state.Accounts))
	return nil
}

// run runs one cycle and returns when the next one is due.
func (cy *cycle) run(ctx context.Context) (time.Time, error) {
	began := cy.clock.Now()
	defer func() { cy.releaser.writes.CycleTook(cy.clock.Since(began)) }()
	now := began
	cy.releaser.finish(ctx, cy.releaser.writing.takeLate())
	cy.observe(ctx, now)
	cy.inspector.tell(ctx, now, cy.objects.tracker)
	held, events := cy.objects.tracker.Deletions(now)
	cy.inspector.ask(ctx, held, cy.permissions.deletePods)
	cy.engines.observe(now, events...)
	// Until the registry has answered, the price of a new image is a guess. The writes below may take seconds.
	cy.prober.LookUpImages(ctx, cy.objects.tracker.NewImages(), cy.objects.budgetOf)
	d := cy.engines.acting.Decide(now)
	cy.debounce = d.Debounce()
	cy.autoscaler.setAccounts(cy.objects.tracker.AutoscalerAccounts())
	cy.autoscaler.setUrgent(cy.objects.tracker.PodsAskForNodes() || isScalingUp(d) || cy.objects.tracker.TaintedNodes() > 0)
	acted := actor{ctx: ctx, cycle: cy}
	intake.CarryOut(d, &acted)
	released := acted.released
	cy.decisions.cycle(ctx, cy.objects.tracker, d, released)
	if released > 0 {
		// The releases took units. What is reported below must show what is left after them.
		now = cy.clock.Now()
		d = cy.engines.acting.Ask(now)
	}
	cy.objects.tracker.AccountsDecided(d.Accounts)
	cy.behind = released > 0 && len(d.Releases) > 0
	cy.concentration.update(now, cy.engines.acting.Engine)
	acted.startEvictions(d)
	d = cy.engines.decideShadow(now, d, cy.objects.policies)
	cy.prober.Ask(ctx, now, d.Probes, cy.objects.budgetOf)
	cy.restorer.settle(ctx, now, cy.objects.tracker, d)
	cy.deletions.settle(ctx, now, held)
	cy.disruption.settle(ctx, now, cy.objects, d, cy.engines.acting.Price)
	cy.obstacles.update(ctx, now, cy.engines.acting.Engine)
	if err := errors.Join(acted.err, cy.report(ctx, now, d)); err != nil {
		cy.metrics.CycleErrors.Inc()
		return now.Add(time.Second), err
	}
	refusals := cy.suspensions.report(cy.permissions.failsafeReplacesPods())
	refusals.Released = cy.deletions.releasedUnwritten()
	cy.lease.Refusals = refusals.String()
	cy.metrics.CycleDone(cy.clock.Now(), cy.clock.Since(began))
	if err := cy.lease.Beat(ctx, cy.clock.Now()); err != nil {
		return now.Add(time.Second), err
	}
	known := &status.Cycle{Budgets: cy.objects.budgets, Policies: cy.objects.policies, Invalid: cy.objects.rules.Invalid()}
	if err := cy.publisher.Publish(ctx, cy.clock.Now(), known); err != nil {
		log.FromContext(ctx).Error(err, "summary for tenants not published") // no hold depends on it
	}
	next := d.NextCycle(now, released > 0, func(p engine.Probe) bool { return cy.prober.Busy(p.Account, now) })
	return quota.Earlier(quota.Earlier(next, held.RecheckAt), now.Add(engine.CycleIdle)), nil
}

// observe tells the engines everything that became known since the last cycle.
func (cy *cycle) observe(ctx context.Context, now time.Time) {
	tracker := cy.objects.tracker
	changes := cy.feed.take()
	// A pull that has ended keeps its price, so what is known of its image must come first.
	answers := cy.prober.Take()
	for _, ev := range answers {
		if ev.Shape != nil {
			cy.engines.observe(now, ev)
		}
	}
	for _, seen := range cy.feed.takePulls() {
		cy.engines.observe(now, tracker.PullEvent(now, seen)...)
	}
	events := cy.objects.observe(now, changes)
	cy.observePulls(ctx, now, events)
	cy.forgetGone(changes, events)
	for range len(cy.hinter.hints) {
		cy.observePulls(ctx, now, tracker.Hint(now, <-cy.hinter.hints))
	}
	for _, ev := range slices.DeleteFunc(answers, func(ev engine.Event) bool { return ev.Shape != nil }) {
		if r := ev.ProbeResult; r != nil && r.Status == http.StatusTooManyRequests {
			tracker.Throttled(now, r.Account)
		}
		cy.engines.observe(now, ev)
	}
	cy.hinter.ask(ctx, tracker.FailingWithoutCause(now, hintsAtOnce))
	cy.steps.observe(now, changes)
	cy.recordOrders(now)
	cy.suspensions.expire(ctx, now)
	// A new PullBudget moves pods to new groups, whose capacity only Advance tells.
	cy.engines.observe(now, cy.registries.find(ctx, now, cy.objects)...)
	cy.permissions.check(ctx, now)
	cy.engines.observe(now, slices.Concat(tracker.NodesHoldable(now, cy.permissions.holdNodes), tracker.AutoscalerStatus(now, cy.autoscaler.status()),
		cy.evictor.takeFailures(), cy.changedAbilities(), tracker.Advance(now))...)
}

// changedAbilities returns an event if the controller can do more or less than in the last cycle.
func (cy *cycle) changedAbilities() []engine.Event {
	next := &engine.Abilities{Evict: cy.permissions.evictPods, Gate: cy.mayGate == nil || cy.mayGate(), SuspendedIn: cy.suspensions.namespaces()}
	if reflect.DeepEqual(next, cy.abilities) {
		return nil
	}
	cy.abilities = next
	return []engine.Event{{Abilities: next}}
}

// observePulls passes events on to the engines, and counts and logs the failed pulls among them.
func (cy *cycle) observePulls(ctx context.Context, now time.Time, events []engine.Event) {
	logThrottled(ctx, cy.objects.tracker, events)
	for _, ev := range events {
		if f := ev.Failed; f != nil {
			cy.metrics.Failed(*f)
		}
		cy.engines.observe(now, ev)
	}
}

// forgetGone drops what is kept for PullBudgets and accounts that are gone. Tenants can make discovered ones come and go.
func (cy *cycle) forgetGone(changes []change, events []engine.Event) {
	for _, c := range changes {
		if budget, ok := c.object.(*v1alpha1.PullBudget); ok && c.gone {
			cy.metrics.ForgetBudget(budget)
		}
	}
	for _, ev := range events {
		if ev.AccountGone != "" {
			cy.metrics.Forget(ev.AccountGone)
			cy.prober.Forget(ev.AccountGone)
		}
	}
}

func (cy *cycle) recordOrders(now time.Time) {
	for _, object := range cy.feed.takeOrders() {
		cy.orders.Observe(now, object)
	}
}

// report tells everybody what the cycle decided: people, steps of Argo Rollouts, Prometheus, and the next
// leader, who reads the status of PullBudgets.
func (cy *cycle) report(ctx context.Context, now time.Time, d engine.Decision) error {
	tracker := cy.objects.tracker
	cy.explainer.Explain(ctx, tracker, d)
	cy.explainer.ExplainReplacements(cy.deletions.last.Waiting)
	cy.explainer.GrantNodes(tracker)
	cy.risks.update(now, cy.objects, cy.engines.acting.Engine)
	summary := cy.summary(d)
	cy.alarms.Report(ctx, summary)
	cy.pauses.Show(ctx, tracker, d)
	cy.budgets.Set(d, tracker)
	cy.steps.answer(now, d)
	cy.steps.resumePaused(ctx, now)
	cy.steps.abortFailing(ctx, now, d)
	shadow := &cy.engines.shadow
	cy.metrics.Show(metrics.Cycle{Decision: d, State: summary.State, Tracker: tracker, Deletions: cy.deletions.last, Shadows: shadow.record, WouldHold: shadow.held(), Risks: cy.risks.byBudget, Concentrated: len(cy.concentration.concentrated)})
	return cy.books.Write(ctx, now, summary, false)
}

// summary returns what the cycle knows, for those who write it down.
func (cy *cycle) summary(d engine.Decision) *status.Cycle {
	return &status.Cycle{
		Decision: d, State: cy.engines.acting.Export(), Tracker: cy.objects.tracker,
		Budgets: cy.objects.budgets, Policies: cy.objects.policies, Invalid: cy.objects.rules.Invalid(), Rules: cy.objects.rules,
		Self: cy.self, NodesBarred: cy.permissions.whyNoNodeHolds(), Shadows: cy.engines.shadow.statuses(cy.clock.Now(), cy.objects.tracker), Risks: cy.risks.byBudget,
		Concentrated: cy.concentration.concentrated, NotEvicted: cy.obstacles.blocked,
	}
}
