package webhook

import (
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// passes knows which new pods start without a gate. It is safe for concurrent use.
type passes struct {
	mu sync.Mutex
	// starts are those of the last seconds, by PullBudget. The payer without a name counts pods, for the capacity on nodes that
	// have their images.
	starts   intake.Passes[string]
	bound    map[types.UID]int // how many pods with a node each controller has
	siblings intake.Siblings[types.UID]
}

func newPasses() *passes { return &passes{bound: map[types.UID]int{}} }

// seeBudget takes in a PullBudget. Any of its accounts may pay for a pod, so the one with the least headroom counts.
func (p *passes) seeBudget(b *v1alpha1.PullBudget, gone bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if gone {
		p.starts.Gone(b.Name)
		return
	}
	p.starts.Offer(b.Name, core.Units(b.Headroom()))
}

// seePod counts the pods of each controller.
func (p *passes) seePod(before, after client.Object) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.count(before, -1)
	p.count(after, 1)
}

// seeDeletion notes a pod that is deleted while the registry refuses its image.
func (p *passes) seeDeletion(now time.Time, pod *corev1.Pod, gone bool) {
	isDeleted := gone || pod.DeletionTimestamp != nil
	isRefusal := func(f inspect.PullFailure) bool { return f.Class.RefusesImage() }
	if !isDeleted || ownerUID(pod) == "" || !slices.ContainsFunc(inspect.Failing(pod), isRefusal) {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.siblings.SeeRefusedDeletion(ownerUID(pod), now)
}

func (p *passes) count(object client.Object, change int) {
	pod, exists := object.(*corev1.Pod)
	if !exists || ownerUID(pod) == "" {
		return
	}
	owner := ownerUID(pod)
	if pod.Spec.NodeName != "" {
		add(p.bound, owner, change)
	}
	if inspect.PullFails(pod) {
		p.siblings.CountFailing(owner, change)
	}
}

// needsCycle reports whether a pod is to be sent to its image, or another pod of its controller fails to pull.
func (p *passes) needsCycle(now time.Time, pod *corev1.Pod) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.siblings.NeedGate(now, ownerUID(pod))
}

// siblingFails reports whether another pod of a pod's controller fails to pull.
func (p *passes) siblingFails(pod *corev1.Pod) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.siblings.Fails(ownerUID(pod))
}

// startFar starts a pod if all PullBudgets that may pay for it stay far from their limits, whatever its workload costs.
// beat is when the controller last completed a cycle.
func (p *passes) startFar(now, beat time.Time, c ruleset.Case, needs []intake.Need[string]) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.starts.Booked(beat.Add(-intake.BookedWithin))
	return p.starts.Start(now, max(1, c.PodsToStart()-p.bound[ownerUID(c.Pod)]), needs)
}

// startWarm starts a pod if it finds capacity where its images are.
func (p *passes) startWarm(now time.Time, capacity int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.starts.Offer("", core.Units(capacity))
	return p.starts.Start(now, 1, []intake.Need[string]{{Units: 1}})
}

// allows reports whether so many pods would pass if all were made now.
func (p *passes) allows(pods int, needs []intake.Need[string]) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.starts.Allows(pods, needs)
}

func ownerUID(o metav1.Object) types.UID {
	return ptr.Deref(metav1.GetControllerOfNoCopy(o), metav1.OwnerReference{}).UID
}

func add(counts map[types.UID]int, owner types.UID, change int) {
	if counts[owner] += change; counts[owner] == 0 {
		delete(counts, owner)
	}
}
