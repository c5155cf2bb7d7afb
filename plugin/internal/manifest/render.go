package manifest

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/internal/shell"
)

// chartFile is in the folder of each Helm chart.
const chartFile = "Chart.yaml"

// unrendered is an object that describes pods only once another tool has made manifests of it.
type unrendered struct {
	object *unstructured.Unstructured
	source *object
}

// needsRendering reports whether another tool makes manifests of the object.
func (u unrendered) needsRendering() bool {
	group, _, _ := strings.Cut(u.object.GetAPIVersion(), "/")
	switch u.object.GetKind() {
	case "Template":
		return u.object.Object["objects"] != nil
	case "HelmRelease", "HelmChart":
		return u.object.Object["spec"] != nil
	case "Application":
		return group == "argoproj.io"
	}
	name := filepath.Base(u.source.at.file)
	return name == chartFile || strings.HasPrefix(group, "kustomize.") || IsKustomization(name)
}

func (u unrendered) text(fields ...string) string { return textAt(u.object, fields...) }

// release names the objects that one unrendered object stands for.
type release struct{ tool, name string }

// releaseOf returns the release that an object was rendered from, by the marks of Helm and Argo CD. It is zero without any.
func releaseOf(u *unstructured.Unstructured) release {
	labels := mapAt(u.Object, "metadata", "labels")
	if id := textIn(mapAt(u.Object, "metadata", "annotations"), "argocd.argoproj.io/tracking-id"); id != "" {
		name, _, _ := strings.Cut(id, ":")
		return release{tool: "argocd", name: name}
	}
	// Manifests that were written by hand have the label of an instance too, but not these.
	if labels["helm.sh/chart"] != nil || labels["app.kubernetes.io/managed-by"] == "Helm" || labels["heritage"] == "Helm" {
		return release{tool: "helm", name: cmp.Or(textIn(labels, "app.kubernetes.io/instance"), textIn(labels, "release"))}
	}
	return release{}
}

// release returns what the rendered objects are marked with. It is zero if they have no mark.
func (u unrendered) release() release {
	switch name := u.object.GetName(); {
	case name == "":
	case u.object.GetKind() == "HelmRelease", u.object.GetKind() == "HelmChart":
		return release{tool: "helm", name: name}
	case u.object.GetKind() == "Application":
		return release{tool: "argocd", name: name}
	}
	return release{}
}

// omission returns how a scenario names the object.
func (u unrendered) omission() Omission {
	o := Omission{Cause: Unrendered, Subject: u.source.subject}
	if u.object.GetName() == "" {
		o.Subject = u.source.at.file
	}
	if u.release().tool == "helm" || filepath.Base(u.source.at.file) == chartFile || u.text("spec", "source", "chart") != "" {
		o.Cause = UnrenderedChart
	}
	return o
}

// omitUnrendered reports the objects whose manifests are not in the input. They are errors if nothing else can be counted.
func (r *Reader) omitUnrendered(hasWorkloads bool) {
	namesakes := map[release]int{}
	for _, u := range r.unrendered {
		namesakes[u.release()]++
	}
	for _, u := range r.unrendered {
		marked := u.release() != release{} && namesakes[u.release()] == 1
		if marked && r.rendered[u.release()] {
			continue
		}
		pace := r.options.Command
		if marked && hasWorkloads { // the output is recognized, so the command can read the other files too
			pace += r.options.Sources
		}
		omission := u.omission()
		omission.Command = r.renderCommand(u, pace)
		how := u.source.at.errorAt(u.source.line, "must be rendered first. Run: "+omission.Command)
		if !hasWorkloads {
			r.addError(how)
			continue
		}
		r.options.Notef("%v", how)
		r.omit(omission, fmt.Sprintf("the pods from line %d of %s, which must be rendered first", u.source.at.linesAbove+u.source.line, u.source.at.file))
	}
}

// isPiped reports whether a file has no path that another program could read: it is standard input, or a kustomization's output.
func (r *Reader) isPiped(file string) bool { return file == "-" || file == r.built }

// pipeFrom returns what a command line needs before a program that reads such a file from standard input.
func (r *Reader) pipeFrom(file string) string {
	if file == r.built {
		return shell.Command("kubectl kustomize %s | ", file)
	}
	return ""
}

// reading returns a command line in which a program takes a file as its last argument.
func (r *Reader) reading(file, program string) string {
	if r.isPiped(file) {
		return r.pipeFrom(file) + program + " -"
	}
	return program + shell.Command(" %s", file)
}

