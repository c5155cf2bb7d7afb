package nodepools

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
)

const (
	// LabelInitialized is "true" on a node once it is ready and its startup taints are gone.
	LabelInitialized = "karpenter.sh/initialized"
	labelRegistered  = "karpenter.sh/registered"

	// autoMode is the domain of the labels and node classes of EKS Auto Mode.
	autoMode         = "eks.amazonaws.com"
	labelComputeType = autoMode + "/compute-type"
)

// NodeClass refers to the provider's part of a NodePool.
type NodeClass struct {
	Group string `json:"group"`
	Kind  string `json:"kind"`
	Name  string `json:"name"`
}

// AddedLabels returns the labels that nodes of a class get although their NodePool does not list them.
func AddedLabels(class NodeClass) map[string]string {
	labels := map[string]string{labelRegistered: "true", LabelInitialized: "true"}
	if class.Group != "" {
		labels[class.Group+"/"+strings.ToLower(class.Kind)] = class.Name
	}
	if class.Group == autoMode {
		labels[labelComputeType] = "auto"
	}
	return labels
}

// isWellKnown reports whether a pod may select a label that its NodePool does not mention. Providers add their own labels
// to Karpenter's list.
func isWellKnown(key string) bool {
	switch key {
	case corev1.LabelTopologyZone, corev1.LabelTopologyRegion, corev1.LabelInstanceTypeStable, corev1.LabelArchStable,
		corev1.LabelOSStable, corev1.LabelWindowsBuild, "karpenter.sh/capacity-type", labelComputeType:
		return true
	}
	domain, name, hasDomain := strings.Cut(key, "/")
	switch {
	case !hasDomain, domain == "karpenter.sh":
		return false
	case domain == autoMode: // its other labels, such as nodegroup, are those of managed node groups
		return strings.HasPrefix(name, "instance-") || strings.HasPrefix(name, "capacity-reservation-")
	case domain == "kubernetes.azure.com":
		return name != "agentpool"
	}
	// For example karpenter.k8s.aws, karpenter.azure.com and karpenter.kwok.sh.
	return strings.HasPrefix(domain, "karpenter.") || domain == "topology.k8s.aws"
}

// usualValues returns what a label most likely is if nothing restricts it.
func usualValues(key string) []string {
	switch key {
	case corev1.LabelOSStable:
		return []string{"linux"}
	case corev1.LabelArchStable:
		return []string{"amd64", "arm64"}
	}
	return nil
}

// aliases returns pairs of a label and another name for it.
func aliases() [7][2]string {
	return [...][2]string{
		{corev1.LabelArchStable, "beta.kubernetes.io/arch"},
		{corev1.LabelOSStable, "beta.kubernetes.io/os"},
		{corev1.LabelInstanceTypeStable, corev1.LabelInstanceType},
		{corev1.LabelTopologyRegion, corev1.LabelFailureDomainBetaRegion},
		{corev1.LabelTopologyZone, corev1.LabelFailureDomainBetaZone},
		{corev1.LabelTopologyZone, "topology.ebs.csi.aws.com/zone"},
		{corev1.LabelTopologyZone, "topology.disk.csi.azure.com/zone"},
	}
}

func normalKey(key string) string {
	for _, pair := range aliases() {
		if pair[1] == key {
			return pair[0]
		}
	}
	return key
}

// spellings returns all names of a label.
func spellings(key string) []string {
	names := []string{key}
	for _, pair := range aliases() {
		if pair[0] == key {
			names = append(names, pair[1])
		}
	}
	return names
}
