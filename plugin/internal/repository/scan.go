package repository

import (
	"bytes"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/pullpace/pace/plugin/internal/manifest"
)

const chartFile = "Chart.yaml"

// file is an entry of a directory that the user has named, or of one below it.
type file struct {
	path   string
	source *source
	around surroundings
	// readable says that it may have manifests as it is. Otherwise, outcome applies unless something deploys it.
	readable bool
	outcome  manifest.Outcome
	target   string // of a link to another part of the input
	installs bool   // it has a tool other than Flux and Argo CD install workloads
	setups   []manifest.Setup

	mayBeValues bool // by its format and its place
	isValues    bool // it seems to have values for a chart
}

// surroundings is what the directories above a file say about it.
type surroundings struct {
	example       string // the outermost directory that is named as those of examples and tests are
	chart         string // the nearest directory with a chart
	kustomization string // or with a kustomization
	ofTool        bool   // one of them configures a CI system or an editor
}

var (
	// untrackedFolder matches the directories that tools keep beside the files of a repository.
	untrackedFolder = regexp.MustCompile(`^(\.(git|hg|svn|terraform|venv)|node_modules|cue\.mod)$`)
	// toolFolder matches the directories of CI systems and editors. A pipeline may keep manifests there.
	toolFolder = regexp.MustCompile(`^\.(github|gitlab|gitea|forgejo|circleci|buildkite|woodpecker|devcontainer|idea|vscode)$`)
	// exampleFolder matches the directories that seldom have what a repository deploys.
	exampleFolder = regexp.MustCompile(`(?i)^(\..+|_?(examples?|samples?|tests?|testdata|testing|fixtures?|e2e|hack|docs?|ci|contrib|vendor|third_party|archived?))$`)
	// otherText matches the names of further files that may have manifests, and describesObjects the text of those that do.
	otherText        = regexp.MustCompile(`(?i)^[^.]+$|\.(txt|tpl|tmpl|gotmpl|template|j2|jinja2?|erb|in|envsubst|tf|k|nix|ytt|star)$`)
	describesObjects = regexp.MustCompile(`(?m)^\s*(containers:|kind: *(Deployment|DaemonSet|StatefulSet|HelmRelease|Application))`)
	// topVersion matches the apiVersion of an object, but not that of one which a script has inline.
	topVersion = regexp.MustCompile(`(?m)^\{?apiVersion:|"apiVersion":`)
	// spareCopy matches names such as values.yaml.example.
	spareCopy   = regexp.MustCompile(`(?i)[._-](example|sample|dist|bak|backup|old|orig|disabled|off)$|~$`)
	packedChart = regexp.MustCompile(`-v?\d+\.\d+.*\.tgz$`)
)

func noPull(reason string) manifest.Outcome {
	return manifest.Outcome{List: manifest.NoPull, Reason: reason}
}

func notCounted(cause manifest.Cause, reason string) manifest.Outcome {
	return manifest.Outcome{Cause: cause, Reason: reason}
}

// scan lists the files in and below a directory.
func (r *repository) scan(s *source, dir string, around surroundings) {
	entries, err := r.list(dir)
	if err != nil {
		r.files = append(r.files, &file{path: dir, source: s, around: around, outcome: notCounted(manifest.Unread, "cannot be read: "+err.Error())})
		return
	}
	if r.has(dir, chartFile) {
		around.chart = dir
	} else if r.kustomizationIn(dir) != "" {
		around.kustomization = dir
	}
	for _, e := range entries {
		f := &file{path: filepath.Join(dir, e.Name()), source: s, around: around}
		if r.scanned[f.path] == nil && r.refusal == nil {
			r.scanned[f.path] = f
			r.scanEntry(f, e.Type())
		}
	}
}

func (r *repository) scanEntry(f *file, mode fs.FileMode) {
	name, dir := filepath.Base(f.path), filepath.Dir(f.path)
	switch {
	case untrackedFolder.MatchString(name):
		f.outcome = noPull("belongs to another tool")
	case dir == f.around.chart && slices.Contains([]string{"templates", "charts", "crds"}, name):
		f.outcome = noPull("belongs to a chart that is not deployed")
	case mode&fs.ModeSymlink != 0:
		r.scanLink(f)
	case mode.IsDir() && toolFolder.MatchString(name):
		f.around.ofTool = true
		r.scan(f.source, f.path, f.around)
		return
	case mode.IsDir():
		// Among environments, "test" is one of them.
		if f.around.example == "" && exampleFolder.MatchString(name) && !environmentsFolder.MatchString(filepath.Base(dir)) && filepath.Base(dir) != "overlays" {
			f.around.example = f.path
		}
		r.scan(f.source, f.path, f.around)
		return
	case !mode.IsRegular():
		f.outcome = notCounted(manifest.Unread, "is not a regular file")
	default:
		r.classify(f)
		r.findSetups(f)
	}
	r.files = append(r.files, f)
}

