package cli

import (
	"cmp"
	"context"
	"io"
	"io/fs"
	"net/http"
	"time"

	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/pullpace/pace/plugin/cluster"
)

// Env is the process that the plugin runs in. Tests replace it.
type Env struct {
	Args      []string          // the command line; Args[0] is the name of the program
	Vars      map[string]string // environment variables
	In        io.Reader
	Out       io.Writer
	Err       io.Writer
	Terminal  bool       // In and Out are terminals
	Width     func() int // columns of the terminal; 0 without one
	Height    func() int // lines of the terminal; 0 or nil without one
	Now       func() time.Time
	Location  *time.Location // the user's time zone
	ReadFile  func(name string) ([]byte, error)
	ReadDir   func(name string) ([]fs.DirEntry, error)
	Kustomize func(folder string) ([]byte, error) // builds a kustomization, as `kubectl kustomize` does
	WriteFile func(name string, data []byte) error
	// Disk has the links and the temporary files with which `plan` renders a repository, and TempDir creates a directory on it.
	Disk    filesys.FileSystem
	TempDir func() (string, error)
	// Helm runs the user's helm, and returns its standard output.
	Helm func(ctx context.Context, stdin []byte, args ...string) ([]byte, error)
	// MuteLibraries discards what libraries write to the process's standard error, until restore is called. Err is not affected.
	// It may be nil.
	MuteLibraries func() (restore func())
	// Tick returns a channel that fires every d, and a function that stops it.
	Tick func(d time.Duration) (<-chan time.Time, func())
	// Keys makes the terminal send each key at once, until restore is called. It fails if In is no terminal.
	Keys    func() (keys <-chan byte, restore func(), err error)
	Connect func(flags *genericclioptions.ConfigFlags, o cluster.Options) (*cluster.Cluster, error)
	// Program reads the file of this program.
	Program func() ([]byte, error)
	// Compile returns the controller of a version as a static program for Linux. It needs the go command.
	Compile func(ctx context.Context, version, architecture string) ([]byte, error)
	// Tool runs a program with the name of a file that has this content, and returns what it printed.
	Tool func(ctx context.Context, content []byte, command ...string) (printed []byte, err error)
	// Registries sends requests to registries.
	Registries http.RoundTripper
	// RegistryLogin returns the user's own credentials for a registry, as from `docker login`, or nothing. It may be nil.
	RegistryLogin func(host string) (user, password string)
	Version       string
	// ImageDigest is the digest of the controller's image of this release. Empty in a build of your own.
	ImageDigest string
}

// Stamped returns e with the version and the image digest that a release sets at link time. An empty version
// leaves the one that e has.
func (e Env) Stamped(version, digest string) Env {
	e.Version, e.ImageDigest = cmp.Or(version, e.Version), digest
	return e
}
