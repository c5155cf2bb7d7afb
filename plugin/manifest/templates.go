package manifest

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// A template is an object that describes pods for other objects, which name it: a TrainJob runs the pods of its TrainingRuntime,
// and an InferenceService those of its ServingRuntime.

var (
	// templateKinds matches the kinds that are templates if another object names them. Its group is their role.
	templateKinds = regexp.MustCompile(`(Runtime|Template|ImageCatalog|ServerConfig|Task|Pipeline)$`)
	// idleKinds matches the kinds that start no pod even if nothing names them. Others may: a runtime of Fluid has workers
	// of its own, and a Task of Tekton is counted as one run.
	idleKinds = regexp.MustCompile(`(TrainingRuntime|ServingRuntime|ImageCatalog|^ServerConfig|^(Pod|Sandbox)Template)$`)
	// templateRefs matches the fields that name a template, such as runtimeRef. Its group is the role of the template.
	templateRefs = regexp.MustCompile(`(?i)(runtime|template|imageCatalog|serverConfig|task|pipeline)(?:Ref|Name)?$`)
)

// linked is a template, or an object that may name one.
type linked struct {
	source *object
	object *unstructured.Unstructured

	namedBy   *linked // the first object that runs its pods
	searching bool    // templates may name each other in a ring
	searched  bool
	sets      []podSet
	missing   []string // the templates that it names, and that the files lack
}

// templateKey is what a reference says of a template.
type templateKey struct {
	role string // in lower case
	name string
}

// byModelFormat is the role under which a ServingRuntime of KServe serves the models that name no runtime.
const byModelFormat = "modelformat"

// templateRef is a field that may name a template.
type templateRef struct {
	key    templateKey
	fields map[string]any // nil if the field has only the name
}

// refsIn returns the fields of a mapping that may name a template.
func refsIn(part map[string]any) (refs []templateRef) {
	for field, value := range part {
		fields, _ := value.(map[string]any)
		name := cmp.Or(textIn(part, field), textIn(fields, "name"))
		if resolver := textIn(fields, "resolver"); resolver != "" { // Tekton fetches it, so no object in the files has that name
			name = "of the resolver " + resolver
		}
		if name == "" {
			continue
		}
		if match := templateRefs.FindStringSubmatch(field); match != nil {
			refs = append(refs, templateRef{key: templateKey{role: strings.ToLower(match[1]), name: name}, fields: fields})
		} else if field == "modelFormat" && part["runtime"] == nil {
			refs = append(refs, templateRef{key: templateKey{role: byModelFormat, name: name}})
		}
	}
	slices.SortFunc(refs, func(a, b templateRef) int {
		return cmp.Or(cmp.Compare(a.key.role, b.key.role), cmp.Compare(a.key.name, b.key.name))
	})
	return refs
}

// hasRefs reports whether any part of a value may name a template.
func hasRefs(value any) bool {
	return slices.ContainsFunc(mapsIn(value), func(part map[string]any) bool {
		return len(refsIn(part)) > 0 || slices.ContainsFunc(slices.Collect(maps.Values(part)), hasRefs)
	})
}

// templateIndex finds the templates in the files.
type templateIndex struct {
	byRef map[scopedKey]*linked
	depth int // of the templates that are being searched
}

// scopedKey is a templateKey with the kind and namespace of the template. Each template is also listed without either.
type scopedKey struct {
	key       templateKey
	kind      string
	namespace string
}

func (x *templateIndex) add(t *linked) {
	role := templateKinds.FindString(t.source.key.Kind)
	if role == "" {
		return
	}
	keys := []templateKey{{role: strings.ToLower(role), name: t.source.key.Name}}
	for _, format := range mapsIn(mapAt(t.object.Object, "spec")["supportedModelFormats"]) {
		if format["autoSelect"] == true {
			keys = append(keys, templateKey{role: byModelFormat, name: textIn(format, "name")})
		}
	}
	for _, key := range keys {
		for _, kind := range []string{t.source.key.Kind, ""} {
			x.byRef[scopedKey{key: key, kind: kind, namespace: t.source.key.Namespace}] = t
			if anywhere := (scopedKey{key: key, kind: kind}); x.byRef[anywhere] == nil {
				x.byRef[anywhere] = t
			}
		}
	}
}

// find returns the template that a field of an object names, or nil if the files lack it.
func (x *templateIndex) find(ref templateRef, from *linked) *linked {
	key, namespace := scopedKey{key: ref.key, kind: textIn(ref.fields, "kind")}, from.source.key.Namespace
	found := cmp.Or(x.byRef[scopedKey{key: key.key, kind: key.kind, namespace: namespace}], x.byRef[key])
	if found == nil || found.searching || x.depth > maxTemplateDepth {
		return nil
	}
	if own := found.source.key.Namespace; own != "" && namespace != "" && own != namespace {
		return nil
	}
	return found
}

// search returns the pods of an object, with those of the templates that it names. usesTemplate is false if it names none that
// has pods.
func (x *templateIndex) search(l *linked) (sets *podSets, found []podSet, usesTemplate bool) {
	l.searching = true
	x.depth++
	sets = &podSets{}
	sets.named = func(part map[string]any, ownImages []string) (all []podSet) {
		for _, ref := range refsIn(part) {
			template := x.find(ref, l)
			if template == nil {
				if ref.fields != nil && ref.key.role != "template" && ref.key.role != byModelFormat { // such fields also name other things
					l.missing = append(l.missing, ref.key.role+" "+ref.key.name)
				}
				continue
			}
			pods := x.podsFor(template, ref, part, ownImages)
			if len(pods) > 0 && template.namedBy == nil {
				template.namedBy = l
			}
			usesTemplate = usesTemplate || len(pods) > 0
			all = append(all, pods...)
		}
		return all
	}
	object := l.object.Object
	if l.source.key.Kind == "TrainJob" { // its other fields change the pods of the runtime, and are no pods themselves
		found = x.trainJobPods(l, mapAt(object, "spec"))
		sets.countContainers(found)
		sets.counted = true
		usesTemplate = len(found) > 0
	} else {
		found = sets.search(object, nil, "")
	}
	x.depth--
	l.searching = false
	return sets, found, usesTemplate
}

