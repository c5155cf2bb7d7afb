package mirror

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// fakeCluster has one letter for each node: g uses the mirror, w goes to the registry, d has a dead Spegel, f has a full disk,
// p already has the images, m's Spegel misses the manifest, and n uses the mirror, but its first pull is disturbed.
type fakeCluster struct {
	nodes       []byte
	peers       bool
	mirrored    map[string]bool
	pods, pulls int
}

func (c *fakeCluster) Pull(_ context.Context, node, image string, _ corev1.PullPolicy) (Pull, error) {
	c.pods++
	kind := c.nodes[node[0]-'0']
	if kind == 'n' {
		c.nodes[node[0]-'0'] = 'g'
	}
	switch alias := image == "hub.test:5000/a-pace-mirror-test@sha256:aa"; {
	case kind == 'f':
		return Pull{Problem: "no space", Failure: feedback.Failure{Class: feedback.Disk}}, nil
	case alias && kind == 'm':
		c.pulls++
		return Pull{Problem: "failed to copy: content at http://127.0.0.1:5000/v2/a/manifests/sha256:aa not found", Failure: feedback.Failure{Class: feedback.Localhost}}, nil
	case kind == 'p':
		return Pull{Present: true}, nil
	case alias && (kind != 'g' || len(c.mirrored) == 0):
		return Pull{Problem: "not found", Failure: feedback.Failure{Class: feedback.NotFound}}, nil
	case !alias && (kind != 'g' || !c.mirrored[image]):
		c.pulls++
	}
	if kind == 'g' || c.peers && kind != 'd' {
		c.mirrored[image] = true
	}
	return Pull{Digest: "sha256:aa"}, nil
}

func (c *fakeCluster) Remaining(context.Context, time.Time) (int64, error) {
	return int64(100 - c.pulls), nil
}

func (c *fakeCluster) Pause(context.Context) error { return nil }

func TestOnlyNodesThatBypassTheMirrorAreNamed(t *testing.T) {
	t.Parallel()
	signs := map[string]string{view.MirrorUsed: "+", view.MirrorBypassed: "-", view.MirrorUnknown: "?"}
	for kind, cases := range map[Kind]map[string]string{
		Spegel: {"ggg": "+++", "wgg": "-++", "gwg": "+-+", "dgg": "-++", "www": "---", "gww": "+--", "gng": "+++", "fgg": "?++", "dg": "-+", "gmm": "+++"},
		Cache:  {"ggg": "+++", "wgg": "-++", "gwg": "+-+", "ggw": "++-", "www": "---", "ggn": "+++", "gfg": "+?+", "gpg": "+?+", "gp": "??"},
	} {
		for nodes, want := range cases {
			trial := &Trial{Mirror: Mirror{Kind: kind}, Images: []string{"hub.test:5000/a:1", "hub.test:5000/b:1"}}
			for i := range nodes {
				trial.Nodes = append(trial.Nodes, view.MirrorNode{Name: fmt.Sprint(i), Result: view.MirrorUnknown})
			}
			c := &fakeCluster{nodes: []byte(nodes), peers: kind == Spegel, mirrored: map[string]bool{}}
			err := trial.Run(t.Context(), c)
			got := strings.Join(lists.Map(trial.Nodes, func(n view.MirrorNode) string { return signs[n.Result] }), "")
			if pods, pulls := trial.Cost(); got != want || err != nil || c.pods > pods || c.pulls > pulls {
				t.Errorf("%s on %s: %s (%v), want %s; %d of %d pods and %d of %d pulls", kind, nodes, got, err, want, c.pods, pods, c.pulls, pulls)
			}
		}
	}
}

func TestFreePullsAloneProveNoMirror(t *testing.T) {
	t.Parallel()
	trial := &Trial{Mirror: Mirror{Kind: Cache}, Images: []string{"a", "b"}, Nodes: []view.MirrorNode{{Name: "0"}, {Name: "1"}}}
	err := trial.Run(t.Context(), &fakeCluster{nodes: []byte("gg"), mirrored: map[string]bool{"a": true}})
	if _, unknown := errors.AsType[UnknownError](err); !unknown || len(trial.With(view.MirrorUsed)) > 0 {
		t.Errorf("%v, %+v; want no verdict, because the pulls may count against another account", err, trial.Nodes)
	}
}

