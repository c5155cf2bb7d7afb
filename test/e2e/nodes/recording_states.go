//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// recordStates records objects in states that pass too quickly to coexist, and both kinds of traces. The released commit
// rebalances one workload, and holds the deletions of another.
func recordStates(ctx context.Context, s *stage.Stage, earlier ground.Earlier, _ *suite.Report) error {
	if err := installEarlier(ctx, s, earlier, "--trace", "64Mi"); err != nil {
		return err
	}
	var pods, prePulls, budgets []unstructured.Unstructured
	var run ground.Result
	group, running := errgroup.WithContext(ctx)
	group.Go(func() (err error) {
		pods, err = firstSeen(running, s, corev1.SchemeGroupVersion.WithKind("Pod"), "pullpace.dev/moving:",
			`"state":"Queued"`, `"state":"Pulling"`, `"state":"Failing"`, `"state":"Released"`, `"state":"Pulled"`)
		return err
	})
	group.Go(func() (err error) {
		prePulls, err = firstSeen(running, s, v1alpha1.GroupVersion().WithKind("PrePull"), "finishedAt:")
		return err
	})
	group.Go(func() (err error) {
		budgets, err = firstSeen(running, s, v1alpha1.GroupVersion().WithKind("PullBudget"), "fullest:", "rebalancing:")
		return err
	})
	group.Go(func() error {
		run = earlier.Run(running, s.Ground, "simulate", "record", "-n", s.Name+packedSuffix, "--for", "2m")
		return run.Tells(0)
	})
	group.Go(func() error {
		packed, err := packWorkload(running, s)
		if err != nil {
			return err
		}
		return errors.Join(restoreQuota(running, packed), rollOutTwice(running, s))
	})
	if err := group.Wait(); err != nil {
		return err
	}
	decisions := earlier.Run(ctx, s.Ground, "simulate", "record", "--decisions")
	if decisions.Code != 0 {
		return fmt.Errorf("recording the decisions: %s", decisions)
	}
	const files = "files/testdata/" + stage.ReleasedCommit
	return errors.Join(
		writeObjects(ctx, "stored/testdata/states/"+stage.ReleasedCommit+".yaml", slices.Concat(pods, prePulls, budgets)),
		writeRecording(ctx, files+"/runs/rebalancing.jsonl", []byte(run.Stdout)),
		writeRecording(ctx, files+"/decisions/rebalancing.jsonl", []byte(decisions.Stdout)),
	)
}

// firstSeen watches a kind until each text has appeared in an object, and returns the objects as they were then.
func firstSeen(ctx context.Context, s *stage.Stage, kind schema.GroupVersionKind, texts ...string) ([]unstructured.Unstructured, error) {
	var list unstructured.UnstructuredList
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	watch, err := s.Client.Watch(ctx, &list)
	if err != nil {
		return nil, err
	}
	defer watch.Stop()
	var seen []unstructured.Unstructured
	for event := range watch.ResultChan() {
		object, isObject := event.Object.(*unstructured.Unstructured)
		if !isObject {
			break
		}
		trim(object)
		missing := len(texts)
		texts = slices.DeleteFunc(texts, func(text string) bool { return mentions(object, text) })
		if len(texts) < missing {
			seen = append(seen, *object)
		}
		if len(texts) == 0 {
			return seen, nil
		}
	}
	return nil, fmt.Errorf("no %s had %q", kind.Kind, texts)
}

// rollOutTwice takes the pods of a StatefulSet through every state of a held deletion. The second image is missing.
func rollOutTwice(ctx context.Context, s *stage.Stage) error {
	const app = "queue"
	kept, err := s.New(ctx, s.Name+"-kept", stage.Options{Limit: ampleLimit})
	if err != nil {
		return err
	}
	d := ground.Deployment(kept.Name, app, stage.Unmetered, machines)
	d.Spec.Template.Spec.TopologySpreadConstraints = nil
	set := &appsv1.StatefulSet{ObjectMeta: d.ObjectMeta, Spec: appsv1.StatefulSetSpec{
		Replicas: d.Spec.Replicas, Selector: d.Spec.Selector, Template: d.Spec.Template,
		MinReadySeconds: 3, // time for the second node to pull ahead
	}}
	rolledOut := func() error { return kept.Kubectl(ctx, "rollout", "status", "sts/"+app, "-n", kept.Name).Tells(0) }
	setImage := func(name string) error {
		return kept.Kubectl(ctx, "set", "image", "sts/"+app, "app="+kept.Image(name), "-n", kept.Name).Tells(0)
	}
	if err := errors.Join(kept.Client.Create(ctx, set), rolledOut(), kept.Push(ctx, kept.Image(app))); err != nil {
		return err
	}
	if err := errors.Join(setImage(app), rolledOut(), setImage("missing")); err != nil {
		return err
	}
	fails := func(p *corev1.Pod) bool {
		mark, _ := gate.DeletionOf(p)
		return mark.State == v1alpha1.DeletionFailing
	}
	_, err = kept.AwaitPods(ctx, app, "the pre-pull to fail", func(pods []corev1.Pod) bool { return stage.Count(pods, fails) > 0 })
	return err
}
