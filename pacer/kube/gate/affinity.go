package gate

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// MaxHostnames is how many nodes one affinity term lists at most: the API server limits the size of an object.
const MaxHostnames = 50

// The weights of the preferred terms that a release adds.
const (
	// heaviest is the most that the API server allows. Only the term of [standIn] has it.
	heaviest    = 100
	firstChoice = heaviest - 1
	// secondChoice is for the nodes that a pod goes to if it does not fit on the first. The scheduler compares only nodes
	// where it fits, so any weight does that. With equal weights, an empty one would take the third pod away from the first.
	secondChoice = 5
)

// noNode is a name that no node has. It does not mention Pace, because the affinity of a running pod cannot be changed, and
// so outlives an uninstallation.
const noNode = "no-such-node.invalid"

// place adds the nodes of a release to a pod's node affinity, and returns how many terms it added. None of them is a
// required one: that would stay on the running pod, and keep autoscalers from replacing its node.
func place(p *corev1.Pod, l ReleaseOptions) int {
	// The pod gets a list of its own: a client reads the API server's answer into it.
	names := slices.Clone(l.Hostnames[:min(len(l.Hostnames), MaxHostnames)])
	if len(names)+len(l.Excluded) == 0 {
		return 0
	}
	p.Spec.Affinity = cmp.Or(p.Spec.Affinity, &corev1.Affinity{})
	affinity := cmp.Or(p.Spec.Affinity.NodeAffinity, &corev1.NodeAffinity{})
	p.Spec.Affinity.NodeAffinity = affinity
	ours := []corev1.PreferredSchedulingTerm{prefer(corev1.NodeSelectorOpIn, names)}
	if len(l.Excluded) > 0 {
		ours[0] = prefer(corev1.NodeSelectorOpNotIn, slices.Clone(l.Excluded))
	} else if l.First && len(names) > 1 {
		ours[0].Weight = secondChoice
		ours = append(ours, prefer(corev1.NodeSelectorOpIn, names[:1:1]))
	}
	theirs := affinity.PreferredDuringSchedulingIgnoredDuringExecution
	ours = slices.Insert(ours, 0, standIn(theirs))
	affinity.PreferredDuringSchedulingIgnoredDuringExecution = slices.Concat(theirs, ours)
	return len(ours)
}

// standIn returns a term that hides our hostnames from Karpenter, and changes nothing for the scheduler.
//
// Karpenter treats the expressions of a pod's heaviest preferred term as required. No new node has one of our hostnames, and
// before Karpenter drops such a term, it drops the user's alternative required terms and soft pod anti-affinity. So this term
// is the heaviest, and repeats what Karpenter would read without us: the user's heaviest term, if there is one. Its field
// matches no node, so the scheduler gives it no points. Karpenter does not read the fields of preferred terms.
func standIn(theirs []corev1.PreferredSchedulingTerm) corev1.PreferredSchedulingTerm {
	term := corev1.PreferredSchedulingTerm{Weight: heaviest}
	if len(theirs) > 0 {
		top := slices.MaxFunc(theirs, func(a, b corev1.PreferredSchedulingTerm) int { return cmp.Compare(a.Weight, b.Weight) })
		term.Preference = *top.Preference.DeepCopy()
	}
	term.Preference.MatchFields = []corev1.NodeSelectorRequirement{
		{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{noNode}},
	}
	return term
}

// isOurTerm reports whether a preferred term looks like one that a release adds. Somebody may have edited the manifest.
func isOurTerm(term corev1.NodeSelectorTerm) bool {
	if len(term.MatchFields) == 1 {
		return slices.Equal(term.MatchFields[0].Values, []string{noNode})
	}
	return len(term.MatchExpressions) == 1 && namesHosts(term.MatchExpressions[0])
}

// MayNominate reports whether a pod can be nominated for a node without harm. A pod that never preempts others cannot: if no
// node has capacity for it, the scheduler leaves the nomination, and Karpenter then adds no node.
func MayNominate(p *corev1.Pod) bool {
	return p.Spec.PreemptionPolicy == nil || *p.Spec.PreemptionPolicy != corev1.PreemptNever
}

// Nominate names the node that the scheduler tries first, whatever a pod prefers and however large the cluster is. If the
// pod does not fit there, it may go to any other. Nominate returns false unless [MayNominate] allows it.
func Nominate(p *corev1.Pod, node string) bool {
	if !MayNominate(p) {
		return false
	}
	p.Status.NominatedNodeName = node
	return true
}

func prefer(operator corev1.NodeSelectorOperator, names []string) corev1.PreferredSchedulingTerm {
	return corev1.PreferredSchedulingTerm{Weight: firstChoice, Preference: corev1.NodeSelectorTerm{
		MatchExpressions: []corev1.NodeSelectorRequirement{{Key: corev1.LabelHostname, Operator: operator, Values: names}}}}
}

func namesHosts(r corev1.NodeSelectorRequirement) bool {
	return r.Key == corev1.LabelHostname && (r.Operator == corev1.NodeSelectorOpIn || r.Operator == corev1.NodeSelectorOpNotIn)
}

// Affinity returns the affinity that a pod's user wrote, without what a release added.
func Affinity(p *corev1.Pod) *corev1.Affinity {
	if p.Spec.Affinity == nil || p.Spec.Affinity.NodeAffinity == nil {
		return p.Spec.Affinity
	}
	mark := releaseMark(p)
	if mark.Preferred == 0 {
		return p.Spec.Affinity
	}
	theirs := *p.Spec.Affinity
	nodes := theirs.NodeAffinity.DeepCopy()
	preferred := nodes.PreferredDuringSchedulingIgnoredDuringExecution
	for range mark.Preferred {
		if last := len(preferred) - 1; last >= 0 && isOurTerm(preferred[last].Preference) {
			preferred = preferred[:last]
		}
	}
	nodes.PreferredDuringSchedulingIgnoredDuringExecution = append([]corev1.PreferredSchedulingTerm(nil), preferred...)
	theirs.NodeAffinity = nodes
	return &theirs
}
