package report

import (
	"fmt"
	"strings"
)

// Details returns what [Result.Answer] leaves out, in sentences: each kind of figure that is worse with a policy than without
// pacing, even slightly, and then which pod waited longest under each policy.
func (r Result) Details() []string {
	return r.details(func(p Policy) string { return "Policy " + p.Name })
}

func (r Result) details(nameOf func(Policy) string) []string {
	var out []string
	for _, p := range r.Policies {
		if alone := r.alone(p.Option); alone != nil && !p.Alone {
			out = append(out, r.worse(p, *alone))
		}
	}
	for _, p := range r.Policies {
		if text := strings.TrimSpace(p.Nodes() + " " + p.Waited()); text != "" {
			out = append(out, nameOf(p)+": "+text)
		}
	}
	return nonEmpty(out...)
}

// Nodes says when the last node that joined had all pods of its DaemonSets, or nothing if none joined.
func (p Policy) Nodes() string {
	switch ready := p.NodesReadySeconds; {
	case ready == nil:
		return "The DaemonSet pods of some new nodes never became ready."
	case *ready == 0:
		return ""
	default:
		return "The DaemonSet pods of the last new node were ready at " + p.clock(ready) + "."
	}
}

// Waited says which pod of a policy waited longest, and why.
func (p Policy) Waited() string {
	w := p.LongestWait
	if w == nil || w.WaitedSeconds < noticeable {
		return ""
	}
	text := fmt.Sprintf("A pod of %s waited longest: %s", w.Workload, Lasting(w.WaitedSeconds))
	if w.Withdrawn {
		return text + ", until it was no longer needed."
	}
	if !w.Ready {
		text += ", and still waits"
	}
	switch {
	case w.HeldSeconds >= w.WaitedSeconds/2:
		text += fmt.Sprintf(". Pace held it for %s of that time.", Lasting(w.HeldSeconds))
	case w.BeforeCreationSeconds >= w.WaitedSeconds/2:
		text += fmt.Sprintf(". For %s of that time, the pod did not exist yet, because its rollout was waiting for earlier pods or steps.", Lasting(w.BeforeCreationSeconds))
	case w.Refused > 0 && p.ThrottledAttempts+p.FailedAttempts == 0 && p.Waits[ForKubelet] > p.Waits[ForRegistry]:
		text += fmt.Sprintf(". Its own kubelet rejected the pull %s (registryPullQPS).", countOf(int64(w.Refused), "time"))
	case w.Refused > 0:
		text += fmt.Sprintf(". Its node tried to pull the image and failed %s.", countOf(int64(w.Refused), "time"))
	default:
		text += ". Pace did not hold it; it spent that time on scheduling, pulling and starting."
	}
	return text
}
