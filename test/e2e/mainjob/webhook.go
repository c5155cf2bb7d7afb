//go:build linux

package mainjob

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/proof"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// gateStatus is the part of `status -o json` about the gate.
type gateStatus struct {
	Gate struct {
		State, Reason, Message string
	}
	Slipped struct {
		Pods   int
		Newest []string
	}
}

func readGateStatus(ctx context.Context, s *stage.Stage) (gateStatus, error) {
	var got gateStatus
	out := s.Kubectl(ctx, "pace", "status", "-o", "json")
	if out.Code != 0 {
		return got, errors.New(out.String())
	}
	if err := json.Unmarshal([]byte(out.Stdout), &got); err != nil {
		return got, fmt.Errorf("reading the status: %w", err)
	}
	return got, nil
}

// awaitGate waits until `status` reports that state of the gate.
func awaitGate(ctx context.Context, s *stage.Stage, state string) (got gateStatus, err error) {
	err = stage.Poll(ctx, "the gate to be "+state, func(ctx context.Context) (bool, string, error) {
		got, err = readGateStatus(ctx, s)
		return got.Gate.State == state, fmt.Sprintf("%+v", got), err
	})
	return got, err
}

// newAsker returns what sends dry-run pods, with all rights.
func newAsker(s *stage.Stage) proof.Asker {
	return proof.Asker{Client: s.Client, Live: s.Client, Namespace: v1alpha1.Namespace, Webhook: "pacer", Owner: "e2e", Now: time.Now}
}

// proven checks an installation that works. Its gate is proven and its replicas are on two nodes.
// Pods that need not wait are marked too. Pods in Pace's own namespace never wait. Pace refuses an
// image from an account that it paces.
func proven(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	got, err := awaitGate(ctx, s, "active")
	if err != nil {
		return err
	}
	r.Note("proof", got.Gate.Message)
	pods, err := s.Controllers(ctx)
	if err != nil {
		return err
	}
	nodes := map[string]bool{}
	for _, p := range pods {
		nodes[p.Spec.NodeName] = true
	}
	var wrong error
	if len(pods) != 2 || len(nodes) != 2 {
		wrong = fmt.Errorf("%d replicas on %d nodes, want 2 on 2", len(pods), len(nodes))
	}
	if err := s.Create(ctx, ground.Deployment(s.Name, "unpaced", stage.Unmetered, 1)); err != nil {
		return err
	}
	made, err := s.AwaitPods(ctx, "unpaced", "a pod of an image that nobody paces", func(pods []corev1.Pod) bool { return len(pods) == 1 })
	if err != nil {
		return err
	}
	if made[0].Annotations[v1alpha1.AnnotationSeen] == "" || stage.Held(&made[0]) {
		wrong = errors.Join(wrong, fmt.Errorf("a pod that is not paced has annotations %v and gates %v, want it seen and not held", made[0].Annotations, made[0].Spec.SchedulingGates))
	}
	out := s.Kubectl(ctx, "pace", "install", "--image", s.Host.Name()+"/pacer:1", "--dry-run=server")
	if out.Code != 0 || !strings.Contains(out.Stdout, fmt.Sprintf("own image shares the quota of PullBudget %q", s.Name)) {
		wrong = errors.Join(wrong, fmt.Errorf("an image from an account that is paced: want exit code 0 and a warning:\n%s", out))
	}
	return errors.Join(wrong, checkOwnPodsNotHeld(ctx, s))
}

// checkOwnPodsNotHeld creates a pod in Pace's own namespace that asks for the gate. Only a dry run
// may get it.
func checkOwnPodsNotHeld(ctx context.Context, s *stage.Stage) error {
	if answer := newAsker(s).Ask(ctx, stage.Unmetered); !answer.Gated() {
		return fmt.Errorf("a dry run in %s: %s", v1alpha1.Namespace, answer)
	}
	pod := proof.Pod(v1alpha1.Namespace, stage.Unmetered)
	if err := s.Client.Create(ctx, pod); err != nil {
		return fmt.Errorf("making a pod in %s: %w", v1alpha1.Namespace, err)
	}
	var wrong error
	if stage.Held(pod) || pod.Annotations[v1alpha1.AnnotationProof] != v1alpha1.AskProof {
		wrong = fmt.Errorf("a pod that was made in %s came by the webhook: gates %v, annotations %v", v1alpha1.Namespace, pod.Spec.SchedulingGates, pod.Annotations)
	}
	return errors.Join(wrong, s.Client.Delete(ctx, pod, client.GracePeriodSeconds(0)))
}

// webhookTimeout is how long the API server may take to create a pod if the webhook does not
// answer: its timeout of 5 s, and half a second more.
const webhookTimeout = 5500 * time.Millisecond

