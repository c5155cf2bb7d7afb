//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/registry"
)

// round is one installation, from beginning to end.
type round struct {
	*campaign
	number int
	stages []*stage.Stage
	broken []*stage.Stage // those with broken releases
	watch  *watcher

	mu sync.Mutex
	// excused holds, for an account, when refusals are not Pace's fault, and why.
	excused map[string]map[int]bypassPeriod
}

const (
	accounts       = 3
	replicas       = 4
	limit          = 4 // pulls in a window: a whole rollout
	parallelFaults = 6
	calmDown       = 4 * time.Minute
)

func (c *campaign) round(whole context.Context, number int) error {
	r := &round{campaign: c, number: number, excused: map[string]map[int]bypassPeriod{}}
	r.watch = newWatcher(func(format string, args ...any) { c.violate(number, format, args...) })
	ctx, cancel := context.WithCancel(whole)
	defer cancel()
	if err := r.setUp(ctx); err != nil {
		return fmt.Errorf("setting up: %w", err)
	}
	c.logf("round %d  up, %d faults follow", number, c.faults)
	r.injectFaults(ctx)
	// In every second round Pace is uninstalled while faults still have their effect.
	if number%2 == 1 {
		r.awaitCalm(ctx, "with Pace")
		if err := r.breakReleases(ctx, "broken-late"); err != nil {
			return fmt.Errorf("after the faults: %w", err)
		}
		r.injectOutage(ctx)
		r.awaitCalm(ctx, "after the outage")
	}
	for _, s := range r.broken {
		r.checkStayedUp(s)
	}
	r.uninstall(ctx)
	r.awaitCalm(ctx, "without Pace")
	r.judge(ctx)
	// Pods that end from here on are only cleared away.
	cancel()
	for _, s := range slices.Concat(r.stages, r.broken) {
		if err := s.Clear(whole); err != nil {
			return err
		}
	}
	return whole.Err()
}

// setUp installs Pace and creates the workloads of every account. They first run an image without a
// limit.
func (r *round) setUp(ctx context.Context) error {
	if err := r.lab.Install(ctx, "--enforce"); err != nil {
		return err
	}
	// The bound is short enough to be reached within a round.
	if err := r.kubectl(ctx, "patch", "pacepolicy", "default", "--type=merge", "-p", `{"spec":{"maxHold":"90s","pullFirst":{"rollouts":"Always","drains":"Always"}}}`); err != nil {
		return err
	}
	if err := r.setMaxDrainHold(ctx, maxDrainHold); err != nil {
		return err
	}
	if err := r.watch.start(ctx, r.lab.Cluster.Client()); err != nil {
		return err
	}
	starting, cancel := context.WithTimeout(ctx, calmDown)
	defer cancel()
	for i := range accounts {
		s, err := r.lab.New(ctx, fmt.Sprintf("r%d-%c", r.number, 'a'+i), stage.Options{Limit: limit})
		if err != nil {
			return err
		}
		r.stages = append(r.stages, s)
		for _, name := range append(images(), single) {
			if err := s.Push(ctx, s.Image(name)); err != nil {
				return err
			}
		}
		if err := errors.Join(s.Create(ctx, singleWorkload(s)), s.Await(starting, single)); err != nil {
			return err
		}
		for _, a := range apps() {
			r.watch.promise(s.Name, a.name, a.missing)
			if err := s.Create(ctx, workload(s.Name, a)); err != nil {
				return err
			}
		}
	}
	for _, s := range r.stages {
		for _, a := range apps() {
			if err := s.Await(starting, a.name); err != nil {
				return err
			}
		}
	}
	return r.breakReleases(ctx, "broken")
}

// workload returns the Deployment of an app as it is at the start.
func workload(namespace string, a app) *appsv1.Deployment {
	d := ground.Deployment(namespace, a.name, stage.Unmetered, replicas)
	if a.missing > 0 {
		share := intstr.FromString(fmt.Sprintf("%d%%", a.missing))
		d.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxUnavailable: &share, MaxSurge: &share}
	}
	return d
}

// injectFaults injects the faults of the round and waits until all have ended.
func (r *round) injectFaults(ctx context.Context) {
	all, dice := catalogue(), r.randomFor(r.number, 0)
	lanes := map[string]*sync.Mutex{}
	for _, f := range all {
		lanes[f.lane] = new(sync.Mutex)
	}
	slots := make(chan struct{}, parallelFaults)
	var running sync.WaitGroup
	for i := range r.faults {
		f := pickFault(all, dice)
		wait(ctx, randomDuration(dice, 200*time.Millisecond, 1600*time.Millisecond))
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			if f.lane != "" {
				lanes[f.lane].Lock()
				defer lanes[f.lane].Unlock()
			}
			_ = r.inject(ctx, f, i+1) // another fault may be in its way
		})
	}
	running.Wait()
	for _, s := range r.stages {
		s.Host.ClearFaults()
	}
}

// inject causes one fault, and counts and logs it. stream selects its random numbers.
func (r *round) inject(ctx context.Context, f fault, stream int) error {
	did, err := f.inject(ctx, r, r.randomFor(r.number, stream))
	r.count(f, err)
	if err != nil {
		did += " (" + strings.Join(strings.Fields(err.Error()), " ") + ")"
	}
	r.logf("  %-9s %-26s %.200s", f.kind, f.name, did)
	return err
}

