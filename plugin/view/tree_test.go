package view

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func treePod(name string, state TreeState, reason string) TreePod {
	return TreePod{Namespace: "shop", Name: name, State: state, Reason: reason, Created: now.Add(-40 * time.Second)}
}

// sampleTree returns a rollout with a node in each state.
func sampleTree() Tree {
	r := sampleRollout()
	r.State, r.Replicas, r.Least, r.OldReady, r.New = Progressing, 6, 5, 5, Progress{Ready: 1, Pulling: 2, Held: 2, ToCome: 1}
	r.Message = "Docker Hub's rate limit is exhausted"
	return Tree{
		Namespace: "shop", Object: "deploy/api", State: r.State, Wanted: 6, Rollout: &r, Accounts: r.Accounts, Started: r.Started, At: r.At,
		Held: []HeldGroup{{Namespace: "shop", Workload: "deploy/api", Pods: 2, Reason: r.Reason, Message: r.Message, Expected: soon()}},
		Branches: Branches{
			Nodes: []TreeNode{
				{Name: "node-1", State: TreeNext, Pods: []TreePod{}},
				{Name: "node-2", State: TreeThrottled, WasThrottled: true, Pods: []TreePod{treePod("api-a", TreeThrottled, "ImagePullBackOff")}},
				{Name: "node-3", State: TreePulling, Pods: []TreePod{treePod("api-b", TreePulling, "")}},
				{Name: "node-4", State: TreeHasImage, WasThrottled: true, Pods: []TreePod{treePod("api-c", TreeReady, "")}},
			},
			Pending: []TreePod{treePod("api-d", TreeHeld, r.Reason), treePod("api-e", TreeHeld, r.Reason)},
		},
	}
}

// poolTree returns a pool of EKS. Each node has 3 ready pods, of 10 nodes one pulls and one is throttled, and 2 pods wait for each node.
func poolTree(nodes int) Tree {
	t := Tree{Object: "nodepool/general", State: Progressing, Started: now, At: now}
	for i := range nodes {
		node := TreeNode{Name: fmt.Sprintf("ip-10-100-200-%d.eu-central-1.compute.internal", i), State: TreeReady}
		for j := range 3 {
			node.Pods = append(node.Pods, treePod(fmt.Sprintf("web-%d-%d", i, j), TreeReady, ""))
		}
		if busy := []TreeState{TreePulling, TreeThrottled}; i%10 < len(busy) {
			node.State = busy[i%10]
			node.Pods = append(node.Pods, treePod(fmt.Sprint("api-", i), node.State, ""))
		}
		t.Nodes = append(t.Nodes, node)
		t.Pending = append(t.Pending, treePod(fmt.Sprint("db-", i), TreeHeld, "WaitingForNode"), treePod(fmt.Sprint("cart-", i), TreePending, "Unschedulable"))
	}
	t.Wanted = len(t.Pods())
	return t
}

func TestAFoldedTreeFitsAndCountsEveryPod(t *testing.T) {
	t.Parallel()
	branch := regexp.MustCompile(`(?m)^[├└]─ .*$`)
	count := regexp.MustCompile(`(\d+) (ready|pulling|throttled|held|pending)`)
	for _, nodes := range []int{1, 2, 3, 5, 8, 13, 40, 1000} {
		tree := poolTree(nodes)
		var out strings.Builder
		if err := TreePage(&out, tree, Style{Now: now, Width: 80, Height: 24}); err != nil {
			t.Fatal(err)
		}
		page := out.String()
		expectToFit(t, "the tree", page, 80)
		if lines := strings.Count(page, "\n"); lines > 23 {
			t.Errorf("%d nodes take %d lines:\n%s", nodes, lines, page)
		}
		got, want := map[TreeState]int{}, map[TreeState]int{}
		for _, pod := range tree.Pods() {
			want[pod.State]++
		}
		for _, match := range count.FindAllStringSubmatch(strings.Join(branch.FindAllString(page, -1), "\n"), -1) {
			n, _ := strconv.Atoi(match[1])
			got[TreeState(match[2])] += n
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%d nodes (-want +got)\n%s\n%s", nodes, diff, page)
		}
	}
}

func TestALongMessageOfAKubeletKeepsItsCause(t *testing.T) {
	t.Parallel()
	const cause = "429 Too Many Requests"
	got := endOf(strings.Repeat("failed to copy é: ", 20) + cause)
	if !strings.HasPrefix(got, "...") || !strings.HasSuffix(got, cause) || len(got) > maxHeadingText {
		t.Errorf("got %q, want at most %d bytes that end with %q", got, maxHeadingText, cause)
	}
}