func TestTheReportHasTheConfigurationOfTheBypassingNodes(t *testing.T) {
	t.Parallel()
	nodes := []corev1.Node{{ObjectMeta: metav1.ObjectMeta{Name: "a"}}, {ObjectMeta: metav1.ObjectMeta{Name: "b"}}}
	nodes[1].Status.NodeInfo.ContainerRuntimeVersion = "cri-o://1.34.1"
	trial := &Trial{Mirror: Mirror{Cache, "docker.io", "cache.corp"}, Nodes: []view.MirrorNode{{Name: "a", Result: view.MirrorUsed}, {Name: "b", Result: view.MirrorBypassed}}}
	var page strings.Builder
	err := view.MirrorCheckPage(&page, trial.Report(nodes, ""), view.Style{})
	for words, want := range map[string]bool{"FAIL  1 of 2 tested nodes bypasses the pull-through cache for docker.io: b": true, `location = "cache.corp"`: true, "hosts.toml": false} {
		if err != nil || strings.Contains(page.String(), words) != want {
			t.Errorf("%v; want %q in the page: %t\n%s", err, words, want, &page)
		}
	}
}

// storingCluster remembers the images of its nodes between tests. Each node's Spegel answers from the node's own store,
// and reaches its peers only if shares is set. A cache serves all that was pulled before.
type storingCluster struct {
	shares      bool
	names       sets.Set[string] // node and image
	digests     sets.Set[string] // node and digest, and each digest by itself
	pods, pulls int
}

func (c *storingCluster) Pull(_ context.Context, node, image string, policy corev1.PullPolicy) (Pull, error) {
	c.pods++
	_, digest, isAlias := strings.Cut(image, "@")
	if !isAlias {
		digest = "sha256:" + image
	}
	switch {
	case policy == corev1.PullIfNotPresent && c.names.Has(node+image):
		return Pull{Digest: digest, Present: true}, nil
	case c.digests.Has(node+digest) || c.shares && c.digests.Has(digest):
	case isAlias:
		return Pull{Problem: "not found", Failure: feedback.Failure{Class: feedback.NotFound}}, nil
	default:
		c.pulls++
	}
	c.names.Insert(node + image)
	c.digests.Insert(node+digest, digest)
	return Pull{Digest: digest}, nil
}

func (c *storingCluster) Remaining(context.Context, time.Time) (int64, error) {
	return int64(100 - c.pulls), nil
}

func (c *storingCluster) Pause(context.Context) error { return nil }

// verdict tests three nodes that list none of their images, and checks the stated cost.
func (c *storingCluster) verdict(t *testing.T, trial Trial) string {
	t.Helper()
	for _, name := range []string{"a", "b", "c"} {
		trial.Nodes = append(trial.Nodes, view.MirrorNode{Name: name, Result: view.MirrorUnknown})
	}
	pods, pulls := trial.Cost()
	pods += c.pods
	pulls += c.pulls
	if err := trial.Run(t.Context(), c); err != nil || c.pods > pods || c.pulls > pulls {
		t.Errorf("%v; %d of %d pods and %d of %d pulls", err, c.pods, pods, c.pulls, pulls)
	}
	return trial.Report(nil, "").Verdict
}

func TestARepeatedTestProvesAsMuchAsTheFirst(t *testing.T) {
	t.Parallel()
	images := DefaultImages(nil)
	for kind, used := range map[Kind]int{Spegel: 1, Cache: 2} {
		c := &storingCluster{names: sets.New[string](), digests: sets.New[string]()}
		for run, want := range []string{view.MirrorUsed, view.MirrorUsed, view.MirrorBypassed, view.MirrorUsed} {
			c.shares = want == view.MirrorUsed
			if got := c.verdict(t, Trial{Mirror: Mirror{Kind: kind}, Images: images[:used], Spare: images[pair:]}); got != want {
				t.Errorf("%s, run %d: %s, want %s", kind, run+1, got, want)
			}
		}
	}
}

func TestANodesOwnCopyProvesNoPeer(t *testing.T) {
	t.Parallel()
	const image = "docker.io/library/busybox:1.36.0"
	trial := Trial{Mirror: Mirror{Kind: Spegel}, Images: []string{image}}
	c := &storingCluster{shares: true, names: sets.New[string](), digests: sets.New[string]()}
	c.verdict(t, trial)
	c.shares = false
	if got := c.verdict(t, trial); got != view.MirrorUnknown {
		t.Errorf("with the image of an earlier test: %s, want no verdict", got)
	}

	c.names = sets.New[string]()
	pods := lists.Map([]string{"a", "b", "c"}, func(node string) corev1.Pod {
		status := corev1.ContainerStatus{Image: "busybox:1.36.0", ImageID: "sha256:aa"}
		return corev1.Pod{Spec: corev1.PodSpec{NodeName: node}, Status: corev1.PodStatus{InitContainerStatuses: []corev1.ContainerStatus{status}}}
	})
	trial.Holders = FindHolders(nil, pods)
	if got := c.verdict(t, trial); got != view.MirrorUnknown || DefaultImages(trial.Holders)[0] == image {
		t.Errorf("with an image that pods use: %s, want no verdict, and another default image", got)
	}
}
