//go:build linux

package nodes

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// upgraded has 6 old nodes with a pod each. On 6 new ones the agent and the pods take 12 pulls, and the registry allows a
// third of them in a window. mayMiss pods may be away at a time.
const (
	upgradedNodes = 6
	upgradeLimit  = upgradedNodes * eachNode / 3
	mayMiss       = 2
)

// upgraded replaces all nodes of a pool with `pace drain`, which is killed in the middle and started again. No pull may
// be refused, and the service must keep as many pods as its PodDisruptionBudget wants.
func upgraded(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	f, err := newFleet(ctx, s, upgradedNodes)
	if err != nil {
		return err
	}
	service, err := f.serve(ctx)
	if err != nil {
		return err
	}
	s.Host.SetLimit(0, upgradeLimit)
	if err := s.AwaitAccount(ctx, "the smaller limit to be read, and none of it to be used", func(a v1alpha1.AccountStatus) bool {
		return a.Limit == upgradeLimit && a.Remaining == upgradeLimit
	}); err != nil {
		return err
	}
	command := []string{"pace", "drain", "nodepool/" + s.Name}
	r.Note("plan", s.Kubectl(ctx, append(command, "--dry-run")...).Stdout)
	began := time.Now()
	if err := f.killMidway(ctx, command, service); err != nil {
		return err
	}
	r.Note("killed_after", time.Since(began).Round(time.Second))
	again := s.Kubectl(ctx, command...)
	r.Note("upgraded_after", time.Since(began).Round(time.Second))
	r.Note("said", again.Stdout)
	wrong := again.Tells(0, "state=done", fmt.Sprintf("nodes=%d left=0", upgradedNodes))
	moved, least := service.count(f.namesOf("new", upgradedNodes))
	r.Note("least_ready", least)
	if moved != upgradedNodes || least < upgradedNodes-mayMiss {
		wrong = errors.Join(wrong, fmt.Errorf("%d pods run on new nodes, and %d were ready at the worst moment; want %d and %d", moved, least, upgradedNodes, upgradedNodes-mayMiss))
	}
	// The pods pulled once on the old nodes.
	return errors.Join(wrong, s.CheckNoneRefused(), s.CheckCharged(upgradedNodes+upgradedNodes*eachNode))
}

// serve runs a pod on each node of the fleet, and returns when all are ready.
func (f *fleet) serve(ctx context.Context) (*readyPods, error) {
	d, err := f.Deployment(ctx, "app", upgradedNodes)
	if err != nil {
		return nil, err
	}
	pod := &d.Spec.Template.Spec
	pod.TopologySpreadConstraints, pod.NodeSelector = nil, map[string]string{labelGroup: f.Name}
	pod.Tolerations = []corev1.Toleration{{Key: stage.PoolTaint, Operator: corev1.TolerationOpExists}}
	pod.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(oneANode)}
	if err := errors.Join(f.Create(ctx, d), f.Client.Create(ctx, &policyv1.PodDisruptionBudget{
		ObjectMeta: metav1.ObjectMeta{Namespace: f.Name, Name: "app"},
		Spec:       policyv1.PodDisruptionBudgetSpec{Selector: d.Spec.Selector, MaxUnavailable: new(intstr.FromInt32(mayMiss))},
	})); err != nil {
		return nil, err
	}
	if _, err := f.AwaitPods(ctx, "app", "all pods to be ready", func(pods []corev1.Pod) bool { return stage.Count(pods, stage.Ready) == upgradedNodes }); err != nil {
		return nil, err
	}
	return watchReady(ctx, f.Stage)
}

// killMidway starts the upgrade, adds the new nodes as a cloud does, and kills the upgrade when a pod has moved.
func (f *fleet) killMidway(ctx context.Context, command []string, service *readyPods) error {
	var said bytes.Buffer
	cmd := f.Command(ctx, command...)
	cmd.Stdout, cmd.Stderr = &said, &said
	if err := cmd.Start(); err != nil {
		return err
	}
	err := stage.Poll(ctx, "the upgrade to begin", func(ctx context.Context) (bool, string, error) {
		out := f.Kubectl(ctx, "get", "nodes", "-l", labelGroup+"="+f.Name, "-o", `jsonpath={.items[*].metadata.annotations.pullpace\.dev/upgrade}`)
		return len(strings.Fields(out.Stdout)) == upgradedNodes, out.String(), nil
	})
	names := f.namesOf("new", upgradedNodes)
	if err == nil {
		err = f.addNodes(ctx, names, 0)
	}
	if err == nil {
		err = stage.Poll(ctx, "a pod to move", func(context.Context) (bool, string, error) {
			moved, _ := service.count(names)
			return moved > 0, fmt.Sprintf("%d have", moved), nil
		})
	}
	killed := cmd.Process.Kill()
	_ = cmd.Wait() // it was killed
	if err = errors.Join(err, killed); err != nil {
		return fmt.Errorf("%w; the upgrade said:\n%s", err, &said)
	}
	if moved, _ := service.count(names); moved == upgradedNodes {
		return fmt.Errorf("all pods had moved before the upgrade was killed; it said:\n%s", &said)
	}
	return nil
}

// readyPods knows where ready pods of the app are, and how few there ever were. It is safe for concurrent use.
type readyPods struct {
	mu    sync.Mutex
	nodes map[string]string // by pod
	least int
}

// watchReady watches the pods of the app, which are all ready.
func watchReady(ctx context.Context, s *stage.Stage) (*readyPods, error) {
	r := &readyPods{nodes: map[string]string{}, least: upgradedNodes}
	factory := informers.NewSharedInformerFactoryWithOptions(s.Cluster.Client(), 0, informers.WithNamespace(s.Name),
		informers.WithTweakListOptions(func(o *metav1.ListOptions) { o.LabelSelector = "app=app" }))
	informer := factory.Core().V1().Pods().Informer()
	registration, err := informer.AddEventHandler(cache.ResourceEventHandlerDetailedFuncs{
		AddFunc:    func(o any, initial bool) { r.note(o.(*corev1.Pod), true, !initial) },
		UpdateFunc: func(_, o any) { r.note(o.(*corev1.Pod), true, true) },
		DeleteFunc: func(o any) {
			if p, ok := o.(*corev1.Pod); ok {
				r.note(p, false, true)
			}
		},
	})
	if err != nil {
		return nil, fmt.Errorf("watching pods: %w", err)
	}
	factory.Start(ctx.Done())
	if !cache.WaitForCacheSync(ctx.Done(), registration.HasSynced) {
		return nil, context.Cause(ctx)
	}
	return r, nil
}

// note takes in a pod. The first list tells the pods one by one, so it does not count for the least.
func (r *readyPods) note(p *corev1.Pod, exists, counts bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if exists && stage.Ready(p) && p.DeletionTimestamp == nil {
		r.nodes[p.Name] = p.Spec.NodeName
	} else {
		delete(r.nodes, p.Name)
	}
	if counts {
		r.least = min(r.least, len(r.nodes))
	}
}

// count returns how many pods are ready on those nodes, and how few there ever were on all.
func (r *readyPods) count(names []string) (there, least int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, node := range r.nodes {
		for _, name := range names {
			if node == name {
				there++
			}
		}
	}
	return there, r.least
}
