package repository

import (
	"bytes"
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/pullpace/pace/plugin/internal/manifest"
	"github.com/pullpace/pace/plugin/view"
)

// Scripts and installers follow one rule: what they apply to a cluster is either among the input, or the file is not counted. This
// file finds their commands, and applied.go traces what each command applies.

var (
	// scriptFile matches the names of the files that are searched for installations, besides YAML.
	scriptFile = regexp.MustCompile(`(?i)^[^.]+$|^(Jenkins|Tilt|just|Make)file|\.((ba|z|k|fi)?sh|ps1|bat|cmd|mk|just|tf|tofu|hcl|bicep|py|[mc]?[jt]s|go|cs|rb|groovy)$`)
	// programFile matches those in which a command is more often a message than not.
	programFile = regexp.MustCompile(`\.(py|[mc]?[jt]s|go|cs|rb)$`)
	// recipeFile matches those that run each line in a new shell.
	recipeFile = regexp.MustCompile(`(?i)^(just|(GNU)?Make)file|\.(mk|just)$`)
	// prose matches the names of documents among them.
	prose = regexp.MustCompile(`^(README|INSTALL|CHANGELOG|NOTES|TODO)`)

	// declaredInstall matches the resources of Terraform, the modules of Ansible and the constructs of Pulumi, the CDK and Tilt that
	// install charts or workloads. Only those tools can tell what they apply.
	declaredInstall = regexp.MustCompile(`^resource "(helm_release|kubectl_manifest|kubernetes_(manifest|deployment|daemon|stateful|job|cron_job|pod))` +
		`|\b(kubernetes\.core|community\.kubernetes)\.helm:|^\s*chart_ref:|\bhelm(\.v[34]|v[34])?\.(New)?(Release|Chart)\(|\badd_?[hH]elm_?[cC]hart\(|\bhelm_(remote|resource)\(` +
		`|\byaml(\.?v2)?\.(New)?Config(File|Group)\(`)
	// ansibleApply matches the module of Ansible that applies manifests.
	ansibleApply = regexp.MustCompile(`^((kubernetes\.core|community\.kubernetes)\.)?k8s$`)
	// testCluster matches a command that creates a cluster for tests. Whatever follows is installed there.
	testCluster = regexp.MustCompile(`(?i)\b(kind|k3d)["')}]* (create cluster|cluster create)|\bminikube start|/kind-action|/setup-(kind|minikube)|/k3d-action`)

	// onlyText matches a line that runs nothing.
	onlyText = regexp.MustCompile(`^\s*(#|//|\*|::|(?i:rem|@?echo|printf|write-host)\s[^|;&]*$|(- )?(name|description|desc):)`)
	// printer matches a command that runs none of its arguments, even after a pattern of a case statement.
	printer = regexp.MustCompile(`(?i)^(\S+\) )?@?(echo|print(f|ln)?|cat|curl|grep|git commit|write-\w+|rem|::|\*|description` +
		`|log|(log[_:]*)?(debug|info|warn(ing)?|error|die|fail|fatal|usage))([ (]|$)`)
	// textField matches the fields of YAML whose values are for people.
	textField = regexp.MustCompile(`(?i)^((display)?name|desc(ription)?|summary|title|message|msg|body|label|placeholder|help|text|notes?)$`)
	// argumentsField matches those that may list the words of one command, with or without its program.
	argumentsField = regexp.MustCompile(`^(command|args|argv)$`)
	// variablesField matches those that set variables.
	variablesField = regexp.MustCompile(`^(env|environment|variables|vars)$`)
)

// passOverInstaller reports whether a file applies anything that is not in the input, and if so gives it that outcome.
func (r *repository) passOverInstaller(f *file, text []byte) bool {
	name := filepath.Base(f.path)
	// The command in a manifest belongs to a pod that is counted, and the values of a chart often have instructions.
	isManifest := manifest.IsManifest(name) && (isManifestText(text) || manifest.IsValuesFile(f.path) || f.around.chart != "" && !f.around.ofTool)
	if isManifest || prose.MatchString(name) || !mayInstall(string(text)) {
		return false
	}
	text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
	reason := ""
	if line := lineThatRuns(declaredInstall, text); line > 0 {
		reason = fmt.Sprintf("installs workloads with another tool in line %d", line)
	} else if !programFile.MatchString(name) {
		reason = r.newScript(f).check(text)
	}
	if reason == "" || lineThatRuns(testCluster, text) > 0 {
		return false
	}
	f.installs = true
	f.passOver(notCounted(manifest.Unread, reason))
	return true
}

// mayInstall spares most texts the search.
func mayInstall(text string) bool {
	words := []string{"helm", "Helm", "HELM", "kube", "KUBE", "k8s", "chart_ref", "install", "apply", "create", "replace", "kapp", "oc "}
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
}

// lineThatRuns returns the first line that matches and is no comment or message, or 0.
func lineThatRuns(pattern *regexp.Regexp, text []byte) int {
	number := 0
	for line := range bytes.Lines(text) {
		if number++; pattern.Match(line) && !onlyText.Match(line) {
			return number
		}
	}
	return 0
}

// script is a file whose commands are followed in their order.
type script struct {
	*repository
	name      string
	variables *shellVariables
	homes     []string          // the directories in which it may be started
	dirs      []string          // those in which it may be now; none after it has changed to an unknown one
	written   map[string]string // by the files that it writes, what they have from outside the input
	depth     int               // of commands within commands
}

func (r *repository) newScript(f *file) *script {
	homes := []string{filepath.Dir(f.path), f.source.dir, cmp.Or(f.source.top, f.source.dir)}
	variables := &shellVariables{values: map[string][]string{}}
	return &script{repository: r, name: filepath.Base(f.path), variables: variables, homes: homes, dirs: homes, written: map[string]string{}}
}

