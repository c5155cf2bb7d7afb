package suite

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"
)

// Shuffle returns the groups, and the cases of each, in a random order that the seed and the timings decide.
func Shuffle(groups []Group, seed uint64, timings Timings, o Options) []Group {
	random := rand.New(rand.NewPCG(seed, 0))
	ofCase := func(c Case) time.Duration { return timings.expected(c.Name) }
	ofGroup := func(g Group) time.Duration { return span(g.Cases, ofCase, g.atOnce(o.Parallel)) }
	groups = shuffle(random, groups, ofGroup, max(o.Groups, 1))
	for i, g := range groups {
		groups[i].Cases = shuffle(random, g.Cases, ofCase, g.atOnce(o.Parallel))
	}
	return groups
}

// shuffle gives each item a random start among those at which it ends in time, so that a run does not wait for one long item that
// came last. In a span of 10 minutes, an item of 8 starts within the first 2, and an item of 1 within the first 9.
func shuffle[T any](random *rand.Rand, items []T, takes func(T) time.Duration, atOnce int) []T {
	type placed struct {
		item  T
		start float64
	}
	whole := span(items, takes, atOnce)
	var all []placed
	for _, item := range items {
		// The extra second lets items that all fill the span differ too.
		latest := whole - takes(item) + time.Second
		all = append(all, placed{item: item, start: random.Float64() * latest.Seconds()})
	}
	slices.SortFunc(all, func(a, b placed) int { return cmp.Compare(a.start, b.start) })
	var shuffled []T
	for _, p := range all {
		shuffled = append(shuffled, p.item)
	}
	return shuffled
}

// span returns the least time that all items need.
func span[T any](items []T, takes func(T) time.Duration, atOnce int) time.Duration {
	var sum, longest time.Duration
	for _, item := range items {
		sum += takes(item)
		longest = max(longest, takes(item))
	}
	return max(longest, sum/time.Duration(atOnce))
}
