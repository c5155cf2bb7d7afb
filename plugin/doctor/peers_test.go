package doctor

import (
	"slices"
	"strings"
	"testing"

	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// Nodes can serve each other with Spegel from containerd 2.2 on, and with what k3s and RKE2 have. If a single node
// cannot, or if they do it already, nobody is told to.
func TestPeersAreOfferedWhereNodesCanBePeers(t *testing.T) {
	t.Parallel()
	all := func(runtime, kubelet string) func(builder) {
		return func(b builder) {
			for i := range b.Nodes {
				b.Nodes[i].Status.NodeInfo.ContainerRuntimeVersion, b.Nodes[i].Status.NodeInfo.KubeletVersion = runtime, kubelet
			}
		}
	}
	for name, tc := range map[string]struct {
		change func(builder)
		want   string // in the commands; empty: no such fix
	}{
		"containerd 2.2":    {all("containerd://2.2.0", "v1.34.4"), "helm install spegel"},
		"containerd 2.1":    {all("containerd://2.1.4", "v1.34.4"), ""},
		"CRI-O":             {all("cri-o://1.34.0", "v1.34.4"), ""},
		"k3s":               {all("containerd://2.1.4-k3s1", "v1.34.4+k3s1"), "/etc/rancher/k3s/config.yaml"},
		"an older k3s":      {all("containerd://1.7.2-k3s1", "v1.30.7+k3s1"), ""},
		"a fixed older k3s": {all("containerd://1.7.2-k3s1", "v1.30.8+k3s1"), "embedded-registry: true"},
		"RKE2":              {all("containerd://2.1.4-k3s1", "v1.34.4+rke2r1"), "/etc/rancher/rke2/config.yaml"},
		"one node cannot": {func(b builder) {
			all("containerd://2.2.0", "v1.34.4")(b)
			b.Nodes[2].Status.NodeInfo.ContainerRuntimeVersion = "containerd://1.7.28"
		}, ""},
		"they do already": {func(b builder) {
			all("containerd://2.2.0", "v1.34.4")(b)
			b.runs("spegel", "spegel", "ghcr.io/spegel-org/spegel:v0.8.1", "node-1")
		}, ""},
	} {
		b := healthy()
		b.roll("docker.io/acme/web:2.0", "toomanyrequests: You have reached your unauthenticated pull rate limit.")
		tc.change(b)
		d := Diagnose(b.Snapshot, Scope{}, nil)
		i := slices.IndexFunc(d.Fixes, func(f view.Fix) bool { return f.Kind == Peers })
		if i < 0 && tc.want != "" || i >= 0 && (tc.want == "" || !strings.Contains(d.Fixes[i].Change, tc.want)) {
			t.Errorf("%s: fixes %+v, want one with %q", name, d.Fixes, tc.want)
		}
		if i < 0 {
			continue
		}
		_, runs := Replay(b.Snapshot, Scope{}, d, &Limit{Pulls: 1, Window: 3600e9})
		if !slices.ContainsFunc(runs, func(r Run) bool { return r.Fix == d.Fixes[i].Number && r.Scenario.Spec.Mirrors[0].Peers }) {
			t.Errorf("%s: the simulator does not try it", name)
		}
	}
}

// A replay is of one registry, and its figures say nothing of the fixes for another.
func TestOnlyFixesOfTheReplayedRegistryAreTried(t *testing.T) {
	t.Parallel()
	b := healthy()
	b.roll("docker.io/acme/web:2.0", "toomanyrequests: You have reached your unauthenticated pull rate limit.")
	d := Diagnose(b.Snapshot, Scope{}, nil)
	other := view.Fix{Number: len(d.Fixes) + 1, Kind: Mirror, Registry: "quay.io"}
	own := slices.IndexFunc(d.Fixes, func(f view.Fix) bool { return f.Kind == Mirror && f.Registry == "docker.io" }) + 1
	d.Fixes = append(d.Fixes, other)
	_, runs := Replay(b.Snapshot, Scope{}, d, &Limit{Pulls: 1, Window: 3600e9})
	tried := lists.Map(runs, func(r Run) int { return r.Fix })
	if own == 0 || !slices.Contains(tried, own) || slices.Contains(tried, other.Number) {
		t.Errorf("fixes %v are tried, want %d and not %d", tried, own, other.Number)
	}
}
