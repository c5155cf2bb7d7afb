package doctor

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/plugin/internal/mirror"
	"github.com/pullpace/pace/plugin/view"
)

// addKubeletFixes adds the changes of the kubelets' own limits.
func (e remedies) addKubeletFixes(list *fixList) {
	add := func(kind, title string, fields, onBottlerocket []string) {
		change, whyNot := kubeletSettings(e.Nodes, fields, onBottlerocket)
		list.add(kind, "", title, change...)
		list.lack(kind, title, whyNot)
	}
	if slices.ContainsFunc(e.findings, func(f view.Finding) bool { return f.Check == CheckKubeletQPS && !isProviders(f) }) {
		add(KubeletQPS, "raise the kubelets' own pull rate limit", []string{"registryPullQPS: 50", "registryBurst: 100"}, []string{"registry-qps = 50", "registry-burst = 100"})
	}
	if e.found(CheckSlowQueue) {
		add(Parallel, "let kubelets pull more images in parallel", e.parallelPullSettings(), nil)
	} else if e.tooManyPulls > 0 {
		add(Parallel, "let kubelets pull fewer images in parallel", []string{fmt.Sprint("maxParallelImagePulls: ", e.tooManyPulls/2)}, nil)
	}
}

// kubeletSettings returns fields of the KubeletConfiguration, with where the nodes' platforms take them. onBottlerocket is
// the same change in Bottlerocket's settings, if Pace knows one. If no node can take the change, whyNot says so.
func kubeletSettings(nodes []corev1.Node, fields, onBottlerocket []string) (change []string, whyNot string) {
	var places, translated, skipped []string
	for _, p := range mirror.PlatformsOf(nodes) {
		switch {
		case p == mirror.Bottlerocket && len(onBottlerocket) > 0:
			translated = append([]string{"# On Bottlerocket nodes, merge this into the user data, then replace the nodes:", "[settings.kubernetes]"}, onBottlerocket...)
		case p == mirror.Bottlerocket || p.IsManaged():
			skipped = append(skipped, string(p))
		default:
			places = view.AppendNew(places, kubeletPlace(p))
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
