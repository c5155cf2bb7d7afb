// Package controller takes turns: it watches the cluster, lets the engine decide, and carries the
// decision out. [Run] starts it together with the rest of Pace.
//
// One replica leads and takes turns; see [turn]. Every replica answers admission and ends holds that have
// expired. A replica may die at any moment, and the next one goes on from what is in the cluster: what
// each account has left is in the status of PullBudgets, and releases are marks on pods.
//
// What it does not do: it decides no hold, release or eviction itself, except that it ends holds that nobody may
// keep any more.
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

// turn takes one turn after the other: it observes the cluster and the registries, lets the engine decide,
// carries the decision out and reports it. One replica at a time runs it, in one goroutine.
type turn struct {
	clock   clock.PassiveClock
	metrics *metrics.Metrics
	engines *engines
	// debounce is how long the last decision wants changes to be collected.
	debounce time.Duration
	// behind says that the last turn released pods, and left others that may start.
	behind bool

	// These observe.
	cache      cache.Cache
	optional   []optionalKinds
	feed       *feed
	standby    *standby
	objects    *objects
	prober     *readings.Prober
	hinter     *hinter
	inspector  *inspector
	rights     *rights
	autoscaler *autoscalerWatch
	mayGate    func() bool       // reports whether new pods get the gate; nil: they do
	abilities  *engine.Abilities // as the engines last observed them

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
	books         *status.Books
	publisher     *status.Publisher
	orders        *status.Orders
	explainer     *status.Explainer
	alarms        *status.Alarms
	pauses        *status.Pauses
	budgets       *status.Budgets
	risks         *risks
	concentration concentration
	obstacles     *obstacles
	heart         *heartbeat.Writer
	self          client.ObjectKey // the pod that this program runs in
}

// engines are the engine that acts, and the one for policies in mode Shadow, which only counts what it would do.
// Only the turn uses them.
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

// NeedLeaderElection returns true: one replica takes turns.
func (t *turn) NeedLeaderElection() bool { return true }

// Start takes turns until ctx ends. It implements manager.Runnable.
func (t *turn) Start(ctx context.Context) error {
	synced, stop, err := watchKinds(ctx, t.cache, t.feed.see, permittedKinds(t.objects.installation.WithoutPacing)...)
	if err != nil {
		return err
	}
	defer stop()
	if !toolscache.WaitForCacheSync(ctx.Done(), synced) {
		return nil
	}
	for _, kinds := range t.optional {
		kinds.start(ctx)
	}
	defer t.steps.questions.Lead(false)
	if err := t.begin(ctx); err != nil {
		return err
	}
	t.autoscaler.start(ctx)
	defer t.autoscaler.running.Wait()
	defer t.prober.Wait()
	defer t.hinter.running.Wait()
	defer t.inspector.running.Wait()
	defer t.evictor.running.Wait()
	defer t.releaser.writing.running.Wait()
	defer t.deletions.background.running.Wait()
	for {
		next, err := t.take(ctx)
		if err != nil {
			// A later turn writes what this one could not. Until then the heartbeat grows old,
			// and people are told.
			log.FromContext(ctx).Error(err, "turn not completed")
		}
		if !t.wait(ctx, next) {
			return nil
		}
	}
}

// wait returns when the next turn is due, or shortly after something changed: more changes often follow
// within a moment. It does not wait while releases are left. It returns false if ctx ended.
func (t *turn) wait(ctx context.Context, next time.Time) bool {
	if t.behind {
		return ctx.Err() == nil
	}
	due, cancel := context.WithTimeout(ctx, min(next.Sub(t.clock.Now()), engine.TurnIdle))
	defer cancel()
	select {
	case <-due.Done():
	case <-t.feed.signal:
		select {
		case <-ctx.Done():
		case <-time.After(max(t.debounce, engine.TurnDebounce)):
		}
	}
	return ctx.Err() == nil
}

