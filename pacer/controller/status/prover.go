package status

import (
	"context"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/metrics"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/proof"
)

const (
	proveEvery = time.Minute     // while new pods get the gate
	proveAgain = 5 * time.Second // while they do not
	// settlesIn is how long after a start a missing gate means nothing. API servers learn of a new webhook and of its
	// certificate one after the other.
	settlesIn   = 30 * time.Second
	proveSettle = time.Second
)

// Prover checks every minute whether new pods get the gate. PacePolicies say so in their status. It is safe for
// concurrent use.
type Prover struct {
	asker   proof.Asker
	client  client.Client
	metrics *metrics.Metrics
	clock   clock.PassiveClock
	self    client.ObjectKey // the pod that this program runs in
	began   time.Time        // when it first checked
	last    atomic.Pointer[provenAnswer]
}

type provenAnswer struct {
	proof.Answer
	provenAt time.Time
}

// NewProver returns a prover. identity is the name of the pod that it runs in, webhook that of the
// MutatingWebhookConfiguration.
func NewProver(c client.Client, live client.Reader, namespace, identity, webhook string, m *metrics.Metrics, clk clock.PassiveClock) *Prover {
	return &Prover{
		asker:  proof.Asker{Client: c, Live: live, Namespace: namespace, Webhook: webhook, Owner: v1alpha1.FieldManager, Now: clk.Now},
		client: c, metrics: m, clock: clk, self: client.ObjectKey{Namespace: namespace, Name: identity},
	}
}

// Start checks until ctx ends. It implements manager.Runnable.
func (p *Prover) Start(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(p.prove(ctx)):
		}
	}
}

// prove checks once, and returns how long to wait until the next check.
func (p *Prover) prove(ctx context.Context) time.Duration {
	askCtx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	answer := p.asker.Ask(askCtx, p.image(askCtx))
	if ctx.Err() != nil {
		return proveAgain
	}
	if p.began.IsZero() {
		p.began = p.clock.Now()
	}
	if !answer.Gated() && p.last.Load() == nil && p.clock.Since(p.began) < settlesIn {
		log.FromContext(ctx).V(1).Info("gate not active yet", "reason", answer.Reason, "answer", answer.String())
		return proveSettle
	}
	before := p.last.Swap(&provenAnswer{answer, p.clock.Now()})
	p.metrics.Proved(answer)
	if before == nil || before.Reason != answer.Reason {
		log.FromContext(ctx).Info("admission webhook checked", "reason", answer.Reason, "answer", answer.String())
	}
	if answer.Gated() {
		return proveEvery
	}
	return proveAgain
}

// image returns the image of this program for the dry run. It runs here already, so no policy of the cluster refuses
// it.
func (p *Prover) image(ctx context.Context) string {
	var self corev1.Pod
	if !tryGet(ctx, p.client, p.self, &self) || len(self.Spec.Containers) == 0 {
		return "ghcr.io/pullpace/pacer:dev"
	}
	return self.Spec.Containers[0].Image
}

// MayGate reports whether a new pod can be expected to get the gate. Right after an installation it cannot: the leader
// takes turns before the API server calls the webhook. A dry run that was refused, or not made, tells nothing against it.
func (p *Prover) MayGate() bool {
	last := p.last.Load()
	return last != nil && last.Reason != proof.NotCalled && last.Reason != proof.NotGating
}

// fill writes the last answer into a status. Before the first one it changes nothing.
func (p *Prover) fill(generation int64, status *v1alpha1.PacePolicyStatus) {
	if p == nil || p.last.Load() == nil {
		return
	}
	last, active := p.last.Load(), metav1.ConditionFalse
	if last.Gated() {
		active = metav1.ConditionTrue
	}
	setConditions(&status.Conditions, generation, last.provenAt, newCondition(v1alpha1.ConditionGateActive, active, core.Reason(last.Reason), last.String()))
	status.GateAskedAt = new(metav1.NewTime(last.provenAt.Truncate(time.Second)))
}
