package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// PullBudgetStatus is what Pace knows of the budget.
type PullBudgetStatus struct {
	// Accounts are what the registry counts for: one, or one for each egress group.
	// +listType=map
	// +listMapKey=account
	// +kubebuilder:validation:MaxItems=5000
	Accounts []AccountStatus `json:"accounts,omitempty"`
	// Overrides are the last ten orders of people.
	// +kubebuilder:validation:MaxItems=10
	Overrides []OverrideRecord `json:"overrides,omitempty"`
	// Images says whether the images that run in this cluster can still be pulled.
	Images *ImagesStatus `json:"images,omitempty"`
	// AtRisk lists workloads whose pods would wait for pulls if one node were lost.
	AtRisk *AtRiskStatus `json:"atRisk,omitempty"`
	// Crowded lists workloads that stand on fewer nodes than without Pace, since the limit was near.
	Crowded *CrowdedStatus `json:"crowded,omitempty"`
	// AnonymousPullSecrets are pull secrets without credentials for Docker Hub: it throttled one of their pods as
	// anonymous. The PullBudget that Pace made for Docker Hub covers pods that have only such pull secrets, or none.
	// +kubebuilder:validation:MaxItems=256
	AnonymousPullSecrets []AnonymousPullSecret `json:"anonymousPullSecrets,omitempty"`
	// Conditions are Ready, Reading, Flowing, OwnImageApart, Sufficient and PullSecretsPaced.
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	// ObservedGeneration is the generation of the spec that this status is about.
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
}

// AnonymousPullSecret is a pull secret whose pods pull from Docker Hub anonymously.
type AnonymousPullSecret struct {
	// Secret is "namespace/name".
	// +kubebuilder:validation:MaxLength=317
	Secret string `json:"secret"`
	// Until is when Pace stops assuming so, unless Docker Hub throttles another of these pods as anonymous.
	Until metav1.Time `json:"until"`
}

const (
	// MostAnonymousPullSecrets is how many anonymous pull secrets a status lists.
	MostAnonymousPullSecrets = 256
	// MaxPullSecretName is the length of the longest "namespace/name" of a Secret.
	MaxPullSecretName = 63 + 1 + 253
)

// ImagesStatus says whether running images can still be pulled. Pace asks the registry for each of
// them once a day, with a free HEAD request.
type ImagesStatus struct {
	// Checked is how many images Pace has asked for.
	Checked int32 `json:"checked"`
	// Running is how many images run.
	Running int32 `json:"running"`
	// Lost are the images that cannot be pulled again. Only disks of nodes still have them.
	// +kubebuilder:validation:MaxItems=100
	Lost []LostImage `json:"lost"`
	// Unsure are running images that may be lost too: Pace could not find out.
	// +kubebuilder:validation:MaxItems=100
	Unsure []UnsureImage `json:"unsure,omitempty"`
}

// UnsureImage is an image that may or may not be there.
type UnsureImage struct {
	Image string `json:"image"`
	// Why says in words what Pace does not know.
	Why string `json:"why"`
}

// LostImage is an image that cannot be pulled again.
type LostImage struct {
	Image string `json:"image"`
	// Why is NotFound, Denied or OldImage.
	Why string `json:"why"`
	// Since is when Pace first saw that the image cannot be pulled.
	Since metav1.Time `json:"since"`
}

// MostLost is how many lost images a status lists, and how many unsure ones.
const MostLost = 100

// AtRiskStatus says what would happen if one node were lost. The other nodes that have the images
// of these workloads lack room, and an account has too few pulls left to bring the images
// elsewhere. Pace checks that once a minute.
type AtRiskStatus struct {
	// Workloads is how many such workloads there are, up to 1000 in the cluster.
	Workloads int32 `json:"workloads"`
	// Worst are the workloads with the most pods that would wait.
	// +kubebuilder:validation:MaxItems=10
	Worst []WorkloadAtRisk `json:"worst"`
}

