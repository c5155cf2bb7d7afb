package plugin

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// scenarioOfManifests returns what `plan` would simulate for some manifests.
func scenarioOfManifests(t *testing.T, manifests, flags string) scenario.Spec {
	t.Helper()
	h := repositoryHarness(t, map[string]string{"all.yaml": manifests})
	h.expect(h.run(strings.Fields("simulate import -f all.yaml --nodes 4 "+flags)...), ExitOK)
	s, err := scenario.Decode(h.out.Bytes())
	if err != nil {
		t.Fatalf("%v\n%s", err, &h.out)
	}
	return s.Spec
}

// assumedUnder returns the messages and objects of the assumptions with a code.
func assumedUnder(spec scenario.Spec, code string) (text string) {
	for _, a := range spec.Assumptions {
		if a.Code == code {
			text += a.Message + " " + strings.Join(a.Objects, "; ") + "\n"
		}
	}
	return text
}

// quotasOfImages returns the registry of each image, with the sizes of its quotas.
func quotasOfImages(spec scenario.Spec) map[string]string {
	all := map[string]string{}
	for _, image := range spec.Images {
		all[image.Name] = image.Registry
		r := spec.Registries[slices.IndexFunc(spec.Registries, func(r scenario.Registry) bool { return r.Name == image.Registry })]
		for _, l := range r.Limiters {
			all[image.Name] += fmt.Sprint(" ", l.Config().Limit)
		}
	}
	return all
}

func TestPlanKnowsTheLimitsOfRegistries(t *testing.T) {
	t.Parallel()
	// Each new node pulls the image of each DaemonSet.
	for flags, want := range map[string]struct {
		code int
		says string
	}{
		"inputs/hub-alias.yaml --nodes 40 --grow-to 160":              {ExitHold, "120 pulls are needed, and Docker Hub allows 100 an hour"},
		"repositories/hub-alias.yaml --nodes 40 --grow-to 200":        {ExitHold, "160 pulls are needed, and Docker Hub allows 100 an hour"},
		"inputs/hub-alias.yaml --nodes 40 --grow-to 160 --login=paid": {ExitHold, "120 pulls are needed, and registry.hub.docker.com allows 100 an hour"},
		"repositories/ecr-public.yaml --nodes 40 --grow-to 200":       {ExitHold, "(480 in total), and public.ecr.aws allows 1 a second"},
		"inputs/budget-ignored.yaml --nodes 40 --grow-to 160":         {ExitHold, "120 pulls are needed, and harbor.example.com allows 50 in 6 hours"},
		"inputs/registry-needs-itself.yaml --nodes 3 --replace-nodes": {ExitUnknown, "serves the images of its own pods"},
		"inputs/registry-needs-itself.yaml --nodes 3 --grow-to 6":     {ExitOK, "The pulls succeed"},
	} {
		t.Run(flags, func(t *testing.T) {
			t.Parallel()
			h := repositoryHarness(t, nil)
			code := h.run(strings.Fields("plan -f plugin/testdata/planning/" + flags)...)
			if code != want.code || !strings.Contains(said(h), want.says) {
				t.Errorf("exit code %d, want %d and %q in\n%s%s", code, want.code, want.says, &h.out, &h.err)
			}
		})
	}
}

// hostOfProfile returns a host that belongs to a known registry.
func hostOfProfile(p registries.Profile) string {
	if p.Host != "" {
		return p.Host
	}
	return strings.ReplaceAll(p.Manual.Hosts[0], "*", "acme")
}

func TestCostAndPlanAgreeOnWhichRegistriesPublishALimit(t *testing.T) {
	t.Parallel()
	for _, p := range registries.All() {
		t.Run(p.Name, func(t *testing.T) {
			t.Parallel()
			manifests := daemonSetOf("logs", hostOfProfile(p)+"/acme/logs:1")
			spec := scenarioOfManifests(t, manifests, "--grow-to 8")
			planSays := assumedUnder(spec, "PublishedRateLimit") + assumedUnder(spec, "KnownRateLimits")

			h := repositoryHarness(t, map[string]string{"all.yaml": manifests})
			h.env.Connect = withoutKubeconfig
			h.expect(h.run("cost", "-f", "all.yaml"), ExitOK)
			costKnows := !strings.Contains(h.out.String(), "none known")
			if planKnows := planSays != ""; costKnows != planKnows {
				t.Errorf("plan says %q, but cost -f says\n%s", planSays, &h.out)
			}
		})
	}
}

