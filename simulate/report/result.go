package report

import (
	"strings"
	"time"
)

// Result contains the measurements for each simulated policy. If the simulation runs several times (`replications`), the
// values come from the first run, and a policy's `spread` gives their range over all runs. A value is null if it does
// not exist, such as the time of an event that did not happen before the simulation ended.
type Result struct {
	// Scenario is the name of the scenario.
	Scenario string `json:"scenario"`
	// ScenarioSHA256 is the hash of the scenario with all defaults filled in.
	ScenarioSHA256 string `json:"scenarioSHA256,omitempty"`
	// Version is the version of Pace that ran the simulation.
	Version string `json:"version,omitempty"`
	// Seed is the seed of all random numbers.
	Seed uint64 `json:"seed"`
	// Replications is the number of times that each policy was simulated.
	Replications int `json:"replications"`
	// HorizonSeconds is the simulated time at which a run ends, even if some pods are not Ready yet.
	HorizonSeconds float64 `json:"horizonSeconds,omitempty"`
	// Verdict says whether the pulls succeed without Pace. It has the same fields as [the verdict of `plan`](plan.md), and is
	// absent if no policy is `unpaced`.
	Verdict *Verdict `json:"verdict,omitempty"`
	// Assumptions lists what is not counted, left out or assumed, the weightiest first. Its entries have the same fields as
	// [those of `plan`](plan.md).
	Assumptions []Assumption `json:"assumptions,omitempty"`
	// Policies lists the results of each policy, in the same order as in the scenario.
	Policies []Policy `json:"policies"`
	// Goals lists the scenario's goals in order, and whether each was met.
	Goals []Goal `json:"goals"`
	// Events counts the simulated events of all runs.
	Events int64 `json:"events"`
	// WallSeconds is the real time that the simulation took on this machine.
	WallSeconds float64 `json:"wallSeconds"`
	// EventsPerSecond is the number of simulated events per second of wall time.
	EventsPerSecond float64 `json:"eventsPerSecond"`
	// LogSHA256 is the hash of everything that happened in all runs. The same scenario, seed and version give the same
	// hash.
	LogSHA256 string `json:"logSHA256"`
	// Setting says in a sentence what was simulated: the workloads, the nodes, the events and the rate limit.
	Setting string `json:"-"`
	// Trials has the further runs that were made to find what limits the result. They count in no other field.
	Trials []Trial `json:"-"`
	// Tried means that all trials were made. Trials leaves out those that only served to rule out a group of causes.
	Tried bool `json:"-"`
	// TooLargeForTrials means that some or all trials were left out, because they would take long.
	TooLargeForTrials bool `json:"-"`
	// TrialsUnpaced means that the trials ran without pacing, because they would take long with it.
	TrialsUnpaced bool `json:"-"`
	// Interrupted means that the result has only the runs that had ended by then.
	Interrupted bool `json:"-"`
	// Remedies has a run for each standard remedy that the scenario does not list. They count in no other field.
	Remedies []Policy `json:"-"`
	// Safeguards has a run for each setting that was tried against downtime. They count in no other field.
	Safeguards []Policy `json:"-"`
	// DrainSettings is the same for pullFirst.drains.
	DrainSettings []Policy `json:"-"`
	// Doubts has runs that were repeated with another value for an uncertain fact.
	Doubts []Doubt `json:"-"`
	// NoJobs means that no workload is a Job or a CI task.
	NoJobs bool `json:"-"`
	// KubeletQPSAdvice says what the scenario's nodes allow against pulls that kubelets reject.
	KubeletQPSAdvice string `json:"-"`
	// LostImages can no longer be pulled, and PreloadedImages are never pulled. Only `plan` knows them.
	LostImages      []NodeOnlyImage `json:"-"`
	PreloadedImages []NodeOnlyImage `json:"-"`
	// Readings compares the result with another reading of its input. Only `plan` knows one.
	Readings *Readings `json:"-"`
	// Candidate says how the policy of `plan --policy` would apply, and InForce names the policy that it is compared with.
	Candidate *TestedPolicy `json:"-"`
	InForce   string        `json:"-"`
	// Coverage says what `plan` has read. It is nil for a scenario.
	Coverage *Coverage `json:"-"`
	// Date is when the result was computed. The page shows it, unless it is zero.
	Date time.Time `json:"-"`
}

