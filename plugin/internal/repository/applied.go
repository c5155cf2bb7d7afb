package repository

import (
	"cmp"
	"io/fs"
	"maps"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/pullpace/pace/plugin/internal/manifest"
)

// The methods in this file trace what a command applies. Each returns the first part that is from outside the input, in words for
// the account. It returns "" if all is among the input, or is known to have no pods.

var (
	// programName matches the name of the program in a word such as bin/helm3, $(HELM) or ${KUBECTL_BIN}.
	programName = regexp.MustCompile(`(?i)kubectl|[a-z]+`)
	// otherInstaller matches the commands of tools that bring their own manifests.
	otherInstaller = regexp.MustCompile(`(?i)\b(helm(?:file|sman|wave))\W* (?:.* )?-*(?:apply|sync|up)(?: |$)` +
		`|\b(istioctl|linkerd|cilium|velero|kumactl|consul-k8s)\W* (?:manifest )?install\b`)
	// setsPods matches an argument of Helm that may switch pods on, or multiply them.
	setsPods = regexp.MustCompile(`(?i)--set(-\w+)?[= ]+\S*(replica\w*|count|enabled?|kind|mode)=`)
	// podlessResource matches the resources that kubectl may create or copy without a pod.
	podlessResource = regexp.MustCompile(`^(secrets?|ns|namespace|cm|configmaps?|sa|serviceaccount|(cluster)?role(binding)?|service|svc|ingress|priorityclass)(/|$)`)
	// editsPods matches an edit that may change the number of pods.
	editsPods = regexp.MustCompile(`(?i)replica|kind`)
	// dryRunFlag matches the flags with which a command applies nothing.
	dryRunFlag = regexp.MustCompile(`^(--help|--dry-run(=(client|server|true))?)$`)
	// shellPrefix matches the words that may come before a program.
	shellPrefix = regexp.MustCompile(`^@?(sudo|env|\w+=.*)$`)
	// plainWord matches a path or a variable that can have no credentials.
	plainWord = regexp.MustCompile(`^[\w./\\*$(){} -]{1,80}$`)
)

func programOf(word string) string {
	return strings.ToLower(programName.FindString(strings.ReplaceAll(word[strings.LastIndexByte(word, '/')+1:], "microk8s.", "")))
}

// subcommand finds a program that is followed by one of some verbs. Any words may come before it, as sudo and xargs do.
func subcommand(arguments []string, isProgram func(word string) bool, verbs ...string) (verb string, rest []string) {
	followsProgram := false
	for i, word := range arguments {
		switch {
		case followsProgram && slices.Contains(verbs, word):
			return word, arguments[i+1:]
		case slices.Contains([]string{"exec", "plugin", "diff", "help"}, word): // they have verbs of their own
			followsProgram = false
		case !followsProgram:
			followsProgram = isProgram(word)
		}
	}
	return "", nil
}

// isProgram returns a test for the word that starts one of some programs.
func isProgram(names ...string) func(word string) bool {
	return func(word string) bool {
		return !strings.HasPrefix(word, "-") && slices.Contains(names, programOf(word))
	}
}

func isKubectl(word string) bool {
	return word == "k" || word == "kc" || isProgram("kubectl", "oc")(word)
}

func (s *script) applied(c *shellCommand, arguments []string) string {
	if slices.ContainsFunc(c.words, dryRunFlag.MatchString) { // a variable has that flag only in some runs
		return ""
	}
	if tool := otherInstaller.FindStringSubmatch(strings.Join(c.words, " ")); tool != nil {
		return "what " + strings.ToLower(tool[1]+tool[2]) + " installs"
	}
	if verb, rest := subcommand(arguments, isProgram("helm"), "install", "upgrade"); verb != "" {
		return s.chart(rest)
	}
	if verb, rest := subcommand(arguments, isProgram("kapp"), "deploy"); verb != "" {
		return s.manifests(c, rest)
	}
	switch verb, rest := subcommand(arguments, isKubectl, "apply", "create", "replace", "run"); {
	case verb == "":
		if i := slices.IndexFunc(arguments, isKubectl); i >= 0 && len(operands(arguments[i:])) == 2 && isUnknownWord(firstOperand(arguments[i+1:])) {
			return s.manifests(c, arguments[i:]) // the verb is a variable
		}
	case len(flagValues(rest, "--image")) > 0 && !slices.Contains(rest, "--rm"):
		return "a workload of its own"
	case verb == "run", podlessResource.MatchString(firstOperand(rest)):
		return ""
	case isUnknownWord(firstOperand(rest)): // it may have further flags
		return cmp.Or(s.manifests(c, rest), shown(firstOperand(rest), ""))
	default:
		return s.manifests(c, rest)
	}
	return s.appliedByWrapper(c, arguments)
}

