package doctor

import (
	"cmp"
	"slices"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
)

// relaysThrottling reports whether the pulls from a host go through a cache that passes on the 429s of its upstream.
func (e *exam) relaysThrottling(host string) bool {
	throttled := e.throttledBy(host)
	if slices.ContainsFunc(throttled, func(f failure) bool { return f.Kind == feedback.KindUpstream }) {
		return true
	}
	hasOwnQuota := slices.ContainsFunc(e.accounts(host), func(a v1alpha1.AccountStatus) bool { return a.Limit > 0 })
	if len(throttled) == 0 || registries.IsOrigin(host) || hasOwnQuota {
		return false
	}
	// Only Docker Hub speaks of a "pull rate limit", so any other host quotes it.
	return e.upstreamOf(host) != "" || slices.ContainsFunc(throttled, func(f failure) bool { return f.Kind == feedback.KindPull })
}

// isRelayed reports whether a 429 that reads like the host's own comes from its upstream. The answer to a HEAD request has no body
// that could say so.
func (e *exam) isRelayed(f failure) bool {
	mayBeQuoted := f.Kind == feedback.KindPull || f.Kind == feedback.KindUnsaid
	return mayBeQuoted && !registries.IsOrigin(f.host) && e.relays(f.host)
}

// isKnownCache reports whether more than the wording of its 429s shows that a host is a cache.
func (e *exam) isKnownCache(host string) bool {
	return e.upstreamOf(host) != "" || slices.ContainsFunc(e.throttledBy(host), func(f failure) bool { return f.Kind == feedback.KindUpstream })
}

// upstreamOf returns the registry that a PullBudget declares to be behind a cache, or "".
func (e *exam) upstreamOf(cache string) string {
	for _, b := range e.Budgets {
		if slices.ContainsFunc(slices.Concat(b.Spec.UpstreamOf, b.Spec.Mirrors), func(host string) bool { return inspect.Host(host) == cache }) {
			return inspect.Host(b.Spec.Registry)
		}
	}
	return ""
}

// addCacheCredentials adds the fix for a cache whose upstream throttles it. The cache is configured outside the cluster, so the fix has
// no commands.
func (e remedies) addCacheCredentials(list *fixList, host string) {
	cache := host
	upstream := e.upstreamOf(host)
	throttled := e.throttledBy(host)
	if i := slices.IndexFunc(throttled, func(f failure) bool { return f.Mirrored }); i >= 0 {
		cache = throttled[i].Failure.Host
		upstream = host
	}
	if !safeHost.MatchString(cache) {
		cache = "the nodes' mirror"
	}
	if !safeHost.MatchString(upstream) {
		upstream = "its upstream registry"
	}
	const elsewhere = "set them in the registry endpoint (Harbor), the remote repository (Artifactory) or the proxy repository (Nexus)"
	how := cmp.Or(registries.Of(cache).UpstreamLogin, elsewhere)
	list.add(CacheLogin, host, "give "+cache+" its own credentials for "+upstream,
		"# Ask the cache's operator for these changes. The pods' pull secrets do not reach the upstream registry.",
		"# 1. Use credentials that have a higher rate limit upstream: "+how+".",
		"# 2. Let the cache keep images longer and check tags less often, so that it asks the upstream less.",
		"# 3. Before a rollout, pull each new image through the cache once, so that it does not fetch the image for every node.")
}
