//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// headsCharged is the stage of headsCost: the registry charges a unit for every HEAD of a manifest.
// While something waits Pace reads the limit every sixtieth of the window, 2 s.
var headsCharged = stage.Options{Counts: registry.CountsManifest, Limit: 60, Window: 2 * time.Minute}

// headsCost has a registry that charges for readings. Pace notices, stops reading, tells people
// what to do, and uses the last known limit until one is declared.
func headsCost(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	waits, err := s.Deployment(ctx, "waits", stage.Nodes)
	if err != nil {
		return err
	}
	waits.Annotations = map[string]string{v1alpha1.AnnotationPaused: v1alpha1.Order{Reason: "until it is known what a reading costs"}.String()}
	if err := s.Create(ctx, waits); err != nil {
		return err
	}
	if err := s.AwaitAccount(ctx, "HEADs to be found to cost", func(a v1alpha1.AccountStatus) bool { return a.ProbesChargedSince != nil }); err != nil {
		return err
	}
	probes := registry.Filter{Host: s.Host.Name(), Kind: registry.ManifestHEAD, Where: func(e registry.Entry) bool { return !strings.Contains(e.UserAgent, stage.Runtime) }}
	found := s.Registry.Log().Charged(probes)
	r.Note("heads", found)
	if err := s.Says(ctx, 0, []string{"the registry counts probes against the quota", "ProbesCharged", "source Fixed"}, "pace", "budget", s.Name); err != nil {
		return err
	}
	if err := s.Says(ctx, 0, []string{"pullbudget/" + s.Name}, "get", "events", "-A", "--field-selector", "reason=ProbesCharged"); err != nil {
		return fmt.Errorf("an Event of the PullBudget: %w", err)
	}
	resume := []byte(`{"metadata":{"annotations":{"` + v1alpha1.AnnotationPaused + `":null}}}`)
	if err := s.Client.Patch(ctx, waits, client.RawPatch(types.MergePatchType, resume)); err != nil {
		return fmt.Errorf("resuming: %w", err)
	}
	if err := s.Await(ctx, "waits"); err != nil {
		return fmt.Errorf("held although the last limit has room: %w", err)
	}
	declare := []byte(`{"spec":{"limit":{"source":"Fixed","pulls":24,"window":"2m"}}}`)
	if err := s.Client.Patch(ctx, s.Budget(), client.RawPatch(types.MergePatchType, declare)); err != nil {
		return fmt.Errorf("declaring a limit: %w", err)
	}
	if err := s.AwaitAccount(ctx, "a declared limit", func(a v1alpha1.AccountStatus) bool { return a.Grade == "OK" && a.Limit == 24 }); err != nil {
		return err
	}
	if err := s.Deploy(ctx, "declared", stage.Nodes); err != nil {
		return err
	}
	if err := s.Await(ctx, "declared"); err != nil {
		return err
	}
	// From then on Pace must not look at images of workloads either.
	if again := s.Registry.Log().Charged(probes); again != found {
		err = fmt.Errorf("%d HEADs of ours were charged after it was known that they are", again-found)
	}
	return errors.Join(err, asksAgain(ctx, s, r), s.CheckNoneRefused())
}

// asksAgain runs a pod that ends at once and asks for its image at each start. Its node has the
// image, but the registry charges for the question. Pace must name the workload, and what would
// save the pulls.
func asksAgain(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	d, err := s.Deployment(ctx, "asks", 1)
	if err != nil {
		return err
	}
	c := &d.Spec.Template.Spec.Containers[0]
	c.ImagePullPolicy, c.Command = corev1.PullAlways, []string{"/missing"}
	if err := s.Create(ctx, d); err != nil {
		return err
	}
	if err := s.AwaitAccount(ctx, "two starts to be counted that asked again", func(a v1alpha1.AccountStatus) bool {
		return slices.ContainsFunc(a.UsedBy, func(u v1alpha1.UseStatus) bool { return u.Workload == "Deployment/"+s.Name+"/asks" && u.Again >= 2 })
	}); err != nil {
		return err
	}
	err = s.Says(ctx, 0, []string{"in the last 24h: ", " by " + s.Name, "imagePullPolicy IfNotPresent and a fixed tag in Deployment/asks -n " + s.Name}, "pace", "budget", s.Name, "--spent")
	r.Note("said", s.Kubectl(ctx, "pace", "budget", s.Name, "--spent").Stdout)
	return err
}

