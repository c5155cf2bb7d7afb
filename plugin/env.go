package plugin

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"golang.org/x/term"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/text/input"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/manifest"
)

// Env is the process that the plugin runs in: its arguments, streams, clock, files and connections. [System] returns the real one,
// and tests replace its fields. Only this file uses package os.
type Env = cli.Env

// System returns the Env of this process.
func System() Env {
	vars := map[string]string{}
	for _, entry := range os.Environ() {
		if name, value, ok := strings.Cut(entry, "="); ok {
			vars[name] = value
		}
	}
	version := "devel"
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" && info.Main.Version != "(devel)" {
		version = info.Main.Version // set by the go command
	}
	return Env{
		Args: os.Args, Vars: vars, In: os.Stdin, Out: os.Stdout, Err: os.Stderr,
		Terminal: term.IsTerminal(int(os.Stdout.Fd())) && term.IsTerminal(int(os.Stdin.Fd())),
		Width: func() int {
			width, _, _ := term.GetSize(int(os.Stdout.Fd()))
			return max(width, 0)
		},
		Height: func() int {
			_, height, _ := term.GetSize(int(os.Stdout.Fd()))
			return max(height, 0)
		},
		Now: time.Now, Location: time.Local,
		Tick: func(d time.Duration) (<-chan time.Time, func()) {
			t := time.NewTicker(d)
			return t.C, t.Stop
		},
		ReadFile:   readFile,
		ReadDir:    os.ReadDir,
		Kustomize:  func(folder string) ([]byte, error) { return manifest.Kustomize(filesys.MakeFsOnDisk(), folder) },
		Disk:       filesys.MakeFsOnDisk(),
		TempDir:    func() (string, error) { return os.MkdirTemp("", "pace-charts-") },
		Helm:       helmAt("helm"),
		Program:    func() ([]byte, error) { return readProgram(os.Executable()) },
		Compile:    compileController,
		Tool:       runTool,
		Registries: remote.DefaultTransport,
		WriteFile:  func(name string, data []byte) error { return os.WriteFile(name, data, 0o644) },
		Keys:       systemKeys,
		Connect:    cluster.Connect,
		Version:    version,

		RegistryLogin: registryLogin,
	}
}

// registryLogin implements Env.RegistryLogin. A credential helper that fails has no login to offer.
func registryLogin(host string) (user, password string) {
	registry, err := name.NewRegistry(host)
	if err != nil {
		return "", ""
	}
	authenticator, err := authn.DefaultKeychain.Resolve(registry)
	if err != nil {
		return "", ""
	}
	login, err := authenticator.Authorization()
	if err != nil {
		return "", ""
	}
	if user := registries.Of(host).Token.User; user != "" && login.IdentityToken != "" {
		return user, login.IdentityToken
	}
	return login.Username, login.Password
}

// readFile implements Env.ReadFile. A name may stand for a pipe or a device that never ends.
func readFile(name string) ([]byte, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return input.Read(file, input.MaxFile)
}

func readProgram(file string, err error) ([]byte, error) {
	if err != nil {
		return nil, err
	}
	return os.ReadFile(file)
}

