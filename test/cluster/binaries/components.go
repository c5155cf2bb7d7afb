package binaries

import (
	"path"
	"regexp"
	"strings"
)

// These are the versions of k8s.io/kubernetes in modules/cluster/go.mod and modules/oldest/go.mod.
// The components report them.
const (
	kubernetesVersion = "v1.37.3"
	oldestKubernetes  = "v1.32.13"
)

// component is a program: its main package and the nested module that pins it.
type component struct {
	name, module, pkg string
}

// components returns the programs of a cluster. The small ones come first, so a wrongly set up
// machine fails early.
func components() []component {
	const (
		plugins    = "github.com/containernetworking/plugins/plugins/"
		containerd = "github.com/containerd/containerd/v2/cmd/"
	)
	list := []component{
		{"ptp", "cluster", plugins + "main/ptp"},
		{"host-local", "cluster", plugins + "ipam/host-local"},
		{"loopback", "cluster", plugins + "main/loopback"},
		{"etcd", "cluster", "go.etcd.io/etcd/server/v3"},
	}
	for _, name := range []string{"containerd", "containerd-shim-runc-v2", "ctr"} {
		list = append(list, component{name, "cluster", containerd + name})
	}
	for _, name := range []string{"kube-apiserver", "kube-scheduler", "kube-controller-manager", "kubelet", "kubectl"} {
		list = append(list, component{name, "cluster", "k8s.io/kubernetes/cmd/" + name})
	}
	return list
}

// oldest returns the same programs with the oldest Kubernetes.
func oldest() []component {
	list := components()
	for i, c := range list {
		if strings.HasPrefix(c.pkg, "k8s.io/kubernetes/") {
			list[i].module = "oldest"
		}
	}
	return list
}

func helm(major string) []component {
	return []component{{"helm", "helm", "helm.sh/helm/" + major + "/cmd/helm"}}
}

func promtool() []component {
	return []component{{"promtool", "prometheus", "github.com/prometheus/prometheus/cmd/promtool"}}
}

func autoscaler() []component {
	return []component{
		{"kwok", "kwok", "sigs.k8s.io/kwok/cmd/kwok"},
		{"karpenter", "karpenter", "sigs.k8s.io/karpenter/kwok"},
	}
}

func argo() []component {
	return []component{{"rollouts-controller", "argo", "github.com/argoproj/argo-rollouts/cmd/rollouts-controller"}}
}

func spegel() []component {
	return []component{{"spegel", "spegel", "github.com/spegel-org/spegel"}}
}

// output returns the name that go gives the program.
func (c component) output() string {
	name := path.Base(c.pkg)
	if major.MatchString(name) {
		return path.Base(path.Dir(c.pkg))
	}
	return name
}

// major matches the last part of a module's path from version 2 on.
var major = regexp.MustCompile(`^v[0-9]+$`)

// versionArgs returns the arguments that make the program print its version.
func (c component) versionArgs() []string {
	switch c.name {
	case "kubectl":
		return []string{"version", "--client"}
	case "containerd-shim-runc-v2":
		return []string{"-v"}
	}
	return []string{"--version"}
}

// flags returns the build flags for a nested module.
func flags(module string) []string {
	linker := "-ldflags=-s -w"
	switch module {
	case "prometheus":
		// Service discovery makes up nearly all of the program, and promtool does not need it.
		return []string{linker, "-tags=remove_all_sd"}
	case "helm", "kwok", "karpenter":
		return append(fastFlags(), linker)
	case "cluster":
		return append(fastFlags(), linker+versionFlags(kubernetesVersion))
	case "oldest":
		return append(unsharedFlags(), linker+versionFlags(oldestKubernetes))
	case "argo", "spegel":
		return append(unsharedFlags(), linker)
	}
	return []string{linker}
}

// unsharedFlags is fastFlags for a module that pins another version of Kubernetes, and so shares little but the standard
// library with the main module. For each package, the last flag that matches applies.
func unsharedFlags() []string {
	return []string{"-gcflags=all=-l -dwarf=false", "-gcflags=std="}
}

// versionFlags makes the programs of Kubernetes report their version. A node would report
// v0.0.0-master otherwise.
func versionFlags(version string) string {
	return " -X k8s.io/component-base/version.gitVersion=" + version +
		" -X k8s.io/component-base/version.gitMajor=1 -X k8s.io/component-base/version.gitMinor=" + strings.Split(version, ".")[1] +
		" -X k8s.io/client-go/pkg/version.gitVersion=" + version
}

// fastFlags reduces the compile time by a third: no inlining and no debug information. It covers
// only packages that the main module does not use, so shared packages are still compiled once.
func fastFlags() []string {
	var out []string
	for _, packages := range []string{
		"k8s.io/kubernetes", "k8s.io/apiserver", "k8s.io/kubectl", "k8s.io/kubelet", "k8s.io/cri-api",
		"github.com/containerd", "github.com/containernetworking", "github.com/google/cel-go",
	} {
		out = append(out, "-gcflags="+packages+"/...=-l -dwarf=false")
	}
	return out
}
