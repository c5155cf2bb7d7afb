package mirror

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/plugin/view"
)

const (
	// seeds is how many nodes may get the image from the registry. With only one, its broken Spegel would make all others fail.
	seeds = 2
	// attempts allows for Spegel giving up on a peer that takes over 100 ms to answer.
	attempts = 3
	// aliasSuffix makes a repository name that the registry does not have.
	aliasSuffix = "-pace-mirror-test"
)

// byDigest pulls the image on one node. Every node then asks for its digest under a repository that does not exist, so only
// a peer can answer. Other pulls cannot disturb the result.
func (t *Trial) byDigest(ctx context.Context, c Cluster) error {
	seeded := false
	for seed := range min(seeds, len(t.Nodes)) {
		first, err := c.Pull(ctx, t.Nodes[seed].Name, t.Images[0], corev1.PullIfNotPresent)
		if err != nil {
			return err
		}
		if seed == 0 && first.Present && len(t.Spare) >= pair {
			return errUsedBefore
		}
		if first.Digest == "" {
			if t.Nodes[seed].Result == view.MirrorUnknown {
				t.Nodes[seed].Evidence = cmp.Or(first.Problem, "the node reports no digest for the image")
			}
			continue
		}
		seeded = true
		shared, err := t.askAll(ctx, c, seed, aliasOf(t.Images[0], first.Digest))
		if shared || err != nil {
			return err
		}
	}
	if !seeded {
		return UnknownError("no node could pull the test image. If the quota is exhausted, name a public image that " + t.Nodes[0].Name + " already has with --image")
	}
	return nil
}

// askAll tests the nodes that have not passed yet, and reports whether the seed served any of them.
func (t *Trial) askAll(ctx context.Context, c Cluster, seed int, alias string) (shared bool, err error) {
	for i := range t.Nodes {
		n := &t.Nodes[i]
		// A second seed keeps its failure, because serving itself does not show that it reaches a peer.
		if n.Result == view.MirrorUsed || i == seed && n.Result == view.MirrorBypassed {
			continue
		}
		if i != seed && n.Result == view.MirrorUnknown && t.Holders[t.Images[0]].Has(n.Name) { // its Spegel would answer from the node's own store
			record(n, view.MirrorUnknown, alreadyHas(t.Images[0]))
			continue
		}
		if err := ask(ctx, c, n, alias); err != nil {
			return false, err
		}
		shared = shared || i != seed && n.Result == view.MirrorUsed
	}
	if seed == 0 || t.Nodes[seed].Result != view.MirrorBypassed {
		return shared, nil
	}
	if shared {
		// The others get from this node what they could not get from the first.
		record(&t.Nodes[0], view.MirrorBypassed, "other nodes cannot get its images, although they get those of "+t.Nodes[seed].Name)
	}
	if t.Nodes[0].Result == view.MirrorBypassed { // that may be why this node failed
		return shared, ask(ctx, c, &t.Nodes[seed], alias)
	}
	return shared, nil
}

func ask(ctx context.Context, c Cluster, n *view.MirrorNode, alias string) error {
	for attempt := 1; ; attempt++ {
		pull, err := c.Pull(ctx, n.Name, alias, corev1.PullIfNotPresent)
		switch {
		case err != nil:
			return err
		case pull.Present: // only an earlier test can have left this name
			record(n, view.MirrorUnknown, alreadyHas("the image from an earlier test"))
			return nil
		case pull.Problem == "":
			record(n, view.MirrorUsed, "got an image that only the mirror can serve")
			return nil
		case resolvedOnly(pull):
			record(n, view.MirrorUsed, "the mirror found the image on a peer, but missed a later request")
			return nil
		case !unserved(pull.Failure.Class):
			record(n, view.MirrorUnknown, pull.Problem)
			return nil
		case attempt == attempts:
			record(n, view.MirrorBypassed, fmt.Sprintf("the mirror did not serve the image in %d attempts", attempts))
			return nil
		}
		if err := c.Pause(ctx); err != nil {
			return err
		}
	}
}

// resolvedOnly reports whether the digest was resolved, which only Spegel can do, but a manifest then was not found. Spegel 0.8 can
// lose its peers between the HEAD and the GET for one digest, and retries then fail alike. Missing layers do not count, because
// they are what discard_unpacked_layers causes.
func resolvedOnly(p Pull) bool {
	_, copying, _ := strings.Cut(p.Problem, "failed to copy: ")
	return strings.Contains(copying, "/manifests/")
}

// unserved reports whether a pull failed because no source had the image, and not because of a full disk or a policy.
func unserved(c feedback.Class) bool {
	return c.OfRoute() || slices.Contains([]feedback.Class{
		feedback.NotFound, feedback.Auth, feedback.NoLogin, feedback.ShortName, feedback.Incomplete, feedback.Throttled, feedback.Mirror, feedback.Localhost,
	}, c)
}

var tagOrDigest = regexp.MustCompile(`(:[\w.-]+)?(@.*)?$`)

func aliasOf(image, digest string) string {
	return tagOrDigest.ReplaceAllString(image, "") + aliasSuffix + "@" + digest
}
