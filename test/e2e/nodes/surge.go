//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/scenario"
	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// A surge adds 3 pods to each service in each of 5 steps. Half of the services request 200m and half 300m, so a node takes about 15.
const (
	surgeSteps  = 5
	podsPerStep = 3
	stepEvery   = 5 * time.Second
	// Machines that are requested together do not become ready in the same second.
	fastestBoot = 20 * time.Second
	slowestBoot = 40 * time.Second
	// claimWithin is how long Pace waits for an answer of Karpenter, as docs/reference/scale-ups.md says.
	claimWithin = 25 * time.Second
)

// surgeOutcome is what a surge has cost.
type surgeOutcome struct {
	pulls                    int // pairs of a node and a service
	nodes, marked, throttled int
	meanWait                 time.Duration
}

func (o surgeOutcome) String() string {
	return fmt.Sprintf("[pulls=%d nodes=%d marked=%d 429=%d wait=%s]", o.pulls, o.nodes, o.marked, o.throttled, o.meanWait.Round(time.Second))
}

func (s *scene) patchPool(ctx context.Context, spec string) error {
	if out := s.Kubectl(ctx, "patch", "nodepool", s.Name, "--type=merge", "-p", `{"spec":`+spec+`}`); out.Code != 0 {
		return fmt.Errorf("changing the NodePool: %s", out)
	}
	return nil
}

// startSurge grows that many services from nothing, on nodes that run a DaemonSet.
func (s *scene) startSurge(ctx context.Context, services int) error {
	boot := fmt.Sprintf(`{"template":{"metadata":{"annotations":{%q:%q,%q:%q}}}}`,
		cluster.AnnotationReadyAfter, fastestBoot, cluster.AnnotationReadyBy, slowestBoot)
	if err := errors.Join(s.patchPool(ctx, boot), s.RunAgent(ctx, labelPool)); err != nil {
		return err
	}
	var all []*appsv1.Deployment
	for i := range services {
		d, err := s.workload(ctx, fmt.Sprint("service-", i), 0, []string{"200m", "300m"}[i%2])
		if err != nil {
			return err
		}
		if err := s.Create(ctx, d); err != nil {
			return err
		}
		all = append(all, d)
	}
	for step := range surgeSteps {
		replicas := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, (step+1)*podsPerStep))
		for _, d := range all {
			if err := s.Client.Patch(ctx, d, replicas); err != nil {
				return fmt.Errorf("scaling %s: %w", d.Name, err)
			}
		}
		if err := stage.Pass(ctx, stepEvery); err != nil {
			return err
		}
	}
	return nil
}

// awaitServices waits until that many pods of services match.
func (s *scene) awaitServices(ctx context.Context, want int, goal string, match func(*corev1.Pod) bool) (pods []corev1.Pod, err error) {
	err = stage.Poll(ctx, fmt.Sprintf("%d pods to be %s", want, goal), func(ctx context.Context) (bool, string, error) {
		var list corev1.PodList
		if err := s.Client.List(ctx, &list, client.InNamespace(s.Name)); err != nil {
			return false, "", err
		}
		pods = slices.DeleteFunc(list.Items, func(p corev1.Pod) bool { return !strings.HasPrefix(p.Name, "service-") })
		matching := stage.Count(pods, match)
		return matching >= want, fmt.Sprintf("%d are, %d gated, %d marked", matching, stage.Count(pods, gate.Gated), stage.Count(pods, gate.RequestsNode)), nil
	})
	return pods, err
}

// finishSurge waits until all pods are ready. Without Pace, back-offs drag on for many windows, so there a pod counts as ready one
// minute after the first window. That favors the run without Pace.
func (s *scene) finishSurge(ctx context.Context, want int) (surgeOutcome, error) {
	return s.measureSurge(ctx, want, func(p *corev1.Pod) bool {
		return p.Spec.NodeName != "" && time.Since(p.CreationTimestamp.Time) > s.Options.Window+time.Minute
	})
}

