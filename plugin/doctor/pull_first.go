package doctor

import (
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

func (s *Snapshot) indexKeptPods() map[types.UID]*corev1.Pod {
	index := map[types.UID]*corev1.Pod{}
	for i := range s.Pods {
		if p := &s.Pods[i]; p.Annotations[v1alpha1.AnnotationDeletion] != "" {
			index[p.UID] = p
		}
	}
	return index
}

// keptFor returns the kept pod for whose replacement a pod pulls, or nil if it is no such pod.
func (e *exam) keptFor(p *corev1.Pod) *corev1.Pod {
	if p == nil || !inspect.PullsFirst(p) {
		return nil
	}
	return e.kept[metav1.GetControllerOf(p).UID]
}

// checkFailingReplacements finds old pods that Pace keeps, because their replacements could not pull.
func (e checks) checkFailingReplacements() {
	f := view.Finding{Severity: fail, To: e.Now}
	var kept []affectedPod
	until := "until maxHold ends"
	cause := "the API server rejects the new pods"
	fix := "correct the release, or roll back"
	for _, p := range e.activePods {
		if mark, _ := gate.DeletionOf(p); gate.Kept(p) && mark.State == v1alpha1.DeletionFailing && !mark.Drains() {
			kept = append(kept, e.affected(p))
			f.From = quota.Earlier(f.From, mark.Since)
			if !mark.Expires() {
				until = "with no deadline"
			}
			if mark.Reason != v1alpha1.ReplacementRejected {
				cause = "a node cannot pull the new images"
				fix = "correct the image or its pull secret, or roll back"
			}
		}
	}
	if len(kept) == 0 {
		return
	}
	countReach(&f, kept)
	owner := kept[0].owner
	f.Text = fmt.Sprintf("Pace keeps %s of %s running %s, because %s", prose.Plural(f.Pods, "old pod"), firstThree(f.Objects), until, cause)
	f.Fix = fix + ". To see the error and how to override the hold, run `" +
		shell.Command("kubectl pace explain %s -n %s", cluster.Target{Kind: cluster.Kind(owner.Kind), Name: owner.Name}, owner.Namespace) + "`"
	e.addWarning(f)
}

// unmarkedWorkloads returns the workloads in scope that have lost a pod without a hold, each with the message of an Event that says so.
func (e *exam) unmarkedWorkloads() map[workload.Owner]string {
	found := map[workload.Owner]string{}
	for i := range e.Events {
		event := &e.Events[i]
		owner := workload.Owner{Kind: event.InvolvedObject.Kind, Namespace: event.InvolvedObject.Namespace, Name: event.InvolvedObject.Name}
		if event.Reason == v1alpha1.EventUnprotected && (e.scope.wholeCluster() || e.scope.Owner == owner) {
			found[owner] = event.Message
		}
	}
	return found
}

// checkUnprotectedRollouts finds the workloads whose holds could not begin.
func (e checks) checkUnprotectedRollouts() {
	messages := map[string]string{}
	for owner, message := range e.unmarkedWorkloads() {
		messages[workloadName(owner)] = message
	}
	if len(messages) == 0 {
		return
	}
	names := slices.Sorted(maps.Keys(messages))
	e.addWarning(view.Finding{
		Text:      fmt.Sprintf("Pace could not keep the old pods of %s, because its writes were rejected, so a broken release would take them down", firstThree(names)),
		Objects:   names,
		Workloads: len(names),
		Facts:     optionalFact("event", messages[names[0]], Events),
		Fix:       "exempt Pace's service account from the admission policy or webhook that the Event names, or raise the quota on ReplicaSets",
	})
}

// rolledOut returns the Deployments, StatefulSets and DaemonSets in scope.
func (e *exam) rolledOut() []client.Object {
	var all []client.Object
	for i := range e.Deployments {
		all = append(all, &e.Deployments[i])
	}
	for i := range e.StatefulSets {
		all = append(all, &e.StatefulSets[i])
	}
	for i := range e.DaemonSets {
		all = append(all, &e.DaemonSets[i])
	}
	return lists.Filter(all, func(w client.Object) bool { return e.scope.wholeCluster() || e.scope.Owner == ownerFor(w) })
}

func ownerFor(w client.Object) workload.Owner {
	return workload.Owner{Kind: workload.KindName(w), Namespace: w.GetNamespace(), Name: w.GetName()}
}

// checkPullFirstAnnotations finds annotations that Pace ignores: those with an invalid value, and those on a pod template.
func (e checks) checkPullFirstAnnotations() {
	const key = v1alpha1.AnnotationPullFirst
	f := view.Finding{Fix: "set " + key + " to Never, WhenAtRisk or Always in the metadata of the workload itself, or remove it"}
	for _, w := range e.rolledOut() {
		template, _ := workload.TemplateOf(w)
		value, isSet := w.GetAnnotations()[key]
		_, isValid := v1alpha1.ParsePullFirst(value)
		_, onTemplate := template.Annotations[key]
		name := workloadName(ownerFor(w))
		switch {
		case isSet && !isValid:
			f.Facts = append(f.Facts, optionalFact("annotation", fmt.Sprintf("%s has the value %q", name, value), Workloads)...)
		case !isSet && onTemplate:
			f.Facts = append(f.Facts, optionalFact("annotation", name+" has it on its pod template", Workloads)...)
		default:
			continue
		}
		f.Objects = append(f.Objects, name)
	}
	if f.Workloads = len(f.Objects); f.Workloads > 0 {
		f.Facts = f.Facts[:min(len(f.Facts), 3)]
		f.Text = fmt.Sprintf("Pace ignores the annotation %s of %s, so the setting of the PacePolicy applies", key, prose.Plural(f.Workloads, "workload"))
		e.addWarning(f)
	}
}
