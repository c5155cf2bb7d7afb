package plugin_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pullpace/pace/plugin"
)

func objectOf(version, kind, rest string) string {
	return fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {name: a}, %s}\n", version, kind, rest)
}

// operatorOf returns a Deployment with one replica.
func operatorOf(image, container, pod string) string {
	return objectOf("apps/v1", "Deployment", fmt.Sprintf("spec: {template: {spec: {containers: [{name: c, image: 'ghcr.io/acme/%s:1', %s}], %s}}}", image, container, pod))
}

func checkAll(t *testing.T, cases map[string]repositoryCase) {
	t.Helper()
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tc.check(t, helmPlannerOf(t, tc.files))
		})
	}
}

// Each case stands beside one that differs in what could start a pod.
func TestOnlyWhatMayStartPodsIsAnObstacle(t *testing.T) {
	t.Parallel()
	one := map[string]string{"web.yaml": appOf("web", 1)}
	with := func(text string) map[string]string { return plus(one, "more.yaml", text) }
	const secret = "{apiVersion: v1, kind: Secret, metadata: {name: a}, data: {a: 'ENC[AES256_GCM,data:a]'}, sops: {}}"
	decrypted := func(plugin, text string) map[string]string {
		return plus(one, "kustomization.yaml", "resources: [web.yaml]\ngenerators: [g.yaml]", "g.yaml", plugin, "a.enc.yaml", text)
	}
	ksops := objectOf("viaduct.ai/v1", "ksops", "files: [a.enc.yaml]")
	configured := func(config string) map[string]string {
		return map[string]string{
			"app/kustomization.yaml": "resources: [web.yaml]\ntransformers: [../config]", "app/web.yaml": appOf("web", 1),
			"config/kustomization.yaml": "resources: [a.yaml]", "config/a.yaml": config,
		}
	}
	checkAll(t, map[string]repositoryCase{
		"cloud resources": {with(objectOf("rds.services.k8s.aws/v1alpha1", "DBCluster", "spec: {replicas: 3}") +
			objectOf("run.cnrm.cloud.google.com/v1beta1", "RunService", "spec: {template: {containers: [{image: 'acme/a:1'}]}}")), 1, ""},
		"the add-on of a cluster": {with(objectOf("eks.services.k8s.aws/v1alpha1", "Addon", "spec: {}")), 1, "UnknownKinds"},
		"a routing policy":        {with(objectOf("gateway.nginx.org/v1alpha1", "SnippetsFilter", "spec: {}")), 1, ""},
		"the operator of a group": {with(objectOf("metallb.io/v1beta1", "MetalLB", "spec: {}")), 1, "UnknownKinds"},
		"an image in an alert":    {with(objectOf("monitoring.coreos.com/v1", "PrometheusRule", `spec: {expr: 'up{image="acme/a:1.0"}'}`)), 1, ""},
		"one in a ConfigMap":      {with(objectOf("v1", "ConfigMap", "data: {image: 'acme/a:1.0'}")), 1, "UncountedImages"},
		"one in user data":        {with(objectOf("karpenter.k8s.aws/v1", "EC2NodeClass", "spec: {userData: 'ctr image pull docker.io/acme/a:1.0'}")), 1, "UncountedImages"},
		"an official image":       {with(operatorOf("a", "args: ['--agent=fluentd:v1.17']", "")), 2, "UncountedImages"},

		"settings in JSON":       {plus(one, "app/app.json", `{"splash": {"image": "a.png"}}`), 1, ""},
		"those of Grafana":       {plus(one, "grafana/sources.yaml", "apiVersion: 1\ndatasources: []"), 1, ""},
		"a template of settings": {plus(one, "etc/prometheus.yml.j2", "scrape_interval: {{ interval }}"), 1, ""},
		"one that includes more": {plus(one, "etc/all.yml.j2", "a: b\n{% include 'agent' %}"), 1, "UnreadFiles"},
		"variables of Ansible":   {plus(one, "ansible/group_vars/all.yml", "$ANSIBLE_VAULT;1.1;AES256\n00"), 1, ""},
		"a manifest in a vault":  {plus(one, "ansible/files/agent.yml", "$ANSIBLE_VAULT;1.1;AES256\n00"), 1, "UnreadFiles"},

		"an encrypted Secret":     {decrypted(ksops, secret), 1, ""},
		"a generator of Secrets":  {decrypted(objectOf("viaduct.ai/v1", "ksops", "secretFrom: [{metadata: {name: a}, envs: [a.enc.yaml]}]"), "a: ENC[a]"), 1, ""},
		"an encrypted kind":       {decrypted(ksops, "{apiVersion: 'ENC[a]', kind: 'ENC[a]', sops: {}}"), 1, "UnrenderedManifests"},
		"a workload after it":     {decrypted(ksops, secret+"\n"+appOf("a", 9)), 1, "UnrenderedManifests"},
		"a directory of builtins": {configured(objectOf("builtin", "ReplicaCountTransformer", "replica: {name: web, count: 4}, fieldSpecs: [{kind: Deployment, path: spec/replicas}]")), 4, ""},
		"one of plugins":          {configured(objectOf("acme.test/v1", "Injector", "spec: {}")), 1, "UnrenderedManifests"},
		"one that names itself":   {plus(one, "kustomization.yaml", "resources: [web.yaml]\ngenerators: [.]"), 1, "UnrenderedManifests"},
	})
}

