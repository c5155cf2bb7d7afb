package view

import "fmt"

// HowToGrow says how to give a pool so many nodes.
//
// Deprecated: an upgrade needs nodes of the new version; see [NewNodes].
func HowToGrow(_, pool string, nodes int) string {
	return fmt.Sprintf("Add new nodes to nodepool/%s, so that it has %d.", pool, nodes)
}
