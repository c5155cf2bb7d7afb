package doctor

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// symptom groups failures: those with the same symptom make one finding.
type symptom struct {
	class    feedback.Class
	host     string
	kind     feedback.Kind
	part     feedback.Part
	cause    string
	subject  string
	provider string // who manages the workloads, if the user can do nothing
}

// symptomGroup has the failures of one finding.
type symptomGroup struct {
	symptom
	failures []failure
}

// groupBySymptom returns the failures in scope, the most frequent symptom first.
func (e *exam) groupBySymptom() []symptomGroup {
	bySymptom := map[symptom][]failure{}
	for _, f := range e.failures {
		fault := e.faultOf(f)
		s := symptom{class: f.Class, host: f.host, kind: f.KindAt(f.host), part: fault.Part, cause: fault.Cause, subject: f.subject(), provider: e.leftToProvider(f)}
		bySymptom[s] = append(bySymptom[s], f)
	}
	var groups []symptomGroup
	for s, failures := range bySymptom {
		groups = append(groups, symptomGroup{symptom: s, failures: failures})
	}
	slices.SortFunc(groups, func(a, b symptomGroup) int {
		return cmp.Or(cmp.Compare(len(b.failures), len(a.failures)), cmp.Compare(a.host, b.host), cmp.Compare(a.kind, b.kind),
			cmp.Compare(a.cause, b.cause), cmp.Compare(a.subject, b.subject), cmp.Compare(a.class, b.class), cmp.Compare(a.provider, b.provider))
	})
	return groups
}

// checkFailures reports the pulls that fail or failed with one of some classes.
func (e checks) checkFailures(classes []feedback.Class) {
	for _, g := range e.symptoms() {
		if slices.Contains(classes, g.class) {
			e.addFinding(e.describe(g.symptom, g.failures))
		}
	}
}

// checkDifferingNodes finds failures that only one kind of node has.
func (e checks) checkDifferingNodes() {
	for _, g := range e.symptoms() {
		if g.class != feedback.Throttled && !g.failures[0].neverPulls() { // a registry that throttles refuses the latest pulls, on any node
			e.compareNodes(g.host, g.failures)
		}
	}
}

// traits are differences between nodes that could explain failures, the likeliest first.
var traits = []func(*corev1.Node) string{
	func(n *corev1.Node) string {
		kind, v := parseRuntime(n.Status.NodeInfo.ContainerRuntimeVersion)
		return fmt.Sprintf("%s %d.%d", kind, v[0], v[1])
	},
	func(n *corev1.Node) string { return n.Status.NodeInfo.Architecture },
	func(n *corev1.Node) string { return n.Status.NodeInfo.OSImage },
	func(n *corev1.Node) string { return "kubelet " + n.Status.NodeInfo.KubeletVersion },
	func(n *corev1.Node) string { return "zone " + n.Labels[corev1.LabelTopologyZone] },
}

// compareNodes looks for a trait that all failing nodes share, and that no node with a successful pull has.
func (e checks) compareNodes(host string, failures []failure) {
	failing, fine := nodesOf(failures), e.nodesThatPulled(host, failures)
	if min(len(failing), len(fine)) < 2 || len(failing)+len(fine) < 7 {
		return // too few nodes: a trait separates 2 from 5 by chance in 1 of 21 cases
	}
	for _, trait := range traits {
		common, good := byFrequency(e.countNodes(failing, trait)), e.countNodes(fine, trait)
		if len(common) != 1 || good[common[0].Name] > 0 || len(good) == 0 {
			continue
		}
		others := lists.Map(byFrequency(good), func(c view.Counted) string { return fmt.Sprintf("%d with %s", c.Count, c.Name) })
		f := view.Finding{Registry: host, Severity: fail,
			Text: fmt.Sprintf("all %d nodes on which the pull fails have %s, while other nodes can pull the same image (%s)", common[0].Count, common[0].Name, firstThree(others)),
			Fix:  "find out how the failing nodes differ from the others. Until then, cordon them or use a node selector to keep pods on the other nodes"}
		setReach(&f, failures)
		e.addFinding(f)
		return
	}
}

// nodesThatPulled returns the nodes that pulled an image of the failures at their time, and have no failure
// themselves. Nodes that already had the image prove nothing.
func (e checks) nodesThatPulled(host string, failures []failure) sets.Set[string] {
	images := sets.New(lists.Map(failures, func(f failure) core.Image { return f.image })...)
	hadImage, fine := e.podsWithoutPull(), sets.New[string]()
	for _, p := range e.waveOf(host, failures).pods {
		if !hadImage.Has(podKey{p.Namespace, p.Name}) && images.HasAny(e.imagesServed(p)...) {
			fine.Insert(p.Spec.NodeName)
		}
	}
	return fine.Difference(nodesOf(failures))
}

