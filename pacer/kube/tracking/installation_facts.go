package tracking

import "github.com/pullpace/pace/pacer/kube/workload"

// Watches reports whether the controller's cache has a kind. Reading another kind from it could wait for ever, for a list that RBAC denies.
func (t *Tracker) Watches(kind workload.Kind) bool {
	return workload.IsWatched(kind, t.policies.rules.WithoutPacing())
}
