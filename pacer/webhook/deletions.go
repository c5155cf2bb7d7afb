package webhook

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/internal/packed"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/pacer/wording"
)

// reasonWouldHold is the reason of the Event about a deletion that Enforce mode would have held.
const reasonWouldHold = "WouldHoldDeletion"

// overdueAfter is how long after its deadline a hold ends without the controller, which may be unable to change the pod.
const overdueAfter = pullfirst.TriesWithin + time.Minute

// deletion denies the deletion of a running pod until its replacement can pull. The pod is marked first, so the controller, the
// failsafe and the plugin find every held deletion. When they end the hold, their change of the mark wakes the pod's owner.
func (w *Webhook) deletion(ctx context.Context, req admission.Request) admission.Response {
	var pod corev1.Pod
	if err := w.decoder.DecodeRaw(req.OldObject, &pod); err != nil {
		log.FromContext(ctx).Error(err, "pod not decoded, deletion admitted")
		return admission.Allowed("")
	}
	dryRun := req.DryRun != nil && *req.DryRun
	if dryRun || !kube.ByOwnController(req.UserInfo.Username, &pod) || !kube.Serves(&pod) || !w.mayHoldDeletions(pod.Namespace) {
		return admission.Allowed("")
	}
	rules := w.rules.Load()
	d := w.deletionOf(ctx, rules, req.UserInfo.Username, &pod)
	next, replaces := rules.ReplacementOf(d)
	if !replaces {
		return admission.Allowed("")
	}
	if mark, marked := gate.DeletionOf(&pod); marked && mark.Revision == next.Revision && next.Mode == v1alpha1.Enforce {
		overdue := mark.State != v1alpha1.DeletionFailing && w.Clock.Since(gate.HoldUntil(&pod)) > overdueAfter
		if mark.State == v1alpha1.DeletionReleased || gate.Kept(&pod) && overdue {
			return admission.Allowed("")
		}
		if gate.Kept(&pod) {
			return w.deny(&pod, next, mark)
		}
	}
	risk := w.riskOf(ctx, rules, d.Namespace, &pod, next, w.lacking(ctx, d, next))
	switch {
	case risk == "":
		return admission.Allowed("")
	case next.Mode != v1alpha1.Enforce:
		w.DeletionJudged(next.Mode, string(risk))
		w.Events.Eventf(d.Workload, nil, corev1.EventTypeWarning, reasonWouldHold, "Delete", "%s", wording.WouldHoldDeletion(string(risk)))
		return admission.Allowed("")
	}
	mark, err := w.keep(ctx, &pod, next, risk)
	if err != nil {
		log.FromContext(ctx).Error(err, "pod not marked, deletion admitted", "pod", client.ObjectKeyFromObject(&pod).String())
		return admission.Allowed("")
	}
	return w.deny(&pod, next, mark)
}

// mayHoldDeletions reports whether somebody would end a hold in a namespace.
func (w *Webhook) mayHoldDeletions(namespace string) bool {
	return w.Writer != nil && w.Ready(nil) == nil && w.Beating() && !w.suspensions.has(namespace)
}

