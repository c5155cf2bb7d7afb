package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// PullBudget describes one rate limit of a registry, and the pulls that count against it. A
// registry applies its rate limit to a user or to an egress IP. By default, Pace probes the
// registry for the rate limit and the remaining quota.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,shortName=pb,categories=pace
// +kubebuilder:printcolumn:name="Registry",type=string,JSONPath=`.spec.registry`
// +kubebuilder:printcolumn:name="Limit",type=integer,JSONPath=`.status.accounts[0].limit`
// +kubebuilder:printcolumn:name="Left",type=integer,JSONPath=`.status.accounts[0].remaining`
// +kubebuilder:printcolumn:name="Reserved",type=integer,JSONPath=`.status.accounts[0].reserved`
// +kubebuilder:printcolumn:name="Grade",type=string,JSONPath=`.status.accounts[0].grade`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Read",type=date,JSONPath=`.status.accounts[0].sentAt`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type PullBudget struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   PullBudgetSpec   `json:"spec"`
	Status PullBudgetStatus `json:"status,omitempty"`
}

// PullBudgetList is a list of PullBudgets.
//
// +kubebuilder:object:root=true
type PullBudgetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []PullBudget `json:"items"`
}

// Peers states whether nodes share images peer-to-peer.
//
// +kubebuilder:validation:Enum=Auto;Always;Never
type Peers string

const (
	// PeersAuto lets Pace find out. It knows the embedded registry mirror of k3s and RKE2, and
	// Spegel.
	PeersAuto Peers = "Auto"
	// PeersAlways is for a mirror that Pace does not know.
	PeersAlways Peers = "Always"
	// PeersNever is for a registry that the mirror does not serve.
	PeersNever Peers = "Never"
)

// Identity is how kubelets authenticate to the registry.
//
// +kubebuilder:validation:Enum=Anonymous;Credentials;NodeCredentials
type Identity string

const (
	// Anonymous pulls count for the address that they come from.
	Anonymous Identity = "Anonymous"
	// Credentials are those of a pull secret. Pace reads the limit with the same login, from
	// spec.credentials.
	Credentials Identity = "Credentials"
	// NodeCredentials come from a credential provider on the node.
	NodeCredentials Identity = "NodeCredentials"
)

