// Package stage gives each end-to-end case what it owns in a cluster: a registry host with its own limit, a namespace, a PullBudget
// that connects them, and whatever else the case creates. It reads what happened there, and removes it all afterwards.
//
// It checks little and injects no faults. The cases do that.
package stage
