// Package inprocess connects HTTP clients to handlers in the same process. It opens no socket, so it works in a testing/synctest bubble.
package inprocess

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"syscall"
)

// A Transport calls a handler instead of opening a connection.
type Transport struct {
	// Source is the address from which the handler sees requests come.
	Source string
	// Handler finds the handler for a request. Its error stands for a connection that fails.
	Handler func(*http.Request) (http.Handler, error)
}

// RoundTrip implements http.RoundTripper.
func (t *Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	inbound := t.inbound(r)
	handler, err := t.Handler(inbound)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(r.Context())
	body, out := io.Pipe()
	w := &pipeWriter{header: http.Header{}, ready: make(chan struct{}), body: out}
	go w.run(handler, inbound.WithContext(ctx))
	// A client that gives up may neither read nor close the body, and the handler must not wait for that.
	context.AfterFunc(ctx, func() { _ = out.CloseWithError(context.Cause(ctx)) })
	select {
	case <-r.Context().Done():
		cancel()
		_ = body.Close()
		return nil, context.Cause(r.Context())
	case <-w.ready:
	}
	if w.failed != nil {
		cancel()
		return nil, w.failed
	}
	return w.response(r, &cancelBody{body, cancel}), nil
}

// inbound returns the request as a server sees it.
func (t *Transport) inbound(r *http.Request) *http.Request {
	inbound := r.Clone(r.Context())
	inbound.RemoteAddr, inbound.RequestURI = t.Source, r.URL.RequestURI()
	if inbound.Host == "" {
		inbound.Host = r.URL.Host
	}
	if inbound.Body == nil {
		inbound.Body = http.NoBody
	}
	if r.URL.Scheme == "https" {
		inbound.TLS = &tls.ConnectionState{ServerName: r.URL.Hostname()}
	}
	inbound.URL.Scheme, inbound.URL.Host = "", "" // a server gets only the path
	return inbound
}

// pipeWriter carries an answer from a handler to a client in the same process.
type pipeWriter struct {
	header http.Header
	sent   http.Header
	status int
	failed error
	ready  chan struct{} // closed once status or failed is set
	body   *io.PipeWriter
}

func (w *pipeWriter) Header() http.Header { return w.header }

func (w *pipeWriter) WriteHeader(status int) {
	if w.status == 0 {
		w.status, w.sent = status, w.header.Clone()
		close(w.ready)
	}
}

func (w *pipeWriter) Write(p []byte) (int, error) {
	w.WriteHeader(http.StatusOK)
	return w.body.Write(p)
}

// Flush sends the header. The body has no buffer.
func (w *pipeWriter) Flush() { w.WriteHeader(http.StatusOK) }

// CloseNotify never notifies, because the request's context does. Kubernetes' API server flushes only a writer that has this method too.
func (*pipeWriter) CloseNotify() <-chan bool { return nil }

// run calls the handler. If that aborts, the client sees a connection reset.
func (w *pipeWriter) run(handler http.Handler, r *http.Request) {
	defer r.Body.Close()
	defer func() {
		err := &net.OpError{Op: "read", Net: "tcp", Err: syscall.ECONNRESET}
		p := recover()
		switch e, _ := p.(error); {
		case p == nil:
			w.WriteHeader(http.StatusOK)
			_ = w.body.Close()
		case !errors.Is(e, http.ErrAbortHandler):
			panic(p)
		case w.status == 0:
			w.failed = err
			close(w.ready)
		default:
			_ = w.body.CloseWithError(err)
		}
	}()
	growStack(0)
	handler.ServeHTTP(w, r)
}

// growStack enlarges the stack while it is shallow. Kubernetes' handlers are deep, and would have it copied several times per request.
//
//go:noinline
func growStack(index int) byte {
	var frame [24 << 10]byte
	return frame[index]
}

func (w *pipeWriter) response(r *http.Request, body io.ReadCloser) *http.Response {
	res := &http.Response{
		Status:     fmt.Sprintf("%d %s", w.status, http.StatusText(w.status)),
		StatusCode: w.status, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: w.sent, Body: body, ContentLength: -1, Request: r,
	}
	if n, err := strconv.ParseInt(w.sent.Get("Content-Length"), 10, 64); err == nil {
		res.ContentLength = n
	}
	if r.Method == http.MethodHead || w.status == http.StatusNoContent {
		_ = body.Close()
		res.Body = http.NoBody
	}
	return res
}

// cancelBody ends the handler's context when the client closes the body, as a closed connection would.
type cancelBody struct {
	*io.PipeReader
	cancel context.CancelFunc
}

func (b *cancelBody) Close() error {
	err := b.PipeReader.Close()
	b.cancel()
	return err
}
