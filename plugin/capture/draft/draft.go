// Package draft has a scenario as the plugin builds it from a cluster, from manifests or from a recording, and the one writer of
// such scenarios. A draft is simulated without being printed, and is printed for a person to edit.
//
// The types follow those of simulate/scenario, which explains their fields. They are separate because a scenario's defaults depend
// on which fields are absent: a registry without `limiters` gets Docker Hub's, and one with `limiters: []` has none. A field with
// the option omitzero is absent while it has its zero value.
package draft

import (
	"time"

	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/capture/guess"
	"github.com/pullpace/pace/simulate/scenario"
)

// Scenario is the draft of a scenario.
type Scenario struct {
	// Title is the comment at the top of the file.
	Title string
	Name  string
	Spec  Spec
	// Guesses has the places at which an import has taken a side. The file has them only as assumptions.
	Guesses []guess.Guess
}

// Spec has the fields of a scenario in the order of the file.
type Spec struct {
	Assumptions  []Assumption  `draft:"assumptions,omitzero,block"`
	Seed         uint64        `draft:"seed,omitzero"`
	Replications int           `draft:"replications,omitzero"`
	Horizon      time.Duration `draft:"horizon"`
	Registries   []Registry    `draft:"registries,omitzero,block"`
	Egress       []Egress      `draft:"egress,omitzero,lines"`
	NodePools    []NodePool    `draft:"nodePools,omitzero,block"`
	Images       []Image       `draft:"images,omitzero,lines"`
	Workloads    []Workload    `draft:"workloads,omitzero,lines"`
	Mirrors      []Mirror      `draft:"mirrors,omitzero,lines"`
	Faults       []Fault       `draft:"faults,omitzero,lines"`
	Timeline     []Event       `draft:"timeline,omitzero,lines"`
	Policies     []Policy      `draft:"policies,omitzero,block"`
	Goals        []Goal        `draft:"goals,omitzero,lines"`

	AssumptionsComment string `comment:"assumptions"`
	RegistriesComment  string `comment:"registries"`
	EgressComment      string `comment:"egress"`
	TimelineComment    string `comment:"timeline"`
}

type Assumption struct {
	Code    string          `draft:"code"`
	Weight  scenario.Weight `draft:"weight"`
	Message string          `draft:"message"`
	Objects []string        `draft:"objects,omitzero"`
	Action  string          `draft:"action,omitzero"`
	Command string          `draft:"command,omitzero"`
}

// Constant is a distribution of one duration.
type Constant struct {
	Constant time.Duration `draft:"constant"`
}

// Empty is a mapping without fields, such as the settings of `unpaced`.
type Empty struct{}

type Registry struct {
	Name     string    `draft:"name"`
	Host     string    `draft:"host"`
	RTT      *Constant `draft:"rtt,omitzero"`
	Limiters []Limiter `draft:"limiters"`
}

type Limiter struct {
	Type     scenario.LimiterType `draft:"type"`
	Per      scenario.Scope       `draft:"per,omitzero"`
	Counts   scenario.Counting    `draft:"counts,omitzero"`
	Limit    *int64               `draft:"limit,omitzero"`
	Window   time.Duration        `draft:"window,omitzero"`
	Spent    int64                `draft:"spent,omitzero"`
	SpentFor time.Duration        `draft:"spentFor,omitzero"`
	Rate     string               `draft:"rate,omitzero"` // such as 0.5/s
	Burst    *int64               `draft:"burst,omitzero"`
	Headers  *bool                `draft:"headers,omitzero"`
}

type Egress struct {
	Name string `draft:"name"`
	IPs  int    `draft:"ips,omitzero"`
}

type NodePool struct {
	Name        string      `draft:"name"`
	Nodes       int         `draft:"nodes"`
	Egress      string      `draft:"egress,omitzero"`
	Zones       []string    `draft:"zones,omitzero"`
	PodsPerNode int         `draft:"podsPerNode"`
	Kubelet     *Kubelet    `draft:"kubelet,omitzero"`
	Runtime     *Runtime    `draft:"runtime,omitzero"`
	DaemonSets  []string    `draft:"daemonSets,omitzero"`
	Autoscaler  *Autoscaler `draft:"autoscaler,omitzero"`

	PodsPerNodeComment string `comment:"podsPerNode"`
}

