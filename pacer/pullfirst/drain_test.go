package pullfirst

import (
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

func TestWhichEvictionsNeedAPreparedNode(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		eviction Eviction
		probe    Risk
		short    bool
		want     Risk
	}{
		"nothing is short":               {eviction: Eviction{Targets: 1, Lacks: true}},
		"the quota is short":             {eviction: Eviction{Targets: 1, Lacks: true}, short: true, want: QuotaShort},
		"the image is gone":              {eviction: Eviction{Targets: 1, Lacks: true}, probe: ImageMissing, want: ImageMissing},
		"a new node fails":               {eviction: Eviction{Targets: 1, Lacks: true, NodeFails: true}, want: NodeFails},
		"no node has room":               {eviction: Eviction{Lacks: true, Always: true}, short: true},
		"all nodes have the images":      {eviction: Eviction{Targets: 2, Always: true, NodeFails: true}, probe: ImageMissing, short: true},
		"they have them, but ask again":  {eviction: Eviction{Targets: 2, Asks: true}, probe: RegistryFails, want: RegistryFails},
		"Always":                         {eviction: Eviction{Targets: 1, Lacks: true, Always: true}, want: Always},
		"Always, and the quota is short": {eviction: Eviction{Targets: 1, Lacks: true, Always: true}, short: true, want: QuotaShort},
	} {
		tc.eviction.Probe = func() Risk { return tc.probe }
		tc.eviction.Covered = func() bool { return !tc.short }
		if got := tc.eviction.Judge(); got != tc.want {
			t.Errorf("%s: %q, want %q", name, got, tc.want)
		}
	}
}

func TestTheHoldOfAnEvictionEndsAtItsDeadlineWhateverThePullDoes(t *testing.T) {
	t.Parallel()
	until := began.Add(time.Hour)
	for _, pull := range []PrePull{Unresolved, InQueue, Created, Running, RateLimited, Failed} {
		h := held(pull, 59*time.Minute)
		h.Terms.Drain = true
		if reasons, recheckAt := ends(Rollout{Holds: []Hold{h}}, until.Add(-time.Second)); reasons[0] != "" || !recheckAt.Equal(until) {
			t.Errorf("pull %d, a second before: %q, next look at %v", pull, reasons, recheckAt)
		}
		if reasons, _ := ends(Rollout{Holds: []Hold{h}}, until); reasons[0] != core.HoldExpired {
			t.Errorf("pull %d, at the deadline: %q", pull, reasons)
		}
	}
}

func TestTheNodeOfAReplacement(t *testing.T) {
	t.Parallel()
	cold, sibling := Target{Capacity: 5}, Target{Has: true, Siblings: 1, Capacity: 5}
	for name, tc := range map[string]struct {
		move    Move
		targets []Target
		want    int
	}{
		"none":                                  {want: -1},
		"a short quota saves the pull":          {Move{Risk: QuotaShort, Drain: true, Siblings: 2}, []Target{cold, sibling}, 1},
		"up to half of the workload":            {Move{Risk: QuotaShort, Drain: true, Siblings: 3}, []Target{{Has: true, Siblings: 2}, cold}, 1},
		"in a rollout, up to a sound spread":    {Move{Risk: QuotaShort, Siblings: 2}, []Target{sibling, cold}, 1},
		"but not by gathering the workload":     {Move{Risk: QuotaShort, Siblings: 1}, []Target{sibling, cold}, 1},
		"nor against a spread constraint":       {Move{Risk: QuotaShort, Drain: true, Siblings: 2, Spreads: true}, []Target{sibling, cold}, 1},
		"with nothing short, the pods spread":   {Move{Risk: Always, Drain: true, Siblings: 2}, []Target{sibling, cold}, 1},
		"a rollout stays on its node":           {Move{Risk: Always, Siblings: 1}, []Target{cold, {Own: true, Siblings: 1, Capacity: 1}}, 1},
		"unless it asks for another spread":     {Move{Risk: Always, Siblings: 1, Relocates: true}, []Target{{Own: true, Siblings: 1, Capacity: 1}, cold}, 1},
		"or prefers other nodes":                {Move{Risk: Always, Relocates: true}, []Target{{Own: true, Capacity: 9}, {Preference: 1, Capacity: 1}}, 1},
		"a cached image is used":                {Move{Risk: Always}, []Target{{Newer: true, Capacity: 9}, {Has: true, Capacity: 1}}, 1},
		"a new node before one that goes next":  {Move{Risk: QuotaShort}, []Target{{Capacity: 9}, {Newer: true, Capacity: 1}}, 1},
		"the emptiest of nodes that are alike":  {Move{Risk: QuotaShort}, []Target{{Capacity: 1}, cold, cold}, 1},
		"the only node gathers all pods anyway": {Move{Risk: QuotaShort, Siblings: 1}, []Target{sibling}, 0},
	} {
		if got := tc.move.Choose(tc.targets); got != tc.want {
			t.Errorf("%s: target %d, want %d", name, got, tc.want)
		}
	}
}
