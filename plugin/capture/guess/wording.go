package guess

// Wording is how an answer tells of one kind of guess. A %s stands for its subjects, or for their number with the Noun.
type Wording struct {
	Code Code
	Noun string
	// Question continues "That depends on".
	Question string
	// IfLow and IfHigh follow the flag that settles the question.
	IfLow  string
	IfHigh string
	// Low and High are the messages of the assumption.
	Low  string
	High string
}

// Message returns the message of a side.
func (w Wording) Message(side Side) string {
	if side == Low {
		return w.Low
	}
	return w.High
}

// WordingOf returns the wording of a code. It is zero if no guess has that code.
func WordingOf(code Code) Wording {
	for _, w := range Wordings() {
		if w.Code == code {
			return w
		}
	}
	return Wording{}
}

// Wordings returns all kinds of guesses.
func Wordings() []Wording {
	return []Wording{{
		Code:     RepositoryMirror,
		Noun:     "place",
		Question: "whether the nodes use the mirror that is set up in %s",
		IfLow:    "if they do",
		IfHigh:   "if they do not",
		Low:      "As with --mirror, the nodes are assumed to use the mirror that is set up in %s.",
		High:     "A mirror is set up in %s, but is not counted without --mirror.",
	}, {
		Code:     RepositoryLogin,
		Noun:     "place",
		Question: "whether the pulls use the credentials that are set up in %s",
		IfLow:    "for a paid plan",
		IfHigh:   "if they are anonymous",
		Low:      "As with --login=paid, the pulls are assumed to use the credentials that are set up in %s.",
		High:     "Credentials are set up in %s, but are not counted without --login.",
	}, {
		Code:     NodeSelectors,
		Noun:     "workload",
		Question: "whether the nodes match the node selector of %s",
		IfLow:    "if they do not",
		IfHigh:   "if they do",
		Low:      "No node is assumed to match the node selector or affinity of %s.",
		High:     "All nodes are assumed to match the node selector or affinity of %s.",
	}, {
		Code:     Namesakes,
		Noun:     "workload",
		Question: "whether workloads of one name run side by side (%s)",
		IfLow:    "if they are copies",
		IfHigh:   "if each has its own namespace",
		Low:      "The scenario leaves out %s with a duplicate name and no namespace.",
		High:     "Separate namespaces are assumed for %s with a duplicate name and no namespace.",
	}, {
		Code:     AutoscalerMaximum,
		Noun:     "workload",
		Question: "whether an autoscaler takes %s to its maximum",
		IfLow:    "if it does not",
		IfHigh:   "if it does",
		Low:      "The autoscaler of %s is assumed to start at its minimum, and to add pods only in proportion to new nodes.",
		High:     "An autoscaler is assumed to ask for its maximum at once for %s, whatever its metrics and its behavior.",
	}, {
		Code:     RenewedContainers,
		Noun:     "workload",
		Question: "which containers of %s get a new image",
		IfLow:    "if only the main one does",
		IfHigh:   "if all do",
		Low:      "Only the main container of %s is assumed to get a new image.",
		High:     "All containers of %s are assumed to get a new image.",
	}, {
		Code:     Hooks,
		Noun:     "hook",
		Question: "whether the release runs the hook %s",
		IfLow:    "if it does not",
		IfHigh:   "if it does",
		Low:      "The release is assumed to skip %s meant for an installation, a test, a failure or a deletion.",
		High:     "The release is assumed to run %s meant for an installation, a test, a failure or a deletion.",
	}}
}
