//go:build linux

package argo

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/test/e2e/stage"
)

// rolloutName is the name of every case's Rollout, and rolloutArg names it for the plugin.
const (
	rolloutName = "web"
	rolloutArg  = "rollout/" + rolloutName
)

// uidArg is the only argument that the templates need.
const uidArg = `{name: uid, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}`

// gateStep is the step that asks Pace.
const gateStep = `{analysis: {templates: [{templateName: pull-budget, clusterScope: true}], args: [` + uidArg + `]}}`

// fullGateStep has the optional arguments too.
const fullGateStep = `{analysis: {templates: [{templateName: pull-budget, clusterScope: true}], args: [` + uidArg + `,
  {name: namespace, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}, {name: rollout, valueFrom: {fieldRef: {fieldPath: metadata.name}}},
  {name: hash, valueFrom: {podTemplateHashValue: Latest}}, {name: step, valueFrom: {fieldRef: {fieldPath: status.currentStepIndex}}}]}}`

// healthAnalysis runs beside all steps.
const healthAnalysis = `{templates: [{templateName: pull-health, clusterScope: true}], args: [` + uidArg + `]}`

const (
	gated    = "[" + gateStep + ", {setWeight: 10}, " + fullGateStep + ", {setWeight: 50}, " + gateStep + "]"
	notGated = "[{setWeight: 10}, {setWeight: 50}]"
)

// argoStage is a stage with a Rollout.
type argoStage struct {
	*stage.Stage
	*gateProxy
}

type options struct {
	steps    string
	deadline int
	health   bool
}

// createRollout creates a Rollout with a pod for each node and waits until it serves. Its images
// have no limit. Each pod has as many containers as the next revision has images.
func (a argoStage) createRollout(ctx context.Context, o options, containers int) error {
	analysis := "null"
	if o.health {
		analysis = healthAnalysis
	}
	if o.deadline == 0 {
		o.deadline = 600
	}
	u := &unstructured.Unstructured{}
	err := yaml.Unmarshal([]byte(fmt.Sprintf(`
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {namespace: %[1]s, name: %[2]s}
spec:
  replicas: %[3]d
  progressDeadlineSeconds: %[4]d
  selector: {matchLabels: {app: %[2]s}}
  template:
    metadata: {labels: {app: %[2]s}}
    spec:
      terminationGracePeriodSeconds: 0
      automountServiceAccountToken: false
      dnsPolicy: Default
      topologySpreadConstraints:
      - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: %[2]s}}, matchLabelKeys: [rollouts-pod-template-hash]}
  strategy: {canary: {maxSurge: "100%%", maxUnavailable: 0, analysis: %[5]s, steps: %[6]s}}
`, a.Name, rolloutName, stage.Nodes, o.deadline, analysis, o.steps)), &u.Object)
	if err != nil {
		return fmt.Errorf("reading a rollout: %w", err)
	}
	var list []any
	for i := range containers {
		list = append(list, map[string]any{"name": fmt.Sprint("c", i), "image": stage.Unmetered})
	}
	if err := unstructured.SetNestedSlice(u.Object, list, "spec", "template", "spec", "containers"); err != nil {
		return fmt.Errorf("making a rollout: %w", err)
	}
	if err := a.Client.Create(ctx, u); err != nil {
		return fmt.Errorf("making a rollout: %w", err)
	}
	return a.await(ctx, "the first revision to serve", healthy)
}

// update rolls out the next revision, with these images.
func (a argoStage) update(ctx context.Context, images ...string) error {
	var list []any
	for i, image := range images {
		list = append(list, map[string]any{"name": fmt.Sprint("c", i), "image": image})
	}
	return a.patch(ctx, map[string]any{"spec": map[string]any{"template": map[string]any{"spec": map[string]any{"containers": list}}}}, "")
}

// patch changes the Rollout, or a subresource of it.
func (a argoStage) patch(ctx context.Context, fields map[string]any, subresource string) error {
	text, err := json.Marshal(fields)
	if err != nil {
		return fmt.Errorf("encoding a patch: %w", err)
	}
	u := workload.NewRollout()
	u.SetNamespace(a.Name)
	u.SetName(rolloutName)
	p := client.RawPatch(types.MergePatchType, text)
	if subresource != "" {
		err = a.Client.SubResource(subresource).Patch(ctx, u, p)
	} else {
		err = a.Client.Patch(ctx, u, p)
	}
	if err != nil {
		return fmt.Errorf("writing the rollout: %w", err)
	}
	return nil
}

// state is the status of a Rollout.
type state struct {
	uid            types.UID
	phase, message string
	step           int64
	// hash is the newest revision. stable is the one that serves. active is the revision of the
	// active Service in a blue-green rollout.
	hash, stable, active string
	aborted, fresh       bool
	abortedAt            time.Time
}

