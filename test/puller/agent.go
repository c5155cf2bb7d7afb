package puller

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/retry"
)

// Options are what an Agent needs.
type Options struct {
	Client kubernetes.Interface
	// Selector is a label selector for the nodes that the agent plays.
	Selector string
	// Namespace is that of the pods that it starts. Empty: all.
	Namespace string
	// Registry returns the client with which a node asks registries. Its source address is what they count by.
	Registry func(node *corev1.Node) *http.Client
	// Quiet writes no Events.
	Quiet bool
}

// Agent plays the kubelets of all nodes that its selector matches.
type Agent struct {
	options    Options
	pods       cache.Indexer
	workers    sync.WaitGroup
	eventCount atomic.Int64 // makes the names of Events unique

	mu       sync.Mutex
	machines map[string]*machine
	cancels  map[string]context.CancelFunc
	errs     []error
}

// byNode is the name of the index of pods by their node.
const byNode = "node"

// Start starts an agent, which works until ctx ends. It returns when the agent knows all present nodes and pods.
func Start(ctx context.Context, o Options) (*Agent, error) {
	a := &Agent{options: o, machines: map[string]*machine{}, cancels: map[string]context.CancelFunc{}}
	nodeFactory := informers.NewSharedInformerFactoryWithOptions(o.Client, 0, informers.WithTweakListOptions(func(l *metav1.ListOptions) { l.LabelSelector = o.Selector }))
	podFactory := informers.NewSharedInformerFactoryWithOptions(o.Client, 0, informers.WithNamespace(o.Namespace), informers.WithTweakListOptions(func(l *metav1.ListOptions) { l.FieldSelector = "spec.nodeName!=" }))
	informer := podFactory.Core().V1().Pods().Informer()
	err := informer.AddIndexers(cache.Indexers{byNode: func(obj any) ([]string, error) {
		return []string{obj.(*corev1.Pod).Spec.NodeName}, nil
	}})
	if err != nil {
		return nil, fmt.Errorf("indexing pods: %w", err)
	}
	a.pods = informer.GetIndexer()
	_, podErr := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    func(obj any) { a.wake(obj.(*corev1.Pod).Spec.NodeName) },
		UpdateFunc: func(_, obj any) { a.wake(obj.(*corev1.Pod).Spec.NodeName) },
	})
	_, nodeErr := nodeFactory.Core().V1().Nodes().Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    func(obj any) { a.addNode(ctx, obj.(*corev1.Node)) },
		UpdateFunc: func(_, obj any) { a.updateNode(obj.(*corev1.Node)) },
		DeleteFunc: a.removeNode,
	})
	if err := errors.Join(podErr, nodeErr); err != nil {
		return nil, fmt.Errorf("watching nodes and pods: %w", err)
	}
	podFactory.Start(ctx.Done())
	podFactory.WaitForCacheSync(ctx.Done())
	nodeFactory.Start(ctx.Done())
	nodeFactory.WaitForCacheSync(ctx.Done())
	return a, context.Cause(ctx)
}

// Err returns the errors so far.
func (a *Agent) Err() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	return errors.Join(a.errs...)
}

// Wait returns when the work for all nodes has ended, shortly after the context of Start.
func (a *Agent) Wait() { a.workers.Wait() }

func (a *Agent) addNode(ctx context.Context, n *corev1.Node) {
	ctx, cancel := context.WithCancel(ctx)
	m := newMachine(n, a.options.Registry(n))
	a.mu.Lock()
	a.machines[n.Name], a.cancels[n.Name] = m, cancel
	a.mu.Unlock()
	a.updateNode(n)
	a.workers.Go(func() { m.run(ctx, a) })
}

// updateNode starts the network of a node when it first is Ready.
func (a *Agent) updateNode(n *corev1.Node) {
	isReady := func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
	}
	a.mu.Lock()
	m := a.machines[n.Name]
	a.mu.Unlock()
	if m != nil && slices.ContainsFunc(n.Status.Conditions, isReady) && !m.hasNetwork.Swap(true) {
		a.wake(n.Name)
	}
}

