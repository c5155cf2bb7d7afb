package report

import (
	"slices"
	"strings"
)

// Assumption is something that a result lacks or takes for granted.
type Assumption struct {
	// Code identifies the kind of assumption, such as UnrenderedCharts.
	Code string `json:"code"`
	// Weight is NotCounted if workloads or images are missing, LeftOut if a setting is not simulated, or Assumed if a value
	// is a guess.
	Weight Weight `json:"weight"`
	// Message says in a sentence what is missing or assumed.
	Message string `json:"message"`
	// Objects lists the workloads, images, registries or files that the assumption is about.
	Objects []string `json:"objects,omitempty"`
	// Action says how to replace the assumption with facts.
	Action string `json:"action,omitempty"`
	// Command is a shell command that carries out the action.
	Command string `json:"command,omitempty"`
	// Remedy names the remedy that makes the assumption. It is absent for assumptions of the scenario itself.
	Remedy string `json:"remedy,omitempty"`
}

// Weight says how far an assumption may put a result off.
type Weight string

// The weights, the heaviest first. They are spelled as in a scenario.
const (
	NotCounted Weight = "NotCounted"
	LeftOut    Weight = "LeftOut"
	Assumed    Weight = "Assumed"
)

// Label returns the weight in words.
func (w Weight) Label() string {
	switch w {
	case NotCounted:
		return "not counted"
	case LeftOut:
		return "left out"
	}
	return "assumed"
}

// Sentence returns the message, with its first objects in parentheses: as many as fit into a number of characters, and at
// least one.
func (a Assumption) Sentence(room int) string {
	if len(a.Objects) == 0 {
		return a.Message
	}
	named := a.ObjectsIn(room)
	names := strings.Join(a.Objects[:named], ", ")
	if named < len(a.Objects) {
		names += " and others"
	}
	return strings.TrimSuffix(a.Message, ".") + " (" + names + ")."
}

// ObjectsIn returns how many objects [Assumption.Sentence] names.
func (a Assumption) ObjectsIn(room int) int {
	for i, name := range a.Objects {
		if room -= len(name) + len(", "); room < 0 {
			return max(i, 1)
		}
	}
	return len(a.Objects)
}

// few returns the first names, and counts the others.
func few(names []string, most int) string {
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return strings.Join(names[:most], ", ") + " and " + Grouped(int64(len(names)-most)) + " more"
}

// Missing returns the assumptions that forbid an all-clear.
func (r Result) Missing() []Assumption {
	return slices.DeleteFunc(slices.Clone(r.Assumptions), func(a Assumption) bool { return a.Weight != NotCounted })
}

func (r Result) isIncomplete() bool { return len(r.Missing()) > 0 }

// MayLackPulls reports whether anything is not counted but pods that fit on no node, which pull nothing.
func (r Result) MayLackPulls() bool {
	return slices.ContainsFunc(r.Missing(), func(a Assumption) bool { return a.Code != "UnschedulablePods" })
}