// appliedByWrapper is for a function, an alias or a variable of any name, which may stand for kubectl or Helm.
func (s *script) appliedByWrapper(c *shellCommand, arguments []string) string {
	if i := slices.Index(arguments, "upgrade"); i > 0 && slices.Contains(arguments, "--install") {
		return s.chart(arguments[i+1:])
	}
	if i := slices.Index(arguments, "apply"); i > 0 && !slices.ContainsFunc(arguments[:i], isProgram("exec", "talosctl")) {
		return s.manifests(c, arguments[i+1:])
	}
	if len(arguments) > 1 && isUnknownWord(arguments[0]) && (arguments[1] == "create" || arguments[1] == "replace") {
		return s.manifests(c, arguments[2:])
	}
	return ""
}

func firstOperand(arguments []string) string { return cmp.Or(operands(arguments)...) }

// manifests traces the values of -f and -k.
func (s *script) manifests(c *shellCommand, arguments []string) (foreign string) {
	for _, list := range flagValues(arguments, "-f", "-Rf", "--filename", "--file") {
		if list == "-" || list == "/dev/stdin" {
			foreign = cmp.Or(foreign, s.inputOf(c))
			continue
		}
		foreign = cmp.Or(foreign, s.filesOf(list))
	}
	for _, dir := range flagValues(arguments, "-k", "--kustomize") {
		foreign = cmp.Or(foreign, s.path(dir, s.isKustomization))
	}
	return foreign
}

// filesOf traces an argument that names files.
func (s *script) filesOf(list string) (foreign string) {
	const longestCommand = 4096 // it bounds how deeply they nest
	if inside, isCommand := strings.CutPrefix(list, "<("); isCommand && len(inside) <= longestCommand {
		for _, c := range splitCommands(strings.TrimSuffix(inside, ")"), 0) {
			if !c.isPiped {
				foreign = cmp.Or(foreign, s.outputOf(c))
			}
		}
		return foreign
	}
	for name := range strings.SplitSeq(list, ",") {
		foreign = cmp.Or(foreign, s.path(name, s.hasManifests))
	}
	return foreign
}

// chart traces the arguments of helm install, upgrade or template.
func (s *script) chart(arguments []string) string {
	names := operands(arguments)
	isComplete := len(names) > 1 || slices.Contains(arguments, "-g") || slices.Contains(arguments, "--generate-name")
	switch {
	case !isComplete && !slices.ContainsFunc(names, func(name string) bool { return isUnknownWord(name) || strings.Contains(name, "/") }):
		return "" // a message such as "helm upgrade failed"
	case len(names) == 0, len(names) > 2, len(flagValues(arguments, "--repo")) > 0:
		return "a chart"
	}
	foreign := s.path(names[len(names)-1], func(dir string) bool { return s.has(dir, chartFile) })
	for _, list := range flagValues(arguments, "-f", "--values") {
		foreign = cmp.Or(foreign, s.filesOf(list))
	}
	if foreign == "" && setsPods.MatchString(strings.Join(arguments, " ")) {
		return "a setting for the pods of a chart"
	}
	return foreign
}

