package doctor

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// askedLocalProxy reports whether a request to the node itself failed, as opposed to the kubelet's call of the runtime.
func (f failure) askedLocalProxy() bool { return f.Class == feedback.Localhost && f.Failure.Host != "" }

// judgeLocalProxy tells a cache that runs on every node from an image name with localhost by mistake.
func (e *exam) judgeLocalProxy(f failure, fault feedback.Fault) feedback.Fault {
	isNew := e.wasNew(f.node, e.failingSince(f)) && (!f.ongoing || e.wasNew(f.node, e.Now))
	worksElsewhere := e.servedLocally(f.host)
	// A DaemonSet that cannot pull from the proxy is not the proxy.
	agentStarts := slices.ContainsFunc(e.unreadyAgents()[f.node], func(p *corev1.Pod) bool {
		return !slices.ContainsFunc(e.pullsOf(p), func(pull inspect.Pull) bool { return pull.Host == f.host })
	})
	switch {
	case isNew && (worksElsewhere || agentStarts):
		fault.Cause = "the node is new, and its local cache or proxy is not up yet"
		fault.Remedy = "wait, because the kubelet retries. To keep pods off new nodes until the cache is Ready, use a startup taint that the cache's DaemonSet tolerates. " +
			"If the pulls keep failing, check the cache's pod on the node"
		if !f.ongoing {
			fault.Cause = "the node was new, and its local cache or proxy was not up yet"
		}
	case worksElsewhere && !f.Mirrored:
		fault.Cause = "the node's local cache or proxy failed, although nodes have pulled from this address before"
		fault.Remedy = "check the cache's pod or service on " + f.node + ". The image's name is fine"
	}
	return fault
}

// hasServedLocally reports whether containers run images that were pulled from a host. Images that were built on a node
// are named localhost/NAME, without a port.
func (e *exam) hasServedLocally(host string) bool {
	if host == "localhost" {
		return false
	}
	return slices.ContainsFunc(e.Pods, func(p corev1.Pod) bool {
		return slices.ContainsFunc(slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses), func(s corev1.ContainerStatus) bool {
			return strings.Contains(s.ImageID, host+"/")
		})
	})
}

// indexUnreadyAgents returns the pods of DaemonSets that are not Ready, by node.
func (e *exam) indexUnreadyAgents() map[string][]*corev1.Pod {
	byNode := map[string][]*corev1.Pod{}
	for i := range e.Pods {
		p := &e.Pods[i]
		if ready, _ := conditionOf(p, corev1.PodReady); ready != corev1.ConditionTrue && !finished(p) && workload.OwnerOf(p).Kind == "DaemonSet" {
			byNode[p.Spec.NodeName] = append(byNode[p.Spec.NodeName], p)
		}
	}
	return byNode
}

// unreadyAgentFacts names the DaemonSets that are not Ready on the failing nodes. One of them may be the proxy.
func (e *exam) unreadyAgentFacts(failures []failure) []view.Fact {
	agents := sets.New[workload.Owner]()
	for node := range nodesOf(failures) {
		agents.Insert(lists.Map(e.unreadyAgents()[node], workload.OwnerOf)...)
	}
	return optionalFact("not Ready there", firstThree(workloadNames(agents)), Pods)
}
