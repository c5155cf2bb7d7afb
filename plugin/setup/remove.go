package setup

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// Stage is a step of the removal.
type Stage int

// The stages in their order. The webhook goes first, so that nothing new is held. The failsafe goes with the rest. The
// CRDs only go if the user wants it.
const (
	StageWebhook Stage = iota
	StageController
	StageRest
	StageCRD
)

// StageOf returns in which stage an object is deleted.
func StageOf(obj *unstructured.Unstructured) Stage {
	switch kind := obj.GetKind(); {
	case obj.GetName() == manifests.PrePulls, // without this right the controller creates no more pods
		obj.GetName() == manifests.FailingHolds, // it holds deletions, as the webhook does
		obj.GetName() == manifests.Recreate,     // it holds scale-ups
		strings.Contains(kind, "Webhook"):       // the other admission policies stay for as long as the roles that they limit
		return StageWebhook
	case kind == "CustomResourceDefinition":
		return StageCRD
	case kind == "Deployment" && obj.GetName() != cluster.FailsafeName:
		return StageController
	}
	return StageRest
}

// WithoutFailsafe returns the objects that the failsafe does not need.
func WithoutFailsafe(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	return slices.DeleteFunc(slices.Clone(objects), func(obj *unstructured.Unstructured) bool {
		return obj.GetName() == cluster.FailsafeName || obj.GetName() == manifests.Updates || obj.GetKind() == "Namespace"
	})
}

// Delete deletes the objects of a stage, in the opposite order of applying them. It skips those that are gone.
func Delete(ctx context.Context, c client.Client, objects []*unstructured.Unstructured, stage Stage) ([]view.Applied, error) {
	var deleted []view.Applied
	for _, obj := range slices.Backward(objects) {
		if StageOf(obj) != stage {
			continue
		}
		err := c.Delete(ctx, obj.DeepCopy(), client.PropagationPolicy("Background"))
		switch {
		case apierrors.IsNotFound(err) || meta.IsNoMatchError(err):
			continue
		case err != nil:
			return deleted, fmt.Errorf("deleting %s %s: %w", obj.GetKind(), obj.GetName(), err)
		}
		deleted = append(deleted, Applied(obj, "deleted"))
	}
	return deleted, nil
}

// DropPrePulls deletes the pods that only bring images to nodes. Nobody waits for them.
func DropPrePulls(ctx context.Context, c client.Client) error {
	pods, err := cluster.List(ctx, c, "pre-pull pods", &corev1.PodList{}, inspect.OnlyPulls, client.HasLabels{v1alpha1.LabelPrePull})
	if err != nil {
		return err
	}
	first, err := cluster.FirstPullers(ctx, c, "")
	for _, pod := range append(pods, first...) {
		if err := c.Delete(ctx, &pod); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("deleting pod %s/%s: %w", pod.Namespace, pod.Name, err)
		}
	}
	return err
}

// EndDeletionHolds lets all held deletions pass, and returns how many there were. The change of its pod wakes each workload's
// controller, which may otherwise not try again for 1,000 s.
func EndDeletionHolds(ctx context.Context, c client.Client) (int, error) {
	pods, err := cluster.KeptPods(ctx, c, "")
	for i := range pods {
		pod := &pods[i]
		before := pod.DeepCopy()
		cluster.EndDeletionHold(pod, string(core.Override))
		if err := cluster.Patch(ctx, c, pod, client.MergeFrom(before)); client.IgnoreNotFound(err) != nil {
			return i, fmt.Errorf("releasing the deletion of pod %s/%s: %w", pod.Namespace, pod.Name, err)
		}
	}
	return len(pods), err
}

// AwaitStopped waits until all pods of the deleted controller have ended: they could still release something.
func AwaitStopped(ctx context.Context, c client.Reader, progressf func(format string, args ...any), pods ...client.ListOption) error {
	// 30 seconds are enough. If a node is lost, its pod stays in the API, but releases nothing.
	// Requests do not get that deadline: client-go's rate limiter would fail the last one with an error of its own.
	err := wait.PollUntilContextTimeout(ctx, poll, 30*time.Second, true, func(context.Context) (bool, error) {
		left, err := cluster.List[corev1.Pod](ctx, c, "the controller's pods", &corev1.PodList{}, nil, pods...)
		if len(left) > 0 {
			progressf("%s of the controller still terminating", prose.Plural(len(left), "pod"))
		}
		return len(left) == 0, err
	})
	if wait.Interrupted(err) && ctx.Err() == nil {
		return nil
	}
	return err
}

