package controller

import (
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/core/shadow"
	"github.com/pullpace/pace/pacer/kube/tracking"
)

// decideShadow lets the shadow decide too. It returns the decision d with the probes that the shadow needs sooner.
func (e *engines) decideShadow(now time.Time, d engine.Decision, policies map[string]*v1alpha1.PacePolicy) engine.Decision {
	maps.DeleteFunc(e.shadow.record, func(policy string, _ *shadow.Tally) bool { return policies[policy] == nil })
	e.shadow.decide(now, e.acting.Engine, e.tracker)
	return e.shadow.hurryProbes(d)
}

// shadowMode runs a second engine while any policy is in mode Shadow. That takes as much memory again as the
// engine that acts. Its zero value is ready.
type shadowMode struct {
	shadow *shadow.Shadow  // nil while no policy is in mode Shadow
	record shadow.Record   // what was counted for each policy
	last   engine.Decision // of the shadow; empty while there is none
}

// restore takes back what the last leader counted.
func (s *shadowMode) restore(policies []v1alpha1.PacePolicy) {
	s.record = shadow.Record{}
	for i := range policies {
		if counted := policies[i].Status.Shadow; counted != nil {
			s.record[policies[i].Name] = status.TallyOf(counted)
		}
	}
}

func (s *shadowMode) observe(now time.Time, event engine.Event, tracker *tracking.Tracker) {
	if event.Failed != nil && event.Failed.Class == feedback.Throttled {
		if policy := tracker.WatchedBy(event.Failed.Pod); policy != "" {
			s.record.Throttled(now, policy)
		}
	}
	if s.shadow != nil {
		s.shadow.Observe(now, event, passedPod(event, tracker))
	}
}

// passedPod returns how the pod of an event passed admission in mode Shadow, or nil if it did not.
func passedPod(event engine.Event, tracker *tracking.Tracker) *shadow.Pass {
	if event.Pod == nil {
		return nil
	}
	hold, ok := tracker.ShadowHold(event.Pod.ID)
	if !ok {
		return nil
	}
	group, _ := tracker.Group(event.Pod.Group)
	return &shadow.Pass{Policy: hold.Policy, Namespace: group.Namespace, Workload: group.Workload, Rollout: group.Workload + "@" + group.Revision,
		HoldUntil: hold.HoldUntil, ForeignGate: hold.ForeignGate}
}

func (s *shadowMode) decide(now time.Time, acting *engine.Engine, tracker *tracking.Tracker) {
	policies := tracker.Shadows()
	if len(policies) == 0 {
		s.shadow, s.last = nil, engine.Decision{}
		tracker.InShadow(nil)
		return
	}
	for _, policy := range policies {
		s.record.Of(now, policy)
	}
	if s.shadow == nil {
		s.shadow = shadow.New(now, acting, tracker.World(), s.record)
	}
	s.shadow.Keep(now, func(id core.PodID) bool { return tracker.WatchedBy(id) != "" })
	s.last = s.shadow.Decide(now, acting)
	tracker.InShadow(s.shadow.Held())
}

// hurryProbes returns the decision d with its probes as early as the shadow wants them. In Enforce, pods that wait
// make Pace ask more often, and only such readings show what Enforce would have done. An account that d does not
// probe at all is not probed for the shadow either.
func (s *shadowMode) hurryProbes(d engine.Decision) engine.Decision {
	podsWait := map[core.AccountID]bool{}
	for _, account := range s.last.Accounts {
		podsWait[account.Account] = account.Held > 0
	}
	wantedAt := map[core.AccountID]time.Time{}
	for _, probe := range s.last.Probes {
		if podsWait[probe.Account] {
			wantedAt[probe.Account] = probe.At
		}
	}
	d.Probes = slices.Clone(d.Probes)
	for i, probe := range d.Probes {
		if wanted, ok := wantedAt[probe.Account]; ok && wanted.Before(probe.At) {
			d.Probes[i].At = wanted
		}
	}
	slices.SortStableFunc(d.Probes, func(a, b engine.Probe) int { return a.At.Compare(b.At) })
	d.Wake = quota.Earlier(d.Wake, s.last.Wake)
	return d
}

// held counts the pods that would be held, by Reason.
func (s *shadowMode) held() map[core.Reason]int {
	held := map[core.Reason]int{}
	for _, hold := range s.last.Holds {
		if s.shadow.Holds(hold.Group) {
			held[hold.Reason] += hold.Count
		}
	}
	return held
}

// maxShadowHolds is how many holds the status of a policy lists.
const maxShadowHolds = 10

// statuses returns what the status of each policy says about mode Shadow.
func (s *shadowMode) statuses(now time.Time, tracker *tracking.Tracker) map[string]*v1alpha1.ShadowStatus {
	statuses := map[string]*v1alpha1.ShadowStatus{}
	for policy, tally := range s.record {
		statuses[policy] = status.ShadowOf(tally)
	}
	for _, hold := range s.last.Holds {
		since, policy := s.shadow.Oldest(hold.Group)
		shown := statuses[policy] // nil if a policy in mode Enforce really holds it
		group, known := tracker.Group(hold.Group)
		if shown == nil || !known {
			continue
		}
		if seconds := int64(now.Sub(since).Seconds()); seconds > shown.LongestSeconds {
			shown.LongestSeconds, shown.LongestWorkload = seconds, group.Workload
		}
		if len(shown.Holds) < maxShadowHolds {
			shown.Holds = append(shown.Holds, status.ShadowHold(hold, group.Workload, since))
		}
	}
	return statuses
}
