//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
)

// heldRecreates are the commands that depend on the ReplicaSet of a held Recreate release.
func heldRecreates() []stage.Case {
	return []stage.Case{
		releaseCase("recreate-undone", ampleQuota(), start(ledger()), upgradeTo(missingTag), staysUp, undoKeepsPods),
		releaseCase("recreate-paused", ampleQuota(), stopSlowly, start(ledger()), upgradeTo(missingTag), staysUp, pauseStartsNoPod, startsAfterShutdown),
		releaseCase("recreate-over-quota", ampleQuota(),
			start(ledger()), limitReplicaSets, upgradeTo(missingTag), says("Unprotected", "exceeded quota"), losesOldPods).Nightly(),
	}
}

// recreatesWithoutController repeats those commands with a controller that has stopped during the hold.
func recreatesWithoutController(ctx context.Context, r *release) error {
	return r.take(ctx, stopSlowly, start(ledger()), upgradeTo(missingTag), staysUp, undoKeepsPods,
		setImage(ledger(), missingTag), staysUp, keptByPolicy, scaleController(0), pauseStartsNoPod,
		kubectl("delete", "pods", "--selector=app=ledger", "--wait=false"), startsAfterShutdown, scaleController(2))
}

// hasItsRevision waits until the history shows the held release, which is the second.
func hasItsRevision(ctx context.Context, r *release) error {
	return prints("\n2 ", "rollout", "history", ledger().String())(ctx, r)
}

func undoKeepsPods(ctx context.Context, r *release) error {
	return r.take(ctx, hasItsRevision, kubectl("rollout", "undo", ledger().String()), noticedNothing, kubectl("rollout", "status", ledger().String()))
}

func pauseStartsNoPod(ctx context.Context, r *release) error {
	return r.take(ctx, kubectl("rollout", "pause", ledger().String()), prints("DeploymentPaused", "describe", ledger().String()), cannotScaleUp)
}

// limitReplicaSets leaves no room for another ReplicaSet.
func limitReplicaSets(ctx context.Context, r *release) error {
	return r.take(ctx, kubectl("create", "quota", "sets", "--hard=count/replicasets.apps=1"), prints("1/1", "get", "quota", "sets"))
}

// startsAfterShutdown corrects a paused release whose old pods never finish their shutdown, and then removes those.
func startsAfterShutdown(ctx context.Context, r *release) error {
	if err := push(missingTag)(ctx, r); err != nil {
		return err
	}
	_, err := r.AwaitPods(ctx, ledger().name, "all old pods to shut down", func(pods []corev1.Pod) bool {
		return !slices.ContainsFunc(pods, func(p corev1.Pod) bool { return p.DeletionTimestamp == nil })
	})
	if err != nil {
		return err
	}
	if err := r.take(ctx, cannotScaleUp, kubectl("delete", "pods", "--selector=app=ledger", "--force")); err != nil {
		return err
	}
	_, err = r.awaitDone(ctx)
	return err
}

// cannotScaleUp checks that no ReplicaSet wants pods, and that the API server would not let the Deployment controller change that.
func cannotScaleUp(ctx context.Context, r *release) error {
	var sets appsv1.ReplicaSetList
	err := r.Client.List(ctx, &sets, client.InNamespace(r.Name))
	i := slices.IndexFunc(sets.Items, func(set appsv1.ReplicaSet) bool { return gate.AwaitedPods(&set).Len() == ledger().pods })
	if i < 0 || slices.ContainsFunc(sets.Items, func(set appsv1.ReplicaSet) bool { return *set.Spec.Replicas > 0 }) {
		return errors.Join(err, fmt.Errorf("a ReplicaSet wants pods, or none awaits the old ones:\n%s", r.Kubectl(ctx, "get", "rs", "-n", r.Name).Stdout))
	}
	said := r.Kubectl(ctx, "patch", "rs", sets.Items[i].Name, "-n", r.Name, "--dry-run=server", "--patch", `{"spec":{"replicas":2}}`,
		"--as=system:serviceaccount:kube-system:deployment-controller")
	if !strings.Contains(said.Stderr, manifests.Recreate) {
		return fmt.Errorf("the scale-up was not denied: %s%s", said.Stdout, said.Stderr)
	}
	return nil
}
