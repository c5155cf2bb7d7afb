// Package hash is 64-bit FNV-1a over words. The engine uses it in place of random numbers, so that the same events always
// give the same decisions.
package hash

// Start is the hash of nothing.
const Start uint64 = 14695981039346656037

// Word adds a word to a hash.
func Word(h, word uint64) uint64 {
	for range 8 {
		h = (h ^ word&0xff) * 1099511628211
		word >>= 8
	}
	return h
}

// Name returns the hash of a name under a seed.
func Name(seed uint64, name string) uint64 {
	h := Word(Start, seed)
	for _, b := range []byte(name) {
		h = Word(h, uint64(b))
	}
	return h
}

// Fraction turns a hash into a number in [0, 1).
func Fraction(h uint64) float64 { return float64(h>>11) / (1 << 53) }

// Jitter returns a number in [0, 1) that depends only on its arguments.
func Jitter(seed uint64, name string, numbers ...int) float64 {
	h := Name(seed, name)
	for _, n := range numbers {
		h = Word(h, uint64(n))
	}
	return Fraction(h ^ h>>29)
}
