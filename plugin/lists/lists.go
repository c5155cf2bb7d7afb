// Package lists has the operations on slices that the standard library lacks.
package lists

import "slices"

// Map converts every item of a list. The result is never nil, so JSON prints [] and not null.
func Map[From, To any](list []From, convert func(From) To) []To {
	out := make([]To, 0, len(list))
	for _, item := range list {
		out = append(out, convert(item))
	}
	return out
}

// Filter returns the items that match, in a list of their own.
func Filter[T any](list []T, matches func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(item T) bool { return !matches(item) })
}

// Sum adds up a figure of every item of a list.
func Sum[T any, N int | int64](list []T, figure func(T) N) (sum N) {
	for _, item := range list {
		sum += figure(item)
	}
	return sum
}

// AppendNew appends the items that a list does not have yet.
func AppendNew[T comparable](list []T, items ...T) []T {
	for _, item := range items {
		if !slices.Contains(list, item) {
			list = append(list, item)
		}
	}
	return list
}

// Distinct removes repeated texts, and keeps the order.
func Distinct(texts []string) []string {
	seen := map[string]bool{}
	return slices.DeleteFunc(texts, func(text string) bool {
		isRepeated := seen[text]
		seen[text] = true
		return isRepeated
	})
}
