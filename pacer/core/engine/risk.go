package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Risk is a workload that would not come back at once if one node were lost: the other nodes with its images lack capacity,
// and an account lacks the units to pull them elsewhere.
type Risk struct {
	Workload string
	Revision string
	Node     core.NodeID // the node whose loss is worst
	Waiting  int         // how many of its pods would wait then
	Pods     int         // how many run now
	// ImageOn names the first few nodes that have all its images, ImageNodes counts them all.
	ImageOn    []core.NodeID
	ImageNodes int
	Account    core.AccountID
	Need, Free core.Units  // what the pulls cost on Account, and what it has now
	Expected   quota.Range // when Account has the units; zero: not known
}

const (
	maxRisks   = 1000
	maxImageOn = 3
)

// Risks lists the workloads at risk, the worst first. It looks at each workload alone: others that lose pods with the
// same node may take the same capacity and units. It looks at every pod, so call it once a minute and not each cycle.
func (e *Engine) Risks(now time.Time) []Risk {
	s := e.snapshotAt(now)
	ledgers := limitedLedgers(s)
	if len(ledgers) == 0 {
		return nil
	}
	var risks []Risk
	d := newDistribution(s)
	for g := range e.cluster.reschedulingGroups() {
		d.count(g)
		if risk := riskOf(d, ledgers); risk.Account != "" {
			risks = append(risks, risk)
		}
	}
	slices.SortStableFunc(risks, func(a, b Risk) int { return cmp.Or(cmp.Compare(b.Waiting, a.Waiting), cmp.Compare(a.Pods, b.Pods)) })
	return risks[:min(len(risks), maxRisks)]
}

// riskOf returns the risk of one workload. It has no Account if there is none.
func riskOf(d *distribution, ledgers map[core.AccountID]*quota.Ledger) Risk {
	have := d.nodesWithImages()
	lost, waiting := d.worstLoss(have)
	if waiting == 0 {
		return Risk{}
	}
	risk := Risk{Workload: d.group.Workload, Revision: d.group.Revision, Node: lost.ID, Waiting: waiting, Pods: d.pods}
	costs, nodes := d.elsewhere(have, lost, waiting)
	for _, cost := range costs {
		risk.noteLack(d.snapshot.now, Cost{cost.Account, cost.Units * core.Units(max(nodes, 1))}, ledgers[cost.Account])
	}
	have.Add(lost.index) // a cordoned node is in no pool
	risk.ImageNodes = have.Count(have)
	for n := range d.snapshot.cluster.nodes.each(have) {
		risk.ImageOn = append(risk.ImageOn, n.ID)
		if len(risk.ImageOn) == maxImageOn {
			break
		}
	}
	return risk
}

// limitedLedgers returns the ledgers of accounts with a known limit.
func limitedLedgers(s *snapshot) map[core.AccountID]*quota.Ledger {
	ledgers := map[core.AccountID]*quota.Ledger{}
	for i := range s.accounts {
		a := &s.accounts[i]
		if !a.unlimited && a.ledger.Limit() > 0 && (a.usable || a.ledger.Refused(s.now)) {
			ledgers[a.account.ID] = &a.ledger
		}
	}
	return ledgers
}

// noteLack notes an account that has not the units for a cost. Of several, the one counts that gets them last.
func (r *Risk) noteLack(now time.Time, cost Cost, ledger *quota.Ledger) {
	if ledger == nil {
		return
	}
	free := max(0, ledger.Available(now, core.ClassNodeCritical, quota.Demand{}))
	if cost.Units <= free {
		return
	}
	expected := ledger.Expected(now, cost.Units-free)
	if r.Account == "" || expected.To.After(r.Expected.To) {
		r.Account = cost.Account
		r.Need = cost.Units
		r.Free = free
		r.Expected = expected
	}
}
