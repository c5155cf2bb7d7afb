package repository

import (
	"regexp"
	"slices"
	"strings"
)

// scriptHome stands in an expanded path for the directory of the script, or for the top of its repository.
const scriptHome = "\x00"

// mostExpansions is the number of steps after which a word is unknown, because a variable may refer to itself.
const mostExpansions = 200

var (
	// shellVariable matches a variable of a shell, of Make, of GitHub Actions or of a template.
	shellVariable = regexp.MustCompile(`\$?\{\{ *(?:env)?\.?([\w.]+) *\}\}|\$[{(]([\w.]+)(?:\[[@*0]\])?[})]|\$(\w+)`)
	// homeVariable matches the variables that tools set to the directory of a script or of its repository.
	homeVariable = regexp.MustCompile(`^(PSScriptRoot|CURDIR|(GITHUB_|github\.)?(WORKSPACE|workspace)|CI_PROJECT_DIR|path\.(module|root)|playbook_dir)$`)
	// homeCommand matches the other ways to get such a directory.
	homeCommand = regexp.MustCompile(`\$\((shell )?git rev-parse --show-toplevel\)|\$\{(0|BASH_SOURCE(\[0\])?)%/\*\}`)
	// pathCommand matches a substitution that prints a path, or the files in it.
	pathCommand = regexp.MustCompile(`\$\( *(?:shell )?(?:(dirname|realpath|readlink|abspath|wildcard|ls|which) +(?:-\S* +)*([^\s()]+)` +
		`|cd +(?:-\S* +)*([^\s();&]+)[^()]*\bpwd(?: -P)?|find +([^\s()]+) +-[^()|]*) *\)`)
	backquoted = regexp.MustCompile("`([^`]*)`")
	// shellAssignment matches an assignment of a shell, of Make, of PowerShell or of Groovy.
	shellAssignment = regexp.MustCompile(`(?s)^(?:(?:export|local|readonly|declare|override|def|-\w+) )*\$?(\w+) ?[:?+]*= ?(.*)`)
)

// shellVariables has every value that a script gives each variable, wherever it does.
type shellVariables struct {
	values   map[string][]string
	expanded int // bytes, of all words together
}

// learn adds the assignments among some commands.
func (v *shellVariables) learn(commands []*shellCommand) {
	for _, c := range commands {
		assignment := shellAssignment.FindStringSubmatch(strings.Join(c.words, " "))
		loop := slices.Index(c.words, "for")
		switch read := slices.Index(c.words, "read"); {
		case read >= 0:
			for _, name := range c.words[read+1:] {
				v.add(name, "$?")
			}
		case loop >= 0 && len(c.words) > loop+3 && c.words[loop+2] == "in":
			for _, value := range c.words[loop+3:] {
				v.add(c.words[loop+1], value)
			}
		case assignment != nil && strings.HasPrefix(assignment[2], "("): // an array
			v.add(assignment[1], strings.Trim(assignment[2], "()"))
		case assignment != nil:
			v.add(assignment[1], assignment[2])
		}
	}
}

func (v *shellVariables) add(name, value string) {
	if len(v.values[name]) < mostExpansions && !slices.Contains(v.values[name], value) {
		v.values[name] = append(v.values[name], value)
	}
}

func (v *shellVariables) valuesOf(name string) []string {
	switch {
	case v.values[name] != nil:
		return v.values[name]
	case name == "0", name == "BASH_SOURCE":
		return []string{scriptHome + "/script"}
	case strings.EqualFold(name, "pwd"):
		return []string{"."}
	case homeVariable.MatchString(name):
		return []string{scriptHome}
	}
	return nil
}

// expand returns every text that a word may stand for. What is unknown stays as it is written, so no file has that name.
func (v *shellVariables) expand(word string) (texts []string) {
	const mostBytes = 1 << 20
	open := []string{word}
	for step := 0; len(open) > 0; step++ {
		if step == mostExpansions || v.expanded > mostBytes {
			return []string{unquoted(word)}
		}
		text := unquoted(open[0])
		next := v.expandOnce(text)
		for _, longer := range next {
			v.expanded += len(longer)
		}
		if next == nil {
			texts = append(texts, text)
		}
		open = append(next, open[1:]...)
	}
	return texts
}

// expandOnce replaces one variable or substitution. It returns nil if none is known.
func (v *shellVariables) expandOnce(text string) (texts []string) {
	if !strings.ContainsAny(text, "${`") {
		return nil
	}
	if plain := homeCommand.ReplaceAllLiteralString(backquoted.ReplaceAllString(text, "$$($1)"), scriptHome); plain != text {
		return []string{plain}
	}
	for _, variable := range shellVariable.FindAllStringSubmatchIndex(text, -1) {
		name := shellVariable.ExpandString(nil, "$1$2$3", text, variable)
		for _, value := range v.valuesOf(string(name)) {
			texts = append(texts, text[:variable[0]]+value+text[variable[1]:])
		}
		if texts != nil {
			return texts
		}
	}
	if command := pathCommand.FindStringSubmatch(text); command != nil {
		path := command[2] + command[3] + command[4]
		if command[1] == "dirname" {
			path += "/.."
		}
		return []string{strings.Replace(text, command[0], path, 1)}
	}
	return nil
}

// arguments returns the words of a command. A variable that stands for a program, a flag or several words is replaced by them.
func (v *shellVariables) arguments(c *shellCommand) (arguments []string) {
	for _, word := range c.words {
		plain, texts := unquoted(word), v.expand(word)
		isSplit := plain == word || strings.HasSuffix(plain, "[@]}")
		isList := isSplit && (texts[0] == "" || strings.Contains(texts[0], " "))
		if plain != shellVariable.FindString(plain) || len(texts) > 1 || !isList && !isCommandPart(texts[0]) {
			arguments = append(arguments, plain)
			continue
		}
		for _, inner := range splitCommands(texts[0], 0) {
			arguments = append(arguments, inner.words...)
		}
	}
	return arguments
}

// isCommandPart reports whether a word is a flag, or a program or a verb that applies anything.
func isCommandPart(word string) bool {
	return strings.HasPrefix(word, "-") || slices.Contains([]string{"kubectl", "oc", "helm", "kustomize", "apply", "create", "delete", "install", "upgrade"}, programOf(word))
}

// flagValues returns the values of a flag that has several names.
func flagValues(arguments []string, names ...string) (values []string) {
	for i, argument := range arguments {
		for _, name := range names {
			value, hasName := strings.CutPrefix(argument, name)
			switch isShort := len(name) == 2; {
			case !hasName:
			case value == "" && i+1 < len(arguments):
				values = append(values, arguments[i+1])
			case value == "", isShort, value[0] == '=':
				values = append(values, strings.TrimPrefix(value, "="))
			}
		}
	}
	return values
}

// flagWithValue matches the common flags of Helm, kubectl and kustomize whose value is the next argument.
var flagWithValue = regexp.MustCompile(`^(-[flnos]|--(values|namespace|set(-\w+)?|version|timeout|(kube-)?context|kubeconfig|history-max|` +
	`repo|username|password|(kube-)?token|server|cluster|user|selector|field-manager|description|output|load[-_]restrictor))$`)

// operands returns the arguments that are neither flags nor their values.
func operands(arguments []string) (all []string) {
	for i := 0; i < len(arguments); i++ {
		switch argument := arguments[i]; {
		case !strings.HasPrefix(argument, "-"):
			all = append(all, argument)
		case flagWithValue.MatchString(argument):
			i++
		}
	}
	return all
}

func isUnknownWord(word string) bool {
	return strings.Contains(word, "$") || strings.Contains(word, "{{")
}
