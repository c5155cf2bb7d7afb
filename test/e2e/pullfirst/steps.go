//go:build linux

package pullfirst

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/pullfirst"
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

// startAtOldTag is start with images from the stage's registry.
func startAtOldTag(services ...service) step {
	return func(ctx context.Context, r *release) error {
		r.services = services
		return r.take(ctx, push(oldTag), set("tag="+oldTag), start(services...))
	}
}

// set gives the chart a value from the next installation or upgrade on. REGISTRY stands for the stage's.
func set(value string) step {
	return func(_ context.Context, r *release) error {
		r.flags = append(r.flags, "--set", r.expand(value))
		return nil
	}
}

func (r *release) expand(text string) string {
	return strings.ReplaceAll(text, "REGISTRY", r.Host.Name())
}

// kubectl runs a command in the stage's namespace.
func kubectl(args ...string) step {
	return func(ctx context.Context, r *release) error {
		all := []string{"-n", r.Name}
		for _, arg := range args {
			all = append(all, r.expand(arg))
		}
		return r.Kubectl(ctx, all...).Tells(0)
	}
}

// pushImages stores images in the stage's registry.
func pushImages(names ...string) step {
	return func(ctx context.Context, r *release) (err error) {
		for _, name := range names {
			err = errors.Join(err, r.Push(ctx, r.Host.Name()+"/"+name))
		}
		return err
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

// staysUpFor is staysUp for the failure of a certain image.
func staysUpFor(partOfImage string) step {
	return func(ctx context.Context, r *release) error {
		_, err := r.awaitPodOfEach(ctx, "each service to fail to pull "+partOfImage, func(p *corev1.Pod) bool {
			mark, _ := gate.DeletionOf(p)
			return replacementFails(p) && strings.Contains(mark.Failure.Image, partOfImage)
		})
		return err
	}
}

// isDeniedAgain has each controller ask once more for the deletion of its kept pod.
func isDeniedAgain(ctx context.Context, r *release) error {
	kept, err := r.awaitPodOfEach(ctx, "a pod of each service to be kept", gate.Kept)
	if err != nil {
		return err
	}
	return r.provokeDenials(ctx, kept, int(time.Now().UnixNano()))
}

// within fails a step that takes longer.
func within(limit time.Duration, do step) step {
	return func(ctx context.Context, r *release) error {
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		return do(ctx, r)
	}
}

// endsSoon is ends before any deadline of a hold could have helped.
func endsSoon(ctx context.Context, r *release) error {
	return within(pullfirst.TriesWithin, ends)(ctx, r)
}

// says waits for an Event in the stage's namespace.
func says(reason string, words ...string) step {
	return func(ctx context.Context, r *release) error {
		_, err := r.awaitWords(ctx, words, "get", "events", "--field-selector=reason="+reason)
		return err
	}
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

// prints waits until a command in the stage's namespace prints some words.
func prints(words string, args ...string) step {
	return func(ctx context.Context, r *release) error {
		said, err := r.awaitWords(ctx, []string{words}, args...)
		fmt.Printf("%s\n\n", said)
		return err
	}
}

// installWith installs Pace again, with further flags.
func installWith(flags ...string) step {
	return func(ctx context.Context, r *release) error {
		return r.Install(ctx, append(stage.Enforcing(), flags...)...)
	}
}

// setImage upgrades one service without Helm.
func setImage(s service, tag string) step {
	return func(ctx context.Context, r *release) error {
		r.began = cmp.Or(r.began, time.Now())
		return kubectl("set", "image", s.String(), "app=REGISTRY/"+s.name+":"+tag)(ctx, r)
	}
}

func isClean(ctx context.Context, r *release) error { return r.awaitClean(ctx) }