// scanLink follows a link within the repository. As kubectl does, it also follows a link to a file in the directory that was named.
func (r *repository) scanLink(f *file) {
	target, name := r.real(f.path), filepath.Base(f.path)
	isDir := r.isDir(f.path)
	switch {
	case !isDir && target == f.path && filepath.Ext(name) == "":
		f.outcome = notCounted(manifest.Unread, "is a link to something that is missing")
	case !isDir && !manifest.IsManifest(name) && !manifest.IsTemplate(name):
		f.outcome = noPull("is not a manifest")
	case target != f.path && (r.scanned[target] != nil || within(target, f.source.dir)) && (isDir || manifest.IsManifest(target)):
		f.outcome = noPull("is a link to " + r.show(target) + ", which has its own entries")
		// A kustomization or a chart says itself which links it includes.
		if f.around == (surroundings{}) && !within(f.path, target) {
			f.target = target
		}
	case !isDir && (filepath.Dir(f.path) == f.source.dir || target != f.path && r.mayRead(f.source, target)):
		r.classify(f)
	case isDir && target != f.path && f.source.top != "" && within(target, f.source.top) && !within(f.path, target):
		f.outcome = noPull("is a link to " + r.show(target) + ", which has its own entries")
		r.scanned[target] = &file{path: target}
		r.scan(f.source, target, f.around)
	default:
		f.outcome = notCounted(manifest.Unread, "is a link that leaves the input")
	}
}

// classify decides whether a file is read.
func (r *repository) classify(f *file) {
	name := filepath.Base(f.path)
	switch {
	case manifest.IsManifest(name):
		text, err := r.ReadText(f.path, manifest.MaxSize)
		reason := ""
		switch {
		case err == nil && isAnsibleVariables(f.path, text):
			reason = "has encrypted variables of Ansible"
		case err != nil, name == chartFile, manifest.IsKustomization(name), standsIn(text) != "":
		case r.passOverInstaller(f, text):
			return
		case !f.around.ofTool && isEmpty(text) && r.isEmptyManifest(f.path):
		case f.around.ofTool && !isManifestText(text):
			reason = "belongs to another tool"
		default:
			reason = manifest.Unrelated(f.path, text)
		}
		if err == nil && reason == "" && f.around.example == "" {
			r.keep(f.path, text)
		}
		f.mayBeValues = f.around.chart != "" || !f.around.ofTool && filepath.Ext(name) != ".json"
		f.readable = reason == ""
		f.outcome = noPull(reason)
	case scriptFile.MatchString(name) && r.passOverInstaller(f, r.smallText(f.path)):
	case manifest.IsTemplate(name) && manifest.IsUnrelatedTemplate(f.path, r.smallText(f.path)):
		f.outcome = noPull("is a template that describes no pods")
	case manifest.IsTemplate(name) && (!f.around.ofTool || r.describesObjects(f.path)):
		f.outcome = notCounted(manifest.Unread, "may be a template, which Pace does not render")
		if spareCopy.MatchString(name) {
			f.outcome.Unreached = "is named as an example or an old copy"
		}
	case packedChart.MatchString(name):
		f.outcome = notCounted(manifest.Unread, "may be a packed chart")
	case otherText.MatchString(name) && r.describesObjects(f.path):
		f.outcome = notCounted(manifest.Unread, "describes workloads for another tool")
	default:
		f.outcome = noPull("is not a manifest")
	}
}

func (r *repository) describesObjects(path string) bool {
	return !strings.HasSuffix(path, "Makefile") && describesObjects.Match(r.smallText(path))
}

// smallText returns the text of a file without a telling name. It is empty for a large one, which is a program or data.
func (r *repository) smallText(path string) []byte {
	const mostBytes = 1 << 20
	text, _ := r.ReadText(path, mostBytes)
	return text
}

func isManifestText(text []byte) bool {
	return topVersion.Match(text) && bytes.Contains(text, []byte("metadata"))
}
