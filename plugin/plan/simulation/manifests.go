package simulation

import (
	"io/fs"
	"regexp"
	"slices"

	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/manifest"
)

// objectKind matches the kind of an object in YAML or JSON. Workloads in a scenario have kinds too, so a scenario is told by
// its other fields, even if its own kind is wrong.
var (
	objectKind   = regexp.MustCompile(`\bkind"?: *["']?[A-Z]`)
	scenarioMark = regexp.MustCompile(`(?i)\bkind"?: *["']?Scenario\b`)
	scenarioAPI  = regexp.MustCompile(`(?s)pullpace\.dev/v1.*\bnodePools"?:`)
)

// AreManifests reports whether a text that is no valid scenario has Kubernetes objects instead. It searches only the beginning,
// because the patterns would take many seconds for the largest file.
func AreManifests(text []byte) bool {
	const beginning = 2 << 20
	text = text[:min(len(text), beginning)]
	return objectKind.Match(text) && !scenarioMark.Match(text) && !scenarioAPI.Match(text)
}

// NotAScenario returns the error for manifests that were given in place of a scenario, with the command that converts them. pipe
// is a command that renders them, or empty, and source has the flags that name them.
func NotAScenario(s *cli.Session, path, what, pipe, source string) error {
	return cli.Usagef("%s %s, not a scenario. Create one with your number of nodes, and simulate that. Run: %s%s simulate import %s --nodes 20 > %s",
		path, what, pipe, s.Program(), source, s.UnusedFile("scenario", ".yaml"))
}

// RejectDirectory returns an error if a path is a directory, with the import command that suits its content.
func RejectDirectory(s *cli.Session, path string) error {
	if s.Env.ReadDir == nil || path == "-" {
		return nil
	}
	entries, err := s.Env.ReadDir(path)
	has := func(name string) bool {
		return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == name })
	}
	switch {
	case err != nil:
		return nil
	case has("Chart.yaml"):
		return NotAScenario(s, path, "is a Helm chart", shell.Command("helm template %s | ", path), "-f -")
	case slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return manifest.IsKustomization(e.Name()) }):
		return NotAScenario(s, path, "is a kustomization", "", shell.Command("-k %s", path))
	case slices.ContainsFunc(entries, fs.DirEntry.IsDir):
		return NotAScenario(s, path, "is a directory", "", shell.Command("-R -f %s", path))
	}
	return NotAScenario(s, path, "is a directory", "", shell.Command("-f %s", path))
}
