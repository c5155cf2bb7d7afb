package manifest

import (
	"fmt"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/pullpace/pace/pacer/text/input"
)

// outcome is what a Reader made of a file.
type outcome struct {
	result Result
	pods   map[string]int32 // by image
	errors string
	notes  string
}

func read(text, namespace string, validation Validation) outcome {
	var notes strings.Builder
	r := NewReader(Options{
		Program: "pace", Command: "pace", Validation: validation,
		Owned:    func(OwnerKey) (int64, []string) { return 0, nil },
		ReadText: func(string, input.Size) ([]byte, error) { return input.Text([]byte(text)), nil },
		ReadDir:  func(string) ([]fs.DirEntry, error) { return nil, fs.ErrInvalid },
		Notef:    func(format string, args ...any) { fmt.Fprintf(&notes, format+"\n", args...) },
	})
	r.Read("f", false)
	out := outcome{pods: map[string]int32{}}
	err := r.Finish([]string{"f"})
	if err == nil {
		out.result = r.Result(namespace)
		err = r.Err()
	}
	if err != nil {
		out.errors = err.Error()
	}
	for _, w := range out.result.Workloads {
		for _, image := range ContainerImages(w.Description.Template.Spec) {
			out.pods[image] += w.Description.Replicas
		}
	}
	out.notes = notes.String()
	return out
}

// expect checks that a file without mistakes starts these pods.
func (o outcome) expect(t *testing.T, name string, pods map[string]int32) {
	t.Helper()
	if diff := cmp.Diff(pods, o.pods); diff != "" || o.errors != "" {
		t.Errorf("%s: errors %q, pods (-want +got):\n%s", name, o.errors, diff)
	}
}

// deployment takes four lines. Its image has its name.
func deployment(name string, replicas int) string {
	return fmt.Sprintf("apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: %s}\nspec: {replicas: %d, template: {spec: {containers: [{name: c, image: %[1]s}]}}}\n", name, replicas)
}

func deploymentJSON(name string, replicas int) string {
	return fmt.Sprintf(`{"apiVersion": "apps\/v1", "kind": "Deployment", "metadata": {"name": %q, "annotations": {"note": "\ud83d\ude80"}},
	"spec": {"replicas": %d, "template": {"spec": {"containers": [{"name": "c", "image": %[1]q}]}}}}`, name, replicas)
}

func TestNoDocumentIsDropped(t *testing.T) {
	t.Parallel()
	api, web := deployment("api", 12), deployment("web", 5)
	apiJSON, webJSON := deploymentJSON("api", 12), deploymentJSON("web", 5)
	for name, text := range map[string]string{
		"joined Windows files":   "\ufeff" + api + "\ufeff---\r\n" + web,
		"end markers":            api + "...\n" + web + "...\n",
		"directives":             "%YAML 1.1\n---\n" + api + "...\n%YAML 1.1\n---\n" + web,
		"empty documents":        "---\n# none\n---\n" + api + "---\nnull\n---\n" + web + "---",
		"JSON on one line":       apiJSON + webJSON,
		"joined JSON of Windows": "\ufeff" + apiJSON + "\ufeff" + webJSON,
		"JSON in a Helm chart":   "---\n# Source: a.json\n" + apiJSON + "\n--- " + webJSON + " # end",
		"JSON, then YAML":        apiJSON + "\n" + web,
		"a typed List":           `{"kind": "DEPLOYMENTLIST", "items": [` + strings.ReplaceAll(apiJSON+","+webJSON, `"kind": "Deployment",`, "") + `]}`,
		"a JSON array":           "[" + apiJSON + "," + webJSON + "]",
		"a List in a List":       `{"kind": "List", "items": [` + apiJSON + `, {"kind": "List", "items": [` + webJSON + `]}]}`,
		"a merge key": "kind: List\nitems:\n- &api {kind: Deployment, metadata: {name: api}, spec: {replicas: 12, template: {spec: {containers: [{name: c, image: api}]}}}}\n" +
			"- {<<: *api, metadata: {name: web}, spec: {replicas: 5, template: {spec: {containers: [{name: c, image: web}]}}}}",
	} {
		got := read(text, "", Strict)
		got.expect(t, name, map[string]int32{"api": 12, "web": 5})
		if got.result.More {
			t.Errorf("%s: there may be more pulls: %v", name, got.result.LeftOut)
		}
	}
}

