package capture

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/pullpace/pace/pacer/kube/inspect"
	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/scenario"
)

// poolKey is what all nodes of a pool have in common.
type poolKey struct {
	label, machine, egress, runtime string
	room                            int64 // how many pods the kubelet allows
}

// pool is a group of similar nodes.
type pool struct {
	poolKey
	name        string
	egressName  string         // how the file calls its egress
	nodes       []*corev1.Node // none if the pool is assumed for manifests
	size        int
	added       int // by the plan
	spared      int // how many nodes stay if the plan replaces nodes
	zones       sets.Set[string]
	pods        map[string]int    // how many pods of workloads each node runs
	autoscaler  *draft.Autoscaler // nil: the timeline adds the nodes
	tightRoom   int               // how many pods a node takes if the plan implies that nodes are full; otherwise 0
	fullestNode int               // how many the fullest node runs
	daemons     map[kubeworkload.Owner][]*corev1.Pod
}

func repels(t corev1.Taint) bool { return t.Effect != corev1.TaintEffectPreferNoSchedule }

func (s *capture) readNodes() {
	byKey := map[poolKey]*pool{}
	for i := range s.Nodes {
		n := &s.Nodes[i]
		if n.Spec.Unschedulable || s.Pool == nil && slices.ContainsFunc(n.Spec.Taints, repels) {
			s.unusableNodes = append(s.unusableNodes, n)
			continue
		}
		egress, ownAddress := s.rules.EgressOf(n)
		egressName := scenario.DefaultEgress
		switch {
		case ownAddress:
			egress, egressName = "node", "node"
			s.addresses[egressName]++
		case egress != "":
			egressName = s.names.called("egress", egress)
		}
		s.addresses[egressName] = max(s.addresses[egressName], 1) // the others share one
		_, label, _ := strings.Cut(cluster.PoolOfNode(n), "=")
		key := poolKey{
			label: label, machine: n.Labels[corev1.LabelInstanceTypeStable], egress: egress,
			runtime: n.Status.NodeInfo.ContainerRuntimeVersion, room: n.Status.Allocatable.Pods().Value(),
		}
		if s.Pool != nil { // its autoscaler chooses the machines
			key.label, key.machine = s.Pool.Name, ""
		}
		p := byKey[key]
		if p == nil {
			p = &pool{poolKey: key, egressName: egressName, zones: sets.New[string](), pods: map[string]int{}, daemons: map[kubeworkload.Owner][]*corev1.Pod{}}
			byKey[key] = p
			s.pools = append(s.pools, p)
		}
		p.nodes = append(p.nodes, n)
		p.size++
		if zone := n.Labels[corev1.LabelTopologyZone]; zone != "" {
			p.zones.Insert(s.names.called("zone", zone))
		}
		s.nodes[n.Name] = p
	}
	// Pools of the same name get a number: general, general-2.
	slices.SortFunc(s.pools, func(a, b *pool) int { return cmp.Compare(fmt.Sprint(a.poolKey), fmt.Sprint(b.poolKey)) })
	seen := map[string]int{}
	for _, p := range s.pools {
		p.name = "nodes"
		if p.label != "" || p.machine != "" {
			p.name = s.names.called("pool", strings.Trim(p.label+"-"+p.machine, "-"))
		}
		if seen[p.name]++; seen[p.name] > 1 {
			p.name += "-" + strconv.Itoa(seen[p.name])
		}
	}
	slices.SortFunc(s.pools, func(a, b *pool) int { return cmp.Compare(a.name, b.name) })
}

func (s *capture) draftPools() (pools []draft.NodePool) {
	var guessed []string // pools whose kubelets were not read
	for _, pool := range s.pools {
		drafted := draft.NodePool{Name: pool.name, Nodes: len(pool.nodes), Egress: pool.egressName, Autoscaler: pool.autoscaler}
		if len(pool.zones) > 0 {
			drafted.Zones = sets.List(pool.zones)
		}
		// DaemonSets take some of the pods that the kubelet allows. The rest is never less than what runs now.
		drafted.PodsPerNode = cmp.Or(pool.tightRoom, max(int(pool.room)-len(pool.daemons), pool.fullestNode, 1))
		drafted.PodsPerNodeComment = fmt.Sprintf("The fullest node runs %d.", pool.fullestNode)
		provider := providerOf(pool.nodes[0])
		if k, known := s.Kubelets[pool.nodes[0].Name]; known {
			drafted.Kubelet = k.draft()
			drafted.Kubelet.Provider = provider // advice depends on which settings the provider offers
		} else {
			guessed = append(guessed, pool.name)
			if provider != "" {
				drafted.Kubelet = &draft.Kubelet{Provider: provider}
			}
		}
		drafted.Runtime = &draft.Runtime{Type: scenario.Containerd, AttemptsOn429: cmp.Or(inspect.AttemptsOn429(pool.runtime), 5)}
		if strings.HasPrefix(pool.runtime, "cri-o://") {
			drafted.Runtime.Type = scenario.CRIO
		}
		daemons := sets.New[string]()
		for owner, pods := range pool.daemons {
			if pool.covers(pods) && s.workloads[owner] == nil {
				daemons.Insert(s.imageNames(pods[0])...)
			}
		}
		drafted.DaemonSets = sets.List(daemons)
		pools = append(pools, drafted)
	}
	s.assumeOf("pool", scenario.Assumption{
		Code: "KubeletDefaults", Weight: scenario.Assumed, Objects: guessed,
		Message: "The kubelet configuration of %s was not readable, so the defaults of Kubernetes or of the provider are assumed.",
		Action:  "Set `kubelet` in the scenario's `nodePools`.",
	})
	if s.hasAutoscaler() {
		return pools
	}
	s.assume(scenario.Assumption{
		Code: "NodeAutoscaler", Weight: scenario.Assumed,
		Message: "Nodes are spread evenly over their zones, and no autoscaler adds any for pods that do not fit.",
		Action:  "Set `autoscaler: {type: Karpenter or ClusterAutoscaler, max: N}` in the scenario's `nodePools`.",
	})
	return pools
}