// Remains adds to left the webhooks and roles that still exist.
func Remains(ctx context.Context, c client.Reader, objects []*unstructured.Unstructured, left *view.Left) error {
	for _, obj := range objects {
		exists, err := Exists(ctx, c, obj)
		switch {
		case err != nil:
			return err
		case !exists:
		case StageOf(obj) == StageWebhook, strings.Contains(obj.GetKind(), "AdmissionPolicy"):
			left.Webhooks++
		case strings.Contains(obj.GetKind(), "Role"):
			left.Roles++
		}
	}
	return nil
}

// Exists reports whether an object exists and is not being deleted.
func Exists(ctx context.Context, c client.Reader, obj *unstructured.Unstructured) (bool, error) {
	current := &unstructured.Unstructured{}
	current.SetGroupVersionKind(obj.GroupVersionKind())
	err := c.Get(ctx, client.ObjectKeyFromObject(obj), current)
	if apierrors.IsNotFound(err) || meta.IsNoMatchError(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("looking for %s %s: %w", obj.GetKind(), obj.GetName(), err)
	}
	return current.GetDeletionTimestamp() == nil, nil
}

// Found lists what Pace has written on objects of others.
type Found struct {
	Left     view.Left
	Searched view.Searched
	Marked   []client.Object // copies of these objects
}

// Search looks for marks of Pace on every pod, node and workload of the cluster.
func Search(ctx context.Context, c client.Reader) (Found, error) {
	var found Found
	workloads := &found.Searched.Workloads
	for _, search := range []struct {
		kind  string
		list  client.ObjectList
		count *int
	}{
		{"pods", &corev1.PodList{}, &found.Searched.Pods}, {"nodes", &corev1.NodeList{}, &found.Searched.Nodes},
		{"deployments", &appsv1.DeploymentList{}, workloads},
		// The Deployment controller copies annotations to ReplicaSets, and `kubectl rollout undo` copies them back.
		{"replicasets", &appsv1.ReplicaSetList{}, workloads},
		{"statefulsets", &appsv1.StatefulSetList{}, workloads}, {"daemonsets", &appsv1.DaemonSetList{}, workloads}, {"jobs", &batchv1.JobList{}, workloads},
	} {
		err := cluster.Each(ctx, c, search.list, func(obj client.Object) {
			*search.count++
			removed := gate.Clean(obj.DeepCopyObject().(client.Object))
			if removed.Total() == 0 {
				return
			}
			found.Left.Gates += removed.Gates
			found.Left.Taints += removed.Taints
			found.Left.Pauses += removed.Restored
			found.Left.Annotations += removed.Marks
			found.Marked = append(found.Marked, obj.DeepCopyObject().(client.Object))
		})
		if err != nil {
			return found, fmt.Errorf("searching %s: %w", search.kind, err)
		}
	}
	return found, nil
}

// Sweep removes Pace's marks from objects. It skips those that somebody else has changed since the search: the next
// search finds them again.
func Sweep(ctx context.Context, c client.Client, marked []client.Object, sum *view.Uninstall) error {
	for _, obj := range marked {
		before := obj.DeepCopyObject().(client.Object)
		removed := gate.Clean(obj)
		err := cluster.PatchLocked(ctx, c, before, obj)
		if err == nil {
			err = clearStatus(ctx, c, obj)
		}
		switch {
		case apierrors.IsNotFound(err) || apierrors.IsConflict(err):
			continue
		case err != nil:
			return fmt.Errorf("cleaning %s/%s: %w", before.GetNamespace(), before.GetName(), err)
		}
		sum.Released += removed.Gates
		sum.Untainted += removed.Taints
		sum.Restored += removed.Restored
		sum.Stripped++
	}
	return nil
}

