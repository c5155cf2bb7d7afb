package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// PullBudgetStatus is the observed state of a PullBudget.
type PullBudgetStatus struct {
	// Accounts lists the accounts of this PullBudget. An account is the user or egress IP to which the
	// registry applies a rate limit. A PullBudget has one account, or one for each group of nodes that
	// share an egress IP.
	// +listType=map
	// +listMapKey=account
	// +kubebuilder:validation:MaxItems=5000
	Accounts []AccountStatus `json:"accounts,omitempty"`
	// Overrides records the last ten manual actions: pause, resume and expedite.
	// +kubebuilder:validation:MaxItems=10
	Overrides []OverrideRecord `json:"overrides,omitempty"`
	// Images reports whether the images that run in this cluster can still be pulled.
	Images *ImagesStatus `json:"images,omitempty"`
	// Holds says why the pods of each workload are held. Holds that concern no account are listed in
	// the PullBudget whose name sorts first.
	Holds *HoldsStatus `json:"holds,omitempty"`
	// AtRisk lists the workloads whose pods would have to wait for quota if one node were lost.
	AtRisk *AtRiskStatus `json:"atRisk,omitempty"`
	// Crowded lists the workloads that Pace concentrated on fewer nodes to save a wait for pulls.
	Crowded *CrowdedStatus `json:"crowded,omitempty"`
	// NotEvicted lists the workloads whose waiting pods Pace does not replace, and why.
	NotEvicted *NotEvictedStatus `json:"notEvicted,omitempty"`
	// Evictions records recent evictions by workload, so that their limit survives a change of leader.
	// +kubebuilder:validation:MaxItems=2000
	Evictions []WorkloadEvictions `json:"evictions,omitempty"`
	// ScaleUps lists the pools that grow while this PullBudget is short of pulls. A finished scale-up stays for an hour if
	// pods passed unguarded, and longer if the autoscaler ignored gated pods.
	// +kubebuilder:validation:MaxItems=100
	ScaleUps []ScaleUpStatus `json:"scaleUps,omitempty"`
	// BootTimes lists how long the nodes of each pool take to boot. Only the PullBudget whose name sorts first has them.
	// +kubebuilder:validation:MaxItems=50
	BootTimes []BootTime `json:"bootTimes,omitempty"`
	// AnonymousPullSecrets lists pull secrets that contain no credentials for Docker Hub. Pace adds a secret when Docker Hub
	// throttles its pod as an anonymous client. Pace's automatic PullBudget for Docker Hub covers pods that have no pull
	// secrets, or only secrets from this list.
	// +kubebuilder:validation:MaxItems=256
	AnonymousPullSecrets []AnonymousPullSecret `json:"anonymousPullSecrets,omitempty"`
	// Conditions are Ready, Reading, Flowing, OwnImageApart, Sufficient, PullSecretsPaced, NodesRequested
	// and Unused.
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	// ObservedGeneration is the generation of the spec that this status describes.
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
}

// AnonymousPullSecret is a pull secret whose pods pull from Docker Hub anonymously.
type AnonymousPullSecret struct {
	// Secret identifies the Secret as namespace/name.
	// +kubebuilder:validation:MaxLength=317
	Secret string `json:"secret"`
	// Until is when this entry expires. Further throttling extends it.
	Until metav1.Time `json:"until"`
}

const (
	// MostAnonymousPullSecrets is how many anonymous pull secrets a status lists.
	MostAnonymousPullSecrets = 256
	// MaxPullSecretName is the length of the longest "namespace/name" of a Secret.
	MaxPullSecretName = 63 + 1 + 253
)

// ImagesStatus reports whether the images in use can still be pulled. Pace checks each image once a
// day with a HEAD request, and also from a node if a PacePolicy sets audit.fromNodes.
type ImagesStatus struct {
	// Checked is the number of images that Pace has checked.
	Checked int32 `json:"checked"`
	// Running is the number of images in use by running pods, by CronJobs and by workloads without
	// replicas.
	Running int32 `json:"running"`
	// Lost lists the images that can no longer be pulled and exist only on the disks of nodes.
	// +kubebuilder:validation:MaxItems=100
	Lost []LostImage `json:"lost"`
	// Unsure lists the images for which Pace could not determine whether they can still be pulled, and
	// those that only nodes have.
	// +kubebuilder:validation:MaxItems=100
	Unsure []UnsureImage `json:"unsure,omitempty"`
}

