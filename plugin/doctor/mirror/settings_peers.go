package mirror

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/pullpace/pace/pacer/text/shell"
)

// spegelRuntime is the oldest containerd that Spegel supports.
const spegelRuntime = "2.2"

// PeerSetup is how nodes start to serve each other the images of a registry.
type PeerSetup struct {
	Name  string // of the mirror
	Steps []string
	// WhyNot is set instead of the other fields if Pace has no steps that work on all nodes.
	WhyNot string
}

// SetUpPeers returns the steps for a cluster's nodes, of which there must be at least one.
func SetUpPeers(registry string, nodes []corev1.Node) PeerSetup {
	first := PlatformOf(&nodes[0])
	for i := range nodes {
		if why := whyNoPeer(&nodes[i], first); why != "" {
			return PeerSetup{WhyNot: why}
		}
	}
	if first.embedsMirror() {
		return PeerSetup{Name: "the embedded mirror of " + first.program(), Steps: append([]string{
			"# Keep the existing settings of both files. If a key exists, merge into it instead of repeating it.",
			"# On every server, add this to /etc/rancher/" + first.program() + "/config.yaml, then restart " + first.program() + ":",
			"embedded-registry: true",
		}, embeddedSettings(first, registry)...)}
	}
	return PeerSetup{Name: string(Spegel), Steps: spegelSetup(registry, PlatformsOf(nodes))}
}

// whyNoPeer says why a node cannot share images with the nodes of another platform. It is empty if the node can.
func whyNoPeer(n *corev1.Node, other Platform) string {
	p := PlatformOf(n)
	info := n.Status.NodeInfo
	switch {
	case !p.embedsMirror() && p.whyNoSpegel() != "":
		return p.whyNoSpegel()
	case p != other && (p.embedsMirror() || other.embedsMirror() || !slices.Equal(p.chartValues(), other.chartValues())):
		return "Pace has no settings that fit both " + string(other) + " and " + string(p) + " nodes"
	case p.embedsMirror() && !hasStableMirror(info.KubeletVersion):
		return "The embedded mirror needs a newer " + string(p) + " than node " + n.Name + " has"
	case !p.embedsMirror() && !takesSpegel(info.ContainerRuntimeVersion):
		return "Spegel needs containerd " + spegelRuntime + " or later on every node"
	}
	return ""
}

// WhyNoRepair says why Pace has no settings that make any of some nodes use an installed Spegel. It is empty otherwise.
func (m Mirror) WhyNoRepair(nodes []corev1.Node) string {
	platforms := PlatformsOf(nodes)
	if m.Kind != Spegel || slices.ContainsFunc(platforms, func(p Platform) bool { return p.whyNoSpegel() == "" }) {
		return ""
	}
	return platforms[0].whyNoSpegel()
}

// whyNoSpegel is empty for the platforms on which Pace can set up Spegel's chart.
func (p Platform) whyNoSpegel() string {
	switch p {
	case Containerd, AKS, AmazonLinux, Talos, K0s:
		return ""
	case K3s, RKE2:
		return "Pace has no settings for Spegel's chart on " + string(p) + ", which has an embedded mirror instead"
	case Bottlerocket:
		return "Pace has no Spegel settings for Bottlerocket nodes, which need version 1.56 and a bootstrap container (see spegel.dev)"
	case MicroK8s:
		return "Pace has no Spegel settings for MicroK8s nodes"
	}
	return "Spegel does not support " + string(p) + " nodes"
}

// hasStableMirror reports whether the embedded mirror is stable in a version of k3s or RKE2.
func hasStableMirror(kubelet string) bool {
	v, err := version.ParseGeneric(kubelet)
	if err != nil {
		return false
	}
	backported := map[uint]string{29: "1.29.12", 30: "1.30.8"}
	return v.AtLeast(version.MustParseGeneric(cmp.Or(backported[v.Minor()], "1.31.4")))
}

func takesSpegel(runtime string) bool {
	number, isContainerd := strings.CutPrefix(runtime, "containerd://")
	v, err := version.ParseGeneric(number)
	return isContainerd && err == nil && v.AtLeast(version.MustParseGeneric(spegelRuntime))
}

// embeddedSettings returns what each node needs for the embedded mirror.
func embeddedSettings(p Platform, registry string) []string {
	imagePort := "6443"
	if p == RKE2 {
		imagePort = "9345"
	}
	return append(registriesFile(p, registry), "# All nodes must reach each other on TCP ports 5001, to find images, and "+imagePort+", to download them.")
}

