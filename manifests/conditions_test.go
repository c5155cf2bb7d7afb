package manifests_test

import (
	"strings"
	"testing"

	"github.com/google/cel-go/cel"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	utilversion "k8s.io/apimachinery/pkg/util/version"
	"k8s.io/apiserver/pkg/cel/environment"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/kube/refusal"
)

// oldest is the oldest version of Kubernetes in which the expressions must compile.
var oldest = utilversion.MajorMinor(1, 31)

// compile compiles an expression as the API server does.
func compile(t *testing.T, name, expression string) cel.Program {
	t.Helper()
	set, err := environment.MustBaseEnvSet(oldest).Extend(environment.VersionedOptions{
		IntroducedVersion: oldest,
		EnvOptions:        []cel.EnvOption{cel.Variable("object", cel.DynType), cel.Variable("oldObject", cel.DynType), cel.Variable("request", cel.DynType)},
	})
	if err != nil {
		t.Fatal(err)
	}
	env := set.NewExpressionsEnv()
	ast, issues := env.Compile(expression)
	if issues.Err() != nil {
		t.Fatalf("%s: %v", name, issues.Err())
	}
	if ast.OutputType() != cel.BoolType {
		t.Fatalf("%s is of type %s, want bool", name, ast.OutputType())
	}
	program, err := env.Program(ast)
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return program
}

// conditions compiles the match conditions of each webhook.
func conditions(t *testing.T) map[string][]cel.Program {
	t.Helper()
	out := map[string][]cel.Program{}
	for _, hook := range decode[admissionv1.MutatingWebhookConfiguration](t, "MutatingWebhookConfiguration")[0].Webhooks {
		for _, c := range hook.MatchConditions {
			out[hook.Name] = append(out[hook.Name], compile(t, hook.Name+", condition "+c.Name, c.Expression))
		}
	}
	return out
}

