package deadline

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestAQueueAgreesWithAMap(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	var q Queue[int64]
	want := map[int]int64{-1: Never} // the minimum of an empty queue
	for step := range 20_000 {
		id, at := random.IntN(50), int64(random.IntN(100))
		switch before, known := want[id]; random.IntN(3) {
		case 0:
			delete(want, id)
			q.Set(id, Never)
		case 1:
			want[id] = at
			q.Set(id, at)
		default:
			if !known || at < before {
				want[id] = at
			}
			q.Lower(id, at)
		}
		first, firstAt := q.First()
		if earliest := slices.Min(slices.Collect(maps.Values(want))); firstAt != earliest || q.Len() > 0 && want[first] != earliest {
			t.Fatalf("step %d: %d is first at %d, want one at %d", step, first, firstAt, earliest)
		}
		if got, members := slices.Sorted(q.All()), slices.Sorted(maps.Keys(want))[1:]; !slices.Equal(got, members) {
			t.Fatalf("step %d: the members are %v, want %v", step, got, members)
		}
	}
}
