package status

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// bookEvery is the least time between two writes of a status, unless releases wait for it or a scale-up changes its state.
const bookEvery = 2 * time.Second

// inFlightEvery is the least time between two writes that only change the number of pulls in flight, or the counts
// of a scale-up. These numbers change with every pod, and no decision depends on them.
const inFlightEvery = 30 * time.Second

// Writer writes the statuses of PullBudgets and PacePolicies. Only the controller's cycles use it, so it has no lock.
type Writer struct {
	client     client.Client
	orders     *Orders
	prover     *Prover                   // knows whether new pods get the gate; may be nil
	written    map[string]*writtenStatus // by PullBudget
	policiesAt time.Time                 // when the statuses of PacePolicies were compared last
}

// writtenStatus is the last status that was written to a PullBudget. writtenAt is zero if this program did not write
// it.
type writtenStatus struct {
	uid       types.UID
	writtenAt time.Time
	status    v1alpha1.PullBudgetStatus
}

// isCurrent reports whether next has nothing that is worth a write now.
func (w *writtenStatus) isCurrent(now time.Time, next v1alpha1.PullBudgetStatus) bool {
	if w.writtenAt.IsZero() || len(next.Accounts) != len(w.status.Accounts) {
		return false
	}
	if now.Sub(w.writtenAt) < inFlightEvery {
		next.Accounts = slices.Clone(next.Accounts)
		for i := range next.Accounts {
			next.Accounts[i].InFlight = w.status.Accounts[i].InFlight
		}
		if sameScaleUpStates(w.status.ScaleUps, next.ScaleUps) {
			next = keepScaleUps(next, w.status)
		}
	}
	return equality.Semantic.DeepEqual(next, w.status)
}

// NewWriter returns books that add the orders of people and the answers of a prover.
func NewWriter(c client.Client, orders *Orders, prover *Prover) *Writer {
	return &Writer{client: c, orders: orders, prover: prover, written: map[string]*writtenStatus{}}
}

// Write brings every status up to date. With booked set there are new releases or evictions, which must be on record
// before they happen: it writes the PullBudgets at once, and leaves PacePolicies for later.
func (b *Writer) Write(ctx context.Context, now time.Time, cy *Cycle, booked bool) error {
	maps.DeleteFunc(b.written, func(name string, _ *writtenStatus) bool { return cy.Budgets[name] == nil })
	maps.DeleteFunc(b.orders.overrides, func(name string, _ []v1alpha1.OverrideRecord) bool { return cy.Budgets[name] == nil })
	views := map[core.AccountID]engine.View{}
	for _, v := range cy.Decision.Accounts {
		views[v.Account] = v
	}
	states := map[core.AccountID]engine.AccountState{}
	for _, s := range cy.State.Accounts {
		states[s.Account] = s
	}
	concentrated := map[string][]engine.Crowded{}
	for _, c := range cy.Concentrated {
		name := cy.Tracker.BudgetOf(c.Account)
		concentrated[name] = append(concentrated[name], c)
	}
	notEvicted := map[string][]engine.BlockedEviction{}
	for _, blocked := range cy.NotEvicted {
		name := cy.Tracker.BudgetOf(blocked.Account)
		notEvicted[name] = append(notEvicted[name], blocked)
	}
	evictions := evictionsByBudget(cy)
	scaleUps := scaleUpsByBudget(cy)
	firstBudget := cy.firstBudget()
	holds := sync.OnceValue(func() map[string][]workloadHold { return holdsByBudget(cy) })
	ownImages := ownImagesOf(ctx, b.client, cy)
	foundInUse := sync.OnceValue(cy.Tracker.FoundInUse)
	var group errgroup.Group
	errs := make(chan error, len(cy.Budgets)) // the group would keep only the first error
	group.SetLimit(8)                         // a write may take long on a busy API server
	for name, budget := range cy.Budgets {
		last := b.written[name]
		if last == nil || last.uid != budget.UID || last.writtenAt.IsZero() {
			last = &writtenStatus{uid: budget.UID, status: budget.Status}
			b.written[name] = last
		}
		scaleUpStatuses := v1alpha1.NewScaleUpStatuses(scaleUps[name])
		if !booked && now.Sub(last.writtenAt) < bookEvery && sameScaleUpStates(last.status.ScaleUps, scaleUpStatuses) {
			continue
		}
		next := v1alpha1.PullBudgetStatus{ObservedGeneration: budget.Generation, Conditions: slices.Clone(last.status.Conditions), Overrides: b.orders.overrides[name],
			AtRisk: v1alpha1.AtRiskOf(cy.Risks[name]), Crowded: v1alpha1.NewCrowdedStatus(concentrated[name]),
			NotEvicted: v1alpha1.NewNotEvictedStatus(notEvicted[name]), Evictions: evictions[name], ScaleUps: scaleUpStatuses}
		if name == firstBudget {
			next.BootTimes = v1alpha1.NewBootTimes(cy.State.BootTimes)
		}
		next.Holds = holdsStatus(now, cy, holds()[name], last.status.Holds)
		for _, id := range cy.Tracker.Accounts(name) {
			view := views[id]
			view.Account = id
			next.Accounts = append(next.Accounts, v1alpha1.AccountStatusOf(view, states[id]))
		}
		setConditions(&next.Conditions, budget.Generation, now, readyCondition("PullBudget", name, cy), readingCondition(next.Accounts, budget, cy.Tracker.Anonymous(name)),
			flowingCondition(next.Accounts), sufficientCondition(next.Accounts), ownImageCondition(ownImages[name]))
		setPullSecrets(&next, last.status.AnonymousPullSecrets, budget, now, cy)
		setNodeRequests(&next, now, scaleUps[name])
		setUnused(&next, budget, now, ruleset.MayExpire(budget) && !foundInUse().Has(name))
		group.Go(func() error {
			errs <- b.writeBudget(ctx, now, name, last, next)
			return nil
		})
	}
	err := group.Wait()
	for range len(errs) {
		err = errors.Join(err, <-errs)
	}
	if booked {
		return err
	}
	return errors.Join(err, b.writePolicies(ctx, now, cy))
}

