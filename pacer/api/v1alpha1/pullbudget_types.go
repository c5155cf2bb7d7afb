package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// PullBudget is for pulls that one registry counts together, by the login or the address that it
// sees. Pace reads the limit from the registry.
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

// Peers says whether nodes serve each other their images.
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

// Identity says what the registry sees when a kubelet pulls.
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

// PullBudgetSpec says which pulls count against the limit, and how Pace learns the limit.
//
// +kubebuilder:validation:XValidation:rule="self.identity != 'Credentials' || has(self.credentials) || (has(self.limit) && self.limit.source == 'Fixed')",message="identity Credentials needs spec.credentials.secretName, a Secret in pullpace-system that Pace reads the limit with; or declare limit.source Fixed"
// +kubebuilder:validation:XValidation:rule="!has(self.credentials) || self.identity == 'Credentials'",message="spec.credentials is only for identity Credentials"
// +kubebuilder:validation:XValidation:rule="!has(self.credentials) || !has(self.probe) || !has(self.probe.endpoint)",message="an endpoint override carries no credentials: remove spec.probe.endpoint or spec.credentials"
type PullBudgetSpec struct {
	// Registry is the host as in image references. docker.io, index.docker.io and
	// registry-1.docker.io are the same.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*(:[0-9]{1,5})?$`
	Registry string `json:"registry"`

	// UpstreamOf lists hosts that fetch missing images from this registry, such as a pull-through
	// cache. Those pulls count against this limit.
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=253
	// +kubebuilder:validation:items:Pattern=`^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*(:[0-9]{1,5})?$`
	// +listType=set
	UpstreamOf []string `json:"upstreamOf,omitempty"`

	// Mirrors lists hosts that nodes ask before the registry, as in containerd's hosts.toml. Pulls
	// that a mirror answers do not show on the account, and Pace then does not take them for pulls
	// with another login. How much a mirror answers Pace learns from prices, also if the mirror is
	// not listed. If it cannot read the limit, as with a declared one, it relies on this list: an
	// image that one node has then costs the other nodes nothing, until more than a few of their
	// pulls are refused.
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=253
	// +kubebuilder:validation:items:Pattern=`^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*(:[0-9]{1,5})?$`
	// +listType=set
	Mirrors []string `json:"mirrors,omitempty"`

	// Peers says whether nodes serve each other images of this registry. If they do and the limit
	// is short, one node pulls a new image first, and the others get it from there. Default Auto.
	Peers Peers `json:"peers,omitempty"`

	// Match restricts the budget to some pods. Without any field the budget is the registry's
	// default, for anonymous pulls. If two budgets match, the more specific one counts.
	Match *BudgetMatch `json:"match,omitempty"`

	// Identity says what the registry sees when a node pulls. Default Anonymous.
	// +kubebuilder:default=Anonymous
	Identity Identity `json:"identity,omitempty"`

	// Credentials let Pace read the limit of a login.
	Credentials *BudgetCredentials `json:"credentials,omitempty"`

	// Egress restricts the budget to nodes that share a source address.
	Egress *Egress `json:"egress,omitempty"`

	// Limit says how Pace learns the limit. By default the registry reports it.
	Limit *Limit `json:"limit,omitempty"`

	// Probe says how Pace asks the registry.
	Probe *Probe `json:"probe,omitempty"`

	// Reserve is what batch, pre-pull and ci leave for more urgent work. By default they leave
	// nothing.
	Reserve *Reserve `json:"reserve,omitempty"`

	// Share is for accounts that other clusters use too.
	Share *Share `json:"share,omitempty"`

	// Breaker says when failing pulls pause the account: if many fail, and at the first 429. Pace
	// tries the account again by itself, one pod at a time.
	Breaker *Breaker `json:"breaker,omitempty"`
}

