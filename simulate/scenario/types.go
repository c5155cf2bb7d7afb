package scenario

import (
	"time"

	"github.com/pullpace/pace/simulate/limiter"
)

// Kind is the kind of a scenario file.
const Kind = "Scenario"

// Scenario is a file: a cluster, what happens to it, and the policies that meet
// it.
type Scenario struct {
	// APIVersion is pullpace.dev/v1alpha1.
	APIVersion string `json:"apiVersion"`
	// Kind is Scenario.
	Kind     string   `json:"kind"`
	Metadata Metadata `json:"metadata"`
	Spec     Spec     `json:"spec"`

	// defaulted are the fields that the file left to their defaults.
	defaulted []Row
}

// Metadata names a scenario.
type Metadata struct {
	// Name of the scenario: letters, digits and any of . _ / : @ - between them, as all
	// names of a scenario.
	Name string `json:"name"`
	// Story says in a line what happens, for lists.
	Story string `json:"story,omitempty"`
}

// Spec is what a scenario says.
type Spec struct {
	// Seed of all that is random. The same file, seed and version give the same
	// result, to the bit.
	Seed uint64 `json:"seed,omitempty"`
	// Replications of the run, each with its own draws; top-level figures are those of
	// the first.
	Replications int `json:"replications,omitempty" want:"1..100000"`
	// Horizon ends the run.
	Horizon time.Duration `json:"horizon,omitempty" want:"1s..8784h"`
	// Start is the time of day at which the run starts, as 08:00. With it the moments of
	// timeline and faults may be times of day too, each the next after the start.
	Start string `json:"start,omitempty"`
	// Cluster is the pace of the control plane.
	Cluster Cluster `json:"cluster,omitempty"`
	// Clusters are the names of several that pull from the same registries, by the same
	// mirrors and egress groups, and know nothing of each other: each has a control plane
	// and what a policy says of its own. Node pools and workloads say whose they are.
	// Empty is one cluster without a name.
	Clusters []string `json:"clusters,omitempty" want:"0..16" names:"cluster"`
	// Registries that images come from.
	Registries []Registry `json:"registries,omitempty" want:"1..1000" names:"registry"`
	// Egress groups: nodes that leave the network by the same addresses.
	Egress []Egress `json:"egress,omitempty" want:"0..10000" names:"egress group"`
	// Mirrors that nodes ask before a registry.
	Mirrors []Mirror `json:"mirrors,omitempty" want:"0..1000" names:"mirror"`
	// NodePools of alike nodes.
	NodePools []NodePool `json:"nodePools,omitempty" want:"1..1000" names:"node pool"`
	// Images that workloads and daemonSets run.
	Images []Image `json:"images,omitempty" want:"0..20000" names:"image"`
	// Workloads that own pods.
	Workloads []Workload `json:"workloads,omitempty" want:"0..20000" names:"workload"`
	// Timeline is what people and autoscalers of pods do.
	Timeline []Entry `json:"timeline,omitempty" want:"0..50000"`
	// Faults are what goes wrong.
	Faults []Fault `json:"faults,omitempty" want:"0..1000"`
	// Policies that meet the scenario, side by side.
	Policies []Policy `json:"policies,omitempty" want:"1..100" names:"policy"`
	// Options are variants that are run beside the file as it stands. login, mirror and peers
	// alone stand for a login to Docker Hub, a mirror, and nodes that serve each other.
	Options []Option `json:"options,omitempty"`
	// Goals that must hold, in every replication and with every option.
	Goals []Goal `json:"goals,omitempty" want:"0..1000"`
}

// Option is a variant of a file: a name and the fields of spec that are other, in which
// entries of lists are found by their names. A field may also be a path as sweep takes it.
// The words login, mirror and peers stand for options that many ask about.
type Option struct {
	// Name as it stands in a sentence: "a login".
	Name string `json:"name"`
	// Spec is that of the file with the option.
	Spec Spec `json:"spec"`
}