// measureSurge waits until all pods are ready. Without Pace, a pod that is given up on counts as ready too.
func (s *scene) measureSurge(ctx context.Context, want int, isGivenUp func(*corev1.Pod) bool) (o surgeOutcome, err error) {
	marked := map[types.UID]bool{}
	pods, err := s.awaitServices(ctx, want, "ready", func(p *corev1.Pod) bool {
		if gate.RequestsNode(p) {
			marked[p.UID] = true
		}
		return stage.Ready(p) || (s.Options.NotPaced && isGivenUp(p))
	})
	pairs := map[[2]string]bool{}
	for _, p := range pods {
		pairs[[2]string{p.Spec.NodeName, p.Spec.Containers[0].Image}] = true
		readyAt := time.Now()
		for _, c := range p.Status.Conditions {
			if c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue {
				readyAt = c.LastTransitionTime.Time
			}
		}
		o.meanWait += readyAt.Sub(p.CreationTimestamp.Time) / time.Duration(len(pods))
	}
	if left := stage.Count(pods, gate.RequestsNode); left > 0 {
		err = errors.Join(err, fmt.Errorf("%d pods still have the mark", left))
	}
	claims, claimsErr := s.claimsMadeAt(ctx)
	o.pulls, o.nodes, o.marked, o.throttled = len(pairs), len(claims), len(marked), s.Throttled(time.Time{})
	return o, errors.Join(err, claimsErr)
}

func (s *scene) surge(ctx context.Context, services int) (surgeOutcome, error) {
	if err := s.startSurge(ctx, services); err != nil {
		return surgeOutcome{}, err
	}
	return s.finishSurge(ctx, services*surgeSteps*podsPerStep)
}

// unpaced returns a stage with the same quota that Pace leaves alone.
func (s *scene) unpaced(ctx context.Context) (*scene, error) {
	other, err := s.New(ctx, s.Name+"-alone", stage.Options{Limit: s.Options.Limit, Window: s.Options.Window, NotPaced: true, NoBudget: true})
	return &scene{Stage: other}, err
}

// surgeAlone repeats a surge without Pace, in a pool of its own.
func (s *scene) surgeAlone(ctx context.Context, services int) (surgeOutcome, error) {
	control, err := s.unpaced(ctx)
	if err != nil {
		return surgeOutcome{}, err
	}
	if err := control.addPool(ctx, nil); err != nil {
		return surgeOutcome{}, err
	}
	return control.surge(ctx, services)
}

// surged grows 20 services on a short quota. A benchmark repeats that without Pace, and the simulator must foresee those pulls within
// a third.
func surged(ctx context.Context, s *scene, r *suite.Report) error {
	const services = 20
	paced, err := s.surge(ctx, services)
	r.Note("paced", paced)
	if err == nil && paced.marked == 0 {
		return errors.New("no pod was marked, although the quota is short")
	}
	if err != nil || !s.IsBenchmark {
		return err
	}
	alone, err := s.surgeAlone(ctx, services)
	r.Note("alone", alone)
	simulated, simulationErr := simulatedPulls(ctx, services)
	r.Note("simulated_pulls", simulated)
	if err := errors.Join(err, simulationErr); err != nil {
		return err
	}
	if 10*paced.pulls > 6*alone.pulls || 2*paced.meanWait > alone.meanWait || 10*paced.nodes > 11*alone.nodes {
		r.Miss(fmt.Errorf("with Pace %s and without %s, want at most 0.6 of the pulls and half the wait, on at most a tenth more nodes", paced, alone))
	}
	if !isWithinAThird(simulated, alone.pulls) {
		r.Miss(fmt.Errorf("the simulator has %d pulls without Pace, want %d within a third", simulated, alone.pulls))
	}
	return nil
}

func simulatedPulls(ctx context.Context, services int) (int, error) {
	text := fmt.Appendf(nil, `apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: surge}
spec:
  registries: [{name: own, host: registry.example}]
  nodePools: [{name: general, nodes: 0, podsPerNode: 15, autoscaler: {type: Karpenter, max: 100, boot: {uniform: {min: %s, max: %s}}}}]
  workloads: [{name: service, count: %d, replicas: 0}]
  policies: [{name: none, unpaced: {}}]
  timeline:
`, fastestBoot, slowestBoot, services)
	for step := range surgeSteps {
		text = fmt.Appendf(text, "  - {at: %s, scale: {workload: service, replicas: %d}}\n", time.Duration(step)*stepEvery, (step+1)*podsPerStep)
	}
	day, err := scenario.Decode(text)
	if err != nil {
		return 0, err
	}
	result, err := simulate.Run(ctx, day, simulate.Options{})
	if err != nil {
		return 0, err
	}
	return int(result.Policies[0].Pulls), nil
}

