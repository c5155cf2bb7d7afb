package kube

import (
	"slices"
)

// maxWideSelectors is how many selectors of one namespace count pods in others. Each is compared with every group of the
// cluster, so a tenant with thousands could slow the controller for all.
const maxWideSelectors = 32

// separationState stores the selectors that rules of pods have.
type separationState struct {
	local, wide Index[string, string, *podSelector] // by the namespace of the rule, and by name
	users       map[string]int                      // by name
}

func newSeparationState() *separationState {
	return &separationState{local: Index[string, string, *podSelector]{}, wide: Index[string, string, *podSelector]{}, users: map[string]int{}}
}

// use counts one more user of each selector of some pods, or one less if delta is -1. It returns the selectors that came or went.
func (s *separationState) use(p *separatedPods, delta int) (changed []*podSelector) {
	for _, selector := range p.selectors {
		users := s.users[selector.name] + delta
		note(s.users, selector.name, users, users > 0)
		index := s.local
		if selector.isWide() {
			index = s.wide
		}
		_, known := index[selector.namespace][selector.name]
		isFull := selector.isWide() && len(index[selector.namespace]) >= maxWideSelectors
		if known != (users > 0) && (known || !isFull) {
			index.Note(selector.namespace, selector.name, selector, users > 0)
			changed = append(changed, selector)
		}
	}
	return changed
}

// countedAs returns [engine.Group.CountedAs] for some pods.
func (s *separationState) countedAs(p *separatedPods, namespaceLabels map[string]string) []string {
	names := slices.Clone(p.ports)
	add := func(selectors map[string]*podSelector) {
		for name, selector := range selectors {
			if selector.selects(p, namespaceLabels) {
				names = append(names, name)
			}
		}
	}
	add(s.local[p.namespace])
	for _, selectors := range s.wide {
		add(selectors)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