// WorkloadAtRisk is a workload whose pods would wait for pulls if a node were lost.
type WorkloadAtRisk struct {
	// Workload is "Kind/namespace/name".
	// +kubebuilder:validation:MaxLength=600
	Workload string `json:"workload"`
	// Revision is the revision of the workload.
	Revision string `json:"revision,omitempty"`
	// Node is the node whose loss would be the worst.
	Node string `json:"node"`
	// Waiting is how many pods would wait if the node were lost.
	Waiting int32 `json:"waiting"`
	// Pods is how many pods run now.
	Pods int32 `json:"pods"`
	// ImageNodes is how many nodes have all images of the workload.
	ImageNodes int32 `json:"imageNodes"`
	// ImageOn names the first three nodes that have all images of the workload.
	// +kubebuilder:validation:MaxItems=3
	ImageOn []string `json:"imageOn"`
	// Account is the account that has too few pulls left.
	Account string `json:"account"`
	// Need is what it would cost to pull the images to other nodes.
	Need int64 `json:"need"`
	// Free is what the account has left.
	Free int64 `json:"free"`
	// Expected is when the account may have enough, if the node were lost now.
	Expected *Forecast `json:"expected,omitempty"`
}

// CrowdedStatus says which workloads stand closer together than the scheduler would have put them.
type CrowdedStatus struct {
	// Workloads is how many there are.
	Workloads int32 `json:"workloads"`
	// Worst are those with the largest share of their pods on one node.
	// +kubebuilder:validation:MaxItems=10
	Worst []CrowdedWorkload `json:"worst"`
}

// CrowdedWorkload is a workload that stands on fewer nodes than without Pace.
type CrowdedWorkload struct {
	// Workload is "Kind/namespace/name".
	// +kubebuilder:validation:MaxLength=600
	Workload string `json:"workload"`
	// Pods is how many pods run.
	Pods int32 `json:"pods"`
	// Fullest is how many of them share a node.
	Fullest int32 `json:"fullest"`
	// Nodes is on how many nodes they stand.
	Nodes int32 `json:"nodes"`
	// Spread is on how many nodes the scheduler would put them.
	Spread int32 `json:"spread"`
	// Stays says that Pace does not move these pods.
	Stays bool `json:"stays,omitempty"`
	// Protected says that the pods stay because they must not be evicted: they have an annotation
	// against disruption, or local storage.
	Protected bool `json:"protected,omitempty"`
	// RestsUntil is when they may move, if they have just replaced pods of a node that is gone.
	RestsUntil *metav1.Time `json:"restsUntil,omitempty"`
}

// MostAtRisk is how many workloads at risk a status lists, and how many crowded ones.
const MostAtRisk = 10

