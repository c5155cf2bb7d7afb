package pullfirst

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Once one node has pulled for a rollout, its other nodes pull ahead: before their pods' turn has come. Nothing waits for these pulls,
// so they use only what the registry has to spare. Many registries do not tell what that is, so a node also pulls just in time.

const (
	// aheadPerPod is how many nodes may pull ahead for each pod that the rollout replaces at a time. That hides a download which takes
	// 8 times as long as the restart of a pod.
	aheadPerPod = 8
	// A pull is slow if it takes twice as long as the first, plus this allowance for a busy kubelet.
	slowMargin = 10 * time.Second
	// guessMargin is how much earlier a node pulls if the order of the pods is a guess. A wrong guess costs the seconds of a hold, and
	// those matter only in a rollout that is quick enough for this margin to cover several pods.
	guessMargin = 30 * time.Second
)

// Ahead limits how early and how many nodes pull ahead for one rollout. Its zero value lets none.
//
// Example: the first pull takes 20 s, and 8 further nodes may pull. They share a thin link and take 160 s, so 4 may pull next, then 2.
type Ahead struct {
	// isProven says that a node has pulled, and that no pull has failed since it began.
	isProven  bool
	firstTook time.Duration
	// window is how many nodes may pull beyond those that the rollout needs at a time. It grows until the first back-off.
	window       int
	hasBackedOff bool
	// troubleAt is when a pull last failed or was slow. Pulls that began earlier say nothing about the time since.
	troubleAt time.Time

	// deletedAt has the times of the rollout's last deletions. stepTook is how long after a deletion it last asked for another in its
	// place, or 0.
	deletedAt []time.Time
	stepTook  time.Duration
}

// Deleted records that the rollout has deleted a pod.
func (a *Ahead) Deleted(now time.Time) { a.deletedAt = append(a.deletedAt, now) }

// Asked records that the turn of a pod has come, in a rollout that replaces atOnce pods at a time. So one of the last atOnce deleted
// pods has a replacement by now. The oldest of them is taken, because a step that seems too short would let nodes pull too early.
func (a *Ahead) Asked(now time.Time, atOnce int) {
	if oldest := len(a.deletedAt) - atOnce; oldest >= 0 && atOnce > 0 {
		a.deletedAt = a.deletedAt[oldest:]
		a.stepTook = now.Sub(a.deletedAt[0])
	}
}

// Lead returns for how many of the pods that go next the nodes may pull: those whose turn is at most about one download away.
// isGuessed says that their order is not certain, because a ReplicaSet breaks ties at random.
//
// Example: a download takes 20 s. If a pod is replaced every 8 s, the nodes of the next 3 pods pull. If that takes 5 minutes, or is not
// known yet, only the next node does.
func (a *Ahead) Lead(atOnce int, isGuessed bool) int {
	if a.stepTook <= 0 {
		return atOnce
	}
	within := a.firstTook
	if isGuessed {
		within += guessMargin
	}
	return atOnce * int(1+within/a.stepTook)
}

// Pulled records that a pre-pull of the rollout has succeeded.
func (a *Ahead) Pulled(now, began time.Time) {
	took := now.Sub(began)
	if began.Before(a.troubleAt) {
		return
	}
	a.isProven = true
	switch {
	case a.window == 0 && !a.hasBackedOff:
		a.firstTook = took
		a.window = aheadPerPod
	case took > 2*a.firstTook+slowMargin:
		a.backOff(now)
	case !a.hasBackedOff:
		a.window++
	}
}

// Failed records that a pre-pull of the rollout fails, is throttled or was not admitted. No node then pulls ahead until a pull that a
// deletion waits for has succeeded.
func (a *Ahead) Failed(now time.Time) {
	if a.isProven {
		a.backOff(now)
	}
	a.isProven = false
	a.troubleAt = now
}

func (a *Ahead) backOff(now time.Time) {
	a.window /= 2
	a.hasBackedOff = true
	a.troubleAt = now
}

// Load is what limits the pulls of a rollout now.
type Load struct {
	// AtOnce is how many pods the rollout replaces at a time, and Wave is the size of its waves, or 0.
	AtOnce, Wave int
	// Pulling counts the nodes that pull for the rollout, ahead or not.
	Pulling int
	// Spare is the result of [SparePulls].
	Spare int
}

// Places returns how many more nodes may begin to pull ahead.
func (a *Ahead) Places(l Load) int {
	if !a.isProven {
		return 0
	}
	most := l.AtOnce + min(a.window, aheadPerPod*l.AtOnce)
	if l.Wave > 0 {
		most = min(most, l.Wave)
	}
	return max(0, min(most-l.Pulling, l.Spare))
}

// SparePulls returns for how many nodes the accounts have quota to spare. next are the images of the replacements, and running those
// of the old pods. Any account of an image may pay for it.
func SparePulls(next, running []engine.ImageUse, accounts []engine.View) int {
	prices := map[core.AccountID]core.Units{}
	for _, use := range next {
		if use.Always || !slices.ContainsFunc(running, func(old engine.ImageUse) bool { return old.Image == use.Image }) {
			for _, account := range use.Accounts {
				prices[account] += quota.MaxPerPull
			}
		}
	}
	nodes := engine.Unbounded
	for account, price := range prices {
		i := slices.IndexFunc(accounts, func(v engine.View) bool { return v.Account == account })
		if i < 0 {
			return 0
		}
		nodes = min(nodes, int(accounts[i].Unclaimed/price))
	}
	return nodes
}

// PaysAgain reports whether pulling ahead on a node would cost a further pull. The node asks the registry again just before the pod
// goes, and CRI-O pays for that.
func PaysAgain(node *engine.Node, next []engine.ImageUse) bool {
	return node.AlwaysCosts && slices.ContainsFunc(next, func(use engine.ImageUse) bool { return use.Always })
}
