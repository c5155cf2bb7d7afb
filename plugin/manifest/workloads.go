package manifest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/cluster"
)

// Workload is pods of one object that run the same images.
type Workload struct {
	// Description has the object and its pods.
	Description *cluster.Workload
	// Unpriced are images that the object mentions, and that no workload in the files runs.
	Unpriced []Unpriced
	// Unscaled is the number of pods before an autoscaler adds any, or nil without one. Description has the maximum.
	Unscaled *int32
	// Autoscaled says that an autoscaler sets the number of pods. It is also set if the object starts above the maximum.
	Autoscaled bool
	// Fewest is the number of pods before an object scales to a maximum of its own, or nil without one. Description has the maximum.
	Fewest *int32
	// Most is the maximum of an object that also sets a number of pods, or 0. Description has that number.
	Most int32

	countedBy  string // what the number of pods depends on; empty if the object sets it
	chosenBy   string // who chooses an image that the object does not name; empty if it names all
	perReplica int32  // how many pods each replica is, such as 4 of a LeaderWorkerSet in groups of 4; 0: one
	open       bool   // it may start more pods than it has at once
	guessed    bool   // its number of pods is only the least that there can be
}

// isOpen reports whether the object leaves an image or the number of its pods to others.
func (w Workload) isOpen() bool { return w.guessed || w.chosenBy != "" }

// Unknown says what the object leaves to others.
func (w Workload) Unknown() []string {
	return slices.DeleteFunc([]string{w.countedBy, w.chosenBy}, func(text string) bool { return text == "" })
}

// CountedBy says what the number of pods depends on. It is empty if the object sets it.
func (w Workload) CountedBy() string { return w.countedBy }

// mayPullMore reports whether there may be more pulls than the workload describes. Operators add pods and images of their own.
func (w Workload) mayPullMore() bool {
	return w.open || w.chosenBy != "" || kubeworkload.KindOf(string(w.Description.Kind)).Short == ""
}

// workloadKind returns the kind of workload that has a name, in any letter case. It is empty if there is none.
func workloadKind(name string) (kind cluster.Kind, known bool) {
	target, err := cluster.ParseTarget(name + "/any")
	if err != nil || kubeworkload.KindOf(string(target.Kind)).Short == "" {
		return "", false
	}
	return target.Kind, true
}

func isJob(kind cluster.Kind) bool { return kind == cluster.Job || kind == cluster.CronJob }

// parseWorkloads describes what an object of any kind starts. There are no workloads if it starts no pods, and several if its
// pods run different images. typed is the decoded object, or nil.
func parseWorkloads(u *unstructured.Unstructured, typed any, owned OwnedPods) (all []Workload, err error) {
	kind, known := workloadKind(u.GetKind())
	spec, path := mapAt(u.Object, "spec"), "spec"
	if job := mapAt(spec, "jobTemplate", "spec"); job != nil { // a CronJob
		spec, path = job, "spec.jobTemplate.spec"
	}
	if kind == cluster.Pod {
		spec = map[string]any{"template": map[string]any{"metadata": u.Object["metadata"], "spec": spec}}
	}
	podSpec := mapAt(spec, "template", "spec")
	containers, _ := podSpec["containers"].([]any)
	initContainers, _ := podSpec["initContainers"].([]any)
	switch {
	case len(containers)+len(initContainers) > maxContainers:
		err = exceeds(maxContainers, "containers in one object")
	case kind == cluster.Rollout && strings.HasPrefix(u.GetAPIVersion(), "argoproj.io/"):
		all, err = parseRollout(u)
	case known && len(containers) > 0:
		all, err = parseTemplate(u, kind, spec, typed)
	case u.GetKind() != "ConfigMap" && RoleOf(u) != Cloud: // the keys of a ConfigMap may have any names
		all, err = anyWorkloads(u, owned)
	}
	for _, field := range []string{"replicas", "instances", "parallelism", "completions"} {
		if count, _ := spec[field].(int64); count < 0 && len(all) > 0 {
			return nil, fieldError{path: path + "." + field, problem: fmt.Sprintf("is %d, want 0 or more", count)}
		}
	}
	return all, err
}

func parseRollout(u *unstructured.Unstructured) ([]Workload, error) {
	argo, err := cluster.ReadArgo(u)
	if err != nil {
		return nil, err
	}
	return []Workload{{Description: argo.Describe()}}, nil
}

// parseTemplate describes a workload whose spec has a pod template.
func parseTemplate(u *unstructured.Unstructured, kind cluster.Kind, spec map[string]any, typed any) ([]Workload, error) {
	d, err := describe(u, kind, spec, typed)
	if err != nil {
		return nil, err
	}
	d.Name = cmp.Or(d.Name, d.GenerateName)
	w := Workload{Description: d}
	completions, atOnce := number(spec["completions"]), int64(d.Replicas)
	if !isJob(kind) { // there it is an unknown field
		completions = 0
	}
	if completions > atOnce {
		w.open = true
		w.countedBy = fmt.Sprintf("the number of nodes that will pull: %s %s runs %d pods, %d at a time, so %d are counted", kind, d.Name, completions, atOnce, atOnce)
	} else if completions > 0 { // a Job starts no more pods than it has to complete
		d.Scale(int32(completions))
	}
	return []Workload{w}, nil
}

// describe asks the adapter of an object's kind. Without one, it reads the fields that all workloads share.
func describe(u *unstructured.Unstructured, kind cluster.Kind, spec map[string]any, typed any) (*cluster.Workload, error) {
	object, _ := typed.(client.Object)
	if w := cluster.Describe(object); w != nil {
		return w, nil
	}
	replicas := spec["replicas"]
	if parallelism := spec["parallelism"]; parallelism != nil && isJob(kind) {
		replicas = parallelism
	}
	var shared struct {
		Metadata metav1.ObjectMeta `json:"metadata"`
		Spec     struct {
			Replicas *int32                 `json:"replicas"`
			Template corev1.PodTemplateSpec `json:"template"`
		} `json:"spec"`
	}
	fields := map[string]any{"metadata": u.Object["metadata"], "spec": map[string]any{"replicas": replicas, "template": spec["template"]}}
	if err := decode(fields, &shared); err != nil {
		return nil, err
	}
	return &cluster.Workload{
		ObjectMeta: shared.Metadata, Kind: kind, Template: &shared.Spec.Template, Replicas: ptr.Deref(shared.Spec.Replicas, 1), Object: object,
	}, nil
}

// mapAt returns the mapping at a path, or nil.
func mapAt(part map[string]any, fields ...string) map[string]any {
	for _, field := range fields {
		part, _ = part[field].(map[string]any)
	}
	return part
}
