package feedback

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

const (
	minFailing  = 2  // pods must fail before a rate says anything: a single pod that retries is not enough
	windowParts = 12 // steps in which a window slides
)

// Threshold says when so many pulls fail that something is paused. A field that is zero means its default;
// ResumeBelow counts only if FailurePercent is set.
type Threshold struct {
	// FailurePercent of the pods that pulled within Window must fail, and at least MinPods must have pulled.
	// Defaults: 20, 2 min, 5.
	FailurePercent int           `json:"failurePercent,omitempty"`
	MinPods        int           `json:"minPods,omitempty"`
	Window         time.Duration `json:"window,omitempty"`
	// ResumeBelow is the percentage below which pulls go on. Default 5.
	ResumeBelow int `json:"resumeBelow,omitempty"`
}

// WithDefaults returns the threshold with defaults for what is not set.
func (t Threshold) WithDefaults() Threshold {
	if t.FailurePercent <= 0 {
		t.FailurePercent, t.ResumeBelow = DefaultFailurePercent, DefaultResumeBelow
	}
	t.MinPods = cmp.Or(max(t.MinPods, 0), DefaultMinPods)
	t.Window = cmp.Or(max(t.Window, 0), DefaultWindow)
	return t
}

// reached reports whether enough pods fail to pause something.
func (t Threshold) reached(failing, pods int) bool {
	return failing >= minFailing && pods >= t.MinPods && t.exceeded(failing, pods)
}

// exceeded reports whether the part of failing pods is large enough, however few they are.
func (t Threshold) exceeded(failing, pods int) bool {
	return failing > 0 && failing*100 >= t.FailurePercent*pods
}

// Where is what a pull has in common with others.
type Where struct {
	Node     core.NodeID
	Revision string // names a workload and its revision
	Egress   string
}

// Blame is what causes failing pulls.
type Blame string

// What can be to blame: nothing, all that the Rate counts, or one thing that failing pulls have in common and others
// do not.
const (
	NoBlame       Blame = ""
	BlameAll      Blame = "all"
	BlameNode     Blame = "node"
	BlameRevision Blame = "revision"
	BlameEgress   Blame = "egress"
)

// shared returns what a pull shares with others, if that is to blame.
func (w *Where) shared(blame Blame) *string {
	switch blame {
	case BlameNode:
		return (*string)(&w.Node)
	case BlameRevision:
		return &w.Revision
	}
	return &w.Egress
}

// Verdict is what a Rate says.
type Verdict struct {
	Blame Blame
	Of    Where // what is to blame, unless everything is
	Cause Cause
}

// Rate is the part of pods whose pulls failed within a sliding window. Each pod counts once, with its last attempt.
// The zero value is empty.
type Rate struct {
	failing map[core.PodID]failed
	// succeeded counts pods by parts of the window. It is a ring, and latest is the number of its newest part.
	succeeded [windowParts + 1]int
	latest    int64
}

type failed struct {
	seenAt time.Time
	where  Where
	class  Class
}

// Fail counts a failed attempt of a pod.
func (r *Rate) Fail(now time.Time, pod core.PodID, where Where, class Class) {
	if r.failing == nil {
		r.failing = map[core.PodID]failed{}
	}
	r.failing[pod] = failed{now, where, class}
}

// Succeed counts a pod whose pulls succeeded.
func (r *Rate) Succeed(now time.Time, pod core.PodID, window time.Duration) {
	r.Forget(pod)
	r.slide(now, window)
	r.succeeded[r.latest%(windowParts+1)]++
}

// Forget drops the failure of a pod that is gone.
func (r *Rate) Forget(pod core.PodID) { delete(r.failing, pod) }

// Clear begins anew.
func (r *Rate) Clear() { *r = Rate{} }

// failingBy counts the failing pods for each node, revision or egress group.
func (r *Rate) failingBy(blame Blame) map[string]int {
	count := map[string]int{}
	for _, f := range r.failing {
		if name := *f.where.shared(blame); name != "" {
			count[name]++
		}
	}
	return count
}