func TestMistakesHaveALineAndACause(t *testing.T) {
	t.Parallel()
	api := deployment("api", 12)
	changed := func(old, with string) string { return strings.Replace(api, old, with, 1) }
	resources := func(text string) string {
		return changed("image: api", "image: api,\n  resources: {limits: {"+text+"}}")
	}
	const limits = "line 5: Deployment api: spec.template.spec.containers[0].resources.limits."
	for text, want := range map[string]string{
		api + deployment("web", 5):                           `line 5: the key "apiVersion" is repeated from line 1: if another object starts here, put a line with ---`,
		changed("replicas: 12", "replicas: 12, replicas: 1"): `line 4: the key "replicas" is repeated from line 4`,
		"{\"kind\": \"Pod\",\n\"kind\": \"Job\"}":            `line 2: the key "kind" is repeated from line 1`,
		"{\"kind\": \"Pod\"\n\"spec\": {}}":                  "line 2: is not valid JSON",
		"  kind: Pod\n" + api:                                "line 2: is not valid YAML: did not find expected <document start>",
		"```yaml\n" + api + "```":                            "remove the Markdown code fence",
		changed("apiVersion: ", "apiVersion:\u00a0"):         "line 1: is not valid YAML: put a plain space after the colon",
		"kind: Db\nspec: {instances: -3, image: db}":         "line 2: Db: spec.instances is -3",
		deployment("api", -12):                               "line 4: Deployment api: spec.replicas is -12, want 0 or more",
		changed("12", "3000000000"):                          "spec.replicas is 3000000000, want int32",
		changed("12", "1.5"):                                 "spec.replicas is 1.5, want int32",
		changed("12", `"${N}"`):                              "spec.replicas is a string, want int32: it has variables. Run: envsubst < f | pace -f -",
		changed("replicas", "replica"):                       "line 4: Deployment api: spec.replica is an unknown field",
		changed("Deployment", "Deploymnet"):                  "kind is not known in apps/v1: did you mean Deployment?",
		changed("Deployment", "DeamonSet"):                   "did you mean DaemonSet?",
		changed("replicas", "Replicas"):                      "spec.Replicas is an unknown field",
		changed("containers", "container"):                   "spec.template.spec.container is an unknown field",
		changed("kind:", "Kind:"):                            "line 2: api: Kind is an unknown field: did you mean kind?",
		api + "items: []\n":                                  "line 5: Deployment api: items is an unknown field",
		changed("[{name: c, image: api}]", "{image: api}"):   "spec.template.spec.containers is a mapping, want a list",
		changed("name: c,", "env: [{name: A, value: 1}],"):   "containers[0].env[0].value is a number, want string: put it in quotes",
		resources("memory: 500MB"):                           limits + `memory is "500MB", which is not a quantity: write 500M or 500Mi`,
		resources("memory: 1 GiB"):                           "write 1Gi",
		resources("memory: 64K"):                             "write 64k or 64Ki",
		resources("memory: 512mb"):                           "write 512M or 512Mi",
		resources(`cpu: "0,5 cores"`):                        "write 0.5",
		resources(`cpu: "1e-999999999"`):                     "exceeds the limit of 3 digits",
		"apiVersion: v1\nkind: List\nitem: []":               "line 3: List: item is an unknown field",
		"kind: CronJob\nspec: {jobTemplate: {spec: {\n parallelism: -1, template: {spec: {containers: [{image: a}]}}}}}": "line 3: CronJob: spec.jobTemplate.spec.parallelism is -1",
		"apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nspec: {replikas: 3}":                                           "line 3: Rollout: spec.replikas is an unknown field",
		"kind: HorizontalPodAutoscaler\nspec: {scaleTargetRef: {name: api}}":                                             "spec.maxReplicas is missing",
		"kind: HorizontalPodAutoscaler\nspec: {scaleTargetRef: {name: api}, minReplicas: 5, maxReplicas: 2}":             "spec.maxReplicas is 2, want 5 or more",
		"kind: ScaledObject\nspec: {scaleTargetRef: {name: api}, maxReplicaCount: \"9\"}":                                "spec.maxReplicaCount is a string, want a whole number",
		"kind: HelmChart\nmetadata: {name: --post-renderer=./x}\nspec: {chart: $(id)}":                                   "Run: helm template ./--post-renderer=./x '$(id)' | pace -f -",
	} {
		if got := read(text, "", Strict); !strings.Contains(got.errors, want) || len(got.pods) > 0 {
			t.Errorf("%s\ngave pods %v and %q, want %q", text, got.pods, got.errors, want)
		}
	}
}

