package engine

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// TestAskingChangesNothing gives two engines the same random events. It also asks one of them for decisions now and
// later, and for its state. After that both must decide the same.
func TestAskingChangesNothing(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		quiet, asked, now := New(Config{}), New(Config{}), epoch
		observe := func(ev Event) {
			quiet.Observe(now, ev)
			asked.Observe(now, ev)
		}
		for _, ev := range anyWorld(t) {
			observe(ev)
		}
		for range rapid.IntRange(20, 120).Draw(t, "steps") {
			now = now.Add(time.Duration(rapid.SampledFrom([]int{0, 0, 1, 1, 5, 40, 700}).Draw(t, "seconds")) * time.Second)
			for range rapid.IntRange(0, 2).Draw(t, "questions") {
				asked.Ask(now.Add(time.Duration(rapid.IntRange(0, 900).Draw(t, "ahead")) * time.Second))
				asked.Export()
			}
			if rapid.IntRange(0, 2).Draw(t, "what") > 0 {
				observe(anyEvent(t, now))
				continue
			}
			d := quiet.Decide(now)
			if a, b := encode(t, d), encode(t, asked.Decide(now)); !bytes.Equal(a, b) {
				t.Fatalf("at %v, without and with questions:\n%s\n%s", now.Sub(epoch), a, b)
			}
			if a, b := encode(t, quiet.Export()), encode(t, asked.Export()); !bytes.Equal(a, b) {
				t.Fatalf("at %v survives, without and with questions:\n%s\n%s", now.Sub(epoch), a, b)
			}
			for _, r := range d.Releases {
				for _, id := range ids(quiet.cluster.groups[r.Group].held.matching(func(p *pod) bool { return !p.foreignGate })[:r.Count]) {
					observe(Event{Released: new(r.Booking(id, d.ID))})
				}
			}
		}
	})
}

const (
	anyNodes  = 6
	anyGroups = 4
)

func anyNode(t *rapid.T) core.NodeID {
	return core.NodeID(fmt.Sprintf("n%d", rapid.IntRange(0, anyNodes-1).Draw(t, "node")))
}

func anyGroup(t *rapid.T) core.GroupID {
	return core.GroupID(fmt.Sprintf("g%d", rapid.IntRange(0, anyGroups-1).Draw(t, "group")))
}

// anyWorld has two accounts, a few nodes in zones, and groups of all kinds. The first two groups share a revision.
func anyWorld(t *rapid.T) []Event {
	events := []Event{
		{Account: &Account{ID: hub, Host: "docker.io", Settings: quota.Settings{RollbackReserve: true, ReservePercent: 10}}},
		{Account: &Account{ID: "quay", Host: "quay.io"}},
	}
	pool := Pool{ID: "all"}
	for i := range anyNodes {
		id := core.NodeID(fmt.Sprintf("n%d", i))
		pool.Nodes = append(pool.Nodes, id)
		events = append(events, Event{Node: &Node{ID: id, Zone: fmt.Sprint(i % 3)}}, Event{Spare: &Spare{Node: id, Pods: 4}})
	}
	if rapid.Bool().Draw(t, "grows") {
		pool.Growth = &Growth{Bundle: []ImageUse{{Image: "cni", Accounts: []core.AccountID{hub}}}}
	}
	events = append(events, Event{Pool: &pool})
	for i := range anyGroups {
		g := Group{ID: core.GroupID(fmt.Sprintf("g%d", i)), Namespace: fmt.Sprint(i % 2), Workload: fmt.Sprint(i / 2), Pool: "all",
			Class:  rapid.SampledFrom([]core.Class{core.ClassServing, core.ClassRollout, core.ClassBatch}).Draw(t, "class"),
			Images: []ImageUse{{Image: core.Image(fmt.Sprint("app", i/2)), Accounts: []core.AccountID{hub}}, {Image: "side", Accounts: []core.AccountID{"quay"}}},
			Back:   []ImageUse{{Image: "old", Accounts: []core.AccountID{hub}}}, Whole: rapid.IntRange(0, 5).Draw(t, "whole") == 0}
		if rapid.Bool().Draw(t, "follows") {
			g.Follow = &Follow{MinNodes: 3, EachZone: rapid.Bool().Draw(t, "each zone")}
		}
		if pool.Growth != nil {
			g.Capacity = &Capacity{Pods: 2, Nodes: 2}
		}
		events = append(events, Event{Group: &g})
	}
	return events
}

