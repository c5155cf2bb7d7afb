//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/registry"
)

// evictionDenied is how kubectl drain reports a denial by Pace.
const evictionDenied = `admission webhook "evictions.pullpace.dev" denied`

// HoldingDrains returns the options of a stage whose evictions are held for up to an hour.
func HoldingDrains(o stage.Options) stage.Options {
	o.Policy = &v1alpha1.PacePolicySpec{PullFirst: &v1alpha1.PullFirst{
		Drains: v1alpha1.PullFirstWhenAtRisk, MaxDrainHold: &metav1.Duration{Duration: time.Hour},
	}}
	return o
}

// ordinaryServices are Deployments with a rolling update, and without a PodDisruptionBudget.
func ordinaryServices() []service {
	return []service{{name: "single", kind: "deploy", pods: 1}, {name: "pair", kind: "deploy", pods: 2}}
}

// A pool is the lab's nodes in an upgrade. The services start on the old half, and the new half has none of their images.
type pool struct {
	lab      *stage.Lab
	old, new []string
}

// deployOnOldNodes runs the ordinary services on each stage, and records their pods from then on.
func deployOnOldNodes(ctx context.Context, stages ...*stage.Stage) (p pool, releases []*release, err error) {
	p.lab = stages[0].Lab
	for i, node := range p.lab.Cluster.Nodes() {
		if i < stage.Nodes/2 {
			p.old = append(p.old, node.Name())
		} else {
			p.new = append(p.new, node.Name())
		}
	}
	if err := p.kubectl(ctx, "cordon", p.new); err != nil {
		return p, nil, err
	}
	for _, s := range stages {
		r := &release{Stage: s, services: ordinaryServices()}
		if err := r.deploy(ctx); err != nil {
			return p, nil, err
		}
		releases = append(releases, r)
	}
	return p, releases, p.kubectl(ctx, "uncordon", p.new)
}

func (r *release) deploy(ctx context.Context) (err error) {
	for _, s := range r.services {
		d, err := r.Deployment(ctx, s.name, int32(s.pods))
		if err != nil {
			return err
		}
		d.Spec.Template.Spec.TopologySpreadConstraints[0].NodeTaintsPolicy = new(corev1.NodeInclusionPolicyHonor)
		if err := errors.Join(r.Create(ctx, d), r.Await(ctx, s.name)); err != nil {
			return err
		}
	}
	r.recorder, err = record(ctx, r.Stage)
	r.began = time.Now()
	return err
}

func (p pool) kubectl(ctx context.Context, verb string, nodes []string, more ...string) error {
	return p.lab.Kubectl(ctx, append(append([]string{verb}, nodes...), more...)...).Tells(0)
}

func (p pool) drain(ctx context.Context, node string, flags ...string) ground.Result {
	return p.lab.Kubectl(ctx, append([]string{"drain", node, "--ignore-daemonsets", "--delete-emptydir-data", "--force"}, flags...)...)
}

// reopen uncordons all nodes, which gives the drain up.
func (p pool) reopen(ctx context.Context) error {
	return p.kubectl(ctx, "uncordon", append(p.old, p.new...))
}

// denialsIn counts the evictions in a namespace that Pace denied, by the output of kubectl drain.
func denialsIn(namespace, output string) (n int) {
	for line := range strings.Lines(output) {
		if strings.Contains(line, evictionDenied) && strings.Contains(line, `-n "`+namespace+`"`) {
			n++
		}
	}
	return n
}

// drainAll drains each old node, with Pace's own pods too. The same services run three times: with a spent quota, with an ample one,
// and with a spent one under the default policy.
func drainAll(ctx context.Context, s *stage.Stage, report *suite.Report) error {
	ample, err := s.New(ctx, s.Name+"-ample", HoldingDrains(ampleQuota()))
	if err != nil {
		return err
	}
	defaults, err := s.New(ctx, s.Name+"-defaults", smallQuota(troubleLasts))
	if err != nil {
		return err
	}
	p, releases, err := deployOnOldNodes(ctx, s, ample, defaults)
	if err != nil {
		return err
	}
	held, calm, unheld := releases[0], releases[1], releases[2]
	held.spendQuota()
	unheld.spendQuota()
	began := time.Now()
	var output string
	for _, node := range p.old {
		drained := p.drain(ctx, node)
		if err := drained.Tells(0); err != nil {
			return err
		}
		output += drained.Stderr
	}
	report.Note("drained_after", seconds(time.Since(began)))
	down := map[*release]outcomes{}
	for _, r := range releases {
		if down[r], err = r.awaitDone(ctx); err != nil {
			return err
		}
	}
	for _, service := range ordinaryServices() {
		with, without, least := down[held][service].down, down[unheld][service].down, down[calm][service].down
		report.Note(service.name+"_down", fmt.Sprintf("%s (ample quota %s, defaults %s)", seconds(with), seconds(least), seconds(without)))
		if with > least+DownMargin {
			report.Miss(fmt.Errorf("%s was down for %s, want at most %s more than the %s with an ample quota", service, seconds(with), DownMargin, seconds(least)))
		}
	}
	if denialsIn(s.Name, output) == 0 || denialsIn(ample.Name, output)+denialsIn(defaults.Name, output) > 0 {
		err = errors.Join(err, fmt.Errorf("want denials in namespace %s and in no other:\n%s", s.Name, output))
	}
	return errors.Join(err, held.awaitClean(ctx))
}

