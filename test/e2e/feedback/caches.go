//go:build linux

package feedback

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// cacheFull lets a cache have no room for any new image. All of them exist, so no workload is to
// blame.
func cacheFull(ctx context.Context, s *scene, r *suite.Report) error {
	return refuseNewImages(ctx, s, r, registry.FullDenial(), 4, []string{"images from " + s.Host.Name(), "a cache in front of it", "credentials are fine"})
}

// cacheThrottled lets a cache answer that images are missing which it cannot fetch now. It still
// serves others, and these must not be affected.
func cacheThrottled(ctx context.Context, s *scene, r *suite.Report) error {
	return refuseNewImages(ctx, s, r, registry.NotFoundDenial(), 2, []string{"images from " + s.Host.Name(), "cache"})
}

// refuseNewImages rolls out four workloads, and refuses the images of some. Pace must hold no other
// workload for that, and must say who is at fault. When the images are served again, all go on.
func refuseNewImages(ctx context.Context, s *scene, r *suite.Report, d registry.Denial, refused int, says []string) error {
	if err := s.Pause(ctx); err != nil { // until the images are refused
		return err
	}
	names, err := s.Fleet(ctx, 4)
	if err != nil {
		return err
	}
	var lifts []func()
	lift := func() {
		for _, end := range lifts {
			end()
		}
	}
	defer lift()
	for _, name := range names[:refused] {
		fault := registry.Refusing(d, registry.ManifestHEAD, registry.ManifestGET)
		fault.Repo = name
		lifts = append(lifts, s.Host.Inject(fault))
	}
	if err := errors.Join(s.Resume(ctx), s.Await(ctx, names[refused:]...)); err != nil {
		return err
	}
	for _, name := range names[:refused] {
		if _, err := s.AwaitPods(ctx, name, "a pull to fail", func(pods []corev1.Pod) bool { return stage.Count(pods, inBackOff) > 0 }); err != nil {
			return err
		}
	}
	err = s.Says(ctx, 0, says, "pace", "explain", "deploy/"+names[0], "-n", s.Name)
	r.Note("says", fmt.Sprintf("%q", says))
	lift()
	return errors.Join(err, s.Await(ctx, names...), checkNeverHeldFor(s.witness, names, core.BreakerOpen), checkUntouched(s.witness, names[refused:]))
}
