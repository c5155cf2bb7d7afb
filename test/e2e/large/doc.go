// Package large is the suite on a cluster of 1,000 nodes, where the real scheduler scores only a
// sample of them. Pods must still reach the nodes that Pace chose. The nodes exist only as objects,
// so their pods are bound and never start.
package large