// The operator grows from 1 pod to 2. A helper pulls once for each pod that it can have.
func TestAWellKnownHelperIsCountedAtItsBound(t *testing.T) {
	t.Parallel()
	const solver = "args: ['--acme-http01-solver-image=quay.io/jetstack/cert-manager-acmesolver:v1.16.2'"
	const reloader = "args: ['--prometheus-config-reloader=quay.io/acme/prometheus-config-reloader:v1', '--thanos-default-base-image=quay.io/thanos/thanos:v1']"
	const mounted = "volumes: [{name: a, configMap: {name: a}}]"
	helperPod := objectOf("v1", "ConfigMap", "data: {helperPod.yaml: 'image: busybox'}")
	file := func(text string) map[string]string { return map[string]string{"all.yaml": text} }
	checkAll(t, map[string]repositoryCase{
		"three host names": {file(operatorOf("cert-manager-controller", solver+"]", "") + objectOf("cert-manager.io/v1", "Certificate", "spec: {dnsNames: [a, b]}") +
			objectOf("networking.k8s.io/v1", "Ingress", "spec: {tls: [{hosts: [c]}]}")), 1 + 3, ""},
		"a further image":     {file(operatorOf("cert-manager-controller", solver+", '--agent-image=acme/agent:1']", "")), 1 + 1, "UncountedImages"},
		"two sidecars":        {file(operatorOf("prometheus-operator", reloader, "") + objectOf("monitoring.coreos.com/v1", "Prometheus", "spec: {replicas: 3, image: 'quay.io/acme/prometheus:1'}")), 1 + 2*3, ""},
		"in a ConfigMap":      {file(operatorOf("local-path-provisioner", "", mounted) + helperPod), 1 + 1, ""},
		"of another operator": {file(operatorOf("node-operator", "", mounted) + helperPod), 1, "UncountedImages"},
		"that it never reads": {file(operatorOf("local-path-provisioner", "", "") + helperPod), 1, "UncountedImages"},
	})
}

func TestWhatAFailedCommandLeftIsNotCounted(t *testing.T) {
	t.Parallel()
	one := map[string]string{"web.yaml": appOf("web", 1)}
	cases := map[string]repositoryCase{
		"nothing":                  {plus(one, "agents.yaml", ""), 1, "EmptyInput"},
		"nothing in an overlay":    {plus(one, "agents.yaml", "\n", "kustomization.yaml", "resources: [web.yaml, agents.yaml]"), 1, "EmptyInput"},
		"empty settings elsewhere": {plus(one, "etc/local.yaml", ""), 1, ""},
		"an empty List":            {plus(one, "agents.yaml", "apiVersion: v1\nitems: []\nkind: List"), 1, "EmptyInput"},
		"a part of the output":     {plus(one, "agents.yaml", appOf("a", 2)+"Error: context deadline exceeded\n"), 3, "FailedCommands"},
		"settings for errors":      {plus(one, "a.yaml", "errorRate: 5", "b.yaml", "error:\n  title: a", "en.yaml", "title: a\nerror: Try again", "c.json", `{"error": "a"}`), 1, ""},
	}
	for _, text := range []string{
		`Error from server (NotFound): daemonsets.apps "a" not found`, "WARNING: the file is insecure\nError: repo a not found", "error: no objects passed to apply",
		"./render.sh: line 3: helm: command not found", "The connection to the server localhost:8080 was refused", "404: Not Found", "curl: (22) The requested URL returned error: 403",
		"kind: Status\napiVersion: v1\nstatus: Failure", "<!DOCTYPE html>\n<html></html>", "{\n  \"message\": \"Not Found\"\n}",
	} {
		cases[text] = repositoryCase{plus(one, "agents/all.yaml", text), 1, "FailedCommands"}
	}
	checkAll(t, cases)
}

