package plugin

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/plugin/internal/manifest"
	"github.com/pullpace/pace/plugin/view"
)

// manifestReader has the flags of commands that read manifests, and reads the files that they name.
type manifestReader struct {
	files     []string
	kustomize string
	recursive bool
	validate  string

	forScenario bool // see [manifest.Options.Scenario]
	partial     bool // see [manifest.Options.Partial]

	cmd    *cobra.Command
	s      *session
	notes  []string         // for a scenario, they are kept and not printed
	reader *manifest.Reader // nil until files are read
}

func (m *manifestReader) flags(cmd *cobra.Command, purpose string) {
	m.cmd = cmd
	cmd.Flags().StringSliceVarP(&m.files, "filename", "f", nil, "file, directory or pattern with workloads "+purpose+"; - is standard input; may be repeated")
	cmd.Flags().StringVarP(&m.kustomize, "kustomize", "k", "", "kustomization directory with workloads "+purpose)
	cmd.Flags().BoolVarP(&m.recursive, "recursive", "R", false, "also read the subdirectories of each directory in -f")
	cmd.Flags().StringVar(&m.validate, "validate", string(manifest.Auto),
		"how to treat unknown and repeated fields in manifests: auto (an error if the field is likely to change the count, otherwise a warning), strict (or true), warn, ignore (or false)")
	cmd.Flags().Lookup("validate").NoOptDefVal = string(manifest.Strict)
	checkFirst(cmd, func() error {
		return oneOf("--validate", m.validate, "auto", "strict", "warn", "ignore", "true", "false")
	})
}

func (m *manifestReader) given() bool { return len(m.files) > 0 || m.kustomize != "" }

func (m *manifestReader) validation() manifest.Validation {
	switch m.validate {
	case "true":
		return manifest.Strict
	case "false":
		return manifest.Ignore
	}
	return manifest.Validation(m.validate)
}

// readAll reads all files. It returns an error if there is no workload in them, or if they exceed a limit.
func (m *manifestReader) readAll(s *session, images map[string]string, owned manifest.OwnedPods) error {
	namesFiles := func(flag string) bool { return flag == "filename" || flag == "kustomize" || flag == "recursive" }
	// A suggested command keeps the user's question. The format of an estimate is no part of that.
	asks := func(flag string) bool { return !namesFiles(flag) && (flag != "output" || m.forScenario) }
	command := m.cmd.CommandPath() + typedFlags(m.cmd, asks)
	options := manifest.Options{
		Program: s.env.program(), Command: command, Validation: m.validation(), NewImages: images, Owned: owned,
		ReadText: s.readText, ReadDir: s.env.ReadDir, Notef: s.notef, Scenario: m.forScenario, Partial: m.partial,
	}
	if m.forScenario {
		options.Notef = func(format string, args ...any) { m.notes = append(m.notes, fmt.Sprintf(format, args...)) }
	}
	if m.forScenario && !slices.Contains(m.files, "-") {
		options.Sources = typedFlags(m.cmd, namesFiles)
	}
	m.s = s
	m.reader = manifest.NewReader(options)
	for _, name := range m.files {
		m.reader.Read(name, m.recursive)
	}
	if m.kustomize == "" {
		return m.reader.Finish(m.files)
	}
	text, err := s.env.Kustomize(m.kustomize)
	if err != nil && strings.Contains(err.Error(), "--enable-helm") {
		return fmt.Errorf("%s uses Helm charts. Run: %s | %s -f -", m.kustomize, manifest.KustomizeCharts(m.kustomize), command)
	}
	if err != nil {
		return fmt.Errorf("building the kustomization in %s: %w", m.kustomize, err)
	}
	m.reader.AddBuilt(m.kustomize, text)
	return m.reader.Finish(append(slices.Clone(m.files), m.kustomize))
}

// printNotes prints the first notes of a scenario's files. Its assumptions say the same in fewer words.
func (m *manifestReader) printNotes() {
	const most = 10
	for _, note := range m.notes[:min(len(m.notes), most)] {
		m.s.notef("%s", note)
	}
	if more := len(m.notes) - most; more > 0 {
		m.s.notef("and %s", view.Noun(more, "more note"))
	}
}

// err returns the mistakes in the files. They do not stop a command from handling the other objects.
func (m *manifestReader) err() error {
	if m.reader == nil {
		return nil
	}
	return m.reader.Err()
}

// workloadsIn returns the workloads in the files, for a cluster whose current namespace is given. It prints the images that
// belong to none of them.
func (m *manifestReader) workloadsIn(namespace string) []workload {
	if m.reader == nil {
		return nil
	}
	result := m.reader.Result(namespace)
	result.NoteUnpriced(m.s.notef)
	return view.Each(result.Workloads, workloadFromFile)
}

func workloadFromFile(w manifest.Workload) workload {
	object, _ := w.Object.(client.Object)
	return workload{Deployment: w.Deployment, argo: w.Argo, object: object, unknown: append(w.Unknown(), view.Each(w.Unpriced, manifest.Unpriced.String)...)}
}
