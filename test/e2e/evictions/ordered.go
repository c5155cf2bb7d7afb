//go:build linux

package evictions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

const (
	firstMember  = app + "-0"
	secondMember = app + "-1"
	// quorum is the readiness gate by which the case plays members that need each other.
	quorum = "example.com/quorum"
	// failedPulls puts the second member into a back-off of 40 s, which is long enough for an eviction to look useful.
	failedPulls = 3
)

// recovery is how a StatefulSet came up after its quota had returned.
type recovery struct {
	took time.Duration
	// attempts is how often the kubelet pulled. Its back-off makes that the measure of time, without the jitter of its syncs.
	attempts int
}

// startOrderedMembers throttles the second member of an OrderedReady StatefulSet, while the first is unready for lack of it. If
// the second were evicted, it would never be created again.
func startOrderedMembers(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	control, err := s.New(ctx, s.Name+"-alone", stage.Options{Limit: limit, Window: window, NotPaced: true, NoBudget: true})
	if err != nil {
		return err
	}
	var paced, alone recovery
	group, groupCtx := errgroup.WithContext(ctx)
	for side, result := range map[*stage.Stage]*recovery{s: &paced, control: &alone} {
		group.Go(func() (err error) {
			if err := loseQuorum(groupCtx, side); err != nil {
				return err
			}
			*result, err = regainQuorum(groupCtx, side)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	r.Note("took", paced.took)
	r.Note("took_without_pace", alone.took)
	if paced.attempts > alone.attempts {
		return fmt.Errorf("the second member started at attempt %d, and at attempt %d without Pace", paced.attempts, alone.attempts)
	}
	return nil
}

// loseQuorum returns when the first member is unready, and the second is in back-off on another node.
func loseQuorum(ctx context.Context, s *stage.Stage) error {
	d, err := s.Deployment(ctx, app, 2)
	if err != nil {
		return err
	}
	d.Spec.Template.Spec.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: quorum}}
	set := &appsv1.StatefulSet{ObjectMeta: d.ObjectMeta, Spec: appsv1.StatefulSetSpec{
		Replicas: d.Spec.Replicas, Selector: d.Spec.Selector, Template: d.Spec.Template, PodManagementPolicy: appsv1.OrderedReadyPodManagement,
	}}
	if err := s.Client.Create(ctx, set); err != nil {
		return err
	}
	if _, err := s.AwaitPods(ctx, app, "the first member to run", func(pods []corev1.Pod) bool { return stage.Count(pods, runs) == 1 }); err != nil {
		return err
	}
	exhaustQuota(s)
	if err := setQuorum(ctx, s, firstMember, corev1.ConditionTrue); err != nil {
		return err
	}
	if _, err := s.AwaitPods(ctx, app, "the second member to be created", func(pods []corev1.Pod) bool { return len(pods) == 2 }); err != nil {
		return err
	}
	if err := setQuorum(ctx, s, firstMember, corev1.ConditionFalse); err != nil {
		return err
	}
	return stage.Poll(ctx, "the second member to back off", func(ctx context.Context) (bool, string, error) {
		failed, err := countEvents(ctx, s, "Failed to pull image")
		return failed >= failedPulls, fmt.Sprintf("%d failed pulls", failed), err
	})
}

func regainQuorum(ctx context.Context, s *stage.Stage) (recovery, error) {
	restoreQuota(s)
	began := time.Now()
	pods, err := s.AwaitPods(ctx, app, "both members to run", func(pods []corev1.Pod) bool { return stage.Count(pods, runs) == len(pods) })
	if err != nil {
		return recovery{}, err
	}
	if !slices.ContainsFunc(pods, func(p corev1.Pod) bool { return p.Name == secondMember }) {
		return recovery{}, errors.New("the second member is gone, and the StatefulSet waits for the first to be ready")
	}
	if err := errors.Join(setQuorum(ctx, s, firstMember, corev1.ConditionTrue), setQuorum(ctx, s, secondMember, corev1.ConditionTrue)); err != nil {
		return recovery{}, err
	}
	if _, err := s.AwaitPods(ctx, app, "both members to be ready", func(pods []corev1.Pod) bool { return stage.Count(pods, stage.Ready) == 2 }); err != nil {
		return recovery{}, err
	}
	attempts, err := countEvents(ctx, s, "Pulling image")
	return recovery{took: time.Since(began).Round(time.Second), attempts: attempts}, err
}

func runs(p *corev1.Pod) bool { return p.Status.Phase == corev1.PodRunning }

func setQuorum(ctx context.Context, s *stage.Stage, member string, status corev1.ConditionStatus) error {
	patch := fmt.Sprintf(`{"status":{"conditions":[{"type":%q,"status":%q}]}}`, quorum, status)
	return s.Kubectl(ctx, "patch", "pod", member, "-n", s.Name, "--subresource=status", "-p", patch).Tells(0)
}

// countEvents returns how often the kubelet has said something of the second member.
func countEvents(ctx context.Context, s *stage.Stage, prefix string) (count int, err error) {
	events, err := s.Cluster.Client().CoreV1().Events(s.Name).List(ctx, metav1.ListOptions{FieldSelector: "involvedObject.name=" + secondMember})
	if err != nil {
		return 0, err
	}
	for i := range events.Items {
		if e := &events.Items[i]; strings.HasPrefix(e.Message, prefix) {
			count += max(int(e.Count), 1)
		}
	}
	return count, nil
}
