package plugin_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pullpace/pace/plugin"
)

func TestOtherInstallersForbidAnAllClear(t *testing.T) {
	t.Parallel()
	one := map[string]string{"web.yaml": appOf("web", 1)}
	cases := map[string]repositoryCase{}
	for name, text := range map[string]string{
		"Makefile":                  "deploy:\n\t$(HELM) -n a upgrade \\\n\t  --install a vendor/a",
		"up.ps1":                    "helm install a oci://ghcr.io/acme/a",
		"scripts/cni.sh":            "kubectl apply -f https://example.test/cni.yaml",
		"scripts/pipe.sh":           "curl -s example.test/cni.yaml | kubectl apply -f -",
		"scripts/inline.sh":         "kubectl apply -f - <<E\nkind: DaemonSet\nE",
		"bin/mesh":                  "istioctl install -y",
		"Taskfile.yml":              "tasks: {a: {cmds: [helmfile -e prod apply]}}",
		".github/workflows/cd.yaml": "jobs: {a: {steps: [{run: helm upgrade --install a vendor/a}]}}",
		"ansible/site.yml":          "- tasks:\n  - kubernetes.core.helm:\n      name: a",
		"infra/index.ts":            `new k8s.helm.v3.Release("a", {})`,
		"infra/stack.py":            `cluster.add_helm_chart("a")`,
	} {
		cases[name] = repositoryCase{plus(one, name, text), 1, "UnreadFiles"}
	}
	for name, text := range map[string]string{
		"README":                    "helm install a vendor/a",
		"comment.sh":                "# helm install a vendor/a\necho 'then run helm install a vendor/a'",
		"local.sh":                  "helm repo update\nkubectl apply -f web.yaml",
		"scaffold.sh":               "cat > a.yaml <<E\nkind: HelmRelease\nE\nkubectl get pods",
		".github/workflows/ci.yaml": "jobs: {a: {steps: [{uses: helm/kind-action@v1}, {run: helm install a vendor/a}]}}",
		"main.go":                   `const hint = "helm install a vendor/a"`,
	} {
		cases[name] = repositoryCase{plus(one, name, text), 1, ""}
	}
	chart := chartIn("web", "web", "")
	cases["a chart of the input"] = repositoryCase{plus(chart, "up.sh", "helm upgrade --install a ./web --set image.tag=$TAG"), 1, ""}
	cases["with other pods"] = repositoryCase{plus(chart, "up.sh", "helm upgrade --install a ./web --set logs.enabled=true"), 1, "UnreadFiles"}
	cases["a release of its name"] = repositoryCase{plus(chart, "up.sh", "helm upgrade --install web vendor/web"), 1, "UnreadFiles"}
	checkAll(t, cases)
}

// reasonsOf returns why the parts of an input are not counted.
func reasonsOf(a answer) string {
	var reasons []string
	for _, e := range a.Input.NotCounted {
		reasons = append(reasons, e.Reason)
	}
	return strings.Join(reasons, "; ")
}

func TestAURLInAVariableIsAnObstacle(t *testing.T) {
	t.Parallel()
	for script, code := range map[string]int{"URL=https://downloads.example.com/agent.yaml": plugin.ExitUnknown, "URL=web.yaml": plugin.ExitOK} {
		p := plannerOf(t, map[string]string{"web.yaml": appOf("web", 2), "install.sh": "#!/bin/sh\n" + script + "\nkubectl apply -f \"$URL\""})
		if got := p.ask("-f DIR --nodes 150 --roll-out"); got.code != code {
			t.Errorf("%s: exit code %d, want %d", script, got.code, code)
		}
	}
}

// scriptCase is a file, with what it applies from outside the input.
type scriptCase struct{ name, text, want string }

func (tc scriptCase) check(t *testing.T) {
	t.Helper()
	p := plannerOf(t, map[string]string{
		"k8s/web.yaml": appOf("web", 1), "app/kustomization.yaml": "resources: [a.yaml]", "app/a.yaml": appOf("a", 1),
		"generated/.gitkeep": "", "agent.conf": "", "../other/web.yaml": appOf("other", 1), tc.name: tc.text,
	})
	want := ""
	if tc.want != "" {
		want = "applies " + tc.want + ", which is not among the input"
	}
	if got := reasonsOf(p.ask("-f DIR" + doubling)); got != want {
		t.Errorf("%s:\n%s\ngot  %q\nwant %q", tc.name, tc.text, got, want)
	}
}

