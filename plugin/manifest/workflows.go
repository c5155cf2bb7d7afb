package manifest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/text/input"
	"github.com/pullpace/pace/pacer/text/redact"
	"github.com/pullpace/pace/plugin/cluster"
)

// workflow is a Workflow, CronWorkflow, WorkflowTemplate or ClusterWorkflowTemplate of Argo Workflows.
type workflow struct {
	source    *object
	name      string
	spec      map[string]any
	templates map[string]map[string]any
}

// parseWorkflow returns nil for an object of another kind.
func parseWorkflow(source *object, u *unstructured.Unstructured) *workflow {
	spec := mapAt(u.Object, "spec")
	if u.GetKind() == "CronWorkflow" {
		spec = mapAt(spec, "workflowSpec")
	}
	isArgo := source.group == "argoproj.io" || u.GetAPIVersion() == ""
	if !isArgo || !strings.Contains(u.GetKind(), "Workflow") || spec["templates"] == nil && spec["workflowTemplateRef"] == nil {
		return nil
	}
	w := &workflow{source: source, name: cmp.Or(u.GetName(), u.GetGenerateName()), spec: spec, templates: map[string]map[string]any{}}
	for i, template := range mapsIn(spec["templates"]) {
		w.templates[cmp.Or(textIn(template, "name"), strconv.Itoa(i))] = template
	}
	return w
}

// stepsOf returns the steps of a template, or the tasks of its DAG.
func stepsOf(template map[string]any) []map[string]any {
	return slices.Concat(mapsIn(template["steps"]), mapsIn(mapAt(template, "dag")["tasks"]))
}

// library has the WorkflowTemplates and ClusterWorkflowTemplates of the files. Each is also listed without its namespace.
type library map[OwnerKey]*workflow

// find returns the object that a templateRef or workflowTemplateRef in a namespace names, or nil, and its kind and name.
func (l library) find(ref map[string]any, namespace string) (found *workflow, subject string) {
	key := OwnerKey{Kind: "WorkflowTemplate", Name: textIn(ref, "name")}
	if ref["clusterScope"] == true {
		key.Kind = "ClusterWorkflowTemplate"
	}
	return cmp.Or(l[OwnerKey{Kind: key.Kind, Namespace: namespace, Name: key.Name}], l[key]), key.Kind + " " + key.Name
}

// addWorkflows counts the pods of one run of each workflow. A template that another workflow in the files runs counts there.
func (r *Reader) addWorkflows() {
	templates := library{}
	for _, w := range r.workflows {
		templates[w.source.key] = w
		templates[OwnerKey{Kind: w.source.key.Kind, Name: w.name}] = w
	}
	steps := 0
	called := map[*workflow]bool{}
	runs := map[*workflow]*workflowRun{}
	for _, w := range r.workflows {
		if r.refusal != nil {
			return
		}
		runs[w] = &workflowRun{workflow: w, library: templates, steps: &steps, called: called, indexes: map[string]int{}, active: map[string]bool{}}
		runs[w].start()
		if steps > maxWorkflowSteps {
			r.refuse(w.source.at.Name, exceeds(maxWorkflowSteps, "steps and parameters in Argo Workflows"))
		}
	}
	for _, w := range r.workflows {
		if !called[w] {
			r.addRun(w.source, runs[w])
		}
	}
}

func (r *Reader) addRun(o *object, run *workflowRun) {
	if run.err != nil {
		r.addError(o.at, o.at.errorAt(o.line, o.subject+": "+run.err.Error()))
		return
	}
	for _, why := range slices.Sorted(maps.Keys(run.uncounted)) {
		r.leaveOut(UnknownPods, o, why)
	}
	for _, set := range merged(run.sets) {
		target := cluster.Target{Kind: cluster.Kind(o.key.Kind), Name: run.workflow.name}
		w := Workload{Description: cluster.DescribePods(target, o.key.Namespace, set.spec, int32(min(set.pods, math.MaxInt32))), countedBy: run.countedBy}
		if r.checkImages(o, &yaml.Node{Line: o.line}, w) {
			o.workloads = append(o.workloads, w)
		}
	}
	r.countKept(o, 0)
}

