package plugin_test

import (
	"encoding/base64"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/plugin"
	"github.com/pullpace/pace/plugin/cluster"
)

// leakCase is input in which SECRET stands for a secret. DIR stands for the directory of the files.
type leakCase struct {
	files    map[string]string
	commands []string
	// says is in the output of some command. It shows that the input was read, and that the place and the cause remain.
	says      string
	needsHelm bool
}

// readersOf returns the commands that read manifests, with each kind of output.
func readersOf(source string) []string {
	return []string{
		"plan " + source + " --nodes 3 --roll-out --html OUT/r.html --save OUT/s.yaml",
		"plan " + source + " --nodes 3 --roll-out -o json",
		"plan " + source + " --nodes 3 --roll-out -o wide",
		"simulate import " + source + " --nodes 3",
		"cost " + source,
		"cost " + source + " -o yaml",
		"prepull " + source + " --dry-run=client -o yaml",
	}
}

// inManifest is a case with a file beside a sound Deployment, so that there is a report to write.
func inManifest(text, says string) leakCase {
	files := map[string]string{"web.yaml": appOf("web", 2), "apps/api.yaml": text}
	return leakCase{files: files, commands: append(readersOf("-f DIR"), readersOf("-f DIR/web.yaml -f DIR/apps/api.yaml")...), says: says}
}

func inKustomization(text, says string) leakCase {
	files := map[string]string{"web.yaml": appOf("web", 2), "apps/api.yaml": appOf("api", 2), "apps/kustomization.yaml": "resources: [api.yaml]\n" + text}
	return leakCase{files: files, commands: append(readersOf("-f DIR"), "cost -k DIR/apps"), says: says}
}

func inChart(template, values, says string) leakCase {
	files := plus(chartIn("web", "web", ""), "web/templates/a.yaml", template, "web/values.yaml", "replicas: 1\n"+values, "api.yaml", appOf("api", 2))
	return leakCase{files: files, commands: readersOf("-f DIR/web -f DIR/api.yaml")[:3], says: says, needsHelm: true}
}

func inFile(text, command, says string) leakCase {
	return leakCase{files: map[string]string{"file": text}, commands: []string{command, command + " -o json"}, says: says}
}

func inCommand(command, says string) leakCase {
	return inFile(appOf("web", 2), command, says)
}

