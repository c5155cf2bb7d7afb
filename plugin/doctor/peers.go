package doctor

import (
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/pullpace/pace/pacer/kube"
)

// embeddedSince has the first release of each minor version in which the mirror of k3s and RKE2 is stable. Spegel needs
// containerd from spegelRuntime on. Their sources are in docs/one-pull.md.
var embeddedSince = []string{"1.29.12", "1.30.8", "1.31.4"}

const spegelRuntime = "2.2.0"

// peerCommands returns how nodes can serve each other the images of a registry. It returns nothing if some node is not
// able to, or if they do already.
func (e *exam) peerCommands(host string) (title string, change []string) {
	if slices.ContainsFunc(e.Nodes, func(n corev1.Node) bool { return kube.HasEmbeddedMirror(&n) }) || slices.ContainsFunc(e.Pods, func(p corev1.Pod) bool { return kube.RunsSpegel(&p.Spec) }) {
		return "", nil
	}
	embedded, spegel, distribution := len(e.Nodes) > 1, len(e.Nodes) > 1, ""
	for i := range e.Nodes {
		info := e.Nodes[i].Status.NodeInfo
		distribution = distributions.FindString(info.KubeletVersion)
		embedded = embedded && distribution != "" && offersMirror(info.KubeletVersion)
		spegel = spegel && takesSpegel(info)
	}
	switch {
	case embedded:
		folder := "/etc/rancher/" + distribution
		return "let nodes serve each other what one of them has (the mirror in " + distribution + ")", []string{
			"# On every server, in " + folder + "/config.yaml; then restart it:", "embedded-registry: true",
			"# On every node, in " + folder + "/registries.yaml; then restart it. Nodes must reach each other on TCP 5001:", "mirrors:", "  " + host + ":",
		}
	case spegel:
		return "let nodes serve each other what one of them has (Spegel)", []string{
			"helm install spegel oci://ghcr.io/spegel-org/helm-charts/spegel --namespace spegel --create-namespace --set 'spegel.mirroredRegistries={https://" + host + "}'",
			"# In the configuration of containerd on every node, as docs/one-pull.md says:", `[plugins."io.containerd.cri.v1.images"]`, "  discard_unpacked_layers = false",
			`[plugins."io.containerd.cri.v1.images".registry]`, `  config_path = "/etc/containerd/certs.d"`,
		}
	}
	return "", nil
}

// distributions finds k3s or rke2 in the version of a kubelet, as v1.34.2+k3s1.
var distributions = regexp.MustCompile(`k3s|rke2`)

func offersMirror(kubelet string) bool {
	v, err := version.ParseGeneric(kubelet)
	if err != nil {
		return false
	}
	for _, since := range embeddedSince {
		if first := version.MustParseGeneric(since); v.Major() == first.Major() && v.Minor() == first.Minor() {
			return v.AtLeast(first)
		}
	}
	return v.AtLeast(version.MustParseGeneric(embeddedSince[len(embeddedSince)-1]))
}

func takesSpegel(info corev1.NodeSystemInfo) bool {
	number, isContainerd := strings.CutPrefix(info.ContainerRuntimeVersion, "containerd://")
	v, err := version.ParseGeneric(number)
	return isContainerd && err == nil && v.AtLeast(version.MustParseGeneric(spegelRuntime))
}