// UnsureImage is an image for which the check was inconclusive.
type UnsureImage struct {
	// Image is the image reference.
	Image string `json:"image"`
	// Why explains why Pace could not determine whether the image can be pulled.
	Why string `json:"why"`
}

// LostImage is an image that can no longer be pulled.
type LostImage struct {
	// Image is the image reference.
	Image string `json:"image"`
	// Why is the cause: Hidden for an image that was public and now needs credentials, or the class of
	// the failure, such as NotFound, Auth or OldImage.
	Why string `json:"why"`
	// Credentials is empty if no pod can pull the image. Otherwise it identifies the credentials with
	// which the pull fails, as a comma-separated list of digests. `kubectl pace audit` names the
	// workloads that have them.
	Credentials string `json:"credentials,omitempty"`
	// Since is when Pace first saw that the image cannot be pulled.
	Since metav1.Time `json:"since"`
}

// MostLost is how many lost images a status lists, and how many unsure ones.
const MostLost = 100

// AtRiskStatus lists the workloads whose pods would have to wait if one node were lost: the other
// nodes that have their images lack capacity, and too little quota remains to pull the images
// elsewhere. Pace checks this once a minute.
type AtRiskStatus struct {
	// Workloads is the number of workloads at risk. Pace counts at most 1000 such workloads in the
	// cluster.
	Workloads int32 `json:"workloads"`
	// Worst lists the workloads with the most pods that would have to wait.
	// +kubebuilder:validation:MaxItems=10
	Worst []WorkloadAtRisk `json:"worst"`
}

// WorkloadAtRisk is a workload whose pods would have to wait for quota if a node were lost.
type WorkloadAtRisk struct {
	// Workload identifies the workload as Kind/namespace/name.
	// +kubebuilder:validation:MaxLength=600
	Workload string `json:"workload"`
	// Revision is the revision of the workload.
	Revision string `json:"revision,omitempty"`
	// Node is the node whose loss would affect the workload most.
	Node string `json:"node"`
	// Waiting is the number of pods that would have to wait if the node were lost.
	Waiting int32 `json:"waiting"`
	// Pods is the number of running pods.
	Pods int32 `json:"pods"`
	// ImageNodes is the number of nodes that have all of the workload's images.
	ImageNodes int32 `json:"imageNodes"`
	// ImageOn lists the first three nodes that have all of the workload's images.
	// +kubebuilder:validation:MaxItems=3
	ImageOn []string `json:"imageOn"`
	// Account is the account whose remaining quota is too low.
	Account string `json:"account"`
	// Need is the quota needed to pull the images onto other nodes.
	Need int64 `json:"need"`
	// Free is the account's remaining quota.
	Free int64 `json:"free"`
	// Expected is when the account would have enough quota if the node were lost now.
	Expected *Forecast `json:"expected,omitempty"`
}

// CrowdedStatus lists the workloads that are concentrated on fewer nodes than the scheduler would
// have used.
type CrowdedStatus struct {
	// Workloads is the number of workloads that Pace concentrated on fewer nodes.
	Workloads int32 `json:"workloads"`
	// Worst lists the workloads with the largest share of their pods on one node.
	// +kubebuilder:validation:MaxItems=10
	Worst []CrowdedWorkload `json:"worst"`
}

// CrowdedWorkload is a workload that runs on fewer nodes than it would without Pace.
type CrowdedWorkload struct {
	// Workload identifies the workload as Kind/namespace/name.
	// +kubebuilder:validation:MaxLength=600
	Workload string `json:"workload"`
	// Pods is the number of running pods.
	Pods int32 `json:"pods"`
	// Fullest is the largest number of the workload's pods on one node.
	Fullest int32 `json:"fullest"`
	// Nodes is the number of nodes that the pods run on.
	Nodes int32 `json:"nodes"`
	// Spread is the number of nodes that the scheduler would have used.
	Spread int32 `json:"spread"`
	// Stays is always true, because Pace restarts no running pod.
	Stays bool `json:"stays,omitempty"`
	// Protected is ignored, and Pace does not set it.
	Protected bool `json:"protected,omitempty"`
	// RestsUntil is ignored, and Pace does not set it.
	RestsUntil *metav1.Time `json:"restsUntil,omitempty"`
	// Obstacle is ignored, and Pace does not set it.
	Obstacle string `json:"obstacle,omitempty"`
	// BlockedUntil is ignored, and Pace does not set it.
	BlockedUntil *metav1.Time `json:"blockedUntil,omitempty"`
}

