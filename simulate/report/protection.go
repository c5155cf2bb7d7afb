package report

import (
	"slices"
)

// Protection says whether Pace keeps the old pods of a workload that deletes first, until their replacements can pull.
type Protection struct {
	// Workload is the name of the workload.
	Workload string `json:"workload"`
	// Protected is true if Pace keeps the old pods whatever makes the pull fail.
	Protected bool `json:"protected"`
	// Reason is the first [reason why not](deletions.md#who-is-protected).
	Reason string `json:"reason,omitempty"`
	// Message says the same in words.
	Message string `json:"message"`
	// Remedy is the step that removes this reason. It is absent if there is none.
	Remedy string `json:"remedy,omitempty"`
}

// ProtectionGroup is the workloads that have the same protection.
type ProtectionGroup struct {
	First     Protection
	Workloads []string
}

// Sentences names at most so many of the workloads, with their protection and the remedy.
func (g ProtectionGroup) Sentences(most int) string {
	verb := " is "
	if len(g.Workloads) > 1 {
		verb = " are "
	}
	text := few(g.Workloads, most) + verb + g.First.Message + "."
	if g.First.Remedy != "" {
		text += " To change that, " + g.First.Remedy + "."
	}
	return text
}

// GroupProtections keeps the order in which each protection first appears.
func GroupProtections(all []Protection) (groups []ProtectionGroup) {
	for _, p := range all {
		i := slices.IndexFunc(groups, func(g ProtectionGroup) bool { return g.First.Message == p.Message })
		if i < 0 {
			i = len(groups)
			groups = append(groups, ProtectionGroup{First: p})
		}
		groups[i].Workloads = append(groups[i].Workloads, p.Workload)
	}
	return groups
}

// protections returns the protection of some workloads, as far as they delete first.
func (all downtimes) protections() (out []Protection) {
	for _, d := range all {
		if d.Protection.Message != "" {
			out = append(out, d.Protection)
		}
	}
	return out
}
