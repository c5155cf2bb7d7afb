// Package registries recognizes the hosts of public and cloud registries.
package registries

import "regexp"

var wellKnown = regexp.MustCompile(`(^|\.)(docker\.io|quay\.io|ghcr\.io|gcr\.io|nvcr\.io|pkg\.dev|azurecr\.io|ecr\.aws|cgr\.dev|mcr\.microsoft\.com)$|\.dkr\.ecr\.|^registry\.(k8s\.io|gitlab\.com|.*redhat\.(io|com))$`)

// WellKnown reports whether a host is known to serve nothing but images.
func WellKnown(host string) bool { return wellKnown.MatchString(host) }

// Public reports whether a host is one of a fixed list of public registries. Unlike [WellKnown], it accepts no name that a customer of
// a cloud can choose, so Pace may contact such a host on the word of any pod.
func Public(host string) bool {
	switch host {
	case "docker.io", "ghcr.io", "quay.io", "registry.k8s.io", "public.ecr.aws", "mcr.microsoft.com", "registry.gitlab.com", "nvcr.io", "cgr.dev":
		return true
	}
	return false
}
