package view

import (
	"cmp"
	"fmt"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/lists"
)

// The sections of the manual that explain the states of a scale-up, and the reasons for unguarded pods.
const (
	scaleUpsPage    = "docs/reference/scale-ups.md"
	statesSection   = scaleUpsPage + "#states"
	clustersSection = scaleUpsPage + "#where-the-guard-works"
)

// scaleUpCondition is the condition of a PullBudget that sums up its scale-ups.
const scaleUpCondition = "NodesRequested"

// ScaleUp is a pool that grows while pulls are short, or did so lately.
type ScaleUp struct {
	Pool     string    `json:"pool"`           // Pace's identifier
	Name     string    `json:"name,omitempty"` // of its NodePool or node group; several pools may have the same
	Account  string    `json:"account"`
	State    string    `json:"state"`
	Since    time.Time `json:"since,omitzero"`
	Deadline time.Time `json:"deadline,omitzero"` // when the state ends at the latest
	// NeedsAction says that the guard is off, or was off for some pods, for a reason that the reader can change.
	NeedsAction  bool `json:"needsAction"`
	TimesIgnored int  `json:"timesIgnored,omitempty"` // how often in a row the autoscaler ignored gated pods
	// Namespace and Workload name one of the workloads that wait.
	Namespace string          `json:"namespace,omitempty"`
	Workload  string          `json:"workload,omitempty"`
	Waiting   int             `json:"waiting"` // gated pods that wait for a node
	Marked    int             `json:"marked"`  // how many of them ask for a node
	Unguarded []UnguardedPods `json:"unguarded,omitempty"`
}

// UnguardedPods counts the pods that passed a scale-up unguarded for one reason, and names one of their workloads.
type UnguardedPods struct {
	Reason    string `json:"reason"`
	Pods      int    `json:"pods"`
	Namespace string `json:"namespace,omitempty"`
	Workload  string `json:"workload,omitempty"`
	Cause     string `json:"cause"`
	Advice    string `json:"advice,omitempty"`
}

// scaleUps adds the first pools, each with its unguarded pods.
func (p *page) scaleUps(all []ScaleUp, limit statusLimits) {
	shown := shownOf(p, all, limit.pools, "pool")
	if len(shown) == 0 {
		return
	}
	p.blank()
	section := statesSection
	for _, s := range shown {
		p.scaleUp(s)
		if len(s.Unguarded) > 0 {
			section = clustersSection
		}
		described := firstOf(s.Unguarded, limit.unguarded)
		for _, pods := range described {
			p.field("  unguarded", "%s", painted{pods.sentence(), s.colour()})
		}
		if pods := lists.Sum(s.Unguarded[len(described):], func(u UnguardedPods) int { return u.Pods }); pods > 0 {
			p.omitted = append(p.omitted, prose.Plural(pods, when(len(described) > 0, "more ")+"unguarded pod"))
		}
	}
	p.field("see", "%s", section)
}

// scaleUp adds the state of one pool.
func (p *page) scaleUp(s ScaleUp) {
	p.field("scale-up", "%s", painted{s.heading(p.style), cmp.Or(s.colour(), bold)})
	p.optional("", s.sentence(p.style), s.colour())
}

func (s ScaleUp) colour() paint {
	if s.NeedsAction {
		return warn
	}
	return ""
}

// heading returns "pool general (shop/deploy/web): NodesComing for 40s". Pools of the same name differ in their workloads.
func (s ScaleUp) heading(st Style) string {
	pool := cmp.Or(when(s.Name != "", "pool "+s.Name), "a pool")
	workload := when(s.Workload != "", " ("+joined("/", s.Namespace, s.Workload)+")")
	age := when(!s.Since.IsZero() && s.State != string(engine.ScaleUpFinished), " for "+st.age(s.Since))
	return pool + workload + ": " + s.State + age
}

func (s ScaleUp) sentence(st Style) string {
	return wording.ScaleUp(engine.ScaleUp{
		Account:      core.AccountID(s.Account),
		State:        engine.ScaleUpState(s.State),
		Since:        s.Since,
		Deadline:     s.Deadline,
		TimesIgnored: s.TimesIgnored,
		Waiting:      s.Waiting,
		Marked:       s.Marked,
		Unguarded: lists.Map(s.Unguarded, func(u UnguardedPods) engine.UnguardedPods {
			return engine.UnguardedPods{Reason: engine.UnguardedReason(u.Reason), Pods: u.Pods}
		}),
	}, st.clock)
}

func (u UnguardedPods) sentence() string {
	example := when(u.Workload != "", fmt.Sprintf(" (%s%s)", prose.ByCount(u.Pods, "of ", "for example of "), joined("/", u.Namespace, u.Workload)))
	return joined(" ", fmt.Sprintf("%s%s, because %s.", prose.Plural(u.Pods, "pod"), example, u.Cause), u.Advice)
}
