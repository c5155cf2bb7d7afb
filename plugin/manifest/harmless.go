package manifest

import (
	"bytes"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// This file recognizes the documents that cause no pull.

// dismissIfHarmless looks at an object in which no pods were found. n is its node.
func (r *Reader) dismissIfHarmless(o *object, n *yaml.Node, u *unstructured.Unstructured) {
	switch kind, role := u.GetKind(), RoleOf(u); {
	case kind == "":
		r.dismissIfNoObject(o, n, u.Object)
	case kind == "Status" && u.Object["status"] == "Failure": // the answer of an API server
		r.omitFailure(o.at)
	case role == Settings:
		o.at.entry.dismiss("starts no pods")
	case role.startsNoPods():
		o.at.entry.dismiss("starts no pods")
		r.ignoreImagesOf(o)
	case role == Policy && !hasKey(n, changesPods):
		o.at.entry.dismiss("only checks objects")
		r.ignoreImagesOf(o)
	case r.types.of(u) != nil && !bearsOnCount(kind):
		o.at.entry.dismiss("starts no pods, and is not simulated")
		r.Remark(UnsimulatedKind, kind)
	case role == Unknown && isConfigFile(u):
		o.at.entry.dismiss("has no name, so it is the configuration of a program and not an object")
	}
}

// isConfigFile reports whether a document only borrows the format of Kubernetes. No API server accepts an object without metadata,
// so no operator reads the document. An installer may, if the document names something to install.
func isConfigFile(u *unstructured.Unstructured) bool {
	_, hasMetadata := u.Object["metadata"]
	_, isEncrypted := u.Object["sops"]
	return !hasMetadata && !isEncrypted && u.GetAPIVersion() != "" && !setsKey(u.Object, addOnFields) && !setsKey(u.Object, contentFields)
}

var (
	// changesPods matches the fields with which a policy of Kyverno changes or creates objects.
	changesPods = regexp.MustCompile(`^(mutat|generat)`)
	// installerFields matches the fields that tell a tool what to install.
	installerFields = regexp.MustCompile(`(?i)^(apiVersion|helm.*|charts?|releases|kustomize|manifests)$|image`)
	// contentFields matches the fields that describe pods, or that point to further manifests.
	contentFields = regexp.MustCompile(`(?i)^(helm.*|chart|releases|kustomize|resources|components|patches.*|metadata|containers|replicas|url|git|repo.*)$|` +
		`(manifest|image|package)s?$|^image(name|repo|ref)|staticPods`)
	// podSpecFields matches the fields that little else but a workload or the values of a chart has.
	podSpecFields = regexp.MustCompile(`^(apiVersion|containers|replicas|replicaCount)$`)
	// valuesFile matches the files that usually have the values of a chart.
	valuesFile = regexp.MustCompile(`(?i)(^|[/\\._-])values([/\\._-].*)?\.ya?ml$`)
	// toolFile matches the names of the files of well-known tools, some of which name images or are not valid YAML.
	toolFile = regexp.MustCompile(`(?i)^(\.[\w-].*|(docker-)?compose([.-].*)?|cloudbuild.*|azure-pipelines.*|bitbucket-pipelines|buildspec.*|appveyor|` +
		`codecov|mkdocs|action|taskfile|artifacthub-.*|package(-lock)?|pnpm-.*|composer|renovate|[jt]sconfig.*|.*\.schema)\.(ya?ml|json)$`)
	// podWords matches the keys without which no file describes pods or installs any.
	podWords = regexp.MustCompile(`(?i)(apiVersion|kind|image\w*|containers?|replicas?(count)?|releases|helm\w*|charts?|kustomize|manifests|resources)["']?\s*:`)
)

// dismissIfNoObject looks at a document without a kind. A source that the user names is meant to have objects, and may have the
// error message of a tool instead. So only a file that was found in a directory passes for having nothing to do with pods.
func (r *Reader) dismissIfNoObject(o *object, n *yaml.Node, fields map[string]any) {
	reason := otherFormat(fields)
	mayHavePods := describesPods(n) || hasKey(n, installerFields)
	if filepath.Ext(o.at.Name) == ".json" { // installers are configured in YAML, and the JSON of any application may have an "image"
		mayHavePods = hasKey(n, podSpecFields)
	}
	if reason == "" && o.at.Found && !mayHavePods && !IsValuesFile(o.at.Name) {
		reason = "is not a Kubernetes object, and describes no pods"
	}
	if reason == "" {
		if len(o.at.entry.omissions) == 0 {
			const why = "has no kind, and may be the values of a chart or the input of another tool"
			r.omit(o.at.entry, Omission{Cause: UnknownKind, Subject: "a document without a kind in " + o.at.Name, Reason: why}, "")
		}
		return
	}
	o.at.entry.dismiss(reason)
	r.ignoreImagesOf(o)
}

// ignoreImagesOf forgets the images that an object mentions, but that no pod gets from it. An estimate lists them all the same.
func (r *Reader) ignoreImagesOf(o *object) {
	if r.options.Scenario {
		o.references = nil
	}
}

// otherFormat recognizes a document that is not for Kubernetes by its fields. It returns "" for any other.
func otherFormat(fields map[string]any) string {
	has := func(names ...string) bool {
		return !slices.ContainsFunc(names, func(name string) bool { return fields[name] == nil })
	}
	switch {
	case isCompose(fields):
		return "is a Compose file"
	case has("jobs", "on"), has("jobs", "true"), has("jobs", "workflows"), has("stages"), has("pipelines"): // YAML 1.1 reads "on" as true
		return "is a CI workflow"
	case has("openapi"), has("swagger"), has("asyncapi"):
		return "describes an API"
	case fields["apiVersion"] == int64(1):
		return "configures Grafana"
	case has("panels"), has("rows", "schemaVersion"):
		return "is a dashboard"
	case has("Pulled", "Digest"):
		return "is a message of Helm"
	}
	return ""
}

// isCompose tells a Compose file from the values of a chart, which may have services too, by its other fields.
func isCompose(fields map[string]any) bool {
	for name := range fields {
		if !slices.Contains(strings.Fields("version name services networks volumes secrets configs include"), name) && !strings.HasPrefix(name, "x-") {
			return false
		}
	}
	services := mapAt(fields, "services")
	for name := range services {
		if service := mapAt(services, name); service["replicas"] != nil || service["replicaCount"] != nil || mapAt(service, "image") != nil {
			return false
		}
	}
	return len(services) > 0
}

// hasKey reports whether any mapping in a node has a key that matches.
func hasKey(n *yaml.Node, key *regexp.Regexp) bool {
	n = resolved(n)
	for i, child := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 0 && key.MatchString(child.Value) || hasKey(child, key) {
			return true
		}
	}
	return false
}