func TestACommandAppliesTheInputOrIsAnObstacle(t *testing.T) {
	t.Parallel()
	// Each command is tried with a file of the input, and with a URL.
	for _, tc := range []struct{ name, text, line string }{
		{"up.sh", "kubectl apply -f FILE", "1"},
		{"up.sh", "#!/bin/sh\r\nkubectl -n a apply \\\r\n  -f FILE\r\n", "2"},
		{"up.sh", "kubectl create -f k8s --filename=FILE", "1"},
		{"up.sh", "oc replace -f k8s,FILE >/dev/null 2>&1", "1"},
		{"up.sh", "kapp deploy -a a -fFILE", "1"},
		{"up.sh", "export A='FILE' # a comment\nB=${A}\nif ! sudo \"$KUBECTL\" apply -f \"${B}\"; then exit; fi", "3"},
		{"up.sh", "A=k8s\n[ -n \"$1\" ] && A=FILE\nkubectl apply -f $A", "3"},
		{"up.sh", "for a in k8s/*.yaml FILE; do\n  kubectl apply -f \"$a\"\ndone", "2"},
		{"up.sh", "ALL=(-f k8s -f FILE)\nkubectl apply \"${ALL[@]}\"", "2"},
		{"up.sh", "RUN='kubectl --context a'\n$RUN create -f FILE", "2"},
		{"up.sh", "on() { kubectl \"$@\"; }\non apply -f FILE", "2"},
		{"up.sh", "log_and_run \"kubectl apply -f FILE\"", "1"},
		{"up.sh", "[ -n \"$1\" ] && DRY=--dry-run\n$CLIENT create $DRY -f FILE", "2"},
		{"up.sh", "kubectl \"$1\" -f FILE", "1"},
		{"up.sh", "echo \"at $(date): $(kubectl apply -f FILE)\"", "1"},
		{"up.sh", "echo \"one\ntwo\" && kubectl apply -f FILE", "2"},
		{"up.sh", "(cd app && ls); bash -c 'kubectl apply -f FILE'", "1"},
		{"up.sh", "bash <<E\nkubectl apply -f FILE\nE", "2"},
		{"up.sh", "case $1 in\n  up) kubectl apply -f FILE ;;\nesac", "2"},
		{"up.sh", "# minikube start\nmicrok8s.kubectl create -f FILE", "2"},
		{"up.sh", "cat FILE |\n  envsubst '$A' | kubectl apply -f -", "2"},
		{"up.sh", "envsubst < FILE > /tmp/a.yaml\nkubectl apply -f /tmp/a.yaml", "2"},
		{"up.sh", "kubectl apply -f <(sed s/a/b/ FILE)", "1"},
		{"up.ps1", "$Url = \"FILE\"\nkubectl.exe apply `\n  -f $Url", "2"},
		{"Makefile", "A ?= FILE\nup: ## kubectl apply -f a.yaml\n\tcd /tmp && ls\n\t@$(KUBECTL) apply -f $(A)", "4"},
		{"Makefile", "up:\n\tfor a in FILE; do \\\n\t  kubectl apply -f $$a; \\\n\tdone", "3"},
		{"Jenkinsfile", "// don't\nsteps { sh 'kubectl apply -f FILE' }", "2"},
		{"main.tf", "provisioner \"local-exec\" {\n  command = \"kubectl apply -f FILE\"\n}", "2"},
		{".github/workflows/cd.yaml", "env: {A: 'FILE'}\njobs:\n  a:\n    steps:\n    - run: |\n        ls\n        kubectl apply -f ${{ env.A }}", "7"},
		{".gitlab-ci.yml", "up:\n  script:\n  - >\n    kubectl apply\n    -f FILE", "4"},
		{"cloudbuild.yaml", "steps: [{name: kubectl, args: [apply, -f, 'FILE']}]", "1"},
		{"ansible/site.yml", "- tasks:\n  - kubernetes.core.k8s:\n      src: FILE", "3"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			scriptCase{tc.name, strings.ReplaceAll(tc.text, "FILE", "k8s/web.yaml"), ""}.check(t)
			scriptCase{tc.name, strings.ReplaceAll(tc.text, "FILE", "https://example.test/a.yaml"), "content from example.test in line " + tc.line}.check(t)
		})
	}
}

