//go:build unix

package binaries

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"
)

// Conda is an environment variable. If it is 1 and the cluster's programs are not built yet,
// micromamba downloads those that conda-forge has. Their Kubernetes is not the newest, so only the
// demo sets it.
const Conda = "PACE_CLUSTER_CONDA"

// CondaKubernetes is the version of Kubernetes in condaPackages.
const CondaKubernetes = "v1.34.3"

// condaPackage is one file of conda-forge, and the programs that a cluster takes from it.
type condaPackage struct {
	file, sha256 string
	programs     []string // paths in the installed environment
}

// condaPackages returns the packages for a platform such as linux/amd64, or nil if none are pinned.
// conda-forge has no containerd. Its etcd 3.4.16 is too old for the API server's watch cache, which
// needs the progress notifications of 3.4.31.
func condaPackages(platform string) []condaPackage {
	if platform != "linux/amd64" {
		return nil
	}
	return []condaPackage{{
		file:     "kubernetes-server-1.34.3-h6950dcc_0.conda",
		sha256:   "631a0431adb3dde7c9599b4dc0f8b8b2c53d2c7bb3b1dc558f66adef0024c907",
		programs: []string{"bin/kube-apiserver", "bin/kube-controller-manager", "bin/kube-scheduler"},
	}, {
		file:     "kubernetes-node-1.34.3-h6950dcc_0.conda",
		sha256:   "d1f62e267993e810823d9feecd9937b0295115d285a703e345630a9df4131c16",
		programs: []string{"bin/kubelet"},
	}, {
		file:     "kubernetes-client-1.34.3-h6950dcc_0.conda",
		sha256:   "1d64241b9bc5bd6513094543b98e19ce80918b9df392cee6e001aebaafadcc8e",
		programs: []string{"bin/kubectl"},
	}, {
		file:     "cni-plugins-1.3.0-ha8f183a_0.conda",
		sha256:   "0bc7985c802700112d0e6de90bebf300518a7bf68d2767b5654ce7f90bc98245",
		programs: []string{"lib/cni/ptp", "lib/cni/host-local", "lib/cni/loopback"},
	}}
}

// explicitList names each exact file and its digest. micromamba then resolves nothing, so the user's
// channels cannot supply another build.
func explicitList(packages []condaPackage) string {
	var list strings.Builder
	list.WriteString("@EXPLICIT\n")
	for _, p := range packages {
		fmt.Fprintf(&list, "https://conda.anaconda.org/conda-forge/linux-64/%s#%s\n", p.file, p.sha256)
	}
	return list.String()
}

// condaError says why conda-forge cannot be used. Unlike a failed build, it has a way out: to build
// everything.
type condaError struct{ error }

// preferConda returns a folder with the programs of set. It takes what it can from conda-forge,
// unless all programs are built already.
func (b *Builder) preferConda(ctx context.Context, set []component) (string, error) {
	built, err := b.path(ctx, set, "")
	if err != nil {
		return "", err
	}
	if missing(set, built) == nil {
		return built, nil
	}
	packages := condaPackages(runtime.GOOS + "/" + runtime.GOARCH)
	digest := sha256.Sum256(fmt.Append(nil, packages))
	mixed := fmt.Sprintf("%s-conda-%x", built, digest[:4])
	err = b.fill(ctx, set, mixed, func() error { return b.download(ctx, packages, mixed) })
	if reason := (condaError{}); errors.As(err, &reason) && ctx.Err() == nil {
		fmt.Fprintf(b.log, "building Kubernetes from source, because conda-forge cannot be used: %v\n", reason)
		return b.folder(ctx, set, "")
	}
	return mixed, err
}

// download puts the programs of the packages into dir, unless an interrupted run has done so.
func (b *Builder) download(ctx context.Context, packages []condaPackage, dir string) error {
	if len(packages) == 0 {
		return condaError{fmt.Errorf("no packages are pinned for %s", runtime.GOARCH)}
	}
	var programs []string
	var set []component
	for _, p := range packages {
		for _, program := range p.programs {
			programs = append(programs, program)
			set = append(set, component{name: filepath.Base(program)})
		}
	}
	if missing(set, dir) == nil {
		return nil
	}
	work, err := os.MkdirTemp(dir, ".downloading-")
	if err != nil {
		return fmt.Errorf("making a folder for downloads: %w", err)
	}
	defer os.RemoveAll(work)
	environment, err := b.install(ctx, packages, work)
	if err != nil {
		return condaError{err}
	}
	for i, program := range programs {
		// The kubelet needs the machine's glibc, so a download alone proves nothing.
		file := filepath.Join(environment, program)
		if err := runIn(ctx, work, file, set[i].versionArgs()...); err != nil {
			return condaError{err}
		}
		if err := copyProgram(file, filepath.Join(dir, set[i].name)); err != nil {
			return fmt.Errorf("keeping %s: %w", set[i].name, err)
		}
	}
	fmt.Fprintf(b.log, "using Kubernetes %s and the CNI plugins from conda-forge\n", CondaKubernetes)
	return nil
}

// install runs micromamba and returns the new environment. The environment and the downloads stay in work.
func (b *Builder) install(ctx context.Context, packages []condaPackage, work string) (string, error) {
	micromamba, err := exec.LookPath("micromamba")
	if err != nil {
		return "", errors.New("micromamba is not on the PATH")
	}
	// A stalled download must not take longer than the build that it replaces.
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	environment := filepath.Join(work, "environment")
	list := filepath.Join(work, "explicit.txt")
	if err := os.WriteFile(list, []byte(explicitList(packages)), 0o644); err != nil {
		return "", fmt.Errorf("listing the packages: %w", err)
	}
	cmd := exec.CommandContext(ctx, micromamba, "create", "--yes", "--root-prefix", filepath.Join(work, "root"), "--prefix", environment, "--file", list)
	cmd.Env = append(os.Environ(), "CONDA_PKGS_DIRS="+filepath.Join(work, "packages"))
	downloaded := b.reportProgress(func(since time.Duration) string {
		return fmt.Sprintf("downloading Kubernetes %s from conda-forge after %s", CondaKubernetes, since.Round(time.Second))
	})
	out, err := cmd.CombinedOutput()
	downloaded()
	if err != nil {
		return "", fmt.Errorf("micromamba: %w: %s", err, strings.TrimSpace(string(out)))
	}
	return environment, nil
}
