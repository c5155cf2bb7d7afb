// Package manifest finds the pods that Kubernetes manifests would start. It decodes files as kubectl does, and whatever it
// cannot count becomes an error, a note or an entry in its Result.
//
// It prices nothing, and reaches files and the cluster only through the functions in its Options.
package manifest

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pullpace/pace/internal/input"
	"github.com/pullpace/pace/internal/shell"
	"github.com/pullpace/pace/plugin/view"
)

// Options are what a Reader needs of its command.
type Options struct {
	Program    string // what is typed to run the plugin, such as "kubectl pace"
	Command    string // what was typed but for the files, such as "kubectl pace cost -n shop"
	Sources    string // the flags that named the files, such as " -f apps", if a command can repeat them
	Validation Validation
	NewImages  map[string]string // by container: what the files say of these images need not be valid
	Owned      OwnedPods
	ReadText   func(name string, limit input.Size) ([]byte, error)
	ReadDir    func(name string) ([]fs.DirEntry, error)
	Notef      func(format string, args ...any)

	Scenario bool // the command simulates a whole cluster: it uses the Surroundings, and cares for what a folder has besides manifests
	Partial  bool // the command has an answer even if all workloads must be rendered first
}

// Reader collects the objects of several files. It goes on after a document with a mistake, and keeps an error with its line.
// Call Read and Add, then Finish, then Result.
type Reader struct {
	options Options
	types   knownTypes
	fields  fieldTables
	guard   input.YAMLGuard

	unparsed    []file
	objects     []*object
	autoscalers []autoscaler
	workflows   []*workflow
	linked      []*linked
	unrendered  []unrendered
	foreign     []foreign
	chartURLs   map[string]string // of Flux's sources, by kind and name
	rendered    map[release]bool  // the input has objects of these
	built       string            // the kustomization whose output is among the files
	visited     map[string]bool   // the paths that were named or found
	passedOver  []passedOver
	omissions   []Omission
	leftOut     []string // pods that no workload stands for

	surroundings Surroundings

	errs       []error
	moreErrors int   // beyond maxErrors
	refusal    error // set once a limit of all files together is exceeded

	size       input.Size
	documents  int
	separators int
	items      int
	kept       int
}

// NewReader returns a Reader without objects.
func NewReader(options Options) *Reader {
	return &Reader{
		options: options, types: newKnownTypes(), fields: fieldTables{},
		chartURLs: map[string]string{}, rendered: map[release]bool{}, visited: map[string]bool{},
	}
}

// Read reads a file, standard input for "-", the manifests in a folder, or all that a pattern such as apps/*.yaml matches.
func (r *Reader) Read(name string, recursive bool) {
	names, err := r.expand(name)
	if err != nil {
		r.addError(err)
	}
	for _, name := range names {
		r.readPath(name, recursive)
	}
}

func (r *Reader) readFile(name string) {
	if r.refusal != nil {
		return
	}
	text, err := r.options.ReadText(name, MaxSize)
	if _, tooLarge := errors.AsType[input.TooLargeError](err); tooLarge {
		r.refusal = err
	} else if err != nil {
		r.addError(err)
	} else {
		r.Add(name, text)
	}
}

// file is a text that waits to be parsed.
type file struct {
	name string
	text []byte
}

// Add takes the text of a file, which must have passed input.Text. Only Finish parses it, so that input which exceeds a limit
// in its last file is refused without waiting for the parser.
func (r *Reader) Add(name string, text []byte) {
	r.size += input.Size(len(text))
	if r.size > MaxSize {
		r.refuse(name, fmt.Errorf("exceeds the limit of %s of manifests", MaxSize))
	}
	for line := range bytes.Lines(text) {
		if isMarker(line) {
			r.documents++
		}
	}
	if r.documents > maxObjects {
		r.refuse(name, exceeds(maxObjects, "documents"))
	}
	separators, _ := input.CountSeparators(text, maxSeparators-r.separators)
	r.separators += separators
	if r.separators > maxSeparators {
		r.refuse(name, exceeds(maxSeparators, "keys and list items"))
	}
	r.unparsed = append(r.unparsed, file{name: name, text: text})
}

// AddBuilt is Add for the output of the kustomization in a folder.
func (r *Reader) AddBuilt(folder string, text []byte) {
	r.built = folder
	r.visited[filepath.Clean(folder)] = true
	r.Add(folder, text)
}

func (r *Reader) parse(f file) {
	for d := range documents(withoutHelmText(f.text)) {
		if r.refusal != nil {
			return
		}
		r.addDocument(place{file: f.name, linesAbove: d.linesAbove}, d)
	}
}