type Autoscaler struct {
	Type scenario.AutoscalerType `draft:"type"`
	Max  int                     `draft:"max"`
	Boot Boot                    `draft:"boot"`
}

type Boot struct {
	Uniform Uniform `draft:"uniform"`
}

type Uniform struct {
	Min time.Duration `draft:"min"`
	Max time.Duration `draft:"max"`
}

type Kubelet struct {
	Provider              scenario.Provider `draft:"provider,omitzero"`
	MaxParallelImagePulls *int32            `draft:"maxParallelImagePulls,omitzero"`
	SerializeImagePulls   *bool             `draft:"serializeImagePulls,omitzero"`
	RegistryPullQPS       *int32            `draft:"registryPullQPS,omitzero"`
	RegistryBurst         *int32            `draft:"registryBurst,omitzero"`
}

type Runtime struct {
	Type          scenario.RuntimeType `draft:"type"`
	AttemptsOn429 int                  `draft:"attemptsOn429"`
}

type Image struct {
	Name      string  `draft:"name"`
	Registry  string  `draft:"registry"`
	MultiArch bool    `draft:"multiArch,omitzero"`
	Layers    []Layer `draft:"layers"`
}

type Layer struct {
	Digest string        `draft:"digest"`
	Size   scenario.Size `draft:"size"`
}

type Workload struct {
	// Source is how errors name the user's object, such as "CronJob shop/report".
	Source string

	Name                      string                       `draft:"name"`
	Kind                      scenario.WorkloadKind        `draft:"kind,omitzero"`
	PodManagementPolicy       scenario.PodManagementPolicy `draft:"podManagementPolicy,omitzero"`
	Schedule                  string                       `draft:"schedule,omitzero"`
	ConcurrencyPolicy         scenario.ConcurrencyPolicy   `draft:"concurrencyPolicy,omitzero"`
	Deadline                  time.Duration                `draft:"deadline,omitzero"`
	TrafficRouting            *Empty                       `draft:"trafficRouting,omitzero"`
	Steps                     []Step                       `draft:"steps,omitzero"`
	Image                     string                       `draft:"image,omitzero"`
	Images                    []string                     `draft:"images,omitzero"`
	ImagePullPolicy           scenario.PullPolicy          `draft:"imagePullPolicy,omitzero"`
	InitContainers            []Container                  `draft:"initContainers,omitzero"`
	Containers                []Container                  `draft:"containers,omitzero"`
	Replicas                  *int                         `draft:"replicas,omitzero"`
	Namespace                 string                       `draft:"namespace"`
	Class                     scenario.Class               `draft:"class,omitzero"`
	Cold                      bool                         `draft:"cold,omitzero"`
	Startup                   *Constant                    `draft:"startup,omitzero"`
	LocalStorage              bool                         `draft:"localStorage,omitzero"`
	PersistentStorage         bool                         `draft:"persistentStorage,omitzero"`
	DoNotDisrupt              bool                         `draft:"doNotDisrupt,omitzero"`
	NeverPack                 bool                         `draft:"neverPack,omitzero"`
	PodDisruptionBudget       DisruptionBudget             `draft:"podDisruptionBudget,omitzero"`
	Strategy                  Strategy                     `draft:"strategy,omitzero"`
	PullFirst                 v1alpha1.PullFirstWhen       `draft:"pullFirst,omitzero"`
	PullFirstReason           scenario.PullFirstReason     `draft:"pullFirstReason,omitzero"`
	NodePools                 []string                     `draft:"nodePools,omitzero"`
	TopologySpreadConstraints []SpreadConstraint           `draft:"topologySpreadConstraints,omitzero"`
	PodAntiAffinity           []AntiAffinityTerm           `draft:"podAntiAffinity,omitzero"`

	Comment string `comment:""`
}

