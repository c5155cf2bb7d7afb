// Package manifest finds the pods that Kubernetes manifests would start. It decodes files as kubectl does, and its Result has
// an account of all that it was given.
//
// It prices nothing, and reaches files and the cluster only through the functions in its Options.
package manifest

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/text/input"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/lists"
)

// Options are what a Reader needs of its command.
type Options struct {
	Program    string // what is typed to run the plugin, such as "kubectl pace"
	Command    string // what was typed but for the files, such as "kubectl pace cost -n shop"
	Validation Validation
	NewImages  map[string]string // by container: what the files say of these images need not be valid
	Owned      OwnedPods
	ReadText   func(name string, limit input.Size) ([]byte, error)
	ReadDir    func(name string) ([]fs.DirEntry, error)
	Notef      func(format string, args ...any)

	Scenario bool // the command simulates a whole cluster: it uses the Surroundings, and cares for what a folder has besides manifests
	Partial  bool // the command has an answer even if no workload can be counted, and has the flag --accept

	Sources []Source // what named the input, if a printed command should repeat it
	Accept  []string // the names of the omissions that the user accepts
}

// Source is a flag that names input.
type Source struct {
	Flag string // such as -f
	Path string // empty if the flag has no value
}

// Reader collects the objects of several files. It goes on after a document with a mistake, and keeps an error with its line.
// Call Read and Add, then Finish, then Result.
type Reader struct {
	options Options
	types   knownTypes
	fields  fieldTables
	guard   input.YAMLGuard

	entries     []*entry
	unparsed    []file
	objects     []*object
	autoscalers []autoscaler
	workflows   []*workflow
	linked      []*linked
	unrendered  []unrendered
	foreign     []foreign
	chartURLs   map[string]string // of Flux's sources, by kind and name
	rendered    map[Release]bool  // the input has objects of these
	built       map[string]bool   // the kustomizations whose output is among the files
	visited     map[string]bool   // the paths that were named or found
	passedOver  []passedOver
	remarks     []Omission
	remarked    map[Omission]bool
	leftOut     []string // pods that no workload stands for

	surroundings Surroundings

	errs       []error
	moreErrors int   // beyond maxErrors
	refusal    error // set once a limit of all files together is exceeded

	volume Volume
	items  int
	kept   int
}

// NewReader returns a Reader without objects.
func NewReader(options Options) *Reader {
	return &Reader{
		options: options, types: newKnownTypes(), fields: fieldTables{},
		chartURLs: map[string]string{}, rendered: map[Release]bool{}, built: map[string]bool{}, visited: map[string]bool{},
		remarked: map[Omission]bool{},
	}
}

// Read reads a file, standard input for "-", the manifests in a folder, or all that a pattern such as apps/*.yaml matches.
func (r *Reader) Read(name string, recursive bool) {
	for _, name := range r.Expand(name) {
		before := len(r.entries) + len(r.unparsed) + len(r.passedOver)
		r.readPath(name, recursive)
		if len(r.entries)+len(r.unparsed)+len(r.passedOver) == before {
			r.Enter(name, "", Outcome{Cause: EmptyInput, Reason: "has no manifests"})
		}
	}
}

func (r *Reader) readFile(from Origin) {
	if r.refusal != nil {
		return
	}
	if text, err := r.options.ReadText(from.Name, MaxSize); err != nil {
		r.Fail(from, err)
	} else {
		r.Add(from, text)
	}
}

// Fail records that a source cannot be read.
func (r *Reader) Fail(from Origin, err error) {
	if _, tooLarge := errors.AsType[input.TooLargeError](err); tooLarge && !from.Lenient {
		r.refusal = cmp.Or(r.refusal, err)
		return
	}
	r.addError(place{Origin: &from, entry: r.enter(from.Name, 0)}, err)
}

// file is a text that waits to be parsed.
type file struct {
	from *Origin
	text []byte
}

// Add takes the text of a file, which must have passed input.Text. Only Finish parses it, so that input which exceeds a limit
// in its last file is refused without waiting for the parser.
func (r *Reader) Add(from Origin, text []byte) {
	r.refusal = cmp.Or(r.refusal, r.volume.Add(from.Name, text))
	r.unparsed = append(r.unparsed, file{from: &from, text: text})
}

