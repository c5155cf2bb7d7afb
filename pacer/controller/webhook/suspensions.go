package webhook

import (
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// trialLasts is how long a trial pod has the gate at most, and how long a replica waits for its outcome before it gates
// the next one.
const trialLasts = time.Minute

// suspensions knows the namespaces in which the controller has suspended holds. It is safe for concurrent use.
type suspensions struct {
	read func() string // returns the controller's report; may be nil

	mu      sync.Mutex
	text    string
	report  refusal.Report
	triedAt map[string]time.Time // when this replica last gated a trial pod in a namespace
}

// current must be called with mu held.
func (s *suspensions) current() refusal.Report {
	if s.read != nil {
		if text := s.read(); text != s.text {
			s.text = text
			s.report = refusal.Parse(text)
		}
	}
	return s.report
}

// lookUp must be called with mu held.
func (s *suspensions) lookUp(namespace string) (refusal.Suspension, bool) {
	suspension, found := s.current().Suspended[namespace]
	return suspension, found
}

// releases reports whether the controller has released the deletion of a pod, and could not write that into its mark.
func (s *suspensions) releases(pod *corev1.Pod) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Contains(s.current().Released, pod.UID)
}

func (s *suspensions) has(namespace string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, found := s.lookUp(namespace)
	return found
}

// apply returns the verdict for a pod that would get the gate, given the suspension of its namespace. Now and then one
// pod of a Deployment still gets the gate as a trial. The controller releases it at once, which ends the suspension. If
// that release is rejected too, the failsafe replaces the pod.
func (s *suspensions) apply(now time.Time, pod *corev1.Pod, verdict ruleset.Verdict, dryRun bool, earlier earlierAnswer) ruleset.Verdict {
	s.mu.Lock()
	defer s.mu.Unlock()
	suspension, found := s.lookUp(pod.Namespace)
	if !found || !verdict.Hold && !verdict.Lead || inspect.OnlyPulls(pod) {
		return verdict
	}
	maps.DeleteFunc(s.triedAt, func(_ string, at time.Time) bool { return now.Sub(at) >= trialLasts })
	_, tried := s.triedAt[pod.Namespace]
	anotherIsTried := tried && earlier != gated
	isDue := !suspension.TrialAt.IsZero() && !now.Before(suspension.TrialAt)
	if !isDue || anotherIsTried || dryRun || workload.OwnerOf(pod).Kind != "Deployment" {
		return ruleset.Verdict{Reason: core.HoldsSuspended}
	}
	s.triedAt[pod.Namespace] = now
	return ruleset.Verdict{Reason: core.HoldsSuspended, Lead: true, MaxHold: trialLasts}
}