func (s *capture) hasAutoscaler() bool { return len(s.pools) > 0 && s.pools[0].autoscaler != nil }

// providerOf returns the managed service whose kubelet defaults a node has, or nothing. AKS pulls in parallel from 1.31 on.
func providerOf(n *corev1.Node) scenario.Provider {
	kubelet := n.Status.NodeInfo.KubeletVersion
	if strings.Contains(kubelet, "-eks-") {
		return scenario.EKS
	}
	v, err := version.ParseGeneric(kubelet)
	if err == nil && n.Labels["kubernetes.azure.com/cluster"] != "" && v.AtLeast(version.MajorMinor(1, 31)) {
		return scenario.AKS
	}
	return ""
}

// Kubelet is the part of a kubelet's configuration that matters to pulls, and the taints that its node starts with.
type Kubelet struct {
	SerializeImagePulls   *bool          `json:"serializeImagePulls"`
	MaxParallelImagePulls *int32         `json:"maxParallelImagePulls"`
	RegistryPullQPS       *int32         `json:"registryPullQPS"`
	RegistryBurst         *int32         `json:"registryBurst"`
	RegisterWithTaints    []corev1.Taint `json:"registerWithTaints"`
}

// readKubelet parses a kubelet's answer to /configz.
func readKubelet(configz []byte) (Kubelet, error) {
	var answer struct {
		Config Kubelet `json:"kubeletconfig"`
	}
	if err := json.Unmarshal(configz, &answer); err != nil {
		return Kubelet{}, fmt.Errorf("reading the configuration of a kubelet: %w", err)
	}
	return answer.Config, nil
}

// AskSomeKubelets asks up to 8 kubelets and takes 3 s at most, because a person waits for it.
func AskSomeKubelets(ctx context.Context, c *cluster.Cluster, nodes []string) (map[string]Kubelet, error) {
	bounded, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	return AskKubelets(bounded, c, nodes[:min(len(nodes), 8)])
}

// AskKubelets reads the configuration of some kubelets. It stops at the first error.
func AskKubelets(ctx context.Context, c *cluster.Cluster, nodes []string) (map[string]Kubelet, error) {
	known := map[string]Kubelet{}
	for _, node := range nodes {
		text, err := c.Kubelet(ctx, node)
		if err != nil {
			return known, err
		}
		config, err := readKubelet(text)
		if err != nil {
			return known, err
		}
		known[node] = config
	}
	return known, nil
}

// UsableNodes returns how many nodes of a cluster accept ordinary pods. A scenario has only these.
func UsableNodes(c Cluster) int { return len(newCapture(c, Plain()).nodes) }

// Samples returns one node of each pool. The kubelets of a pool have the same configuration.
func Samples(c Cluster) []string {
	return lists.Map(newCapture(c, Plain()).pools, func(p *pool) string { return p.nodes[0].Name })
}

// draft returns the settings that a scenario accepts.
func (k Kubelet) draft() *draft.Kubelet {
	atLeast := func(value *int32, minimum int32) *int32 {
		if value == nil || *value < minimum {
			return nil
		}
		return value
	}
	drafted := &draft.Kubelet{
		MaxParallelImagePulls: atLeast(k.MaxParallelImagePulls, 2),
		RegistryPullQPS:       atLeast(k.RegistryPullQPS, 0),
		RegistryBurst:         atLeast(k.RegistryBurst, 1),
	}
	if drafted.MaxParallelImagePulls == nil {
		drafted.SerializeImagePulls = k.SerializeImagePulls
	}
	return drafted
}
