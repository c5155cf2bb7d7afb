package repository

import (
	"bytes"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/pullpace/pace/plugin/manifest"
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
	setups   []manifest.Setup
}

func (f *file) passOver(outcome manifest.Outcome) {
	f.readable = false
	f.outcome = outcome
}

// surroundings is what the directories above a file say about it.
type surroundings struct {
	nearest string // the nearest directory with a chart or a kustomization
	chart   string // the nearest with a chart
	ofTool  bool   // one of them configures a CI system or an editor
}

var (
	// untrackedFolder matches the directories that tools keep beside the files of a repository.
	untrackedFolder = regexp.MustCompile(`^(\.(git|hg|svn|terraform|venv)|node_modules|cue\.mod)$`)
	// toolFolder matches the directories of CI systems and editors. A pipeline may keep manifests there.
	toolFolder = regexp.MustCompile(`^\.(github|gitlab|gitea|forgejo|circleci|buildkite|woodpecker|devcontainer|idea|vscode)$`)
	// topVersion matches the apiVersion of an object.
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
	}
	if around.chart == dir || r.kustomizationIn(dir) != "" {
		around.nearest = dir
	}
	for _, e := range entries {
		r.scanEntry(&file{path: filepath.Join(dir, e.Name()), source: s, around: around}, e.Type())
	}
}

func (r *repository) scanEntry(f *file, mode fs.FileMode) {
	if r.scanned[f.path] != nil || r.refusal != nil {
		return
	}
	r.scanned[f.path] = f
	name, dir := filepath.Base(f.path), filepath.Dir(f.path)
	switch {
	case untrackedFolder.MatchString(name):
		f.outcome = noPull("belongs to another tool")
	case dir == f.around.chart && slices.Contains([]string{"templates", "charts", "crds"}, name):
		f.outcome = noPull("belongs to a chart that is not deployed")
	case mode&fs.ModeSymlink != 0:
		r.scanLink(f)
	case mode.IsDir():
		f.around.ofTool = f.around.ofTool || toolFolder.MatchString(name)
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
	isInside := target != f.path && (within(target, f.source.dir) || f.source.top != "" && within(target, f.source.top))
	switch {
	case f.around.nearest != "": // a kustomization or a chart says itself which links it includes
		f.outcome = noPull("is a link")
	case !isDir && target == f.path && filepath.Ext(name) == "":
		f.outcome = notCounted(manifest.Unread, "is a link to something that is missing")
	case !isDir && !manifest.IsManifest(name) && !manifest.IsTemplate(name):
		f.outcome = noPull("is not a manifest")
	case isInside && isDir && within(f.path, target):
		f.outcome = noPull("is a link to a directory above it")
	case isInside && (isDir || manifest.IsManifest(target)):
		f.outcome = noPull("is a link to " + r.show(target) + ", which has its own entries")
		mode := fs.FileMode(0)
		if isDir {
			mode = fs.ModeDir
		}
		r.scanEntry(&file{path: target, source: f.source, around: f.around}, mode)
	case !isDir && (filepath.Dir(f.path) == f.source.dir || target != f.path && r.mayRead(f.source, target)):
		r.classify(f)
	default:
		f.outcome = notCounted(manifest.Unread, "is a link that leaves the input")
	}
}

// classify decides whether a file is read.
func (r *repository) classify(f *file) {
	switch name := filepath.Base(f.path); {
	case manifest.IsManifest(name):
		r.classifyManifest(f)
	case f.around.nearest != "", f.around.ofTool, spareCopy.MatchString(name):
		f.outcome = noPull("is not a manifest")
	case manifest.IsTemplate(name) && manifest.IsUnrelatedTemplate(f.path, r.smallText(f.path)):
		f.outcome = noPull("is a template that describes no pods")
	case manifest.IsTemplate(name):
		f.outcome = notCounted(manifest.Unread, "may be a template, which Pace does not render")
	case packedChart.MatchString(name):
		f.outcome = notCounted(manifest.Unread, "may be a packed chart")
	default:
		f.outcome = noPull("is not a manifest")
	}
}

func (r *repository) classifyManifest(f *file) {
	text, err := r.ReadText(f.path, manifest.MaxSize)
	reason := ""
	switch name := filepath.Base(f.path); {
	case err == nil && isAnsibleVariables(f.path, text):
		reason = "has encrypted variables of Ansible"
	case err != nil, name == chartFile, manifest.IsKustomization(name), standsIn(text) != "":
	case f.around.ofTool && !isManifestText(text):
		reason = "belongs to another tool"
	case !isEmpty(text) || !r.isEmptyManifest(f.path):
		reason = manifest.Unrelated(f.path, text)
	}
	if err == nil && reason == "" {
		r.keep(f.path, text)
	}
	f.readable = reason == ""
	f.outcome = noPull(reason)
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
