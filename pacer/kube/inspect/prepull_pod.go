package inspect

import (
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/pullpod"
)

// The pull for a held deletion waits in the queue as a stand-in, a gated pod that exists only in the tracker. When the engine
// releases it, the controller creates the same pod on its node. So nothing is created while the quota is short, and the queue works
// without the permission to create pods.

// standInUID tells a stand-in from the real pod of the same name.
const standInUID = "stand-in"

// IsStandIn reports whether a pod stands for the pull of a held deletion, and does not exist in the cluster.
func IsStandIn(p *corev1.Pod) bool { return p.UID == standInUID }

// StandInFor returns the ID of the stand-in for which a pre-pull pod was created.
func StandInFor(p *corev1.Pod) core.PodID {
	return PodID(&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: p.Namespace, Name: p.Name, UID: standInUID}})
}

// PullStandIn returns the stand-in that pulls the images of a replacement to a node.
func PullStandIn(kept *corev1.Pod, next *corev1.PodSpec, mark v1alpha1.DeletionMark, until time.Time, attempt int) *corev1.Pod {
	var images []string
	always := map[string]bool{}
	pulled := map[string]bool{}
	for _, c := range ImageUsers(next) {
		if c.Image != "" && !slices.Contains(images, c.Image) {
			images = append(images, c.Image)
		}
		always[c.Image] = always[c.Image] || c.ImagePullPolicy == corev1.PullAlways
		pulled[c.Image] = pulled[c.Image] || c.ImagePullPolicy != corev1.PullNever
	}
	pod := pullpod.For(next, mark.Node, images)
	for i := range pod.Spec.Containers {
		switch c := &pod.Spec.Containers[i]; {
		case always[c.Image]: // the replacement will ask the registry, so it must answer
			c.ImagePullPolicy = corev1.PullAlways
		case !pulled[c.Image]: // only the kubelet knows all images of its node
			c.ImagePullPolicy = corev1.PullNever
		}
	}
	pod.Namespace = kept.Namespace
	identity := []string{string(kept.UID), mark.Revision, mark.Node, strconv.Itoa(attempt)} // the pod of the last attempt may still exist
	pod.Name = prePullPrefix + strings.TrimRight(kept.Name[:min(len(kept.Name), 36)], "-.") + "-" + Digest(identity)
	pod.UID = standInUID
	pod.CreationTimestamp = metav1.NewTime(mark.Since)
	pod.Labels[v1alpha1.LabelPullsFirst] = "true"
	pod.Labels[v1alpha1.LabelPrePull] = "" // people exempt pre-pull pods from their webhooks by this label
	pod.Labels[appsv1.ControllerRevisionHashLabelKey] = mark.Revision
	pod.Labels["velero.io/exclude-from-backup"] = "true" // a restore would drop its owner, and nobody would delete it
	// cluster-autoscaler would look for another node for it, find none, and never remove this one.
	pod.Annotations["cluster-autoscaler.kubernetes.io/daemonset-pod"] = "true"
	// The garbage collector removes it with the kept pod, even if Pace is gone by then.
	pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: kept.Name, UID: kept.UID, Controller: new(true)}}
	pod.Spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: v1alpha1.Gate}}
	gate.MarkHeld(pod, until)
	return pod
}

// aheadValue is that of [v1alpha1.LabelPullsFirst] on a pod for which no deletion waits.
const aheadValue = "ahead"

// AheadStandIn is [PullStandIn] for a node that pulls ahead. The pod belongs to any outdated pod of the rollout.
func AheadStandIn(outdated *corev1.Pod, next *corev1.PodSpec, mark v1alpha1.DeletionMark, until time.Time) *corev1.Pod {
	pod := PullStandIn(outdated, next, mark, until, 0) // the attempts of a hold count from 1
	pod.Labels[v1alpha1.LabelPullsFirst] = aheadValue
	return pod
}

// PullsAhead reports whether a pod is such a stand-in, or the pod that was created for one.
func PullsAhead(p *corev1.Pod) bool {
	return PullsFirst(p) && p.Labels[v1alpha1.LabelPullsFirst] == aheadValue
}

const (
	// CheckValue is that of [v1alpha1.LabelPullsFirst] on a pod that checks whether its node can still pull an image.
	CheckValue = "check"
	// CheckPodPrefix begins the names of those pods.
	CheckPodPrefix = "pace-audit-"
)

// ChecksImage reports whether a pod is one of those. It belongs to no hold, and need not have an owner.
func ChecksImage(p *corev1.Pod) bool {
	return p.Labels[v1alpha1.LabelPullsFirst] == CheckValue && strings.HasPrefix(p.Name, CheckPodPrefix)
}

// PrePullPod returns the pod to create for a stand-in that was released. It names its node, because it requests nothing and must also
// start on a node that is cordoned.
func PrePullPod(standIn *corev1.Pod, mark v1alpha1.ReleaseMark) *corev1.Pod {
	pod := standIn.DeepCopy()
	pod.UID = ""
	pod.CreationTimestamp = metav1.Time{}
	pod.Spec.NodeName = TargetOf(pod)
	gate.Release(pod, gate.ReleaseOptions{Mark: mark})
	delete(pod.Annotations, v1alpha1.AnnotationHoldUntil)
	return pod
}

// KeptPodOf returns the pod for whose replacement a pod pulls first.
func KeptPodOf(prePullPod *corev1.Pod) core.PodID {
	owner := metav1.GetControllerOfNoCopy(prePullPod)
	return PodID(&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: prePullPod.Namespace, Name: owner.Name, UID: owner.UID}})
}

// RunsPrePulls reports whether a node can run a pre-pull pod at all. Windows needs fields that the pod does not have, and a
// serverless node shares no images between pods.
func RunsPrePulls(n *corev1.Node) bool {
	serverless := n.Labels["eks.amazonaws.com/compute-type"] == "fargate" || n.Labels["type"] == "virtual-kubelet"
	return !serverless && n.Labels[corev1.LabelOSStable] != string(corev1.Windows)
}

const prePullPrefix = "pre-pull-"

// KeptPodName returns the name of the pod for whose replacement a pod of some name pulls, or its beginning if that is long. Any
// other name stays as it is.
func KeptPodName(name string) string {
	rest, has := strings.CutPrefix(name, prePullPrefix)
	if end := len(rest) - len("-"+Digest(nil)); has && end > 0 && rest[end] == '-' {
		return rest[:end]
	}
	return name
}
