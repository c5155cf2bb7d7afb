package capture

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/scenario"
)

// resolveAliases gives the images of hosts that share an anonymous quota one registry, because a simulated registry has its own quota.
//
// Example: docker.n8n.io leads to Docker Hub, so its images move to docker.io. With --login or --mirror docker.io they stay: nodes
// use neither for docker.n8n.io, whose pulls remain anonymous and direct.
func (s *capture) resolveAliases() {
	hosts := s.hosts()
	shared := map[string]string{} // the registry for the anonymous pulls, by the host that has the quota
	moved := map[string]string{}
	aliases := sets.New[string]()
	for _, host := range hosts {
		owner := registries.QuotaHost(host)
		if owner == host {
			continue
		}
		aliases.Insert(s.names.registry(host))
		if s.isArranged(host) || slices.Contains(s.plan.Outages, host) {
			continue
		}
		if !s.isArranged(owner) {
			shared[owner] = owner
		}
		shared[owner] = cmp.Or(shared[owner], host)
		moved[host] = shared[owner]
	}
	for _, i := range s.images {
		i.host = cmp.Or(moved[i.host], i.host)
	}
	s.assumeOf("registry host", scenario.Assumption{
		Code: "RegistryAliases", Weight: scenario.Assumed, Objects: sets.List(aliases),
		Message: "Pulls from %s count against the rate limit of another host, whose credentials and mirrors nodes do not use for them.",
		Action:  "Before you rely on credentials or a mirror, name these images by the registry's own host.",
	})
	// The plan may name a host that no image has any more, or only by an alias. An outage takes down the aliases too.
	hosts = s.hosts()
	isDown := func(host string) bool {
		return slices.Contains(s.plan.Outages, host) || slices.Contains(s.plan.Outages, registries.QuotaHost(host))
	}
	s.plan.Mirrors = slices.DeleteFunc(s.plan.Mirrors, func(host string) bool { return !slices.Contains(hosts, host) })
	s.plan.Outages = sets.List(sets.New(lists.Filter(hosts, isDown)...))
}

// isArranged reports whether the pulls from a host have credentials or a mirror, or an alias has a declared limit.
func (s *capture) isArranged(host string) bool {
	declares := registries.QuotaHost(host) != host && len(declaredLimiters(s.budgetsOf(host))) > 0
	return declares || s.logsIn(host) || slices.Contains(s.plan.Mirrors, host)
}
