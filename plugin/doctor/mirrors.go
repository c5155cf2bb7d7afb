package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/spegel"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/doctor/mirror"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

const (
	// announcedWithin is how long a mirror may take to learn that a node has an image.
	announcedWithin = 10 * time.Second
	// enoughPulls is how many measured pulls give a verdict.
	enoughPulls = 5
	// A pull that reaches the registry uses a quota of 1 or more. Spegel misses a few peers even when it works.
	servedCharge   = 0.25
	bypassedCharge = 0.5
)

// mirrorUse is what a snapshot shows about mirrors.
type mirrorUse struct {
	agents   mirror.Agents
	requests map[string]map[string]mirror.Requests // by node and registry
	served   bool                                  // a mirror has served pulls
	bypassed []bypass
}

// bypass is a mirror that does not serve pulls. nodes is empty if the evidence does not name them.
type bypass struct {
	mirror.Mirror
	nodes sets.Set[string]
}

// checkMirrors finds out whether mirrors serve the pulls that they should. A runtime falls back to the registry without a word.
func (e checks) checkMirrors() {
	e.mirrors = mirrorUse{agents: mirror.FindAgents(e.Nodes, e.Pods), requests: map[string]map[string]mirror.Requests{}}
	for node, page := range e.SpegelMetrics {
		if requests, ok := mirror.ParseRequests(page); ok && e.nodeInScope(node) {
			e.mirrors.requests[node] = requests
			for _, r := range requests {
				e.mirrors.served = e.mirrors.served || r.Hits > 0
			}
		}
	}
	unasked := e.pullsPastSpegel()
	hosts := sets.KeySet(unasked).Insert(lists.Map(e.failures, func(f failure) string { return f.host })...)
	for _, b := range e.Budgets {
		hosts.Insert(inspect.Host(b.Spec.Registry))
	}
	for _, host := range sets.List(hosts) {
		e.checkMirror(e.mirrors.agents.For(host, e.Budgets), unasked[host])
	}
}

func (e checks) checkMirror(m mirror.Mirror, unasked []affectedPod) {
	pulls, charge := e.mirroredCharge(m.Registry)
	measured := pulls >= enoughPulls && e.scope.wholeCluster() // the average says nothing about one node or workload
	e.mirrors.served = e.mirrors.served || measured && charge <= servedCharge
	if m.Kind == "" {
		return
	}
	f := view.Finding{Registry: m.Registry}
	affected := unasked
	switch unserved := e.unservedFailures(m); {
	case len(unserved) > 0:
		state := "runs"
		if m.Kind == mirror.Cache || m.Kind == mirror.Peers {
			state = "is declared"
		}
		f.Severity = fail
		f.Text = fmt.Sprintf("%s %s, but did not serve an image that other nodes have, so pulls went to %s", m.Kind, state, m.Registry)
		f.Facts = optionalFact("image", fmt.Sprintf("%s is on %s", unserved[0].image, firstThree(sets.List(e.holders(unserved[0].image)))), Nodes)
		affected = append(affected, lists.Map(unserved, func(x failure) affectedPod { return x.affectedPod })...)
	case len(unasked) > 0:
		f.Text = "Spegel runs, but some nodes pulled from " + m.Registry + " without ever asking it"
	case measured && charge >= bypassedCharge:
		f.Text = fmt.Sprintf("%s should have served %d pulls, but they used an average of %.1f of the quota of %s each", m.Kind, pulls, charge, m.Registry)
	default:
		return
	}
	countReach(&f, affected)
	nodes := sets.New(lists.Map(affected, func(p affectedPod) string { return p.node })...)
	f.Objects = sets.List(nodes)
	f.Facts = slices.Concat(optionalFact("nodes", prose.Few(f.Objects, 10), Pods), f.Facts, e.agentFacts(m, f.Objects))
	f.Fix = "check the container runtime's mirror settings, and the mirror's log. `" + mirrorTest(m.Registry) + "` tests each node"
	for i, other := range e.findings {
		if other.Check == CheckThrottled && other.Registry == m.Registry {
			e.findings[i].Fix = fmt.Sprintf("make the nodes use %s (see %s), or %s", m.Kind, CheckMirrorInUse, strings.Replace(other.Fix, " or a mirror", "", 1))
		}
	}
	e.addWarning(f)
	e.mirrors.bypassed = append(e.mirrors.bypassed, bypass{m, nodes})
}

func mirrorTest(host string) string {
	if host == dockerHub {
		return "kubectl pace check mirror"
	}
	return "kubectl pace check mirror --image IMAGE --image OTHER_IMAGE"
}

// mirroredCharge returns the average quota of the pulls that a mirror should have served, as the controller measured it.
func (e *exam) mirroredCharge(host string) (pulls int, mean float64) {
	used := 0.0
	for _, a := range e.accounts(host) {
		for _, c := range a.ChargePerPull {
			charge, err := strconv.ParseFloat(c.Mean, 64)
			// Pulls that name a cache include the first of each image, so a high average proves nothing.
			throughCache := c.Host != "" && inspect.Host(c.Host) != host && charge <= servedCharge
			if err == nil && a.Doubt == "" && (c.Shared || throughCache) {
				pulls += int(c.Samples)
				used += charge * float64(c.Samples)
			}
		}
	}
	return pulls, used / float64(max(pulls, 1))
}

