//go:build linux

package ground

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// KeepDecisions saves the trace of the leader's decisions beside the logs, and returns the file. Pace must have been
// installed with --trace.
func (g *Ground) KeepDecisions(ctx context.Context, name string) (string, error) {
	trace := g.Kubectl(ctx, "pace", "simulate", "record", "--decisions")
	if trace.Code != 0 {
		return "", fmt.Errorf("recording the decisions: %s", trace)
	}
	return g.keep(name+"-decisions.jsonl", trace.Stdout)
}

// KeepState saves the cluster's pods, Events and PullBudgets and the controller's log beside the logs, and returns the file.
func (g *Ground) KeepState(ctx context.Context) (string, error) {
	var state strings.Builder
	for _, command := range []string{
		"get pods -A -o wide",
		"get events -A --sort-by=.metadata.creationTimestamp",
		"get pullbudgets -o yaml",
		"logs -n pullpace-system -l app.kubernetes.io/name=pacer --tail=-1 --prefix",
	} {
		fmt.Fprintln(&state, g.Kubectl(ctx, strings.Fields(command)...))
	}
	return g.keep("state.txt", state.String())
}

func (g *Ground) keep(name, text string) (string, error) {
	file := filepath.Join(g.Cluster.LogsDir(), name)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		return "", fmt.Errorf("keeping %s: %w", name, err)
	}
	return file, nil
}
