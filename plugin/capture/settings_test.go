package capture

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"pgregory.net/rapid"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/simulate/scenario"
)

// The parts of a manifest that a change can be in.
const (
	inMetadata = iota
	inSpec
	inJob // the spec of a Job, or of the Jobs of a CronJob
	inPodMetadata
	inPod
	inContainer
	inDocument // a further object
)

// change sets one field of a manifest.
type change struct {
	field     string // as an assumption would name it
	expresses string // the field of a scenario's workload that it bears on
	kinds     string // empty: all
	part      int
	yaml      string
}

const (
	scheduled = "Deployment StatefulSet Rollout Job CronJob"
	ownPods   = "labelSelector: {matchLabels: {app: web}}"
)

func changes() []change {
	budget := func(spec string) string {
		return "apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, " + spec + "}"
	}
	spread := func(fields string) string { return "topologySpreadConstraints: [{" + fields + ", " + ownPods + "}]" }
	const byZone = "topologyKey: topology.kubernetes.io/zone"
	return []change{
		{"name", "name", "", inMetadata, "name: api"},
		{"namespace", "podDisruptionBudget namespace", "", inMetadata, "namespace: shop"},
		{"replicas", "replicas", "Deployment StatefulSet Rollout", inSpec, "replicas: 2"},
		{"parallelism", "replicas", "Job CronJob", inJob, "parallelism: 2"},
		{"completions", "replicas", "Job CronJob", inJob, "completions: 9"},
		{"suspend", "replicas", "Job CronJob", inJob, "suspend: true"},
		{"activeDeadlineSeconds", "runs deadline", "Job CronJob", inJob, "activeDeadlineSeconds: 5"},
		{"schedule", "schedule", "CronJob", inSpec, "schedule: '0 4 * * *'"},
		{"timeZone", "schedule", "CronJob", inSpec, "timeZone: Asia/Tokyo"},
		{"startingDeadlineSeconds", "schedule", "CronJob", inSpec, "startingDeadlineSeconds: 0"},
		{"concurrencyPolicy", "concurrencyPolicy", "CronJob", inSpec, "concurrencyPolicy: Replace"},
		{"podManagementPolicy", "podManagementPolicy", "StatefulSet", inSpec, "podManagementPolicy: Parallel"},
		{"volumeClaimTemplates", "volumeWait", "StatefulSet", inSpec, "volumeClaimTemplates: [{metadata: {name: data}}]"},
		{"minReadySeconds", "startup", "Deployment StatefulSet DaemonSet Rollout", inSpec, "minReadySeconds: 30"},
		{"paused", "strategy", "Deployment Rollout", inSpec, "paused: true"},
		{"type", "strategy", "Deployment", inSpec, "strategy: {type: Recreate}"},
		{"maxSurge", "strategy", "Deployment", inSpec, "strategy: {rollingUpdate: {maxSurge: 3}}"},
		{"maxUnavailable", "strategy", "Deployment", inSpec, "strategy: {rollingUpdate: {maxUnavailable: 3}}"},
		{"maxSurge", "strategy", "DaemonSet", inSpec, "updateStrategy: {rollingUpdate: {maxSurge: 3}}"},
		{"maxUnavailable", "strategy", "DaemonSet StatefulSet", inSpec, "updateStrategy: {rollingUpdate: {maxUnavailable: 3}}"},
		{"update strategy", "strategy pullFirstReason", "DaemonSet StatefulSet", inSpec, "updateStrategy: {type: OnDelete}"},
		{"update strategy", "strategy", "StatefulSet", inSpec, "updateStrategy: {rollingUpdate: {partition: 1}}"},
		{"maxSurge", "strategy", "Rollout", inSpec, "strategy: {canary: {maxSurge: 3}}"},
		{"blue-green", "strategy", "Rollout", inSpec, "strategy: {blueGreen: {activeService: web}}"},
		{"steps", "strategy steps", "Rollout", inSpec, "strategy: {canary: {steps: [{setWeight: 20}]}}"},
		{"trafficRouting", "strategy trafficRouting", "Rollout", inSpec, "strategy: {canary: {trafficRouting: {}}}"},
		{"dynamicStableScale", "strategy", "Rollout", inSpec, "strategy: {canary: {dynamicStableScale: true}}"},
		{"do-not-disrupt", "doNotDisrupt", "", inPodMetadata, "annotations: {karpenter.sh/do-not-disrupt: 'true'}"},
		{"pack", "neverPack", "", inPodMetadata, "annotations: {pullpace.dev/pack: never}"},
		{"pack", "neverPack", "Deployment StatefulSet Rollout", inMetadata, "annotations: {pullpace.dev/pack: never}"},
		{"pull-first", "pullFirst strategy", "StatefulSet DaemonSet", inMetadata, "annotations: {pullpace.dev/pull-first: Always}"},
		{"image", "image", "", inContainer, "image: 'acme/web:2'"},
		{"imagePullPolicy", "imagePullPolicy", "", inContainer, "imagePullPolicy: Always"},
		{"hostPort", "podAntiAffinity", scheduled, inContainer, "ports: [{containerPort: 81, hostPort: 81}]"},
		{"readinessProbe", "startup", "", inContainer, "readinessProbe: {initialDelaySeconds: 60}"},
		{"startupProbe", "startup", "", inContainer, "startupProbe: {periodSeconds: 60}"},
		{"resources", "", "", inContainer, "resources: {requests: {cpu: 4}}"},
		{"initContainers", "initContainers", "", inPod, "initContainers: [{name: init, image: 'acme/init:1'}]"},
		{"restartPolicy", "initContainers", "", inPod, "initContainers: [{name: init, image: 'acme/init:1', restartPolicy: Always}]"},
		{"image", "containers images localStorage", "", inPod, "volumes: [{name: v, image: {reference: 'acme/model:1'}}]"},
		{"emptyDir", "localStorage", "", inPod, "volumes: [{name: v, emptyDir: {}}]"},
		{"hostPath", "localStorage persistentStorage", "", inPod, "volumes: [{name: v, hostPath: {path: /data}}]"},
		{"persistentVolumeClaim", "volumeWait localStorage persistentStorage", "", inPod, "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]"},
		{"terminationGracePeriodSeconds", "terminationGracePeriod", "", inPod, "terminationGracePeriodSeconds: 90"},
		{"hostNetwork", "podAntiAffinity", scheduled, inPod, "hostNetwork: true"},
		{"imagePullSecrets", "secrets", "", inPod, "imagePullSecrets: [{name: hub}]"},
		{"imagePullSecrets", "secrets namespace", "", inPod, "serviceAccountName: puller"},
		{"imagePullSecrets", "secrets namespace", "", inPod, "serviceAccount: puller"},
		{"priorityClassName", "priority class", "", inPod, "priorityClassName: high"},
		{"nodeSelector", "nodeSelector", "", inPod, "nodeSelector: {disk: ssd}"},
		{"nodeName", "nodePools", "", inPod, "nodeName: node-1"},
		{"tolerations", "nodePools", "", inPod, "tolerations: [{operator: Exists}]"},
		{"nodeAffinity", "nodePools podAntiAffinity", "", inPod, "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: gpu, operator: Exists}]}]}}}"},
		{"podAntiAffinity", "podAntiAffinity", scheduled, inPod, "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{" + byZone + ", " + ownPods + "}]}}"},
		{"podAntiAffinity", "podAntiAffinity", scheduled, inPod, "affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {" + byZone + ", " + ownPods + "}}]}}"},
		{"other pods", "podAntiAffinity", "", inPod, "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{namespaces: [other], " + byZone + ", " + ownPods + "}]}}"},
		{"maxSkew", "topologySpreadConstraints", scheduled, inPod, spread(byZone + ", maxSkew: 2, whenUnsatisfiable: DoNotSchedule")},
		{"whenUnsatisfiable", "topologySpreadConstraints", scheduled, inPod, spread(byZone + ", maxSkew: 2, whenUnsatisfiable: ScheduleAnyway")},
		{"minDomains", "topologySpreadConstraints", "", inPod, spread(byZone + ", maxSkew: 2, whenUnsatisfiable: DoNotSchedule, minDomains: 5")},
		{"topology key", "topologySpreadConstraints", "", inPod, spread("topologyKey: rack, maxSkew: 2, whenUnsatisfiable: DoNotSchedule")},
		{"minAvailable", "podDisruptionBudget", scheduled, inDocument, budget("minAvailable: 1")},
		{"maxUnavailable", "podDisruptionBudget", scheduled, inDocument, budget("maxUnavailable: 1")},
	}
}

