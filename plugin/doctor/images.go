package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

func (e *exam) alwaysAsks(p *corev1.Pod) bool {
	return !isStatic(p) && slices.ContainsFunc(e.pullsOf(p), func(pull inspect.Pull) bool { return pull.Always })
}

// checkAlwaysAsking finds workloads that ask the registry at every start. The tag latest only makes that policy the default.
func (e checks) checkAlwaysAsking() {
	var asking []affectedPod
	crio := sets.New[string]()
	hosts := sets.New[string]()
	for _, p := range lists.Filter(e.activePods, e.alwaysAsks) {
		asking = append(asking, e.affected(p))
		for _, pull := range e.pullsOf(p) {
			if pull.Always {
				hosts.Insert(pull.Host)
			}
		}
		if n := e.nodes[p.Spec.NodeName]; n != nil && strings.HasPrefix(n.Status.NodeInfo.ContainerRuntimeVersion, "cri-o://") {
			crio.Insert(n.Name)
		}
	}
	if len(asking) == 0 {
		return
	}
	f := view.Finding{Facts: optionalFact("when it is down", "if the registry is down, these pods cannot start, even on nodes that have the image", Pods),
		Fix: "use a version tag or a digest, and set imagePullPolicy to IfNotPresent"}
	countReach(&f, asking)
	e.pins = e.planPins()
	f.Facts = append(f.Facts, optionalFact("cannot be pinned", firstThree(e.pins.refusals), Pods)...)
	cost := "containerd sends a HEAD request" + e.costOfHEAD(hosts)
	if len(crio) > 0 {
		cost += fmt.Sprintf(". On %s, CRI-O requests 1 - 2 manifests even if the image is present", prose.Plural(len(crio), "node"))
	}
	f.Text = fmt.Sprintf("the kubelet contacts the registry whenever it starts a container of %s (%s with imagePullPolicy Always, which is the default for the tag latest). For each start, %s",
		prose.Plural(f.Workloads, "workload"), prose.Plural(f.Pods, "pod"), cost)
	e.addWarning(f)
}

// costOfHEAD says what a HEAD request costs at some registries, as far as that is known.
func (e *exam) costOfHEAD(hosts sets.Set[string]) string {
	limited := lists.Filter(sets.List(hosts), e.hasQuota)
	counting := lists.Filter(limited, e.countsHEAD)
	free := lists.Filter(limited, func(host string) bool { return registries.Of(host).FreeHEAD })
	switch {
	case len(counting) > 0:
		return ", which counts against the rate limit of " + firstThree(counting)
	case len(free) == 0:
		return ""
	case len(free) < len(hosts):
		return ", which uses no quota at " + firstThree(free)
	}
	return ", which uses no quota"
}

// countsHEAD reports whether a registry is known to have a rate limit that counts HEAD requests.
func (e *exam) countsHEAD(host string) bool {
	profile := registries.Of(host)
	if e.relays(host) {
		return false
	}
	declaration, _ := e.declaredLimit(host)
	return profile.Limit.Unit == registries.Requests || declaration.Unit == registries.Requests || slices.ContainsFunc(e.throttledBy(host), func(f failure) bool {
		// An exhausted quota of pulls rejects HEAD requests too, without counting them.
		rejectsHEAD := strings.Contains(f.message, "HEAD request") && !profile.FreeHEAD
		return rejectsHEAD || profile.LowLimit || slices.Contains([]feedback.Kind{feedback.KindRequest, feedback.KindAbuse, feedback.KindForeign}, f.KindAt(host))
	})
}

// neverCreated are the reasons of containers that could not even be created. Kubelets do not back off from these, only
// from containers that exited. So they ask for the image again with every sync of the pod, every 10 to 15 s.
// Source: kubelet 1.37, doBackOff and completeWork.
var neverCreated = []string{"CreateContainerConfigError", "CreateContainerError", "PreCreateHookError"}

func neverStarted(s corev1.ContainerStatus) bool {
	w := s.State.Waiting
	return w != nil && slices.Contains(neverCreated, w.Reason) && s.LastTerminationState.Terminated == nil
}

