package repository

import (
	"path/filepath"
	"regexp"

	"github.com/pullpace/pace/plugin/manifest"
)

// settingsFile matches the names of the files that may configure nodes, besides YAML.
var settingsFile = regexp.MustCompile(`(?i)\.(toml|conf|cfg|ini|tf|tofu|hcl|tfvars|nix|bu|ign|pp|sls|tpl|tmpl|tftpl|gotmpl|template|j2|jinja2?|erb|in)$`)

// findSetups looks for mirrors and logins in the settings of nodes. The Reader finds those in objects.
func (r *repository) findSetups(f *file) {
	name := filepath.Base(f.path)
	// Values count through what they render, and the mirror of a pipeline serves its own builds.
	isForNodes := f.around.chart == "" && !f.around.ofTool && !manifest.IsToolFile(f.path)
	if !isForNodes || !manifest.IsManifest(name) && !settingsFile.MatchString(name) {
		return
	}
	text, isKept := r.texts[f.path]
	if !isKept {
		text = r.smallText(f.path)
	}
	if !manifest.IsManifest(name) || !isManifestText(text) {
		f.setups = manifest.SetupsIn(f.path, text)
	}
}