// The smaller surges have 4 services.
const (
	fewServices = 4
	fewPods     = fewServices * surgeSteps * podsPerStep
)

// surgedWithAmpleQuota shows that Pace marks nothing where nothing is short.
func surgedWithAmpleQuota(ctx context.Context, s *scene, r *suite.Report) error {
	o, err := s.surge(ctx, fewServices)
	r.Note("paced", o)
	if err == nil && o.marked > 0 {
		return fmt.Errorf("%d pods were marked, want none", o.marked)
	}
	return err
}

// surgeIgnored plays an autoscaler that ignores the mark: the NodePool may grow only once Pace has given up on an answer. The
// control shows that the quota suffices, so no pod may stay gated for longer than it takes to find that out.
func surgeIgnored(ctx context.Context, s *scene, r *suite.Report) error {
	if err := errors.Join(s.patchPool(ctx, `{"limits":{"cpu":"0"}}`), s.startSurge(ctx, fewServices)); err != nil {
		return err
	}
	if err := s.awaitState(ctx, engine.ScaleUpUnanswered); err != nil {
		return err
	}
	if err := errors.Join(s.patchPool(ctx, `{"limits":null}`), s.awaitState(ctx, engine.ScaleUpMarksIgnored)); err != nil {
		return err
	}
	paced, err := s.finishSurge(ctx, fewPods)
	r.Note("paced", paced)
	if err != nil {
		return err
	}
	alone, err := s.surgeAlone(ctx, fewServices)
	r.Note("alone", alone)
	// Pace waits once for an answer to its marks, and once for an answer to the released pods.
	allowed := alone.meanWait + 2*claimWithin + slowestBoot - fastestBoot
	switch {
	case err != nil:
		return err
	case alone.throttled > 0:
		return fmt.Errorf("without Pace %s, want a quota that suffices", alone)
	case paced.throttled > 0:
		return fmt.Errorf("with Pace %s, want no 429", paced)
	case paced.meanWait > allowed:
		r.Miss(fmt.Errorf("with Pace %s and without %s, want a wait of at most %s", paced, alone, allowed))
	}
	return nil
}

// awaitState waits until kubectl pace status shows the pool in a state. It gives up after the time in which a node boots, because
// the state has then passed.
func (s *scene) awaitState(ctx context.Context, state engine.ScaleUpState) error {
	ctx, cancel := context.WithTimeout(ctx, slowestBoot)
	defer cancel()
	line := regexp.MustCompile(fmt.Sprintf(`pool %s \(\S+\): %s`, regexp.QuoteMeta(s.Name), state))
	return stage.PollEvery(ctx, 2*time.Second, fmt.Sprintf("status to show the state %s", state), func(ctx context.Context) (bool, string, error) {
		out := s.Kubectl(ctx, "pace", "status", "-o", "wide")
		return line.MatchString(out.Unwrapped()), out.String(), nil
	})
}

// surgeFailedOver kills the leader while pods are marked.
func surgeFailedOver(ctx context.Context, s *scene, r *suite.Report) error {
	if err := s.startSurge(ctx, fewServices); err != nil {
		return err
	}
	if _, err := s.awaitServices(ctx, 1, "marked", gate.RequestsNode); err != nil {
		return err
	}
	if status := s.Kubectl(ctx, "pace", "status").String(); !strings.Contains(status, string(core.WaitingForNode)) {
		return fmt.Errorf("status does not say that pods wait for a node: %s", status)
	}
	if err := s.KillLeader(ctx); err != nil {
		return err
	}
	o, err := s.finishSurge(ctx, fewPods)
	r.Note("paced", o)
	return err
}
