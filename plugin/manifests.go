package plugin

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/plugin/internal/manifest"
	"github.com/pullpace/pace/plugin/view"
)

// manifestReader has the flags of commands that read manifests, and reads the files that they name.
type manifestReader struct {
	files     []string
	kustomize string
	recursive bool
	validate  string

	disruptionBudgets bool // the command uses them

	command string // the name of the command
	s       *session
	reader  *manifest.Reader // nil until files are read
}

func (m *manifestReader) flags(cmd *cobra.Command, purpose string) {
	m.command = cmd.Name()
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
	command := s.env.program() + " " + m.command
	m.s = s
	m.reader = manifest.NewReader(manifest.Options{
		Program: s.env.program(), Command: command, Validation: m.validation(), NewImages: images, Owned: owned,
		ReadText: s.readText, ReadDir: s.env.ReadDir, Notef: s.notef, DisruptionBudgets: m.disruptionBudgets,
	})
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
	m.reader.Add(m.kustomize, text)
	return m.reader.Finish(append(slices.Clone(m.files), m.kustomize))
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
	return workload{Deployment: w.Deployment, argo: w.Argo, unknown: append(w.Unknown(), view.Each(w.Unpriced, manifest.Unpriced.String)...)}
}
