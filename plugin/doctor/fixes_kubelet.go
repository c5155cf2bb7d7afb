package doctor

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/doctor/mirror"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// addKubeletFixes adds the changes of the kubelets' own limits.
func (e remedies) addKubeletFixes(list *fixList) {
	add := func(kind, title string, platforms []mirror.Platform, fields, onBottlerocket []string) {
		change, whyNot := kubeletSettings(platforms, fields, onBottlerocket)
		list.add(kind, "", title, change...)
		list.lack(kind, title, whyNot)
	}
	if slices.ContainsFunc(e.findings, func(f view.Finding) bool { return f.Check == CheckKubeletQPS && !isProviders(f) }) {
		rejected := lists.Filter(e.failures, func(f failure) bool { return f.Class == feedback.KubeletQPS && e.leftToProvider(f) == "" })
		platforms := e.kubeletPlatforms(sets.List(nodesOf(rejected)))
		add(KubeletQPS, "raise the kubelets' own pull rate limit", platforms, []string{"registryPullQPS: 50", "registryBurst: 100"}, []string{"registry-qps = 50", "registry-burst = 100"})
		if slices.ContainsFunc(platforms, mirror.Platform.IsManaged) {
			list.add(MaxPods, "", "lower maxPods, so that fewer pods start on a new node at once", maxPodsSettings(platforms)...)
			list.add(PrePull, "", "pre-pull the images onto new nodes", e.prePullCommands(rejected)...)
		}
	}
	platforms := e.kubeletPlatforms(nil)
	if e.found(CheckSlowQueue) {
		add(Parallel, "let kubelets pull more images in parallel", platforms, e.parallelPullSettings(), nil)
	} else if e.tooManyPulls > 0 {
		add(Parallel, "let kubelets pull fewer images in parallel", platforms, []string{fmt.Sprint("maxParallelImagePulls: ", e.tooManyPulls/2)}, nil)
	}
}

// kubeletPlatforms returns the platforms that configure the kubelets of some nodes. If none of them exists any more, it returns those
// of all nodes.
func (e *exam) kubeletPlatforms(names []string) []mirror.Platform {
	named := sets.New(names...)
	nodes := lists.Filter(e.Nodes, func(n corev1.Node) bool { return named.Has(n.Name) })
	if len(nodes) == 0 {
		nodes = slices.Clone(e.Nodes)
	}
	for i := range nodes {
		nodes[i].Status.NodeInfo.OperatingSystem = "" // a provider manages the kubelets of its Windows nodes too
	}
	return mirror.PlatformsOf(nodes)
}

// kubeletAdvice returns advice that changes the kubelet's configuration, or the alternative if a provider manages it on all of some nodes.
func (e *exam) kubeletAdvice(nodes []string, advice, alternative string) string {
	platforms := e.kubeletPlatforms(nodes)
	if slices.ContainsFunc(platforms, func(p mirror.Platform) bool { return !p.IsManaged() }) {
		return advice
	}
	names := lists.Map(platforms, func(p mirror.Platform) string { return string(p) })
	return alternative + ". The provider manages the kubelet's configuration on " + firstThree(names) + " nodes"
}

// avoidKubeletLimit says how pods stay within a registryPullQPS that cannot be raised.
func avoidKubeletLimit(rejected []failure) string {
	const fewer = "start fewer pods on one node at once"
	if slices.ContainsFunc(rejected, failure.needsNoPullIfPresent) {
		return fewer + ", or pre-pull the images"
	}
	return fewer + ", or set imagePullPolicy to IfNotPresent and pre-pull the images"
}

// needsNoPullIfPresent is false for imagePullPolicy Always, with which each start counts against the kubelet's limit.
func (f failure) needsNoPullIfPresent() bool {
	return f.named == nil || !slices.ContainsFunc(inspect.Pulls(&f.named.Spec), func(p inspect.Pull) bool { return p.Image == f.image && p.Always })
}

