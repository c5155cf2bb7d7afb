// Package guess names what manifests leave open although it changes the pulls of an event. Each guess has a low and a high reading.
// The package has their codes and their wording. An import applies a [Reading], and `plan` compares two.
package guess

import (
	"fmt"
	"strings"
)

// Code identifies a kind of guess. It is also the code of its assumption.
type Code string

// The codes.
const (
	AutoscalerMaximum Code = "AutoscalerMaximum"
	Hooks             Code = "Hooks"
	Namesakes         Code = "Namesakes"
	NodeSelectors     Code = "NodeSelectors"
	RenewedContainers Code = "RenewedContainers"
	RepositoryLogin   Code = "RepositoryLogin"
	RepositoryMirror  Code = "RepositoryMirror"
)

// IsSetup reports whether a guess is about a mirror or credentials that the input sets up.
func (c Code) IsSetup() bool { return c == RepositoryMirror || c == RepositoryLogin }

// Side is one of the readings of a guess.
type Side string

// The sides.
const (
	// Usual is for a command that writes one scenario and compares nothing. It takes the side that is right more often.
	Usual Side = ""
	Low   Side = "low"
	High  Side = "high"
)

// Opposite returns High for Low, and Low for High.
func (s Side) Opposite() Side {
	if s == Low {
		return High
	}
	return Low
}

// Reading says which side an import takes.
type Reading struct {
	// Side applies to the guesses that are not settled.
	Side Side
	// Settled has what the user knows, by code or by the name of a workload.
	Settled map[string]Side
}

// ParseSettled reads values such as NodeSelectors=low.
func ParseSettled(values []string) (map[string]Side, error) {
	settled := map[string]Side{}
	for _, value := range values {
		name, word, _ := strings.Cut(value, "=")
		name = strings.TrimSpace(name)
		side := Side(strings.ToLower(strings.TrimSpace(word)))
		if name == "" || side != Low && side != High {
			return nil, fmt.Errorf("is %q: want NAME=low or NAME=high, such as NodeSelectors=low", value)
		}
		settled[name] = side
	}
	return settled, nil
}

// Guess is one place at which an import has taken a side.
type Guess struct {
	Code Code
	// Subject is a workload or a file, as the scenario calls it.
	Subject string
	// Workload is the one whose pulls depend on it. It is empty for a mirror and a login, which have a Registry instead.
	Workload string
	Registry string
	// Side is Low or High.
	Side Side
	// SettledBy is the key of Reading.Settled that has decided the side, or is empty.
	SettledBy string
}

// Decide returns a guess with its side. usual is the side that is right more often, and names are those by which the user may
// settle it, the most specific first.
func (r Reading) Decide(g Guess, usual Side, names ...string) Guess {
	for _, name := range append(names, string(g.Code)) {
		if side, isSettled := r.Settled[name]; isSettled {
			g.Side = side
			g.SettledBy = name
			return g
		}
	}
	g.Side = r.Side
	if r.Side == Usual {
		g.Side = usual
	}
	return g
}
