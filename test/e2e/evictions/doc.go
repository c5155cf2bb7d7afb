// Package evictions is the end-to-end suite in which an eviction would do harm: the scheduler refuses the chosen node, a
// successor needs time to become available, or the owner would create none.
package evictions
