package plugin_test

import (
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"

	"github.com/pullpace/pace/plugin"
)

// chartIn returns the files of a chart with one Deployment, which has one replica by default.
func chartIn(dir, name, dependencies string) map[string]string {
	return map[string]string{
		dir + "/Chart.yaml":          "apiVersion: v2\nname: " + name + "\nversion: 1.0.0\nkubeVersion: '>=1.30.0'\ndependencies: [" + dependencies + "]",
		dir + "/values.yaml":         "replicas: 1",
		dir + "/templates/app.yaml":  appOf(name, "{{ .Values.replicas }}"),
		dir + "/templates/test.yaml": "{apiVersion: v1, kind: Pod, metadata: {name: t, annotations: {helm.sh/hook: test}}, spec: {containers: [{name: c, image: '?'}]}}",
	}
}

func plusChart(files map[string]string, dir, name, dependencies string) map[string]string {
	for path, text := range chartIn(dir, name, dependencies) {
		files = plus(files, path, text)
	}
	return files
}

func fluxRelease(spec string) string {
	return "---\n{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: web}, spec: {" + spec + "}}\n"
}

func TestLocalChartsAreRenderedWithTheirValues(t *testing.T) {
	t.Parallel()
	helm, web := realHelm(t, "v4"), chartIn("web", "web", "")
	const inGit = "chart: {spec: {chart: ./web, sourceRef: {kind: GitRepository, name: flux-system}, valuesFiles: [web/values.yaml, sizes/three.yaml]}}"
	sized := plus(web, "sizes/three.yaml", "replicas: 3")
	for name, tc := range map[string]repositoryCase{
		"a chart":                {plus(web, "web/ci/big-values.yaml", "replicas: 9", "web/tests/pod.yaml", appOf("fixture", 9)), 1, ""},
		"a subchart":             {plusChart(web, "web/charts/db", "db", ""), 2, ""},
		"one beside it":          {plusChart(chartIn("web", "web", "{name: db, version: 1.0.0, repository: 'file://../db'}"), "db", "db", ""), 2, ""},
		"one that is not built":  {chartIn("web", "web", "{name: db, version: 1.0.0, repository: 'https://charts.test'}"), 1, "RemoteSources"},
		"one that is disabled":   {plus(chartIn("web", "web", "{name: db, repository: 'https://charts.test', condition: db.enabled}"), "web/values.yaml", "{replicas: 2, db: {enabled: false}}"), 2, ""},
		"a chart that fails":     {plus(web, "web/templates/a.yaml", `{{ required "set a host" .Values.host }}`), 0, "UnrenderedCharts"},
		"a link that leaves":     {plus(web, "../secret", "a", "web/files/a", "-> ../../../secret"), 0, "UnrenderedCharts"},
		"values of environments": {plus(web, "web/values-prod.yaml", "replicas: 4"), 1, ""},
		"in a kustomization":     {plusChart(map[string]string{"kustomization.yaml": "helmCharts: [{name: web, valuesInline: {replicas: 5}}]"}, "charts/web", "web", ""), 5, ""},
		"of Flux":                {plus(sized, "release.yaml", fluxRelease(inGit)), 3, ""},
		"with a ConfigMap": {plus(sized, "release.yaml", fluxRelease(inGit+", valuesFrom: [{kind: ConfigMap, name: v}]")+
			"---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: v}, data: {values.yaml: '{replicas: 6, image: ghcr.io/acme/web:1}'}}"), 6, ""},
		"with an encrypted Secret": {plus(sized, "release.yaml", fluxRelease(inGit+", valuesFrom: [{kind: Secret, name: v}]")+
			"---\n{apiVersion: v1, kind: Secret, metadata: {name: v}, stringData: {values.yaml: 'ENC[AES256_GCM,data:a]'}, sops: {}}"), 3, "UnknownValues"},
		"with a post-renderer": {plus(sized, "release.yaml", fluxRelease(inGit+", postRenderers: [{exec: {}}]")), 3, "UnknownValues"},
		"of Argo CD":           {plus(web, "web/values-dev.yaml", "replicas: 9", "app.yaml", argoApp("web", ownSource("web", "helm: {parameters: [{name: replicas, value: '7'}]}"))), 7, ""},
		"with two sources": {plus(sized, "app.yaml", argoApp("web", "sources: [{repoURL: 'https://git.test/acme/shop', ref: own}, "+
			"{repoURL: 'https://git.test/acme/shop', path: web, helm: {valueFiles: [$own/sizes/three.yaml]}}]")), 3, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := plannerOf(t, tc.files)
			p.env.Helm = plugin.HelmAt(helm)
			before := filesIn(t, p.dir)
			tc.check(t, p)
			if after := filesIn(t, p.dir); !slices.Equal(before, after) {
				t.Errorf("the repository had %v, and has %v", before, after)
			}
		})
	}
	p := plannerOf(t, plus(web, "web/values-prod.yaml", "replicas: 4", "mine.yaml", "replicas: 8"))
	p.env.Helm = plugin.HelmAt(helm)
	p.ask("-f DIR/web --values DIR/web/values-prod.yaml"+doubling).expect(t, plugin.ExitOK, 4, "")
	p.ask("-f DIR/web --values DIR/mine.yaml"+doubling).expect(t, plugin.ExitOK, 8, "")
}

