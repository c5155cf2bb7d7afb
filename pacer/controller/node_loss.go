package controller

import (
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
)

// risksEvery is how often Pace looks for workloads at risk. It has to look at every pod for that.
const risksEvery = time.Minute

// risks are the workloads whose pods would wait if a node were lost, by PullBudget.
type risks struct {
	byBudget  map[string][]engine.Risk
	updatedAt time.Time
}

func (r *risks) update(now time.Time, known *objects, acting *engine.Engine) {
	if now.Sub(r.updatedAt) < risksEvery {
		return
	}
	r.updatedAt, r.byBudget = now, map[string][]engine.Risk{}
	for name := range known.budgets {
		r.byBudget[name] = nil // so that metrics show a 0 for it
	}
	for _, risk := range acting.Risks(now) {
		budget := known.tracker.BudgetOf(risk.Account)
		r.byBudget[budget] = append(r.byBudget[budget], risk)
	}
}
