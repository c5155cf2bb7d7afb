package mirror

import (
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/plugin/lists"
)

const (
	// placeholder stands for the address of a cache that Pace does not know.
	placeholder = "MIRROR"
	guide       = "https://github.com/pullpace/pace/blob/main/docs/mirrors.md"
	certsDir    = "/etc/containerd/certs.d"
)

var plainHost = regexp.MustCompile(`^[a-z0-9]([a-z0-9.:-]*[a-z0-9])?$`)

// Settings returns the configuration with which nodes use the mirror, once for each platform among them.
func (m Mirror) Settings(nodes []corev1.Node) []string {
	if !plainHost.MatchString(m.Registry) {
		return nil
	}
	var lines []string
	if !plainHost.MatchString(m.Address) {
		m.Address = placeholder
	}
	if m.Kind == Cache && m.Address == placeholder && m.ConfiguresAny(nodes) {
		lines = append(lines, "# Replace "+placeholder+" with a pull-through cache that you run.")
		if m.Registry == core.DockerHub {
			lines = append(lines, "# Without one, try mirror.gcr.io, which has only popular public images and may serve outdated tags.")
		}
	}
	for _, p := range PlatformsOf(nodes) {
		lines = lists.AppendNew(lines, strings.Join(m.settingsOf(p), "\n"))
	}
	return lines
}

// ConfiguresAny reports whether Pace has settings that send the pulls of some of the nodes to the mirror. On other nodes,
// the image references must name a cache.
func (m Mirror) ConfiguresAny(nodes []corev1.Node) bool {
	return slices.ContainsFunc(PlatformsOf(nodes), m.configures)
}

func (m Mirror) configures(p Platform) bool {
	switch p {
	case GKE, AKS: // they own the nodes' files, but have a supported way to add a hosts.toml
		return true
	case Docker:
		return m.Registry == core.DockerHub
	}
	return !p.IsManaged() && p != Windows
}

func (m Mirror) settingsOf(p Platform) []string {
	switch {
	case m.Kind == Dragonfly || m.Kind == Peers:
		return []string{"# Configure the runtime to pull " + m.Registry + " through the mirror's agent on the node. For Dragonfly, enable client.dfinit in its chart."}
	case m.Kind == Cache:
		return m.cacheSettings(p)
	case m.Kind == Embedded && p.embedsMirror():
		return embeddedSettings(p, m.Registry)
	case p.whyNoSpegel() != "":
		return []string{"# " + p.whyNoSpegel() + ".", "# Use a pull-through cache for those nodes: " + guide}
	}
	return append([]string{
		"# Check that Spegel is Ready on the node, and that spegel.mirroredRegistries is empty or lists https://" + m.Registry + ".",
		"# A hosts.toml in " + p.hostsDir() + "/" + m.Registry + " takes precedence over the one in _default, so it must name Spegel too.",
	}, p.spegelRepair()...)
}

// cacheSettings returns what sends the pulls of a platform through a cache.
func (m Mirror) cacheSettings(p Platform) []string {
	if !m.configures(p) {
		return m.renaming(p)
	}
	endpoints := `["https://` + m.Address + `"]`
	switch p {
	case K3s, RKE2: // they overwrite containerd's files when they start
		return append(registriesFile(p, m.Registry), "    endpoint: "+endpoints, m.credentialsWarning())
	case Talos:
		return []string{
			"# On Talos nodes, apply this patch to the machine configuration with talosctl patch machineconfig.",
			m.credentialsWarning(),
			"machine:", "  registries:", "    mirrors:", "      " + m.Registry + ":", "        endpoints: " + endpoints,
		}
	case Bottlerocket:
		return []string{
			"# On Bottlerocket nodes, add this to the user data of the launch template or EC2NodeClass, then replace the nodes.",
			m.credentialsWarning(),
			"[[settings.container-registry.mirrors]]", `registry = "` + m.Registry + `"`, "endpoint = " + endpoints,
		}
	case GKE:
		return m.registryHosts()
	case AKS:
		return slices.Concat([]string{
			"# On AKS nodes, write this to " + certsDir + "/" + m.Registry + "/hosts.toml with a DaemonSet that mounts " + certsDir + " as a hostPath.",
			"# Direct changes to a node do not last, and AKS does not support them. containerd reads the file without a restart.",
			"# A new node pulls from the registry until the DaemonSet has run there, so take the DaemonSet's image from another registry.",
			"# To leave the nodes unchanged, name an ACR artifact cache in the image references instead: " + guide + "#aks",
		}, m.hostsTables())
	case OpenShift:
		return slices.Concat(
			[]string{"# On OpenShift, apply these objects. The Machine Config Operator then updates the nodes, and may drain them."},
			m.mirrorSet("Tag"), []string{"---"}, m.mirrorSet("Digest"))
	case CRIO:
		return []string{
			"# On CRI-O nodes, create /etc/containers/registries.conf.d/" + m.objectName() + ".conf, then reload CRI-O. It ignores files that do not end in .conf.",
			"# If another file has an entry for " + m.Registry + ", add only the mirror there.",
			"[[registry]]", `location = "` + m.Registry + `"`, "[[registry.mirror]]", `location = "` + m.Address + `"`,
		}
	case Docker:
		return []string{"# On nodes with Docker Engine, merge this into /etc/docker/daemon.json, then reload Docker.", `{"registry-mirrors": ` + endpoints + `}`}
	}
	return m.hostsFile(p)
}

