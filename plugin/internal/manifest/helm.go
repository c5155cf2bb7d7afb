package manifest

import (
	"bytes"
	"regexp"
)

var (
	// helmReport matches how the report begins that `helm install --dry-run`, `helm upgrade --dry-run` and `helm get all` print.
	helmReport = regexp.MustCompile(`^(Release ".*" (has been upgraded|does not exist)\..*\n)?NAME: .+\n(LAST DEPLOYED|NAMESPACE): `)
	// helmLog matches the lines that Helm 3 and Helm 4 write to standard error, which logs of CI mix with the manifests.
	helmLog = regexp.MustCompile(`^([a-z_]+\.go:\d+: |WARNING: |(time=\S+ )?level=[A-Z]+ msg=)`)
)

// withoutHelmText empties the lines that Helm prints around its manifests: the state of the release, its values, the headings
// and the notes. All other lines keep their numbers.
func withoutHelmText(text []byte) []byte {
	var kept []byte // stays nil, and text is not copied, until a line is emptied
	inReport, inProse := false, false
	offset := 0
	for line := range bytes.Lines(text) {
		heading := string(bytes.TrimRight(line[:min(len(line), len("MANIFEST:\n"))], "\n"))
		startsManifests := inReport && (heading == "HOOKS:" || heading == "MANIFEST:")
		if (line[0] == 'N' || line[0] == 'R') && helmReport.Match(text[offset:]) || inReport && heading == "NOTES:" {
			inReport = true
			inProse = true
		}
		if inProse || startsManifests || helmLog.Match(line) {
			if kept == nil {
				kept = bytes.Clone(text[:offset])
			}
			kept = append(kept, '\n')
		} else if kept != nil {
			kept = append(kept, line...)
		}
		// Notes may show manifests as examples, but only Helm names the source of one.
		inProse = inProse && !startsManifests && !bytes.HasPrefix(text[offset+len(line):], []byte("---\n# Source: "))
		offset += len(line)
	}
	if kept == nil {
		return text
	}
	return kept
}
