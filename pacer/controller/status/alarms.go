package status

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/metrics"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/wording"
)

// Alarms records Events when pulls begin to fail, and when they succeed again. The Events are on PullBudgets,
// workloads and nodes, never on pods: there may be thousands. Only the controller's cycles use it.
type Alarms struct {
	reader  client.Reader
	events  recorder.EventRecorder
	metrics *metrics.Metrics

	// These have what the last Events told.
	accounts map[core.AccountID]feedback.View
	strains  map[core.AccountID]feedback.Strain
	failing  map[culprit]engine.Failing
	warnings map[warning]bool // false: its Event is not recorded yet
}

// culprit is a revision of a workload, or a node, whose pulls fail.
type culprit struct {
	workload.Owner
	revision string
}

// warning is about a PullBudget whose probes cost pulls, or about a workload that does not pull with the login of a
// PullBudget.
type warning struct {
	workload.Owner
	budget string
}

// NewAlarms returns alarms that have recorded nothing.
func NewAlarms(r client.Reader, e recorder.EventRecorder, m *metrics.Metrics) *Alarms {
	return &Alarms{reader: r, events: e, metrics: m, accounts: map[core.AccountID]feedback.View{}, strains: map[core.AccountID]feedback.Strain{}}
}

// Restore reads from the statuses which accounts are paused or strained. So a new leader does not record the same again.
func (a *Alarms) Restore(budgets []v1alpha1.PullBudget) {
	for i := range budgets {
		for _, s := range budgets[i].Status.Accounts {
			if s.Learned != nil {
				a.strains[core.AccountID(s.Account)] = feedback.Strain(s.Learned.Strain)
			}
			if b := s.Breaker; b != nil && b.Cause != string(core.Paused) {
				a.accounts[core.AccountID(s.Account)] = feedback.View{State: feedback.State(b.State)}
			}
		}
	}
}

// Report records an Event for each change since the last call.
func (a *Alarms) Report(ctx context.Context, cy *Cycle) {
	accounts := map[core.AccountID]feedback.View{}
	for _, v := range cy.Decision.Accounts {
		before, now := a.accounts[v.Account], v.Breaker
		before.State, now.State = cmp.Or(before.State, feedback.OK), cmp.Or(now.State, feedback.OK)
		accounts[v.Account] = now
		if before.State != now.State || before.Opened != 0 && now.Opened > before.Opened {
			a.metrics.Transition(v.Account, now.State)
			if !learnedOverridesBreaker(v) {
				a.reportAccount(cy, v.Account, before, now)
			}
		}
	}
	a.accounts = accounts
	a.reportStrains(cy)
	a.reportFailing(ctx, cy)
	a.reportWarnings(ctx, cy)
}

// learnedOverridesBreaker reports whether the circuit breaker is open and stops no pod, because the learned limit paces them.
func learnedOverridesBreaker(v engine.View) bool {
	return v.Learned != nil && v.Learned.InFlight > 0 && v.Breaker.Cause.Class == feedback.Throttled
}

// reportStrains records on a PullBudget that Pace has learned a limit. The circuit breaker has Events for an outage.
func (a *Alarms) reportStrains(cy *Cycle) {
	strains := map[core.AccountID]feedback.Strain{}
	for _, v := range cy.Decision.Accounts {
		if v.Learned == nil {
			continue
		}
		strain := v.Learned.Strain
		strains[v.Account] = strain
		budget := cy.budgetOf(v.Account)
		if budget == nil || strain == a.strains[v.Account] || strain == feedback.StrainRecovering {
			continue
		}
		note := fmt.Sprintf("%s %s; `kubectl pace budget` shows the evidence", v.Account, wording.Learned(strain, v.Learned.InFlight > 0))
		if len(cy.Tracker.Shadows()) > 0 {
			note += ". Policies in Shadow mode hold no pods: `kubectl pace status --shadow` shows what they would have held"
		}
		a.events.Eventf(budget, nil, corev1.EventTypeWarning, string(core.RegistryBusy), "Learn", "%s", wording.Event(note))
	}
	a.strains = strains
}

func (a *Alarms) reportAccount(cy *Cycle, id core.AccountID, before, now feedback.View) {
	budget := cy.budgetOf(id)
	if budget == nil {
		return
	}
	kind, reason, note := corev1.EventTypeNormal, "BreakerClosed", "pulls succeed again, so pods start as the quota allows"
	switch now.State {
	case feedback.Paused:
		kind, reason = corev1.EventTypeWarning, string(core.BreakerOpen)
		note = "paused: " + PausedBy(now) + Quote(Newest(cy.Tracker.FailingPulls(), func(f tracking.FailingPull) bool { return f.Account == id && f.Class == now.Cause.Class }))
	case feedback.Trying:
		reason, note = "BreakerTrying", "Pace probes the registry, then releases one pod as a trial"
	default:
		if cy.Tracker.ResumedSince(id, before.Since) {
			return // there is an Event for that person's order already
		}
	}
	a.events.Eventf(budget, nil, kind, reason, "Breaker", "%s", wording.Event(string(id)+": "+note))
}

