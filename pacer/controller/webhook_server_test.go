package controller

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	utilnet "k8s.io/apimachinery/pkg/util/net"
)

// pipeListener accepts connections in memory, so that their timeouts follow the fake clock of synctest.
type pipeListener chan net.Conn

func (l pipeListener) Accept() (net.Conn, error) {
	if conn, ok := <-l; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (l pipeListener) Close() error {
	close(l)
	return nil
}

func (pipeListener) Addr() net.Addr { return &net.TCPAddr{} }

// connectToWebhook serves hook as Run does, until ctx ends, and returns a connection to it.
func connectToWebhook(ctx context.Context, t *testing.T, hook http.HandlerFunc) net.Conn {
	server := newWebhookServer("", 0, nil)
	server.Register("/hook", hook)
	listener := make(pipeListener)
	ended := make(chan error)
	go func() { ended <- server.serve(server.drainAfter(ctx), listener) }()
	conn, accepted := net.Pipe()
	listener <- accepted
	t.Cleanup(func() {
		_ = conn.Close()
		if err := <-ended; err != nil {
			t.Errorf("the server ended with %v", err)
		}
	})
	return conn
}

// callWebhook makes a call that must succeed, and reports whether the response closes the connection.
func callWebhook(t *testing.T, conn net.Conn) bool {
	t.Helper()
	if _, err := io.WriteString(conn, "POST /hook HTTP/1.1\r\nHost: pacer\r\nContent-Length: 0\r\n\r\n"); err != nil {
		t.Fatalf("sending the call: %v", err)
	}
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		t.Fatalf("reading the response: %v", err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		t.Fatalf("status %s, want 200", response.Status)
	}
	return response.Close
}

func answerOK(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusOK) }

func TestWebhookConnectionsStayOpenWhileTheAPIServerMayUseThem(t *testing.T) {
	// The API server's client has these defaults. A call that it sends at the last moment takes a while to arrive.
	lastCall := utilnet.SetTransportDefaults(&http.Transport{}).IdleConnTimeout + 5*time.Second
	for name, earlierCalls := range map[string]int{"never used": 0, "used before": 1} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				conn := connectToWebhook(t.Context(), t, answerOK)
				for range earlierCalls {
					callWebhook(t, conn)
				}
				time.Sleep(lastCall) // advances the fake clock
				if callWebhook(t, conn) {
					t.Error("the response closes the connection")
				}
			})
		})
	}
}

func TestATerminatingReplicaAsksItsCallersToReconnect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, terminate := context.WithCancel(t.Context())
		conn := connectToWebhook(ctx, t, answerOK)
		callWebhook(t, conn)
		terminate()
		synctest.Wait()
		if !callWebhook(t, conn) {
			t.Error("the response keeps the connection open")
		}
	})
}

func TestATerminatingReplicaFinishesTheCallsInFlight(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, terminate := context.WithCancel(t.Context())
		conn := connectToWebhook(ctx, t, func(_ http.ResponseWriter, r *http.Request) {
			terminate()
			select {
			case <-r.Context().Done():
				t.Error("the call was cancelled")
			case <-time.After(webhookDrainTime + time.Second):
			}
		})
		callWebhook(t, conn)
	})
}

func TestTheWebhookServerIsNotReadyWithoutItsPort(t *testing.T) {
	taken, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	server := newWebhookServer("127.0.0.1", taken.Addr().(*net.TCPAddr).Port, nil)
	if server.Start(t.Context()) == nil {
		t.Error("started on a port that is taken")
	}
	if server.StartedChecker()(nil) == nil {
		t.Error("ready without listening")
	}
}

func TestANegativePortCyclesTheWebhookServerOff(t *testing.T) {
	server := newWebhookServer("127.0.0.1", -1, nil)
	if err := server.Start(t.Context()); err != nil {
		t.Errorf("ended with %v", err)
	}
	if err := server.StartedChecker()(nil); err != nil {
		t.Errorf("not ready: %v", err)
	}
}
