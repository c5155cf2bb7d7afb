package controller

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
)

const (
	// disruptionRests is how long a NodePool rests after we wrote to it. Units come and go by the second, and
	// nodes are replaced by the hour. Only a lower bound is written sooner, unless the API server refuses.
	disruptionRests = time.Minute
	// quoteLasts is how long the price of replacing the nodes of a NodePool is good: its pods change slowly.
	quoteLasts = time.Minute
	// unbounded leaves it to the owner of a NodePool how many nodes may be replaced at once.
	unbounded = math.MaxInt
)

// disruption keeps Karpenter from replacing more nodes at once than the limits have pulls for. What it wrote is
// on the NodePools, so a new leader goes on from there. Only the cycle uses it.
type disruption struct {
	client client.Client
	events recorder.EventRecorder
	// These are by name of the NodePool.
	writtenAt map[string]time.Time
	refused   map[string]bool // the API server refused the last write
	quotes    map[string]estimate.NodesQuote

	outages map[core.AccountID]intake.Outage
}

func newDisruption(c client.Client, events recorder.EventRecorder) *disruption {
	return &disruption{client: c, events: events, writtenAt: map[string]time.Time{}, refused: map[string]bool{}, quotes: map[string]estimate.NodesQuote{}}
}

// settle bounds each NodePool by the units that are left after a decision. pullPrice returns what a pull costs.
func (x *disruption) settle(ctx context.Context, now time.Time, known *objects, d engine.Decision, pullPrice func(core.Image, core.AccountID) core.Units) {
	enabled := known.tracker.PausesDisruption()
	x.noteOutages(known, d)
	for _, name := range slices.Sorted(maps.Keys(known.nodePools)) {
		pool, current, wanted := known.nodePools[name], unbounded, unbounded
		var down core.AccountID
		if gate.DisruptionPaused(pool) {
			current = gate.DisruptionBound(pool)
		}
		if enabled {
			if quote, ok := x.quotes[name]; !ok || now.Sub(quote.At) >= quoteLasts {
				x.quotes[name] = known.tracker.QuoteUpgrade(now, name, values(known.budgets), pullPrice)
			}
			wanted, down = x.affordable(now, known, pool, d)
		}
		if wanted == current || x.rests(name, now, wanted > current) {
			continue
		}
		x.writtenAt[name] = now
		x.write(ctx, now, pool, wanted, down)
	}
}

// noteOutages follows which registries are down, and since when.
func (x *disruption) noteOutages(known *objects, d engine.Decision) {
	outages := make(map[core.AccountID]intake.Outage, len(d.Accounts))
	for _, account := range d.Accounts {
		budget := known.budgets[known.tracker.BudgetOf(account.Account)]
		if budget == nil {
			continue
		}
		outage, seen := x.outages[account.Account]
		outage.Note(account.Breaker, budget.Spec.EngineAccount().Learn)
		// The outage may have begun under an earlier leader, and a fail-over must not make the pause longer.
		flowing := meta.FindStatusCondition(budget.Status.Conditions, "Flowing")
		if !seen && !outage.Since.IsZero() && flowing != nil && flowing.Status == metav1.ConditionFalse {
			outage.Since = quota.Earlier(outage.Since, flowing.LastTransitionTime.Time)
		}
		outages[account.Account] = outage
	}
	x.outages = outages
}

// outlasted reports whether the pause for an outage has just expired while the registry is still down.
func (x *disruption) outlasted(now time.Time) bool {
	for _, outage := range x.outages {
		if !outage.PausesReplacement(now) && outage.PausesReplacement(now.Add(-2*disruptionRests)) {
			return true
		}
	}
	return false
}

// rests reports whether a NodePool was written a moment ago and can wait. A lower bound cannot wait, unless the
// API server refused the last write.
func (x *disruption) rests(name string, now time.Time, raises bool) bool {
	return now.Sub(x.writtenAt[name]) < disruptionRests && (raises || x.refused[name])
}

// affordable returns how many nodes of a NodePool may be replaced at once: none while pods wait for units, else
// as many as the units pay for. It returns unbounded if the owner of the NodePool allows no more than that.
// down is set if none may be replaced because the registry of that account is down.
func (x *disruption) affordable(now time.Time, known *objects, pool *unstructured.Unstructured, d engine.Decision) (nodes int, down core.AccountID) {
	quote, accounts := x.quotes[pool.GetName()], known.tracker.NodePoolAccounts(pool.GetName())
	for _, account := range d.Accounts {
		free := account.Available[core.ClassRollout]
		purse := intake.Purse{Unlimited: account.Unlimited, Waiting: account.Held, Free: free}
		purse.Down = x.outages[account.Account].PausesReplacement(now)
		for i := range quote.Accounts {
			if quoted := &quote.Accounts[i]; quoted.Account == string(account.Account) {
				quoted.Unlimited, quoted.Free = account.Unlimited, new(int64(free))
				purse.Need = core.Units(quoted.Needs.Max)
			}
		}
		if purse.Pauses(slices.Contains(accounts, account.Account)) {
			if purse.Down {
				down = account.Account
			}
			return 0, down
		}
	}
	if nodes := quote.AtOnce(); nodes < gate.OwnDisruption(pool, int(quote.Nodes)) {
		return nodes, ""
	}
	return unbounded, ""
}

func (x *disruption) write(ctx context.Context, now time.Time, pool *unstructured.Unstructured, nodes int, down core.AccountID) {
	next := pool.DeepCopy()
	reason, note, changed := core.WaitingForBudget, "no node is replaced until there is enough quota for the image pulls of one new node", false
	switch nodes {
	case unbounded:
		reason, note = core.Budget, "there is enough quota for as many nodes as the NodePool may replace at once, so Pace no longer limits replacements"
		if x.outlasted(now) {
			note = "a registry is still down, but Pace pauses replacements for at most one hour, so nodes may be replaced again"
		}
		changed = gate.ResumeDisruption(next)
	case 0:
		if down != "" {
			until := x.outages[down].Since.Add(intake.OutagePause)
			reason = core.BreakerOpen
			note = fmt.Sprintf("%s is down or unreachable, so new nodes could not pull their images. No node is replaced until it recovers, or until %s UTC",
				wording.Registry(string(down)), wording.Clock(now, until, time.UTC, "15:04"))
		}
		changed = gate.PauseDisruption(next, now)
	default:
		note = "there is enough quota for the image pulls of " + prose.Plural(nodes, "node") + ", so no more than that are replaced at once"
		changed = gate.BoundDisruption(next, now, nodes)
	}
	if !changed {
		return
	}
	err := patch(ctx, x.client, pool, next)
	x.refused[pool.GetName()] = err != nil && isRefusal(err)
	switch {
	case err == nil:
		x.events.Eventf(pool, nil, corev1.EventTypeNormal, string(reason), "Disruption", "%s", note)
	case apierrors.IsNotFound(err) || apierrors.IsConflict(err):
		delete(x.writtenAt, pool.GetName()) // the next cycle decides on its new state
	default:
		log.FromContext(ctx).Error(err, "disruption not changed", "nodepool", pool.GetName())
		if isRefusal(err) {
			x.events.Eventf(pool, nil, corev1.EventTypeWarning, string(core.ReleaseRefused), "Disruption", "the API server rejected the change of its disruption budgets: %s", wording.Event(err.Error()))
		}
	}
}
