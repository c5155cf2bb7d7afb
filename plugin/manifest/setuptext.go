package manifest

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// This file finds setups in text, because the settings of nodes are mostly embedded in templates, scripts and user data, which no
// parser reads. Nothing of the text leaves it but the hosts of registries.

const (
	// anyRegistry matches the host of a registry, or a name for all of them.
	anyRegistry = `((?:[a-z0-9-]+\.)+[a-z]{2,}(?::\d+)?|\*|_default)`
	// hubHost matches the hosts of Docker Hub.
	hubHost = `(?:https?://)?(?:(?:index\.|registry-1\.)?docker\.io|registry\.hub\.docker\.com)`
)

var (
	commentText = regexp.MustCompile(`(?m)(^|\s)(#|// ).*`)
	// notForNodes matches the settings of builds and of clusters for tests.
	notForNodes = regexp.MustCompile(`(?i)\bdind\b|buildkit|kaniko|kind\.x-k8s\.io|k3d\.io`)
	webAddress  = regexp.MustCompile(`https?://(?:[^\s"'/]*@)?([^\s"'/,\]]+)`)

	// mirrorEntry matches the start of the mirrors of one registry, in config.toml and hosts.toml of containerd, and in the
	// settings of Bottlerocket and Talos.
	mirrorEntry = regexp.MustCompile(`registry\.mirrors\.["']` + anyRegistry + `|certs\.d/` + anyRegistry + `/hosts\.toml` +
		`|container-registry\.mirrors\]\]\s+registry *= *"` + anyRegistry + `|kind: RegistryMirrorConfig\s+name: ["']?` + anyRegistry)
	// hostsFile matches a hosts.toml that lies elsewhere than on the node.
	hostsFile = regexp.MustCompile(`(?m)^\s*server *= *["']https?://` + anyRegistry + `.*\s+\[host\.`)
	// variableEndpoint matches a mirror whose whole URL a template fills in.
	variableEndpoint = regexp.MustCompile(`(^|\[host\.|endpoints? *[:=][\s\[-]*)["'](\$|\{\{)`)
	// nextTable matches the start of a table of TOML that is about something else.
	nextTable = regexp.MustCompile(`\n\s*\[+(plugins|settings)|\n---`)
	// mirrorSection matches the field under which k3s, RKE2, Talos, kops, Kubespray and OpenShift list registries with mirrors.
	mirrorSection = regexp.MustCompile(`(?m)^[ -]*(mirrors|registryMirrors|\w+_registr(ies|y)_mirrors|(image|repository)(Digest|Tag)Mirrors|imageContentSources|imageDigestSources) *[:=]`)
	// listedRegistry matches a registry in such a section.
	listedRegistry = regexp.MustCompile(`(?m)[\s{,]["']?` + anyRegistry + `["']? *[:=](?:\s|$)|\b(?:prefix|source): ["']?` + anyRegistry)
	// crioRegistry matches the first host in a table of registries.conf that has a mirror.
	crioRegistry = regexp.MustCompile(`\[\[registry\]\][^\[]*?(?:prefix|location) *= *["']` + anyRegistry + `[^\[]*\[\[registry\.mirror\]\]`)
	// dockerMirror matches the mirrors of dockerd, which serve only Docker Hub.
	dockerMirror = regexp.MustCompile(`(registry-mirrors|docker_registry_mirrors|registryMirrors)["']? *[:=]\s*[\[-]\s*["']?[\w${]|--registry-mirror[= ]`)
	spegel       = regexp.MustCompile(`ghcr\.io/spegel-org/|\bchart *[:=] *["']?spegel\b`)

	// nodeLogin matches credentials for Docker Hub in the settings of containerd, k3s, Talos, Kubespray, Bottlerocket and kops.
	nodeLogin = regexp.MustCompile(`registry\.(configs\.["']` + hubHost + `["']\.auth|auths\.["']` + hubHost + `)|` + hubHost + `["']?:[\s{]+auth:` +
		`|(_registry_auth:|container-registry\.credentials\]\]|kind: RegistryAuthConfig)[\s-]+(registry|name) *[:=] *["']?` + hubHost +
		`|\[host\.["']` + hubHost + `["']\.header\]\s+(?i:authorization)`)
	// hubName matches Docker Hub as a server or in a name, but not in an image.
	hubName = regexp.MustCompile(`(?i)docker[-_]?hub|docker[-_]io|` + hubHost + `(/v[12]\b|/?["'\s])`)
	// pullSecret matches what has the credentials for pulls: a Secret, or the kubelet's own file.
	pullSecret = regexp.MustCompile(`kubernetes\.io/docker(configjson|cfg)|\.dockerconfigjson["']? *[:=]|kubelet/config\.json`)
	// createsPullSecret matches the command, with its arguments.
	createsPullSecret = regexp.MustCompile(`(?m)^(.*)\bcreate secret docker-registry\b(.*)`)
	printsText        = regexp.MustCompile(`\b(echo|printf) [^|;&]*$`)
	// literalServer matches a server that is no variable. It outweighs the name of the Secret.
	literalServer = regexp.MustCompile(`--docker-server[= ]["']?\w\S*`)
	// addsPullSecret matches the admission policies that change pods.
	addsPullSecret = regexp.MustCompile(`(?s)(\bmutat(e|ions):.*|\blocation: ["']?spec\.)imagePullSecrets`)
	namesHub       = regexp.MustCompile(`(?i)docker[-_.]?(hub|io)`)
)

