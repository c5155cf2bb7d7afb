package view

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"
)

const missingTag = `Back-off pulling image "docker.io/acme/db:typo": ErrImagePull: docker.io/acme/db:typo: not found`

func queuedDeletion() HeldDeletion {
	return HeldDeletion{Namespace: "logs", Workload: "ds/agent", State: deletionQueued, Pods: 3, Queued: 2, Pulling: 1, Pod: "agent-b",
		Reason: "WaitingForBudget", Message: "Docker Hub's rate limit is exhausted; needed: up to 2 pulls for 2 pods",
		Since: now.Add(-2 * time.Minute), Until: now.Add(time.Hour), Expected: soon(), Rollback: "kubectl rollout undo ds/agent -n logs"}
}

func failingDeletion() HeldDeletion {
	failure := &FailingPull{Container: "db", Image: "docker.io/acme/db:typo", Class: "NotFound", Words: missingTag, Text: "the image does not exist", Remedy: "correct the tag", Pods: 1}
	return HeldDeletion{Namespace: "shop", Workload: "sts/db", State: deletionFailing, Pods: 1, Failing: 1, Pod: "db-0", Node: "node-2",
		Since: now.Add(-5 * time.Minute), Failure: failure, Rollback: "kubectl rollout undo sts/db -n shop"}
}

func keepingStatus() Status {
	s := idleStatus()
	s.HeldDeletions = []HeldDeletion{failingDeletion(), queuedDeletion()}
	return s
}

func downStatus() Status {
	s := idleStatus()
	since := now.Add(-4 * time.Minute)
	s.Down = []Down{
		{Namespace: "shop", Workload: "sts/db", Cause: DownFailing, Reason: "NotFound", Image: "docker.io/acme/db:typo", Message: missingTag, Since: since,
			Command: "kubectl delete pod -n shop --field-selector metadata.name=db-0,status.phase=Pending"},
		{Namespace: "logs", Workload: "ds/agent", Nodes: 2, Cause: DownPulling, Image: "docker.io/acme/agent:2", Since: since},
	}
	s.WouldHoldDeletions = []ShadowDeletion{{Namespace: "shop", Workload: "sts/db", At: since, Message: "the image is missing"}}
	return s
}

func keptExplanation(d HeldDeletion) Explanation {
	e := Explanation{Namespace: d.Namespace, Object: "pod/" + d.Pod, Workload: d.Workload, Answer: "Held", Reason: d.Reason, Message: d.Message,
		Since: d.Since, Until: d.Until, Expected: d.Expected, HeldDeletion: &d, Failsafe: &Failsafe{Seen: now.Add(-8 * time.Second)}}
	if d.Failure != nil {
		e.Failing = []FailingPull{*d.Failure}
	}
	return e
}

func keepingTree() Tree {
	kept := func(name, reason string) []TreePod {
		return []TreePod{{Namespace: "logs", Name: name, State: TreeKept, Reason: reason}}
	}
	return Tree{Namespace: "logs", Object: "ds/agent", State: HeldState, Wanted: 4, HeldDeletion: new(queuedDeletion()), Started: now, At: now,
		Branches: Branches{Nodes: []TreeNode{
			{Name: "node-1", State: TreeHasImage, Pods: []TreePod{{Namespace: "logs", Name: "agent-new", State: TreeReady}}},
			{Name: "node-2", State: TreePulling, Kept: kept("agent-a", "pre-pull in progress")},
			{Name: "node-3", State: TreeNext, Kept: kept("agent-b", "pre-pull queued")},
			{Name: "node-4", State: TreeNext, Kept: kept("agent-c", "pre-pull queued")},
		}}}
}

func TestStatusWithManyOutagesFitsOneScreen(t *testing.T) {
	t.Parallel()
	s := incidentStatus(100)
	for i := range 50 {
		down, held := downStatus().Down[0], failingDeletion()
		down.Workload, held.Workload = fmt.Sprint("sts/down-", i), fmt.Sprint("sts/kept-", i)
		s.Down, s.HeldDeletions = append(s.Down, down), append(s.HeldDeletions, held)
	}
	const height = 24
	var out bytes.Buffer
	if err := StatusPage(&out, s, Style{Now: now, Width: 80, Height: height}); err != nil {
		t.Fatal(err)
	}
	page := out.String()
	if strings.Count(page, "\n") >= height || !strings.HasPrefix(page, "50 services are down") || !strings.Contains(page, "sts/kept-0") {
		t.Errorf("the page must fit %d lines, open with the outages and name a held rollout:\n%s", height, page)
	}
}
