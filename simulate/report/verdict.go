package report

import (
	"cmp"
	"math"
	"slices"
)

// Verdict says whether the pulls succeed in the cluster as it is, without Pace and without a remedy.
type Verdict struct {
	// Result is DoNotHold if a registry throttles or fails a pull, if an image is missing or denied, if downloads keep a pod waiting for 10 minutes, or if
	// `plan` replaces a node that runs a lost or a preloaded image. Otherwise it is CannotTell if an assumption has the weight NotCounted, and Hold if none has.
	Result Finding `json:"result"`
	// OtherPulls is the result without the lost images, if these decide the Result. Otherwise it is empty.
	OtherPulls Finding `json:"-"`
	// Margin says how far the event is from a rate limit.
	Margin Margin `json:"margin"`
	// Quotas lists the rate limits that the event uses, first the one that causes the longest wait, or else the tightest.
	Quotas []Quota `json:"quotas"`
	// Outages lists the registries that are down while pods need them.
	Outages []string `json:"outages,omitempty"`
	// Mirrored lists the rate-limited registries that have a mirror.
	Mirrored []string `json:"-"`
	// Pulls counts successful pulls of images that were not cached on the node, from all registries.
	Pulls int64 `json:"pulls"`
	// ThrottledPulls counts the kubelets' pull attempts that failed with a 429.
	ThrottledPulls int64 `json:"throttledPulls"`
	// KubeletRefusedPods counts the pods for which the kubelet's own rate limit (`registryPullQPS`) rejected at least one pull.
	// That does not change the result, because the kubelet retries.
	KubeletRefusedPods int64 `json:"kubeletRefusedPods"`
	// LongestWaitSeconds is the longest time that a pod took to become Ready. Pods that fit on no node are left out. It is
	// null if another pod was still waiting at the end of the simulation.
	LongestWaitSeconds *float64 `json:"longestWaitSeconds"`
	// Seeds is the number of runs, each with another seed, of which this is the worst. Only `plan` tries several.
	Seeds int `json:"seeds,omitempty"`
	// Varies is true if those runs differ in their pulls.
	Varies bool `json:"-"`
	// Run has all figures of the run that was judged.
	Run Policy `json:"-"`
}

// QuotaShare returns the share of the tightest quota that the event needs, or 0 if it uses none.
func (v *Verdict) QuotaShare() float64 {
	if len(v.Quotas) == 0 {
		return 0
	}
	return slices.MaxFunc(v.Quotas, func(a, b Quota) int { return cmp.Compare(a.share(), b.share()) }).share()
}

// Load says how near the verdict is to DoNotHold, which is at 1. It is the share of the tightest quota, or that of the 10
// minutes for which downloads may keep a pod waiting, whichever is larger.
func (v *Verdict) Load() float64 {
	return max(v.QuotaShare(), v.Run.waitForDownloads()/progressDeadline)
}

// Finding is one of the three answers to the question whether the pulls succeed.
type Finding string

// The findings.
const (
	Hold       Finding = "Hold"
	DoNotHold  Finding = "DoNotHold"
	CannotTell Finding = "CannotTell"
)

func (r Result) finds(f Finding) bool { return r.Verdict != nil && r.Verdict.Result == f }

// Margin says how much larger an event could be, or how much smaller it has to be.
type Margin struct {
	// Pulls is what remains of the tightest quota, or is negative by what the quota lacks. It is null if the event uses no
	// rate limit, or the result is CannotTell.
	Pulls *int64 `json:"pulls"`
	// Nodes is the size of the cluster up to which the counted pulls succeed. Only `plan` searches for it. It is absent if they
	// succeed at no size, if the result is CannotTell, or if they succeed only without what --accept names.
	Nodes int `json:"nodes,omitempty"`
	// Flag is the flag of `plan` that was varied to find that size: --grow-to, or --nodes for manifests without a scale-up.
	Flag string `json:"flag,omitempty"`
	// DaemonSets is the number of further DaemonSets, each with one image from Docker Hub, with which the counted pulls still succeed.
	// Only `plan` searches for it, for manifests whose result is CannotTell.
	DaemonSets *int `json:"daemonSets,omitempty"`
	// AtLeast is true if the search ended at that size or number, and the pulls may succeed with more too.
	AtLeast bool `json:"atLeast,omitempty"`
	// FailsAt is a size below the one that was asked about, at which pods would wait although the pulls succeed at that one. Nodes
	// is then smaller still.
	FailsAt int `json:"failsAt,omitempty"`
	// Beyond is the run with one more node, or nil.
	Beyond *Policy `json:"-"`
}

