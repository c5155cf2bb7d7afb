//go:build linux

package lost

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

const (
	// A test plays each kind of loss once.
	lossKinds = 6
	// measuredLosses is how many a benchmark plays. A delay that shows in one loss of ten is missed in 4 % of the runs.
	measuredLosses = 30
	// backWithin is ample for a busy machine, and far less than the wait for quota.
	backWithin = 90 * time.Second
)

// lossKind is one way to lose a node. The kinds take turns.
type lossKind struct {
	// replica is what runs on the lost node beside the pods: the leader, the standby, or no replica.
	replica string
	// headersLie says that the registry refuses pulls although its headers show quota. Otherwise somebody else uses the
	// quota up right before the loss.
	headersLie bool
}

func kindOfLoss(i int) lossKind {
	return lossKind{replica: []string{"leader", "standby", "none"}[i%3], headersLie: i%2 == 1}
}

// loseRepeatedly drains one of the five nodes of a service again and again. Each loss has a registry host
// of its own, so that nothing that Pace has learned helps it.
func loseRepeatedly(ctx context.Context, lab *stage.Lab, r *suite.Report) error {
	losses := lossKinds
	if lab.IsBenchmark {
		losses = measuredLosses
	}
	var times []time.Duration
	var refused []int
	defer func() {
		r.Note("passed", fmt.Sprintf("%d/%d", len(times), losses))
		r.Note("back_after", times)
		r.Note("429", refused)
	}()
	for i := range losses {
		s, err := lab.New(ctx, fmt.Sprintf("%s-loss-%d", lab.Case, i+1), stage.Options{Limit: 12, Window: window})
		if err != nil {
			return err
		}
		took, err := loseOneOfFive(ctx, s, kindOfLoss(i))
		if err != nil {
			return fmt.Errorf("loss %d, %+v: %w", i+1, kindOfLoss(i), err)
		}
		if took > readyWithin {
			r.Miss(fmt.Errorf("loss %d, %+v: all pods were ready again after %s, want at most %s", i+1, kindOfLoss(i), took, readyWithin))
		}
		times = append(times, took.Round(time.Second/10))
		refused = append(refused, s.Throttled(time.Time{}))
		if err := s.Clear(ctx); err != nil {
			return err
		}
	}
	return nil
}

// loseOneOfFive runs a service on five nodes and drains one of them while no pull is served. The other four are enough for a sound
// spread. It returns how long it took until they ran all pods.
func loseOneOfFive(ctx context.Context, s *stage.Stage, kind lossKind) (took time.Duration, err error) {
	lost, kept, err := chooseNodes(ctx, s, kind)
	if err != nil {
		return 0, err
	}
	if err := runOn(ctx, s, append([]string{lost}, kept...)); err != nil {
		return 0, err
	}
	if kind.headersLie {
		defer s.Host.Inject(registry.Refusing(registry.HubDenial(), registry.ManifestGET))()
	} else {
		s.Host.Spend(s.Identity(), s.Options.Limit)
	}
	began := time.Now()
	drained := make(chan error)
	go func() {
		drained <- s.Kubectl(ctx, "drain", lost, "--ignore-daemonsets", "--delete-emptydir-data").Tells(0)
	}()
	soon, cancel := context.WithTimeout(ctx, backWithin)
	defer cancel()
	_, err = s.AwaitPods(soon, app, fmt.Sprintf("all pods to be ready on %s before the quota returns", kept), func(pods []corev1.Pod) bool {
		return stage.Count(pods, func(p *corev1.Pod) bool { return ready(p) && slices.Contains(kept, p.Spec.NodeName) }) == replicas
	})
	took = time.Since(began)
	return took, errors.Join(err, <-drained, s.Kubectl(context.WithoutCancel(ctx), "uncordon", lost).Tells(0))
}

// runOn starts the service on some nodes. No other node gets the image.
func runOn(ctx context.Context, s *stage.Stage, chosen []string) (err error) {
	d, err := deployment(ctx, s)
	if err != nil {
		return err
	}
	others := slices.DeleteFunc(nodeNames(s), func(name string) bool { return slices.Contains(chosen, name) })
	if err := s.Kubectl(ctx, append([]string{"cordon"}, others...)...).Tells(0); err != nil {
		return err
	}
	defer func() {
		err = errors.Join(err, s.Kubectl(context.WithoutCancel(ctx), append([]string{"uncordon"}, others...)...).Tells(0))
	}()
	if err := s.Client.Create(ctx, d); err != nil {
		return err
	}
	_, err = s.AwaitPods(ctx, app, "all pods to be ready, on each of the nodes", func(pods []corev1.Pod) bool {
		return stage.Count(pods, ready) == replicas && stage.ReadyNodes(pods) == len(chosen)
	})
	return err
}

// chooseNodes waits until both replicas of the controller are ready. It returns the node to lose, and all others but one.
func chooseNodes(ctx context.Context, s *stage.Stage, kind lossKind) (lost string, kept []string, err error) {
	nodeOf := map[string]string{}
	err = stage.Poll(ctx, "a leader and a standby", func(ctx context.Context) (bool, string, error) {
		clear(nodeOf)
		lease, err := s.Cluster.Client().CoordinationV1().Leases(v1alpha1.Namespace).Get(ctx, "pullpace-leader", metav1.GetOptions{})
		if err != nil {
			return false, "", err
		}
		pods, err := s.Controllers(ctx)
		for i := range pods {
			role := "standby"
			if strings.HasPrefix(ptr.Deref(lease.Spec.HolderIdentity, ""), pods[i].Name+"_") {
				role = "leader"
			}
			if ready(&pods[i]) {
				nodeOf[role] = pods[i].Spec.NodeName
			}
		}
		return len(pods) == 2 && len(nodeOf) == 2, fmt.Sprint(nodeOf), err
	})
	if err != nil {
		return "", nil, err
	}
	s.FavourControllers(ctx)
	others := slices.DeleteFunc(nodeNames(s), func(name string) bool { return name == nodeOf["leader"] || name == nodeOf["standby"] })
	nodeOf["none"] = others[0]
	lost = nodeOf[kind.replica]
	withoutImage := others[1]
	return lost, slices.DeleteFunc(nodeNames(s), func(name string) bool { return name == lost || name == withoutImage }), nil
}

func nodeNames(s *stage.Stage) (names []string) {
	for _, node := range s.Cluster.Nodes() {
		names = append(names, node.Name())
	}
	return names
}
