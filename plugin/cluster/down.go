package cluster

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

const (
	// ordinaryStart is how long a pod may take to pull before that counts as waiting.
	ordinaryStart = 30 * time.Second
	// fewWorkloads is how many workloads of a kind are read one by one. For more, one list is faster.
	fewWorkloads = 20
)

type workloadKey struct {
	namespace string
	target    Target
}

// DownSearch finds the services that are down because of a pull. It reads only Pending pods and their workloads, because a large
// cluster has tens of thousands of others.
type DownSearch struct {
	Client client.Reader
	// Namespace is where to look; "" is all.
	Namespace string
	Now       time.Time
	// Pods has at least the Pending pods.
	Pods []corev1.Pod
	// HoldOf returns the hold of a gated pod.
	HoldOf func(*corev1.Pod) Hold
	// Blocked are the workloads that wait for a registry that is down. They include Running pods whose restart needs a pull.
	Blocked []view.Blocked
}

// Find returns the services that are down, first those whose pulls fail, and then those that have waited longest.
func (s DownSearch) Find(ctx context.Context) ([]view.Down, error) {
	waiting := s.waitingPods()
	workloads, err := s.readWorkloads(ctx, slices.Collect(maps.Keys(waiting)))
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(workloads, func(_ workloadKey, w client.Object) bool { return missingPods(w) == 0 })
	pulling, err := s.runningPulls(ctx, workloads, waiting)
	if err != nil {
		return nil, err
	}
	var all []view.Down
	for key, workload := range workloads {
		if down, isDown := s.describe(key, workload, waiting[key], pulling); isDown {
			all = append(all, down)
		}
	}
	slices.SortFunc(all, func(a, b view.Down) int {
		return cmp.Or(compareCauses(a, b), a.Since.Compare(b.Since), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Workload, b.Workload))
	})
	return all, nil
}

// compareCauses puts first what needs a person most.
func compareCauses(a, b view.Down) int {
	order := []string{view.DownFailing, view.DownHeld, view.DownPulling, ""}
	return cmp.Compare(slices.Index(order, a.Cause), slices.Index(order, b.Cause))
}

func isService(kind Kind) bool {
	return kind == Deployment || kind == StatefulSet || kind == DaemonSet || kind == Rollout
}

// PendingPods returns the Pending pods of a namespace, or of all if it is empty.
func PendingPods(ctx context.Context, c client.Reader, namespace string) ([]corev1.Pod, error) {
	return List(ctx, c, "pods", &corev1.PodList{}, func(*corev1.Pod) bool { return true },
		client.InNamespace(namespace), client.MatchingFields{"status.phase": string(corev1.PodPending)})
}

// waitingPods returns the pods of services that may wait for a pull.
func (s DownSearch) waitingPods() map[workloadKey][]*corev1.Pod {
	waiting := map[workloadKey][]*corev1.Pod{}
	for i := range s.Pods {
		pod := &s.Pods[i]
		if pod.Status.Phase != corev1.PodPending || cmp.Or(s.Namespace, pod.Namespace) != pod.Namespace {
			continue
		}
		owner := workload.OwnerOf(pod)
		if isService(Kind(owner.Kind)) && pod.DeletionTimestamp == nil && (gate.Gated(pod) || inspect.PullFails(pod) || s.startsSlowly(pod)) {
			key := workloadKey{pod.Namespace, Target{Kind(owner.Kind), owner.Name}}
			waiting[key] = append(waiting[key], pod)
		}
	}
	for _, b := range s.Blocked {
		target, err := ParseTarget(b.Workload)
		if key := (workloadKey{b.Namespace, target}); err == nil && b.Waiting > 0 && isService(target.Kind) && waiting[key] == nil {
			waiting[key] = nil
		}
	}
	return waiting
}

// startsSlowly reports whether a pod has a node, and should have started by now. Only Events tell whether it waits for a pull.
func (s DownSearch) startsSlowly(pod *corev1.Pod) bool {
	return pod.Spec.NodeName != "" && !inspect.Started(pod) && !inspect.PullFails(pod) && s.Now.Sub(pod.CreationTimestamp.Time) > ordinaryStart
}

// readWorkloads returns those of the workloads that exist.
func (s DownSearch) readWorkloads(ctx context.Context, keys []workloadKey) (map[workloadKey]client.Object, error) {
	found := map[workloadKey]client.Object{}
	emptyLists := map[Kind]client.ObjectList{Deployment: &appsv1.DeploymentList{}, StatefulSet: &appsv1.StatefulSetList{}, DaemonSet: &appsv1.DaemonSetList{}, Rollout: workload.NewRollouts()}
	for kind, list := range emptyLists {
		wanted := map[workloadKey]bool{}
		for _, key := range lists.Filter(keys, func(key workloadKey) bool { return key.target.Kind == kind }) {
			wanted[key] = true
		}
		add := func(obj client.Object) {
			if key := (workloadKey{obj.GetNamespace(), Target{kind, obj.GetName()}}); wanted[key] {
				found[key] = obj
			}
		}
		var err error
		if len(wanted) > fewWorkloads {
			err = Each(ctx, s.Client, list, add, client.InNamespace(s.Namespace))
		} else {
			err = s.getEach(ctx, wanted, add)
		}
		if err != nil {
			return nil, fmt.Errorf("reading workloads of kind %s: %w", kind, err)
		}
	}
	return found, nil
}

