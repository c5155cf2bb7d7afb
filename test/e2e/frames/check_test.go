//go:build linux

package frames

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pullpace/pace/plugin/view"
)

// The check must understand whole trees and folded ones, with short names and shortened ones.
func TestTheFramesOfThePluginAreUnderstood(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 2, 14, 10, 0, 0, time.UTC)
	for _, nodes := range []int{1, 2, 4, 50} {
		for _, prefix := range []string{"n", strings.Repeat("long-", 10)} {
			tree := view.Tree{Object: "nodepool/general", At: now, Started: now}
			pods := map[string]pod{"waits": {state: held}}
			tree.Pending = []view.TreePod{{Namespace: "shop", Name: "waits", State: view.TreeHeld, Reason: "WaitingForNode"}}
			for i := range nodes {
				node := view.TreeNode{Name: fmt.Sprint(prefix, i), State: view.TreePulling}
				for _, state := range []view.TreeState{view.TreePulling, view.TreeStarting, view.TreeReady} {
					name := fmt.Sprint(prefix, state, i)
					node.Pods = append(node.Pods, view.TreePod{Namespace: "shop", Name: name, State: state})
					pods[name] = pod{node: node.Name, state: coarse(string(state))}
				}
				tree.Nodes = append(tree.Nodes, node)
			}
			var text strings.Builder
			if err := view.TreePage(&text, tree, view.Style{Now: now, Width: columns, Height: rows}); err != nil {
				t.Fatal(err)
			}
			if err := check([]Frame{{At: now, Text: text.String()}}, []moment{{since: now, pods: pods}}); err != nil {
				t.Error(err)
			}
		}
	}
}

func TestAWrongFrameIsFound(t *testing.T) {
	t.Parallel()
	const right = `pods         [##--] 1 of 2 ready
deploy/api             1 node, 2 pods
├─ node-1    has image  1 ready
│  └─ api-a  ready
└─ no node yet  held    1 held; WaveFull
`
	start := time.Date(2026, 3, 2, 14, 10, 0, 0, time.UTC)
	moments := []moment{
		{since: start, pods: map[string]pod{"api-a": {node: "node-1", state: ready}, "api-b": {state: held}}},
		{since: start.Add(time.Second), pods: map[string]pod{}},
	}
	if err := check([]Frame{{At: start, Text: right}}, moments); err != nil {
		t.Error(err)
	}
	for name, wrong := range map[string]Frame{
		"another node":  {At: start, Text: strings.Replace(right, "node-1", "node-2", 1)},
		"another pod":   {At: start, Text: strings.Replace(right, "api-a", "api-b", 1)},
		"another count": {At: start, Text: strings.Replace(right, "1 held", "2 held", 1)},
		"another state": {At: start, Text: strings.Replace(right, "has image", "next", 1)},
		"too long":      {At: start, Text: right + strings.Repeat("\n", rows)},
		"too late":      {At: start.Add(time.Minute), Text: right},
	} {
		if check([]Frame{wrong}, moments) == nil {
			t.Errorf("%s passes", name)
		}
	}
}
