package manifest

import (
	"strings"
	"testing"
)

// workload returns an object that runs the image api. The fields go into its spec, its pod and its container.
func workload(kind, spec, pod, container string) string {
	join := func(fields, last string) string { return strings.TrimPrefix(fields+", "+last, ", ") }
	template := "template: {spec: {" + join(pod, "containers: [{"+join(container, "name: c, image: api")+"}]") + "}}"
	if kind == "CronJob" {
		return "kind: CronJob\nmetadata: {name: api}\nspec: {jobTemplate: {spec: {" + join(spec, template) + "}}}\n"
	}
	return "kind: " + kind + "\nmetadata: {name: api}\nspec: {" + join(spec, template) + "}\n"
}

func TestMistakesThatLeaveTheCountAreWarnings(t *testing.T) {
	t.Parallel()
	api := deployment("api", 12)
	twelve := func(pod, container string) string { return workload("Deployment", "replicas: 12", pod, container) }
	for text, pods := range map[string]int32{
		api + "sops: {version: 3.9.0}":                                               12,
		api + "x-defaults: {replicas: 3, containers: [{image: other}]}":              12,
		api + "status: {replicas: many}":                                             12,
		api + "apiVersion: apps/v1":                                                  12,
		twelve("hostnamePolicy: Pod, imagePullTimeout: 5m", ""):                      12,
		twelve("replicas: 12", ""):                                                   12,
		twelve("", "nodeSelector: {}, tolerations: [], imagePullSecrets: null"):      12,
		twelve("", "env: [{name: A}], env: [{name: B}]"):                             12,
		twelve("", "imagePullPolicy: Always, imagepullpolicy: Always"):               12,
		twelve("nodeSelector: {}, nodeSelector: {a: b}", ""):                         12,
		twelve("$setElementOrder/containers: [{name: c}]", ""):                       12,
		workload("Deployment", "replicaPlacementPolicy: Spread", "", ""):             1,
		workload("Deployment", "strategy: {maxSurge: 2}", "", ""):                    1,
		workload("DaemonSet", "replicas: 3", "", ""):                                 1, // on each node
		workload("Deployment", "replicas: 12, completions: 2", "", ""):               12,
		workload("StatefulSet", "replicas: 12, parallelism: 2", "", ""):              12,
		workload("Job", "replicas: 1", "", ""):                                       1,
		workload("CronJob", `parallelism: 4, backoffLimit: "3"`, "", ""):             4,
		workload("StatefulSet", "replicas: 5, volumeClaimTemplates: {}", "", ""):     5,
		api + "---\napiVersion: v1\nkind: ConfigMap\ndata: {port: 80}":               12,
		api + "---\napiVersion: v1\nkind: Service\nspec: {replicas: 3}":              12,
		api + "---\napiVersion: v1\nkind: Servce":                                    12,
		api + "---\nmetadata: {}\nspec: {tier: gold}":                                12,
		api + "---\nkind: HorizontalPodAutoscaler\nspec: {minReplicas: 2}":           12,
		api + "---\nkind: Service\nspec: {a: b}\nkind: Service\nspec: {a: c}":        12,
		api + "---\nweb: {replicaCount: 2, replicaCount: 3}":                         12,
		"apiVersion: argoproj.io/v1alpha1\n" + workload("Rollout", "new: 2", "", ""): 1,
	} {
		got := read(text, "", Auto)
		got.expect(t, text, map[string]int32{"api": pods})
		if !strings.Contains(got.notes, "Warning: f: line ") {
			t.Errorf("%s\ngave no warning: %q", text, got.notes)
		}
		if got := read(text, "", Strict); got.errors == "" {
			t.Errorf("%s\nis no error with strict validation", text)
		}
		if got := read(text, "", Ignore); got.errors != "" || strings.Contains(got.notes, "Warning") {
			t.Errorf("%s\ngave %q and %q without validation", text, got.errors, got.notes)
		}
	}
}