func (s state) String() string {
	return fmt.Sprintf("%s at step %d (%s), revision %s, stable %s, aborted %v", s.phase, s.step, s.message, s.hash, s.stable, s.aborted)
}

func healthy(s state) bool { return s.fresh && s.phase == "Healthy" && s.hash == s.stable }

func (s state) waitsAtFirstStep() bool { return s.phase == "Progressing" && s.step == 0 && !s.aborted }

func (a argoStage) readState(ctx context.Context) (state, error) {
	u := workload.NewRollout()
	if err := a.Client.Get(ctx, client.ObjectKey{Namespace: a.Name, Name: rolloutName}, u); err != nil {
		return state{}, fmt.Errorf("reading the rollout: %w", err)
	}
	s := state{uid: u.GetUID()}
	s.phase, _, _ = unstructured.NestedString(u.Object, "status", "phase")
	s.message, _, _ = unstructured.NestedString(u.Object, "status", "message")
	s.step, _, _ = unstructured.NestedInt64(u.Object, "status", "currentStepIndex")
	s.hash, _, _ = unstructured.NestedString(u.Object, "status", "currentPodHash")
	s.stable, _, _ = unstructured.NestedString(u.Object, "status", "stableRS")
	s.active, _, _ = unstructured.NestedString(u.Object, "status", "blueGreen", "activeSelector")
	s.aborted, _, _ = unstructured.NestedBool(u.Object, "status", "abort")
	abortedAt, _, _ := unstructured.NestedString(u.Object, "status", "abortedAt")
	s.abortedAt, _ = time.Parse(time.RFC3339, abortedAt)
	observed, _, _ := unstructured.NestedString(u.Object, "status", "observedGeneration")
	s.fresh = observed == fmt.Sprint(u.GetGeneration())
	return s, nil
}

// await polls the Rollout until reached accepts its state.
func (a argoStage) await(ctx context.Context, goal string, reached func(state) bool) error {
	return stage.Poll(ctx, goal, func(ctx context.Context) (bool, string, error) {
		s, err := a.readState(ctx)
		if err != nil {
			return false, "", err
		}
		return reached(s), s.String(), nil
	})
}

// measurement is one answer in an AnalysisRun.
type measurement struct {
	run, phase, value, message string
	finishedAt                 time.Time
}

// measurements returns the answers in all AnalysisRuns, the oldest run first.
func (a argoStage) measurements(ctx context.Context) ([]measurement, error) {
	list := workload.NewRuns()
	if err := a.Client.List(ctx, list, client.InNamespace(a.Name)); err != nil {
		return nil, fmt.Errorf("listing analysis runs: %w", err)
	}
	slices.SortFunc(list.Items, func(x, y unstructured.Unstructured) int {
		return x.GetCreationTimestamp().Compare(y.GetCreationTimestamp().Time)
	})
	var out []measurement
	for _, u := range list.Items {
		results, _, _ := unstructured.NestedSlice(u.Object, "status", "metricResults")
		for _, r := range results {
			taken, _, _ := unstructured.NestedSlice(r.(map[string]any), "measurements")
			for _, m := range taken {
				field := func(name string) string { s, _ := m.(map[string]any)[name].(string); return s }
				finishedAt, _ := time.Parse(time.RFC3339, field("finishedAt"))
				out = append(out, measurement{u.GetName(), field("phase"), field("value"), field("message"), finishedAt})
			}
		}
	}
	return out, nil
}

// awaitAnswer waits for an answer that contains all words.
func (a argoStage) awaitAnswer(ctx context.Context, words ...string) error {
	return a.awaitAnswerAfter(ctx, time.Time{}, words...)
}

// awaitAnswerAfter waits for such an answer that was given after a time.
func (a argoStage) awaitAnswerAfter(ctx context.Context, after time.Time, words ...string) error {
	return stage.Poll(ctx, fmt.Sprintf("an answer with %q", words), func(ctx context.Context) (bool, string, error) {
		all, err := a.measurements(ctx)
		found := slices.ContainsFunc(all, func(m measurement) bool {
			return m.finishedAt.After(after) && !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(m.value, w) })
		})
		return found, fmt.Sprintf("%d answers, the last %+v", len(all), lastOf(all)), err
	})
}

// podsOfRevision returns the pods of one revision.
func (a argoStage) podsOfRevision(ctx context.Context, hash string) ([]corev1.Pod, error) {
	pods, err := a.Pods(ctx, rolloutName)
	return slices.DeleteFunc(pods, func(p corev1.Pod) bool { return p.Labels["rollouts-pod-template-hash"] != hash }), err
}

func lastOf(all []measurement) measurement {
	if len(all) == 0 {
		return measurement{}
	}
	return all[len(all)-1]
}