func TestValuesAndVariablesAreNotOverlooked(t *testing.T) {
	t.Parallel()
	chart := plus(chartIn("web", "web", ""), "web/values.yaml", "{replicas: 1, service: {port: 80}}", "web/templates/a.yaml", "{{ if .Values.agent }}{{ end }}", "web/shop.yaml", "replicas: 5")
	argo := func(helm string) map[string]string {
		return plus(chart, "app.yaml", argoApp("shop", ownSource("web", "helm: {ignoreMissingValueFiles: true, "+helm+"}")))
	}
	flux := func(spec, chartSpec string) map[string]string {
		return plus(chart, "a.yaml", fluxRelease(spec+"chart: {spec: {chart: web, sourceRef: {kind: GitRepository, name: flux-system}, "+chartSpec+"}}"))
	}
	defaulted := func(postBuild string) map[string]string {
		return map[string]string{"web.yaml": appOf("web", 1), "a/a.yaml": appOf("a", "${A:=2}"), "k.yaml": fluxKustomization("a", "path: a, postBuild: {"+postBuild+"}")}
	}
	checkAll(t, map[string]repositoryCase{
		"the name of an Application":    {argo("valueFiles: ['$ARGOCD_APP_NAME.yaml']"), 5, ""},
		"a commit as a tag":             {argo("parameters: [{name: image.tag, value: '$ARGOCD_APP_REVISION'}]"), 1, ""},
		"a commit as a file":            {argo("valueFiles: ['${ARGOCD_APP_REVISION}.yaml']"), 1, "UnknownValues"},
		"an unknown variable":           {argo("valueFiles: ['${STAGE}.yaml']"), 1, "UnknownValues"},
		"a file that is really missing": {argo("valueFiles: [none.yaml]"), 1, ""},
		"a variable in a file of Flux":  {flux("", "ignoreMissingValuesFiles: true, valuesFiles: ['web/${STAGE}.yaml']"), 1, "UnknownValues"},
		"one in optional values":        {flux("valuesFrom: [{kind: ConfigMap, name: '${STAGE}', optional: true}], ", ""), 1, "UnknownValues"},

		"Flux without any variable": {defaulted("substitute: {}"), 1, "InvalidManifests"},
		"Flux that substitutes":     {defaulted("substituteStrategy: Always"), 3, ""},
	})
}

// The local Deployment gets 4 replicas in each case, although the kustomization also changes a remote one.
func TestLocalObjectsCountBesideARemoteBase(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(server.Close)
	patch := func(name string) string {
		return "---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: " + name + "}, spec: {replicas: 4}}\n"
	}
	const four = "replicas: [{name: web, count: 4}]\n"
	for name, changes := range map[string]string{
		"patches":       "namePrefix: a-\npatches: [{path: remote.yaml}, {path: local.yaml}]",
		"older patches": "patchesStrategicMerge: [both.yaml]",
		"replicas":      "replicas: [{name: remote, count: 9}, {name: web, count: 4}]",
		"a generator":   four + "configMapGenerator: [{name: remote, behavior: merge, literals: [a=b]}]",
		"a replacement": four + "replacements: [{source: {name: remote}, targets: [{select: {name: web}, fieldPaths: [metadata.name]}]}]",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files := map[string]string{"kustomization.yaml": "resources: [web.yaml, '" + server.URL + "/a.yaml']\n" + changes, "web.yaml": appOf("web", 1)}
			for name, text := range map[string]string{"remote.yaml": patch("remote"), "local.yaml": patch("web"), "both.yaml": patch("remote") + patch("web")} {
				if strings.Contains(changes, name) {
					files[name] = text
				}
			}
			p := plannerOf(t, files)
			p.ask("-f DIR"+doubling).expect(t, plugin.ExitUnknown, 4, "RemoteSources")
			p.ask("-f DIR --fetch"+doubling).expect(t, plugin.ExitUnknown, 4, "UnrenderedManifests")
		})
	}
}