func TestEveryPublishedLimitIsAssumedWithItsSource(t *testing.T) {
	t.Parallel()
	for _, p := range registries.All() {
		host := hostOfProfile(p)
		manifests := daemonSetOf("logs", host+"/acme/logs:1")
		spec := scenarioOfManifests(t, manifests, "--grow-to 8")
		limiters, assumed := spec.Registries[0].Limiters, assumedUnder(spec, "PublishedRateLimit")
		switch {
		case p.Limit.Count == 0:
			if len(limiters) > 0 || assumed != "" {
				t.Errorf("%s publishes no number, but has %+v", host, limiters)
			}
			continue
		case len(limiters) != 1 || limiters[0].Limit != p.Limit.Count || limiters[0].Window != p.Limit.Window || (limiters[0].Counts == scenario.CountPull) != (p.Limit.Unit == registries.Pulls):
			t.Errorf("%s has %+v, want %s", host, limiters, p.Limit)
		case !strings.Contains(assumed, p.Sources[0].URL):
			t.Errorf("%s: the assumption lacks its source: %s", host, assumed)
		}
		if hidden := assumedUnder(scenarioOfManifests(t, manifests, "--grow-to 8 --anonymize"), "PublishedRateLimit"); strings.Contains(hidden, "https:") {
			t.Errorf("an anonymous scenario names its registry: %s", hidden)
		}
		cost := filesRegistries{}.of(host)
		if cost.Limit != p.Limit.Count && cost.RequestLimit != p.Limit.String() {
			t.Errorf("cost -f knows %+v of %s, want %s", cost, host, p.Limit)
		}
	}
}

func TestAliasesShareTheQuotaButNeitherCredentialsNorMirrors(t *testing.T) {
	t.Parallel()
	for _, alias := range append(registries.Of("docker.io").Aliases, "docker.io:443", "Registry.Hub.Docker.com") {
		spec := scenarioOfManifests(t, daemonSetOf("a", "acme/a:1")+daemonSetOf("b", alias+"/acme/b:1"), "--grow-to 8")
		if len(spec.Registries) != 1 || len(spec.Registries[0].Limiters) != 1 {
			t.Errorf("%s does not share the quota of docker.io: %+v", alias, spec.Registries)
		}
	}
	const own, n8n, hub = "docker.io/acme/a:1", "docker.n8n.io/acme/b:1", "registry.hub.docker.com/acme/c:1"
	manifests := daemonSetOf("a", own) + daemonSetOf("b", n8n) + daemonSetOf("c", hub)
	for flags, want := range map[string]map[string]string{
		"--login":                {own: "docker.io 200", n8n: "docker.n8n.io 100", hub: "docker.n8n.io 100"},
		"--login=paid":           {own: "docker.io", n8n: "docker.n8n.io 100", hub: "docker.n8n.io 100"},
		"--mirror docker.io":     {own: "docker.io 100", n8n: "docker.n8n.io 100", hub: "docker.n8n.io 100"},
		"--mirror docker.n8n.io": {own: "docker.io 100", n8n: "docker.n8n.io 100", hub: "docker.io 100"},
	} {
		if diff := cmp.Diff(want, quotasOfImages(scenarioOfManifests(t, manifests, "--grow-to 8 "+flags))); diff != "" {
			t.Errorf("%s (-want +got)\n%s", flags, diff)
		}
	}
	for _, flags := range []string{"", "--login", "--mirror docker.io"} {
		spec := scenarioOfManifests(t, daemonSetOf("b", n8n), "--grow-to 8 --outage docker.io "+flags)
		if len(spec.Faults) != 1 || spec.Faults[0].Outage.Registry != spec.Images[0].Registry || len(spec.Mirrors) > 0 {
			t.Errorf("%s: want an outage of the alias and no mirror, got %+v and %+v", flags, spec.Faults, spec.Mirrors)
		}
	}
}

