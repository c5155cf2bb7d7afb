// Package objectlist turns objects that were read one by one into a list.
package objectlist

import "slices"

// Of copies objects into one slice. A pod has over a kilobyte, and a growing slice of them would copy each five times.
func Of[T any, P ~*T](objects []P) []T {
	out := slices.Grow([]T(nil), len(objects))
	for _, obj := range objects {
		out = append(out, *obj)
	}
	return out
}