// BudgetMatch selects the pods whose pulls count against the limit. All fields that are set must
// match.
type BudgetMatch struct {
	// PullSecretNames match pods that name one of these Secrets in imagePullSecrets.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=253
	// +listType=set
	PullSecretNames []string `json:"pullSecretNames,omitempty"`
	// ServiceAccounts match pods that run as one of these.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=253
	// +listType=set
	ServiceAccounts []string `json:"serviceAccounts,omitempty"`
	// NamespaceSelector matches pods of namespaces with these labels.
	NamespaceSelector *metav1.LabelSelector `json:"namespaceSelector,omitempty"`
	// NodeSelector matches pulls to nodes with these labels.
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

// Egress says which nodes share a source address.
//
// +kubebuilder:validation:XValidation:rule="!(has(self.perNode) && self.perNode) || !has(self.name)",message="perNode makes a group of each node; a name is for a group of several"
type Egress struct {
	// Name is the name of the group, for people. Default: the budget's name.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$`
	Name string `json:"name,omitempty"`
	// NodeSelector selects the nodes of the group.
	NodeSelector *metav1.LabelSelector `json:"nodeSelector,omitempty"`
	// PerNode says that each node has its own address.
	PerNode bool `json:"perNode,omitempty"`
}

// LimitSource says how Pace learns a limit.
//
// +kubebuilder:validation:Enum=Observed;Fixed
type LimitSource string

const (
	Observed LimitSource = "Observed"
	Fixed    LimitSource = "Fixed"
)

// Limit declares a limit, for registries that report none.
//
// +kubebuilder:validation:XValidation:rule="!has(self.source) || self.source != 'Fixed' || (has(self.pulls) && has(self.window) && !has(self.rate) && !has(self.burst)) || (has(self.rate) && has(self.burst) && !has(self.pulls) && !has(self.window))",message="limit.source Fixed needs either pulls and window, or rate and burst"
// +kubebuilder:validation:XValidation:rule="(has(self.source) && self.source == 'Fixed') || !(has(self.pulls) || has(self.window) || has(self.rate) || has(self.burst))",message="pulls, window, rate and burst are only for limit.source Fixed: an observed limit is read from the registry"
type Limit struct {
	// Source is Observed if the registry reports the limit, or Fixed if it is declared here.
	// +kubebuilder:default=Observed
	Source LimitSource `json:"source,omitempty"`
	// Pulls is how many pulls the registry allows in any Window. The pull of an image counts once,
	// however many manifests it has.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000000
	Pulls int64 `json:"pulls,omitempty"`
	// Window is the time for Pulls.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) > duration('0s')",message="limit.window must be a duration above zero, such as 6h"
	Window *metav1.Duration `json:"window,omitempty"`
	// Rate is how many pulls the registry allows in a time, such as "7/s", "600/m" or "100/6h". A
	// number alone is in a second. The pull of an image counts once, however many manifests it has.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:XValidation:rule="string(self).matches('(?i)^(0*[1-9][0-9]*([.][0-9]+)?|0?[.]0*[1-9][0-9]*) ?/ ?([1-9][0-9]{0,5})?(s|m|h|d|sec|min|hour|day)$') || isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity('0'))",message="limit.rate must be above zero, such as 7/s, 600/m or 100/6h; 7 alone is 7/s"
	Rate *resource.Quantity `json:"rate,omitempty"`
	// Burst is how many unused pulls of Rate add up at most.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000000
	Burst int64 `json:"burst,omitempty"`
	// Learn says whether Pace measures the limit of a registry that reports none, from the pulls that
	// it served and refused, and whether pods go to nodes that have their image while the registry
	// is down. Default true.
	Learn *bool `json:"learn,omitempty"`
	// MaxInFlight is how many pulls from the registry may run at once, over all workloads, new nodes
	// and pre-pulls. It takes the place of a measured bound, and applies beside a rate limit.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	MaxInFlight int32 `json:"maxInFlight,omitempty"`
}

// Probe says how Pace asks a registry for its limit. It sends a HEAD request for a manifest, which
// is free if the registry counts pulls.
type Probe struct {
	// Repository is the image whose manifest Pace asks for, with or without a tag. Default:
	// ratelimitpreview/test on docker.io, and on other registries an image that waits.
	// +kubebuilder:validation:MaxLength=255
	Repository string `json:"repository,omitempty"`
	// Interval is the time between readings while pods wait. Default 20s, less for windows of
	// minutes.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s')",message="probe.interval must be a duration of 1s at least"
	Interval *metav1.Duration `json:"interval,omitempty"`
	// Endpoint is asked instead of the registry's host. It gets no credentials.
	// +kubebuilder:validation:Pattern=`^https://[^/@?#]+$`
	// +kubebuilder:validation:MaxLength=300
	Endpoint string `json:"endpoint,omitempty"`
	// CABundle has further trusted certificates, as PEM.
	// +kubebuilder:validation:MaxLength=65536
	CABundle string `json:"caBundle,omitempty"`
	// TokenRealmHosts lists further hosts that may get the credentials, to fetch a token. The
	// registry's own host always may.
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:MaxLength=253
	// +kubebuilder:validation:items:Pattern=`^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*(:[0-9]{1,5})?$`
	// +listType=set
	TokenRealmHosts []string `json:"tokenRealmHosts,omitempty"`
}

// RollbackReserve says whether pulls are kept for a rollback.
//
// +kubebuilder:validation:Enum=Auto;None
type RollbackReserve string

const (
	RollbackAuto RollbackReserve = "Auto"
	RollbackNone RollbackReserve = "None"
)

// Reserve is what batch, pre-pull and ci leave for more urgent work.
type Reserve struct {
	// Percent is a share of the limit. Batch, pre-pull and ci leave three times as much, rounded
	// down. Example: at 5 they leave 15 of 100 pulls. Default 0.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=30
	Percent *int32 `json:"percent,omitempty"`
	// Rollback is Auto or None. With Auto batch, pre-pull and ci also leave what a rollback of all
	// live rollouts would pull now. Default None.
	Rollback RollbackReserve `json:"rollback,omitempty"`
}

// Share limits what this cluster uses of an account that others use too.
type Share struct {
	// FractionOfRemaining is the share of the remaining pulls that this cluster may use after a
	// reading, such as "0.1". If the limit is declared it is a share of that limit, in any window.
	// For k clusters that do not know each other, set 1/(2k+2) and a guard of k-1 in each: they
	// share the account evenly, and nothing stays unused. Default 1.
	// +kubebuilder:validation:XValidation:rule="isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity('0')) && !quantity(string(self)).isGreaterThan(quantity('1'))",message="share.fractionOfRemaining must be above 0 and at most 1"
	FractionOfRemaining *resource.Quantity `json:"fractionOfRemaining,omitempty"`
	// Guard is how many pulls this cluster always leaves. Default 0.
	// +kubebuilder:validation:Minimum=0
	Guard int64 `json:"guard,omitempty"`
	// MaxPerWindow is how much this cluster uses in a window at most. 0: there is no such limit. If
	// the numbers of all clusters add up to the registry's limit, they never exceed it together.
	// +kubebuilder:validation:Minimum=0
	MaxPerWindow int64 `json:"maxPerWindow,omitempty"`
}

// Breaker says when failing pulls pause an account.
//
// +kubebuilder:validation:XValidation:rule="!has(self.base) || !has(self.max) || duration(self.base) <= duration(self.max)",message="breaker.base must not be above breaker.max"
type Breaker struct {
	// FailurePercent is how many percent of pulls must fail to pause the account. Default 20.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100
	FailurePercent *int32 `json:"failurePercent,omitempty"`
	// Base is how long the first pause takes. Default 30s.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) > duration('0s')",message="breaker.base must be a duration above zero, such as 30s"
	Base *metav1.Duration `json:"base,omitempty"`
	// Max is how long a pause takes at most. Default 30m.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) > duration('0s')",message="breaker.max must be a duration above zero, such as 30m"
	Max *metav1.Duration `json:"max,omitempty"`
}