func TestAChartIsNotCountedWithoutHelm(t *testing.T) {
	t.Parallel()
	p := plannerOf(t, chartIn("web", "web", ""))
	p.ask("-f DIR/web"+doubling).expect(t, plugin.ExitUnknown, 0, "UnrenderedCharts")
	p.expect(plugin.ExitUnknown, plugin.ExitUnknown, "install Helm")
}

// One server is both an OCI registry and a Helm repository. The test is not parallel, because Helm takes its directories from
// the environment.
func TestRemoteChartsAreFetchedOnlyWithTheFlag(t *testing.T) {
	for _, major := range []string{"v3", "v4"} {
		helm, packed := plugin.HelmAt(realHelm(t, major)), t.TempDir()
		for _, name := range []string{"HELM_CACHE_HOME", "HELM_CONFIG_HOME", "HELM_DATA_HOME", "DOCKER_CONFIG"} {
			t.Setenv(name, t.TempDir())
		}
		var requests atomic.Int32
		mux := http.NewServeMux()
		mux.Handle("/v2/", registry.New(registry.Logger(log.New(io.Discard, "", 0))))
		mux.Handle("/", http.FileServer(http.Dir(packed)))
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			requests.Add(1)
			mux.ServeHTTP(w, r)
		}))
		defer server.Close()
		oci := "oci://" + server.Listener.Addr().String() + "/charts"
		for _, args := range [][]string{
			{"package", filepath.Join(plannerOf(t, chartIn("db", "db", "")).dir, "db"), "--destination", packed},
			{"repo", "index", packed, "--url", server.URL},
			{"push", filepath.Join(packed, "db-1.0.0.tgz"), oci, "--plain-http"},
		} {
			if _, err := helm(t.Context(), nil, args...); err != nil {
				t.Fatalf("helm %v: %v", args, err)
			}
		}
		source := func(kind, spec string) string {
			return "---\n{apiVersion: source.toolkit.fluxcd.io/v1, kind: " + kind + ", metadata: {name: s}, spec: {" + spec + "}}\n"
		}
		const fromRepository = "chart: {spec: {chart: db, version: 1.x, sourceRef: {kind: HelmRepository, name: s}}}, values: {replicas: 4}"
		for name, files := range map[string]map[string]string{
			"a Helm repository": {"a.yaml": fluxRelease(fromRepository), "sources/s.yaml": source("HelmRepository", "url: '"+server.URL+"'")},
			"an OCI registry":   {"a.yaml": fluxRelease(fromRepository) + source("HelmRepository", "type: oci, insecure: true, url: '"+oci+"'")},
			"an OCIRepository":  {"a.yaml": fluxRelease("chartRef: {kind: OCIRepository, name: s}, values: {replicas: 4}") + source("OCIRepository", "insecure: true, ref: {tag: 1.0.0}, url: '"+oci+"/db'")},
			"Argo CD":           {"a.yaml": argoApp("db", "source: {repoURL: '"+server.URL+"', chart: db, targetRevision: 1.0.0, helm: {values: 'replicas: 4'}}")},
			"kustomize":         {"kustomization.yaml": "helmCharts: [{name: db, repo: '" + server.URL + "', valuesFile: v.yaml}]", "v.yaml": "replicas: 4"},
			"a dependency": plus(chartIn("web", "web", "{name: db, version: 1.x, repository: '"+server.URL+"'}"), "web/values.yaml", "{replicas: 1, db: {replicas: 3}}",
				"web/values.schema.json", `{"$ref": "`+server.URL+`/schema.json"}`),
		} {
			t.Run(major+" "+name, func(t *testing.T) {
				p := plannerOf(t, files)
				p.env.Helm = helm
				requests.Store(0)
				first := p.ask("-f " + filepath.Join("DIR", map[string]string{"a dependency": "web"}[name]) + doubling)
				if first.codes() != "RemoteSources" || requests.Load() > 0 || !strings.HasSuffix(first.DoFirstCommand, " --fetch") {
					t.Fatalf("after %d requests, the command is %q, and these are not counted: %+v", requests.Load(), first.DoFirstCommand, first.Input.NotCounted)
				}
				p.ask(first.DoFirstCommand).expect(t, plugin.ExitOK, 4, "")
			})
		}
		p := plannerOf(t, map[string]string{"a.yaml": argoApp("db", "source: {repoURL: '"+server.URL+"', chart: none}")})
		p.env.Helm = helm
		p.ask("-f DIR --fetch"+doubling).expect(t, plugin.ExitUnknown, 0, "UnrenderedCharts")
	}
}
