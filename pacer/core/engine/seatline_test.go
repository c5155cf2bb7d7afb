package engine

import (
	"math"
	"testing"

	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/core/engine/internal/stamp"
)

// TestTheLineOfSeatsKeepsTheirOrder seats pods one by one, and looks for the best seat in two ways: in the line, and by
// the rule itself. Meanwhile other groups take room, and cold nodes join.
func TestTheLineOfSeatsKeepsTheirOrder(t *testing.T) {
	t.Parallel()
	const now = stamp.Time(1000)
	rapid.Check(t, func(t *rapid.T) {
		s := &seats{snapshot: &snapshot{}, group: &group{Group: Group{Follow: &Follow{PerNode: rapid.IntRange(0, 3).Draw(t, "perNode")}}}, podsInZone: []int{0}, maxPerNode: rapid.IntRange(1, 4).Draw(t, "maxPerNode")}
		join := func() {
			n := &node{index: len(s.warm)}
			n.spare.Pods = rapid.IntRange(0, 4).Draw(t, "room")
			s.warm = append(s.warm, seat{node: n, pods: rapid.IntRange(0, 12).Draw(t, "pods"), pullingSince: rapid.SampledFrom([]stamp.Time{stamp.None, now, 1}).Draw(t, "pulling")})
		}
		for range rapid.IntRange(0, 8).Draw(t, "nodes") {
			join()
		}
		for range 20 {
			fresh := rapid.Bool().Draw(t, "fresh")
			want := -1
			for i := range s.warm {
				if seat := &s.warm[i]; s.room(seat) <= 0 || seat.opensAt(now) > now || fresh && seat.pods > 0 {
					continue
				}
				if want < 0 || s.warm[i].pods < s.warm[want].pods || s.warm[i].pods == s.warm[want].pods && s.room(&s.warm[i]) > s.room(&s.warm[want]) {
					want = i
				}
			}
			got, _ := s.warmSeat(fresh, now)
			if want < 0 != (got == nil) || want >= 0 && got != &s.warm[want] {
				t.Fatalf("got %+v, want seat %d of %+v", got, want, s.warm)
			}
			switch rapid.IntRange(0, 3).Draw(t, "then") {
			case 0:
				join()
			case 1:
				s.maxPerNode = math.MaxInt
			case 2:
				if len(s.warm) > 0 { // another group takes a place there
					s.warm[rapid.IntRange(0, len(s.warm)-1).Draw(t, "node")].node.inbound.Pods++
				}
			}
			if got != nil {
				got.pods++
				got.node.inbound.Pods++
			}
		}
	})
}
