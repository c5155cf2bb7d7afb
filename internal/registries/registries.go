// Package registries recognizes the hosts of public and cloud registries.
package registries

import "regexp"

var wellKnown = regexp.MustCompile(`(^|\.)(docker\.io|quay\.io|ghcr\.io|gcr\.io|nvcr\.io|pkg\.dev|azurecr\.io|ecr\.aws|cgr\.dev|mcr\.microsoft\.com)$|\.dkr\.ecr\.|^registry\.(k8s\.io|gitlab\.com|.*redhat\.(io|com))$`)

// WellKnown reports whether a host is known to serve nothing but images.
func WellKnown(host string) bool { return wellKnown.MatchString(host) }
