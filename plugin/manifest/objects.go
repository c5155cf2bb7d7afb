package manifest

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/text/redact"
)

// object is what is kept of an object in a file.
type object struct {
	at         place
	line       int    // within its document
	subject    string // such as "Deployment api"
	key        OwnerKey
	group      string
	controller OwnerKey // zero if it has none
	workloads  []Workload
	references []reference
	instances  int  // see instancesOf
	skipped    bool // it has nothing to do with pods
}

// listSuffix is the end of a kind such as StatefulSetList, whose items need no kind of their own.
var listSuffix = regexp.MustCompile(`(?i)list$`)

// addValue adds an object, or the objects in a List. n is the same value with its lines.
func (r *Reader) addValue(at place, n *yaml.Node, value any) {
	fields, _ := value.(map[string]any)
	u := &unstructured.Unstructured{Object: fields}
	items, isList := value.([]any) // as `yq .items` prints it
	nodes := resolved(n)
	if !isList && fields["spec"] == nil {
		items, isList = fields["items"].([]any)
		nodes, _ = nodeAt(n, "items")
	}
	if !isList {
		r.addObject(at, n, u)
		return
	}
	if !r.countItems(at, len(items)) {
		return
	}
	at.entry.hasItems = true
	ofKind := listSuffix.ReplaceAllString(u.GetKind(), "")
	for i, item := range items {
		if nodes.Kind == yaml.SequenceNode && i < len(nodes.Content) {
			n = nodes.Content[i]
		}
		if inner, _ := item.(map[string]any); inner != nil && inner["kind"] == nil && ofKind != "" {
			inner["kind"] = ofKind
			inner["apiVersion"] = u.GetAPIVersion()
		}
		if r.refusal == nil {
			r.addValue(r.entered(at, n.Line), n, item)
		}
	}
}

// addObject adds one object that is no List.
func (r *Reader) addObject(at place, n *yaml.Node, u *unstructured.Unstructured) {
	outcome := at.Outcomes[IDOf(u)]
	if at.Namespace != "" && u.GetNamespace() == "" && u.GetKind() != "" {
		u.SetNamespace(at.Namespace)
	}
	at.Metadata.addTo(u)
	o := &object{at: at, line: n.Line, key: OwnerKey{Kind: u.GetKind(), Namespace: u.GetNamespace(), Name: u.GetName()}, group: u.GroupVersionKind().Group}
	o.subject = strings.TrimSpace(u.GetKind() + " " + cmp.Or(u.GetName(), u.GetGenerateName()))
	o.instances = instancesOf(u)
	if o.subject == "" {
		o.subject = fmt.Sprintf("the object that begins in line %d", at.linesAbove+n.Line)
	}
	if u.GetKind() != "" {
		at.entry.Name = strings.TrimSuffix(u.GetKind()+"/"+cmp.Or(u.GetName(), u.GetGenerateName()), "/")
		at.entry.Namespace = u.GetNamespace()
	}
	if owner := metav1.GetControllerOf(u); owner != nil {
		o.controller = OwnerKey{Kind: owner.Kind, Namespace: u.GetNamespace(), Name: owner.Name}
	}
	r.addSetupsOf(o, u)
	if outcome != nil {
		r.conclude(at.entry, *outcome)
		return
	}
	if f := r.asForeign(o, n, u); f != nil {
		at.entry.dismiss(f.what)
		r.foreign = append(r.foreign, *f)
		return
	}
	if RoleOf(u) == ToolConfig { // a kubeconfig has credentials, and a test has pods that only a test cluster gets
		o.skipped = true
		at.entry.dismiss("configures a node or another tool")
		r.keep(o, 0)
		return
	}
	if !r.options.Partial || !at.Found { // within a repository, labels get copied
		r.rendered[RenderedFrom(u)] = true
	}
	switch u.GetKind() {
	case "Secret": // nothing of it may be printed
		if r.options.Scenario {
			r.surroundings.addSecret(u)
		}
		o.skipped = true
		at.entry.dismiss("starts no pods")
		r.keep(o, 0)
		return
	case "CustomResourceDefinition": // its schema describes pods, and its descriptions give examples
		o.skipped = true
		at.entry.dismiss("starts no pods")
		o.references = referencesInDefaults(u.Object)
		r.keep(o, 0)
		return
	}
	mappings := countMappings(u.Object)
	if mappings > maxMappings {
		r.addError(at, r.errorIn(o, n, exceeds(maxMappings, "mappings in one object")))
		return
	}
	typed, valid := r.validate(o, n, u)
	if !valid {
		return
	}
	used, err := r.interpret(o, u, typed)
	if missing, ok := errors.AsType[missingField](err); ok { // as in a patch for kustomize
		if r.report(at, invalid, r.errorIn(o, n, fieldError{path: string(missing), problem: "is missing"})) {
			omission := Omission{Cause: UnusedAutoscaler, Subject: o.subject + ": " + missing.Error()}
			r.omit(at.entry, omission, fmt.Sprintf("the pods that %s adds, because its %s", o.subject, missing))
		}
		return
	}
	if err != nil {
		r.addError(at, r.errorIn(o, n, err))
		return
	}
	o.workloads = slices.DeleteFunc(o.workloads, func(w Workload) bool { return !r.checkImages(o, n, w) })
	if !at.entry.has(Rejected) { // the images of a rejected pod template would look like mere mentions
		o.references = referencesIn(u)
	}
	o.skipped = !used
	if o.skipped {
		r.dismissIfHarmless(o, n, u)
	}
	if r.mayLink(o, u) {
		r.linked = append(r.linked, &linked{source: o, object: u})
	} else if !used {
		mappings = 0
	}
	r.keep(o, mappings)
}

