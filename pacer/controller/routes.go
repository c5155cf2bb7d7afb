package controller

import (
	"context"
	"errors"
	"net/http"

	"golang.org/x/time/rate"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/controller/argo"
	"github.com/pullpace/pace/pacer/controller/prepull"
	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/controller/webhook"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// routes are the handlers of the webhook's port. Every pod can reach that port, and the API servers of managed clusters send no client
// certificate. So a request only says what to look at: a handler acts on what it has read from the API server.
type routes struct {
	admission *webhook.Webhook
	prePulls  *prepull.Puller
	removal   *removal
	budgets   *status.Budgets
	steps     *argo.Gate
}

func (r routes) byPath() map[string]http.Handler {
	handlers := map[string]http.Handler{
		prepull.Path:       &admission.Webhook{Handler: r.prePulls},
		removalPath:        &admission.Webhook{Handler: r.removal},
		status.BudgetsPath: r.budgets,
		workload.GatePath:  r.steps,
	}
	for path, handler := range r.admission.Handlers() {
		handlers[path] = &admission.Webhook{Handler: handler}
	}
	return handlers
}

// These limit the reads that callers can cause on one replica. A deletion costs up to three, so the burst covers a rollout that deletes
// 160 pods at once. By then the caches have its template, and admission goes on with those.
const (
	admissionReadsPerSecond = 100
	admissionReadsAtOnce    = 500
	priceReadsPerSecond     = 20
	priceReadsAtOnce        = 100
)

var errTooManyReads = errors.New("too many requests need the API server at the moment")

// limitedReader refuses the reads that exceed a rate. It does not queue them, because a flood would then make every answer late.
type limitedReader struct {
	reader  client.Reader
	limiter *rate.Limiter
}

func limitReads(reader client.Reader, perSecond rate.Limit, atOnce int) limitedReader {
	return limitedReader{reader: reader, limiter: rate.NewLimiter(perSecond, atOnce)}
}

// Get implements client.Reader.
func (r limitedReader) Get(ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
	if !r.limiter.Allow() {
		return errTooManyReads
	}
	return r.reader.Get(ctx, key, object, options...)
}

// List implements client.Reader.
func (r limitedReader) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if !r.limiter.Allow() {
		return errTooManyReads
	}
	return r.reader.List(ctx, list, options...)
}