// clearStatus removes Pace's condition from a pod or node. Changes that others make at the same time stay.
func clearStatus(ctx context.Context, c client.Client, obj client.Object) error {
	before, removed := obj.DeepCopyObject().(client.Object), 0
	switch o := obj.(type) {
	case *corev1.Pod:
		removed = gate.Forget(o)
	case *corev1.Node:
		removed = gate.ForgetNode(o)
	}
	if removed == 0 {
		return nil
	}
	return c.Status().Patch(ctx, obj, client.StrategicMergeFrom(before), client.FieldOwner(cluster.FieldManager))
}

// Drip releases held pods a few at a time.
type Drip struct {
	Client client.Client
	Free   int64 // how many the first step releases; each later one releases one

	released []client.ObjectKey
}

// Step releases the oldest pods, or none while a registry refuses a pull of those before. It returns how many are still
// held.
func (d *Drip) Step(ctx context.Context, sum *view.Uninstall) (int, error) {
	held, err := cluster.HeldPods(ctx, d.Client, "")
	if err != nil {
		return 0, err
	}
	for _, key := range d.released {
		var pod corev1.Pod
		if err := d.Client.Get(ctx, key, &pod); client.IgnoreNotFound(err) != nil {
			return len(held), err
		}
		if slices.ContainsFunc(inspect.Failing(&pod), func(f inspect.PullFailure) bool { return f.Class == feedback.Throttled }) {
			return len(held), nil
		}
	}
	n := min(len(held), int(max(d.Free, 1)))
	d.Free = 0
	for i := range held[:n] {
		d.released = append(d.released, client.ObjectKeyFromObject(&held[i]))
		if err := Sweep(ctx, d.Client, []client.Object{&held[i]}, sum); err != nil {
			return len(held), err
		}
	}
	return len(held) - n, nil
}

// partOf is a label on every object in Pace's manifests.
const partOf = "app.kubernetes.io/part-of"

// gateTemplates is the kind of the templates with which steps of Argo Rollouts ask Pace.
var gateTemplates = schema.GroupVersionKind{Group: "argoproj.io", Version: "v1alpha1", Kind: "ClusterAnalysisTemplate"}

// Extras returns roles and gate templates of Pace that people have added to an installation.
func Extras(ctx context.Context, c client.Reader, known []*unstructured.Unstructured) ([]*unstructured.Unstructured, error) {
	var out []*unstructured.Unstructured
	rbac := rbacv1.SchemeGroupVersion
	for _, kind := range []schema.GroupVersionKind{rbac.WithKind("ClusterRole"), rbac.WithKind("ClusterRoleBinding"), gateTemplates} {
		found, err := madeByPace(ctx, c, kind)
		if err != nil {
			return nil, err
		}
		out = append(out, slices.DeleteFunc(found, func(obj *unstructured.Unstructured) bool {
			return slices.ContainsFunc(known, func(k *unstructured.Unstructured) bool {
				return k.GetKind() == kind.Kind && k.GetName() == obj.GetName()
			})
		})...)
	}
	return out, nil
}

// madeByPace lists the objects of a kind that come from Pace's manifests.
func madeByPace(ctx context.Context, c client.Reader, kind schema.GroupVersionKind) ([]*unstructured.Unstructured, error) {
	list, err := cluster.Objects(ctx, c, kind, client.MatchingLabels{partOf: "pullpace"})
	return lists.Map(list, func(obj unstructured.Unstructured) *unstructured.Unstructured { return &obj }), err
}

// ResumeDisruption lets Karpenter replace nodes again. It returns the number of NodePools in which Pace had stopped that.
func ResumeDisruption(ctx context.Context, c client.Client) (int, error) {
	pools, err := cluster.Objects(ctx, c, inspect.NodePoolKind())
	resumed := 0
	for i := range pools {
		pool := &pools[i]
		before := pool.DeepCopy()
		if !gate.ResumeDisruption(pool) {
			continue
		}
		if err := cluster.PatchLocked(ctx, c, before, pool); client.IgnoreNotFound(err) != nil {
			return resumed, fmt.Errorf("resuming the replacement of nodes in NodePool %s: %w", pool.GetName(), err)
		}
		resumed++
	}
	return resumed, err
}
