//go:build linux

// Command chaos injects random faults into a real cluster and a throttled registry while Pace is installed:
// kills, restarts, a frozen API server, clocks that jump, faults of the registry, and people who act. Several
// happen at the same time.
//
//	go run ./test/chaos [-seed N] [-rounds N] [-faults N]
//
// Each round installs Pace, injects faults into the workloads of three accounts, waits for calm, and
// uninstalls Pace. Then it checks what the registry charged and refused by its own log, whether a pod waited
// past its bound, whether fewer pods were ready than a strategy promises, whether Pace evicted a pod that had
// run, and what is left behind. The seed decides the order of the faults and their choices, but not their timing
// against the cluster.
//
// It prints a line for each fault and each round and ends with
//
//	chaos seed=.. rounds=.. faults=.. violations=.. seconds=..
package main
