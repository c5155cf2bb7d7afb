//go:build linux

package nodes

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/release"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// recordings is the folder with the stored objects of each earlier commit.
const recordings = "test/earlier/stored/testdata"

// RecordingPlans has a case for each commit whose stored objects are tested. It runs that commit, and writes them into the repository.
func RecordingPlans() []stage.Plan {
	var cases []stage.Case
	for _, commit := range []string{"715aefe1", "4e9af97f", "b3f96ffe", "b80d9640", "387acc70", "89eb67c1", stage.NewestCommit} {
		record := func(ctx context.Context, s *stage.Stage, earlier ground.Earlier, _ *suite.Report) error {
			if err := installEarlier(ctx, s, earlier); err != nil {
				return err
			}
			if err := holdOneOfEachKind(ctx, s); err != nil {
				return err
			}
			return writeStored(ctx, s, commit)
		}
		cases = append(cases, stage.UpgradeCase("at-"+commit, commit, stage.Options{NoBudget: true}, record))
	}
	return withoutPace().Alone("it installs Pace", cases...)
}

// holdOneOfEachKind brings about the state in which upgradedMidHold upgrades. It adds a Job, a PrePull and, if the version pulls
// first, a kept pod.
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
	var policy v1alpha1.PacePolicy
	if err := s.Client.Get(ctx, client.ObjectKey{Name: "default"}, &policy); err != nil || policy.Spec.PullFirst == nil {
		return err
	}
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

// writeStored writes every object that mentions Pace, except those of the installation itself.
func writeStored(ctx context.Context, s *stage.Stage, commit string) error {
	out := s.Kubectl(ctx, "get", "pacepolicies,pullbudgets,prepulls,deployments,jobs,pods,nodes", "--all-namespaces", "-o", "json")
	var list unstructured.UnstructuredList
	if err := errors.Join(out.Tells(0), list.UnmarshalJSON([]byte(out.Stdout))); err != nil {
		return err
	}
	var documents [][]byte
	for _, object := range list.Items {
		text, err := yaml.Marshal(object.Object)
		if err != nil {
			return err
		}
		if object.GetNamespace() != v1alpha1.Namespace && bytes.Contains(text, []byte(v1alpha1.Group)) {
			documents = append(documents, text)
		}
	}
	tree, err := release.Find(ctx)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(tree.Root, recordings, commit+".yaml"), bytes.Join(documents, []byte("---\n")), 0o644)
}
