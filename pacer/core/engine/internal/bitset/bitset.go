// Package bitset has sets of small integers. The engine keeps sets of nodes in them, so that a question about 10,000 nodes
// takes 157 word operations.
package bitset

import (
	"iter"
	"math"
	"math/bits"
	"slices"
)

// Set is a set of non-negative integers. The zero value is empty.
type Set []uint64

// Add adds i.
func (s *Set) Add(i int) {
	for len(*s) <= i/64 {
		*s = append(*s, 0)
	}
	(*s)[i/64] |= 1 << (i % 64)
}

// AddAll adds the members of another set.
func (s *Set) AddAll(other Set) {
	*s = append(*s, make([]uint64, max(0, len(other)-len(*s)))...)
	for w, word := range other {
		(*s)[w] |= word
	}
}

// Remove removes i.
func (s Set) Remove(i int) {
	if i/64 < len(s) {
		s[i/64] &^= 1 << (i % 64)
	}
}

// RemoveAll removes the members of another set.
func (s Set) RemoveAll(other Set) {
	for w := range min(len(s), len(other)) {
		s[w] &^= other[w]
	}
}

// Has reports whether i is a member.
func (s Set) Has(i int) bool {
	return i/64 < len(s) && s[i/64]&(1<<(i%64)) != 0
}

// IsEmpty reports whether the set has no member.
func (s Set) IsEmpty() bool {
	return !slices.ContainsFunc(s, func(word uint64) bool { return word != 0 })
}

// Word returns the members from 64*w to 64*w+63 as bits.
func (s Set) Word(w int) uint64 {
	if w < len(s) {
		return s[w]
	}
	return 0
}

// And returns a new set with the members of both.
func (s Set) And(other Set) Set {
	out := slices.Clone(s)
	for w := range out {
		out[w] &= other.Word(w)
	}
	return out
}

// Without returns a new set with the members of s that are not in the other set.
func (s Set) Without(other Set) Set {
	out := slices.Clone(s)
	out.RemoveAll(other)
	return out
}

// Count returns how many members of s are in within, and in none of except.
func (s Set) Count(within Set, except ...Set) int {
	return s.CountUpTo(math.MaxInt, within, except...)
}

// CountUpTo is Count, but may stop once it has found enough.
func (s Set) CountUpTo(enough int, within Set, except ...Set) int {
	n := 0
	for w, word := range s {
		if n >= enough {
			break
		}
		word &= within.Word(w)
		for _, other := range except {
			word &^= other.Word(w)
		}
		n += bits.OnesCount64(word)
	}
	return n
}

// Each yields the members of s that are in within and not in except, in ascending order.
func (s Set) Each(within, except Set) iter.Seq[int] {
	return func(yield func(int) bool) {
		for w, word := range s {
			if word == 0 {
				continue
			}
			word &= within.Word(w) &^ except.Word(w)
			for ; word != 0; word &= word - 1 {
				if !yield(w*64 + bits.TrailingZeros64(word)) {
					return
				}
			}
		}
	}
}