// AddBuilt is Add for the output of the kustomization in a folder.
func (r *Reader) AddBuilt(from Origin, text []byte) {
	r.built[from.Name] = true
	r.visited[filepath.Clean(from.Name)] = true
	r.Add(from, text)
}

func (r *Reader) parse(f file) {
	before := len(r.entries)
	text, objectsInNotes := withoutHelmText(f.text)
	if r.options.Scenario && r.omitFailedOutput(f.from, text) {
		return
	}
	for d := range documents(text) {
		if r.refusal != nil {
			return
		}
		r.addDocument(place{Origin: f.from, linesAbove: d.linesAbove}, d)
	}
	for _, line := range objectsInNotes {
		const why = "is in the notes of a Helm release, and may be an example"
		r.omit(r.enter(f.from.Name, line), Omission{Cause: Example, Subject: fmt.Sprintf("the object in line %d of %s", line, f.from.Name), Reason: why}, "")
	}
	switch {
	case slices.ContainsFunc(r.entries[before:], func(e *entry) bool { return !e.hasItems }):
	case f.from.Found && (f.from.Rendered || len(r.entries) == before): // a failed `kubectl get` prints an empty List
		r.Enter(f.from.Name, "", Outcome{List: NoPull, Reason: "has no objects"})
	default:
		r.Enter(f.from.Name, "", Outcome{Cause: EmptyInput, Reason: "has no objects"})
	}
}

// noteSkipped sums up the objects that have nothing to do with pods in one note. A few are named, and more are counted by kind.
func (r *Reader) noteSkipped() {
	const mostNamed = 3
	const why = "skipped, because no container with an image was found"
	skipped := lists.Filter(r.objects, func(o *object) bool { return o.skipped })
	if len(skipped) == 0 {
		return
	}
	if file := skipped[0].at.Name; len(skipped) <= mostNamed && skipped[len(skipped)-1].at.Name == file {
		r.options.Notef("%s: %s %s %s", file, few(lists.Map(skipped, func(o *object) string { return o.subject })), prose.ByCount(len(skipped), "is", "are"), why)
		return
	}
	counts := map[string]int{}
	for _, o := range skipped {
		counts[cmp.Or(o.key.Kind, "no kind")]++
	}
	kinds := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) })
	r.options.Notef("%d objects are %s: %s", len(skipped), why, few(lists.Map(kinds, func(kind string) string { return fmt.Sprintf("%s (%d)", kind, counts[kind]) })))
}

// few lists the first names. A long note is cut, so there are fewer if the names are long.
func few(names []string) string {
	const mostNames, mostBytes = 10, 300
	shown := mostNames
	for shown > 1 && len(prose.Few(names, shown)) > mostBytes {
		shown--
	}
	return prose.Few(names, shown)
}

// place is where a document is.
type place struct {
	*Origin
	linesAbove int
	entry      *entry
}

// entered returns the place with a new entry, for what begins in a line of the document.
func (r *Reader) entered(at place, line int) place {
	at.entry = r.enter(at.Name, at.linesAbove+max(line, 1))
	if at.Rendered {
		at.entry.Line = 0
	}
	return at
}

// errorAt returns an error in a line of the document. Names may have line breaks, and an error takes one line.
func (p place) errorAt(line int, problem string) error {
	return errors.New(prose.Clean(p.Name + ": " + input.Error{Line: p.linesAbove + max(line, 1), Problem: problem}.Error()))
}

func (r *Reader) addDocument(at place, d document) {
	if !r.countItems(at, 1) {
		return
	}
	var value any
	root, err := d.tree(&r.guard)
	if err == nil {
		value, err = d.value()
	}
	if wrong, failed := errors.AsType[input.Error](err); failed {
		if syntax, ok := errors.AsType[syntaxError](err); ok {
			wrong.Problem += cmp.Or(r.remedy(at.Name, syntax.text), pastingMistake(syntax))
		}
		r.addError(r.entered(at, wrong.Line), at.errorAt(wrong.Line, wrong.Problem))
		return
	}
	if value == nil { // such as a lone "null"
		return
	}
	at = r.entered(at, root.Line)
	if r.checkKeys(at, root) {
		r.addValue(at, root, value)
	}
}

// countItems counts documents and the items of Lists. It returns false if they are too many.
func (r *Reader) countItems(at place, count int) bool {
	r.items += count
	if r.items > maxObjects {
		r.refuse(at.Name, exceeds(maxObjects, "documents and items of Lists"))
	}
	return r.refusal == nil
}