func (s DownSearch) getEach(ctx context.Context, keys map[workloadKey]bool, visit func(client.Object)) error {
	for key := range keys {
		obj, err := Empty(key.target)
		if err == nil {
			err = s.Client.Get(ctx, client.ObjectKey{Namespace: key.namespace, Name: key.target.Name}, obj)
		}
		if err == nil {
			visit(obj)
		} else if !apierrors.IsNotFound(err) {
			return err
		}
	}
	return nil
}

// missingPods returns how many pods a service lacks if it is down: all that it wants, or for a DaemonSet those of the nodes without
// a ready pod. It returns 0 for a service that is up.
func missingPods(object client.Object) int {
	pods := workload.CountsOf(object)
	if rollout, isUntyped := object.(*unstructured.Unstructured); isUntyped {
		ready, _, _ := unstructured.NestedInt64(rollout.Object, "status", "readyReplicas")
		wanted, _, _ := unstructured.NestedInt64(rollout.Object, "status", "replicas")
		pods = workload.Counts{Wanted: int32(wanted), Ready: int32(ready)}
	}
	if _, isPerNode := workload.As[workload.PerNode](object); !isPerNode && pods.Ready > 0 {
		return 0
	}
	return int(max(pods.Wanted-pods.Ready, 0))
}

// containerKey names a container of a pod.
type containerKey struct {
	pod  types.UID
	name string
}

// runningPulls returns the containers whose pull has begun, as far as that matters for the workloads.
func (s DownSearch) runningPulls(ctx context.Context, workloads map[workloadKey]client.Object, waiting map[workloadKey][]*corev1.Pod) (map[containerKey]bool, error) {
	var namespaces []string
	for key := range workloads {
		if slices.ContainsFunc(waiting[key], s.startsSlowly) {
			namespaces = lists.AppendNew(namespaces, key.namespace)
		}
	}
	if len(namespaces) == 0 {
		return nil, nil
	}
	events, err := eventsWithReason(ctx, s.Client, namespaces, "Pulling")
	begun := map[containerKey]bool{}
	for _, event := range events {
		begun[containerKey{event.InvolvedObject.UID, inspect.ContainerIn(event.InvolvedObject.FieldPath)}] = true
	}
	if apierrors.IsForbidden(err) { // failing and held pods are still known
		return nil, nil
	}
	return begun, err
}

// describe returns why a workload that lacks pods is down, or false if no pull is the cause.
func (s DownSearch) describe(key workloadKey, workload client.Object, pods []*corev1.Pod, pulling map[containerKey]bool) (view.Down, bool) {
	var down view.Down
	var since time.Time
	count := 0
	slices.SortFunc(pods, func(a, b *corev1.Pod) int { return cmp.Compare(a.Name, b.Name) })
	for _, pod := range pods {
		next := s.causeOf(pod, pulling)
		if next.Cause == "" {
			continue
		}
		count++
		since = quota.Earlier(since, pod.CreationTimestamp.Time)
		if compareCauses(next, down) < 0 {
			down = next
			down.Command = replaceCommand(workload, pod)
		}
	}
	if i := slices.IndexFunc(s.Blocked, func(b view.Blocked) bool { return b.Namespace == key.namespace && b.Workload == key.target.String() }); count == 0 && i >= 0 {
		count = s.Blocked[i].Waiting
		down = view.Down{Cause: view.DownFailing, Registry: s.Blocked[i].Registry}
	}
	down.Namespace = key.namespace
	down.Workload = key.target.String()
	down.Since = since
	if key.target.Kind == DaemonSet { // with maxSurge, the node of a waiting pod may still run the old one
		down.Nodes = min(count, missingPods(workload))
	}
	return down, count > 0
}

// causeOf returns how a pod waits for a pull. The cause is empty if it waits for something else.
func (s DownSearch) causeOf(pod *corev1.Pod, pulling map[containerKey]bool) view.Down {
	if failing := inspect.Failing(pod); len(failing) > 0 {
		f := failing[0]
		return view.Down{Cause: view.DownFailing, Reason: string(f.Class), Image: string(f.Image), Registry: f.Host, Message: f.Message}
	}
	if gate.Gated(pod) {
		hold := s.HoldOf(pod)
		if hold.Reason == string(core.ForeignGate) || hold.Reason == string(core.WaitingForNode) {
			return view.Down{}
		}
		return view.Down{Cause: view.DownHeld, Reason: hold.Reason, Message: hold.Message, Expected: hold.Expected}
	}
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		waiting := ptr.Deref(status.State.Waiting, corev1.ContainerStateWaiting{}).Reason
		if (waiting == "ContainerCreating" || waiting == "PodInitializing") && pulling[containerKey{pod.UID, status.Name}] {
			return view.Down{Cause: view.DownPulling, Image: status.Image}
		}
	}
	return view.Down{}
}

// replaceCommand returns the command that replaces a failing pod of a StatefulSet whose template has changed since, as after a
// rollback. A StatefulSet does not replace a pod that never became ready.
func replaceCommand(object client.Object, pod *corev1.Pod) string {
	set, isOrdered := workload.As[workload.Ordered](object)
	if !isOrdered || !inspect.PullFails(pod) || set.NewestRevision() == "" || set.IsUpdated(pod) {
		return ""
	}
	// The selector keeps a command that is pasted late from deleting the next pod of that name.
	return shell.Command("kubectl delete pod -n %s --field-selector metadata.name=%s,status.phase=Pending", pod.Namespace, pod.Name)
}