func (c change) appliesTo(kind string) bool {
	return c.kinds == "" || slices.Contains(strings.Fields(c.kinds), kind)
}

// overlaps reports whether one change may hide or replace another.
func (c change) overlaps(d change) bool {
	sameKey := c.part == d.part && strings.Split(c.yaml, ":")[0] == strings.Split(d.yaml, ":")[0]
	return sameKey || slices.ContainsFunc(strings.Fields(c.expresses), func(f string) bool { return slices.Contains(strings.Fields(d.expresses), f) })
}

// manifestWith returns a workload of a kind with some changes, and a ServiceAccount that it may use.
func manifestWith(t failer, kind string, all []change) string {
	type fields = map[string]any
	container := fields{"name": "c", "image": "acme/web:1", "ports": []fields{{"containerPort": 80}}}
	parts := map[int]fields{
		inMetadata: {"name": "web"}, inSpec: {}, inPodMetadata: {"labels": fields{"app": "web"}}, inPod: {"containers": []fields{container}}, inContainer: container,
	}
	template, version := fields{"metadata": parts[inPodMetadata], "spec": parts[inPod]}, "apps/v1"
	parts[inJob] = parts[inSpec]
	switch kind {
	case cronJobKind:
		parts[inJob] = fields{}
		parts[inSpec]["schedule"], parts[inSpec]["jobTemplate"] = "0 3 * * *", fields{"spec": parts[inJob]}
		version = "batch/v1"
	case jobKind:
		version = "batch/v1"
	case "Rollout":
		version = "argoproj.io/v1alpha1"
	}
	parts[inJob]["template"] = template
	text := other("v1", serviceAccountKind, "name: puller", "imagePullSecrets: [{name: hub}]")
	for _, c := range all {
		var set fields
		if err := yaml.Unmarshal([]byte("{"+c.yaml+"}"), &set); err != nil {
			t.Fatalf("%s: %v", c.yaml, err)
		}
		if c.part == inDocument {
			text += "---\n{" + c.yaml + "}\n"
		} else {
			maps.Copy(parts[c.part], set)
		}
	}
	object, err := json.Marshal(fields{"apiVersion": version, "kind": kind, "metadata": parts[inMetadata], "spec": parts[inSpec]})
	if err != nil {
		t.Fatalf("%v", err)
	}
	return text + "---\n" + string(object)
}