// Quota compares what an event needs with one rate limit.
type Quota struct {
	// Registry is the registry's host, or "Docker Hub".
	Registry string `json:"registry"`
	// Unit is what the rate limit counts: pull, manifest request or request.
	Unit string `json:"unit"`
	// Needed is the most that the event needs within one window, from one egress IP or account. It includes what other clients
	// use.
	Needed int64 `json:"needed"`
	// Spent is the part of the quota that is already used when the event begins. Needed includes it until it returns.
	Spent int64 `json:"spent,omitempty"`
	// Allowed is the quota of one window, or the burst of a token bucket.
	Allowed int64 `json:"allowed"`
	// WindowSeconds is the window, or the time in which a token bucket refills. It is 0 for a limit on concurrent requests.
	WindowSeconds float64 `json:"windowSeconds"`
	// Total is what the whole event needs, over all windows, egress IPs and accounts.
	Total int64 `json:"total"`
	// Allowance is the limit in words, such as "100 an hour per egress IP".
	Allowance string `json:"-"`
	// Shared means that other clients use the quota too.
	Shared bool `json:"-"`
	// Curve is the name of the series that shows the remaining quota.
	Curve string `json:"-"`
}

func (q Quota) share() float64 { return float64(q.Needed) / float64(q.Allowed) } // +Inf for a limit of 0

func (q Quota) isExceeded() bool { return q.Needed > q.Allowed }

// delay returns about how many seconds the last pull waits for a quota. 160 pulls wait an hour for 100 an hour, whereas 4 pulls
// wait 3 seconds for 1 a second.
func (q Quota) delay() float64 { return max(math.Ceil(q.share())-1, 0) * max(q.WindowSeconds, 1) }

// isTight reports whether less than a tenth of a quota remains.
func (q Quota) isTight() bool { return 10*q.Needed > 9*q.Allowed }

// Troubled reports whether a registry throttled or failed a pull of the run.
func (p Policy) Troubled() bool {
	return p.ThrottledAttempts+p.FailedAttempts > 0 || p.Waits[ForRegistry] > 0
}

// progressDeadline is the number of seconds after which Kubernetes reports a Deployment as failed, by default.
const progressDeadline = 600

// Holds reports whether the pulls of a run succeed. The time before a pod exists does not count: a DaemonSet that rolls out on
// 200 nodes, one at a time, takes an hour although each pull takes seconds.
func (p Policy) Holds() bool { return p.waitForDownloads() < progressDeadline && !p.Troubled() }

// waitForDownloads returns the longest wait of a pod in seconds, or 0 if pods mostly wait for something other than downloads.
func (p Policy) waitForDownloads() float64 {
	if p.LongestWait == nil || p.Waits.longest() != ForImages || p.Unschedulable {
		return 0
	}
	return p.LongestWait.WaitedSeconds - p.LongestWait.BeforeCreationSeconds
}

// Judge returns the verdict on a run without pacing. The result must have all its assumptions.
func (r Result) Judge(run Policy, quotas []Quota, outages []string) *Verdict {
	if run.Unschedulable {
		run = run.without(run.UnfinishedPods)
	}
	v := &Verdict{
		Result:             Hold,
		Quotas:             append([]Quota{}, quotas...),
		Outages:            outages,
		Pulls:              run.Pulls,
		ThrottledPulls:     run.ThrottledAttempts,
		KubeletRefusedPods: run.KubeletRefusedPods,
		LongestWaitSeconds: run.PodReadySeconds.Max,
		Run:                run,
	}
	slices.SortStableFunc(v.Quotas, func(a, b Quota) int {
		return cmp.Or(cmp.Compare(b.delay(), a.delay()), cmp.Compare(b.share(), a.share()))
	})
	switch {
	case !run.Holds(): // what is not counted can only add pulls
		v.Result = DoNotHold
	case r.isIncomplete():
		v.Result = CannotTell
	}
	if len(v.Quotas) > 0 && v.Result != CannotTell {
		v.Margin.Pulls = new(v.Quotas[0].Allowed - v.Quotas[0].Needed)
	}
	return v
}
