package mirror

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/plugin/lists"
)

// Platform decides where the container runtime of a node is configured, and whether users may do that. The values are
// the names that people know. docs/mirrors.md has the sources.
type Platform string

// The platforms. Nodes of any other run containerd with its usual paths.
const (
	Containerd   Platform = "containerd"
	CRIO         Platform = "CRI-O"
	Docker       Platform = "Docker Engine"
	K3s          Platform = "k3s"
	RKE2         Platform = "RKE2"
	K0s          Platform = "k0s"
	MicroK8s     Platform = "MicroK8s"
	Talos        Platform = "Talos"
	OpenShift    Platform = "OpenShift"
	AmazonLinux  Platform = "Amazon Linux 2023"
	Bottlerocket Platform = "Bottlerocket"
	AutoMode     Platform = "EKS Auto Mode"
	Fargate      Platform = "Fargate"
	GKE          Platform = "GKE"
	AKS          Platform = "AKS"
	DigitalOcean Platform = "DigitalOcean"
	Virtual      Platform = "virtual"
	Windows      Platform = "Windows"
)

// PlatformOf reads the platform from what a node says about itself.
func PlatformOf(n *corev1.Node) Platform {
	info := n.Status.NodeInfo
	computeType := n.Labels["eks.amazonaws.com/compute-type"]
	has := func(label string) bool { return n.Labels[label] != "" }
	// The order matters: Auto Mode runs Bottlerocket, OpenShift runs CRI-O, and k3s may run on Amazon Linux.
	switch {
	case computeType == "auto" || strings.HasPrefix(info.OSImage, "Bottlerocket (EKS Auto"):
		return AutoMode
	case computeType == "fargate":
		return Fargate
	case n.Labels["type"] == "virtual-kubelet":
		return Virtual
	case info.OperatingSystem == "windows": // the settings of GKE and AKS are for Linux
		return Windows
	case has("kubernetes.azure.com/cluster") || has("kubernetes.azure.com/agentpool"):
		return AKS
	case strings.Contains(info.KubeletVersion, "-gke.") || has("cloud.google.com/gke-nodepool"):
		return GKE
	case has("doks.digitalocean.com/node-pool"):
		return DigitalOcean
	case has("node.openshift.io/os_id") || strings.HasPrefix(info.OSImage, "Red Hat Enterprise Linux CoreOS"):
		return OpenShift
	case strings.HasPrefix(info.ContainerRuntimeVersion, "cri-o://"):
		return CRIO
	case strings.HasPrefix(info.ContainerRuntimeVersion, "docker://"):
		return Docker
	case strings.Contains(info.KubeletVersion, "k3s"):
		return K3s
	case strings.Contains(info.KubeletVersion, "rke2"):
		return RKE2
	case strings.Contains(info.KubeletVersion, "k0s"):
		return K0s
	case has("microk8s.io/cluster"):
		return MicroK8s
	case strings.HasPrefix(info.OSImage, "Talos"):
		return Talos
	case strings.HasPrefix(info.OSImage, "Bottlerocket"):
		return Bottlerocket
	case strings.HasPrefix(info.OSImage, "Amazon Linux 2023") && strings.Contains(info.KubeletVersion, "-eks-"):
		return AmazonLinux
	}
	return Containerd
}

// PlatformsOf returns the platforms of some nodes, each once. Without nodes, which may be unreadable, it assumes containerd.
func PlatformsOf(nodes []corev1.Node) []Platform {
	if len(nodes) == 0 {
		return []Platform{Containerd}
	}
	var platforms []Platform
	for i := range nodes {
		platforms = lists.AppendNew(platforms, PlatformOf(&nodes[i]))
	}
	return platforms
}

// IsManaged reports whether the provider owns the configuration files of the nodes.
func (p Platform) IsManaged() bool {
	return p == AutoMode || p == Fargate || p == GKE || p == AKS || p == DigitalOcean || p == Virtual
}

// embedsMirror reports whether the platform comes with its own Spegel.
func (p Platform) embedsMirror() bool { return p == K3s || p == RKE2 }

// program returns the name of the service of k3s or RKE2, which is also that of its directory in /etc/rancher.
func (p Platform) program() string { return strings.ToLower(string(p)) }
