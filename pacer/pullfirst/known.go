package pullfirst

import "slices"

// KnownRisk returns the risk of a name that the owner of a pod may have written. Any other name counts as OthersHeld.
func KnownRisk(name string) Risk {
	known := []Risk{
		ImageMissing, RegistryFails, QuotaShort, Paused, Waves, Always, ReplacementRejected, NeverPulled, OtherNodesLack, RolloutFails,
		NodeFails, NodeWaits, Requested,
	}
	if slices.Contains(known, Risk(name)) {
		return Risk(name)
	}
	return OthersHeld
}