// maxPodsSettings says where the providers that allow it take a lower maxPods. Only the reader knows the other settings of a new pool.
func maxPodsSettings(platforms []mirror.Platform) []string {
	var change []string
	if slices.Contains(platforms, mirror.AKS) {
		change = append(change, "# On AKS, add a node pool with a lower limit: az aks nodepool add --max-pods N. With node auto-provisioning, set maxPods in the AKSNodeClass.")
	}
	if slices.Contains(platforms, mirror.GKE) {
		change = append(change, "# On GKE Standard, add a node pool with a lower limit: gcloud container node-pools create --max-pods-per-node N.")
	}
	if len(change) == 0 {
		return nil
	}
	return append(change,
		"# Then drain and delete the old pool, whose limit cannot change. The same pods may need more nodes.",
		"# By default, a kubelet starts 10 pulls at once and 5 more each second. It retries a rejected pull after 10 s.")
}

// prePullCommands make new nodes pull the images of the namespaces whose pulls a kubelet rejected.
func (e remedies) prePullCommands(rejected []failure) []string {
	namespaces := sets.New(lists.Map(rejected, func(f failure) string { return f.namespace })...)
	commands := commandsFor(sets.List(namespaces), func(namespace string) (string, []string) {
		return namespace, []string{shell.Command("kubectl pace prepull --new-nodes -n %s", namespace)}
	})
	if len(commands) == 0 {
		return nil
	}
	notes := []string{"# The kubelet's limit does not apply to an image that the node has. This helps only the pods that start after the pre-pull."}
	if slices.ContainsFunc(rejected, func(f failure) bool { return !f.needsNoPullIfPresent() }) {
		notes = append(notes, "# Also set imagePullPolicy to IfNotPresent, because with Always each start counts against the limit.")
	}
	if !e.Controller.Installed {
		notes = append(notes, "# Pre-pulls need Pace's controller. To see what it installs: kubectl pace install --dry-run=client")
	}
	return append(notes, commands...)
}

// kubeletSettings returns fields of the KubeletConfiguration, with where the nodes' platforms take them. onBottlerocket is
// the same change in Bottlerocket's settings, if Pace knows one. If no node can take the change, whyNot says so.
func kubeletSettings(platforms []mirror.Platform, fields, onBottlerocket []string) (change []string, whyNot string) {
	var places, translated, skipped []string
	for _, p := range platforms {
		switch {
		case p == mirror.Bottlerocket && len(onBottlerocket) > 0:
			translated = append([]string{"# On Bottlerocket nodes, merge this into the user data, then replace the nodes:", "[settings.kubernetes]"}, onBottlerocket...)
		case p == mirror.Bottlerocket || p.IsManaged():
			skipped = append(skipped, string(p))
		default:
			places = lists.AppendNew(places, kubeletPlace(p))
		}
	}
	if len(places) > 0 {
		change = append(places, fields...)
	}
	change = append(change, translated...)
	if len(skipped) == 0 {
		return change, ""
	}
	whyNot = "Pace has no kubelet settings for " + firstThree(skipped) + " nodes, whose configuration files you cannot edit"
	if len(change) == 0 {
		return nil, whyNot
	}
	return append(change, "# "+whyNot+"."), ""
}

func kubeletPlace(p mirror.Platform) string {
	switch p {
	case mirror.Talos:
		return "# On Talos nodes, set these fields under machine.kubelet.extraConfig in the machine configuration:"
	case mirror.AmazonLinux:
		return "# On Amazon Linux 2023, set these fields under spec.kubelet.config of the NodeConfig in the user data, then replace the nodes:"
	case mirror.OpenShift:
		return "# On OpenShift, set these fields under spec.kubeletConfig of a KubeletConfig object, which reboots the nodes:"
	}
	return "# Set these fields in the KubeletConfiguration of the affected nodes, then restart their kubelets:"
}
