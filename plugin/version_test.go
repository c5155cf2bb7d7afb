package plugin

import (
	"context"
	"os"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/version"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/setup/installation"
)

// skewedCluster has a controller v0.5.0, and the plugin is v0.3.0.
func skewedCluster(t *testing.T, objects ...client.Object) *harness {
	t.Helper()
	all := pacedCluster(objects...)
	for _, obj := range all {
		if obj.GetName() == v1alpha1.Heartbeat {
			obj.SetAnnotations(map[string]string{v1alpha1.AnnotationVersion: "v0.5.0"})
		}
	}
	h := newHarness(t, interceptor.Funcs{}, all...)
	h.env.Version = "v0.3.0"
	return h
}

func TestSkewRefusesOrdersAndWarnsReaders(t *testing.T) {
	t.Parallel()
	const refused = "The plugin is too old for this controller"
	orders := map[string][]string{
		"rollout": {"rollout", "deploy/api", "--restart"},
		"pause":   {"pause", "deploy/api", "--reason", "r"},
		"resume":  {"resume", "deploy/api", "--reason", "r"},
		"release": {"expedite", "deploy/api", "--reason", "r"},
	}
	for name, args := range orders {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := skewedCluster(t, heldPod("api-1", "api"))
			before := read(h, deployment("api")).ResourceVersion
			h.expect(h.run(args...), ExitError, refused, "nothing was changed", "krew upgrade pace")
			if got := read(h, deployment("api")).ResourceVersion; got != before {
				t.Error("the Deployment was written")
			}
			h.env.Version = "v0.4.2"
			if h.run(args...) == ExitError {
				t.Errorf("a neighbour is refused too: %s%s", &h.out, &h.err)
			}
		})
	}
	readers := map[string][]string{
		"status": {"status"}, "budget": {"budget"}, "version": {"version"}, "cost": {"cost", "deploy/api"},
	}
	for name, args := range readers {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := skewedCluster(t, budget(1))
			h.expect(h.run(args...), h.run(args...), "warning: the plugin is v0.3.0", refused)
			if h.out.Len() == 0 {
				t.Error("nothing but the warning is shown")
			}
		})
	}
}

// release --now takes gates off itself, so the version of the controller does not matter.
func TestSkewNeverKeepsAHold(t *testing.T) {
	t.Parallel()
	h := skewedCluster(t, heldPod("api-1", "api"))
	h.expect(h.run("expedite", "deploy/api", "--now", "--reason", "r"), ExitOK)
	if pod := read(h, heldPod("api-1", "api")); len(pod.Spec.SchedulingGates) > 1 {
		t.Errorf("still gated: %v", pod.Spec.SchedulingGates)
	}
}

// The tests run clusters of the versions that these files pin.
func TestVersionSaysWhatWasTested(t *testing.T) {
	t.Parallel()
	for module, version := range map[string]string{"oldest": installation.OldestTestedCluster, "cluster": installation.NewestTestedCluster} {
		pinned, err := os.ReadFile("../test/cluster/modules/" + module + "/go.mod")
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(pinned), "k8s.io/kubernetes v"+version+".") {
			t.Errorf("no test runs on Kubernetes %s", version)
		}
	}
	h := newHarness(t, readyDeployments())
	h.expect(h.run("version"), ExitOK, "tested on 1.32 and 1.37")
}

func TestInstallWantsASupportedCluster(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		server string
		code   int
		want   string
	}{
		"too old":        {"v1.30.14", ExitError, "the cluster is v1.30.14: Pace needs 1.31 or newer; nothing was changed"},
		"the oldest":     {"v1.32.0", ExitOK, "Installed."},
		"old":            {"v1.31.0", ExitOK, "Pace supports 1.32 - 1.37"},
		"a vendor's":     {"v1.34.4-gke.1183000", ExitOK, "Installed."},
		"the newest":     {"v1.37.2", ExitOK, "Installed."},
		"not tested yet": {"v1.38.0", ExitOK, "Pace supports 1.32 - 1.37"},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t, readyDeployments())
			connect := h.env.Connect
			h.env.Connect = func(flags *genericclioptions.ConfigFlags, o cluster.Options) (*cluster.Cluster, error) {
				c, err := connect(flags, o)
				if err == nil {
					c.Version = func() (*version.Info, error) { return &version.Info{GitVersion: tc.server}, nil }
				}
				return c, err
			}
			h.expect(h.run("install"), tc.code, tc.want)
			var made corev1.NamespaceList
			if err := h.client.List(context.Background(), &made); err != nil {
				t.Fatal(err)
			}
			if tc.code != ExitOK && len(made.Items) > 0 {
				t.Error("something was made all the same")
			}
		})
	}
}

func TestVersion(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, heartbeat(now))
	h.expect(h.run("version"), ExitOK, "client v0.0.0-test   controller installed   cluster v1.37.2")
	h.expect(h.run("version", "--client"), ExitOK, "cluster not asked")
	h = newHarness(t, interceptor.Funcs{}, heartbeat(now), taintedNode())
	h.expect(h.run("version"), ExitOK, "holds 1 node")
}