// renderCommand returns what renders an object, and gives the result to pace, such as "kubectl pace cost".
func (r *Reader) renderCommand(u unrendered, pace string) string {
	folder := filepath.Dir(u.source.at.file)
	render := ""
	switch kind := u.object.GetKind(); {
	case kind == "Template":
		render = r.reading(u.source.at.file, "oc process --local -f")
		for _, p := range mapsIn(u.object.Object["parameters"]) {
			if p["required"] == true && (p["value"] == nil || p["value"] == "") && p["generate"] == nil {
				render += shell.Command(" -p %v=...", p["name"])
			}
		}
	case kind == "HelmRelease":
		render = r.withValues(u, "values", u.helmRelease(r.chartURLs))
	case kind == "HelmChart":
		render = r.withValues(u, "valuesContent", u.helmTemplate(u.text("spec", "chart"), u.text("spec", "repo"), u.text("spec", "version")))
	case kind == "Application":
		render = shell.Command("argocd app manifests %s", u.object.GetName())
	case strings.HasPrefix(u.object.GetAPIVersion(), "kustomize.toolkit.fluxcd.io/"):
		render = r.fluxBuild(u)
	case filepath.Base(u.source.at.file) == chartFile:
		render = shell.Command("helm template %s", folder)
	case u.object.Object["helmCharts"] != nil:
		render = KustomizeCharts(folder)
	default:
		return pace + shell.Command(" -k %s", folder)
	}
	return render + " | " + pace + " -f -"
}

// fluxBuild returns what renders a Kustomization of Flux.
func (r *Reader) fluxBuild(u unrendered) string {
	file := u.source.at.file
	if r.isPiped(file) {
		file = "/dev/stdin"
	}
	build := shell.Command("flux build kustomization %s --dry-run --kustomization-file %s --path %s", u.object.GetName(), file, r.fluxPath(u))
	if namespace := u.object.GetNamespace(); namespace != "" && namespace != "flux-system" {
		build += shell.Command(" -n %s", namespace)
	}
	return r.pipeFrom(u.source.at.file) + build
}

// fluxPath returns the folder of a Kustomization as seen from here. Its path begins at the root of its repository, which is some
// folder above its file. Other sources than Git have their own layout.
func (r *Reader) fluxPath(u unrendered) string {
	path := cmp.Or(u.text("spec", "path"), ".")
	if _, err := r.options.ReadDir(path); err == nil || cmp.Or(u.text("spec", "sourceRef", "kind"), "GitRepository") != "GitRepository" {
		return path
	}
	for root := u.source.at.file; root != filepath.Dir(root); root = filepath.Dir(root) {
		if _, err := r.options.ReadDir(filepath.Join(root, path)); err == nil {
			return filepath.Join(root, path)
		}
	}
	return path
}

// KustomizeCharts returns what builds a kustomization with Helm charts: that runs helm, which Pace does not.
func KustomizeCharts(folder string) string {
	return shell.Command("kubectl kustomize --enable-helm %s", folder)
}

// helmRelease returns what renders a HelmRelease of Flux. Its chart is in a repository that another object names.
func (u unrendered) helmRelease(sources map[string]string) string {
	if name := u.text("spec", "chartRef", "name"); name != "" {
		return u.helmTemplate(sources[u.text("spec", "chartRef", "kind")+" "+name], "", "")
	}
	chart := u.text("spec", "chart", "spec", "chart")
	kind, name := u.text("spec", "chart", "spec", "sourceRef", "kind"), u.text("spec", "chart", "spec", "sourceRef", "name")
	repository := ""
	if kind == "HelmRepository" {
		repository = cmp.Or(sources[kind+" "+name], "URL")
	}
	return u.helmTemplate(chart, repository, u.text("spec", "chart", "spec", "version"))
}

// helmTemplate returns what renders a chart.
func (u unrendered) helmTemplate(chart, repository, version string) string {
	if strings.HasPrefix(repository, "oci://") {
		chart, repository = strings.TrimSuffix(repository, "/")+"/"+chart, ""
	}
	helm := shell.Command("helm template %s %s", u.object.GetName(), cmp.Or(chart, "CHART"))
	if repository != "" {
		helm += shell.Command(" --repo %s", repository)
	}
	if version != "" {
		helm += shell.Command(" --version %s", version)
	}
	return helm
}

// withValues gives a command of Helm the values that a field of an object's spec has.
func (r *Reader) withValues(u unrendered, values, helm string) string {
	if u.text("spec", values) == "" {
		return helm
	}
	choose := fmt.Sprintf("select(.kind == %q and .metadata.name == %q).spec.%s", u.object.GetKind(), u.object.GetName(), values)
	return r.reading(u.source.at.file, shell.Command("yq %s", choose)) + " | " + helm + " --values -"
}

// chartOf returns the folder of the Helm chart that a template belongs to.
func chartOf(file string) string {
	for folder := filepath.Dir(file); folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		if filepath.Base(folder) == "templates" {
			return shell.Command("%s", filepath.Dir(folder))
		}
	}
	return "CHART"
}
