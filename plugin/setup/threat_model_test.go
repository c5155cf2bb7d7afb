package setup_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/plugin/setup"
	"github.com/pullpace/pace/plugin/setup/installation"
)

// granted returns "account verb resource" for each cluster-wide permission of Pace's service accounts.
func granted(t *testing.T, o setup.Override) sets.Set[string] {
	t.Helper()
	objects, err := setup.Render(installation.ManifestSource(), o)
	if err != nil {
		t.Fatal(err)
	}
	permissions, err := setup.Permissions(objects)
	if err != nil {
		t.Fatal(err)
	}
	bindings, err := setup.Typed[rbacv1.ClusterRoleBinding](objects, "ClusterRoleBinding")
	if err != nil {
		t.Fatal(err)
	}
	all := sets.New[string]()
	for _, binding := range bindings {
		for _, subject := range binding.Subjects {
			for _, rule := range permissions.Rules {
				if subject.Kind != rbacv1.ServiceAccountKind || rule.Where != "cluster" || rule.Who != binding.RoleRef.Name {
					continue
				}
				for _, verb := range rule.Verbs {
					all.Insert(subject.Name + " " + verb + " " + withoutGroup(rule.Resource))
				}
			}
		}
	}
	return all
}

// withoutGroup turns "nodepools.karpenter.sh" into "nodepools", and keeps a subresource or the name of an object.
func withoutGroup(resource string) string {
	kind, rest, hasGroup := strings.Cut(resource, ".")
	if _, name, isNamed := strings.Cut(rest, "/"); hasGroup && isNamed {
		return kind + "/" + name
	}
	return kind
}

// documented returns what the table of the threat model grants with a flag.
func documented(t *testing.T, flag string) sets.Set[string] {
	t.Helper()
	page, err := os.ReadFile("../../docs/threat-model.md")
	if err != nil {
		t.Fatal(err)
	}
	accounts := map[string]string{"controller": "pacer", "failsafe": "pacer-failsafe"}
	words := func(cell string) []string {
		return strings.Fields(strings.NewReplacer("`", "", ",", "", "read", "get list watch").Replace(cell))
	}
	all := sets.New[string]()
	for line := range strings.Lines(string(page)) {
		cells := strings.Split(line, "|")
		if len(cells) != 7 || accounts[strings.TrimSpace(cells[1])] == "" {
			continue
		}
		flags := words(cells[5])
		if isOptional := slices.Contains(flags, "only"); slices.Contains(flags, flag) != isOptional {
			continue
		}
		for _, verb := range words(cells[2]) {
			for _, resource := range words(cells[3]) {
				all.Insert(accounts[strings.TrimSpace(cells[1])] + " " + verb + " " + resource)
			}
		}
	}
	return all
}

func TestTheThreatModelListsEveryClusterWidePermission(t *testing.T) {
	t.Parallel()
	for flag, o := range map[string]setup.Override{
		"--shadow":                 {},
		"--without-pacing":         {WithoutPacing: true},
		"--without-evictions":      {WithoutEvictions: true},
		"--without-prepulls":       {WithoutPrePulls: true},
		"--without-selectors":      {WithoutSelectors: true},
		"--budgets=none":           {WithoutRegistries: true},
		"--node-waves":             {NodeWaves: true},
		"--pause-disruption":       {PauseDisruption: true},
		"--pull-first-kube-system": {KubeSystem: true},
	} {
		permissions := granted(t, o)
		t.Logf("%s: %d permissions", flag, permissions.Len())
		if diff := cmp.Diff(sets.List(permissions), sets.List(documented(t, flag))); diff != "" {
			t.Errorf("with %s (-manifests +page):\n%s", flag, diff)
		}
	}
}