// mayLink reports whether an object is a template or may name one. Argo Workflows have rules of their own for templates.
func (r *Reader) mayLink(o *object, u *unstructured.Unstructured) bool {
	_, builtIn := workloadKind(o.key.Kind)
	if builtIn && r.types.of(u) != nil || !o.skipped && len(o.workloads) == 0 {
		return false
	}
	return templateKinds.MatchString(o.key.Kind) || hasRefs(u.Object["spec"])
}

// keep stores an object, of which so many mappings stay in memory.
func (r *Reader) keep(o *object, mappings int) {
	r.objects = append(r.objects, o)
	r.countKept(o, mappings+len(o.references))
}

// countKept adds to what stays in memory. The containers of an object count too: many of its pods may inherit one image.
func (r *Reader) countKept(o *object, count int) {
	r.kept += count
	for _, w := range o.workloads {
		r.kept += len(w.Description.Template.Spec.Containers)
	}
	if r.kept > maxKept {
		r.refuse(o.at.Name, exceeds(maxKept, "mappings, containers and image references in workloads"))
	}
}

// interpret finds what an object means for the number of pods. It returns false if the object means nothing.
func (r *Reader) interpret(o *object, u *unstructured.Unstructured, typed any) (used bool, err error) {
	if toRender := (unrendered{object: u, source: o}); toRender.needsRendering() {
		r.unrendered = append(r.unrendered, toRender)
		return true, nil
	}
	if RoleOf(u) == Installer || isHelmfile(u) {
		r.omitInstalled(o)
	}
	if u.GetKind() == "" {
		return false, nil // no object of Kubernetes, such as the values of a chart
	}
	if r.options.Scenario {
		if r.addSurrounding(o, u) {
			return true, nil
		}
	} else {
		_, _ = r.surroundings.add(u) // an estimate uses the pull secrets and the limits that it can read
	}
	if isAutoscaler(u) {
		scaler, err := parseAutoscaler(o, u)
		if err == nil {
			r.autoscalers = append(r.autoscalers, scaler)
			o.at.entry.count("scales " + scaler.target.Kind + " " + scaler.target.Name)
		}
		return true, err
	}
	if w := parseWorkflow(o, u); w != nil {
		r.workflows = append(r.workflows, w)
		o.at.entry.count("is counted as one run")
		return true, nil
	}
	if url := textAt(u, "spec", "url"); url != "" {
		r.chartURLs[u.GetKind()+" "+u.GetName()] = url
	}
	o.workloads, err = parseWorkloads(u, r.types.current(u, typed), r.options.Owned)
	if _, known := workloadKind(u.GetKind()); known && typed != nil && err == nil && len(o.workloads) == 0 {
		r.omit(o.at.entry, Omission{Cause: UnknownPods, Subject: o.subject + ": has no containers"}, fmt.Sprintf("the pods of %s in %s, which has no containers", o.subject, o.at.Name))
	}
	return len(o.workloads) > 0, err
}

// errorIn gives an error the name of its object, and the line of its field if it has one.
func (r *Reader) errorIn(o *object, n *yaml.Node, err error) error {
	line, remedy := o.line, ""
	if field, ok := errors.AsType[fieldError](err); ok {
		var value *yaml.Node
		if value, line = nodeAt(n, field.path); field.inValue {
			line = value.Line
		}
		text, _ := field.value.(string)
		remedy = r.remedy(o.at.Name, text)
	}
	return o.at.errorAt(line, o.subject+": "+err.Error()+remedy)
}

// setAtRunTime matches images that a Workflow of Argo or a Task of Tekton takes from its parameters.
var setAtRunTime = regexp.MustCompile(`{{[ =]*(workflow|inputs|item|steps|tasks)\b|\$\((params|tasks|inputs|context)\b`)

// checkImages adds an error if an image cannot be pulled as it is written. It returns false if there is nothing to price. n
// is the node of the object.
func (r *Reader) checkImages(o *object, n *yaml.Node, w Workload) bool {
	pod, removed := &w.Description.Template.Spec, false
	for _, containers := range []*[]corev1.Container{&pod.InitContainers, &pod.Containers} {
		*containers = slices.DeleteFunc(*containers, func(c corev1.Container) bool {
			if !setAtRunTime.MatchString(c.Image) {
				return false
			}
			r.leaveOut(UnknownPods, o, fmt.Sprintf("image %s is not counted, because it is set at run time", c.Image))
			removed = true
			return true
		})
	}
	if removed && len(pod.InitContainers)+len(pod.Containers) == 0 {
		return false
	}
	for _, c := range inspect.ImageUsers(pod) {
		if _, _, ok := inspect.NormalImage(c.Image); !ok && r.options.NewImages[c.Name] == "" {
			remedy := cmp.Or(r.remedy(o.at.Name, c.Image), fmt.Sprintf(": %q", redact.Value(c.Image)))
			at := findImage(n, c.Image)
			if c.Image == "" {
				at = cmp.Or(findImageless(n, c.Name), at)
				remedy = ": set the field image"
			}
			line := cmp.Or(at, n).Line
			r.addError(o.at, o.at.errorAt(line, fmt.Sprintf("%s: container %s: no image reference%s", o.subject, c.Name, remedy)))
			return false
		}
	}
	return true
}

// textAt returns a field of an object as text, whatever its type. It is empty if the field is missing.
func textAt(u *unstructured.Unstructured, fields ...string) string {
	value, _, _ := unstructured.NestedFieldNoCopy(u.Object, fields...)
	if value == nil {
		return ""
	}
	return fmt.Sprint(value)
}