// Match conditions decide which requests a webhook sees. Nothing else compiles them before they are installed, and since
// the webhooks fail open, a broken one would silently let every pod pass. The test evaluates them as the API server does.
func TestMatchConditions(t *testing.T) {
	t.Parallel()
	const namespaceController = "system:serviceaccount:kube-system:namespace-controller"
	const create, update = `{operation: CREATE, namespace: shop}`, `{operation: UPDATE, namespace: shop}`
	write := func(user, manager string) string {
		return `{operation: UPDATE, userInfo: {username: "` + user + `"}, options: {fieldManager: ` + manager + `}}`
	}
	retry := write(controllerUser, refusal.RetryManager)
	const heldPod = `{metadata: {labels: {pullpace.dev/held: "true"}}, spec: {}}`
	deletes := func(user string) string {
		return `{operation: DELETE, namespace: shop, userInfo: {username: "` + user + `"}}`
	}
	byController := deletes("system:serviceaccount:kube-system:statefulset-controller")
	const ready = `status: {conditions: [{type: Ready, status: "True"}]}`
	const readyPod = `{metadata: {}, spec: {}, ` + ready + `}`
	podOf := func(kind, priority string) string {
		return `{metadata: {ownerReferences: [{kind: ` + kind + `}]}, spec: {priorityClassName: ` + priority + `}, ` + ready + `}`
	}
	inKubeSystem := strings.Replace(byController, "shop", "kube-system", 1)
	tests := map[string]struct {
		hook                 string
		request, object, old string
		want                 bool
	}{
		"a pod":                                   {"pods", create, `{metadata: {}, spec: {}}`, `null`, true},
		"a pod with marks of others":              {"pods", create, `{metadata: {labels: {a: b}, annotations: {a: b}}, spec: {priorityClassName: high, nodeName: ""}}`, `null`, true},
		"a pod on a node":                         {"pods", create, `{metadata: {}, spec: {nodeName: n1}}`, `null`, false},
		"a mirror pod":                            {"pods", create, `{metadata: {annotations: {kubernetes.io/config.mirror: x}}, spec: {}}`, `null`, false},
		"a pod that the cluster needs":            {"pods", create, `{metadata: {}, spec: {priorityClassName: system-node-critical}}`, `null`, false},
		"a pod that Kueue manages":                {"pods", create, `{metadata: {labels: {kueue.x-k8s.io/managed: "true"}}, spec: {}}`, `null`, false},
		"a pod for a queue of Kueue":              {"pods", create, `{metadata: {labels: {kueue.x-k8s.io/queue-name: q}}, spec: {}}`, `null`, false},
		"a pod of a group that Kueue admits":      {"pods", create, `{metadata: {labels: {a: b, kueue.x-k8s.io/pod-group-name: g}}, spec: {}}`, `null`, false},
		"our own pod":                             {"pods", `{operation: CREATE, namespace: pullpace-system}`, `{metadata: {}, spec: {}}`, `null`, false},
		"our own pod, said not to be a dry run":   {"pods", `{operation: CREATE, namespace: pullpace-system, dryRun: false}`, `{metadata: {}, spec: {}}`, `null`, false},
		"the dry-run pod that proves the gate":    {"pods", `{operation: CREATE, namespace: pullpace-system, dryRun: true}`, `{metadata: {}, spec: {}}`, `null`, true},
		"a controller deletes a Ready pod":        {"deletions", byController, `null`, readyPod, true},
		"controllers that share a user":           {"deletions", deletes("system:kube-controller-manager"), `null`, readyPod, true},
		"a person deletes a Ready pod":            {"deletions", deletes(otherUser), `null`, readyPod, false},
		"the garbage collector does":              {"deletions", deletes("system:serviceaccount:kube-system:generic-garbage-collector"), `null`, readyPod, false},
		"a controller deletes a pending pod":      {"deletions", byController, `null`, `{metadata: {}, spec: {}, status: {}}`, false},
		"a controller deletes a pod again":        {"deletions", byController, `null`, `{metadata: {deletionTimestamp: x}, spec: {}, ` + ready + `}`, false},
		"a controller deletes a system pod":       {"deletions", byController, `null`, `{metadata: {}, spec: {priorityClassName: system-node-critical}, ` + ready + `}`, false},
		"the pod of a system DaemonSet":           {"deletions", inKubeSystem, `null`, podOf("DaemonSet", "system-node-critical"), true},
		"another pod in kube-system":              {"deletions", inKubeSystem, `null`, podOf("StatefulSet", "low"), false},
		"an operator deletes a StatefulSet's pod": {"deletions", deletes(otherUser), `null`, podOf("StatefulSet", "low"), true},
		"a person deletes that pod":               {"deletions", deletes("admin"), `null`, podOf("StatefulSet", "low"), false},
		"its namespace is deleted":                {"deletions", deletes(namespaceController), `null`, podOf("StatefulSet", "low"), false},
		"the controller goes with its namespace":  {"removal", deletes(namespaceController), `null`, `{metadata: {name: pacer-a}, spec: {serviceAccountName: pacer}}`, true},
		"so does its ServiceAccount":              {"removal", deletes(namespaceController), `null`, `{metadata: {name: pacer}}`, true},
		"so does a probe":                         {"removal", deletes(namespaceController), `null`, `{metadata: {name: pacer-probe-a}, spec: {serviceAccountName: pacer-probe}}`, false},
		"a person restarts the controller":        {"removal", deletes("admin"), `null`, `{metadata: {name: pacer-a}, spec: {serviceAccountName: pacer}}`, false},
		"a new object without an order":           {"orders", create, `{metadata: {}}`, `null`, false},
		"a new object that is paused":             {"orders", create, `{metadata: {annotations: {pullpace.dev/paused: x}}}`, `null`, true},
		"an order is given":                       {"orders", update, `{metadata: {annotations: {pullpace.dev/override: x}}}`, `{metadata: {}}`, true},
		"an order is taken back":                  {"orders", update, `{metadata: {}}`, `{metadata: {annotations: {pullpace.dev/paused: x}}}`, true},
		"an order stays, other marks change":      {"orders", update, `{metadata: {annotations: {pullpace.dev/paused: x, a: b}}}`, `{metadata: {annotations: {pullpace.dev/paused: x}}}`, false},
		"the retried release of a pod":            {"releases", retry, `{}`, heldPod, true},
		"the retried release of a tainted node":   {"releases", retry, `{}`, `{metadata: {}, spec: {taints: [{key: pullpace.dev/held}]}}`, true},
		"the retried write of what is not held":   {"releases", retry, `{}`, `{metadata: {}, spec: {}}`, false},
		"the retried first mark of a kept pod":    {"releases", retry, `{metadata: {annotations: {pullpace.dev/deletion: x}}}`, `{metadata: {}, spec: {}}`, true},
		"the first attempt of a release":          {"releases", write(controllerUser, "pullpace"), `{}`, heldPod, false},
		"another user names the retry manager":    {"releases", write(otherUser, refusal.RetryManager), `{}`, heldPod, false},
		"a write without options":                 {"releases", update, `{}`, heldPod, false},
		"a new workload":                          {"warnings", create, `{spec: {template: {}}}`, `null`, true},
		"a workload with another template":        {"warnings", update, `{spec: {template: {a: 1}}}`, `{spec: {template: {a: 2}}}`, true},
		"a workload of more pods":                 {"warnings", update, `{spec: {template: {}, replicas: 3}}`, `{spec: {template: {}, replicas: 2}}`, true},
		"a workload of fewer pods":                {"warnings", update, `{spec: {template: {}, replicas: 2}}`, `{spec: {template: {}, replicas: 3}}`, false},
		"a DaemonSet, which says no number":       {"warnings", update, `{spec: {template: {}}}`, `{spec: {template: {}}}`, false},
		"a workload whose number was the default": {"warnings", update, `{spec: {template: {}, replicas: 2}}`, `{spec: {template: {}}}`, true},
	}
	programs := conditions(t)
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			vars := map[string]any{}
			for variable, text := range map[string]string{"request": tc.request, "object": tc.object, "oldObject": tc.old} {
				var value any
				if err := yaml.Unmarshal([]byte(text), &value); err != nil {
					t.Fatal(err)
				}
				vars[variable] = value
			}
			all := programs[tc.hook+".pullpace.dev"]
			if len(all) == 0 {
				t.Fatalf("webhook %s has no conditions", tc.hook)
			}
			got := true
			for i, program := range all {
				value, _, err := program.Eval(vars)
				if err != nil {
					t.Fatalf("condition %d: %v", i, err)
				}
				matches, ok := value.Value().(bool)
				got = got && ok && matches
			}
			if got != tc.want {
				t.Errorf("asked: %t, want %t", got, tc.want)
			}
		})
	}
}
