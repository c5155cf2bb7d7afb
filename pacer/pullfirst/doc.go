// Package pullfirst has the rules for rollouts and drains that remove a pod before its replacement starts: which deletions and
// evictions are held, which node pulls, and when a hold ends. The controller and the simulator share them.
//
// A hold keeps the old pod, which is the kept pod, and its mark is the annotation that stores the hold. A pre-pull pod pulls the
// replacement's images. Until that pod exists, a stand-in waits for it in the engine's queue.
//
// It does not decide when a node may pull. For that, a held deletion waits in the engine's queue, as a pod of a group with
// [engine.Group.PullsFirst]. The package does no I/O and reads no clock.
package pullfirst