// Policy has the figures of one policy.
type Policy struct {
	// Name is the policy's name in the scenario, followed by the name of the option if there is one.
	Name string `json:"name"`
	// Option is the scenario variant that the policy ran with. It is empty for the unchanged scenario.
	Option string `json:"option,omitempty"`
	// Action says what an operator does to get the option, if that is a standard remedy.
	Action string `json:"-"`
	// Assumes says what the simulation of that remedy takes for granted.
	Assumes string `json:"-"`
	// LiftsLimit says that the remedy ends the throttling, however many nodes pull.
	LiftsLimit bool `json:"-"`
	// Declares has the PullBudgets that the run adds to the scenario, if it is the remedy with declared limits.
	Declares []PullBudget `json:"-"`
	// Tuned has the patch of the run, if it is the remedy with a better policy.
	Tuned *BetterPolicy `json:"-"`
	// ParallelSetting is the kubelet configuration of the run, if it is the remedy with parallel pulls.
	ParallelSetting string `json:"-"`
	// Unschedulable means that some pods never got a node, and that no other pod was still waiting at the end.
	Unschedulable bool `json:"-"`
	// Started has the times of only those pods that became Ready. It is nil if all did.
	Started *Started `json:"-"`
	// Sources says who caused the pulls, the largest first.
	Sources []Source `json:"-"`
	// SettledSeconds is when all pods but those of CronJobs were ready. It is nil without CronJobs, or if it is not known.
	SettledSeconds *float64 `json:"-"`
	// NewNodes counts the nodes that joined.
	NewNodes int `json:"-"`
	// Alone means that the policy leaves pods unpaced, Paced that it is Pace.
	Alone bool `json:"-"`
	Paced bool `json:"-"`
	// BeganSeconds is when the first pod was wanted.
	BeganSeconds float64 `json:"-"`
	// LongestHoldSeconds is how long the policy held a pod or a node at most.
	LongestHoldSeconds float64 `json:"-"`
	// Idle says why the policy could not pace anything, or is empty. Capped says that its own cap kept it from holding pods.
	Idle   string `json:"-"`
	Capped string `json:"-"`
	// OnlyLimit is the scenario's rate limit in words, if it has exactly one. The bound names none behind a mirror.
	OnlyLimit string `json:"-"`
	// WastefulMirror names a mirror that fetches an image for each node that misses it, if the policy lets no node go first.
	WastefulMirror string `json:"-"`
	// Start is the time of day at which the run starts, or empty.
	Start string `json:"-"`
	// BroughtSeconds is when the last image that came ahead was on its node, or nil if some are still to come.
	BroughtSeconds *float64 `json:"-"`
	// Waits has how long all pods together waited for each cause.
	Waits Waits `json:"-"`
	// Downtime says which workloads lose their pods for longer than a restart usually takes.
	Downtime Downtime `json:"-"`
	// MakespanSeconds is when the last pod became Ready, including DaemonSet pods. Pods that were already running at the
	// start do not count.
	MakespanSeconds *float64 `json:"makespanSeconds"`
	// NodesReadySeconds is when all nodes that joined during the run had all of their DaemonSet pods. The value is null if a
	// node never got all of its DaemonSet pods, and 0 if no node joined.
	NodesReadySeconds *float64 `json:"nodesReadySeconds"`
	// FirstPullStartSeconds is when the first pull of an uncached image started. A pull starts when the registry accepts
	// its first manifest request.
	FirstPullStartSeconds *float64 `json:"firstPullStartSeconds"`
	// LastPullStartSeconds is when the last pull of an uncached image started. A pull starts when the registry accepts its
	// first manifest request.
	LastPullStartSeconds *float64 `json:"lastPullStartSeconds"`
	// PodReadySeconds summarizes how long pods took to become Ready. The time starts when a replica is requested, which in
	// a rollout is the start of the rollout for all replicas. The measured time ends when the pod or its replacement is Ready, or when
	// the replica is no longer needed.
	PodReadySeconds Quantiles `json:"podReadySeconds"`
	// HalfReadySeconds is when half of the pods were Ready.
	HalfReadySeconds *float64 `json:"halfReadySeconds"`
	// Pulls counts successful pulls of images that were not cached on the node.
	Pulls int64 `json:"pulls"`
	// UnitsCharged is the quota that the scenario's clusters used, as counted by the first rate limit listed for each registry.
	UnitsCharged int64 `json:"unitsCharged"`
	// Throttled counts the 429 responses that the scenario's clusters received.
	Throttled int64 `json:"throttled"`
	// ThrottledAttempts counts the kubelets' pull attempts that failed with a 429.
	ThrottledAttempts int64 `json:"throttledAttempts"`
	// FailedAttempts counts the kubelets' pull attempts that failed with a 5xx, a timeout or a connection reset. The count
	// includes errors from a rate limit's `status` or a registry's `failures`, but not from an outage. The field is absent if no
	// attempt failed.
	FailedAttempts int64 `json:"failedAttempts,omitempty"`
	// FailedImages lists the images that pods could not pull although the registry was up. Each entry has the `image` and a
	// `reason`, which is Missing (404) or Denied (403). The field is absent if there are none.
	FailedImages []FailedImage `json:"failedImages,omitempty"`
	// FailedImageSeconds is the part of the wait for registries in which only those images failed.
	FailedImageSeconds float64 `json:"-"`
	// KubeletRefusedPods counts the pods for which the kubelet's own rate limit (`registryPullQPS`) rejected at least one pull.
	// The kubelet retries, but many CI systems fail the task of such a pod.
	KubeletRefusedPods int64 `json:"kubeletRefusedPods"`
	// ForeignThrottled is the quota that clients outside the clusters requested but did not get, because they were
	// throttled.
	ForeignThrottled int64 `json:"foreignThrottled"`
	// UnfinishedPods counts the desired pods that were not Ready at the end of the simulation, including pods that were
	// never created.
	UnfinishedPods int64 `json:"unfinishedPods"`
	// HeldNeverCharged counts the pods that were held but turned out to need no quota.
	HeldNeverCharged int64 `json:"heldNeverCharged"`
	// IdleNodeHours is the total time that nodes added during the run spent without a Ready workload pod.
	IdleNodeHours float64 `json:"idleNodeHours"`
	// NodeHours is the total running time of all nodes, as a measure of their cost. Nodes that are never removed count
	// until the scenario's `horizon`.
	NodeHours float64 `json:"nodeHours,omitempty"`
	// Restarts is the sum of the restarts of all workloads.
	Restarts int64 `json:"restarts"`
	// Evictions is the sum of the evictions of all workloads.
	Evictions int64 `json:"evictions"`
	// Concentration is the largest fraction of a workload's pods that share one node at the end, from 0 to 1. It is 0 if no two
	// pods of any workload share a node.
	Concentration float64 `json:"concentration"`
	// CrowdedSeconds is the longest crowdedSeconds of any workload.
	CrowdedSeconds float64 `json:"crowdedSeconds"`
	// NodesPerWorkload maps each workload to the number of nodes that run its Ready pods at the end. DaemonSets are left
	// out.
	NodesPerWorkload map[string]int `json:"nodesPerWorkload,omitempty"`
	// FullestNode maps each workload to the largest fraction of its pods that run on one node at the end. For example, 0.5
	// means that losing that node takes down half of the pods. DaemonSets are left out.
	FullestNode map[string]float64 `json:"fullestNode,omitempty"`
	// Workloads lists the figures of each workload, in the same order as in the scenario.
	Workloads []Workload `json:"workloads,omitempty"`
	// Bound is the theoretical optimum: the earliest time at which the rate limits allow the last pull to start, under any
	// policy.
	Bound Bound `json:"bound"`
	// RatioToBound is lastPullStartSeconds divided by bound.seconds, so 1 is optimal. It is null if the bound is 0.
	RatioToBound *float64 `json:"ratioToBound"`
	// Events counts simulated events.
	Events int64 `json:"events"`
	// Clusters lists the figures of each cluster, in the same order as in the scenario. All other figures cover all
	// clusters together.
	Clusters []Cluster `json:"clusters,omitempty"`
	// Steps lists the canary steps of Argo Rollouts in the order in which they began. It has at most 1000 entries.
	Steps []Step `json:"steps,omitempty"`
	// LongestWait describes the pod that waited longest to become Ready.
	LongestWait *Wait `json:"longestWait,omitempty"`
	// Notes lists caveats that the figures do not show, such as where a real cluster would behave differently.
	Notes []string `json:"notes,omitempty"`
	// Spread gives the range of each metric over all replications. It is absent if there is only one replication.
	Spread map[string]Spread `json:"spread,omitempty"`
	// Series has the curves of replication 0, for the page.
	Series []Series `json:"-"`
}

