//go:build linux

package feedback

import (
	"context"
	"errors"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// scene is a stage with a record of what happened to its pods.
type scene struct {
	*stage.Stage
	witness *stage.Witness
}

type play func(ctx context.Context, s *scene, r *suite.Report) error

// newCase returns a case with its own stage. It always saves what kubelets said about failed pulls.
func newCase(name string, o stage.Options, p play) stage.Case {
	return stage.NewCase(name, o, func(ctx context.Context, s *stage.Stage, r *suite.Report) error {
		w, err := s.Witness(ctx)
		if err != nil {
			return err
		}
		err = p(ctx, &scene{s, w}, r)
		return errors.Join(err, recordFailures(context.WithoutCancel(ctx), s, w))
	}).Within(patience)
}

// patience is the time limit of a case. An outage takes a minute or two, the kubelets' back-off up
// to five, and a busy machine needs more.
const patience = 10 * time.Minute

// Plans returns the suite.
func Plans() []stage.Plan {
	var usual stage.Setup
	return slices.Concat(
		[]stage.Plan{{Name: "failures", Cases: sharedCases(), Last: []stage.Case{stage.ReplayCase("decided-again")}}},
		usual.Alone("doctor looks at the whole cluster",
			newCase("doctor", stage.Options{NoBudget: true, NotPaced: true}, doctorFindsFaults).Nightly(),
		),
		usual.Alone("it puts the nodes into zones",
			newCase("bad-zone", ampleQuota(), badZone).Nightly().Measured(),
		),
		usual.Alone("it fills the disk of a node",
			newCase("disk-full", stage.Options{Limit: 100, Window: time.Hour}, diskFull).ThenReplayed().Nightly(),
		),
		usual.Alone("it lets Pace discover the registries of all namespaces",
			newCase("two-tenants", twoTenantsOptions(), twoTenants).ThenReplayed().Nightly(),
		),
		usual.Alone("the plugin gives kubelets only 10 s",
			newCase("not-loaded", stage.Options{}, notLoaded).Nightly(),
		),
	)
}

func sharedCases() []stage.Case {
	hasty := stage.Options{Breaker: hastyBreaker()}
	login := stage.Options{Login: true, Strict: true, Breaker: hastyBreaker()}
	revoked := login
	revoked.PullSecrets = []string{spareSecretName}
	return []stage.Case{
		newCase("throttle-mid-rollout", stage.Options{}, throttledMidRollout).Nightly().Measured(),
		newCase("registry-down-40s", hasty, registryDown).Nightly(),
		newCase("denies-for-ever", stage.Options{Breaker: hastyBreaker(), Policy: boundedHolds()}, deniesForEver),
		newCase("back-off-ends", stage.Options{Window: emptyAccount}, backOffEnds).Measured(),
		newCase("revoked-secret", revoked, revokedSecret).Nightly(),
		newCase("token-throttled", login, tokenThrottled).Nightly(),
		newCase("head-only-429", hasty, headsThrottled),
		newCase("bad-tag", stage.Options{}, badTag),
		newCase("missing-tag-pauses", ampleQuota(), missingTagPauses),
		newCase("late-tag", ampleQuota(), lateTag(false).besideTwin).Nightly().Measured(),
		newCase("late-first-tag", ampleQuota(), lateTag(true).besideTwin).Nightly().Measured(),
		newCase("bad-node", ampleQuota(), badNode).Nightly().Measured(),
		newCase("cache-full", hasty, cacheFull).Nightly(),
		newCase("cache-throttled", hasty, cacheThrottled),
		newCase("dns-one-node", stage.Options{}, dnsOfOneNode),
		newCase("resume-override", stage.Options{}, resumeOverride),
		newCase("recreated", stage.Options{}, backOffRecreated).Nightly(),
		newCase("speaks-http", stage.Options{}, explains(speakHTTP, feedback.PlainHTTP, "serves HTTP")),
		newCase("not-an-image", stage.Options{}, explains(pushArtifact, feedback.NotAnImage, "cannot unpack")),
		newCase(stage.MirrorLost, stage.Options{}, mirrorLost),
	}
}

// hastyBreaker tries again sooner than the default, to keep cases short if the registry does not
// say when to come back.
func hastyBreaker() *v1alpha1.Breaker {
	return &v1alpha1.Breaker{Base: &metav1.Duration{Duration: 5 * time.Second}, Max: &metav1.Duration{Duration: 10 * time.Second}}
}