// expectUsedOrNamed checks that a change alters what is simulated, or that an assumption names its field only then.
func expectUsedOrNamed(t failer, before, after, field string) {
	t.Helper()
	was, is := question{manifests: before}.scenario(t).Spec, question{manifests: after}.scenario(t).Spec
	mentions := func(s *scenario.Spec) int {
		defer func() { s.Assumptions = nil }()
		return strings.Count(fmt.Sprint(s.Assumptions), field)
	}
	if mentions(&was) >= mentions(&is) && reflect.DeepEqual(was, is) {
		t.Fatalf("%s is dropped silently from\n%s", field, after)
	}
}

func workloadKinds() []string { return strings.Fields(scheduled + " DaemonSet") }

func TestEachFieldIsUsedOrNamed(t *testing.T) {
	t.Parallel()
	for _, kind := range workloadKinds() {
		for _, c := range changes() {
			if c.appliesTo(kind) {
				t.Run(kind+"/"+c.field, func(t *testing.T) {
					expectUsedOrNamed(t, manifestWith(t, kind, nil), manifestWith(t, kind, []change{c}), c.field)
				})
			}
		}
	}
}

func TestEachFieldIsUsedOrNamedWhateverElseIsSet(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		kind := rapid.SampledFrom(workloadKinds()).Draw(t, "kind")
		possible := slices.DeleteFunc(changes(), func(c change) bool { return !c.appliesTo(kind) })
		var drawn []change
		for _, c := range rapid.SliceOfN(rapid.SampledFrom(possible), 1, 12).Draw(t, "changes") {
			if !slices.ContainsFunc(drawn, c.overlaps) {
				drawn = append(drawn, c)
			}
		}
		expectUsedOrNamed(t, manifestWith(t, kind, drawn[1:]), manifestWith(t, kind, drawn), drawn[0].field)
	})
}