// deletionOf returns what is known around a deletion. Its workload is nil if that cannot be read, or is of no concern.
func (w *Webhook) deletionOf(ctx context.Context, rules *kube.Rules, user string, pod *corev1.Pod) kube.Deletion {
	d := kube.Deletion{User: user, Pod: pod, Namespace: w.namespace(ctx, pod.Namespace), Node: w.fleet.NodeNamed(pod.Spec.NodeName)}
	owner := kube.OwnerOf(pod)
	if !slices.Contains([]string{"StatefulSet", "DaemonSet", "Deployment"}, owner.Kind) {
		return d
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	key := client.ObjectKey{Namespace: owner.Namespace, Name: owner.Name}
	empty := func() client.Object { return kube.KindOf(owner.Kind).Object.DeepCopyObject().(client.Object) }
	cached := empty()
	// Most deletions are those of rolling updates and scale-downs, and cost no request.
	if tryGet(ctx, w.Client, key, cached) && owner.Kind == "Deployment" {
		if _, mode := rules.PullFirst(cached, d.Namespace); mode == "" {
			return d
		}
	}
	// The controller may have read the new template a moment ago, before our cache has it.
	reader := cmp.Or(w.Live, w.Client)
	current := empty()
	if !tryGet(ctx, reader, key, current) {
		reader = w.Client
		current = cached
	}
	d.Workload = current
	if deployment, isDeployment := current.(*appsv1.Deployment); isDeployment && deployment.Spec.Selector != nil {
		var sets appsv1.ReplicaSetList
		if when, _ := rules.PullFirst(current, d.Namespace); when != v1alpha1.PullFirstNever {
			tryList(ctx, reader, &sets, client.InNamespace(owner.Namespace), client.MatchingLabels(deployment.Spec.Selector.MatchLabels))
		}
		d.Sets = sets.Items
	}
	return d
}

// lacking returns the images that must be downloaded for a replacement. For pods that are deleted together, it is those that any of
// their nodes lacks.
func (w *Webhook) lacking(ctx context.Context, d kube.Deletion, next kube.Replacement) []kube.Pull {
	if !next.FitsNode {
		return kube.Pulls(next.Spec)
	}
	nodes := []string{d.Node.Name}
	if deployment, isDeployment := d.Workload.(*appsv1.Deployment); isDeployment && deployment.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType {
		err := packed.Each(ctx, w.Client, func(sibling *corev1.Pod) {
			if ownerUID(sibling) == ownerUID(d.Pod) && sibling.Spec.NodeName != "" && !kube.Finished(sibling) {
				nodes = append(nodes, sibling.Spec.NodeName)
			}
		}, client.InNamespace(d.Pod.Namespace))
		if err != nil {
			log.FromContext(ctx).Error(err, "pods not listed, so only the node of this one is looked at")
		}
	}
	return w.fleet.Lacking(nodes, next.Spec)
}

// riskOf returns why the deletion for a replacement is held, or nothing. sibling is a pod of the workload.
func (w *Webhook) riskOf(ctx context.Context, rules *kube.Rules, ns *corev1.Namespace, sibling *corev1.Pod, next kube.Replacement, lacking []kube.Pull) pullfirst.Risk {
	invalid := slices.ContainsFunc(kube.ImageUsers(next.Spec), func(c corev1.Container) bool {
		_, _, valid := kube.NormalImage(c.Image)
		return !valid
	})
	facts := pullfirst.Deletion{
		Lacks:      invalid || len(lacking) > 0,
		Asks:       slices.ContainsFunc(kube.Pulls(next.Spec), func(p kube.Pull) bool { return p.Always }),
		Always:     next.When == v1alpha1.PullFirstAlways,
		Paused:     next.Paused,
		Waves:      next.Waves,
		OthersHeld: w.rollouts.holds(next) || len(lacking) > 0 && w.passes.siblingFails(sibling),
		Probe: func() pullfirst.Risk {
			if invalid {
				return pullfirst.ImageMissing
			}
			return w.probe(ctx, rules.Auditable(next.Spec, ns.Labels), kube.Pulls(next.Spec), lacking)
		},
		Covered: func() bool {
			var beat time.Time
			if w.Beat != nil {
				beat = w.Beat()
			}
			return w.rollouts.covers(w.Clock.Now(), beat, next, rules.NeedsOf(lacking, next.Spec, ns.Labels))
		},
	}
	if next.Owner.Kind == "Deployment" && facts.Lacks && !facts.OthersHeld {
		return w.rollouts.sharedRisk(w.Clock.Now(), next, facts.Judge)
	}
	return facts.Judge()
}

// probe asks the registries for all images that the replacement would request, at the same time.
func (w *Webhook) probe(ctx context.Context, images []kube.Budgeted, pulls, lacking []kube.Pull) pullfirst.Risk {
	risks := make([]pullfirst.Risk, min(len(images), maxImages))
	var asking sync.WaitGroup
	for i, image := range images[:len(risks)] {
		download := slices.ContainsFunc(lacking, func(p kube.Pull) bool { return p.Image == image.Image })
		if download || slices.ContainsFunc(pulls, func(p kube.Pull) bool { return p.Image == image.Image && p.Always }) {
			asking.Go(func() { risks[i] = w.Probe(ctx, image, download) })
		}
	}
	asking.Wait()
	return cmp.Or(risks...)
}

// keep marks a pod whose deletion is about to be denied.
func (w *Webhook) keep(ctx context.Context, pod *corev1.Pod, next kube.Replacement, risk pullfirst.Risk) (v1alpha1.DeletionMark, error) {
	now := w.Clock.Now().UTC().Truncate(time.Second)
	mark := v1alpha1.DeletionMark{Revision: next.Revision, Since: now, State: v1alpha1.DeletionQueued, Risk: string(risk)}
	before := pod.DeepCopy()
	before.UID = "" // the patch then names the UID, and fails on a newer pod of the same name
	gate.Keep(pod, mark, now.Add(next.MaxHold), wording.QueuedDeletion(string(risk)))
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	// The patch has only our keys, so it needs no lock. With one, a kubelet's write of the status would let the deletion pass.
	if err := w.Writer.Patch(ctx, pod.DeepCopy(), client.MergeFrom(before), client.FieldOwner(v1alpha1.FieldManager)); err != nil {
		return mark, fmt.Errorf("marking the pod: %w", err)
	}
	return mark, nil
}

// deny answers with 429, as a PodDisruptionBudget does. The pod's owner shows the message in an Event, and tries again.
func (w *Webhook) deny(pod *corev1.Pod, next kube.Replacement, mark v1alpha1.DeletionMark) admission.Response {
	w.DeletionJudged(next.Mode, string(pullfirst.KnownRisk(mark.Risk)))
	until := gate.HoldUntil(pod)
	if mark.State == v1alpha1.DeletionFailing {
		until = time.Time{}
	}
	_, why, _ := strings.Cut(pod.Annotations[v1alpha1.AnnotationHoldReason], ": ")
	response := admission.Denied(wording.DeniedDeletion(kube.KindOf(next.Owner.Kind).Short+"/"+next.Owner.Name, pod.Namespace, why, until))
	response.Result.Code = http.StatusTooManyRequests
	response.Result.Reason = metav1.StatusReasonTooManyRequests
	return response
}

// pullsFirst reports whether the deletions of a workload are held if that is needed.
func (w *Webhook) pullsFirst(ctx context.Context, workload client.Object) bool {
	rules := w.rules.Load()
	if rules == nil || w.Writer == nil {
		return false
	}
	when, mode := rules.PullFirst(workload, w.namespace(ctx, workload.GetNamespace()))
	return when != v1alpha1.PullFirstNever && mode == v1alpha1.Enforce
}
