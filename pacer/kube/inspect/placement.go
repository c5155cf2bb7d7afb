package inspect

import (
	"cmp"
	"slices"
	"strings"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	resourcehelper "k8s.io/component-helpers/resource"
	schedcorev1 "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// Constraints decide on which nodes the scheduler may put a pod. Pods with the same constraints
// share a pool.
type Constraints struct {
	NodeSelector map[string]string    `json:"nodeSelector,omitempty"`
	Required     *corev1.NodeSelector `json:"required,omitempty"`
	Tolerations  []corev1.Toleration  `json:"tolerations,omitempty"`
}

// ConstraintsOf returns the constraints of a pod. If its affinity names a single node, as for a
// DaemonSet pod, it returns that node apart, so that all pods of a DaemonSet have the same
// constraints.
func ConstraintsOf(spec *corev1.PodSpec) (Constraints, core.NodeID) {
	c := Constraints{NodeSelector: spec.NodeSelector, Tolerations: slices.Clone(spec.Tolerations)}
	for i := range c.Tolerations {
		c.Tolerations[i].TolerationSeconds = nil
	}
	slices.SortFunc(c.Tolerations, func(a, b corev1.Toleration) int {
		return slices.Compare([]string{a.Key, string(a.Operator), a.Value, string(a.Effect)},
			[]string{b.Key, string(b.Operator), b.Value, string(b.Effect)})
	})
	if spec.Affinity != nil && spec.Affinity.NodeAffinity != nil {
		c.Required = spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	}
	target := targetNode(c.Required)
	if target != "" {
		c.Required = nil
	}
	return c, target
}

// targetNode returns the only node that a selector allows by name, or nothing.
func targetNode(s *corev1.NodeSelector) core.NodeID {
	target := ""
	for _, term := range ptr.Deref(s, corev1.NodeSelector{}).NodeSelectorTerms {
		i := slices.IndexFunc(term.MatchFields, func(r corev1.NodeSelectorRequirement) bool {
			return r.Key == metav1.ObjectNameField && r.Operator == corev1.NodeSelectorOpIn && len(r.Values) == 1
		})
		if i < 0 || (target != "" && target != term.MatchFields[i].Values[0]) {
			return ""
		}
		target = term.MatchFields[i].Values[0]
	}
	return core.NodeID(target)
}

// TargetOf returns the node that a pod is on, or the only one that it may go to. Empty: it may go
// to several.
func TargetOf(p *corev1.Pod) string {
	_, target := ConstraintsOf(&p.Spec)
	return cmp.Or(p.Spec.NodeName, string(target))
}

// Fits reports whether the scheduler may put a pod on the node. Taints that go when the node is
// ready do not count.
func (c Constraints) Fits(n *corev1.Node) bool { return c.Matcher()(n) }

// Matcher returns fits as a function, for many nodes in a row.
func (c Constraints) Matcher() func(*corev1.Node) bool {
	accessTo := c.Access()
	return func(n *corev1.Node) bool { return accessTo(n) == engine.NodeOpen }
}

// Access returns a function that applies the scheduler's filters NodeAffinity, NodeUnschedulable and TaintToleration.
func (c Constraints) Access() func(*corev1.Node) engine.NodeAccess {
	affinity := &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: c.Required}}
	required := nodeaffinity.NewRequiredNodeAffinity(c.NodeSelector, affinity)
	return func(n *corev1.Node) engine.NodeAccess {
		if ok, err := required.Match(n); err != nil || !ok {
			return engine.NodeNotSelected
		}
		taints := n.Spec.Taints
		if n.Spec.Unschedulable {
			taints = append(slices.Clone(taints), corev1.Taint{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule})
		}
		_, refused := schedcorev1.FindMatchingUntoleratedTaint(logr.Discard(), taints, c.Tolerations, Repels, true)
		switch {
		case !refused:
			return engine.NodeOpen
		case n.Labels[corev1.LabelHostname] == "": // the scheduler counts no node without the topology key for a skew
			return engine.NodeNotSelected
		}
		return engine.NodeClosed
	}
}

// Discourages reports whether a node has a PreferNoSchedule taint that the pods do not tolerate.
func (c Constraints) Discourages(n *corev1.Node) bool {
	soft := func(t *corev1.Taint) bool { return t.Effect == corev1.TaintEffectPreferNoSchedule }
	_, found := schedcorev1.FindMatchingUntoleratedTaint(logr.Discard(), n.Spec.Taints, c.Tolerations, soft, true)
	return found
}

func Repels(t *corev1.Taint) bool {
	return t.Effect != corev1.TaintEffectPreferNoSchedule && !isStartupTaint(t.Key)
}

// ToleratesHold reports whether pods go to nodes that we hold, as those do that tolerate every
// taint.
func ToleratesHold(spec *corev1.PodSpec) bool {
	hold := corev1.Taint{Key: v1alpha1.Taint, Effect: corev1.TaintEffectNoSchedule}
	return schedcorev1.TolerationsTolerateTaint(logr.Discard(), spec.Tolerations, &hold, true)
}

// PodTakes returns what the scheduler counts for a pod. While the pod is resized in place, that is the larger of what its
// spec and its status request.
func PodTakes(p *corev1.Pod) engine.Spare {
	requests := resourcehelper.PodRequests(p, resourcehelper.PodResourcesOptions{UseStatusResources: true})
	return engine.Spare{Pods: 1, Size: AmountOf(requests).Size}
}

// IsResizing reports whether a container has other requests than its spec asks for.
func IsResizing(p *corev1.Pod) bool {
	differs := false
	EachContainer(p, func(c *corev1.Container, s *corev1.ContainerStatus) {
		if s != nil && s.Resources != nil && AmountOf(s.Resources.Requests) != AmountOf(c.Resources.Requests) {
			differs = true
		}
	})
	return differs
}

// SpareOf returns what a node gives to further pods now, if left is free there. It is nothing while
// the scheduler puts no pods on the node.
func SpareOf(n *corev1.Node, left engine.Spare) engine.Spare {
	spare := engine.Spare{Node: core.NodeID(n.Name)}
	if left.Pods > 0 && IsOpen(n) {
		spare.Pods, spare.MilliCPU, spare.Memory = left.Pods, max(0, left.MilliCPU), max(0, left.Memory)
	}
	return spare
}

func FitsNode(spec *corev1.PodSpec, node *corev1.Node) bool {
	c, target := ConstraintsOf(spec)
	named := []string{"", node.Name}
	return slices.Contains(named, spec.NodeName) && slices.Contains(named, string(target)) && c.Fits(node)
}

// SelectsNode reports whether the selectors of a pod match a node, whatever its taints and its capacity. A DaemonSet leaves its pod on
// such a node, and replaces it once a taint such as that of a reboot has gone.
func SelectsNode(spec *corev1.PodSpec, node *corev1.Node) bool {
	matches, err := nodeaffinity.NewRequiredNodeAffinity(spec.NodeSelector, spec.Affinity).Match(node)
	return err == nil && matches
}

// ConditionTolerations returns a pod's tolerations for conditions of nodes. A DaemonSet's controller adds several.
func ConditionTolerations(pod *corev1.Pod) []corev1.Toleration {
	return slices.DeleteFunc(slices.Clone(pod.Spec.Tolerations), func(t corev1.Toleration) bool {
		return !strings.HasPrefix(t.Key, "node.kubernetes.io/")
	})
}