// With returns the policy under the name that it has with an option. An empty option is the file as it is.
func (p Policy) With(option string) Policy {
	p.Name, p.Option = Named(p.Name, option), option
	return p
}

// Named returns the name of a policy that runs with an option.
func Named(policy, option string) string { return strings.TrimSuffix(policy+", "+option, ", ") }

// Workload has the figures of one workload. How a run ends counts on until the horizon.
type Workload struct {
	// Name is the workload's name in the scenario.
	Name string `json:"name"`
	// Class is the priority of the workload's pods in the queue for pulls.
	Class string `json:"class"`
	// Urgency is the rank of the class. 0 is the most urgent.
	Urgency int `json:"-"`
	// ReadySeconds is when the workload's last missing pod became Ready. It is null if a pod is still missing at the end,
	// and 0 if no pod was ever missing.
	ReadySeconds *float64 `json:"readySeconds"`
	// Restarts counts Ready pods that had to start again because they were evicted or their node was removed. Pods that a
	// rollout or a scale-down deletes do not count.
	Restarts int64 `json:"restarts"`
	// Evictions counts the pods that Pace evicted while they waited for an image. The field is absent if there were none.
	Evictions int64 `json:"evictions,omitempty"`
	// EvictedAfterStart counts those of the evictions whose main container had started. Any is a fault of Pace.
	EvictedAfterStart int64 `json:"-"`
	// MeanFullestNode is the largest fraction of the workload's pods on one node, averaged over time. Pods that have not
	// started yet count as being on other nodes.
	MeanFullestNode float64 `json:"meanFullestNode"`
	// CrowdedSeconds is how long a single node ran more than half of the workload's pods. A node that runs only one of the
	// workload's pods does not count.
	CrowdedSeconds float64 `json:"crowdedSeconds"`
	// LowestAvailability is the lowest fraction of the workload's pods that were Ready at any time, from 0 to 1. Pods of
	// all revisions count. Pods added by a cold start or a scale-up count only once they first become Ready. If such a pod never
	// becomes Ready, it counts as unavailable at the end of the run.
	LowestAvailability float64 `json:"lowestAvailability"`
	// LowestReadyPods is the number of Ready pods when availability was lowest.
	LowestReadyPods int64 `json:"lowestReadyPods"`
	// LowestReadyOf is the number of pods that should have been Ready when availability was lowest.
	LowestReadyOf int64 `json:"lowestReadyOf"`
	// DownSeconds is how long the workload had no Ready pod, although it had one before and still wanted one. A cold start and
	// a scale to zero do not count. An outage that is not over counts until the horizon.
	DownSeconds float64 `json:"downSeconds"`
	// MissingPodSeconds is the sum over time of the Ready pods that the workload lacked, compared with the most that it has had
	// and still wants. For example, 2 of 10 pods that are not Ready for 30 s are 60 pod-seconds. Pods added by a cold start or
	// a scale-up count only once they first become Ready. Pods that are still missing count until the horizon.
	MissingPodSeconds float64 `json:"missingPodSeconds"`
}

