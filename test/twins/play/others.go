//go:build linux

package play

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/twins/history"
)

// others is what the steps so far want of the workloads that share the registry with the main one.
type others struct {
	// version and replicas apply to each further Deployment.
	version, replicas int
	// jobs has the number of pods of each Job.
	jobs []int
}

func otherName(i int) string { return fmt.Sprint("other-", i+1) }

func jobName(i int) string { return fmt.Sprint("job-", i+1) }

func (s *side) otherTemplate(name, image string) corev1.PodTemplateSpec {
	spec := s.podSpec(image)
	if s.history.Has(history.PullSecret) {
		s.addTrait(&spec, history.PullSecret)
	}
	annotations := map[string]string{annotationVersion: strconv.Itoa(s.others.version)}
	return corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: selectorOf(name).MatchLabels, Annotations: annotations}, Spec: spec}
}

func (s *side) otherDeployments() (all []client.Object) {
	for i := range s.history.Others {
		name := otherName(i)
		image := stage.Unmetered
		if s.others.version > 0 {
			image = s.image(name, s.others.version)
		}
		all = append(all, &appsv1.Deployment{ObjectMeta: objectMeta(s.stage.Name, name), Spec: appsv1.DeploymentSpec{
			Replicas: new(int32(s.others.replicas)), Selector: selectorOf(name), Template: s.otherTemplate(name, image),
		}})
	}
	return all
}

func (s *side) changeOthers(ctx context.Context, step history.Step) (err error) {
	before := s.otherDeployments()
	if step.Verb == history.ScaleOthers {
		s.others.replicas = step.Replicas
	} else {
		s.others.version++
	}
	for i, after := range s.otherDeployments() {
		err = errors.Join(err, s.cluster.Push(ctx, templateOf(after).Spec.Containers[0].Image), s.client.Patch(ctx, after, client.StrategicMergeFrom(before[i])))
	}
	return err
}

func (s *side) startJob(ctx context.Context, pods int) error {
	name := jobName(len(s.others.jobs))
	s.others.jobs = append(s.others.jobs, pods)
	template := s.otherTemplate(name, s.image(name, 1))
	template.Spec.RestartPolicy = corev1.RestartPolicyNever
	template.Spec.Containers[0].Args = []string{"-exit-after=5s"}
	job := &batchv1.Job{ObjectMeta: objectMeta(s.stage.Name, name), Spec: batchv1.JobSpec{
		Parallelism: new(int32(pods)), Completions: new(int32(pods)), Template: template,
	}}
	return errors.Join(s.cluster.Push(ctx, s.image(name, 1)), s.client.Create(ctx, job))
}

// addOthersToState counts the pod of a Job as missing until it runs.
func (s *side) addOthersToState() {
	for i := range s.history.Others {
		s.addToState(otherName(i), s.others.replicas, s.others.version)
	}
	for i, pods := range s.others.jobs {
		succeeded := len(s.podsOf(jobName(i), func(p *corev1.Pod) bool { return p.Status.Phase == corev1.PodSucceeded }))
		s.state.missing += max(0, pods-succeeded-len(s.podsOf(jobName(i), serves)))
		s.state.failing += len(s.podsOf(jobName(i), cannotPull))
		if succeeded < pods {
			s.state.isRolledOut = false
		}
	}
}
