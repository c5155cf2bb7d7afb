//go:build linux

package nodes

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
)

// groupNodeStartsIn is how long a node of a nodeGroup is not Ready after it has registered.
const groupNodeStartsIn = 5 * time.Second

// paceReadsStatusWithin is how long Pace may take to see a change in the status of cluster-autoscaler. It reads the status every
// 30 s while no pod waits for a node, and shows nowhere that it has.
const paceReadsStatusWithin = 35 * time.Second

// nodeGroup plays a cloud's node group for cluster-autoscaler, which sees it as a MachinePool. As in a cloud, an instance exists
// as soon as it is ordered, and its node registers later.
type nodeGroup struct {
	fleet *fleet
	// size is how many nodes the group has from the start. They register at once.
	size int
	boot bootTime
}

func newNodeGroup(s *stage.Stage, size int, boot bootTime) *nodeGroup {
	return &nodeGroup{fleet: &fleet{Stage: s, startsIn: groupNodeStartsIn}, size: size, boot: boot}
}

// create creates the MachinePool. Its annotations describe the nodes, so that the group can grow from zero.
func (g *nodeGroup) create(ctx context.Context) error {
	capacity := g.fleet.newNode("").Status.Capacity
	return g.fleet.Apply(ctx, fmt.Sprintf(`apiVersion: cluster.x-k8s.io/v1beta1
kind: MachinePool
metadata:
  name: %[1]s
  namespace: %[1]s
  annotations:
    cluster.x-k8s.io/cluster-api-autoscaler-node-group-min-size: "%[2]d"
    cluster.x-k8s.io/cluster-api-autoscaler-node-group-max-size: "%[3]d"
    capacity.cluster-autoscaler.kubernetes.io/cpu: "%[4]s"
    capacity.cluster-autoscaler.kubernetes.io/memory: "%[5]s"
    capacity.cluster-autoscaler.kubernetes.io/labels: %[6]s=%[1]s
    capacity.cluster-autoscaler.kubernetes.io/taints: %[7]s=%[1]s:NoSchedule
spec: {replicas: %[2]d, providerIDList: []}
`, g.fleet.Name, g.size, maxPoolSize, capacity.Cpu(), capacity.Memory(), labelGroup, stage.PoolTaint))
}

func (g *nodeGroup) machinePool() *unstructured.Unstructured {
	pool := &unstructured.Unstructured{}
	pool.SetAPIVersion("cluster.x-k8s.io/v1beta1")
	pool.SetKind("MachinePool")
	pool.SetNamespace(g.fleet.Name)
	pool.SetName(g.fleet.Name)
	return pool
}

// targetSize returns how many nodes cluster-autoscaler wants.
func (g *nodeGroup) targetSize(ctx context.Context) (int, error) {
	pool := g.machinePool()
	if err := g.fleet.Client.Get(ctx, client.ObjectKeyFromObject(pool), pool); err != nil {
		return 0, fmt.Errorf("reading the MachinePool: %w", err)
	}
	replicas, _, err := unstructured.NestedInt64(pool.Object, "spec", "replicas")
	return int(replicas), err
}

// awaitDiscovered waits until the status of cluster-autoscaler lists the group, and Pace has read that.
func (g *nodeGroup) awaitDiscovered(ctx context.Context, namespace string) error {
	err := stage.Poll(ctx, "cluster-autoscaler to find the node group", func(ctx context.Context) (bool, string, error) {
		var status corev1.ConfigMap
		err := g.fleet.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: cluster.ClusterAutoscalerStatus}, &status)
		return strings.Contains(status.Data["status"], "MachinePool/"+g.fleet.Name+"/"), status.Data["status"], err
	})
	if err != nil {
		return err
	}
	return stage.Pass(ctx, paceReadsStatusWithin)
}

// run starts an instance for each replica, until ctx ends. It removes none: cluster-autoscaler waits for 10 minutes before it
// shrinks a group.
func (g *nodeGroup) run(ctx context.Context) error {
	instances, running := errgroup.WithContext(ctx)
	instances.Go(func() error {
		for started := 0; stage.Pass(running, time.Second) == nil; {
			target, err := g.targetSize(running)
			if err != nil {
				return err
			}
			if target <= started {
				continue
			}
			names := g.fleet.namesOf("node", target)
			if err := g.listInstances(running, names); err != nil {
				return err
			}
			for ; started < target; started++ {
				name := names[started]
				delay := g.registrationDelay(started)
				instances.Go(func() error { return g.register(running, name, delay) })
			}
		}
		return nil
	})
	if err := instances.Wait(); ctx.Err() == nil {
		return err
	}
	return nil
}

func (g *nodeGroup) registrationDelay(instance int) time.Duration {
	if instance < g.size {
		return 0
	}
	return g.boot.fastest + rand.N(g.boot.slowest-g.boot.fastest) - groupNodeStartsIn
}

func (g *nodeGroup) listInstances(ctx context.Context, names []string) error {
	var ids []string
	for _, name := range names {
		ids = append(ids, providerID(name))
	}
	patch, err := json.Marshal(map[string]any{"spec": map[string]any{"providerIDList": ids}})
	if err == nil {
		err = g.fleet.Client.Patch(ctx, g.machinePool(), client.RawPatch(types.MergePatchType, patch))
	}
	if err != nil {
		return fmt.Errorf("listing instances in the MachinePool: %w", err)
	}
	return nil
}

func (g *nodeGroup) register(ctx context.Context, name string, delay time.Duration) error {
	if err := stage.Pass(ctx, delay); err != nil {
		return err
	}
	node := g.fleet.newNode(name)
	node.Spec.ProviderID = providerID(name)
	if err := g.fleet.Client.Create(ctx, node); err != nil {
		return fmt.Errorf("registering a node: %w", err)
	}
	return nil
}

func providerID(node string) string { return "test:///" + node }
