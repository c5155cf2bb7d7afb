package mirror

import (
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/plugin/view"
)

// placeholder stands for the address of a cache that Pace does not know.
const placeholder = "MIRROR"

var (
	plainHost = regexp.MustCompile(`^[a-z0-9]([a-z0-9.:-]*[a-z0-9])?$`)
	// distributions finds k3s or rke2 in the version of a kubelet, as v1.34.2+k3s1.
	distributions = regexp.MustCompile(`k3s|rke2`)
)

// Distribution returns k3s or rke2 for their nodes, and otherwise "".
func Distribution(info corev1.NodeSystemInfo) string {
	return distributions.FindString(info.KubeletVersion)
}

// Settings returns the configuration with which nodes use the mirror, once for each runtime among them.
func (m Mirror) Settings(nodes []corev1.Node) []string {
	if !plainHost.MatchString(m.Registry) {
		return nil
	}
	var lines []string
	if !plainHost.MatchString(m.Address) {
		m.Address = placeholder
	}
	if m.Kind == Cache && m.Address == placeholder {
		lines = append(lines, "# Replace "+placeholder+" with a pull-through cache that you run.")
		if m.Registry == core.DockerHub {
			lines = append(lines, "# Without one, try mirror.gcr.io, which has only popular public images and may serve outdated tags.")
		}
	}
	if len(nodes) == 0 { // they could not be read, so assume containerd
		nodes = make([]corev1.Node, 1)
	}
	for i := range nodes {
		lines = view.AppendNew(lines, strings.Join(m.settingsOf(nodes[i].Status.NodeInfo), "\n"))
	}
	return lines
}

func (m Mirror) settingsOf(info corev1.NodeSystemInfo) []string {
	switch distribution := Distribution(info); {
	case m.Kind == Dragonfly || m.Kind == Peers:
		return []string{"# Configure the runtime to pull " + m.Registry + " through the mirror's agent on the node. For Dragonfly, enable client.dfinit in its chart."}
	case distribution != "" && m.Kind != Spegel: // they overwrite containerd's files when they start
		lines := []string{"# Merge this into /etc/rancher/" + distribution + "/registries.yaml, then restart " + distribution + ".", "mirrors:", "  " + m.Registry + ":"}
		if m.Kind == Cache {
			return append(lines, `    endpoint: ["https://`+m.Address+`"]`, m.credentialsWarning())
		}
		return append(lines, "# Nodes must reach each other on TCP port 5001.")
	case strings.HasPrefix(info.ContainerRuntimeVersion, "cri-o://") && m.Kind != Cache:
		return []string{"# Spegel does not support CRI-O. Use a pull-through cache for those nodes."}
	case m.Kind != Cache:
		return append([]string{
			"# Check that Spegel is Ready on the node, and that spegel.mirroredRegistries is empty or lists https://" + m.Registry + ".",
			"# A hosts.toml in /etc/containerd/certs.d/" + m.Registry + " takes precedence over the one in _default, so it must name Spegel too.",
		}, SpegelRuntimeSettings()...)
	case strings.HasPrefix(info.ContainerRuntimeVersion, "cri-o://"):
		return []string{
			"# On CRI-O nodes, create a file in /etc/containers/registries.conf.d, then reload CRI-O.",
			"# If another file has an entry for " + m.Registry + ", add only the mirror there.",
			"[[registry]]", `location = "` + m.Registry + `"`, "[[registry.mirror]]", `location = "` + m.Address + `"`,
		}
	}
	return m.hostsFile()
}

func (m Mirror) hostsFile() []string {
	server := m.Registry
	if server == core.DockerHub {
		server = "registry-1.docker.io" // docker.io serves no images, and containerd falls back to server as it is written
	}
	return []string{
		"# On containerd nodes, create /etc/containerd/certs.d/" + m.Registry + "/hosts.toml. containerd's config_path must name /etc/containerd/certs.d.",
		"# If the file exists, keep its server, mirrors and CAs, and add only the host table, above any other host table.",
		m.credentialsWarning(),
		`server = "https://` + server + `"`,
		`[host."https://` + m.Address + `"]`,
		`  capabilities = ["pull", "resolve"]`,
	}
}

func (m Mirror) credentialsWarning() string {
	return "# containerd sends the pull secrets for " + m.Registry + " to a mirror that asks for credentials."
}

// SpegelRuntimeSettings returns what Spegel requires of containerd.
func SpegelRuntimeSettings() []string {
	return []string{
		"# On every node, merge this into the configuration of containerd, then restart containerd. It does not start if a table is",
		"# repeated, or if registry.mirrors is set beside config_path. If config_path names another directory, its files stop applying.",
		`[plugins."io.containerd.cri.v1.images"]`, "  discard_unpacked_layers = false",
		`[plugins."io.containerd.cri.v1.images".registry]`, `  config_path = "/etc/containerd/certs.d"`,
	}
}
