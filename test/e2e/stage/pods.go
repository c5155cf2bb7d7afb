//go:build linux

package stage

import (
	"context"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/test/ground"
)

// Image returns the reference of an app's image on the stage's host.
func (s *Stage) Image(app string) string { return s.Host.Name() + "/" + app + ":1" }

// Deployment pushes the app's image and returns a Deployment that uses it. It does not create the
// Deployment.
func (s *Stage) Deployment(ctx context.Context, app string, replicas int32) (*appsv1.Deployment, error) {
	if err := s.Push(ctx, s.Image(app)); err != nil {
		return nil, err
	}
	d := ground.Deployment(s.Name, app, s.Image(app), replicas)
	if s.Options.Login {
		d.Spec.Template.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: s.Name}}
	}
	return d, nil
}

// Deploy pushes the app's image and creates a Deployment that uses it.
func (s *Stage) Deploy(ctx context.Context, app string, replicas int32) error {
	d, err := s.Deployment(ctx, app, replicas)
	if err != nil {
		return err
	}
	return s.Create(ctx, d)
}

// Fleet creates n Deployments, each with its own image and a pod on every node: n*Nodes cold pulls.
// It returns their names.
func (s *Stage) Fleet(ctx context.Context, n int) ([]string, error) { return s.FleetOn(ctx, n, Nodes) }

// FleetOn is like Fleet, on so many nodes.
func (s *Stage) FleetOn(ctx context.Context, n int, nodes int32) ([]string, error) {
	var all []*appsv1.Deployment
	var names []string
	for i := range n {
		d, err := s.Deployment(ctx, fmt.Sprintf("app-%d", i+1), nodes)
		if err != nil {
			return nil, err
		}
		all, names = append(all, d), append(names, d.Name)
	}
	// All images are pushed first, so that all pods ask at the same time.
	for _, d := range all {
		if err := s.Create(ctx, d); err != nil {
			return nil, err
		}
	}
	return names, nil
}

// Await waits until those Deployments are rolled out.
func (s *Stage) Await(ctx context.Context, names ...string) error {
	for _, name := range names {
		if err := s.AwaitRollout(ctx, s.Name, name); err != nil {
			return err
		}
	}
	return nil
}

// Pods returns the pods of an app, or all pods of the stage if it is empty.
func (s *Stage) Pods(ctx context.Context, app string) ([]corev1.Pod, error) {
	var list corev1.PodList
	options := []client.ListOption{client.InNamespace(s.Name)}
	if app != "" {
		options = append(options, client.MatchingLabels{"app": app})
	}
	if err := s.Client.List(ctx, &list, options...); err != nil {
		return nil, fmt.Errorf("listing pods: %w", err)
	}
	return list.Items, nil
}

// AwaitPods polls the pods of an app, or all, until reached accepts them. It returns them.
func (s *Stage) AwaitPods(ctx context.Context, app, goal string, reached func([]corev1.Pod) bool) (pods []corev1.Pod, err error) {
	err = Poll(ctx, goal, func(ctx context.Context) (bool, string, error) {
		if pods, err = s.Pods(ctx, app); err != nil {
			return false, "", err
		}
		return reached(pods), fmt.Sprintf("%d pods, %d held, %d released", len(pods), Count(pods, Held), Count(pods, Released)), nil
	})
	return pods, err
}

// Count returns how many pods match.
func Count(pods []corev1.Pod, match func(*corev1.Pod) bool) (n int) {
	for i := range pods {
		if match(&pods[i]) {
			n++
		}
	}
	return n
}

// Ready reports whether a pod is Ready.
func Ready(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// ReadyByNode counts, for each node, the pods that are Ready and not being deleted.
func ReadyByNode(pods []corev1.Pod) map[string]int {
	counts := map[string]int{}
	for i := range pods {
		if p := &pods[i]; Ready(p) && p.DeletionTimestamp == nil {
			counts[p.Spec.NodeName]++
		}
	}
	return counts
}

// ReadyNodes returns how many nodes have such a pod.
func ReadyNodes(pods []corev1.Pod) int { return len(ReadyByNode(pods)) }

// MostOnANode returns how many such pods the fullest node has.
func MostOnANode(pods []corev1.Pod) (most int) {
	for _, n := range ReadyByNode(pods) {
		most = max(most, n)
	}
	return most
}

// Held reports whether the pod waits behind Pace's gate.
func Held(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Spec.SchedulingGates, func(g corev1.PodSchedulingGate) bool { return g.Name == v1alpha1.Gate })
}

// HeldReason returns why the pod waits. It is empty if the pod does not wait, or if its condition
// does not say why yet.
func HeldReason(p *corev1.Pod) core.Reason {
	for _, c := range p.Status.Conditions {
		if Held(p) && c.Type == v1alpha1.ConditionHeld {
			return core.Reason(c.Reason)
		}
	}
	return ""
}

// HeldFor returns a function that reports whether a pod waits for that reason.
func HeldFor(reason core.Reason) func(*corev1.Pod) bool {
	return func(p *corev1.Pod) bool { return HeldReason(p) == reason }
}

// Released reports whether Pace let the pod start.
func Released(p *corev1.Pod) bool { return p.Annotations[v1alpha1.AnnotationRelease] != "" }

// Touched reports whether a pod has anything that must go when a hold ends, or pulls for a held deletion.
func Touched(p *corev1.Pod) bool {
	hasDeadline := p.Annotations[v1alpha1.AnnotationHoldUntil] != "" && !Released(p) // a pod that was gated keeps it as a record
	return p.Labels[v1alpha1.LabelPullsFirst] != "" || Held(p) || p.Labels[v1alpha1.LabelHeld] != "" ||
		p.Annotations[v1alpha1.AnnotationDeletion] != "" || hasDeadline
}

// A Release says when and why Pace let a pod start.
type Release struct {
	App, Pod string
	At       time.Time
	Reason   string
	// Decision identifies the controller's turn that let it start.
	Decision string
	Units    int64
}

// Releases returns when and why those pods started, the oldest first.
func Releases(pods []corev1.Pod) ([]Release, error) {
	var out []Release
	for i := range pods {
		p := &pods[i]
		if !Released(p) {
			continue
		}
		mark, err := v1alpha1.ParseReleaseMark(p.Annotations[v1alpha1.AnnotationRelease])
		if err != nil {
			return nil, fmt.Errorf("pod %s: %w", p.Name, err)
		}
		r := Release{App: p.Labels["app"], Pod: p.Namespace + "/" + p.Name, At: mark.Time, Reason: mark.Reason, Decision: mark.Decision}
		for _, c := range mark.Cost {
			r.Units += c.Units
		}
		out = append(out, r)
	}
	slices.SortStableFunc(out, func(a, b Release) int { return a.At.Compare(b.At) })
	return out, nil
}

// Releases returns the releases of an app's existing pods, or of all, the oldest first.
func (s *Stage) Releases(ctx context.Context, app string) ([]Release, error) {
	pods, err := s.Pods(ctx, app)
	if err != nil {
		return nil, err
	}
	return Releases(pods)
}