// PullBudgetSpec selects the pulls that count against a rate limit, and configures how Pace
// determines that limit.
//
// +kubebuilder:validation:XValidation:rule="self.identity != 'Credentials' || has(self.credentials) || (has(self.limit) && self.limit.source == 'Fixed')",message="identity Credentials needs spec.credentials.secretName, a Secret in pullpace-system that Pace reads the limit with; or declare limit.source Fixed"
// +kubebuilder:validation:XValidation:rule="!has(self.credentials) || self.identity == 'Credentials'",message="spec.credentials is only for identity Credentials"
// +kubebuilder:validation:XValidation:rule="!has(self.credentials) || !has(self.probe) || !has(self.probe.endpoint)",message="an endpoint override carries no credentials: remove spec.probe.endpoint or spec.credentials"
type PullBudgetSpec struct {
	// Registry is the registry's host, as written in image references. docker.io, index.docker.io and
	// registry-1.docker.io are equivalent.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*(:[0-9]{1,5})?$`
	Registry string `json:"registry"`

	// UpstreamOf lists hosts that fetch missing images from this registry, such as a pull-through
	// cache. The pulls that these hosts send to the registry count against this rate limit.
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=253
	// +kubebuilder:validation:items:Pattern=`^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*(:[0-9]{1,5})?$`
	// +listType=set
	UpstreamOf []string `json:"upstreamOf,omitempty"`

	// Mirrors lists the hosts that nodes try before the registry, as in containerd's hosts.toml. Pulls that a mirror serves
	// use no quota. If the mirror is not listed, Pace can mistake those pulls for pulls with other credentials. Pace assumes
	// that a listed mirror serves every image that some node already has, until more than a few pulls of such images are
	// charged or throttled.
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=253
	// +kubebuilder:validation:items:Pattern=`^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*(:[0-9]{1,5})?$`
	// +listType=set
	Mirrors []string `json:"mirrors,omitempty"`

	// Peers states whether nodes share this registry's images peer-to-peer: Auto, Always or Never.
	// Auto detects the registries that Spegel mirrors, and assumes that the embedded mirror of k3s and
	// RKE2 serves only Docker Hub. If nodes share images and quota is low, one node pulls a new image
	// first, and the other nodes fetch it from that node. Defaults to Auto.
	Peers Peers `json:"peers,omitempty"`

	// Match restricts the PullBudget to some pods. Without match, this is the registry's default
	// PullBudget for anonymous pulls. If two PullBudgets match a pod, the more specific PullBudget
	// applies.
	Match *BudgetMatch `json:"match,omitempty"`

	// Identity is how nodes authenticate to the registry: Anonymous, Credentials (a pull secret) or
	// NodeCredentials (a credential provider on the node). Defaults to Anonymous.
	// +kubebuilder:default=Anonymous
	Identity Identity `json:"identity,omitempty"`

	// Credentials are the credentials with which Pace probes the rate limit of an authenticated user.
	Credentials *BudgetCredentials `json:"credentials,omitempty"`

	// Egress restricts the PullBudget to nodes that share an egress IP.
	Egress *Egress `json:"egress,omitempty"`

	// Limit configures how Pace determines the rate limit. By default, Pace reads it from the
	// registry's response headers.
	Limit *Limit `json:"limit,omitempty"`

	// Probe configures how Pace probes the registry for the remaining quota.
	Probe *Probe `json:"probe,omitempty"`

	// Reserve sets aside quota for urgent work. Low-priority pods (classes batch, pre-pull and ci)
	// cannot use the reserved quota. By default, nothing is reserved.
	Reserve *Reserve `json:"reserve,omitempty"`

	// Share limits how much this cluster uses of a quota that it shares with other clusters.
	Share *Share `json:"share,omitempty"`

	// Breaker configures the circuit breaker, which holds all pods that use this quota after a 429 or when many pulls fail.
	// Pace retries with one pod at a time.
	Breaker *Breaker `json:"breaker,omitempty"`
}

// BudgetMatch selects the pods whose pulls count against the rate limit. A pod must match every
// field that is set.
type BudgetMatch struct {
	// PullSecretNames matches pods that list one of these Secrets in imagePullSecrets.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=253
	// +listType=set
	PullSecretNames []string `json:"pullSecretNames,omitempty"`
	// ServiceAccounts matches pods that run as one of these ServiceAccounts.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=253
	// +listType=set
	ServiceAccounts []string `json:"serviceAccounts,omitempty"`
	// NamespaceSelector matches pods in namespaces with these labels.
	NamespaceSelector *metav1.LabelSelector `json:"namespaceSelector,omitempty"`
	// NodeSelector matches pulls by nodes with these labels.
	NodeSelector *metav1.LabelSelector `json:"nodeSelector,omitempty"`
}

// BudgetCredentials names a Secret of type kubernetes.io/dockerconfigjson.
type BudgetCredentials struct {
	// SecretName is the name of a Secret in pullpace-system.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$`
	SecretName string `json:"secretName"`
}

// Egress defines a group of nodes that share an egress IP.
//
// +kubebuilder:validation:XValidation:rule="!(has(self.perNode) && self.perNode) || !has(self.name)",message="perNode and name cannot be combined, because perNode makes each node its own group"
type Egress struct {
	// Name is the display name of this egress group (the nodes that share an egress IP). Defaults to
	// the name of the PullBudget.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$`
	Name string `json:"name,omitempty"`
	// NodeSelector selects the nodes that share the egress IP.
	NodeSelector *metav1.LabelSelector `json:"nodeSelector,omitempty"`
	// PerNode is true if each node has its own egress IP.
	PerNode bool `json:"perNode,omitempty"`
}

// LimitSource is how Pace determines a rate limit.
//
// +kubebuilder:validation:Enum=Observed;Fixed
type LimitSource string

const (
	Observed LimitSource = "Observed"
	Fixed    LimitSource = "Fixed"
)