// inputOf traces the standard input of a command.
func (s *script) inputOf(c *shellCommand) string {
	const longestPipeline = 16
	switch {
	case c.document != "":
		return inlineManifests(c.document)
	case c.input != "":
		return s.filesOf(c.input)
	case c.previous != nil && c.position <= longestPipeline:
		return s.outputOf(c.previous)
	}
	return "its standard input"
}

// outputOf traces what a command prints.
func (s *script) outputOf(c *shellCommand) (foreign string) {
	arguments := s.variables.arguments(c)
	if verb, rest := subcommand(arguments, isProgram("helm"), "template"); verb != "" {
		return s.chart(append([]string{"--generate-name"}, rest...))
	}
	if verb, rest := subcommand(arguments, isProgram("kustomize", "kubectl", "oc"), "build", "kustomize"); verb != "" {
		return s.path(cmp.Or(firstOperand(rest), "."), s.isKustomization)
	}
	if _, rest := subcommand(arguments, isKubectl, "create", "get"); podlessResource.MatchString(firstOperand(rest)) {
		return ""
	}
	arguments = slices.DeleteFunc(arguments, isShellPrefix)
	if len(arguments) == 0 {
		return "the output of a command"
	}
	var files []string
	switch program := programOf(arguments[0]); {
	case program == "cat":
		files = operands(arguments[1:])
	case slices.Contains([]string{"envsubst", "sops", "kubeseal", "tee"}, program), program == "sed" && !slices.ContainsFunc(arguments, editsPods.MatchString):
		files = slices.DeleteFunc(operands(arguments[1:]), func(word string) bool {
			return program == "tee" || !slices.ContainsFunc(s.variables.expand(word), isManifestName)
		})
	default:
		return "the output of " + cmp.Or(program, "a command")
	}
	if len(files) == 0 {
		return s.inputOf(c)
	}
	for _, name := range files {
		foreign = cmp.Or(foreign, s.filesOf(name))
	}
	return foreign
}

func isShellPrefix(word string) bool { return shellPrefix.MatchString(word) }

func isManifestName(name string) bool { return manifest.IsManifest(name) || manifest.IsTemplate(name) }

// inlineManifests traces the text of a here-document.
func inlineManifests(text string) string {
	if manifest.HasNoPods(text) {
		return ""
	}
	return "an inline manifest"
}

// appliedByAnsible traces the arguments of the module k8s.
func (s *script) appliedByAnsible(task *yaml.Node) string {
	if state := yamlField(task, "state"); state != nil && state.Value == "absent" {
		return ""
	}
	if name := cmp.Or(yamlField(task, "src"), yamlField(task, "template")); name != nil {
		return s.filesOf(name.Value)
	}
	definition := cmp.Or(yamlField(task, "definition"), yamlField(task, "resource_definition"))
	if definition == nil || yamlField(task, "kind") != nil && podlessResource.MatchString(strings.ToLower(yamlField(task, "kind").Value)) {
		return ""
	}
	text, _ := yaml.Marshal(definition) // without a text, nothing is known of its pods
	return inlineManifests(string(text))
}

// noteEffects follows a command that changes the directory or writes a file.
func (s *script) noteEffects(c *shellCommand, arguments []string) {
	arguments = slices.DeleteFunc(slices.Clone(arguments), isShellPrefix)
	if len(arguments) == 0 {
		return
	}
	switch program := strings.TrimLeft(arguments[0], "@("); {
	case program == "popd", program == "cd" && arguments[len(arguments)-1] == "-":
		s.dirs = s.homes
	case program == "cd", program == "pushd":
		s.changeDir(firstOperand(arguments[1:]))
	}
	var targets []string
	for _, word := range flagValues(arguments, "-o", "-O", "-Lo", "-sLo", "--output") { // to kubectl, it is a format
		targets = append(targets, slices.DeleteFunc(s.variables.expand(word), func(name string) bool { return !isManifestName(name) })...)
	}
	if c.output != "" && c.output != "/dev/null" {
		targets = append(targets, s.variables.expand(c.output)...)
	}
	for _, name := range targets {
		s.written[filepath.Clean(name)] = cmp.Or(s.written[filepath.Clean(name)], s.outputOf(c))
	}
}

