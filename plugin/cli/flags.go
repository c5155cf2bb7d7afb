package cli

import (
	"errors"
	"regexp"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
)

// numberFlag reads a number as people type it. pflag takes 010 for 8, and reports mistakes in the words of Go's parser.
type numberFlag struct {
	pflag.Value
	want string
}

var leadingZeros = regexp.MustCompile(`^([-+]?)0+(\d)`)

func (f numberFlag) Set(text string) error {
	if f.Value.Set(leadingZeros.ReplaceAllString(text, "$1$2")) != nil {
		return errors.New("want " + f.want)
	}
	return nil
}

// WantAnnotation replaces what the error of a numberFlag asks for.
const WantAnnotation = "want"

// ReadNumbersAsTyped makes a numberFlag of every flag with a number, in a command and all below it.
func ReadNumbersAsTyped(cmd *cobra.Command) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		want := ""
		switch f.Value.Type() {
		case "int", "int32", "int64", "uint64":
			want = "a whole number, such as 10"
		case "float64":
			want = "a number without a unit, such as 2 or 1.5"
		default:
			return
		}
		if own := f.Annotations[WantAnnotation]; len(own) > 0 {
			want = own[0]
		}
		f.Value = numberFlag{Value: f.Value, want: want}
	})
	for _, sub := range cmd.Commands() {
		ReadNumbersAsTyped(sub)
	}
}

// detachedValueHint explains an argument that was meant as the value of a flag. A flag that also works alone, such as --login,
// takes its value only after an equals sign.
func detachedValueHint(cmd *cobra.Command, argument string) (hint string) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if f.NoOptDefVal != "" && f.Value.Type() == "string" && f.Value.String() == f.NoOptDefVal {
			hint += "; if that is the value of --" + f.Name + ", write " + shell.Command("--%s=%s", f.Name, argument)
		}
	})
	return hint
}

// TypedFlags returns the flags that the user gave to a command, for a command line that repeats them. Of kubectl's flags it
// has only the namespace, because others may be credentials.
func TypedFlags(cmd *cobra.Command, keep func(name string) bool) (line string) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if !keep(f.Name) || f.Name != "namespace" && cmd.InheritedFlags().Lookup(f.Name) != nil {
			return
		}
		values := []string{f.Value.String()}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		for _, value := range values {
			switch {
			case f.NoOptDefVal != "" && value == f.NoOptDefVal:
				line += " --" + f.Name
			case f.NoOptDefVal != "" || value == "" || value[0] == '-':
				line += shell.Command(" --%s=%s", f.Name, value)
			case f.Shorthand != "":
				line += " -" + f.Shorthand + shell.Command(" %s", value)
			default:
				line += shell.Command(" --%s %s", f.Name, value)
			}
		}
	})
	return line
}

// DryRun is the --dry-run flag.
type DryRun string

func (d *DryRun) AddFlag(cmd *cobra.Command) {
	cmd.Flags().StringVar((*string)(d), "dry-run", "none", `print the changes without making them; with "server", the API server also validates them`)
	cmd.Flags().Lookup("dry-run").NoOptDefVal = "client"
	CheckFirst(cmd, func() error { return OneOf("--dry-run", string(*d), "none", "client", "server") })
}

// Client returns a client whose writes the API server only checks if the user asked for --dry-run=server.
// With --dry-run=client the commands themselves write nothing.
func (d DryRun) Client(c client.WithWatch) client.Client {
	if d == "server" {
		return client.NewDryRunClient(c)
	}
	return c
}

func (d DryRun) On() bool { return d != "none" }

// CheckFirst makes cmd call check before its other checks.
func CheckFirst(cmd *cobra.Command, check func() error) {
	next := cmd.PreRunE
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		if err := check(); err != nil || next == nil {
			return err
		}
		return next(cmd, args)
	}
}

// OneOf returns a usage error if value is not allowed.
func OneOf(name, value string, allowed ...string) error {
	if slices.Contains(allowed, value) {
		return nil
	}
	return Usagef("unknown %s %q; use %s", name, value, prose.Enumerate(allowed, "or"))
}
