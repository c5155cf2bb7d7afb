//go:build linux

package mainjob

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// warmNodes is how many nodes have the image "warm" before anything waits.
const warmNodes = stage.Nodes - 1

// withoutRefill returns the options of a stage whose limit does not refill during the case. After
// the warm-up 8 pulls of the hour are left. Pods do not follow their image here, since then none
// would wait for nothing.
func withoutRefill(mode v1alpha1.Mode) stage.Options {
	policy := &v1alpha1.PacePolicySpec{Mode: mode, Placement: &v1alpha1.Placement{Follow: v1alpha1.FollowNever}}
	return stage.Options{Limit: stage.Limit + warmNodes, Window: anHour, Policy: policy}
}

// shadowed starts the same rollout under a policy in mode Shadow and under one that enforces. Both
// must take the same first decision. Then it compares what Shadow counted with the registry's log.
func shadowed(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	enforced, err := s.New(ctx, s.Name+"-enforced", withoutRefill(v1alpha1.Enforce))
	if err != nil {
		return err
	}
	for _, on := range []*stage.Stage{s, enforced} {
		if err := warmAndStart(ctx, on); err != nil {
			return err
		}
	}
	if err := awaitShadowWave(ctx, s); err != nil {
		return err
	}
	for _, on := range []*stage.Stage{s, enforced} {
		if err := on.Resume(ctx); err != nil {
			return err
		}
	}
	want, err := enforcedHolds(ctx, enforced)
	if err != nil {
		return err
	}
	got, err := shadowHolds(ctx, s, pulls-stage.Limit)
	if err != nil {
		return err
	}
	if diff := cmp.Diff(want, got); diff != "" {
		return fmt.Errorf("first decision (-Enforce +Shadow):\n%s", diff)
	}
	if err := heldForNothing(ctx, s, r); err != nil {
		return err
	}
	if _, err := enforced.AwaitCharged(ctx, chargedPerStage); err != nil {
		return err
	}
	return errors.Join(enforced.CheckNoneRefused(), enforced.CheckCharged(chargedPerStage), checkNeverHeld(ctx, s))
}

// chargedPerStage is what the registry charges on each stage: the warm-up and a wave.
const chargedPerStage = stage.Limit + warmNodes

// warmAndStart warms nodes up and starts a whole rollout while the account is paused. All pods wait
// then, really or only in Shadow's books.
func warmAndStart(ctx context.Context, s *stage.Stage) error {
	d, err := s.Deployment(ctx, "warm", warmNodes)
	if err != nil {
		return err
	}
	d.Name = "seed"
	if err := s.Create(ctx, d); err != nil {
		return err
	}
	if err := s.Await(ctx, "seed"); err != nil {
		return err
	}
	if err := s.Pause(ctx); err != nil {
		return err
	}
	_, err = s.Fleet(ctx, pulls/stage.Nodes)
	return err
}

// awaitShadowWave waits until all pods of the rollout would wait, 8 of them have pulled, and a
// reading shows that.
func awaitShadowWave(ctx context.Context, s *stage.Stage) error {
	if _, err := shadowHolds(ctx, s, pulls); err != nil {
		return err
	}
	if _, err := s.AwaitPods(ctx, "", "a wave to have pulled", func(pods []corev1.Pod) bool { return stage.Count(pods, isRunning) == chargedPerStage }); err != nil {
		return err
	}
	seen := time.Now()
	return s.AwaitAccount(ctx, "a reading that contains the wave", func(a v1alpha1.AccountStatus) bool {
		return a.SentAt != nil && a.SentAt.After(seen.Add(2*lag)) && a.Remaining == 0
	})
}

// lag is how much older than a reading a pull must be to be in it.
const lag = 5 * time.Second

func isRunning(p *corev1.Pod) bool { return p.Status.Phase == corev1.PodRunning }

// shadowHold describes pods that wait, without their names.
type shadowHold struct {
	Pods         int64
	Reason, Says string
}

// withoutHost returns a shadowHold whose message has no host name, and nothing after its first
// part.
func withoutHost(s *stage.Stage, pods int64, reason, message string) shadowHold {
	says, _, _ := strings.Cut(strings.ReplaceAll(message, s.Host.Name(), "host"), ";")
	return shadowHold{Pods: pods, Reason: reason, Says: says}
}

