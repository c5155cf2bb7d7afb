//go:build unix

package binaries

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestGivenProgramsOfTheWantedVersionAreUsed(t *testing.T) {
	t.Parallel()
	given, dir := t.TempDir(), t.TempDir()
	says := map[string]string{
		"kubelet":        "Kubernetes " + minor(kubernetesVersion) + ".999",
		"kube-apiserver": "Kubernetes v1.2.3",
		"ptp":            "CNI ptp plugin version unknown\nCNI protocol versions supported: 1.1.0",
	}
	for name, text := range says {
		script := fmt.Sprintf("#!/bin/sh\necho '%s'\n", text)
		if err := os.WriteFile(filepath.Join(given, name), []byte(script), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	var log bytes.Buffer
	b := &Builder{root: "../../..", log: &log}
	if err := b.copyGiven(t.Context(), components(), given, dir); err != nil {
		t.Fatal(err)
	}
	if got, want := len(missing(components(), dir)), len(components())-1; got != want {
		t.Errorf("%d programs are left to build, want %d", got, want)
	}
	if _, err := os.Stat(filepath.Join(dir, "kubelet")); err != nil {
		t.Errorf("the kubelet of the wanted version is not used: %v", err)
	}
	for _, want := range []string{
		"kubelet: used", "kube-apiserver: its version is 1.2.3, want 1.37; built instead",
		"ptp: its version is unknown, want 1.9; built instead", "etcd: not there, built instead",
	} {
		if !strings.Contains(log.String(), "/"+want+"\n") {
			t.Errorf("the log lacks %q:\n%s", want, log.String())
		}
	}
}

func TestTheFolderDependsOnWhatIsGiven(t *testing.T) {
	t.Parallel()
	b := &Builder{root: "../../.."}
	key := func(given string) string {
		t.Helper()
		key, err := b.key(t.Context(), components(), given)
		if err != nil {
			t.Fatal(err)
		}
		return key
	}
	given := t.TempDir()
	none := key(given)
	if err := os.WriteFile(filepath.Join(given, "etcd"), []byte("one"), 0o755); err != nil {
		t.Fatal(err)
	}
	if key(given) == none {
		t.Error("a program that was added does not change the folder")
	}
	if _, err := b.key(t.Context(), components(), filepath.Join(given, "nowhere")); err == nil {
		t.Error("a folder that is not there is no error")
	}
}
