//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/test/e2e/stage"
)

// aheadNodes is also the number of pods that exclude each other.
const aheadNodes = 5

// An aheadCase is a release whose nodes pull ahead.
type aheadCase struct {
	name, kind string
	pods       int
	// repository is that of the new image, and pullPolicy that of its container.
	repository string
	pullPolicy corev1.PullPolicy
	// maxOfUnpaced bounds the duration, and maxMoreMissing the seconds for which each pod is missing longer. 0: there is no bound.
	maxOfUnpaced, maxMoreMissing float64
}

func aheadCases() []aheadCase {
	return []aheadCase{
		{name: "statefulset-slow", kind: "StatefulSet", pods: aheadNodes, repository: stage.SlowRepository, maxOfUnpaced: 0.6},
		{name: "no-surge-slow", kind: "Deployment", pods: aheadNodes, repository: stage.SlowRepository, maxOfUnpaced: 0.6},
		{name: "statefulset-small", kind: "StatefulSet", pods: aheadNodes, repository: "small", maxOfUnpaced: 1.15, maxMoreMissing: 1},
		{name: "no-surge-small", kind: "Deployment", pods: aheadNodes, repository: "small", maxOfUnpaced: 1.15, maxMoreMissing: 1},
		{name: "statefulset-always", kind: "StatefulSet", pods: aheadNodes, repository: "small", pullPolicy: corev1.PullAlways},
		{name: "no-surge-ten", kind: "Deployment", pods: 10, repository: "small", maxOfUnpaced: 1.4},
	}
}

// manifest has one pod on each node, which takes 5 s to become available. More pods than nodes have neither rule.
func (c aheadCase) manifest(namespace, image string) string {
	strategy := map[string]string{"Deployment": "strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}"}[c.kind]
	minReady, affinity := 0, "{}"
	if c.pods <= aheadNodes {
		minReady = 5
		affinity = "{podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: " + c.name + "}}}]}}"
	}
	return fmt.Sprintf(`
apiVersion: apps/v1
kind: %[1]s
metadata: {name: %[2]s, namespace: %[3]s}
spec:
  replicas: %[4]d
  minReadySeconds: %[5]d
  %[6]s
  selector: {matchLabels: {app: %[2]s}}
  template:
    metadata: {labels: {app: %[2]s}}
    spec:
      affinity: %[7]s
      containers: [{name: app, image: %[8]q, imagePullPolicy: %[9]q}]
`, c.kind, c.name, namespace, c.pods, minReady, strategy, affinity, image, c.pullPolicy)
}

// released is what one release took: until its last pod was Ready, and the sum of the seconds in which its pods were not.
type released struct{ seconds, missing, pulls float64 }

// pullAhead plays the cases whose name has some text, in turns with and without Pace.
func (b *bench) pullAhead(ctx context.Context, text string) error {
	b.paced.Host.Inject(stage.SlowDownloads())
	b.unpaced.Host.Inject(stage.SlowDownloads())
	for _, c := range aheadCases() {
		if !strings.Contains(c.name, text) {
			continue
		}
		unpaced, err := c.play(ctx, b.unpaced)
		if err != nil {
			return fmt.Errorf("%s without Pace: %w", c.name, err)
		}
		paced, err := c.play(ctx, b.paced)
		if err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		fmt.Printf("%s pods=%d seconds=%.1f seconds_without=%.1f ratio=%.2f missing=%.1f missing_without=%.1f pulls=%.0f pulls_without=%.0f\n",
			c.name, c.pods, paced.seconds, unpaced.seconds, paced.seconds/unpaced.seconds, paced.missing, unpaced.missing, paced.pulls, unpaced.pulls)
		b.bounds.AtMost("pulls of "+c.name, paced.pulls, unpaced.pulls)
		if c.maxOfUnpaced > 0 {
			b.bounds.AtMost("duration of "+c.name+" / that without Pace", paced.seconds/unpaced.seconds, c.maxOfUnpaced)
		}
		if c.maxMoreMissing > 0 {
			b.bounds.AtMost("further seconds that a pod of "+c.name+" is missing", (paced.missing-unpaced.missing)/float64(c.pods), c.maxMoreMissing)
		}
	}
	return nil
}

// play creates the workload, releases a new image, and removes the workload again.
func (c aheadCase) play(ctx context.Context, s *stage.Stage) (result released, err error) {
	name := strings.ToLower(c.kind) + "/" + c.name
	image := s.Host.Name() + "/" + c.repository + ":" + c.name
	if err := errors.Join(s.Push(ctx, image), s.Apply(ctx, c.manifest(s.Name, stage.Unmetered))); err != nil {
		return result, err
	}
	available := fmt.Sprint("--for=jsonpath={.status.availableReplicas}=", c.pods)
	if err := s.Kubectl(ctx, "wait", name, "-n", s.Name, "--timeout=5m", available).Tells(0); err != nil {
		return result, err
	}
	pullsBefore := s.Charges(c.repository)
	if result, err = c.release(ctx, s, image); err != nil {
		return result, err
	}
	result.pulls = float64(s.Charges(c.repository) - pullsBefore)
	return result, s.Kubectl(ctx, "delete", name, "-n", s.Name, "--cascade=foreground").Tells(0)
}

// release follows the pods from the change of the image until all are new and Ready.
func (c aheadCase) release(ctx context.Context, s *stage.Stage, image string) (result released, err error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	var pods corev1.PodList
	own := []client.ListOption{client.InNamespace(s.Name), client.MatchingLabels{"app": c.name}}
	if err := s.Client.List(ctx, &pods, own...); err != nil {
		return result, fmt.Errorf("listing pods: %w", err)
	}
	serving := map[types.UID]bool{} // true if the pod is new
	for _, p := range pods.Items {
		serving[p.UID] = false
	}
	from := &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: pods.ResourceVersion}}
	changes, err := s.Client.Watch(ctx, &pods, append(own, from)...)
	if err != nil {
		return result, fmt.Errorf("watching pods: %w", err)
	}
	defer changes.Stop()
	began := time.Now()
	if err := s.Apply(ctx, c.manifest(s.Name, image)); err != nil {
		return result, err
	}
	lastChange := time.Now()
	for change := range changes.ResultChan() {
		p, isPod := change.Object.(*corev1.Pod)
		if !isPod {
			break
		}
		result.missing += float64(max(0, c.pods-len(serving))) * time.Since(lastChange).Seconds()
		lastChange = time.Now()
		delete(serving, p.UID)
		if change.Type != watch.Deleted && p.DeletionTimestamp == nil && stage.Ready(p) {
			serving[p.UID] = p.Spec.Containers[0].Image == image
		}
		if len(serving) == c.pods && !slices.Contains(slices.Collect(maps.Values(serving)), false) {
			result.seconds = time.Since(began).Seconds()
			return result, nil
		}
	}
	return result, errors.Join(errors.New("the watch of the pods has ended before their rollout"), ctx.Err())
}