// Wait is how long a pod was waited for, from when it was wanted, and why.
type Wait struct {
	// Workload is the pod's workload.
	Workload string `json:"workload"`
	// WaitedSeconds is the time from when the pod was requested until it was Ready, or until the end of the run.
	WaitedSeconds float64 `json:"waitedSeconds"`
	// HeldSeconds is how long the policy held the pod.
	HeldSeconds float64 `json:"heldSeconds"`
	// BeforeCreationSeconds is the part of the wait before the pod was created. Either the rollout had not reached this
	// replica yet, or the pod replaces an earlier pod that was deleted.
	BeforeCreationSeconds float64 `json:"beforeCreationSeconds,omitempty"`
	// Withdrawn is true if the wait ended because the pod was no longer needed.
	Withdrawn bool `json:"withdrawn,omitempty"`
	// Refused counts the pod's failed pull attempts.
	Refused int `json:"refused"`
	// Ready is true if the pod eventually became Ready.
	Ready bool `json:"ready"`
}

// Cluster has the figures of one of several clusters.
type Cluster struct {
	// Name is the cluster's name in the scenario.
	Name string `json:"name"`
	// Pulls counts the cluster's successful pulls of images that were not cached on the node.
	Pulls int64 `json:"pulls"`
	// UnitsCharged is the quota that the cluster's nodes used, as counted by the first rate limit listed for each registry.
	UnitsCharged int64 `json:"unitsCharged"`
	// Throttled counts the 429 responses that the cluster's nodes received.
	Throttled int64 `json:"throttled"`
	// ThrottledAttempts counts the pull attempts of the cluster's kubelets that failed with a 429.
	ThrottledAttempts int64 `json:"throttledAttempts"`
	// UnfinishedPods counts the cluster's pods that were not Ready at the end of the simulation.
	UnfinishedPods int64 `json:"unfinishedPods"`
	// LastPullStartSeconds is when the cluster's last pull of an uncached image started. A pull starts when the registry
	// accepts its first manifest request.
	LastPullStartSeconds *float64 `json:"lastPullStartSeconds"`
}