func (a *Alarms) reportFailing(ctx context.Context, cy *Cycle) {
	now := map[culprit]engine.Failing{}
	ourNodes := sync.OnceValue(func() map[core.NodeID]bool { return nodesFailingOptedInPods(cy.Tracker) })
	for _, f := range cy.Decision.Failing {
		owner, ok := workload.ParseOwner(f.Workload)
		if f.Node != "" {
			owner = workload.Owner{Kind: "Node", Name: string(f.Node)}
		} else if !ok || !cy.Tracker.Enforced(owner) {
			continue // none of its pods wait
		}
		key := culprit{owner, f.Revision}
		before, known := a.failing[key]
		if f.Node != "" && !known && !ourNodes()[f.Node] {
			continue
		}
		isTold := known && before.Cause.Class == f.Cause.Class && before.Proven == f.Proven
		// If the object is not in the cache yet, a later cycle records the Event.
		if isTold || a.reportFails(ctx, cy, key, f.View) {
			now[key] = f
		}
	}
	for key, before := range a.failing {
		if _, fails := now[key]; !fails {
			a.reportRecovers(ctx, cy, key, before.View)
		}
	}
	a.failing = now
}

// nodesFailingOptedInPods returns the nodes on which a pull fails for a pod of an opted-in namespace. Other nodes get no Event.
func nodesFailingOptedInPods(t *tracking.Tracker) map[core.NodeID]bool {
	nodes := map[core.NodeID]bool{}
	for _, f := range t.FailingPulls() {
		if t.OptedIn(f.Pod.Namespace) {
			nodes[core.NodeID(f.Pod.Spec.NodeName)] = true
		}
	}
	return nodes
}

// reportFails records that pulls of a revision or a node fail. It returns false if the object is not in the cache yet.
func (a *Alarms) reportFails(ctx context.Context, cy *Cycle, key culprit, v feedback.View) bool {
	if key.Kind == "Node" {
		f := Newest(cy.Tracker.FailingPulls(), func(f tracking.FailingPull) bool { return f.Pod.Spec.NodeName == key.Name })
		return a.record(ctx, cy, key.Owner, corev1.EventTypeWarning, "PullsFailing", "pulls fail on this node: "+v.Cause.Sentence()+Quote(f))
	}
	return a.record(ctx, cy, key.Owner, corev1.EventTypeWarning, string(core.ImageFailing), "no more pods of revision "+cmp.Or(key.revision, "-")+" start: "+FailingImage(cy.Tracker, key.Owner, key.revision, v))
}

// reportRecovers records that pulls succeed again. If a person resumed the workload, there is an Event for that
// already.
func (a *Alarms) reportRecovers(ctx context.Context, cy *Cycle, key culprit, before feedback.View) {
	if key.Kind == "Node" {
		a.record(ctx, cy, key.Owner, corev1.EventTypeNormal, "PullsRecovered", "pulls on this node succeed again")
	} else if !cy.Tracker.OwnerResumedSince(key.Owner, before.Since) {
		a.record(ctx, cy, key.Owner, corev1.EventTypeNormal, "ImageRecovered", "revision "+cmp.Or(key.revision, "-")+" is no longer paused: its images can be pulled again, or it is gone")
	}
}

// reportWarnings records on PullBudgets that their probes cost pulls, and on Deployments that they pull without the
// login. That works until the anonymous limit is used up. For other kinds of workloads only the condition of the
// PullBudget says it.
func (a *Alarms) reportWarnings(ctx context.Context, cy *Cycle) {
	now := map[warning]string{}
	for name, budget := range cy.Budgets {
		for _, o := range cy.Tracker.Anonymous(name) {
			now[warning{o, name}] = anonymously + noSecret(budget, []workload.Owner{o}) + fmt.Sprintf("; PullBudget %q is for authenticated pulls", name)
		}
	}
	for _, v := range cy.Decision.Accounts {
		budget := cy.budgetOf(v.Account)
		if budget == nil {
			continue
		}
		if !v.HeadsCharged.IsZero() && v.Grade != quota.GradeOK {
			now[warning{workload.Owner{Kind: "PullBudget", Name: budget.Name}, budget.Name}] = string(v.Account) + ": " + explainCharged(v1alpha1.AccountStatusOf(v, engine.AccountState{}), budget)
		}
		if v.Doubt != quota.DoubtUnseen || budget.Spec.Identity != v1alpha1.Credentials {
			continue
		}
		for _, o := range cy.Tracker.Drawing(v.Account) {
			if key := (warning{o, budget.Name}); now[key] == "" {
				now[key] = fmt.Sprintf("%spulls do not reduce the quota of %s of PullBudget %q", anonymously, v.Account, budget.Name)
			}
		}
	}
	told := map[warning]bool{}
	reasons := map[string]string{"Deployment": string(core.IdentityMismatch), "PullBudget": probesCharged}
	for key, note := range now {
		if key.Namespace != "" && !cy.Tracker.OptedIn(key.Namespace) {
			continue // the condition of the PullBudget names the workload
		}
		told[key] = a.warnings[key] || reasons[key.Kind] == "" || a.record(ctx, cy, key.Owner, corev1.EventTypeWarning, reasons[key.Kind], note)
	}
	a.warnings = told
}

// record records an Event. It returns false if the object is not in the cache yet, so that the caller tries again.
// For kinds that Pace does not watch there are only metrics.
func (a *Alarms) record(ctx context.Context, cy *Cycle, owner workload.Owner, kind, reason, note string) bool {
	object, watched := Find(ctx, a.reader, cy.Tracker, owner)
	if object != nil {
		a.events.Eventf(object, nil, kind, reason, "Pull", "%s", wording.Event(note))
	}
	return object != nil || !watched
}
