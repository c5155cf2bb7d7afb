package doctor

import (
	"cmp"
	"slices"

	"github.com/pullpace/pace/pacer/core/feedback"
)

// The names of the checks. They are API: docs/doctor.md describes them.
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
	CheckUnclassified  = "unclassified"
	CheckNodesDiffer   = "nodes-differ"
	CheckForever       = "asks-for-ever"
	CheckAnonymous     = "silently-anonymous"
	CheckDemand        = "demand-above-supply"
	CheckEgress        = "shared-egress"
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
	CheckMirrorInUse   = "mirror-in-use"
	CheckWindow        = "limit"
	CheckManyAtOnce    = "many-at-once"
	CheckKubeletConfig = "kubelet-config"
)

// The severities of a finding.
const (
	fail = "FAIL"
	warn = "WARN"
)

// checkOrder is the order in which the output lists checks.
var checkOrder = []string{
	CheckThrottled, CheckKubeletQPS, CheckAuth, CheckBadTag, CheckPlatform, CheckDNS, CheckTLS, CheckTimeout, CheckUnreachable, CheckDisk,
	CheckMirror, CheckPolicy, CheckUnclassified, CheckNodesDiffer, CheckForever, CheckDemand, CheckAnonymous, CheckEgress, CheckAlways, CheckMoved, CheckCachePruned,
	CheckCacheUnknown, CheckRuntime, CheckNodesHeld, CheckTaint, CheckTolerates, CheckNodeHold, CheckDisruption, CheckHoldLeft, CheckMirrorInUse, CheckWindow, CheckManyAtOnce, CheckKubeletConfig,
}

// neverClear are the checks that only ever say what could not be found out. They are never listed as fine.
var neverClear = []string{CheckMirrorInUse, CheckWindow, CheckManyAtOnce, CheckKubeletConfig}

// Checks returns the names of all checks, in the order of the output.
func Checks() []string { return slices.Clone(checkOrder) }

func compareChecks(a, b string) int {
	return cmp.Compare(slices.Index(checkOrder, a), slices.Index(checkOrder, b))
}

// checkFor returns the check that reports a class of failed pulls.
func checkFor(c feedback.Class) string {
	return cmp.Or(map[feedback.Class]string{
		feedback.Throttled: CheckThrottled, feedback.KubeletQPS: CheckKubeletQPS, feedback.Auth: CheckAuth, feedback.NotFound: CheckBadTag,
		feedback.WrongPlatform: CheckPlatform, feedback.DNS: CheckDNS, feedback.TLS: CheckTLS, feedback.Timeout: CheckTimeout,
		feedback.Reset: CheckUnreachable, feedback.Disk: CheckDisk, feedback.Mirror: CheckMirror, feedback.Policy: CheckPolicy,
		feedback.OldImage: CheckPlatform, feedback.NodeStore: CheckDisk, feedback.Storage: CheckUnreachable, feedback.Retired: CheckBadTag, feedback.ShortName: CheckBadTag, feedback.NoLogin: CheckAuth,
		feedback.Full: CheckMirror, feedback.Payment: CheckMirror, feedback.NodeNetwork: CheckUnreachable, feedback.Blocked: CheckUnreachable,
		feedback.NotAnImage: CheckPlatform, feedback.Localhost: CheckMirror, feedback.Upstream: CheckMirror, feedback.PlainHTTP: CheckTLS,
		feedback.NodeConfig: CheckUnreachable, feedback.Incomplete: CheckBadTag,
	}[c], CheckUnclassified)
}