// Step is one step of a Rollout.
type Step struct {
	// Workload is the name of the Rollout in the scenario.
	Workload string `json:"workload"`
	// Image is the new image that is being rolled out.
	Image string `json:"image"`
	// Step is the index of the step in the Rollout's list of steps.
	Step int `json:"step"`
	// Does describes the step, such as "setWeight 10" or "gate".
	Does string `json:"does"`
	// StartedSeconds is when the step began.
	StartedSeconds float64 `json:"startedSeconds"`
	// WaitedSeconds is how long the step lasted. It is null if the run ended or another rollout began before the step
	// finished.
	WaitedSeconds *float64 `json:"waitedSeconds"`
	// WentOnSeconds is when the step finished, or null if it did not finish.
	WentOnSeconds *float64 `json:"wentOnSeconds"`
	// Opens is the number of pods that may run the new image once Pace lets the Rollout pass this gate step.
	Opens int `json:"opens,omitempty"`
	// Asked is the number of times that this gate step queried Pace.
	Asked int `json:"asked,omitempty"`
	// Held is the last Reason for which Pace held the Rollout at this gate step.
	Held string `json:"held,omitempty"`
	// Went is the Reason code with which Pace let the Rollout continue past this gate step.
	Went string `json:"went,omitempty"`
}

