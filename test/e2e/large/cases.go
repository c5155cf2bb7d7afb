//go:build linux

package large

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

const (
	app  = "web"
	pods = 200
	// members is the size of the StatefulSet. Its pods never share a node, so it has one for each node with the image.
	members = 3
	// limit is that of each case's registry. No pull comes back while a case runs.
	limit = 10
)

// kind is a kind of workload, with the fields of its spec that make it create all pods at once.
type kind struct {
	apiVersion, name, spec, restartPolicy string
	pods                                  int
}

// Plans returns the suite.
func Plans() []stage.Plan {
	newCase := func(name string, left int64, play stage.Play) stage.Case {
		return stage.NewCase(name, stage.Options{Limit: limit, Taken: limit - left, Window: time.Hour}, play)
	}
	replicas := func(n int) string { return fmt.Sprintf("replicas: %d, selector: {matchLabels: {app: %s}}", n, app) }
	deployment := kind{"apps/v1", "Deployment", replicas(pods), "Always", pods}
	job := kind{"batch/v1", "Job", fmt.Sprintf("parallelism: %d", pods), "Never", pods}
	statefulSet := kind{"apps/v1", "StatefulSet", replicas(members) + ", podManagementPolicy: Parallel", "Always", members}
	rollout := kind{"argoproj.io/v1alpha1", "Rollout", replicas(pods) + ", strategy: {canary: {}}", "Always", pods}
	setup := stage.Setup{
		Machines:              2,
		ControllerManagerArgs: []string{"--node-monitor-grace-period=2h"}, // no kubelet reports for the nodes
		Argo:                  true,
		Prepare:               addNodes,
	}
	return setup.Exclusive("thousand-nodes", "scheduling on 1,000 nodes takes the whole machine",
		newCase("first-pulls", 3, deployment.pullsOnThreeNodes),
		newCase("deployment", 0, deployment.goesTo(17, 400, 803)),
		newCase("job", 0, job.goesTo(105, 520, 910)),
		newCase("statefulset", 0, statefulSet.goesTo(230, 640, 999)),
		newCase("rollout", 0, rollout.goesTo(58, 360, 733)),
	)
}

// goesTo returns a case in which three nodes have the image, and no pull is left. The second of them is unneeded, and the
// other two have capacity for only 160 pods.
func (k kind) goesTo(warm ...int) stage.Play {
	return func(ctx context.Context, s *stage.Stage, r *suite.Report) error {
		var names []string
		for _, i := range warm {
			names = append(names, nodeName(i))
			n := &corev1.Node{}
			n.Name = nodeName(i)
			listed := fmt.Sprintf(`{"status":{"images":[{"names":[%q],"sizeBytes":1000}]}}`, s.Image(app))
			if err := s.Client.Status().Patch(ctx, n, client.RawPatch(types.MergePatchType, []byte(listed))); err != nil {
				return fmt.Errorf("listing the image on %s: %w", n.Name, err)
			}
		}
		bound, err := k.bind(ctx, s, r)
		for name, count := range bound {
			if !slices.Contains(names, name) {
				err = errors.Join(err, fmt.Errorf("%d pods are bound to %s, which lacks the image", count, name))
			}
		}
		if len(bound) < len(names) {
			err = errors.Join(err, fmt.Errorf("the pods are bound to %v, want all of %v", bound, names))
		}
		return err
	}
}

// pullsOnThreeNodes is the case in which no node has the image, and three pulls are left. The pods must not keep an unneeded
// node from being removed.
func (k kind) pullsOnThreeNodes(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	bound, err := k.bind(ctx, s, r)
	if len(bound) > 3 {
		err = errors.Join(err, fmt.Errorf("%d nodes have to pull, want 3 at most", len(bound)))
	}
	for i := range nodes {
		if isUnneeded(i) && bound[nodeName(i)] > 0 {
			err = errors.Join(err, fmt.Errorf("pods are bound to the unneeded node %s", nodeName(i)))
		}
	}
	return err
}

// bind creates the workload, waits until all its pods are bound, and counts them by node.
func (k kind) bind(ctx context.Context, s *stage.Stage, r *suite.Report) (map[string]int, error) {
	if err := s.Push(ctx, s.Image(app)); err != nil {
		return nil, err
	}
	began := time.Now()
	err := s.Apply(ctx, fmt.Sprintf(`{apiVersion: %s, kind: %s, metadata: {namespace: %s, name: %s}, spec: {%s, template: {
  metadata: {labels: {app: %[4]s}},
  spec: {restartPolicy: %[6]s, terminationGracePeriodSeconds: 0, automountServiceAccountToken: false,
    nodeSelector: {%[7]s: %[8]s}, tolerations: [{key: %[7]s, operator: Exists}], containers: [{name: app, image: %[9]q}]}}}}`,
		k.apiVersion, k.name, s.Name, app, k.spec, k.restartPolicy, cluster.LabelUnrun, cluster.LabelUnrunValue, s.Image(app)))
	if err != nil {
		return nil, err
	}
	all, err := s.AwaitPods(ctx, app, "all pods to be bound", func(all []corev1.Pod) bool {
		return stage.Count(all, func(p *corev1.Pod) bool { return p.Spec.NodeName != "" }) == k.pods
	})
	if err != nil {
		return nil, err
	}
	bound := map[string]int{}
	for _, p := range all {
		bound[p.Spec.NodeName]++
	}
	r.Note("bound_after", time.Since(began).Round(time.Second))
	r.Note("pods", bound)
	return bound, nil
}
