package status

import (
	"encoding/json"
	"net/http"
	"sync/atomic"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/access"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/tracking"
)

// BudgetsPath is the path that [Budgets] serves.
const BudgetsPath = "/v1/budgets"

// Answer is the body of GET /v1/budgets: the accounts and holds of the last cycle.
type Answer struct {
	Decision string        `json:"decision"`
	At       time.Time     `json:"at"`
	Accounts []engine.View `json:"accounts"`
	Holds    []HoldAnswer  `json:"holds"`
}

// HoldAnswer is one hold, and whose pods wait.
type HoldAnswer struct {
	engine.Hold
	Namespace string     `json:"namespace"`
	Workload  string     `json:"workload"`
	Revision  string     `json:"revision,omitempty"`
	Class     core.Class `json:"class"`
}

// Budgets serves the last decision to callers with a token of this cluster. It is safe for concurrent use.
type Budgets struct {
	Client client.Client // has the API server check tokens
	// Authorize restricts the answer to callers who may list PullBudgets.
	Authorize bool
	last      atomic.Pointer[Answer]
	reviewer  access.Reviewer
}

// Set replaces the decision that is served.
func (b *Budgets) Set(d engine.Decision, t *tracking.Tracker) {
	next := &Answer{Decision: d.ID, At: d.At, Accounts: d.Accounts, Holds: make([]HoldAnswer, 0, len(d.Holds))}
	for _, h := range d.Holds {
		g, _ := t.Group(h.Group)
		next.Holds = append(next.Holds, HoldAnswer{Hold: h, Namespace: g.Namespace, Workload: g.Workload, Revision: g.Revision, Class: g.Class})
	}
	b.last.Store(next)
}

func (b *Budgets) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodGet {
		http.Error(w, "want GET", http.StatusMethodNotAllowed)
		return
	}
	var needed access.Permission
	if b.Authorize {
		needed.Resource = &authorizationv1.ResourceAttributes{Verb: "list", Group: v1alpha1.Group, Resource: "pullbudgets"}
	}
	b.reviewer.Require(b.Client, needed, http.HandlerFunc(b.answer)).ServeHTTP(w, r)
}

func (b *Budgets) answer(w http.ResponseWriter, r *http.Request) {
	last := b.last.Load()
	if last == nil {
		// This replica is not the leader, so it takes no cycles. The caller should ask again.
		w.Header().Set("Retry-After", "2")
		http.Error(w, string(core.NotLeader), http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	if err := json.NewEncoder(w).Encode(last); err != nil {
		log.FromContext(r.Context()).V(1).Info("answer not sent", "cause", err.Error())
	}
}
