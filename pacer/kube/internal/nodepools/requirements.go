// Package nodepools finds the labels of a node that a Karpenter NodePool would create for a pod.
//
// It follows the rules in pkg/scheduling of Karpenter. It does not know which instance types a cloud offers, so it accepts
// every combination of values that the NodePool allows.
package nodepools

import (
	"maps"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
)

// Karpenter accepts these operators in addition to those of Kubernetes.
const (
	opGte corev1.NodeSelectorOperator = "Gte"
	opLte corev1.NodeSelectorOperator = "Lte"
)

// anyValue stands for a value that no requirement names. It is no valid label value, so no selector can exclude it.
const anyValue = "*"

// Requirements are the labels that new nodes may have.
type Requirements struct {
	byKey map[string]conditions
	// allowsAny says that nodes may also have any label that byKey does not mention.
	allowsAny bool
}

// New returns the requirements of a NodePool with those labels in its template.
func New(labels map[string]string, requirements []corev1.NodeSelectorRequirement) Requirements {
	return Requirements{byKey: conditionsByKey(labels, requirements)}
}

// Unknown returns the requirements of nodes of which nothing is known. They may have any labels.
func Unknown() Requirements { return Requirements{allowsAny: true} }

// Match is a node that satisfies both a NodePool and a pod.
type Match struct {
	// Labels has one of the possible values for each label.
	Labels map[string]string
	// Fixed are those of Labels that can have no other value.
	Fixed map[string]string
}

// Match returns a node for a pod with that node selector and required node affinity, which may be nil. The first term
// that can be satisfied counts.
func (r Requirements) Match(selector map[string]string, required *corev1.NodeSelector) (Match, bool) {
	if required == nil {
		return r.matchTerm(conditionsByKey(selector, nil))
	}
	for _, term := range required.NodeSelectorTerms {
		// An empty term selects no node. Fields select nodes by name, and a new node has none yet.
		if len(term.MatchExpressions) == 0 || len(term.MatchFields) > 0 {
			continue
		}
		if match, ok := r.matchTerm(conditionsByKey(selector, term.MatchExpressions)); ok {
			return match, true
		}
	}
	return Match{}, false
}

func (r Requirements) matchTerm(pod map[string]conditions) (Match, bool) {
	match := Match{Labels: map[string]string{}, Fixed: map[string]string{}}
	keys := slices.Concat(slices.Collect(maps.Keys(r.byKey)), slices.Collect(maps.Keys(pod)), []string{corev1.LabelOSStable, corev1.LabelArchStable})
	for _, key := range keys {
		all := slices.Concat(r.byKey[key], pod[key])
		values := r.possibleValues(key, all)
		switch {
		case len(values) == 0 && !all.allowAbsence():
			return Match{}, false
		case len(values) == 0, values[0] == anyValue && all.allowAbsence():
			continue
		}
		for _, name := range spellings(key) {
			match.Labels[name] = values[0]
			if len(values) == 1 && all.listValues() {
				match.Fixed[name] = values[0]
			}
		}
	}
	return match, true
}

// possibleValues returns values of a label that meet all conditions, the most likely first.
func (r Requirements) possibleValues(key string, all conditions) []string {
	var candidates []string
	switch {
	case key == corev1.LabelHostname:
		candidates = []string{anyValue} // a new node has a name that no pod knows
	case r.byKey[key] != nil, r.allowsAny, isWellKnown(key):
		candidates = slices.Concat(usualValues(key), []string{anyValue}, all.namedValues())
	}
	var values []string
	for _, value := range candidates {
		if all.allow(value) && !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	return values
}

// conditions are requirements on one label, all of which must be met.
type conditions []corev1.NodeSelectorRequirement

func conditionsByKey(labels map[string]string, requirements []corev1.NodeSelectorRequirement) map[string]conditions {
	byKey := map[string]conditions{}
	for key, value := range labels {
		key = normalKey(key)
		byKey[key] = append(byKey[key], corev1.NodeSelectorRequirement{Operator: corev1.NodeSelectorOpIn, Values: []string{value}})
	}
	for _, requirement := range requirements {
		key := normalKey(requirement.Key)
		byKey[key] = append(byKey[key], requirement)
	}
	return byKey
}

// namedValues returns the values that the conditions list, and those next to their bounds. If a number meets all
// conditions, one of these does: for Gt 4 and NotIn 5 it is 6.
func (all conditions) namedValues() []string {
	var values []string
	for _, c := range all {
		values = append(values, c.Values...)
		if c.Operator == corev1.NodeSelectorOpIn {
			continue
		}
		for _, value := range c.Values {
			if number, err := strconv.Atoi(value); err == nil {
				values = append(values, strconv.Itoa(number+1), strconv.Itoa(number-1))
			}
		}
	}
	return values
}

// listValues reports whether a condition lists all values that the label may have.
func (all conditions) listValues() bool {
	return slices.ContainsFunc(all, func(c corev1.NodeSelectorRequirement) bool { return c.Operator == corev1.NodeSelectorOpIn })
}

func (all conditions) allowAbsence() bool {
	return !slices.ContainsFunc(all, func(c corev1.NodeSelectorRequirement) bool {
		return c.Operator != corev1.NodeSelectorOpNotIn && c.Operator != corev1.NodeSelectorOpDoesNotExist
	})
}

func (all conditions) allow(value string) bool {
	return !slices.ContainsFunc(all, func(c corev1.NodeSelectorRequirement) bool { return !meets(value, c) })
}

func meets(value string, c corev1.NodeSelectorRequirement) bool {
	switch c.Operator {
	case corev1.NodeSelectorOpIn:
		return slices.Contains(c.Values, value)
	case corev1.NodeSelectorOpNotIn:
		return !slices.Contains(c.Values, value)
	case corev1.NodeSelectorOpExists:
		return true
	}
	number, err := strconv.Atoi(value)
	if err != nil || len(c.Values) != 1 {
		return false
	}
	bound, err := strconv.Atoi(c.Values[0])
	if err != nil {
		return false
	}
	switch c.Operator {
	case corev1.NodeSelectorOpGt:
		return number > bound
	case corev1.NodeSelectorOpLt:
		return number < bound
	case opGte:
		return number >= bound
	case opLte:
		return number <= bound
	}
	return false
}
