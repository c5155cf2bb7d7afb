package scaleup

import (
	"testing"
	"time"
)

var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// step is what a pool shows at some time, and the state and the deadline that follow.
type step struct {
	at       time.Duration
	seen     Observation
	state    State
	deadline time.Duration
}

func TestStatesAndDeadlines(t *testing.T) {
	t.Parallel()
	const second, minute = time.Second, time.Minute
	marked := Observation{Waiting: 9, NeedsNode: true}
	coming := Observation{Waiting: 9, NeedsNode: true, Coming: true}
	joinedAt := func(o Observation, at time.Duration) Observation {
		o.LastJoined = start.Add(at)
		return o
	}
	released := Observation{Ungated: true}
	answered := Observation{Ungated: true, Coming: true}
	for name, steps := range map[string][]step{
		"a slow node is no failure": {
			{0, marked, NodesRequested, 25 * second},
			{5 * second, coming, NodesComing, 15 * minute},
			{14 * minute, joinedAt(coming, 14*minute), NodesComing, 29 * minute},
			{15 * minute, Observation{}, "", 0},
		},
		"an overdue node does not show that marks are ignored": {
			{0, coming, NodesComing, 15 * minute},
			{15 * minute, coming, Unanswered, 15*minute + 25*second},
			{15*minute + second, answered, Unanswered, 15*minute + 25*second},
			{16 * minute, coming, NodesComing, 31 * minute},
		},
		"failed launches share one deadline": {
			{0, coming, NodesComing, 15 * minute},
			{minute, marked, NodesRequested, minute + 25*second},
			{minute + 10*second, coming, NodesComing, 15 * minute},
			{14*minute + 50*second, marked, NodesRequested, 15 * minute},
			{15 * minute, marked, Unanswered, 15*minute + 25*second},
		},
		"a pod that fits no node costs only its own guard": {
			{0, marked, NodesRequested, 25 * second},
			{25 * second, marked, Unanswered, 50 * second},
			{50 * second, released, Unguarded, 50*second + 15*minute},
			{minute, marked, NodesRequested, minute + 25*second},
		},
		"the pause grows while marks are ignored, and an answer resets it": {
			{0, marked, NodesRequested, 25 * second},
			{25 * second, marked, Unanswered, 50 * second},
			{30 * second, answered, MarksIgnored, 30*second + 10*minute},
			{11 * minute, Observation{}, Finished, 11*minute + 12*time.Hour},
			{60 * minute, marked, NodesRequested, 60*minute + 25*second},
			{61 * minute, marked, Unanswered, 61*minute + 25*second},
			{61*minute + 5*second, answered, MarksIgnored, 101*minute + 5*second},
			{102 * minute, marked, NodesRequested, 102*minute + 25*second},
			{102*minute + 5*second, coming, NodesComing, 117 * minute},
			{103 * minute, Observation{}, "", 0},
		},
		"pods without quota wait until their hold expires": {
			{0, Observation{Waiting: 9, HoldEnds: start.Add(time.Hour)}, WaitingForQuota, time.Hour},
			{30 * minute, marked, NodesRequested, 30*minute + 25*second},
		},
	} {
		var r Record
		for _, s := range steps {
			s.seen.Now = start.Add(s.at)
			s.seen.AnswerWithin = ClaimWithin
			r = Next(r, s.seen)
			if r.State != s.state || (r.State != "" && r.Deadline.Sub(start) != s.deadline) {
				t.Errorf("%s, at %v: %q until %v, want %q until %v", name, s.at, r.State, r.Deadline.Sub(start), s.state, s.deadline)
				break
			}
			if again := Next(r, s.seen); again.State != r.State || !again.Deadline.Equal(r.Deadline) {
				t.Errorf("%s, at %v: the same observation again gives %q until %v", name, s.at, again.State, again.Deadline.Sub(start))
			}
		}
	}
}

func TestThePauseIsBounded(t *testing.T) {
	t.Parallel()
	if got := pause(1 << 30); got != longestPause {
		t.Errorf("the pause is %v, want %v", got, longestPause)
	}
}

func TestAClockThatIsAheadLengthensNoWait(t *testing.T) {
	t.Parallel()
	ahead := start.Add(time.Hour)
	r := Record{State: MarksIgnored, Since: ahead, AwaitedSince: ahead, Deadline: ahead.Add(firstPause)}.Restored(start)
	if r.Deadline != start.Add(firstPause) || r.AwaitedSince != start {
		t.Errorf("restored as %+v, want the deadline in %v", r, firstPause)
	}
}
