package nodegroups

import (
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// testdata/status.yaml was serialized with the types and the YAML encoder of cluster-autoscaler 1.34.3.
func TestParse(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/status.yaml")
	if err != nil {
		t.Fatal(err)
	}
	want := &Status{Nodes: 9, Groups: []Group{
		{ID: "empty", BelowMax: true},
		{ID: "shrinking", Registered: 3},                    // its target is 2
		{ID: "web", Registered: 4, Starting: 1, Pending: 5}, // a target of 10, less 4 registered and 1 given up
	}}
	got, err := Parse(string(text))
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Errorf("status (-want +got):\n%serror: %v", diff, err)
	}
}

func TestParseRejectsWhatItDoesNotUnderstand(t *testing.T) {
	t.Parallel()
	const running = "autoscalerStatus: Running\n"
	for name, text := range map[string]string{
		"empty":           "",
		"the text format": "Cluster-autoscaler status at 2026-03-01 12:00:00 +0000 UTC:\nCluster-wide:\n  Health:      Healthy (ready=3 unready=0)\n",
		"initializing":    "autoscalerStatus: Initializing\n",
		"garbage":         "\x00{[",
		"huge":            running + "message: " + strings.Repeat("x", maxBytes),
		"a negative size": running + "nodeGroups: [{name: a, health: {cloudProviderTarget: -1, maxSize: 3}}]",
		"other fields":    running + "nodeGroups: [{name: a, health: {maximum: 3}}]",
	} {
		if got, err := Parse(text); err == nil {
			t.Errorf("%s: got %+v, want an error", name, got)
		}
	}
}

func TestGroupOf(t *testing.T) {
	t.Parallel()
	const (
		gke     = "https://www.googleapis.com/compute/v1/projects/p/zones/z/instanceGroups/gke-shop-main-1a2b3c4d-grp"
		aks     = "aks-main-12345678-vmss"
		eks     = "eks-api-0ac5e1f2-1b2c-3d4e-5f60-123456789abc"
		eksctl  = "eksctl-shop-nodegroup-batch-NodeGroup-1A2B3C"
		cluster = "MachineDeployment/default/shop-md-0"
		kops    = "nodes-eu-west-1a.shop.k8s.local"
		dotted  = "m5.large.shop.k8s.local"
	)
	var groups []Group
	for _, id := range []string{gke, aks, eks, eksctl, cluster, kops, dotted, "m5.xlarge.shop.k8s.local", "web.shop.k8s.local", "web", "web-large", "MachineSet/a/twin", "MachineSet/b/twin"} {
		groups = append(groups, Group{ID: id})
	}
	index := NewIndex(groups)
	for _, tc := range []struct{ node, pool, want string }{
		{"gke-shop-main-1a2b3c4d-x7k2", "main", gke},
		{"aks-main-12345678-vmss00000a", "main", aks},
		{"ip-10-0-0-1.ec2.internal", "api", eks},
		{"ip-10-0-0-2.ec2.internal", "batch", eksctl},
		{"ip-10-0-0-3.ec2.internal", "ap", ""},
		{"shop-md-0-7d9f8-x7k2p", "", cluster},
		{"web-x7k2p", "", "web"},
		{"web-large-x7k2p", "", "web-large"},
		{"i-0a1b2c3d", "nodes-eu-west-1a", kops},
		{"i-0a1b2c3e", "m5.large", dotted},
		{"i-0a1b2c3f", "m5", ""},
		{"webserver", "", ""},
		{"twin-x7k2p", "", ""},
	} {
		if got := index.GroupOf(tc.node, tc.pool); got != tc.want {
			t.Errorf("node %s of pool %q is in group %q, want %q", tc.node, tc.pool, got, tc.want)
		}
	}
}
