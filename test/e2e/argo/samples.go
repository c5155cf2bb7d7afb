//go:build linux

package argo

import (
	"context"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

const service = `
apiVersion: v1
kind: Service
metadata: {name: %s, namespace: %s}
spec: {selector: {app: ` + rolloutName + `}, ports: [{port: 80}]}
---`

// createSample creates the Rollout of a shipped sample, with its Services, and waits until it
// serves. The sample is shrunk to the lab, and its images have no limit. edits are further pairs of
// old and new text.
func (a argoStage) createSample(ctx context.Context, name string, services []string, edits ...string) error {
	text, err := readShipped(ctx, "samples/"+name)
	if err != nil {
		return err
	}
	edits = append(edits, "docker.io/library/nginx:1.29", stage.Unmetered, "replicas: 20", fmt.Sprint("replicas: ", stage.Nodes))
	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(strings.NewReplacer(edits...).Replace(text)), &u.Object); err != nil {
		return fmt.Errorf("reading a sample: %w", err)
	}
	u.SetNamespace(a.Name)
	for field, value := range map[string]any{"terminationGracePeriodSeconds": int64(0), "automountServiceAccountToken": false, "dnsPolicy": "Default"} {
		if err := unstructured.SetNestedField(u.Object, value, "spec", "template", "spec", field); err != nil {
			return fmt.Errorf("fitting a sample: %w", err)
		}
	}
	for _, s := range services {
		if err := a.Apply(ctx, fmt.Sprintf(service, s, a.Name)); err != nil {
			return err
		}
	}
	if err := a.Client.Create(ctx, u); err != nil {
		return fmt.Errorf("making the rollout of a sample: %w", err)
	}
	return a.await(ctx, "the first revision to serve", healthy)
}

// rollOutSecond rolls out the second revision of a sample, with one image that has a limit.
func (a argoStage) rollOutSecond(ctx context.Context) error {
	if err := a.Push(ctx, a.Image(rolloutName)); err != nil {
		return err
	}
	containers := []any{map[string]any{"name": rolloutName, "image": a.Image(rolloutName)}}
	return a.patch(ctx, map[string]any{"spec": map[string]any{"template": map[string]any{"spec": map[string]any{"containers": containers}}}}, "")
}

// endsPause ends a pause, as `kubectl argo rollouts promote` does.
func (a argoStage) endsPause() action { return a.setsStatus(map[string]any{"pauseConditions": nil}) }

// hasNewPods returns an error unless the newest revision has so many pods.
func (a argoStage) hasNewPods(want int) action {
	return func(ctx context.Context) error {
		s, err := a.readState(ctx)
		if err != nil {
			return err
		}
		pods, err := a.podsOfRevision(ctx, s.hash)
		if err == nil && len(pods) != want {
			err = fmt.Errorf("%d pods of the second revision while it is held, want %d", len(pods), want)
		}
		return err
	}
}

// needs returns how an answer names the units that a step needs.
func needs(n int) string { return fmt.Sprintf(`"need":%d,`, n) }

// blueGreen rolls out the blue-green sample. Its preview comes at once. The other pods and the
// Service wait for the gate.
func blueGreen(ctx context.Context, a argoStage, _ *suite.Report) error {
	if err := a.createSample(ctx, "blue-green.yaml", []string{"web-active", "web-preview"}); err != nil {
		return err
	}
	before, err := a.readState(ctx)
	if err != nil {
		return err
	}
	return inOrder(ctx,
		a.Pause, a.rollOutSecond, a.awaitsAnswer(`"hold"`, `"Paused"`, needs(stage.Nodes-1)), a.hasNewPods(1),
		a.awaits("the first revision to stay active", func(s state) bool { return s.active == before.hash && s.hash != before.hash }),
		a.reads(0, []string{"HELD", "Paused", "analysis pull-budget, before promotion"}, "explain", rolloutArg),
		a.reads(0, []string{rolloutArg + " promotion"}, "status", "-o", "wide"),
		a.reads(4, []string{"state=held", "step=prePromotion", "reason=Paused"}, "rollout", rolloutArg, "--follow", "--max-wait", "1s"),
		a.Resume,
		a.awaits("the second revision to serve", func(s state) bool { return healthy(s) && s.hash != before.hash && s.active == s.hash }),
		a.checkPulledOnce,
	)
}

// checkPulledOnce returns an error if a node pulled the image more than once, or was refused.
func (a argoStage) checkPulledOnce(context.Context) error {
	if n, refused := a.Charges(""), a.Throttled(time.Time{}); n < 1 || n > stage.Nodes || refused > 0 {
		return fmt.Errorf("%d units were charged and %d pulls refused, want 1 to %d and none", n, refused, stage.Nodes)
	}
	return nil
}

// ingress is split by the sample with traffic routing.
const ingress = `
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, namespace: %s}
spec:
  ingressClassName: nginx
  rules:
  - http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web-stable, port: {number: 80}}}}]}
`

// routed rolls out the canary sample with traffic routing. Its weights say nothing about pods. So
// the gates must price the pods that setCanaryScale creates, and at the end the missing ones.
func routed(ctx context.Context, a argoStage, _ *suite.Report) error {
	if err := a.Apply(ctx, fmt.Sprintf(ingress, a.Name)); err != nil {
		return err
	}
	if err := a.createSample(ctx, "canary-traffic.yaml", []string{"web-stable", "web-canary"}, "{replicas: 5}", "{replicas: 1}"); err != nil {
		return err
	}
	before, err := a.readState(ctx)
	if err != nil {
		return err
	}
	paused := func(step int64) action {
		return a.awaits(fmt.Sprint("a pause at step ", step), func(s state) bool { return s.phase == "Paused" && s.step == step })
	}
	return inOrder(ctx,
		a.Pause, a.rollOutSecond, a.waitsAt(0), a.awaitsAnswer(`"hold"`, needs(1)), a.hasNewPods(0), a.Resume,
		paused(3), a.Pause, a.endsPause(), paused(5), a.endsPause(),
		a.waitsAt(6), a.awaitsAnswer(`"hold"`, needs(stage.Nodes-1)), a.hasNewPods(1), a.Resume,
		a.awaits("the second revision to serve", func(s state) bool { return healthy(s) && s.hash != before.hash }),
		a.checkPulledOnce,
	)
}
