// Package repository renders what the user names for a manifest.Reader. It builds kustomizations, has Helm render charts, and
// follows the objects of Flux and Argo CD. It does not guess what else a repository deploys. Each file that it passes over gets an
// entry in the Reader's account.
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

	"github.com/pullpace/pace/pacer/text/input"
	"github.com/pullpace/pace/plugin/manifest"
)

// Options say what to read.
type Options struct {
	Machine
	Paths          []string // files, directories, patterns, and "-" for standard input
	Kustomizations []Kustomization
	// Values are files for the charts that Paths name.
	Values []string
	// Checkouts has the directories of repositories, by their URLs.
	Checkouts map[string]string
	// Fetch allows downloads of charts and of the bases of kustomizations.
	Fetch bool
	// Progress is told the name of each kustomization and chart before it is rendered.
	Progress func(name string)
}

// Kustomization is a directory that the user has named with -k.
type Kustomization struct {
	Folder string
	// Text is its output, or nil if the caller could not build it without Helm.
	Text []byte
}

// Machine is the access to files and programs. Without Disk, TempDir or Helm, whatever needs them is not counted.
type Machine struct {
	ReadText func(name string, limit input.Size) ([]byte, error)
	ReadDir  func(name string) ([]fs.DirEntry, error)
	Disk     filesys.FileSystem
	TempDir  func() (string, error)
	Helm     func(ctx context.Context, stdin []byte, args ...string) ([]byte, error)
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

	configuring map[string]bool // the directories of generators and transformers that are being built

	products map[string]*product
	pulled   map[remoteChart]pulledChart
	scratch  string // a temporary directory, once one is needed
	staged   int    // directories in it
}

// Read gives a Reader all that the options name.
func Read(ctx context.Context, reader *manifest.Reader, options Options) error {
	r := &repository{
		Options: options, reader: reader, checkouts: map[string]*source{}, scanned: map[string]*file{}, assumed: map[string]string{},
		texts: map[string][]byte{}, listings: map[string]listing{}, ignored: map[string]bool{},
		parsed: map[string][]*unstructured.Unstructured{}, written: objectIndex{}, products: map[string]*product{}, pulled: map[remoteChart]pulledChart{},
		configuring: map[string]bool{},
	}
	defer r.removeScratch()
	if err := r.readOptions(); err != nil {
		return err
	}
	named := r.namedRoots()
	if len(r.Values) == 0 && !slices.ContainsFunc(r.sources, (*source).isScanned) && !slices.ContainsFunc(named, (*root).mayDeploy) {
		for _, plain := range named { // large files are parsed only once
			r.hand(plain.asWritten())
		}
		return nil
	}
	found := r.readDirectories()
	for _, x := range named {
		r.written.add(r.documents(x.file))
	}
	g, roots := r.renderOnce(ctx, slices.Concat(named, found.own))
	if err := cmp.Or(ctx.Err(), r.refusal); err != nil {
		return err
	}
	plain := g.undeployed(found.plain)
	if open := slices.DeleteFunc(g.undeployed(found.nested), r.isAccepted); len(open) > 0 {
		r.refuse(open, slices.Concat(roots, plain, open))
		return nil
	}
	if len(r.Values) > 0 && !slices.ContainsFunc(roots, func(x *root) bool { return x.form == chartForm }) {
		return UsageError("--values is for a chart that you name with -f, and that nothing else deploys")
	}
	if len(plain) > 0 {
		g, _ = r.renderOnce(ctx, slices.Concat(roots, plain))
	}
	if err := cmp.Or(ctx.Err(), r.refusal); err != nil {
		return err
	}
	r.report(g)
	return nil
}

// readOptions reads the files and directories that options other than Paths name.
func (r *repository) readOptions() error {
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
