package bitset

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// TestSetsAgreeWithSortedLists builds sets of different lengths, and compares each operation with the same on lists.
func TestSetsAgreeWithSortedLists(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		draw := func(name string) (Set, []int) {
			var set Set
			members := rapid.SliceOfDistinct(rapid.IntRange(0, 200), rapid.ID).Draw(t, name)
			for _, i := range members {
				set.Add(i)
			}
			slices.Sort(members)
			return set, members
		}
		a, inA := draw("a")
		b, inB := draw("b")
		c, inC := draw("c")
		want := slices.DeleteFunc(slices.Clone(inA), func(i int) bool { return !slices.Contains(inB, i) || slices.Contains(inC, i) })
		if got := slices.Collect(a.Each(b, c)); !slices.Equal(got, want) {
			t.Errorf("Each yields %v, want %v", got, want)
		}
		if got := a.Count(b, c); got != len(want) {
			t.Errorf("Count is %d, want %d", got, len(want))
		}
		rest := a.And(b).Without(c)
		for _, i := range want {
			if !rest.Has(i) {
				t.Errorf("And and Without lose %d", i)
			}
			rest.Remove(i)
		}
		if !rest.IsEmpty() {
			t.Errorf("And and Without have more members than %v", want)
		}
		a.AddAll(b)
		if got := b.Count(a); got != len(inB) {
			t.Errorf("AddAll added %d of %d members", got, len(inB))
		}
	})
}