func TestWhatAScriptAppliesIsTraced(t *testing.T) {
	t.Parallel()
	const secret = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: $NAME\n"
	for text, want := range map[string]string{
		`kubectl apply -f "$(dirname "$0")/../k8s/web.yaml"`:                                        "",
		`D="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." &>/dev/null && pwd)"; kubectl apply -f $D/k8s`: "",
		`cd "$(git rev-parse --show-toplevel)/app" && kubectl apply -k .`:                           "",
		"kustomize build app | kubectl apply -f -":                                                  "",
		"kubectl create ns a --dry-run=client -o yaml | kubectl apply -f -":                         "",
		"kubectl create secret generic \"$A\" --from-file=a; kubectl create token $B":               "",
		"cat <<-E | kubectl apply -f -\n\t" + strings.ReplaceAll(secret, "\n", "\n\t") + "E":        "",
		"kubectl apply --dry-run=server -f $A; kubectl delete -f $A; kubectl logs -f $A":            "",
		"kubectl exec a -- db create -f a.sql; talosctl apply -f a.yaml; k3d registry create $A":    "",
		"helm plugin install $A; helm diff upgrade a b/c; retry 'helm upgrade failed'":              "",
		"cat <<E\nRun kubectl apply -f a.yaml\nE\nlog_info \"kubectl apply -f $A\"":                 "",
		"kubectl run a --rm -it --image=busybox":                                                    "",

		"kubectl apply -f ${URL}":                                          "${URL} in line 1",
		"kubectl apply -f ${1:-k8s}":                                       "content in line 1",
		"kubectl apply $FLAGS":                                             "$FLAGS in line 1",
		"A=k8s; read -r A; kubectl apply -f $A":                            "$A in line 1",
		"A=$A$A; kubectl apply -f $A":                                      "$A in line 1",
		"kubectl apply -f k8s/agent.yaml":                                  "k8s/agent.yaml in line 1",
		"kubectl apply -f agent.conf":                                      "agent.conf in line 1",
		"kubectl apply -f generated":                                       "generated in line 1",
		"kubectl apply -f ../other/web.yaml":                               "../other/web.yaml in line 1",
		"kubectl apply -f /k8s":                                            "/k8s in line 1",
		"kubectl apply -k k8s":                                             "k8s in line 1",
		"cd ../other; kubectl apply -f .":                                  ". in line 1",
		"git clone $A b; cd b; kubectl apply -f k8s":                       "k8s in line 1",
		"curl -o k8s/a.yaml $A; kubectl apply -f k8s":                      "the output of curl in line 1",
		"curl $A > k8s/web.yaml; kubectl apply -f k8s/web.yaml":            "the output of curl in line 1",
		"./render.sh | kubectl apply -f -":                                 "the output of render in line 1",
		"sed 's/replicas: 1/replicas: 9/' k8s/web.yaml | oc apply -f -":    "the output of sed in line 1",
		"kustomize build github.com/a/b | kubectl apply -f -":              "github.com/a/b in line 1",
		"helm template a vendor/a | kubectl apply -f -":                    "vendor/a in line 1",
		"kubectl create deploy a --image=a --dry-run | kubectl apply -f -": "the output of kubectl in line 1",
		"kubectl create deployment a --image=a":                            "a workload of its own in line 1",
		"kubectl apply -f -":                                               "its standard input in line 1",
		"ls | xargs -n1 kubectl apply -f":                                  "content in line 1",
		"kubectl apply -f - <<E\n" + secret + "---\n$MORE\nE":              "an inline manifest in line 1",
		"kubectl apply -f - <<E\n{apiVersion: a.test/v1, kind: Agent}\nE":  "an inline manifest in line 1",
	} {
		t.Run(text, func(t *testing.T) {
			t.Parallel()
			scriptCase{"scripts/up.sh", text, want}.check(t)
		})
	}
}

func TestTheValuesOfAChartAreAppliedToo(t *testing.T) {
	t.Parallel()
	with := func(text string) map[string]string { return plus(chartIn("web", "web", ""), "up.sh", text) }
	checkAll(t, map[string]repositoryCase{
		"of the input":         {with("CHART=web\nhelm upgrade -i a $CHART -n \"$NS\" -f web/values.yaml"), 1, ""},
		"from elsewhere":       {with("helm upgrade -i a web -f https://example.test/values.yaml"), 1, "UnreadFiles"},
		"a chart of a repo":    {with("helm install a web --repo https://example.test"), 1, "UnreadFiles"},
		"rendered for kubectl": {with("helm template web | kubectl apply -f -"), 1, ""},
	})
}

func TestNoCredentialOfAScriptIsShown(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"kubectl apply -f https://robot:hunter2@example.test/a.yaml",
		"kubectl apply -f https://hunter2:123/4@example.test/a.yaml",
		"T=hunter2; kubectl apply -f \"https://example.test/import/$T.yaml?token=$T\"",
		"kubectl apply -k robot:hunter2@example.test/a",
		"PASSWORD=\"a hunter2\" ./render.sh | kubectl apply -f -",
		"helm install a vendor/a --password hunter2",
		"T=hunter2; helm install a --new-secret-flag $T",
		"T=hunter2; kubectl apply -f $SERVER/import/$T.yaml",
	} {
		p := plannerOf(t, map[string]string{"web.yaml": appOf("web", 1), "up.sh": text})
		code := p.ask("-f DIR --save DIR/../saved.yaml" + doubling).code
		saved, err := os.ReadFile(filepath.Join(p.dir, "../saved.yaml"))
		if said := p.out.String() + p.err.String() + string(saved); err != nil || code != plugin.ExitUnknown || strings.Contains(said, "hunter2") {
			t.Errorf("%s: exit code %d, error %v, and the password is shown: %t", text, code, err, strings.Contains(said, "hunter2"))
		}
	}
}
