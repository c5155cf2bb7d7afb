//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// smallLimit is a limit for two workloads. After the first has started, half is left until the
// minute is over.
var smallLimit = stage.Options{Limit: 2 * stage.Nodes, Window: time.Minute}

// waitsForPulls is a CI job that pulls images itself and may only read in its namespace. `pace
// wait` must say when it cannot go yet and when it never can, and end as soon as the registry
// allows its pulls.
func waitsForPulls(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	_, reader, remove, err := makeAccounts(ctx, s)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	if err := errors.Join(s.Deploy(ctx, "app", stage.Nodes), s.Await(ctx, "app")); err != nil {
		return err
	}
	// The reader sees only the summary, which follows within seconds. The pods may run sooner.
	if err := stage.Poll(ctx, "the summary to count the pulls", func(ctx context.Context) (bool, string, error) {
		row, err := reader.budget(ctx)
		return row.Limit != nil && *row.Limit-*row.Remaining+row.Reserved >= stage.Nodes, v1alpha1.Mark(row), err
	}); err != nil {
		return err
	}
	const needs = stage.Nodes + 1
	pulls := fmt.Sprint("--for-pulls=", needs)
	if err := errors.Join(
		reader.says(ctx, 4, []string{fmt.Sprintf("and %d are needed", needs), "The quota did not recover within 2s"}, "pace", "wait", s.Name, pulls, "--timeout=2s"),
		reader.says(ctx, 1, []string{"never allows 9 pulls at once"}, "pace", "wait", s.Name, "--for-pulls=9"),
	); err != nil {
		return err
	}
	began := time.Now()
	out := reader.run(ctx, "pace", "wait", s.Name, pulls, "--timeout=3m")
	r.Note("said", out.Stderr)
	r.Note("waited", time.Since(began).Round(time.Second))
	if err := out.Tells(0, "go ahead"); err != nil {
		return err
	}
	// The job leaves the network by the nodes' address.
	registry := s.Registry.Client(s.Address)
	for range needs {
		if err := pullManifest(ctx, registry, "https://"+s.Host.Name()+"/v2/probe/manifests/1"); err != nil {
			return fmt.Errorf("a pull after the wait: %w", err)
		}
	}
	return s.CheckNoneRefused()
}

// pullManifest gets a manifest, which registries count as a pull.
func pullManifest(ctx context.Context, c *http.Client, url string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	request.Header.Set("User-Agent", stage.Runtime)
	response, err := c.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", url, response.Status)
	}
	return nil
}