// MostAtRisk is how many workloads at risk a status lists, and how many crowded ones.
const MostAtRisk = 10

// AccountStatus is the observed state of one account: the user or egress IP to which a registry
// applies a rate limit.
type AccountStatus struct {
	// Account is the name of the account, as host/identity or host/identity@egress.
	Account string `json:"account"`
	// Grade says how reliable the last probe result is: OK, Never (the registry reports no rate
	// limit), Lost (the registry stopped reporting its limit), Stale (the registry does not respond)
	// or Mismatch (see the doubt field). Grade is empty before the first probe.
	Grade string `json:"grade,omitempty"`
	// Doubt explains why probes may be measuring a different account from the one that pulls use. Source means that the
	// registry reports an IP address although credentials are configured. Unseen means that pulls do not reduce the reported
	// quota.
	Doubt string `json:"doubt,omitempty"`
	// Limit is the registry's rate limit: the quota for one window.
	Limit int64 `json:"limit"`
	// Window is the period of the rate limit.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s')",message="window must be a duration"
	Window metav1.Duration `json:"window,omitempty"`
	// Counts is Requests if the limit and all amounts of quota in this status are HTTP requests. The
	// field is absent if they are pulls.
	Counts LimitUnit `json:"counts,omitempty"`
	// Remaining is the remaining quota that the last probe reported.
	Remaining int64 `json:"remaining"`
	// Source is the egress IP or user that the registry saw in the last probe.
	Source string `json:"source,omitempty"`
	// Sources lists the egress IPs or users that the registry saw within a window, if there are
	// several. With several sources, the remaining field shows the lowest of their quotas. To track
	// each egress IP separately, create a PullBudget with spec.egress for its nodes.
	Sources []string `json:"sources,omitempty"`
	// SentAt is when Pace sent the last probe.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$`
	SentAt *metav1.MicroTime `json:"sentAt,omitempty"`
	// RemainingSince is when a probe first reported the current value of the remaining field.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$`
	RemainingSince *metav1.MicroTime `json:"remainingSince,omitempty"`
	// Reserved is the quota set aside for released pods whose pulls the registry's reported quota does
	// not include yet.
	Reserved int64 `json:"reserved"`
	// UngatedDemand is the quota set aside for pods that were never held, and whose pulls the
	// registry's reported quota does not include yet.
	UngatedDemand int64 `json:"ungatedDemand"`
	// Open is how much of the quota in the reserved and ungatedDemand fields is for pulls that have
	// not finished.
	Open int64 `json:"open,omitempty"`
	// ForeignPerHour is the quota that clients outside this cluster use per hour.
	ForeignPerHour string `json:"foreignPerHour,omitempty"`
	// ForeignMargin is the quota that Pace leaves for clients outside this cluster.
	ForeignMargin int64 `json:"foreignMargin,omitempty"`
	// ForeignTaken is the quota that clients outside this cluster had used at the last probe.
	ForeignTaken int64 `json:"foreignTaken,omitempty"`
	// Learned is the limit that Pace has measured for a registry that reports no rate limit. The field
	// is absent while the registry keeps up with demand.
	Learned *LearnedLimit `json:"learned,omitempty"`
	// StartRate is the limit that Pace has measured for pods with imagePullPolicy Always on nodes that
	// have their image. The field is absent unless the registry has throttled such pods.
	StartRate *StartRate `json:"startRate,omitempty"`
	// InFlight is the number of pulls that are running or about to start.
	InFlight int32 `json:"inFlight,omitempty"`
	// Headroom is the quota that new pods can use without being gated, while the account is far from its rate limit. At
	// zero, every new pod is gated.
	Headroom int64 `json:"headroom,omitempty"`
	// Available is the quota that pods of each priority class can use now.
	// +listType=map
	// +listMapKey=class
	Available []ClassUnits `json:"available,omitempty"`
	// Held is the number of pods that are waiting for this account's quota.
	Held int32 `json:"held,omitempty"`
	// Demand is the most quota that the pulls of all held pods can use.
	Demand int64 `json:"demand,omitempty"`
	// ChargePerPull is the measured quota usage of a pull.
	ChargePerPull []ChargePerPull `json:"chargePerPull,omitempty"`
	// Spent is the quota that this cluster used in the current rate limit window. It is set only if
	// Pace counts pulls itself instead of relying on probes.
	// +kubebuilder:validation:MaxItems=64
	Spent []SpentBucket `json:"spent,omitempty"`
	// UsedBy lists the workloads in this cluster that used the most quota in the current rate limit
	// window. The entry without a name is the sum of all other workloads.
	// +kubebuilder:validation:MaxItems=33
	UsedBy []UseStatus `json:"usedBy,omitempty"`
	// Day breaks down the quota usage of the last 24 hours.
	Day *DayStatus `json:"day,omitempty"`
	// Breaker is the state of the account's circuit breaker.
	Breaker *BreakerStatus `json:"breaker,omitempty"`
	// Forecast is when Pace expects to have enough quota for all held pods.
	Forecast *Forecast `json:"forecast,omitempty"`
	// Unlimited is true if Pace treats this account's quota as unlimited, and so holds no pods for it.
	Unlimited bool `json:"unlimited,omitempty"`
	// Opened is true if Pace has failed open, because the registry stopped reporting its rate limit at
	// least one window ago. Pace then releases pods one at a time, at the last known rate.
	Opened bool `json:"opened,omitempty"`
	// ProbesChargedSince is when Pace detected that the registry counts HEAD requests against the quota. Pace has not probed
	// the registry since then.
	ProbesChargedSince *metav1.Time `json:"probesChargedSince,omitempty"`
	// HeadWhenEmpty is how the registry answered a HEAD request while no quota remained: Allow or
	// Deny. With Deny, pods with imagePullPolicy Always are held while the quota is exhausted, even if
	// nodes have their image. The field is absent until Pace has seen the quota exhausted.
	HeadWhenEmpty string `json:"headWhenEmpty,omitempty"`
	// Peers is true if nodes share images peer-to-peer, so that each image is pulled from the registry
	// only once.
	Peers bool `json:"peers,omitempty"`
	// Flow compares the demand for pulls with the quota that the registry supplies.
	Flow *FlowStatus `json:"flow,omitempty"`
	// Unlisted lists images that nodes pulled in the last minute but do not report in their status
	// yet.
	// +kubebuilder:validation:MaxItems=32
	Unlisted []PulledImage `json:"unlisted,omitempty"`
}