func TestMistakesThatChangeTheCountAreErrors(t *testing.T) {
	t.Parallel()
	inSpec := func(fields string) string { return workload("Deployment", fields, "", "") }
	inPod := func(fields string) string { return workload("Deployment", "", fields, "") }
	inContainer := func(fields string) string { return workload("Deployment", "", "", fields) }
	changed := func(old, with string) string { return strings.Replace(deployment("api", 12), old, with, 1) }
	const required = "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
	for text, want := range map[string]string{
		inSpec("replica: 12"):                               "spec.replica is an unknown field: did you mean replicas?",
		inSpec("Replicas: 12"):                              "did you mean replicas?",
		inSpec("replicaCount: 12"):                          "did you mean replicas?",
		inSpec("replcias: 12") + "status: {replicas: 3}":    "did you mean replicas?",
		inSpec("replica: 12") + "status: {replicas: many}":  "did you mean replicas?",
		inSpec("") + "replicas: 12":                         "replicas has no effect in this place",
		inSpec("strategy: {replicas: 12}"):                  "replicas has no effect in this place",
		inSpec("nodeSelector: {a: b}"):                      "nodeSelector has no effect in this place",
		inSpec("initContainers: [{image: setup}]"):          "initContainers has no effect in this place",
		inSpec("replicas: 12, replicas: 1"):                 `the key "replicas" is repeated`,
		inPod("replicas: 12"):                               "replicas has no effect in this place",
		inPod("imagePullPolicy: Always"):                    "imagePullPolicy has no effect in this place",
		inPod("node_selector: {a: b}"):                      "did you mean nodeSelector?",
		inPod("initContainer: [{image: setup}]"):            "did you mean initContainers?",
		inPod("imagePullSecret: [{name: hub}]"):             "did you mean imagePullSecrets?",
		inPod("sidecars: [{image: proxy}]"):                 "the images in it would not be counted",
		inPod("volume: [{image: {reference: model}}]"):      "the images in it would not be counted",
		inPod("volumes: [{image: {refrence: model}}]"):      "did you mean reference?",
		inPod("tolerations: [{key: a, efect: NoSchedule}]"): "did you mean effect?",
		inPod(required + "{nodeSelectorTerm: [{}]}}}"):      "did you mean nodeSelectorTerms?",
		inPod(required + "{matchLabels: {a: b}}}}"):         "it would not limit the nodes",
		inPod("nodeAffinity: {a: b}"):                       "nodeAffinity has no effect in this place",
		inContainer("imagepullpolicy: Always"):              "did you mean imagePullPolicy?",
		inContainer("pullPolicy: Always"):                   "did you mean imagePullPolicy?",
		inContainer("image: first"):                         `the key "image" is repeated`,
		changed("image", "iamge"):                           "did you mean image?",
		changed("containers", "container"):                  "did you mean containers?",
		changed("template", "podTemplate"):                  "the images in it would not be counted",
		changed("spec", "sepc"):                             "did you mean spec?",
		changed("Deployment", "DeamonSet"):                  "did you mean DaemonSet?",
		changed("kind", "Kind"):                             "did you mean kind?",
		workload("Job", "paralelism: 5", "", ""):            "did you mean parallelism?",
		workload("Job", "replicas: 5", "", ""):              "did you mean parallelism?",
		workload("CronJob", "completion: 5", "", ""):        "did you mean completions?",
		"apiVersion: v1\nkind: List\nitem: [{kind: Pod}]":   "did you mean items?",
		"kind: CronJob\nspec: {parallelism: 5}":             "parallelism has no effect in this place",
		"apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nspec: {scaleTargetRef: {name: api}, maxReplica: 9}": "did you mean maxReplicas?",
	} {
		if got := read(text, "", Auto); !strings.Contains(got.errors, want) || len(got.pods) > 0 {
			t.Errorf("%s\ngave pods %v and %q, want %q", text, got.pods, got.errors, want)
		}
		if got := read(text, "", Warn); !strings.Contains(got.notes, want) {
			t.Errorf("%s\ngave the warnings %q, want %q", text, got.notes, want)
		}
	}
}

func TestWhatCannotBeCountedIsAlwaysAnError(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		deployment("api", 12) + deployment("web", 5),
		deployment("api", 12) + "kind: ConfigMap",
		workload("Deployment", `replicas: "12"`, "", ""),
		workload("CronJob", `parallelism: "4"`, "", ""),
		workload("StatefulSet", "", "nodeSelector: [a]", ""),
	} {
		for _, validation := range []Validation{Auto, Ignore} {
			if got := read(text+"\n---\n"+deployment("other", 1), "", validation); got.errors == "" || got.pods["api"] > 0 {
				t.Errorf("%s\ngave pods %v and %q with %s", text, got.pods, got.errors, validation)
			}
		}
	}
}

// Warnings must not use up the room for an error.
func TestAMisspellingIsFoundAmongManyUnknownFields(t *testing.T) {
	t.Parallel()
	text := workload("Deployment", "replica: 12", "", "")
	for i := range 2 * maxErrors {
		text += "a" + strings.Repeat("x", i) + ": 2\n"
	}
	if got := read(text, "", Auto); !strings.Contains(got.errors, "did you mean replicas?") {
		t.Errorf("got %q", got.errors)
	}
}

func TestTheCountOfAnotherKindIsAnError(t *testing.T) {
	t.Parallel()
	own := map[string]string{"Deployment": "replicas", "StatefulSet": "replicas", "ReplicaSet": "replicas", "Job": "parallelism", "CronJob": "parallelism"}
	for kind, meant := range own {
		slips := []string{"count", "size", "scale", "pods", "instances", "desiredCount", "minReplicas", "replcias"}
		if meant == "replicas" {
			slips = append(slips, "parallelism", "paralelism", "completions")
		}
		for _, slip := range slips {
			if got := read(workload(kind, slip+": 12", "", ""), "", Auto); !strings.Contains(got.errors, "did you mean "+meant+"?") {
				t.Errorf("%s in a %s gave the errors %q, want one that suggests %s", slip, kind, got.errors, meant)
			}
			if got := read(workload(kind, slip+": 12, "+meant+": 3", "", ""), "", Auto); got.errors != "" {
				t.Errorf("%s beside %s in a %s gave %q, want only a warning", slip, meant, kind, got.errors)
			}
		}
	}
}