// downgraded gives Pace a wrong password. The registry treats it as anonymous and says nothing,
// while pulls with the right password count for the account. Pace knows nothing about that account
// then, so no pod may wait for it.
func downgraded(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	if err := s.GiveCredentials(ctx, "a wrong password"); err != nil {
		return err
	}
	budget := s.Budget()
	if err := s.Client.Create(ctx, budget); err != nil {
		return fmt.Errorf("creating PullBudget %q: %w", s.Name, err)
	}
	if err := s.AwaitAccount(ctx, "a reading of somebody else", func(a v1alpha1.AccountStatus) bool {
		seenAsAnonymous := a.Grade == "Mismatch" && a.Doubt == "Source" && a.Source == s.Address
		return seenAsAnonymous && a.Unlimited
	}); err != nil {
		return err
	}
	words := []string{"different credentials or a different egress IP than the nodes use", "treats Pace as anonymous (" + s.Address + ")"}
	if err := s.Says(ctx, 0, words, "pace", "budget", s.Name); err != nil {
		return err
	}
	if err := s.Deploy(ctx, "app", stage.Nodes); err != nil {
		return err
	}
	if err := s.Await(ctx, "app"); err != nil {
		return err
	}
	pods, err := s.Pods(ctx, "app")
	if err != nil {
		return err
	}
	releases, err := stage.Releases(pods)
	if err != nil {
		return err
	}
	for _, rel := range releases {
		if gated := rel.Decision != ""; gated && rel.Reason != string(core.FailOpen) { // the others started without a turn
			err = errors.Join(err, fmt.Errorf("%s was released as %s, want FailOpen: nothing is known of its account", rel.Pod, rel.Reason))
		}
	}
	f := s.Own()
	f.Account = s.Name
	// One pull is enough. A kubelet that sees the pull secret too late pulls without it, and this
	// registry allows that.
	if s.Registry.Log().Charged(f) == 0 {
		return errors.New("the account was charged nothing: the pulls were to go out with their login")
	}
	return errors.Join(err, s.CheckNoneRefused())
}

// headersVanish makes the registry send no limit any more, during a rollout.
func headersVanish(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	w, err := s.Witness(ctx)
	if err != nil {
		return err
	}
	_, err = rollOutWithFault(ctx, s, awaitSecondWave, func() error {
		s.Host.Inject(registry.Fault{Name: "headers vanish", Headers: registry.HeadersMissing})
		return nil
	})
	if err != nil {
		return err
	}
	r.Note("spread", s.Spread().Round(100*time.Millisecond))
	r.Miss(checkPaceWithoutHeaders(ctx, s, w))
	return errors.Join(s.CheckNoneRefused(), s.CheckCharged(pulls))
}

// checkPaceWithoutHeaders returns an error if a pod was released later than necessary. Without
// headers Pace must assume that a pull counts for a window from when its image has arrived, and
// that others may have used another window's worth meanwhile. 15 % of the 20 s that a rollout takes
// are for the controller.
func checkPaceWithoutHeaders(ctx context.Context, s *stage.Stage, w *stage.Witness) error {
	gone, err := s.Releases(ctx, "")
	if err != nil {
		return err
	}
	arrived, err := w.Sights(func(s stage.Sight) bool { return s.Arrived })
	if err == nil && (len(gone) != pulls || len(arrived) != pulls) {
		err = fmt.Errorf("%d pods were let go and %d have their image, want %d", len(gone), len(arrived), pulls)
	}
	if err != nil {
		return err
	}
	const longest = 2*stage.Window + 20*time.Second*15/100
	for i, rel := range gone[stage.Limit:] {
		if late := rel.At.Sub(arrived[i].At); late > longest {
			err = errors.Join(err, fmt.Errorf("%s, number %d, was let go %s after number %d had its image, want %s at most", rel.Pod, i+stage.Limit+1, late, i+1, longest))
		}
	}
	return err
}
