package differential

import (
	"fmt"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// This file renders the parts of a scenario as the objects that people write. It reads the scenario and the model, and nothing
// of simulate/policy: a mistake there must not be repeated here.

// clock returns the time of day of a moment in a run. Runs begin with the year 2026.
func clock(sinceStart time.Duration) time.Time {
	return time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC).Add(sinceStart)
}

// timestamp returns a moment as the API server stores it, in whole seconds.
func timestamp(sinceStart time.Duration) metav1.Time {
	return metav1.NewTime(clock(sinceStart).Truncate(time.Second))
}

// rulesOf returns the PullBudget and the PacePolicy of a new installation.
func rulesOf(spec *scenario.Spec) (*ruleset.Rules, error) {
	budget := v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: budgetName}}
	budget.Spec.Registry = spec.Registries[0].Host
	policy := v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: "default"}, Spec: spec.Policies[0].Pace.Policy}
	policy.Spec.Nodes = v1alpha1.InstalledNodes()
	return ruleset.NewRules([]v1alpha1.PullBudget{budget}, []v1alpha1.PacePolicy{policy})
}

const budgetName = "hub"

func namespaceObject(name string) *corev1.Namespace {
	labels := map[string]string{corev1.LabelMetadataName: name, v1alpha1.LabelPace: v1alpha1.LabelPaceEnabled}
	return &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: labels}}
}

func imageReference(spec *scenario.Spec, id model.ImageID) string {
	return spec.Registries[0].Host + "/" + spec.Images[id].Name + imageTag
}

// nodeObject returns a ready node that lists all images that it has now.
func nodeObject(w *model.World, id model.NodeID) *corev1.Node {
	spec := w.Spec()
	node := w.Node(id)
	name := nodeName(id)
	out := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(name)}}
	out.Spec.Unschedulable = node.Cordoned
	out.Labels = poolLabels(&spec.NodePools[node.Pool])
	out.Labels[corev1.LabelHostname] = name
	out.Labels[corev1.LabelTopologyZone] = node.ZoneName
	if node.Joined >= 0 {
		out.CreationTimestamp = timestamp(node.Joined)
	}
	places := resource.NewQuantity(int64(spec.NodePools[node.Pool].PodsPerNode), resource.DecimalSI)
	out.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: *places}
	out.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	for image := range model.ImageID(len(spec.Images)) {
		if w.Holds(id, image) {
			listed := corev1.ContainerImage{Names: []string{imageReference(spec, image)}, SizeBytes: w.ImageSize(image)}
			out.Status.Images = append(out.Status.Images, listed)
		}
	}
	return out
}

// templateOf returns the pod template of a workload's revision.
func templateOf(w *model.World, id model.WorkloadID, revision int32) corev1.PodTemplateSpec {
	workload := &w.Spec().Workloads[id]
	out := corev1.PodTemplateSpec{}
	out.Labels = map[string]string{"app": workload.Name}
	out.Spec.Priority = new(workload.Priority)
	out.Spec.NodeSelector = workload.NodeSelector
	for _, c := range workload.TopologySpreadConstraints {
		out.Spec.TopologySpreadConstraints = append(out.Spec.TopologySpreadConstraints, corev1.TopologySpreadConstraint{
			TopologyKey:       string(c.TopologyKey),
			MaxSkew:           int32(c.MaxSkew),
			WhenUnsatisfiable: corev1.UnsatisfiableConstraintAction(c.WhenUnsatisfiable),
			LabelSelector:     &metav1.LabelSelector{MatchLabels: map[string]string{"app": workload.Name}},
		})
	}
	if workload.DoNotDisrupt {
		out.Annotations = map[string]string{"karpenter.sh/do-not-disrupt": "true"}
	}
	if workload.LocalStorage {
		out.Spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}}
	}
	images := w.Images(id, revision) // one for each container, because they all differ
	for i, c := range workload.AllContainers() {
		container := corev1.Container{Name: c.Name, Image: imageReference(w.Spec(), images[i]), ImagePullPolicy: corev1.PullPolicy(c.ImagePullPolicy)}
		if i >= len(workload.InitContainers) {
			out.Spec.Containers = append(out.Spec.Containers, container)
			continue
		}
		if workload.InitContainers[i].RestartPolicy == scenario.RestartAlways {
			container.RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
		}
		out.Spec.InitContainers = append(out.Spec.InitContainers, container)
	}
	return out
}

func workloadMeta(workload *scenario.Workload) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: workload.Namespace, Name: workload.Name, UID: types.UID(workload.Name)}
}

func controlledBy(kind, name string) []metav1.OwnerReference {
	return []metav1.OwnerReference{{Kind: kind, Name: name, UID: types.UID(name), Controller: new(true)}}
}

func jobObject(w *model.World, id model.WorkloadID) *batchv1.Job {
	out := &batchv1.Job{ObjectMeta: workloadMeta(&w.Spec().Workloads[id])}
	out.Spec.Parallelism = new(int32(w.Workload(id).Replicas))
	out.Spec.Template = templateOf(w, id, 0)
	if deadline := w.Spec().Workloads[id].Deadline; deadline > 0 {
		out.Spec.ActiveDeadlineSeconds = new(int64(deadline.Seconds()))
	}
	return out
}