// Variants are the file as it stands, without a name, and its options.
func (s *Spec) Variants() []Option { return append([]Option{{Spec: *s}}, s.Options...) }

// Pods is how many a workload has at most, by name.
func (s *Spec) Pods() map[string]int {
	pods := make(map[string]int, len(s.Workloads))
	for i := range s.Workloads {
		pods[s.Workloads[i].Name] = s.Workloads[i].Replicas
	}
	for _, e := range s.Timeline {
		if e.Scale != nil {
			pods[e.Scale.Workload] = max(pods[e.Scale.Workload], e.Scale.Replicas)
		}
	}
	return pods
}

// NewNodes is how many nodes the timeline has join.
func (s *Spec) NewNodes() (joined int) {
	there := map[string]int{} // by pool
	for i := range s.NodePools {
		there[s.NodePools[i].Name] = s.NodePools[i].Nodes
	}
	for i := range s.Timeline {
		switch e := &s.Timeline[i]; {
		case e.AddNodes != nil:
			there[e.AddNodes.Pool] += e.AddNodes.Count
			joined += e.AddNodes.Count
		case e.RemoveNodes != nil:
			there[e.RemoveNodes.Pool] = max(0, there[e.RemoveNodes.Pool]-e.RemoveNodes.Count)
		case e.ReplaceNodes != nil:
			joined += e.ReplaceNodes.Count(there[e.ReplaceNodes.Pool])
		}
	}
	return joined
}

// Cluster is the pace of the control plane: a token bucket for the creation of
// pods, one for binding them. A QPS of 0 is unlimited.
type Cluster struct {
	// CreateQPS is how many pods controllers create per second.
	CreateQPS float64 `json:"createQPS,omitempty" want:"0..1000000"`
	// CreateBurst is how many they create at once.
	CreateBurst int `json:"createBurst,omitempty" want:"0..10000000"`
	// BindQPS is how many pods the scheduler binds per second.
	BindQPS float64 `json:"bindQPS,omitempty" want:"0..1000000"`
	// BindBurst is how many it binds at once.
	BindBurst int `json:"bindBurst,omitempty" want:"0..10000000"`
}

// Registry is a host that serves images.
type Registry struct {
	// Name that images, mirrors, faults and budgets use.
	Name string `json:"name"`
	// Host as in image references. docker.io, index.docker.io and registry-1.docker.io
	// are one.
	Host string `json:"host"`
	// Limiters must all allow a request before any is charged. Every account starts
	// full.
	Limiters []Limiter `json:"limiters,omitempty"`
	// RTT is drawn once for every HTTP request, the token service's included.
	RTT Distribution `json:"rtt,omitempty"`
	// Bandwidth of the registry's edge, shared by all who download; 0 is unlimited.
	Bandwidth Bandwidth `json:"bandwidth,omitempty"`
	// Knee makes the registry's bandwidth fall when too many pulls download at once. Without
	// a knee, any number of pulls share the whole bandwidth.
	Knee *Knee `json:"knee,omitempty"`
	// Failures makes a share of the pulls fail at random, whatever the load.
	Failures Failures `json:"failures,omitzero"`
}

// Knee is the load above which a registry delivers fewer bytes a second in total.
type Knee struct {
	// Pulls is how many pulls can download at once with the whole bandwidth. Above that the
	// bandwidth falls in proportion: twice as many pulls share half of it.
	Pulls int `json:"pulls" want:"1..10000000"`
	// Floor is the bandwidth that remains under any load. Without a floor it keeps falling.
	Floor Bandwidth `json:"floor,omitempty"`
}

// Failures are pulls that a registry fails at random.
type Failures struct {
	// Fraction of the pulls that fail, from 0 to 1. A pull fails at its first GET of a
	// manifest and is not charged. Each attempt has the same chance.
	Fraction float64 `json:"fraction,omitempty" want:"0..1"`
	// Status is how they fail: 500, 502, 503, 504, Timeout or Reset. Without it they get 503.
	Status FailureStatus `json:"status,omitempty" want:"500, 502, 503, 504, Timeout, Reset"`
}

