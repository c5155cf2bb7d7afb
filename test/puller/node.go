package puller

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Kubelets wait 10 s after the first failed pull of an image, then twice as long each time, up to 5 minutes. The pod's
// status says ErrImagePull for errorFor, then ImagePullBackOff.
const (
	firstWait   = 10 * time.Second
	longestWait = 5 * time.Minute
	errorFor    = time.Second
)

// machine is one node. It pulls one image at a time, as kubelets do by default. Only its own goroutine uses its maps.
type machine struct {
	name   string
	client *http.Client
	// wake has room for one signal. More are not needed: sync looks at all pods.
	wake chan struct{}
	// hasNetwork is set by the agent once the node has been Ready. Until then, only pods on the host's network start.
	hasNetwork atomic.Bool

	cached      map[string]Image
	backoffs    map[attempt]*backoff
	done        map[types.UID]bool
	lastWritten map[types.UID]string
}

// attempt is what kubelets count failures by.
type attempt struct {
	pod   types.UID
	image string
}

// backoff is the state of an image whose last pull failed.
type backoff struct {
	failure       string
	failed, until time.Time
	wait          time.Duration
}

// newMachine returns a machine with the images in the status of its node.
func newMachine(n *corev1.Node, client *http.Client) *machine {
	m := &machine{
		name: n.Name, client: client, wake: make(chan struct{}, 1), cached: map[string]Image{},
		backoffs: map[attempt]*backoff{}, done: map[types.UID]bool{}, lastWritten: map[types.UID]string{},
	}
	for _, listed := range n.Status.Images {
		for _, ref := range listed.Names {
			if repo, _, tagged := strings.Cut(ref, ":"); tagged && !strings.Contains(ref, "@") {
				m.cached[ref] = Image{Ref: ref, Repo: repo, Size: listed.SizeBytes}
			}
		}
	}
	return m
}

// run works for the node until ctx ends.
func (m *machine) run(ctx context.Context, a *Agent) {
	for {
		var due <-chan time.Time
		if next := m.sync(ctx, a); !next.IsZero() {
			timer := time.NewTimer(time.Until(next))
			defer timer.Stop()
			due = timer.C
		}
		select {
		case <-ctx.Done():
			return
		case <-m.wake:
		case <-due:
		}
	}
}

// sync does what is due for the node's pods, oldest first. It returns when to look again. Zero: only after a change.
func (m *machine) sync(ctx context.Context, a *Agent) (next time.Time) {
	pods := a.podsOf(m.name)
	slices.SortFunc(pods, func(x, y *corev1.Pod) int {
		return cmp.Or(x.CreationTimestamp.Compare(y.CreationTimestamp.Time), cmp.Compare(x.Name, y.Name))
	})
	for _, p := range pods {
		if m.done[p.UID] || p.DeletionTimestamp != nil || (!m.hasNetwork.Load() && !p.Spec.HostNetwork) {
			continue
		}
		lookAgain, err := m.pod(ctx, a, p)
		if err != nil {
			a.recordError(err)
			lookAgain = time.Now().Add(firstWait)
		}
		if !lookAgain.IsZero() && (next.IsZero() || lookAgain.Before(next)) {
			next = lookAgain
		}
	}
	return next
}

// pod pulls the images that a pod lacks and writes its status. It returns when to look again.
func (m *machine) pod(ctx context.Context, a *Agent, p *corev1.Pod) (next time.Time, err error) {
	later := func(t time.Time) {
		if next.IsZero() || t.Before(next) {
			next = t
		}
	}
	waits := map[string]corev1.ContainerStateWaiting{}
	for _, c := range p.Spec.InitContainers {
		if wait := m.container(ctx, a, p, c, later); wait != nil {
			waits[c.Name] = *wait
			break // the next one starts only when this one has ended
		}
	}
	if len(waits) == 0 {
		for _, c := range p.Spec.Containers {
			if wait := m.container(ctx, a, p, c, later); wait != nil {
				waits[c.Name] = *wait
			}
		}
	}
	if ctx.Err() != nil {
		return time.Time{}, nil
	}
	status := m.status(p, waits)
	if text := fmt.Sprint(waits); m.lastWritten[p.UID] != text {
		if err := a.write(ctx, p, status); err != nil {
			return next, err
		}
		m.lastWritten[p.UID] = text
	}
	m.done[p.UID] = len(waits) == 0
	return next, nil
}

// container gets the image of a container to the node. If that fails, it returns why the container waits, and calls
// later with the time to look again.
func (m *machine) container(ctx context.Context, a *Agent, p *corev1.Pod, c corev1.Container, later func(time.Time)) *corev1.ContainerStateWaiting {
	if _, ok := m.cached[c.Image]; ok && c.ImagePullPolicy != corev1.PullAlways {
		return nil
	}
	key := attempt{p.UID, c.Image}
	b := m.backoffs[key]
	now := time.Now()
	switch {
	case b != nil && now.Before(b.failed.Add(errorFor)):
		later(b.failed.Add(errorFor))
		return &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: b.failure}
	case b != nil && now.Before(b.until):
		later(b.until)
		return &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff", Message: fmt.Sprintf("Back-off pulling image %q: ErrImagePull: %s", c.Image, b.failure)}
	}
	a.event(ctx, p, corev1.EventTypeNormal, "Pulling", fmt.Sprintf("Pulling image %q", c.Image))
	got, err := Pull(ctx, m.client, c.Image, Image{})
	if err == nil {
		delete(m.backoffs, key)
		m.cached[c.Image] = got
		took := time.Since(now).Round(time.Millisecond)
		a.event(ctx, p, corev1.EventTypeNormal, "Pulled", fmt.Sprintf("Successfully pulled image %q in %s (%s including waiting). Image size: %d bytes.", c.Image, took, took, got.Size))
		if err := a.writeImages(ctx, m); err != nil {
			a.recordError(err)
		}
		return nil
	}
	if b == nil {
		b = &backoff{}
		m.backoffs[key] = b
	}
	b.wait = min(longestWait, max(firstWait, 2*b.wait))
	b.failure, b.failed, b.until = err.Error(), time.Now(), time.Now().Add(b.wait)
	a.event(ctx, p, corev1.EventTypeWarning, "Failed", fmt.Sprintf("Failed to pull image %q: %s", c.Image, err))
	later(b.failed.Add(errorFor))
	return &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: b.failure}
}