// describe makes the finding for all failures with a symptom.
func (e checks) describe(s symptom, failures []failure) view.Finding {
	evidence := e.evidenceOf(failures[0])
	fault := e.faultOf(failures[0])
	f := view.Finding{Severity: warn, Class: string(s.class), Registry: s.host, Fault: string(s.part), Fix: fault.Remedy}
	messages := lists.Map(failures, func(f failure) kubeletMessage { return f.kubeletMessage })
	f.Facts = kubeletSays(messages, func(message string) string { return decidingCause(message, s.host) })
	if failures[0].failedSignatureCheck() { // the end of such an error may only say "not found"
		f.Facts = kubeletSays(messages, firstCause)
	}
	if also := failures[0].Also; also != "" {
		f.Facts = append(f.Facts, optionalFact("another try", fmt.Sprintf("failed as %s, with other credentials or through a mirror, and got no further", also), failures[0].source)...)
	}
	f.Text = s.subject + ": " + fault.Cause
	setReach(&f, failures)
	othersMatter := slices.Contains([]feedback.Part{feedback.AtRegistry, feedback.AtLogin, feedback.Unclear}, s.part)
	switch {
	case failures[0].neverPulls():
		f.Registry = ""
	case failures[0].ofSandbox():
		f.Facts = append(f.Facts, optionalFact("sandbox image", string(failures[0].image), Events)...)
	case othersMatter && evidence.Images > 1:
		f.Text = evidence.Tell(fault)
	case othersMatter:
		f.Facts = append(f.Facts, optionalFact("beside", evidence.String(), Pods)...)
	}
	if f.Now {
		f.Severity = fail
	}
	switch s.class {
	case feedback.Throttled:
		e.describeThrottling(&f, s, failures)
	case feedback.KubeletQPS:
		f.Limiter = "kubelet"
		f.Facts = append(f.Facts, optionalFact("limit", e.kubeletLimits(failures), Kubelets)...)
		f.Fix = e.kubeletAdvice(sets.List(nodesOf(failures)), f.Fix, avoidKubeletLimit(failures))
	case feedback.Localhost:
		f.Facts = append(f.Facts, e.unreadyAgentFacts(failures)...)
	case feedback.WrongPlatform:
		platforms := e.countNodes(nodesOf(failures), func(n *corev1.Node) string {
			return n.Status.NodeInfo.OperatingSystem + "/" + n.Status.NodeInfo.Architecture
		})
		f.Facts = append(f.Facts, optionalFact("nodes", frequencies(platforms), Nodes)...)
	case feedback.Auth, feedback.NoLogin, feedback.NotFound:
		f.Facts = append(f.Facts, secretFacts(failures)...)
	}
	e.adviseOnLastCopies(&f, failures)
	e.adviseOnLateCopies(&f, failures)
	f.Facts = append(f.Facts, e.blockedRunFacts(failures)...)
	if failures[0].lacksError() {
		f.Facts = append(f.Facts, optionalFact(factUnknownCause, "without the error, a rate limit cannot be ruled out", Pods)...)
	}
	if nodes := nodesOf(failures); len(nodes) > 0 && (s.part == feedback.AtNode || failures[0].ofSandbox()) {
		f.Facts = append(f.Facts, optionalFact("where", "on "+prose.Few(sets.List(nodes), 10), Pods)...)
	}
	f.Facts = append(f.Facts, optionalFact("outcome", outcomeOf(failures), Events)...)
	if s.provider != "" {
		describeAsProviders(&f, s.provider)
	}
	return f
}

// outcomeOf says how some failures ended. It is empty unless all of their pods have the image now.
func outcomeOf(failures []failure) string {
	switch {
	case slices.ContainsFunc(failures, func(f failure) bool { return !f.healed }):
		return ""
	case slices.ContainsFunc(failures, func(f failure) bool { return f.tries > 1 }):
		return "later retries succeeded"
	}
	return "one retry ended it, so it matters only if it happens again"
}

// kubeletLimits returns the limit in the configuration of a failing node's kubelet. It is empty if none was read.
func (e checks) kubeletLimits(failures []failure) string {
	for _, f := range failures {
		if k := e.Kubelets[f.node]; k.RegistryPullQPS != nil { // kubelet 1.37 has a burst of 10 by default
			return fmt.Sprintf("registryPullQPS %d, registryBurst %d on %s", *k.RegistryPullQPS, ptr.Deref(k.RegistryBurst, 10), f.node)
		}
	}
	return ""
}
