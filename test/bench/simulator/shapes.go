//go:build linux

package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// shape is an event in a cluster with 3 workloads for every 20 nodes.
type shape struct {
	name string
	// replicas is the size of each Deployment before the event.
	replicas int
	// event returns the flags of `plan` and `simulate import` for a cluster that ends with this many nodes.
	event func(nodes int) []string
}

func shapes() []shape {
	return []shape{{
		name:     "scale-up",
		replicas: 3,
		event: func(nodes int) []string {
			return []string{"--nodes", strconv.Itoa(nodes / 5), "--grow-to", strconv.Itoa(nodes)}
		},
	}, {
		name:     "release",
		replicas: 15,
		event:    func(nodes int) []string { return []string{"--nodes", strconv.Itoa(nodes), "--roll-out"} },
	}, {
		name:     "replacement",
		replicas: 15,
		event:    func(nodes int) []string { return []string{"--nodes", strconv.Itoa(nodes), "--replace-nodes"} },
	}}
}

// command returns a command of the plugin that reads the cluster's manifests from standard input.
func (s shape) command(nodes int, words ...string) command {
	return command{
		args:  slices.Concat(words, []string{"-f", "-"}, s.event(nodes)),
		input: manifests(nodes*3/20, s.replicas),
	}
}

func (s shape) importCommand(nodes int) command { return s.command(nodes, "simulate", "import") }

// manifests returns workloads with an image each on Docker Hub. Every 75th is a DaemonSet, a tenth are CronJobs, a tenth are
// StatefulSets, and the others are Deployments.
func manifests(workloads, replicas int) string {
	var all strings.Builder
	for i := range workloads {
		name := fmt.Sprint("app-", i)
		template := func(restartPolicy string) string {
			const text = `{metadata: {labels: {app: %[1]s}}, spec: {restartPolicy: %[2]s, containers: [{name: main, image: "acme/%[1]s:1"}]}}`
			return fmt.Sprintf(text, name, restartPolicy)
		}
		pods := fmt.Sprintf("selector: {matchLabels: {app: %s}}, template: %s", name, template("Always"))
		add := func(apiVersion, kind, spec string) {
			fmt.Fprintf(&all, "---\n{apiVersion: %s, kind: %s, metadata: {name: %s}, spec: {%s}}\n", apiVersion, kind, name, spec)
		}
		switch {
		case i%75 == 0:
			add("apps/v1", "DaemonSet", pods)
		case i%10 == 1:
			add("batch/v1", "CronJob", fmt.Sprintf(`schedule: "*/15 * * * *", jobTemplate: {spec: {template: %s}}`, template("Never")))
		case i%10 == 2:
			add("apps/v1", "StatefulSet", "replicas: 3, "+pods)
		default:
			add("apps/v1", "Deployment", fmt.Sprintf("replicas: %d, %s", replicas, pods))
		}
	}
	return all.String()
}

// deployments returns Deployments of two pods, each with its own image on a host.
func deployments(count int, host string) string {
	const text = `---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: %[1]s}, spec: {replicas: 2, selector: {matchLabels: {app: %[1]s}},
 template: {metadata: {labels: {app: %[1]s}}, spec: {containers: [{name: main, image: "%[2]s/acme/%[1]s:1"}]}}}}
`
	var all strings.Builder
	for i := range count {
		fmt.Fprintf(&all, text, fmt.Sprint("app-", i), host)
	}
	return all.String()
}
