package webhook

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/packed"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// NeedLeaderElection returns false: every replica answers admission requests.
func (w *Webhook) NeedLeaderElection() bool { return false }

// Start keeps what the webhook knows up to date until ctx ends. It implements manager.Runnable.
func (w *Webhook) Start(ctx context.Context) error {
	seen, stop, err := inspect.Watch(ctx, w.Cache, func(_ int, before, after client.Object) { w.see(ctx, before, after) },
		&v1alpha1.PullBudget{}, &v1alpha1.PacePolicy{}, &corev1.Node{}, &corev1.Pod{})
	if err != nil {
		return err
	}
	defer stop()
	w.seen.Store(toolscache.WaitForCacheSync(ctx.Done(), seen))
	return inspect.Repeat(ctx, 30*time.Second, "rules or what autoscalers add not read", func(ctx context.Context) error {
		errDiscovery := w.readDiscovery(ctx)
		errRules := w.ReadRules(ctx) // without any PullBudget or PacePolicy no change would have it read them
		adds, err := estimate.ReadAdditions(ctx, w.Live)
		if err == nil {
			w.adds.Store(&adds)
		}
		return errors.Join(errDiscovery, errRules, err)
	})
}

// see takes in a change of an object. after is nil if the object is gone.
func (w *Webhook) see(ctx context.Context, before, after client.Object) {
	gone := after == nil
	switch o := packed.Unpacked(cmp.Or(after, before)).(type) {
	case *corev1.Node:
		if gone {
			w.fleet.NodeGone(o.Name)
			w.drains.records.forget(o.Name)
		} else {
			w.fleet.Node(o)
		}
	case *corev1.Pod:
		if pod, exists := packed.RefOf(after); exists {
			w.fleet.PackedPod(pod)
		} else {
			w.fleet.PodGone(inspect.PodID(o))
		}
		w.gated.count(o, gone)
		w.marked.observePod(w.Clock.Now(), o, gone)
		w.drains.seePod(w.Clock.Now(), o, gone)
		w.passes.seePod(packed.Unpacked(before), packed.Unpacked(after))
		w.passes.seeDeletion(w.Clock.Now(), o, gone)
	default: // a PullBudget or a PacePolicy; most changes are of the status, and change no rule
		if budget, ok := o.(*v1alpha1.PullBudget); ok {
			w.passes.seeBudget(budget, gone)
			w.marked.observeBudget(budget, gone)
		}
		if gone || before == nil || before.GetGeneration() != after.GetGeneration() || ruleset.SelectsOtherPods(before, after) {
			if err := w.ReadRules(ctx); err != nil && ctx.Err() == nil {
				log.FromContext(ctx).Error(err, "rules not read")
			}
		}
	}
}

// ReadRules reads all PullBudgets and PacePolicies, and skips those that cannot be used.
func (w *Webhook) ReadRules(ctx context.Context) error {
	w.reading.Lock()
	defer w.reading.Unlock()
	var budgets v1alpha1.PullBudgetList
	var policies v1alpha1.PacePolicyList
	if err := errors.Join(w.Client.List(ctx, &budgets), w.Client.List(ctx, &policies)); err != nil {
		return fmt.Errorf("listing PullBudgets and PacePolicies: %w", err)
	}
	rules, err := ruleset.NewRules(budgets.Items, policies.Items)
	if err != nil {
		log.FromContext(ctx).Info("some rules cannot be used", "cause", err.Error())
	}
	installation := pullfirst.Installation{KubeSystem: w.PullFirstKubeSystem, WithoutPacing: w.WithoutPacing}
	var expecting *ruleset.Rules
	if expected := ruleset.Expected(budgets.Items); len(expected) > 0 {
		expecting, _ = ruleset.NewRules(append(budgets.Items, expected...), policies.Items) // the same errors as above
		expecting = expecting.Installed(installation)
	}
	w.expecting.Store(expecting)
	w.rules.Store(rules.Installed(installation))
	return nil
}

// readDiscovery asks whether the controller may create PullBudgets. A question that fails leaves the last answer.
func (w *Webhook) readDiscovery(ctx context.Context) error {
	if w.MayDiscover == nil {
		return nil
	}
	may, err := w.MayDiscover(ctx)
	if err == nil {
		w.discovers.Store(may)
	}
	return err
}

// rulesForPods returns the rules that will apply when the controller sees a new pod. So the very first pods from Docker Hub get the
// gate, and ask for no node that could not pull.
func (w *Webhook) rulesForPods() *ruleset.Rules {
	if expecting := w.expecting.Load(); expecting != nil && w.discovers.Load() {
		return expecting
	}
	return w.rules.Load()
}

// gatedPods knows the gated pods of each namespace. The webhook needs their number for each new pod, and listing them
// would cost more with every gated pod. It is safe for concurrent use.
type gatedPods struct {
	mu   sync.RWMutex
	pods inspect.Index[string, types.UID, bool]
}

func (g *gatedPods) in(namespace string) int {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return len(g.pods[namespace])
}

func (g *gatedPods) count(p *corev1.Pod, gone bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.pods.Note(p.Namespace, p.UID, true, !gone && gate.Gated(p))
}
