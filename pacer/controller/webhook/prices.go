package webhook

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// Everybody who may create pods may ask for a price, and the API server waits two seconds for an answer. So a price
// has limits.
const (
	PriceWithin = time.Second
	maxImages   = 64
)

var errBusy = errors.New("too many cost estimates are being requested")

// Price returns what it costs to start so many pods of a template. It computes two prices at a time. Further callers
// wait until ctx ends.
func (w *Webhook) Price(ctx context.Context, t ruleset.Template, pods int) (v1alpha1.PodQuote, error) {
	if err := w.Ready(nil); err != nil {
		return v1alpha1.PodQuote{}, err
	}
	rules := w.rules.Load()
	if n := len(t.Pods.Spec.Containers) + len(t.Pods.Spec.InitContainers); n > maxImages {
		return v1alpha1.PodQuote{}, fmt.Errorf("pricing %s: %d containers, want %d at most", t.Owner, n, maxImages)
	}
	images := rules.Budgeted(&t.Pods.Spec, t.Namespace.Labels)
	manifests := w.countManifests(ctx, images)
	exempt := map[core.Image]bool{}
	for _, image := range images {
		exempt[image.Image] = w.Exempt != nil && w.Exempt(image)
	}
	select {
	case w.prices <- struct{}{}:
		defer func() { <-w.prices }()
	case <-ctx.Done():
		return v1alpha1.PodQuote{}, errBusy
	}
	var budgets v1alpha1.PullBudgetList
	if err := w.Client.List(ctx, &budgets, client.UnsafeDisableDeepCopy); err != nil {
		return v1alpha1.PodQuote{}, fmt.Errorf("listing PullBudgets: %w", err)
	}
	adds, err := w.additions(ctx)
	if err != nil {
		return v1alpha1.PodQuote{}, err
	}
	terms, now := rules.Terms(t), w.Clock.Now()
	quote := estimate.Quote(estimate.ToQuote{
		ToPrice: estimate.ToPrice{Namespace: t.Namespace, Template: t.Pods, Replicas: pods, EachNode: t.EachNode, Follow: terms.Follow, Fleet: w.fleet, Rules: rules, Adds: adds},
		Budgets: budgets.Items, Manifests: func(image core.Image) int { return manifests[image] },
		Exempt: func(image core.Image) bool { return exempt[image] },
		Class:  terms.Class, Now: now, ControllerRuns: w.ControllerRuns(),
	})
	quote.DeleteFirst = string(terms.DeleteFirst)
	quote.NotHeld, quote.Gated, quote.MaxGated = string(terms.Reason), int32(w.gated.in(t.Namespace.Name)), int32(terms.MaxGated)
	if terms.Hold {
		quote.HoldUntil = now.Add(terms.MaxHold).UTC().Truncate(time.Second)
	}
	return quote, nil
}

// countManifests returns how many manifests each image has, as far as that is known in 200 ms.
func (w *Webhook) countManifests(ctx context.Context, images []ruleset.Budgeted) map[core.Image]int {
	ctx, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
	defer cancel()
	manifests := map[core.Image]int{}
	for _, image := range images {
		manifests[image.Image] = w.Manifests(ctx, image)
	}
	return manifests
}

// additions returns the nodes that autoscalers may add, and the DaemonSets that would run there.
func (w *Webhook) additions(ctx context.Context) (estimate.Additions, error) {
	known := w.adds.Load()
	if known == nil || !known.Autoscaler && len(known.NodePools) == 0 {
		return estimate.Additions{}, nil
	}
	var sets appsv1.DaemonSetList
	if err := w.Client.List(ctx, &sets, client.UnsafeDisableDeepCopy); err != nil {
		return estimate.Additions{}, fmt.Errorf("listing DaemonSets: %w", err)
	}
	return known.WithDaemonSets(sets.Items), nil
}
