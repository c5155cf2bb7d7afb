package failsafe

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/pacer/text/redact"
)

// The reasons of the Events about rejected releases.
const (
	reasonReplaced = "HeldPodReplaced"
	reasonStuck    = "HoldStuck"
)

const (
	// controllerFirst is how long the failsafe leaves a hold to the controller once holds are suspended. The controller
	// retries after 10 s, and ends the remaining holds itself after 15 s.
	controllerFirst = 20 * time.Second
	// troubledPerLook keeps a look short: each object takes two of the client's 100 requests a second.
	troubledPerLook = 50
	// maxStuckReported keeps the report below the 256 KiB of an object's annotations: a UID takes 39 bytes.
	maxStuckReported = 5000
	// maxCause is how many bytes of an error fit into the 1 KiB of an Event, beside the advice and two long names.
	maxCause = 400
)

// troubledHold is a hold that may not end by an ordinary release.
type troubledHold struct {
	dueAt   time.Time
	reason  string // of the release
	refused bool   // the failsafe's own release was rejected
	stuck   bool   // only a person can end it
}

// noteTroubled adds the holds where the controller has suspended holds, and forgets those that have ended.
func (f *Failsafe) noteTroubled(now time.Time, held []client.Object) {
	troubled := map[types.UID]*troubledHold{}
	for _, o := range held {
		if known := f.troubled[o.GetUID()]; known != nil && f.stillApplies(now, o, known.reason) {
			troubled[o.GetUID()] = known
		} else if f.stillApplies(now, o, reasonSuspended) {
			troubled[o.GetUID()] = &troubledHold{dueAt: now.Add(controllerFirst), reason: reasonSuspended}
		}
	}
	f.troubled = troubled
}

// stillApplies reports whether the failsafe has this reason to end a hold.
func (f *Failsafe) stillApplies(now time.Time, o client.Object, reason string) bool {
	switch reason {
	case reasonFailsafe:
		return !f.watch.Fresh(now)
	case reasonSuspended:
		return f.isSuspended(o) && endsWithSuspension(o, now)
	}
	return isExpired(o, now)
}

func (f *Failsafe) isSuspended(o client.Object) bool {
	_, suspended := f.suspended[o.GetNamespace()]
	return suspended
}

// endsWithSuspension reports whether a hold ends early where holds are suspended: it keeps something from starting, and
// no person asked for that. A kept pod stays, because its deletion cannot be undone. A Deployment that is not paused rolls out
// with Pace's values too. A pause counts only until the hold expires, because the policy may also keep the controller from updating the
// pod's condition.
func endsWithSuspension(o client.Object, now time.Time) bool {
	pod, isPod := o.(*corev1.Pod)
	isPaused := isHeldFor(o, reasonPaused) && !isExpired(o, now)
	if isPaused || isPod && (gate.ForeignGate(pod) || gate.Kept(pod)) {
		return false
	}
	return blocksStart(o)
}

// blocksStart reports whether somebody waits for the hold of an object to end. Nobody waits for a pre-pull pod.
func blocksStart(o client.Object) bool {
	pod, isPod := o.(*corev1.Pod)
	return gate.Blocks(o) && (!isPod || ownerOf(pod).Kind != "PrePull")
}

// freeTroubled frees the troubled holds that are due. They do not wait for their place in the even pace of freeAll.
func (f *Failsafe) freeTroubled(ctx context.Context, now time.Time, held []client.Object) {
	tried := 0
	for _, o := range f.withoutResting(now, held) {
		hold := f.troubled[o.GetUID()]
		if hold == nil || now.Before(hold.dueAt) {
			continue
		}
		f.free(ctx, now, o, hold.reason)
		tried++
		if tried == troubledPerLook {
			return
		}
	}
}