// requestedAtEverySync returns the image of a container that cannot be created and has imagePullPolicy Always.
func (e *exam) requestedAtEverySync(p *corev1.Pod, s corev1.ContainerStatus) (inspect.Pull, bool) {
	if !neverStarted(s) {
		return inspect.Pull{}, false
	}
	pull := e.imageOf(s.Image)
	pull.Always = true
	return pull, slices.Contains(e.pullsOf(p), pull)
}

// checkStuckPods finds pods that cannot start for another reason than their images, and ask for these all the time.
func (e checks) checkStuckPods() {
	var stuck []affectedPod
	var messages []kubeletMessage
	units, hosts := view.Units{}, sets.New[string]()
	for _, p := range e.activePods {
		for _, s := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
			pull, asks := e.requestedAtEverySync(p, s)
			if !asks {
				continue
			}
			hosts.Insert(pull.Host)
			stuck, messages = append(stuck, e.affected(p)), append(messages, kubeletMessage{s.State.Waiting.Message, Pods})
			if n := e.nodes[p.Spec.NodeName]; n != nil { // an hour has 240 to 360 syncs
				each := ptr.Deref(runtimeCost(n.Status.NodeInfo.ContainerRuntimeVersion, 1).WarmAlways, view.Units{})
				units.Min, units.Max = units.Min+240*each.Min, units.Max+360*each.Max
			}
		}
	}
	if len(stuck) == 0 {
		return
	}
	f := view.Finding{Severity: fail, Registry: sets.List(hosts)[0], Facts: kubeletSays(messages, lastCause),
		Fix: "create or correct the object that the kubelet's error names. Until then, scale the workload to 0, or set imagePullPolicy to IfNotPresent"}
	countReach(&f, stuck)
	f.Text = fmt.Sprintf("%s cannot start: %s. Until that is fixed, each pod requests its image from %s every 10 to 15 seconds. That adds up to %d - %d requests per hour",
		firstThree(f.Objects), f.Facts[0].Text, firstThree(sets.List(hosts)), 240*len(stuck), 360*len(stuck))
	limited := lists.Filter(sets.List(hosts), e.hasQuota)
	switch {
	case slices.ContainsFunc(limited, e.countsHEAD):
		f.Text += ", which all count against the rate limit"
	case len(limited) > 0:
		f.Text += fmt.Sprintf(", which count as %s pulls against the rate limit", units)
	}
	e.addWarning(f)
}

// checkMovedTags finds tags that stand for different images on nodes of the same platform.
func (e checks) checkMovedTags() {
	type tagged struct{ image, platform string }
	digests, owners := map[tagged]string{}, map[string][]workload.Owner{}
	images, all := sets.New[string](), sets.New[workload.Owner]()
	platformOf := remembering(func(n *corev1.Node) string {
		if n == nil {
			return ""
		}
		kind, _ := parseRuntime(n.Status.NodeInfo.ContainerRuntimeVersion)
		return n.Status.NodeInfo.Architecture + " " + kind
	})
	for _, p := range e.activePods {
		platform := platformOf(e.nodes[p.Spec.NodeName])
		for _, s := range p.Status.ContainerStatuses {
			i := slices.IndexFunc(p.Spec.Containers, func(c corev1.Container) bool { return c.Name == s.Name })
			_, digest, ok := strings.Cut(s.ImageID, "@")
			if !ok || i < 0 {
				continue
			}
			image := string(e.imageOf(p.Spec.Containers[i].Image).Image)
			if image == "" || strings.Contains(image, "@") {
				continue
			}
			owners[image] = append(owners[image], e.workloadOf(p))
			k := tagged{image, platform}
			if digests[k] = cmp.Or(digests[k], digest); digests[k] != digest {
				images.Insert(image)
			}
		}
	}
	names := sets.List(images)
	for _, image := range names {
		all.Insert(owners[image]...)
	}
	if len(names) > 0 {
		e.addWarning(view.Finding{Workloads: len(all), Objects: names, Facts: optionalFact("workloads", firstThree(workloadNames(all)), Pods),
			Text: fmt.Sprintf("the tag of %s was overwritten, so nodes run different images under the same tag. The next pod may pull yet another image", firstThree(names)),
			Fix:  "use digests (image@sha256:...)"})
	}
}