// FailureStatus is a Status other than 429. It is a type of its own so that the schema does not offer 429.
type FailureStatus string

const (
	Failure500     FailureStatus = "500"
	Failure502     FailureStatus = "502"
	Failure503     FailureStatus = "503"
	Failure504     FailureStatus = "504"
	FailureTimeout FailureStatus = "Timeout"
	FailureReset   FailureStatus = "Reset"
)

// Status is how a registry answers a request that it does not serve.
type Status string

const (
	Status429 Status = "429"
	Status500 Status = "500"
	Status502 Status = "502"
	Status503 Status = "503"
	Status504 Status = "504"
	// StatusTimeout is no answer: the runtime gives up after 30 s.
	StatusTimeout Status = "Timeout"
	// StatusReset is a connection that the registry closes.
	StatusReset Status = "Reset"
)

// LimiterType is the rule of a limiter, as package limiter has it.
type LimiterType string

const (
	RollingLog     LimiterType = "RollingLog"
	FixedWindow    LimiterType = "FixedWindow"
	TokenBucket    LimiterType = "TokenBucket"
	SlidingCounter LimiterType = "SlidingCounter"
	Concurrency    LimiterType = "Concurrency"
)

// Scope is whose account a limiter keeps.
type Scope string

const (
	PerEgressIP Scope = "EgressIP"
	PerAccount  Scope = "Account"
	PerRegistry Scope = "Registry"
)

// Counting is what a limiter counts.
type Counting string

const (
	// CountPull is 1 at the first manifest GET of a cold pull; the GET of the platform's
	// manifest is free.
	CountPull Counting = "Pull"
	// CountManifestGET is 1 for each GET of a manifest.
	CountManifestGET Counting = "ManifestGET"
	// CountRequest is 1 for every request to the host, but not the token service.
	CountRequest Counting = "Request"
)

// HeadWhenEmpty is what an empty limiter answers to HEAD.
type HeadWhenEmpty string

const (
	HeadAllow HeadWhenEmpty = "Allow"
	HeadDeny  HeadWhenEmpty = "Deny"
)

// Limiter is a limit of a registry.
type Limiter struct {
	// Type is RollingLog, FixedWindow, TokenBucket, SlidingCounter or Concurrency.
	Type LimiterType `json:"type" want:"RollingLog, FixedWindow, TokenBucket, SlidingCounter, Concurrency"`
	// Per is whose account it keeps: EgressIP, Account or Registry.
	Per Scope `json:"per,omitempty" want:"EgressIP, Account, Registry"`
	// Counts is Pull, ManifestGET or Request.
	Counts Counting `json:"counts,omitempty" want:"Pull, ManifestGET, Request"`
	// Limit of a window, or of requests in flight; 0 is none allowed.
	Limit int64 `json:"limit,omitempty" want:"0..1000000000" needs:"RollingLog, FixedWindow, SlidingCounter, Concurrency"`
	// Window that Limit is for.
	Window time.Duration `json:"window,omitempty" want:"1ms..8784h" needs:"RollingLog, FixedWindow, SlidingCounter"`
	// Rate that a TokenBucket refills at; 0 is unlimited.
	Rate Rate `json:"rate,omitempty" needs:"TokenBucket"`
	// Burst that a TokenBucket holds; 0 is none allowed.
	Burst int64 `json:"burst,omitempty" want:"0..1000000000" needs:"TokenBucket"`
	// Phase is the first edge of a window after the start; 0s puts edges at 0, one
	// window, two windows.
	Phase time.Duration `json:"phase,omitempty" for:"FixedWindow, SlidingCounter"`
	// CountsDenied charges requests that are refused.
	CountsDenied bool `json:"countsDenied,omitempty"`
	// Headers says that answers tell the limit and what remains.
	Headers bool `json:"headers,omitempty"`
	// HeadWhenEmpty is the answer to HEAD when nothing remains: Allow or Deny.
	HeadWhenEmpty HeadWhenEmpty `json:"headWhenEmpty,omitempty" want:"Allow, Deny"`
	// Status is the answer to requests above the limit: 429, 500, 502, 503, 504, Timeout
	// (no answer for 30 s) or Reset (a closed connection). Without it they get 429. If
	// several limiters refuse a request, the first one in the list answers.
	Status Status `json:"status,omitempty" want:"429, 500, 502, 503, 504, Timeout, Reset"`
}

