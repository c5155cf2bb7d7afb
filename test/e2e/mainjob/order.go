//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// anHour is a window that is longer than any case: what is used up stays used up.
const anHour = time.Hour

// warmPodsStart restarts pods whose image is on their nodes, while nothing is left. None may wait
// or be charged. The first revision has used the whole limit.
func warmPodsStart(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	if err := s.Deploy(ctx, "warm", stage.Nodes); err != nil {
		return err
	}
	if err := s.Await(ctx, "warm"); err != nil {
		return err
	}
	if err := s.Deploy(ctx, "cold", 1); err != nil {
		return err
	}
	if _, err := s.AwaitPods(ctx, "cold", "a cold pod to be held", someHeld); err != nil {
		return err
	}
	if out := s.Kubectl(ctx, "rollout", "restart", "deploy/warm", "-n", s.Name); out.Code != 0 {
		return fmt.Errorf("restarting: %s", out)
	}
	if err := s.Await(ctx, "warm"); err != nil {
		return err
	}
	pods, err := s.Pods(ctx, "warm")
	if err != nil {
		return err
	}
	releases, err := stage.Releases(pods)
	if err != nil {
		return err
	}
	if len(releases) != stage.Nodes {
		return fmt.Errorf("%d pods of the new revision carry a release, want %d: were they held at all?", len(releases), stage.Nodes)
	}
	for _, rel := range releases {
		if rel.Reason != "Warm" || rel.Units != 0 {
			err = errors.Join(err, fmt.Errorf("%s was released as %s for %d units, want Warm for 0", rel.Pod, rel.Reason, rel.Units))
		}
	}
	if cold, also := s.Pods(ctx, "cold"); also != nil || !someHeld(cold) {
		err = errors.Join(err, also, errors.New("the cold pod is not held any more: there was something left"))
	}
	// Only the first revision pulled, on 4 nodes.
	return errors.Join(err, s.CheckNoneRefused(), s.CheckCharged(stage.Nodes))
}

// rollbackFirst undoes two rollouts while others wait and nothing is left. The old pods of one
// still run, so it costs nothing and starts at once. No node has the old image of the other. It
// must not run into a refusal, and must start before everything else when pulls come back.
func rollbackFirst(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	if err := deployTwoRevisions(ctx, s, "cold", 0, s.Image("cold"), stage.Unmetered); err != nil {
		return err
	}
	if err := deployTwoRevisions(ctx, s, "kept", stage.Nodes, stage.Unmetered, stage.Unmetered); err != nil {
		return err
	}
	if _, err := s.Fleet(ctx, pulls/stage.Nodes-1); err != nil {
		return err
	}
	if _, err := s.AwaitPods(ctx, "", "all that there is to have gone", func(pods []corev1.Pod) bool {
		return stage.Count(pods, stage.Released) == 2*stage.Limit && someHeld(pods)
	}); err != nil {
		return err
	}
	if out := s.Kubectl(ctx, "set", "image", "deploy/kept", "app="+s.Image("kept"), "-n", s.Name); out.Code != 0 {
		return fmt.Errorf("rolling out: %s", out)
	}
	if _, err := s.AwaitPods(ctx, "kept", "its new pods to be held", someHeld); err != nil {
		return err
	}
	for _, app := range []string{"kept", "cold"} {
		if out := s.Kubectl(ctx, "rollout", "undo", "deploy/"+app, "-n", s.Name); out.Code != 0 {
			return fmt.Errorf("going back: %s", out)
		}
	}
	if err := s.Await(ctx, "kept"); err != nil {
		return err
	}
	if _, err := s.AwaitPods(ctx, "cold", "the pods that go back to be held", func(pods []corev1.Pod) bool {
		return stage.Count(pods, stage.Held) == stage.Nodes
	}); err != nil {
		return err
	}
	s.Host.SetLimit(0, 2*pulls)
	if err := s.Await(ctx, "cold", "app-1", "app-2", "app-3", "app-4", "app-5"); err != nil {
		return err
	}
	pods, err := s.Pods(ctx, "")
	if err != nil {
		return err
	}
	releases, err := stage.Releases(pods)
	return errors.Join(err, s.CheckNoneRefused(), checkRollbackFirst(releases, "cold", lastCreated(pods, "cold")))
}

// lastCreated returns when the last pod of an app had certainly been created. The API server rounds
// down to seconds.
func lastCreated(pods []corev1.Pod, app string) (last time.Time) {
	for _, p := range pods {
		if t := p.CreationTimestamp.Add(time.Second); p.Labels["app"] == app && t.After(last) {
			last = t
		}
	}
	return last
}

// deployTwoRevisions creates a Deployment, changes its image so that it has a pod on every node,
// and waits for both.
func deployTwoRevisions(ctx context.Context, s *stage.Stage, app string, replicas int32, first, second string) error {
	d, err := s.Deployment(ctx, app, replicas)
	if err != nil {
		return err
	}
	d.Spec.Template.Spec.Containers[0].Image = first
	if err := s.Create(ctx, d); err != nil {
		return err
	}
	if err := s.Await(ctx, app); err != nil {
		return err
	}
	patch := fmt.Sprintf(`{"spec":{"replicas":%d,"template":{"metadata":{"annotations":{"revision":"2"}},"spec":{"containers":[{"name":"app","image":%q}]}}}}`, stage.Nodes, second)
	if out := s.Kubectl(ctx, "patch", "deployment", app, "-n", s.Name, "-p", patch); out.Code != 0 {
		return fmt.Errorf("changing %s: %s", app, out)
	}
	return s.Await(ctx, app)
}

