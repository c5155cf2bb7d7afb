//go:build linux

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/ground"
)

// maxAnswer is how many times as long as the first command an answer may take. That command does little but list pods and nodes.
const maxAnswer = 1.5

// refusedEvery: one in so many pods of the crowd waits for a refused pull.
const refusedEvery = 100

// commands are what people type when something waits, or may soon. They only read.
var commands = []string{"audit -A", "budget crowd --spent", "cost upgrade nodepool/" + pool, "status", "doctor", "wait crowd --for-pulls 1 --timeout 1ms"}

// answers measures how long commands take, from the start of kubectl to its end, for an admin and
// for somebody who may only view. Pace does not run here, so this program writes what the
// controller would have written.
func answers(ctx context.Context, s settings) (err error) {
	lab, err := ground.Start(ctx, ground.Options{LogsDir: s.logs})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lab.Stop()) }()
	b := &bench{settings: s}
	if err := b.populate(ctx, lab); err != nil {
		return err
	}
	if err := errors.Join(b.makeEvents(ctx), b.writeStatus(ctx, lab)); err != nil {
		return err
	}
	for _, user := range []string{"admin", viewer} {
		took := map[string]time.Duration{}
		for _, line := range commands {
			if err := b.renewHeartbeat(ctx); err != nil {
				return err
			}
			args := append([]string{"pace"}, strings.Fields(line)...)
			if user == viewer {
				args = append(args, "--as", viewer)
			}
			runs := []ground.Result{lab.Kubectl(ctx, args...), lab.Kubectl(ctx, args...), lab.Kubectl(ctx, args...)}
			slices.SortFunc(runs, func(a, b ground.Result) int { return cmp.Compare(a.Took, b.Took) })
			out := runs[1]
			fmt.Printf("answer user=%s command=%q code=%d seconds=%.1f\n", user, line, out.Code, out.Took.Seconds())
			took[line] = out.Took
			b.AtMost(line+" as "+user+", as a multiple of "+commands[0], out.Took.Seconds()/took[commands[0]].Seconds(), maxAnswer)
			if out.Code == 1 && (user != viewer || !strings.Contains(out.Stderr, "cannot list nodes")) {
				err = errors.Join(err, errors.New(out.String()))
			}
		}
	}
	return errors.Join(err, b.Err())
}

// viewer may view all namespaces and nothing else.
const viewer = "viewer"

// writeStatus creates the viewer, and a PullBudget with its status.
func (b *bench) writeStatus(ctx context.Context, lab *ground.Ground) error {
	status := v1alpha1.PullBudgetStatus{Images: &v1alpha1.ImagesStatus{}, Accounts: []v1alpha1.AccountStatus{{
		Account: registry + "/anonymous", Grade: "OK", Limit: 200, Remaining: 110, Window: metav1.Duration{Duration: 6 * time.Hour}, Source: "203.0.113.42",
		SentAt: new(metav1.NowMicro()), Available: []v1alpha1.ClassUnits{{Class: "rollout", Units: 110}, {Class: "ci", Units: 110}},
	}}}
	for i := range v1alpha1.MostLost {
		status.Images.Lost = append(status.Images.Lost, v1alpha1.LostImage{Image: b.image(i * b.share), Why: "NotFound", Since: metav1.Now()})
	}
	text, err := json.Marshal(map[string]any{"status": status})
	if err != nil {
		return fmt.Errorf("writing a status: %w", err)
	}
	return errors.Join(
		lab.Kubectl(ctx, "pace", "install", "--image", ground.Infra+"/pacer:none", "--budgets", "none", "--enforce", "--wait=false").Tells(0),
		lab.Apply(ctx, "{apiVersion: pullpace.dev/v1alpha1, kind: PullBudget, metadata: {name: crowd}, spec: {registry: "+registry+"}}"),
		lab.Kubectl(ctx, "patch", "pullbudget", "crowd", "--subresource=status", "--type=merge", "-p", string(text)).Tells(0),
		lab.Kubectl(ctx, "create", "clusterrolebinding", viewer, "--clusterrole=view", "--user="+viewer).Tells(0),
	)
}

// renewHeartbeat writes that the controller has just completed a cycle.
func (b *bench) renewHeartbeat(ctx context.Context) error {
	leases := b.fast.CoordinationV1().Leases(v1alpha1.Namespace)
	turn := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.Heartbeat}, Spec: coordinationv1.LeaseSpec{RenewTime: new(metav1.NowMicro())}}
	_ = leases.Delete(ctx, turn.Name, metav1.DeleteOptions{}) // there is none at first
	if _, err := leases.Create(ctx, turn, metav1.CreateOptions{}); err != nil {
		return fmt.Errorf("writing a sign of life: %w", err)
	}
	return nil
}

// refusal returns a kubelet's message for a pull that Docker Hub refuses.
func refusal(image string) string {
	return fmt.Sprintf("Back-off pulling image %q: ErrImagePull: failed to pull and unpack image %q: failed to copy: httpReadSeeker: failed open: unexpected status from GET request to https://%s: 429 Too Many Requests\ntoomanyrequests: You have reached your unauthenticated pull rate limit. https://www.docker.com/increase-rate-limit",
		image, image, image)
}

// makeEvents creates the Events of an hour: one about a pull for every tenth pod.
func (b *bench) makeEvents(ctx context.Context) error {
	now := metav1.Now()
	return forEach(ctx, b.pods/10, func(ctx context.Context, i int) error {
		name, image := b.podName(i*10), b.image(i*10/b.each)
		e := &corev1.Event{
			ObjectMeta: metav1.ObjectMeta{Namespace: crowd, Name: name}, InvolvedObject: corev1.ObjectReference{Kind: "Pod", Namespace: crowd, Name: name},
			Type: corev1.EventTypeNormal, Reason: "Pulled", Message: fmt.Sprintf("Successfully pulled image %q in 1.2s (1.2s including waiting). Image size: 67108864 bytes.", image),
			FirstTimestamp: now, LastTimestamp: now, Count: 1,
		}
		if i*10%refusedEvery == 0 {
			e.Type, e.Reason, e.Message = corev1.EventTypeWarning, "Failed", "Failed to pull image: "+refusal(image)
		}
		_, err := b.fast.CoreV1().Events(crowd).Create(ctx, e, metav1.CreateOptions{})
		return err
	})
}