// Container is a container or an init container.
type Container struct {
	Name            string                 `draft:"name,omitzero"`
	Image           string                 `draft:"image"`
	ImagePullPolicy scenario.PullPolicy    `draft:"imagePullPolicy,omitzero"`
	RestartPolicy   scenario.RestartPolicy `draft:"restartPolicy,omitzero"`
	Runs            *Constant              `draft:"runs,omitzero"`
}

type DisruptionBudget struct {
	MinAvailable   *intstr.IntOrString `draft:"minAvailable,omitzero"`
	MaxUnavailable *intstr.IntOrString `draft:"maxUnavailable,omitzero"`
}

type Strategy struct {
	Type           scenario.StrategyType `draft:"type,omitzero"`
	MaxSurge       *intstr.IntOrString   `draft:"maxSurge,omitzero"`
	MaxUnavailable *intstr.IntOrString   `draft:"maxUnavailable,omitzero"`
}

// Step is a step of an Argo Rollout. One of its fields is set.
type Step struct {
	Gate           *Empty       `draft:"gate,omitzero"`
	SetWeight      *int32       `draft:"setWeight,omitzero"`
	SetCanaryScale *CanaryScale `draft:"setCanaryScale,omitzero"`
	Pause          *Pause       `draft:"pause,omitzero"`
}

type CanaryScale struct {
	Replicas           *int32 `draft:"replicas,omitzero"`
	Weight             *int32 `draft:"weight,omitzero"`
	MatchTrafficWeight bool   `draft:"matchTrafficWeight,omitzero"`
}

type Pause struct {
	Duration time.Duration `draft:"duration"`
}

type SpreadConstraint struct {
	TopologyKey       string                 `draft:"topologyKey"`
	MaxSkew           int                    `draft:"maxSkew"`
	WhenUnsatisfiable scenario.Unsatisfiable `draft:"whenUnsatisfiable,omitzero"`
}

type AntiAffinityTerm struct {
	TopologyKey string `draft:"topologyKey"`
	Preferred   bool   `draft:"preferred,omitzero"`
}

type Mirror struct {
	Name         string    `draft:"name"`
	For          []string  `draft:"for"`
	RTT          *Constant `draft:"rtt,omitzero"`
	Peers        bool      `draft:"peers,omitzero"`
	SingleFlight bool      `draft:"singleFlight,omitzero"`
	Warm         []string  `draft:"warm,omitzero"`
}

type Fault struct {
	At     time.Duration `draft:"at"`
	For    time.Duration `draft:"for"`
	Outage Outage        `draft:"outage"`
}

type Outage struct {
	Registry string              `draft:"registry"`
	Mode     scenario.OutageMode `draft:"mode"`
}

// Event is an entry of the timeline. One of its pointers is set.
type Event struct {
	At           time.Duration `draft:"at"`
	Scale        *Scale        `draft:"scale,omitzero"`
	SetImage     *SetImage     `draft:"setImage,omitzero"`
	AddNodes     *AddNodes     `draft:"addNodes,omitzero"`
	ReplaceNodes *ReplaceNodes `draft:"replaceNodes,omitzero"`
}

type Scale struct {
	Workload string `draft:"workload"`
	Replicas int    `draft:"replicas"`
}

type SetImage struct {
	Workload      string `draft:"workload"`
	Container     string `draft:"container,omitzero"`
	AllContainers bool   `draft:"allContainers,omitzero"`
}

type AddNodes struct {
	Pool  string `draft:"pool"`
	Count int    `draft:"count"`
}

type ReplaceNodes struct {
	Pool  string `draft:"pool"`
	Nodes int    `draft:"nodes"`
	Step  int    `draft:"step"`
}

// Policy is a run without Pace or with it. One of its pointers is set.
type Policy struct {
	Name    string `draft:"name"`
	Unpaced *Empty `draft:"unpaced,omitzero"`
	Pace    *Pace  `draft:"pace,omitzero,block"`
}

type Pace struct {
	Policy  *v1alpha1.PacePolicySpec           `draft:"policy,omitzero"`
	Budgets map[string]v1alpha1.PullBudgetSpec `draft:"budgets,omitzero,lines"`
}

type Goal struct {
	Policy string `draft:"policy"`
	Metric string `draft:"metric"`
	Op     string `draft:"op"`
	Value  int    `draft:"value"`
}
