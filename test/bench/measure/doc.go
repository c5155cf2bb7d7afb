// Package measure reads what Pace costs a cluster, from its processes, from the metrics of its replicas, and by calling its webhooks.
// The benchmarks set the bounds.
package measure
