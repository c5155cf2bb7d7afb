package v1alpha1

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pullpace/pace/pacer/core/feedback"
)

// Default is one line of the table of defaults that people read.
//
// +kubebuilder:object:generate=false
type Default struct {
	Field string
	Value string
}

// Defaults returns the table that the reference page and `simulate --explain` print.
func Defaults() []Default {
	return []Default{
		{"mode", "Shadow if created by install; Enforce if written by hand or in a scenario"},
		{"maxHold", "24h (class ci: 2m)"},
		{"maxGatedPerNamespace", "10000"},
		{"deleteFirst", "SurgeOnly (or Pause, Never)"},
		{"pullFirst", "rollouts Always if created by install or in a scenario; Never if written by hand (or WhenAtRisk); drains Never, maxDrainHold 10m"},
		{"placement", "follow Auto (pods share nodes that have their image if that saves a wait; or Never), minNodes 3"},
		{"waves", "by Node, size 0 (the quota decides), canary 0"},
		{"nodes", "hold false, size 0, maxHold 10m"},
		{"pauseOn", "failureRate 20 %, minPods 5, window 2m"},
		{"limit.source", "Observed"},
		{"probe.interval", "every 20s while pods wait (or a sixtieth of the window, if that is less) and at each predicted refill; 5m when idle, floor 1s, jitter 10 %"},
		{"lag", "5s, or a twelfth of the window if that is less"},
		{"foreign-use quantile", "1e-4"},
		{"reserve", "none: percent 0, rollback None. A rollback reserve counts only images that nodes would have to pull"},
		{"classes, most urgent first", "node-critical, rollback, serving, rollout, batch (also named pre-pull), ci; only administrators map PriorityClasses to them; the default is rollout. A reserve is withheld from batch, pre-pull and ci, but never from a rollout that could start now"},
		{"share", "fractionOfRemaining 1, guard 0"},
		{"breaker", "opens when 20 % of pulls fail or after one 429; stays open for Retry-After, or else for a random back-off that doubles from 30s to 30m; closes after 3 successful pulls"},
		{"weights over namespaces", "1"},
		{"API client", "300 QPS, burst 500, 8 patches in flight"},
	}
}

// These are the defaults that code needs.
const (
	DefaultMaxHold                    = 24 * time.Hour
	DefaultMaxHoldCI                  = 2 * time.Minute
	DefaultMaxGatedPerNamespace int32 = 10000
	DefaultNodeHold                   = 10 * time.Minute
	DefaultDrainHold                  = 10 * time.Minute
	DefaultMinNodes             int32 = 3

	// If the controller is gone, the failsafe lets everything go, from FailsafeAfter to FailsafeWithin after its last
	// turn.
	FailsafeAfter  = 2 * time.Minute
	FailsafeWithin = 5 * time.Minute

	DefaultReservePercent int32 = 0

	DefaultFailurePercent int32 = feedback.DefaultFailurePercent
	DefaultMinPods        int32 = feedback.DefaultMinPods
	DefaultPauseWindow          = feedback.DefaultWindow

	DefaultBreakerBase = feedback.DefaultBase
	DefaultBreakerMax  = feedback.DefaultMax
)

// Default fills in the fields that are not set.
func (s *PacePolicySpec) Default() {
	setDefault(&s.Mode, Enforce)
	setDefault(&s.DeleteFirst, SurgeOnly)
	setDefault(&s.DefaultClass, "rollout")
	setDefaultPointer(&s.MaxGatedPerNamespace, DefaultMaxGatedPerNamespace)
	setDefaultPointer(&s.PullFirst, PullFirst{})
	setDefault(&s.PullFirst.Rollouts, s.PullFirstFor(nil))
	setDefault(&s.PullFirst.Drains, PullFirstNever)
	setDefaultPointer(&s.PullFirst.MaxDrainHold, metav1.Duration{Duration: DefaultDrainHold})
	setDefaultPointer(&s.Placement, Placement{})
	setDefault(&s.Placement.Follow, FollowAuto)
	setDefault(&s.Placement.NewNodes, FollowAuto)
	setDefaultPointer(&s.Placement.MinNodes, DefaultMinNodes)
	setDefaultPointer(&s.Waves, Waves{})
	setDefault(&s.Waves.By, "Node")
	setDefaultPointer(&s.Nodes, Nodes{})
	setDefaultPointer(&s.Nodes.MaxHold, metav1.Duration{Duration: DefaultNodeHold})
	setDefaultPointer(&s.PauseOn, PauseOn{})
	s.PauseOn.Default()
}

// Default fills in the fields that are not set.
func (p *PauseOn) Default() {
	setDefaultPointer(&p.FailureRate, intstr.FromString("20%"))
	setDefaultPointer(&p.MinPods, DefaultMinPods)
	setDefaultPointer(&p.Window, metav1.Duration{Duration: DefaultPauseWindow})
}

// Default fills in the fields that are not set.
func (s *PullBudgetSpec) Default() {
	setDefault(&s.Identity, Anonymous)
	setDefaultPointer(&s.Limit, Limit{})
	setDefault(&s.Limit.Source, Observed)
	setDefaultPointer(&s.Reserve, Reserve{})
	setDefaultPointer(&s.Reserve.Percent, DefaultReservePercent)
	setDefault(&s.Reserve.Rollback, RollbackNone)
}

// setDefault sets a field that is zero, and setDefaultPointer one that is nil.
func setDefault[T comparable](field *T, value T)  { *field = cmp.Or(*field, value) }
func setDefaultPointer[T any](field **T, value T) { *field = cmp.Or(*field, &value) }
