//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/registry"
)

// upgradedMidHold upgrades the installation while pods and nodes wait. They wait for a declared limit, so only Pace's own record
// tells that the quota is spent. A second registry has a measured limit. The released commit has also packed a workload, made a spare
// copy of its image, and extended the deadline of a held Job.
func upgradedMidHold(ctx context.Context, s *stage.Stage, earlier ground.Earlier, r *suite.Report) error {
	if err := installEarlier(ctx, s, earlier); err != nil {
		return err
	}
	packed, err := newPackedWorkload(ctx, s)
	if err != nil {
		return err
	}
	job, err := newHeldJob(ctx, s)
	if err != nil {
		return err
	}
	silent, learned, err := learnLimit(ctx, s)
	if err != nil {
		return err
	}
	f, err := holdForSpentQuota(ctx, s)
	if err != nil {
		return err
	}
	before, err := awaitHolds(ctx, f, machines+newNodes)
	if err != nil {
		return err
	}
	// Pace cannot verify a declared limit, so it may have counted more than the registry.
	var spent int64
	err = f.AwaitAccount(ctx, "the quota to be spent", func(a v1alpha1.AccountStatus) bool {
		spent = spentUnits(a)
		return spent >= stage.Limit && a.Open == 0
	})
	if err != nil {
		return err
	}
	if err := errors.Join(packed.awaitSpareCopy(ctx), job.outlastDeadline(ctx)); err != nil {
		return err
	}

	upgrade := s.Kubectl(ctx, "pace", "install", "--image", s.Ground.Image(), "--node-waves")
	r.Note("install", upgrade.Took.Round(time.Second))
	if err := upgrade.Tells(0, "Enforce", "node holds are on, and apply to all nodes"); err != nil {
		return err
	}
	if err := s.AwaitVersion(ctx, "dev"); err != nil {
		return err
	}
	if err := errors.Join(packed.allowEvictions(ctx), packed.checkPolicyApplies(ctx)); err != nil {
		return err
	}

	// Once the new controller holds a further node for the spent quota, it has also decided on all that waited before.
	nodes := f.namesOf("new", newNodes+1)
	if err := f.addNodes(ctx, nodes[newNodes:], 0); err != nil {
		return err
	}
	after, err := awaitHolds(ctx, f, len(before)+1)
	if err != nil {
		return err
	}
	delete(after, nodes[newNodes])
	if !maps.Equal(before, after) {
		return fmt.Errorf("the holds are %v after the upgrade, want %v", after, before)
	}
	r.Note("kept", len(before))
	if err := errors.Join(f.CheckCharged(stage.Limit), checkStillLearned(ctx, silent, learned)); err != nil {
		return err
	}
	return errors.Join(releaseAll(ctx, f, nodes, spent), job.checkSucceeds(ctx), packed.checkLeftAlone(ctx))
}

// installEarlier installs a version with node holds.
func installEarlier(ctx context.Context, s *stage.Stage, earlier ground.Earlier, flags ...string) error {
	if err := earlier.Install(ctx, s.Ground, append(flags, "--enforce", "--node-waves")...); err != nil {
		return err
	}
	s.FavourControllers(ctx)
	return s.AwaitVersion(ctx, earlier.Version)
}

// learnLimit lets a registry without headers throttle both machines, until Pace has measured a limit.
func learnLimit(ctx context.Context, s *stage.Stage) (silent *stage.Stage, learned *v1alpha1.LearnedLimit, err error) {
	if silent, err = s.New(ctx, s.Name+"-silent", stage.Options{Unlimited: true}); err != nil {
		return nil, nil, err
	}
	lift := silent.Host.Inject(registry.Refusing(registry.Denial{}, registry.ManifestGET))
	defer lift()
	if err := silent.Deploy(ctx, "throttled", machines); err != nil {
		return nil, nil, err
	}
	err = silent.AwaitAccount(ctx, "a measured limit", func(a v1alpha1.AccountStatus) bool {
		learned = a.Learned
		return learned != nil
	})
	return silent, learned, err
}