// begin shows the engine what the last leader wrote into PullBudgets, and the whole cluster. The engine grants nothing
// until it has a reading whose request was sent after this.
func (t *turn) begin(ctx context.Context) error {
	// The last leader may have written a moment ago, and the cache may not know it yet.
	live := t.releaser.writer.live
	var budgets v1alpha1.PullBudgetList
	var policies v1alpha1.PacePolicyList
	var lastBeat heartbeat.Watch
	if err := errors.Join(live.List(ctx, &budgets), live.List(ctx, &policies), lastBeat.Read(ctx, live, t.heart.Lease, t.clock.Now())); err != nil {
		return fmt.Errorf("reading the stored status: %w", err)
	}
	t.suspensions.restore(refusal.Parse(lastBeat.Refusals()))
	var state engine.State
	for i := range budgets.Items {
		state.Accounts = append(state.Accounts, budgets.Items[i].States()...)
		state.Evictions = append(state.Evictions, budgets.Items[i].EvictionRecords()...)
		state.ScaleUps = append(state.ScaleUps, budgets.Items[i].ScaleUpRecords()...)
		state.BootTimes = append(state.BootTimes, budgets.Items[i].BootTimes()...)
	}
	t.engines.shadow.restore(policies.Items)
	now := t.clock.Now()
	t.engines.acting.Restore(now, state)
	t.rights.check(ctx, now)
	t.objects.tracker.NodesHoldable(now, t.rights.holdNodes)
	t.autoscaler.readIfDue(ctx)
	changes := t.feed.take()
	t.standby.handOver(t.objects.tracker, changes)
	t.engines.acting.Replace(now, engine.World{Events: t.objects.observe(now, changes)})
	t.orders.Restore(budgets.Items)
	t.alarms.Restore(budgets.Items)
	t.recordOrders(now)
	t.steps.questions.Lead(true)
	t.steps.observe(now, changes)
	log.FromContext(ctx).Info("leading", "objects", len(changes), "accounts", len(state.Accounts))
	return nil
}

// take takes one turn and returns when the next one is due.
func (t *turn) take(ctx context.Context) (time.Time, error) {
	began := t.clock.Now()
	defer func() { t.releaser.writes.TurnTook(t.clock.Since(began)) }()
	now := began
	t.releaser.finish(ctx, t.releaser.writing.takeLate())
	t.observe(ctx, now)
	t.inspector.tell(ctx, now, t.objects.tracker)
	held, events := t.objects.tracker.Deletions(now)
	t.inspector.ask(ctx, held, t.rights.deletePods)
	t.engines.observe(now, events...)
	// Until the registry has answered, the price of a new image is a guess. The writes below may take seconds.
	t.prober.LookAt(ctx, t.objects.tracker.NewImages(), t.objects.budgetOf)
	d := t.engines.acting.Decide(now)
	t.debounce = d.Debounce()
	t.autoscaler.setAccounts(t.objects.tracker.AutoscalerAccounts())
	t.autoscaler.setUrgent(t.objects.tracker.PodsAskForNodes() || isScalingUp(d) || t.objects.tracker.WornNodes() > 0)
	acted := actor{ctx: ctx, turn: t}
	intake.CarryOut(d, &acted)
	released := acted.released
	t.decisions.turn(ctx, t.objects.tracker, d, released)
	if released > 0 {
		// The releases took units. What is reported below must show what is left after them.
		now = t.clock.Now()
		d = t.engines.acting.Ask(now)
	}
	t.objects.tracker.AccountsDecided(d.Accounts)
	t.behind = released > 0 && len(d.Releases) > 0
	t.concentration.update(now, t.engines.acting.Engine)
	acted.startEvictions(d)
	d = t.engines.decideShadow(now, d, t.objects.policies)
	t.prober.Ask(ctx, now, d.Probes, t.objects.budgetOf)
	t.restorer.settle(ctx, now, t.objects.tracker, d)
	t.deletions.settle(ctx, now, held)
	t.disruption.settle(ctx, now, t.objects, d, t.engines.acting.Price)
	t.obstacles.update(ctx, now, t.engines.acting.Engine)
	if err := errors.Join(acted.err, t.report(ctx, now, d)); err != nil {
		t.metrics.TurnErrors.Inc()
		return now.Add(time.Second), err
	}
	refusals := t.suspensions.report(t.rights.failsafeReplacesPods())
	refusals.Released = t.deletions.releasedUnwritten()
	t.heart.Refusals = refusals.String()
	t.metrics.TurnDone(t.clock.Now(), t.clock.Since(began))
	if err := t.heart.Beat(ctx, t.clock.Now()); err != nil {
		return now.Add(time.Second), err
	}
	known := &status.Turn{Budgets: t.objects.budgets, Policies: t.objects.policies, Invalid: t.objects.rules.Invalid()}
	if err := t.publisher.Publish(ctx, t.clock.Now(), known); err != nil {
		log.FromContext(ctx).Error(err, "summary for tenants not published") // no hold depends on it
	}
	next := d.NextTurn(now, released > 0, func(p engine.Probe) bool { return t.prober.Busy(p.Account, now) })
	return quota.Earlier(quota.Earlier(next, held.RecheckAt), now.Add(engine.TurnIdle)), nil
}

