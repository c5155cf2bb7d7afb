//go:build linux

package main

import (
	"context"
	"fmt"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	corelisters "k8s.io/client-go/listers/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/twins/history"
)

// A side is one of the two namespaces in which a history is played. Each has a registry host and a quota of its own.
type side struct {
	stage    *stage.Stage
	history  history.History
	cache    corelisters.PodNamespaceLister
	hostPort int32
	// webhook is another team's. nil: the history has none.
	webhook *stage.Webhook

	wanted   wanted
	previous version // what a revert returns to
	versions int
	unpushed []string
	// spentUntil is when a spent quota returns.
	spentUntil time.Time

	outcome outcome
}

// wanted is what steps change in the workload.
type wanted struct {
	version  version
	replicas int
	paused   bool
}

// version is a pod template.
type version struct {
	number int
	image  string
}

func stageOptions(h history.History, paced bool) stage.Options {
	private := h.Has(history.PullSecret)
	return stage.Options{Limit: 1000, Window: 30 * time.Second, NotPaced: !paced, NoBudget: !paced, Login: private, Strict: private}
}

// create creates the workload, and does not wait.
func (s *side) create(ctx context.Context) error {
	s.wanted = wanted{version: version{image: s.stage.Image(app)}, replicas: s.history.Replicas}
	s.previous = s.wanted.version
	if err := s.stage.Push(ctx, s.wanted.version.image); err != nil {
		return err
	}
	if s.history.HasWebhook() {
		var err error
		if s.webhook, err = s.stage.StartWebhook(ctx, stage.WebhookOptions{}); err != nil {
			return err
		}
	}
	for _, object := range s.objects() {
		if err := s.stage.Client.Create(ctx, object); err != nil {
			return fmt.Errorf("creating %T: %w", object, err)
		}
	}
	return nil
}

// pods returns the pods of the namespace that match.
func (s *side) pods(match func(*corev1.Pod) bool) (pods []*corev1.Pod) {
	all, _ := s.cache.List(labels.Everything()) // a cache returns no error
	for _, p := range all {
		if match(p) {
			pods = append(pods, p)
		}
	}
	return pods
}

func isLive(p *corev1.Pod) bool {
	return !inspect.PullsFirst(p) && p.DeletionTimestamp == nil && !inspect.Finished(p)
}

func wasFailed(p *corev1.Pod) bool { return p.Spec.ActiveDeadlineSeconds != nil }

func serves(p *corev1.Pod) bool { return isLive(p) && stage.Ready(p) && !wasFailed(p) }

func (s *side) isOutdated(p *corev1.Pod) bool {
	return isLive(p) && p.Annotations[annotationVersion] != strconv.Itoa(s.wanted.version.number)
}

// isRolledOut reports whether the workload has exactly the wanted pods, all current and Ready.
func (s *side) isRolledOut() bool {
	return len(s.pods(isLive)) == s.wanted.replicas && len(s.pods(serves)) == s.wanted.replicas && len(s.pods(s.isOutdated)) == 0
}

// measure takes the present state for that of the last interval, which ends at some time after the first step.
func (s *side) measure(elapsed, interval time.Duration) {
	s.outcome.missed += interval * time.Duration(max(0, s.wanted.replicas-len(s.pods(serves))))
	failing := len(s.pods(func(p *corev1.Pod) bool { return isLive(p) && len(inspect.Failing(p)) > 0 }))
	s.outcome.backOff += interval * time.Duration(min(failing, 1))
	s.outcome.backOffOfAll += interval * time.Duration(failing)
	s.outcome.ended = s.isRolledOut()
	if !s.outcome.ended {
		s.outcome.took = elapsed
	}
}

// leftovers names the pre-pull pods, and the objects that still have a gate or the mark of a hold.
func (s *side) leftovers(ctx context.Context) (names []string, err error) {
	for _, p := range s.pods(func(p *corev1.Pod) bool { return stage.Touched(p) && p.DeletionTimestamp == nil }) {
		names = append(names, "Pod/"+p.Name)
	}
	for _, kind := range []string{"Deployment", "ReplicaSet"} {
		var list metav1.PartialObjectMetadataList
		list.SetGroupVersionKind(appsv1.SchemeGroupVersion.WithKind(kind + "List"))
		if err := s.stage.Client.List(ctx, &list, client.InNamespace(s.stage.Name)); err != nil {
			return nil, fmt.Errorf("listing each %s: %w", kind, err)
		}
		for _, o := range list.Items {
			if o.Labels[v1alpha1.LabelHeld]+o.Annotations[v1alpha1.AnnotationSaved]+o.Annotations[v1alpha1.AnnotationRelease] != "" {
				names = append(names, kind+"/"+o.Name)
			}
		}
	}
	return names, nil
}
