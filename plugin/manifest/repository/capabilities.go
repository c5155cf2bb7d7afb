package repository

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/pullpace/pace/pacer/text/input"
	"github.com/pullpace/pace/plugin/manifest"
)

// A chart can ask the cluster for its version, its APIs and its objects. The files do not have the answers, so the chart is rendered
// with different ones. Its pods are known if they come out the same.

// Charts are rendered for the newest of these versions of Kubernetes. Some builds of Helm would claim 1.20, which many charts refuse.
const (
	newestKubernetes = "1.37.0"
	oldestKubernetes = "1.30.0"
)

// capabilities are what a chart is told about the cluster.
type capabilities struct {
	version string
	apis    []string // such as autoscaling/v2, or autoscaling/v2/HorizontalPodAutoscaler
}

// forAnyCluster renders the chart in a directory. doubt says why a cluster may get other pods, or is empty.
func (r *repository) forAnyCluster(dir string, values []byte, stated capabilities, render func(capabilities) ([]byte, error)) (text []byte, doubt string, err error) {
	asked := questions{apis: sets.New[string]()}
	asked.read("values.yaml", values)
	r.walk(dir, dir, func(inside, path string, isDir bool) {
		if !isDir {
			data, _ := r.Disk.ReadFile(path) // Helm reports a mistake
			asked.read(inside, data)
		}
	})
	cluster := capabilities{version: cmp.Or(stated.version, newestKubernetes), apis: stated.apis}
	if asked.forAPIs {
		cluster.apis = append(builtInKinds(), stated.apis...)
	}
	text, err = render(cluster)
	if asked.forAPIs && len(asked.apis) > 0 && len(stated.apis) == 0 {
		extended := capabilities{version: cluster.version, apis: append(sets.List(asked.apis), cluster.apis...)}
		switch other, otherErr := render(extended); {
		case err != nil && otherErr == nil: // it can only be installed where these APIs are
			text, cluster, err = other, extended, nil
		case err == nil && (otherErr != nil || !r.haveSamePods(text, other)):
			doubt = "has pods that may depend on the APIs of the cluster"
		}
	}
	if err == nil && asked.forVersion && stated.version == "" {
		if other, err := render(capabilities{version: oldestKubernetes, apis: cluster.apis}); err == nil && !r.haveSamePods(text, other) {
			doubt = "has pods that depend on the version of Kubernetes"
		}
	}
	if asked.lookupIn != "" {
		doubt = "looks up objects of the cluster in " + asked.lookupIn + ", on which its pods may depend"
	}
	return text, doubt, err
}

// builtInKinds returns the kinds that every cluster has. Without a cluster, Helm knows only their groups.
func builtInKinds() []string {
	all := []string{"apiextensions.k8s.io/v1/CustomResourceDefinition", "apiregistration.k8s.io/v1", "apiregistration.k8s.io/v1/APIService"}
	for kind := range scheme.Scheme.AllKnownTypes() {
		if name, isList := strings.CutSuffix(kind.Kind, "List"); isList && (kind.Version == "v1" || kind.Version == "v2") {
			all = append(all, kind.GroupVersion().String()+"/"+name)
		}
	}
	return all
}

// haveSamePods compares the workloads and autoscalers of two outputs. It leaves out names, which may be random, and tags, which may
// be the version of Kubernetes.
func (r *repository) haveSamePods(a, b []byte) bool {
	pods := func(documents []*object) (all []string) {
		for _, u := range documents {
			if shape := manifest.ShapeOf(u); shape != "" {
				all = append(all, shape)
			}
		}
		return slices.Sorted(slices.Values(all))
	}
	return bytes.Equal(a, b) || slices.Equal(pods(r.documentsOf(a)), pods(manifest.Documents(b)))
}

// questions are what the templates of a chart and its subcharts ask.
type questions struct {
	forVersion bool
	forAPIs    bool
	apis       sets.Set[string] // that they may ask for, and that are not built in
	lookupIn   string           // a template whose lookup may decide about pods
	unpacked   input.Size
}

var (
	apiName = regexp.MustCompile(`([a-z\d-]+(?:\.[a-z\d-]+)+)/v\d+(?:(?:alpha|beta)\d+)?(?:/[A-Z]\w+)?`)
	// lookupCall matches a call of lookup, with the kind that it asks for.
	lookupCall = regexp.MustCompile(`\blookup\s+(?:["$.]\S*|\([^)]*\))\s+(\S+)`)
	podFields  = regexp.MustCompile(`(?i)containers:|replicas:|kind: *"?(Deployment|DaemonSet|StatefulSet|Job|CronJob)`)
)

func (q *questions) read(name string, text []byte) {
	has := func(word string) bool { return bytes.Contains(text, []byte(word)) }
	isValues := path.Base(name) == "values.yaml"
	if path.Ext(name) == ".tgz" {
		q.readPacked(text)
	}
	if !isValues && !strings.Contains(name, "templates/") || path.Base(name) == "NOTES.txt" {
		return
	}
	q.forVersion = q.forVersion || has(".KubeVersion")
	q.forAPIs = q.forAPIs || has(".APIVersions")
	if isValues || has(".APIVersions") || has("include ") { // a helper may ask for it
		for _, match := range apiName.FindAllSubmatch(text, -1) {
			if !scheme.Scheme.IsGroupRegistered(string(match[1])) {
				q.apis.Insert(string(match[0]))
			}
		}
	}
	if isValues || !has("lookup") {
		return
	}
	for _, call := range lookupCall.FindAllSubmatch(text, -1) {
		// Helpers often look up a Secret, to keep a generated password.
		isHelper := strings.HasPrefix(path.Base(name), "_")
		if isHelper && string(call[1]) != `"Secret"` || !isHelper && podFields.Match(text) {
			q.lookupIn = name
		}
	}
}

// readPacked reads a subchart in an archive. Helm reports one that is broken or too large.
func (q *questions) readPacked(data []byte) {
	unzipped, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return
	}
	archive := tar.NewReader(unzipped)
	for header, err := archive.Next(); err == nil; header, err = archive.Next() {
		text, err := input.Read(archive, manifest.MaxSize-q.unpacked)
		if err != nil {
			return
		}
		q.unpacked += input.Size(len(text))
		q.read(header.Name, text)
	}
}