func (s *script) changeDir(word string) {
	var dirs []string
	for _, name := range s.variables.expand(word) {
		dirs = append(dirs, s.find(name)...)
	}
	s.dirs = slices.Compact(slices.Sorted(slices.Values(dirs)))
}

// path traces a word that names files or directories. fits says whether one of them is what the command needs.
func (s *script) path(word string, fits func(path string) bool) string {
	for _, name := range s.variables.expand(word) {
		clean := filepath.Clean(name)
		for _, written := range slices.Sorted(maps.Keys(s.written)) {
			matches, _ := filepath.Match(clean, written) // a mistaken pattern matches nothing
			if s.written[written] != "" && (written == clean || isManifestName(written) && (matches || within(written, clean))) {
				return s.written[written]
			}
		}
		_, isWritten := s.written[clean]
		if !isWritten && !slices.ContainsFunc(s.find(name), func(path string) bool { return s.isInput(path) && fits(path) }) {
			return shown(word, name)
		}
	}
	return ""
}

// find returns the paths that exist for a name or a pattern.
func (s *script) find(name string) (paths []string) {
	name, isFromHome := strings.CutPrefix(strings.ReplaceAll(name, `\`, "/"), scriptHome)
	switch {
	case isFromHome:
		paths, name = s.homes, "."+name
	case name == "" || isUnknownWord(name) || strings.HasPrefix(name, "/"): // an absolute path is on the machine that runs the script
		return nil
	case slices.ContainsFunc(s.dirs, s.isInput): // a change of directory may have been in a branch that is not taken
		paths = slices.Concat(s.dirs, s.homes)
	default:
		paths = s.dirs
	}
	for part := range strings.SplitSeq(filepath.ToSlash(filepath.Clean(name)), "/") {
		var next []string
		for _, dir := range slices.Compact(slices.Sorted(slices.Values(paths))) {
			next = append(next, s.entriesLike(dir, part)...)
		}
		paths = next
	}
	return paths
}

// entriesLike returns the entries of a directory that match a pattern. Outside the input, it takes only plain names.
func (r *repository) entriesLike(dir, pattern string) (paths []string) {
	if pattern == "." || pattern == ".." {
		return []string{filepath.Join(dir, pattern)}
	}
	entries, _ := r.list(dir)
	for _, e := range entries {
		matches, _ := filepath.Match(pattern, e.Name()) // a mistaken pattern matches nothing
		if (e.Name() == pattern || matches && r.isInput(dir)) && !untrackedFolder.MatchString(e.Name()) {
			paths = append(paths, r.real(filepath.Join(dir, e.Name())))
		}
	}
	return paths
}

// isInput reports whether the user has named a path, or a directory above it.
func (r *repository) isInput(path string) bool {
	return slices.ContainsFunc(r.sources, func(s *source) bool { return path == s.file || s.isScanned() && within(path, s.dir) }) ||
		slices.ContainsFunc(r.Built, func(b Built) bool { return path == r.real(b.Folder) })
}

func (r *repository) isKustomization(dir string) bool { return r.kustomizationIn(dir) != "" }

// hasManifests reports whether a file gets an entry as a manifest or a template, or a directory has such a file.
func (r *repository) hasManifests(path string) bool {
	entries, err := r.list(path)
	if err != nil {
		return isManifestName(filepath.Base(path))
	}
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		return isManifestName(e.Name()) || e.IsDir() && r.hasManifests(filepath.Join(path, e.Name()))
	})
}

// shown returns what the account may say of an argument that stands for a text. That is the argument as it is written, because a
// variable may have a credential. Of a URL it is only the host, because even its path may be a token.
func shown(word, text string) string {
	if address, err := url.Parse(text); err == nil && address.Host != "" && (address.User != nil || !strings.Contains(text, "@")) {
		return "content from " + address.Hostname()
	}
	if word = unquoted(word); plainWord.MatchString(word) {
		return word
	}
	return "content"
}
