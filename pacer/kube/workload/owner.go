package workload

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/internal/rollouts"
)

// Owner is a workload, as people know it.
type Owner struct {
	Kind, Namespace, Name string
}

// String returns "Kind/namespace/name".
func (o Owner) String() string { return o.Kind + "/" + o.Namespace + "/" + o.Name }

// IsPerNode reports whether an owner runs one pod on each node.
func IsPerNode(o Owner) bool { return KindOf(o.Kind).EachNode }

// ParseOwner reads what String prints.
func ParseOwner(s string) (Owner, bool) {
	parts := strings.Split(s, "/")
	if len(parts) != 3 {
		return Owner{}, false
	}
	return Owner{Kind: parts[0], Namespace: parts[1], Name: parts[2]}, true
}

// labelDeployer has the release of an OpenShift DeploymentConfig, such as web-3, that a pod carries out. These pods name
// no controller (openshift/oc: pkg/cli/deployer/strategy/support/lifecycle.go, 2026-08), and the release has a deadline.
const labelDeployer = "openshift.io/deployer-pod-for.name"

// OwnerOf returns the workload of a pod. If the name of its ReplicaSet ends in the pod's template
// hash, the rest is the name of the Deployment or Rollout.
func OwnerOf(p *corev1.Pod) Owner {
	ref := metav1.GetControllerOf(p)
	if release := p.Labels[labelDeployer]; ref == nil && release != "" {
		return Owner{Kind: "DeploymentConfig", Namespace: p.Namespace, Name: strings.TrimSuffix(strings.TrimRight(release, "0123456789"), "-")}
	}
	if ref == nil {
		// Before admission a pod may have only a prefix for its name.
		return Owner{Kind: PodKind, Namespace: p.Namespace, Name: cmp.Or(p.Name, p.GenerateName)}
	}
	o := Owner{Kind: ref.Kind, Namespace: p.Namespace, Name: ref.Name}
	if ref.Kind != ReplicaSetKind {
		return o
	}
	for i := range adapters {
		kind := &adapters[i].kind
		hash := p.Labels[kind.HashLabel]
		if name, ok := strings.CutSuffix(ref.Name, "-"+hash); ok && hash != "" && name != "" {
			return Owner{Kind: kind.Name, Namespace: p.Namespace, Name: name}
		}
	}
	return o
}

// ReplicaSetOf returns the ReplicaSet of a pod, or nothing.
func ReplicaSetOf(p *corev1.Pod) Owner {
	if ref := metav1.GetControllerOf(p); ref != nil && ref.Kind == ReplicaSetKind {
		return Owner{Kind: ref.Kind, Namespace: p.Namespace, Name: ref.Name}
	}
	return Owner{}
}

// PodsIn returns the spec of the pods that an object describes, or nil.
func PodsIn(object client.Object) *corev1.PodSpec {
	if template, _ := TemplateOf(object); template != nil {
		return &template.Spec
	}
	switch o := object.(type) {
	case *corev1.Pod:
		return &o.Spec
	case *unstructured.Unstructured:
		if r, err := rollouts.ReadRollout(o); err == nil {
			return &r.Template.Spec // empty if the Rollout refers to a Deployment
		}
	}
	return nil
}

// RevisionOf returns the hash that tells the revisions of a workload apart.
func RevisionOf(p *corev1.Pod) string {
	return cmp.Or(p.Labels[appsv1.DefaultDeploymentUniqueLabelKey], p.Labels[rollouts.PodHashLabel], p.Labels[appsv1.ControllerRevisionHashLabelKey])
}

// OwnerOfStep returns the Rollout of a step.
func OwnerOfStep(s rollouts.Step) Owner {
	return Owner{Kind: rollouts.Kind, Namespace: s.Namespace, Name: s.Rollout}
}

// SetOfStep returns the ReplicaSet that the pods of a step belong to.
func SetOfStep(s rollouts.Step) Owner {
	return Owner{Kind: ReplicaSetKind, Namespace: s.Namespace, Name: s.Rollout + "-" + s.Hash}
}

// IsMadeAgain reports whether the owner of a pod surely makes another one once this is evicted.
func IsMadeAgain(p *corev1.Pod) bool {
	owner := metav1.GetControllerOf(p)
	return owner != nil && KindOf(owner.Kind).Replaces
}

// Moves reports whether a pod is to run on another node once its own is drained. Pods of DaemonSets,
// static pods and those that only bring images belong to their node.
func Moves(p *corev1.Pod) bool {
	_, static := p.Annotations[corev1.MirrorPodAnnotationKey]
	owner := metav1.GetControllerOf(p)
	eachNode := owner != nil && KindOf(owner.Kind).EachNode
	return !static && !eachNode && !inspect.OnlyPulls(p) && !inspect.Finished(p)
}

// IsOfCI reports whether pods of such an owner run CI jobs. Pods without an owner do: GitLab Runner
// and Jenkins make such pods.
func IsOfCI(owner *metav1.OwnerReference) bool {
	if owner == nil {
		return true
	}
	group, _, _ := strings.Cut(owner.APIVersion, "/")
	return slices.Contains([]string{
		"actions.github.com/EphemeralRunner", // of GitHub's actions-runner-controller
		"actions.summerwind.dev/Runner",      // of the same before runner scale sets
		"tekton.dev/TaskRun", "argoproj.io/Workflow",
	}, group+"/"+owner.Kind)
}

// ControllerLabels returns the keys of the labels that controllers add to those of a template.
func ControllerLabels() []string {
	return []string{
		appsv1.DefaultDeploymentUniqueLabelKey, appsv1.ControllerRevisionHashLabelKey, rollouts.PodHashLabel,
		appsv1.StatefulSetPodNameLabel, appsv1.PodIndexLabel, templateGenerationLabel,
	}
}

// SortedOwners returns the keys of a map by namespace, kind and name.
func SortedOwners[V any](owners map[Owner]V) []Owner {
	return slices.SortedFunc(maps.Keys(owners), func(a, b Owner) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
}