// Egress is a group of addresses that registries see nodes behind. Node i of a pool
// is behind address i mod IPs. Pace has a PullBudget for each of up to eight addresses.
type Egress struct {
	// Name that pools, mirrors and faults use.
	Name string `json:"name"`
	// IPs are the group's addresses.
	IPs int `json:"ips,omitempty" want:"1..65536"`
	// Bandwidth of the group together; 0 is unlimited.
	Bandwidth Bandwidth `json:"bandwidth,omitempty"`
	// Foreign is use of the same accounts by others.
	Foreign Foreign `json:"foreign,omitempty"`
}

// Foreign is use by others, evenly spaced, the first at half a step. What is
// refused is lost and counted.
type Foreign struct {
	// PerWindow units in each window of the limiter.
	PerWindow int64 `json:"perWindow,omitempty" want:"0..1000000000"`
	// Per units in each Every, for limiters without a window.
	Per int64 `json:"per,omitempty" want:"0..1000000000"`
	// Every is the time that Per is for.
	Every time.Duration `json:"every,omitempty"`
}

// On is what others take of a limiter: so many units in such a time; 0: nothing.
func (f Foreign) On(l Limiter) (units int64, every time.Duration) {
	if f.PerWindow == 0 {
		return f.Per, f.Every
	}
	_, every, _ = l.Config().Says()
	return f.PerWindow, every
}

// Mirror is a pull-through cache that nodes ask before the registry, or the nodes themselves;
// without it they ask the registry themselves.
type Mirror struct {
	// Name that faults use.
	Name string `json:"name"`
	// For are the registries that it mirrors.
	For []string `json:"for,omitempty" of:"registries"`
	// Peers says that it is the nodes: each serves the others what it has, as Spegel does
	// and the mirror in k3s and RKE2. What none has they pull from the registry.
	Peers bool `json:"peers,omitempty"`
	// SingleFlight fetches once what many miss at the same time.
	SingleFlight bool `json:"singleFlight,omitempty"`
	// Warm are images that it holds at the start.
	Warm []string `json:"warm,omitempty" of:"images"`
	// Bandwidth to the nodes, of peers what each gives to others; 0 is unlimited.
	Bandwidth Bandwidth `json:"bandwidth,omitempty"`
	// Egress group that it asks the registry from.
	Egress string `json:"egress,omitempty" of:"egress"`
	// RTT of a request to the mirror.
	RTT Distribution `json:"rtt,omitempty"`
}

// Config is the limiter as the package limiter runs it.
func (l Limiter) Config() limiter.Config {
	c := limiter.Config{
		Type: limiter.Type(l.Type), Limit: l.Limit, Window: l.Window, Phase: l.Phase,
		CountsDenied: l.CountsDenied, Headers: l.Headers, DenyHeadWhenEmpty: l.HeadWhenEmpty == HeadDeny,
	}
	if l.Type == TokenBucket {
		c.Limit, c.Refill, c.Every = l.Burst, l.Rate.Units, l.Rate.Every
	}
	return c
}

// Windowed reports whether the limiter has a window.
func (l Limiter) Windowed() bool {
	return l.Type == RollingLog || l.Type == FixedWindow || l.Type == SlidingCounter
}
