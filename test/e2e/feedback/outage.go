//go:build linux

package feedback

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// downFor is how long the registry is down. In the first half it does not answer at all.
const downFor = 40 * time.Second

// registryDown takes a registry down during a rollout, while another one works. No pod may start
// until it answers again. Then all must go on by itself.
func registryDown(ctx context.Context, s *scene, r *suite.Report) error {
	other, err := s.New(ctx, s.Name+"-other", stage.Options{})
	if err != nil {
		return err
	}
	otherWitness, err := other.Witness(ctx)
	if err != nil {
		return err
	}
	names, speedUp, err := awaitPullsUnderWay(ctx, s)
	if err != nil {
		return err
	}
	others, err := other.Fleet(ctx, 6)
	if err != nil {
		return err
	}
	down := time.Now()
	lift := s.Host.Inject(registry.Unreachable())
	speedUp()
	breaker, pausedAt, err := awaitBreaker(ctx, s, breakerPaused)
	if err != nil {
		return err
	}
	r.Note("cause", fmt.Sprintf("%q", breaker.Cause))
	err = stage.Pass(ctx, time.Until(down.Add(downFor/2)))
	lift()
	lift = s.Host.Inject(registry.Failing(http.StatusServiceUnavailable))
	err = errors.Join(err, stage.Pass(ctx, time.Until(down.Add(downFor))))
	up := time.Now()
	lift()
	if err != nil {
		return err
	}
	released, err := s.witness.Releases()
	if err != nil {
		return err
	}
	r.Note("let_go_before_paused", len(releasedBetween(released, down, pausedAt)))
	if after := releasedBetween(released, pausedAt, up); len(after) > 0 {
		err = fmt.Errorf("%d pods were let go to a registry that was known to be down, want none", len(after))
	}
	err = errors.Join(err, other.Await(ctx, others...), s.Await(ctx, names...), checkUntouched(otherWitness, others))
	if err != nil {
		return err
	}
	_, _, err = awaitBreaker(ctx, s, breakerOK)
	return errors.Join(err, checkClass(s, feedback.Reset, feedback.Timeout))
}

// minPulls is how many pods of an account must have pulled or failed before Pace judges by the
// share of failures.
const minPulls = 5

// pullDelay is how long a pull takes before the registry goes down. So many pulls are under way
// then, even if that is noticed late.
const pullDelay = 5 * time.Second

// awaitPullsUnderWay starts a rollout on a slow registry. It returns when enough pulls are under
// way for Pace to notice an outage. They are of at least two images, since otherwise the image
// could be at fault. speedUp ends the slowness.
func awaitPullsUnderWay(ctx context.Context, s *scene) (names []string, speedUp func(), err error) {
	if err := s.Deploy(ctx, "served", 1); err != nil {
		return nil, nil, err
	}
	if err := errors.Join(s.Await(ctx, "served"), s.Pause(ctx)); err != nil {
		return nil, nil, err
	}
	if names, err = s.Fleet(ctx, 6); err != nil {
		return nil, nil, err
	}
	// Pace looks at images before it releases their pods. The registry gets slow only after that.
	looks := registry.Filter{Host: s.Host.Name(), Kind: registry.ManifestHEAD, Where: func(e registry.Entry) bool {
		return slices.Contains(names, e.Repo) && !strings.Contains(e.UserAgent, stage.Runtime)
	}}
	if _, err := s.Registry.Log().Wait(ctx, len(names), looks); err != nil {
		return nil, nil, fmt.Errorf("waiting for Pace to look at images: %w", err)
	}
	speedUp = slowDown(s, names)
	if err := s.Resume(ctx); err != nil {
		return nil, nil, err
	}
	return names, speedUp, stage.Poll(ctx, fmt.Sprintf("%d pulls to be under way", minPulls), func(ctx context.Context) (bool, string, error) {
		gone, err := s.witness.Releases()
		gone = slices.DeleteFunc(gone, func(r stage.Release) bool { return !slices.Contains(names, r.App) })
		apps := map[string]bool{}
		for _, r := range gone {
			apps[r.App] = true
		}
		return len(gone) >= minPulls && len(apps) > 1, fmt.Sprintf("%d of %d apps were let go", len(gone), len(apps)), err
	})
}

// slowDown delays the first request of each pull of those images until speedUp is called. Pace's
// requests for another image are not delayed.
func slowDown(s *scene, repos []string) (speedUp func()) {
	var lifts []func()
	for _, repo := range repos {
		lifts = append(lifts, s.Host.Inject(registry.Fault{Name: "slow", Kinds: []registry.Kind{registry.ManifestHEAD}, Repo: repo, Delay: pullDelay}))
	}
	return func() {
		for _, lift := range lifts {
			lift()
		}
	}
}

// nodesWithoutController returns the nodes without a replica of the controller. On other nodes Pace's readings would fail too.
func nodesWithoutController(ctx context.Context, s *scene) (nodes []*cluster.Node, err error) {
	var own corev1.PodList
	if err := s.Client.List(ctx, &own, client.InNamespace(v1alpha1.Namespace)); err != nil {
		return nil, err
	}
	for _, node := range s.Cluster.Nodes() {
		if !slices.ContainsFunc(own.Items, func(p corev1.Pod) bool { return p.Spec.NodeName == node.Name() && strings.HasPrefix(p.Name, "pacer-") }) {
			nodes = append(nodes, node)
		}
	}
	if len(nodes) == 0 {
		return nil, errors.New("a replica of the controller is on every node")
	}
	return nodes, nil
}

// dnsOfOneNode breaks the registry's name for one of four nodes. Its pulls fail, but the account
// must not pause, and the pods of other nodes must go on.
func dnsOfOneNode(ctx context.Context, s *scene, r *suite.Report) error {
	nodes, err := nodesWithoutController(ctx, s)
	if err != nil {
		return err
	}
	node := nodes[0]
	node.SetNameBroken(s.Host.Name(), true)
	defer node.SetNameBroken(s.Host.Name(), false)
	names, err := s.Fleet(ctx, 6)
	if err != nil {
		return err
	}
	// All pods of the other nodes get their images. After that only the failures are left.
	elsewhere := len(names) * (stage.Nodes - 1)
	if _, err := s.AwaitCharged(ctx, elsewhere); err != nil {
		return err
	}
	seen, err := failedPulls(s.witness, "")
	if err != nil {
		return err
	}
	pods := map[string]bool{}
	for _, f := range seen {
		pods[f.Pod] = true
		if f.Node != node.Name() {
			err = errors.Join(err, fmt.Errorf("%s failed on %s, whose name server is well: %s", f.Pod, f.Node, f.Message))
		}
	}
	r.Note("failed_there", len(pods))
	if len(pods) == 0 {
		err = errors.Join(err, fmt.Errorf("no pull failed on %s: nothing is proved", node.Name()))
	}
	err = errors.Join(err, checkClass(s, feedback.DNS), checkNeverHeldFor(s.witness, names, core.BreakerOpen, core.ImageFailing))
	err = errors.Join(err, s.Says(ctx, 3, []string{node.Name(), string(feedback.DNS)}, "pace", "doctor", "node/"+node.Name()))
	node.SetNameBroken(s.Host.Name(), false)
	return errors.Join(err, s.Await(ctx, names...))
}