// PulledImage records when a node pulled an image.
type PulledImage struct {
	// Node is the name of the node.
	Node string `json:"node"`
	// Image is the image reference.
	Image string `json:"image"`
	// Time is when the pull finished.
	Time metav1.Time `json:"time"`
}

// FlowStatus compares the demand for pulls with the quota that the registry supplies.
type FlowStatus struct {
	// AskedPerHour is the quota that pods needed per hour.
	AskedPerHour string `json:"askedPerHour,omitempty"`
	// GivenPerHour is the quota that the registry supplied per hour.
	GivenPerHour string `json:"givenPerHour,omitempty"`
	// Over is the length of the period in which askedPerHour and givenPerHour were measured.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s')",message="over must be a duration"
	Over metav1.Duration `json:"over,omitempty"`
	// HopelessSince is when demand began to exceed supply by so much that holding pods cannot help.
	// While this field is set, Pace holds no pods for this account.
	HopelessSince *metav1.Time `json:"hopelessSince,omitempty"`
}

// ClassUnits is the quota that one class can use.
type ClassUnits struct {
	// Class is the name of the class.
	Class string `json:"class"`
	// Units is the quota that pods of this class can use.
	Units int64 `json:"units"`
}

// ChargePerPull is the measured quota usage of pulls that use one host and request a given number
// of manifests.
type ChargePerPull struct {
	// Host is the host in the image references: either the registry itself or a cache listed in
	// spec.upstreamOf.
	Host string `json:"host,omitempty"`
	// Manifests is the number of manifests requested by each pull that this entry measures.
	Manifests int32 `json:"manifests"`
	// Mean is the average quota that a pull used.
	Mean string `json:"mean"`
	// Samples is the number of pulls from which the mean was calculated.
	Samples int32 `json:"samples"`
	// Batches is the number of measurements that confirmed this quota usage.
	Batches int32 `json:"batches,omitempty"`
	// Most is the highest quota usage per pull that Pace measured in any batch of pulls.
	Most int64 `json:"most,omitempty"`
	// Shared is true if this entry measures pulls that a peer should have served.
	Shared bool `json:"shared,omitempty"`
}

