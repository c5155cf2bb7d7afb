package manifest

import (
	"fmt"
	"strings"
	"testing"
)

// workflowWith returns a Workflow with these fields in its entrypoint. The template "work" runs the image of its input.
func workflowWith(main string) string {
	return `apiVersion: argoproj.io/v1alpha1
kind: Workflow
metadata: {generateName: w-}
spec:
  entrypoint: main
  parallelism: 2
  arguments: {parameters: [{name: count, value: "7"}, {name: list, value: '["a", "b", "c"]'}]}
  templates:
  - {name: main, ` + main + `}
  - {name: work, inputs: {parameters: [{name: image, default: perl}]}, container: {image: "{{inputs.parameters.image}}"}}
  - {name: ten, steps: [[{name: s, template: work, withSequence: {count: 10}}]]}
`
}

func TestWorkflowsFanOut(t *testing.T) {
	t.Parallel()
	step := func(fields string) string { return workflowWith("steps: [[{name: s, " + fields + "}]]") }
	const library = "---\nkind: WorkflowTemplate\nmetadata: {name: lib}\nspec:\n  entrypoint: twice\n  templates:\n" +
		"  - {name: twice, steps: [[{template: go, withItems: [1, 2]}]]}\n  - {name: go, script: {image: golang}}\n"
	for name, c := range map[string]struct {
		text    string
		pods    map[string]int32
		leftOut string
	}{
		"items":                 {step("template: work, withItems: [a, b, c]"), map[string]int32{"perl": 3}, ""},
		"a count":               {step(`template: work, withSequence: {count: "{{workflow.parameters.count}}"}`), map[string]int32{"perl": 7}, ""},
		"from 9 down to 5":      {step(`template: work, withSequence: {start: "9", end: "5"}`), map[string]int32{"perl": 5}, ""},
		"a list in a parameter": {step(`template: work, withParam: "{{workflow.parameters.list}}"`), map[string]int32{"perl": 3}, ""},
		"nested loops":          {step("template: ten, withSequence: {count: 5000}"), map[string]int32{"perl": 5000 * 10}, ""},
		"inline":                {step("inline: {container: {image: ruby}}, withItems: [1, 2]"), map[string]int32{"ruby": 2}, ""},
		"an image for each item": {step(`template: work, arguments: {parameters: [{name: image, value: "os:{{item.v}}"}]}, withItems: [{v: 1}, {v: 2}, {v: 1}]`),
			map[string]int32{"os:1": 2, "os:2": 1}, ""},
		"a DAG with an exit handler": {workflowWith("dag: {tasks: [{template: ten}, {template: work, onExit: work}]}"), map[string]int32{"perl": 10 + 1 + 1}, ""},
		"a templateRef":              {step("templateRef: {name: lib, template: twice}, withItems: [1, 2, 3]") + library, map[string]int32{"golang": 3 * 2}, ""},
		"a CronWorkflow":             {"kind: CronWorkflow\nspec: {workflowSpec: {workflowTemplateRef: {name: lib}}}\n" + library, map[string]int32{"golang": 2}, ""},
		"the output of a step":       {step(`template: work, withParam: "{{steps.a.outputs.result}}"`), map[string]int32{"perl": 1}, "step s is counted once"},
		"a misspelled loop":          {step(`template: work, withSequense: {count: "500"}`), map[string]int32{"perl": 1}, `unknown field "withSequense" of step s`},
		"recursion":                  {workflowWith("steps: [[{template: work}], [{template: main}]]"), map[string]int32{"perl": 1}, "template main is counted once"},
		"a template in the cluster":  {workflowWith("steps: [[{template: work}, {templateRef: {name: lib}}]]"), map[string]int32{"perl": 1}, "WorkflowTemplate lib are not counted"},
	} {
		got := read(c.text, "", Strict)
		got.expect(t, name, c.pods)
		if said := strings.Join(got.result.LeftOut, "\n"); !strings.Contains(said, c.leftOut) || (said == "") != (c.leftOut == "") {
			t.Errorf("%s: left out %q, want %q", name, said, c.leftOut)
		}
	}
}

// Each template passes on its input twice, so the last one would get 2^60 characters.
func TestWorkflowsStopAtTheLimit(t *testing.T) {
	t.Parallel()
	text := "kind: Workflow\nspec:\n  entrypoint: t0\n  arguments: {parameters: [{name: p, value: x}]}\n  templates:\n"
	for i := range 60 {
		text += fmt.Sprintf("  - {name: t%d, steps: [[{template: t%d, arguments: {parameters: [{name: p, value: %q}]}}]]}\n", i, i+1, strings.Repeat("{{inputs.parameters.p}}", 2))
	}
	if got := read(text, "", Strict); !strings.Contains(got.errors, "exceeds the limit of 1000000 steps") {
		t.Errorf("got %q", got.errors)
	}
}
