package learner

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
)

const many = 16

// transfer is a pull of 400 MB on a node of one of two namespaces.
func transfer(node, seconds, load int) Transfer {
	return Transfer{
		Node: core.NodeID(fmt.Sprint(node)), Namespace: fmt.Sprint("team-", node%2), Image: "app", Bytes: 400e6,
		Took: time.Duration(seconds) * time.Second, OnNode: 1, Load: load,
	}
}

// burst ends 20 pulls at second 400, and reports whether they make a stall.
func burst(l *Learner, edit func(*Transfer)) bool {
	for node := range 20 {
		t := transfer(node, 400, 200)
		edit(&t)
		l.Transferred(at(400), t, many)
	}
	stall, found := l.Stall(at(400), nil, 0, many)
	if found {
		l.Stalled(at(400), stall)
	}
	return found
}

func TestOnlyManyStarvedNodesMakeAStall(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		edit func(*Transfer)
		want bool
	}{
		"1 MB a second":                 {func(*Transfer) {}, true},
		"a large image at 20 MB":        {func(t *Transfer) { t.Bytes = 8e9 }, false},
		"a thin link at 5 MB":           {func(t *Transfer) { t.Bytes = 2e9 }, false},
		"five pulls share each disk":    {func(t *Transfer) { t.OnNode = 5 }, false},
		"few nodes pull at a time":      {func(t *Transfer) { t.Load = 3 }, false},
		"the same node again and again": {func(t *Transfer) { t.Node = "0" }, false},
		"one node pulls fast meanwhile": {func(t *Transfer) {
			if t.Node == "19" {
				t.Took = 4 * time.Second
			}
		}, false},
		"half of the nodes get 10 MB": {func(t *Transfer) {
			if t.Namespace == "team-0" {
				t.Took = 40 * time.Second
			}
		}, false},
	} {
		if got := burst(&Learner{}, tc.edit); got != tc.want {
			t.Errorf("%s: stall %t, want %t", name, got, tc.want)
		}
	}
}

func TestNodesThatAreSlowAloneMakeNoStall(t *testing.T) {
	t.Parallel()
	l := &Learner{}
	for node := range 20 {
		l.Transferred(at(0), transfer(node, 390, 1), many)
	}
	if burst(l, func(*Transfer) {}) {
		t.Error("the registry is blamed")
	}
}

func TestOneNamespaceMarksARegistryForItselfAlone(t *testing.T) {
	t.Parallel()
	l := &Learner{}
	burst(l, func(t *Transfer) { t.Namespace = "shop" })
	if got := limitAt(t, l, 400).OnlyFor; got != "shop" {
		t.Errorf("the mark is for %q, want the one namespace", got)
	}
}

func TestWhatEndsOrConfirmsASuspicion(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		next      Transfer
		lastsFor  time.Duration
		wantBound int
	}{
		"nothing":                {Transfer{Bytes: 1, Took: time.Second}, suspectedFor, 0},
		"a fast pull under load": {transfer(30, 4, 200), 0, 0},
		"as slow beside few":     {transfer(30, 380, 3), 0, 0},
		"much faster beside few": {transfer(30, 10, 3), KeptFor, 10}, // 200 pulls in 400 s, times 10 s, times 2
	} {
		l := &Learner{}
		burst(l, func(*Transfer) {})
		l.Transferred(at(400), tc.next, many)
		limit, before := l.Limit(at(399).Add(max(tc.lastsFor, time.Second)))
		_, after := l.Limit(at(400).Add(tc.lastsFor))
		if before != (tc.lastsFor > 0) || after || limit.InFlight != tc.wantBound {
			t.Errorf("%s: learned %+v, and known after %v: %t; want a bound of %d until then", name, limit, tc.lastsFor, after, tc.wantBound)
		}
	}
}

// Earlier versions kept such marks for a week.
func TestAStoredMarkWithoutARateExpiresInMinutes(t *testing.T) {
	t.Parallel()
	earlier := feedback.LearnedLimit{Strain: feedback.StrainSlow, InFlight: 8, Since: at(0), Last: at(0), Busy: 2 * time.Minute, Calm: time.Second}
	measured := earlier
	measured.BytesPerSecond = 1e8
	for stored, keptFor := range map[feedback.LearnedLimit]time.Duration{earlier: suspectedFor, measured: KeptFor} {
		l := &Learner{}
		l.Restore(at(60), stored)
		limit, before := l.Limit(at(-1).Add(keptFor))
		if _, after := l.Limit(at(0).Add(keptFor)); !before || after || limit != stored {
			t.Errorf("restored %+v, known after %v: %t; want %+v until then", limit, keptFor, after, stored)
		}
	}
}

// Kubelets report the size of the whole image, so one whose layers were mostly on the node looks fast.
func TestOnlyTheMeasuredImageRefutesAConfirmedFinding(t *testing.T) {
	t.Parallel()
	l := &Learner{}
	burst(l, func(*Transfer) {})
	l.Transferred(at(400), transfer(30, 10, 3), many)
	other := transfer(30, 4, 200)
	other.Image = "mostly-cached"
	l.Transferred(at(500), other, many)
	if _, known := l.Limit(at(500)); !known {
		t.Error("a fast pull of another image erased the limit")
	}
	l.Transferred(at(600), transfer(30, 4, 200), many)
	if limit, known := l.Limit(at(600)); known {
		t.Errorf("the limit is %+v after the same image was fast under load, want none", limit)
	}
}
