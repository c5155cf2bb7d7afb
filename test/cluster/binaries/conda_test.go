//go:build unix

package binaries

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// fakeGo writes the program of each package on its command line, with the content "built".
const fakeGo = `[ "$1" = env ] && { echo go1; exit; }
for arg; do
	[ "$previous" = -o ] && out=$arg
	previous=$arg
	case $arg in -*|/*) ;; */*) name=${arg%/v3}; echo built > "$out/${name##*/}";; esac
done`

// fakeMicromamba installs programs that exit with the given code.
func fakeMicromamba(code string) string {
	script := `while [ "$1" != --prefix ]; do shift; done; /bin/mkdir -p "$2/bin" "$2/lib/cni"; cd "$2"` + "\n"
	for _, p := range condaPackages("linux/amd64", CondaKubernetes) {
		for _, program := range p.programs {
			script += `printf '#!/bin/sh\nexit ` + code + `' > ` + program + "; /bin/chmod +x " + program + "\n"
		}
	}
	return script
}

// fakeMachine returns a builder with an empty cache, and a PATH of only these shell scripts and fakeGo.
func fakeMachine(t *testing.T, micromamba string) (*Builder, *bytes.Buffer) {
	t.Helper()
	if condaPackages(runtime.GOOS+"/"+runtime.GOARCH, CondaKubernetes) == nil {
		t.Skip("no packages are pinned for this platform")
	}
	bin := t.TempDir()
	for name, script := range map[string]string{"go": fakeGo, "micromamba": micromamba} {
		if script == "" {
			continue
		}
		if err := os.WriteFile(filepath.Join(bin, name), []byte("#!/bin/sh\n"+script), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for name, value := range map[string]string{"PATH": bin, "XDG_CACHE_HOME": t.TempDir(), conda: "1", Oldest: "", programs: ""} {
		t.Setenv(name, value)
	}
	log := new(bytes.Buffer)
	return &Builder{root: "../../..", log: log}, log
}

// builtPrograms returns the programs of the cluster that fakeGo wrote.
func builtPrograms(t *testing.T, b *Builder) []string {
	t.Helper()
	dir, err := b.Components(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var built []string
	for _, c := range components() {
		content, err := os.ReadFile(filepath.Join(dir, c.name))
		if err != nil {
			t.Fatal(err)
		}
		if string(content) == "built\n" {
			built = append(built, c.name)
		}
	}
	return built
}

func TestOnlyWhatCondaForgeLacksIsBuilt(t *testing.T) {
	b, _ := fakeMachine(t, fakeMicromamba("0"))
	want := []string{"etcd", "containerd", "containerd-shim-runc-v2", "ctr"}
	if got := builtPrograms(t, b); !slices.Equal(got, want) {
		t.Errorf("built %v, want %v", got, want)
	}
	t.Setenv(conda, "")
	if got := builtPrograms(t, b); len(got) != len(components()) {
		t.Errorf("tests get programs of conda-forge after a demo: only %v are built", got)
	}
	t.Setenv(conda, "1")
	if got := builtPrograms(t, b); len(got) != len(components()) {
		t.Errorf("the demo does not prefer the newest Kubernetes once it is built: only %v are built", got)
	}
}

func TestEverythingIsBuiltIfCondaForgeCannotBeUsed(t *testing.T) {
	for reason, micromamba := range map[string]string{
		"micromamba is not on the PATH": "",
		"no network":                    "echo no network; exit 1",
		"exit status 127":               fakeMicromamba("127"),
	} {
		t.Run(reason, func(t *testing.T) {
			b, log := fakeMachine(t, micromamba)
			if got := builtPrograms(t, b); len(got) != len(components()) {
				t.Errorf("only %v are built", got)
			}
			if !strings.Contains(log.String(), reason) {
				t.Errorf("the log lacks %q:\n%s", reason, log)
			}
		})
	}
}

func TestCondaForgeHasASupportedKubernetes(t *testing.T) {
	t.Parallel()
	if minor(CondaKubernetes) < minor(oldestKubernetes) || minor(CondaKubernetes) > minor(kubernetesVersion) {
		t.Errorf("%s is not between %s and %s", CondaKubernetes, oldestKubernetes, kubernetesVersion)
	}
	if minor(CondaOldestKubernetes) != minor(oldestKubernetes) {
		t.Errorf("%s cannot stand in for %s", CondaOldestKubernetes, oldestKubernetes)
	}
	for _, version := range []string{CondaKubernetes, CondaOldestKubernetes} {
		for _, p := range condaPackages("linux/amd64", version) {
			if strings.HasPrefix(p.file, "kubernetes-") && !strings.Contains(p.file, "-"+version[1:]+"-") {
				t.Errorf("%s is not of Kubernetes %s", p.file, version)
			}
		}
	}
}
