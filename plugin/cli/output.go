package cli

import (
	"cmp"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/view"
)

// Output is the -o flag.
type Output string

func (o *Output) AddFlag(cmd *cobra.Command, byDefault string) {
	cmd.Flags().StringVarP((*string)(o), "output", "o", byDefault, "output format: table, wide, json, yaml or name")
	CheckFirst(cmd, func() error {
		return OneOf("output format", cmp.Or(string(*o), "table"), "table", "wide", "json", "yaml", "name")
	})
}

func (o Output) ForPeople() bool { return o == "table" || o == "wide" }

// Show prints a model in the format that the user chose. render prints the formats for people.
func Show[M interface{ Names() []string }](s *Session, o Output, model M, render func(io.Writer, M, view.Style) error) error {
	switch o {
	case "json":
		return view.JSON(s.Env.Out, model)
	case "yaml":
		return view.YAML(s.Env.Out, model)
	case "name":
		for _, name := range model.Names() {
			if _, err := fmt.Fprintln(s.Env.Out, prose.Clean(name)); err != nil {
				return err
			}
		}
		return nil
	}
	style := s.Style()
	style.Wide = o == "wide"
	return printPage(s, model, style, render)
}

// Separator prints what stands between answer i and the one before it.
func (s *Session) Separator(o Output, i int) {
	switch {
	case i == 0 || o == "json" || o == "name":
	case o == "yaml":
		fmt.Fprintln(s.Env.Out, "---")
	default:
		fmt.Fprintln(s.Env.Out)
	}
}

// ShowProgress prints a page on a terminal, and a line of key=value pairs elsewhere.
func ShowProgress[M any](s *Session, model M, page, line func(io.Writer, M, view.Style) error) error {
	if s.Env.Terminal {
		return printPage(s, model, s.Style(), page)
	}
	return line(s.Env.Out, model, s.Style())
}
