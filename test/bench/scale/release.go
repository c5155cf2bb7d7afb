//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	authenticationv1 "k8s.io/api/authentication/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
)

const (
	// batchesOfAll is how many batches the held pods make. A batch of 333 pods takes Pace several turns, so the pauses between them count.
	batchesOfAll = 15
	// bareInFlight is how many patches a bare client sends at the same time. Pace sends as many.
	bareInFlight = 8
	// pausedWithin is how long no pod must be released for a pause to count as in effect. It is far longer than the gap between two turns.
	pausedWithin = 2 * time.Second
)

// releaser is one of those whose releases are compared.
type releaser struct {
	name string
	// release releases at least n pods. When it returns, it releases no more.
	release func(ctx context.Context, n int) error
	pods    int
	took    time.Duration
}

func (r *releaser) perSecond() float64 { return float64(r.pods) / r.took.Seconds() }

// release lets Pace and two bare clients release the held pods, in turns. One has the controller's ServiceAccount. The other is an
// administrator, whose patches the policy pacer-updates does not validate. The scheduler is stopped meanwhile, since binding and running
// pods needs far more CPU than releasing them.
func (b *bench) release(ctx context.Context, pods *podCounts) (err error) {
	thaw, err := b.Cluster.FreezeScheduler(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, thaw()) }()
	asPace, err := b.controllersClient(ctx)
	if err != nil {
		return err
	}
	pace := &releaser{name: "pace", release: func(ctx context.Context, n int) error { return b.resumeFor(ctx, pods, n) }}
	bare := &releaser{name: "bare", release: func(ctx context.Context, n int) error { return b.ungate(ctx, asPace, pods.someHeld(n)) }}
	admin := &releaser{name: "bare_admin", release: func(ctx context.Context, n int) error { return b.ungate(ctx, b.fast, pods.someHeld(n)) }}
	if err := b.phase(ctx, "releasing", func() error { return b.releaseInTurns(ctx, pods, admin, pace, bare) }); err != nil {
		return err
	}
	for _, r := range []*releaser{pace, bare, admin} {
		fmt.Printf("released by=%s pods=%d seconds=%.1f per_second=%.0f\n", r.name, r.pods, r.took.Seconds(), r.perSecond())
	}
	ratio := pace.perSecond() / bare.perSecond()
	fmt.Printf("compared releases ratio_to_bare=%.2f ratio_to_bare_admin=%.2f\n", ratio, pace.perSecond()/admin.perSecond())
	b.AtLeast("releases a second / those of the bare client", ratio, minOfBare)
	return nil
}

// releaseInTurns runs rounds of one batch for each releaser, for as long as enough pods are held. Every round reverses the order. A batch
// is timed from its first release to its last, as the watch shows them.
func (b *bench) releaseInTurns(ctx context.Context, pods *podCounts, releasers ...*releaser) error {
	batch := max(2, b.held/batchesOfAll)
	for {
		for _, r := range releasers {
			held, first := pods.counts()
			if held < batch {
				return nil
			}
			if err := r.release(ctx, batch); err != nil {
				return err
			}
			if err := pods.await(ctx, "a batch to be released", func(_, went int) bool { return went >= first+batch }); err != nil {
				return err
			}
			took := pods.between(first, first+batch-1)
			fmt.Printf("batch by=%s per_second=%.0f\n", r.name, float64(batch-1)/took.Seconds())
			r.pods += batch - 1
			r.took += took
		}
		slices.Reverse(releasers)
	}
}

// resumeFor ends the pause of the PullBudget until Pace has released n pods. All held pods may start meanwhile.
func (b *bench) resumeFor(ctx context.Context, pods *podCounts, n int) error {
	_, before := pods.counts()
	if err := b.setPause(ctx, nil); err != nil {
		return err
	}
	if err := pods.await(ctx, "Pace to release pods", func(_, went int) bool { return went >= before+n }); err != nil {
		return err
	}
	if err := b.setPause(ctx, new(v1alpha1.Order{Reason: "others release pods", At: time.Now()}.String())); err != nil {
		return err
	}
	return pods.awaitQuiet(ctx, pausedWithin)
}

// setPause writes the order to pause the PullBudget, or removes it. The plugin would take seconds for that, and compete for the CPU.
func (b *bench) setPause(ctx context.Context, order *string) error {
	patch := fmt.Sprintf(`{"metadata":{"annotations":{%q:%s}}}`, v1alpha1.AnnotationPaused, v1alpha1.Mark(order))
	if err := b.Client.Patch(ctx, b.Budget(), client.RawPatch(types.MergePatchType, []byte(patch))); err != nil {
		return fmt.Errorf("pausing or resuming: %w", err)
	}
	return nil
}

// ungate writes on pods what a release writes. It decides nothing, and books nothing.
func (b *bench) ungate(ctx context.Context, c kubernetes.Interface, names []string) error {
	mark := v1alpha1.ReleaseMark{Time: time.Now().UTC(), Reason: string(core.Budget)}
	patch := fmt.Sprintf(`{"metadata":{"labels":{%q:null},"annotations":{%q:null,%q:%s}},"spec":{"schedulingGates":null}}`,
		v1alpha1.LabelHeld, v1alpha1.AnnotationHoldReason, v1alpha1.AnnotationRelease, v1alpha1.Mark(mark.String()))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(bareInFlight)
	for _, name := range names {
		group.Go(func() error {
			_, err := c.CoreV1().Pods(b.Name).Patch(ctx, name, types.MergePatchType, []byte(patch), metav1.PatchOptions{FieldManager: v1alpha1.FieldManager})
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return fmt.Errorf("removing gates: %w", err)
	}
	return nil
}

// controllersClient returns a client with the controller's ServiceAccount, and without a rate limit.
func (b *bench) controllersClient(ctx context.Context) (kubernetes.Interface, error) {
	token, err := b.fast.CoreV1().ServiceAccounts(v1alpha1.Namespace).CreateToken(ctx, "pacer", &authenticationv1.TokenRequest{}, metav1.CreateOptions{})
	if err != nil {
		return nil, fmt.Errorf("requesting a token of the controller: %w", err)
	}
	config := rest.AnonymousClientConfig(b.Cluster.RESTConfig())
	config.BearerToken = token.Status.Token
	config.QPS = -1
	config.ContentType = runtime.ContentTypeProtobuf
	return kubernetes.NewForConfig(config)
}

// events prints how many Events Pace has written for pods and for other objects.
func (b *bench) events(ctx context.Context) error {
	all, err := b.fast.EventsV1().Events(b.Name).List(ctx, metav1.ListOptions{})
	if err != nil {
		return fmt.Errorf("listing Events: %w", err)
	}
	pods, others := 0, 0
	for _, e := range all.Items {
		switch {
		case e.ReportingController != v1alpha1.FieldManager:
		case e.Regarding.Name == updatedSet+"-0": // it is none of the held pods, and passes as a repair
		case e.Regarding.Kind == "Pod":
			pods++
		default:
			others++
		}
	}
	fmt.Printf("events workloads=%d of_pods=%d of_workloads=%d\n", b.workloads(), pods, others)
	b.AtMost("events_of_pods", float64(pods), 0)
	return nil
}
