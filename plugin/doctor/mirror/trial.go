package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// Pull is how one test pull ended.
type Pull struct {
	Digest  string
	Present bool      // the node already had the image, so it asked nobody
	At      time.Time // by the node's clock
	Problem string    // why the node has no image; empty if the pull succeeded
	Failure feedback.Failure
}

// Cluster is what a test needs. An error ends the test.
type Cluster interface {
	Pull(ctx context.Context, node, image string, policy corev1.PullPolicy) (Pull, error)
	// Remaining returns the registry's remaining quota, from probes that were sent after a time.
	Remaining(ctx context.Context, after time.Time) (int64, error)
	// Pause waits until Spegel has forgotten a failed lookup.
	Pause(ctx context.Context) error
}

// UnknownError says why a test can give no verdict, and what would help.
type UnknownError string

func (e UnknownError) Error() string { return string(e) }

// Trial is a test of some nodes. It pulls on one node at a time, and fills in their results.
type Trial struct {
	Mirror Mirror
	Images []string          // one for Spegel, and otherwise two
	Nodes  []view.MirrorNode // sorted by architecture
	// Spare are pairs of images that replace Images if an earlier test has used those. A test of Spegel also takes a
	// pair, and pulls only its first image, so that the first image of a pair tells whether any test has used the pair.
	Spare   []string
	Holders Holders
}

// errUsedBefore means that the first node already has the first image. Finding that out uses no quota.
var errUsedBefore = errors.New("an earlier test has used the images")

const pair = 2

// byArchitecture splits the test, because nodes of different architectures share no layers. The parts write to t.Nodes.
func (t *Trial) byArchitecture() []*Trial {
	var parts []*Trial
	start := 0
	for i, n := range t.Nodes {
		if i+1 == len(t.Nodes) || t.Nodes[i+1].Architecture != n.Architecture {
			parts = append(parts, &Trial{Mirror: t.Mirror, Nodes: t.Nodes[start : i+1], Holders: t.Holders})
			start = i + 1
		}
	}
	return parts
}

// Cost returns the most pods that the test creates, and the most pulls that count against the registry's quota.
func (t *Trial) Cost() (pods, pulls int) {
	retries := len(t.Spare) / pair
	if t.Mirror.FindsByDigest() {
		seeded := seeds * len(t.byArchitecture())
		// If Spegel misses a manifest, the node requests it from the registry, which may count that request.
		return retries + seeded + seeds*attempts*len(t.Nodes), seeded + len(t.Nodes)
	}
	return retries + 2*len(t.Nodes), 2 * len(t.Nodes)
}

// Run tests the nodes. After an error, the results so far remain valid.
func (t *Trial) Run(ctx context.Context, c Cluster) error {
	for _, part := range t.byArchitecture() {
		if err := t.runPart(ctx, c, part); err != nil {
			return err
		}
	}
	return nil
}

// runPart tests some of the nodes, with the first images that they have not been tested with before.
func (t *Trial) runPart(ctx context.Context, c Cluster, part *Trial) error {
	run := part.byQuota
	if t.Mirror.FindsByDigest() {
		run = part.byDigest
	}
	for {
		part.Images = t.Images
		part.Spare = t.Spare
		if err := run(ctx, c); !errors.Is(err, errUsedBefore) {
			return err
		}
		t.Images = t.Spare[:len(t.Images)]
		t.Spare = t.Spare[pair:]
	}
}

// Report sums up the results. nodes are those that the sample was taken from, and unknown may be empty.
func (t *Trial) Report(nodes []corev1.Node, unknown UnknownError) view.MirrorCheck {
	r := view.MirrorCheck{Registry: t.Mirror.Registry, Images: t.Images, Nodes: t.Nodes, Untested: len(nodes) - len(t.Nodes)}
	r.MaxPods, r.MaxPulls = t.Cost()
	bypassing := t.With(view.MirrorBypassed)
	switch undecided := t.With(view.MirrorUnknown); {
	case len(bypassing) > 0:
		r.Verdict = view.MirrorBypassed
		r.Summary = fmt.Sprintf("%d of %d tested nodes %s %s for %s: %s", len(bypassing), len(t.Nodes), prose.ByCount(len(bypassing), "bypasses", "bypass"), t.Mirror.Kind, r.Registry, prose.Few(bypassing, 10))
		r.Configuration = strings.Join(t.Mirror.Settings(lists.Filter(nodes, func(n corev1.Node) bool { return slices.Contains(bypassing, n.Name) })), "\n")
	case len(undecided) > 0 || unknown != "":
		r.Verdict = view.MirrorUnknown
		r.Summary = cmp.Or(string(unknown), "there is no result for "+prose.Few(undecided, 10))
	default:
		r.Verdict = view.MirrorUsed
		r.Summary = fmt.Sprintf("all %d tested nodes pull from %s through %s", len(t.Nodes), r.Registry, t.Mirror.Kind)
	}
	return r
}

// With returns the names of the nodes that have a result.
func (t *Trial) With(result string) []string {
	matching := lists.Filter(t.Nodes, func(n view.MirrorNode) bool { return n.Result == result })
	return lists.Map(matching, func(n view.MirrorNode) string { return n.Name })
}

func alreadyHas(image string) string {
	return "it already has " + image + "; choose another with --image"
}

func record(n *view.MirrorNode, result, evidence string) {
	n.Result = result
	n.Evidence = evidence
}
