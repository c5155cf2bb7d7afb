package wording

import (
	"fmt"
	"time"

	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
)

// risk completes the sentence "The deletion is held, because ...".
func risk(name string) string {
	switch pullfirst.Risk(name) {
	case pullfirst.ImageMissing:
		return "the registry does not have an image of its replacement"
	case pullfirst.RegistryFails:
		return "the registry of its replacement's images fails or does not answer"
	case pullfirst.QuotaShort:
		return "the registry's quota is too low for its replacement, or pulls from that registry are failing"
	case pullfirst.Paused:
		return "a user paused the workload"
	case pullfirst.Waves:
		return "the PacePolicy limits how many nodes pull at once"
	case pullfirst.Always:
		return "pullFirst is set to Always"
	case pullfirst.ReplacementRejected:
		return "the API server rejects its replacement"
	case pullfirst.NeverPulled:
		return "its replacement has imagePullPolicy Never, and its node may lack the image"
	case pullfirst.OtherNodesLack:
		return "its replacement must go to a node that has the images"
	case pullfirst.NodeFails:
		return "a node that could take its replacement fails to pull from the same registry"
	case pullfirst.NodeWaits:
		return "its node is being drained, and other pods there are waiting for their images"
	case pullfirst.Requested:
		return "kubectl pace drain waits for its images before it drains the node"
	}
	return "other pods of this rollout are waiting for the same images"
}

// QueuedDeletion is the hold reason of a pod whose replacement's pull is queued.
func QueuedDeletion(riskName string) string {
	return fmt.Sprintf("Queued: This pod keeps running, because %s. Pace pre-pulls the new images when it is this pod's turn.", risk(riskName))
}

// PullingDeletion is the hold reason of a pod whose replacement's images are being pulled.
func PullingDeletion(node string) string {
	return fmt.Sprintf("Pulling: This pod keeps running until the images of its replacement are on node %s.", node)
}

// AwaitsSibling is the hold reason of a pod whose workload waits for its turn.
const AwaitsSibling = "Pulling: This pod keeps running, because another workload of the same owner restarts first."

// FailingDeletion is the hold reason of a pod whose replacement cannot pull.
func FailingDeletion(node, image, cause string) string {
	return "Failing: This pod keeps running, because " + cannotPull(node, image, cause)
}

// RejectedDeletion is the hold reason of a pod whose replacement cannot be created.
func RejectedDeletion(rejection string) string {
	return "Failing: This pod keeps running, because the API server rejects its replacement: " + prose.Cut(rejection, 400) + "."
}

// WaitingReplacement is the message in the condition of a gated pod that waits for an old one.
func WaitingReplacement(wait pullfirst.Wait) string {
	until := wait.Until.UTC().Format(time.RFC3339)
	switch {
	case wait.For == pullfirst.OldPodExits:
		return "the pod that it replaces is shutting down, and blocks the node that has its images; it waits until " + until + " at the latest"
	case wait.For == pullfirst.OldPodRuns:
		return "the pod that it replaces is about to be deleted; it waits for that until " + until + " at the latest"
	case wait.Until.IsZero():
		return "its images cannot be pulled, so the pod that it replaces keeps running until the pull succeeds or you roll back"
	}
	return "the pod that it replaces keeps running until the new images can be pulled, or until " + until + " unless a pre-pull fails"
}

// FailingReplacement is the note of the Event on a workload whose new pods cannot pull.
func FailingReplacement(workload, namespace, node, image, cause string) string {
	return Event("The old pods keep running, because " + cannotPull(node, image, cause) + " " + untilItPulls + " " + overrideAdvice(workload, namespace))
}

// UnprovenReplacement is that note if no node could try the pull.
func UnprovenReplacement(workload, namespace, image, cause string, until time.Time) string {
	return Event(fmt.Sprintf("The old pods keep running, because %s The rollout continues when the registry serves the image, or at %s. %s",
		cannotPull("", image, cause), until.UTC().Format(time.RFC3339), overrideAdvice(workload, namespace)))
}

// RejectedReplacement is that note if the new pods cannot be created.
func RejectedReplacement(workload, namespace, rejection string, until time.Time) string {
	return Event(fmt.Sprintf("The old pods keep running, because the API server rejects the new ones: %s. The rollout continues when it accepts them, or at %s. %s",
		prose.Cut(rejection, 400), until.UTC().Format(time.RFC3339), overrideAdvice(workload, namespace)))
}

// Unprotected is the note of the Event on a workload whose pod was deleted, because it could not be marked.
func Unprotected(pod, rejection string) string {
	return Event(fmt.Sprintf("Pace could not keep pod %s until its replacement can pull, because the pod accepts no mark. "+
		"Exempt Pace's service account from the policy or webhook that caused this error: %s", pod, rejection))
}

// UnprotectedRecreate is [Unprotected] for a Recreate Deployment whose ReplicaSets could not be written.
func UnprotectedRecreate(pod, cause string) string {
	return Event(fmt.Sprintf("Pace could not keep pod %s until its replacement can pull, because it could not prepare the Deployment's "+
		"ReplicaSets, without which an undo or a pause would start the wrong version. The cause is: %s", pod, cause))
}