func leakCases() map[string]leakCase {
	const secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: db}\n"
	const scenario = "apiVersion: pullpace.dev/v1alpha1\nkind: Scenario\nmetadata: {name: a}\nspec:\n"
	const helmRepository = "---\n{apiVersion: source.toolkit.fluxcd.io/v1, kind: HelmRepository, metadata: {name: charts}, spec: {url: '%s'}}\n"
	fromRepository := fluxRelease("chart: {spec: {chart: web, sourceRef: {kind: HelmRepository, name: charts}}}")
	env := appOf("api", 2) + "        env:\n        - name: DATABASE\n"
	return map[string]leakCase{
		"a wrong indentation":    inManifest(env+"           value: postgres://app:SECRET@db/shop\n", "api.yaml: line 15: is not valid YAML: mapping values are not allowed"),
		"an open quote":          inManifest(secret+"stringData:\n  password: \"SECRET\n", "found unexpected end of stream while scanning a quoted scalar that starts in line 5"),
		"an alias":               inManifest(secret+"stringData: {password: *SECRET}", "line 4: is not valid YAML"),
		"a wrong tag":            inManifest(secret+"stringData: {password: !!int SECRET}", "cannot decode !!str"),
		"a mapping as a key":     inManifest(secret+"stringData: {[SECRET]: a}", "invalid map key"),
		"a null key":             inManifest(secret+"stringData: {~: SECRET}", "unsupported map key"),
		"broken JSON":            inManifest(`{"kind": "Secret" "stringData": {"password": "SECRET"}}`, "line 1: is not valid JSON"),
		"a missing space":        inManifest(appOf("api", 2)+"        env: [{name: A, value:SECRET}]\n", "put a space after the colon"),
		"an image with a login":  inManifest(daemonSetOf("api", "bot:SECRET@ghcr.io/acme/api:1"), `no image reference: "REDACTED@ghcr.io/acme/api:1"`),
		"a line after an image":  inManifest(appOf("api", 2)+"          PASSWORD=SECRET\n", "line 12: Deployment api: container c: no image reference"),
		"a token as a tag":       inManifest(env+"          value: api.telegram.org/bot123456:SECRET\n", "DATABASE"),
		"a login as an image":    inManifest(appOf("api", 2)+"        env: [{name: SIDECAR_IMAGE, value: 'bot:SECRET'}]\n", "SIDECAR_IMAGE"),
		"a token as an argument": inManifest(appOf("api", 2)+"        args: ['--image=hooks.test/a/SECRET:1']\n", "api"),
		"a token in a ConfigMap": inManifest("{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {image: 'hooks.test/a:SECRET'}}", "settings"),
		"an ordinary tag":        inManifest(env+"          value: quay.io/acme/runner:2.7.1\n", "quay.io/acme/runner:2.7.1"),
		"a PullBudget": inManifest("{apiVersion: pullpace.dev/v1alpha1, kind: PullBudget, metadata: {name: b}, spec: {registry: 'bot:SECRET@ghcr.io'}}",
			"must be a registry host"),
		"sound manifests": inManifest(env+"          value: SECRET\n---\n"+secret+
			`stringData: {.dockerconfigjson: '{"auths": {"https://bot:SECRET@ghcr.io": {"password": "SECRET"}}}'}`, "ghcr.io/acme/api:1"),

		"a chart repository": inManifest(fromRepository+fmt.Sprintf(helmRepository, "https://bot:SECRET@charts.test/a"), "https://charts.test/a"),
		"an OCI repository":  inManifest(fromRepository+fmt.Sprintf(helmRepository, "oci://bot:SECRET@charts.test/a"), "oci://charts.test/a"),
		"a Git repository":   inManifest(argoApp("api", "source: {repoURL: 'https://git.test/other.git?token=SECRET', path: api}"), "git.test/other.git"),
		"an ApplicationSet": inManifest(argoSet("goTemplate: true, generators: [{list: {elements: [{a: b}]}}]", "api",
			ownSource("api", "helm: {values: 'password: SECRET {{ .absent }}'}")), "{{ .absent }}"),
		"a literal":             inKustomization("secretGenerator: [{name: db, literals: [a=SECRET, SECRET]}]", "expected key=value"),
		"a generator":           inKustomization("secretGenerator: [{name: db, behavior: merge, literals: [a=SECRET]}]", "cannot merge or replace"),
		"a broken inline patch": inKustomization(`patchesStrategicMerge: ["stringData:\n  password: SECRET\n a: b"]`, "neither a file nor valid inline YAML"),
		"a replacement": inKustomization("secretGenerator: [{name: db, literals: [a=SECRET]}]\nreplacements: [{targets: [{select: {kind: Deployment}}], "+
			"source: {kind: Secret, fieldPath: data.a, options: {delimiter: ',', index: 1}}}]", "index 1 is out of bounds"),
		"an inline patch": inKustomization("patches: [{patch: 'password: SECRET'}]", "unable to parse SM or JSON patch"),

		"a template that fails":   inChart(`{{ fail (printf "%s is weak: %s" .Values.db.login (b64enc .Values.db.login)) }}`, "db: {login: SECRET}", "web/templates/a.yaml:1"),
		"a value that is no list": inChart("{{ range .Values.password }}{{ end }}", "password: SECRET", "range can't iterate"),

		"a scenario's syntax": inFile(scenario+"  a: [b, *SECRET]\n", "simulate DIR/file", "line 5: is not valid YAML"),
		"a scenario's host":   inFile(scenario+"  registries: [{name: a, host: 'bot:SECRET@ghcr.io', token:SECRET}]\n", "simulate DIR/file", "line 5: spec.registries[0]"),
		"a trace":             inFile(`{"run": {"at": "SECRET"}}`, "simulate replay DIR/file", "trace line 1"),
		"a kubeconfig":        inFile("users: [{name: a, user: {token: *SECRET}}]", "status --kubeconfig DIR/file", "an alias refers to no anchor"),
		"a kubeconfig's proxy": inFile("---\n{current-context: c, contexts: [{name: c, context: {cluster: c}}], "+
			"clusters: [{name: c, cluster: {server: 'https://unused.test', proxy-url: 'http://bot:SECRET/@proxy.test'}}]}", "status --kubeconfig DIR/file", "proxy-url"),

		"a URL as a file":   inCommand("plan -f DIR/file -f https://bot:SECRET@git.test/a.yaml --nodes 3 --roll-out", "git.test/a.yaml"),
		"an image's flag":   inCommand("cost deploy/api --image api=bot:SECRET@ghcr.io/acme/api:2", "is not an image reference"),
		"the server's flag": inCommand("cost -f DIR/file --server https://bot:SECRET@cluster.test", "--server=https://cluster.test"),
		"a cluster": {says: "blobs.test/layer", commands: []string{
			"doctor", "doctor -o json", "doctor -o yaml", "status", "status -o json", "explain pod/failing", "explain pod/failing -o json",
			"cost pod/failing", "audit", "audit -o json", "simulate import", "plan --roll-out --html OUT/r.html --save OUT/s.yaml",
		}},
	}
}

