package cluster

import (
	"cmp"
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

func PodsOf(ctx context.Context, c client.Reader, namespace string, owner Target) ([]corev1.Pod, error) {
	return List(ctx, c, "pods", &corev1.PodList{}, func(p *corev1.Pod) bool {
		return OwnerOf(p) == owner.String() && p.DeletionTimestamp == nil
	}, client.InNamespace(namespace))
}

// HeldPods lists the gated pods, oldest first; namespace "" is all. A pod that pulls first belongs to a held deletion, and is left
// out, as are the running pods of [KeptPods].
func HeldPods(ctx context.Context, c client.Reader, namespace string) ([]corev1.Pod, error) {
	return heldObjects(ctx, c, "pods", &corev1.PodList{}, namespace, func(p *corev1.Pod) bool { return gate.Gated(p) && !inspect.PullsFirst(p) })
}

func heldObjects[T any, P object[T]](ctx context.Context, c client.Reader, noun string, empty client.ObjectList, namespace string, matches func(P) bool) ([]T, error) {
	list, err := List(ctx, c, noun, empty, func(obj P) bool { return matches(obj) && obj.GetDeletionTimestamp() == nil },
		client.InNamespace(namespace), client.MatchingLabels{v1alpha1.LabelHeld: "true"})
	slices.SortFunc(list, func(x, y T) int {
		a, b := P(&x), P(&y)
		return cmp.Or(a.GetCreationTimestamp().Compare(b.GetCreationTimestamp().Time), cmp.Compare(a.GetNamespace(), b.GetNamespace()), cmp.Compare(a.GetName(), b.GetName()))
	})
	return list, err
}

// Groups counts held pods by workload and reason. The groups are sorted by namespace, workload and reason.
func Groups(pods []corev1.Pod) []view.HeldGroup {
	holds := make([]view.HeldGroup, len(pods))
	for i := range pods {
		holds[i] = HoldOf(&pods[i])
	}
	return view.MergeHeld(holds)
}

// awaitedPulls describes a hold from the held object alone, until the controller has recorded the reason.
func awaitedPulls(obj client.Object) string {
	spec := workload.PodsIn(obj)
	if spec == nil {
		return "waiting for Pace to admit the image pulls of its DaemonSets"
	}
	var registries []string
	for _, pull := range inspect.Pulls(spec) {
		registries = lists.AppendNew(registries, wording.Registry(pull.Host))
	}
	if len(registries) == 0 {
		return "waiting for Pace to admit its image pulls"
	}
	return "waiting for Pace to admit its image pulls from " + prose.Few(registries, 3)
}

// holdReason reads why an object is held from its annotation, which has the form "Reason: message".
func holdReason(obj client.Object) (reason, message string) {
	reason, message, known := strings.Cut(obj.GetAnnotations()[v1alpha1.AnnotationHoldReason], ": ")
	if !known {
		return "", awaitedPulls(obj)
	}
	return reason, message
}

// HeldNode reads the hold of a node. It returns false if the node does not have Pace's taint.
func HeldNode(n *corev1.Node) (view.HeldNode, bool) {
	i := slices.IndexFunc(n.Spec.Taints, isOurTaint)
	if i < 0 {
		return view.HeldNode{}, false
	}
	h := view.HeldNode{Name: n.Name, Since: n.CreationTimestamp.Time, Until: gate.HoldUntil(n)}
	if added := n.Spec.Taints[i].TimeAdded; added != nil {
		h.Since = added.Time
	}
	h.Reason, h.Message = holdReason(n)
	for _, c := range n.Status.Conditions { // a condition is newer than the annotation
		if c.Type == v1alpha1.ConditionPullBudgetGranted && c.Status == corev1.ConditionFalse && c.Reason != "" {
			h.Reason, h.Message = c.Reason, c.Message
		}
	}
	h.Message, h.Expected = wording.Untimed(h.Message)
	return h, true
}

func HeldNodes(ctx context.Context, c client.Reader) ([]view.HeldNode, error) {
	nodes, err := List(ctx, c, "nodes", &corev1.NodeList{}, gate.NodeHeld)
	return lists.Map(nodes, func(n corev1.Node) view.HeldNode {
		h, _ := HeldNode(&n)
		return h
	}), err
}

// Hold is the hold of one pod.
type Hold = view.HeldGroup

// HoldOf reads the hold of a gated pod. Its Reason is empty until the controller has written one.
func HoldOf(pod *corev1.Pod) Hold {
	hold := Hold{Namespace: pod.Namespace, Workload: OwnerOf(pod), Pods: 1, Since: pod.CreationTimestamp.Time, Until: gate.HoldUntil(pod)}
	for _, c := range pod.Status.Conditions {
		if c.Type == v1alpha1.ConditionHeld && c.Status == corev1.ConditionTrue && c.Reason != "" {
			hold.Reason, hold.Said = c.Reason, c.LastTransitionTime.Time
			hold.Message, hold.Expected = wording.Untimed(c.Message)
		}
	}
	if hold.Reason == "" {
		hold.Message = awaitedPulls(pod)
	}
	return hold
}

// ReleaseOf reads why and when an object was released. It returns false if the object has no such mark.
func ReleaseOf(obj client.Object) (v1alpha1.ReleaseMark, bool) {
	text, ok := obj.GetAnnotations()[v1alpha1.AnnotationRelease]
	if !ok {
		return v1alpha1.ReleaseMark{}, false
	}
	mark, err := v1alpha1.ParseReleaseMark(text)
	if err != nil {
		mark.Reason = "Unreadable"
	}
	return mark, true
}