// addError records a mistake for which an entry is not counted.
func (r *Reader) addError(at place, err error) {
	r.omit(at.entry, Omission{Cause: Rejected, Subject: err.Error()}, "")
	switch {
	case at.Lenient || r.isAccepted(at.entry, Rejected):
	case len(r.errs) < maxErrors:
		r.errs = append(r.errs, err)
	default:
		r.moreErrors++
	}
}

// refuse stops reading, because all files together exceed a limit.
func (r *Reader) refuse(file string, err error) {
	if r.refusal == nil {
		r.refusal = fmt.Errorf("%s: the input %w", file, err)
	}
}

// remedy says how to fill in the placeholders of a text. It is empty if the text has none.
func (r *Reader) remedy(file, text string) string {
	problem, render := "it is a template", ""
	switch {
	case strings.Contains(text, "${{"): // of OpenShift
		render = r.reading(file, "oc process --local -f")
	case strings.Contains(text, "{{") && r.options.Partial: // the command renders the charts that it finds
		return ": it is a template. Name its rendered output instead, or the directory of its chart"
	case strings.Contains(text, "{{"):
		render = "helm template " + chartOf(file)
	case strings.Contains(text, "${") && r.isPiped(file):
		problem, render = "it has variables", r.pipeFrom(file)+"envsubst"
	case strings.Contains(text, "${"):
		problem, render = "it has variables", shell.Command("envsubst < %s", file)
	default:
		return ""
	}
	others := slices.DeleteFunc(slices.Clone(r.options.Sources), func(s Source) bool { return s.Path == file })
	if r.options.Partial && len(others) == len(r.options.Sources) { // no command replaces one file of a directory
		return ": " + problem + ". Fill in the values first"
	}
	if !r.options.Partial {
		others = nil
	}
	return ": " + problem + ". Run: " + Piped(render, r.options.Command+sourceFlags(others))
}

// pastingMistake recognizes what web pages and editors leave in a line. It is empty for any other mistake.
func pastingMistake(e syntaxError) string {
	switch text := strings.TrimLeft(e.text, " "); {
	case strings.HasPrefix(text, noBreakSpace):
		return ": indent with plain spaces. These are no-break spaces, probably copied from a web page"
	case strings.Contains(text, ":"+noBreakSpace):
		return ": put a plain space after the colon. This is a no-break space, probably copied from a web page"
	case strings.HasPrefix(text, "```"):
		return ": remove the Markdown code fence"
	}
	return ""
}

// Finish parses the files, and handles the objects that depend on other files. It returns an error if there is nothing to price:
// the input exceeds a limit, or has no workload. names are the files and folders that were read.
func (r *Reader) Finish(names []string) error {
	for _, f := range r.unparsed {
		if r.refusal == nil {
			r.parse(f)
		}
	}
	r.unparsed = nil
	r.linkTemplates()
	r.noteSkipped()
	r.addWorkflows()
	if r.refusal != nil {
		return r.refusal
	}
	hasWorkloads := slices.ContainsFunc(r.objects, func(o *object) bool { return len(o.workloads) > 0 })
	r.omitPassedOver()
	if r.options.Partial && len(r.errs) == 0 && slices.ContainsFunc(r.entries, (*entry).mayStartPods) {
		hasWorkloads = true // although none can be counted yet
	}
	r.omitUnrendered(hasWorkloads)
	for _, f := range r.foreign {
		advice := f.source.at.errorAt(f.source.line, f.advice())
		if !hasWorkloads {
			r.addError(f.source.at, advice)
			continue
		}
		r.options.Notef("%v", advice)
		if f.describesPods {
			r.omit(f.source.at.entry, Omission{Cause: Unrendered, Subject: f.source.at.Name, Reason: f.what, Command: f.command}, "")
		}
	}
	if hasWorkloads {
		return nil
	}
	r.Result("").NoteUnpriced(r.options.Notef)
	return cmp.Or(r.Err(), fmt.Errorf("%s contains no Deployment or other object that starts pods", strings.Join(names, ", ")))
}

// Err returns the mistakes in the files, one on each line, or nil.
func (r *Reader) Err() error {
	if r.moreErrors > 0 {
		return errors.Join(errors.Join(r.errs...), fmt.Errorf("and %s", prose.Plural(r.moreErrors, "more error")))
	}
	return errors.Join(r.errs...)
}