// The steps are those of docs/registries.md.
func TestAnExemptImageCanBeDeclared(t *testing.T) {
	t.Parallel()
	files := map[string]string{"all.yaml": daemonSetOf("logs", "acme/logs:3.1") + daemonSetOf("proxy", "nginx:1")}
	if assumed := assumedUnder(scenarioOfManifests(t, files["all.yaml"], "--grow-to 8"), "ExemptImages"); !strings.HasSuffix(assumed, ". docker.io/acme/logs:3.1\n") {
		t.Errorf("want only the image that is not official, got %q", assumed)
	}
	plan, _ := planned(t, repositoryHarness(t, files), "-f all.yaml --nodes 1 --grow-to 61 --save saved.yaml")
	if plan.Verdict.Result != report.DoNotHold {
		t.Errorf("120 pulls give %s", plan.Verdict.Result)
	}
	files["saved.yaml"] = strings.Replace(files["saved.yaml"], `{name: "docker.io/acme/logs:3.1",`, `{name: "docker.io/acme/logs:3.1", exempt: true,`, 1)
	h := repositoryHarness(t, files)
	h.expect(h.run("simulate", "saved.yaml"), ExitOK)
	if !strings.Contains(said(h), "uses 60 of 100 pulls") {
		t.Errorf("want only the 60 pulls of nginx to count:\n%s", &h.out)
	}
}

// budgetFields returns the paths of all fields of a type, down to those of other packages' types.
func budgetFields(t reflect.Type, prefix string) (paths []string) {
	for f := range t.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		inner := f.Type
		if inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		if inner.Kind() == reflect.Struct && inner.PkgPath() == t.PkgPath() {
			paths = append(paths, budgetFields(inner, prefix+name+".")...)
		} else {
			paths = append(paths, prefix+name)
		}
	}
	return paths
}

