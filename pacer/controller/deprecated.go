package controller

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/pullpace/pace/pacer/argo"
	"github.com/pullpace/pace/pacer/metrics"
	"github.com/pullpace/pace/pacer/status"
)

// Metrics are the metrics of the controller.
//
// Deprecated: Use [metrics.Metrics].
type Metrics = metrics.Metrics

// NewMetrics returns metrics that are registered with r.
//
// Deprecated: Use [metrics.New].
func NewMetrics(r prometheus.Registerer) *metrics.Metrics { return metrics.New(r) }

// Registerer registers metrics.
//
// Deprecated: Use [prometheus.Registerer].
type Registerer = prometheus.Registerer

// Answer is the body of GET /v1/budgets.
//
// Deprecated: Use [status.Answer].
type Answer = status.Answer

// HoldAnswer is one hold in the body of GET /v1/budgets.
//
// Deprecated: Use [status.HoldAnswer].
type HoldAnswer = status.HoldAnswer

// GateAnswer is the body of every response to POST /v1/gate.
//
// Deprecated: Use [argo.Answer].
type GateAnswer = argo.Answer