// setsKey is hasKey for decoded fields. It ignores a key with an empty value, as in a file that lists all defaults.
func setsKey(value any, key *regexp.Regexp) bool {
	for _, fields := range mapsIn(value) {
		for name, inner := range fields {
			if key.MatchString(name) && !isEmpty(inner) || setsKey(inner, key) {
				return true
			}
		}
	}
	return false
}

// IsValuesFile reports whether a path is named as the values of a chart usually are.
func IsValuesFile(path string) bool {
	return valuesFile.MatchString(filepath.Join(filepath.Base(filepath.Dir(path)), filepath.Base(path)))
}

// IsToolFile reports whether a path is named as the file of a well-known tool is.
func IsToolFile(path string) bool { return toolFile.MatchString(filepath.Base(path)) }

// Unrelated says why a file that was found in a directory is plainly not for Kubernetes, without parsing it. It returns "" if
// the file must be read.
func Unrelated(path string, text []byte) string {
	switch {
	case IsValuesFile(path), strings.HasPrefix(filepath.Base(path), ".argocd-source"):
		return ""
	case failedOutput(text) > 0 && !IsToolFile(path) && !(filepath.Ext(path) == ".json" && likeJSON.Match(text)): // an API's error is a common fixture
		return ""
	case !podWords.Match(text):
		return "has no Kubernetes object, and describes no pods"
	case IsToolFile(path) && !(bytes.Contains(text, []byte("apiVersion")) && bytes.Contains(text, []byte("metadata"))):
		return "configures another tool"
	}
	return ""
}

// includesText matches the directives with which a template takes its text from another file.
var includesText = regexp.MustCompile(`(?i)\b(include|import|extends|template|load|lookup|toYaml|to_(nice_)?yaml)\b`)

// yamlKey matches a line with a key of YAML.
var yamlKey = regexp.MustCompile(`(?m)^[ -]*[\w.-]+:(\s|$)`)

// IsUnrelatedTemplate reports whether a template such as prometheus.yml.j2 plainly makes no manifests and no values of a chart.
func IsUnrelatedTemplate(path string, text []byte) bool {
	made := strings.TrimSuffix(path, filepath.Ext(path))
	return IsManifest(made) && yamlKey.Match(text) && !includesText.Match(text) && Unrelated(made, text) != ""
}