// observe tells the engines everything that became known since the last turn.
func (t *turn) observe(ctx context.Context, now time.Time) {
	tracker := t.objects.tracker
	changes := t.feed.take()
	// A pull that has ended keeps its price, so what is known of its image must come first.
	answers := t.prober.Take()
	for _, ev := range answers {
		if ev.Shape != nil {
			t.engines.observe(now, ev)
		}
	}
	for _, seen := range t.feed.takePulls() {
		t.engines.observe(now, tracker.PullEvent(now, seen)...)
	}
	events := t.objects.observe(now, changes)
	t.observePulls(ctx, now, events)
	t.forgetGone(changes, events)
	for range len(t.hinter.hints) {
		t.observePulls(ctx, now, tracker.Hint(now, <-t.hinter.hints))
	}
	for _, ev := range slices.DeleteFunc(answers, func(ev engine.Event) bool { return ev.Shape != nil }) {
		if r := ev.Reading; r != nil && r.Status == http.StatusTooManyRequests {
			tracker.Throttled(now, r.Account)
		}
		t.engines.observe(now, ev)
	}
	t.hinter.ask(ctx, tracker.Wordless(now, hintsAtOnce))
	t.steps.observe(now, changes)
	t.recordOrders(now)
	t.suspensions.expire(ctx, now)
	// A new PullBudget moves pods to new groups, whose capacity only Advance tells.
	t.engines.observe(now, t.registries.find(ctx, now, t.objects)...)
	t.rights.check(ctx, now)
	t.engines.observe(now, slices.Concat(tracker.NodesHoldable(now, t.rights.holdNodes), tracker.AutoscalerStatus(now, t.autoscaler.status()),
		t.evictor.takeFailures(), t.changedAbilities(), tracker.Advance(now))...)
}

// changedAbilities returns an event if the controller can do more or less than in the last turn.
func (t *turn) changedAbilities() []engine.Event {
	next := &engine.Abilities{Evict: t.rights.evictPods, Gate: t.mayGate == nil || t.mayGate(), SuspendedIn: t.suspensions.namespaces()}
	if reflect.DeepEqual(next, t.abilities) {
		return nil
	}
	t.abilities = next
	return []engine.Event{{Abilities: next}}
}

// observePulls passes events on to the engines, and counts and logs the failed pulls among them.
func (t *turn) observePulls(ctx context.Context, now time.Time, events []engine.Event) {
	logThrottled(ctx, t.objects.tracker, events)
	for _, ev := range events {
		if f := ev.Failed; f != nil {
			t.metrics.Failed(*f)
		}
		t.engines.observe(now, ev)
	}
}

// forgetGone drops what is kept for PullBudgets and accounts that are gone. Tenants can make discovered ones come and go.
func (t *turn) forgetGone(changes []change, events []engine.Event) {
	for _, c := range changes {
		if budget, ok := c.object.(*v1alpha1.PullBudget); ok && c.gone {
			t.metrics.ForgetBudget(budget)
		}
	}
	for _, ev := range events {
		if ev.AccountGone != "" {
			t.metrics.Forget(ev.AccountGone)
			t.prober.Forget(ev.AccountGone)
		}
	}
}

func (t *turn) recordOrders(now time.Time) {
	for _, object := range t.feed.takeOrders() {
		t.orders.Observe(now, object)
	}
}

// report tells everybody what the turn decided: people, steps of Argo Rollouts, Prometheus, and the next
// leader, who reads the status of PullBudgets.
func (t *turn) report(ctx context.Context, now time.Time, d engine.Decision) error {
	tracker := t.objects.tracker
	t.explainer.Explain(ctx, tracker, d)
	t.explainer.ExplainReplacements(t.deletions.last.Waiting)
	t.explainer.GrantNodes(tracker)
	t.risks.update(now, t.objects, t.engines.acting.Engine)
	summary := t.summary(d)
	t.alarms.Tell(ctx, summary)
	t.pauses.Show(ctx, tracker, d)
	t.budgets.Set(d, tracker)
	t.steps.answer(now, d)
	t.steps.resumePaused(ctx, now)
	t.steps.abortFailing(ctx, now, d)
	shadow := &t.engines.shadow
	t.metrics.Show(metrics.Turn{Decision: d, State: summary.State, Tracker: tracker, Deletions: t.deletions.last, Shadows: shadow.record, WouldHold: shadow.held(), Risks: t.risks.byBudget, Crowded: len(t.concentration.crowded)})
	return t.books.Write(ctx, now, summary, false)
}

// summary returns what the turn knows, for those who write it down.
func (t *turn) summary(d engine.Decision) *status.Turn {
	return &status.Turn{
		Decision: d, State: t.engines.acting.Export(), Tracker: t.objects.tracker,
		Budgets: t.objects.budgets, Policies: t.objects.policies, Invalid: t.objects.rules.Invalid(), Rules: t.objects.rules,
		Self: t.self, NodesBarred: t.rights.barred(), Shadows: t.engines.shadow.statuses(t.clock.Now(), t.objects.tracker), Risks: t.risks.byBudget,
		Crowded: t.concentration.crowded, NotEvicted: t.obstacles.blocked,
	}
}
