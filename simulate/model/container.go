package model

import (
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/scenario"
)

// container is a container of a pod template.
type container struct {
	image  *image
	always bool         // imagePullPolicy: Always
	init   bool         // the kubelet pulls for no later container until this one has started, and has run
	main   bool         // the pod may exist for its sake
	runs   kernel.Delay // of an init container; zero for a sidecar
}

func containersOf(w *World, s *scenario.Workload) []container {
	var out []container
	all := s.AllContainers()
	for _, c := range all {
		out = append(out, container{image: w.names.image[c.Image], always: c.ImagePullPolicy == scenario.Always,
			main: core.MayBeMain(c.Name, len(all)-len(s.InitContainers))})
	}
	for i, c := range s.InitContainers {
		out[i].init, out[i].main = true, false
		out[i].runs = delay(c.Runs)
	}
	return out
}

// withImage returns the current containers of a workload, with another image for those of a name.
func (l *workload) withImage(name string, im *image) []container {
	out := slices.Clone(l.current.containers)
	for _, i := range l.spec.ContainersNamed(name) {
		out[i].image = im
	}
	return out
}

// after returns the containers that a rollout leads to.
func (l *workload) after(w *World, rollout *scenario.SetImage) []container {
	out := l.withImage(rollout.Container, w.names.image[rollout.Image])
	if rollout.AllContainers {
		for i, c := range l.spec.AllContainers() {
			out[i].image = w.names.image[rollout.VersionOf(l.spec, c)]
		}
	}
	return out
}

// imagesOf returns the images of containers, each once.
func imagesOf(containers []container) []ImageID {
	out := make([]ImageID, 0, len(containers))
	for _, c := range containers {
		if !slices.Contains(out, c.image.id) {
			out = append(out, c.image.id)
		}
	}
	return out
}

// containerState is how far one container of a pod is.
type containerState struct {
	changedAt    kernel.Time // when it started, or when its last pull failed
	started      bool
	backoffLevel uint8 // failed pulls in a row
	failed       Cause // why the last one did
	fetched      bool  // that one had got its manifest
	unreported   bool  // the status of the pod does not show the last change yet
}

// inBackOff is client-go's Backoff.IsInBackOffSinceUpdate.
func (c *containerState) inBackOff(now kernel.Time) bool {
	since := now.Sub(c.changedAt)
	return c.backoffLevel > 0 && since <= backoffTTL && since < backoff(c.backoffLevel)
}

func (c *containerState) fail(at kernel.Time, cause Cause) {
	if at.Sub(c.changedAt) > backoffTTL {
		c.backoffLevel = 0
	}
	c.backoffLevel = min(c.backoffLevel+1, 6)
	c.changedAt = at
	c.failed = cause
}

// backoff returns how long a container waits after its level-th failure in a row.
func backoff(level uint8) time.Duration { return min(backoffFirst<<(level-1), backoffMax) }

// containers returns the containers of a pod in the order in which they start.
func (p *pod) containers(w *parts) []container {
	switch {
	case p.set != None:
		return w.sets[p.set].containers
	case p.flags&podPullsFirst != 0:
		return w.sets[p.ordinal].pullOnly
	}
	return w.images[p.ordinal].alone[:]
}

// states returns the states of a pod's containers, in the same order.
func (p *pod) states(w *parts) []containerState {
	return w.containerStates[p.firstState:][:len(p.containers(w))]
}

// startedContainers counts the containers of a pod that have their image.
func (p *pod) startedContainers(w *parts) (count int) {
	for _, c := range p.states(w) {
		if c.started {
			count++
		}
	}
	return count
}

// shownAsStarted reports whether the status of the pod shows that the container has started.
func (c containerState) shownAsStarted() bool { return c.started && !c.unreported }

// shownContainers counts the containers that the status of a pod shows as started.
func (p *pod) shownContainers(w *parts) (count int) {
	for _, c := range p.states(w) {
		if c.shownAsStarted() {
			count++
		}
	}
	return count
}

// works reports whether the status shows that a main container has started, or that an init container runs for whose end the
// kubelet waits.
func (p *pod) works(w *parts) bool {
	containers, states := p.containers(w), p.states(w)
	initializing := p.phase == PodBinding || p.phase == PodDeleted
	if step := int(p.step); initializing && step < len(containers) && containers[step].init && states[step].shownAsStarted() {
		return true
	}
	return p.hasMainContainer(w, containerState.shownAsStarted)
}

// hasMainContainer reports whether any container that may be the main one is in a state.
func (p *pod) hasMainContainer(w *parts, is func(containerState) bool) bool {
	states := p.states(w)
	for i, c := range p.containers(w) {
		if c.main && is(states[i]) {
			return true
		}
	}
	return false
}
