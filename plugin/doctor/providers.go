package doctor

import (
	"regexp"
	"slices"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/plugin/doctor/mirror"
	"github.com/pullpace/pace/plugin/view"
)

// providers recognize the workloads that come with a managed cluster. Users may run their own in the same namespaces, so the image
// must be the provider's too.
var providers = []struct {
	name               string
	namespaces, images *regexp.Regexp
	// platform is what the node must be, if other clusters run the same images.
	platform mirror.Platform
}{
	{name: "GKE", namespaces: regexp.MustCompile(`^(kube-system|gmp-system|gke-.*)$`), images: regexp.MustCompile(`^([a-z0-9.-]*\.)?(gke\.gcr\.io/|(gcr\.io|pkg\.dev)/gke-release)`)},
	{name: "GKE", namespaces: regexp.MustCompile(`^gke-(gmp-system|managed-.*)$`), images: regexp.MustCompile(`.`)},
	{name: "EKS", namespaces: regexp.MustCompile(`^kube-system$`), images: regexp.MustCompile(`^\d+\.dkr\.ecr\.[^/]*/(eks/|amazon-k8s-cni|amazon/aws-network-policy-agent)`)},
	{name: "AKS", namespaces: regexp.MustCompile(`^((kube|gatekeeper|app-routing|calico)-system|aks-.*)$`), images: regexp.MustCompile(`^mcr\.microsoft\.com/`), platform: mirror.AKS},
	{name: "OpenShift", namespaces: regexp.MustCompile(`^openshift-`), images: regexp.MustCompile(`^quay\.io/openshift-release-dev/`)},
}

// providerOf returns who manages the workload of a failure, or "" if the user does.
func (e *exam) providerOf(f failure) string {
	for _, p := range providers {
		node := e.nodes[f.node]
		if p.namespaces.MatchString(f.namespace) && p.images.MatchString(string(f.image)) && (p.platform == "" || node != nil && mirror.PlatformOf(node) == p.platform) {
			return p.name
		}
	}
	if f.named != nil && f.named.Labels["kubernetes.azure.com/managedby"] == "aks" {
		return "AKS"
	}
	return ""
}

// leftToProvider returns the provider if only it could act on a failure. The user can still repair a node or a network that fails
// now, and shares the quota of Docker Hub with the provider's pods.
func (e *exam) leftToProvider(f failure) string {
	if f.ofSandbox() || f.ongoing && f.Class != feedback.Throttled || f.host == dockerHub {
		return ""
	}
	return e.providerOf(f)
}

const factManagedBy = "managed by"

// describeAsProviders replaces the fix of a finding about a provider's workloads, whose images and pull secrets users cannot change.
func describeAsProviders(f *view.Finding, provider string) {
	f.Facts = append(f.Facts, optionalFact(factManagedBy, provider, Pods)...)
	f.Fix = "wait, because the kubelet retries. " + provider + " manages these pods and may undo changes to them, so contact its support if the pulls keep failing"
	if !f.Now {
		f.Severity = warn
		f.Fix = "there is nothing to do, because the failure is over and the provider (" + provider + ") manages these pods"
	}
}

func isProviders(f view.Finding) bool {
	return slices.ContainsFunc(f.Facts, func(fact view.Fact) bool { return fact.Name == factManagedBy })
}