// deploymentState is all that changes in a Deployment.
type deploymentState struct {
	revision int32
	replicas int
	number   int  // its revision annotation
	complete bool // its last rollout is
}

func deploymentObject(w *model.World, id model.WorkloadID, state deploymentState) *appsv1.Deployment {
	workload := &w.Spec().Workloads[id]
	out := &appsv1.Deployment{ObjectMeta: workloadMeta(workload)}
	metav1.SetMetaDataAnnotation(&out.ObjectMeta, "deployment.kubernetes.io/revision", strconv.Itoa(state.number))
	out.Spec.Replicas = new(int32(state.replicas))
	out.Spec.Template = templateOf(w, id, state.revision)
	out.Spec.Strategy.Type = appsv1.RollingUpdateDeploymentStrategyType
	out.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{
		MaxSurge:       bound(workload.Strategy.MaxSurge),
		MaxUnavailable: bound(workload.Strategy.MaxUnavailable),
	}
	progress := appsv1.DeploymentCondition{Type: appsv1.DeploymentProgressing, Status: corev1.ConditionTrue, Reason: "ReplicaSetUpdated"}
	if state.complete {
		progress.Reason = "NewReplicaSetAvailable"
	}
	out.Status.Conditions = []appsv1.DeploymentCondition{progress}
	return out
}

func bound(p scenario.Portion) *intstr.IntOrString {
	if p.Percent {
		return new(intstr.FromString(fmt.Sprintf("%d%%", p.Number)))
	}
	return new(intstr.FromInt(p.Number))
}

// replicaSetState is all that changes in a ReplicaSet.
type replicaSetState struct {
	created time.Duration
	number  int // its revision annotation
	earlier int // its first number, if it has another now; 0: none
	wanted  int
	live    int
	ready   int
}

func replicaSetName(workload *scenario.Workload, revision int32) string {
	return workload.Name + "-" + templateHash(revision)
}

func replicaSetObject(w *model.World, id model.WorkloadID, revision int32, state replicaSetState) *appsv1.ReplicaSet {
	workload := &w.Spec().Workloads[id]
	out := &appsv1.ReplicaSet{ObjectMeta: metav1.ObjectMeta{Namespace: workload.Namespace, Name: replicaSetName(workload, revision)}}
	out.CreationTimestamp = timestamp(state.created)
	out.OwnerReferences = controlledBy("Deployment", workload.Name)
	out.Annotations = map[string]string{"deployment.kubernetes.io/revision": strconv.Itoa(state.number)}
	if state.earlier > 0 {
		out.Annotations["deployment.kubernetes.io/revision-history"] = strconv.Itoa(state.earlier)
	}
	out.Spec.Replicas = new(int32(state.wanted))
	out.Spec.Template = templateOf(w, id, revision)
	out.Status.Replicas = int32(state.live)
	out.Status.ReadyReplicas = int32(state.ready)
	return out
}

// podObject returns a pod as its controller creates it.
func podObject(w *model.World, id model.PodID) *corev1.Pod {
	pod := w.Pod(id)
	workload := &w.Spec().Workloads[pod.Workload]
	template := templateOf(w, pod.Workload, pod.Revision)
	out := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	out.Namespace = workload.Namespace
	out.Name = podName(id)
	out.UID = types.UID(out.Name)
	out.CreationTimestamp = timestamp(pod.Created)
	if workload.Kind == scenario.Job {
		out.OwnerReferences = controlledBy("Job", workload.Name)
		return out
	}
	if workload.Kind == scenario.StatefulSet {
		out.Name = fmt.Sprint(workload.Name, "-", id)
		out.OwnerReferences = controlledBy("StatefulSet", workload.Name)
		out.OwnerReferences[0].APIVersion = appsv1.SchemeGroupVersion.String()
		out.Labels[appsv1.StatefulSetRevisionLabel] = templateHash(pod.Revision)
		return out
	}
	out.OwnerReferences = controlledBy("ReplicaSet", replicaSetName(workload, pod.Revision))
	out.Labels[appsv1.DefaultDeploymentUniqueLabelKey] = templateHash(pod.Revision)
	return out
}

// pullEventObject returns a kubelet's Event Pulling or Pulled, in the words of Kubernetes 1.37.
func pullEventObject(w *model.World, p *corev1.Pod, e model.Event) *corev1.Event {
	image := imageReference(w.Spec(), e.Image)
	out := &corev1.Event{Type: corev1.EventTypeNormal, Reason: "Pulling", Message: fmt.Sprintf("Pulling image %q", image)}
	out.Namespace = p.Namespace
	out.InvolvedObject = corev1.ObjectReference{Kind: "Pod", Namespace: p.Namespace, Name: p.Name, UID: p.UID}
	out.Source = corev1.EventSource{Component: "kubelet", Host: nodeName(e.Node)}
	if e.Kind == model.PullReported {
		took := e.Took.Truncate(time.Millisecond)
		out.Reason = "Pulled"
		out.Message = fmt.Sprintf("Successfully pulled image %q in %v (%v including waiting). Image size: %d bytes.", image, took, took, w.ImageSize(e.Image))
	}
	return out
}
