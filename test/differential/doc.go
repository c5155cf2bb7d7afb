// Package differential checks that the simulator tells the engine what the controller would tell it in a cluster.
//
// Both share the engine, but each translates its own world into events: simulate/policy a simulated one, and pacer/kube
// Kubernetes objects. The tests run seeded scenarios, and render each simulated world as objects. At each of the simulator's
// scheduling cycles, they feed these objects to a real tracker and a second engine, and compare the events and the decisions.
// Some worlds are scale-ups, with the objects of Karpenter or cluster-autoscaler.
// In others, a StatefulSet is rolled out or drained, and the nodes and the ends of its holds are compared.
// They also check laws that must hold during every run.
//
// differences_test.go lists what may differ, and why. To run more worlds than CI does:
//
//	go test ./test/differential -worlds 1000
//
// The package runs no API server, webhook or kubelet. The suite test/e2e/fidelity compares with those.
package differential