func anyCertificate(t *testing.T) []byte {
	t.Helper()
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

func TestEveryFieldOfAPullBudgetAppliesOrIsNamed(t *testing.T) {
	t.Parallel()
	const fixed = "limit: {source: Fixed, pulls: 200, window: 6h}, "
	const login = "identity: Credentials, credentials: {secretName: hub}, "
	const selector = "{matchLabels: {a: b}}"
	// A row has the quotas that result, a field that the run with Pace gets, or the setting that is named as left out.
	rows := []struct{ fields, spec, flags, quotas, paced, named string }{
		{fields: "registry limit.source limit.pulls limit.window", spec: fixed, quotas: "200"},
		{spec: "limit: {source: Fixed, pulls: 70, window: 6h}, " + login, flags: "--login=paid", quotas: "70"},
		{spec: fixed, flags: "--login=paid", named: "limit"},
		{fields: "limit.rate limit.burst", spec: `limit: {source: Fixed, rate: "2", burst: 7}`, quotas: "7"},
		{fields: "limit.counts", spec: "limit: {source: Fixed, counts: Requests, pulls: 900, window: 1m}", quotas: "900", paced: `"counts":"Requests"`},
		{fields: "identity credentials.secretName", spec: login, quotas: "200", paced: `"secretName":"hub"`},
		{fields: "share.maxPerWindow", spec: fixed + "share: {maxPerWindow: 50}", quotas: "200 50"},
		{spec: "share: {maxPerWindow: 50}", flags: "--login", quotas: "200 50"},
		{spec: "share: {maxPerWindow: 50}", flags: "--login=paid", named: "share"},
		{spec: `limit: {source: Fixed, rate: "2", burst: 7}, share: {guard: 1}`, named: "share"},
		{fields: "share.guard", spec: "share: {guard: 3}", quotas: "100 97"},
		{fields: "share.fractionOfRemaining", spec: fixed + `share: {fractionOfRemaining: "0.29"}`, quotas: "200 58"},
		{spec: `share: {fractionOfRemaining: "0.1"}`, named: "share.fractionOfRemaining"},
		{fields: "upstreamOf", spec: "upstreamOf: [cache.example.com]", named: "upstreamOf"},
		{fields: "mirrors", spec: "mirrors: [cache.example.com]", named: "mirrors"},
		{fields: "peers", spec: "peers: Always", named: "peers"},
		{fields: "match.pullSecretNames", spec: "match: {pullSecretNames: [hub]}", named: "match"},
		{fields: "match.serviceAccounts", spec: "match: {serviceAccounts: [ci]}", named: "match"},
		{fields: "match.namespaceSelector", spec: "match: {namespaceSelector: " + selector + "}", named: "match"},
		{fields: "match.nodeSelector", spec: "match: {nodeSelector: " + selector + "}", named: "match"},
		{fields: "egress.name egress.nodeSelector", spec: "egress: {name: nat, nodeSelector: " + selector + "}", named: "egress"},
		{fields: "egress.perNode", spec: "egress: {perNode: true}", named: "egress"},
		{fields: "probe.repository", spec: "probe: {repository: acme/probe}", named: "probe"},
		{fields: "probe.endpoint", spec: `probe: {endpoint: "https://probe.example.com"}`, named: "probe"},
		{fields: "probe.caBundle", spec: fmt.Sprintf("probe: {caBundle: %q}", anyCertificate(t)), named: "probe"},
		{fields: "probe.tokenRealmHosts", spec: "probe: {tokenRealmHosts: [auth.example.com]}", named: "probe"},
		{fields: "probe.interval", spec: "probe: {interval: 45s}", paced: `"interval":"45s"`},
		{fields: "limit.learn", spec: "limit: {learn: false}", paced: `"learn":false`},
		{fields: "limit.maxInFlight", spec: "limit: {maxInFlight: 3}", paced: `"maxInFlight":3`},
		{fields: "reserve.percent reserve.rollback", spec: "reserve: {percent: 5, rollback: Auto}", paced: `"percent":5,"rollback":"Auto"`},
		{fields: "breaker.failurePercent breaker.base breaker.max", spec: "breaker: {failurePercent: 30, base: 10s, max: 50s}", paced: `"failurePercent":30,"base":"10s","max":"50s"`},
	}
	missing := sets.New(budgetFields(reflect.TypeFor[v1alpha1.PullBudgetSpec](), "")...)
	for _, row := range rows {
		missing.Delete(strings.Fields(row.fields)...)
		budget := "---\n{apiVersion: pullpace.dev/v1alpha1, kind: PullBudget, metadata: {name: hub}, spec: {registry: docker.io, " + row.spec + "}}\n"
		spec := scenarioOfManifests(t, daemonSetOf("logs", "acme/logs:1")+budget, "--grow-to 8 "+row.flags)
		if got := quotasOfImages(spec)["docker.io/acme/logs:1"]; row.quotas != "" && got != "docker.io "+row.quotas {
			t.Errorf("%s %s: the quotas are %q, want %s", row.spec, row.flags, got, row.quotas)
		}
		if got := v1alpha1.Mark(spec.Policies[1].Pace.Budgets); !strings.Contains(got, row.paced) {
			t.Errorf("%s: the run with Pace has %s, want %s", row.spec, got, row.paced)
		}
		if got := assumedUnder(spec, "PullBudgetSettings"); (got == "") != (row.named == "") || got != "" && !strings.HasSuffix(got, ". docker.io: "+row.named+"\n") {
			t.Errorf("%s %s: left out is %q, want %q", row.spec, row.flags, got, row.named)
		}
	}
	if len(missing) > 0 {
		t.Errorf("apply %v in plugin/capture/budgets.go or name them as left out, and add their rows", sets.List(missing))
	}
}

func TestARegistryThatNeedsItselfIsNamedHoweverItIsExposed(t *testing.T) {
	t.Parallel()
	object := func(apiVersion, kind, spec string) string {
		return fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {name: registry, namespace: infra}, spec: {%s}}\n", apiVersion, kind, spec)
	}
	registry := func(host, strategy string) string {
		return object("apps/v1", "Deployment", strategy+`selector: {matchLabels: {app: registry}}, template: {metadata: {labels: {app: registry}},
			spec: {containers: [{name: main, image: "`+host+`/library/registry:2", ports: [{containerPort: 5000, hostPort: 5001}]}]}}`)
	}
	service := object("v1", "Service", "type: LoadBalancer, clusterIP: 10.96.0.9, loadBalancerIP: 192.0.2.7, selector: {app: registry}, ports: [{port: 5000, nodePort: 30500}]")
	rule := func(host, service string) string {
		return "{host: " + host + ", http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: " + service + ", port: {number: 5000}}}}]}}"
	}
	const gatewayAPI, name = "gateway.networking.k8s.io/v1", "images.example.com"
	const backend = "rules: [{backendRefs: [{name: registry, port: 5000}]}]"
	for title, tc := range map[string]struct {
		host, routes, strategy, flags string
		harmless                      bool
	}{
		"node port":       {host: "node-1.example.com:30500"},
		"host port":       {host: "localhost:5001"},
		"cluster IP":      {host: "10.96.0.9:5000"},
		"load balancer":   {host: "192.0.2.7:5000"},
		"DNS name":        {host: "registry.infra.svc.cluster.local:5000"},
		"short DNS name":  {host: "registry.infra:5000"},
		"Ingress":         {host: name, routes: object("networking.k8s.io/v1", "Ingress", "rules: ["+rule(name, "registry")+"]")},
		"wildcard":        {host: name + ":8443", routes: object("networking.k8s.io/v1", "Ingress", "rules: ["+rule(`"*.example.com"`, "registry")+"]")},
		"HTTPRoute":       {host: name, routes: object(gatewayAPI, "HTTPRoute", "hostnames: ["+name+"], "+backend)},
		"Gateway":         {host: name, routes: object(gatewayAPI, "HTTPRoute", "parentRefs: [{name: registry}], "+backend) + object(gatewayAPI, "Gateway", "listeners: [{hostname: "+name+"}]")},
		"OpenShift Route": {host: name, routes: object("route.openshift.io/v1", "Route", "host: "+name+", to: {kind: Service, name: registry}")},
		"Traefik":         {host: name, routes: object("traefik.io/v1alpha1", "IngressRoute", "routes: [{match: \"Host(`"+name+"`)\", services: [{name: registry}]}]")},
		"Istio":           {host: name, routes: object("networking.istio.io/v1", "VirtualService", "hosts: ["+name+"], http: [{route: [{destination: {host: registry.infra.svc.cluster.local}}]}]")},
		"Contour":         {host: name, routes: object("projectcontour.io/v1", "HTTPProxy", "virtualhost: {fqdn: "+name+"}, routes: [{services: [{name: registry}]}]")},
		"Recreate":        {host: "localhost:5001", strategy: "strategy: {type: Recreate}, ", flags: "--roll-out"},
		"no pod stays":    {host: "localhost:5001", strategy: "strategy: {rollingUpdate: {maxUnavailable: 1}}, ", flags: "--roll-out"},

		"a rolling update":       {host: "localhost:30500", flags: "--roll-out", harmless: true},
		"a cache":                {host: "localhost:30500", flags: "--replace-nodes --mirror localhost:30500", harmless: true},
		"an image from outside":  {host: "ghcr.io", routes: object("networking.k8s.io/v1", "Ingress", "rules: ["+rule(name, "registry")+"]"), harmless: true},
		"another rule's Service": {host: name, routes: object("networking.k8s.io/v1", "Ingress", "rules: ["+rule(name, "other")+", "+rule("ui.example.com", "registry")+"]"), harmless: true},
	} {
		if tc.flags == "" {
			tc.flags = "--replace-nodes"
		}
		assumed := assumedUnder(scenarioOfManifests(t, registry(tc.host, tc.strategy)+service+tc.routes, tc.flags), "RegistryNeedsItself")
		if strings.HasSuffix(assumed, " registry\n") == tc.harmless {
			t.Errorf("%s: harmless is %t, but the assumption is %q", title, tc.harmless, assumed)
		}
	}
}
