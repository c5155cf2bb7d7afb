package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
)

// ArgCount is cobra.RangeArgs with errors that show the usage.
func ArgCount(minimum, maximum int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		switch {
		case len(args) < minimum:
			return Usagef("an argument is missing; usage: %s", cmd.UseLine())
		case len(args) > maximum:
			return Usagef("too many arguments (%q)%s; usage: %s", args[maximum], detachedValueHint(cmd, args[maximum]), cmd.UseLine())
		}
		return nil
	}
}

// ParseTarget parses TYPE/NAME. It refuses kinds that the command does not know.
func ParseTarget(arg, command string, kinds ...cluster.Kind) (cluster.Target, error) {
	target, err := cluster.ParseTarget(arg)
	if err != nil {
		return target, Usagef("%w", err)
	}
	if !slices.Contains(kinds, target.Kind) {
		known := lists.Map(kinds, func(k cluster.Kind) string { return strings.TrimSuffix(cluster.Target{Kind: k}.String(), "/") })
		return target, Usagef("%s: %s supports %s", target, command, prose.Enumerate(known, "and"))
	}
	return target, nil
}

// AsPool completes a bare NAME to nodepool/NAME, for arguments that can only be a node pool.
func AsPool(arg string) string {
	if strings.Contains(arg, "/") {
		return arg
	}
	return cluster.Target{Kind: cluster.NodePool, Name: arg}.String()
}
