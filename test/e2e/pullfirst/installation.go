//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
)

// startHeld installs a service for each controller, and returns when their rollouts are held for quota.
func startHeld(ctx context.Context, r *release) error {
	return r.take(ctx, start(oneOfEachController()...), holdForQuota)
}

// leaveEnforce switches to Shadow mode during a hold. Pace then only reports what it would hold.
func leaveEnforce(ctx context.Context, r *release) error {
	began := time.Now()
	said := r.Kubectl(ctx, "pace", "mode", "shadow")
	fmt.Printf("%s\n\n", said)
	if err := errors.Join(said.Tells(0), r.awaitDeletions(ctx, time.Now().Add(promptly), r.services...)); err != nil {
		return err
	}
	r.report.Note("went_on_after", seconds(time.Since(began)))
	said, err := r.awaitWords(ctx, []string{"would have kept"}, eventsOf(queue(), "WouldHoldDeletion")...)
	fmt.Printf("%s\n\n", said)
	return errors.Join(err, r.awaitClean(ctx), r.Says(ctx, 0, []string{"Enforce mode"}, "pace", "mode", "enforce", "--policy", "default"))
}

func killLeader(ctx context.Context, r *release) error {
	return r.KillLeader(ctx)
}

func controllerRecovers(ctx context.Context, r *release) error {
	return r.AwaitRollout(ctx, v1alpha1.Namespace, "pacer")
}

// endsWithQuota waits for the end of rollouts that were held for quota. They must go on within doneMargin after it returns.
func endsWithQuota(ctx context.Context, r *release) error {
	all, err := r.awaitDone(ctx)
	if err != nil {
		return err
	}
	for _, s := range r.services {
		r.report.Note(s.name+"_went_on_after", seconds(all[s].firstDeletion))
		r.report.Note(s.name+"_down", seconds(all[s].down))
		if late := all[s].firstDeletion - r.Options.Window; late > doneMargin {
			err = errors.Join(err, fmt.Errorf("%s went on %s after the quota returned, want at most %s", s, seconds(late), doneMargin))
		}
	}
	return errors.Join(err, r.awaitClean(ctx))
}

// freeWithin is how long the failsafe may take to release everything after the controller's last scheduling cycle. promptly is
// added for its next look.
const freeWithin = 5*time.Minute + promptly

// loseController removes the controller during a hold. The webhook then denies nothing, but only the failsafe wakes the
// workloads' controllers.
func loseController(ctx context.Context, r *release) error {
	if err := scaleController(0)(ctx, r); err != nil {
		return err
	}
	gone := time.Now()
	if err := r.awaitDeletions(ctx, gone.Add(freeWithin), r.services...); err != nil {
		return err
	}
	r.report.Note("went_on_after", seconds(time.Since(gone)))
	within, cancel := context.WithDeadline(ctx, gone.Add(freeWithin))
	defer cancel()
	_, err := r.AwaitPods(within, "", "no pod to be kept", func(pods []corev1.Pod) bool { return stage.Count(pods, gate.Kept) == 0 })
	r.report.Note("free_after", seconds(time.Since(gone)))
	return err
}

// scaleController waits until the controller has that many replicas.
func scaleController(replicas int) step {
	return func(ctx context.Context, r *release) error {
		if err := r.Kubectl(ctx, "scale", "deploy/pacer", "-n", v1alpha1.Namespace, fmt.Sprint("--replicas=", replicas)).Tells(0); err != nil {
			return err
		}
		if replicas == 0 {
			return r.ControllerGone(ctx)
		}
		return controllerRecovers(ctx, r)
	}
}

// endsWithoutController corrects a failing release after the controller has gone for good.
func endsWithoutController(ctx context.Context, r *release) error {
	return within(v1alpha1.FailsafeWithin, func(ctx context.Context, r *release) error {
		if err := r.take(ctx, scaleController(0), upgradeTo(newTag)); err != nil {
			return err
		}
		_, err := r.awaitDone(ctx)
		r.report.Note("done_after", seconds(time.Since(r.began)))
		return err
	})(ctx, r)
}

// keptWithoutPrePulls checks that the old pods ran until the quota returned, although nothing pulled for them.
func keptWithoutPrePulls(_ context.Context, r *release) error {
	h, err := r.recorder.history()
	if n := h.prePulls(); n > 0 {
		err = errors.Join(err, fmt.Errorf("%d pre-pull pods were created, so the case proves nothing", n))
	}
	return errors.Join(err, r.CheckNoneRefused(), r.checkKeptUntilQuota())
}

// checkKeptUntilQuota returns an error if a service lost a pod while the quota was spent.
func (r *release) checkKeptUntilQuota() error {
	all, err := r.outcomes()
	for s, o := range all {
		if o.firstDeletion < r.Options.Window {
			err = errors.Join(err, fmt.Errorf("%s lost a pod after %s, but the quota returned after %s", s, seconds(o.firstDeletion), r.Options.Window))
		}
	}
	return err
}

// uninstall removes Pace during a hold. Nothing denies a deletion without the webhook, so the rollouts go on at once, as the command's
// help says.
func uninstall(ctx context.Context, r *release) error {
	began := time.Now()
	if err := r.Kubectl(ctx, "pace", "uninstall").Tells(0, "held deletions released"); err != nil {
		return err
	}
	if err := r.awaitDeletions(ctx, time.Now().Add(promptly), r.services...); err != nil {
		return err
	}
	r.report.Note("went_on_after", seconds(time.Since(began)))
	return r.NothingLeft(ctx, stage.KeptCRDs)
}

// askForPacing has the default policy ask for more than the installation permits.
func askForPacing(ctx context.Context, r *release) error {
	if err := r.Kubectl(ctx, "patch", "pacepolicy", "default", "--type=merge", "-p", `{"spec":{"pullFirst":{"only":false}}}`).Tells(0); err != nil {
		return err
	}
	return prints("--without-pacing", "pace", "status")(ctx, r)
}

// lackedNoPermission fails if the API server has refused a request of the controller or the failsafe.
func lackedNoPermission(ctx context.Context, r *release) error {
	for _, program := range []string{"pacer", "pacer-failsafe"} {
		logs := r.Kubectl(ctx, "logs", "-n", v1alpha1.Namespace, "-l", "app.kubernetes.io/name="+program, "--tail=-1")
		if err := logs.Tells(0); err != nil {
			return err
		}
		for line := range strings.Lines(logs.Stdout) {
			if strings.Contains(line, " cannot ") && strings.Contains(line, "is forbidden: User") {
				return fmt.Errorf("%s lacks a permission: %s", program, line)
			}
		}
	}
	return nil
}