// LimitUnit is what a declared rate limit counts.
//
// +kubebuilder:validation:Enum=Pulls;Requests
type LimitUnit string

const (
	// CountsPulls is a limit on the images that nodes download.
	CountsPulls LimitUnit = "Pulls"
	// CountsRequests is a limit on HTTP requests, including HEAD requests.
	CountsRequests LimitUnit = "Requests"
)

// Limit declares the limit of a registry that does not report one.
//
// +kubebuilder:validation:XValidation:rule="(has(self.source) && self.source == 'Fixed') || !has(self.counts)",message="limit.counts is only for limit.source Fixed: Pace finds out what an observed limit counts"
// +kubebuilder:validation:XValidation:rule="!has(self.source) || self.source != 'Fixed' || (has(self.pulls) && has(self.window) && !has(self.rate) && !has(self.burst)) || (has(self.rate) && has(self.burst) && !has(self.pulls) && !has(self.window))",message="limit.source Fixed needs either pulls and window, or rate and burst"
// +kubebuilder:validation:XValidation:rule="(has(self.source) && self.source == 'Fixed') || !(has(self.pulls) || has(self.window) || has(self.rate) || has(self.burst))",message="pulls, window, rate and burst are only for limit.source Fixed: an observed limit is read from the registry"
type Limit struct {
	// Source is Observed if the registry reports its rate limit, or Fixed if the rate limit is
	// declared here.
	// +kubebuilder:default=Observed
	Source LimitSource `json:"source,omitempty"`
	// Counts is the unit of pulls, rate and burst: Pulls or Requests. With Pulls, the default, an image pull counts once.
	// With Requests, Pace counts the HTTP requests of each pull, and those of each start with imagePullPolicy Always, even
	// on a node that has the image.
	Counts LimitUnit `json:"counts,omitempty"`
	// Pulls is the number of pulls or requests that the registry allows in any window.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000000
	Pulls int64 `json:"pulls,omitempty"`
	// Window is the period to which the limit in the pulls field applies, such as 6h.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) > duration('0s')",message="limit.window must be a duration above zero, such as 6h"
	Window *metav1.Duration `json:"window,omitempty"`
	// Rate is the rate at which the registry allows pulls or requests, such as "7/s", "600/m" or
	// "100/6h". A plain number is a rate per second.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:XValidation:rule="string(self).matches('(?i)^(0*[1-9][0-9]*([.][0-9]+)?|0?[.]0*[1-9][0-9]*) ?/ ?([1-9][0-9]{0,5})?(s|m|h|d|sec|min|hour|day)$') || isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity('0'))",message="limit.rate must be above zero, such as 7/s, 600/m or 100/6h; 7 alone means 7/s"
	Rate *resource.Quantity `json:"rate,omitempty"`
	// Burst is the size of the token bucket that limit.rate refills: the most pulls or requests that
	// the registry allows at once.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000000
	Burst int64 `json:"burst,omitempty"`
	// Learn lets Pace infer a rate limit from successful and failed pulls, if the registry reports no
	// limit. Learn also enables image-aware placement while the registry is down, or has lost an image.
	// Defaults to true.
	Learn *bool `json:"learn,omitempty"`
	// MaxInFlight is the maximum number of concurrent pulls from the registry, across all workloads,
	// new nodes and pre-pulls. MaxInFlight overrides any limit that Pace has measured, and applies in
	// addition to the registry's rate limit.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	MaxInFlight int32 `json:"maxInFlight,omitempty"`
}

