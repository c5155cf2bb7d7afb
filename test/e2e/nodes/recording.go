//go:build linux

package nodes

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/cmd/release/artifacts"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// RecordingPlans has the cases that run the released commit, and write what it stores into test/earlier.
func RecordingPlans() []stage.Plan {
	return withoutPace().Alone("it installs Pace",
		stage.UpgradeCase("mid-hold", stage.ReleasedCommit, stage.Options{NoBudget: true}, recordMidHold),
		stage.UpgradeCase("states", stage.ReleasedCommit, stage.Options{NoBudget: true}, recordStates),
	)
}

// recordMidHold records a whole cluster at one moment.
func recordMidHold(ctx context.Context, s *stage.Stage, earlier ground.Earlier, _ *suite.Report) error {
	if err := installEarlier(ctx, s, earlier); err != nil {
		return err
	}
	if err := holdOneOfEachKind(ctx, s); err != nil {
		return err
	}
	objects, err := storedObjects(ctx, s)
	if err != nil {
		return err
	}
	return writeObjects(ctx, "stored/testdata/"+stage.ReleasedCommit+".yaml", objects)
}

// holdOneOfEachKind brings about the state in which upgradedMidHold upgrades. It adds a Job, a PrePull and a kept pod.
func holdOneOfEachKind(ctx context.Context, s *stage.Stage) error {
	if _, _, err := learnLimit(ctx, s); err != nil {
		return err
	}
	f, err := holdForSpentQuota(ctx, s)
	if err != nil {
		return err
	}
	if _, err := awaitHolds(ctx, f, machines+newNodes); err != nil {
		return err
	}
	d, err := f.Deployment(ctx, "batch", 1)
	if err != nil {
		return err
	}
	job := &batchv1.Job{ObjectMeta: d.ObjectMeta, Spec: batchv1.JobSpec{ActiveDeadlineSeconds: new(int64(ownDeadline)), Template: d.Spec.Template}}
	job.Spec.Template.Spec.RestartPolicy = corev1.RestartPolicyNever
	prePull := &v1alpha1.PrePull{ObjectMeta: d.ObjectMeta, Spec: v1alpha1.PrePullSpec{Images: []v1alpha1.PrePullImage{{Image: f.Image("probe")}}}}
	if err := errors.Join(f.Client.Create(ctx, job), f.Client.Create(ctx, prePull), keepAPod(ctx, f.Stage)); err != nil {
		return err
	}
	_, err = f.AwaitPods(ctx, job.Name, "the pod of the Job to wait", func(pods []corev1.Pod) bool {
		return stage.Count(pods, stage.HeldFor(core.WaitingForBudget)) == 1
	})
	return err
}

func keepAPod(ctx context.Context, s *stage.Stage) error {
	const app = "ledger"
	d := ground.Deployment(s.Name, app, stage.Unmetered, 1)
	d.Spec.Strategy = appsv1.DeploymentStrategy{Type: appsv1.RecreateDeploymentStrategyType}
	if err := errors.Join(s.Push(ctx, s.Image(app)), s.Create(ctx, d), s.Await(ctx, app)); err != nil {
		return err
	}
	if err := s.Kubectl(ctx, "set", "image", "deploy/"+app, "app="+s.Image(app), "-n", s.Name).Tells(0); err != nil {
		return err
	}
	_, err := s.AwaitPods(ctx, app, "the old pod to be kept", func(pods []corev1.Pod) bool { return stage.Count(pods, gate.Kept) == 1 })
	return err
}

// storedObjects returns every object that mentions Pace, except those of the installation itself.
func storedObjects(ctx context.Context, s *stage.Stage) ([]unstructured.Unstructured, error) {
	out := s.Kubectl(ctx, "get", "pacepolicies,pullbudgets,prepulls,deployments,jobs,pods,nodes", "--all-namespaces", "-o", "json")
	var list unstructured.UnstructuredList
	if err := errors.Join(out.Tells(0), list.UnmarshalJSON([]byte(out.Stdout))); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(list.Items, func(object unstructured.Unstructured) bool {
		return object.GetNamespace() == v1alpha1.Namespace || !mentions(&object, v1alpha1.Group)
	}), nil
}

// mentions reports whether the YAML of an object contains a text.
func mentions(object *unstructured.Unstructured, text string) bool {
	document, err := yaml.Marshal(object.Object)
	return err == nil && bytes.Contains(document, []byte(text))
}

// trim removes the longest of the fields that only Kubernetes writes.
func trim(object *unstructured.Unstructured) {
	object.SetManagedFields(nil)
	for _, field := range []string{
		"addresses", "allocatable", "capacity", "containerStatuses", "daemonEndpoints", "declaredFeatures", "features",
		"hostIPs", "images", "nodeInfo", "podIPs", "runtimeHandlers",
	} {
		if kind := object.GetKind(); kind == "Pod" || kind == "Node" {
			unstructured.RemoveNestedField(object.Object, "status", field)
		}
	}
}

func writeObjects(ctx context.Context, file string, objects []unstructured.Unstructured) error {
	var documents [][]byte
	for _, object := range objects {
		trim(&object)
		document, err := yaml.Marshal(object.Object)
		if err != nil {
			return err
		}
		documents = append(documents, document)
	}
	return writeRecording(ctx, file, bytes.Join(documents, []byte("---\n")))
}

// writeRecording writes a file below test/earlier.
func writeRecording(ctx context.Context, file string, text []byte) error {
	tree, err := artifacts.Find(ctx)
	if err != nil {
		return err
	}
	path := filepath.Join(tree.Root, "test/earlier", file)
	return errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, text, 0o644))
}
