package main

import "math"

// random draws the same numbers as Python's random.Random. That algorithm never changes, so the day of a seed does not
// either.
type random struct {
	state [624]uint32
	next  int
	// spare is for the next call of gauss, which makes two numbers at a time.
	spare *float64
}

// newRandom does what random.Random(seed) does in Python, for seeds of 32 bits.
func newRandom(seed uint32) *random {
	r := &random{next: 624}
	s := &r.state
	s[0] = 19650218
	for i := uint32(1); i < 624; i++ {
		s[i] = 1812433253*(s[i-1]^s[i-1]>>30) + i
	}
	i := uint32(1)
	mix := func(factor, plus uint32) {
		s[i] = (s[i] ^ (s[i-1]^s[i-1]>>30)*factor) + plus
		if i++; i == 624 {
			s[0], i = s[623], 1
		}
	}
	for range 624 {
		mix(1664525, seed)
	}
	for range 623 {
		mix(1566083941, -i)
	}
	s[0] = 1 << 31
	return r
}

// bits draws n bits, 32 at most.
func (r *random) bits(n int) uint32 {
	if r.next == 624 {
		for i := range r.state {
			y := r.state[i]&(1<<31) | r.state[(i+1)%624]&(1<<31-1)
			r.state[i] = r.state[(i+397)%624] ^ y>>1 ^ y&1*0x9908b0df
		}
		r.next = 0
	}
	y := r.state[r.next]
	r.next++
	y ^= y >> 11
	y ^= y << 7 & 0x9d2c5680
	y ^= y << 15 & 0xefc60000
	y ^= y >> 18
	return y >> (32 - n)
}

// below draws from 0 to n-1, as randrange(n) does in Python.
func (r *random) below(n int) int {
	width := 0
	for n>>width > 0 {
		width++
	}
	for {
		if drawn := int(r.bits(width)); drawn < n {
			return drawn
		}
	}
}

// between draws from first to last, both included, as randint does in Python.
func (r *random) between(first, last int) int { return first + r.below(last-first+1) }

// float draws from 0 to 1, without 1, as random() does in Python.
func (r *random) float() float64 {
	high, low := r.bits(27), r.bits(26)
	return (float64(high)*(1<<26) + float64(low)) / (1 << 53)
}

// chance reports true with a probability.
func (r *random) chance(probability float64) bool { return r.float() < probability }

func (r *random) uniform(from, to float64) float64 { return from + float64((to-from)*r.float()) }

// logUniform draws a whole number whose logarithm is uniform.
func (r *random) logUniform(from, to float64) int {
	return int(math.Exp(r.uniform(math.Log(from), math.Log(to))))
}

// weighted draws the index of a weight, as choices does in Python.
func (r *random) weighted(weights ...int) int {
	total := 0
	for _, w := range weights {
		total += w
	}
	drawn := r.float() * float64(total)
	sum := 0
	for i, w := range weights {
		sum += w
		if drawn < float64(sum) {
			return i
		}
	}
	return len(weights) - 1
}

func (r *random) gauss(mean, deviation float64) float64 {
	if r.spare != nil {
		z := *r.spare
		r.spare = nil
		return mean + float64(z*deviation)
	}
	sin, cos := math.Sincos(r.float() * 2 * math.Pi)
	radius := math.Sqrt(-2 * math.Log(1-r.float()))
	other := sin * radius
	r.spare = &other
	return mean + float64(cos*radius*deviation)
}

// choice draws one of the options.
func choice[T any](r *random, options ...T) T { return options[r.below(len(options))] }

// sample draws n different members of a population. Python does it in this way for small ones.
func sample[T any](r *random, population []T, n int) []T {
	pool := append([]T(nil), population...)
	drawn := make([]T, n)
	for i := range drawn {
		last := len(pool) - 1 - i
		j := r.below(last + 1)
		drawn[i], pool[j] = pool[j], pool[last]
	}
	return drawn
}