// handleRefusal replaces a pod whose release was rejected, or asks a person to end the hold. A single rejection may be
// a passing fault, so it takes two: the controller's and the failsafe's, or two of the failsafe.
func (f *Failsafe) handleRefusal(ctx context.Context, now time.Time, o client.Object, reason string, cause error) {
	if f.troubled == nil {
		f.troubled = map[types.UID]*troubledHold{}
	}
	hold := f.troubled[o.GetUID()]
	if hold == nil {
		hold = &troubledHold{reason: reason}
		f.troubled[o.GetUID()] = hold
	}
	isFirst := !hold.refused && !f.isSuspended(o)
	hold.refused = true
	if isFirst {
		f.resting[o.GetUID()] = now.Add(restOnce)
		return
	}
	if !blocksStart(o) {
		return
	}
	obstacle := "Pace cannot replace it"
	if pod, isPod := o.(*corev1.Pod); isPod && gate.Gated(pod) { // a pod whose deletion is held is running
		var settled bool
		if obstacle, settled = f.replace(ctx, pod, cause); !settled {
			f.resting[o.GetUID()] = now.Add(restOnce)
			return
		}
	}
	if obstacle != "" && !hold.stuck {
		f.events.Eventf(o, nil, corev1.EventTypeWarning, reasonStuck, "Release", "%s", stuckText(o, obstacle, cause))
	}
	hold.stuck = obstacle != ""
}

// replace deletes a held pod, which never ran, so that its owner creates one that is not held. It returns the obstacle
// if the pod stays, and settled is false if another attempt may succeed.
func (f *Failsafe) replace(ctx context.Context, pod *corev1.Pod, cause error) (obstacle string, settled bool) {
	logger := log.FromContext(ctx).WithValues("pod", client.ObjectKeyFromObject(pod).String())
	if f.watch.Fresh(f.clock.Now()) && !f.isSuspended(pod) {
		return "", false // until the controller is rejected too, the replacement would get the gate
	}
	obstacle, err := f.whyNotReplaceable(ctx, pod)
	if obstacle != "" {
		return obstacle, true
	}
	if err == nil {
		err = f.client.Delete(ctx, pod.DeepCopy(), client.Preconditions{UID: &pod.UID, ResourceVersion: &pod.ResourceVersion})
	}
	switch {
	case refusal.Is(err):
		logger.Error(err, "held pod not replaced")
		return "the failsafe is not allowed to delete it", true
	case apierrors.IsNotFound(err):
		return "", true
	case err != nil:
		logger.Error(err, "held pod not replaced yet")
		return "", false
	}
	f.metrics.replaced.Inc()
	logger.Info("held pod deleted, so that its owner replaces it")
	f.events.Eventf(pod, nil, corev1.EventTypeWarning, reasonReplaced, "Delete",
		"The failsafe deleted this pod, which never ran, because its release was rejected. Its replacement starts without a hold. The rejection: %s", quote(cause))
	return "", true
}

func stuckText(o client.Object, obstacle string, cause error) string {
	return fmt.Sprintf("The release was rejected, and %s. To end the hold, run `%s`. The rejection: %s",
		obstacle, refusal.Command(gate.Name(o), o.GetNamespace()), quote(cause))
}

// quote returns the start of somebody else's error as one printable line.
func quote(err error) string {
	text := strconv.QuoteToGraphic(strings.ReplaceAll(redact.Credentials(err.Error()), `"`, "'"))
	return strings.ToValidUTF8(text[1:min(len(text)-1, maxCause)], "")
}

// reportStuck shows the holds that only a person can end, in the metrics and on the failsafe's heartbeat.
func (f *Failsafe) reportStuck(held []client.Object) {
	var report refusal.Report
	for _, o := range held {
		if hold := f.troubled[o.GetUID()]; hold != nil && hold.stuck && len(report.Stuck) < maxStuckReported {
			report.Stuck = append(report.Stuck, o.GetUID())
		}
	}
	f.metrics.stuck.Set(float64(len(report.Stuck)))
	f.beat.Refusals = report.String()
}