// workflowRun follows the steps of one workflow from its entrypoint. A step with a condition counts as if it ran, and retries
// do not count. parallelism changes nothing, because each pod may run on another node.
type workflowRun struct {
	workflow *workflow
	library  library
	steps    *int               // of all runs
	called   map[*workflow]bool // by another workflow

	globals    parameters
	active     map[string]bool // the templates that are being followed
	indexes    map[string]int  // of sets, by template and images
	sets       []podSet
	containers int
	countedBy  string
	uncounted  map[string]bool
	err        error
}

// parameters are the values of placeholders, by names such as "inputs.parameters.image".
type parameters map[string]string

// call is the place from which a template is called.
type call struct {
	owner  *workflow // has the templates that are called by name
	inputs parameters
	item   any // of a loop, or nil
	times  int64
}

func (run *workflowRun) start() {
	own, owner := run.workflow.spec, run.workflow
	if ref := mapAt(own, "workflowTemplateRef"); ref != nil {
		if owner = run.referenced(ref); owner == nil {
			return
		}
	}
	run.globals = parameters{}
	var arguments []any
	for _, spec := range []map[string]any{owner.spec, own} {
		for _, p := range mapsIn(mapAt(spec, "arguments")["parameters"]) {
			if value, ok := valueOf(p); ok {
				run.globals["workflow.parameters."+textIn(p, "name")] = value
				arguments = append(arguments, p)
			}
		}
	}
	entrypoints := []string{cmp.Or(textIn(own, "entrypoint"), textIn(owner.spec, "entrypoint"))}
	handlers := map[string]any{"onExit": cmp.Or(textIn(own, "onExit"), textIn(owner.spec, "onExit")), "hooks": own["hooks"]}
	if entrypoints[0] == "" {
		entrypoints = owner.uncalled()
		handlers = nil // they are among those
		run.countedBy = fmt.Sprintf("the number of pods: %s does not specify it, so one of each is counted", run.workflow.source.subject)
	}
	from := call{owner: owner, times: 1}
	for _, name := range entrypoints {
		run.invoke(map[string]any{"template": name, "arguments": map[string]any{"parameters": arguments}}, from)
	}
	run.handlers(handlers, from)
}

