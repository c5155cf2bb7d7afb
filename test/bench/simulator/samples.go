//go:build linux

package main

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/pullpace/pace/cmd/release/artifacts"
)

// sample is an event in a cluster whose workloads stay the same at every size. Only the nodes differ, and so the pods of DaemonSets.
type sample struct {
	name string
	// arguments returns the flags and the input of `simulate import` for a cluster that ends with this many nodes.
	arguments func(nodes int) command
}

func samples(source artifacts.Tree) []sample {
	// The shop's DaemonSet from Docker Hub is throttled on the new nodes for hours, while its other registry has no rate limit.
	shop := func(nodes int) command {
		dir := filepath.Join(source.Root, "docs", "samples", "shop")
		return command{args: []string{"-f", dir, "--nodes", strconv.Itoa(nodes / 5), "--grow-by", "5"}}
	}
	return []sample{{name: "agents", arguments: agents}, {name: "shop", arguments: shop}}
}

func (s sample) importCommand(nodes int) command {
	c := s.arguments(nodes)
	c.args = slices.Concat([]string{"simulate", "import"}, c.args)
	return c
}

// agents rolls out three DaemonSets from a registry without a rate limit. Pace holds the deletion of each pod until its node has pulled.
func agents(nodes int) command {
	const text = `---
{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: %[1]s}, spec: {selector: {matchLabels: {app: %[1]s}},
 template: {metadata: {labels: {app: %[1]s}}, spec: {containers: [{name: main, image: "registry.example.com/%[1]s:1"}]}}}}
`
	var all strings.Builder
	for _, name := range []string{"logs", "metrics", "mesh"} {
		fmt.Fprintf(&all, text, name)
	}
	return command{args: []string{"-f", "-", "--nodes", strconv.Itoa(nodes), "--roll-out"}, input: all.String()}
}
