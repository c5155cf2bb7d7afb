//go:build linux

package nodes

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// Six services of two pods fill three nodes, each of which runs a DaemonSet.
const (
	plannedReplicas = 2
	plannedPerNode  = 4
)

// plannedScaleUp asks `plan` about a tainted pool, and then grows that pool beside a twin without Pace.
type plannedScaleUp struct {
	replicas int // of each service afterwards
	want     report.Finding
}

// poolOutcome is what a scale-up took.
type poolOutcome struct {
	pulls   int64
	lastPod time.Duration
}

func (p plannedScaleUp) play(ctx context.Context, s *scene, r *suite.Report) error {
	options := s.Options
	options.NotPaced, options.NoBudget = true, true
	other, err := s.New(ctx, s.Name+"-alone", options)
	if err != nil {
		return err
	}
	twin := &scene{Stage: other}
	if err := twin.addPool(ctx, nil); err != nil {
		return err
	}
	if err := inBoth(ctx, s, twin, (*scene).startPlanned); err != nil {
		return err
	}
	plan, err := p.ask(ctx, s)
	if err != nil {
		return err
	}
	if plan.Verdict.Result != p.want {
		return fmt.Errorf("the verdict is %s, want %s: %s", plan.Verdict.Result, p.want, plan.Summary)
	}
	return inBoth(ctx, s, twin, func(each *scene, ctx context.Context) error {
		ran, err := each.growPlanned(ctx, p.replicas)
		if err != nil {
			return err
		}
		if each == s {
			return compareWithPlan(r, plan, "Pace", ran)
		}
		if throttled := twin.Throttled(time.Time{}) > 0; throttled != (p.want == report.DoNotHold) {
			return fmt.Errorf("the verdict was %s, and that the twin was throttled is %t", p.want, throttled)
		}
		return compareWithPlan(r, plan, "no change", ran)
	})
}

func inBoth(ctx context.Context, paced, twin *scene, do func(*scene, context.Context) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return do(paced, ctx) })
	group.Go(func() error { return do(twin, ctx) })
	return group.Wait()
}

func (s *scene) startPlanned(ctx context.Context) error {
	boot := fmt.Sprintf(`{"template":{"metadata":{"annotations":{%q:"30s",%q:"50s"}}}}`, cluster.AnnotationReadyAfter, cluster.AnnotationReadyBy)
	err := errors.Join(s.patchPool(ctx, boot), s.RunAgent(ctx, labelPool))
	for i := 0; i < spentServices && err == nil; i++ {
		err = s.deploy(ctx, fmt.Sprint("service-", i), plannedReplicas, "900m")
	}
	if err == nil {
		_, err = s.awaitServices(ctx, spentServices*plannedReplicas, "ready", stage.Ready)
	}
	return err
}

// ask runs `plan` once the controller has seen what remains.
func (p plannedScaleUp) ask(ctx context.Context, s *scene) (plan report.Plan, err error) {
	left := s.Options.Limit - s.Options.Taken - s.Charges("")
	if err := s.AwaitAccount(ctx, "a probe of what remains", func(a v1alpha1.AccountStatus) bool { return a.Remaining == left }); err != nil {
		return plan, err
	}
	nodes := strconv.Itoa(spentServices * p.replicas / plannedPerNode)
	ran := s.Kubectl(ctx, "pace", "plan", "nodepool/"+s.Name, "--grow-to", nodes, "-o", "json")
	if err := json.Unmarshal([]byte(ran.Stdout), &plan); err != nil {
		return plan, fmt.Errorf("reading the plan: %w: %v", err, ran)
	}
	return plan, nil
}

func (s *scene) growPlanned(ctx context.Context, replicas int) (poolOutcome, error) {
	before, began := s.Charges(""), time.Now()
	for i := range spentServices {
		d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: fmt.Sprint("service-", i)}}
		if err := s.Client.Patch(ctx, d, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, replicas))); err != nil {
			return poolOutcome{}, fmt.Errorf("scaling %s: %w", d.Name, err)
		}
	}
	_, err := s.awaitServices(ctx, spentServices*replicas, "ready", stage.Ready)
	return poolOutcome{pulls: s.Charges("") - before, lastPod: time.Since(began)}, err
}

// compareWithPlan notes a run beside its prediction. One run may be off by chance, so that fails only a benchmark.
func compareWithPlan(r *suite.Report, plan report.Plan, run string, ran poolOutcome) error {
	i := slices.IndexFunc(plan.Remedies, func(remedy report.Remedy) bool { return remedy.Name == run })
	if i < 0 || plan.Remedies[i].LongestWaitSeconds == nil {
		return fmt.Errorf("the plan has no finished run called %q: %+v", run, plan.Remedies)
	}
	pulls, seconds := plan.Remedies[i].Pulls, *plan.Remedies[i].LongestWaitSeconds
	r.Note(strings.ReplaceAll(run, " ", "_"), fmt.Sprintf("[pulls=%d planned=%d last=%.0fs planned=%.0fs]", ran.pulls, pulls, ran.lastPod.Seconds(), seconds))
	isOff := func(got, planned float64) bool { return math.Abs(got-planned) > planned/4 }
	if isOff(float64(ran.pulls), float64(pulls)) || isOff(ran.lastPod.Seconds(), seconds) {
		r.Miss(fmt.Errorf("the run %q is more than a quarter off its plan", run))
	}
	return nil
}

func plannedCases() []stage.Case {
	planned := func(name string, taken int64, p plannedScaleUp) stage.Case {
		return poolCase(name, stage.Options{Limit: 40, Taken: taken, Window: 5 * time.Minute}, p.play).Within(2 * severalWindows).Nightly().Measured()
	}
	return []stage.Case{
		planned("planned-fits", 0, plannedScaleUp{replicas: 4, want: report.Hold}),
		planned("planned-short", 0, plannedScaleUp{replicas: 10, want: report.DoNotHold}),
		planned("planned-spent", 25, plannedScaleUp{replicas: 6, want: report.DoNotHold}), // the first pods take 15 at most
	}
}