// uncalled returns the templates that no other template of the workflow calls.
func (w *workflow) uncalled() []string {
	names := maps.Clone(w.templates)
	for name, template := range w.templates {
		for _, step := range stepsOf(template) {
			if callee := textIn(step, "template"); callee != name {
				delete(names, callee)
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// referenced returns the workflow that a reference names, or nil if the files lack it.
func (run *workflowRun) referenced(ref map[string]any) *workflow {
	found, subject := run.library.find(ref, run.workflow.source.key.Namespace)
	if found == nil {
		run.cannotCount("the pods of %s are not counted, because it is not in the files", subject)
	} else if found != run.workflow && !run.called[run.workflow] { // of two that call each other, one stays
		run.called[found] = true
	}
	return found
}

func (run *workflowRun) cannotCount(format string, args ...any) {
	if run.uncounted == nil {
		run.uncounted = map[string]bool{}
	}
	run.uncounted[fmt.Sprintf(format, args...)] = true
}

// spend counts work against the limit. It returns false if the run must stop.
func (run *workflowRun) spend(steps int) bool {
	*run.steps += steps
	return *run.steps <= maxWorkflowSteps && run.err == nil
}

// isStepField reports whether steps or DAG tasks of Argo Workflows 3 have a field.
func isStepField(name string) bool {
	switch name {
	case "name", "template", "templateRef", "inline", "arguments", "withItems", "withParam", "withSequence",
		"when", "continueOn", "onExit", "hooks", "dependencies", "depends":
		return true
	}
	return false
}

// step follows a step or a task, once for each item of its loop.
func (run *workflowRun) step(step map[string]any, from call) {
	for field := range step {
		if !isStepField(field) { // it may be a misspelled loop
			run.cannotCount("the unknown field %.40q of step %s is ignored", redact.Key(field), textIn(step, "name"))
		}
	}
	items, count := run.loop(step, from)
	usesItem := func(p map[string]any) bool { return strings.Contains(textIn(p, "value"), "item") }
	if items == nil || step["inline"] == nil && !slices.ContainsFunc(mapsIn(mapAt(step, "arguments")["parameters"]), usesItem) {
		items = []any{nil} // all are alike
		from.times = min(from.times*count, math.MaxInt32)
	}
	for _, item := range items {
		if from.times == 0 || !run.spend(1) {
			return
		}
		from.item = item
		run.invoke(step, from)
		run.handlers(step, from)
	}
}

// loop returns how often a step runs, and the items if the files list them.
func (run *workflowRun) loop(step map[string]any, from call) (items []any, count int64) {
	if items, ok := step["withItems"].([]any); ok {
		return items, int64(len(items))
	}
	known := true
	if list := step["withParam"]; list != nil {
		known = json.Unmarshal([]byte(run.expand(asText(list), from)), &items) == nil
		count = int64(len(items))
	} else if sequence := mapAt(step, "withSequence"); sequence != nil {
		count, known = run.lengthOf(sequence, from)
	} else {
		return nil, 1
	}
	if !known {
		run.cannotCount("step %s is counted once, because the length of its loop is known only at run time", textIn(step, "name"))
		return nil, 1
	}
	return items, count
}

// lengthOf returns the length of a withSequence. Both of its ends count, and it may run backwards.
func (run *workflowRun) lengthOf(sequence map[string]any, from call) (length int64, known bool) {
	known = true
	read := func(field string) int64 {
		if sequence[field] == nil {
			return 0
		}
		n, err := strconv.ParseInt(run.expand(asText(sequence[field]), from), 10, 32)
		known = known && err == nil
		return n
	}
	if sequence["end"] == nil {
		length = max(read("count"), 0)
	} else {
		distance := read("end") - read("start")
		length = min(max(distance, -distance)+1, math.MaxInt32)
	}
	return length, known
}

// handlers follows the exit handler and the hooks of a step or a workflow.
func (run *workflowRun) handlers(of map[string]any, from call) {
	if name := textIn(of, "onExit"); name != "" {
		run.invoke(map[string]any{"template": name}, from)
	}
	hooks := mapAt(of, "hooks")
	for _, event := range slices.Sorted(maps.Keys(hooks)) {
		run.invoke(mapAt(hooks, event), from)
	}
}

// invoke follows the template that a step calls.
func (run *workflowRun) invoke(step map[string]any, from call) {
	template, owner := run.templateOf(step, from)
	if !run.spend(1) || template == nil {
		return
	}
	identity := fmt.Sprintf("%p", template) // inline templates have no names
	if run.active[identity] {
		run.cannotCount("template %s is counted once, because it calls itself", textIn(template, "name"))
		return
	}
	if len(run.active) >= input.MaxDepth {
		run.err = exceeds(input.MaxDepth, "levels of nested templates")
		return
	}
	inside := call{owner: owner, inputs: run.inputsOf(template, step, from), times: from.times}
	if step["inline"] != nil {
		inside.item = from.item
	}
	run.addPod(template, identity, inside)
	run.active[identity] = true
	for _, inner := range stepsOf(template) {
		run.spend(1)
		run.step(inner, inside)
	}
	delete(run.active, identity)
}

// templateOf returns the template that a step calls and the workflow that has it. The template is nil if it is not known.
func (run *workflowRun) templateOf(step map[string]any, from call) (template map[string]any, owner *workflow) {
	if inline := mapAt(step, "inline"); inline != nil {
		return inline, from.owner
	}
	owner = from.owner
	name := textIn(step, "template")
	if ref := mapAt(step, "templateRef"); ref != nil {
		if owner = run.referenced(ref); owner == nil {
			return nil, nil
		}
		name = textIn(ref, "template")
	}
	name = run.expand(name, from)
	if owner.templates[name] == nil {
		run.cannotCount("template %q is not counted, because %s does not define it", name, owner.source.subject)
	}
	return owner.templates[name], owner
}

// inputsOf returns the inputs of a template: the arguments of the step, or else the template's own values.
func (run *workflowRun) inputsOf(template, step map[string]any, from call) parameters {
	inputs := parameters{}
	for _, p := range slices.Concat(mapsIn(mapAt(template, "inputs")["parameters"]), mapsIn(mapAt(step, "arguments")["parameters"])) {
		name := "inputs.parameters." + textIn(p, "name")
		delete(inputs, name)
		if value, ok := valueOf(p); run.spend(1) && ok {
			inputs[name] = run.expand(value, from)
		}
	}
	return inputs
}

// addPod counts the pod of a template, if it has containers.
func (run *workflowRun) addPod(template map[string]any, identity string, in call) {
	own, _ := containersIn(template)
	inSet, _ := containersIn(mapAt(template, "containerSet"))
	containers := slices.Concat(own, inSet)
	for _, field := range []string{"container", "script"} {
		if main := mapAt(template, field); main != nil && textIn(main, "image") == "" {
			if image := textIn(mapAt(in.owner.spec, "templateDefaults", field), "image"); image != "" {
				containers = append(containers, corev1.Container{Name: "main", Image: image})
			} else {
				run.cannotCount("template %s is only partly counted, because its %s has no image", textIn(template, "name"), field)
			}
		}
	}
	if template["resource"] != nil {
		run.cannotCount("template %s is not counted, because it creates an object at run time", textIn(template, "name"))
	}
	if !run.spend(len(template)/8+len(containers)) || len(containers) == 0 {
		return
	}
	key := []string{identity}
	for i := range containers {
		containers[i].Image = run.expand(containers[i].Image, in)
		key = append(key, containers[i].Image)
	}
	index, seen := run.indexes[strings.Join(key, " ")]
	if !seen {
		index = len(run.sets)
		run.indexes[strings.Join(key, " ")] = index
		placement := map[string]any{"imagePullSecrets": in.owner.spec["imagePullSecrets"]}
		for _, field := range []string{"nodeSelector", "affinity", "tolerations", "serviceAccountName", "priorityClassName"} {
			placement[field] = template[field]
			if template[field] == nil {
				placement[field] = in.owner.spec[field]
			}
		}
		run.spend(countMappings(placement))
		run.sets = append(run.sets, podSet{spec: podSpec(placement, containers)})
		run.containers += len(containers)
	}
	run.sets[index].pods += in.times
	if run.containers > maxContainers {
		run.err = exceeds(maxContainers, "containers in one object")
	}
}

var placeholder = regexp.MustCompile(`{{\s*[\w.-]+\s*}}`)

// expand fills in the placeholders whose values the files have. The others stay.
func (run *workflowRun) expand(text string, in call) string {
	const bytesPerStep = 64 // a chain of templates may double a value at each call
	if !run.spend(len(text) / bytesPerStep) {
		return ""
	}
	return placeholder.ReplaceAllStringFunc(text, func(written string) string {
		name := strings.TrimSpace(written[2 : len(written)-2])
		value, known := in.inputs[name]
		if global, ok := run.globals[name]; ok {
			value, known = global, true
		}
		item := in.item
		if field, ok := strings.CutPrefix(name, "item."); ok {
			fields, _ := item.(map[string]any)
			item = fields[field]
		}
		if item != nil && (name == "item" || strings.HasPrefix(name, "item.")) {
			value, known = asText(item), true
		}
		if !known || !run.spend(len(value)/bytesPerStep) {
			return written
		}
		return value
	})
}

// valueOf returns the value of a parameter, unless it is known only at run time.
func valueOf(parameter map[string]any) (value string, known bool) {
	for _, field := range []string{"value", "default"} {
		if parameter[field] != nil {
			return asText(parameter[field]), true
		}
	}
	return "", false
}

// asText returns a value as Argo puts it in place of a placeholder.
func asText(value any) string {
	if text, ok := value.(string); ok {
		return text
	}
	text, _ := json.Marshal(value) // cannot fail: it was JSON
	return string(text)
}
