//go:build linux

package mainjob

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/test/e2e/frames"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// The incident of oneScreen. Its 4 namespaces stay below the 500 pods that may wait in each.
const (
	crowdWorkloads  = 100
	crowdReplicas   = 10
	crowdNamespaces = 4
	crowdPods       = crowdWorkloads * crowdReplicas

	screenLines  = 30
	reasonWithin = 10 * time.Second
)

// crowdStage has no pull left, and none returns during the case.
var crowdStage = stage.Options{Limit: crowdPods, Taken: crowdPods, Window: anHour}

// oneScreen holds 1,000 pods of 100 workloads. Their conditions take 200 s to write, but status must know every Reason at once.
func oneScreen(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	spaces, err := createCrowd(ctx, s)
	if err != nil {
		return err
	}
	var explainedAt time.Time
	err = stage.PollEvery(ctx, time.Second, "status to give the Reason of every pod", func(ctx context.Context) (bool, string, error) {
		var status view.Status
		err := json.Unmarshal([]byte(s.Kubectl(ctx, "pace", "status", "-o", "json").Stdout), &status)
		explainedAt = time.Now()
		explained := lists.Filter(status.Held, func(g view.HeldGroup) bool {
			return strings.HasPrefix(g.Namespace, s.Name) && g.Reason == string(core.WaitingForBudget) && !g.Expected.IsZero()
		})
		pods := view.Status{Held: explained}.HeldPods()
		return pods == crowdPods, fmt.Sprintf("%d of %d held pods have it", pods, status.HeldPods()), err
	})
	if err != nil {
		return err
	}
	page := s.Kubectl(ctx, "pace", "status", "-A")
	fmt.Println(page)
	var pods []corev1.Pod
	for _, space := range spaces {
		more, err := space.Pods(ctx, "")
		if err != nil {
			return err
		}
		pods = append(pods, more...)
	}
	last := slices.MaxFunc(pods, func(a, b corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	took := explainedAt.Sub(last.CreationTimestamp.Time)
	r.Note("explained_after", took.Round(100*time.Millisecond))
	r.Note("conditions", stage.Count(pods, stage.HeldFor(core.WaitingForBudget)))
	if took > reasonWithin {
		r.Miss(fmt.Errorf("every pod had its Reason %s after the last was created, want %s at most", took, reasonWithin))
	}
	return checkScreen(s, page.Stdout, s.Kubectl(ctx, "pace", "status", "-o", "wide").Stdout)
}

// createCrowd creates the workloads, and returns their namespaces.
func createCrowd(ctx context.Context, s *stage.Stage) ([]*stage.Stage, error) {
	var spaces []*stage.Stage
	for i := range crowdNamespaces {
		space, err := s.OtherNamespace(ctx, fmt.Sprint(i+1), true)
		if err != nil {
			return nil, err
		}
		spaces = append(spaces, space)
	}
	var all []*appsv1.Deployment
	for i := range crowdWorkloads {
		d, err := spaces[i%crowdNamespaces].Deployment(ctx, fmt.Sprint("app-", i+1), crowdReplicas)
		if err != nil {
			return nil, err
		}
		d.Spec.Template.Spec.TopologySpreadConstraints = nil
		all = append(all, d)
	}
	for _, d := range all {
		if err := s.Create(ctx, d); err != nil {
			return nil, err
		}
	}
	return spaces, nil
}

// checkScreen checks the text of status, without and with -o wide.
func checkScreen(s *stage.Stage, page, wide string) error {
	row := regexp.MustCompile(fmt.Sprintf(`(?m)^%s-\d +deploy/app-\d+ +%d  %s `, s.Name, crowdReplicas, core.WaitingForBudget))
	shown := len(row.FindAllString(page, -1))
	rest := fmt.Sprintf("and %d more workloads with %d pods", crowdWorkloads-shown, (crowdWorkloads-shown)*crowdReplicas)
	switch {
	case strings.Count(page, "\n") > screenLines:
		return fmt.Errorf("status has more than %d lines:\n%s", screenLines, page)
	case shown == 0 || !strings.Contains(page, rest):
		return fmt.Errorf("want rows with their Reason, and then %q:\n%s", rest, page)
	case strings.Count(strings.Join(strings.Fields(page), " "), "rate limit is exhausted") != 1:
		return fmt.Errorf("want the cause once:\n%s", page)
	case len(row.FindAllString(wide, -1)) != crowdWorkloads:
		return fmt.Errorf("want %d rows with their Reason from -o wide:\n%s", crowdWorkloads, wide)
	}
	return nil
}

// wavesOfOne lets one node pull at a time, and retries soon after a 429.
func wavesOfOne() stage.Options {
	return stage.Options{
		Policy:  &v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce, Waves: &v1alpha1.Waves{Size: 1}},
		Breaker: &v1alpha1.Breaker{Base: &metav1.Duration{Duration: 10 * time.Second}, Max: &metav1.Duration{Duration: 10 * time.Second}},
	}
}

// treeOfARollout watches a rollout with both commands. The first node pulls the image, and the second is throttled once.
func treeOfARollout(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	const app = "api"
	d, err := s.Deployment(ctx, app, stage.Nodes)
	if err != nil {
		return err
	}
	d.Spec.Template.Spec.Containers[0].Image = stage.Unmetered
	if err := errors.Join(s.Create(ctx, d), s.Await(ctx, app)); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	history, err := frames.Watch(ctx, s, func(p *corev1.Pod) bool { return p.Spec.Containers[0].Image == s.Image(app) })
	if err != nil {
		return err
	}
	defer s.Host.Inject(registry.Fault{Name: "slow", Kinds: []registry.Kind{registry.Blob}, Delay: time.Second})()
	var ofRollout, ofStatus []frames.Frame
	group, recording := errgroup.WithContext(ctx)
	group.Go(func() (err error) {
		ofRollout, err = frames.Record(recording, s, s.Name+"-rollout", "rollout", "deploy/"+app, "-n", s.Name, "--image", "app="+s.Image(app))
		return err
	})
	group.Go(func() error {
		if _, err := s.AwaitCharged(recording, 1); err != nil {
			return err
		}
		refusal := registry.Refusing(registry.HubDenial(), registry.ManifestGET)
		refusal.Times = 5 // containerd sends that many requests before a pull fails
		defer s.Host.Inject(refusal)()
		var err error
		ofStatus, err = frames.Record(recording, s, s.Name+"-status", "status", "deploy/"+app, "-n", s.Name, "-w")
		return err
	})
	if err := group.Wait(); err != nil {
		return err
	}
	r.Note("frames", len(ofRollout)+len(ofStatus))
	seen := []string{`(?m)^quota `, `─ \S+ +pulling`, `─ \S+ +throttled`, `─ \S+ +next`, `no node yet +held`, `has image .*was throttled`, `(?m)^state +done`}
	return errors.Join(history.Check(ctx, ofRollout, seen...), history.Check(ctx, ofStatus, seen...))
}
