package mirror

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/view"
)

// maxCharge is the most quota that one pull uses: some versions of CRI-O request four manifests.
const maxCharge = 4

// meter measures what single pulls cost.
type meter struct {
	cluster   Cluster
	remaining int64
	mayRetry  bool // nothing has been pulled yet, and there are spare images
}

// byQuota compares the registry's remaining quota before and after each pull. A node whose pull is free uses the mirror.
// A pull that costs may have filled the cache, or coincided with another client's. So such nodes pull the second image, after a
// node that uses the mirror has put it into the cache.
func (t *Trial) byQuota(ctx context.Context, c Cluster) error {
	remaining, err := c.Remaining(ctx, time.Time{})
	if err != nil {
		return err
	}
	m := &meter{cluster: c, remaining: remaining, mayRetry: len(t.Spare) >= pair}
	var all []*view.MirrorNode
	for i := range t.Nodes {
		all = append(all, &t.Nodes[i])
	}
	free, charged, err := m.pullOn(ctx, all, t.Images[0])
	switch {
	case err != nil:
		return err
	case len(charged) == 0 && len(free) > 0 && t.Mirror.Address == "":
		recordAll(free, view.MirrorUnknown, "its pull used no quota")
		return UnknownError("no pull used quota, not even the first. Either the mirror has its own quota, or these pulls count against an account " +
			"that Pace does not probe. If you have such a mirror, list it in spec.mirrors of the PullBudget")
	case len(charged) == 0 || len(free) == 0 && len(charged) == 1:
		return nil
	case len(free) > 0:
		filler := *free[0]
		filled, missed, err := m.pullOn(ctx, []*view.MirrorNode{&filler}, t.Images[1])
		if err != nil {
			return err
		}
		if len(filled)+len(missed) == 0 {
			return UnknownError(filler.Name + " could not put the second image into the cache: " + filler.Evidence)
		}
	}
	slices.Reverse(charged) // without a known good node, another one fills the cache this time
	cleared, twice, err := m.pullOn(ctx, charged, t.Images[1])
	switch {
	case len(free) > 0:
		recordAll(twice, view.MirrorBypassed, "went to the registry for an image that the mirror has")
	case len(cleared) == 0 && len(twice) > 1 && err == nil:
		recordAll(twice, view.MirrorBypassed, "every pull used quota, so at most one node has a mirror")
	}
	return err
}

// pullOn pulls an image on each node, and returns those on which that was free and those that went to the registry.
func (m *meter) pullOn(ctx context.Context, nodes []*view.MirrorNode, image string) (free, charged []*view.MirrorNode, err error) {
	for _, n := range nodes {
		pull, err := m.cluster.Pull(ctx, n.Name, image, corev1.PullIfNotPresent)
		if err != nil {
			return free, charged, err
		}
		if pull.Present && m.mayRetry {
			return nil, nil, errUsedBefore
		}
		m.mayRetry = false
		if pull.Present {
			record(n, view.MirrorUnknown, alreadyHas(image))
			continue
		}
		if pull.Problem != "" {
			record(n, view.MirrorUnknown, pull.Problem)
			continue
		}
		before := m.remaining
		if m.remaining, err = m.cluster.Remaining(ctx, pull.At); err != nil {
			return free, charged, err
		}
		switch used := before - m.remaining; {
		case used < 0 || used > maxCharge || before <= 0:
			record(n, view.MirrorUnknown, fmt.Sprintf("the quota went from %d to %d; repeat the test at a quieter time", before, m.remaining))
		case used == 0:
			record(n, view.MirrorUsed, "its pull used no quota")
			free = append(free, n)
		default:
			record(n, view.MirrorUnknown, "its pull used quota, but may have filled the cache; test more nodes")
			charged = append(charged, n)
		}
	}
	return free, charged, nil
}

func recordAll(nodes []*view.MirrorNode, result, evidence string) {
	for _, n := range nodes {
		record(n, result, evidence)
	}
}

// Quota sums the remaining quota of a registry's accounts, and returns when the oldest of these probes was sent.
func Quota(budgets []v1alpha1.PullBudget, registry string) (remaining int64, probed time.Time, err error) {
	for _, b := range budgets {
		declared := b.Spec.Limit != nil && b.Spec.Limit.Source == v1alpha1.Fixed
		for _, a := range b.Status.Accounts {
			switch {
			case inspect.Host(b.Spec.Registry) != registry || declared || a.Limit == 0 || a.SentAt == nil || a.ProbesChargedSince != nil:
			case len(a.Sources) > 1:
				return 0, probed, UnknownError("nodes use several egress IPs, each with its own quota. Create a PullBudget with spec.egress for each of them")
			default:
				remaining += a.Remaining
				probed = quota.Earlier(probed, a.SentAt.Time)
			}
		}
	}
	if probed.IsZero() {
		return 0, probed, UnknownError("the test of a cache needs the remaining quota of " + registry + ", which Pace does not have. Install Pace (Shadow mode is enough) " +
			"with a PullBudget for this registry. If the registry reports no quota, look for each node's address in the cache's access log")
	}
	return remaining, probed, nil
}
