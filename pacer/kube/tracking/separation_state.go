package tracking

import (
	"slices"

	"github.com/pullpace/pace/pacer/kube/inspect"
)

// maxWideSelectors is how many selectors of one namespace count pods in others. Each is compared with every group of the
// cluster, so a tenant with thousands could slow the controller for all.
const maxWideSelectors = 32

// separationState stores the selectors that rules of pods have.
type separationState struct {
	local, wide inspect.Index[string, string, *inspect.PodSelector] // by the namespace of the rule, and by name
	users       map[string]int                                      // by name
}

func newSeparationState() *separationState {
	return &separationState{local: inspect.Index[string, string, *inspect.PodSelector]{}, wide: inspect.Index[string, string, *inspect.PodSelector]{}, users: map[string]int{}}
}

// use counts one more user of each selector of some pods, or one less if delta is -1. It returns the selectors that came or went.
func (s *separationState) use(p *inspect.SeparatedPods, delta int) (changed []*inspect.PodSelector) {
	for _, selector := range p.Selectors {
		users := s.users[selector.Name] + delta
		note(s.users, selector.Name, users, users > 0)
		index := s.local
		if selector.IsWide() {
			index = s.wide
		}
		_, known := index[selector.Namespace][selector.Name]
		isFull := selector.IsWide() && len(index[selector.Namespace]) >= maxWideSelectors
		if known != (users > 0) && (known || !isFull) {
			index.Note(selector.Namespace, selector.Name, selector, users > 0)
			changed = append(changed, selector)
		}
	}
	return changed
}

// countedAs returns [engine.Group.CountedAs] for some pods.
func (s *separationState) countedAs(p *inspect.SeparatedPods, namespaceLabels map[string]string) []string {
	names := slices.Clone(p.Ports)
	add := func(selectors map[string]*inspect.PodSelector) {
		for name, selector := range selectors {
			if selector.Selects(p, namespaceLabels) {
				names = append(names, name)
			}
		}
	}
	add(s.local[p.Namespace])
	for _, selectors := range s.wide {
		add(selectors)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