// AccountStatus is what Pace knows of one account.
type AccountStatus struct {
	// Account is the name of the account: host/identity, or host/identity@egress.
	Account string `json:"account"`
	// Grade says what the last reading is worth: OK, Never, Lost, Stale or Mismatch. Empty: there
	// is none yet.
	Grade string `json:"grade,omitempty"`
	// Doubt says why the readings may be about another account than the one that pulls use. Source:
	// the registry names an address although a login is set. Unseen: pulls do not show on the
	// account.
	Doubt string `json:"doubt,omitempty"`
	// Limit is how much the registry allows in a Window.
	Limit int64 `json:"limit"`
	// Window is the time for Limit.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s')",message="window must be a duration"
	Window metav1.Duration `json:"window,omitempty"`
	// Remaining is what was left at the last reading.
	Remaining int64 `json:"remaining"`
	// Source is the address or login that the registry saw at the last reading.
	Source string `json:"source,omitempty"`
	// Sources are the addresses or logins that the registry saw in a window, if there are several.
	// Remaining is then about the one with the least left. Give the nodes behind each address a
	// PullBudget with spec.egress.
	Sources []string `json:"sources,omitempty"`
	// SentAt is when Pace asked for the last reading.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$`
	SentAt *metav1.MicroTime `json:"sentAt,omitempty"`
	// RemainingSince is when Pace first got the same answer as at the last reading.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$`
	RemainingSince *metav1.MicroTime `json:"remainingSince,omitempty"`
	// Reserved is what pulls of released pods may cost that no reading shows yet.
	Reserved int64 `json:"reserved"`
	// UngatedDemand is what pulls of pods that never waited may cost that no reading shows yet.
	UngatedDemand int64 `json:"ungatedDemand"`
	// Open is the part of reserved and ungatedDemand for pulls that have not ended.
	Open int64 `json:"open,omitempty"`
	// ForeignPerHour is how much others use in an hour.
	ForeignPerHour string `json:"foreignPerHour,omitempty"`
	// ForeignMargin is what Pace leaves for others.
	ForeignMargin int64 `json:"foreignMargin,omitempty"`
	// ForeignTaken is what others had used at the last reading.
	ForeignTaken int64 `json:"foreignTaken,omitempty"`
	// Learned is what Pace has measured of a registry that reports no rate limit. It is absent
	// while the registry keeps up.
	Learned *LearnedLimit `json:"learned,omitempty"`
	// InFlight is how many pulls run or are about to begin.
	InFlight int32 `json:"inFlight,omitempty"`
	// Headroom is what new pods may cost while the limit is far. So much starts without waiting for a
	// decision. Zero: every pod waits for one.
	Headroom int64 `json:"headroom,omitempty"`
	// Available is what each class may use now.
	// +listType=map
	// +listMapKey=class
	Available []ClassUnits `json:"available,omitempty"`
	// Held is how many pods wait for the account.
	Held int32 `json:"held,omitempty"`
	// Demand is what the pulls of all waiting pods may cost.
	Demand int64 `json:"demand,omitempty"`
	// ChargePerPull is what pulls have cost.
	ChargePerPull []ChargePerPull `json:"chargePerPull,omitempty"`
	// Spent is what this cluster used in the window, if Pace counts pulls itself.
	// +kubebuilder:validation:MaxItems=64
	Spent []SpentBucket `json:"spent,omitempty"`
	// UsedBy lists the workloads of this cluster whose pulls used most of the window. The entry
	// without a name is the sum of all others.
	// +kubebuilder:validation:MaxItems=33
	UsedBy []UseStatus `json:"usedBy,omitempty"`
	// Day says who used how much in the last 24 hours.
	Day *DayStatus `json:"day,omitempty"`
	// Breaker says whether the account is paused.
	Breaker *BreakerStatus `json:"breaker,omitempty"`
	// Forecast is when there may be enough for all pods that wait.
	Forecast *Forecast `json:"forecast,omitempty"`
	// Unlimited says that no pod waits for the account.
	Unlimited bool `json:"unlimited,omitempty"`
	// Opened says that a limit that was known has been missing for a window. Pods then start one by
	// one, as often as the last known limit allowed.
	Opened bool `json:"opened,omitempty"`
	// ProbesChargedSince is since when Pace knows that the registry charges for HEAD requests. It
	// has not read the limit since. Absent: Pace knows of no charge.
	ProbesChargedSince *metav1.Time `json:"probesChargedSince,omitempty"`
	// HeadWhenEmpty is how the registry answered a HEAD request while no quota remained: Allow or
	// Deny. With Deny, pods with imagePullPolicy Always wait then, even for nodes that have their
	// image. Absent: the account has not been seen empty.
	HeadWhenEmpty string `json:"headWhenEmpty,omitempty"`
	// Peers says that nodes serve each other images, so one pull of each image is enough.
	Peers bool `json:"peers,omitempty"`
	// Flow compares demand with supply.
	Flow *FlowStatus `json:"flow,omitempty"`
	// Unlisted are images that nodes pulled in the last minute and do not list yet.
	// +kubebuilder:validation:MaxItems=32
	Unlisted []PulledImage `json:"unlisted,omitempty"`
}