// SpentBucket is the quota used in a short interval that ended at End.
type SpentBucket struct {
	// End is when the interval ended.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$`
	End metav1.MicroTime `json:"end"`
	// Units is the quota that was used in the interval.
	Units int64 `json:"units"`
}

// UseStatus is the quota that one workload used in the window.
type UseStatus struct {
	// Workload identifies the workload as Kind/namespace/name.
	// +kubebuilder:validation:MaxLength=600
	Workload string `json:"workload,omitempty"`
	// Units is the quota that the workload's pulls used.
	Units int64 `json:"units"`
	// Again is how much of the workload's quota usage was for images that the node already had.
	Again int64 `json:"again,omitempty"`
	// Last is approximately when the workload last used quota.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$`
	Last metav1.MicroTime `json:"last"`
}

// DayStatus breaks down the quota usage of the last 24 hours. Its lists have one value per hour,
// starting with the most recent.
type DayStatus struct {
	// End is when the current hour ends.
	End metav1.Time `json:"end"`
	// Others is the quota that clients outside this cluster used in each hour.
	// +kubebuilder:validation:MaxItems=24
	Others []int64 `json:"others,omitempty"`
	// UsedBy lists the ten workloads in this cluster that used the most quota. The entry without a
	// name is the sum of all other workloads.
	// +kubebuilder:validation:MaxItems=11
	UsedBy []DayUse `json:"usedBy,omitempty"`
}

// DayUse is the quota that one workload used in the last 24 hours.
type DayUse struct {
	// Workload identifies the workload as Kind/namespace/name.
	// +kubebuilder:validation:MaxLength=600
	Workload string `json:"workload,omitempty"`
	// Hours is the quota that the workload's pulls used in each hour.
	// +kubebuilder:validation:MaxItems=24
	Hours []int64 `json:"hours"`
	// Again is, for each hour, how much of the workload's quota usage was for images that the node
	// already had.
	// +kubebuilder:validation:MaxItems=24
	Again []int64 `json:"again,omitempty"`
}

// BreakerStatus is the state of an account's circuit breaker.
type BreakerStatus struct {
	// State is "ok" (closed), "paused" (open) or "trying one" (half-open).
	State string `json:"state"`
	// Cause says which failures opened the circuit breaker.
	Cause string `json:"cause,omitempty"`
	// Until is the earliest time at which Pace releases one pod as a trial.
	Until *metav1.Time `json:"until,omitempty"`
	// Kept is the circuit breaker's internal state, which the controller restores after a restart or a change of leader. It
	// is absent if no pull has failed.
	Kept *BreakerKept `json:"kept,omitempty"`
}

// BreakerKept is the state of a circuit breaker that the next leader restores. It does not include
// a manual pause.
type BreakerKept struct {
	// State is "ok" (closed), "paused" (open) or "trying one" (half-open).
	State string `json:"state"`
	// Class is the class of the failures that opened the circuit breaker.
	Class string `json:"class,omitempty"`
	// Kind is the kind of rate limit that was exceeded, if the class is Throttled.
	Kind string `json:"kind,omitempty"`
	// FailedPods is the number of pods whose pulls failed, if the failure rate opened the circuit
	// breaker.
	FailedPods int32 `json:"failedPods,omitempty"`
	// Pods is the number of pods over which the failure rate was measured.
	Pods int32 `json:"pods,omitempty"`
	// Head is true if a failed probe (a HEAD request), rather than a failed pull, opened the circuit
	// breaker.
	Head bool `json:"head,omitempty"`
	// Since is when the circuit breaker entered this state.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$`
	Since *metav1.MicroTime `json:"since,omitempty"`
	// Until is the earliest time at which Pace releases one pod as a trial.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$`
	Until *metav1.MicroTime `json:"until,omitempty"`
	// Opened is the number of times that the circuit breaker has opened.
	Opened int32 `json:"opened,omitempty"`
	// Failed is the number of consecutive trial pulls that failed.
	Failed int32 `json:"failed,omitempty"`
	// Passed is the number of consecutive successful pulls since the circuit breaker opened.
	Passed int32 `json:"passed,omitempty"`
}