// UnmarkedDeletion answers a controller while the mark of its pod cannot be written.
func UnmarkedDeletion(until time.Time) string {
	return fmt.Sprintf("This pod keeps running until its replacement can pull. Pace could not mark it yet, and tries again until %s.", until.UTC().Format(time.RFC3339))
}

// UnreleasedDeletion is the note of the Event on a pod that the API server keeps although its hold has ended.
func UnreleasedDeletion(pod, namespace, rejection string) string {
	return Event(fmt.Sprintf("The hold of this pod has ended, but Pace cannot remove its marks, and keeps trying. To continue the rollout now, run `%s`. The error: %s",
		shell.Command("kubectl delete pod %s -n %s", pod, namespace), rejection))
}

// NotPrePulled is the note of the Event on a kept pod for which no node can try the pull.
func NotPrePulled(obstacle string) string {
	return Event("Pace checks only the quota and the registry for this pod's replacement, and does not pre-pull, because " + obstacle)
}

// cannotPull takes an empty node if only a probe has failed.
func cannotPull(node, image, cause string) string {
	if node == "" {
		return fmt.Sprintf("a probe for %s fails: %s.", prose.Cut(image, 200), prose.Cut(cause, 200))
	}
	return fmt.Sprintf("node %s cannot pull %s: %s.", node, prose.Cut(image, 200), prose.Cut(cause, 200))
}

const untilItPulls = "The rollout continues when the pull succeeds, and ends if you roll back."

// DeniedDeletion tells the owner of a pod what waits, until when, and how to override the hold. until is zero if the hold has no
// deadline.
func DeniedDeletion(workload, namespace, why string, until time.Time) string {
	end := untilItPulls
	if !until.IsZero() {
		end = fmt.Sprintf("The rollout continues when the new images can be pulled, or at %s unless a pre-pull fails.", until.UTC().Format(time.RFC3339))
	}
	return fmt.Sprintf("%s %s %s", prose.Cut(why, 500), end, overrideAdvice(workload, namespace))
}

func overrideAdvice(workload, namespace string) string {
	return "To replace the pods now, run: " + shell.Command("kubectl pace expedite %s -n %s --now --reason TEXT", workload, namespace)
}

// DeniedEviction tells whoever drains a node what waits, until when, and how to override the hold.
func DeniedEviction(node, why string, failing bool, until time.Time) string {
	end := fmt.Sprintf("The eviction passes when another node has the images, or at %s.", until.UTC().Format(time.RFC3339))
	if failing {
		end = fmt.Sprintf("Stop the drain or correct the pull before %s, when the eviction passes anyway.", until.UTC().Format(time.RFC3339))
	}
	return fmt.Sprintf("%s %s %s", prose.Cut(why, 500), end, drainAdvice(node))
}

// DeniedFailingEviction answers the eviction of a pod that would return with a failing template. until is zero unless its node is drained.
func DeniedFailingEviction(workload, namespace, node string, until time.Time) string {
	why := fmt.Sprintf("This pod keeps running, because the rollout of %s is failing, and the pod would not come back.", workload)
	if until.IsZero() {
		return why + " The eviction passes when you correct the release or roll it back. " + overrideAdvice(workload, namespace)
	}
	return why + " " + goesDown(node, until)
}

// DrainOfFailingRollout is the note of the Event on that workload.
func DrainOfFailingRollout(node string, until time.Time) string {
	return Event(fmt.Sprintf("The drain of node %s waits, because this rollout is failing, and evicted pods would not come back. %s", node, goesDown(node, until)))
}

func goesDown(node string, until time.Time) string {
	return fmt.Sprintf("At %s, its pods on node %s are evicted anyway and go down. To prevent that, correct the release, roll it back, or stop the drain. %s",
		until.UTC().Format(time.RFC3339), node, drainAdvice(node))
}

// FailingDrain is the note of the Event on a workload whose pods are being evicted, and cannot pull elsewhere.
func FailingDrain(drained, node, image, cause string) string {
	return Event(fmt.Sprintf("The drain of node %s waits, because %s The pods are evicted anyway when pullFirst.maxDrainHold ends. %s",
		drained, cannotPull(node, image, cause), drainAdvice(drained)))
}

// FailingRequest is that note if the drain has asked for the pull itself.
func FailingRequest(drained, node, image, cause string) string {
	return Event(fmt.Sprintf("kubectl pace drain does not drain node %s, because %s It continues when the pull succeeds.", drained, cannotPull(node, image, cause)))
}

func drainAdvice(node string) string {
	return "To drain the node now, run: " + shell.Command("kubectl annotate node %s pullpace.dev/pull-first=Never", node)
}

// RolledBackDeletion answers a controller that may not know of a rollback yet.
const RolledBackDeletion = "This pod keeps running for a moment, because its rollout was just rolled back or changed. No action is needed."

// PrematureDeletion is the answer to a deletion that the state of the pod's workload does not call for.
const PrematureDeletion = "This pod keeps running for a moment, because its rollout has not reached it yet. No action is needed."

// WouldHoldDeletion is the note of the Event about a deletion that passed in Shadow mode.
func WouldHoldDeletion(riskName string) string {
	return fmt.Sprintf("In Enforce mode, Pace would have kept a running pod until its replacement could pull, because %s.", risk(riskName))
}
