package workload

import (
	"cmp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/internal/rollouts"
)

var kinds = [...]Kind{
	{Name: DaemonSetKind, Short: "ds", Group: "apps", Object: &appsv1.DaemonSet{}, Watched: true, EachNode: true, Replaces: true},
	{Name: DeploymentKind, Short: "deploy", Group: "apps", Object: &appsv1.Deployment{}, Watched: true,
		HashLabel: appsv1.DefaultDeploymentUniqueLabelKey, Hold: HeldSingly, Eventful: true, Serves: true},
	{Name: ReplicaSetKind, Short: "rs", Group: "apps", Object: &appsv1.ReplicaSet{}, Watched: true, Replaces: true},
	{Name: JobKind, Short: "job", Group: "batch", Object: &batchv1.Job{}, Watched: true, Hold: HeldSingly, Eventful: true},
	{Name: CronJobKind, Short: "cronjob", Also: "cj", Group: "batch"},
	{Name: StatefulSetKind, Short: "sts", Group: "apps", Object: &appsv1.StatefulSet{}, Watched: true, Hold: Led, Serves: true, Replaces: true},
	// OpenShift's DeploymentConfigs run their pods by these, and give a release up after a deadline: so no pod waits.
	{Name: "ReplicationController", Short: "rc", Hold: Led, Serves: true, Replaces: true},
	// A Rollout waits at its analysis steps, and its pods never do.
	{Name: rollouts.Kind, Short: "rollout", Group: "argoproj.io", Object: rollouts.New(rollouts.Kind), HashLabel: rollouts.PodHashLabel, Hold: Led, Eventful: true, Serves: true},
	// A pod without an owner is its own workload. CI runners make such pods.
	{Name: PodKind, Short: "pod", Also: "po", Object: &corev1.Pod{}, Hold: HeldSingly},
}

// Kinds returns the table of workload kinds. The controller takes in changes of watched kinds in
// this order. A new kind begins with a line here.
func Kinds() []Kind { return slices.Clone(kinds[:]) }

// KindOf returns the kind with that name. Of a kind that is not in the table only the name is known.
func KindOf(name string) Kind {
	for i := range kinds {
		if kinds[i].Name == name {
			return kinds[i]
		}
	}
	return Kind{Name: name}
}

// Owner is a workload, as people know it.
type Owner struct {
	Kind, Namespace, Name string
}

// String returns "Kind/namespace/name".
func (o Owner) String() string { return o.Kind + "/" + o.Namespace + "/" + o.Name }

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
	for i := range kinds {
		hash := p.Labels[kinds[i].HashLabel]
		if name, ok := strings.CutSuffix(ref.Name, "-"+hash); ok && hash != "" && name != "" {
			return Owner{Kind: kinds[i].Name, Namespace: p.Namespace, Name: name}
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
	eachNode := owner != nil && owner.Kind == DaemonSetKind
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
