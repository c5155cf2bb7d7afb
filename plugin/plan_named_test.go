package plugin_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pullpace/pace/plugin"
)

// pathsIn returns the values of -f in a printed command, relative to the planner's directory.
func (p *planner) pathsIn(command string) string {
	var paths []string
	words := plugin.Words(command)
	for i, word := range words {
		if word == "-f" {
			paths = append(paths, strings.TrimPrefix(words[i+1], p.dir+"/"))
		}
	}
	return strings.Join(paths, " ")
}

// bootstrapped adds the files of a cluster after `flux bootstrap`. Its applications have a number of replicas, and Flux has one.
func bootstrapped(files map[string]string, cluster string, replicas int) map[string]string {
	dir := "clusters/" + cluster
	return plus(files,
		dir+"/flux-system/kustomization.yaml", "resources: [gotk-components.yaml, gotk-sync.yaml]",
		dir+"/flux-system/gotk-components.yaml", appOf("source-controller", 1),
		dir+"/flux-system/gotk-sync.yaml", fluxKustomization("flux-system", "path: ./"+dir),
		dir+"/apps.yaml", fluxKustomization("apps", "path: ./apps/"+cluster),
		"apps/base/kustomization.yaml", "resources: [web.yaml]", "apps/base/web.yaml", appOf("web", 1),
		"apps/"+cluster+"/kustomization.yaml", fmt.Sprintf("resources: [../base]\nreplicas: [{name: web, count: %d}]", replicas),
		".git/HEAD", "ref: refs/heads/main")
}

func TestADirectoryGetsNoCountUnlessItDeploysAllBelowIt(t *testing.T) {
	t.Parallel()
	kustomized := func(dir, name string) []string {
		return []string{dir + "/kustomization.yaml", "resources: [a.yaml]", dir + "/a.yaml", appOf(name, 1)}
	}
	web := plus(map[string]string{}, kustomized("web", "web")...)
	for name, tc := range map[string]struct {
		files map[string]string
		paths string
	}{
		"an optional add-on":       {plus(chartIn("chart", "web", ""), "log-shipper/a.yaml", daemonSetOf("shipper", "acme/shipper:1")), "chart log-shipper"},
		"overlays":                 {plus(web, "prod/kustomization.yaml", "resources: [../web]"), "prod web"},
		"manifests at the top":     {plus(web, "a.yaml", appOf("a", 1), "mkdocs.yml", "site_name: a"), "a.yaml web"},
		"a part that is left out":  {plus(plus(web, kustomized("old", "old")...), "kustomization.yaml", "resources: [web]"), "kustomization.yaml old"},
		"parts of a part":          {plus(plus(map[string]string{}, kustomized("apps/web", "web")...), "apps/kustomization.yaml", "resources: [web]"), "apps"},
		"nested plain directories": {plus(web, "k8s/a.yaml", appOf("a", 1), "k8s/prod/b.yaml", appOf("b", 1)), "k8s/a.yaml k8s/prod web"},
		"two clusters of Flux":     {bootstrapped(bootstrapped(map[string]string{}, "prod", 9), "staging", 2), "apps/base apps/prod apps/staging clusters/prod clusters/staging"},
		"an Application below it":  {plus(web, "argo/a.yaml", argoApp("web", ownSource("web", ""))), "argo web"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := helmPlannerOf(t, tc.files)
			got := p.ask("-f DIR" + doubling)
			got.expect(t, plugin.ExitUnknown, 0, undeployed)
			if paths := p.pathsIn(got.DoFirstCommand); paths != tc.paths || !strings.Contains(got.Summary, "no workload from "+p.dir+" is counted") {
				t.Fatalf("the command names %q, want %q: %s", paths, tc.paths, got.Summary)
			}
			for path := range strings.FieldsSeq(tc.paths) { // whatever the user prunes, the rest gets a count
				if alone := p.ask("-f DIR/" + path + doubling); alone.code != plugin.ExitOK || alone.Verdict.Pulls == 0 {
					t.Errorf("%s alone exits with code %d: %s", path, alone.code, alone.Summary)
				}
			}
		})
	}
}

func TestWhatNothingDeploysCanBeAccepted(t *testing.T) {
	t.Parallel()
	p := plannerOf(t, map[string]string{"web.yaml": appOf("web", 2), "examples/a/kustomization.yaml": "resources: [a.yaml]", "examples/a/a.yaml": appOf("a", 9)})
	got := p.ask("-f DIR --accept DIR/examples" + doubling)
	got.expect(t, plugin.ExitOK, 2, "")
	if !strings.HasPrefix(got.Summary, "The counted pulls succeed") {
		t.Errorf("the verdict does not say that it leaves something out: %s", got.Summary)
	}
}