// Forecast is an estimated time, given as a range.
type Forecast struct {
	// From is the earliest time.
	From metav1.Time `json:"from"`
	// To is the latest time.
	To metav1.Time `json:"to"`
}

// OverrideRecord records a manual action.
type OverrideRecord struct {
	// At is when the action was requested.
	At metav1.Time `json:"at"`
	// By is the user who requested the action.
	By string `json:"by"`
	// Action is released, paused or resumed.
	Action string `json:"action"`
	// Object is the object that the action applies to.
	Object string `json:"object"`
	// Reason is the reason that the user gave.
	Reason string `json:"reason"`
}

// LearnedLimit is the limit that Pace has measured for a registry that reports no rate limit.
type LearnedLimit struct {
	// Strain is the symptom that revealed the limit: Throttled (429), Overloaded (some pulls fail with
	// 5xx or time out), Slow (pulls take much longer under load) or Recovering (the registry was
	// recently down).
	// +kubebuilder:validation:MaxLength=32
	Strain string `json:"strain"`
	// MaxInFlight is the maximum number of concurrent pulls. If it is absent, Pace only uses image-aware placement.
	MaxInFlight int32 `json:"maxInFlight,omitempty"`
	// Interval is the minimum time between two pulls, if even one pull at a time is too much for the registry.
	Interval *metav1.Duration `json:"interval,omitempty"`
	// OnlyFor names a namespace if only this namespace's pulls were slow, or if the registry throttled
	// only pulls that used this namespace's pull secrets. The measured limit then applies only to such
	// pods.
	OnlyFor string `json:"onlyFor,omitempty"`
	// Since is when Pace first saw the registry throttle, fail or slow down (see strain).
	Since metav1.Time `json:"since"`
	// Last is when Pace last saw the registry throttle, fail or slow down. The measured limit expires
	// seven days after this time. It expires after 15 minutes if slowness is only suspected, and after 10 if the strain is Recovering.
	Last metav1.Time `json:"last"`
	// FailedPulls is the number of pulls that have failed on their first attempt since the registry
	// first showed strain.
	FailedPulls int32 `json:"failedPulls,omitempty"`
	// ServedPerMinute is the highest number of pulls that the registry served in one minute.
	ServedPerMinute int32 `json:"servedPerMinute,omitempty"`
	// BusyPullDuration is how long a pull took under load.
	BusyPullDuration *metav1.Duration `json:"busyPullDuration,omitempty"`
	// CalmPullDuration is how long a pull of the same image took with little load.
	CalmPullDuration *metav1.Duration `json:"calmPullDuration,omitempty"`
	// BytesPerSecond is the highest rate at which a slow registry served all nodes together.
	BytesPerSecond int64 `json:"bytesPerSecond,omitempty"`
}

// StartRate is the measured rate at which a registry serves container starts with imagePullPolicy
// Always. Each of them sends a HEAD request, even on a node that has the image.
type StartRate struct {
	// PerMinute is the number of such starts that Pace allows in a minute.
	PerMinute int32 `json:"perMinute"`
	// Burst is the number of such starts that Pace allows at once.
	Burst int32 `json:"burst"`
	// OnlyFor names a namespace if the registry throttled only starts that used this namespace's pull
	// secrets. The rate then applies only to such pods.
	// +kubebuilder:validation:MaxLength=63
	OnlyFor string `json:"onlyFor,omitempty"`
	// Last is when the registry last throttled such a start. The rate expires seven days later.
	Last metav1.Time `json:"last"`
}
