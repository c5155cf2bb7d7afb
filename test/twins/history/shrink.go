package history

import "slices"

// Shrink returns a history without the steps, traits and replicas that a failure does not need. It tries each change once, because
// an attempt takes minutes on a real cluster.
func Shrink(h History, fails func(History) bool) History {
	try := func(change func(*History)) bool {
		smaller := h
		smaller.Traits = slices.Clone(h.Traits)
		smaller.Steps = slices.Clone(h.Steps)
		change(&smaller)
		if smaller.String() == h.String() || smaller.Validate() != nil || !fails(smaller) {
			return false
		}
		h = smaller
		return true
	}
	for i := len(h.Steps) - 1; i >= 0; i-- {
		try(func(h *History) { h.dropStep(i) })
	}
	for i := len(h.Traits) - 1; i >= 0; i-- {
		try(func(h *History) { h.Traits = slices.Delete(h.Traits, i, i+1) })
	}
	try(func(h *History) { h.Stop = 0 })
	try(func(h *History) { h.Others = 0 })
	try(func(h *History) { h.Limit = Limit{} })
	for replicas := 1; replicas < h.Replicas; replicas *= 2 {
		if try(func(h *History) { h.Replicas = replicas }) {
			break
		}
	}
	return h
}

// dropStep removes a step, and keeps the times between the others.
func (h *History) dropStep(i int) {
	if i > 0 {
		h.Steps[i-1].Wait += h.Steps[i].Wait
	}
	h.Steps = slices.Delete(h.Steps, i, i+1)
}
