package plugin

import (
	"context"
	"errors"
	"net/url"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

func TestPlanWithoutAClusterPointsToManifests(t *testing.T) {
	t.Parallel()
	unconfigured := newHarness(t, interceptor.Funcs{})
	unconfigured.env.Connect = withoutKubeconfig
	unreachable := newHarness(t, interceptor.Funcs{List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error {
		return &url.Error{Op: "Get", URL: "https://cluster.example", Err: errors.New("connection refused")}
	}})
	for cause, h := range map[string]*harness{"no kubeconfig": unconfigured, "cannot reach the cluster": unreachable} {
		h.expect(h.run("plan"), ExitError, "-f PATH --nodes N")
		if said := h.err.String(); !strings.HasPrefix(said, "error: "+cause) || strings.Count(said, cause) != 1 {
			t.Errorf("want the error %q first, and once:\n%s", cause, said)
		}
	}
}

func TestPlanSaysWhichEventItAssumes(t *testing.T) {
	t.Parallel()
	h := repositoryHarness(t, nil)
	h.expect(h.run("plan", "-f", "docs/samples/shop", "--nodes", "10", "-o", "name"), ExitOK, "assuming that the cluster doubles")
}