// anyEvent draws an event that may arrive at any time.
func anyEvent(t *rapid.T, now time.Time) Event {
	pod := core.PodID(fmt.Sprintf("p%d", rapid.IntRange(0, 14).Draw(t, "pod")))
	account := rapid.SampledFrom([]core.AccountID{hub, "quay"}).Draw(t, "account")
	switch rapid.IntRange(0, 13).Draw(t, "event") {
	case 0, 1, 2:
		return Event{ProbeResult: &ProbeResult{Account: account, Observation: quota.Observation{SentAt: now, Status: 200, Header: quota.Header{
			Limit: 20, HasLimit: true, Remaining: core.Units(rapid.IntRange(0, 20).Draw(t, "remaining")), HasRemaining: true, Window: time.Hour,
		}}}}
	case 3:
		return Event{Spare: &Spare{Node: anyNode(t), Pods: rapid.IntRange(0, 4).Draw(t, "spare")}}
	case 4, 5:
		class := rapid.SampledFrom([]feedback.Class{feedback.Throttled, feedback.Disk, feedback.NotFound, feedback.Reset}).Draw(t, "class")
		return Event{Failed: &PullFailed{Pod: pod, Image: "side", Account: account, At: now, Failure: feedback.Failure{Class: class}}}
	case 6:
		return Event{PodGone: pod}
	case 7:
		return Event{Node: &Node{ID: anyNode(t), Images: rapid.SampledFrom([][]core.Image{nil, {"side"}, {"app0", "old"}}).Draw(t, "images")}}
	}
	phase := rapid.SampledFrom([]PodPhase{PodGated, PodGated, PodGated, PodUnbound, PodUnschedulable, PodBound, PodPulled}).Draw(t, "phase")
	p := Pod{ID: pod, Group: anyGroup(t), Phase: phase, Created: epoch, HoldUntil: epoch.Add(time.Hour)}
	if phase == PodBound || phase == PodPulled {
		p.Node = anyNode(t)
	}
	return Event{Pod: &p}
}

// TestQuestionsLeaveEveryFieldAsItIs looks into the engine itself, where TestAskingChangesNothing sees only later decisions.
// Caches are filled first.
func TestQuestionsLeaveEveryFieldAsItIs(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		e := New(Config{})
		now := epoch
		for _, ev := range anyWorld(t) {
			e.Observe(now, ev)
		}
		for range rapid.IntRange(10, 60).Draw(t, "steps") {
			now = now.Add(time.Duration(rapid.IntRange(0, 20).Draw(t, "seconds")) * time.Second)
			e.Observe(now, anyEvent(t, now))
			if rapid.IntRange(0, 4).Draw(t, "decides") == 0 {
				e.Decide(now)
			}
		}
		fillCaches(e.cluster)
		before := dump(reflect.ValueOf(e), map[uintptr]bool{})
		later := now.Add(time.Duration(rapid.IntRange(1, 900).Draw(t, "ahead")) * time.Second)
		e.Ask(now)
		e.Ask(later)
		e.Export()
		e.Risks(later)
		e.Crowded(later)
		if after := dump(reflect.ValueOf(e), map[uintptr]bool{}); after != before {
			t.Fatalf("questions changed the engine (-before +after):\n%s", cmp.Diff(before, after))
		}
	})
}

func fillCaches(c *cluster) {
	for f := range groupFilters {
		c.groupsThatAre(f)
	}
	for _, r := range c.sortedRevisions() {
		r.runningPods()
	}
	for _, g := range c.sortedGroups() {
		c.uses(g)
		c.resolveUses(g.Back)
		c.nodesWithCapacity(g.Pool, g.Size)
		g.occupiedNodes()
		c.topologyOf(g).neighboursOf(g)
	}
}

// dump writes out everything that can be reached from a value, unexported fields included. seen has the pointers that were followed.
func dump(v reflect.Value, seen map[uintptr]bool) string {
	var parts []string
	switch v.Kind() {
	case reflect.Pointer:
		if seen[v.Pointer()] || v.IsNil() {
			return fmt.Sprintf("%#x", v.Pointer())
		}
		seen[v.Pointer()] = true
		return dump(v.Elem(), seen)
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[slotIndex]() || v.Type() == reflect.TypeFor[starvationIndex]() {
			return "" // these caches follow the time of each question; see TestIndexesAgreeWithAFullScan
		}
		for i := range v.NumField() {
			parts = append(parts, v.Type().Field(i).Name+": "+dump(v.Field(i), seen))
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			parts = append(parts, dump(v.Index(i), seen))
		}
	case reflect.Map:
		keys := v.MapKeys()
		name := func(key reflect.Value) string {
			if key.Kind() == reflect.Pointer {
				return fmt.Sprint(key.Pointer())
			}
			return fmt.Sprint(key)
		}
		slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(name(a), name(b)) })
		for _, key := range keys {
			parts = append(parts, name(key)+": "+dump(v.MapIndex(key), seen))
		}
	default:
		return fmt.Sprint(v)
	}
	return "{" + strings.Join(parts, "\n") + "}"
}
