package controller

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	ctrlwebhook "sigs.k8s.io/controller-runtime/pkg/webhook"

	"github.com/pullpace/pace/pacer/controller/webhook"
)

const (
	// webhookIdleTimeout is longer than the 90 s for which the API server keeps an idle connection.
	webhookIdleTimeout = 2 * time.Minute
	// webhookDrainTime is how long a terminating replica asks its callers to reconnect before it shuts down.
	webhookDrainTime = time.Second
	// webhookShutdownTimeout lets the calls in flight finish. It equals timeoutSeconds of the deletion webhook.
	webhookShutdownTimeout = 5 * time.Second
)

// webhookServer serves admission, and leaves it to the API server to close connections. The API server does not retry
// a call that it sent on a connection that was just being closed. The webhook then fails open, and a pod is deleted
// that should have been kept.
//
// It replaces the server of controller-runtime, which cannot be configured to do that: it closes idle connections just
// before the API server would, and cancels the calls in flight when it shuts down.
type webhookServer struct {
	host        string // empty for all addresses
	port        int    // negative turns the server off
	certificate *webhook.Certificate
	router      ctrlwebhook.Server // never started; it routes the calls and records controller_runtime_webhook_*
	listening   atomic.Bool
	draining    atomic.Bool
}

func newWebhookServer(host string, port int, certificate *webhook.Certificate) *webhookServer {
	return &webhookServer{host: host, port: port, certificate: certificate, router: ctrlwebhook.NewServer(ctrlwebhook.Options{Port: port})}
}

// NeedLeaderElection is false: every replica answers.
func (s *webhookServer) NeedLeaderElection() bool { return false }

// Register serves hook at path.
func (s *webhookServer) Register(path string, hook http.Handler) { s.router.Register(path, hook) }

// WebhookMux returns the registered routes.
func (s *webhookServer) WebhookMux() *http.ServeMux { return s.router.WebhookMux() }

// StartedChecker returns a check that passes once the server listens.
func (s *webhookServer) StartedChecker() healthz.Checker {
	return func(*http.Request) error {
		if s.port >= 0 && !s.listening.Load() {
			return errors.New("the webhook server is not listening yet")
		}
		return nil
	}
}

// Start serves until ctx ends.
func (s *webhookServer) Start(ctx context.Context) error {
	if s.port < 0 {
		return nil
	}
	listener, err := tls.Listen("tcp", net.JoinHostPort(s.host, strconv.Itoa(s.port)), &tls.Config{
		GetCertificate: s.certificate.Get,
		MinVersion:     tls.VersionTLS12,
		NextProtos:     []string{"h2", "http/1.1"},
	})
	if err != nil {
		return fmt.Errorf("starting the webhook server: %w", err)
	}
	s.listening.Store(true)
	return s.serve(ctx, listener)
}

func (s *webhookServer) serve(ctx context.Context, listener net.Listener) error {
	server := manager.Server{Name: "webhook", Listener: listener, ShutdownTimeout: new(webhookShutdownTimeout), Server: &http.Server{
		Handler:     http.HandlerFunc(s.answer),
		IdleTimeout: webhookIdleTimeout,
		// In a burst the API server opens more connections than it uses. This is the idle timeout of the unused ones.
		ReadHeaderTimeout: webhookIdleTimeout,
	}}
	return server.Start(ctx)
}

func (s *webhookServer) answer(w http.ResponseWriter, r *http.Request) {
	if s.draining.Load() {
		w.Header().Set("Connection", "close")
	}
	s.router.WebhookMux().ServeHTTP(w, r)
}

// drainAfter returns a context that ends webhookDrainTime after ctx. In between, each response closes its connection,
// so that the next call goes to another replica. The preStop hook does not achieve that: the API server keeps using
// its open connections to a pod that has left the Service.
func (s *webhookServer) drainAfter(ctx context.Context) context.Context {
	drained, cancel := context.WithCancel(context.WithoutCancel(ctx))
	context.AfterFunc(ctx, func() {
		s.draining.Store(true)
		time.AfterFunc(webhookDrainTime, cancel)
	})
	return drained
}
