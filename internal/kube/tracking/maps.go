package tracking

import (
	"cmp"
	"iter"
	"maps"
	"reflect"
	"slices"

	"github.com/pullpace/pace/internal/kube/workload"
)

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

func countFunc[K comparable, V any](values map[K]V, counts func(V) bool) int {
	n := 0
	for _, value := range values {
		if counts(value) {
			n++
		}
	}
	return n
}

func sortedOwners[V any](owners map[workload.Owner]V) []workload.Owner {
	return slices.SortedFunc(maps.Keys(owners), func(a, b workload.Owner) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
}
