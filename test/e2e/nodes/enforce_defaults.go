//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// defaultsStayInside gives Pace every cause to act on a team that has not opted in. That team shares the spent quota, adds nodes,
// rolls out a Deployment and uses a missing image. Then the quota returns, which is when Pace replaces throttled pods.
func defaultsStayInside(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	other, err := s.OtherNamespace(ctx, "other", false)
	if err != nil {
		return err
	}
	f, err := newFleet(ctx, other, stage.Limit)
	if err != nil {
		return err
	}
	if err := errors.Join(startHeldRollout(ctx, s), startTrouble(ctx, f)); err != nil {
		return err
	}
	s.Host.SetLimit(0, 10*s.Options.Limit)
	if err := errors.Join(s.Await(ctx, heldApp), other.Await(ctx, heldApp), f.awaitJoined(ctx, f.namesOf("new", newNodes))); err != nil {
		return err
	}
	writes, err := checkWritesStayInside(s)
	r.Note("writes_inside", writes)
	return errors.Join(err, checkEventsStayInside(ctx, s))
}

// startTrouble returns when pulls fail for the pods of a rollout, for those of a missing image, and on new nodes.
func startTrouble(ctx context.Context, f *fleet) error {
	if err := f.addNodes(ctx, f.namesOf("new", newNodes), 0); err != nil {
		return err
	}
	missing, err := f.Deployment(ctx, "missing", machines)
	if err != nil {
		return err
	}
	missing.Spec.Template.Spec.Containers[0].Image = stage.Unmetered + "-missing"
	missing.Spec.Template.Spec.TopologySpreadConstraints = nil
	if err := errors.Join(f.Create(ctx, missing), startRollout(ctx, f.Stage)); err != nil {
		return err
	}
	for _, app := range []string{heldApp, "missing", stage.Agent} {
		_, err := f.AwaitPods(ctx, app, "a pull to fail", func(pods []corev1.Pod) bool {
			return stage.Count(pods, func(p *corev1.Pod) bool { return retriedImage(p) != "" }) > 0
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// checkWritesStayInside returns an error if the audit log has an attempt of Pace to write to a node, or to an object of another
// namespace than the stage's and its own. It counts the writes in the stage's namespace.
func checkWritesStayInside(s *stage.Stage) (inside int, err error) {
	entries, err := s.Audit()
	if err != nil {
		return 0, err
	}
	var outside []string
	for _, e := range entries {
		switch {
		case !strings.HasPrefix(e.User.Username, "system:serviceaccount:"+v1alpha1.Namespace+":"), isOwnObject(e):
		case e.Object.Namespace == s.Name:
			inside++
		default:
			outside = append(outside, fmt.Sprintf("%s %+v", e.Verb, e.Object))
		}
	}
	if inside == 0 {
		return 0, errors.New("the audit log has no write of Pace in the opted-in namespace, so it proves nothing")
	}
	if len(outside) > 0 {
		return inside, fmt.Errorf("these writes of Pace are outside the opted-in namespace: %v", slices.Compact(outside))
	}
	return inside, nil
}

func isOwnObject(e cluster.AuditEntry) bool {
	isWebhook := e.Object.Resource == "mutatingwebhookconfigurations" && e.Object.Name == "pacer"
	return e.Object.Namespace == v1alpha1.Namespace || e.Object.Resource == "pullbudgets" || isWebhook
}

// checkEventsStayInside is the same for Events, which the audit log leaves out.
func checkEventsStayInside(ctx context.Context, s *stage.Stage) error {
	var events eventsv1.EventList
	if err := s.Client.List(ctx, &events); err != nil {
		return fmt.Errorf("listing Events: %w", err)
	}
	inside := 0
	var outside []string
	for _, e := range events.Items {
		switch on := e.Regarding; {
		case e.ReportingController != v1alpha1.FieldManager, on.APIVersion == v1alpha1.GroupVersion().String(), on.Namespace == v1alpha1.Namespace:
		case on.Namespace == s.Name:
			inside++
		default:
			outside = append(outside, fmt.Sprintf("%s on %s %s/%s", e.Reason, on.Kind, on.Namespace, on.Name))
		}
	}
	if inside == 0 || len(outside) > 0 {
		return fmt.Errorf("there are %d Events of Pace in the opted-in namespace and these outside, want some and none: %v", inside, outside)
	}
	return nil
}
