package manifest

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
)

// The account has one entry for each object. A document, a file or a directory that yields no object has an entry of its own.
// An entry is not counted until a rule says otherwise, so input that no rule knows cannot lead to an all-clear.

// List is one of the three parts of the account.
type List int

// The lists. NotCounted is the zero value.
const (
	NotCounted List = iota
	Counted
	NoPull
)

// Outcome says what became of a part of the input.
type Outcome struct {
	List List
	// Cause is set for what is or was not counted.
	Cause Cause
	// Reason continues a sentence that begins with the name of the part.
	Reason string
	// Command counts the part. It is empty if there is no such command.
	Command string
}

// Entry is one part of the input, with its outcome.
type Entry struct {
	Outcome
	// Source is a path, "-" for standard input, or what the object was rendered from.
	Source string
	// Line is 0 for a whole source, and for rendered text.
	Line int
	// Name is that of an object, as in Deployment/api, or of something that a source refers to. It is empty for a whole source.
	Name      string
	Namespace string
	// Accepted says that the user has named the omission, so that it does not forbid an all-clear.
	Accepted bool
}

// Handle returns the name by which a user accepts the entry.
func (e Entry) Handle() string { return cmp.Or(e.Name, e.Source) }

// entry is an Entry while the input is read.
type entry struct {
	Entry
	omissions []Omission // any of them outweighs the Outcome
	hasItems  bool       // it is a List, whose items have entries instead
}

// enter opens the entry of a part of the input.
func (r *Reader) enter(source string, line int) *entry {
	e := &entry{Entry: Entry{Source: source, Line: line}}
	r.entries = append(r.entries, e)
	return e
}

// Enter adds a part of the input that has no text for the Reader. name is empty for the source itself.
func (r *Reader) Enter(source, name string, outcome Outcome) {
	e := r.enter(source, 0)
	e.Name = name
	r.conclude(e, outcome)
}

// conclude gives an entry the outcome that the caller of the Reader has found.
func (r *Reader) conclude(e *entry, outcome Outcome) {
	e.Outcome = outcome
	if outcome.List == NotCounted {
		subject := e.Handle()
		if !slices.Contains([]Cause{SeveralClusters, EmptyInput, Remote}, outcome.Cause) { // their cause says it all
			subject += ": " + outcome.Reason
		}
		r.omit(e, Omission{Cause: cmp.Or(outcome.Cause, UnknownKind), Subject: subject, Reason: outcome.Reason, Command: outcome.Command}, "")
	}
}

func (e *entry) count(reason string)   { e.Outcome = Outcome{List: Counted, Reason: reason} }
func (e *entry) dismiss(reason string) { e.Outcome = Outcome{List: NoPull, Reason: reason} }

func (e *entry) has(cause Cause) bool {
	return slices.ContainsFunc(e.omissions, func(o Omission) bool { return o.Cause == cause })
}

// mayStartPods reports whether an entry could turn out to have pods, once it is rendered, corrected or understood.
func (e *entry) mayStartPods() bool {
	return !e.hasItems && !e.has(EmptyInput) && (e.List == NotCounted || len(e.omissions) > 0)
}

// Accepts reports whether the user has accepted the omission that [Reader.Enter] would record.
func (r *Reader) Accepts(source, name string, cause Cause) bool {
	return r.isAccepted(&entry{Entry: Entry{Source: source, Name: name}}, cause)
}

// isAccepted reports whether the user has named an omission: by its cause, its object, its kind, its file, or a directory.
func (r *Reader) isAccepted(e *entry, cause Cause) bool {
	if cause == MisnamedKustomization && r.isAccepted(e, Unrendered) { // the wider code includes it
		return true
	}
	kind, _, _ := strings.Cut(e.Name, "/")
	source := filepath.Clean(e.Source)
	return slices.ContainsFunc(r.options.Accept, func(name string) bool {
		path := filepath.Clean(name)
		return name != "" && (name == string(cause) || name == e.Name || name == kind || e.Source != "" && path == source || strings.HasPrefix(source, path+string(filepath.Separator)))
	})
}

// closeAccount puts each entry into its list, and returns the omissions of all.
func (r *Reader) closeAccount() (account []Entry, omissions []Omission) {
	for _, e := range r.entries {
		if e.hasItems {
			continue
		}
		if e.List == NotCounted && len(e.omissions) == 0 {
			r.omit(e, Omission{Cause: UnknownKind, Subject: e.Handle(), Reason: "is not known to Pace, and may start pods"}, "")
		}
		account = append(account, e.closed())
		omissions = append(omissions, e.omissions...)
	}
	return account, omissions
}

// closed returns the entry with its omissions taken into account. An object of which only a part is counted is not counted.
func (e *entry) closed() Entry {
	closed := e.Entry
	if len(e.omissions) == 0 {
		return closed
	}
	open := slices.IndexFunc(e.omissions, func(o Omission) bool { return !o.Accepted })
	first := e.omissions[max(open, 0)]
	closed.Outcome = Outcome{List: NotCounted, Cause: first.Cause, Reason: cmp.Or(first.Reason, first.Subject), Command: first.Command}
	if open < 0 {
		closed.Accepted = true
		closed.Command = ""
		closed.List = cmp.Or(e.List, NoPull)
	}
	return closed
}
