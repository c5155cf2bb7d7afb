package tracking

import "reflect"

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
