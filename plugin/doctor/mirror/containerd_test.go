//go:build linux

package mirror_test

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/plugin/doctor/mirror"
	"github.com/pullpace/pace/test/cluster/binaries"
)

// tables is a TOML file with one setting on each line: the values by key, by the header of their table.
type tables map[string]map[string]string

// merge sets what a text sets, as a person who edits the file would. It skips comments and commands.
func (f tables) merge(text string) tables {
	header := ""
	for line := range strings.Lines(strings.ReplaceAll(text, "'", `"`)) {
		line = strings.TrimSpace(line)
		key, value, sets := strings.Cut(line, " = ")
		switch {
		case strings.HasPrefix(line, "["):
			header = line
		case sets && !strings.HasPrefix(line, "#"):
			if f[header] == nil {
				f[header] = map[string]string{}
			}
			f[header][key] = value
		}
	}
	return f
}

func (f tables) String() string {
	var text strings.Builder
	for _, header := range slices.Sorted(maps.Keys(f)) {
		text.WriteString(header + "\n")
		for key, value := range f[header] {
			text.WriteString(key + " = " + value + "\n")
		}
	}
	return text.String()
}

// readyForSpegel asks the real containerd whether it would keep layers and read Spegel's hosts.toml with a file.
func readyForSpegel(t *testing.T, containerd string, file tables) bool {
	t.Helper()
	path := filepath.Join(t.TempDir(), "config.toml")
	if err := os.WriteFile(path, []byte(file.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), containerd, "--config", path, "config", "dump")
	cmd.Stderr = &stderr
	dump, err := cmd.Output()
	if err != nil {
		t.Fatalf("containerd rejects\n%s%v: %s", file, err, &stderr)
	}
	effective := tables{}.merge(string(dump))
	return effective[`[plugins."io.containerd.cri.v1.images"]`]["discard_unpacked_layers"] == "false" &&
		effective[`[plugins."io.containerd.cri.v1.images".registry]`]["config_path"] == `"/etc/containerd/certs.d"`
}

func TestSpegelSettingsTakeEffectInContainerd(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("builds the programs of the test cluster; make test runs it")
	}
	builder, err := binaries.New(t.Context(), t.Output())
	if err != nil {
		t.Fatal(err)
	}
	programs, err := builder.Components(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	containerd := filepath.Join(programs, "containerd")

	manual, err := os.ReadFile("../../../docs/mirrors.md")
	if err != nil {
		t.Fatal(err)
	}
	_, inManual, _ := strings.Cut(string(manual), "```toml\n")
	inManual, _, _ = strings.Cut(inManual, "```")
	nodes := []corev1.Node{{Status: corev1.NodeStatus{NodeInfo: corev1.NodeSystemInfo{ContainerRuntimeVersion: "containerd://2.2.1"}}}}
	printed := map[string]string{
		"the installation": strings.Join(mirror.SetUpPeers("docker.io", nodes).Steps, "\n"),
		"the repair":       strings.Join(mirror.Mirror{Kind: mirror.Spegel, Registry: "docker.io"}.Settings(nodes), "\n"),
		"the manual":       inManual,
	}
	files := map[string]string{
		"2": `version = 2
			[plugins."io.containerd.grpc.v1.cri".containerd]
			discard_unpacked_layers = true
			[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
			runtime_type = "io.containerd.runc.v2"
			[plugins."io.containerd.grpc.v1.cri".registry]
			config_path = "/etc/containerd/certs.d:/etc/docker/certs.d"`,
		"3": `version = 3
			[plugins."io.containerd.cri.v1.images"]
			discard_unpacked_layers = true
			[plugins."io.containerd.cri.v1.images".registry]
			config_path = "/etc/containerd/certs.d:/etc/docker/certs.d"`,
	}
	for version, file := range files {
		if readyForSpegel(t, containerd, tables{}.merge(file)) {
			t.Fatalf("the file of version %s needs no change, so it tests nothing", version)
		}
		for source, settings := range printed {
			_, own, _ := strings.Cut(settings, "# A file with version = "+version)
			own, _, _ = strings.Cut(own, "# A file with version")
			for part, text := range map[string]string{"all settings": settings, "the settings for this version": own} {
				if !readyForSpegel(t, containerd, tables{}.merge(file).merge(text)) {
					t.Errorf("version %s: %s of %s take no effect:\n%s", version, part, source, text)
				}
			}
		}
	}
}
