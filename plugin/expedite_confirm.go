package plugin

import (
	"context"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/status/holds"
)

// The controller carries out an order within a second. If it releases nothing for confirmTries polls, which is 5 s, the
// API server probably rejects its writes.
const (
	confirmPause = 250 * time.Millisecond
	confirmTries = 20
)

// confirmReleases makes sure that `expedite --now` reports only releases that it has seen. What the controller does
// not release, the plugin releases with the user's permissions, to which Pace's admission policies do not apply.
func (o *releaseOptions) confirmReleases(ctx context.Context) error {
	if !o.AtOnce || o.DryRun.On() {
		return nil
	}
	waitForController := o.controllerWorks
	for i := range o.Result.Objects {
		entry := &o.Result.Objects[i]
		t, err := cluster.ParseTarget(entry.Object)
		if err != nil {
			return err
		}
		if t.Kind == cluster.Rollout {
			entry.Change = "release requested"
			entry.Note = "The Rollout continues when its analysis step next calls Pace."
			continue
		}
		if entry.Change != "released" {
			continue
		}
		held, err := o.heldParts(ctx, entry.Namespace, t)
		if err == nil && waitForController {
			held, err = o.awaitController(ctx, entry.Namespace, t, held)
		}
		if err != nil {
			return fmt.Errorf("the order is recorded on %s, but its release could not be confirmed: %w", t, err)
		}
		if len(held) == 0 {
			continue
		}
		waitForController = false
		if err := o.releaseAsUser(ctx, entry.Namespace, t, held); err != nil {
			return err
		}
		entry.Note = "The controller did not release " + prose.Plural(len(held), "object") + ", so this command did, with your permissions."
	}
	return nil
}

// heldParts returns what keeps a target from starting: its own hold, and its kept and gated pods.
func (o *releaseOptions) heldParts(ctx context.Context, namespace string, t cluster.Target) ([]client.Object, error) {
	obj, err := cluster.Empty(t)
	if err != nil {
		return nil, err
	}
	if err := o.Cluster.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: t.Name}, obj); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	var held []client.Object
	if gate.Blocks(obj) {
		held = append(held, obj)
	}
	if !rollsOut(t.Kind) && t.Kind != cluster.Job {
		return held, nil
	}
	pods, err := holds.KeptAndGatedPods(ctx, o.Cluster.Client, namespace)
	for i := range pods {
		if cluster.OwnerOf(&pods[i]) == t.String() {
			held = append(held, &pods[i])
		}
	}
	return held, err
}

// stillHeld returns the current state of those objects that are still held. Pods that a rollout has created since then
// do not count, because there may always be one.
func (o *releaseOptions) stillHeld(ctx context.Context, namespace string, t cluster.Target, before []client.Object) ([]client.Object, error) {
	known := map[client.ObjectKey]bool{}
	for _, obj := range before {
		known[client.ObjectKeyFromObject(obj)] = true
	}
	held, err := o.heldParts(ctx, namespace, t)
	return slices.DeleteFunc(held, func(obj client.Object) bool { return !known[client.ObjectKeyFromObject(obj)] }), err
}

// awaitController waits for as long as the controller keeps releasing the objects, and returns those that are left.
func (o *releaseOptions) awaitController(ctx context.Context, namespace string, t cluster.Target, held []client.Object) ([]client.Object, error) {
	if len(held) == 0 {
		return nil, nil
	}
	idle := 0
	err := o.Session.Every(ctx, confirmPause, func() (bool, error) {
		left, err := o.stillHeld(ctx, namespace, t, held)
		idle++
		if len(left) < len(held) {
			idle = 0
		}
		held = left
		return len(held) == 0 || idle == confirmTries, err
	})
	return held, err
}

// releaseAsUser ends holds without the controller, and returns an error unless they have ended.
func (o *releaseOptions) releaseAsUser(ctx context.Context, namespace string, t cluster.Target, held []client.Object) error {
	const tries = 10 // others write to a new node all the time
	for range tries {
		for _, obj := range held {
			next := obj.DeepCopyObject().(client.Object)
			endHold(next)
			if err := cluster.PatchLocked(ctx, o.Cluster.Client, obj, next); refusal.Is(err) {
				return stillHeldError(t, obj, err)
			}
		}
		var err error
		if held, err = o.stillHeld(ctx, namespace, t, held); err != nil || len(held) == 0 {
			return err
		}
	}
	return fmt.Errorf("%s is still held after %d attempts to release it; run `%s status` for the cause", t, tries, o.Session.Program())
}

// endHold takes off what keeps an object from starting or from being deleted. A Deployment keeps Pace's strategy, so that its
// old pods serve until the new ones have pulled.
func endHold(obj client.Object) {
	if d, isDeployment := obj.(*appsv1.Deployment); isDeployment {
		d.Spec.Paused = false
		return
	}
	if pod, isPod := obj.(*corev1.Pod); isPod && gate.Kept(pod) {
		cluster.EndDeletionHold(pod, string(core.Override))
		return
	}
	gate.Clean(obj)
}

// stillHeldError says what is left to do if the user's own write is rejected too.
func stillHeldError(t cluster.Target, obj client.Object, cause error) error {
	remedy := "Ask the owner of that policy or role to allow the update"
	if _, isPod := obj.(*corev1.Pod); isPod {
		remedy += ", or delete the pod and create it again: " + shell.Command("kubectl delete pod %s -n %s", obj.GetName(), obj.GetNamespace())
	}
	return fmt.Errorf("%s is still held, because the API server rejected your update: %w. %s", t, cause, remedy)
}
