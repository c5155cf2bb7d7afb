package view

import (
	"time"

	"github.com/pullpace/pace/pacer/text/shell"
)

// Suspension says that Pace holds no new pod in a namespace, because the API server rejected a release there.
type Suspension struct {
	Namespace   string    `json:"namespace,omitempty"` // empty: node holds are suspended
	Since       time.Time `json:"since"`
	LastRefusal time.Time `json:"lastRefusal"`
}

// StuckHold is a hold that only a person can end.
type StuckHold struct {
	Namespace string `json:"namespace,omitempty"`
	Object    string `json:"object"`
	Command   string `json:"command"` // ends the hold
}

// refusals adds the stuck holds, each with its command, and then the suspensions.
func (p *page) refusals(s Status, limit int) {
	stuck := shownOf(p, s.Stuck, limit, "stuck hold")
	for _, hold := range stuck {
		p.field("stuck", "%s", painted{hold.Object + when(hold.Namespace != "", " in "+hold.Namespace) + " cannot be released or replaced by Pace. To end the hold, run:", bad})
		p.commandField("", "%s", hold.Command)
	}
	for _, suspension := range shownOf(p, s.Suspended, limit, "suspension") {
		p.field("suspended", "%s", painted{suspension.sentence(p.style), warn})
	}
}

func (s Suspension) sentence(st Style) string {
	stopped := "no new pod in namespace " + s.Namespace
	events := shell.Command("kubectl get events -n %s --field-selector reason=ReleaseRefused", s.Namespace)
	if s.Namespace == "" {
		stopped = "no further node"
		events = "kubectl get events -n default --field-selector reason=ReleaseRefused"
	}
	return "Pace holds " + stopped + ", because the API server rejected a release " + st.age(s.LastRefusal) +
		" ago. Pulls may be throttled. To find the policy that must exempt Pace, run `" + events + "`."
}