func TestCustomResourcesMayQuoteTheirCount(t *testing.T) {
	t.Parallel()
	read("kind: Db\nspec: {replicas: \"30\", image: db}", "", Strict).expect(t, "Db", map[string]int32{"db": 30})
}

func TestValidationCanBeRelaxed(t *testing.T) {
	t.Parallel()
	api := deployment("api", 12)
	newer := strings.Replace(api, "replicas", "future: 1, replicas", 1)
	for name, c := range map[string]struct {
		text       string
		validation Validation
		notes      string
	}{
		"warn":   {newer, Warn, "Warning: f: line 4: Deployment api: spec.future is an unknown field\n"},
		"ignore": {newer, Ignore, ""},
		"a repeated label": {strings.Replace(api, "{name: api}", "{name: api, labels: {a: b, a: c}}", 1), Strict,
			"Warning: f: line 3: the key \"a\" is repeated from line 3: only its last value would count\n"},
	} {
		got := read(c.text, "", c.validation)
		got.expect(t, name, map[string]int32{"api": 12})
		if got.notes != c.notes {
			t.Errorf("%s: printed %q, want %q", name, got.notes, c.notes)
		}
	}
	if got := read(api+deployment("web", 5), "", Ignore); got.errors == "" {
		t.Errorf("joined files gave %v and no error", got.pods)
	}
}

func TestAutoscalers(t *testing.T) {
	t.Parallel()
	hpa := func(namespace string, maximum int) string {
		return fmt.Sprintf("---\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: h, namespace: %q}\n"+
			"spec: {scaleTargetRef: {kind: Deployment, name: api}, maxReplicas: %d}\n", namespace, maximum)
	}
	anywhere := deployment("api", 12)
	inShop := strings.Replace(anywhere, "{name: api}", "{name: api, namespace: shop}", 1)
	for name, c := range map[string]struct {
		text, namespace string
		pods            int32
		more            bool
	}{
		"only the workload names the namespace":   {inShop + hpa("", 200), "shop", 200, false},
		"only the autoscaler names the namespace": {anywhere + hpa("shop", 200), "shop", 200, false},
		"the current namespace is not known":      {inShop + hpa("", 200), "", 200, false},
		"nor is that of the workload":             {anywhere + hpa("shop", 200), "", 200, false},
		"the autoscaler is in another namespace":  {inShop + hpa("", 200), "other", 12, true},
		"two autoscalers":                         {anywhere + hpa("", 200) + hpa("", 30), "shop", 200, false},
		"more replicas at first":                  {anywhere + hpa("", 3), "shop", 12, false},
		"KEDA's default":                          {anywhere + "---\nkind: ScaledObject\nspec: {scaleTargetRef: {name: api}}", "shop", 100, false},
		"KEDA's HTTP add-on":                      {anywhere + "---\nkind: HTTPScaledObject\nspec: {scaleTargetRef: {name: api}, replicas: {max: 40}}", "shop", 40, false},
		"another kind without a maximum":          {anywhere + "---\nkind: CronScaler\nspec: {scaleTargetRef: {name: api}}", "shop", 12, true},
		"KEDA's default for Jobs":                 {"kind: ScaledJob\nspec: {jobTargetRef: {template: {spec: {containers: [{image: api}]}}}}", "shop", 100, true},
	} {
		got := read(c.text, c.namespace, Strict)
		got.expect(t, name, map[string]int32{"api": c.pods})
		if got.result.More != c.more {
			t.Errorf("%s: More is %t: %v", name, got.result.More, got.result.LeftOut)
		}
	}
}

