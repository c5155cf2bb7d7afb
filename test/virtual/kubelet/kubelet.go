// Package kubelet models a node with its kubelet and containerd: what they ask a registry, what they write to the API server, and
// roughly when. A container is a function.
package kubelet

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	coreinformers "k8s.io/client-go/informers/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/record"
)

// A Machine is what outlasts a reboot.
type Machine struct {
	Name string
	// Version is that of Kubernetes, such as v1.37.0.
	Version string
	// Registries reaches all registries.
	Registries http.RoundTripper
	// Programs are installed on the machine, by the names of their images. Any other image has the test workload.
	Programs map[string]Program

	images imageStore
}

// A Kubelet runs from one boot of its machine until the power is cut.
type Kubelet struct {
	machine *Machine
	client  kubernetes.Interface
	events  record.EventRecorder
	// shuttingDown is closed when a graceful shutdown begins.
	shuttingDown chan struct{}

	mu      sync.Mutex
	workers map[types.UID]*podWorker
}

// Boot starts a kubelet. The end of ctx cuts the power.
func (m *Machine) Boot(ctx context.Context, client kubernetes.Interface) (*Kubelet, error) {
	broadcaster := record.NewBroadcaster()
	broadcaster.StartRecordingToSink(&typedcorev1.EventSinkImpl{Interface: client.CoreV1().Events("")})
	context.AfterFunc(ctx, broadcaster.Shutdown)
	k := &Kubelet{
		machine: m, client: client, shuttingDown: make(chan struct{}), workers: map[types.UID]*podWorker{},
		events: broadcaster.NewRecorder(scheme.Scheme, corev1.EventSource{Component: "kubelet", Host: m.Name}),
	}
	if err := k.register(ctx); err != nil {
		return nil, fmt.Errorf("registering node %s: %w", m.Name, err)
	}
	pods := coreinformers.NewFilteredPodInformer(client, "", 0, cache.Indexers{}, func(o *metav1.ListOptions) {
		o.FieldSelector = "spec.nodeName=" + m.Name
	})
	_, err := pods.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    func(pod any) { k.addPod(ctx, pod.(*corev1.Pod)) },
		UpdateFunc: func(old, pod any) { k.updatePod(old.(*corev1.Pod), pod.(*corev1.Pod)) },
		DeleteFunc: func(pod any) {
			if missed, ok := pod.(cache.DeletedFinalStateUnknown); ok {
				pod = missed.Obj
			}
			k.removePod(pod.(*corev1.Pod))
		},
	})
	if err != nil {
		return nil, fmt.Errorf("watching the pods of node %s: %w", m.Name, err)
	}
	go pods.RunWithContext(ctx)
	go k.sendHeartbeats(ctx)
	return k, nil
}

func (k *Kubelet) addPod(ctx context.Context, pod *corev1.Pod) {
	k.mu.Lock()
	defer k.mu.Unlock()
	w := newPodWorker(ctx, k, pod)
	k.workers[pod.UID] = w
	go w.run()
}

// updatePod syncs a pod only for the changes that a kubelet acts on. A status that it has written itself is none.
func (k *Kubelet) updatePod(old, pod *corev1.Pod) {
	k.mu.Lock()
	defer k.mu.Unlock()
	w := k.workers[pod.UID]
	w.latest.Store(pod)
	same := equality.Semantic.DeepEqual
	if !same(old.Labels, pod.Labels) || !same(old.Annotations, pod.Annotations) || old.Generation != pod.Generation ||
		!old.DeletionTimestamp.Equal(pod.DeletionTimestamp) || passesReadinessGates(old) != passesReadinessGates(pod) {
		w.wake()
	}
}

func (k *Kubelet) removePod(pod *corev1.Pod) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.workers[pod.UID].kill()
	delete(k.workers, pod.UID)
}

// ShutdownGracePeriod is how long after ShutDown the power may be cut.
const ShutdownGracePeriod = time.Minute

// ShutDown begins a graceful node shutdown, which stops all pods and marks them as Failed.
func (k *Kubelet) ShutDown(ctx context.Context) error {
	close(k.shuttingDown)
	return k.reportStatus(ctx)
}

func (k *Kubelet) isShuttingDown() bool {
	select {
	case <-k.shuttingDown:
		return true
	default:
		return false
	}
}

// sleep reports whether the time has passed before ctx ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// about returns between a half and one and a half times d.
func about(d time.Duration) time.Duration { return d/2 + rand.N(d) }
