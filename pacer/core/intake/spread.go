package intake

import (
	"cmp"

	"github.com/pullpace/pace/pacer/core/engine"
)

// The topology keys whose effect Pace can foresee.
const (
	HostnameKey = "kubernetes.io/hostname"
	ZoneKey     = "topology.kubernetes.io/zone"
)

// SpreadRule is a topology spread constraint or a term of pod anti-affinity.
type SpreadRule struct {
	TopologyKey string
	// MaxSkew is that of a topology spread constraint. It is zero for anti-affinity.
	MaxSkew int
	// Required means that the scheduler never breaks the rule.
	Required bool
	// OwnPods means that the rule selects pods like the one that has it.
	OwnPods bool
}

// Spread is what a pod's own spec says of how pods like it spread over nodes.
type Spread struct {
	OncePerNode    bool // no two of them share a node
	MaxSkew        int  // how many more of them one node may have than another. Zero: any number
	EachZone       bool // they spread evenly over zones
	ZoneSkew       int  // how many more of them the scheduler lets one zone have than another. Zero: any number
	HasPreference  bool // their own preferences would outweigh ours, so the scheduler must be told where they go
	PrefersApart   bool // a rule that the scheduler may break keeps them apart
	Unpredictable  bool // where they can go depends on more than nodes, capacity and each other
	OtherScheduler bool // their scheduler may ignore both nominations and preferences
	Nominable      bool // they may be nominated for a node
}

// SpreadOf sums up the rules of a pod.
func SpreadOf(rules []SpreadRule) (s Spread) {
	for _, r := range rules {
		byNode, byZone := r.OwnPods && r.TopologyKey == HostnameKey, r.OwnPods && r.TopologyKey == ZoneKey
		antiAffinity := r.MaxSkew == 0
		s.PrefersApart = s.PrefersApart || (r.OwnPods && !r.Required)
		switch {
		case antiAffinity && !r.Required:
			s.HasPreference = true
			s.Unpredictable = s.Unpredictable || !r.OwnPods
			s.EachZone = s.EachZone || r.TopologyKey == ZoneKey
		case !r.Required:
		case antiAffinity && byNode:
			s.OncePerNode = true
		case byNode:
			s.MaxSkew = min(cmp.Or(s.MaxSkew, r.MaxSkew), r.MaxSkew)
		case byZone && !antiAffinity:
			s.EachZone = true
			s.ZoneSkew = min(cmp.Or(s.ZoneSkew, r.MaxSkew), r.MaxSkew)
		default:
			s.Unpredictable = true
			s.OncePerNode = s.OncePerNode || (antiAffinity && r.OwnPods) // a node lies within one domain
		}
	}
	return s
}

// Follow adapts what a policy wishes to pods that spread in this way. It returns nil if they do not go to nodes that have
// their image. deployed says that they belong to a Deployment, and serves that their workload runs for good.
//
// Pods that serve and are not of a Deployment have good reasons to be apart: copies of a database, for one. Their preferred
// anti-affinity counts as required.
func (s Spread) Follow(wished *engine.Follow, deployed, serves bool) *engine.Follow {
	if wished == nil || s.OtherScheduler {
		return nil
	}
	if s.HasPreference && !s.Nominable { // only a nomination overrides their preferences
		return nil
	}
	wished.KeepsApart = serves && !deployed && s.HasPreference && s.PrefersApart
	if wished.KeepsApart && s.EachZone { // zones are counted for each revision alone
		return nil
	}
	wished.PerNode = s.MaxSkew
	wished.EachZone = s.EachZone
	wished.ZoneSkew = s.ZoneSkew
	wished.Nominate = s.Nominable
	wished.PrefersApart = s.PrefersApart
	wished.Transient = !serves
	wished.Unsure = s.Unpredictable
	if s.OncePerNode || wished.KeepsApart {
		wished.PerNode = 1
	}
	return wished
}