// noteSkipped sums up the objects that have nothing to do with pods in one note. A few are named, and more are counted by kind.
func (r *Reader) noteSkipped() {
	const mostNamed = 3
	const why = "skipped, because no container with an image was found"
	skipped := view.Where(r.objects, func(o *object) bool { return o.skipped })
	if len(skipped) == 0 {
		return
	}
	if file := skipped[0].at.file; len(skipped) <= mostNamed && skipped[len(skipped)-1].at.file == file {
		r.options.Notef("%s: %s %s %s", file, few(view.Each(skipped, func(o *object) string { return o.subject })), view.ByCount(len(skipped), "is", "are"), why)
		return
	}
	counts := map[string]int{}
	for _, o := range skipped {
		counts[cmp.Or(o.key.Kind, "no kind")]++
	}
	kinds := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) })
	r.options.Notef("%d objects are %s: %s", len(skipped), why, few(view.Each(kinds, func(kind string) string { return fmt.Sprintf("%s (%d)", kind, counts[kind]) })))
}

// few lists the first names. A long note is cut, so there are fewer if the names are long.
func few(names []string) string {
	const mostNames, mostBytes = 10, 300
	shown := mostNames
	for shown > 1 && len(view.Few(names, shown)) > mostBytes {
		shown--
	}
	return view.Few(names, shown)
}

// place is where a document is.
type place struct {
	file       string
	linesAbove int
}

// errorAt returns an error in a line of the document. Names may have line breaks, and an error takes one line.
func (p place) errorAt(line int, problem string) error {
	return errors.New(view.Clean(p.file + ": " + input.Error{Line: p.linesAbove + max(line, 1), Problem: problem}.Error()))
}

func (r *Reader) addDocument(at place, d document) {
	if !r.countItems(at, 1) {
		return
	}
	var value any
	root, err := d.tree(&r.guard)
	if err == nil {
		value, err = d.value(&r.guard)
	}
	if wrong, failed := errors.AsType[input.Error](err); failed {
		if syntax, ok := errors.AsType[syntaxError](err); ok {
			wrong.Problem += cmp.Or(r.remedy(at.file, syntax.text), pastingMistake(syntax), fmt.Sprintf(": %.200q", syntax.text))
		}
		r.addError(at.errorAt(wrong.Line, wrong.Problem))
		return
	}
	if value != nil && r.checkKeys(at, root) {
		r.addValue(at, root, value)
	}
}

// countItems counts documents and the items of Lists. It returns false if they are too many.
func (r *Reader) countItems(at place, count int) bool {
	r.items += count
	if r.items > maxObjects {
		r.refuse(at.file, exceeds(maxObjects, "documents and items of Lists"))
	}
	return r.refusal == nil
}

func (r *Reader) addError(err error) {
	if len(r.errs) < maxErrors {
		r.errs = append(r.errs, err)
	} else {
		r.moreErrors++
	}
}

// refuse stops reading, because all files together exceed a limit.
func (r *Reader) refuse(file string, err error) {
	if r.refusal == nil {
		r.refusal = fmt.Errorf("%s: the input %w", file, err)
	}
}

// remedy returns the command that fills in the placeholders of a text. It is empty if the text has none.
func (r *Reader) remedy(file, text string) string {
	pipe := " | " + r.options.Command + " -f -"
	switch {
	case strings.Contains(text, "${{"): // of OpenShift
		return ": it is a template. Run: " + r.reading(file, "oc process --local -f") + pipe
	case strings.Contains(text, "{{"):
		return ": it is a template. Run: helm template " + chartOf(file) + pipe
	case strings.Contains(text, "${") && r.isPiped(file):
		return ": it has variables. Run: " + r.pipeFrom(file) + "envsubst" + pipe
	case strings.Contains(text, "${"):
		return ": it has variables. Run: " + shell.Command("envsubst < %s", file) + pipe
	}
	return ""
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
	if r.options.Partial && (len(r.unrendered) > 0 || slices.ContainsFunc(r.omissions, Omission.MayHaveWorkloads)) {
		hasWorkloads = true // although none can be counted yet
	}
	r.omitUnknownKinds()
	r.omitUnrendered(hasWorkloads)
	for _, f := range r.foreign {
		advice := f.source.at.errorAt(f.source.line, f.advice())
		if !hasWorkloads {
			r.addError(advice)
			continue
		}
		r.options.Notef("%v", advice)
		if f.describesPods {
			r.omit(Omission{Cause: Unrendered, Subject: f.source.at.file, Command: f.command}, "")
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
		return errors.Join(errors.Join(r.errs...), fmt.Errorf("and %s", view.Noun(r.moreErrors, "more error")))
	}
	return errors.Join(r.errs...)
}
