package repository

import (
	"path/filepath"
	"regexp"
	"slices"

	"github.com/pullpace/pace/plugin/internal/manifest"
)

// settingsFile matches the names of the files that may configure nodes or create pull secrets, besides scripts and YAML.
var settingsFile = regexp.MustCompile(`(?i)\.(toml|conf|cfg|ini|tfvars|nix|bu|ign|pp|sls|tpl|tmpl|tftpl|gotmpl|template|j2|jinja2?|erb|in)$`)

// findSetups looks for mirrors and logins in a file that is no manifest. The Reader finds those in objects.
func (r *repository) findSetups(f *file) {
	name := filepath.Base(f.path)
	switch {
	case f.around.example != "", prose.MatchString(name), spareCopy.MatchString(name), programFile.MatchString(name):
		return
	case manifest.IsManifest(name) && f.around.chart != "" && !f.around.ofTool: // values count through what they render
		return
	case !manifest.IsManifest(name) && !scriptFile.MatchString(name) && !settingsFile.MatchString(name):
		return
	}
	text, isKept := r.texts[f.path]
	if !isKept {
		text = r.smallText(f.path)
	}
	if manifest.IsManifest(name) && isManifestText(text) {
		return
	}
	setups := manifest.SetupsIn(f.path, text)
	if len(setups) == 0 || lineThatRuns(testCluster, text) > 0 {
		return
	}
	if f.around.ofTool || manifest.IsToolFile(f.path) { // the mirror of a pipeline serves its own builds
		setups = slices.DeleteFunc(setups, func(s manifest.Setup) bool { return s.Kind == manifest.Mirror })
	}
	f.setups = setups
}

// reportSetups gives the Reader the setups of a file, unless it belongs to an alternative that is not chosen. It needs no entry
// point, because other tools than Flux and Argo CD configure the nodes.
func (r *repository) reportSetups(f *file, c *choice) {
	if len(f.setups) > 0 && c.whyRejected(r, f.path) == "" {
		r.reader.AddSetups(r.show(f.path), f.setups)
	}
}
