package manifest

import (
	"strings"
	"testing"
)

func TestFilesOfOtherCommandsAreNoWorkloads(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"apiVersion: pullpace.dev/v1alpha1\nkind: Scenario\nspec: {workloads: [{image: a, replicas: 200}]}": "f: line 1: is a Scenario for the simulator, not a workload. Run: pace simulate f",
		"apiVersion: kind.x-k8s.io/v1alpha4\nkind: Cluster\nnodes: [{image: kindest/node}]":                 "describes a cluster",
		"apiVersion: k3d.io/v1alpha5\nkind: Simple\nservers: 3\nimage: rancher/k3s":                         "describes a cluster",
		"apiVersion: skaffold/v4beta11\nkind: Config\nbuild: {artifacts: [{image: a}]}":                     "Run: skaffold render | pace -f -",
		`{"name": "shop", "info": {"status": "pending-install"}, "manifest": "---\nkind: Pod"}`:             "Run: helm template CHART | pace -f -",
	} {
		if got := read(text, "", Auto); !strings.Contains(got.errors, want) || len(got.pods) > 0 {
			t.Errorf("%s\ngave pods %v and %q, want %q", text, got.pods, got.errors, want)
		}
		// A folder of manifests may have such a file too.
		got := read(text+"\n---\n"+deployment("api", 12), "", Strict)
		got.expect(t, text, map[string]int32{"api": 12})
		if !strings.Contains(got.notes, want) {
			t.Errorf("%s\nbeside a workload gave the notes %q, want %q", text, got.notes, want)
		}
	}
	read("apiVersion: example.com/v1\nkind: Scenario\nspec: {image: a, replicas: 3}", "", Auto).expect(t, "another Scenario", map[string]int32{"a": 3})
}