// NamesDockerHub reports whether a name such as that of a Secret speaks of Docker Hub.
func NamesDockerHub(name string) bool { return namesHub.MatchString(name) }

func hubLogin() Setup { return Setup{Kind: Login, Registry: core.DockerHub} }

// SetupsIn returns the setups in a text of any format, without their Source. path is that of its file, if it has one.
func SetupsIn(path string, content []byte) (setups []Setup) {
	text := string(content)
	if name := filepath.Base(path); strings.HasPrefix(name, "hosts.toml") { // its directory names the registry
		text = "certs.d/" + filepath.Base(filepath.Dir(path)) + "/hosts.toml\n" + text
	}
	if !hasSetupWord(text) {
		return nil
	}
	text = strings.NewReplacer("\\\r\n", " ", "\r", "", "\\\n", " ", `\n`, "\n", `\"`, `"`).Replace(text)
	text = commentText.ReplaceAllString(text, "") + "\n"
	path = filepath.ToSlash(path)
	if notForNodes.MatchString(filepath.Base(path) + "\n" + text) {
		return nil
	}
	for _, registry := range mirroredIn(text) {
		if registry == "*" || registry == "_default" {
			registry = ""
		}
		setups = append(setups, Setup{Kind: Mirror, Registry: inspect.Host(registry)})
	}
	if hasHubLogin(path, text) {
		setups = append(setups, hubLogin())
	}
	return setups
}

// mirroredIn returns the registries for which a text has a mirror.
func mirroredIn(text string) []string {
	registries := withOtherHosts(text, mirrorEntry, false)
	if !mirrorEntry.MatchString(text) {
		registries = withOtherHosts(text, hostsFile, false)
	}
	for _, field := range mirrorSection.FindAllStringIndex(text, mostSections) {
		registries = append(registries, withOtherHosts(sectionAt(text[field[0]:]), listedRegistry, true)...)
	}
	for _, table := range crioRegistry.FindAllStringSubmatch(text, -1) {
		registries = append(registries, table[1])
	}
	if dockerMirror.MatchString(text) {
		registries = append(registries, core.DockerHub)
	}
	if spegel.MatchString(text) {
		registries = append(registries, "*")
	}
	return registries
}

// mostSections bounds the work for a text whose sections lie within each other.
const mostSections = 100

// withOtherHosts returns the registries whose entries name another host than the registry itself. An entry ends where the next one
// begins. If being listed is enough, an entry needs no URL, as for the embedded mirror of k3s.
func withOtherHosts(text string, entry *regexp.Regexp, listedIsEnough bool) (registries []string) {
	entries := entry.FindAllStringSubmatchIndex(text, -1)
	for i, at := range entries {
		registry := inspect.Host(string(entry.ExpandString(nil, "$1$2$3$4", text, at)))
		body := text[at[1]:]
		if i+1 < len(entries) {
			body = text[at[1]:entries[i+1][0]]
		}
		body = nextTable.Split(body, 2)[0]
		addresses := webAddress.FindAllStringSubmatch(body, -1)
		isOther := func(address []string) bool { return inspect.Host(address[1]) != registry }
		if slices.ContainsFunc(addresses, isOther) || len(addresses) == 0 && listedIsEnough || variableEndpoint.MatchString(body) {
			registries = append(registries, registry)
		}
	}
	return registries
}

// sectionAt returns the field that begins a text, with the lines that belong to it by their indentation.
func sectionAt(text string) string {
	indentOf := func(line string) int { return len(line) - len(strings.TrimLeft(line, " -")) }
	indent, length := indentOf(text), 0
	for line := range strings.Lines(text) {
		if length > 0 && strings.TrimSpace(line) != "" && indentOf(line) <= indent || strings.HasPrefix(line, "---") {
			break
		}
		length += len(line)
	}
	return text[:length]
}

func hasHubLogin(path, text string) bool {
	for _, command := range createsPullSecret.FindAllStringSubmatch(text, -1) {
		// Without a server or a file, kubectl makes the Secret for Docker Hub.
		isDefault := !strings.Contains(command[2], "--docker-server") && strings.Contains(command[2], "--docker-username")
		server := cmp.Or(literalServer.FindString(command[2]), command[2])
		if !printsText.MatchString(command[1]) && (isDefault || hubName.MatchString(server+"\n")) {
			return true
		}
	}
	return nodeLogin.MatchString(text) || pullSecret.MatchString(path+"\n"+text) && hubName.MatchString(text) ||
		addsPullSecret.MatchString(text) && namesHub.MatchString(text)
}