// Probe configures how Pace probes a registry for its rate limit. A probe is a HEAD request for a
// manifest, which uses no quota on registries that count pulls.
type Probe struct {
	// Repository is the image whose manifest Pace requests, with or without a tag. Defaults to
	// ratelimitpreview/test on docker.io, and to the image of a held pod on other registries.
	// +kubebuilder:validation:MaxLength=255
	Repository string `json:"repository,omitempty"`
	// Interval is the time between probes while pods are held. Defaults to 20s, or less if the rate
	// limit's window is only minutes long.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s')",message="probe.interval must be a duration of at least 1s"
	Interval *metav1.Duration `json:"interval,omitempty"`
	// Endpoint is a URL to probe instead of the registry's host. Pace sends no credentials to this
	// URL.
	// +kubebuilder:validation:Pattern=`^https://[^/@?#]+$`
	// +kubebuilder:validation:MaxLength=300
	Endpoint string `json:"endpoint,omitempty"`
	// CABundle contains additional trusted CA certificates in PEM format.
	// +kubebuilder:validation:MaxLength=65536
	CABundle string `json:"caBundle,omitempty"`
	// TokenRealmHosts lists additional hosts to which Pace may send the credentials to obtain a token.
	// The registry's own host is always allowed.
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:MaxLength=253
	// +kubebuilder:validation:items:Pattern=`^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*(:[0-9]{1,5})?$`
	// +listType=set
	TokenRealmHosts []string `json:"tokenRealmHosts,omitempty"`
}

// RollbackReserve determines whether quota is reserved for rollbacks.
//
// +kubebuilder:validation:Enum=Auto;None
type RollbackReserve string

const (
	RollbackAuto RollbackReserve = "Auto"
	RollbackNone RollbackReserve = "None"
)

// Reserve is quota that the classes batch, pre-pull and ci leave for more urgent work.
type Reserve struct {
	// Percent sets the size of the reserve, which is three times this percentage of the rate limit, rounded down. For
	// example, a value of 5 reserves 15 of 100 pulls. Defaults to 0.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=30
	Percent *int32 `json:"percent,omitempty"`
	// Rollback is Auto or None. With Auto, low-priority pods also leave enough quota to roll back all rollouts in progress.
	// Defaults to None.
	Rollback RollbackReserve `json:"rollback,omitempty"`
}

// Share limits how much this cluster uses of a quota that it shares with other clusters.
type Share struct {
	// FractionOfRemaining is the fraction of the remaining quota that this cluster may use after each probe, such as "0.1".
	// If limit.source is Fixed, the cluster may use this fraction of the declared limit in any window. If k clusters share
	// the quota, set fractionOfRemaining to 1/(2k+2) and guard to k-1 in each cluster. Defaults to 1.
	// +kubebuilder:validation:XValidation:rule="isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity('0')) && !quantity(string(self)).isGreaterThan(quantity('1'))",message="share.fractionOfRemaining must be above 0 and at most 1"
	FractionOfRemaining *resource.Quantity `json:"fractionOfRemaining,omitempty"`
	// Guard is the number of pulls that this cluster always leaves unused. Defaults to 0.
	// +kubebuilder:validation:Minimum=0
	Guard int64 `json:"guard,omitempty"`
	// MaxPerWindow is the most quota that this cluster uses in one window, or 0 for no maximum. If the
	// maxPerWindow values of all clusters add up to the registry's rate limit, their combined pulls
	// never exceed that limit.
	// +kubebuilder:validation:Minimum=0
	MaxPerWindow int64 `json:"maxPerWindow,omitempty"`
}

// Breaker configures the circuit breaker of an account.
//
// +kubebuilder:validation:XValidation:rule="!has(self.base) || !has(self.max) || duration(self.base) <= duration(self.max)",message="breaker.base must not be above breaker.max"
type Breaker struct {
	// FailurePercent is the percentage of pulls that must fail to open the circuit breaker. Defaults
	// to 20. At 20 or more, 5xx errors and timeouts must also outnumber the served pulls by five.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100
	FailurePercent *int32 `json:"failurePercent,omitempty"`
	// Base is the upper limit of the first back-off, whose length is random. The limit doubles after
	// each failed trial pod. Defaults to 30s.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) > duration('0s')",message="breaker.base must be a duration above zero, such as 30s"
	Base *metav1.Duration `json:"base,omitempty"`
	// Max is the longest back-off before Pace releases a trial pod. Retry-After or an exhausted quota
	// can keep the circuit breaker open for longer. Defaults to 30m.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) > duration('0s')",message="breaker.max must be a duration above zero, such as 30m"
	Max *metav1.Duration `json:"max,omitempty"`
}
