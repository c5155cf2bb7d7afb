package pullfirst

import "slices"

// KnownRisk returns the risk of a name that the owner of a pod may have written. Any other name counts as OthersHeld.
func KnownRisk(name string) Risk {
	if slices.Contains([]Risk{ImageMissing, RegistryFails, QuotaShort, Paused, Waves, Always, OtherNodesLack, NodeFails, NodeWaits, Requested}, Risk(name)) {
		return Risk(name)
	}
	return OthersHeld
}