// compileController implements Env.Compile.
func compileController(ctx context.Context, version, architecture string) ([]byte, error) {
	scratch, err := os.MkdirTemp("", "pacer-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	source, err := sourceFolder(ctx, version)
	if err != nil {
		return nil, err
	}
	file := filepath.Join(scratch, "pacer")
	target := []string{"CGO_ENABLED=0", "GOOS=linux", "GOARCH=" + architecture}
	args := []string{"-C", source, "build", "-buildvcs=false", "-ldflags=-s -w -X main.stamp=" + version, "-o", file}
	if hasTrimmedPaths() { // otherwise GOFLAGS decides
		args = append(args, "-trimpath")
	}
	_, err = runGo(ctx, target, append(args, "./cmd/pacer")...)
	return readProgram(file, err)
}

// hasTrimmedPaths reports whether this program was built with -trimpath. The controller is built in the same way, because otherwise
// Go compiles their common dependencies again.
func hasTrimmedPaths() bool {
	info, known := debug.ReadBuildInfo()
	return known && slices.Contains(info.Settings, debug.BuildSetting{Key: "-trimpath", Value: "true"})
}

// sourceFolder returns the folder with the source of this program: the checkout that it runs in if it was built from one, and
// otherwise the version in the module cache.
func sourceFolder(ctx context.Context, version string) (string, error) {
	const module = "github.com/pullpace/pace"
	if info, ok := debug.ReadBuildInfo(); !ok || info.Main.Sum == "" { // only a downloaded module has a checksum
		checkout, err := runGo(ctx, nil, "list", "-m", "-f", "{{if .Main}}{{.Dir}}{{end}}", module)
		if err == nil && checkout != "" {
			return checkout, nil
		}
	}
	if _, err := runGo(ctx, nil, "-C", os.TempDir(), "mod", "download", module+"@"+version); err != nil {
		return "", err
	}
	return runGo(ctx, nil, "-C", os.TempDir(), "list", "-m", "-f", "{{.Dir}}", module+"@"+version)
}

func runGo(ctx context.Context, vars []string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Env = slices.Concat(os.Environ(), []string{"GOWORK=off"}, vars)
	out, err := cmd.Output()
	if failed, ok := errors.AsType[*exec.ExitError](err); ok {
		err = errors.New(strings.TrimSpace(string(failed.Stderr)))
	}
	return strings.TrimSpace(string(out)), err
}

// helmAt implements Env.Helm with a program.
func helmAt(program string) func(context.Context, []byte, ...string) ([]byte, error) {
	return func(ctx context.Context, stdin []byte, args ...string) ([]byte, error) {
		cmd := exec.CommandContext(ctx, program, args...)
		cmd.Stdin = bytes.NewReader(stdin)
		out, err := cmd.Output()
		if failed, ok := errors.AsType[*exec.ExitError](err); ok && len(failed.Stderr) > 0 {
			text, _, _ := strings.Cut(string(failed.Stderr), "Use --debug")
			err = errors.New(strings.TrimPrefix(text[max(strings.Index(text, "Error: "), 0):], "Error: "))
		}
		if errors.Is(err, exec.ErrNotFound) {
			err = errors.New("helm is not on the PATH; install Helm 3.16 or later")
		}
		return out, err
	}
}

// toolFile stands for the name of the file in the command of a Tool.
const toolFile = "FILE"

// runTool implements Env.Tool.
func runTool(ctx context.Context, content []byte, command ...string) ([]byte, error) {
	file, err := os.CreateTemp("", "pacer-*.tar")
	if err != nil {
		return nil, err
	}
	defer os.Remove(file.Name())
	_, err = file.Write(content)
	if err := errors.Join(err, file.Close()); err != nil {
		return nil, err
	}
	args := slices.Clone(command[1:])
	args[slices.Index(args, toolFile)] = file.Name()
	return exec.CommandContext(ctx, command[0], args...).CombinedOutput()
}

// Interruptible returns a context that ends when the process is interrupted or terminated.
func Interruptible(parent context.Context) (context.Context, context.CancelFunc) {
	return signal.NotifyContext(parent, os.Interrupt, syscall.SIGTERM)
}

func Exit(code int) { os.Exit(code) }

// systemKeys implements Env.Keys. Nothing can interrupt a read from the terminal, so its goroutine ends with the
// process.
func systemKeys() (<-chan byte, func(), error) {
	fd := int(os.Stdin.Fd())
	before, err := term.MakeRaw(fd)
	if err != nil {
		return nil, nil, err
	}
	keys, done := make(chan byte), make(chan struct{})
	go func() {
		for buf := make([]byte, 1); ; {
			if n, err := os.Stdin.Read(buf); err != nil || n == 0 {
				return
			}
			select {
			case keys <- buf[0]:
			case <-done:
				return
			}
		}
	}()
	return keys, func() {
		close(done)
		_ = term.Restore(fd, before)
	}, nil
}
