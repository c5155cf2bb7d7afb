//go:build linux

package feedback

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/pullpace/pace/test/e2e/suite"
)

// silentTool stands in for a tool that reports success whatever reached the nodes. It keeps the archive.
const silentTool = "#!/bin/sh\ncp \"$3\" \"$(dirname \"$0\")/archive\"\n"

// notLoaded runs `install --load` with such a tool: first the image reaches no node, then all but the last. Their kubelets
// must tell, each of them within the time that the plugin gives them.
func notLoaded(ctx context.Context, s *scene, r *suite.Report) error {
	dir, err := os.MkdirTemp("", "load")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	kubeconfig, archive := filepath.Join(dir, "kubeconfig"), filepath.Join(dir, "archive")
	if err := errors.Join(os.WriteFile(filepath.Join(dir, "k3d"), []byte(silentTool), 0o700),
		os.WriteFile(kubeconfig, []byte(s.Kubectl(ctx, "config", "view", "--raw", "--flatten").Stdout), 0o600),
		s.Kubectl(ctx, "config", "rename-context", strings.TrimSpace(s.Kubectl(ctx, "config", "current-context").Stdout), "k3d-local", "--kubeconfig", kubeconfig).Tells(0)); err != nil {
		return err
	}
	var names []string
	for _, n := range s.Cluster.Nodes() {
		names = append(names, n.Name())
	}
	refused := func(note string, lacking []string) error {
		install := s.Command(ctx, "pace", "install", "--load", "--kubeconfig", kubeconfig)
		install.Env = append(install.Env, "PATH="+strings.Join([]string{dir, s.Bin(), os.Getenv("PATH")}, ":"))
		said, err := install.CombinedOutput()
		if file, err := os.Stat(archive); err == nil {
			r.Note(note, time.Since(file.ModTime()).Round(100*time.Millisecond))
		}
		if want := "could not load the image into " + strings.Join(lacking, ", ") + ":"; err == nil || !strings.Contains(string(said), want) || strings.Contains(string(said), "could not check") {
			return fmt.Errorf("want it to fail with %q, and to know of all nodes: %s", want, said)
		}
		return nil
	}
	if err := refused("none_has_it_after", names); err != nil {
		return err
	}
	image, err := os.ReadFile(archive)
	last := len(names) - 1
	for _, name := range names[:last] {
		err = errors.Join(err, s.Cluster.Node(name).Import(ctx, image))
	}
	return errors.Join(err, refused("one_lacks_it_after", names[last:]))
}
