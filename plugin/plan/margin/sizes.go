package margin

import "github.com/pullpace/pace/simulate/report"

// verdicts gives the verdict at a size.
type verdicts func(size int) (*report.Verdict, error)

// The loads at which the verdict is near to DoNotHold, and far from it.
const (
	nearLoad = 0.9
	farLoad  = 0.5
)

// isChancy reports whether other seeds, and so the next sizes, may well have another verdict.
func isChancy(v *report.Verdict) bool { return v.Varies && v.Load() > nearLoad }

// holdsUpTo returns a size from low to high up to which the pulls succeed. It takes for granted that low holds.
func holdsUpTo(low, high int, at verdicts) (int, error) {
	last, err := lastThatHolds(low, high, func(size int) (bool, error) {
		v, err := at(size)
		return err == nil && !doesNotHold(v), err
	})
	if err != nil || last == low {
		return last, err
	}
	if v, err := at(last); err != nil || last == high && v.Load() <= farLoad {
		return last, err
	}
	return belowChance(low, last, at)
}

// lastThatHolds returns a number from low to high that holds, and is either high or followed by one that does not hold. It
// takes for granted that low holds.
//
// It steps up from below, because a run takes the longer the more pulls are throttled. From 40, it tries 41, 43, 47, 55, 71
// and 103. If that fails, it halves the gap between 71 and 103.
func lastThatHolds(low, high int, holds func(int) (bool, error)) (int, error) {
	for step := 1; low < high; step = min(2*step, high-low) {
		next := low + step
		ok, err := holds(next)
		switch {
		case err != nil:
			return 0, err
		case ok:
			low = next
		default:
			return bisect(low, next, holds)
		}
	}
	return low, nil
}

// belowChance lowers a size that holds, but not below low, until the sizes before it hold too. Where pods land is partly chance:
// 50, 51 and 52 nodes may need 99, 101 and 100 pulls. With a quota of 100, the pulls succeed up to 50. So it tries every size
// downwards, until a few in a row do not owe their verdict to chance.
func belowChance(low, last int, at verdicts) (int, error) {
	const few = 6
	for size, sure := last-1, 0; size > low && sure < few; size-- {
		v, err := at(size)
		switch {
		case err != nil:
			return 0, err
		case doesNotHold(v):
			last = size - 1
			sure = -1 // the margin itself does not count
		case isChancy(v):
			sure = 0
		default:
			sure++
		}
	}
	return last, nil
}

func bisect(good, bad int, holds func(int) (bool, error)) (int, error) {
	for bad-good > 1 {
		middle := (good + bad) / 2
		ok, err := holds(middle)
		switch {
		case err != nil:
			return 0, err
		case ok:
			good = middle
		default:
			bad = middle
		}
	}
	return good, nil
}
