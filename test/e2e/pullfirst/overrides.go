//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// promptly is ample for one scheduling cycle and a controller's next attempt, and far below a back-off of 1,000 s.
const promptly = 15 * time.Second

// overrideHolds ends the hold of each service in another way. Each way must leave the remaining services alone.
func overrideHolds(ctx context.Context, r *release) error {
	wordsErr := r.showWords(ctx, queue())
	commands := map[service][]string{
		db():     {"scale", db().String(), "--replicas=2"},
		worker(): {"scale", worker().String(), "--replicas=0"},
		ledger(): {"delete", "pods", "--selector=app=" + ledger().name, "--wait=false"},
		queue():  {"pace", "expedite", queue().String(), "--now", "--reason", "a test of holds"},
		agent():  {"annotate", agent().String(), v1alpha1.AnnotationPullFirst + "=" + string(v1alpha1.PullFirstNever)},
	}
	for i, service := range r.services {
		if err := r.checkUndisturbed(r.services[i:]...); err != nil {
			return errors.Join(wordsErr, err)
		}
		began := time.Now()
		said := r.Kubectl(ctx, append(commands[service], "-n", r.Name)...)
		if err := errors.Join(said.Tells(0), r.awaitDeletions(ctx, time.Now().Add(promptly), service)); err != nil {
			return errors.Join(wordsErr, fmt.Errorf("%w\nafter %s", err, said))
		}
		r.report.Note(commands[service][0]+"_"+service.name, seconds(time.Since(began)))
	}
	return wordsErr
}

// isExpedited ends the hold of a service with the plugin, and waits for its pod to be deleted.
func isExpedited(s service) step {
	return func(ctx context.Context, r *release) error {
		if err := r.Kubectl(ctx, "pace", "expedite", s.String(), "--now", "--reason", "a test of holds", "-n", r.Name).Tells(0); err != nil {
			return err
		}
		return r.awaitDeletions(ctx, time.Now().Add(promptly), s)
	}
}