// webhookUnreachable drops everything that the API server sends to the webhook. Pods must start all
// the same, within the timeout. `status` must count them and say that the gate does not work.
// Afterwards all is as before.
func webhookUnreachable(ctx context.Context, s *stage.Stage, r *suite.Report) (err error) {
	if _, err := awaitGate(ctx, s, "active"); err != nil {
		return err
	}
	before, err := readGateStatus(ctx, s)
	if err != nil {
		return err
	}
	if err := s.Cluster.DropPodPort(ctx, v1alpha1.WebhookPort, true); err != nil {
		return err
	}
	open := func() error { return s.Cluster.DropPodPort(context.WithoutCancel(ctx), v1alpha1.WebhookPort, false) }
	defer func() { err = errors.Join(err, open()) }()
	// The fastest of three counts, so that a busy machine does not matter.
	quickest := time.Hour
	for i := range 3 {
		took, err := createBarePod(ctx, s, fmt.Sprintf("bare-%d", i))
		if err != nil {
			return err
		}
		quickest = min(quickest, took)
	}
	r.Note("quickest", quickest.Round(time.Millisecond))
	if quickest > webhookTimeout {
		err = fmt.Errorf("a pod took %s to be created, want %s at most", quickest, webhookTimeout)
	}
	const replicas = 2
	if deploy := s.Deploy(ctx, "slips", replicas); deploy != nil {
		return errors.Join(err, deploy)
	}
	if wait := s.Await(ctx, "slips"); wait != nil {
		return errors.Join(err, wait)
	}
	poll := stage.Poll(ctx, "status to count the pods that slipped by", func(ctx context.Context) (bool, string, error) {
		got, err := readGateStatus(ctx, s)
		named := strings.Contains(strings.Join(got.Slipped.Newest, " "), s.Name+"/slips-")
		return got.Slipped.Pods >= before.Slipped.Pods+replicas && named && got.Gate.State == "broken", fmt.Sprintf("%+v", got), err
	})
	if poll != nil {
		return errors.Join(err, poll)
	}
	if err := errors.Join(err, open()); err != nil {
		return err
	}
	if _, err := awaitGate(ctx, s, "active"); err != nil {
		return err
	}
	return awaitSeenPod(ctx, s)
}

// createBarePod creates a pod and returns how long the API server took.
func createBarePod(ctx context.Context, s *stage.Stage, name string) (time.Duration, error) {
	if err := s.Push(ctx, s.Image(name)); err != nil {
		return 0, err
	}
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: name},
		Spec: corev1.PodSpec{TerminationGracePeriodSeconds: new(int64(0)), DNSPolicy: corev1.DNSDefault,
			Containers: []corev1.Container{{Name: "app", Image: s.Image(name)}}},
	}
	began := time.Now()
	if err := s.Client.Create(ctx, pod); err != nil {
		return 0, fmt.Errorf("making pod %q: %w", name, err)
	}
	took := time.Since(began)
	if stage.Held(pod) || pod.Annotations[v1alpha1.AnnotationSeen] != "" {
		return took, fmt.Errorf("pod %q came by the webhook, which cannot be reached: %v", name, pod.Annotations)
	}
	return took, nil
}

// awaitSeenPod creates a pod and waits until the webhook has marked it.
func awaitSeenPod(ctx context.Context, s *stage.Stage) error {
	if err := s.Deploy(ctx, "again", 1); err != nil {
		return err
	}
	_, err := s.AwaitPods(ctx, "again", "a pod that the webhook saw", func(pods []corev1.Pod) bool {
		return stage.Count(pods, func(p *corev1.Pod) bool { return p.Annotations[v1alpha1.AnnotationSeen] != "" }) == 1
	})
	return err
}

// distrust replaces the webhook's authority until a dry-run pod comes back without a gate. It tries
// several times, since the controller may repair the authority before that.
func distrust(ctx context.Context, s *stage.Stage, authority []byte) (proof.Answer, error) {
	for range 5 {
		var hook admissionv1.MutatingWebhookConfiguration
		if err := s.Client.Get(ctx, client.ObjectKey{Name: "pacer"}, &hook); err != nil {
			return proof.Answer{}, fmt.Errorf("reading the webhook: %w", err)
		}
		next := hook.DeepCopy()
		for i := range next.Webhooks {
			next.Webhooks[i].ClientConfig.CABundle = authority
		}
		if err := s.Client.Patch(ctx, next, client.MergeFrom(&hook)); err != nil {
			return proof.Answer{}, fmt.Errorf("breaking the webhook: %w", err)
		}
		for range 20 {
			if answer := newAsker(s).Ask(ctx, stage.Unmetered); !answer.Gated() {
				return answer, nil
			}
		}
	}
	return proof.Answer{}, errors.New("the webhook is called although its certificate is not trusted")
}
