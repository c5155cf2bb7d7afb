package manifest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestObjectsRunTheTemplatesThatTheyName(t *testing.T) {
	t.Parallel()
	object := func(kind, metadata, spec string) string {
		return fmt.Sprintf("apiVersion: example.com/v1\nkind: %s\nmetadata: {name: %s}\nspec: %s\n", kind, metadata, spec)
	}
	job := func(name, image string) string {
		return fmt.Sprintf("{name: %s, template: {spec: {template: {spec: {containers: [{name: %[1]s, image: %s}]}}}}}", name, image)
	}
	training := func(kind, metadata string, jobs ...string) string {
		return object(kind, metadata, "{mlPolicy: {numNodes: 2}, template: {spec: {replicatedJobs: ["+strings.Join(jobs, ", ")+"]}}}")
	}
	trainJob := func(metadata, trainer string) string {
		return object("TrainJob", metadata, "{runtimeRef: {name: base}, trainer: "+trainer+"}")
	}
	runtime := training("ClusterTrainingRuntime", "base", job("node", "trainer"))
	serving := object("ClusterServingRuntime", "torch", "{supportedModelFormats: [{name: pytorch, autoSelect: true}], containers: [{name: server, image: server}]}")
	task := object("Task", "build", "{steps: [{name: compile, image: golang}]}")
	for name, c := range map[string]struct {
		objects []string
		pods    map[string]int32
	}{
		"a TrainJob":            {[]string{runtime, trainJob("a", "{numNodes: 150}")}, map[string]int32{"trainer": 150}},
		"the runtime's default": {[]string{runtime, trainJob("a", "{}")}, map[string]int32{"trainer": 2}},
		"an image of its own":   {[]string{runtime, trainJob("a", "{numNodes: 5, image: own}"), trainJob("b", "{numNodes: 7}")}, map[string]int32{"own": 5, "trainer": 7}},
		"an initializer runs once": {[]string{training("TrainingRuntime", "base", job("node", "trainer"), job("dataset", "fetch")), trainJob("a", "{numNodes: 8}")},
			map[string]int32{"trainer": 8, "fetch": 1}},
		"runtimes in two namespaces": {[]string{training("TrainingRuntime", "base, namespace: one", job("node", "first")),
			training("TrainingRuntime", "base, namespace: two", job("node", "second")), trainJob("a, namespace: two", "{numNodes: 8}")}, map[string]int32{"first": 0, "second": 8}},
		"a runtime alone":      {[]string{runtime}, map[string]int32{"trainer": 0}},
		"a PodTemplate alone":  {[]string{"apiVersion: v1\nkind: PodTemplate\ntemplate: {spec: {containers: [{image: a}]}}\n"}, map[string]int32{"a": 0}},
		"a runtime of Fluid":   {[]string{object("AlluxioRuntime", "cache", "{replicas: 3, image: alluxio}")}, map[string]int32{"alluxio": 3}},
		"a named model server": {[]string{serving, object("InferenceService", "a", "{predictor: {maxReplicas: 9, model: {runtime: torch}}}")}, map[string]int32{"server": 9}},
		"a model format":       {[]string{serving, object("InferenceService", "a", "{predictor: {minReplicas: 4, model: {modelFormat: {name: pytorch}}}}")}, map[string]int32{"server": 4}},
		"a model's own image":  {[]string{serving, object("InferenceService", "a", "{predictor: {minReplicas: 4, model: {runtime: torch, image: own}}}")}, map[string]int32{"own": 4}},
		"a Task alone":         {[]string{task}, map[string]int32{"golang": 1}},
		"two runs of a Task":   {[]string{task, object("TaskRun", "a", "{taskRef: {name: build}}"), object("TaskRun", "b", "{taskRef: {name: build}}")}, map[string]int32{"golang": 2}},
		"two runs of a Pipeline": {[]string{task, object("Pipeline", "ci", "{tasks: [{taskRef: {name: build}}, {taskRef: {name: build}}]}"),
			object("PipelineRun", "a", "{pipelineRef: {name: ci}}"), object("PipelineRun", "b", "{pipelineRef: {name: ci}}")}, map[string]int32{"golang": 2 * 2}},
		"a pool of sandboxes": {[]string{object("SandboxTemplate", "box", "{podTemplate: {spec: {containers: [{image: box}]}}}"),
			object("SandboxWarmPool", "a", "{replicas: 30, sandboxTemplateRef: {name: box}}")}, map[string]int32{"box": 30}},
		"a catalog of images": {[]string{object("ImageCatalog", "pg", "{images: [{major: 17, image: old}, {major: 18, image: new}]}"),
			object("Cluster", "db", "{instances: 3, imageCatalogRef: {kind: ImageCatalog, name: pg, major: 18}}")}, map[string]int32{"new": 3}},
	} {
		for range 2 { // in either order
			got := read(strings.Join(c.objects, "---\n"), "", Strict)
			got.expect(t, name, c.pods)
			if got.notes != "" {
				t.Errorf("%s: printed %q", name, got.notes)
			}
			slices.Reverse(c.objects)
		}
	}
}

func TestTemplatesThatNameEachOtherAreStillCounted(t *testing.T) {
	t.Parallel()
	const pipeline = "---\nkind: Pipeline\nmetadata: {name: %s}\nspec: {tasks: [{taskSpec: {steps: [{image: %[1]s}]}}, {pipelineRef: {name: %s}}]}\n"
	got := read(fmt.Sprintf(pipeline, "a", "b")+fmt.Sprintf(pipeline, "b", "a"), "", Strict)
	got.expect(t, "a ring", map[string]int32{"a": 1, "b": 1})
}

// Each of 6 Pipelines runs the next one 30 times, which would be 30^6 pods.
func TestNestedTemplatesAreLimited(t *testing.T) {
	t.Parallel()
	text := "kind: Pipeline\nmetadata: {name: p6}\nspec: {steps: [{image: a}]}\n"
	for i := range 6 {
		tasks := strings.Repeat(fmt.Sprintf("{pipelineRef: {name: p%d}}, ", i+1), 30)
		text += fmt.Sprintf("---\nkind: Pipeline\nmetadata: {name: p%d}\nspec: {tasks: [%s]}\n", i, tasks)
	}
	if got := read(text, "", Strict); !strings.Contains(got.errors, "limit of 10000 containers") {
		t.Errorf("got pods %v and %.300q", got.pods, got.errors)
	}
}
