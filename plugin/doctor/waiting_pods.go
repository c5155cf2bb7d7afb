package doctor

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// obstacles say what pods wait for and what helps, in the order of the output.
var obstacles = []struct {
	obstacle      obstacle
	waitsFor, fix string
}{
	{onNode, "a node that is not Ready", "check the node with `kubectl describe node`, or delete the pods so that their replacements run elsewhere"},
	{onDisk, "the node's disk, which is full or read-only", "free up disk space on the node, or replace the node"},
	{onConfig, "a ConfigMap, a Secret or another part of the container's configuration", "create or correct what the kubelet's error names. The pods then start automatically"},
	{onVolume, "a volume that cannot be attached or mounted", "check the volume that the kubelet's error names, its PersistentVolumeClaim and its CSI driver"},
	{onDevice, "a device that its driver cannot prepare", "check the pods' ResourceClaims, and the device driver on the node"},
	{onAddress, "a sandbox, because the network plugin has no IP address to assign", "free or add addresses in the subnet or IP pool, and check the network plugin's logs"},
	{onSandbox, "a sandbox that the node cannot create", "check the network plugin and the container runtime on the node"},
	{onSetup, "a volume or a sandbox", "check the pods' volumes, and the network plugin on the node"},
	{onInit, "an init container or a sidecar", "if this takes longer than usual, read the container's log with `kubectl logs POD -c CONTAINER`"},
	{onRuntime, "the container runtime to start a container", "check the node's disk and container runtime, and the container's command and postStart hook"},
	{onUnknown, "something that no Event names", "run `kubectl describe pod`, and read the kubelet's log. Events can be lost or expire, so a pull is possible"},
}

// checkWaitingPods reports the pods that look like slow pulls in `kubectl get pods`, but wait for something else.
func (e checks) checkWaitingPods() {
	for _, o := range obstacles {
		waits := lists.Filter(e.waits, func(w wait) bool {
			worthSaying := w.message != "" || e.Now.Sub(scheduledAt(w.pod)) >= ordinaryStart
			return w.obstacle == o.obstacle && worthSaying && !e.asksForEver(w)
		})
		if len(waits) == 0 {
			continue
		}
		f := view.Finding{Fix: o.fix, To: e.Now}
		countReach(&f, lists.Map(waits, func(w wait) affectedPod { return e.affected(w.pod) }))
		for _, w := range waits {
			f.From = quota.Earlier(f.From, scheduledAt(w.pod))
		}
		f.Text = fmt.Sprintf("%s %s waiting for %s", prose.Plural(f.Pods, "pod"), prose.ByCount(f.Pods, "is", "are"), o.waitsFor)
		f.Facts = slices.Concat(waitFacts(waits), optionalFact("workloads", firstThree(f.Objects), Pods))
		e.addWarning(f)
	}
}

// asksForEver reports whether checkStuckPods has a finding about a wait.
func (e checks) asksForEver(w wait) bool {
	return w.container != "" && slices.ContainsFunc(slices.Concat(w.pod.Status.InitContainerStatuses, w.pod.Status.ContainerStatuses), func(s corev1.ContainerStatus) bool {
		_, asks := e.requestedAtEverySync(w.pod, s)
		return s.Name == w.container && asks
	})
}

func waitFacts(waits []wait) []view.Fact {
	var messages []kubeletMessage
	containers := sets.New[string]()
	nodes := sets.New[string]()
	for _, w := range waits {
		containers.Insert(w.container)
		nodes.Insert(w.pod.Spec.NodeName)
		if w.message != "" {
			messages = append(messages, w.kubeletMessage)
		}
	}
	facts := optionalFact("container", firstThree(sets.List(containers.Delete(""))), Pods)
	if len(messages) > 0 {
		facts = append(facts, kubeletSays(messages, lastCause)...)
	}
	return append(facts, optionalFact("where", "on "+firstThree(sets.List(nodes)), Pods)...)
}

// waiting counts the waits by their obstacle.
func (e *exam) waiting() []view.Waiting {
	out := []view.Waiting{}
	for _, o := range obstacles {
		if pods := len(lists.Filter(e.waits, func(w wait) bool { return w.obstacle == o.obstacle })); pods > 0 {
			out = append(out, view.Waiting{For: string(o.obstacle), Pods: pods, Text: o.waitsFor})
		}
	}
	return out
}
