package scenario

import (
	"time"

	"github.com/pullpace/pace/simulate/limiter"
)

// Kind is the kind of a scenario file.
const Kind = "Scenario"

// Scenario is a scenario file. It describes a cluster, what happens to it, and the policies to compare.
type Scenario struct {
	// APIVersion is pullpace.dev/v1alpha1.
	APIVersion string `json:"apiVersion"`
	// Kind is Scenario.
	Kind string `json:"kind"`
	// Metadata names and describes the scenario.
	Metadata Metadata `json:"metadata"`
	// Spec describes the simulated cluster, the events and the policies.
	Spec Spec `json:"spec"`

	// defaulted are the fields that the file left to their defaults.
	defaulted []Row
}

// Metadata names a scenario.
type Metadata struct {
	// Name is the name of the scenario. Like all names in a scenario, it consists of letters and digits, with any of . _ /
	// : @ - between them.
	Name string `json:"name"`
	// Story is a one-line description that is shown in lists of scenarios.
	Story string `json:"story,omitempty"`
}

// Spec is the content of a scenario.
type Spec struct {
	// Seed initializes all random numbers. The same file, seed and Pace version give exactly the same result.
	Seed uint64 `json:"seed,omitempty"`
	// Replications is the number of times that the simulation runs, each time with different random numbers. The result's
	// main figures come from the first of these runs.
	Replications int `json:"replications,omitempty" want:"1..100000"`
	// Horizon is the simulated time after which a run ends.
	Horizon time.Duration `json:"horizon,omitempty" want:"1s..8784h"`
	// Start is the time of day at which the run starts, such as 08:00. If it is set, times in timeline and faults can also
	// be times of day. A time of day refers to its first occurrence after the start of the run.
	Start string `json:"start,omitempty"`
	// Cluster sets how fast the control plane creates and binds pods.
	Cluster Cluster `json:"cluster,omitempty"`
	// Clusters lists cluster names, to simulate several clusters that share the registries, mirrors and egress groups. The
	// clusters do not coordinate: each has its own control plane and its own instance of the policy. Every node pool and
	// workload must then name its cluster. By default, there is one unnamed cluster.
	Clusters []string `json:"clusters,omitempty" want:"0..16" names:"cluster"`
	// Registries lists the registries that serve the images.
	Registries []Registry `json:"registries,omitempty" want:"1..1000" names:"registry"`
	// Egress lists the egress groups. An egress group is a set of nodes that share the same egress IPs.
	Egress []Egress `json:"egress,omitempty" want:"0..10000" names:"egress group"`
	// Mirrors lists the mirrors that nodes try before they pull from a registry.
	Mirrors []Mirror `json:"mirrors,omitempty" want:"0..1000" names:"mirror"`
	// NodePools lists the node pools. All nodes in a pool have the same configuration.
	NodePools []NodePool `json:"nodePools,omitempty" want:"1..1000" names:"node pool"`
	// Images lists the images that workloads and DaemonSets run.
	Images []Image `json:"images,omitempty" want:"0..20000" names:"image"`
	// Workloads lists the workloads, such as Deployments and Jobs.
	Workloads []Workload `json:"workloads,omitempty" want:"0..20000" names:"workload"`
	// Timeline lists the changes to workloads and nodes during the run, such as rollouts and scale-ups.
	Timeline []Entry `json:"timeline,omitempty" want:"0..50000"`
	// Faults lists the failures to inject during the run, such as a registry outage.
	Faults []Fault `json:"faults,omitempty" want:"0..1000"`
	// Policies lists the pacing policies to compare. The scenario is simulated separately with each policy.
	Policies []Policy `json:"policies,omitempty" want:"1..100" names:"policy"`
	// Options lists variants of the scenario, which are simulated in addition to the unchanged file. A variant has a name
	// and the fields of spec that differ. Common remedies can be given by name alone: IfNotPresent, login (Docker Hub
	// credentials), mirror (a pull-through cache with the running images), peers (nodes share images peer-to-peer), paid (Docker
	// Hub without a rate limit) and baked (every node has the running images).
	Options []Option `json:"options,omitempty"`
	// Goals lists assertions about the result. Each goal must be met in every run (see replications) and in every variant
	// of the scenario (see options).
	Goals []Goal `json:"goals,omitempty" want:"0..1000"`
	// Assumptions lists what the scenario lacks or assumes, so that every result can show it. `simulate import` writes this
	// list. Remove an entry when you have corrected the scenario.
	Assumptions []Assumption `json:"assumptions,omitempty" want:"0..1000"`
}