// podsIn returns a copy of the pods that a template describes.
func (x *templateIndex) podsIn(template *linked) []podSet {
	if !template.searched {
		_, found, _ := x.search(template)
		template.sets = slices.DeleteFunc(found, func(p podSet) bool { return !p.templated })
		template.searched = true
	}
	return slices.Clone(template.sets)
}

// podsFor returns the pods that a part of an object gets from a template. An image of its own replaces the template's.
func (x *templateIndex) podsFor(template *linked, ref templateRef, part map[string]any, ownImages []string) []podSet {
	for _, entry := range mapsIn(mapAt(template.object.Object, "spec")["images"]) { // a catalog of CloudNativePG
		if major := number(entry["major"]); major > 0 && major == number(ref.fields["major"]) {
			return []podSet{{spec: corev1.PodSpec{Containers: containersOf(imagesIn(entry, ""))}, pods: 1, templated: true}}
		}
	}
	sets := x.podsIn(template)
	if len(sets) > 0 && len(ownImages) > 0 {
		sets[0].setImage(ownImages[0], textIn(part, "name"))
	}
	return sets
}

// trainerName is the name of the container that trains, in a runtime of Kubeflow Trainer.
const trainerName = "node"

// trainJobPods returns the pods of a TrainJob of Kubeflow Trainer. The trainer of its runtime runs on numNodes nodes, and the
// other jobs, such as initializers, run once.
func (x *templateIndex) trainJobPods(job *linked, spec map[string]any) []podSet {
	ref := mapAt(spec, "runtimeRef")
	runtime := x.find(templateRef{key: templateKey{role: "runtime", name: textIn(ref, "name")}, fields: ref}, job)
	if runtime == nil {
		return nil
	}
	sets := x.podsIn(runtime)
	if len(sets) == 0 {
		return nil
	}
	runtime.namedBy = job
	trainer := &sets[len(sets)-1]
	for i := range sets { // the last one counts, because the launcher of MPI comes first and has such a container too
		if slices.ContainsFunc(sets[i].spec.Containers, func(c corev1.Container) bool { return c.Name == trainerName }) {
			trainer = &sets[i]
		}
	}
	own, byDefault := mapAt(spec, "trainer"), mapAt(runtime.object.Object, "spec", "mlPolicy")
	trainer.pods = cmp.Or(number(own["numNodes"]), number(byDefault["numNodes"]), trainer.pods)
	if image := textIn(own, "image"); image != "" {
		trainer.setImage(image, trainerName)
	}
	return sets
}

// setImage replaces the image of the container with a name, or else of the first one.
func (p *podSet) setImage(image, container string) {
	p.spec.Containers = slices.Clone(p.spec.Containers)
	i := slices.IndexFunc(p.spec.Containers, func(c corev1.Container) bool { return c.Name == container })
	if len(p.spec.Containers) > 0 {
		p.spec.Containers[max(i, 0)].Image = image
	}
}

// linkTemplates moves the pods of each template to the objects that name it.
func (r *Reader) linkTemplates() {
	index := &templateIndex{byRef: map[scopedKey]*linked{}}
	for _, l := range r.linked {
		index.add(l)
	}
	for _, l := range r.linked {
		if r.refusal != nil {
			return
		}
		if l.namedBy != nil { // of templates that name each other, the first one keeps its pods
			continue
		}
		if sets, found, usesTemplate := index.search(l); usesTemplate {
			r.replaceWorkloads(l, sets, found)
		}
	}
	for _, l := range r.linked {
		o := l.source
		for _, name := range slices.Compact(slices.Sorted(slices.Values(l.missing))) {
			why := "the " + name + " is not in the files"
			r.omit(o.at.entry, Omission{Cause: UnknownPods, Subject: o.subject + ": " + why, Reason: why}, "")
		}
		if l.namedBy != nil {
			o.at.entry.count("is a template of " + l.namedBy.source.subject)
			o.skipped = false
			o.workloads = nil
			o.references = slices.DeleteFunc(o.references, func(ref reference) bool { return ref.inImageField })
		} else if idleKinds.MatchString(o.key.Kind) {
			o.startNoPods()
		}
	}
}

func (r *Reader) replaceWorkloads(l *linked, sets *podSets, found []podSet) {
	o := l.source
	workloads, err := sets.workloads(l.object, found, r.options.Owned)
	if err != nil {
		r.addError(o.at, o.at.errorAt(o.line, o.subject+": "+err.Error()))
	}
	for _, w := range workloads { // several objects may share the containers of a template, and --image changes them
		w.Description.Template.Spec = *w.Description.Template.Spec.DeepCopy()
	}
	o.skipped = false
	o.workloads = slices.DeleteFunc(workloads, func(w Workload) bool { return !r.checkImages(o, &yaml.Node{Line: o.line}, w) })
	r.countKept(o, sets.containers) // each was copied from a template
}

// startNoPods leaves a template that nothing names without pods. Its workloads stay, so that its images can be pre-pulled.
func (o *object) startNoPods() {
	for i := range o.workloads {
		w := &o.workloads[i]
		w.Description.Scale(int32(0))
		w.chosenBy = ""
		w.guessed = false
		w.countedBy = fmt.Sprintf("the number of pods: %s starts none by itself, and no object in the files names it", o.subject)
	}
}
