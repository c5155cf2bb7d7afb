// Package model simulates clusters and registries: limiters, egress addresses, mirrors, nodes with kubelet and container
// runtime, schedulers, workloads and autoscalers. A run takes a scenario, a pacer and the number of a replication, and
// returns an Outcome. The same arguments give the same events.
//
// Pulls, nodes and registries are types with methods. Pods are numbers, because there may be millions of them. The
// methods of World are for the Pacer.
//
// The package decides nothing about pacing, judges no results, and reads no files, clocks or environment.
//
// # Where the rules come from
//
// The rules follow the sources that docs/reference/world.md names, and each has a test in this package. These are assumed:
//
//   - All pod creation but that of DaemonSets shares the rate limit of one API client.
//   - Unschedulable pods are retried once there is capacity, without the scheduler's back-off.
//   - A pool with cluster-autoscaler and several zones behaves like balanced node groups, one in each zone.
//   - The number of a node determines which of several mirrors it uses.
//   - CRI-O gets the manifests and the config even of a cached image. This is not checked against a real run.
//
// These are simplifications of our own:
//
//   - The token service has the latency of its registry, and no rate limit.
//   - Other clients count against the first limiter of each registry, and rotate through the nodes' egress IPs.
//   - A pacer sees at once which images a node has, whereas a real node reports them up to 40 s later.
//   - After a denied deletion, a DaemonSet deletes pods in the order of their release. The real controller picks pods at
//     random, so it needs more tries.
package model