// registryHosts returns GKE's runtime configuration, from which GKE writes a hosts.toml. Source: GKE API v1, ContainerdConfig.
func (m Mirror) registryHosts() []string {
	host := func(address string) []string {
		return []string{`  - host: "https://` + address + `"`, "    capabilities: [HOST_CAPABILITY_PULL, HOST_CAPABILITY_RESOLVE]"}
	}
	return slices.Concat([]string{
		"# On GKE 1.34.1-gke.2980000 or later, add this to the cluster's runtime configuration file, which may have up to 25 registryHosts.",
		"# Apply the file with gcloud container clusters update CLUSTER --containerd-config-from-file=FILE. GKE then recreates the nodes.",
		"# On older versions, or to keep the nodes, name an Artifact Registry remote repository in the image references instead:",
		"# " + guide + "#google-artifact-registry",
		m.credentialsWarning(),
		"registryHosts:", `- server: "` + m.Registry + `"`, "  hosts:",
	}, host(m.Address), host(m.server()))
}

// renaming returns the way to a cache that needs no change on the nodes.
func (m Mirror) renaming(p Platform) []string {
	cache := "a pull-through cache for " + m.Registry + " near the nodes"
	section := ""
	switch {
	case m.Address != placeholder:
		return []string{"# Pace has no mirror settings for " + string(p) + " nodes. In the image references, replace " + m.Registry + " with " + m.Address + "."}
	case p == AutoMode || p == Fargate:
		cache = "an ECR pull-through cache rule for " + m.Registry + " in the cluster's region"
		section = "#amazon-ecr"
	}
	return []string{
		"# Pace has no mirror settings for " + string(p) + " nodes. These steps need no change on the nodes:",
		"# 1. Create " + cache + ", or copy the images to a registry there.",
		"# 2. In the image references, replace " + m.Registry + " with the new location.",
		"# See " + guide + section,
	}
}

// mirrorSet returns OpenShift's object for the pulls by Tag or by Digest. Neither covers the other's pulls.
func (m Mirror) mirrorSet(by string) []string {
	return []string{
		"apiVersion: config.openshift.io/v1", "kind: Image" + by + "MirrorSet", "metadata:", "  name: " + m.objectName(),
		"spec:", "  image" + by + "Mirrors:", `  - source: "` + m.Registry + `"`, `    mirrors: ["` + m.Address + `"]`,
	}
}

// objectName names the file or object for the registry: mirror-docker-io.
func (m Mirror) objectName() string {
	return "mirror-" + strings.NewReplacer(".", "-", ":", "-").Replace(m.Registry)
}

// server returns the host to which containerd falls back. It uses that name as it is written, and docker.io serves no images.
func (m Mirror) server() string {
	if m.Registry == core.DockerHub {
		return "registry-1.docker.io"
	}
	return m.Registry
}

func (m Mirror) hostsFile(p Platform) []string {
	where := "# On " + string(p) + " nodes, create " + p.hostsDir() + "/" + m.Registry + "/hosts.toml. containerd's config_path must name " + p.hostsDir() + "."
	if p == K0s {
		where += "\n# Set config_path in a file in /etc/k0s/containerd.d, because k0s rewrites containerd's main file."
	}
	return append([]string{where, "# If nodes are replaced or added, create the file in their image or startup script."}, m.hostsTables()...)
}

// hostsTables returns the content of a hosts.toml.
func (m Mirror) hostsTables() []string {
	return []string{
		"# If the file exists, keep its server, mirrors and CAs, and add only the host table, above any other host table.",
		m.credentialsWarning(),
		`server = "https://` + m.server() + `"`,
		`[host."https://` + m.Address + `"]`,
		`  capabilities = ["pull", "resolve"]`,
	}
}

// hostsDir returns the directory in which containerd looks for hosts.toml files.
func (p Platform) hostsDir() string {
	switch p {
	case Talos:
		return "/etc/cri/conf.d/hosts"
	case MicroK8s:
		return "/var/snap/microk8s/current/args/certs.d"
	}
	return certsDir
}

func (m Mirror) credentialsWarning() string {
	return "# containerd sends the pull secrets for " + m.Registry + " to a mirror that asks for credentials."
}

// registriesFile returns the entry for a registry in the configuration of k3s or RKE2.
func registriesFile(p Platform, registry string) []string {
	return []string{"# On every node, merge this into /etc/rancher/" + p.program() + "/registries.yaml, then restart " + p.program() + ".", "mirrors:", "  " + registry + ":"}
}
