package manifest

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/text/shell"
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
	name := filepath.Base(u.source.at.Name)
	return name == chartFile || strings.HasPrefix(group, "kustomize.") || IsKustomization(name)
}

func (u unrendered) text(fields ...string) string { return textAt(u.object, fields...) }

// omission returns how a scenario names the object.
func (u unrendered) omission() Omission {
	o := Omission{Cause: Unrendered, Subject: u.source.subject, Reason: "must be rendered first"}
	if u.object.GetName() == "" {
		o.Subject = u.source.at.Name
	}
	if ReleaseOf(u.object).tool == "helm" || filepath.Base(u.source.at.Name) == chartFile || u.text("spec", "source", "chart") != "" {
		o.Cause = UnrenderedChart
	}
	return o
}

// omitUnrendered reports the objects whose manifests are not in the input. They are errors if nothing else can be counted.
func (r *Reader) omitUnrendered(hasWorkloads bool) {
	namesakes := map[Release]int{}
	for _, u := range r.unrendered {
		namesakes[ReleaseOf(u.object)]++
	}
	for _, u := range r.unrendered {
		release, at := ReleaseOf(u.object), u.source.at
		marked := release != Release{} && namesakes[release] == 1
		if marked && r.rendered[release] {
			at.entry.dismiss(AlreadyRendered)
			continue
		}
		if u.isMisnamed() && !r.isPiped(at.Name) {
			r.omitMisnamed(u, hasWorkloads)
			continue
		}
		pace := r.instead(u.source)
		if marked && hasWorkloads { // the output is recognized, so the command can read the object's own file too
			pace = r.options.Command + sourceFlags(r.options.Sources)
		}
		omission := u.omission()
		omission.Command = r.renderCommand(u, pace)
		how := at.errorAt(u.source.line, "must be rendered first. Run: "+omission.Command)
		if !hasWorkloads {
			r.addError(at, how)
			continue
		}
		r.options.Notef("%v", how)
		r.omit(at.entry, omission, fmt.Sprintf("the pods from line %d of %s, which must be rendered first", at.linesAbove+u.source.line, at.Name))
	}
}

// isMisnamed reports whether the object is a kustomization in a file that kustomize does not read.
func (u unrendered) isMisnamed() bool {
	return u.source.group == "kustomize.config.k8s.io" && !IsKustomization(filepath.Base(u.source.at.Name))
}

func (r *Reader) omitMisnamed(u unrendered, hasWorkloads bool) {
	const why = "cannot be built, because kustomize does not read a file of that name: rename it to kustomization.yaml"
	at := u.source.at
	if !hasWorkloads {
		r.addError(at, at.errorAt(u.source.line, why))
		return
	}
	r.options.Notef("%v", at.errorAt(u.source.line, why))
	r.omit(at.entry, Omission{Cause: MisnamedKustomization, Subject: at.Name, Reason: why}, "the pods of "+at.Name+", which "+why)
}

// instead returns the command for manifests that replace an object, and that have no mark to show it. It keeps all other input.
func (r *Reader) instead(o *object) string {
	if r.options.Partial {
		return r.options.Command + sourceFlags(r.options.Sources) + shell.Command(" --accept %s", o.at.entry.Handle())
	}
	others := slices.DeleteFunc(slices.Clone(r.options.Sources), func(s Source) bool {
		inside, err := filepath.Rel(s.Path, o.at.Name)
		return s.Path != "" && err == nil && filepath.IsLocal(inside)
	})
	return r.options.Command + sourceFlags(others)
}

func sourceFlags(sources []Source) (flags string) {
	for _, s := range sources {
		flags += " " + s.Flag
		if s.Path != "" {
			flags += shell.Command(" %s", s.Path)
		}
	}
	return flags
}

// Repeat returns the command as the user has typed it.
func (r *Reader) Repeat() string { return r.options.Command + sourceFlags(r.options.Sources) }

// RepeatWith is Repeat with other paths in place of some values of -f.
func (r *Reader) RepeatWith(paths map[string][]string) string {
	var sources []Source
	for _, s := range r.options.Sources {
		if s.Flag != "-f" || paths[s.Path] == nil {
			sources = append(sources, s)
			continue
		}
		for _, path := range paths[s.Path] {
			sources = append(sources, Source{Flag: "-f", Path: path})
		}
	}
	return r.options.Command + sourceFlags(sources)
}

// Piped returns a command line that gives the output of one command to another as a further -f.
func Piped(render, pace string) string {
	if strings.Contains(pace+" ", " -f - ") { // standard input is taken
		return pace + " -f <(" + render + ")"
	}
	return render + " | " + pace + " -f -"
}

// isPiped reports whether a file has no path that another program could read: it is standard input, or a kustomization's output.
func (r *Reader) isPiped(file string) bool { return file == "-" || r.built[file] }

// pipeFrom returns what a command line needs before a program that reads such a file from standard input.
func (r *Reader) pipeFrom(file string) string {
	if r.built[file] {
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
	folder := filepath.Dir(u.source.at.Name)
	render := ""
	switch kind := u.object.GetKind(); {
	case kind == "Template":
		render = r.reading(u.source.at.Name, "oc process --local -f")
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
	case filepath.Base(u.source.at.Name) == chartFile:
		render = shell.Command("helm template %s", folder)
	case u.object.Object["helmCharts"] != nil:
		render = KustomizeCharts(folder)
	default:
		return pace + shell.Command(" -k %s", folder)
	}
	return Piped(render, pace)
}

// fluxBuild returns what renders a Kustomization of Flux.
func (r *Reader) fluxBuild(u unrendered) string {
	file := u.source.at.Name
	if r.isPiped(file) {
		file = "/dev/stdin"
	}
	build := shell.Command("flux build kustomization %s --dry-run --kustomization-file %s --path %s", u.object.GetName(), file, r.fluxPath(u))
	if namespace := u.object.GetNamespace(); namespace != "" && namespace != "flux-system" {
		build += shell.Command(" -n %s", namespace)
	}
	return r.pipeFrom(u.source.at.Name) + build
}

// fluxPath returns the folder of a Kustomization as seen from here. Its path begins at the root of its repository, which is some
// folder above its file. Other sources than Git have their own layout.
func (r *Reader) fluxPath(u unrendered) string {
	path := cmp.Or(u.text("spec", "path"), ".")
	if _, err := r.options.ReadDir(path); err == nil || cmp.Or(u.text("spec", "sourceRef", "kind"), "GitRepository") != "GitRepository" {
		return path
	}
	for root := u.source.at.Name; root != filepath.Dir(root); root = filepath.Dir(root) {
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
	return r.reading(u.source.at.Name, shell.Command("yq %s", choose)) + " | " + helm + " --values -"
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