// evictionsByBudget returns the records that each PullBudget stores. A record whose account is gone still counts, so the first
// PullBudget takes it.
func evictionsByBudget(cy *Cycle) map[string][]v1alpha1.WorkloadEvictions {
	if len(cy.State.Evictions) == 0 || len(cy.Budgets) == 0 {
		return nil
	}
	first := cy.firstBudget()
	byBudget := map[string][]v1alpha1.WorkloadEvictions{}
	for _, record := range cy.State.Evictions {
		name := cmp.Or(cy.Tracker.BudgetOf(record.Account), first)
		byBudget[name] = append(byBudget[name], v1alpha1.NewWorkloadEvictions(record))
	}
	return byBudget
}

// ownImagesOf returns Pace's own image for each PullBudget that covers it.
func ownImagesOf(ctx context.Context, reader client.Reader, cy *Cycle) map[string]core.Image {
	var self corev1.Pod
	var namespace corev1.Namespace
	if cy.Rules == nil || !tryGet(ctx, reader, cy.Self, &self) {
		return nil
	}
	if !tryGet(ctx, reader, client.ObjectKey{Name: self.Namespace}, &namespace) {
		return nil
	}
	images := map[string]core.Image{}
	for _, image := range cy.Rules.Budgeted(&self.Spec, namespace.Labels) {
		images[image.Budget] = image.Image
	}
	return images
}

// setUnused keeps the condition Unused on a PullBudget while it is unused. The time of the condition tells every later
// leader when the PullBudget expires.
func setUnused(next *v1alpha1.PullBudgetStatus, budget *v1alpha1.PullBudget, now time.Time, unused bool) {
	if !unused {
		meta.RemoveStatusCondition(&next.Conditions, v1alpha1.ConditionUnused)
		return
	}
	message := fmt.Sprintf("No pod uses this PullBudget. Pace created it, and deletes it after %d days without a pod", ruleset.UnusedFor/(24*time.Hour))
	setConditions(&next.Conditions, budget.Generation, now, newCondition(v1alpha1.ConditionUnused, "True", "NoPods", message))
}

func setConditions(list *[]metav1.Condition, generation int64, now time.Time, conditions ...metav1.Condition) {
	for _, c := range conditions {
		c.ObservedGeneration, c.LastTransitionTime = generation, metav1.NewTime(now)
		meta.SetStatusCondition(list, c)
	}
}