// objectsWith returns a node, a pull secret, and a pod whose pull fails at a signed URL, behind a proxy that repeats a header.
func objectsWith(secret string) []client.Object {
	const image = "ghcr.io/acme/api:1"
	waiting := &corev1.ContainerStateWaiting{
		Reason: "ErrImagePull",
		Message: `failed to pull and unpack image "` + image + `": Get "https://blobs.test/layer?X-Amz-Signature=` + secret + `": i/o timeout` +
			" - Server message: rejected header Authorization: Bearer " + secret,
	}
	return []client.Object{
		&corev1.Node{
			ObjectMeta: metav1.ObjectMeta{Name: "a"},
			Status:     corev1.NodeStatus{Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}},
		},
		&corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "login"},
			Type:       corev1.SecretTypeDockerConfigJson,
			Data:       map[string][]byte{corev1.DockerConfigJsonKey: []byte(`{"auths": {"ghcr.io": {"password": "` + secret + `" "`)},
		},
		&corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "failing"},
			Spec: corev1.PodSpec{
				NodeName:         "a",
				ImagePullSecrets: []corev1.LocalObjectReference{{Name: "login"}},
				Containers:       []corev1.Container{{Name: "c", Image: image, Env: []corev1.EnvVar{{Name: "PASSWORD", Value: secret}}}},
			},
			Status: corev1.PodStatus{
				Phase:             corev1.PodPending,
				ContainerStatuses: []corev1.ContainerStatus{{Name: "c", Image: image, State: corev1.ContainerState{Waiting: waiting}}},
			},
		},
	}
}

// formsOf returns the texts that would give a secret away. Libraries cut values short, so its beginning counts too.
func formsOf(secret string) []string {
	forms := []string{secret[:7], url.QueryEscape(secret)}
	for offset := range 3 { // the base64 of a longer text depends on where the secret begins
		forms = append(forms, base64.StdEncoding.EncodeToString([]byte(secret[offset:offset+6])))
	}
	return forms
}

func TestNoOutputHasACredential(t *testing.T) {
	t.Parallel()
	for name, tc := range leakCases() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			secret := "MadeUp0" + strings.NewReplacer(" ", "", "'", "").Replace(name)
			files := map[string]string{}
			for path, text := range tc.files {
				files[path] = strings.ReplaceAll(text, "SECRET", secret)
			}
			p := plannerOf(t, files)
			inCluster := plugin.ClusterEnv(t, objectsWith(secret)...)
			p.env.Connect = inCluster.Connect
			p.env.Registries = inCluster.Registries
			p.env.Now = inCluster.Now
			p.env.Tick = inCluster.Tick
			if strings.Contains(tc.commands[0], "--kubeconfig") {
				p.env.Connect = cluster.Connect // it fails before any request
			}
			if tc.needsHelm {
				p.env.Helm = plugin.HelmAt(realHelm(t, "v4"))
			}
			var all strings.Builder
			for _, command := range tc.commands {
				output := p.outputOf(strings.ReplaceAll(command, "SECRET", secret))
				all.WriteString(output)
				unwrapped := strings.Join(strings.Fields(output), "")
				for _, form := range formsOf(secret) {
					if i := strings.Index(unwrapped, form); i >= 0 {
						t.Errorf("%s shows the secret: %s", command, unwrapped[max(i-120, 0):i+len(form)])
						break
					}
				}
			}
			if !strings.Contains(strings.Join(strings.Fields(all.String()), " "), tc.says) {
				t.Errorf("no command says %q:\n%.1500s", tc.says, &all)
			}
		})
	}
}

// outputOf runs a command, and returns what it prints and what it writes to the directory OUT.
func (p *planner) outputOf(command string) string {
	p.t.Helper()
	out := p.t.TempDir()
	args := strings.Fields(command)
	for i, arg := range args {
		args[i] = strings.NewReplacer("DIR", p.dir, "OUT", out).Replace(arg)
	}
	code := p.run(args...)
	output := p.out.String() + p.err.String()
	if code == plugin.ExitUsage && strings.Contains(output, "--help") {
		p.t.Fatalf("%s does not run: %s", command, output)
	}
	written, err := os.ReadDir(out)
	if err != nil {
		p.t.Fatal(err)
	}
	for _, file := range written {
		text, err := os.ReadFile(filepath.Join(out, file.Name()))
		if err != nil {
			p.t.Fatal(err)
		}
		output += string(text)
	}
	return output
}
