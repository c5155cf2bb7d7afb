package capture

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/scenario"
)

// setting is a field that is set in an object, and that the scenario does not express.
type setting struct {
	path  string // from the spec of the object or of its pods, such as containers.resources
	topic topic
}

// settingsIn appends the settings in a struct, or in the structs of a list. Every field that has a value is one, unless
// fieldUses says otherwise. A field that Kubernetes adds later is therefore named, and never dropped.
func (uses fieldUses) settingsIn(found []setting, v reflect.Value, path string) []setting {
	switch v = reflect.Indirect(v); v.Kind() {
	case reflect.Slice:
		for i := range v.Len() {
			found = uses.settingsIn(found, v.Index(i), path)
		}
	case reflect.Struct:
		for _, f := range uses.of(v.Type()) {
			switch value := v.Field(f.index); {
			case f.use == used || f.use == harmless || isUnset(value):
			case f.name == "": // its fields stand beside the others
				found = uses.settingsIn(found, value, path)
			case f.use == searched:
				found = uses.settingsIn(found, value, path+f.name+".")
			case f.neutral == nil || !slices.Contains(f.neutral, fmt.Sprint(reflect.Indirect(value))):
				if s := (setting{path: path + f.name, topic: f.topic}); !slices.Contains(found, s) {
					found = append(found, s)
				}
			}
		}
	}
	return found
}

// isUnset reports whether a value says nothing. Charts often render empty mappings and lists.
func isUnset(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Slice, reflect.Map:
		return v.Len() == 0
	case reflect.Pointer: // a pointer to a zero may say something, as in startingDeadlineSeconds: 0
		return v.IsNil()
	case reflect.Struct:
		for _, field := range v.Fields() {
			if !isUnset(field) {
				return false
			}
		}
		return true
	}
	return v.IsZero()
}

// settingsOf returns the settings of a workload's object, of its pods and of their PodDisruptionBudgets.
func (s *capture) settingsOf(w *workload, uses fieldUses) (found []setting) {
	object := reflect.Indirect(reflect.ValueOf(s.objects[w.owner]))
	if object.Kind() == reflect.Struct && w.owner.Kind != podKind {
		found = uses.settingsIn(found, object.FieldByName("Spec"), "")
	}
	spec := w.sample.Spec
	if w.observed { // the pools of its pods have taken the place of these
		spec.NodeName, spec.NodeSelector, spec.Tolerations = "", nil, nil
		if a := spec.Affinity; a != nil {
			spec.Affinity = &corev1.Affinity{PodAffinity: a.PodAffinity, PodAntiAffinity: a.PodAntiAffinity}
		}
	}
	found = uses.settingsIn(found, reflect.ValueOf(spec), "")
	for _, b := range s.disruptionBudgetsOf(w) {
		found = uses.settingsIn(found, reflect.ValueOf(b.Spec), "podDisruptionBudget.")
	}
	if s.objects[w.owner] == nil && !w.observed && kubeworkload.KindOf(w.owner.Kind).Short != "" {
		found = append(found, setting{path: "spec", topic: otherTopic}) // a mistake kept it from being decoded
	}
	return found
}

// assumeSettings names the settings of all workloads, by topic.
func (s *capture) assumeSettings() {
	uses := newFieldUses()
	objects, fields := map[topic][]string{}, map[topic][]string{}
	for _, w := range s.sortedWorkloads() {
		paths := map[topic][]string{}
		for _, found := range s.settingsOf(w, uses) {
			paths[found.topic] = append(paths[found.topic], found.path)
			fields[found.topic] = lists.AppendNew(fields[found.topic], found.name())
		}
		for t, all := range paths {
			objects[t] = append(objects[t], w.name+": "+prose.Enumerate(all, "and"))
		}
	}
	for _, t := range topicWordings() {
		s.assumeOf("workload", scenario.Assumption{
			Code: t.code, Weight: scenario.LeftOut, Objects: objects[t.topic], Action: t.action,
			Message: "The scenario leaves out " + prose.Enumerate(fields[t.topic], "and") + " of %s" + t.consequence + ".",
		})
	}
}

// name returns the last part of the path.
func (s setting) name() string { return s.path[strings.LastIndex(s.path, ".")+1:] }
