package prepull

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/packed"
	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/redact"
)

// plan says which nodes get which images.
type plan struct {
	// pods are as the workload's next pods. Without a workload they only have the images.
	pods   corev1.PodSpec
	images []string
	// nodes get the images, the most needed first.
	nodes []estimate.Place
	// leftOut counts further nodes that should get them and cannot pull now.
	leftOut int
}

// causeError says why a PrePull has no plan. Its reason is that of the condition Ready.
type causeError struct{ reason, message string }

func (e *causeError) Error() string { return e.message }

func cause(reason, format string, args ...any) error {
	return &causeError{reason, fmt.Sprintf(format, args...)}
}

// workload has the fields that we read of any kind with a pod template.
type workload struct {
	Spec struct {
		Replicas    *int32                 `json:"replicas"`
		Template    corev1.PodTemplateSpec `json:"template"`
		WorkloadRef *struct {
			Kind string `json:"kind"`
			Name string `json:"name"`
		} `json:"workloadRef"` // of a Rollout
	} `json:"spec"`
}

// plan reads the workload of a PrePull, and chooses among the nodes that its pods may use. Nodes in chosen stay in the
// plan: images are on their way to them.
func (p *Puller) plan(ctx context.Context, prePull *v1alpha1.PrePull, chosen map[string]bool) (*plan, error) {
	if errs := prePull.Spec.Validate(); len(errs) > 0 {
		return nil, &causeError{reasonInvalid, errs.ToAggregate().Error()}
	}
	out := &plan{}
	count := 0 // of nodes that get the images; 0: all
	running := map[string]bool{}
	if named := prePull.Spec.Workload; named != nil {
		kind := cmp.Or(named.Kind, "Deployment")
		read, err := p.readWorkload(ctx, prePull.Namespace, kind, named.Name)
		if err != nil {
			return nil, err
		}
		out.pods = read.Spec.Template.Spec
		if named.Kind != "DaemonSet" {
			if running, err = p.nodesOf(ctx, kubeworkload.Owner{Kind: kind, Namespace: prePull.Namespace, Name: named.Name}); err != nil {
				return nil, err
			}
			count = intake.AheadOn(len(running), int(ptr.Deref(read.Spec.Replicas, 1)), int(v1alpha1.DefaultMinNodes))
		}
	}
	if err := out.apply(&prePull.Spec); err != nil {
		return nil, err
	}
	if wanted := prePull.Spec.Nodes; wanted != nil {
		count = wanted.IntValue() // 0 for All
	}
	out.choose(p.Fleet.Places(&out.pods), running, chosen, count)
	switch {
	case len(out.nodes) > 0:
		return out, nil
	case out.leftOut > 0:
		return nil, cause(reasonNoNode, "no node can pre-pull images now: %s not ready, full or low on disk space", prose.Plural(out.leftOut, "node"))
	}
	return nil, cause(reasonNoNode, "no node matches: check nodeSelector and tolerations")
}

// readWorkload reads past the cache, which does not have all kinds.
func (p *Puller) readWorkload(ctx context.Context, namespace, kind, name string) (*workload, error) {
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(schema.GroupVersionKind{Group: "apps", Version: "v1", Kind: kind})
	if kind == kubeworkload.RolloutKind {
		object = kubeworkload.NewRollout()
	}
	switch err := p.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, object); {
	case apierrors.IsNotFound(err), meta.IsNoMatchError(err):
		return nil, cause(reasonNoWorkload, "there is no %s %q in this namespace: check spec.workload", kind, name)
	case apierrors.IsForbidden(err):
		return nil, cause(reasonNoWorkload, "Pace lacks the permission to read it: %v", err)
	case err != nil:
		return nil, fmt.Errorf("reading %s %s/%s: %w", kind, namespace, name, err)
	}
	var read workload
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &read); err != nil {
		return nil, cause(reasonNoWorkload, "%s %q cannot be read: %v", kind, name, err)
	}
	if ref := read.Spec.WorkloadRef; ref != nil && kind == kubeworkload.RolloutKind {
		referenced, err := p.readWorkload(ctx, namespace, ref.Kind, ref.Name)
		if err != nil {
			return nil, err
		}
		read.Spec.Template = referenced.Spec.Template
	}
	return &read, nil
}

// nodesOf returns the names of the nodes on which pods of a workload run.
func (p *Puller) nodesOf(ctx context.Context, owner kubeworkload.Owner) (map[string]bool, error) {
	nodes := map[string]bool{}
	err := packed.Each(ctx, p.Client, func(pod *corev1.Pod) {
		if runs(pod) && kubeworkload.OwnerOf(pod) == owner {
			nodes[pod.Spec.NodeName] = true
		}
	}, client.InNamespace(owner.Namespace))
	if err != nil {
		return nil, fmt.Errorf("listing the pods of %s: %w", owner, err)
	}
	return nodes, nil
}

func runs(pod *corev1.Pod) bool {
	return pod.Spec.NodeName != "" && pod.DeletionTimestamp == nil && !inspect.Finished(pod)
}

// apply changes the pods as a PrePull says: their images, and what they need to pull them.
func (p *plan) apply(spec *v1alpha1.PrePullSpec) error {
	for i, image := range spec.Images {
		if _, _, ok := inspect.NormalImage(image.Image); !ok {
			return cause(reasonInvalid, "spec.images[%d]: %q is not an image reference", i, redact.Value(image.Image))
		}
		if image.Container == "" {
			p.pods.Containers = append(p.pods.Containers, corev1.Container{Name: fmt.Sprintf("image-%d", i), Image: image.Image})
			continue
		}
		found := false
		for _, containers := range [][]corev1.Container{p.pods.InitContainers, p.pods.Containers} {
			for j := range containers {
				if containers[j].Name == image.Container {
					containers[j].Image, found = image.Image, true
				}
			}
		}
		if !found {
			return cause(reasonInvalid, "spec.images[%d]: %s has no container %q", i, spec.Workload.Name, image.Container)
		}
	}
	p.pods.Tolerations = append(p.pods.Tolerations, spec.Tolerations...)
	p.pods.ImagePullSecrets = append(p.pods.ImagePullSecrets, spec.ImagePullSecrets...)
	p.pods.NodeSelector = labels.Merge(p.pods.NodeSelector, spec.NodeSelector)
	p.images = imagesOf(&p.pods)
	if len(p.images) == 0 {
		return cause(reasonInvalid, "there is no image to pull")
	}
	return nil
}

// choose plans for count of the places, or for all if count is 0. Those come first on which pods run already, then
// those that have the images or are getting them.
func (p *plan) choose(places []estimate.Place, running, chosen map[string]bool, count int) {
	all := len(places)
	if count == 0 {
		count = all
	}
	places = slices.DeleteFunc(places, func(place estimate.Place) bool { return place.Barred })
	nodes := make([]engine.PrePullNode, len(places))
	for i, place := range places {
		nodes[i] = engine.PrePullNode{Zone: place.Zone, Runs: running[place.Node], Has: place.Has || chosen[place.Node], Capacity: place.Takes}
	}
	for _, i := range engine.ChoosePrePullNodes(nodes, count) {
		p.nodes = append(p.nodes, places[i])
	}
	p.leftOut = min(count, all) - len(p.nodes)
}
