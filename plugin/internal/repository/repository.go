// Package repository finds what the directories of a repository deploy, and renders it for a manifest.Reader. It builds
// kustomizations, has Helm render charts, and follows the objects of Flux and Argo CD. Each file that it passes over gets an entry
// in the Reader's account.
//
// It runs no plugin or script of a repository, writes to no repository, and uses the network only with
// Options.Fetch. It counts no pods.
package repository

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/pullpace/pace/internal/input"
	"github.com/pullpace/pace/plugin/internal/manifest"
)

// Options say what to read.
type Options struct {
	Machine
	Paths []string // files, directories, patterns, and "-" for standard input
	Built []Built
	// Choose has the paths and the clusters that the user has chosen among alternatives.
	Choose []string
	// Values are files for the charts that nothing else deploys.
	Values []string
	// Checkouts has the directories of repositories, by their URLs.
	Checkouts map[string]string
	// Fetch allows downloads of charts and of the bases of kustomizations.
	Fetch bool
	// Progress is told the name of each kustomization and chart before it is rendered.
	Progress func(name string)
	// NewReader returns a Reader for an alternative.
	NewReader func() *manifest.Reader
}

// Built is the output of a kustomization that the caller has built.
type Built struct {
	Folder string
	Text   []byte
}

// Machine is the access to files and programs. Without Disk, TempDir or Helm, whatever needs them is not counted.
type Machine struct {
	ReadText func(name string, limit input.Size) ([]byte, error)
	ReadDir  func(name string) ([]fs.DirEntry, error)
	Disk     filesys.FileSystem
	TempDir  func() (string, error)
	Helm     func(ctx context.Context, stdin []byte, args ...string) ([]byte, error)
}

// Alternative is one of several things that the input can deploy.
type Alternative struct {
	// Choose has the values for Options.Choose that select it.
	Choose []string
	// Reader has been given the input with that choice. It is nil if there are more than maxCompared alternatives.
	Reader *manifest.Reader
}

// maxCompared is how many alternatives are read although none is chosen. Each takes as long as the input with that choice.
const maxCompared = 8

// Choices are what the user has yet to choose.
type Choices struct {
	Alternatives []Alternative
	// Main is the root that includes most files, if nothing is chosen. Choosing it leaves out what nothing seems to deploy.
	Main string
}

// UsageError is an option that does not fit the input.
type UsageError string

func (e UsageError) Error() string { return string(e) }

// repository is the state of one Read.
type repository struct {
	Options
	reader *manifest.Reader

	sources   []*source
	checkouts map[string]*source // by the normal form of their URLs
	files     []*file            // of the directories among the sources
	scanned   map[string]*file   // the same by path, with their directories and the named files
	assumed   map[string]string  // by top directory, the address of the repository that it is taken for
	texts     map[string][]byte
	parsed    map[string][]*unstructured.Unstructured // by text
	written   objectIndex                             // the objects in all files, whether they are deployed or not
	values    map[string]any                          // of Options.Values
	listings  map[string]listing
	ignored   map[string]bool // the files that a source of Flux leaves out
	volume    manifest.Volume // of texts
	refusal   error           // set once a limit is exceeded

	chosenPaths     []string        // of Options.Choose
	tried           []string        // the values of Choose that the user has not given, while an alternative is read
	deployingCharts map[string]bool // see chartMayDeploy
	configuring     map[string]bool // the directories of generators and transformers that are being built

	products map[string]*product
	pulled   map[remoteChart]pulledChart
	scratch  string // a temporary directory, once one is needed
	staged   int    // directories in it
}

