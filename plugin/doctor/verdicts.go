package doctor

import (
	"cmp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube"
)

// Verdict is who is at fault for an image that pods of a namespace cannot pull.
type Verdict struct {
	Namespace, Image string
	feedback.Evidence
	feedback.Fault
}

// Verdicts judges the pulls that fail now. It needs the pods and events of a snapshot.
func Verdicts(s *Snapshot) []Verdict {
	var out []Verdict
	e := newExam(s, Scope{})
	for _, f := range e.failures {
		if f.ongoing {
			evidence := e.evidenceOf(f)
			out = append(out, Verdict{f.namespace, f.image, evidence, evidence.Judge()})
		}
	}
	return out
}

// findPulls collects what failed and what succeeded, so that each failure can be judged by what happens beside it.
func (e *exam) findPulls() {
	for _, f := range e.allFailures {
		e.beside.Failed(e.failingSince(f), e.attempt(f))
	}
	cached := e.podsWithoutPull()
	firstSeen := map[string]time.Time{}
	for i := range e.Pods {
		for _, image := range e.imagesServed(&e.Pods[i]) {
			firstSeen[image] = quota.Earlier(firstSeen[image], e.Pods[i].CreationTimestamp.Time)
			e.running[image] = append(e.running[image], e.Pods[i].Spec.NodeName)
		}
	}
	for i := range e.Pods {
		p, began := &e.Pods[i], e.Pods[i].CreationTimestamp.Time
		if cached.Has(podKey{p.Namespace, p.Name}) || e.Now.Sub(began) >= time.Hour { // events of older pods are gone
			continue
		}
		for _, image := range e.imagesServed(p) {
			served := feedback.Attempt{Pod: core.PodID(p.Namespace + "/" + p.Name), Image: core.Image(image), Workload: kube.OwnerOf(p).String(), Node: core.NodeID(p.Spec.NodeName), Login: kube.LoginOf(p)}
			e.beside.Succeeded(began, served, !firstSeen[image].Before(began))
		}
	}
}

// failingSince returns when a pull first failed, as far as known.
func (e *exam) failingSince(f failure) time.Time {
	if p := e.pods[podKey{f.namespace, f.pod}]; f.from.IsZero() && p != nil {
		return p.CreationTimestamp.Time
	}
	return cmp.Or(f.from, e.Now)
}

func (e *exam) attempt(f failure) feedback.Attempt {
	login := ""
	if p := e.pods[podKey{f.namespace, f.pod}]; p != nil {
		login = kube.LoginOf(p)
	}
	return feedback.Attempt{Pod: core.PodID(f.namespace + "/" + f.pod), Image: core.Image(f.image), Workload: f.owner.String(), Node: core.NodeID(f.node), Login: login, Failure: f.Failure}
}

// evidenceOf returns all that is known of a failure.
func (e *exam) evidenceOf(f failure) feedback.Evidence {
	pull := e.attempt(f)
	evidence := feedback.Evidence{Failure: f.Failure, Beside: e.beside.Beside(e.Now, pull), Image: pull.Image, Host: f.host, Node: pull.Node, Login: pull.Login}
	if slices.ContainsFunc(e.running[f.image], func(node string) bool { return node != f.node }) {
		evidence.Facts |= feedback.Runs
	}
	if e.heldForImage.Has(f.owner) {
		evidence.Facts |= feedback.Shown
	}
	return evidence
}