// PulledImage says when an image came to a node.
type PulledImage struct {
	Node  string      `json:"node"`
	Image string      `json:"image"`
	Time  metav1.Time `json:"time"`
}

// FlowStatus compares what pods need from an account with what it allows.
type FlowStatus struct {
	// AskedPerHour is how much pods needed in an hour.
	AskedPerHour string `json:"askedPerHour,omitempty"`
	// GivenPerHour is how much the account allowed in an hour.
	GivenPerHour string `json:"givenPerHour,omitempty"`
	// Over is the time for which askedPerHour and givenPerHour were measured.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s')",message="over must be a duration"
	Over metav1.Duration `json:"over,omitempty"`
	// HopelessSince is since when demand has been so far above supply that waiting cannot help. No
	// pod waits for the account then.
	HopelessSince *metav1.Time `json:"hopelessSince,omitempty"`
}

// ClassUnits is what one class may use.
type ClassUnits struct {
	Class string `json:"class"`
	Units int64  `json:"units"`
}

// ChargePerPull is what a pull costs that goes through a host and asks for so many manifests.
type ChargePerPull struct {
	// Host is the host of the images: the registry, or one of upstreamOf.
	Host string `json:"host,omitempty"`
	// Manifests is how many manifests such a pull asks for.
	Manifests int32 `json:"manifests"`
	// Mean is the average price.
	Mean string `json:"mean"`
	// Samples is how many pulls the average is from.
	Samples int32 `json:"samples"`
	// Batches is how many batches of pulls confirmed the price.
	Batches int32 `json:"batches,omitempty"`
	// Most is the price of a pull in the dearest batch.
	Most int64 `json:"most,omitempty"`
	// Shared says that another node had the images and should have served them.
	Shared bool `json:"shared,omitempty"`
}

// SpentBucket is what was used in a short time that ended at End.
type SpentBucket struct {
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$`
	End   metav1.MicroTime `json:"end"`
	Units int64            `json:"units"`
}

// UseStatus is what the pulls for one workload used of the window.
type UseStatus struct {
	// Workload is "Kind/namespace/name". Empty: the numbers are the sum of all that are not listed.
	// +kubebuilder:validation:MaxLength=600
	Workload string `json:"workload,omitempty"`
	// Units is what the pulls used.
	Units int64 `json:"units"`
	// Again is the part of units for images that the node had already.
	Again int64 `json:"again,omitempty"`
	// Last is when the workload used something last. It is not exact.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$`
	Last metav1.MicroTime `json:"last"`
}

// DayStatus says who used how much in the last 24 hours. The numbers are by hour, the last hour
// first.
type DayStatus struct {
	// End is when the last hour ended.
	End metav1.Time `json:"end"`
	// Others is what was used by others than this cluster.
	// +kubebuilder:validation:MaxItems=24
	Others []int64 `json:"others,omitempty"`
	// UsedBy lists the ten workloads of this cluster whose pulls used most. The entry without a
	// name is the sum of all others.
	// +kubebuilder:validation:MaxItems=11
	UsedBy []DayUse `json:"usedBy,omitempty"`
}

// DayUse is what the pulls for one workload used in the last 24 hours.
type DayUse struct {
	// Workload is "Kind/namespace/name". Empty: the numbers are the sum of all that are not listed.
	// +kubebuilder:validation:MaxLength=600
	Workload string `json:"workload,omitempty"`
	// Hours is what the pulls used in each hour.
	// +kubebuilder:validation:MaxItems=24
	Hours []int64 `json:"hours"`
	// Again is the part of hours for images that the node had already.
	// +kubebuilder:validation:MaxItems=24
	Again []int64 `json:"again,omitempty"`
}