func (b *Writer) writeBudget(ctx context.Context, now time.Time, name string, last *writtenStatus, next v1alpha1.PullBudgetStatus) error {
	if last.isCurrent(now, next) {
		return nil
	}
	patch := client.RawPatch(types.MergePatchType, []byte(v1alpha1.Mark(map[string]any{"status": struct {
		v1alpha1.PullBudgetStatus
		// A merge patch leaves what it does not name. So this names the lists even if they are empty.
		Accounts             []v1alpha1.AccountStatus       `json:"accounts"`
		AnonymousPullSecrets []v1alpha1.AnonymousPullSecret `json:"anonymousPullSecrets"`
		NotEvicted           *v1alpha1.NotEvictedStatus     `json:"notEvicted"`
		Evictions            []v1alpha1.WorkloadEvictions   `json:"evictions"`
		ScaleUps             []v1alpha1.ScaleUpStatus       `json:"scaleUps"`
		BootTimes            []v1alpha1.BootTime            `json:"bootTimes"`
		Holds                *v1alpha1.HoldsStatus          `json:"holds"`
	}{next, next.Accounts, next.AnonymousPullSecrets, next.NotEvicted, next.Evictions, next.ScaleUps, next.BootTimes, next.Holds}})))
	target := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: name}}
	err := b.client.Status().Patch(ctx, target, patch, client.FieldOwner(v1alpha1.FieldManager))
	switch {
	case err == nil:
		last.writtenAt, last.status = now, next
	case client.IgnoreNotFound(err) != nil:
		return fmt.Errorf("writing the status of PullBudget %q: %w", name, err)
	}
	return nil
}

func (b *Writer) writePolicies(ctx context.Context, now time.Time, cy *Cycle) error {
	if now.Sub(b.policiesAt) < bookEvery {
		return nil
	}
	b.policiesAt = now
	held, slipped, older, unpaced := cy.Tracker.HeldByPolicy(), cy.Tracker.Slipped(), cy.Tracker.Overlapped(), cy.Tracker.Unpaced()
	unknown := cy.Tracker.UnknownRegistries()
	for _, name := range slices.Sorted(maps.Keys(cy.Policies)) {
		policy := cy.Policies[name]
		next := policy.DeepCopy()
		s := &next.Status
		s.Held, s.ObservedGeneration = int32(min(held[name], math.MaxInt32)), policy.Generation
		s.Slipped, s.NewestSlipped = int32(min(slipped[name], math.MaxInt32)), cy.Tracker.NewestSlipped(name)
		s.AutoscalerNamespace = cy.Tracker.AutoscalerNamespace()
		if watched := cy.Shadows[name]; watched != nil {
			s.Shadow = watched
		}
		setConditions(&s.Conditions, policy.Generation, now, readyCondition("PacePolicy", name, cy), appliesCondition(older[name]), slippedCondition(*s))
		setIf := func(applies bool, c metav1.Condition) {
			if applies {
				setConditions(&s.Conditions, policy.Generation, now, c)
			} else {
				meta.RemoveStatusCondition(&s.Conditions, c.Type)
			}
		}
		_, holds := policy.Spec.HoldsNodes()
		withheld := cy.Rules != nil && cy.Rules.WithoutPacing() && !policy.Spec.OnlyPullsFirst()
		setIf(holds && !withheld, nodesCondition(name, cy))
		setIf(withheld, newCondition(v1alpha1.ConditionPacingWithheld, "True", "InstalledWithoutPacing",
			"Pace only pulls first, because it was installed with --without-pacing (chart value pacing=false, component without-pacing); set pullFirst.only, or install it with --without-pacing=false"))
		setIf(older[name].Older != "", newCondition("Overlapped", "True", "OlderRules",
			fmt.Sprintf("PacePolicy %q is older and takes precedence for pods that both select; narrow one of the selectors", older[name].Older)))
		setIf(len(unpaced) > 0, unpacedCondition(unpaced, cy.Budgets))
		setIf(len(unknown) > 0, unknownRegistryCondition(unknown))
		b.prover.fill(policy.Generation, s)
		if equality.Semantic.DeepEqual(policy.Status, next.Status) {
			continue
		}
		err := b.client.Status().Patch(ctx, next, client.MergeFrom(policy), client.FieldOwner(v1alpha1.FieldManager))
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("writing the status of PacePolicy %q: %w", name, err)
		}
	}
	return nil
}
