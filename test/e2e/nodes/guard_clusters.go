//go:build linux

package nodes

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// In each cluster, 16 services grow by 10 pods in five steps. A node takes 15 pods, and runs a DaemonSet from the same registry.
const (
	guardServices    = 16
	guardPodsPerStep = 2
	guardNewPods     = guardServices * surgeSteps * guardPodsPerStep
	guardPodsPerNode = 15
	// guardPodCPU fits 15 times into the 3.9 CPUs that Karpenter leaves to pods, and also into the 4 CPUs of a nodeGroup's nodes.
	guardPodCPU = "260m"
	maxPoolSize = 100
	// guardWindow is that of Docker Hub. No quota returns during a case, so a pod that has not started by its end is stuck.
	guardWindow = time.Hour
)

// bootTime is the range of the time from the order of a node until it is Ready. Karpenter's KWOK provider offers no range, so
// its nodes all take the fastest time.
type bootTime struct{ fastest, slowest time.Duration }

// guardCluster is a cluster as people run one, in which a scale-up needs more pulls than the quota has.
type guardCluster struct {
	// usesClusterAutoscaler replaces Karpenter.
	usesClusterAutoscaler bool
	// autoscalerNamespace is where cluster-autoscaler runs, if not in kube-system.
	autoscalerNamespace string
	boot                bootTime
	// firstReplicas is how many pods each service has before the scale-up.
	firstReplicas int
	// limit is the registry's rate limit. The first pods and their nodes use up to 35 pulls of it.
	limit int64
	// hasPlaceholder adds one pod of priority -1, which every other pod may preempt.
	hasPlaceholder bool
	// zones are those over which each service must spread evenly.
	zones []string
	// selectsSpot makes the pods select spot nodes, and the NodePool allow both spot and on-demand.
	selectsSpot bool
	// checksStatus also requires that kubectl pace status names the state of the pool.
	checksStatus bool
}

func (c guardCluster) statusNamespace() string {
	return cmp.Or(c.autoscalerNamespace, metav1.NamespaceSystem)
}

// firstNodes returns how many nodes the first pods need.
func (c guardCluster) firstNodes() int {
	return (guardServices*c.firstReplicas + guardPodsPerNode - 1) / guardPodsPerNode
}

// replicasAfter returns how many pods each service has after a step, counted from 0.
func (c guardCluster) replicasAfter(step int) int {
	return c.firstReplicas + (step+1)*guardPodsPerStep
}

// ordinaryCluster leaves 55 pulls for the scale-up, which adds 10 nodes. The scheduler puts about 10 services on each, so with the
// DaemonSet it needs 110 pulls, and half of the pods are stuck. With 5 pods of a service on a node, 32 + 10 pulls would do.
func ordinaryCluster() guardCluster {
	return guardCluster{boot: bootTime{fastest: 45 * time.Second, slowest: 45 * time.Second}, firstReplicas: 2, limit: 90}
}

func withPlaceholder() guardCluster {
	c := ordinaryCluster()
	c.hasPlaceholder = true
	return c
}

// withZones leaves 70 pulls, because each service needs a node in each zone: 48 pulls, and 12 for the DaemonSet. The constraint
// makes the scheduler mix the services even more, so that it needs about 140.
//
// Up to a third of the quota goes to the first step, which passes while the quota looks plentiful. That saves its services none
// of their three pulls, so up to three of them can be left short: 70 - 22 for the first step - 9 for the DaemonSet is 13 times 3.
func withZones() guardCluster {
	c := ordinaryCluster()
	c.zones = poolZones()
	c.limit = 105
	return c
}

func withSpot() guardCluster {
	c := ordinaryCluster()
	c.selectsSpot = true
	c.checksStatus = true
	return c
}

// withSlowNodes has nodes that register after 200 to 220 s.
func withSlowNodes() guardCluster {
	c := ordinaryCluster()
	c.usesClusterAutoscaler = true
	c.boot = bootTime{fastest: 200*time.Second + groupNodeStartsIn, slowest: 220*time.Second + groupNodeStartsIn}
	return c
}

// withEmptyGroup has no first pods, and the same 55 pulls for the scale-up.
func withEmptyGroup() guardCluster {
	c := ordinaryCluster()
	c.usesClusterAutoscaler = true
	c.boot = bootTime{fastest: 40 * time.Second, slowest: time.Minute}
	c.firstReplicas = 0
	c.limit = 55
	return c
}

// withAutoscalerInOwnNamespace is as the Helm chart installs it. Without its status, Pace guards no pod of an empty group.
func withAutoscalerInOwnNamespace() guardCluster {
	c := withEmptyGroup()
	c.autoscalerNamespace = "autoscaling"
	return c
}