// checkStillLearned returns an error unless the new controller reports the limit that the old one measured.
func checkStillLearned(ctx context.Context, silent *stage.Stage, want *v1alpha1.LearnedLimit) error {
	// Only a status that shows this pause is surely from the new controller.
	if err := silent.Pause(ctx); err != nil {
		return err
	}
	var got *v1alpha1.LearnedLimit
	err := silent.AwaitAccount(ctx, "its status", func(a v1alpha1.AccountStatus) bool {
		got = a.Learned
		return true
	})
	if err == nil && (got == nil || got.Strain != want.Strain || !got.Since.Equal(&want.Since) || got.MaxInFlight == 0) {
		return fmt.Errorf("the measured limit is %+v after the upgrade, and was %+v", got, want)
	}
	return err
}

// holdForSpentQuota spends a declared limit, and then starts a rollout and adds nodes.
func holdForSpentQuota(ctx context.Context, s *stage.Stage) (*fleet, error) {
	// A node joins at once unless the quota returns well before its hold would expire.
	spent, err := s.New(ctx, s.Name+"-spent", stage.Options{Fixed: true, Window: v1alpha1.DefaultNodeHold - 2*time.Minute})
	if err != nil {
		return nil, err
	}
	apps, err := spent.FleetOn(ctx, stage.Limit/machines, machines)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(spent.Await(ctx, apps...), spent.CheckCharged(stage.Limit)); err != nil {
		return nil, err
	}
	f, err := newFleet(ctx, spent, stage.Limit)
	if err != nil {
		return nil, err
	}
	// The old version books a pull for each warm node. These must end first, or it may release a new node as Hopeless.
	err = spent.AwaitAccount(ctx, "its pulls to end", func(a v1alpha1.AccountStatus) bool {
		return spentUnits(a) >= stage.Limit && a.Open == 0
	})
	if err != nil {
		return nil, err
	}
	return f, errors.Join(startHeldRollout(ctx, spent), f.addNodes(ctx, f.namesOf("new", newNodes), 0))
}

// awaitHolds waits until so many pods and nodes are held because the quota is spent. It returns when each hold expires, by name.
func awaitHolds(ctx context.Context, f *fleet, want int) (until map[string]string, err error) {
	err = stage.Poll(ctx, fmt.Sprintf("%d pods and nodes to wait for quota", want), func(ctx context.Context) (bool, string, error) {
		var nodes corev1.NodeList
		pods, err := f.Pods(ctx, heldApp)
		if err := errors.Join(err, f.Client.List(ctx, &nodes, client.MatchingLabels{labelGroup: f.Name})); err != nil {
			return false, "", err
		}
		until = map[string]string{}
		for _, p := range pods {
			if stage.HeldReason(&p) == core.WaitingForBudget {
				until[p.Name] = p.Annotations[v1alpha1.AnnotationHoldUntil]
			}
		}
		for _, n := range nodes.Items {
			if tainted(&n) && strings.HasPrefix(n.Annotations[v1alpha1.AnnotationHoldReason], string(core.WaitingForBudget)) {
				until[n.Name] = n.Annotations[v1alpha1.AnnotationHoldUntil]
			}
		}
		return len(until) == want, fmt.Sprint(until), nil
	})
	return until, err
}

// releaseAll raises the limit. Everything must start without a 429, the Deployment must get its own fields back, and the
// account must add the new pulls to those that the old version had counted.
func releaseAll(ctx context.Context, f *fleet, nodes []string, spentBefore int64) error {
	const raised = 10 * stage.Limit
	f.Host.SetLimit(0, raised)
	patch := fmt.Sprintf(`{"spec":{"limit":{"pulls":%d}}}`, raised)
	if err := f.Kubectl(ctx, "patch", "pullbudget", f.Name, "--type=merge", "-p", patch).Tells(0); err != nil {
		return err
	}
	if err := errors.Join(f.Await(ctx, heldApp), f.awaitJoined(ctx, nodes)); err != nil {
		return err
	}
	restored := stage.Poll(ctx, "the Deployment's own fields", func(ctx context.Context) (bool, string, error) {
		return true, "", checkOwnFields(ctx, f.Stage)
	})
	want := spentBefore + f.Charges("") - stage.Limit
	counted := f.AwaitAccount(ctx, fmt.Sprintf("%d spent units", want), func(a v1alpha1.AccountStatus) bool { return spentUnits(a) == want })
	return errors.Join(restored, counted, f.CheckNoneRefused())
}

func spentUnits(a v1alpha1.AccountStatus) (units int64) {
	for _, bucket := range a.Spent {
		units += bucket.Units
	}
	return units
}