// The two tests above are only as good as their list. It has every field of a scenario's workload, and every field of a manifest
// that is declared as used.
func TestTheChangesAreComplete(t *testing.T) {
	t.Parallel()
	expressed := strings.Fields("count cluster cold kind") // no field of a manifest sets these
	written := "template: workloadRef:"                    // these contain the fields of pods
	for _, c := range changes() {
		expressed = append(expressed, strings.Fields(c.expresses)...)
		written += c.yaml
	}
	for field := range reflect.TypeFor[scenario.Workload]().Fields() {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); !slices.Contains(expressed, name) {
			t.Errorf("no change bears on the workload's %s", name)
		}
	}
	for goType, d := range declarations() {
		for name := range strings.FieldsSeq(d.used) {
			if !strings.Contains(written, name+":") {
				t.Errorf("no change shows that %s of %s is used", name, goType)
			}
		}
	}
}

func TestDeclaredFieldsExist(t *testing.T) {
	t.Parallel()
	uses := newFieldUses()
	for goType, d := range uses.declared {
		lists := slices.Concat([]string{d.used, d.harmless, d.searched}, slices.Collect(maps.Values(d.topics)), slices.Collect(maps.Keys(d.neutral)))
		for name := range strings.FieldsSeq(strings.Join(lists, " ")) {
			if !slices.ContainsFunc(uses.of(goType), func(f fieldUse) bool { return f.name == name }) {
				t.Errorf("%s has no field %s", goType, name)
			}
		}
	}
}

// fill gives a value some content.
func fill(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		value := reflect.New(v.Type().Elem()).Elem()
		fill(value)
		v.SetMapIndex(reflect.ValueOf("x").Convert(v.Type().Key()), value)
	case reflect.Struct:
		if quantity, ok := v.Addr().Interface().(*resource.Quantity); ok {
			quantity.Set(7)
		} else {
			fill(v.Field(0))
		}
	case reflect.String:
		v.SetString("x")
	case reflect.Bool:
		v.SetBool(true)
	default:
		v.SetInt(7)
	}
}

// This finds the fields in Kubernetes' types, so it also covers those that no list here knows.
func TestAFieldWithoutADeclarationIsNamed(t *testing.T) {
	t.Parallel()
	text := func(d *appsv1.Deployment) string {
		data, _ := json.Marshal(d)
		return string(data)
	}
	deployment := func() *appsv1.Deployment {
		d := &appsv1.Deployment{}
		d.APIVersion, d.Kind, d.Name = "apps/v1", deploymentKind, "web"
		d.Spec.Template.Spec = corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "acme/web:1"}}, Volumes: []corev1.Volume{{Name: "v"}}}
		return d
	}
	for _, part := range []func(*appsv1.Deployment) any{
		func(d *appsv1.Deployment) any { return &d.Spec },
		func(d *appsv1.Deployment) any { return &d.Spec.Template.Spec },
		func(d *appsv1.Deployment) any { return &d.Spec.Template.Spec.Containers[0] },
		func(d *appsv1.Deployment) any { return &d.Spec.Template.Spec.Volumes[0].VolumeSource },
	} {
		for _, f := range newFieldUses().of(reflect.TypeOf(part(deployment())).Elem()) {
			if f.use == named {
				changed := deployment()
				fill(reflect.ValueOf(part(changed)).Elem().Field(f.index))
				expectUsedOrNamed(t, text(deployment()), text(changed), f.name)
			}
		}
	}
}
