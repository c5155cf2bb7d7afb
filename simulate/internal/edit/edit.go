// Package edit changes lists that shallow copies of a scenario share, by replacing them.
package edit

import "slices"

// Each replaces a list by a copy in which each entry is changed.
func Each[T any](list *[]T, change func(*T)) {
	*list = slices.Clone(*list)
	for i := range *list {
		change(&(*list)[i])
	}
}

// At replaces a list by a copy in which one entry is changed.
func At[T any](list *[]T, index int, change func(*T)) {
	*list = slices.Clone(*list)
	change(&(*list)[index])
}