func (a *Agent) removeNode(obj any) {
	key, err := cache.DeletionHandlingMetaNamespaceKeyFunc(obj)
	if err != nil {
		a.recordError(err)
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if end := a.cancels[key]; end != nil {
		end()
	}
	delete(a.machines, key)
	delete(a.cancels, key)
}

func (a *Agent) wake(node string) {
	a.mu.Lock()
	m := a.machines[node]
	a.mu.Unlock()
	if m == nil {
		return
	}
	select {
	case m.wake <- struct{}{}:
	default:
	}
}

// podsOf returns the pods on a node.
func (a *Agent) podsOf(node string) []*corev1.Pod {
	found, err := a.pods.ByIndex(byNode, node)
	if err != nil {
		a.recordError(err) // cannot happen: Start makes the index
	}
	pods := make([]*corev1.Pod, 0, len(found))
	for _, o := range found {
		pods = append(pods, o.(*corev1.Pod))
	}
	return pods
}

// write writes the status of a pod. A pod that is gone is no error.
func (a *Agent) write(ctx context.Context, p *corev1.Pod, s corev1.PodStatus) error {
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"uid": p.UID}, "status": s})
	if err != nil {
		return fmt.Errorf("writing the status of pod %s/%s: %w", p.Namespace, p.Name, err)
	}
	err = retryWrite(ctx, func() error {
		_, err := a.options.Client.CoreV1().Pods(p.Namespace).Patch(ctx, p.Name, types.StrategicMergePatchType, patch, metav1.PatchOptions{}, "status")
		return err
	})
	if gone := apierrors.IsNotFound(err) || apierrors.IsConflict(err); err != nil && !gone && ctx.Err() == nil {
		return fmt.Errorf("writing the status of pod %s/%s: %w", p.Namespace, p.Name, err)
	}
	return nil
}

// retryWrite repeats a write a few times if the API server does not take it. A kubelet does not give up either when the
// API server is busy or restarts.
func retryWrite(ctx context.Context, write func() error) error {
	mayHelp := func(err error) bool { return ctx.Err() == nil && !isFinal(err) }
	return retry.OnError(wait.Backoff{Steps: 6, Duration: 100 * time.Millisecond, Factor: 3}, mayHelp, write)
}

// isFinal reports whether the API server would refuse the same write again.
func isFinal(err error) bool {
	for _, matches := range []func(error) bool{apierrors.IsNotFound, apierrors.IsConflict, apierrors.IsForbidden, apierrors.IsInvalid} {
		if matches(err) {
			return true
		}
	}
	return false
}

// writeImages writes the images on a node to its status.
func (a *Agent) writeImages(ctx context.Context, m *machine) error {
	patch, err := json.Marshal(map[string]any{"status": map[string]any{"images": m.images()}})
	if err == nil {
		err = retryWrite(ctx, func() error {
			_, err := a.options.Client.CoreV1().Nodes().Patch(ctx, m.name, types.MergePatchType, patch, metav1.PatchOptions{}, "status")
			return err
		})
	}
	if err != nil && !apierrors.IsNotFound(err) && ctx.Err() == nil {
		return fmt.Errorf("writing what %s holds: %w", m.name, err)
	}
	return nil
}

// event writes an Event for a pod. Kubelets lose some Events, so a failure is no error.
func (a *Agent) event(ctx context.Context, p *corev1.Pod, kind, reason, message string) {
	if a.options.Quiet {
		return
	}
	now := metav1.Now()
	_, _ = a.options.Client.CoreV1().Events(p.Namespace).Create(ctx, &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Name: fmt.Sprintf("%s.%x", p.Name, now.UnixNano()+a.eventCount.Add(1)), Namespace: p.Namespace},
		InvolvedObject: corev1.ObjectReference{Kind: "Pod", APIVersion: "v1", Namespace: p.Namespace, Name: p.Name, UID: p.UID},
		Type:           kind, Reason: reason, Message: message, Count: 1, FirstTimestamp: now, LastTimestamp: now,
		Source: corev1.EventSource{Component: "kubelet", Host: p.Spec.NodeName},
	}, metav1.CreateOptions{})
}

// keptErrors is how many errors Err returns at most.
const keptErrors = 20

func (a *Agent) recordError(err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.errs) < keptErrors {
		a.errs = append(a.errs, err)
	}
}
