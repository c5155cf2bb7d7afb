//go:build linux

package mainjob

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// cost asks for the price of three rollouts and compares it with what the registry then charges.
func cost(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	// Each of 4 nodes gets a pod and none has the image. So the price is 4, not "4 to 8".
	exact, err := priceAndRollOut(ctx, s, "exact", true)
	if err != nil {
		return err
	}
	if exact.Min != stage.Nodes || exact.Max != stage.Nodes {
		return fmt.Errorf("one cold pod on each of %d nodes was priced at %s, want a single number", stage.Nodes, exact)
	}
	r.Note("exact", exact)
	// The quota covers a pull on each node, so the scheduler chooses, and four pods may need one to four pulls.
	free, err := priceAndRollOut(ctx, s, "free", false)
	if err != nil {
		return err
	}
	r.Note("free", free)
	if free.Min != 1 || free.Max != stage.Nodes {
		return fmt.Errorf("4 pods that may share nodes were priced at %s, want 1 to %d", free, stage.Nodes)
	}
	// Each node asks for an index and a manifest. This registry counts both, but Pace cannot know
	// that before it has seen it.
	if err := s.Push(ctx, s.Image("multi"), "linux/amd64", "linux/arm64"); err != nil {
		return err
	}
	multi, err := priceAndRollOut(ctx, s, "multi", true)
	r.Note("multi", multi)
	return errors.Join(err, s.CheckNoneRefused())
}

// priceAndRollOut asks for the price of a rollout, carries it out, and returns an error if the
// registry charged more or less.
func priceAndRollOut(ctx context.Context, s *stage.Stage, app string, spread bool) (view.Units, error) {
	var none view.Units
	if app != "multi" {
		if err := s.Push(ctx, s.Image(app)); err != nil {
			return none, err
		}
	}
	d := deploymentOf(s.Name, app, stage.Unmetered)
	if !spread {
		d.Spec.Template.Spec.TopologySpreadConstraints = nil
	}
	if err := s.Create(ctx, d); err != nil {
		return none, err
	}
	if err := s.Await(ctx, app); err != nil {
		return none, err
	}
	image := "app=" + s.Image(app)
	price, err := priceByController(ctx, s, "deploy/"+app, image, app != "multi")
	if err != nil {
		return none, err
	}
	if out := s.Kubectl(ctx, "set", "image", "deploy/"+app, image, "-n", s.Name); out.Code != 0 {
		return none, fmt.Errorf("rolling out: %s", out)
	}
	if err := s.Await(ctx, app); err != nil {
		return none, err
	}
	total := price.Total()
	if charged := s.Charges(app); charged < total.Min || charged > total.Max {
		return total, fmt.Errorf("%s was priced at %s units and charged %d: %+v", app, total, charged, price)
	}
	return total, nil
}

// priceByController returns the price of a change that may start at once. If known is set, it waits
// until the controller has looked at the images, so that the price has no guess in it.
func priceByController(ctx context.Context, s *stage.Stage, workload, image string, known bool) (price view.Cost, err error) {
	err = stage.Poll(ctx, "a price by the controller", func(ctx context.Context) (bool, string, error) {
		out := s.Kubectl(ctx, "pace", "cost", workload, "-n", s.Name, "--image", image, "-o", "json")
		price = view.Cost{}
		if err := json.Unmarshal([]byte(out.Stdout), &price); err != nil || out.Code != 0 {
			return false, "", fmt.Errorf("pricing %s, which may start at once: %s (%w)", workload, out, err)
		}
		guessed := slices.ContainsFunc(price.Images, func(i view.Image) bool { return known && i.Why == estimate.WhyManifests })
		return price.Source == "controller" && !guessed, out.Stdout, nil
	})
	return price, err
}