// check returns why the script is not counted, or "". So do the functions that it calls.
func (s *script) check(text []byte) string {
	var root yaml.Node
	switch {
	case manifest.IsManifest(s.name) && !bytes.Contains(text, []byte("\n---")) && yaml.Unmarshal(text, &root) == nil:
		return s.checkYAML(&root)
	case recipeFile.MatchString(s.name):
		text = bytes.ReplaceAll(text, []byte("$$"), []byte("$"))
	case filepath.Ext(s.name) == ".ps1":
		text = bytes.ReplaceAll(text, []byte("`\n"), []byte("\\\n"))
	}
	return s.checkCommands(string(text), 1)
}

// checkYAML takes each text in a pipeline, a playbook or a file of tasks for commands.
func (s *script) checkYAML(n *yaml.Node) (reason string) {
	if n.Kind == yaml.ScalarNode {
		if n.Style == yaml.LiteralStyle || n.Style == yaml.FoldedStyle {
			return s.checkCommands(n.Value, n.Line+1)
		}
		return s.checkCommands(n.Value, n.Line)
	}
	if n.Kind == yaml.MappingNode {
		defer func(dirs []string) { s.dirs = dirs }(s.dirs)
		s.enterStep(n)
	}
	for i, child := range n.Content {
		switch {
		case n.Kind != yaml.MappingNode:
			reason = s.checkYAML(child)
		case i%2 == 0, textField.MatchString(n.Content[i-1].Value):
		case argumentsField.MatchString(n.Content[i-1].Value) && child.Kind == yaml.SequenceNode:
			words := view.Each(child.Content, func(word *yaml.Node) string { return word.Value })
			reason = cmp.Or(s.checkYAML(child), s.checkCommands("program "+strings.Join(words, " "), child.Line))
		case ansibleApply.MatchString(n.Content[i-1].Value):
			reason = cmp.Or(foreignIn(child.Line, s.appliedByAnsible(child)), s.checkYAML(child))
		default:
			reason = s.checkYAML(child)
		}
		if reason != "" {
			break
		}
	}
	return reason
}

// enterStep takes the variables and the directory that a job or a step sets.
func (s *script) enterStep(n *yaml.Node) {
	for i := 0; i+1 < len(n.Content); i += 2 {
		if values := n.Content[i+1]; variablesField.MatchString(n.Content[i].Value) && values.Kind == yaml.MappingNode {
			for j := 0; j+1 < len(values.Content); j += 2 {
				s.variables.add(values.Content[j].Value, cmp.Or(values.Content[j+1].Value, "$?"))
			}
		}
	}
	for _, path := range []string{"defaults.run.working-directory", "working-directory", "dir", "chdir", "args.chdir"} {
		if dir := yamlField(n, path); dir != nil {
			s.changeDir(dir.Value)
		}
	}
}

// yamlField returns the node at a path such as "args.chdir", or nil.
func yamlField(n *yaml.Node, path string) *yaml.Node {
	key, rest, isNested := strings.Cut(path, ".")
	for i := 0; n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		switch {
		case n.Content[i].Value != key:
		case isNested:
			return yamlField(n.Content[i+1], rest)
		default:
			return n.Content[i+1]
		}
	}
	return nil
}

func (s *script) checkCommands(text string, line int) string {
	commands := splitCommands(text, line)
	s.variables.learn(commands)
	for _, c := range commands {
		if c.beginsLine && s.depth == 0 && recipeFile.MatchString(s.name) {
			s.dirs = s.homes
		}
		if reason := s.checkCommand(c); reason != "" {
			return reason
		}
	}
	return ""
}

func (s *script) checkCommand(c *shellCommand) string {
	arguments := s.variables.arguments(c)
	s.noteEffects(c, arguments)
	whole := strings.Join(c.words, " ")
	if printer.MatchString(whole) && !runsInput(c) {
		return s.checkSubstitutions(whole, c.line)
	}
	reason := foreignIn(c.line, s.applied(c, arguments))
	// Quotations and documents may be commands too, as for sh -c and ssh.
	for _, group := range groupsIn(whole) {
		reason = cmp.Or(reason, s.checkNested(group, c.line))
	}
	if isManifestText([]byte(c.document)) {
		return reason
	}
	return cmp.Or(reason, s.checkNested(c.document, c.line+1))
}

func (s *script) checkSubstitutions(text string, line int) (reason string) {
	for start := strings.Index(text, "$("); start >= 0 && reason == ""; start = strings.Index(text, "$(") {
		inside, length := groupAt(text[start+1:])
		reason = s.checkNested(inside, line)
		text = text[start+1+length:]
	}
	return reason
}

// runsInput reports whether the text that a command prints may be run: by the next command, or as a script that it writes.
func runsInput(c *shellCommand) bool {
	return c.isPiped || strings.HasSuffix(unquoted(c.output), ".sh")
}

// checkNested checks commands that have a shell of their own.
func (s *script) checkNested(text string, line int) string {
	const deepest = 16
	switch {
	case !strings.Contains(text, " ") || !mayInstall(text):
		return ""
	case s.depth == deepest:
		return fmt.Sprintf("has commands in line %d that are nested too deeply to read", line)
	}
	nested := *s
	nested.depth++
	return nested.checkCommands(text, line)
}

// foreignIn returns the reason for something from outside the input, or "" for nothing.
func foreignIn(line int, foreign string) string {
	if foreign == "" {
		return ""
	}
	return fmt.Sprintf("applies %s in line %d, which is not among the input", foreign, line)
}
