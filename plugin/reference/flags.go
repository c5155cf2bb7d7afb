package reference

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// minRepeated is the number of commands that share a flag, or of flags that two commands share, from which the page refers to
// one description. Below it, following a link costs more than reading the flag again.
const minRepeated = 3

// sharedFlags returns the flags that several commands describe in the same way. Of two such flags with one name, it has the first.
func sharedFlags(commands []*cobra.Command) *pflag.FlagSet {
	shared := &pflag.FlagSet{SortFlags: true}
	seen := map[description]int{}
	for _, cmd := range commands {
		cmd.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
			seen[describe(f)]++
			if seen[describe(f)] == minRepeated && shared.Lookup(f.Name) == nil {
				shared.AddFlag(f)
			}
		})
	}
	return shared
}

// description is what the help shows of a flag.
type description struct {
	name, shorthand, kind, usage, byDefault, withoutValue string
}

func describe(f *pflag.Flag) description {
	return description{name: f.Name, shorthand: f.Shorthand, kind: f.Value.Type(), usage: f.Usage, byDefault: f.DefValue, withoutValue: f.NoOptDefVal}
}

// split divides the visible flags of a set into those that another set describes in the same way, and the rest.
func split(set, other *pflag.FlagSet) (same, rest *pflag.FlagSet) {
	same = &pflag.FlagSet{SortFlags: true}
	rest = &pflag.FlagSet{SortFlags: true}
	set.VisitAll(func(f *pflag.Flag) {
		switch twin := other.Lookup(f.Name); {
		case f.Hidden:
		case twin != nil && describe(twin) == describe(f):
			same.AddFlag(f)
		default:
			rest.AddFlag(f)
		}
	})
	return same, rest
}

func count(set *pflag.FlagSet) (flags int) {
	set.VisitAll(func(*pflag.Flag) { flags++ })
	return flags
}

func names(set *pflag.FlagSet) string {
	var all []string
	set.VisitAll(func(f *pflag.Flag) { all = append(all, "`--"+f.Name+"`") })
	return strings.Join(all, ", ")
}
