package kube

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/estimate"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// Deprecated: this is now internal to Pace.
type (
	Additions    = estimate.Additions
	ToBundle     = estimate.ToBundle
	Bundle       = estimate.Bundle
	BundleImage  = estimate.BundleImage
	Fleet        = estimate.Fleet
	Place        = estimate.Place
	ToQuoteNodes = estimate.ToQuoteNodes
	NodesQuote   = estimate.NodesQuote
	ToPrice      = estimate.ToPrice
	PriceRow     = estimate.PriceRow
	ToQuote      = estimate.ToQuote
)

// Deprecated: this is now internal to Pace.
const (
	WhyBornWith   = estimate.WhyBornWith
	WhyMaybeBorn  = estimate.WhyMaybeBorn
	WhyOwnAccount = estimate.WhyOwnAccount
	WhyNoBudget   = estimate.WhyNoBudget
	WhyWarm       = estimate.WhyWarm
	WhyTruncated  = estimate.WhyTruncated
	WhySecret     = estimate.WhySecret
	WhyPlacement  = estimate.WhyPlacement
	WhyManifests  = estimate.WhyManifests
	WhyMirror     = estimate.WhyMirror
	WhyExempt     = estimate.WhyExempt
	WhyEachPod    = estimate.WhyEachPod
	WhyNewNodes   = estimate.WhyNewNodes
	HelmWait      = estimate.HelmWait
)

// Deprecated: this is now internal to Pace.
func ReadAdditions(ctx context.Context, c client.Reader) (Additions, error) {
	return estimate.ReadAdditions(ctx, c)
}

// Deprecated: this is now internal to Pace.
func BundleOf(in ToBundle) Bundle {
	return estimate.BundleOf(in)
}

// Deprecated: this is now internal to Pace.
func NewFleet() *Fleet {
	return estimate.NewFleet()
}

// Deprecated: this is now internal to Pace.
func FleetOf(nodes []corev1.Node, pods []corev1.Pod) *Fleet {
	return estimate.FleetOf(nodes, pods)
}

// Deprecated: this is now internal to Pace.
func QuoteNodes(in ToQuoteNodes) NodesQuote {
	return estimate.QuoteNodes(in)
}

// Deprecated: this is now internal to Pace.
func QuoteFirstNodes(in ToQuoteNodes, step int) (quotes []NodesQuote) {
	return estimate.QuoteFirstNodes(in, step)
}

// Deprecated: this is now internal to Pace.
func Price(in ToPrice) []PriceRow {
	return estimate.Price(in)
}

// Deprecated: this is now internal to Pace.
func Quote(in ToQuote) v1alpha1.PodQuote {
	return estimate.Quote(in)
}

// Deprecated: this is now internal to Pace.
func HelmTimeout(wait time.Duration) string {
	return estimate.HelmTimeout(wait)
}