func TestABootstrappedClusterOfFluxIsOnePath(t *testing.T) {
	t.Parallel()
	p := plannerOf(t, bootstrapped(bootstrapped(map[string]string{}, "prod", 9), "staging", 2))
	for _, paths := range []string{"DIR/clusters/prod", "DIR/clusters/prod/flux-system", "DIR/apps/base -f DIR/apps/prod -f DIR/clusters/prod"} {
		p.ask("-f "+paths+doubling).expect(t, plugin.ExitOK, 9+1, "")
	}
	if got := p.ask("-f DIR/clusters/staging" + doubling); !strings.Contains(got.Summary, ". This covers 2 workloads from "+p.dir+"/clusters/staging.") {
		t.Errorf("the verdict does not say what it covers: %s", got.Summary)
	}
}

// The Application of the shop is applied by hand. 32 replicas become 160, which takes 128 pulls.
func TestASecondEntryPointIsNotLost(t *testing.T) {
	t.Parallel()
	app := func(name, path string) string {
		return argoApp(name, ownSource(path, "")+", destination: {name: in-cluster, namespace: "+name+"}")
	}
	p := plannerOf(t, map[string]string{
		".git/config":                  "url = https://git.test/acme/shop.git",
		"bootstrap/kustomization.yaml": "resources: [root.yaml]", "bootstrap/root.yaml": app("root", "applications"),
		"applications/bootstrap.yaml": app("bootstrap", "bootstrap"), "applications/dns.yaml": app("dns", "platform/dns"),
		"platform/dns/dns.yaml":        podsOf("Deployment", "dns", "replicas: 2,", ""),
		"shop/argo/kustomization.yaml": "resources: [application.yaml]", "shop/argo/application.yaml": app("shop", "shop/prod"),
		"shop/prod/kustomization.yaml": "resources: [web.yaml]", "shop/prod/web.yaml": podsOf("Deployment", "web", "replicas: 30,", ""),
	})
	first := p.ask("-f DIR" + to200Nodes)
	first.expect(t, plugin.ExitUnknown, 0, undeployed)
	p.ask(first.DoFirstCommand).expect(t, plugin.ExitHold, 128, "")
}

func TestAWorkloadCountsOnceEvenIfAnApplicationDeploysIt(t *testing.T) {
	t.Parallel()
	app, web := argoApp("web", ownSource("web", "")+", destination: {namespace: shop}"), appOf("web", 16)
	p := plannerOf(t, map[string]string{
		".git/config": "url = https://git.test/acme/shop.git", "built.yaml": app + web, "stale.yaml": app + appOf("web", 3),
		"web/kustomization.yaml": "resources: [app.yaml, web.yaml]", "web/app.yaml": app, "web/web.yaml": web,
	})
	for _, flags := range []string{"-f DIR/built.yaml", "-k DIR/web", "-f DIR/web", "-f DIR/web/app.yaml -f DIR/web/web.yaml"} {
		p.ask(flags+doubling).expect(t, plugin.ExitOK, 16, "")
	}
	p.ask("-f DIR/stale.yaml"+doubling).expect(t, plugin.ExitUnknown, 16, "RedefinedWorkloads")
}

func TestOnlyOneDestinationClusterIsCounted(t *testing.T) {
	t.Parallel()
	p := plannerOf(t, map[string]string{
		"web/kustomization.yaml": "resources: [web.yaml]", "web/web.yaml": appOf("web", 1),
		"set.yaml": argoSet("generators: [{list: {elements: [{c: east, size: '2'}, {c: west, size: '6'}]}}]", "{{c}}",
			ownSource("web", "kustomize: {replicas: [{name: web, count: '{{size}}'}]}")+", destination: {name: '{{c}}'}"),
	})
	p.ask("-f DIR"+doubling).expect(t, plugin.ExitUnknown, 0, "SeveralClusters")
	p.ask("-f DIR --accept east"+doubling).expect(t, plugin.ExitOK, 6, "")
}

func TestAnApplicationSetForClustersIsNotCounted(t *testing.T) {
	t.Parallel()
	for _, generator := range []string{"clusters: {}", "matrix: {generators: [{list: {elements: [{a: b}]}}, {clusters: {}}]}"} {
		p := plannerOf(t, map[string]string{"web/web.yaml": appOf("web", 1), "set.yaml": argoSet("generators: [{"+generator+"}]", "{{name}}", ownSource("web", ""))})
		p.ask("-f DIR/set.yaml"+doubling).expect(t, plugin.ExitUnknown, 0, "UnrenderedManifests")
		p.expect(0, 0, "depends on the clusters of Argo CD", "argocd appset generate")
	}
}

func TestAnUnknownFormOfFluxIsNoGapInTheFiles(t *testing.T) {
	t.Parallel()
	p := plannerOf(t, map[string]string{"a.yaml": fluxRelease("chart: {kind: OCIRepository, spec: {url: 'oci://charts.test/queue', ref: {tag: 1.4.0}}}")})
	p.ask("-f DIR"+doubling).expect(t, plugin.ExitUnknown, 0, "UnrenderedManifests")
	if said := p.out.String(); !strings.Contains(said, "spec.chart.spec.url") || strings.Contains(said, "not in the files") || strings.Contains(said, "--values") {
		t.Errorf("the answer does not name the unknown field as the cause:\n%s", said)
	}
}
