package repository

import (
	"bytes"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/pullpace/pace/plugin/internal/manifest"
)

// Scripts, pipelines and programs install workloads too. Pace runs none of them, and only notices that they do.

var (
	// scriptFile matches the names of the files that are searched for installations, besides YAML.
	scriptFile = regexp.MustCompile(`(?i)^[^.]+$|^(Jenkins|Tilt|just|Make)file|\.((ba|z|fi)?sh|ps1|bat|cmd|mk|just|tf|tofu|hcl|bicep|py|[mc]?[jt]s|go|cs|rb|groovy)$`)
	// prose matches the names of documents among them.
	prose = regexp.MustCompile(`^(README|INSTALL|CHANGELOG|NOTES|TODO)`)

	// helmInstall matches a command of Helm that installs a chart, with its arguments.
	helmInstall = regexp.MustCompile(`(?i)\bhelm[3"')}]*\s+(?:--?[\w-]+(?:[= ]\S+)?\s+)*(?:secrets\s+)?(?:install|upgrade)\s+([^|;&\n]*)`)
	// otherInstall matches the other commands that install workloads from elsewhere.
	otherInstall = regexp.MustCompile(`(?i)\b(kubectl|oc|kapp)["')}]*\s[^\n]*\b(apply|create|deploy)\b[^\n]*\s(-[fk]|--filename|--kustomize)[= ]*["']?(https?://|github\.com/)` +
		`|(\b(curl|wget)\s|\bhelm template\s+\S+\s+[\w-]+/[\w-]+\s|\bkustomize\s[^\n]*(https?://|github\.com/))[^\n]*\|\s*(kubectl|oc)\s[^\n]*\b(apply|create)\b` +
		`|\bhelm(file|sman|wave)\s[^\n]*\b(apply|sync|up)\b|\b(istioctl|linkerd|cilium|velero|kumactl|consul-k8s)\s+(manifest\s+)?install\b`)
	// declaredInstall matches the resources of Terraform, the modules of Ansible and the constructs of Pulumi, the CDK and Tilt that
	// install charts or workloads.
	declaredInstall = regexp.MustCompile(`^resource "(helm_release|kubectl_manifest|kubernetes_(manifest|deployment|daemon|stateful|job|cron_job|pod))` +
		`|\b(kubernetes\.core|community\.kubernetes)\.helm:|^\s*chart_ref:|\bhelm(\.v[34]|v[34])?\.(New)?(Release|Chart)\(|\badd_?[hH]elm_?[cC]hart\(|\bhelm_(remote|resource)\(`)
	// inlineWorkload matches a workload in a script's here-document.
	inlineWorkload = regexp.MustCompile(`^\s*kind: *(Deployment|DaemonSet|StatefulSet|HelmRelease)\s*$`)
	// appliesInput matches a command that applies such a document.
	appliesInput = regexp.MustCompile(`(?i)\b(kubectl|oc)\b[^\n]*\b(apply|create)\b[^\n]*\s(-f|--filename)[= ]*-`)
	// onlyText matches a line that runs nothing.
	onlyText = regexp.MustCompile(`^\s*(#|//|\*|::|(?i:rem|@?echo|printf|write-host)\s[^|;&]*$|(- )?(name|description|desc):)`)
	// testCluster matches a command that creates a cluster for tests. Whatever follows is installed there.
	testCluster = regexp.MustCompile(`(?i)\b(kind|k3d)["')}]* (create cluster|cluster create)|\bminikube start|/kind-action|/setup-(kind|minikube)|/k3d-action`)
	// flagWithValue matches the common flags of Helm whose value is the next argument.
	flagWithValue = regexp.MustCompile(`^(-[fn]|--(values|namespace|set(-\w+)?|version|timeout|kube-context|kubeconfig|history-max))$`)
	// setsPods matches an argument of Helm that may switch pods on, or multiply them.
	setsPods = regexp.MustCompile(`(?i)--set(-\w+)?[= ]+\S*(replica\w*|count|enabled?|kind|mode)=`)
)

// passOverInstaller reports whether a file installs workloads that are not in the input, and if so gives it that outcome.
func (r *repository) passOverInstaller(f *file, text []byte) bool {
	name := filepath.Base(f.path)
	// The command in a manifest belongs to a pod that is counted, and the values of a chart often have instructions.
	isManifest := manifest.IsManifest(name) && (isManifestText(text) || manifest.IsValuesFile(f.path) || f.around.chart != "")
	if isManifest || prose.MatchString(name) || !mayInstall(text) || testCluster.Match(text) {
		return false
	}
	isShell := !slices.Contains([]string{".py", ".js", ".mjs", ".cjs", ".ts", ".go", ".cs", ".rb"}, filepath.Ext(name))
	for line := range strings.Lines(strings.ReplaceAll(string(text), "\\\n", " ")) {
		if onlyText.MatchString(line) {
			continue
		}
		isCommand := otherInstall.MatchString(line) || r.installsChart(f, line) || inlineWorkload.MatchString(line) && appliesInput.Match(text)
		if declaredInstall.MatchString(line) || isShell && isCommand {
			f.installs = true
			f.passOver(notCounted(manifest.Unread, "installs workloads with another tool"))
			return true
		}
	}
	return false
}

// mayInstall spares most files the search.
func mayInstall(text []byte) bool {
	words := []string{"helm", "Helm", "HELM", "kube", "KUBE", "chart_ref", "install", "kapp", "oc "}
	return slices.ContainsFunc(words, func(word string) bool { return bytes.Contains(text, []byte(word)) })
}

// installsChart reports whether a command installs a chart that is not in the input, or one that is with other pods.
func (r *repository) installsChart(f *file, line string) bool {
	command := helmInstall.FindStringSubmatch(line)
	if command == nil {
		return false
	}
	chart := chartAmong(strings.Fields(command[1]))
	hasChart := func(dir string) bool {
		path := filepath.Join(dir, chart)
		return dir != "" && within(path, f.source.dir) && r.has(path, chartFile)
	}
	return chart == "" || !slices.ContainsFunc([]string{filepath.Dir(f.path), f.source.dir, f.source.top}, hasChart) || setsPods.MatchString(command[1])
}

// chartAmong returns the argument after the name of the release, or "".
func chartAmong(arguments []string) string {
	var positional []string
	for i := 0; i < len(arguments); i++ {
		switch argument := arguments[i]; {
		case !strings.HasPrefix(argument, "-"):
			positional = append(positional, strings.Trim(argument, `"'`))
		case flagWithValue.MatchString(argument):
			i++
		}
	}
	if len(positional) != 2 {
		return ""
	}
	return positional[1]
}
