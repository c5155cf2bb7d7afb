//go:build linux

package stage

import (
	"context"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/earlier"
	"github.com/pullpace/pace/test/ground"
)

// ReleasedCommit is the version from which upgrades on a cluster start. test/earlier/stored covers what older ones stored.
const ReleasedCommit = earlier.Released

// An Upgrade is what a case does with an earlier version of Pace.
type Upgrade func(ctx context.Context, s *Stage, earlier ground.Earlier, r *suite.Report) error

// UpgradeCase is NewCase for a case that installs an earlier commit.
func UpgradeCase(name, commit string, o Options, upgrade Upgrade) Case {
	c := NewCase(name, o, func(ctx context.Context, s *Stage, r *suite.Report) error {
		earlier, err := s.Earlier(ctx, commit)
		if err != nil {
			return err
		}
		return upgrade(ctx, s, earlier, r)
	})
	c.Commit = commit
	return c.Within(10 * time.Minute)
}

// AwaitVersion waits until a controller of that version has completed the last turn.
func (l *Lab) AwaitVersion(ctx context.Context, version string) error {
	return Poll(ctx, "a turn of "+version, func(ctx context.Context) (bool, string, error) {
		var beat coordinationv1.Lease
		err := l.Client.Get(ctx, client.ObjectKey{Namespace: v1alpha1.Namespace, Name: v1alpha1.Heartbeat}, &beat)
		found := beat.Annotations[v1alpha1.AnnotationVersion]
		return found == version, "the last turn was of " + found, err
	})
}

// RemoveWithCRDs uninstalls Pace, and waits until its namespace, its policies and its budgets are gone.
func (l *Lab) RemoveWithCRDs(ctx context.Context) error {
	if err := l.Kubectl(ctx, "pace", "uninstall", "--now", "--crds").Tells(0); err != nil {
		return err
	}
	return l.Kubectl(ctx, "wait", "--for=delete", "namespace/"+v1alpha1.Namespace, "crd/pullbudgets.pullpace.dev", "crd/pacepolicies.pullpace.dev", "--timeout=2m").Tells(0)
}