// checkRollbackFirst returns an error unless all pods of app started as a rollback, and no other
// pod that waited then started before them.
func checkRollbackFirst(releases []stage.Release, app string, since time.Time) error {
	var last time.Time
	n := 0
	for _, r := range releases {
		if r.App != app || r.Reason != "Rollback" {
			continue
		}
		n++
		if r.At.After(last) {
			last = r.At
		}
	}
	if n != stage.Nodes {
		return fmt.Errorf("%d pods of %s were released as a rollback, want %d", n, app, stage.Nodes)
	}
	for _, r := range releases {
		if r.App != app && r.At.After(since) && r.At.Before(last) {
			return fmt.Errorf("%s was released at %s, between the undo at %s and the rollback at %s", r.Pod, clock(r.At), clock(since), clock(last))
		}
	}
	return nil
}

// fairShare lets a Deployment in each of two namespaces wait for one account. The limit is half of
// what they need. Neither may ever be more than one pod ahead.
func fairShare(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	second := s.Name + "-b"
	if err := s.Namespace(ctx, second, true); err != nil {
		return err
	}
	if err := s.Pause(ctx); err != nil {
		return err
	}
	for app, namespace := range map[string]string{"one": s.Name, "two": second} {
		d, err := s.Deployment(ctx, app, stage.Nodes)
		if err != nil {
			return err
		}
		d.Namespace = namespace
		if err := s.Create(ctx, d); err != nil {
			return err
		}
	}
	if err := stage.Poll(ctx, "all pods to be held", func(ctx context.Context) (bool, string, error) {
		pods, err := podsIn(ctx, s, s.Name, second)
		held := stage.Count(pods, stage.Held)
		return len(pods) == 2*stage.Nodes && held == len(pods), fmt.Sprintf("%d of %d are", held, len(pods)), err
	}); err != nil {
		return err
	}
	if err := s.Resume(ctx); err != nil {
		return err
	}
	if err := errors.Join(s.AwaitRollout(ctx, s.Name, "one"), s.AwaitRollout(ctx, second, "two")); err != nil {
		return err
	}
	pods, err := podsIn(ctx, s, s.Name, second)
	if err != nil {
		return err
	}
	releases, err := stage.Releases(pods)
	if err != nil {
		return err
	}
	return errors.Join(checkFairShare(releases, "one", "two"), s.CheckNoneRefused(), s.CheckCharged(2*stage.Nodes))
}

// checkFairShare returns an error if one app was ever more than one pod ahead while the other still
// had pods that waited.
func checkFairShare(releases []stage.Release, a, b string) error {
	total := map[string]int{}
	for _, r := range releases {
		total[r.App]++
	}
	n := map[string]int{}
	for i, r := range releases {
		n[r.App]++
		if i+1 < len(releases) && releases[i+1].At.Equal(r.At) {
			continue // the decision released more pods
		}
		ahead, behind := a, b
		if n[b] > n[a] {
			ahead, behind = b, a
		}
		if n[ahead]-n[behind] > 1 && n[behind] < total[behind] {
			return fmt.Errorf("after %s %d pods of %s had been released and %d of %s", clock(r.At), n[ahead], ahead, n[behind], behind)
		}
	}
	if total[a] == 0 || total[b] == 0 {
		return fmt.Errorf("%d pods of %s were released and %d of %s: were they held at all?", total[a], a, total[b], b)
	}
	return nil
}

// useUpLimit uses the whole limit with Pace's own pulls and waits until a reading shows it.
func useUpLimit(ctx context.Context, s *stage.Stage) error {
	names, err := s.Fleet(ctx, stage.Limit/stage.Nodes)
	if err != nil {
		return err
	}
	if err := s.Await(ctx, names...); err != nil {
		return err
	}
	return s.AwaitAccount(ctx, "a reading of an account that is used up", func(a v1alpha1.AccountStatus) bool {
		return a.Remaining <= 0 && a.Reserved == 0 && a.Open == 0
	})
}

// firstInLine lets a person release a rollout while another has waited longer. The command must say
// when it starts. It must get the next pulls, with no refusal, and the other must follow.
func firstInLine(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	if err := useUpLimit(ctx, s); err != nil {
		return err
	}
	for _, app := range []string{"patient", "urgent"} {
		d, err := s.Deployment(ctx, app, stage.Nodes)
		if err != nil {
			return err
		}
		if err := errors.Join(s.Create(ctx, d), awaitHeld(ctx, s, app, stage.Nodes)); err != nil {
			return err
		}
	}
	out := s.Kubectl(ctx, "pace", "expedite", "deploy/urgent", "-n", s.Name, "--reason", "customers wait")
	if err := out.Tells(0, "deploy/urgent", "first in line", "the last pod starts"); err != nil {
		return err
	}
	if err := s.Await(ctx, "urgent", "patient"); err != nil {
		return err
	}
	urgent, err := s.Releases(ctx, "urgent")
	if err != nil {
		return err
	}
	patient, err := s.Releases(ctx, "patient")
	if err != nil {
		return err
	}
	r.Note("urgent", clock(urgent[0].At))
	r.Note("patient", clock(patient[0].At))
	if patient[0].At.Before(urgent[len(urgent)-1].At) {
		err = errors.New("a pod went before those that a person put first in line")
	}
	if urgent[0].Reason != string(core.Override) {
		err = errors.Join(err, fmt.Errorf("released as %s, want Override", urgent[0].Reason))
	}
	return errors.Join(err, s.CheckNoneRefused())
}
