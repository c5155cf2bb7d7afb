package importer

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/redact"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/manifest"
	"github.com/pullpace/pace/plugin/manifest/repository"
)

// ManifestReader has the flags of commands that read manifests, and reads the files that they name.
type ManifestReader struct {
	files     []string
	kustomize folders
	recursive bool
	validate  string

	forScenario bool             // see [manifest.Options.Scenario]
	repository  *repositoryFlags // nil if the command renders nothing

	cmd    *cobra.Command
	s      *cli.Session
	notes  []string         // for a scenario, they are kept and not printed
	Reader *manifest.Reader // nil until files are read

	rendering renderingProgress
}

// folders is the value of -k. Unlike -f, it takes a comma for a part of the name.
type folders []string

func (f *folders) String() string { return strings.Join(*f, ",") }
func (f *folders) Type() string   { return "string" }

func (f *folders) Set(folder string) error {
	if folder != "" && !slices.Contains(*f, folder) {
		*f = append(*f, folder)
	}
	return nil
}

func (m *ManifestReader) AddFlags(cmd *cobra.Command, purpose string) {
	m.cmd = cmd
	cmd.Flags().StringSliceVarP(&m.files, "filename", "f", nil, "file, directory or pattern with workloads "+purpose+"; - is standard input; may be repeated")
	cmd.Flags().VarP(&m.kustomize, "kustomize", "k", "kustomization directory with workloads "+purpose+"; may be repeated")
	cmd.Flags().BoolVarP(&m.recursive, "recursive", "R", false, "also read the subdirectories of each directory in -f")
	cmd.Flags().StringVar(&m.validate, "validate", string(manifest.Auto),
		"how to treat unknown and repeated fields in manifests: auto (an error if the field is likely to change the count, otherwise a warning), strict (or true), warn, ignore (or false)")
	cmd.Flags().Lookup("validate").NoOptDefVal = string(manifest.Strict)
	cli.CheckFirst(cmd, func() error {
		return cli.OneOf("--validate", m.validate, "auto", "strict", "warn", "ignore", "true", "false")
	})
}

func (m *ManifestReader) Given() bool { return len(m.files) > 0 || len(m.kustomize) > 0 }

func (m *ManifestReader) validation() manifest.Validation {
	switch m.validate {
	case "true":
		return manifest.Strict
	case "false":
		return manifest.Ignore
	}
	return manifest.Validation(m.validate)
}

// ReadAll reads all files. It returns an error if there is no workload in them, or if they exceed a limit.
func (m *ManifestReader) ReadAll(ctx context.Context, s *cli.Session, images map[string]string, owned manifest.OwnedPods) error {
	m.s = s
	defer s.ShowProgress(ctx, m.rendering.describe)()
	if m.forScenario && s.Env.MuteLibraries != nil { // kustomize's warnings name no file, and would come before the verdict
		defer s.Env.MuteLibraries()()
	}
	m.Reader = manifest.NewReader(m.options(images, owned))
	var built []repository.Kustomization
	for _, folder := range m.kustomize {
		m.rendering.begin(folder)
		text, err := s.Env.Kustomize(folder)
		switch needsHelm := err != nil && strings.Contains(err.Error(), "--enable-helm"); {
		case needsHelm && m.repository != nil:
			built = append(built, repository.Kustomization{Folder: folder})
		case needsHelm:
			return fmt.Errorf("%s uses Helm charts. Run: %s | %s -f -", folder, manifest.KustomizeCharts(folder), m.command())
		case err != nil:
			return fmt.Errorf("building the kustomization in %s: %w", folder, redact.Error(err))
		default:
			built = append(built, repository.Kustomization{Folder: folder, Text: append([]byte{}, text...)})
		}
	}
	if m.repository == nil {
		for _, name := range m.files {
			m.Reader.Read(name, m.recursive)
		}
		for _, b := range built {
			m.Reader.AddBuilt(manifest.Origin{Name: b.Folder}, b.Text)
		}
	} else if err := m.repository.read(ctx, m, m.files, built); err != nil {
		return err
	}
	m.rendering.end()
	return m.Reader.Finish(slices.Concat(m.files, m.kustomize))
}

func (m *ManifestReader) options(images map[string]string, owned manifest.OwnedPods) manifest.Options {
	options := manifest.Options{
		Program: m.s.Program(), Command: m.command(), Validation: m.validation(), NewImages: images, Owned: owned,
		ReadText: m.s.ReadText, ReadDir: m.s.Env.ReadDir, Notef: m.s.Notef, Scenario: m.forScenario,
	}
	if m.repository != nil {
		options.Partial = true
		options.Accept = m.repository.accept
	}
	if !m.forScenario {
		return options
	}
	options.Notef = func(format string, args ...any) { m.notes = append(m.notes, fmt.Sprintf(format, args...)) }
	for _, name := range m.files {
		options.Sources = append(options.Sources, manifest.Source{Flag: "-f", Path: name})
	}
	for _, folder := range m.kustomize {
		options.Sources = append(options.Sources, manifest.Source{Flag: "-k", Path: folder})
	}
	if m.recursive {
		options.Sources = append(options.Sources, manifest.Source{Flag: "--recursive"})
	}
	return options
}

// command returns what was typed, but for the files. The format of an estimate is no part of the user's question.
func (m *ManifestReader) command() string {
	command := m.cmd.CommandPath()
	for _, arg := range m.cmd.Flags().Args() {
		command += shell.Command(" %s", arg)
	}
	return command + cli.TypedFlags(m.cmd, func(flag string) bool {
		return flag != "filename" && flag != "kustomize" && flag != "recursive" && (flag != "output" || m.forScenario)
	})
}

// repeat returns all that was typed.
func (m *ManifestReader) repeat() string {
	if m.Reader == nil {
		return m.command()
	}
	return m.Reader.Repeat()
}

// PlanCommand returns the command that simulates a rollout of the same manifests.
func (m *ManifestReader) PlanCommand() string {
	command := m.s.Program() + " plan --roll-out --nodes N"
	for _, name := range m.files {
		command += shell.Command(" -f %s", name)
	}
	for _, folder := range m.kustomize {
		command += shell.Command(" -k %s", folder)
	}
	return command
}

// PrintNotes prints the first notes of a scenario's files. Its assumptions say the same in fewer words.
func (m *ManifestReader) PrintNotes() {
	const most = 10
	for _, note := range m.notes[:min(len(m.notes), most)] {
		m.s.Notef("%s", note)
	}
	if more := len(m.notes) - most; more > 0 {
		m.s.Notef("and %s", prose.Plural(more, "more note"))
	}
}

// Err returns the mistakes in the files. They do not stop a command from handling the other objects.
func (m *ManifestReader) Err() error {
	if m.Reader == nil {
		return nil
	}
	return m.Reader.Err()
}

// WorkloadsIn returns the workloads in the files, for a cluster whose current namespace is given. It prints the images that
// belong to none of them.
func (m *ManifestReader) WorkloadsIn(namespace string) []*cluster.Workload {
	if m.Reader == nil {
		return nil
	}
	result := m.Reader.Result(namespace)
	result.NoteUnpriced(m.s.Notef)
	return lists.Map(result.Workloads, WorkloadFromFile)
}

// WorkloadFromFile returns the description of a workload, with what its manifest leaves open.
func WorkloadFromFile(w manifest.Workload) *cluster.Workload {
	w.Description.Unknown = append(w.Unknown(), lists.Map(w.Unpriced, manifest.Unpriced.String)...)
	return w.Description
}