// An obstacle keeps the replacements of a release from pulling on the new nodes. It returns the class of their failure.
type obstacle func(*release, pool) (class string)

func deleteImages(r *release, _ pool) string {
	for _, s := range r.services {
		fault := registry.Refusing(registry.NotFoundDenial())
		fault.Repo = s.name
		r.Host.Inject(fault)
	}
	return "NotFound"
}

func breakNewNodes(r *release, p pool) string {
	for _, name := range p.new {
		r.Cluster.Node(name).SetNameBroken(r.Host.Name(), true)
	}
	return "DNS"
}

// ownPods keeps a drain from evicting the pods of Pace.
const ownPods = "--pod-selector=app in (single,pair)"

// stopAtFirstNode drains while the replacements cannot pull. The pods must keep running until the drain is given up.
func stopAtFirstNode(block obstacle) stage.Play {
	return func(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
		p, releases, err := deployOnOldNodes(ctx, s)
		if err != nil {
			return err
		}
		r := releases[0]
		class := block(r, p)
		if err := p.kubectl(ctx, "cordon", p.old); err != nil { // as managed upgrades do
			return err
		}
		first := p.old[0]
		if err := p.drain(ctx, first, ownPods, "--timeout=1s").Tells(1, evictionDenied); err != nil {
			return err
		}
		if _, err := s.AwaitPods(ctx, "", "a pre-pull to fail", func(pods []corev1.Pod) bool { return stage.Count(pods, replacementFails) > 0 }); err != nil {
			return err
		}
		again := p.drain(ctx, first, ownPods, "--timeout=1s")
		status, statusErr := r.awaitWords(ctx, []string{"kept", "drain of " + first, class}, "pace", "status")
		fmt.Printf("%s\n\n%s\n\n", again, status)
		err = errors.Join(again.Tells(1, "cannot pull", "kubectl annotate node "+first), statusErr, p.reopen(ctx))
		return errors.Join(err, r.awaitClean(ctx), r.checkUndisturbed(r.services...))
	}
}

// drainReclaimed drains with a spent quota. A dry run changes nothing, a real one is held, and the hold ends when the machine is
// reclaimed.
func drainReclaimed(ctx context.Context, s *stage.Stage, report *suite.Report) error {
	p, releases, err := deployOnOldNodes(ctx, s)
	if err != nil {
		return err
	}
	r, first := releases[0], p.old[0]
	r.spendQuota()
	if err := errors.Join(p.kubectl(ctx, "cordon", p.old), p.drain(ctx, first, ownPods, "--dry-run=server").Tells(0)); err != nil {
		return err
	}
	if pods, err := s.Pods(ctx, ""); err != nil || stage.Count(pods, stage.Touched) > 0 {
		return errors.Join(err, errors.New("a dry run has marked pods"))
	}
	if err := p.drain(ctx, first, ownPods, "--timeout=1s").Tells(1, evictionDenied, "quota"); err != nil {
		return err
	}
	const interruption = "aws-node-termination-handler/spot-itn"
	if err := p.kubectl(ctx, "taint", []string{"node", first}, interruption+":NoSchedule"); err != nil {
		return err
	}
	// Pace's cache has the taint once the marks are gone.
	err = r.awaitClean(ctx)
	drained := p.drain(ctx, first, ownPods)
	report.Note("drained_after", seconds(drained.Took))
	if denialsIn(s.Name, drained.Stderr) > 0 {
		err = errors.Join(err, fmt.Errorf("an eviction from a reclaimed node was denied: %s", drained))
	}
	return errors.Join(err, drained.Tells(0))
}

// alwaysHoldingDrains is for nodes that cannot pull. Nothing shows that before one of them has tried.
func alwaysHoldingDrains() stage.Options {
	o := HoldingDrains(ampleQuota())
	o.Policy.PullFirst.Drains = v1alpha1.PullFirstAlways
	return o
}

// Downtime returns for how long each Deployment has no Ready pod while all its pods are replaced. pods has their replicas by name.
func Downtime(ctx context.Context, s *stage.Stage, pods map[string]int, replace func() error) (down map[string]time.Duration, err error) {
	r := &release{Stage: s}
	for name, replicas := range pods {
		r.services = append(r.services, service{name: name, kind: "deploy", pods: replicas})
	}
	if r.recorder, err = record(ctx, s); err != nil {
		return nil, err
	}
	r.began = time.Now()
	if err := replace(); err != nil {
		return nil, err
	}
	all, err := r.awaitDone(ctx)
	down = map[string]time.Duration{}
	for service, o := range all {
		down[service.name] = o.down
	}
	return down, err
}
