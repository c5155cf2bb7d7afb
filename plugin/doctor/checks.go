package doctor

import (
	"slices"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// check is one question that a diagnosis answers. To add one, add its entry to allChecks, plant its fault in the tests, and run
// go test ./plugin/doctor -update, which writes the entry into docs/reference/checks.md.
type check struct {
	name string // is API
	// run adds the findings, which get the check's name. It is nil for a check that only says what could not be found out.
	run func(checks)
	// reads are the parts besides pods without which the check may miss a problem. If one was not read, the check is never clear.
	reads []Part
	// applies is false if the check has nothing to examine, and is clear without its parts. nil means that it always applies.
	applies func(*exam) bool
	// cannotTell returns why the check has no answer although its parts were read, or "". It may be nil.
	cannotTell func(*exam) string

	// The reference describes a check by the classes of failed pulls that it reports, or else by two texts in Markdown.
	classes    []feedback.Class
	finds, fix string
}

// allChecks is in the order of the output. Checks also run in this order, so one may leave out what an earlier one has explained.
var allChecks = []check{
	ofFailures(CheckThrottled, feedback.Throttled),
	ofFailures(CheckKubeletQPS, feedback.KubeletQPS),
	ofFailures(CheckAuth, feedback.Auth, feedback.NoLogin),
	ofFailures(CheckBadTag, feedback.NotFound, feedback.Incomplete, feedback.Retired, feedback.ShortName),
	ofFailures(CheckPlatform, feedback.WrongPlatform, feedback.OldImage, feedback.NotAnImage),
	ofFailures(CheckDNS, feedback.DNS),
	ofFailures(CheckTLS, feedback.TLS, feedback.PlainHTTP),
	ofFailures(CheckTimeout, feedback.Timeout, feedback.NodeTimeout),
	ofFailures(CheckUnreachable, feedback.Reset, feedback.Storage, feedback.NodeNetwork, feedback.NodeConfig, feedback.Blocked),
	ofFailures(CheckDisk, feedback.Disk, feedback.NodeStore),
	ofFailures(CheckMirror, feedback.Mirror, feedback.Localhost, feedback.Upstream, feedback.Full, feedback.Payment),
	ofFailures(CheckPolicy, feedback.Policy),
	ofFailures(CheckRejected, feedback.Rejected),
	ofFailures(CheckUnclassified, feedback.Unknown),
	{
		name:  CheckReplacement,
		run:   checks.checkFailingReplacements,
		finds: "Pace keeps old pods running, because a node cannot pull their replacement's image or the API server rejects it. This is a `FAIL`.",
		fix:   "Correct the image or its pull secret, or roll back.",
	},
	{
		name:  CheckUnprotected,
		run:   checks.checkUnprotectedRollouts,
		reads: []Part{Events},
		finds: "A rollout deleted a pod that Pace should have kept, because the pod accepted no mark, or a Recreate Deployment could not get its ReplicaSet.",
		fix:   "Exempt Pace's service account from the admission policy or webhook that the Event `Unprotected` names, or raise the quota on ReplicaSets.",
	},
	{
		name:       CheckLostImage,
		run:        checks.checkLostImages,
		reads:      []Part{Budgets},
		cannotTell: (*exam).whyImagesUnchecked,
		finds:      "The controller has found that an image in use can no longer be pulled. The finding names the workloads, and the nodes with the last copies.",
		fix:        "[Save the image, and push it again](../alerts/PaceImagesLost.md).",
	},
	{
		name:  CheckNodesDiffer,
		run:   checks.checkDifferingNodes,
		reads: []Part{Nodes, Events, Pulled},
		finds: "An image fails only on nodes with one runtime, platform, OS, kubelet version or zone. The check needs at least 7 nodes.",
		fix:   "Keep pods off the failing nodes until you find the cause.",
	},
	{
		name:    CheckAlwaysBlocks,
		run:     checks.checkAlwaysBlocks,
		reads:   []Part{Nodes, Events, Budgets},
		applies: (*exam).mayHaveOutage,
		finds:   "The registry is down or throttling, and `imagePullPolicy: Always` keeps the named container from starting although nodes have its image.",
		fix:     "Set `IfNotPresent` for that container.",
	},
	{
		name:  CheckForever,
		run:   checks.checkStuckPods,
		finds: "A pod with `imagePullPolicy: Always` cannot start (`CreateContainerConfigError` or similar), so it requests its image every 10 to 15 seconds.",
		fix:   "Create the missing object that the finding names.",
	},
	{
		name:  CheckWaiting,
		run:   checks.checkWaitingPods,
		reads: []Part{Events, Nodes},
		finds: "Pods [wait for something other than a pull](#pods-that-wait-for-something-else).",
		fix:   "Correct what the finding names.",
	},
	{
		name:       CheckDemand,
		run:        checks.checkDemand,
		reads:      []Part{Budgets},
		cannotTell: (*exam).whyNoLimits,
		finds:      "For hours, pods have needed more pulls than the rate limit allows.",
		fix:        "Reduce pulls, because [waiting cannot help](../reasons/Hopeless.md).",
	},
	{
		name:  CheckAnonymous,
		run:   checks.checkLogins,
		reads: []Part{Secrets, ServiceAccounts, Budgets},
		finds: "A pull secret is unused or missing, or [pulls are anonymous despite it](../credentials.md#create-a-pull-secret).",
		fix:   "Add the Secret to the ServiceAccount, or renew it.",
	},
	{
		name:       CheckEgress,
		run:        checks.checkEgress,
		reads:      []Part{Budgets},
		cannotTell: (*exam).whyNoLimits,
		finds:      "Other clients on the same egress IP use at least a tenth of the quota, or the nodes use several egress IPs.",
		fix:        "Use a pull secret, or set `spec.egress` in the PullBudget.",
	},
	{
		name:       CheckSlowSource,
		run:        checks.checkSlowSources,
		reads:      []Part{Events, Pulled},
		cannotTell: func(e *exam) string { return e.uncompared },
		finds:      "The registry, its cache or the network is saturated. With 3 or more nodes pulling at once, an image took at least 30 s, and 3 times as long as at quiet times. Parallel pulls on each node do not explain the time, and no node pulled quickly meanwhile.",
		fix:        "Shrink the largest images, which the finding names, add a pull-through cache or peer-to-peer sharing, or set `waves.size`.",
	},
	{
		name:  CheckSlowNode,
		run:   checks.checkSlowNodes,
		reads: []Part{Events, Pulled},
		finds: "Pulls on some nodes took at least 30 s, and 3 times as long as on other nodes.",
		fix:   "Check the nodes' disks, CPU and network. If they pulled several images at once, lower `maxParallelImagePulls`.",
	},
	{
		name:       CheckSlowPull,
		run:        checks.checkLongPulls,
		reads:      []Part{Events, Pulled, Pulling},
		cannotTell: (*exam).whyNoRunningPulls,
		finds:      "A pull took at least 2 minutes at under 20 MB/s, or 5 minutes at any rate, and neither check above explains it. The finding names the time, the image, the nodes and the likely cause.",
		fix:        "Shrink the image, [pre-pull](../prepull.md) it or put it into the disk image of new nodes, add a cache near the nodes, or use faster disks.",
	},
	{
		name:       CheckSlowQueue,
		run:        checks.checkQueues,
		reads:      []Part{Events, Pulled, Pulling},
		cannotTell: (*exam).whyNoRunningPulls,
		finds:      "Pulls waited in the kubelet's queue for at least 30 s, and longer than the pull took. Or they probably wait now, because a long pull has not finished and no later pull on its node has ended.",
		fix:        "Restart the container runtime to end a pull that hangs. Set `serializeImagePulls: false` and `maxParallelImagePulls`.",
	},
	{
		name:  CheckAlways,
		run:   checks.checkAlwaysAsking,
		finds: "Pods use `imagePullPolicy: Always`, the default for the tag `latest`. Each start sends a HEAD request on containerd, and fetches manifests on CRI-O.",
		fix:   "Use versions or digests with `IfNotPresent`.",
	},
	{
		name:  CheckMoved,
		run:   checks.checkMovedTags,
		finds: "Nodes have different images under the same tag.",
		fix:   "Use digests.",
	},
	{
		name:  CheckCachePruned,
		run:   checks.checkPrunedCaches,
		reads: []Part{Nodes, Events},
		finds: "A node has disk pressure, or is garbage-collecting images.",
		fix:   "Use larger disks.",
	},
	{
		name:  CheckCacheUnknown,
		run:   checks.checkShortImageLists,
		reads: []Part{Nodes},
		finds: "A node reports exactly 50 images (25 on GKE), or omits the image of a running container, so the kubelet may have truncated its list.",
		fix:   "Set `nodeStatusMaxImages: -1`.",
	},
	{
		name:  CheckRuntime,
		run:   checks.checkCostlyRuntimes,
		reads: []Part{Nodes},
		finds: "This container runtime version sends more requests per pull than others.",
		fix:   "Update the runtime.",
	},
	{
		name:  CheckNodesHeld,
		run:   checks.checkHeldNodes,
		reads: []Part{Nodes},
		finds: "Pace has tainted new nodes to delay their pulls. A taint that outlasts `nodes.maxHold` is a `FAIL`.",
		fix:   "Wait, or [release the node](../reasons/NodeHeld.md).",
	},
	{
		name:    CheckTaint,
		run:     checks.checkUndeclaredTaint,
		reads:   []Part{Budgets, NodePools},
		applies: (*exam).mayHoldNodes,
		finds:   "A PacePolicy sets `nodes.hold`, but a Karpenter NodePool does not declare Pace's startup taint, so its new nodes are not paced.",
		fix:     "[Declare the taint](../integrations/karpenter.md#holding-nodes) only if you accept that Karpenter replaces the pool's nodes.",
	},
	{
		name:    CheckTolerates,
		run:     checks.checkToleratedTaint,
		reads:   []Part{Budgets, DaemonSets},
		applies: (*exam).mayHoldNodes,
		finds:   "A DaemonSet tolerates every taint and pulls from a paced registry, so Pace's taint cannot delay its pulls.",
		fix:     "Tolerate only specific taints.",
	},
	{
		name:    CheckNodeHold,
		run:     checks.checkLongNodeHolds,
		reads:   []Part{Budgets, Nodes},
		applies: (*exam).mayHoldNodes,
		finds:   "`nodes.maxHold` is 15 minutes or more, after which cluster-autoscaler abandons a new node.",
		fix:     "See [cluster-autoscaler](../integrations/cluster-autoscaler.md).",
	},
	{
		name:    CheckDisruption,
		run:     checks.checkPausedDisruption,
		reads:   []Part{NodePools, Budgets},
		applies: (*exam).ofWholeCluster,
		finds:   "A disruption budget that Pace added still blocks Karpenter. Pace removes it only while the controller runs and a policy sets `nodes.pauseDisruption`.",
		fix:     "Remove the budget and its annotation.",
	},
	{
		name:  CheckHoldLeft,
		run:   checks.checkHoldsLeft,
		reads: []Part{Deployments, Budgets},
		finds: "An applied manifest contains field values that Pace set temporarily, and no controller will restore the originals.",
		fix:   "Run `kubectl pace uninstall`, and remove the `pullpace.dev/*` annotations from the manifest.",
	},
	{
		name:  CheckPullFirst,
		run:   checks.checkPullFirstAnnotations,
		reads: []Part{Budgets, Deployments, StatefulSets, DaemonSets},
		finds: "The annotation `pullpace.dev/pull-first` has an invalid value, or is on the pod template.",
		fix:   "Set it to `Never`, `WhenAtRisk` or `Always` on the workload itself.",
	},
	{
		name:       CheckMirrorInUse,
		run:        checks.checkMirrors,
		reads:      []Part{Nodes, Events, Budgets},
		cannotTell: func(e *exam) string { return e.mirrors.whyUnknown() },
		finds:      "Nodes bypass the mirror.",
		fix:        "[Test the nodes](../mirrors.md#check-that-nodes-use-the-mirror), and correct their runtime's settings.",
	},
	{
		name:       CheckWindow,
		reads:      []Part{Budgets},
		cannotTell: (*exam).whyNoLimits,
		finds:      "Appears only as `skip`, while no registry's rate limit is known.",
		fix:        "Install Pace, whose controller probes the rate limit.",
	},
	{
		name:    CheckManyAtOnce,
		reads:   []Part{ReplicaSets},
		applies: (*exam).ofWholeCluster,
		finds:   "Appears only as `skip`, if `doctor` cannot tell a rollout from a scale-up.",
		fix:     "Grant the [permission](#permissions).",
	},
	{
		name:    CheckKubeletConfig,
		reads:   []Part{Kubelets},
		applies: (*exam).ofWholeCluster,
		finds:   "Appears only as `skip`, if the kubelets' own pull limits are unknown.",
		fix:     "Grant the [permission](#permissions).",
	},
}

// ofFailures returns the check for some classes of failed pulls. Only Events have past failures, and the cause behind "Back-off".
func ofFailures(name string, classes ...feedback.Class) check {
	return check{name: name, run: func(e checks) { e.checkFailures(classes) }, reads: []Part{Events}, classes: classes}
}

// Checks returns the names of all checks, in the order of the output.
func Checks() []string { return lists.Map(allChecks, func(c check) string { return c.name }) }

// runChecks fills e.findings, the worst first. It returns the checks that found no problem, and those that cannot tell.
func (e *exam) runChecks() (fine []string, unknown []view.UnknownCheck) {
	fine, unknown = []string{}, []view.UnknownCheck{}
	for _, c := range allChecks {
		why := ""
		if c.appliesTo(e) {
			if c.run != nil {
				c.run(checks{exam: e, name: c.name})
			}
			why = c.whyUnknown(e)
		}
		if why != "" {
			unknown = append(unknown, view.UnknownCheck{Check: c.name, Why: why})
		} else if c.run != nil && !e.found(c.name) {
			fine = append(fine, c.name)
		}
	}
	slices.SortStableFunc(e.findings, func(a, b view.Finding) int { return rank(a) - rank(b) })
	return fine, unknown
}

func (c check) appliesTo(e *exam) bool { return c.applies == nil || c.applies(e) }

func (e *exam) lacksDataFor(c check) bool {
	return c.run != nil && c.appliesTo(e) && slices.ContainsFunc(c.reads, e.lacks)
}

// whyUnknown returns why a check that has run may have missed a problem, or "".
func (c check) whyUnknown(e *exam) string {
	if i := slices.IndexFunc(c.reads, e.lacks); i >= 0 {
		return e.Unread[c.reads[i]]
	}
	if c.cannotTell == nil {
		return ""
	}
	return c.cannotTell(e)
}

// The names of the checks, for programs that select findings.
const (
	CheckThrottled     = "throttled"
	CheckKubeletQPS    = "kubelet-qps"
	CheckAuth          = "auth"
	CheckBadTag        = "bad-tag"
	CheckPlatform      = "wrong-platform"
	CheckDNS           = "dns"
	CheckTLS           = "tls"
	CheckTimeout       = "timeout"
	CheckUnreachable   = "unreachable"
	CheckDisk          = "disk"
	CheckMirror        = "mirror"
	CheckPolicy        = "policy"
	CheckRejected      = "rejected"
	CheckUnclassified  = "unclassified"
	CheckLostImage     = "lost-image"
	CheckNodesDiffer   = "nodes-differ"
	CheckForever       = "asks-for-ever"
	CheckAlwaysBlocks  = "always-blocks"
	CheckWaiting       = "waiting-pods"
	CheckAnonymous     = "silently-anonymous"
	CheckDemand        = "demand-above-supply"
	CheckEgress        = "shared-egress"
	CheckSlowSource    = "slow-source"
	CheckSlowNode      = "slow-node"
	CheckSlowQueue     = "slow-queue"
	CheckSlowPull      = "slow-pull"
	CheckAlways        = "always-asks"
	CheckMoved         = "tag-moved"
	CheckCachePruned   = "cache-pruned"
	CheckCacheUnknown  = "cache-unknown"
	CheckRuntime       = "runtime-cost"
	CheckNodesHeld     = "nodes-held"
	CheckTaint         = "taint-undeclared"
	CheckTolerates     = "taint-tolerated"
	CheckNodeHold      = "node-hold-too-long"
	CheckDisruption    = "disruption-left"
	CheckHoldLeft      = "hold-left"
	CheckReplacement   = "replacement-failing"
	CheckUnprotected   = "unprotected"
	CheckPullFirst     = "pull-first-ignored"
	CheckMirrorInUse   = "mirror-in-use"
	CheckWindow        = "limit"
	CheckManyAtOnce    = "many-at-once"
	CheckKubeletConfig = "kubelet-config"
)