// Gate reports whether the step is a gate.
func (s Step) Gate() bool { return s.Does == GateStep }

// Why returns the Reasons to wait at a gate and to go on.
func (s Step) Why() string { return strings.Join(nonEmpty(s.Held, s.Went), ", then ") }

// GateStep is what Step.Does says for a gate.
const GateStep = "gate"

// Quantiles has the times of pods in seconds, by nearest rank. One is null if it falls on a pod that was not Ready at
// the horizon.
type Quantiles struct {
	// P50 is the median.
	P50 *float64 `json:"p50"`
	// P90 is the 90th percentile.
	P90 *float64 `json:"p90"`
	// P95 is the 95th percentile.
	P95 *float64 `json:"p95"`
	// P99 is the 99th percentile.
	P99 *float64 `json:"p99"`
	// Max is the longest time.
	Max *float64 `json:"max"`
	// Mean is the average time.
	Mean *float64 `json:"mean"`
}

// Bound is the earliest time at which the last pull can start, whatever the policy. It counts one pull for each image
// and node that got it for the first time in this run, from when the timeline asked for it. Accounts are full then, less
// what others took. The slowest limiter decides.
type Bound struct {
	// Seconds is the earliest time at which the scenario's last pull could start, using the whole quota. The value is null if
	// the last pull can never
	// start.
	Seconds *float64 `json:"seconds"`
	// WithReserveSeconds is the earliest start of the last pull if the quota that the policy reserves stays unused.
	WithReserveSeconds *float64 `json:"withReserveSeconds"`
	// LimitedBy names the rate limit that determines bound.seconds, by its field path in the scenario, or "none" if the bound is 0.
	LimitedBy string `json:"limitedBy"`
	// Limit is that limiter in words, or empty.
	Limit string `json:"-"`
}

// Spread is the range of a figure over all replications. A value is null if the figure is.
type Spread struct {
	// P50 is the median over all replications.
	P50 *float64 `json:"p50"`
	// Min is the lowest value of any replication.
	Min *float64 `json:"min"`
	// Max is the highest value of any replication.
	Max *float64 `json:"max"`
}

// Goal is a goal of the scenario, and whether it was met.
type Goal struct {
	// Policy is the name of the policy that must meet the goal.
	Policy string `json:"policy"`
	// Metric is the name of the metric that is checked, such as podReadySeconds.p95.
	Metric string `json:"metric"`
	// Op is the comparison operator: ==, !=, <, <=, > or >=.
	Op string `json:"op"`
	// Value is the number that the metric is compared with. Times are in seconds.
	Value float64 `json:"value"`
	// Actual is the value of the metric in the first replication.
	Actual *float64 `json:"actual"`
	// Met is true if every replication met the goal.
	Met bool `json:"met"`
	// MissedIn counts the replications that missed the goal.
	MissedIn int `json:"missedIn,omitempty"`
}

// Series is one curve of a policy. A value applies until the time of the next one.
type Series struct {
	// Name says which thing is counted.
	Name string
	// Kind puts curves of several policies into one picture.
	Kind   Kind
	Points []Point
}

// Kind is what a curve shows.
type Kind int

// The kinds of curves.
const (
	Remaining Kind = iota
	Ready
	Throttled
	InFlight
	Nodes
	Serving
)

// Point is a value from a time on.
type Point struct {
	Seconds, Value float64
}

// Missed returns how many goals were missed.
func (r Result) Missed() int {
	missed := 0
	for _, g := range r.Goals {
		if !g.Met {
			missed++
		}
	}
	return missed
}

// Names returns the names of the policies.
func (r Result) Names() []string {
	names := make([]string, len(r.Policies))
	for i, p := range r.Policies {
		names[i] = p.Name
	}
	return names
}