// spegelSetup returns the installation of Spegel for platforms that have the same chart values.
func spegelSetup(registry string, platforms []Platform) []string {
	first := platforms[0]
	install := shell.Command("helm install spegel oci://ghcr.io/spegel-org/helm-charts/spegel --namespace spegel --create-namespace --set spegel.mirroredRegistries={https://%s} --set spegel.prependExisting=true", registry)
	for _, value := range first.chartValues() {
		install += " --set " + value
	}
	steps := []string{
		"# Warning: Spegel moves everything in " + first.hostsDir() + " to a backup, including the mirrors and CAs of other registries.",
		"# Pulls that need those settings then fail. Check that directory on your nodes first. Mirrors are kept only for the registries",
		"# in spegel.mirroredRegistries. To keep all files, add --set spegel.containerdMirrorAdd=false and add Spegel to them yourself.",
		install,
	}
	if first == Talos {
		steps = append(steps, "# Talos rejects Spegel's pods unless their namespace allows privileged pods.", "kubectl label namespace spegel pod-security.kubernetes.io/enforce=privileged")
	}
	for _, p := range platforms {
		steps = append(steps, p.spegelRuntimeSettings()...)
	}
	return steps
}

// chartValues returns the values of Spegel's chart whose defaults do not fit the platform.
func (p Platform) chartValues() []string {
	switch p {
	case Talos:
		return []string{"spegel.containerdRegistryConfigPath=" + p.hostsDir()}
	case K0s:
		return []string{"spegel.containerdSock=/run/k0s/containerd.sock", "spegel.containerdContentPath=/var/lib/k0s/containerd/io.containerd.content.v1.content"}
	}
	return nil
}

// spegelRepair returns all that an installed Spegel needs on the platform.
func (p Platform) spegelRepair() []string {
	var lines []string
	for _, value := range p.chartValues() {
		lines = append(lines, "# On "+string(p)+", Spegel's chart needs the value "+value+".")
	}
	return append(lines, p.spegelRuntimeSettings()...)
}

// spegelRuntimeSettings returns what Spegel requires of containerd.
func (p Platform) spegelRuntimeSettings() []string {
	const (
		keepLayers = "  discard_unpacked_layers = false"
		readHosts  = `  config_path = "` + certsDir + `"`
		images     = `plugins."io.containerd.cri.v1.images"`
		cri        = `plugins."io.containerd.grpc.v1.cri"`
	)
	version3 := []string{"[" + images + "]", keepLayers, "[" + images + ".registry]", readHosts}
	switch p {
	case Talos:
		return []string{
			"# On Talos nodes, apply this patch to the machine configuration, which reboots them. If the file is already listed, merge into it.",
			"machine:", "  files:", "  - path: /etc/cri/conf.d/20-customization.part", "    op: create", "    content: |",
			"      [" + images + "]", "      " + keepLayers,
		}
	case AKS:
		return []string{"# AKS nodes already have the containerd settings that Spegel needs."}
	case K0s:
		return append([]string{"# On k0s nodes, save this as /etc/k0s/containerd.d/spegel.toml, then restart k0s.", "version = 3"}, version3...)
	case AmazonLinux: // nodeadm writes containerd's file at every boot
		return append([]string{
			"# On Amazon Linux 2023, add this to spec.containerd.config of the NodeConfig in the user data, then replace the nodes.",
			"# If that field has tables under io.containerd.grpc.v1.cri, first convert them to version 3 of containerd's configuration.",
		}, version3...)
	}
	// Nodes do not report the version of their file. In version 2, the old tables override the new ones without a warning.
	return slices.Concat([]string{
		"# On containerd nodes, merge this into /etc/containerd/config.toml (with kind: containerdConfigPatches), then restart containerd.",
		"# Change the tables that exist, and remove any registry.mirrors table: containerd fails if a table is repeated, or if mirrors",
		"# are set beside config_path. If config_path names another directory, its files stop applying.",
		"# Check the result with: containerd config dump | grep -e discard_unpacked_layers -e config_path",
		"# A file with version = 2 needs these two tables:",
		"[" + cri + ".containerd]", keepLayers, "[" + cri + ".registry]", readHosts,
		"# A file with version = 3 or later needs these two:",
	}, version3)
}
