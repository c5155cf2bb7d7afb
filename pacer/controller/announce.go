package controller

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
)

// crowdFor is how long a workload keeps speaking for its pods after a crowd of them started. One cycle
// releases only so many pods; the rest of the crowd starts in the next cycles.
const crowdFor = time.Minute

// announcer tells people in Events what starts. A few pods get an Event each. For a crowd, which is more than
// status.EachAtOnce pods of a workload that start for the same reason, their workload gets one.
type announcer struct {
	client  client.Client
	events  recorder.EventRecorder
	tracker *tracking.Tracker
	// crowdedAt is when a crowd of each workload last started.
	crowdedAt map[workload.Owner]time.Time
	// warnedAt is when each group was last warned that it stays packed.
	warnedAt map[core.GroupID]time.Time
}

func (a *announcer) say(object client.Object, eventType string, reason core.Reason, note string) {
	a.events.Eventf(object, nil, eventType, string(reason), "Release", "%s", note)
}

// orderedBy returns who ordered a release and why, ready to end a message. It is empty if nobody did.
func (a *announcer) orderedBy(ctx context.Context, object client.Object, reason core.Reason) string {
	return status.Who(ctx, a.client, a.tracker, object, reason)
}

// announce tells that one object starts.
func (a *announcer) announce(ctx context.Context, s *start) {
	reason := s.release.Reason
	text := "starts: " + wording.Reason(reason)
	if _, isNode := s.object.(*corev1.Node); isNode {
		text = "takes pods: " + wording.NodeReason(reason)
	}
	a.say(s.object, corev1.EventTypeNormal, reason, wording.Event(text+a.orderedBy(ctx, s.object, reason)))
}

// reasonPackedUntilRollout is the reason of the Event that says that Pace has packed a workload beyond a sound spread.
const reasonPackedUntilRollout core.Reason = "PackedUntilRollout"

// warnAgainAfter is how long one warning stands for all pods of a group. The API server keeps an Event that long.
const warnAgainAfter = time.Hour

// workloadOf returns the object on which a pod's owner looks for Events. For a kind that Pace does not watch, the pod's reference is
// enough to address one.
func (a *announcer) workloadOf(ctx context.Context, pod *corev1.Pod) client.Object {
	if workload, _ := status.Find(ctx, a.client, a.tracker, workload.OwnerOf(pod)); workload != nil {
		return workload
	}
	owner := metav1.GetControllerOf(pod)
	if owner == nil {
		return pod
	}
	return &metav1.PartialObjectMetadata{
		TypeMeta:   metav1.TypeMeta{APIVersion: owner.APIVersion, Kind: owner.Kind},
		ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: owner.Name, UID: owner.UID},
	}
}

// warnOfLastingPacking tells the owner of a workload that its pods share a node, and stay there.
func (a *announcer) warnOfLastingPacking(ctx context.Context, now time.Time, s *start) {
	pod, isPod := s.object.(*corev1.Pod)
	if !isPod || !s.release.Concentrates {
		return
	}
	maps.DeleteFunc(a.warnedAt, func(_ core.GroupID, at time.Time) bool { return now.Sub(at) >= warnAgainAfter })
	if _, warned := a.warnedAt[s.release.Group]; warned {
		return
	}
	a.warnedAt[s.release.Group] = now
	a.say(a.workloadOf(ctx, pod), corev1.EventTypeWarning, reasonPackedUntilRollout, wording.Event(fmt.Sprintf(
		"Several pods share node %s to avoid a long wait for the registry. They stay there until the next rollout. To forbid this, set the annotation %s: %s in the pod template",
		s.release.Node, v1alpha1.AnnotationPack, v1alpha1.AnnotationPackNever)))
}

// crowd names the pods of a workload that start for one reason.
type crowd struct {
	owner  workload.Owner
	reason core.Reason
}

// crowd returns the crowd that a pod belongs to if there is one. It is zero for nodes and steps.
func (s *start) crowd() crowd {
	if pod, isPod := s.object.(*corev1.Pod); isPod {
		return crowd{workload.OwnerOf(pod), s.release.Reason}
	}
	return crowd{}
}

// announceCrowds tells each workload whose pods start as a crowd, and returns those crowds. Six pods are a crowd even
// if only five of them start in this cycle, and so are pods that start within crowdFor of a crowd.
func (a *announcer) announceCrowds(ctx context.Context, now time.Time, starts []*start) map[crowd][]*start {
	crowds, sizes := map[crowd][]*start{}, map[crowd]int{}
	for _, s := range starts {
		if c := s.crowd(); s.err == nil && status.ToldOn(c.owner) {
			crowds[c] = append(crowds[c], s)
			sizes[c] = max(sizes[c], len(crowds[c]), s.together)
		}
	}
	maps.DeleteFunc(a.crowdedAt, func(_ workload.Owner, crowdedAt time.Time) bool { return now.Sub(crowdedAt) >= crowdFor })
	maps.DeleteFunc(crowds, func(c crowd, _ []*start) bool {
		return sizes[c] <= status.EachAtOnce && a.crowdedAt[c.owner].IsZero()
	})
	byName := func(c, other crowd) int {
		return cmp.Or(cmp.Compare(c.owner.String(), other.owner.String()), cmp.Compare(c.reason, other.reason))
	}
	for _, c := range slices.SortedFunc(maps.Keys(crowds), byName) {
		a.crowdedAt[c.owner] = now
		if workload, _ := status.Find(ctx, a.client, a.tracker, c.owner); workload != nil {
			pods := crowds[c]
			a.say(workload, corev1.EventTypeNormal, c.reason, wording.Event(fmt.Sprintf("released %s: %s%s",
				prose.Plural(len(pods), "pod"), wording.Reason(c.reason), a.orderedBy(ctx, pods[0].object, c.reason))))
		}
	}
	return crowds
}