// awaitCalm waits until every workload is rolled out.
func (r *round) awaitCalm(ctx context.Context, how string) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, calmDown)
	defer cancel()
	var late []string
	for _, s := range r.stages {
		for _, a := range append(apps(), app{name: single}) {
			if err := s.Await(ctx, a.name); err != nil {
				late = append(late, err.Error())
			}
		}
	}
	if len(late) > 0 {
		r.violate(r.number, "not calm %s after %s: %s", how, calmDown, strings.Join(late, "; "))
		for _, s := range r.stages {
			fmt.Println(r.lab.Evidence(context.WithoutCancel(ctx), s.Name))
		}
		return
	}
	r.logf("round %d  calm %s after %.1f s", r.number, how, time.Since(began).Seconds())
}

// uninstall uninstalls Pace and searches for what it has left.
func (r *round) uninstall(ctx context.Context) {
	args := []string{"pace", "uninstall"}
	if r.number%4 == 2 {
		args = append(args, "--now")
	}
	for _, s := range r.stages {
		// Uninstalling releases pods although the limit does not allow them.
		if r.watch.hasHeldPods(s.Name) {
			r.excuse(s.Name, "uninstalled in a hold")
		}
	}
	ctx, cancel := context.WithTimeout(ctx, calmDown)
	defer cancel()
	out := r.lab.Kubectl(ctx, args...)
	if out.Code != 0 {
		r.violate(r.number, "%s", out)
		return
	}
	r.logf("round %d  uninstalled after %.1f s", r.number, out.Took.Seconds())
	search, stop := context.WithTimeout(ctx, time.Minute)
	defer stop()
	if err := r.lab.NothingLeft(search, stage.KeptCRDs); err != nil {
		r.violate(r.number, "%v", err)
	}
}

// judge compares the round with what Pace promises.
func (r *round) judge(ctx context.Context) {
	r.checkEvictions()
	for _, s := range r.stages {
		entries := s.Registry.Log().Entries(s.Own())
		if highest, since := registry.Busiest(entries, s.Options.Window); highest > s.Options.Limit {
			r.violate(r.number, "%s was charged %d units within %s at %s, the limit is %d", s.Name, highest, s.Options.Window, since.Format(time.TimeOnly), s.Options.Limit)
		}
		refused, why := 0, map[string]int{}
		for _, e := range entries {
			if !e.Denied {
				continue
			}
			refused++
			why[r.excuseOf(s, r.clock.machineTime(e.Time))]++
		}
		r.logf("round %d  %s charged=%d refused=%d %v", r.number, s.Name, s.Charges(""), refused, why)
		if n := why[""]; n > 0 {
			r.violate(r.number, "%s: the nodes were refused %d times although nobody had gone past Pace\n%s", s.Name, n, r.lab.Evidence(ctx, s.Name))
		}
		if r.watch.hasFallen(s.Name) { // the Events tell whether the Deployment controller scaled the pods away
			fmt.Println(r.lab.Evidence(ctx, s.Name))
		}
		r.checkFieldsRestored(ctx, s)
		r.checkNothingHeld(ctx, s)
	}
}

// checkNothingHeld reports pods that still wait.
func (r *round) checkNothingHeld(ctx context.Context, s *stage.Stage) {
	pods, err := s.Pods(ctx, "")
	if err != nil {
		r.violate(r.number, "listing pods of %s: %v", s.Name, err)
	}
	if n := stage.Count(pods, stage.Held) + stage.Count(pods, gate.Kept); n > 0 {
		r.violate(r.number, "%d pods of %s are still held", n, s.Name)
	}
}

// checkFieldsRestored reports Deployments whose fields Pace has changed and not restored.
func (r *round) checkFieldsRestored(ctx context.Context, s *stage.Stage) {
	for _, a := range apps() {
		var d appsv1.Deployment
		if err := r.lab.Client.Get(ctx, client.ObjectKey{Namespace: s.Name, Name: a.name}, &d); err != nil {
			r.violate(r.number, "reading deployment %s/%s: %v", s.Name, a.name, err)
			continue
		}
		want := workload(s.Name, a).Spec.Strategy.RollingUpdate
		got := d.Spec.Strategy.RollingUpdate
		sameStrategy := got != nil && got.MaxUnavailable.String() == want.MaxUnavailable.String() && got.MaxSurge.String() == want.MaxSurge.String()
		deadline := ptr.Deref(d.Spec.ProgressDeadlineSeconds, 0)
		if !sameStrategy || deadline != 600 || d.Spec.Paused {
			r.violate(r.number, "deployment %s/%s is not what it was: strategy %+v, paused %t, progressDeadlineSeconds %d", s.Name, a.name, got, d.Spec.Paused, deadline)
		}
	}
}

// kubectl runs a command once. A person would see its error.
func (r *round) kubectl(ctx context.Context, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	if out := r.lab.Kubectl(ctx, args...); out.Code != 0 {
		return errors.New(out.String())
	}
	return nil
}

// kubectlUntilDone repeats a command until it works. It undoes a fault, so it must not fail.
func (r *round) kubectlUntilDone(ctx context.Context, args ...string) (err error) {
	for range 20 {
		if err = r.kubectl(ctx, args...); err == nil || ctx.Err() != nil {
			return err
		}
		wait(ctx, 500*time.Millisecond)
	}
	return err
}

type app struct {
	name string
	// missing is how many percent of the replicas may be missing by its strategy.
	missing int32
}

// apps returns two workloads. One adds new pods first. The other deletes old ones first, as
// Kubernetes does by default.
func apps() []app { return []app{{"strict", 0}, {"default", 25}} }

// images returns the images for rollouts. There are enough for many cold pulls, and some are warm.
func images() []string {
	return []string{"amber", "black", "blue", "brown", "cyan", "gold", "gray", "green", "lime", "pink", "plum", "red", "rose", "rust", "teal", "white"}
}
