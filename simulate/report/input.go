package report

import (
	"slices"
	"strings"
)

// Input accounts for the manifests that `plan` has read. Each object is in exactly one of the lists, and so is each file or
// directory that gave no object of its own.
type Input struct {
	// Counted lists what the simulation has.
	Counted []InputEntry `json:"counted"`
	// NoPull lists what is known to cause no pull, and what is accepted and not partly counted.
	NoPull []InputEntry `json:"noPull"`
	// NotCounted lists all the rest, including objects of which only a part is counted. The pulls succeed only if it is empty.
	NotCounted []InputEntry `json:"notCounted"`
}

// InputEntry is one part of the input.
type InputEntry struct {
	// Source is a path, "-" for standard input, or the directory or object that it was rendered from. It is absent for something
	// that only the simulation shows, such as pods that fit on no node.
	Source string `json:"source,omitempty"`
	// Line is the line in which it begins. It is absent for a whole file, and for rendered manifests.
	Line int `json:"line,omitempty"`
	// Name is the kind and name of an object, as in Deployment/api, or what a file belongs to or refers to. --accept takes the name,
	// or else the source.
	Name string `json:"name,omitempty"`
	// Namespace is the object's namespace, if it is known.
	Namespace string `json:"namespace,omitempty"`
	// Reason says why it is in this list. Its wording may change.
	Reason string `json:"reason,omitempty"`
	// Code is that of the assumption under which it is not counted.
	Code string `json:"code,omitempty"`
	// Accepted is true if it is in this list only because --accept names it.
	Accepted bool `json:"accepted,omitempty"`
	// Command is a shell command that counts it, if there is one.
	Command string `json:"command,omitempty"`
}

// Coverage says what a verdict is about.
type Coverage struct {
	Workloads int
	// Input names the paths that were read, or the cluster.
	Input string
	// Grown has the node pools of a cluster that get more nodes.
	Grown []string
}

const maxNamedPools = 5

// sentence is empty without a Coverage.
func (c *Coverage) sentence() string {
	if c == nil || c.Workloads == 0 {
		return ""
	}
	text := "This covers " + countOf(int64(c.Workloads), "workload") + " from " + c.Input
	switch grown := len(c.Grown); {
	case grown == 1:
		text += ", whose node pool " + c.Grown[0] + " grows"
	case grown > maxNamedPools:
		text += ", whose " + countOf(int64(grown), "node pool") + " grow"
	case grown > 1:
		text += ", whose node pools " + strings.Join(c.Grown[:grown-1], ", ") + " and " + c.Grown[grown-1] + " grow"
	}
	return text + "."
}

// The codes of the assumptions that narrow the question.
const (
	// AcceptedOmissions has the parts of the input that the user has accepted to be missing.
	AcceptedOmissions = "AcceptedOmissions"
	// AcceptedAssumptions has the codes of other assumptions, which then do not forbid an all-clear.
	AcceptedAssumptions = "AcceptedAssumptions"
)

// WithAccepted returns assumptions in which those that are accepted are LeftOut instead of NotCounted. They must be sorted by
// weight, and stay so.
func WithAccepted(all []Assumption) []Assumption {
	i := slices.IndexFunc(all, func(a Assumption) bool { return a.Code == AcceptedAssumptions })
	if i < 0 {
		return all
	}
	var missing, rest []Assumption
	for _, a := range all {
		if a.Weight == NotCounted && !slices.Contains(all[i].Objects, a.Code) {
			missing = append(missing, a)
			continue
		}
		if a.Weight == NotCounted {
			a.Weight = LeftOut
		}
		rest = append(rest, a)
	}
	return append(missing, rest...)
}

// HasAccepted reports whether the user has accepted that something is not counted.
func (r Result) HasAccepted() bool {
	return slices.ContainsFunc(r.Assumptions, func(a Assumption) bool { return a.Code == AcceptedOmissions || a.Code == AcceptedAssumptions })
}

// narrowed adds to a verdict in words what the user has accepted, because it is about the rest only.
func (r Result) narrowed(sentences []string) []string {
	const room = 200
	var first []string
	for _, a := range r.Assumptions {
		if a.Code == AcceptedOmissions || a.Code == AcceptedAssumptions {
			first = append(first, a.Sentence(room))
		}
	}
	if r.finds(CannotTell) { // the margin comes first, because there is no verdict to qualify
		return append(sentences, first...)
	}
	return append(first, sentences...)
}