// Read gives a Reader all that the options name.
func Read(ctx context.Context, reader *manifest.Reader, options Options) (Choices, error) {
	r := &repository{
		Options: options, reader: reader, checkouts: map[string]*source{}, scanned: map[string]*file{}, assumed: map[string]string{},
		texts: map[string][]byte{}, listings: map[string]listing{}, ignored: map[string]bool{},
		parsed: map[string][]*unstructured.Unstructured{}, written: objectIndex{}, products: map[string]*product{}, pulled: map[remoteChart]pulledChart{},
		deployingCharts: map[string]bool{}, configuring: map[string]bool{},
	}
	defer r.removeScratch()
	if err := r.readOptions(); err != nil {
		return Choices{}, err
	}
	roots := r.namedRoots()
	if len(r.Choose)+len(r.Values) == 0 && !slices.ContainsFunc(r.sources, (*source).isScanned) && !slices.ContainsFunc(roots, (*root).mayDeploy) {
		for _, plain := range roots { // large files are parsed only once
			r.hand(plain.asWritten())
		}
		return Choices{}, nil
	}
	roots = r.findRoots(ctx, roots)
	if r.refusal != nil {
		return Choices{}, r.refusal
	}
	if len(r.Values) > 0 && !slices.ContainsFunc(roots, func(x *root) bool { return x.form == chartForm }) {
		return Choices{}, UsageError("--values is for a chart that nothing else deploys, and the input has none")
	}
	choice, err := r.readChoice(ctx, roots)
	if err != nil {
		return Choices{}, err
	}
	if unknown := slices.IndexFunc(r.Choose, func(name string) bool { return !choice.known[name] }); unknown >= 0 {
		return Choices{}, UsageError(fmt.Sprintf("--choose %s names nothing that the input deploys; run the command without it to list the alternatives", r.Choose[unknown]))
	}
	choices := Choices{Alternatives: choice.alternatives}
	if len(r.Choose) == 0 {
		choices.Main = r.mainRoot(choice.selected)
	}
	if len(choices.Alternatives) <= maxCompared {
		r.readAlternatives(ctx, roots, choices.Alternatives)
	}
	return choices, ctx.Err()
}

// readChoice gives the Reader what the roots deploy with the values of Choose.
func (r *repository) readChoice(ctx context.Context, roots []*root) (*choice, error) {
	choice := r.choose(roots)
	all := r.render(ctx, choice.selected, exact)
	choice.chooseCluster(r, all)
	if err := cmp.Or(ctx.Err(), r.refusal); err != nil {
		return nil, err
	}
	r.report(all, choice)
	if len(r.Choose) > len(r.tried) {
		r.reader.LeaveOutUnreached()
	}
	return choice, nil
}

// readAlternatives reads the input once more for each alternative. One that exceeds a limit gets no Reader.
func (r *repository) readAlternatives(ctx context.Context, roots []*root, alternatives []Alternative) {
	given := r.Choose
	for i, a := range alternatives {
		r.tried = a.Choose
		r.Choose = slices.Concat(given, a.Choose)
		r.reader = r.NewReader()
		if _, err := r.readChoice(ctx, roots); err != nil {
			return
		}
		alternatives[i].Reader = r.reader
	}
}

// readOptions reads the files and directories that options other than Paths name.
func (r *repository) readOptions() error {
	for _, name := range r.Choose {
		r.chosenPaths = append(r.chosenPaths, r.real(name))
	}
	for url, folder := range r.Checkouts {
		if !r.isDir(folder) {
			return UsageError(fmt.Sprintf("--checkout: %s is not a directory", folder))
		}
		s := r.newSource(folder, folder)
		s.top = s.dir
		r.checkouts[normalURL(url)] = s
	}
	for _, name := range r.Values {
		text, err := r.ReadText(name, manifest.MaxSize)
		if err != nil {
			return err
		}
		values, err := parseValues(text)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		r.values = merged(r.values, values)
	}
	return nil
}

// read returns the text of a file.
func (r *repository) read(path string) ([]byte, error) {
	if r.refusal != nil {
		return nil, r.refusal
	}
	if text, known := r.texts[path]; known {
		return text, nil
	}
	text, err := r.ReadText(path, manifest.MaxSize)
	if err != nil {
		return nil, err
	}
	r.keep(path, text)
	return r.texts[path], r.refusal
}

// keep stores the text of a file, unless all texts together exceed a limit.
func (r *repository) keep(path string, text []byte) {
	if _, known := r.texts[path]; known || r.refusal != nil {
		return
	}
	if r.refusal = r.volume.Add(r.show(path), text); r.refusal == nil {
		r.texts[path] = text
	}
}

// readIn is read for a file that something in a repository refers to.
func (r *repository) readIn(s *source, path string) ([]byte, error) {
	real := r.real(path)
	if !r.mayRead(s, real) {
		return nil, fmt.Errorf("%s is outside of the repository", r.show(path))
	}
	return r.read(real)
}

// documents returns the documents of a file. It has none if it cannot be read.
func (r *repository) documents(path string) []*unstructured.Unstructured {
	text, _ := r.read(path)
	return r.documentsOf(text)
}

// documentsOf parses a text once. Nothing changes the documents.
func (r *repository) documentsOf(text []byte) []*unstructured.Unstructured {
	documents, known := r.parsed[string(text)]
	if !known {
		documents = manifest.Documents(text)
		r.parsed[string(text)] = documents
	}
	return documents
}
