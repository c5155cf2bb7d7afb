package manifest

import (
	"bytes"
	"regexp"
)

var (
	// helmReport matches how the report begins that `helm install --dry-run`, `helm upgrade --dry-run` and `helm get all` print.
	helmReport = regexp.MustCompile(`^(Release ".*" (has been upgraded|does not exist)\..*\n)?NAME: .+\n(LAST DEPLOYED|NAMESPACE): `)
	// kindLine matches the kind of an object that is not indented, as an example in a text usually is.
	kindLine = regexp.MustCompile(`^kind:|^(--- )?{.*\bkind"?:|^ *"kind":`)
	// helmLog matches the lines that Helm 3 and Helm 4 write to standard error, which logs of CI mix with the manifests.
	helmLog = regexp.MustCompile(`^([a-z_]+\.go:\d+: |WARNING: |(time=\S+ )?level=[A-Z]+ msg=)`)
)

// withoutHelmText empties the lines that Helm prints around its manifests: the state of the release, its values, the headings
// and the notes. All other lines keep their numbers. It also returns the lines of the notes that have the kind of an object.
func withoutHelmText(text []byte) (kept []byte, objectsInNotes []int) {
	// kept stays nil, and text is not copied, until a line is emptied.
	inReport, inProse, inNotes := false, false, false
	offset, number := 0, 0
	for line := range bytes.Lines(text) {
		number++
		heading := string(bytes.TrimRight(line[:min(len(line), len("MANIFEST:\n"))], "\n"))
		startsManifests := inReport && (heading == "HOOKS:" || heading == "MANIFEST:")
		if (line[0] == 'N' || line[0] == 'R') && helmReport.Match(text[offset:]) || inReport && heading == "NOTES:" {
			inReport = true
			inProse = true
			inNotes = heading == "NOTES:"
		}
		if inProse && inNotes && kindLine.Match(line) {
			objectsInNotes = append(objectsInNotes, number)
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
		return text, nil
	}
	return kept, objectsInNotes
}