// unservedFailures returns the pulls that failed at the registry although another node already had the image.
func (e *exam) unservedFailures(m mirror.Mirror) []failure {
	since := remembering(e.sharedSince)
	return lists.Filter(e.failures, func(f failure) bool {
		if f.host != m.Registry || !f.ongoing || !isOutage(f.Class) || f.Mirrored || f.ofSandbox() || skipsMirror(f.image) {
			return false
		}
		if agent := e.mirrors.agents.Pods[f.node]; agent != nil && agent == f.named {
			return false // a mirror cannot serve its own image
		}
		lastTry := f.to
		if lastTry.IsZero() { // no Event tells, but a kubelet tries at least every 5 minutes
			lastTry = quota.Later(e.failingSince(f), e.Now.Add(-6*time.Minute))
		}
		return !since(f.image).IsZero() && since(f.image).Add(announcedWithin).Before(lastTry)
	})
}

// skipsMirror reports whether mirrors are commonly set to leave an image to the registry.
func skipsMirror(image core.Image) bool { return strings.HasSuffix(string(image), ":latest") }

// sharedSince returns since when a reachable node has had an image, or zero if none has it.
func (e *exam) sharedSince(image core.Image) (since time.Time) {
	started := map[string]time.Time{}
	for _, p := range e.runningPods[image] {
		started[p.Spec.NodeName] = quota.Earlier(started[p.Spec.NodeName], lastStart(p))
	}
	for name := range e.holders(image) {
		n := e.nodes[name]
		if n == nil || isNotReady(n) {
			continue
		}
		since = quota.Earlier(since, cmp.Or(started[name], n.CreationTimestamp.Time))
	}
	return since
}

// lastStart returns when the last container of a pod started, or else when the pod was created.
func lastStart(p *corev1.Pod) time.Time {
	last := p.CreationTimestamp.Time
	for _, s := range p.Status.ContainerStatuses {
		if s.State.Running != nil {
			last = quota.Later(last, s.State.Running.StartedAt.Time)
		} else if s.State.Terminated != nil {
			last = quota.Later(last, s.State.Terminated.StartedAt.Time)
		}
	}
	return last
}

// pullsPastSpegel returns, by registry, the pods that pulled a new image on a node whose Spegel has counted no request for that
// registry. Spegel counts misses too, but no request that it answers from the node's own images.
func (e *exam) pullsPastSpegel() map[string][]affectedPod {
	past := map[string][]affectedPod{}
	if len(e.mirrors.requests) == 0 {
		return past
	}
	for _, p := range pullsInScope(e.timedPulls()) {
		requests, read := e.mirrors.requests[p.node]
		agent := e.mirrors.agents.Pods[p.node]
		if !read || agent == nil || p.mayBeWarm || skipsMirror(p.image) || omits(agent, p.host) {
			continue
		}
		if p.began.After(readySince(agent, e.Now)) && requests[p.host] == (mirror.Requests{}) {
			past[p.host] = append(past[p.host], p.affectedPod)
		}
	}
	return past
}

// omits reports whether a pod of Spegel is known not to mirror a registry.
func omits(agent *corev1.Pod, host string) bool {
	coverage := spegel.CoverageOf(&agent.Spec, host)
	return coverage == spegel.Unlisted || coverage == spegel.Filtered
}

// readySince returns now for a pod that is not Ready.
func readySince(p *corev1.Pod, now time.Time) time.Time {
	for _, c := range p.Status.Conditions {
		if c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue {
			return quota.Later(c.LastTransitionTime.Time, lastStart(p))
		}
	}
	return now
}

// agentFacts names the causes of a bypass that the API server shows.
func (e *exam) agentFacts(m mirror.Mirror, nodes []string) []view.Fact {
	if m.Kind != mirror.Spegel {
		return nil
	}
	var absent []string
	for _, node := range nodes {
		switch agent := e.mirrors.agents.Pods[node]; {
		case agent == nil || readySince(agent, e.Now).Equal(e.Now):
			absent = append(absent, node)
		case spegel.CoverageOf(&agent.Spec, m.Registry) == spegel.Unlisted:
			return optionalFact("likely cause", "spegel.mirroredRegistries does not list "+m.Registry, Pods)
		case spegel.CoverageOf(&agent.Spec, m.Registry) == spegel.Filtered:
			return optionalFact("likely cause", "spegel.registryFilters excludes "+m.Registry, Pods)
		}
	}
	return optionalFact("no Ready Spegel on", firstThree(absent), Pods)
}

// whyUnknown says what would give the check a verdict. It is empty if the check has one.
func (u mirrorUse) whyUnknown() string {
	if u.served || len(u.bypassed) > 0 {
		return ""
	}
	return fmt.Sprintf("no pull shows whether nodes use %s; `%s` tests it", cmp.Or(u.agents.Kind, "a mirror"), mirrorTest(dockerHub))
}

// nodesOf returns the nodes that bypass a mirror, or all if the evidence does not name them.
func (b bypass) nodesOf(all []corev1.Node) []corev1.Node {
	return lists.Filter(all, func(n corev1.Node) bool { return len(b.nodes) == 0 || b.nodes.Has(n.Name) })
}

// repair returns the fix for a mirror that some nodes bypass.
func (b bypass) repair(nodes []corev1.Node) (title string, change []string) {
	if len(b.nodes) > 0 {
		change = []string{comment("These nodes bypass the mirror: %s", prose.Few(sets.List(b.nodes), maxPatches))}
	}
	return fmt.Sprintf("make the nodes pull from %s through %s", b.Registry, b.Kind), append(change, mirrorSettings(b.Mirror, nodes)...)
}

// mirrorSettings returns the nodes' configuration for a mirror, and how to test it.
func mirrorSettings(m mirror.Mirror, nodes []corev1.Node) []string {
	if !m.ConfiguresAny(nodes) { // references that name a cache cannot bypass it
		return m.Settings(nodes)
	}
	return append(m.Settings(nodes), "# Then test it: "+mirrorTest(m.Registry))
}
