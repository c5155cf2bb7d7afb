package importer

import (
	"context"
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/manifest/repository"
)

// repositoryFlags are the flags with which a command renders what its input refers to.
type repositoryFlags struct {
	accept    []string
	values    []string
	checkouts []string
	fetch     bool
}

// AddRepositoryFlags makes the command render directories, and answer even if it can count nothing. Call it after AddFlags.
func (m *ManifestReader) AddRepositoryFlags(cmd *cobra.Command) {
	f := &repositoryFlags{}
	m.repository = f
	flags := cmd.Flags()
	flags.StringArrayVar(&f.accept, "accept", nil, "give a verdict without something that is not counted: an object such as Gateway/web, a kind, a path, a destination cluster, or the code of an assumption; may be repeated")
	flags.StringArrayVar(&f.values, "values", nil, "file with values for the charts that -f names; may be repeated")
	flags.StringArrayVar(&f.checkouts, "checkout", nil, "URL=DIRECTORY of a repository that Flux or Argo CD deploys from; may be repeated")
	flags.BoolVar(&f.fetch, "fetch", false, "download remote charts with helm, and the remote bases of kustomizations")
	flags.Lookup("recursive").Usage = "has no effect here, because a directory is always read with its subdirectories"
	cli.CheckFirst(cmd, func() error {
		for _, name := range []string{"values", "checkout", "fetch"} {
			if flags.Changed(name) && !m.Given() {
				return cli.Usagef("--%s requires -f or -k", name)
			}
		}
		return nil
	})
}

// read gives the Reader what the paths deploy.
func (f *repositoryFlags) read(ctx context.Context, m *ManifestReader, paths []string, kustomizations []repository.Kustomization) error {
	env := m.s.Env
	options := repository.Options{
		Machine: repository.Machine{ReadText: m.s.ReadText, ReadDir: env.ReadDir, Disk: env.Disk, TempDir: env.TempDir, Helm: env.Helm},
		Paths:   paths, Kustomizations: kustomizations, Values: f.values, Checkouts: map[string]string{}, Fetch: f.fetch,
		Progress: m.rendering.begin,
	}
	for _, checkout := range f.checkouts {
		url, folder, _ := strings.Cut(checkout, "=")
		if url == "" || folder == "" {
			return cli.Usagef("--checkout requires URL=DIRECTORY, such as https://github.com/acme/apps=../apps")
		}
		options.Checkouts[url] = folder
	}
	err := repository.Read(ctx, m.Reader, options)
	if wrong, isUsage := errors.AsType[repository.UsageError](err); isUsage {
		return cli.Usagef("%v", wrong)
	}
	return err
}

// accepted returns the values of --accept.
func (m *ManifestReader) accepted() []string {
	if m.repository == nil {
		return nil
	}
	return m.repository.accept
}
