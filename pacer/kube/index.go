package kube

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"iter"
	"maps"
	"reflect"
	"slices"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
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

// note puts a value into a map, or takes its key out if it does not belong there any more.
func note[K comparable, V any](m map[K]V, key K, v V, belongs bool) {
	if belongs {
		m[key] = v
	} else {
		delete(m, key)
	}
}

// keep returns the entry of a key. If there is none, it begins as first.
func keep[K comparable, V any](m map[K]*V, key K, first V) *V {
	if m[key] == nil {
		m[key] = new(first)
	}
	return m[key]
}

// update stores next in *last and reports whether that changed it.
func update[T any](last *T, next T) bool {
	if reflect.DeepEqual(*last, next) {
		return false
	}
	*last = next
	return true
}

// inOrder iterates over a map in the order of its keys, so that events always come in the same
// order.
func inOrder[K cmp.Ordered, V any](m map[K]V) iter.Seq2[K, V] {
	return func(yield func(K, V) bool) {
		for _, key := range slices.Sorted(maps.Keys(m)) {
			if !yield(key, m[key]) {
				return
			}
		}
	}
}

// Digest returns a short name for a value. Equal values have equal names, as encoding/json sorts
// the keys of maps.
func Digest(v any) string {
	sum := sha256.Sum256([]byte(v1alpha1.Mark(v)))
	return hex.EncodeToString(sum[:8])
}

func countFunc[K comparable, V any](values map[K]V, counts func(V) bool) int {
	n := 0
	for _, value := range values {
		if counts(value) {
			n++
		}
	}
	return n
}
