package inspect

import (
	"cmp"
	"iter"
	"maps"
	"slices"
)

// Index groups values by a key, and by an ID under that key. It has no empty groups.
type Index[K, ID comparable, V any] map[K]map[ID]V

// Note adds the value under its key, or removes it if it is not there any more.
func (x Index[K, ID, V]) Note(key K, id ID, v V, exists bool) {
	switch {
	case !exists:
		if delete(x[key], id); len(x[key]) == 0 {
			delete(x, key)
		}
	case x[key] == nil:
		x[key] = map[ID]V{id: v}
	default:
		x[key][id] = v
	}
}

// InOrder iterates over a map in the order of its keys, so that events always come in the same
// order.
func InOrder[K cmp.Ordered, V any](m map[K]V) iter.Seq2[K, V] {
	return func(yield func(K, V) bool) {
		for _, key := range slices.Sorted(maps.Keys(m)) {
			if !yield(key, m[key]) {
				return
			}
		}
	}
}
