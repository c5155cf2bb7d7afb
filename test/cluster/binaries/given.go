//go:build unix

package binaries

import (
	"cmp"
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// hashGiven writes to sum what identifies the programs in the given folder.
func hashGiven(sum io.Writer, set []component, given string) error {
	if info, err := os.Stat(given); err != nil || !info.IsDir() {
		return fmt.Errorf("%s names no folder: %q", programs, given)
	}
	for _, c := range set {
		info, err := os.Stat(filepath.Join(given, c.name))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return fmt.Errorf("looking at a program of %s: %w", programs, err)
		}
		fmt.Fprintln(sum, c.name, info.Size(), info.ModTime().UnixNano())
	}
	return nil
}

// copyGiven copies programs of the right version from the given folder to dir. For each other
// program it logs why it must be built.
func (b *Builder) copyGiven(ctx context.Context, set []component, given, dir string) error {
	for _, c := range set {
		want, err := b.version(c)
		if err != nil {
			return err
		}
		file := filepath.Join(given, c.name)
		if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) {
			fmt.Fprintf(b.log, "%s: not there, built instead\n", file)
			continue
		}
		if found := versionOf(ctx, c, file); minor(found) != minor(want) {
			fmt.Fprintf(b.log, "%s: its version is %s, want %s; built instead\n", file, cmp.Or(found, "unknown"), minor(want))
			continue
		}
		if err := copyProgram(file, filepath.Join(dir, c.name)); err != nil {
			return fmt.Errorf("taking over %s: %w", file, err)
		}
		fmt.Fprintf(b.log, "%s: used\n", file)
	}
	return nil
}

// version returns the version that the nested module pins.
func (b *Builder) version(c component) (string, error) {
	content, err := os.ReadFile(filepath.Join(b.module(c.module), "go.mod"))
	if err != nil {
		return "", fmt.Errorf("reading a module of the test cluster: %w", err)
	}
	for line := range strings.Lines(string(content)) {
		fields := strings.Fields(line)
		if len(fields) > 1 && strings.HasPrefix(fields[1], "v") && strings.HasPrefix(c.pkg+"/", fields[0]+"/") {
			return strings.TrimPrefix(fields[1], "v"), nil
		}
	}
	return "", fmt.Errorf("module %s requires nothing that holds %s", c.module, c.pkg)
}

// versionNumber finds a version in what a program prints.
var versionNumber = regexp.MustCompile(`\bv?(\d+\.\d+\.\d+)`)

// versionOf returns the version of a program, from its build information or from what it prints, or
// nothing.
func versionOf(ctx context.Context, c component, file string) string {
	if info, err := buildinfo.ReadFile(file); err == nil {
		if pinned := versionNumber.FindStringSubmatch(info.Main.Version); pinned != nil {
			return pinned[1]
		}
	}
	out, _ := exec.CommandContext(ctx, file, c.versionArgs()...).CombinedOutput()
	// CNI plugins also print the versions of their protocol.
	own, _, _ := strings.Cut(string(out), "protocol")
	if found := versionNumber.FindStringSubmatch(own); found != nil {
		return found[1]
	}
	return ""
}

// minor returns a version without its last part. Programs with the same minor version behave alike.
func minor(version string) string {
	return version[:max(strings.LastIndexByte(version, '.'), 0)]
}

// copyProgram writes to another name first, so an existing program is always complete.
func copyProgram(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	part := to + ".part"
	target, err := os.OpenFile(part, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o755)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	if err := errors.Join(err, target.Close()); err != nil {
		return err
	}
	return os.Rename(part, to)
}
