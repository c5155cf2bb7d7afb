package scenario

import (
	"cmp"
	"slices"
)

// Assumption is something that the scenario lacks, or that its author had to assume. It does not change the simulation.
type Assumption struct {
	// Code identifies the kind of assumption for programs, such as UnrenderedCharts. The codes that `simulate import` writes
	// do not change.
	Code string `json:"code"`
	// Weight says how far the result may be off. NotCounted means that workloads or images are missing, so the result cannot
	// show that the pulls succeed. LeftOut means that a setting is not simulated. Assumed means that a value is a guess.
	Weight Weight `json:"weight" want:"NotCounted, LeftOut, Assumed"`
	// Message is a complete sentence for the reader of the result. It makes sense without the list of objects.
	Message string `json:"message"`
	// Objects lists the workloads, images, registries or files that the assumption is about. It can be long.
	Objects []string `json:"objects,omitempty"`
	// Action is a sentence that says how to replace the assumption with facts.
	Action string `json:"action,omitempty"`
	// Command is a shell command that carries out the action. It is shown, and never run.
	Command string `json:"command,omitempty"`
}

// Weight says how far an assumption may put a result off.
type Weight string

// The weights, the heaviest first.
const (
	// NotCounted is for workloads and images that pull but are not in the scenario. It forbids an all-clear.
	NotCounted Weight = "NotCounted"
	// LeftOut is for a setting that may change pulls or waits, and that the scenario does not express.
	LeftOut Weight = "LeftOut"
	// Assumed is for a value that the source of the scenario does not give.
	Assumed Weight = "Assumed"
)

// ByWeight returns assumptions with the heaviest first. Those of one weight keep their order.
func ByWeight(assumptions []Assumption) []Assumption {
	order := []Weight{NotCounted, LeftOut, Assumed}
	return slices.SortedStableFunc(slices.Values(assumptions), func(a, b Assumption) int {
		return cmp.Compare(slices.Index(order, a.Weight), slices.Index(order, b.Weight))
	})
}

func (a *Assumption) check(d *decoder, path string) {
	d.require(isName(a.Code), path+".code", "is %q, want a word such as ImageSize", a.Code)
	d.require(a.Message != "", path+".message", "is empty, want a sentence")
}
