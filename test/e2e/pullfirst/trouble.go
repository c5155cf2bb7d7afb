//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"text/tabwriter"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

const (
	// DownMargin is how much longer a service may be down than in a rollout without trouble.
	DownMargin = 10 * time.Second
	// doneMargin is how much later a rollout may end than without Pace.
	doneMargin = 30 * time.Second
	// troubleLasts lies between a kubelet's third and fourth attempt to pull, which come after at least 30 s and 70 s. Near
	// either, chance would decide which side of a comparison waits for another back-off.
	troubleLasts = time.Minute
)

// A trouble keeps the nodes from pulling a release's images, from now on for troubleLasts.
type trouble func(*release)

func registryDown(r *release) {
	time.AfterFunc(troubleLasts, r.Host.Inject(registry.Failing(http.StatusServiceUnavailable)))
}

// wasLeftAlone returns an error if Pace had any part in the rollout.
func wasLeftAlone(_ context.Context, r *release) error {
	counts, err := r.deletions()
	for _, service := range r.services {
		if count := counts[service]; count.denied > 0 || count.asked < service.pods {
			err = errors.Join(err, fmt.Errorf("%s: %d of %d deletions were denied, want 0 of at least %d", service, count.denied, count.asked, service.pods))
		}
	}
	h, watchErr := r.recorder.history()
	if h.touched() {
		err = errors.Join(err, fmt.Errorf("pods were held or marked, and %d pre-pull pods were created", h.prePulls()))
	}
	return errors.Join(err, watchErr)
}

// rollOut upgrades the release and waits for the end, as a pipeline does.
func (r *release) rollOut(ctx context.Context) (outcomes, error) {
	if err := r.upgrade(ctx, newTag, "--wait"); err != nil {
		return nil, err
	}
	return r.awaitDone(ctx)
}

// compareWith upgrades two releases at the same time, each with its own registry in the same trouble. Only one namespace is opted in.
func compareWith(begin trouble) stage.Play {
	return func(ctx context.Context, s *stage.Stage, report *suite.Report) error {
		calm, err := measureCalm(ctx, s)
		if err != nil {
			return err
		}
		options := s.Options
		options.NotPaced = true
		options.NoBudget = true
		control, err := s.New(ctx, s.Name+"-alone", options)
		if err != nil {
			return err
		}
		// Nodes that still remove pods would slow down the next case.
		s.Cleanup(s.ClearAway)
		s.Cleanup(control.ClearAway)
		paced, err := install(ctx, s, allServices()...)
		if err != nil {
			return err
		}
		alone, err := install(ctx, control, allServices()...)
		if err != nil {
			return err
		}
		result := compared{calm: calm}
		troubleEnds := time.Now().Add(troubleLasts)
		var group errgroup.Group
		for r, measured := range map[*release]*outcomes{paced: &result.paced, alone: &result.alone} {
			group.Go(func() (err error) {
				begin(r)
				*measured, err = r.rollOut(ctx)
				return err
			})
		}
		if err := group.Wait(); err != nil {
			return err
		}
		fmt.Print(result.table(s.Name))
		report.Note("429_without_pace", control.Throttled(time.Time{}))
		report.Miss(result.checkTimes())
		return errors.Join(result.paced.checkKept(troubleEnds.Sub(paced.began)), pulledOnce(ctx, paced), paced.awaitClean(ctx))
	}
}

// checkKept returns an error if a service lost a pod while the trouble lasted, or ever ran more pods than it should.
func (all outcomes) checkKept(lasted time.Duration) error {
	var errs []error
	for s, o := range all {
		if o.firstDeletion < lasted {
			errs = append(errs, fmt.Errorf("%s lost a pod after %s, but no node could pull for %s", s, seconds(o.firstDeletion), seconds(lasted)))
		}
		if o.mostReady > s.pods {
			errs = append(errs, fmt.Errorf("%s had %d Ready pods at once, want at most %d", s, o.mostReady, s.pods))
		}
	}
	return errors.Join(errs...)
}

// measureCalm measures the rollout without trouble.
func measureCalm(ctx context.Context, s *stage.Stage) (outcomes, error) {
	calm, err := s.New(ctx, s.Name+"-calm", whenAtRisk(ampleQuota()))
	if err != nil {
		return nil, err
	}
	r, err := install(ctx, calm, allServices()...)
	if err != nil {
		return nil, err
	}
	all, err := r.rollOut(ctx)
	if err := errors.Join(err, wasLeftAlone(ctx, r)); err != nil {
		return nil, err
	}
	return all, calm.ClearAway(ctx)
}

// compared is the same rollout without trouble, in trouble without Pace, and in trouble with Pace.
type compared struct{ calm, alone, paced outcomes }

func (c compared) checkTimes() error {
	var errs []error
	for _, s := range allServices() {
		calm, alone, paced := c.calm[s], c.alone[s], c.paced[s]
		if alone.down <= calm.down+DownMargin {
			errs = append(errs, fmt.Errorf("%s was down for only %s without Pace, so there is nothing to compare", s, seconds(alone.down)))
		}
		if paced.down > calm.down+DownMargin {
			errs = append(errs, fmt.Errorf("%s was down for %s, want at most %s more than the %s without trouble", s, seconds(paced.down), DownMargin, seconds(calm.down)))
		}
		if paced.done > alone.done+doneMargin {
			errs = append(errs, fmt.Errorf("%s was done after %s, want at most %s more than the %s without Pace", s, seconds(paced.done), doneMargin, seconds(alone.done)))
		}
	}
	return errors.Join(errs...)
}

func (c compared) table(title string) string {
	var text strings.Builder
	t := tabwriter.NewWriter(&text, 0, 0, 3, ' ', 0)
	fmt.Fprintf(t, "%s\tDOWN\t\t\tDONE AFTER\t\t\n", title)
	fmt.Fprintln(t, "\tno trouble\twithout Pace\twith Pace\tno trouble\twithout Pace\twith Pace")
	for _, s := range allServices() {
		calm, alone, paced := c.calm[s], c.alone[s], c.paced[s]
		fmt.Fprint(t, s)
		for _, d := range []time.Duration{calm.down, alone.down, paced.down, calm.done, alone.done, paced.done} {
			fmt.Fprint(t, "\t", seconds(d))
		}
		fmt.Fprintln(t)
	}
	_ = t.Flush() // a strings.Builder does not fail
	return text.String()
}