// The counted DaemonSet pulls on 20 new nodes. That leaves 80 of Docker Hub's 100 pulls, for 4 more.
func TestCannotTellBeginsWithTheMargin(t *testing.T) {
	t.Parallel()
	p := plannerOf(t, map[string]string{
		"agent.yaml": daemonSetOf("agent", "acme/agent:1"), "a.jsonnet": "{}",
		"more.yaml": objectOf("acme.test/v1", "Agent", "spec: {}") + objectOf("autoscaling/v2", "HorizontalPodAutoscaler", "spec: {maxReplicas: 2, scaleTargetRef: {kind: Deployment, name: none}}") +
			argoApp("a", "source: {repoURL: 'https://charts.test', chart: a}"),
	})
	p.run("plan", "-f", p.dir, "--nodes", "20", "--grow-to", "40")
	said := strings.Join(strings.Fields(strings.ReplaceAll(p.out.String(), p.dir, "DIR")), " ")
	const begins = "Cannot tell whether the pulls succeed: the counted part uses 20 of 100 pulls at Docker Hub, which leaves 80, but not everything is counted. " +
		"This covers 1 workload from DIR. 4 further DaemonSets from Docker Hub would fit, but no more. not counted "
	if !strings.HasPrefix(said, begins) || strings.Count(p.out.String(), "\nnot counted ") != 3 || strings.Count(said, "kubectl pace") != 1 || strings.Contains(said, "or accept") {
		t.Errorf("want the margin, three obstacles and one step:\n%s", &p.out)
	}
	if strings.Contains(said, "autoscaler") {
		t.Errorf("it names an obstacle that matters less:\n%s", &p.out)
	}
	for flags, want := range map[string]string{" --grow-to 80": "0 false", " --grow-to 40 --login=paid": "10 true"} {
		margin := p.ask("-f DIR --nodes 20" + flags).Verdict.Margin
		if got := fmt.Sprint(*margin.DaemonSets, margin.AtLeast); got != want || margin.Pulls != nil {
			t.Errorf("%s: the margin in DaemonSets is %s, want %s", flags, got, want)
		}
	}
}

func TestNoDaemonSetIsMissedUnlessAllIsRead(t *testing.T) {
	t.Parallel()
	p := plannerOf(t, map[string]string{"web/a.yaml": appOf("web", 1), "agent.jsonnet": "{}"})
	for flags, want := range map[string]bool{"DIR/web": true, "DIR": false, "DIR --accept UnreadFiles": false} {
		p.ask("-f " + flags + doubling)
		if says := strings.Contains(strings.ToLower(p.out.String()), "no daemonset"); says != want {
			t.Errorf("-f %s: whether it says so is %t", flags, says)
		}
	}
}

// firstLine is standard error, and closes a channel at its first write.
type firstLine struct {
	once    sync.Once
	text    string
	written chan struct{}
}

func (f *firstLine) Write(text []byte) (int, error) {
	f.once.Do(func() {
		f.text = string(text)
		close(f.written)
	})
	return len(text), nil
}

func TestALongRenderingShowsItsProgress(t *testing.T) {
	t.Parallel()
	p := plannerOf(t, chartIn("web", "web", ""))
	stderr, ticks, began := &firstLine{written: make(chan struct{})}, make(chan time.Time), time.Now()
	var seconds atomic.Int64
	env := p.env
	env.Args = []string{"kubectl-pace", "plan", "-f", p.dir + "/web", "--nodes", "4", "--grow-to", "8"}
	env.Terminal = true
	env.Out = &p.out
	env.Err = stderr
	env.Now = func() time.Time { return began.Add(time.Duration(seconds.Load()) * time.Second) }
	env.Tick = func(time.Duration) (<-chan time.Time, func()) { return ticks, func() {} }
	env.Helm = func(ctx context.Context, _ []byte, _ ...string) ([]byte, error) {
		seconds.Store(2)
		select {
		case ticks <- began:
			<-stderr.written
		case <-time.After(time.Minute): // nothing shows progress
		}
		return []byte(appOf("web", 1)), nil
	}
	if code := plugin.Main(t.Context(), env); code != plugin.ExitOK || !strings.HasPrefix(stderr.text, "running for 2s, now rendering "+p.dir+"/web") {
		t.Errorf("exit code %d, and the first line is %q", code, stderr.text)
	}
}