// A sum that leaves something out is never presented as the most.
func TestWhatIsLeftOutIsNamed(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		deployment("api", 3): "Deployment api: is defined again in line 7 of f",
		"kind: HelmRelease\nmetadata: {name: db}\nspec: {}":                                                                       "the pods from line 1 of f, which must be rendered first",
		"kind: Deployment\nmetadata: {name: cut}\nspec: {replicas: 3}\n":                                                          "Deployment cut in f, which has no containers",
		"apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nspec: {workloadRef: {kind: Deployment, name: web}}":                     "Rollout, whose pod template is not in the files",
		"kind: Job\nmetadata: {name: j}\nspec: {completions: 50, parallelism: 0, template: {spec: {containers: [{image: api}]}}}": "Job j runs 50 pods",
		"kind: ConfigMap\nmetadata: {name: c}\ndata: {WORKER_IMAGE: \"api:latest\"}":                                              "whether more pods run docker.io/library/api:latest: ConfigMap c",
	} {
		got := read(text+"\n---\n"+deployment("api", 12), "shop", Strict)
		got.expect(t, text, map[string]int32{"api": 12})
		said := fmt.Sprint(got.result.LeftOut)
		for _, w := range got.result.Workloads {
			said += fmt.Sprint(w.Unknown())
		}
		if !got.result.More || !strings.Contains(said, want) {
			t.Errorf("%s\nMore is %t and it says %s, want %q", text, got.result.More, said, want)
		}
	}
}

func TestLimitsAreNamed(t *testing.T) {
	t.Parallel()
	aliases := "a: &a " + strings.Repeat("x", 10_000) + "\nb: &b [" + strings.Repeat("*a,", 1000) + "]\nc: [" + strings.Repeat("*b,", 1000) + "]\n"
	for name, c := range map[string]struct{ text, want string }{
		"aliases":          {aliases, "f: line 3: aliases expand to more than the limit of 16 MiB of text"},
		"deep YAML":        {"a: " + strings.Repeat("[", 300) + strings.Repeat("]", 300), "limit of 200 levels"},
		"deep JSON":        {strings.Repeat("[", 300) + strings.Repeat("]", 300), "limit of 200 levels"},
		"endless brackets": {strings.Repeat("[", 20_000), "limit of 200 levels"},
		"documents":        {strings.Repeat("---\n", maxObjects+1), "f: the input exceeds the limit of 200000 documents"},
		"containers":       {`{"kind": "Any", "spec": {"containers": [` + strings.Repeat(`{"image": "a"},`, maxContainers) + `{"image": "a"}]}}`, "limit of 10000 containers"},
		"errors":           {strings.Repeat("---\n]\n", maxErrors+7), "and 7 more errors"},
	} {
		if got := read(c.text, "", Strict); !strings.Contains(got.errors, c.want) {
			t.Errorf("%s: got %.300q, want %q", name, got.errors, c.want)
		}
	}
	files := filesys.MakeFsInMemory()
	for name, text := range map[string]string{"/k/kustomization.yaml": "resources: [a.yaml]", "/k/a.yaml": aliases} {
		if err := files.WriteFile(name, []byte(text)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := Kustomize(files, "/k"); err == nil || !strings.Contains(err.Error(), "a.yaml: line 3: aliases expand to more than") {
		t.Errorf("a kustomization gave %v", err)
	}
}

func TestTheReferenceHasTheLimits(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/reference/limits.md")
	if err != nil {
		t.Fatal(err)
	}
	rows := strings.ReplaceAll(string(page), ",", "")
	for what, limit := range map[string]any{
		"Size of all files together": MaxSize, "items of Lists": maxObjects, "Mappings in one object": maxMappings, "Containers in one object": maxContainers,
		"image references in all workloads": maxKept, "in all Argo Workflows": maxWorkflowSteps, "the others are counted": maxErrors,
		"all files of a kustomization": maxKustomizeValues, "counted by their punctuation": maxSeparators,
	} {
		if row := fmt.Sprintf("%s | %v |", what, limit); !strings.Contains(rows, row) {
			t.Errorf("the page has no row that ends with %q", row)
		}
	}
}

// Parsing takes a hundred times as long as counting. The first file has a mistake that only the parser finds, so an error
// about it would show that the parser ran.
func TestDenseInputIsRefusedBeforeAnyFileIsParsed(t *testing.T) {
	t.Parallel()
	r := NewReader(Options{Notef: func(string, ...any) {}})
	r.Add(Origin{Name: "first"}, []byte("]"))
	r.Add(Origin{Name: "dense"}, []byte(strings.Repeat("- {}\n", maxSeparators/2+1)))
	err := r.Finish(nil)
	if want := "dense: the input exceeds the limit of 4000000 keys and list items"; err == nil || err.Error() != want {
		t.Errorf("got %v, want %q", err, want)
	}
	if parsed := r.Err(); parsed != nil {
		t.Errorf("the first file was parsed: %v", parsed)
	}
}
