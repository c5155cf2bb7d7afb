//go:build linux

package stage

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	watchtools "k8s.io/client-go/tools/watch"

	"github.com/pullpace/pace/pacer/core"
)

// A Sight is a change of a pod that was seen. Held and the fields below are set only if they have
// changed.
type Sight struct {
	At       time.Time
	Pod, App string
	Node     string
	// Held is the reason of a wait that began or changed.
	Held core.Reason
	// Bound is set when the pod got its node.
	Bound bool
	// Arrived is set when the kubelet has reported the images of all containers.
	Arrived bool
	// Waiting and Message come from a container that waits because its pull failed.
	Waiting, Message string
}

// A Witness records what happens to the pods of a stage, in the API server's order. It is safe for
// concurrent use.
type Witness struct {
	mu     sync.Mutex
	sights []Sight
	last   map[types.UID]Sight
	// released holds the pods that Pace let start, as they were then. They may be replaced later.
	released map[types.UID]corev1.Pod
	err      error
}

// Witness watches the stage's pods until ctx ends.
func (s *Stage) Witness(ctx context.Context) (*Witness, error) {
	pods := s.Cluster.Client().CoreV1().Pods(s.Name)
	list, err := pods.List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, fmt.Errorf("listing pods: %w", err)
	}
	w := &Witness{last: map[types.UID]Sight{}, released: map[types.UID]corev1.Pod{}}
	for i := range list.Items {
		w.see(&list.Items[i])
	}
	changes, err := watchtools.NewRetryWatcherWithContext(ctx, list.ResourceVersion, podWatcher{s})
	if err != nil {
		return nil, fmt.Errorf("watching pods: %w", err)
	}
	go func() {
		for change := range changes.ResultChan() {
			switch object := change.Object.(type) {
			case *corev1.Pod:
				w.see(object)
			case *metav1.Status:
				w.mu.Lock()
				w.err = fmt.Errorf("watching pods: %s", object.Message)
				w.mu.Unlock()
			}
		}
	}()
	return w, nil
}

// podWatcher watches the pods of a stage.
type podWatcher struct{ stage *Stage }

// WatchWithContext implements cache.WatcherWithContext.
func (p podWatcher) WatchWithContext(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
	return p.stage.Cluster.Client().CoreV1().Pods(p.stage.Name).Watch(ctx, options)
}

// see records what has changed since the pod was last seen.
func (w *Witness) see(p *corev1.Pod) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if _, known := w.released[p.UID]; !known && Released(p) {
		w.released[p.UID] = *p
	}
	seen := lookAt(p)
	change := seen.since(w.last[p.UID])
	w.last[p.UID] = seen
	if change.Held != "" || change.Bound || change.Arrived || change.Message != "" {
		w.sights = append(w.sights, change)
	}
}

// lookUpImage returns all that a Sight can tell of a pod, changed or not.
func lookAt(p *corev1.Pod) Sight {
	seen := Sight{
		At: time.Now(), Pod: p.Name, App: p.Labels["app"], Node: p.Spec.NodeName,
		Held: HeldReason(p), Bound: p.Spec.NodeName != "", Arrived: arrived(p),
	}
	for _, c := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses, p.Status.EphemeralContainerStatuses) {
		if wait := c.State.Waiting; wait != nil && wait.Message != "" {
			seen.Waiting, seen.Message = wait.Reason, wait.Message
		}
	}
	return seen
}

// since returns the sight without what was the same before.
func (s Sight) since(before Sight) Sight {
	if s.Held == before.Held {
		s.Held = ""
	}
	s.Bound, s.Arrived = s.Bound && !before.Bound, s.Arrived && !before.Arrived
	if s.Message == before.Message && s.Waiting == before.Waiting {
		s.Waiting, s.Message = "", ""
	}
	return s
}

// arrived reports whether the kubelet has reported the images of all containers.
func arrived(p *corev1.Pod) bool {
	all := slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses)
	return len(all) > 0 && !slices.ContainsFunc(all, func(c corev1.ContainerStatus) bool { return c.ImageID == "" })
}

// Releases returns the releases of all pods that were seen, also of deleted ones, the oldest first.
func (w *Witness) Releases() ([]Release, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	out, err := Releases(slices.Collect(maps.Values(w.released)))
	return out, errors.Join(err, w.err)
}

// FailedPods returns the sorted names of the pods for which a pull has failed.
func (w *Witness) FailedPods() ([]string, error) {
	failed, err := w.Sights(func(seen Sight) bool { return seen.Waiting == "ErrImagePull" || seen.Waiting == "ImagePullBackOff" })
	var names []string
	for _, seen := range failed {
		names = append(names, seen.Pod)
	}
	slices.Sort(names)
	return slices.Compact(names), err
}

// Sights returns the changes that match, the oldest first. It returns an error too if the watch
// missed something.
func (w *Witness) Sights(match func(Sight) bool) ([]Sight, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	var out []Sight
	for _, sight := range w.sights {
		if match(sight) {
			out = append(out, sight)
		}
	}
	return out, w.err
}
