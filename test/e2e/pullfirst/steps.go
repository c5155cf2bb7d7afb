//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// A step does something to a release, or checks it.
type step func(ctx context.Context, r *release) error

// releaseCase returns a case that takes steps in their order, until one fails.
func releaseCase(name string, o stage.Options, steps ...step) stage.Case {
	return newCase(name, o, func(ctx context.Context, s *stage.Stage, report *suite.Report) error {
		r := &release{Stage: s, report: report}
		return r.take(ctx, steps...)
	})
}

func (r *release) take(ctx context.Context, steps ...step) error {
	for i, do := range steps {
		if err := do(ctx, r); err != nil {
			return fmt.Errorf("step %d: %w", i+1, err)
		}
	}
	return nil
}

// start installs the chart with those services, and waits until they are Ready.
func start(services ...service) step {
	return func(ctx context.Context, r *release) error {
		r.services = services
		return r.install(ctx)
	}
}

// push stores an image with that tag for each service. With platforms, it is an index of only those.
func push(tag string, platforms ...string) step {
	return func(ctx context.Context, r *release) error {
		for _, s := range r.services {
			if err := r.Push(ctx, r.Host.Name()+"/"+s.name+":"+tag, platforms...); err != nil {
				return err
			}
		}
		return nil
	}
}

// upgradeTo changes the tag of every service, and does not wait.
func upgradeTo(tag string) step {
	return func(ctx context.Context, r *release) error { return r.upgrade(ctx, tag) }
}

// upgradeAndWait rolls out newTag as a pipeline does.
func upgradeAndWait(ctx context.Context, r *release) error {
	_, err := r.rollOut(ctx)
	return err
}

func rollBack(ctx context.Context, r *release) error {
	return r.Helm(ctx, "rollback", releaseName, "--namespace", r.Name, "--wait").Tells(0)
}

// labelNamespace takes a label as key=value.
func labelNamespace(label string) step {
	return func(ctx context.Context, r *release) error {
		return r.Kubectl(ctx, "label", "namespace", r.Name, label).Tells(0)
	}
}

// breakRegistry answers those kinds of request with a status, or all requests if no kind is given.
func breakRegistry(status int, kinds ...registry.Kind) step {
	return func(_ context.Context, r *release) error {
		fault := registry.Failing(status)
		fault.Kinds = kinds
		r.Host.Inject(fault)
		return nil
	}
}

func repairRegistry(_ context.Context, r *release) error {
	r.Host.ClearFaults()
	return nil
}

// staysUp waits until a node has failed to pull for each service. No service may have lost a pod by then.
func staysUp(ctx context.Context, r *release) error {
	_, err := r.awaitPodOfEach(ctx, "a replacement of each service to fail to pull", replacementFails)
	return err
}

// explainsFailure checks that Events and commands say that a service is held, and that an Event names the cause.
func explainsFailure(s service, cause string) step {
	return func(ctx context.Context, r *release) error {
		_, err := r.awaitWords(ctx, []string{cause}, eventsOf(s, "ReplacementFailing")...)
		return errors.Join(err, r.showWords(ctx, s))
	}
}

// ends waits until all new pods are Ready, and nothing of a hold is left.
func ends(ctx context.Context, r *release) error {
	all, err := r.awaitDone(ctx)
	if err != nil {
		return err
	}
	for _, s := range r.services {
		r.report.Note(s.name+"_down", seconds(all[s].down))
		r.report.Note(s.name+"_done", seconds(all[s].done))
	}
	return r.awaitClean(ctx)
}

// noticedNothing waits until nothing of a hold is left. All old pods must have run without a break.
func noticedNothing(ctx context.Context, r *release) error {
	return errors.Join(r.awaitClean(ctx), r.checkUndisturbed(r.services...), r.checkNoRestarts(ctx))
}

// pulledOnce returns an error if a service was charged for more pulls than it has pods.
func pulledOnce(_ context.Context, r *release) (err error) {
	for _, s := range r.services {
		if pulls := r.Charges(s.name); pulls > int64(s.pods) {
			err = errors.Join(err, fmt.Errorf("%s was charged for %d pulls, want at most %d", s, pulls, s.pods))
		}
	}
	return err
}
