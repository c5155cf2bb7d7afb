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

// conda is an environment variable. If it is 1 and the cluster's programs are not built yet,
// micromamba downloads those that conda-forge has. Their Kubernetes is not the newest.
const conda = "PACE_CLUSTER_CONDA"

// These are the versions of Kubernetes that conda-forge has in place of kubernetesVersion and oldestKubernetes.
const (
	CondaKubernetes       = "v1.34.3"
	CondaOldestKubernetes = "v1.32.3"
)

// condaPackage is one file of conda-forge, and the programs that a cluster takes from it.
type condaPackage struct {
	file, sha256 string
	programs     []string // paths in the installed environment
}

// condaPackages returns the packages for a platform such as linux/amd64, or nil if none are pinned.
// conda-forge has no containerd. Its etcd 3.4.16 is too old for the API server's watch cache, which
// needs the progress notifications of 3.4.31.
func condaPackages(platform, kubernetes string) []condaPackage {
	if platform != "linux/amd64" {
		return nil
	}
	pinned := map[string]struct{ build, server, node, client string }{
		CondaKubernetes: {
			build:  "1.34.3-h6950dcc_0",
			server: "631a0431adb3dde7c9599b4dc0f8b8b2c53d2c7bb3b1dc558f66adef0024c907",
			node:   "d1f62e267993e810823d9feecd9937b0295115d285a703e345630a9df4131c16",
			client: "1d64241b9bc5bd6513094543b98e19ce80918b9df392cee6e001aebaafadcc8e",
		},
		CondaOldestKubernetes: {
			build:  "1.32.3-h6d84b8b_0",
			server: "2eef4c59ad4505b7b42c3e5aff72bb62fffa1d1c58f8ed8c90a339ff5f58cf6d",
			node:   "063ee1d817ee574d52bc037651c96b7dcb7c832fc228fb705bc52a88fec86786",
			client: "387729132844fb0c71fce73adeb1502a05d52b1ec94299d3794b7d842e96cc0c",
		},
	}[kubernetes]
	return []condaPackage{{
		file:     "kubernetes-server-" + pinned.build + ".conda",
		sha256:   pinned.server,
		programs: []string{"bin/kube-apiserver", "bin/kube-controller-manager", "bin/kube-scheduler"},
	}, {
		file:     "kubernetes-node-" + pinned.build + ".conda",
		sha256:   pinned.node,
		programs: []string{"bin/kubelet"},
	}, {
		file:     "kubernetes-client-" + pinned.build + ".conda",
		sha256:   pinned.client,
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
func (b *Builder) preferConda(ctx context.Context, set []component, kubernetes string) (string, error) {
	built, err := b.path(ctx, set, "")
	if err != nil {
		return "", err
	}
	if missing(set, built) == nil {
		return built, nil
	}
	packages := condaPackages(runtime.GOOS+"/"+runtime.GOARCH, kubernetes)
	digest := sha256.Sum256(fmt.Append(nil, packages))
	mixed := fmt.Sprintf("%s-conda-%x", built, digest[:4])
	err = b.fill(ctx, set, mixed, func() error { return b.download(ctx, kubernetes, packages, mixed) })
	if reason := (condaError{}); errors.As(err, &reason) && ctx.Err() == nil {
		fmt.Fprintf(b.log, "building Kubernetes from source, because conda-forge cannot be used: %v\n", reason)
		return b.folder(ctx, set, "")
	}
	return mixed, err
}

// download puts the programs of the packages into dir, unless an interrupted run has done so.
func (b *Builder) download(ctx context.Context, kubernetes string, packages []condaPackage, dir string) error {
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
	fmt.Fprintf(b.log, "using Kubernetes %s and the CNI plugins from conda-forge\n", kubernetes)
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
		return fmt.Sprintf("downloading Kubernetes from conda-forge after %s", since.Round(time.Second))
	})
	out, err := cmd.CombinedOutput()
	downloaded()
	if err != nil {
		return "", fmt.Errorf("micromamba: %w: %s", err, strings.TrimSpace(string(out)))
	}
	return environment, nil
}
