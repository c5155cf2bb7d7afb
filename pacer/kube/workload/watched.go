package workload

// IsWatched reports whether the controller watches a kind. An installation without pacing may not read Jobs.
func IsWatched(kind Kind, withoutPacing bool) bool {
	isWithheld := withoutPacing && kind.Name == JobKind
	return kind.Watched && !isWithheld
}
