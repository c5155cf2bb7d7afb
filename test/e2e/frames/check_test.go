//go:build linux

package frames

import (
	"strings"
	"testing"
	"time"
)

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