// BreakerStatus says whether an account is paused, why, and until when.
type BreakerStatus struct {
	// State is ok, paused or trying one.
	State string `json:"state"`
	Cause string `json:"cause,omitempty"`
	// Until is when Pace tries one pod at the earliest.
	Until *metav1.Time `json:"until,omitempty"`
	// Kept is what the next leader needs to go on from here. Absent: no pull has failed.
	Kept *BreakerKept `json:"kept,omitempty"`
}

// BreakerKept is the state of a breaker for the next leader. It does not have the pause of a
// person.
type BreakerKept struct {
	// State is ok, paused or trying one.
	State string `json:"state"`
	// Class is the class of the failures that paused the account.
	Class string `json:"class,omitempty"`
	// Kind says which limit was exceeded, if the class is Throttled.
	Kind string `json:"kind,omitempty"`
	// FailedPods is how many pods failed, if a rate of failures paused the account.
	FailedPods int32 `json:"failedPods,omitempty"`
	// Pods is how many pods the rate of failures was measured on.
	Pods int32 `json:"pods,omitempty"`
	// Head says that a reading failed and not a pull.
	Head bool `json:"head,omitempty"`
	// Since is when this state began.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$`
	Since *metav1.MicroTime `json:"since,omitempty"`
	// Until is when Pace tries one pod at the earliest.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$`
	Until *metav1.MicroTime `json:"until,omitempty"`
	// Opened is how often the account was paused.
	Opened int32 `json:"opened,omitempty"`
	// Failed is how many tries in a row have failed.
	Failed int32 `json:"failed,omitempty"`
	// Passed is how many pulls in a row have succeeded since the pause began.
	Passed int32 `json:"passed,omitempty"`
}

// Forecast is a time that is not known exactly.
type Forecast struct {
	// From is the earliest time.
	From metav1.Time `json:"from"`
	// To is the latest time.
	To metav1.Time `json:"to"`
}

// OverrideRecord is an order that a person gave.
type OverrideRecord struct {
	// At is when the order was given.
	At metav1.Time `json:"at"`
	// By is who gave it.
	By string `json:"by"`
	// Action is released, paused or resumed.
	Action string `json:"action"`
	// Object is what the order is about.
	Object string `json:"object"`
	// Reason is why it was given.
	Reason string `json:"reason"`
}

// LearnedLimit is what Pace has measured of a registry that reports no rate limit.
type LearnedLimit struct {
	// Strain is how the registry showed its limit: Throttled (429), Overloaded (5xx or timeouts
	// for some pulls), Slow (many pulls at once take much longer than few), or Recovering (it was
	// down a moment ago).
	// +kubebuilder:validation:MaxLength=32
	Strain string `json:"strain"`
	// MaxInFlight is how many pulls may run at once. If it is absent, any number may, and pods only
	// share nodes so that fewer pulls are needed.
	MaxInFlight int32 `json:"maxInFlight,omitempty"`
	// Interval is the least time between two pulls, where even one at a time is too many.
	Interval *metav1.Duration `json:"interval,omitempty"`
	// OnlyFor names pull secrets, as namespace/names, if no pull with other credentials was
	// throttled. The limit then applies only to pods with these secrets.
	OnlyFor string `json:"onlyFor,omitempty"`
	// Since is when Pace first saw the strain.
	Since metav1.Time `json:"since"`
	// Last is when Pace last saw it. The limit is forgotten seven days later.
	Last metav1.Time `json:"last"`
	// FailedPulls is how many pulls failed at their first attempt since then.
	FailedPulls int32 `json:"failedPulls,omitempty"`
	// ServedPerMinute is the most pulls that the registry served within a minute.
	ServedPerMinute int32 `json:"servedPerMinute,omitempty"`
	// BusyPullDuration is how long a pull took while many were in flight.
	BusyPullDuration *metav1.Duration `json:"busyPullDuration,omitempty"`
	// CalmPullDuration is how long a pull of the same image took beside few others.
	CalmPullDuration *metav1.Duration `json:"calmPullDuration,omitempty"`
}