// Option is a variant of a scenario, with a name and the fields of spec that differ. List entries are matched by name.
// A key can also be a field path, as in sweep. Words such as login and mirror are shorthands for common options.
type Option struct {
	// Name identifies the option in results. The name is inserted into sentences, so use a phrase such as "a login".
	Name string `json:"name"`
	// Spec is the spec of the file with the option applied.
	Spec Spec `json:"spec"`
	// Action says what an operator does to get a standard remedy. It is empty for other options.
	Action string `json:"-"`
	// Assumes says in a few words what the simulation of a standard remedy takes for granted. It is empty for other options.
	Assumes string `json:"-"`
	// LiftsLimit says that the remedy ends the throttling, however many nodes pull.
	LiftsLimit bool `json:"-"`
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

// Cluster sets the speed of the control plane, with one token bucket for creating pods and one for binding them. A QPS
// of 0 means unlimited.
type Cluster struct {
	// CreateQPS is the number of pods that controllers can create per second.
	CreateQPS float64 `json:"createQPS,omitempty" want:"0..1000000"`
	// CreateBurst is the number of pods that controllers can create in one burst.
	CreateBurst int `json:"createBurst,omitempty" want:"0..10000000"`
	// BindQPS is the number of pods that the scheduler can bind per second.
	BindQPS float64 `json:"bindQPS,omitempty" want:"0..1000000"`
	// BindBurst is the number of pods that the scheduler can bind in one burst.
	BindBurst int `json:"bindBurst,omitempty" want:"0..10000000"`
}

// Registry is a host that serves images.
type Registry struct {
	// Name is the name by which images, mirrors, faults and budgets refer to this registry.
	Name string `json:"name"`
	// Host is the registry's host, as written in image references. docker.io, index.docker.io and registry-1.docker.io are
	// equivalent.
	Host string `json:"host"`
	// Limiters lists the registry's rate limits. A request is served and uses quota only if all of these rate limits allow
	// it. Every quota is full at the start, unless it has `spent`.
	Limiters []Limiter `json:"limiters,omitempty" want:"0..100"`
	// RTT is the round-trip time. The simulator draws a new round-trip time for every HTTP request, including requests to
	// the token service.
	RTT Distribution `json:"rtt,omitempty"`
	// Bandwidth is the registry's total bandwidth, which all downloads share. 0 means unlimited.
	Bandwidth Bandwidth `json:"bandwidth,omitempty"`
	// Knee makes the registry's bandwidth fall when too many pulls download at once. If knee is not set, the registry
	// delivers its full bandwidth under any load.
	Knee *Knee `json:"knee,omitempty"`
	// Failures makes a fraction of the pulls fail at random, regardless of the load.
	Failures Failures `json:"failures,omitzero"`
}

// Knee is the load above which a registry delivers fewer bytes a second in total.
type Knee struct {
	// Pulls is the number of concurrent pulls up to which the registry delivers its full bandwidth. With more concurrent
	// pulls, the total bandwidth falls in proportion, so twice as many pulls halve it.
	Pulls int `json:"pulls" want:"1..10000000"`
	// Floor is the registry's minimum total bandwidth under any load. Without a floor, the bandwidth keeps falling as the
	// load grows.
	Floor Bandwidth `json:"floor,omitempty"`
}

// Failures are pulls that a registry fails at random.
type Failures struct {
	// Fraction is the probability that a pull attempt fails, from 0 to 1. A failing pull fails at its first manifest GET
	// and uses no quota.
	Fraction float64 `json:"fraction,omitempty" want:"0..1"`
	// Status is the error that failing pulls get: 500, 502, 503, 504, Timeout or Reset. Defaults to 503.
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

// Limiter is one rate limit of a registry.
type Limiter struct {
	// Type is the rate limiting algorithm: RollingLog, FixedWindow, TokenBucket, SlidingCounter or Concurrency.
	Type LimiterType `json:"type" want:"RollingLog, FixedWindow, TokenBucket, SlidingCounter, Concurrency"`
	// Per is the scope of the quota. With EgressIP, each egress IP has its own quota. With Account (a quota per user) or
	// Registry (one quota for all clients), all nodes share the same quota.
	Per Scope `json:"per,omitempty" want:"EgressIP, Account, Registry"`
	// Counts selects which requests use quota: each image pull (Pull), each manifest GET (ManifestGET), or each request
	// except those to the token service (Request).
	Counts Counting `json:"counts,omitempty" want:"Pull, ManifestGET, Request"`
	// Limit is the quota per window. If type is Concurrency, Limit is the maximum number of concurrent requests. A limit
	// of 0 rejects every request.
	Limit int64 `json:"limit,omitempty" want:"0..1000000000" needs:"RollingLog, FixedWindow, SlidingCounter, Concurrency"`
	// Window is the period to which the limit applies.
	Window time.Duration `json:"window,omitempty" want:"1ms..8784h" needs:"RollingLog, FixedWindow, SlidingCounter"`
	// Rate is the rate at which a TokenBucket refills. 0 means unlimited.
	Rate Rate `json:"rate,omitempty" needs:"TokenBucket"`
	// Burst is the capacity of a TokenBucket. A burst of 0 rejects every request.
	Burst int64 `json:"burst,omitempty" want:"0..1000000000" needs:"TokenBucket"`
	// Phase is the time from the start of the run to the first window boundary of a FixedWindow or SlidingCounter. With
	// 0s, a window begins exactly when the run starts.
	Phase time.Duration `json:"phase,omitempty" for:"FixedWindow, SlidingCounter"`
	// Spent is the part of the quota that is already used at the start, in each account.
	Spent int64 `json:"spent,omitempty" want:"0..1000000000" for:"RollingLog, FixedWindow, SlidingCounter, TokenBucket"`
	// SpentFor is the time from the start until the spent quota returns. Defaults to the whole window.
	SpentFor time.Duration `json:"spentFor,omitempty" for:"RollingLog"`
	// CountsDenied makes throttled requests use quota too.
	CountsDenied bool `json:"countsDenied,omitempty"`
	// Headers makes the registry report the rate limit and the remaining quota in its response headers.
	Headers bool `json:"headers,omitempty"`
	// HeadWhenEmpty is how the registry answers a HEAD request when the quota is exhausted: Allow or Deny.
	HeadWhenEmpty HeadWhenEmpty `json:"headWhenEmpty,omitempty" want:"Allow, Deny"`
	// Status is the response to requests that exceed the limit: 429, 500, 502, 503, 504, Timeout (no response for 30 s) or
	// Reset (a closed connection). Defaults to 429. If a request exceeds several rate limits, the registry responds with
	// the status of the first one listed.
	Status Status `json:"status,omitempty" want:"429, 500, 502, 503, 504, Timeout, Reset"`
}

// Egress is a group of egress IPs that nodes share. Node i of a pool uses IP number i mod IPs. Pace has a PullBudget
// for each of up to eight IPs.
type Egress struct {
	// Name is the name by which node pools, mirrors and faults refer to this egress group.
	Name string `json:"name"`
	// IPs is the number of egress IPs in the group.
	IPs int `json:"ips,omitempty" want:"1..65536"`
	// Bandwidth is the total bandwidth that the group's nodes share. 0 means unlimited.
	Bandwidth Bandwidth `json:"bandwidth,omitempty"`
	// Foreign simulates clients outside the cluster that use the same quota.
	Foreign Foreign `json:"foreign,omitempty"`
}

// Foreign is quota usage by other clients. Their requests are evenly spaced, and the first comes after half an
// interval. Throttled requests are counted, and not retried.
type Foreign struct {
	// PerWindow is the quota that clients outside the cluster use in each window of the registry's first rate limit.
	PerWindow int64 `json:"perWindow,omitempty" want:"0..1000000000"`
	// Per is the quota that clients outside the cluster use in each period of length `every`. Use this field instead of
	// perWindow if the rate limit has no window.
	Per int64 `json:"per,omitempty" want:"0..1000000000"`
	// Every is the period in which other clients use the quota given in `per`.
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

// Mirror is a pull-through cache or a peer-to-peer mirror that nodes try before the registry. If it is unavailable,
// nodes pull from the registry directly.
type Mirror struct {
	// Name is the name by which faults refer to this mirror.
	Name string `json:"name"`
	// For lists the registries whose images the mirror serves.
	For []string `json:"for,omitempty" of:"registries"`
	// Peers makes this a peer-to-peer mirror, like Spegel or the embedded mirror of k3s and RKE2. Nodes serve their images
	// to each other, and pull from the registry only if no node has the image.
	Peers bool `json:"peers,omitempty"`
	// SingleFlight makes the mirror fetch an uncached image only once when several nodes request it at the same time.
	SingleFlight bool `json:"singleFlight,omitempty"`
	// Warm lists the images that the mirror has cached at the start.
	Warm []string `json:"warm,omitempty" of:"images"`
	// Bandwidth is the bandwidth from the mirror to the nodes. For a peer-to-peer mirror, Bandwidth is the upload
	// bandwidth of each node. 0 means unlimited.
	Bandwidth Bandwidth `json:"bandwidth,omitempty"`
	// Egress is the egress group through which the mirror reaches the registry.
	Egress string `json:"egress,omitempty" of:"egress"`
	// RTT is the round-trip time of a request to the mirror.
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