// slide moves the window on. If time runs backwards, nothing moves.
func (r *Rate) slide(now time.Time, window time.Duration) {
	length := max(window/windowParts, 1)
	latest := now.UnixNano() / int64(length)
	if latest <= r.latest {
		return
	}
	for n := max(r.latest+1, latest-windowParts); n <= latest; n++ {
		r.succeeded[n%(windowParts+1)] = 0
	}
	r.latest = latest
}

func (r *Rate) expire(now time.Time, window time.Duration) {
	maps.DeleteFunc(r.failing, func(_ core.PodID, f failed) bool { return !f.seenAt.Add(window).After(now) })
}

// Judge says whether enough pods fail, and what is to blame. nodes is how many nodes there are. succeededAt counts
// the pods that succeeded on a node, for a revision or from an egress group.
//
// All is to blame, unless most failing pods share one node, revision or egress group, and pulls without it are fine.
// An example: 6 pods of revision a fail and 7 of other revisions succeed, so a is to blame.
func (r *Rate) Judge(now time.Time, t Threshold, nodes int, succeededAt func(Where) int) Verdict {
	t = t.WithDefaults()
	r.expire(now, t.Window)
	succeeded, failing := r.Succeeded(now, t), len(r.failing)
	if !t.reached(failing, failing+succeeded) {
		return Verdict{}
	}
	v := Verdict{Blame: BlameAll, Cause: Cause{Class: r.commonestClass(), Failed: failing, Pods: failing + succeeded}}
	for _, blame := range []Blame{BlameNode, BlameRevision, BlameEgress} {
		name, sharing := r.worst(blame)
		if 2*sharing <= failing {
			continue
		}
		var suspect Where
		*suspect.shared(blame) = name
		otherFailing, otherSucceeded := failing-sharing, max(0, succeeded-succeededAt(suspect))
		others := otherFailing + otherSucceeded
		othersFine := others >= t.MinPods && !t.exceeded(otherFailing, others)
		// One node of several needs no such proof, as long as no pod fails elsewhere.
		onlyNode := blame == BlameNode && otherFailing == 0 && nodes > 1
		if othersFine || onlyNode {
			v.Blame, v.Of = blame, suspect
			v.Cause.Failed = sharing
			return v
		}
	}
	return v
}

// Works reports whether what was paused may go on: enough pods pulled, and few of them failed.
func (r *Rate) Works(now time.Time, t Threshold) bool {
	t = t.WithDefaults()
	succeeded := r.Succeeded(now, t)
	r.expire(now, t.Window)
	failing := len(r.failing)
	return failing+succeeded >= t.MinPods && failing*100 <= t.ResumeBelow*(failing+succeeded)
}

// Fails reports whether a pod failed to pull within the window and has not succeeded since.
func (r *Rate) Fails(now time.Time, t Threshold) bool {
	r.expire(now, t.WithDefaults().Window)
	return len(r.failing) > 0
}

// Succeeded returns how many pods succeeded within the window.
func (r *Rate) Succeeded(now time.Time, t Threshold) int {
	r.slide(now, t.WithDefaults().Window)
	sum := 0
	for _, n := range r.succeeded {
		sum += n
	}
	return sum
}

// Several reports whether the failing pods are on several nodes, or of several revisions or egress groups.
func (r *Rate) Several(blame Blame) bool { return len(r.failingBy(blame)) > 1 }

// worst returns the node, revision or egress group with the most failing pods. If there are several, the first by
// name.
func (r *Rate) worst(blame Blame) (worst string, failing int) {
	for name, n := range r.failingBy(blame) {
		if n > failing || n == failing && name < worst {
			worst, failing = name, n
		}
	}
	return worst, failing
}

// commonestClass returns the class of most failures. If there are several, the first in the order of recognition.
func (r *Rate) commonestClass() Class {
	count := map[Class]int{}
	for _, f := range r.failing {
		count[f.class]++
	}
	return slices.MaxFunc(append([]Class{Unknown}, Classes()...), func(a, b Class) int { return cmp.Compare(count[a], count[b]) })
}