func sorted(holds []shadowHold) []shadowHold {
	slices.SortFunc(holds, func(a, b shadowHold) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	return holds
}

// enforcedHolds returns which pods wait, and why, after the first decision that follows the pause.
func enforcedHolds(ctx context.Context, s *stage.Stage) ([]shadowHold, error) {
	if _, err := s.AwaitPods(ctx, "", "the first wave to be let go", func(pods []corev1.Pod) bool {
		return stage.Count(pods, stage.Held) == pulls-stage.Limit
	}); err != nil {
		return nil, err
	}
	var holds []shadowHold
	err := stage.Poll(ctx, "every held pod to say why", func(ctx context.Context) (bool, string, error) {
		out := s.Kubectl(ctx, "pace", "status", "-o", "json")
		var model view.Status
		if err := json.Unmarshal([]byte(out.Stdout), &model); err != nil {
			return false, "", fmt.Errorf("%w: %s", err, out)
		}
		holds = nil
		said := true
		for _, g := range model.Held {
			if g.Namespace == s.Name {
				holds = append(holds, withoutHost(s, int64(g.Pods), g.Reason, g.Message))
				said = said && g.Reason == string(core.WaitingForBudget)
			}
		}
		return said && len(holds) > 0, fmt.Sprint(holds), nil
	})
	return sorted(holds), err
}

// shadowHolds waits until so many pods would wait, and returns them with their reasons.
func shadowHolds(ctx context.Context, s *stage.Stage, want int64) ([]shadowHold, error) {
	var holds []shadowHold
	err := stage.Poll(ctx, fmt.Sprintf("%d pods that would be held", want), func(ctx context.Context) (bool, string, error) {
		status, err := shadowStatus(ctx, s)
		if err != nil {
			return false, "", err
		}
		var sum int64
		holds = nil
		for _, h := range status.Holds {
			sum += h.Pods
			holds = append(holds, withoutHost(s, h.Pods, h.Reason, h.Message))
		}
		return sum == want, fmt.Sprint(holds), nil
	})
	return sorted(holds), err
}

// shadowStatus returns the Shadow part of the status of the stage's policy.
func shadowStatus(ctx context.Context, s *stage.Stage) (v1alpha1.ShadowStatus, error) {
	var policy v1alpha1.PacePolicy
	if err := s.Client.Get(ctx, client.ObjectKey{Name: s.Name}, &policy); err != nil {
		return v1alpha1.ShadowStatus{}, err
	}
	if policy.Status.Shadow == nil {
		return v1alpha1.ShadowStatus{}, errors.New("no status.shadow")
	}
	return *policy.Status.Shadow, nil
}

// heldForNothing starts pods whose image all nodes but one have. It compares what Shadow counts
// with the registry's log.
func heldForNothing(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	d := ground.Deployment(s.Name, "warm", s.Image("warm"), stage.Nodes)
	if err := s.Create(ctx, d); err != nil {
		return err
	}
	// All these pods would have waited. Those that run without a charged request would have waited
	// for nothing.
	var status v1alpha1.ShadowStatus
	err := stage.Poll(ctx, "Shadow to count as the registry does", func(ctx context.Context) (bool, string, error) {
		pods, err := s.Pods(ctx, "")
		if err != nil {
			return false, "", err
		}
		if status, err = shadowStatus(ctx, s); err != nil {
			return false, "", err
		}
		nothing := int64(stage.Count(pods, isRunning)) - s.Charges("")
		refused := int64(s.Throttled(time.Time{}))
		state := fmt.Sprintf("%d pods and %d rollouts would have been held, %d for nothing; %d of %d answers of 429 saved; by the log %d pods pulled nothing and %d answers were 429",
			status.Pods, status.Rollouts, status.HeldForNothing, status.Saved, status.Throttled, nothing, refused)
		if status.Throttled > refused || status.Saved > status.Throttled {
			return false, "", fmt.Errorf("more answers of 429 than the registry gave: %s", state)
		}
		// The scheduler chooses the nodes, but at least one pod finds its image.
		countedAll := status.Pods == pulls+stage.Nodes && status.Rollouts == pulls/stage.Nodes+1 && status.Saved > 0
		return countedAll && nothing > 0 && status.HeldForNothing == nothing, state, nil
	})
	r.Note("saved", status.Saved)
	r.Note("nothing", status.HeldForNothing)
	if err != nil {
		return err
	}
	return s.Says(ctx, 0, []string{"kubectl pace mode enforce --policy " + s.Name}, "pace", "status", "--shadow")
}

// checkNeverHeld returns an error if a pod of the stage ever waited.
func checkNeverHeld(ctx context.Context, s *stage.Stage) error {
	pods, err := s.Pods(ctx, "")
	for _, p := range pods {
		if stage.Held(&p) || stage.Released(&p) {
			err = errors.Join(err, fmt.Errorf("pod %s was held by a policy in mode Shadow: %v", p.Name, p.Annotations))
		}
	}
	return err
}
