//go:build linux

package stage

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/test/registry"
)

// logLines is how many requests of a host are shown.
const logLines = 80

// Evidence returns what helps to understand a failure on a stage: its pods, their Events, what Pace
// says about them, and what the registry was asked. It also works if the stage was never completed.
func (l *Lab) Evidence(ctx context.Context, name string) string {
	var out strings.Builder
	run := func(args ...string) { fmt.Fprintln(&out, l.Kubectl(ctx, args...)) }
	run("get", "pods", "-n", name, "-o", "wide")
	run("get", "pacepolicy", "-o", "jsonpath={range .items[*]}{.metadata.name}: {.status.slipped} pods slipped by the webhook, the newest {.status.newestSlipped}{'\\n'}{end}")
	run("get", "events", "-n", name, "--sort-by=.lastTimestamp")
	run("pace", "budget", name, "--spent")
	run("pace", "status", "-o", "wide", "-n", name)
	for d := range strings.FieldsSeq(l.Kubectl(ctx, "get", "deployments", "-n", name, "-o", "name").Stdout) {
		run("pace", "explain", "deploy/"+d[strings.Index(d, "/")+1:], "-n", name)
	}
	run("logs", "-n", "pullpace-system", "-l", "app.kubernetes.io/name=pacer", "--tail=40", "--prefix")
	entries := l.Registry.Log().Entries(registry.Filter{Host: name + ".hub.test", Where: func(e registry.Entry) bool { return e.Kind != registry.Blob }})
	fmt.Fprintf(&out, "the last of %d requests to %s.hub.test:\n", len(entries), name)
	for _, e := range entries[max(0, len(entries)-logLines):] {
		fmt.Fprintln(&out, e)
	}
	return out.String()
}

// KeepEvidence saves the controller's decisions, the nodes, and the case's namespaces and registry requests beside the logs. It returns
// the evidence of the first namespace that still exists, and where the rest is.
func (l *Lab) KeepEvidence(ctx context.Context) string {
	trace := l.Recorded(ctx, l.Case)
	nodes := fmt.Sprintln(l.Kubectl(ctx, "get", "nodes", "-o", nodeColumns))
	if l.FakeKubelets != nil {
		nodes += fmt.Sprintln(l.Kubectl(ctx, "get", "nodeclaims", "-o", "wide"))
	}
	var parts []string
	for _, name := range l.owned.namespaces {
		var namespace corev1.Namespace
		if l.Client.Get(ctx, client.ObjectKey{Name: name}, &namespace) == nil && namespace.DeletionTimestamp == nil {
			parts = append(parts, l.Evidence(ctx, name))
		}
	}
	var requests strings.Builder
	for _, e := range l.Registry.Log().Entries(registry.Filter{Where: func(e registry.Entry) bool { return slices.Contains(l.owned.hosts, e.Host) }}) {
		fmt.Fprintln(&requests, e)
	}
	parts = append(parts, nodes, requests.String())
	file := filepath.Join(l.Cluster.LogsDir(), l.Case+"-evidence.txt")
	if err := os.WriteFile(file, []byte(strings.Join(parts, "\n")), 0o644); err != nil {
		return fmt.Sprintf("%s%ssaving the evidence: %v", parts[0], trace, err)
	}
	return parts[0] + trace + "all evidence: " + file
}

// nodeColumns shows why a node is held or not.
const nodeColumns = `custom-columns=NAME:.metadata.name,MADE:.metadata.creationTimestamp,TAINTS:.spec.taints[*].key,REASON:.metadata.annotations.pullpace\.dev/hold-reason,RELEASE:.metadata.annotations.pullpace\.dev/release,GRANTED:.status.conditions[?(@.type=="pullpace.dev/PullBudgetGranted")].reason`
